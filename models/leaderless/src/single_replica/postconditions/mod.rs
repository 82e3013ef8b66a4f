//! Defines the postconditions of the single-replica check. That check runs one replica in
//! isolation. The postconditions test the requirements that the correctness proof leaves out: which
//! replicas get a message, and which answers count. They also cover all of recovery, hinted
//! handoff, anti-entropy and Paxos.

mod coordinating;
mod recovering;
mod serving;

use holdfast_cluster::{Handled, demand};
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{Key, Operation};

pub(super) use coordinating::counted;

use crate::{Leaderless, Register, Replica};

type Verdict = Result<(), String>;

/// A step of a replica that runs before and after it.
struct Postconditions<'a> {
    step: &'a Handled<'a, Leaderless>,
    policy: &'a Leaderless,
    was: &'a Replica,
    is: &'a Replica,
}

/// Whether `step` does what the rules demand, with any settings of nodes.
pub(super) fn are_done(step: &Handled<'_, Leaderless>) -> Verdict {
    let Some((was, is)) = step.replicas() else { return recovering::starts(step) };
    let postconditions = Postconditions { step, policy: step.protocol, was, is };
    if let Some(Input::Request { request, .. }) = step.input
        && let Operation::Read { key } = &request.operation
        && was.durable.registers.get(key).is_none()
        && was.durable.hints.is_empty()
    {
        demand(was.durable == is.durable, "store nothing for a read of a key that it lacks")?;
    }
    postconditions.serves()?;
    postconditions.coordinates()?;
    postconditions.recovers()
}

fn held(replica: &Replica, key: &Key) -> Register {
    replica.durable.registers.get(key).cloned().unwrap_or_default()
}
