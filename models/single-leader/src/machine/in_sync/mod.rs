//! In-sync sets, as in Kafka. The leader proposes changes to the set, and a controller records them and appoints leaders from the
//! set.

mod leader;
mod controller;
mod monitor;
