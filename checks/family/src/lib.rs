//! Describes protocols to the command line. A protocol *family* is one protocol with all its
//! settings and scenarios. The code in this package works for any protocol.
//!
//! A family describes itself by implementing [`family::Protocols`]. A protocol outside this project
//! can implement the shorter [`own::Own`] instead. [`catalog`] holds the same descriptions with the
//! protocol's type erased, and [`configuration`] represents the configuration that a user asks
//! about. [`ask`] explores configurations that have no handwritten scenario, [`schedule`] runs many
//! searches, and [`verdict`] compares the results with the expected verdicts.

pub mod alone;
pub mod ask;
pub mod calls;
pub mod case;
pub mod catalog;
mod cluster_file;
pub mod configuration;
mod entry;
pub mod explore;
pub mod family;
mod flags;
pub mod generated;
pub mod guided;
pub mod invariants;
pub mod literature;
mod order;
pub mod own;
pub mod progress;
pub mod promised;
pub mod proved;
mod recorded;
mod repertoire;
pub mod schedule;
mod setting;
pub mod situations;
pub mod source;
pub mod spelling;
pub mod suggest;
pub mod trial;
pub mod units;
pub mod verdict;
pub mod walks;
pub mod workloads;

pub use holdfast_search::error;

pub use catalog::runs;
