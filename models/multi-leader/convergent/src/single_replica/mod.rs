//! The single-replica check for convergent replication: it runs one replica in isolation against
//! every input that its peers may send.
//!
//! `peers` generates the updates of the other replicas, and `cases` lists the cases that are
//! explored. Each step of the replica is compared with the abstract protocol of the convergence
//! proof in `proof/`. The step must take only actions that are allowed there, and every action that
//! is required. It must also meet the `postconditions`.

mod postconditions;
mod peers;
mod cases;

use holdfast_cluster::{Handled, Property};

pub use cases::cases;

use crate::{Convergent, Message};

/// Every step of a replica does only what the theorem allows, and all that its required actions and
/// rules demand.
pub const STEPS_ARE_RIGHT: Property<Convergent> =
    Property::right_steps(|view| view.every_step(is_right));

/// With settings that have no theorem, only a step's postconditions are checked. The same goes for
/// a step that loses a disk, or recovers.
fn is_right(step: &Handled<'_, Convergent>) -> Result<(), String> {
    let mut cells = step.after.disk.synced.iter().flat_map(|disk| disk.cells.iter());
    let has_text = cells.any(|(_, cell)| cell.text.elements().next().is_some());
    let recovers = matches!(step.message(), Some((_, Message::Recovery(_) | Message::Relay(_))));
    if step.protocol.steps_as_proved(has_text)
        && !recovers
        && step.before.doubts == step.after.doubts
    {
        Convergent::theorem_allows(step)?;
    }
    step.postconditions(postconditions::are_done)
}
