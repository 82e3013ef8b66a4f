//! Scenarios about texts: whether all replicas show the same text, with every character at the
//! position where it was inserted.

use super::*;
use crate::{Propagation, TextRule};
use holdfast_cluster::script::{erase, insert};

/// So many replicas whose texts follow `rule`, with causal delivery.
pub(super) const fn texts(text: TextRule, replicas: u8) -> Convergent {
    Convergent { text, ..Convergent::keeping_all(replicas) }
}

/// One insertion at the beginning, at each of two replicas.
const TWO_AT_THE_BEGINNING: &[Client] =
    &[client(&[insert("t", 0, "a", 0)]), client(&[insert("t", 0, "x", 1)])];

/// One client inserts a character and erases it, while another inserts one after it.
const ERASED_AND_TYPED_AFTER: &[Client] =
    &[client(&[insert("t", 0, "a", 0), erase("t", 0, 0)]), client(&[insert("t", 1, "b", 1)])];

/// Two characters, the second after the first.
const TWO_IN_A_ROW: &[Client] = &[client(&[insert("t", 0, "a", 0), insert("t", 1, "b", 0)])];

/// One client inserts two characters, the second before the first, and another client inserts one
/// between them.
const ONE_BETWEEN_TWO: &[Client] =
    &[client(&[insert("t", 0, "c", 1), insert("t", 0, "a", 1)]), client(&[insert("t", 1, "b", 0)])];

/// Two clients edit, one of which erases.
pub(super) const TYPED_AND_ERASED: &[Client] = &[
    client(&[insert("t", 0, "a", 0), insert("t", 0, "b", 0)]),
    client(&[insert("t", 0, "x", 1), erase("t", 0, 1)]),
];

/// Three clients, the third of which may have seen what the others typed.
pub(super) const THREE_PEOPLE: &[Client] = &[
    client(&[insert("t", 0, "a", 0)]),
    client(&[insert("t", 1, "b", 1)]),
    client(&[insert("t", 1, "c", 2)]),
];

