//! Implements in-sync sets, like Kafka's in-sync replicas (ISR). The leader proposes changes to the
//! set, and a controller records them and appoints leaders from the set.

mod leader;
mod controller;
mod monitor;
