//! The part of the Explorer's table in which a reader changes the settings of a design: the form,
//! the row that these settings get, and their cluster file.

use holdfast_cluster::designs::TRIALS;

use super::escaped;
use crate::catalog::variant::Variant;
use crate::catalog::{AnyProtocol, Choice};
use crate::designs::{COLUMNS, Row, latency};
use crate::error::Failure;
use crate::report::designs::milliseconds;

/// The settings that decide most rows. The form shows the others on request.
const FIRST: [&str; 7] = ["replicas", "members", "n", "w", "r", "ack", "election"];

/// The least number of settings that the form shows at first.
const AT_LEAST: usize = 4;

/// The name of a setting, and its value as it was typed.
type Field<'a> = (&'a str, &'a str);

/// The rows of the table below `origin`, for the `fields` of an address.
pub(crate) fn opened(
    protocol: &AnyProtocol,
    origin: &Row,
    fields: &[Field<'_>],
) -> Result<String, Failure> {
    let usual = Variant::new(protocol, &origin.design, std::iter::empty())?;
    let wide = |content: String| {
        let columns = COLUMNS.len() + 2;
        format!("<tr class=\"opened\"><td colspan=\"{columns}\"><div>{content}</div></td></tr>\n")
    };
    Ok(match with(usual.clone(), fields) {
        Err(why) => wide(form(&usual, fields, Some(&why.to_string()))),
        Ok(variant) if variant.changes.is_empty() => wide(form(&variant, fields, None)),
        Ok(variant) => {
            let notes = unchecked(&variant) + &cluster_file(&variant);
            row(origin, &variant) + &wide(form(&variant, fields, None) + &notes)
        }
    })
}

/// The variant that has the values of all `fields`, with as few changes as possible. A setting may
/// follow others, as w follows n, so one change can make another necessary.
fn with<'a>(mut variant: Variant<'a>, fields: &[Field<'_>]) -> Result<Variant<'a>, Failure> {
    let Variant { protocol, origin, .. } = variant;
    let mut open = Vec::from_iter(fields.iter().filter(|(_, text)| !text.trim().is_empty()));
    let (mut changes, choices) = (Vec::new(), variant.configuration.choices());
    if let Some((name, _)) = fields.iter().find(|(name, _)| value(&choices, name).is_none()) {
        return Err(Failure::Usage(format!("this design has no setting {name}")));
    }
    loop {
        let (now, known) = (variant.configuration.choices(), changes.len());
        let differing = open.extract_if(.., |(name, text)| value(&now, name) != Some(text.trim()));
        changes.extend(differing.map(|(name, text)| format!("{name}={}", text.trim())));
        if changes.len() == known {
            // The name of a row has the usual spelling, which has no spaces.
            for change in &mut variant.changes {
                change.value = value(&now, change.flag).unwrap_or_default().to_owned();
            }
            return Ok(variant);
        }
        variant = Variant::new(protocol, origin, changes.iter().map(String::as_str))?;
    }
}

fn value<'a>(choices: &'a [Choice], name: &str) -> Option<&'a str> {
    choices.iter().find(|it| it.name == name).map(|it| it.value.as_deref().unwrap_or("none"))
}

/// The row of `variant`. The page's script fills in its cells.
fn row(origin: &Row, variant: &Variant<'_>) -> String {
    let cells = origin.cells.iter().map(|cell| {
        let address = format!("/cell?row={}&property={}", variant.name(""), cell.property);
        let (address, was) = (escaped(&address), escaped(&cell.words));
        format!("<td class=\"faint\" data-from=\"{address}\" data-was=\"{was}\">…</td>")
    });
    let [was, is] = [&origin.latency, &latency(&variant.trial(&TRIALS[0]))].map(milliseconds);
    let class = if was == is { "" } else { "changed" };
    format!(
        "<tr class=\"opened\" id=\"variant\"><th scope=\"row\">with {}</th>{}\
         <td class=\"{class}\">{is}</td></tr>\n",
        escaped(&variant.changed()),
        String::from_iter(cells),
    )
}

