//! Formats the benchmark report as text, for the terminal and for the manual.

use std::io::{self, Write};
use std::iter::once;

use super::bar::{Bar, Verdict};
use super::report::{Compared, FEW_STATES, Report, Row, Verdicts};
use crate::report::{Tone, cell, columns, markdown_table, styled};
use holdfast_text::thousands;

const HEADS: [&str; 7] = [
    "search",
    "million steps a second",
    "times Stateright",
    "bytes a state",
    "resident",
    "time",
    "processor",
];

const BAR_HEADS: [&str; 4] = ["asked of it", "bar", "found", ""];

/// Writes the report for a terminal.
///
/// # Errors
/// If `out` cannot be written.
pub fn table(report: &Report, out: &mut dyn Write) -> io::Result<()> {
    writeln!(out, "{}", styled(Tone::Quiet, &machine(report)))?;
    for compared in &report.compared {
        writeln!(out, "\n{}", styled(Tone::Loud, &heading(compared)))?;
        writeln!(out, "{}", lined_up(&HEADS, compared.rows.iter().map(cells)))?;
        for sentence in sentences(compared) {
            writeln!(out, " {sentence}")?;
        }
        if !compared.agree {
            let said = " The searches disagree about what there is: one of them is wrong.";
            writeln!(out, "{}", styled(Tone::Bad, said))?;
        }
    }
    writeln!(out)?;
    for sentence in others(report) {
        writeln!(out, "{sentence}")?;
    }
    let bars = Bar::all(report);
    if !bars.is_empty() {
        let rows = bars.iter().map(|bar| {
            let tone = match bar.verdict {
                Verdict::Met => Tone::Good,
                Verdict::Missed => Tone::Bad,
                Verdict::TooNoisy => Tone::Open,
            };
            bar_cells(bar, styled(tone, &bar.verdict.to_string()))
        });
        writeln!(out, "\n{}", lined_up(&BAR_HEADS, rows))?;
    }
    writeln!(out, "\n{}", styled(Tone::Quiet, &noise(report)))
}

/// The report for the documents.
#[must_use]
pub fn markdown(report: &Report) -> String {
    let mut text = format!("{}\n\n", machine(report));
    for compared in &report.compared {
        text.push_str(&format!("**{}**\n\n", heading(compared)));
        text.push_str(&ruled(&HEADS, compared.rows.iter().map(cells)));
        let sentences: Vec<_> = sentences(compared).collect();
        if !sentences.is_empty() {
            text.push_str(&format!("\n{}\n", sentences.join(" ")));
        }
        text.push('\n');
    }
    for sentence in others(report) {
        text.push_str(&format!("{sentence}\n\n"));
    }
    text + &noise(report) + "\n"
}

fn machine(report: &Report) -> String {
    let often = match report.repetitions {
        1 => "Everything once.".to_owned(),
        times => format!(
            "Everything {times} times, in turns. Each result is the median, with the lowest and highest value in parentheses."
        ),
    };
    format!("{}. {often}", report.machine.told())
}

fn heading(compared: &Compared) -> String {
    let Compared { scenario, columns, states, steps, depth, .. } = compared;
    let depth = depth.map_or_else(String::new, |depth| format!(", depth {depth}"));
    let (states, steps) = (thousands(*states), thousands(*steps));
    format!("{scenario}: {states} states of {columns} numbers, {steps} steps{depth}")
}

fn bar_cells(bar: &Bar, verdict: String) -> Vec<String> {
    bar.told().into_iter().chain([verdict]).collect()
}

