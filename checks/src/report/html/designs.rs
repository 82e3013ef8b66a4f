//! The table of designs as a page, and the pages that its cells open: a trace for a guarantee that
//! fails, and the evidence for any other.

use std::path::Path;

use holdfast_cluster::Verdict;

use super::trace::{Exhibit, Source};
use super::{escaped, scenario, tone, whole};
use crate::catalog::program;
use crate::designs::{Answer, Cell, Designs, Row};
use crate::error::Failure;
use crate::files;
use crate::report::designs::{CALM, FAULTS, LEGEND, headings, milliseconds};
use crate::report::{Outcome, marked, rule, steps_to};
use crate::units::thousands;
use crate::verdict::{Finding, Judged, qualified};

/// The table's file in a site.
pub(super) const FILE: &str = "designs.html";

/// The common style turns rows into blocks in a narrow window. This table needs its columns, so it
/// scrolls instead.
const CSS: &str = ".designs{overflow-x:auto}.designs thead{display:table-header-group}\
    .designs tr{display:table-row}\
    .designs td{display:table-cell;padding:.4rem .6rem .4rem 0;white-space:nowrap;\
    border-bottom:1px solid var(--edge)}\
    .designs tbody th{white-space:nowrap}.opened th[scope=row]{white-space:normal}\
    .designs tbody th[scope=row]{color:var(--ink)}pre{white-space:pre-wrap}summary{cursor:pointer}\
    .designs th a{color:inherit;text-decoration-style:dotted}.opened{background:var(--note)}\
    .designs .opened td[colspan]{white-space:normal}.opened p{margin:0 0 .4rem}\
    .opened label{display:inline-block;margin:.15rem .6rem .15rem 0}.opened details{margin-top:.4rem}\
    .opened input{width:4.5rem}.opened input,.opened select,.opened button{padding:.2rem .5rem;\
    background:var(--paper)}.changed{font-weight:600}.changed::after{content:\" ◀\"}";

const JS: &str = include_str!("designs.js");

/// Writes the table and the page of each cell. `outcomes` has the scenarios of all cells.
pub(super) fn site(
    designs: &Designs,
    outcomes: &[Outcome<'_>],
    folder: &Path,
) -> Result<(), Failure> {
    let file = |cell: &Cell| format!("{}-{}.html", cell.scenario, cell.property);
    for (row, cell) in designs.cells() {
        let mut outcomes = outcomes.iter().chain(&row.searched);
        let Some(outcome) = outcomes.find(|it| it.entry.name == cell.scenario) else { continue };
        if !row.searched.is_empty() {
            files::write(&folder.join(format!("{}.html", cell.scenario)), &scenario(outcome))?;
        }
        let page = match (cell.answer, outcome.entry.selected(cell.property)) {
            (Answer::Fails(_), Some(index)) => {
                let findings = vec![outcome.judgement.judged[index].clone()];
                Exhibit::of(outcome.entry, findings).page(Source::Cell)
            }
            (_, _) => evidence(outcome, cell.property, FILE, &format!("{}.html", cell.scenario)),
        };
        files::write(&folder.join(file(cell)), &page)?;
    }
    let said = "These are the results of a run of Holdfast's model checker.";
    files::write(&folder.join(FILE), &table(designs, said, (&file, "index.html"), None))
}

/// The page with the table. `said` names the source of its answers, and `list` is the address of
/// the list of all scenarios. On a server, each row opens a form, which `below` renders.
pub(crate) fn table(
    designs: &Designs,
    said: &str,
    (address, list): (&dyn Fn(&Cell) -> String, &str),
    below: Option<&dyn Fn(&Row) -> String>,
) -> String {
    let headings =
        String::from_iter(headings().map(|it| format!("<th scope=\"col\">{}</th>", it.join(" "))));
    let mut rows = String::new();
    for (index, row) in designs.groups().flat_map(|group| group.iter().enumerate()) {
        let group = if index == 0 { row.group } else { "" };
        let mut title = escaped(row.design.title);
        if below.is_some() {
            title =
                format!("<a href=\"/designs?row=design-{}\">{title}</a>", escaped(row.design.name));
        }
        rows += &format!("<tr><th>{}</th><th scope=\"row\">{title}</th>", escaped(group));
        for cell in &row.cells {
            let (tone, address, words) = (tone_of(cell), escaped(&address(cell)), &cell.words);
            rows += &format!("<td><a class=\"{tone}\" href=\"{address}\">{words}</a></td>");
        }
        rows += &format!("<td>{}</td></tr>\n", milliseconds(&row.latency));
        rows.extend(below.map(|below| below(row)));
    }
    let legend = LEGEND.map(|(word, meaning)| format!("<dt>{word}</dt><dd>{meaning}</dd>"));
    let body = format!(
        "<h1>What each replication design guarantees</h1>\n\
         <p>{said} Each cell opens its counterexample or its evidence. \
         You can also <a href=\"{list}\">search all scenarios</a>.</p>\n\
         <div class=\"designs\"><table>\n<thead><tr><td></td><th scope=\"col\">design</th>\
         {headings}</tr></thead>\n<tbody>\n{rows}</tbody>\n</table></div>\n\
         <dl>{}</dl>\n<p class=\"faint\">{FAULTS} {CALM}</p>\n",
        legend.concat()
    );
    whole(
        "Holdfast: what each replication design guarantees",
        &body,
        (CSS, if below.is_some() { JS } else { "" }),
    )
}

pub(crate) const fn tone_of(cell: &Cell) -> &'static str {
    match cell.answer {
        Answer::Proved | Answer::Holds => "good",
        Answer::Fails(_) => "bad",
        Answer::Undecided => "open",
    }
}

