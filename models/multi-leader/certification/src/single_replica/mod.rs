//! The single-replica check for certification: it runs one replica against every message that its
//! peers could send, within bounds.
//!
//! `peers` generates those messages. It reuses the peers of the single-leader check, and adds
//! transactions to the logs that those peers are assumed to have. `cases` lists the cases that are
//! explored. A step passes if the protocol's safety theorem allows it, if it takes every required
//! action, and if it satisfies the `postconditions`. The steps of the log itself are checked in
//! [`holdfast_single_leader`].

mod postconditions;
mod peers;
mod cases;

use holdfast_cluster::Property;

pub use cases::cases;

use crate::Certification;

/// Every step of a replica does only what the theorem allows, and all that its required actions and
/// rules demand.
pub const STEPS_ARE_RIGHT: Property<Certification> = Property::right_steps(|view| {
    view.every_step(|step| {
        Certification::proof_allows(step)
            .and_then(|()| step.postconditions(postconditions::are_done))
    })
});
