//! The single-replica check for home regions: it runs one region in isolation against every input
//! that its peers may send.
//!
//! `peers` generates the logs of the other regions, and `cases` lists the cases that are explored.
//! Each step of the region is compared with the abstract protocol in `proof/`. The step must take
//! only actions that are allowed there, and every action that is required. It must also meet the
//! `postconditions`. `knowledge` computes what a region should know after receiving given entries
//! and states.

mod postconditions;
mod knowledge;
mod peers;
mod cases;

use holdfast_cluster::{Handled, Property};

pub use cases::cases;

use crate::HomeRegion;

/// Every step of a replica does only what the theorem allows, and all that its required actions and
/// rules demand.
pub const STEPS_ARE_RIGHT: Property<HomeRegion> =
    Property::right_steps(|view| view.every_step(is_right));

/// With settings that have no theorem, only a step's postconditions are checked. The same goes for
/// the loss of a disk.
fn is_right(step: &Handled<'_, HomeRegion>) -> Result<(), String> {
    if step.protocol.steps_as_proved() && step.before.doubts == step.after.doubts {
        HomeRegion::proof_allows(step)?;
    }
    step.postconditions(postconditions::are_done)
}