/// The page about a `property` of a scenario: its result, the bounds of the search, and the
/// witnesses. It links to the addresses of the `table` and of the `scenario`.
pub(crate) fn evidence(
    outcome: &Outcome<'_>,
    property: &str,
    table: &str,
    scenario: &str,
) -> String {
    let Outcome { entry, judgement } = outcome;
    let mut body = format!("<p><a href=\"{table}\">Table of designs</a></p>\n");
    let title = format!("{}: {property}", entry.name);
    body += &format!("<h1>{}</h1>\n", escaped(&title));
    let judged = entry.selected(property).map(|index| &judgement.judged[index]);
    body.extend(judged.map(|it| result(outcome, it)));
    body += "<h2>What was searched</h2>\n<dl>";
    for (name, text) in Exhibit::of(entry, Vec::from_iter(judged.cloned())).situation {
        body += &format!("<dt>{name}</dt><dd>{}</dd>", escaped(&text));
    }
    body += &format!(
        "</dl>\n<p><a href=\"{}\">Open this scenario</a></p>\n<h2>Witnesses</h2>\n\
         <p>A guarantee could hold only because nothing happens. \
         So the search also has to reach these events.</p>\n",
        escaped(scenario)
    );
    let is_witness = |it: &&Judged| it.claimed == Some(Verdict::Reached);
    body.extend(judgement.judged.iter().filter(is_witness).map(steps));
    whole(&title, &body, (CSS, ""))
}

/// The verdict on one property, with its counterexample or its theorem.
fn result(Outcome { entry, judgement }: &Outcome<'_>, judged: &Judged) -> String {
    let (name, states) = (judged.statement.name, thousands(judgement.exploration.states));
    let extent = match judgement.truncated() {
        Some(cause) => format!("The search ended after {states} states: {cause}."),
        None => format!("The search visited {states} states."),
    };
    let verdict = qualified(judged.finding, &judgement.exploration);
    let mut text = format!(
        "<p>{}</p>\n<p id=\"finding\" class=\"{}\"><b>{}</b> {}</p>\n",
        escaped(&rule(&judged.statement)),
        tone(judged.finding),
        escaped(&format!("{name}: {verdict}.")),
        escaped(&extent),
    );
    text.extend(judged.trace.is_some().then(|| steps(judged)));
    let theorem = entry.proved.iter().find(|(it, _)| *it == name);
    if let (Some((_, theorem)), Finding::Decided(Verdict::Holds)) = (theorem, judged.finding) {
        text += &format!(
            "<h2>For any number of replicas</h2>\n<p>The guarantee follows from the theorem \
             <code>{0}</code>, which is about an abstraction of the code: {1}</p>\n\
             <p><code>{2} prove {0}</code> checks the proof, and lists its assumptions.</p>\n",
            escaped(theorem.name),
            escaped(theorem.sentence),
            escaped(program()),
        );
    }
    text
}

/// A finding whose trace unfolds on a click.
fn steps(Judged { statement, finding, trace, .. }: &Judged) -> String {
    let steps = trace.as_ref().map(|it| steps_to(it, &marked(statement, Some(it))));
    format!(
        "<details><summary>{}</summary><pre>{}</pre></details>\n",
        escaped(&format!("{}: {finding}", statement.name)),
        escaped(&steps.unwrap_or_default())
    )
}
