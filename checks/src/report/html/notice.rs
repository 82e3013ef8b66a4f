//! The pages that the Explorer shows instead of the one that was asked for.

use super::{SERVER_JS, escaped, whole};
use holdfast_text::capitalised;

const LINKS: &str = "<p><a href=\"/designs\">Go to the start page</a></p>\n";

const RELOAD: &str = "const shown = document.getElementById(\"progress\");\n\
    awaited(location.href, null, (told) => { shown.textContent = told; })\n\
    .then(() => location.reload(), (error) => { shown.textContent = error.message; });";

/// The page for a wrong address.
pub(crate) fn refusal(reason: &str) -> String {
    let reason = escaped(&capitalised(reason));
    let body =
        format!("<h1>This address shows nothing</h1>\n<p class=\"bad\">{reason}</p>\n{LINKS}");
    whole("Holdfast: a wrong address", &body, ("", ""))
}

/// The page that shows the `progress` of a search, and then makes way for its result.
pub(crate) fn waiting(progress: &str) -> String {
    let body = format!(
        "<h1>Searching …</h1>\n<p id=\"progress\" role=\"status\">{}</p>\n\
         <p><a href=\"/designs\">Cancel</a></p>\n",
        escaped(progress)
    );
    whole("Holdfast: searching", &body, ("", &[SERVER_JS, RELOAD].concat()))
}
