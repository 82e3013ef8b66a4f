//! Scenarios about sets: whether replicas agree on the elements, and whether removed elements stay
//! removed.

use super::*;
use crate::{Propagation, SetRule};
use holdfast_cluster::script::{exclude, include};

/// Two replicas whose sets follow `rule`, and that apply updates as they arrive.
const fn sets(set: SetRule) -> Convergent {
    Convergent { set, delivery: Delivery::Any, ..Convergent::keeping_all(2) }
}

/// The same, where replicas send their complete state.
pub(super) const fn by_states(set: SetRule) -> Convergent {
    Convergent { propagation: Propagation::States, ..sets(set) }
}

/// An element that is included and excluded.
pub(super) const IN_AND_OUT: &[Client] = &[client(&[include("s", "a", 0), exclude("s", "a", 0)])];

/// The same, and another client that includes the element at another replica.
pub(super) const IN_AND_OUT_AND_IN: &[Client] =
    &[client(&[include("s", "a", 0), exclude("s", "a", 0)]), client(&[include("s", "a", 1)])];

/// Two clients that include the same element and exclude it, each at another replica.
const IN_AND_OUT_TWICE: &[Client] = &[
    client(&[include("s", "a", 0), exclude("s", "a", 0)]),
    client(&[include("s", "a", 1), exclude("s", "a", 1)]),
];

/// An element that is included and excluded, and another client that includes another one.
const TWO_ELEMENTS: &[Client] =
    &[client(&[include("s", "a", 0), exclude("s", "a", 0)]), client(&[include("s", "b", 1)])];

/// An element that is excluded at a replica that has received it.
const OUT_ELSEWHERE: &[Client] =
    &[client(&[include("s", "a", 0)]), client(&[exclude("s", "a", 1)])];

