//! Reports as text: the verdict, and then the smallest evidence.

use std::fmt::Write;

use super::{evidence, word};
use crate::guarantee::{Guarantee, names};
use crate::history::{History, Operation};
use crate::input::shortened;
use crate::judgement::{Answer, Judgement, Verdict};

/// The number of letters that are shown of a long operation.
const SHOWN: usize = 160;

/// The verdict in one line.
#[must_use]
pub fn line(judgement: &Judgement) -> String {
    let overall = judgement.overall();
    let is_like = |one: &&Answer| word(&one.verdict) == word(overall);
    let alike: Vec<Guarantee> =
        judgement.answers.iter().filter(is_like).map(|answer| answer.guarantee).collect();
    let asked = judgement.asked.iter().copied().filter(|asked| alike.contains(asked));
    let why = match overall {
        Verdict::Kept => String::new(),
        Verdict::Undecided(reason) => format!(" ({reason})"),
        Verdict::Broken(evidence) => match &evidence.key {
            Some(key) => format!(" ({} at key {key})", evidence.anomaly),
            None => format!(" ({})", evidence.anomaly),
        },
    };
    format!("{}: {}{why}", word(overall), names(&asked.collect::<Vec<_>>()))
}

/// The whole report.
#[must_use]
pub fn text(history: &History, judgement: &Judgement) -> String {
    let mut text = line(judgement);
    text.push('\n');
    summary(&mut text, judgement);
    if let Some((guarantee, evidence)) = evidence(judgement) {
        let _ = writeln!(text, "\nWhy not {guarantee}: {}", evidence.anomaly);
        if let Some(until) = &evidence.until {
            let _ = writeln!(text, "  {until}");
        }
        let width = |of: &dyn Fn(&Operation) -> String| {
            let all = history.pick(&evidence.operations).map(of);
            all.map(|shown| shown.chars().count()).max().unwrap_or(0)
        };
        let time = |one: &Operation| {
            let time = one.time.and_then(|time| history.clock.show(time));
            time.map_or_else(String::new, |time| format!("{time}  "))
        };
        let (lines, clients) =
            (width(&|one| history.places(one)), width(&|one| one.process.to_string()));
        let times = width(&time);
        for operation in history.pick(&evidence.operations) {
            let (line, client) = (history.places(operation), &operation.process);
            let time = time(operation);
            let shown = shortened(&operation.about(&evidence.keys), SHOWN);
            let _ =
                writeln!(text, "  {line:lines$}  {time:times$}client {client:clients$}  {shown}");
        }
        for reason in &evidence.reasons {
            let _ = writeln!(text, "  {}", sentence(reason));
        }
    }
    text.push('\n');
    text.push_str(&wrapped(&format!(
        "Tested: {}: {} ({}, {}).",
        understood(history),
        judgement.tested,
        judgement.data,
        history.format
    )));
    for (name, sentences) in [("Measured", &judgement.measured), ("Assumed", &judgement.assumed)] {
        if !sentences.is_empty() {
            text.push_str(&wrapped(&format!("{name}: {}", sentences.join(" "))));
        }
    }
    text
}

/// Text in lines of 80 columns, indented from the second one on.
fn wrapped(text: &str) -> String {
    holdfast_text::wrap_whole(text, 78).join("\n  ") + "\n"
}

fn summary(text: &mut String, judgement: &Judgement) {
    // The first line is sufficient.
    if judgement.answers.len() < 2 || judgement.strongest_kept() == judgement.asked {
        return;
    }
    let parts = [
        ("Strongest kept", judgement.strongest_kept()),
        ("Weakest broken", judgement.weakest_broken()),
        ("Undecided", judgement.undecided()),
    ];
    for (name, guarantees) in parts.iter().filter(|(_, guarantees)| !guarantees.is_empty()) {
        let _ = writeln!(text, "{name}: {}.", names(guarantees));
    }
}

/// The size of the history as it was understood.
fn understood(history: &History) -> String {
    let count = |count: usize, one: &str| match count {
        1 => format!("1 {one}"),
        _ => format!("{count} {one}s"),
    };
    let keys = match history.by_key().len() {
        0 | 1 => String::new(),
        keys => format!(" on {keys} keys"),
    };
    let operations = count(history.operations.len(), "operation");
    let faults = match history.faults.len() {
        0 => String::new(),
        faults => format!(", beside {} of faults", count(faults, "line")),
    };
    format!("{operations} of {}{keys}{faults}", count(history.clients(), "client"))
}

/// A reason with a capital letter, unless it begins with a value.
pub(super) fn sentence(reason: &str) -> String {
    if !["line ", "transaction "].iter().any(|name| reason.starts_with(name)) {
        return reason.to_owned();
    }
    let mut letters = reason.chars();
    letters.next().map(|first| first.to_uppercase().chain(letters).collect()).unwrap_or_default()
}
