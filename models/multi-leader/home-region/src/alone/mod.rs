//! One region alone, against all that its peers may say.
//!
//! `peers` has the logs of other regions, and `worlds` the combinations that are explored. A step is right if the theorem allows
//! it, and if it omits no obliged action and none of its `duties`. `knowledge` says what entries and states add up to.

mod duties;
mod knowledge;
mod peers;
mod worlds;

use holdfast_cluster::{Handled, Property};

pub use worlds::worlds;

use crate::HomeRegion;

/// Every step of a replica does only what the theorem allows, and all that its obliged actions and rules demand.
pub const STEPS_ARE_RIGHT: Property<HomeRegion> =
    Property::right_steps(|view| view.every_step(is_right));

/// With settings that have no theorem, a step has only its duties. So has the loss of a disk.
fn is_right(step: &Handled<'_, HomeRegion>) -> Result<(), String> {
    if step.protocol.steps_as_proved() && step.before.doubts == step.after.doubts {
        HomeRegion::proof_allows(step)?;
    }
    step.postconditions(duties::are_done)
}
