//! Formats tables of results and counterexamples for the manual.

use crate::explore::Trace;
use crate::report::{Outcome, cell, known_for, list, markdown_table, marked, states, verdict};
use crate::verdict::Judged;

/// A table with the question and the answer of each scenario.
pub(super) fn answers(outcomes: &[&Outcome<'_>]) -> String {
    let rows = outcomes.iter().filter_map(|outcome @ Outcome { entry, judgement }| {
        let scenario = format!("`{}`", entry.name);
        Some([cell(entry.question), answer(outcome)?, states(judgement), scenario])
    });
    markdown_table(&["question", "answer", "states", "scenario"], 2..3, rows)
}

/// The property that answers a scenario's question, with its verdict.
fn answer(Outcome { entry, judgement }: &Outcome<'_>) -> Option<String> {
    let judged = judgement.judged.get(known_for(entry))?;
    Some(format!("{} {}", judged.statement.name, verdict(judged.finding, judgement)))
}

/// A counterexample as a diagram.
pub(super) fn diagram(judged: &Judged, trace: &Trace) -> String {
    let finding = marked(&judged.statement, Some(trace));
    format!("```mermaid\n{}```\n", trace.story.mermaid(Some(&finding)))
}

/// A counterexample as a list of steps.
pub(super) fn steps(_: &Judged, trace: &Trace) -> String {
    list(trace)
}
