//! The scenarios that the model checker `check` runs and that
//! `spec-docs/specification/single-leader.md` cites. Each scenario has a configuration, the faults
//! that may happen, and the expected result for each of its properties.
//!
//! A scenario asks one question. It differs from a named configuration only in the settings that
//! the question is about, and uses the smallest bounds that show the answer.

mod designs;
mod asynchronous;
mod availability;
mod compaction;
mod degrading;
mod disks;
mod divergence;
mod exactly_once;
mod expiry;
mod growth;
mod hand_over;
mod in_sync;
mod joint;
mod learners;
mod leases;
mod limits;
mod liveness;
mod majority;
mod majority_at_length;
mod membership;
mod monitors;
mod permanent;
mod pre_vote;
mod promotion;
mod reads;
mod registry;
mod removed;
mod restarts;
mod saving;
mod semi_synchronous;
mod sessions;
mod synchronous;
mod taking;
mod waiting;
mod dataless;

use super::{AckRule, Election, ReadRule, Safeguard, SingleLeader};
use crate::check::properties::*;
use crate::check::witnesses::*;
use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::script::{
    add, client, client_with_token, compare_and_set, delete, read, read_anywhere, take, transact,
    write, write_anywhere,
};
use holdfast_cluster::workloads::{ADD_ANYWHERE, ONE_WRITE};
use holdfast_cluster::{
    Ask, At, Client, Environment, Property, Section, Step, Verdict, claims, scenarios,
};
use holdfast_contract::vocabulary::ReplicaSet;

/// Every scenario, by subject.
pub static SECTIONS: &[Section<SingleLeader>] = &[
    asynchronous::SECTION,
    semi_synchronous::SECTION,
    waiting::SECTION,
    synchronous::SECTION,
    in_sync::SECTION,
    registry::SECTION,
    monitors::SECTION,
    majority::SECTION,
    majority_at_length::SECTION,
    pre_vote::SECTION,
    hand_over::SECTION,
    disks::SECTION,
    saving::SECTION,
    divergence::SECTION,
    compaction::SECTION,
    restarts::SECTION,
    reads::SECTION,
    leases::SECTION,
    exactly_once::SECTION,
    taking::SECTION,
    expiry::SECTION,
    membership::SECTION,
    growth::SECTION,
    joint::SECTION,
    learners::SECTION,
    dataless::SECTION,
    availability::SECTION,
    liveness::SECTION,
    permanent::SECTION,
    sessions::SECTION,
    promotion::SECTION,
    removed::SECTION,
    degrading::SECTION,
    limits::SECTION,
    designs::SECTION,
];

/// Known facts about single-leader replication that no scenario decides, and why.
pub const LEFT_OUT: &[(&str, &str)] = &[
    (
        "A43",
        "Recovery without disks is a different protocol. Here a replica either keeps its disk or joins as a new replica.",
    ),
    (
        "A44",
        "State transfer between views is a different protocol. Its bug, truncating acknowledged entries, is covered by a handwritten mutant.",
    ),
    (
        "A49",
        "Truncating after a single lookup of where an epoch ends is a different protocol. Here every entry is matched.",
    ),
    ("A58", "Needs transactions whose order of visibility differs from the order of the log."),
    (
        "A65",
        "Chain replication passes updates from replica to replica, and has no acknowledgement rule to compare.",
    ),
    ("A66", "Concerns chain replication, which has no acknowledgement rule to compare (see A65)."),
    ("D10", "Needs two logs with no order between them. This protocol has one log."),
];

/// Two replicas, updates acknowledged at once, and either may take over.
const ASYNCHRONOUS: SingleLeader = SingleLeader {
    ack: AckRule::Asynchronous,
    election: Election::Anyone,
    read: ReadRule::LeaderLocal,
    ..SingleLeader::majority(2)
};

/// One asynchronous leader, known from the start.
const LED: SingleLeader = SingleLeader { election: Election::Never, ..ASYNCHRONOUS };

/// One follower acknowledges; any follower may take over.
const ONE_FOLLOWER: SingleLeader = SingleLeader { ack: AckRule::Followers(1), ..ASYNCHRONOUS };

