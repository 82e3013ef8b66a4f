//! Implements the single-replica check, which runs one leaderless replica against every message
//! that its peers could send.
//!
//! `peers` models the versions that other coordinators have issued, and derives from them the
//! messages that the replica may receive. `cases` lists the cases that are explored. A step is
//! correct if it meets three conditions: the abstract protocol in `proof` allows it, it omits no
//! required action, and it satisfies the `postconditions`.

mod postconditions;
mod peers;
mod cases;

use holdfast_cluster::{Handled, Property};

pub use cases::cases;

use crate::proof::refinement::results;
use crate::{Leaderless, Message};

/// Every step of a replica does only what the theorem allows, and all that its required actions and
/// rules demand.
pub const STEPS_ARE_RIGHT: Property<Leaderless> =
    Property::right_steps(|view| view.every_step(is_right));

/// With settings that have no theorem, only a step's postconditions are checked. The same goes for
/// a step that recovers registers.
fn is_right(step: &Handled<'_, Leaderless>) -> Result<(), String> {
    let recovers = matches!(step.message(), Some((_, Message::Recovered { .. })));
    let is_recovering =
        step.after.disk.synced.as_ref().is_some_and(|disk| disk.recovering.is_some());
    // A lone replica has no peer from which it could recover, so a restore just loses data.
    let is_lone_crash = step.protocol.replicas == 1 && step.after.process.is_none();
    if is_lone_crash && step.after.disk.synced != step.before.disk.synced {
        return Ok(());
    }
    let stores =
        matches!(step.message(), Some((_, Message::Store { .. } | Message::Repair { .. })));
    if step.protocol.steps_as_proved(&[]) && !recovers && (stores || !is_recovering) {
        Leaderless::theorem_allows(step)?;
    } else {
        results::are_right(step)?;
    }
    step.postconditions(postconditions::are_done)
}
