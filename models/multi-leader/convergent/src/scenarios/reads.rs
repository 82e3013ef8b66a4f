//! Scenarios about which consistency guarantees reads have.

use super::*;
use holdfast_cluster::script::{erase, exclude, include, insert};

const CAUSAL: Property<Convergent> = Property::guarantee(Guarantee::Causal);
const NOTIFIED: Property<Convergent> = Property::guarantee(Guarantee::CausalAcrossNotification);
const SEQUENTIAL: Property<Convergent> = Property::guarantee(Guarantee::Sequential);
const READ_YOUR_WRITES: Property<Convergent> = Property::guarantee(Guarantee::ReadYourWrites);
const MONOTONIC_WRITES: Property<Convergent> = Property::guarantee(Guarantee::MonotonicWrites);
const WRITES_FOLLOW_READS: Property<Convergent> = Property::guarantee(Guarantee::WritesFollowReads);

/// Messages arrive once and in order.
const ORDERED: Environment = CALM.in_order();

/// A question, an answer by a client that has read it, and a reader that reads the answer first.
const QUESTION_AND_ANSWER: &[Client] = &[
    client(&[write("x", "1", 0)]),
    client(&[read("x", 1), write("y", "2", 1)]),
    client(&[read("y", 2), read("x", 2)]),
];

pub(super) const SECTION: Section<Convergent> = scenarios! { "Reads";
    "one-client-one-replica"
        "Does a replica with only one client behave like an unreplicated store?"
        Convergent::keeping_all(2), ONCE,
        &[client(&[
            write("x", "a", 0),
            add("x", 1, 0),
            delete("x", 0),
            add("x", 2, 0),
            add("x", -2, 0),
            read("x", 0),
            write("x", "b", 0),
            read("x", 0),
        ])];
        reached A_REPLICA_REFUSES, A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE, KEYS_HOLD_ONE_KIND;

    "one-set-one-client"
        "Do the set operations of a replica's only client behave as in an unreplicated store?"
        Convergent::keeping_all(2), ORDERED,
        &[client(&[
            include("s", "b", 0), include("s", "a", 0), include("s", "b", 0), exclude("s", "b", 0),
            read("s", 0), write("s", "c", 0), read("s", 0),
        ])];
        reached A_REPLICA_REFUSES, A_READ_FINDS_A_VALUE;
        holds STEPS_ARE_PROVED, LONE_CLIENTS_FIND_WHAT_THEY_LEFT, KEYS_HOLD_ONE_KIND;

    "one-text-one-client"
        "Do the text edits of a replica's only client behave as in an unreplicated store?"
        Convergent::keeping_all(2), ORDERED,
        &[client(&[
            insert("t", 0, "b", 0), insert("t", 0, "a", 0), insert("t", 2, "c", 0),
            erase("t", 1, 0), read("t", 0), include("t", "d", 0), read("t", 0),
        ])];
        reached A_REPLICA_REFUSES, A_READ_FINDS_A_VALUE;
        holds STEPS_ARE_PROVED, LONE_CLIENTS_FIND_WHAT_THEY_LEFT, KEYS_HOLD_ONE_KIND;

    "set-read-elsewhere"
        "Does a client find its own set changes at another replica?"
        Convergent::keeping_all(2), ORDERED, &[client(&[include("s", "a", 0), read("s", 1)])];
        reached A_READ_FINDS_A_VALUE;
        violated LONE_CLIENTS_FIND_WHAT_THEY_LEFT 6;

    "two-kinds-at-one-key"
        "Can two clients store data of two types at one key through two replicas?"
        Convergent::keeping_all(2), ONCE,
        &[client(&[write("x", "a", 0)]), client(&[add("x", 1, 1)])];
        reached EVERYBODY_HAS_EVERYTHING;
        holds STEPS_ARE_PROVED, EQUAL_UPDATES_MEAN_EQUAL_STORES;
        violated KEYS_HOLD_ONE_KIND 5;

    "taken-once"
        "Is a value gone after a client has taken (read and deleted) it?"
        Convergent::keeping_all(2), ORDERED,
        &[client(&[write("x", "1", 0), take("x", 0), take("x", 0)])];
        reached EVERY_CLIENT_IS_DONE;
        holds LINEARIZABLE;

    "pinned-clients" [B53]
        "With causal delivery, which guarantees does a client get if it stays at one replica?"
        Convergent::keeping_all(2), ONCE,
        &[client(&[write("x", "1", 0), read("y", 0)]), client(&[write("y", "1", 1), read("x", 1)])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds READ_YOUR_WRITES, CAUSAL;
        violated SEQUENTIAL 12, LINEARIZABLE 9;

    "moving-client" [D06]
        "Does a client see its own write at another replica?"
        Convergent::keeping_all(2), ONCE, &[client(&[write("x", "1", 0), read("x", 1)])];
        reached A_READ_FINDS_A_VALUE;
        violated READ_YOUR_WRITES 6;

    "two-writes-through-two-replicas" [D06]
        "Does a third replica show a client's second write only after the first?"
        Convergent::keeping_all(3), ONCE,
        &[client(&[write("x", "1", 0), write("y", "2", 1)]), client(&[read("y", 2), read("x", 2)])];
        reached A_READ_FINDS_A_VALUE;
        violated MONOTONIC_WRITES 12;

    "answer-before-the-question" [D07]
        "Can a third replica show a reply without the write that the reply's author had read?"
        Convergent { delivery: Delivery::Any, ..Convergent::keeping_all(3) }, ONCE,
        QUESTION_AND_ANSWER;
        reached A_READ_FINDS_A_VALUE;
        violated WRITES_FOLLOW_READS 15;

    "question-before-the-answer" [D07]
        "With causal delivery, can a third replica show a reply without the write that the reply's author had read?"
        Convergent::keeping_all(3), ONCE, QUESTION_AND_ANSWER;
        reached A_READ_FINDS_A_VALUE;
        holds WRITES_FOLLOW_READS, CAUSAL;

    "red-packet-at-another-leader" [D01]
        "Does a reader at another leader see a write after hearing of it from the writer?"
        Convergent::keeping_all(2), ONCE, PACKET;
        reached A_READ_FINDS_A_VALUE;
        holds CAUSAL;
        violated NOTIFIED 7;

    "red-packet-at-its-leader" [D03]
        "Does a reader at the same leader see a write after hearing of it from the writer?"
        Convergent::keeping_all(2), ONCE,
        &[
            client(&[write("packet", "1", 0), Step::Tell(1)]),
            client(&[Step::HearFrom(0), read("packet", 0)]),
        ];
        reached A_READ_FINDS_A_VALUE;
        holds NOTIFIED, LINEARIZABLE;
};