pub(super) const SECTION: Section<Convergent> = scenarios! { "Sets";
    "additions-removed-in-any-order" [B34]
        "Do sets converge if a removal deletes the additions it has seen, and updates arrive in any order?"
        sets(SetRule::Additions), CALM, IN_AND_OUT;
        reached EVERYBODY_HAS_EVERYTHING;
        holds NO_ADDITION_IS_REMOVED_UNSEEN;
        violated STEPS_ARE_PROVED 6, EQUAL_UPDATES_MEAN_EQUAL_STORES 7;

    "removed-in-the-order-of-one-replica"
        "Do sets converge if one replica adds and removes an element, and each link delivers in order?"
        Convergent { delivery: Delivery::Fifo, ..sets(SetRule::Additions) }, CALM, IN_AND_OUT;
        reached EVERYBODY_HAS_EVERYTHING, AN_UPDATE_WAITS;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES;

    "additions-removed-in-the-order-of-each-replica" [B35]
        "Do sets converge if one replica removes what another added, and links deliver in order but not causally?"
        Convergent { replicas: 3, delivery: Delivery::Fifo, ..sets(SetRule::Additions) }, CALM,
        OUT_ELSEWHERE;
        reached EVERYBODY_HAS_EVERYTHING;
        violated EQUAL_UPDATES_MEAN_EQUAL_STORES 7;

    "additions-removed-after-them" [B33]
        "Do sets converge if one replica removes what another added, with causal delivery?"
        Convergent { set: SetRule::Additions, ..Convergent::keeping_all(3) }, CALM, OUT_ELSEWHERE;
        reached EVERYBODY_HAS_EVERYTHING, AN_UPDATE_WAITS, ALL_AGREE_AT_REST;
        holds STEPS_ARE_PROVED, PARTS_FIT_TOGETHER, EQUAL_UPDATES_MEAN_EQUAL_STORES,
            QUIET_MEANS_AGREED, NO_RESURRECTION;

    "addition-against-a-removal" [B33]
        "Does an element stay in a set if one client adds it again while another removes it?"
        Convergent { set: SetRule::Additions, ..Convergent::keeping_all(2) }, CALM,
        IN_AND_OUT_AND_IN;
        reached EVERYBODY_HAS_EVERYTHING, AN_ADDITION_OUTLIVES_A_REMOVAL, ALL_AGREE_AT_REST;
        holds STEPS_ARE_PROVED, PARTS_FIT_TOGETHER, EQUAL_UPDATES_MEAN_EQUAL_STORES,
            QUIET_MEANS_INCLUDED, NO_ADDITION_IS_REMOVED_UNSEEN, NO_RESURRECTION;

    "elements-removed" [B38]
        "Does an element that a client adds again stay in a set if a removal also deletes additions that it has not seen?"
        Convergent { set: SetRule::Elements, ..Convergent::keeping_all(2) }, CALM,
        IN_AND_OUT_AND_IN;
        reached EVERYBODY_HAS_EVERYTHING;
        violated STEPS_ARE_PROVED 9, EQUAL_UPDATES_MEAN_EQUAL_STORES 10,
            NO_ADDITION_IS_REMOVED_UNSEEN 9, QUIET_MEANS_INCLUDED 12;

    "tombstones-in-any-order" [B37]
        "Do sets converge without causal delivery if removals leave tombstones?"
        sets(SetRule::Tombstones), CALM, IN_AND_OUT_AND_IN;
        reached EVERYBODY_HAS_EVERYTHING, A_REMOVAL_COMES_FIRST, AN_ADDITION_OUTLIVES_A_REMOVAL,
            ALL_AGREE_AT_REST;
        holds STEPS_ARE_PROVED, PARTS_FIT_TOGETHER, EQUAL_UPDATES_MEAN_EQUAL_STORES,
            QUIET_MEANS_AGREED, QUIET_MEANS_INCLUDED, NO_ADDITION_IS_REMOVED_UNSEEN,
            NO_RESURRECTION;

    "seen-and-not-there-is-removed" [B37]
        "Do sets converge without causal delivery if replicas keep a causal context instead of tombstones?"
        sets(SetRule::Context), CALM, IN_AND_OUT_AND_IN;
        reached EVERYBODY_HAS_EVERYTHING, A_REMOVAL_COMES_FIRST, AN_ADDITION_OUTLIVES_A_REMOVAL,
            ALL_AGREE_AT_REST;
        holds STEPS_ARE_PROVED, PARTS_FIT_TOGETHER, EQUAL_UPDATES_MEAN_EQUAL_STORES,
            QUIET_MEANS_AGREED, QUIET_MEANS_INCLUDED, NO_ADDITION_IS_REMOVED_UNSEEN,
            NO_RESURRECTION;

    "removed-on-both-sides" [B37]
        "Do sets converge if two replicas both add and remove an element?"
        sets(SetRule::Context), CALM, IN_AND_OUT_TWICE;
        reached EVERYBODY_HAS_EVERYTHING, A_REMOVAL_COMES_FIRST, AN_ADDITION_OUTLIVES_A_REMOVAL,
            ALL_AGREE_AT_REST;
        holds STEPS_ARE_PROVED, PARTS_FIT_TOGETHER, EQUAL_UPDATES_MEAN_EQUAL_STORES,
            NO_ADDITION_IS_REMOVED_UNSEEN, NO_RESURRECTION;

    "seen-and-not-there-is-removed-by-three" [B37]
        "Do sets with a causal context converge if one of three replicas removes what another added?"
        Convergent { set: SetRule::Context, delivery: Delivery::Any, ..Convergent::keeping_all(3) },
        CALM,
        &[
            client(&[include("s", "a", 0)]),
            client(&[exclude("s", "a", 1)]),
            client(&[include("s", "a", 2)]),
        ];
        reached EVERYBODY_HAS_EVERYTHING, A_REMOVAL_COMES_FIRST, AN_ADDITION_OUTLIVES_A_REMOVAL;
        holds STEPS_ARE_PROVED, PARTS_FIT_TOGETHER, EQUAL_UPDATES_MEAN_EQUAL_STORES,
            NO_ADDITION_IS_REMOVED_UNSEEN, NO_RESURRECTION;

    "union-of-two-sets" [B44]
        "Does a removed element stay removed if replicas merge sets by union?"
        by_states(SetRule::Elements), CALM, TWO_ELEMENTS;
        reached EVERYBODY_HAS_EVERYTHING;
        violated NO_RESURRECTION 7, EQUAL_UPDATES_MEAN_EQUAL_STORES 7;

    "tombstones-travel-as-states" [B37 B44]
        "Does a removed element stay removed if replicas exchange states with tombstones?"
        by_states(SetRule::Tombstones), CALM, TWO_ELEMENTS;
        reached EVERYBODY_HAS_EVERYTHING, ALL_AGREE_AT_REST;
        holds PARTS_FIT_TOGETHER, EQUAL_UPDATES_MEAN_EQUAL_STORES, QUIET_MEANS_AGREED,
            NO_RESURRECTION;

    "context-travels-as-states" [B37 B44]
        "Does a removed element stay removed if replicas exchange states with a causal context?"
        by_states(SetRule::Context), CALM, TWO_ELEMENTS;
        reached EVERYBODY_HAS_EVERYTHING, ALL_AGREE_AT_REST;
        holds PARTS_FIT_TOGETHER, EQUAL_UPDATES_MEAN_EQUAL_STORES, QUIET_MEANS_AGREED,
            NO_RESURRECTION;

    "included-again-travels-as-state" [B37]
        "Does an element that is added again after its removal stay, if replicas exchange states?"
        by_states(SetRule::Context), CALM,
        &[client(&[include("s", "a", 0), exclude("s", "a", 0), include("s", "a", 0)])];
        reached EVERYBODY_HAS_EVERYTHING;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES, NO_RESURRECTION;

    "included-on-both-sides-travels-as-state"
        "Does an element that two replicas added stay in a set if the replicas exchange states?"
        by_states(SetRule::Context), CALM,
        &[client(&[include("s", "a", 0)]), client(&[include("s", "a", 1)])];
        reached EVERYBODY_HAS_EVERYTHING, ALL_AGREE_AT_REST;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES, QUIET_MEANS_INCLUDED;
};
