//! Collects the details that explain why a property was violated.
//!
//! A property returns only true or false, which keeps the search fast. To explain a violation,
//! [`crate::traces::diagnosis`] evaluates the property once more, and this time collects notes:
//! which condition was false, and which steps the property tried. During a search, the functions in
//! this module record nothing.
//!
//! Notes are kept in thread-local storage, because a property calls [`expect_that`] without a view.

use std::any::Any;
use std::cell::RefCell;
use std::fmt::Display;
use std::panic::{AssertUnwindSafe, Location, catch_unwind};

use crate::inspection::step_report::{StepReport, Trigger};
use holdfast_contract::protocol::{Effects, Input, Protocol};
use holdfast_contract::vocabulary::{ReplicaId, Timestamp};
use holdfast_reference::consistency::OperationId;

/// A condition of a check that was false.
#[derive(Clone, Debug)]
pub struct Objection {
    /// What the check expected, as a clause.
    pub expected: String,
    /// The file and line of the condition.
    pub location: String,
}

/// All that was noted during one evaluation.
#[derive(Default)]
pub(crate) struct Notes {
    /// The last condition that was false.
    pub(crate) objection: Option<Objection>,
    /// Why the last rejected step was rejected.
    pub(crate) rejection: Option<String>,
    /// The violation in words, if the property itself provides them.
    pub(crate) violation: Option<String>,
    /// The request whose answer the reference does not allow.
    pub(crate) wrong_answer: Option<OperationId>,
    /// Two replicas that together violate the property.
    pub(crate) pair: Option<[ReplicaId; 2]>,
    /// The steps that the cluster took.
    pub(crate) steps: Vec<StepReport>,
    /// The last probe, after the probes that led to it.
    pub(crate) probes: Vec<StepReport>,
    /// A reaction to a message that was declared obsolete.
    pub(crate) acted_on: Option<StepReport>,
    /// The `Recording` of the fault-free period that failed.
    pub(crate) fault_free: Option<Box<dyn Any>>,
    /// The `State` at its end.
    pub(crate) stuck_in: Option<Box<dyn Any>>,
}

thread_local! {
    static NOTES: RefCell<Option<Notes>> = const { RefCell::new(None) };
}

/// The notes that are taken during `work`, up to its end or its panic.
pub(crate) fn collected(work: impl FnOnce()) -> Notes {
    let outer = NOTES.replace(Some(Notes::default()));
    let _ = catch_unwind(AssertUnwindSafe(work));
    NOTES.replace(outer).unwrap_or_default()
}

pub(crate) fn are_collected() -> bool {
    NOTES.with_borrow(Option::is_some)
}

/// Whether another step is worth a report. A livelock has tens of thousands of steps, which would
/// take minutes to describe.
pub(crate) fn have_room_for_a_step() -> bool {
    NOTES.with_borrow(|notes| notes.as_ref().is_some_and(|it| it.steps.len() < 200))
}

/// Lets `write` add to the notes, if any are collected.
pub(crate) fn note(write: impl FnOnce(&mut Notes)) {
    NOTES.with_borrow_mut(|notes| notes.as_mut().map(write));
}

/// Returns `is_true`, and names the condition for the report if it is false. Use it for each part
/// of a property:
///
/// ```text
/// expect_that(commit <= last, "the commit index is within the log")
///     && expect_that(vote == me, "a candidate has voted for itself")
/// ```
#[track_caller]
#[inline]
pub fn expect_that(is_true: bool, expected: impl Display) -> bool {
    if !is_true {
        object(&expected, Location::caller());
    }
    is_true
}

fn object(expected: &dyn Display, at: &Location<'_>) {
    note(|notes| {
        let location = format!("{}:{}", at.file(), at.line());
        notes.objection = Some(Objection { expected: expected.to_string(), location });
    });
}

/// Lets a property try `input` on a copy of a replica. It takes the step as [`Protocol::step`]
/// does, and the report of a violation shows the step.
pub fn probe<P: Protocol>(
    protocol: &P,
    (me, now): (ReplicaId, Timestamp),
    replica: &mut P::Replica,
    input: Input<P>,
) -> Effects<P> {
    let before = are_collected().then(|| (Trigger::of(&input), replica.clone()));
    let mut effects = Effects::none();
    protocol.step(me, replica, now, input, &mut effects);
    if let Some((trigger, before)) = before {
        let step = StepReport::of(me, trigger, (Some(&before), replica), None, &effects);
        note(|notes| {
            let cause = notes.probes.iter().rposition(|earlier| earlier.has_caused(&step));
            notes.probes.truncate(cause.map_or(0, |at| at + 1));
            notes.probes.push(step);
        });
    }
    effects
}
