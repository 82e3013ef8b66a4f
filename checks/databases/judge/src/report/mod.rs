//! Formats the verdicts on a recorded history: as text for people, as JSON for programs, and as
//! HTML or SVG for browsers.

mod html;
mod json;
mod picture;
mod text;

pub use html::html;
pub use json::json;
pub use picture::svg;
pub use text::{line, text};

use crate::guarantee::Guarantee;
use crate::judgement::{Evidence, Judgement, Verdict};

/// The verdict in a word.
#[must_use]
pub const fn word(verdict: &Verdict) -> &'static str {
    match verdict {
        Verdict::Kept => "kept",
        Verdict::Broken(_) => "broken",
        Verdict::Undecided(_) => "undecided",
    }
}

/// The evidence to show: for the question, or else for the weakest broken guarantee.
fn evidence(judgement: &Judgement) -> Option<(Guarantee, &Evidence)> {
    let broken = || {
        judgement.answers.iter().filter_map(|answer| match &answer.verdict {
            Verdict::Broken(evidence) => Some((answer.guarantee, &**evidence)),
            _ => None,
        })
    };
    let weakest = judgement.weakest_broken();
    let is_asked = |guarantee: &Guarantee| judgement.asked.contains(guarantee);
    // A weaker broken guarantee explains more, if the question implies it.
    let explains = |guarantee: &Guarantee| {
        weakest.contains(guarantee) && judgement.asked.iter().any(|asked| asked.implies(*guarantee))
    };
    let smallest = || {
        let all = broken()
            .filter(|(guarantee, found)| explains(guarantee) && !found.operations.is_empty());
        all.min_by_key(|(_, found)| found.operations.len())
    };
    // Evidence from a search is minimal, and has an order to show.
    broken()
        .find(|(guarantee, evidence)| is_asked(guarantee) && evidence.stuck.is_some())
        .or_else(smallest)
        .or_else(|| broken().find(|(guarantee, _)| is_asked(guarantee)))
        .or_else(|| broken().next())
}
