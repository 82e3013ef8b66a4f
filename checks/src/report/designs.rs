//! Prints the table of designs, as text and as JSON.

use std::io::{self, Write};

use serde_json::{Value, json};

use super::{Tone, columns, styled};
use crate::designs::{Answer, COLUMNS, Cell, Designs, LATENCY, Latency};

#[cfg(feature = "documents")]
pub(crate) const LEGEND: [(&str, &str); 6] = [
    (
        "holds",
        "true in every reachable state, with 3 copies, and the requests and faults named below.",
    ),
    (
        "proved",
        "follows from a theorem about an abstraction of the code, for any cluster size, and any number of lost messages, timeouts and crashes that leave the disks intact. For ABD, it covers plain reads and writes that are executed once.",
    ),
    ("no, loses", "a limit of the design, not a bug. The first column names one cause."),
    (
        "quorums intersect",
        "any replicas that can serve while they are cut off from the others know every acknowledged write.",
    ),
    ("fresh", "a read returns the last acknowledged write, or a concurrent one."),
    (
        "ABD",
        "the algorithm of Attiya, Bar-Noy and Dolev. A write first asks r of the n replicas for the latest version, and then stores the next one at w of them.",
    ),
];

/// The meaning of `holds*`.
pub(crate) const CALM: &str =
    "After a failover, and for * always, convergence is checked in a few fault-free schedules.";

/// The same for a terminal, in which the table and the stages have to fit 30 lines.
pub(super) const SHORT_LEGEND: [&str; 3] = [
    "holds: in every state with 3 copies. proved: for any number, in an abstraction of the code.",
    "no, loses: a limit of the design, not a bug. Two sites are 10 ms apart, and the far one 80 ms.",
    CALM,
];

#[cfg(feature = "documents")]
pub(crate) const FAULTS: &str = "Messages may be late or lost. The first column tries a failover with a crash, skewed clocks, \
    two writers with a timeout, and the loss of one machine. The next three try failovers, and the third and fourth also skewed clocks. \
    Each of these trials has a fixed script of up to three requests. For the first four columns, a client at replica 0 and one at replica 1 also share any three writes, deletions and reads of one key, or two with certification. Links are then ordered, and replica 1 takes over the log, or replica 0 crashes in a design without one. \
    No column tries a power failure or a restored disk. The last column is computed for two sites with a round trip of 10 ms, and a far site that is 80 ms from both. \
    It is for a client at the first site, which has the leader, and for one at the far site. A range depends on the key.";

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
