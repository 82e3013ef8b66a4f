//! Reads and writes the Explorer's addresses.

use crate::catalog::{find, protocols};
use crate::report::html::trace::Exhibit;

/// The decoded parameters of an address.
pub(super) struct Query(Vec<(String, String)>);

impl Query {
    pub(super) fn read(text: &str) -> Self {
        Self(form_urlencoded::parse(text.as_bytes()).into_owned().collect())
    }

    /// The name in a parameter. A `+` in an address stands for a space, but names have only the
    /// former.
    pub(super) fn name(&self, parameter: &str) -> Option<String> {
        self.0.iter().find(|(it, _)| it == parameter).map(|(_, name)| name.replace(' ', "+"))
    }

    /// All parameters but one, as they were typed.
    pub(super) fn others(&self, parameter: &str) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().filter(move |(it, _)| it != parameter).map(|(it, text)| (&**it, &**text))
    }
}

/// The query that names `exhibit`. A browser keeps its page if only the part after `#` changes, so
/// two exhibits must not share a query.
pub(super) fn query_of(exhibit: &Exhibit) -> String {
    let is_special = |it: char| !it.is_ascii_alphanumeric() && !"-_.:/=+,".contains(it);
    let name = &exhibit.case.name;
    let mut query = format!("scenario={}", name.replace(is_special, "-"));
    if let Some(judged) = exhibit.findings.first() {
        query += &format!("&property={}", judged.statement.name.replace(is_special, "-"));
    }
    // The clusters of `ask` and `simulate` depend on flags, so their names do not identify them.
    if find(&protocols(), name).is_err() {
        let settings = format!("{:?}", (&exhibit.question, &exhibit.situation, exhibit.path()));
        query += &format!("&settings={:08x}", crc32fast::hash(settings.as_bytes()));
    }
    query
}

/// The numbers in a path such as `0/2/1`.
pub(super) fn indices(text: &str) -> Result<Vec<usize>, String> {
    text.split_terminator('/')
        .map(|index| index.parse().map_err(|_| format!("{text} is no path")))
        .collect()
}
