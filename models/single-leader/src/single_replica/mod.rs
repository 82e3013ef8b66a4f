//! Implements the single-replica check, which runs one replica in isolation, against every message
//! that correct peers could send it.
//!
//! The module `history` defines the cluster history that the simulated peers assume, such as
//! earlier leaders and their logs. From that, `peers` derives the inputs that the replica may
//! receive. `cases` lists the combinations that are explored. A step passes if the configuration's
//! safety theorem allows it, if it omits no required action, and if it satisfies the
//! `postconditions`.

mod postconditions;
mod history;
mod peers;
mod cases;

use holdfast_cluster::{Handled, Property};
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{Command, LogEntry, Operation};

pub use cases::cases;
pub use history::{Appends, AssumedHistory};
pub use peers::{Cast, Part};

use crate::check::predicates::voter;
use crate::{Participant, Role, SingleLeader};

/// Every step of a replica does only what the theorem allows, and all that its required actions and
/// rules demand.
pub const STEPS_ARE_RIGHT: Property<SingleLeader> =
    Property::right_steps(|view| view.every_step(is_right));

/// Whether `step` is right. With settings that have no theorem, only its postconditions are
/// checked.
///
/// # Errors
/// What it does or omits.
pub(crate) fn is_right(step: &Handled<'_, SingleLeader>) -> Result<(), String> {
    let replica = step.replicas().and_then(|(was, _)| voter(was));
    // A stale message that has no effect leaves nothing for a theorem to judge.
    let is_stale = step.message().zip(replica).is_some_and(|((from, message), replica)| {
        from != step.me && postconditions::is_stale(message, replica)
    });
    let is_ignored = is_stale
        && step.replicas().is_some_and(|(was, is)| was == is)
        && step.sent.is_empty()
        && step.replies.is_empty();
    let waits = replica
        .is_some_and(|it| matches!(&it.role, Role::Leader(leader) if !leader.reads.is_empty()));
    let reads = waits
        || matches!(step.input, Some(Input::Request { request, .. }) if !request.operation.is_update());
    if !is_ignored
        && !meets_a_ttl(step)
        && step.protocol.has_proved_settings()
        && (!reads || step.protocol.reads_as_proved())
    {
        SingleLeader::proof_allows(step)?;
    }
    step.postconditions(postconditions::are_done)
}

/// Whether the step appends or answers a request that the leader has rewritten because of a TTL. No
/// theorem covers these.
fn meets_a_ttl(step: &Handled<'_, SingleLeader>) -> bool {
    let is_rewritten = |entry: &LogEntry| {
        matches!(entry.command, Command::Update { operation: Operation::Certify(_), .. })
    };
    let has_one = |it: &Participant| {
        voter(it).is_some_and(|it| it.durable.log.iter().any(|(_, entry)| is_rewritten(entry)))
    };
    step.replicas().is_some_and(|(was, is)| has_one(was) || has_one(is))
}
