//! Unit tests. They check what any correct variant of the protocol has to satisfy, and the cases
//! that the test vectors do not reach. The exact outputs of steps are recorded in the test vectors
//! instead.
//!
//! There is one file for each part of the protocol. `bench` runs one participant in isolation,
//! `messages` has short constructors, and `generate` draws random inputs.

mod bench;
mod generate;
mod messages;

mod start;

mod acknowledgement;
mod admission;
mod catch_up;
mod cluster_time;
mod coalesce;
mod dataless;
mod lost_disk;
mod election;
mod following;
mod growth;
mod hand_over;
mod in_sync;
mod joint;
mod joint_changes;
mod learners;
mod leases;
mod membership;
mod monitor;
mod obsolete;
mod own_disk;
mod pre_vote;
mod reads;
mod registry;
mod replication;
mod serving;
mod takeover;
mod timeouts;
mod totality;
mod truncation;
mod updates;
mod validity;
mod visibility;

mod exploration;
mod stateright;
mod rewriting;
mod safeguards;
