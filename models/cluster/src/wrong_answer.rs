//! Describes the answer that the reference rejects.

use holdfast_contract::consistency::History;
use holdfast_reference::{Reference, Verdict};

use super::notes;

/// Returns the first wrong answer as a clause.
pub(super) fn check(reference: Reference, history: &History) -> Result<(), String> {
    let Verdict::Wrong(wrong) = reference.check(history) else { return Ok(()) };
    notes::note(|notes| notes.wrong_answer = Some(wrong.id));
    let record = &history.sessions()[wrong.id.session][wrong.id.index];
    let outcome = record.outcome().map(ToString::to_string).unwrap_or_default();
    Err(format!(
        "the request to {} is answered with \"{outcome}\", but {}",
        record.operation, wrong.reason
    ))
}
