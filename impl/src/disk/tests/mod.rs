//! Tests that a restarting replica either recovers all synced data or refuses to start.

mod decoding;
mod evidence;
mod faults;
mod journals;
mod migration;
mod order;
mod run;
mod size;
mod snapshots;
mod starting;
