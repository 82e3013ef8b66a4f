//! Families of protocols with their scenarios, settings and questions, independent of the protocol.
//!
//! [`family::Protocols`] is the description of a family, [`own::Own`] a short form for protocols outside this
//! project. [`catalog`] has the same with the protocol's type erased, and [`configuration`] what is asked about.
//! [`ask`] explores configurations without a scenario, [`schedule`] runs many searches, and [`verdict`] compares
//! results with claims.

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
pub mod literature;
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

pub use holdfast_search::error;
