//! Prints a table (chart) of `check atlas` as one grid for each fault. A grid has a line for each
//! configuration, and a column for each property that at least one line violates.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use holdfast_models::consistency::Guarantee;

use super::{Atlas, Chart, Fault, Mark, Marks, Row, charts};
use crate::atlas::only;
use crate::catalog::AnyProtocol;

const LEGEND: &str = "\
.  kept in everything that was explored
6  broken in a run of 6 steps
-  never exercised: the situation that the guarantee covers never occurs
?  the search ended early: nothing is known to be wrong, and nothing to be right
   nothing, where it was not asked

Besides the fault of a grid, clients may retry, and a replica may be down from the start.
";

/// All recorded lines as plain text.
#[must_use]
pub fn grid(protocols: &[AnyProtocol], atlas: &Atlas) -> String {
    let mut text = LEGEND.to_owned();
    for chart in charts() {
        let rows: Vec<_> = chart.all_rows().collect();
        let known: Vec<_> = rows.iter().filter_map(|row| atlas.0.get(&row.name())).collect();
        if !known.is_empty() {
            let (kept, broken) = guarantees(protocols, &chart, &known);
            text.push_str(&legend(&chart, &kept, &broken));
            text.extend(chart.faults.iter().map(|fault| block(&chart, fault, &broken, atlas)));
        }
    }
    text
}

/// The properties of a chart: those that hold in every line, and the others, which are its columns.
fn guarantees(
    protocols: &[AnyProtocol],
    chart: &Chart,
    known: &[&Marks],
) -> (Vec<String>, Vec<String>) {
    let names: BTreeSet<_> = known.iter().flat_map(|marks| marks.0.keys().cloned()).collect();
    let mut names = Vec::from_iter(names);
    names.sort_by_key(|name| place(protocols, chart.protocol, name));
    names.into_iter().partition(|name| {
        known.iter().filter_map(|marks| marks.0.get(name)).all(|mark| *mark == Mark::Holds)
    })
}

fn legend(chart: &Chart, kept: &[String], broken: &[String]) -> String {
    let mut text = format!("\n== {} ==\n", chart.title);
    for (letter, name) in ('a'..).zip(broken) {
        let _ = writeln!(text, "{letter}  {name}");
    }
    if !kept.is_empty() {
        let _ = writeln!(text, "kept in every line: {}", kept.join(", "));
    }
    text
}

/// The order of properties: those of replicas first, then guarantees of clients from strong to
/// weak.
fn place(protocols: &[AnyProtocol], protocol: &str, made: &str) -> (usize, usize) {
    let own = protocols.iter().filter(|known| known.name == protocol);
    let of_replicas = own.flat_map(|own| &own.properties).position(|one| one.name == made);
    let mut guarantees = Guarantee::ALL.iter().chain(Guarantee::OF_TRANSACTIONS);
    let of_clients = guarantees.position(|guarantee| guarantee.name() == made);
    (of_replicas.unwrap_or(usize::MAX), of_clients.unwrap_or(usize::MAX))
}

/// The lines of a chart with one fault. For all but the first fault, only lines that differ.
fn block(chart: &Chart, fault: &Fault, broken: &[String], atlas: &Atlas) -> String {
    let first = chart.rows(&chart.faults[0]);
    let rows = chart.rows(fault);
    let known = rows.iter().zip(&first).filter_map(|(row, usual)| {
        let marks = atlas.0.get(&row.name())?;
        let is_usual = usual.fault != fault.name && atlas.0.get(&usual.name()) == Some(marks);
        Some((row, marks, is_usual))
    });
    let (usual, changed): (Vec<_>, Vec<_>) = known.partition(|(_, _, is_usual)| *is_usual);
    let lines: Vec<_> = changed.into_iter().map(|(row, marks, _)| (row, marks)).collect();
    let heads: Vec<_> = chart.varied().collect();
    let mut text = format!("\nfault: {}\n", fault.name);
    if !usual.is_empty() {
        let (usual, all, name) = (usual.len(), rows.len(), chart.faults[0].name);
        let _ = writeln!(text, "{usual} of {all} lines are as under \"{name}\"");
    }
    if !lines.is_empty() {
        text.push_str(&table(&heads, &lines, broken));
    }
    let varied: Vec<_> = heads.iter().map(|it| format!("--{it} {}", it.to_uppercase())).collect();
    let words = [chart.base, &varied.join(" "), &only(fault.flags).join(" ")].join(" ");
    let _ = writeln!(text, "check ask {} {words} --all", chart.protocol);
    text
}

/// A table with a line for each configuration and a column for each property.
fn table(heads: &[&str], lines: &[(&Row, &Marks)], broken: &[String]) -> String {
    let width = |index: usize| {
        let values = lines.iter().map(|(row, _)| row.values[index].len());
        values.chain([heads[index].len()]).max().unwrap_or_default()
    };
    let widths: Vec<_> = (0..heads.len()).map(width).collect();
    let labels = |words: &[&str]| {
        let padded = words.iter().zip(&widths);
        padded.map(|(word, width)| format!("{word:width$}  ")).collect::<String>()
    };
    let letters = ('a'..).take(broken.len());
    let letters = letters.map(|letter| format!("{letter:>3}")).collect::<String>();
    let mut text = format!("{}{letters}\n", labels(heads));
    for (row, marks) in lines {
        let marks = broken.iter().map(|name| {
            marks.0.get(name).map_or_else(|| "   ".to_owned(), |mark| format!("{mark:>3}"))
        });
        let line = format!("{}{}", labels(&row.values), marks.collect::<String>());
        let _ = writeln!(text, "{}", line.trim_end());
    }
    text
}
