//! These scenarios delete keys of every type, and use one key for several types.

use super::*;
use crate::Propagation;
use holdfast_cluster::script::{include, insert};

const BY_EVENTS: Convergent = Convergent::keeping_all(2);

const BY_STATES: Convergent = Convergent { propagation: Propagation::States, ..BY_EVENTS };

/// Each replica deletes the counter, and one adds to it in between.
const DELETED_TWICE: &[Client] =
    &[client(&[add("x", 5, 0), delete("x", 0), add("x", 1, 0)]), client(&[delete("x", 1)])];

const THREE_TYPES: &[Client] = &[
    client(&[include("x", "a", 0), delete("x", 0), insert("x", 0, "b", 0)]),
    client(&[write("x", "1", 1), delete("x", 1)]),
];

pub(super) const SECTION: Section<Convergent> = scenarios! { "Keys of several types";
    "counter-is-deleted-twice"
        "Does a later addition survive if two replicas concurrently delete a counter?"
        BY_EVENTS, CALM, DELETED_TWICE;
        reached EVERYBODY_HAS_EVERYTHING;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES, DISKS_CAN_KEEP_DIFFERENCES;

    "deleted-counter-travels-as-state"
        "Do replicas that exchange states agree on a counter that both have deleted?"
        BY_STATES, CALM, DELETED_TWICE;
        reached EVERYBODY_HAS_EVERYTHING;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES, REPLICAS_CONVERGE_WHEN_CALM;

    "deletion-clears-every-type"
        "Do replicas agree if a key is a set, a text and a register at once, and both delete it?"
        BY_EVENTS, CALM, THREE_TYPES;
        reached EVERYBODY_HAS_EVERYTHING;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES, NO_ADDITION_IS_REMOVED_UNSEEN, NO_RESURRECTION,
            STEPS_ARE_PROVED;

    "cleared-types-travel-as-state"
        "Do replicas that exchange states agree after the same updates?"
        BY_STATES, CALM, THREE_TYPES;
        reached EVERYBODY_HAS_EVERYTHING;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES, NO_RESURRECTION;
};
