//! In-sync sets, as in Kafka: the leader proposes them, and a controller registers them and appoints leaders.

mod leader;
mod controller;
mod monitor;
