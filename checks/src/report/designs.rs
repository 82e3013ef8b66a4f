//! Prints the table of designs, as text and as JSON.

use std::io::{self, Write};

use serde_json::{Value, json};

use super::{Tone, columns, styled};
use crate::designs::{Answer, COLUMNS, Cell, Designs, LATENCY, Latency};

/// The legend below the table in a terminal.
pub(super) const LEGEND: [&str; 3] = [
    "holds: in every state with 3 copies. proved: for any number, in an abstraction of the code.",
    "no, loses: a limit of the design, not a bug. Two sites are 10 ms apart, and the far one 80 ms.",
    "Convergence after a failover, and wherever there is a *, was checked in only a few schedules.",
];

/// The two lines of each column's heading.
pub(crate) fn headings() -> impl Iterator<Item = [&'static str; 2]> {
    COLUMNS.into_iter().map(|it| it.title).chain([LATENCY])
}

/// A latency as "10/90". One that depends on the key is a range.
pub(crate) fn milliseconds(latency: &Latency) -> String {
    let each = latency.each_ref().map(|it| match it {
        Some(it) if it.start() == it.end() => it.start().to_string(),
        Some(it) => format!("{}–{}", it.start(), it.end()),
        None => "?".to_owned(),
    });
    each.join("/")
}

/// Writes the table. Columns that do not fit into `width` follow in further tables.
pub(crate) fn write(designs: &Designs, width: usize, out: &mut dyn Write) -> io::Result<()> {
    let heading = |line: usize| headings().map(|it| styled(Tone::Loud, it[line])).collect();
    let mut lines: Vec<(String, Vec<_>)> = vec![(String::new(), heading(0))];
    for group in designs.groups() {
        let cells = if lines.len() == 1 { heading(1) } else { Vec::new() };
        lines.push((styled(Tone::Loud, group[0].group), cells));
        lines.extend(group.iter().map(|row| {
            let cells = row.cells.iter().map(|it| match it.answer {
                Answer::Proved | Answer::Holds => styled(Tone::Good, &it.words),
                Answer::Fails(_) | Answer::Undecided => styled(Tone::Open, &it.words),
            });
            (format!(" {}", row.design.title), cells.chain([milliseconds(&row.latency)]).collect())
        }));
    }
    let part = |start: usize, end: usize| {
        let lines = lines.iter().map(|(title, cells)| {
            [title].into_iter().chain(cells.iter().take(end).skip(start)).cloned().collect()
        });
        columns(&Vec::from_iter(lines), |_, _| false)
    };
    let fits = |text: String| text.lines().all(|it| console::measure_text_width(it) <= width);
    let (mut start, count) = (0, headings().count());
    while start < count {
        let end = (start + 1..=count).rfind(|end| fits(part(start, *end))).unwrap_or(start + 1);
        writeln!(out, "{}{}", if start > 0 { "\n" } else { "" }, part(start, end))?;
        start = end;
    }
    Ok(())
}

pub(super) fn json(designs: &Designs) -> Value {
    let cells = designs.cells().map(
        |(row, Cell { guarantee, scenario, property, answer, words, trials, .. })| {
            let (verdict, steps) = match answer {
                Answer::Fails(steps) => ("fails", Some(steps)),
                Answer::Proved => ("proved", None),
                Answer::Holds => ("holds", None),
                Answer::Undecided => ("undecided", None),
            };
            json!({
                "design": row.design.name,
                "guarantee": guarantee,
                "verdict": verdict,
                "steps": steps,
                "scenario": scenario,
                "property": property,
                "answer": words,
                "scenarios": Vec::from_iter(trials.iter().map(|(it, _)| it)),
                "round_trips": row.round_trips.as_ref().map(|it| [it.start(), it.end()]),
                "latency_ms": {
                    "near": row.latency[0].as_ref().map(|it| [it.start(), it.end()]),
                    "far": row.latency[1].as_ref().map(|it| [it.start(), it.end()]),
                },
            })
        },
    );
    cells.collect()
}
