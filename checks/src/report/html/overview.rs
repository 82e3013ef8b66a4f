//! The overview page with search and filters, and a page for each scenario.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use super::{designs, escaped, scenario, tone, whole};
use crate::catalog::{AnyScenario, protocols};
use crate::error::Failure;
use crate::files::{self, failed};
use crate::filter::meant;
use crate::literature::sources;
use crate::outcome::locate::Locate;
use crate::report::Findings;
use crate::report::{Outcome, count, known_for, states};
use crate::verdict::{Finding, Statement, Status};
use holdfast_text::thousands;

const JS: &str = include_str!("report.js");

/// A scenario in a list, with the answer to its question.
struct Row<'a> {
    entry: &'a AnyScenario,
    statement: Statement,
    finding: Finding,
    differs: bool,
    /// The number of states, or an empty text if the scenario was not explored.
    states: String,
    page: String,
}

/// Writes index.html and a page for each scenario to `folder`.
///
/// # Errors
/// If a file cannot be written.
pub fn site(outcomes: &[Outcome<'_>], folder: &Path) -> Result<(), Failure> {
    site_of(&Findings::of(outcomes), &(), folder)
}

/// Like [`site`], but for all results of a run. The index begins with the headline, and with the
/// results that belong to no scenario.
pub(crate) fn site_of(
    results: &Findings<'_>,
    locator: &dyn Locate,
    folder: &Path,
) -> Result<(), Failure> {
    let outcomes: &[_] = &results.outcomes().cloned().collect::<Vec<_>>();
    let write =
        |name: &str, text: String| files::write(&folder.join(name).with_extension("html"), &text);
    fs::create_dir_all(folder).map_err(failed("making", folder))?;
    for outcome in outcomes {
        write(&page_of(outcome.entry.name), scenario(outcome))?;
    }
    let said = format!(
        "{} of {} scenarios came out as claimed.",
        thousands(count(outcomes, Status::Fine)),
        thousands(outcomes.len())
    );
    let sentences = results.headline().into_iter().chain(results.other_findings(locator));
    let mut said = escaped(&sentences.chain([said]).collect::<Vec<_>>().join(" "));
    if let Some(table) = results.designs() {
        designs::site(&table, outcomes, folder)?;
        said += &format!(" Begin with <a href=\"{}\">the table of designs</a>.", designs::FILE);
    }
    write("index", overview(&said, &outcomes.iter().filter_map(explored).collect::<Vec<_>>()))
}

/// The page that lists scenarios with their claims, for the Explorer.
pub(crate) fn list(entries: &[&AnyScenario]) -> String {
    let rows = entries.iter().map(|entry| {
        let (statement, claimed) = entry.claims[known_for(entry)];
        let (finding, page) = (Finding::Decided(claimed), format!("/?scenario={}", entry.name));
        Row { entry, statement, finding, differs: false, states: String::new(), page }
    });
    overview(
        "These answers are recorded, and every run of the model checker confirms them. A scenario is \
         searched when you open it. <a href=\"/designs\">Go to the start page.</a>",
        &rows.collect::<Vec<_>>(),
    )
}

fn explored<'a>(Outcome { entry, judgement }: &Outcome<'a>) -> Option<Row<'a>> {
    // A difference from a claim is shown before the property that the scenario is known for.
    let differs = judgement.judged.iter().find(|judged| !judged.is_fine());
    let judged = differs.or_else(|| judgement.judged.get(known_for(entry)))?;
    Some(Row {
        entry,
        statement: judged.statement,
        finding: judged.finding,
        differs: judgement.status() >= Status::Differs,
        states: states(judgement),
        page: page_of(entry.name) + ".html",
    })
}

/// The file name for a scenario. The names of generated scenarios contain characters that are
/// special in paths and links.
fn page_of(name: &str) -> String {
    name.replace([':', '/'], "-")
}

fn overview(said: &str, rows: &[Row<'_>]) -> String {
    let mut out = format!(
        "<h1>What replication guarantees, and when it fails</h1>\n\
         <p>{said} Many scenarios expect a violation, to show which guarantee a setting gives up.</p>\n"
    );
    out.push_str(
        "<div class=\"filters\"><input id=\"search\" type=\"search\" \
         placeholder=\"Search: stale read, postgresql, lease\" aria-label=\"Search\">\
         <select id=\"family\" aria-label=\"Protocol\"><option value=\"\">All protocols</option>",
    );
    for protocol in rows.chunk_by(|one, other| one.entry.protocol == other.entry.protocol) {
        out += &format!("<option>{}</option>", escaped(protocol[0].entry.protocol));
    }
    out.push_str(
        "</select><select id=\"result\" aria-label=\"Result\"><option value=\"\">All results</option>\
         <option value=\"bad\">Broken</option><option value=\"good\">Holds or reached</option>\
         <option value=\"open\">Not known</option><option value=\"differs\">Not as claimed</option>\
         </select></div>\n<p id=\"shown\" class=\"faint\"></p>\n<table class=\"list\">\n<thead><tr><th>Question</th>\
         <th>Answer</th><th>",
    );
    out.push_str(if rows.iter().any(|row| !row.states.is_empty()) { "States" } else { "" });
    out.push_str("</th></tr></thead>\n<tbody>\n");
    let meant = meant(&protocols());
    let mut sentences = BTreeMap::new();
    for one in rows {
        out += &row(one, meant.get(one.entry.name).map_or(&[][..], Vec::as_slice));
        let claims = one.entry.claims.iter().map(|(property, _)| property);
        sentences.extend(claims.map(|property| (property.name, property.sentence)));
    }
    // Each sentence once: many scenarios have the same properties.
    let sentences = serde_json::to_string(&sentences).unwrap_or_default().replace('<', "\\u003c");
    let body = format!(
        "{out}</tbody>\n</table>\n<script type=\"application/json\" id=\"properties\">{sentences}</script>\n"
    );
    whole("Holdfast: what replication guarantees", &body, ("", JS))
}

fn row(
    Row { entry, statement, finding, differs, states, page }: &Row<'_>,
    terms: &[&str],
) -> String {
    let tone = tone(*finding);
    let result = if *differs { "differs" } else { tone };
    format!(
        "<tr data-family=\"{protocol}\" data-result=\"{result}\" data-names=\"{}\" data-terms=\"{}\" data-sources=\"{}\"><td><a href=\"{page}\">{}</a>\
         <br><code class=\"faint\">{name}</code></td><td><code>{}</code> \
         <span class=\"{tone}\">{}</span></td><td class=\"number\">{}</td></tr>\n",
        escaped(&entry.terms().collect::<Vec<_>>().join("|")),
        escaped(&terms.join("|")),
        escaped(&sources(entry.rows).collect::<Vec<_>>().join("|")),
        escaped(entry.question),
        escaped(statement.name),
        finding,
        states,
        protocol = escaped(entry.protocol),
        name = escaped(entry.name),
        page = escaped(page),
    )
}
