//! Generates README's table of designs, and the page of diagrams to which its failing cells link.

use super::tables::diagram;
use crate::designs::{Answer, Cell, Designs, Row};
use crate::report::Outcome;
use crate::report::designs::{headings, milliseconds};
use crate::verdict::Status;

const DIAGRAMS: &str = "spec-docs/reference/where-designs-fail.md";

/// The table cites theorems without proving them. Every `check` run proves them.
fn designs(outcomes: &[&Outcome<'_>]) -> Designs {
    let confirmed = outcomes.iter().filter(|it| it.judgement.status() == Status::Fine);
    Designs::of(&Vec::from_iter(confirmed.map(|it| it.entry)), &|_| true)
        .unwrap_or(Designs(Vec::new()))
}

fn failing(designs: &Designs) -> impl Iterator<Item = (&Row, &Cell)> {
    designs.cells().filter(|(_, cell)| matches!(cell.answer, Answer::Fails(_)))
}

/// The table, whose links are numbered references so that its rows stay short.
pub(super) fn table(outcomes: &[&Outcome<'_>]) -> String {
    let (designs, titles) =
        (designs(outcomes), Vec::from_iter(headings().map(|it| it.join(" "))).join(" | "));
    let (mut text, mut links) =
        (format!("| | design | {titles} |\n|---|---|---|---|---|---|---|---|\n"), 0);
    for (index, row) in designs.groups().flat_map(|group| group.iter().enumerate()) {
        text += &format!("| {} | {} |", if index == 0 { row.group } else { "" }, row.design.title);
        for Cell { answer, words, .. } in &row.cells {
            if let Answer::Fails(_) = answer {
                links += 1;
                text += &format!(" [{words}][{links}] |");
            } else {
                text += &format!(" {words} |");
            }
        }
        text += &format!(" {} |\n", milliseconds(&row.latency));
    }
    text
}

/// The name of each design, and the settings that decide its row.
pub(super) fn settings(outcomes: &[&Outcome<'_>]) -> String {
    let rows = designs(outcomes).0.into_iter().map(|Row { design, .. }| {
        [design.title.to_owned(), format!("`{}`", design.name), design.about.to_owned()]
    });
    crate::markdown::table(&["design", "name", "settings"], 0..0, rows)
}

/// The definitions of the references in [`table`].
pub(super) fn links(outcomes: &[&Outcome<'_>]) -> String {
    let link = |(number, (row, cell))| {
        format!(
            "[{number}]: {DIAGRAMS}#{}\n",
            heading(row, cell).replace(':', "").replace(' ', "-")
        )
    };
    (1..).zip(failing(&designs(outcomes))).map(link).collect()
}

/// A section with a diagram for each failing cell.
pub(super) fn diagrams(outcomes: &[&Outcome<'_>]) -> String {
    let section = |(row, cell): (&Row, &Cell)| {
        let Outcome { entry, judgement } =
            outcomes.iter().find(|it| it.entry.name == cell.scenario)?;
        let judged = &judgement.judged[entry.selected(cell.property)?];
        Some(format!(
            "## {}\n\n{}\n\n`check explore design-{} {}`: {}.\n\n{}",
            heading(row, cell),
            row.design.about,
            row.design.name,
            cell.property,
            judged.finding,
            diagram(judged, judged.trace.as_ref()?)
        ))
    };
    Vec::from_iter(failing(&designs(outcomes)).filter_map(section)).join("\n")
}

fn heading(row: &Row, cell: &Cell) -> String {
    format!("{}: {}", row.design.name, cell.guarantee)
}