pub(super) const SECTION: Section<Convergent> = scenarios! { "Texts";
    "insertions-that-meet" [B45]
        "Do texts converge if the later of two insertions at the same place comes first?"
        texts(TextRule::LaterFirst, 2), CALM, TWO_AT_THE_BEGINNING;
        reached EVERYBODY_HAS_EVERYTHING, TWO_INSERTIONS_MEET, ALL_AGREE_AT_REST;
        holds PARTS_FIT_TOGETHER, EQUAL_UPDATES_MEAN_EQUAL_STORES, ELEMENTS_STAND_IN_ONE_ORDER,
            INSERTIONS_STAND_WHERE_ASKED;

    "insertions-at-their-neighbour" [B46]
        "Do texts converge if each insertion is placed directly after its left neighbour?"
        without(Safeguard::LaterInsertionsSkipped, texts(TextRule::LaterFirst, 2)), CALM,
        TWO_AT_THE_BEGINNING;
        reached EVERYBODY_HAS_EVERYTHING;
        violated ELEMENTS_STAND_IN_ONE_ORDER 6, EQUAL_UPDATES_MEAN_EQUAL_STORES 6;

    "typed-after-what-is-erased" [B45]
        "Do texts converge if one client types after a character that another erases?"
        texts(TextRule::LaterFirst, 2), CALM, ERASED_AND_TYPED_AFTER;
        reached EVERYBODY_HAS_EVERYTHING, AN_ELEMENT_IS_ERASED, ALL_AGREE_AT_REST;
        holds PARTS_FIT_TOGETHER, EQUAL_UPDATES_MEAN_EQUAL_STORES, ELEMENTS_STAND_IN_ONE_ORDER,
            INSERTIONS_STAND_WHERE_ASKED;

    "erased-without-a-trace" [B47]
        "Do texts converge if erased characters leave no tombstones?"
        without(Safeguard::ErasedElementsKept, texts(TextRule::LaterFirst, 2)), CALM,
        ERASED_AND_TYPED_AFTER;
        reached EVERYBODY_HAS_EVERYTHING;
        violated EQUAL_UPDATES_MEAN_EQUAL_STORES 10;

    "typed-on-as-it-arrives" [B48]
        "Do texts converge without causal delivery?"
        Convergent { delivery: Delivery::Any, ..texts(TextRule::LaterFirst, 2) }, CALM,
        TWO_IN_A_ROW;
        reached EVERYBODY_HAS_EVERYTHING;
        violated EQUAL_UPDATES_MEAN_EQUAL_STORES 7;

    "typed-on-after-its-cause" [B48]
        "Do texts converge with causal delivery?"
        texts(TextRule::LaterFirst, 2), CALM, TWO_IN_A_ROW;
        reached EVERYBODY_HAS_EVERYTHING, AN_UPDATE_WAITS, ALL_AGREE_AT_REST;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES, QUIET_MEANS_AGREED;

    "typed-between-two" [B45]
        "Does a character stay between the two neighbours that it was inserted between?"
        texts(TextRule::LaterFirst, 2), CALM, ONE_BETWEEN_TWO;
        reached EVERYBODY_HAS_EVERYTHING, TWO_INSERTIONS_MEET;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES, INSERTIONS_STAND_WHERE_ASKED,
            NO_INTERLEAVING_FORWARDS;

    "names-that-are-not-ahead" [B45]
        "Does a character stay where it was inserted if its id is not later than its neighbours' ids?"
        without(Safeguard::NamesAheadOfAllSeen, texts(TextRule::LaterFirst, 2)), CALM,
        ONE_BETWEEN_TWO;
        reached EVERYBODY_HAS_EVERYTHING;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES;
        violated INSERTIONS_STAND_WHERE_ASKED 9, NO_INTERLEAVING_FORWARDS 9;

    "typed-and-erased" [B45]
        "Do characters stay where they were inserted if two clients type and one erases?"
        texts(TextRule::LaterFirst, 2), ONCE, TYPED_AND_ERASED;
        reached EVERYBODY_HAS_EVERYTHING, TWO_INSERTIONS_MEET, AN_ELEMENT_IS_ERASED;
        holds STEPS_ARE_PROVED, PARTS_FIT_TOGETHER, EQUAL_UPDATES_MEAN_EQUAL_STORES,
            ELEMENTS_STAND_IN_ONE_ORDER, INSERTIONS_STAND_WHERE_ASKED, NO_INTERLEAVING_FORWARDS;

    "three-people-type" [B45]
        "Do characters stay where they were inserted if three clients type at three replicas?"
        texts(TextRule::LaterFirst, 3), ONCE, THREE_PEOPLE;
        reached EVERYBODY_HAS_EVERYTHING, TWO_INSERTIONS_MEET;
        holds PARTS_FIT_TOGETHER, EQUAL_UPDATES_MEAN_EQUAL_STORES, ELEMENTS_STAND_IN_ONE_ORDER,
            INSERTIONS_STAND_WHERE_ASKED, NO_INTERLEAVING_FORWARDS;

    "texts-travel-as-states" [B45]
        "Do texts converge if replicas exchange states?"
        Convergent {
            propagation: Propagation::States,
            delivery: Delivery::Any,
            ..texts(TextRule::RunsTogether, 2)
        }, CALM, TYPED_AND_ERASED;
        reached EVERYBODY_HAS_EVERYTHING, AN_ELEMENT_IS_ERASED, ALL_AGREE_AT_REST;
        holds PARTS_FIT_TOGETHER, EQUAL_UPDATES_MEAN_EQUAL_STORES, ELEMENTS_STAND_IN_ONE_ORDER,
            INSERTIONS_STAND_WHERE_ASKED, QUIET_MEANS_AGREED;

    "erased-on-both-sides-travels-as-state"
        "Do texts converge if two clients erase the same character and replicas exchange states?"
        Convergent { propagation: Propagation::States, ..texts(TextRule::RunsTogether, 2) }, CALM,
        &[client(&[insert("t", 0, "a", 0), erase("t", 0, 0)]), client(&[erase("t", 0, 1)])];
        reached EVERYBODY_HAS_EVERYTHING, ALL_AGREE_AT_REST;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES;
};
