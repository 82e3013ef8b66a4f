//! What any correct variant of the protocol has to satisfy, and what the test vectors do not reach. The vectors
//! record the exact outputs of steps.
//!
//! One file for each section of the protocol. `bench` runs a participant alone, `messages`
//! has short constructors, `well_formed` is what holds after any step.

mod bench;
mod generate;
mod messages;
mod well_formed;

mod start;

mod acknowledgement;
mod admission;
mod catch_up;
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
