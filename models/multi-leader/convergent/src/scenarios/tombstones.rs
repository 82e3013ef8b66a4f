//! Scenarios about garbage collection in sets: whether removed elements stay removed after their
//! tombstones are dropped.

use super::sets::{IN_AND_OUT, IN_AND_OUT_AND_IN, by_states};
use super::*;
use crate::{Collection, Propagation, SetRule};
use holdfast_cluster::script::{exclude, include};

/// Two replicas that send their complete state, and drop tombstones.
const fn collected(collection: Collection) -> Convergent {
    Convergent { collection, ..by_states(SetRule::Tombstones) }
}

/// Replicas repeat their state over connections.
const fn connected(repeats: u8) -> Environment {
    CALM.with_repeats(repeats).in_order()
}

pub(super) const SECTION: Section<Convergent> = scenarios! { "Tombstones";
    "tombstones-dropped-after-a-while" [B60]
        "Does a removed element stay removed if a replica was offline until the tombstone expired?"
        collected(Collection::AfterAWhile), connected(2), IN_AND_OUT;
        reached ALL_AGREE_AT_REST;
        violated NO_RESURRECTION 9;

    "tombstones-dropped-when-all-have-them" [B60]
        "Does a removed element stay removed if its tombstone is dropped once all replicas confirmed it?"
        collected(Collection::WhenAllHaveThem), connected(3), IN_AND_OUT;
        reached ALL_AGREE_AT_REST, A_TOMBSTONE_IS_DROPPED;
        holds PARTS_FIT_TOGETHER, DISKS_HOLD_WHAT_IS_APPLIED, QUIET_MEANS_AGREED, NO_RESURRECTION;

    "tombstones-dropped-before-late-messages" [B60]
        "Does a removed element stay removed if an old state arrives after its tombstone was dropped?"
        collected(Collection::WhenAllHaveThem), CALM.with_repeats(3), IN_AND_OUT;
        reached A_TOMBSTONE_IS_DROPPED;
        holds NO_RESURRECTION;

    "no-tombstones-and-late-messages" [B60]
        "Does a removed element stay removed if old states arrive late and sets keep a causal context?"
        by_states(SetRule::Context), CALM.with_repeats(3), IN_AND_OUT;
        reached ALL_AGREE_AT_REST;
        holds PARTS_FIT_TOGETHER, EQUAL_UPDATES_MEAN_EQUAL_STORES, QUIET_MEANS_AGREED,
            NO_RESURRECTION;

    "tombstone-that-waits-for-its-addition" [B60]
        "Does a replica keep a tombstone until the addition that it removes has arrived?"
        Convergent { propagation: Propagation::Events, ..collected(Collection::WhenAllHaveThem) },
        CALM.with_repeats(2), IN_AND_OUT;
        reached A_REMOVAL_COMES_FIRST, A_TOMBSTONE_IS_DROPPED;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES, NO_RESURRECTION;

    "tombstones-dropped-when-all-three-have-them" [B60]
        "Does a removed element stay removed if one of three replicas has not heard of it?"
        Convergent { replicas: 3, ..collected(Collection::WhenAllHaveThem) }, connected(1),
        &[client(&[
            include("s", "a", 0), exclude("s", "a", 0), include("s", "b", 1), include("s", "c", 2),
        ])];
        reached A_TOMBSTONE_IS_DROPPED;
        holds PARTS_FIT_TOGETHER, NO_RESURRECTION;

    "tombstones-of-two-additions" [B37]
        "Does an element that two replicas added stay removed if an old message arrives again?"
        by_states(SetRule::Tombstones), CALM, IN_AND_OUT_AND_IN;
        reached ALL_AGREE_AT_REST;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES, NO_RESURRECTION;
};
