//! Prints a trace as numbered sentences, with the effects of each step.

use holdfast_cluster::{Field, Film, Row};

use super::{columns, wrap_whole};
use crate::explore::Trace;
use crate::outcome::harm::Harm;
use holdfast_text::capitalised;

/// The maximum number of steps with effects in a summary.
const FEW_STEPS: usize = 16;

/// The steps for a terminal. Effects are on lines of their own.
#[must_use]
pub fn steps(trace: &Trace) -> String {
    signed(trace, 0, " ")
}

/// Like [`steps`], but marks the last step with the sign that `finding` begins with, and appends
/// `finding`.
#[must_use]
pub fn steps_to(trace: &Trace, finding: &str) -> String {
    let sign: String = finding.chars().take(1).collect();
    format!("{}{finding}\n", signed(trace, 0, &sign))
}

/// The sentence between the steps to a lemma's violation and those to its harm.
const GOES_ON: &str = "The run can go on until data is lost or an answer is wrong:";

/// Like [`steps_to`], for the steps that follow those of the `lemma`.
pub(crate) fn steps_to_harm(lemma: &Trace, harm: &Harm) -> String {
    let steps = signed(&harm.trace, lemma.length(), "✗");
    let start = if steps.is_empty() { "The same step also has this effect:" } else { GOES_ON };
    format!("{start}\n{steps}{}\n", harm.told())
}

/// Like [`brief`], for the steps that follow those of the `lemma`.
pub(super) fn briefly_to_harm(lemma: &Trace, harm: &Harm, width: usize) -> String {
    let start =
        if harm.trace.length() > lemma.length() { format!("  {GOES_ON}\n") } else { String::new() };
    start + &brief_from(&harm.trace, lemma.length(), width)
}

/// The steps from the index `first` on, with `sign` before the last one, unless steps repeat for
/// ever.
fn signed(trace: &Trace, first: usize, sign: &str) -> String {
    let last = trace.story.moments.len();
    let width = last.to_string().len();
    let mut out = String::new();
    for (index, moment) in trace.story.moments.iter().enumerate().skip(first) {
        if trace.story.begins_cycle(index) {
            out.push_str("  and then for ever:\n");
        }
        let sign = if index + 1 == last && trace.story.cycle == 0 { sign } else { " " };
        out += &match divider(trace, index) {
            Some(divider) => format!("  {:>width$}. {divider}\n", index + 1),
            None => format!("{sign} {:>width$}. {}.\n", index + 1, moment.headline),
        };
        for detail in moment.details() {
            out += &format!("  {:width$}    {detail}\n", "");
        }
    }
    if let Some(ending) = trace.ending() {
        out += &format!("  {ending}\n");
    }
    out
}

/// The headline of the step `index` as a divider, if a fault-free period begins there.
fn divider(trace: &Trace, index: usize) -> Option<String> {
    let headline = &trace.story.moments[index].headline;
    (trace.story.fault_free_period() == Some(index)).then(|| format!("──── {headline} ────"))
}

/// The steps in lines of `width` characters, with changed states but without sent messages. Long
/// traces have neither.
pub(super) fn brief(trace: &Trace, width: usize) -> String {
    brief_from(trace, 0, width)
}

fn brief_from(trace: &Trace, first: usize, width: usize) -> String {
    let moments = &trace.story.moments;
    let digits = moments.len().to_string().len();
    let indent = " ".repeat(digits + 4);
    let lines = |words: &str| wrap_whole(words, width.saturating_sub(indent.len()));
    let wrapped = |words: &str| lines(words).join(&format!("\n{indent}"));
    let mut out = String::new();
    for (index, moment) in moments.iter().enumerate().skip(first) {
        if trace.story.begins_cycle(index) {
            out.push_str("  and then for ever:\n");
        }
        let is_last = index + 1 == moments.len() && trace.story.cycle == 0;
        let sign = if is_last { "✗" } else { " " };
        let mut words = moment.headline.clone();
        if let Some(divider) = divider(trace, index) {
            words = format!("{divider} {}", moment.changes.concat());
        } else if (moments.len() - first <= FEW_STEPS || is_last) && !moment.changes.is_empty() {
            words.push_str(&format!(": {}", moment.changes.join("; ")));
        }
        out += &format!("{sign} {:>digits$}. {}\n", index + 1, wrapped(&words));
    }
    if let Some(violation) = &trace.violation {
        out += &format!("{indent}{}\n", wrapped(&format!("{}.", violation.what)));
    }
    if let Some(ending) = trace.ending() {
        out += &format!("  {ending}\n");
    }
    out
}

/// The steps as a Markdown list. Timeouts, crashes and the last step also have their changes.
#[must_use]
pub fn list(trace: &Trace) -> String {
    let moments = &trace.story.moments;
    let mut out = String::new();
    for (index, moment) in moments.iter().enumerate() {
        if trace.story.begins_cycle(index) {
            out.push_str("\nAnd then for ever:\n\n");
        }
        let is_last = index + 1 == moments.len();
        let has_changes = (is_last || moment.arrow.is_none()) && !moment.changes.is_empty();
        let changes =
            if has_changes { format!(": {}", moment.changes.join("; ")) } else { String::new() };
        out += &format!("{}. {}{changes}.\n", index + 1, moment.headline);
    }
    if let Some(ending) = trace.ending() {
        out += &format!("\n{}.\n", capitalised(ending));
    }
    out
}

/// The replicas in the last state as a table of at most `width` characters, or else a line for
/// each.
pub(crate) fn replicas(film: &Film, width: usize) -> String {
    let Some(frame) = film.frames.last() else { return String::new() };
    let (names, before) = (frame.columns(), film.frames.iter().nth_back(1));
    // The simulated peers of the single-replica check have no state.
    let has_state = |(_, row): &(_, &Row)| {
        row.is_down || names.iter().any(|it| row.description.get(it).is_some())
    };
    let rows = frame.replicas.iter().enumerate().filter(has_state).map(|(id, row)| {
        let cells = names.iter().map(|name| {
            let field = row.description.get(name);
            let was = before.map(|before| before.replicas[id].description.get(name));
            let mark = if !row.is_down && was.is_some_and(|was| was != field) { "*" } else { "" };
            format!("{}{mark}", field.map(Field::to_string).unwrap_or_default())
        });
        [row.name()].into_iter().chain(cells).collect()
    });
    let heads = [""].iter().chain(&names).map(|name| (*name).to_owned()).collect();
    let table = columns(&[heads].into_iter().chain(rows).collect::<Vec<_>>(), |_, _| false);
    let (table, marks) = if table.lines().all(|line| line.chars().count() <= width) {
        (table, ", * changed by the last step")
    } else {
        let lines = frame
            .lines()
            .into_iter()
            .map(|line| wrap_whole(&line, width.saturating_sub(4)).join("\n    "));
        (lines.map(|line| format!(" {line}")).collect::<Vec<_>>().join("\n"), "")
    };
    let legend =
        wrap_whole(&format!("In the end. [final], (may be undone){marks}:"), width).join("\n");
    format!("{legend}\n{table}\n")
}
