//! The single-replica check for locking: it runs one replica against every message that its peers
//! could send, within bounds.
//!
//! `peers` generates those messages, which are the transactions of other coordinators and the
//! answers to the replica's own transactions. `cases` lists the cases that are explored. A step
//! passes if the protocol's safety theorem allows it, if it takes every required action, and if it
//! satisfies the `postconditions`.

mod postconditions;
mod peers;
mod cases;

use holdfast_cluster::{Handled, Property};

pub use cases::cases;

use crate::Locking;

/// Every step of a replica does only what the theorem allows, and all that its required actions and
/// rules demand.
pub const STEPS_ARE_RIGHT: Property<Locking> =
    Property::right_steps(|view| view.every_step(is_right));

/// For a recovering replica, only the postconditions are checked.
fn is_right(step: &Handled<'_, Locking>) -> Result<(), String> {
    let mut disks = [step.before, step.after].into_iter().flat_map(|it| &it.disk.synced);
    if disks.all(|disk| disk.recovering.is_none()) {
        Locking::proof_allows(step)?;
    }
    step.postconditions(postconditions::are_done)
}
