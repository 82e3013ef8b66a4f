//! Leaderless replication: a coordinator writes to several replicas and reads from several.
//!
//! No replica orders updates. The replica that a client asks coordinates the request: it sends an update to
//! all homes of the key and waits for w of them; it asks all of them for a read and waits for r. Promises
//! depend on how versions are chosen, what a read writes back, which replicas stand in for homes, and when
//! deletions are forgotten. Document: `spec-docs/leaderless.md`.
//!
//! The tour follows the settings of nodes: majorities of three homes, with which this is the register of Attiya, Bar-Noy and Dolev
//! (1995). A *home* is a replica of a key. Paths are below `machine/`.
//!
//! # A write
//!
//! 1. `coordinate.rs`: `on_request` makes the asked replica the coordinator, unless it knows the request already.
//! 2. `read.rs`: `ask` gets the versions of r homes, so that `version.rs` can choose a later one.
//! 3. `write.rs`: `write` sends it to all homes. Each keeps the later version (`register.rs`) and syncs in `on_store`. After w
//!    acknowledgements, `on_stored` answers.
//!
//! # A failure
//!
//! No replica takes over. `on_resend` repeats what a home has not answered, and `on_deadline` tells the client that the outcome is
//! unknown. A home that returns gets what it missed from reads, and where they are set from `handoff.rs` and `anti_entropy.rs`. One
//! whose disk has forgotten something first copies from the others (`doubt.rs`).
//!
//! # A read
//!
//! `read.rs`: `on_answer` collects r answers and merges them. `write_back.rs` stores the result at w homes before the client gets it.
//!
//! | The paper's rule | Function |
//! |---|---|
//! | query phase: the greatest timestamp of a majority | `ask`, `on_answer` |
//! | a replica adopts a greater timestamp | `on_store` |
//! | propagation phase, also of a read | `write`, `on_stored` |
//!
//! # Rooms
//!
//! | Folder | Holds |
//! |---|---|
//! | `config/` | policies, settings, safeguards, what nodes run |
//! | `machine/` | state, messages and handlers; `step.rs` gives each input to its handler |
//! | `check/` | properties, witnesses, narration |
//! | `promises.rs` | under which settings and faults each property is promised |
//! | `proof/` | the theorems, the configurations that they cover, and the refinement mapping |
//! | `alone/` | one replica among peers that are no machines: what they may say, and what it has to do |
//! | `scenarios/` | the table of scenarios with their verdicts |

mod config;
mod machine;

#[cfg(feature = "model-checking")]
#[doc(hidden)]
pub mod alone;
#[cfg(feature = "model-checking")]
mod check;
#[cfg(feature = "model-checking")]
pub mod proof;
#[cfg(feature = "model-checking")]
pub mod promises;
#[cfg(feature = "model-checking")]
pub mod scenarios;

#[cfg(feature = "command-line")]
pub mod family;

#[cfg(test)]
mod tests;

#[cfg(feature = "model-checking")]
pub use check::{properties, witnesses};
pub use config::policy::{
    Agreement, AntiEntropy, Deletion, Fallback, HintExpiry, Leaderless, Membership, PartialWrite,
    Patience, Senseless, TieBreak, Versions, WriteBack,
};
pub use config::safeguard::{Safeguard, Safeguards};
pub use config::spelling;
pub use config::staleness;
pub use machine::membership::KEEPER;
pub use machine::message::{Message, Part};
pub use machine::state::{
    Cell, Durable, Hint, Homes, Owed, Pending, Piece, Reaping, Recovery, Register, Replica, Stage,
    Tag, Timer, Wanted,
};
