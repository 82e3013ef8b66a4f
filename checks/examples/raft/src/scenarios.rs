//! Defines the guarantees of Raft, and the scenarios in which the crate `raft` is checked against
//! them.

use holdfast::cluster::{Directive, Stage, Verdict};
use holdfast::prelude::*;
use holdfast::program::{BlackBox, Checked};

use crate::adapter::Node;
use crate::settings::Settings;

type Raft = BlackBox<Node>;

impl Checked for Node {
    const NAME: &'static str = "raft";
    const USUAL: Raft = Raft::new(USUAL);
    const PROMISES: &'static [Property<Raft>] =
        &[LINEARIZABLE, ONE_LEADER_PER_TERM, LOGS_MATCH, COMMITTED_LOGS_AGREE, NO_WRITE_IS_LOST];

    fn sections() -> &'static [Section<Raft>] {
        &[ELECTIONS, READS, SNAPSHOTS_AND_MEMBERS, AUDIT]
    }
}

pub const USUAL: Settings = Settings {
    replicas: 3,
    voters: 3,
    leases: false,
    snapshots: false,
    syncs: true,
    digests_progress: true,
};

const LINEARIZABLE: Property<Raft> = Property::guarantee(Guarantee::Linearizable);

properties! { for Raft;
    /// No two replicas lead the same term.
    pub const ONE_LEADER_PER_TERM = invariant("one-leader-per-term", |view| {
        view.every_two_running(|a, b| !(a.leads && b.leads && a.term == b.term))
    });

    /// Logs with an entry of the same term at the same index agree up to it.
    pub const LOGS_MATCH = invariant("logs-match", |view| {
        view.every_two_running(|a, b| {
            let (a, b) = (&a.log, &b.log);
            (0..a.len().min(b.len())).all(|at| a[at].0 != b[at].0 || a[..=at] == b[..=at])
        })
    });

    /// Replicas commit the same entries.
    pub const COMMITTED_LOGS_AGREE = invariant("committed-logs-agree", |view| {
        view.every_two_running(|a, b| {
            let both = a.commit.min(b.commit);
            a.log[..both] == b.log[..both]
        })
    });

    /// Every acknowledged write is in the log of the latest term's leader.
    pub const NO_WRITE_IS_LOST = invariant("no-write-is-lost", |view| {
        let latest = view.running().map(|(_, it)| it.term).max();
        // While a replica is down, it may know a later term.
        let are_all_running = view.running().count() == view.ids().count();
        let mut leaders = view.running().filter(|(_, it)| are_all_running && it.leads && Some(it.term) == latest);
        leaders.all(|(_, leader)| {
            view.history().acknowledged_updates().all(|(_, record)| {
                let Operation::Write { value, .. } = &record.operation else { return true };
                leader.log.iter().any(|(_, command)| command.ends_with(&format!(" {value}")))
            })
        })
    });
}

const SAFE: &[(Property<Raft>, Verdict)] = claims! {
    reached Property::EVERY_CLIENT_IS_DONE;
    holds LINEARIZABLE, ONE_LEADER_PER_TERM, LOGS_MATCH, COMMITTED_LOGS_AGREE, NO_WRITE_IS_LOST;
};

const ONCE: Environment = Environment::CALM.at_most_once();
const DATAGRAMS: Environment = Environment { forgets: true, ..Environment::CALM };

/// The search begins after replica 0 was elected. Traces count that as their first step.
const ELECTED: Step = call(&Directive::Prepare(&[Stage::TimeOut(0, "election")]), 0);

const ELECTIONS: Section<Raft> = scenarios! { "Elections";
    "failover-and-crash" thorough
        "Does a write survive an election and a crash?"
        Raft::new(USUAL), ONCE.with_suspicions(1).suspected_by(&[1]).with_crashes(1),
        &[client(&[ELECTED, write("x", "1", 0), read("x", 1)])];
        claims SAFE;

    "sends-before-it-syncs"
        "Does a term have one leader if votes leave before they are on disk?"
        Raft::new(Settings { syncs: false, ..USUAL }), ONCE.with_suspicions(2).with_unclean_crashes(1), &[];
        violated ONE_LEADER_PER_TERM 8;
};

const READS: Section<Raft> = scenarios! { "Reads";
    "lease-reads"
        "Are reads by lease linearizable if one clock is faster than another?"
        Raft::new(Settings { leases: true, ..USUAL }), ONCE.with_suspicions(1).suspected_by(&[1]).with_repeats(1),
        &[client(&[ELECTED, write("x", "1", 1), read("x", 0)])];
        violated LINEARIZABLE 15;

    "duplicated-read-index"
        "Are reads linearizable by default if messages arrive twice?"
        Raft::new(USUAL), DATAGRAMS.with_suspicions(1).suspected_by(&[2]),
        &[client(&[ELECTED, read("x", 1), write("x", "2", 2), read("x", 0)])];
        violated LINEARIZABLE 23;

    "read-index-once"
        "Are the same reads linearizable if no message arrives twice?"
        Raft::new(USUAL), ONCE.with_suspicions(1).suspected_by(&[2]).cutting(&[(0, 2), (2, 0)]),
        &[client(&[ELECTED, read("x", 1), write("x", "2", 2), read("x", 0)])];
        reached Property::A_READ_IS_ANSWERED, Property::AN_UPDATE_IS_ACKNOWLEDGED;
        holds LINEARIZABLE;
};

const SNAPSHOTS_AND_MEMBERS: Section<Raft> = scenarios! { "Snapshots and members";
    "snapshot-and-crash"
        "Does a follower that has missed a compacted write read it, also after a crash?"
        Raft::new(Settings { snapshots: true, ..USUAL }), ONCE.with_repeats(1).with_crashes(1),
        &[client(&[
            call(&Directive::Prepare(&[Stage::Isolate(&[2]), Stage::Succeed(Ask::Write("x", "1"), 0)]), 0),
            read("x", 2),
        ])];
        claims SAFE;

    "member-added"
        "Does a write survive if a third member joins during an election?"
        Raft::new(Settings { voters: 2, ..USUAL }), ONCE.with_suspicions(1).suspected_by(&[1]),
        &[client(&[ELECTED, Step::Ask(Ask::AddReplica(2), At::Replica(0)), write("x", "1", 0)])];
        claims SAFE;

    "member-removed"
        "Does a write survive if a follower is removed during an election?"
        Raft::new(USUAL), ONCE.with_suspicions(1).suspected_by(&[2]),
        &[client(&[ELECTED, Step::Ask(Ask::RemoveReplica(2), At::Replica(0)), write("x", "1", 0)])];
        claims SAFE;
};

// This one fails on purpose, so it runs only with `--tier all`.
const AUDIT: Section<Raft> = scenarios! { "Audit";
    "incomplete-digest" thorough
        "Is a digest without the followers' progress rejected?"
        Raft::new(Settings { digests_progress: false, ..USUAL }), DATAGRAMS.with_suspicions(1).suspected_by(&[0]),
        &[client(&[write("x", "1", 0)])];
        holds LOGS_MATCH;
};
