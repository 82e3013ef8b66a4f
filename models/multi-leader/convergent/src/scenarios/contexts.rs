//! Scenarios about causal contexts: a client's write must replace the versions that the client has
//! seen, and no others.

use super::*;
use crate::Propagation;
use holdfast_cluster::script::{erase, include, insert};

/// One client reads, replaces everything that it saw, and reads again; the other writes twice
/// without reading.
const LOOKS: &[Step] = &[read_anywhere("x"), write("x", "3", 1), read_anywhere("x")];
const WRITES: &[Step] = &[write("x", "1", 0), write_anywhere("x", "2")];

/// Both, and each sends its causal context.
const WITH_CONTEXTS: &[Client] = &[client_with_context(LOOKS), client_with_context(WRITES)];

/// One client takes the value and reads again, the other writes one.
const TAKES: &[Step] = &[take("x", 0), read("x", 0)];
const PUTS: &[Step] = &[write("x", "1", 0)];

/// One client inserts and erases its own character, while the other inserts one before it.
const ERASES: &[Step] = &[insert("t", 0, "a", 0), erase("t", 0, 0)];
const TYPES: &[Step] = &[insert("t", 0, "x", 0)];

/// Each client writes, reads, and merges what it found into one value.
const MERGES: &[Step] = &[write("x", "1", 0), read("x", 0), write("x", "3", 0)];
const MERGES_ELSEWHERE: &[Step] = &[write("x", "2", 1), read("x", 1), write("x", "4", 1)];

