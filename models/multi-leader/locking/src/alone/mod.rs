//! One locking replica alone, against all that its peers may say.
//!
//! `peers` has the transactions of other coordinators, and the answers to its own. `worlds` has the combinations that are
//! explored. A step is right if the theorem allows it, and if it omits no obliged action and none of its `duties`.

mod duties;
mod peers;
mod worlds;

use holdfast_cluster::{Handled, Property};

pub use worlds::worlds;

use crate::Locking;

/// Every step of a replica does only what the theorem allows, and all that its obliged actions and rules demand.
pub const STEPS_ARE_RIGHT: Property<Locking> =
    Property::right_steps(|view| view.every_step(is_right));

/// A replica in doubt has only its duties.
fn is_right(step: &Handled<'_, Locking>) -> Result<(), String> {
    let mut disks = [step.before, step.after].into_iter().flat_map(|it| &it.disk.synced);
    if disks.all(|disk| disk.doubt.is_none()) {
        Locking::proof_allows(step)?;
    }
    step.postconditions(duties::are_done)
}
