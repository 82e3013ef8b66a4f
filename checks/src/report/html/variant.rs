//! The part of the Explorer's table in which a reader changes the settings of a design: the form,
//! the row that these settings get, and their cluster file.

use holdfast_cluster::designs::TRIALS;

use super::escaped;
use crate::catalog::variant::Variant;
use crate::catalog::{Choice, Family};
use crate::designs::{COLUMNS, Row, latency};
use crate::error::Failure;
use crate::report::designs::milliseconds;

/// The settings that decide most rows. The form shows the others on request.
const FIRST: [&str; 5] = ["n", "w", "r", "ack", "election"];

/// A protocol without these settings shows as many of its own first.
const OR_ELSE: usize = 4;

/// The rows of the table below `origin`. `changes` are as in the address, such as `ack=async`.
pub(crate) fn opened(family: &Family, origin: &Row, changes: &[&str]) -> Result<String, Failure> {
    let usual = Variant::new(family, &origin.design, std::iter::empty())?.configuration.choices();
    let variant = Variant::new(family, &origin.design, changes.iter().copied());
    let wide = |content: &str| {
        format!(
            "<tr class=\"opened\"><td></td><td colspan=\"{}\">{content}</td></tr>\n",
            COLUMNS.len() + 2
        )
    };
    // A setting that is not chosen may follow those that are, as w follows n.
    let now = variant.as_ref().map_or_else(|_| usual.clone(), |it| it.configuration.choices());
    let form = form(origin, (&usual, &now), changes);
    Ok(match variant {
        Err(why) => wide(&format!("{form}<p class=\"bad\">{}</p>", escaped(&why.to_string()))),
        Ok(_) if changes.is_empty() => wide(&form),
        Ok(variant) => {
            let notes = given_up(&variant) + &unchecked(&variant) + &cluster_file(&variant);
            row(origin, &variant) + &wide(&(form + &notes))
        }
    })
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
        "<tr class=\"opened\" id=\"variant\"><td></td><th scope=\"row\">with {}</th>{}\
         <td class=\"{class}\">{is}</td></tr>\n",
        escaped(&variant.changed()),
        String::from_iter(cells),
    )
}

fn form(origin: &Row, (usual, now): (&[Choice], &[Choice]), changes: &[&str]) -> String {
    let field = |choice: &Choice| {
        let own = |all: &[Choice]| all.iter().find(|it| it.name == choice.name)?.value.clone();
        let chosen = changes.iter().find_map(|it| it.strip_prefix(choice.name)?.strip_prefix('='));
        let value = chosen.map(str::to_owned).or_else(|| own(now));
        field(choice, value.as_deref().unwrap_or("none"), chosen.is_some())
    };
    let (mut first, mut others): (Vec<_>, Vec<_>) =
        usual.iter().partition(|it| FIRST.contains(&it.name));
    if first.is_empty() {
        first = others.drain(..OR_ELSE.min(others.len())).collect();
    }
    let is_open =
        others.iter().any(|it| changes.iter().any(|new| new.split('=').next() == Some(it.name)));
    let [first, others] = [first, others].map(|it| String::from_iter(it.into_iter().map(field)));
    let more = match others.is_empty() {
        true => String::new(),
        false => format!(
            "<details{}><summary>More settings</summary>{others}</details>",
            if is_open { " open" } else { "" }
        ),
    };
    format!(
        "<form data-row=\"{}\"><p class=\"faint\">{}</p>{first}<button>Show the row</button> \
         <a href=\"/designs\">Close</a>{more}</form>",
        escaped(origin.design.name),
        escaped(origin.design.about),
    )
}

/// The input for one setting: a number, a list of its values, or else any text.
fn field(
    Choice { name, about, value: usual, values }: &Choice,
    value: &str,
    is_chosen: bool,
) -> String {
    let usual = usual.as_deref().unwrap_or("none");
    let (chosen, shown) = (if is_chosen { " data-chosen" } else { "" }, escaped(value));
    let attributes =
        format!("name=\"{name}\" data-usual=\"{}\" data-shown=\"{shown}\"{chosen}", escaped(usual));
    let is_word = |it: &String| it.starts_with(char::is_alphabetic) && it != "none";
    let input = if values.iter().any(is_word) && values.len() > 1 {
        let mut all = Vec::from_iter(values.iter().map(String::as_str).chain([usual, value]));
        all.sort_unstable();
        all.dedup();
        let options = all.into_iter().map(|it| {
            format!(
                "<option{}>{}</option>",
                if it == value { " selected" } else { "" },
                escaped(it)
            )
        });
        format!("<select {attributes}>{}</select>", String::from_iter(options))
    } else {
        format!("<input {attributes} value=\"{shown}\">")
    };
    format!("<label title=\"{}\">{name} {input}</label> ", escaped(about))
}

/// The columns whose guarantee these settings give up, even where no trial shows it.
fn given_up(variant: &Variant<'_>) -> String {
    let limits = variant.configuration.gives_up();
    let told = COLUMNS.iter().filter_map(|column| {
        let limit = limits.iter().find(|it| it.property == column.property)?;
        let when = if limit.when.is_empty() { "" } else { " if " };
        Some(format!(
            "<p>† These settings give up “{}”{when}{}. \
             <a href=\"/?scenario={}&amp;property={}\">See an example.</a></p>",
            column.title.join(" "),
            escaped(limit.when),
            limit.scenario,
            limit.property
        ))
    });
    told.collect()
}

fn unchecked(variant: &Variant<'_>) -> String {
    let unchecked = variant.configuration.unchecked();
    unchecked.map(|it| format!("<p>{}</p>", escaped(&it.to_string()))).unwrap_or_default()
}

fn cluster_file(variant: &Variant<'_>) -> String {
    match variant.cluster_file() {
        Ok(text) => format!(
            "<details><summary>The cluster file that runs these settings</summary>\
             <pre>{}</pre></details>",
            escaped(&text)
        ),
        Err(why) => {
            format!("<p>Nodes do not run these settings: {}</p>", escaped(&why.to_string()))
        }
    }
}