pub(super) const SECTION: Section<Convergent> = scenarios! { "Causal context from clients";
    "replicas-stand-for-their-clients"
        "Does a write replace versions that its client never saw, if the replica assumes that the client has seen all of the \
         replica's versions?"
        Convergent::keeping_all(2), CALM, &[client(LOOKS), client(WRITES)];
        reached EVERYBODY_HAS_EVERYTHING;
        holds NO_WRITE_GIVES_WAY_UNSEEN;
        violated NO_WRITE_GIVES_WAY_UNSHOWN 8, SIBLINGS_ARE_CONCURRENT 6;

    "clients-say-what-they-know" [B41]
        "Does a write replace only versions that its client saw, if clients send their causal context?"
        Convergent::keeping_all(2), CALM, WITH_CONTEXTS;
        reached EVERYBODY_HAS_EVERYTHING, ALL_AGREE_AT_REST, TWO_VERSIONS_ARE_KEPT,
            A_READ_FINDS_SIBLINGS;
        holds STEPS_ARE_PROVED, PARTS_FIT_TOGETHER, EQUAL_UPDATES_MEAN_EQUAL_STORES,
            QUIET_MEANS_AGREED, LATER_WRITES_WIN, NO_WRITE_GIVES_WAY_UNSEEN,
            NO_WRITE_GIVES_WAY_UNSHOWN, SIBLINGS_ARE_CONCURRENT;

    "versions-are-replaced-all-or-none" [B40]
        "Does a write replace only versions that its client saw, if the context covers all versions or none?"
        without(Safeguard::VersionsToldApart, Convergent::keeping_all(2)), CALM, WITH_CONTEXTS;
        reached EVERYBODY_HAS_EVERYTHING;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES, NO_WRITE_GIVES_WAY_UNSHOWN;
        violated STEPS_ARE_PROVED 11, SIBLINGS_ARE_CONCURRENT 11;

    "client-ahead-is-refused"
        "Does a replica refuse a client that has seen writes that the replica lacks?"
        Convergent::keeping_all(2), ONCE, WITH_CONTEXTS;
        reached A_CLIENT_IS_AHEAD, EVERYBODY_HAS_EVERYTHING;
        holds NO_WRITE_GIVES_WAY_UNSHOWN, SIBLINGS_ARE_CONCURRENT;

    "client-ahead-is-taken"
        "Are siblings really concurrent if a replica accepts writes from clients that have seen more than it has?"
        without(Safeguard::ClientsAheadRefused, Convergent::keeping_all(2)), ONCE, WITH_CONTEXTS;
        reached EVERYBODY_HAS_EVERYTHING;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES;
        violated NO_WRITE_GIVES_WAY_UNSHOWN 11, SIBLINGS_ARE_CONCURRENT 6;

    "versions-told-apart-travel-as-states" [B41]
        "Do replicas keep the siblings of a write if they exchange states?"
        Convergent { propagation: Propagation::States, ..Convergent::keeping_all(3) }, ONCE,
        &[client_with_context(&[write("x", "1", 0)]), client_with_context(&[write("x", "2", 1)])];
        reached EVERYBODY_HAS_EVERYTHING, TWO_VERSIONS_ARE_KEPT;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES, NO_WRITE_GIVES_WAY_UNSEEN, SIBLINGS_ARE_CONCURRENT;

    "nothing-is-taken-later"
        "Can a retried \"take\" (read and delete) remove a value after its client was told that there was none?"
        Convergent::keeping_all(2), CALM, &[client_with_context(TAKES), client_with_context(PUTS)];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, EVERYBODY_HAS_EVERYTHING;
        holds STEPS_ARE_PROVED, NO_WRITE_GIVES_WAY_UNSHOWN, DISKS_HOLD_WHAT_IS_APPLIED,
            LINEARIZABLE;

    "merged-on-both-sides" [B43]
        "Does one value remain if two clients merge the same siblings at the same time?"
        Convergent::keeping_all(2), ONCE,
        &[client_with_context(MERGES), client_with_context(MERGES_ELSEWHERE)];
        reached A_READ_FINDS_SIBLINGS, EVERYBODY_HAS_EVERYTHING;
        holds QUIET_MEANS_AGREED;
        violated QUIET_MEANS_MERGED 22;

    "deletion-spares-an-unseen-element"
        "Does a deletion keep an element that its client has not seen, if the key is also a register?"
        Convergent::keeping_all(2), ONCE,
        &[client_with_context(&[write("x", "1", 0), delete("x", 0)]), client(&[include("x", "a", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, EVERYBODY_HAS_EVERYTHING;
        holds STEPS_ARE_PROVED, QUIET_MEANS_AGREED, NO_ADDITION_IS_REMOVED_UNSEEN;

    "counter-is-deleted-with-an-old-context"
        "Does a client delete its own counter if its causal context is from before the additions?"
        Convergent::keeping_all(2), ONCE,
        &[client_with_context(&[delete("x", 0), add("x", 1, 0), delete("x", 0), read("x", 0)])];
        reached EVERY_CLIENT_IS_DONE;
        holds LINEARIZABLE;

    "erased-by-place"
        "Does a client erase the character that it saw if it sends only a position?"
        Convergent::keeping_all(2), ONCE, &[client(ERASES), client(TYPES)];
        reached EVERY_CLIENT_IS_DONE;
        violated NOTHING_IS_ERASED_UNSEEN 8;

    "erased-as-its-client-saw-it"
        "Does a client erase the character that it saw if it sends a position and its causal context?"
        Convergent::keeping_all(2), ONCE, &[client_with_context(ERASES), client(TYPES)];
        reached EVERYBODY_HAS_EVERYTHING;
        holds STEPS_ARE_PROVED, NOTHING_IS_ERASED_UNSEEN;

    "typed-on-after-an-unseen-erasure"
        "Does text land where its author typed it if another client erased a neighbour meanwhile?"
        Convergent::keeping_all(2), ONCE,
        &[
            client_with_context(&[
                insert("t", 0, "a", 0), insert("t", 1, "b", 0), insert("t", 2, "c", 0),
                erase("t", 0, 0),
            ]),
            client_with_context(&[read("t", 0), erase("t", 0, 0)]),
        ];
        reached AN_ELEMENT_IS_ERASED;
        holds NOTHING_IS_ERASED_UNSEEN;

    "erased-on-after-an-unseen-erasure"
        "Does a client erase the right characters if another client erased some of them meanwhile?"
        Convergent::keeping_all(1), ONCE,
        &[
            client_with_context(&[
                insert("t", 0, "a", 0), insert("t", 1, "b", 0), insert("t", 2, "c", 0),
                erase("t", 0, 0), erase("t", 1, 0),
            ]),
            client_with_context(&[read("t", 0), erase("t", 0, 0)]),
        ];
        reached AN_ELEMENT_IS_ERASED;
        holds NOTHING_IS_ERASED_UNSEEN;

    "erased-as-its-client-read-it"
        "Can a client erase the characters that it has read?"
        Convergent::keeping_all(2), ONCE,
        &[
            client(&[insert("t", 0, "a", 0), insert("t", 1, "b", 0)]),
            client_with_context(&[read("t", 0), erase("t", 0, 0)]),
        ];
        reached AN_ELEMENT_IS_ERASED;
        holds NOTHING_IS_ERASED_UNSEEN;
};