/// The form with the typed `fields`, and otherwise the values of `variant`.
fn form(variant: &Variant<'_>, fields: &[Field<'_>], error: Option<&str>) -> String {
    let choices = variant.configuration.choices();
    let (wrong, error) = error.map(|it| blamed(it, fields)).unzip();
    let (wrong, error) = (wrong.flatten(), error.unwrap_or_default());
    let field = |choice: &Choice| {
        let typed = fields.iter().find(|(name, text)| *name == choice.name && !text.is_empty());
        let now = value(&choices, choice.name).unwrap_or_default();
        let is_stated = variant.origin.settings.iter().any(|it| it.flag == choice.name);
        let text = typed.map(|it| it.1).or(is_stated.then_some(now));
        field(choice, (text, now), wrong == Some(choice.name))
    };
    let (mut first, mut others): (Vec<_>, Vec<_>) =
        choices.iter().partition(|it| FIRST.contains(&it.name));
    first.extend(others.drain(..AT_LEAST.saturating_sub(first.len()).min(others.len())));
    let is_touched = |name| wrong == Some(name) || variant.changes.iter().any(|it| it.flag == name);
    let open = if others.iter().any(|it| is_touched(it.name)) { " open" } else { "" };
    let [first, others] = [first, others].map(|it| String::from_iter(it.into_iter().map(field)));
    let more = match others.is_empty() {
        true => String::new(),
        false => format!("<details{open}><summary>More settings</summary>{others}</details>"),
    };
    format!(
        "<form id=\"settings\" tabindex=\"-1\" action=\"/designs#show\">\
         <input type=\"hidden\" name=\"row\" value=\"design-{}\">\
         <p class=\"faint\">{} A field in grey is empty, and follows the others.</p>{first}\
         <p id=\"error\" class=\"bad\" role=\"alert\">{}</p>\
         <p><button id=\"show\">Show the row</button> <a href=\"/designs\">Close</a></p>{more}</form>",
        escaped(variant.origin.name),
        escaped(&variant.about()),
        escaped(&error),
    )
}

/// The field that an error of the command line is about, and the error in the words of the form.
fn blamed<'a>(error: &str, fields: &[Field<'a>]) -> (Option<&'a str>, String) {
    let own = fields.iter().find_map(|(name, text)| {
        let problem = error.strip_prefix(&format!("--{name} {}: ", text.trim()))?;
        Some((Some(*name), format!("The setting {name} cannot be “{text}”: {}.", plain(problem))))
    });
    own.unwrap_or_else(|| (None, format!("These settings are not possible: {}.", plain(error))))
}

/// A text about settings without the marks of flags.
fn plain(text: &str) -> String {
    text.replace("--", "").replace('`', "").replace(" May be repeated", "")
}

/// The input for one setting, which is a list of its values or else any text, and its meaning.
/// Without a `text`, it shows the value that the setting has `now`.
fn field(
    Choice { name, about, values, .. }: &Choice,
    (text, now): (Option<&str>, &str),
    is_wrong: bool,
) -> String {
    let value = text.unwrap_or(now);
    let wrong = if is_wrong { " aria-invalid=\"true\"" } else { "" };
    let attributes =
        format!("id=\"set-{name}\" name=\"{name}\" aria-describedby=\"about-{name}\"{wrong}");
    let is_word = |it: &String| it.starts_with(char::is_alphabetic) && it != "none";
    let input = if values.iter().any(is_word) && values.len() > 1 {
        let unset = (*name == "without").then_some("none");
        let mut all = Vec::from_iter(values.iter().map(String::as_str).chain([value]).chain(unset));
        all.sort_unstable();
        all.dedup();
        let options = all.into_iter().map(|it| {
            let selected = if it == value { " selected" } else { "" };
            format!("<option{selected}>{}</option>", escaped(it))
        });
        format!("<select {attributes}>{}</select>", String::from_iter(options))
    } else {
        let (text, now) = (escaped(text.unwrap_or_default()), escaped(now));
        format!("<input {attributes} value=\"{text}\" placeholder=\"{now}\">")
    };
    format!(
        "<div class=\"field\"><label for=\"set-{name}\">{name}</label>{input}\
         <small id=\"about-{name}\">{}</small></div>",
        escaped(&plain(about))
    )
}

fn unchecked(variant: &Variant<'_>) -> String {
    let unchecked = variant.configuration.unchecked();
    unchecked.map(|it| format!("<p>{}</p>", escaped(&it.to_string()))).unwrap_or_default()
}

fn cluster_file(variant: &Variant<'_>) -> String {
    if variant.changes.iter().any(|it| it.flag == "without") {
        return "<p>Nodes do not run these settings, because they keep all safeguards.</p>"
            .to_owned();
    }
    match crate::cluster_file::of_variant(variant) {
        Ok(text) => format!(
            "<details><summary>The cluster file that runs these settings</summary><pre>{}</pre>\
             <p>Save it as <code>cluster.toml</code>, and make its key with \
             <code>holdfast node keygen cluster.key</code>. Then start each replica as in \
             <code>holdfast node --cluster cluster.toml --replica 0 --data d0 --new</code>.</p></details>",
            escaped(&text)
        ),
        Err(why) => {
            format!("<p>Nodes do not run these settings: {}.</p>", escaped(&why.to_string()))
        }
    }
}