fn cells(row: &Row) -> Vec<String> {
    let or_none = |told: Option<String>| told.unwrap_or_else(|| "-".to_owned());
    let with =
        |digits: usize, unit: &'static str| move |value: f64| format!("{value:.digits$}{unit}");
    let early =
        row.truncated.as_ref().map_or_else(String::new, |cause| format!(", truncated: {cause}"));
    let seconds = if row.seconds.median < 0.1 {
        row.seconds.told(|value| format!("{:.1} ms", value * 1e3))
    } else {
        row.seconds.told(with(2, " s"))
    };
    vec![
        row.name.clone(),
        row.rate.told(|rate| format!("{:.2}", rate / 1e6)),
        or_none(row.times_reference.map(|times| times.told(with(1, "")))),
        or_none(row.bytes_a_state.map(|bytes| bytes.told(with(1, "")))),
        or_none(row.resident_a_state.map(|bytes| bytes.told(with(0, "")))),
        format!("{seconds}{early}"),
        row.share.told(|share| format!("{:.0} %", share * 100.0)),
    ]
}

fn sentences(compared: &Compared) -> impl Iterator<Item = String> {
    // With fewer states, speeds are not meaningful.
    let is_large = compared.states >= FEW_STATES;
    let second = compared.second_thread.filter(|_| is_large).map(|gain| {
        let gain = gain.told(|gain| format!("{gain:.2}"));
        format!("The second thread makes the engine {gain} times as fast.")
    });
    let floor = compared.of_floor.filter(|_| is_large).map(|part| {
        let part = part.told(|part| format!("{:.0} %", part * 100.0));
        format!("One thread has {part} of the floor's rate.")
    });
    second.into_iter().chain(floor)
}

fn others(report: &Report) -> impl Iterator<Item = String> {
    let seconds = |value: f64| format!("{value:.1} s");
    let tier = report.quick_tier.as_ref().map(|tier| {
        let early = tier.truncated.as_ref().map(|cause| format!("; truncated: {cause}"));
        let early = early.unwrap_or_default();
        format!(
            "The quick tier explores {} states in {}, and the processor time of all threads together is {}{early}.",
            thousands(tier.states),
            tier.seconds.told(seconds),
            tier.computed.told(seconds)
        )
    });
    let verdicts = report.verdicts.map(|verdicts| {
        let Verdicts { seconds, by_stateright, unfinished } = verdicts;
        let early = match unfinished {
            0 => String::new(),
            some => format!(" or more: it did not finish {some} of them in {} s each", Verdicts::SECONDS_EACH),
        };
        format!(
            "Verdicts of all quick scenarios, one after the other: {seconds:.1} s of processor time. Stateright's \
             search breadth first takes {by_stateright:.0} s, {:.0} times as long{early}.",
            verdicts.times()
        )
    });
    let start = report.start.map(|start| {
        let time = start.told(|value| format!("{:.0} ms", value * 1e3));
        format!("The time from starting the program to the verdict on a small scenario is {time}.")
    });
    tier.into_iter().chain(verdicts).chain(start)
}

/// A note on the accuracy of the measurements.
fn noise(report: &Report) -> String {
    let percent = |value: f64| format!("{:.0} %", value * 100.0);
    let spread = report.noisiest().filter(|_| report.repetitions > 1).map(|(compared, row)| {
        let (spread, scenario) = (percent(row.rate.spread()), &compared.scenario);
        format!(
            "The ends of a rate, which are its lowest and highest measurement, differ by at most {spread} of the median. \
             They differ most for the search \"{}\" in the scenario {scenario}.",
            row.name
        )
    });
    let share = report.share().map(|share| {
        let share = share.told(percent);
        format!("A thread was running on a processor for {share} of the elapsed time. Other work on the machine took the rest.")
    });
    let said: Vec<_> = spread.into_iter().chain(share).collect();
    if said.is_empty() { "How noisy it was is not known.".to_owned() } else { said.join(" ") }
}

/// A table without lines. Columns after the first are right-aligned.
fn lined_up(heads: &[&str], rows: impl Iterator<Item = Vec<String>>) -> String {
    let heads = heads.iter().map(|head| styled(Tone::Quiet, head)).collect();
    columns(&once(heads).chain(rows).collect::<Vec<_>>(), |_, column| column > 0)
}

fn ruled(heads: &[&str], rows: impl Iterator<Item = Vec<String>>) -> String {
    let rows = rows.map(|row| row.iter().map(|text| cell(text)).collect::<Vec<_>>());
    markdown_table(heads, 1..heads.len(), rows)
}
