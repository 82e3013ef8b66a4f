//! One certifying replica alone, against all that its peers may say.
//!
//! `peers` are those of the log, with transactions in their past. `worlds` has the combinations that are explored. A step is right
//! if the theorem allows it, and if it omits no obliged action and none of its `duties`. The log's own steps are judged in
//! [`holdfast_single_leader`].

mod duties;
mod peers;
mod worlds;

use holdfast_cluster::Property;

pub use worlds::worlds;

use crate::Certification;

/// Every step of a replica does only what the theorem allows, and all that its obliged actions and rules demand.
pub const STEPS_ARE_RIGHT: Property<Certification> = Property::right_steps(|view| {
    view.every_step(|step| {
        Certification::proof_allows(step).and_then(|()| step.postconditions(duties::are_done))
    })
});
