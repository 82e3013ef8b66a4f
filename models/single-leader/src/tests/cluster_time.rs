//! These tests cover the cluster time: a replica counts on from the latest timestamp in its log, by its own clock.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

use super::bench::{Bench, Roles};
use super::messages::{append, asked, mark};
use crate::SingleLeader;
use holdfast_contract::vocabulary::{Deadline, Key, LogEntry, Operation, Timestamp};

const POLICY: SingleLeader = SingleLeader::majority(3);

fn logging(time: u64) -> Operation {
    let writes = vec![(Key::cluster_time(), Some(Deadline::Cluster(Timestamp(time)).value()))];
    Operation::Transact { reads: Vec::new(), writes, unchanged: Vec::new() }
}

fn stamped(epoch: u64, request: u64, time: u64) -> LogEntry {
    asked(epoch, 2, request, logging(time))
}

/// The cluster time at the replica when its own clock shows `now`.
fn cluster_time(bench: &Bench, now: u64) -> Option<u64> {
    POLICY.clocks(bench.replica(), Timestamp(now)).cluster().map(|time| time.0)
}

/// A follower that has applied the timestamp 10 when its own clock showed `now`.
fn follower_since(now: u64) -> Bench {
    let mut bench = Bench::follower(POLICY, &[]);
    bench.now = Timestamp(now);
    bench.receive(0, append(1, mark(0, 0), &[stamped(1, 1, 10)], 1));
    bench
}

#[test]
fn the_cluster_time_goes_on_while_no_timestamp_is_logged() {
    let mut bench = follower_since(100);
    bench.now = Timestamp(105);
    bench.receive(0, append(1, mark(1, 1), &[], 1));
    assert_eq!(cluster_time(&bench, 107), Some(17));
}

/// A new leader's cluster time may be behind. A follower that stayed ahead of it would later let keys expire early.
#[test]
fn a_later_timestamp_sets_the_cluster_time_back() {
    let mut bench = follower_since(100);
    bench.now = Timestamp(150);
    bench.receive(2, append(2, mark(1, 1), &[stamped(2, 2, 20)], 2));
    assert_eq!(cluster_time(&bench, 151), Some(21));
}

#[test]
fn a_timestamp_that_replaces_a_truncated_one_sets_the_cluster_time() {
    let mut bench = Bench::leader(POLICY, 0);
    bench.now = Timestamp(100);
    bench.ask(1, 1, logging(0));
    assert_eq!(cluster_time(&bench, 100), Some(100));
    bench.receive(1, append(2, mark(0, 0), &[stamped(2, 1, 20)], 1));
    assert_eq!(cluster_time(&bench, 100), Some(20));
}

/// Otherwise a search would explore only one of the two.
#[test]
fn replicas_that_differ_only_in_their_cluster_time_are_different_states() {
    let [early, late] = [100, 101].map(|now| follower_since(now).replica().replayed.clone());
    let hasher = BuildHasherDefault::<DefaultHasher>::default();
    assert_ne!(early, late);
    assert_ne!(hasher.hash_one(early), hasher.hash_one(late));
}
