//! Unit tests. They check what any correct variant of the protocol has to satisfy, and the cases that the test vectors do not
//! reach. The exact outputs of steps are recorded in the test vectors instead.
//!
//! There is one file for each part of the protocol. Three files are helpers: `bench` runs one participant in isolation, `messages`
//! has short constructors, and `well_formed` has the invariants that must hold after every step.

mod bench;
mod generate;
mod messages;
mod well_formed;

mod start;

mod acknowledgement;
mod admission;
mod catch_up;
mod cluster_time;
mod coalesce;
mod dataless;
mod doubt;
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

#[cfg(feature = "model-checking")]
mod exploration;
#[cfg(feature = "model-checking")]
mod stateright;
mod rewriting;
#[cfg(feature = "model-checking")]
mod safeguards;
