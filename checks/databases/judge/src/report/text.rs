//! Reports as text. A report gives the verdict, followed by the smallest set of operations that
//! proves a violation.

use std::fmt::Write;

use super::{evidence, word};
use crate::guarantee::{Guarantee, names};
use crate::history::{History, Operation};
use crate::input::shortened;
use crate::judgement::{Answer, Evidence, Judgement, Verdict};

/// The number of letters that are shown of a long operation.
const SHOWN: usize = 160;

/// The number of operations and of reasons that are shown from each end of a long explanation.
const AT_EACH_END: usize = 8;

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

/// Formats the full report for a terminal.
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
        operations(&mut text, history, evidence);
        for reason in reasons(evidence) {
            let _ = writeln!(text, "  {reason}");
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

/// The first and the last few of `all`, and the number of those between them.
fn ends<T>(all: &[T]) -> (&[T], usize, &[T]) {
    if all.len() <= 2 * AT_EACH_END + 1 {
        return (all, 0, &[]);
    }
    (&all[..AT_EACH_END], all.len() - 2 * AT_EACH_END, &all[all.len() - AT_EACH_END..])
}

/// Appends the operations of the evidence, one in each line.
fn operations(text: &mut String, history: &History, evidence: &Evidence) {
    let all: Vec<_> = history.pick(&evidence.operations).collect();
    let (first, left_out, last) = ends(&all);
    let width = |of: &dyn Fn(&Operation) -> String| {
        first.iter().chain(last).map(|one| of(one).chars().count()).max().unwrap_or(0)
    };
    let time = |one: &Operation| {
        let time = one.time.and_then(|time| history.clock.show(time));
        time.map_or_else(String::new, |time| format!("{time}  "))
    };
    let (lines, clients) =
        (width(&|one| history.places(one)), width(&|one| one.process.to_string()));
    let times = width(&time);
    for (index, operation) in first.iter().chain(last).enumerate() {
        if index == first.len() {
            let _ =
                writeln!(text, "  … {left_out} more operations. The JSON report has all of them.");
        }
        let (line, client, time) = (history.places(operation), &operation.process, time(operation));
        let shown = shortened(&operation.about(&evidence.keys), SHOWN);
        let _ = writeln!(text, "  {line:lines$}  {time:times$}client {client:clients$}  {shown}");
    }
}

/// The reasons of the evidence as sentences, without the middle of a long chain.
pub(super) fn reasons(evidence: &Evidence) -> Vec<String> {
    let (first, left_out, last) = ends(&evidence.reasons);
    let shown = |reason: &String| shortened(&sentence(reason), 5 * SHOWN);
    let gap = (left_out > 0).then(|| format!("… {left_out} more steps of this argument."));
    first.iter().map(shown).chain(gap).chain(last.iter().map(shown)).collect()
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
    let begins_with_word = ["line ", "transaction "].iter().any(|name| reason.starts_with(name));
    if begins_with_word { holdfast_text::capitalised(reason) } else { reason.to_owned() }
}
