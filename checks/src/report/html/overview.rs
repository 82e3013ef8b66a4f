//! The overview page with search and filters, and a page for each scenario.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use super::{escaped, scenario, tone, whole};
use crate::catalog::families;
use crate::error::Failure;
use crate::files::{self, failed};
use crate::literature::sources;
use crate::meaning::meant;
use crate::report::{Outcome, by_family, count, known_for, states};
use crate::units::thousands;
use crate::verdict::Status;

/// Writes index.html and a page for each scenario to `folder`.
///
/// # Errors
/// If a file cannot be written.
pub fn site(outcomes: &[Outcome<'_>], folder: &Path) -> Result<(), Failure> {
    let write =
        |name: &str, text: String| files::write(&folder.join(name).with_extension("html"), &text);
    fs::create_dir_all(folder).map_err(failed("making", folder))?;
    for outcome in outcomes {
        write(&page_of(outcome.entry.name), scenario(outcome))?;
    }
    write("index", whole("Holdfast: what replication promises", &overview(outcomes)))
}

/// The file name for a scenario. That of a generated world has characters with a meaning in paths and links.
fn page_of(name: &str) -> String {
    name.replace([':', '/'], "-")
}

fn overview(outcomes: &[Outcome<'_>]) -> String {
    let mut out = format!(
        "<h1>What replication promises, and when it breaks</h1>\n\
         <p>{} of {} scenarios came out as claimed. A violation can be what is claimed: it shows what a \
         setting costs.</p>\n",
        thousands(count(outcomes, Status::Fine)),
        thousands(outcomes.len())
    );
    out.push_str(
        "<div class=\"filters\"><input id=\"search\" type=\"search\" \
         placeholder=\"Search: stale read, postgresql, lease\" aria-label=\"Search\">\
         <select id=\"family\" aria-label=\"Protocol\"><option value=\"\">All protocols</option>",
    );
    for (family, _) in by_family(outcomes) {
        out += &format!("<option>{}</option>", escaped(family));
    }
    out.push_str(
        "</select><select id=\"result\" aria-label=\"Result\"><option value=\"\">All results</option>\
         <option value=\"bad\">Broken</option><option value=\"good\">Holds or reached</option>\
         <option value=\"open\">Not known</option><option value=\"differs\">Not as claimed</option>\
         </select></div>\n<p id=\"shown\" class=\"faint\"></p>\n<table>\n<thead><tr><th>Question</th>\
         <th>Answer</th><th>States</th></tr></thead>\n<tbody>\n",
    );
    let meant = meant(&families());
    let mut sentences = BTreeMap::new();
    for outcome in outcomes {
        let terms = meant.get(outcome.entry.name).map_or(&[][..], Vec::as_slice);
        out.extend(row(outcome, terms));
        let claims = outcome.entry.claims.iter().map(|(property, _)| property);
        sentences.extend(claims.map(|property| (property.name, property.sentence)));
    }
    // Each sentence once: many scenarios have the same properties.
    let sentences = serde_json::to_string(&sentences).unwrap_or_default().replace('<', "\\u003c");
    format!(
        "{out}</tbody>\n</table>\n<script type=\"application/json\" id=\"properties\">{sentences}</script>\n"
    )
}

fn row(outcome: &Outcome<'_>, terms: &[&str]) -> Option<String> {
    let (entry, judgement) = (outcome.entry, &outcome.judgement);
    // A difference from a claim is shown before the property that the scenario is known for.
    let differs = judgement.judged.iter().find(|judged| !judged.is_fine());
    let judged = differs.or_else(|| judgement.judged.get(known_for(entry)))?;
    let tone = tone(judged.finding);
    let result = if judgement.status() >= Status::Differs { "differs" } else { tone };
    Some(format!(
        "<tr data-family=\"{family}\" data-result=\"{result}\" data-names=\"{}\" data-terms=\"{}\" data-sources=\"{}\"><td><a href=\"{page}.html\">{}</a>\
         <br><code class=\"faint\">{name}</code></td><td><code>{}</code> \
         <span class=\"{tone}\">{}</span></td><td class=\"number\">{}</td></tr>\n",
        escaped(&entry.terms().collect::<Vec<_>>().join("|")),
        escaped(&terms.join("|")),
        escaped(&sources(entry.rows).collect::<Vec<_>>().join("|")),
        escaped(entry.question),
        judged.statement.name,
        judged.finding,
        states(judgement),
        family = entry.family,
        name = entry.name,
        page = page_of(entry.name),
    ))
}
