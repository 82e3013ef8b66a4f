//! Home regions: each key has one region, its *home*, that accepts its updates. The other regions
//! hold copies.
//!
//! Updates of one key never conflict, because its home orders them. Different keys can have
//! different homes, so updates can be accepted near their writers. A key's home may also move to
//! the region that writes it. The old home must then stop before the new home starts, and the new
//! home must first have all updates of the key (Cooper et al. 2008, *PNUTS*).
//!
//! With snapshot reads, each region keeps several versions of a key. It can then serve a consistent
//! snapshot of the recent past even while it lacks the latest updates (Bernstein & Goodman 1983,
//! multiversion concurrency control; Du et al. 2014, *GentleRain*). The guide for users is
//! `spec-docs/specification/home-region.md`.
//!
//! The following tour assumes the default settings of nodes. File names are relative to `machine/`.
//!
//! # A write
//!
//! 1. A client's request arrives at any region, in `on_request` (`step.rs`). `on_update`
//!    (`update.rs`) looks up the key's home. If that is another region, `forward` sends the request
//!    there.
//! 2. At the home, `decide` executes the operation, and `make` (`replication.rs`) appends the
//!    result to the region's own log. The home syncs its disk and answers, without waiting for
//!    other regions.
//! 3. `tell` (`replication.rs`) sends the new entry to the other regions. They apply each region's
//!    log in order, in `on_entries`.
//!
//! # A failure
//!
//! While a key's home is down, the key accepts no updates. Lost messages are repaired in the
//! background: each region periodically reports its progress in `on_gossip`, and its peers resend
//! the missing entries in `on_have`. If a region falls silent, the others pass its last entries on
//! among themselves (`relay.rs`).
//!
//! Optionally, a region can take keys over from a silent home. `on_silence` (`relocation.rs`) marks
//! the home as suspected, and the next update of one of its keys calls `take_over`. Updates that
//! only the old home had are then lost.
//!
//! A region whose disk has lost synced data merges the states of all other regions before it serves
//! clients again (`lost_disk.rs`).
//!
//! # A read
//!
//! `on_read` (`read.rs`) calls one of three functions, depending on the settings. `read_copy`, the
//! default, answers from the local copy. `read_at_home` forwards the read to the key's home.
//! `read_snapshot` answers from a consistent snapshot of the recent past.
//!
//! # Folders
//!
//! | Folder | Contents |
//! |---|---|
//! | `config/` | the settings, the safeguards that scenarios can switch off, and the defaults of nodes |
//! | `machine/` | the state machine: state, messages and handlers; `step.rs` passes each input to its handler |
//! | `check/` | the properties that the model checker checks, and the wording of its traces |
//! | `guarantees.rs` | the settings and faults under which each property is guaranteed |
//! | `proof/` | the refinement mapping from the handlers' steps to a theorem's actions |
//! | `single_replica/` | the single-replica check: the inputs that peers may send to one region, and what that region must do |
//! | `scenarios/` | the model-checking scenarios, with their expected verdicts |
//! | `definition.rs` | all of these as one value, which is what the checker gets |

mod config;
mod machine;

#[cfg(feature = "model-checking")]
pub mod single_replica;
#[cfg(feature = "model-checking")]
mod check;
#[cfg(feature = "model-checking")]
pub mod proof;
#[cfg(feature = "model-checking")]
pub mod guarantees;
#[cfg(feature = "model-checking")]
pub mod scenarios;

#[cfg(feature = "model-checking")]
pub mod definition;

#[cfg(feature = "model-checking")]
pub use check::{properties, witnesses};
pub use config::policy::{Disaster, HomeRegion, Homing, ReadRule};
pub use config::safeguard::{Safeguard, Safeguards};
pub use machine::message::{Message, Told};
pub use machine::record::{Record, Stamp};
pub use machine::state::{Answered, Change, Durable, Entry, Replica, Settled, Timer};
