//! Lets the guided search take turns with an exhaustive search that has become large. So a user
//! learns of a deep bug in seconds, and not after the time limit.

use std::sync::mpsc::channel;

use crate::explore::{AnyCluster, Cause, End, Exploration, Guided, SearchHandle, Strategy};

/// The number of states at which the guided search begins. A smaller exhaustive search ends soon,
/// and finds the shortest traces.
const LARGE: usize = 20_000;

/// The steps of the guided search for each explored state. After `EAGER_STEPS`, it gets only one
/// step for every four states.
const STEPS_A_STATE: usize = 10;
const EAGER_STEPS: usize = 2_000_000;

/// Runs `explore`, which searches `cluster` under `handle`. If the guided search violates a
/// `guaranteed` property first, the result has its trace, and ends with [`Cause::Violation`].
pub fn beside(
    cluster: &AnyCluster,
    guaranteed: Vec<usize>,
    handle: &SearchHandle,
    explore: impl FnOnce() -> Exploration,
) -> Exploration {
    if guaranteed.is_empty() {
        return explore();
    }
    let (mut guided, mut taken, (tell, hear)) =
        (Guided::new(cluster, Strategy::ALL, 0), 0, channel());
    handle.between_levels(Box::new(move |states, handle| {
        if states < LARGE || guaranteed.iter().any(|it| handle.has_violated(*it)) {
            return;
        }
        let due = (states * STEPS_A_STATE).min(EAGER_STEPS) + states / 4;
        let walked = guided.advance((due as u64).saturating_sub(taken), &guaranteed, handle);
        taken += walked.steps;
        if (walked.panicked.is_some() || !walked.violated.is_empty()) && tell.send(walked).is_ok() {
            handle.stop(Cause::Violation);
        }
    }));
    let mut found = explore();
    // A search that has ended in another way has a panic or a failed audit to report.
    if let (Ok(walked), End::Truncated(_)) = (hear.try_recv(), &found.end) {
        found.growing = None;
        for (property, _, trace) in walked.violated {
            found.traces[property].get_or_insert(trace);
        }
        if let Some((_, trace)) = walked.panicked {
            found.end = End::Panicked {
                message: "a handler panics at the end of this trace".to_owned(),
                trace: Some(trace),
            };
        }
    }
    found
}
