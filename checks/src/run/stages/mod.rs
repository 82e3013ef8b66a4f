//! The stages of a run. Each takes the plan and returns results, and none prints a report.

pub(crate) mod backlogs;
pub(crate) mod counts;
pub(super) mod follow_up;
pub(crate) mod generated;
pub(crate) mod random;
pub(crate) mod scenarios;
pub(crate) mod single_replica;
pub(crate) mod stateright;
pub(crate) mod theorems;
pub(crate) mod too_large;
pub(crate) mod vanished;
pub(crate) mod vectors;
pub(crate) mod workloads;
mod bounded;
