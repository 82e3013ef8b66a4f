//! Records what an *eager* replica does in a case: one that syncs every write at once, although the
//! specification lets it wait.
//!
//! That is safe, so such an implementation has to pass the vectors. Ignoring the time of the sync
//! is not enough, because an eager leader counts its own copy of an entry sooner, and so commits
//! and replies in an earlier step.

use holdfast_contract::protocol::Input;

use crate::vectors::case::{Case, Output, Recorder};
use crate::vectors::replica::{Event, Replica};
use crate::vectors::specification::Specification;

/// The setting and the value that make our own replicas eager.
const EAGER: (&str, &str) = ("persistence", "before-ack");

/// `case` with today's outputs of an eager replica, in the steps in which they differ.
#[must_use]
pub fn annotated(specification: &Specification, case: &Case) -> Case {
    let mut outputs = outputs(specification, case).into_iter().flatten();
    let mut case = case.clone();
    for step in &mut case.steps {
        let synced = Output { unsynced: false, ..step.output.clone() };
        step.eager = outputs.next().filter(|eager| *eager != synced);
    }
    case
}

/// The eager output of each step. There are none if the case has no lazy write, or if its own
/// settings ask for lazy writes.
fn outputs(specification: &Specification, case: &Case) -> Option<Vec<Output>> {
    let mut configuration = case.header.configuration.clone();
    let chosen = configuration.settings.insert(EAGER.0.to_owned(), EAGER.1.to_owned());
    if chosen.is_some() || case.steps.iter().all(|step| !step.output.unsynced) {
        return None;
    }
    let machine = specification.machine(&configuration).ok()?;
    let (mut replica, mut recorder) =
        (Replica::new(&machine, case.header.me), Recorder::new(specification));
    let outputs = case.steps.iter().map(|step| {
        let event = step.input.event(specification).ok()?;
        match &event {
            Event::Sync => {
                replica.skip();
                return Some(Output::default());
            }
            // A runner gives the same inputs to every replica, even a timer that only the lazy
            // replica has armed.
            Event::Input(Input::Timeout(timer)) => _ = replica.bench.as_mut()?.armed.insert(*timer),
            _ => {}
        }
        let observed = replica.take(&event, step.now).ok().filter(|it| !it.is_unsynced)?;
        Some(recorder.step(&event, step.now, &observed).output)
    });
    outputs.collect()
}