/// Two replicas: both acknowledge, the previous leader included, and either may take over.
const ALL: SingleLeader = SingleLeader { ack: AckRule::All, ..ASYNCHRONOUS };

/// Three replicas: a majority acknowledges, a majority elects.
const MAJORITY: SingleLeader = SingleLeader::majority(3);

const MEMBERS_3: ReplicaSet = ReplicaSet::first(3);

const LINEARIZABLE: Property<SingleLeader> = Property::guarantee(Guarantee::Linearizable);
const REGULAR: Property<SingleLeader> = Property::guarantee(Guarantee::Regular);
const CONSISTENT_PREFIX: Property<SingleLeader> = Property::guarantee(Guarantee::ConsistentPrefix);
const READ_YOUR_WRITES: Property<SingleLeader> = Property::guarantee(Guarantee::ReadYourWrites);
const MONOTONIC_WRITES: Property<SingleLeader> = Property::guarantee(Guarantee::MonotonicWrites);
const MONOTONIC_READS: Property<SingleLeader> = Property::guarantee(Guarantee::MonotonicReads);

/// The same with three replicas.
const fn of_three(protocol: SingleLeader) -> SingleLeader {
    SingleLeader { replicas: 3, members: MEMBERS_3, ..protocol }
}

/// The same without a safeguard.
const fn without(safeguard: Safeguard, protocol: SingleLeader) -> SingleLeader {
    SingleLeader { safeguards: protocol.safeguards.without(safeguard), ..protocol }
}

/// Datagrams, and no fault.
const CALM: Environment = Environment::CALM;

/// Suspicions, and no other faults. Whether a suspicion is right makes no difference to what
/// follows.
const fn suspicions(suspicions: u8) -> Environment {
    CALM.with_suspicions(suspicions)
}

/// Crashes of processes, and suspicions.
const fn failures(crashes: u8, suspicions: u8) -> Environment {
    CALM.with_crashes(crashes).with_suspicions(suspicions)
}

/// One update at the first leader, one at any replica.
const TWO_WRITES: &[Client] = &[client(&[write("x", "1", 0)]), client(&[write_anywhere("x", "2")])];

/// Two updates at the first leader, one after the other.
const WRITE_TWICE: &[Client] = &[client(&[write("x", "1", 0), write("x", "2", 0)])];

/// Two additions at the first leader, one after the other.
const ADD_TWICE: &[Client] = &[client(&[add("n", 1, 0), add("n", 10, 0)])];

/// One client writes at the first leader, and reads there.
const OWN_WRITE: &[Client] = &[client(&[write("x", "1", 0), read("x", 0)])];

/// Two clients, each with one update at the first leader.
const TWO_WRITERS: &[Client] = &[client(&[write("x", "1", 0)]), client(&[write("x", "2", 0)])];

/// One update at a later leader, one read at the first.
const WRITE_AND_READ: &[Client] = &[client(&[write("x", "1", 1)]), client(&[read("x", 0)])];

/// One update, at any replica that answers.
const WRITE_ANYWHERE: &[Client] = &[client(&[write_anywhere("x", "1")])];

/// One leader that never changes.
const ALONE: SingleLeader = SingleLeader {
    election: Election::Never,
    read: ReadRule::LeaderLocal,
    ..SingleLeader::majority(1)
};

/// The leader never changes, and every replica answers reads.
const FOLLOWER_READS: SingleLeader = SingleLeader { read: ReadRule::FollowerLocal, ..LED };

/// The same, once it has applied what the session has seen.
const TOKEN_READS: SingleLeader =
    SingleLeader { read: ReadRule::FollowerWithToken, ..FOLLOWER_READS };

/// Replica 1 suspects the leader.
const ONE_SUSPECTS: Environment = suspicions(1).suspected_by(&[1]).at_most_once();

/// The same, and replicas 0 and 2 reach each other through 1 alone.
const ONE_BETWEEN: Environment = ONE_SUSPECTS.cutting(&[(0, 2), (2, 0)]);
