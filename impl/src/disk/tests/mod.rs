//! Tests that all synced data is recovered, or the replica does not start.

mod decoding;
mod evidence;
mod faults;
mod journals;
mod order;
mod run;
mod size;
mod snapshots;
mod starting;
