//! Describes the answer that the reference rejects, and keeps a history that it cannot decide from
//! passing unnoticed.

use std::cell::Cell;

use holdfast_contract::vocabulary::ReplicaId;
use holdfast_reference::consistency::{History, OperationId};
use holdfast_reference::{Reference, Verdict};
use holdfast_text::abbreviated;

use crate::inspection::notes;
use crate::{At, Client, Step};

thread_local! {
    /// Whether a history was undecided, while a caller on this thread wants to know.
    static IS_UNDECIDED: Cell<Option<bool>> = const { Cell::new(None) };
}

/// Runs `work`, during which a history that the reference cannot decide violates no property. Also
/// returns whether there was one.
///
/// Anywhere else such a history is a violation, because a search would otherwise report that the
/// property holds.
pub fn noting_undecided<T>(work: impl FnOnce() -> T) -> (T, bool) {
    let outer = IS_UNDECIDED.replace(Some(false));
    (work(), IS_UNDECIDED.replace(outer) == Some(true))
}

/// Returns the first wrong answer as a clause.
pub(crate) fn check(reference: Reference, history: &History) -> Result<(), String> {
    described(reference.check(history), history)
}

/// The same for a history that has only the requests in the scripts of `clients`. A script tells
/// which replica has answered, which costs no states.
pub(crate) fn check_scripted(
    reference: Reference,
    history: &History,
    clients: &[Client],
) -> Result<(), String> {
    let replica_of = |id: OperationId| {
        let script = clients.get(id.session)?.script.iter();
        let mut requests = script.filter(|it| it.at().is_some());
        // Any other step may send several requests, or none.
        let replica = |step: &Step| match step {
            Step::Ask(_, at) | Step::OneOf(_, at) if step.directive().is_none() => Some(*at),
            _ => None,
        };
        requests.by_ref().take(id.index).try_for_each(|it| replica(it).map(drop))?;
        let At::Replica(at) = replica(requests.next()?)? else { return None };
        Some(ReplicaId(at))
    };
    described(reference.check_answered_by(history, &replica_of), history)
}

fn described(verdict: Verdict, history: &History) -> Result<(), String> {
    let wrong = match verdict {
        Verdict::Allowed => return Ok(()),
        Verdict::Wrong(wrong) => wrong,
        _ if IS_UNDECIDED.get().is_some() => {
            IS_UNDECIDED.set(Some(true));
            return Ok(());
        }
        _ => return Err("not ruled out, because the reference cannot decide a history with so many unanswered updates".to_owned()),
    };
    notes::note(|notes| notes.wrong_answer = Some(wrong.id));
    let record = &history.sessions()[wrong.id.session][wrong.id.index];
    let outcome = record.outcome().map(ToString::to_string).unwrap_or_default();
    Err(abbreviated(&format!(
        "the request to {} is answered with \"{outcome}\", but {}",
        record.operation, wrong.reason
    )))
}
