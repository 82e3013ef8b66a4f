//! Lists the building blocks from which the checker generates scenarios for this protocol.

use crate::{Election, ReadRule, SingleLeader};
use holdfast_cluster::definition::{Events, Failover, Repertoire, Roles};
use holdfast_contract::vocabulary::ReplicaSet;

const EVENTS: &[Events] = &[
    Events::Common,
    Events::Quorums,
    Events::Timeouts,
    Events::Clocks,
    Events::Log,
    Events::Transactions,
];

const VALUES: &[(&str, &[&str])] = &[
    // The events `grown`, `replaced` and `join` choose the members.
    ("members", &[]),
    ("ack", &["async", "k=1", "all", "in-sync=2", "in-sync=3"]),
    ("read", &["leader", "lease=1/3", "follower", "token"]),
    ("lag-limit", &["1"]),
    ("batch", &["1"]),
    ("compact-after", &["1"]),
    ("compact-keeping", &["0"]),
    ("witnesses", &["2"]),
    ("arbiters", &["2"]),
];

const NEEDS: &[(&str, &[&str])] = &[
    ("ack=in-sync=2", &["election=appointed", "eviction=registered"]),
    ("ack=in-sync=3", &["election=appointed", "eviction=registered"]),
    ("ack-means=applied", &["read=follower", "read-elsewhere"]),
    ("ack-timeout", &["timeout"]),
    ("election=appointed", &["ack=in-sync=2", "eviction=registered", "failover"]),
    ("election=appointed-unclean", &["ack=in-sync=2", "eviction=registered", "failover"]),
    ("election", &["failover"]),
    ("eviction=deposed", &["ack=all", "election=fenced", "failover", "read"]),
    ("eviction=local", &["ack=all", "timeout"]),
    ("eviction=registered", &["ack=in-sync=2", "election=appointed", "timeout"]),
    ("leaving", &["timeout"]),
    ("read=lease=1/3", &["read"]),
    ("read=token", &["read-elsewhere"]),
    ("read=follower", &["read-elsewhere"]),
    ("truncation=high-watermark", &["crash"]),
    ("truncation", &["diverged"]),
    ("compact-keeping", &["compact-after=1"]),
];

/// The repertoire of a protocol with a log.
#[must_use]
pub fn of_log() -> Repertoire {
    let mut repertoire = Repertoire::new(3, EVENTS);
    repertoire.values = VALUES.to_vec();
    repertoire.needs = NEEDS.to_vec();
    repertoire.weights = vec![
        ("election=appointed", 3),
        ("election=appointed-unclean", 3),
        ("restart-all", 3),
        ("former-leader", 2),
        ("timeout", 4),
        ("another-key", 1),
        ("reordering", 2),
        ("duplicates", 3),
        ("leaving=hands-over", 2),
        ("election=never", -3),
    ];
    // The long log of the preparation is sent again, and every message of it stays in the network.
    repertoire.endless = vec![&["replaced", "disk-loss", "duplicates"]];
    repertoire.has_controller = |chosen| {
        chosen.iter().any(|(name, value)| *name == "election" && value.starts_with("appointed"))
    };
    repertoire.noticing = &["CheckQuorum"];
    repertoire.keeping_the_log = &[("compact-after", "64")];
    repertoire
}

/// The timeouts with which the successor becomes leader.
#[must_use]
pub fn failover(policy: &SingleLeader, roles: Roles) -> Failover {
    let successor = ReplicaSet::EMPTY.with(roles.successor);
    let suspecting = match policy.controller() {
        Some(controller) => ReplicaSet::EMPTY.with(controller),
        None if policy.election == Election::PreVote => successor.union(roles.supporters),
        None => successor,
    };
    let promise = if let ReadRule::Lease { promise, .. } = policy.read { promise } else { 0 };
    Failover { suspecting, ticks: u8::try_from(promise).unwrap_or(u8::MAX) }
}
