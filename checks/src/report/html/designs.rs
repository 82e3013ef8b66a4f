//! The table of designs as a page. A cell opens a trace if its guarantee fails, and otherwise its
//! evidence.

use std::path::Path;

use super::evidence::{self, Grounds};
use super::trace::{Exhibit, Source};
use super::{SERVER_JS, escaped, scenario, tone_of, whole};
use crate::designs::{Answer, Cell, Designs, Row};
use crate::error::Failure;
use crate::files;
use crate::report::Outcome;
use crate::report::designs::{headings, milliseconds};

/// The table's file in a site.
pub(super) const FILE: &str = "designs.html";

const CSS: &str = include_str!("designs.css");
const JS: &str = include_str!("designs.js");

/// What each heading of the table means.
const MEANINGS: [&str; 6] = [
    "after a failover, clock skew or a lost machine",
    "whoever can serve knows every acknowledged write",
    "all copies become equal once faults end",
    "they return the last acknowledged write",
    "clients can still write every key",
    "at the leader's site, and 80 ms away",
];

const LEGEND: [(&str, &str); 7] = [
    (
        "holds, yes",
        "True in every reachable state of a small cluster. With *, only some orders of steps were tried.",
    ),
    ("proved", "True for any cluster size, by a theorem about an abstraction of the code."),
    ("no, loses", "The design gives this up. It is not a bug."),
    ("some keys", "Only the keys whose home is still up can be written."),
    ("not decided", "A search ran out of time, or never reached the case in question."),
    (
        "ABD",
        "Quorums in which a write first asks for the latest version (Attiya, Bar-Noy and Dolev).",
    ),
    ("CRDTs", "Data types whose concurrent updates merge without a conflict."),
];

/// The legend of a row with changed settings.
const OF_CHANGES: [(&str, &str); 3] = [
    ("◀", "The cell differs from the one above it."),
    (
        "†",
        "The settings give this up under faults that no trial shows. The cell's page says which.",
    ),
    ("not guaranteed", "A counterexample is known, but the trials are too short for it."),
];

/// Writes the table and the page of each cell. `outcomes` has the scenarios of all cells.
pub(super) fn site(
    designs: &Designs,
    outcomes: &[Outcome<'_>],
    folder: &Path,
) -> Result<(), Failure> {
    let file = |_: &Row, cell: &Cell| format!("{}-{}.html", cell.scenario, cell.property);
    for (row, cell) in designs.cells() {
        let find = |name| outcomes.iter().chain(&row.searched).find(|it| it.entry.name == name);
        let Some(outcome) = find(cell.scenario) else { continue };
        let mut names = Vec::from_iter(cell.trials.iter().map(|it| it.0));
        names.extend((!names.contains(&cell.scenario)).then_some(cell.scenario));
        let trials =
            Vec::from_iter(names.into_iter().filter_map(find).map(|it| (it.entry, Some(it))));
        for outcome in trials.iter().filter_map(|it| it.1).filter(|_| !row.searched.is_empty()) {
            files::write(&folder.join(format!("{}.html", outcome.entry.name)), &scenario(outcome))?;
        }
        let page = match (cell.answer, outcome.entry.selected(cell.property)) {
            (Answer::Fails(_), Some(index)) => {
                let findings = vec![outcome.judgement.judged[index].clone()];
                Exhibit::of(outcome.entry, findings).page(Source::Cell)
            }
            (_, _) => {
                let grounds =
                    Grounds { design: row.design.title, about: row.design.about, cell, trials };
                evidence::page(&grounds, FILE, &|scenario, _| format!("{scenario}.html"))
            }
        };
        files::write(&folder.join(file(row, cell)), &page)?;
    }
    let said = "These are the results of a run of Holdfast's model checker.";
    files::write(&folder.join(FILE), &table(designs, said, (&file, "index.html"), None))
}

/// The address of the page that a cell opens.
type Address<'a> = &'a dyn Fn(&Row, &Cell) -> String;

/// The page with the table. `said` names the source of its answers, and `list` is the address of
/// the list of all scenarios. On a server, each row opens a form, which `below` renders.
pub(crate) fn table(
    designs: &Designs,
    said: &str,
    (address, list): (Address<'_>, &str),
    below: Option<&dyn Fn(&Row) -> String>,
) -> String {
    let heading = |(title, meaning): ([&str; 2], _)| {
        format!("<th scope=\"col\">{}<small>{meaning}</small></th>", title.join(" "))
    };
    let headings = String::from_iter(headings().zip(MEANINGS).map(heading));
    let (mut rows, mut is_open) = (String::new(), false);
    for (index, row) in designs.groups().flat_map(|group| group.iter().enumerate()) {
        if index == 0 {
            let (columns, group) = (MEANINGS.len() + 1, escaped(row.group));
            rows += &format!("<tr><th colspan=\"{columns}\"><span>{group}</span></th></tr>\n");
        }
        let (name, mut title) = (escaped(row.design.name), escaped(row.design.title));
        if below.is_some() {
            title = format!("<a href=\"/designs?row=design-{name}#settings\">{title}</a>");
        }
        rows += &format!("<tr><th scope=\"row\">{title}</th>");
        for cell in &row.cells {
            let (tone, address, words) = (tone_of(cell), escaped(&address(row, cell)), &cell.words);
            rows += &format!("<td><a class=\"{tone}\" href=\"{address}\">{words}</a></td>");
        }
        let below = below.map(|below| below(row)).unwrap_or_default();
        rows += &format!("<td>{}</td></tr>\n{below}", milliseconds(&row.latency));
        is_open |= !below.is_empty();
    }
    let legend = LEGEND.iter().chain(OF_CHANGES.iter().filter(|_| is_open));
    let body = format!(
        "<h1>What each replication design guarantees</h1>\n\
         <p>{said} Each cell opens its counterexample, or says what was tried. \
         You can also <a href=\"{list}\">search all scenarios</a>.</p>\n\
         <div class=\"designs\"><table>\n<thead><tr><th scope=\"col\">design</th>\
         {headings}</tr></thead>\n<tbody>\n{rows}</tbody>\n</table></div>\n<dl>{}</dl>\n",
        String::from_iter(
            legend.map(|(word, meaning)| format!("<dt>{word}</dt><dd>{meaning}</dd>"))
        )
    );
    let script = if is_open { [SERVER_JS, JS].concat() } else { String::new() };
    whole("Holdfast: what each replication design guarantees", &body, (CSS, &script))
}
