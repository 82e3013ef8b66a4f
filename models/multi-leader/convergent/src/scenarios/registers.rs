//! Scenarios about registers: which of several writes wins, and whether all replicas choose the
//! same winner.

use super::*;
use crate::Propagation;

/// One write at each of three replicas.
const THREE_WRITERS: &[Client] =
    &[client(&[write("x", "1", 0)]), client(&[write("x", "2", 1)]), client(&[write("x", "3", 2)])];

pub(super) const SECTION: Section<Convergent> = scenarios! { "Registers";
    "last-arrival-wins" [B18]
        "Do replicas converge if each keeps the write that arrived last?"
        ruled(RegisterRule::LastArrived, 2), CALM, TWO_WRITES;
        reached EVERYBODY_HAS_EVERYTHING;
        holds PARTS_FIT_TOGETHER, NAMES_ARE_UNIQUE;
        violated STEPS_ARE_PROVED 5, EQUAL_UPDATES_MEAN_EQUAL_STORES 6, QUIET_MEANS_AGREED 8;

    "last-arrival-wins-in-causal-order"
        "Do replicas converge if each keeps the write that arrived last, and delivery is causal?"
        Convergent { register: RegisterRule::LastArrived, ..Convergent::keeping_all(2) }, CALM,
        TWO_WRITES;
        reached EVERYBODY_HAS_EVERYTHING;
        violated QUIET_MEANS_AGREED 8;

    "deletion-against-a-write" [B59]
        "Do replicas converge if each keeps what arrived last, and one deletes while the other writes?"
        ruled(RegisterRule::LastArrived, 2), CALM,
        &[client(&[write("x", "1", 0)]), client(&[delete("x", 1)])];
        reached EVERYBODY_HAS_EVERYTHING;
        violated EQUAL_UPDATES_MEAN_EQUAL_STORES 6;

    "equal-timestamps-by-arrival" [B18]
        "Do replicas converge if the latest timestamp wins, and ties go to the write that arrived last?"
        last_writer(Clock::Wall, Ties::LaterArrival), ticks(1, 1), TWO_WRITES;
        reached EVERYBODY_HAS_EVERYTHING;
        holds PARTS_FIT_TOGETHER;
        violated STEPS_ARE_PROVED 5, EQUAL_UPDATES_MEAN_EQUAL_STORES 6;

    "equal-timestamps-by-replica" [B19]
        "Is a write lost if the latest wall-clock timestamp wins, and ties go to the higher replica id?"
        last_writer(Clock::Wall, Ties::HigherReplica), ticks(3, 3), THREE_WRITES;
        reached EVERYBODY_HAS_EVERYTHING, ALL_AGREE_AT_REST, TWO_UPDATES_ARE_CONCURRENT;
        holds STEPS_ARE_PROVED, PARTS_FIT_TOGETHER, EQUAL_UPDATES_MEAN_EQUAL_STORES,
            QUIET_MEANS_AGREED;
        violated LATER_WRITES_WIN 5, NO_WRITE_GIVES_WAY_UNSEEN 5;

    "clock-behind-loses" [B20]
        "Does a write win over the write that it replaces if its timestamp comes from a slower clock?"
        last_writer(Clock::Wall, Ties::HigherReplica), ticks(1, 1),
        &[client(&[write("x", "1", 0), write("x", "2", 1)])];
        reached EVERYBODY_HAS_EVERYTHING;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES;
        violated LATER_WRITES_WIN 7;

    "lamport-clock" [B21 B22]
        "Is a concurrent write lost if the highest Lamport timestamp wins?"
        last_writer(Clock::Lamport, Ties::HigherReplica), CALM, THREE_WRITES;
        reached EVERYBODY_HAS_EVERYTHING, ALL_AGREE_AT_REST, TWO_UPDATES_ARE_CONCURRENT;
        holds STEPS_ARE_PROVED, PARTS_FIT_TOGETHER, EQUAL_UPDATES_MEAN_EQUAL_STORES,
            QUIET_MEANS_AGREED, LATER_WRITES_WIN;
        violated NO_WRITE_GIVES_WAY_UNSEEN 5;

    "hybrid-clock" [B21]
        "Does a write that replaces another always win if timestamps come from hybrid clocks?"
        last_writer(Clock::Hybrid, Ties::HigherReplica), ticks(2, 2), THREE_WRITES;
        reached EVERYBODY_HAS_EVERYTHING, TWO_UPDATES_ARE_CONCURRENT;
        holds STEPS_ARE_PROVED, PARTS_FIT_TOGETHER, EQUAL_UPDATES_MEAN_EQUAL_STORES,
            LATER_WRITES_WIN;

    "highest-replica-wins" [B23]
        "Does a write win over the write that it replaces if the higher replica id always wins?"
        ruled(RegisterRule::HighestReplica, 2), CALM, THREE_WRITES;
        reached EVERYBODY_HAS_EVERYTHING, ALL_AGREE_AT_REST;
        holds PARTS_FIT_TOGETHER, EQUAL_UPDATES_MEAN_EQUAL_STORES, QUIET_MEANS_AGREED;
        violated LATER_WRITES_WIN 5;

    "only-the-winner-is-kept" [B24]
        "Do replicas converge if they keep one version, chosen by version vector and, for concurrent versions, by replica id?"
        ruled(RegisterRule::KeepWinner, 3), ONCE, THREE_WRITERS;
        reached EVERYBODY_HAS_EVERYTHING;
        holds PARTS_FIT_TOGETHER;
        violated EQUAL_UPDATES_MEAN_EQUAL_STORES 10;

    "all-versions-are-kept" [B24c B39 B42]
        "Is a concurrent write lost if all concurrent versions are kept?"
        ruled(RegisterRule::KeepAll, 2), CALM, THREE_WRITES;
        reached EVERYBODY_HAS_EVERYTHING, ALL_AGREE_AT_REST, TWO_VERSIONS_ARE_KEPT;
        holds PARTS_FIT_TOGETHER, NAMES_ARE_UNIQUE, DISKS_HOLD_WHAT_IS_APPLIED,
            EQUAL_UPDATES_MEAN_EQUAL_STORES, QUIET_MEANS_AGREED,
            REQUESTS_ARE_KNOWN_WITH_THEIR_UPDATES, LATER_WRITES_WIN, NO_WRITE_GIVES_WAY_UNSEEN;

    "all-versions-are-kept-by-three" [B24c]
        "Is a concurrent write lost if three replicas keep all concurrent versions?"
        ruled(RegisterRule::KeepAll, 3), ONCE, THREE_WRITERS;
        reached EVERYBODY_HAS_EVERYTHING, TWO_VERSIONS_ARE_KEPT;
        holds PARTS_FIT_TOGETHER, EQUAL_UPDATES_MEAN_EQUAL_STORES, LATER_WRITES_WIN,
            NO_WRITE_GIVES_WAY_UNSEEN;

    "all-versions-travel-as-states" [B39]
        "Is a concurrent write lost if replicas exchange states and keep all concurrent versions?"
        Convergent { propagation: Propagation::States, ..ruled(RegisterRule::KeepAll, 2) }, CALM,
        THREE_WRITES;
        reached EVERYBODY_HAS_EVERYTHING, ALL_AGREE_AT_REST, TWO_VERSIONS_ARE_KEPT;
        holds PARTS_FIT_TOGETHER, DISKS_HOLD_WHAT_IS_APPLIED, EQUAL_UPDATES_MEAN_EQUAL_STORES,
            QUIET_MEANS_AGREED, NAMES_ARE_UNIQUE, NO_WRITE_GIVES_WAY_UNSEEN;

    "latest-version-travels-as-state"
        "Is a concurrent write lost if replicas exchange states and keep the latest timestamp?"
        Convergent {
            propagation: Propagation::States,
            ..last_writer(Clock::Lamport, Ties::HigherReplica)
        }, CALM, THREE_WRITES;
        reached EVERYBODY_HAS_EVERYTHING, ALL_AGREE_AT_REST;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES, QUIET_MEANS_AGREED;
        violated NO_WRITE_GIVES_WAY_UNSEEN 5;

    "versions-survive-crashes"
        "Do replicas that keep all versions converge if a process and a machine crash?"
        ruled(RegisterRule::KeepAll, 2), CALM.with_crashes(1).with_unclean_crashes(1), TWO_WRITES;
        reached EVERYBODY_HAS_EVERYTHING, TWO_VERSIONS_ARE_KEPT;
        holds PARTS_FIT_TOGETHER, DISKS_HOLD_WHAT_IS_APPLIED, NOTHING_APPLIED_IS_FORGOTTEN,
            NAMES_ARE_UNIQUE, EQUAL_UPDATES_MEAN_EQUAL_STORES;

    "crashed-replica-catches-up"
        "Does a replica catch up after it was down?"
        ruled(RegisterRule::KeepAll, 2), CALM.with_crashes(1).with_losses(1).repeating(), ONE_WRITE;
        reached ALL_AGREE_AT_REST;
        holds PARTS_FIT_TOGETHER, DISKS_HOLD_WHAT_IS_APPLIED, NOTHING_APPLIED_IS_FORGOTTEN,
            QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END;

    "one-condition-over-two-registers" [B58]
        "If two clients each write one of two keys after checking that the other key is empty, does one key stay empty?"
        last_writer(Clock::Lamport, Ties::HigherReplica), ONCE,
        &[client(&[read("y", 0), write("x", "1", 0)]), client(&[read("x", 1), write("y", "1", 1)])];
        reached ALL_AGREE_AT_REST;
        holds LATER_WRITES_WIN;
        violated ONE_OF_TWO_STAYS_EMPTY 11;

    "written-while-deleted"
        "Does a reader find a value that was written while another client deleted the key, if all versions are kept?"
        Convergent::keeping_all(2), CALM,
        &[client(&[write("x", "1", 0), write("x", "2", 0)]), client(&[delete("x", 1)])];
        reached TWO_VERSIONS_ARE_KEPT, EVERYBODY_HAS_EVERYTHING;
        holds STEPS_ARE_PROVED, READERS_FIND_WHAT_IS_KEPT, EQUAL_UPDATES_MEAN_EQUAL_STORES;

    "deleted-by-timestamp"
        "Does a deleted value stay deleted if the last writer wins?"
        last_writer(Clock::Lamport, Ties::HigherReplica), CALM,
        &[client(&[write("x", "1", 0), delete("x", 0)]), client(&[write("x", "2", 1)])];
        reached EVERYBODY_HAS_EVERYTHING, ALL_AGREE_AT_REST;
        holds STEPS_ARE_PROVED, EQUAL_UPDATES_MEAN_EQUAL_STORES, QUIET_MEANS_AGREED,
            NO_RESURRECTION;
};
