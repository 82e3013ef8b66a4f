//! Scenarios with additions and compare-and-sets, which are executed either as a read followed by a
//! write, or through Paxos.

use super::*;

/// Replicas agree on every operation.
const AGREEING: Leaderless = agreeing(3);

/// They read and then write.
const READING: Leaderless = Leaderless::majority(3);

const ADD_TWICE: &[Client] = &[client(&[add("n", 1, 0)]), client(&[add("n", 1, 1)])];

/// Two clients grab the same packet.
const GRAB: &[Client] = &[
    client(&[compare_and_set("packet", None, "mine", 0)]),
    client(&[compare_and_set("packet", None, "yours", 1)]),
];

/// One copy, and two replicas that coordinate.
const ONE_COPY: Leaderless = Leaderless { replicas: 2, ..Leaderless::majority(1) };

/// One client changes the register, with a retry; another changes it back.
const CHANGE_BACK: &[Client] = &[
    client(&[Step::Ask(Ask::CompareAndSet("x", None, "1"), At::Any)]),
    client(&[compare_and_set("x", Some("1"), "2", 1)]),
];

const COUNT: &[Client] =
    &[client(&[add_anywhere("n", 1)]), client(&[add("n", 2, 1), read("n", 1)])];

/// One client gives up a read and then adds, at a replica that is no home; another adds to that and
/// reads.
const GIVE_UP_AND_COUNT: &[Client] =
    &[client(&[read("n", 0), add("n", 1, 0)]), client(&[add("n", 2, 1), read("n", 1)])];

/// One client applies every kind of operation to one register, one after the other.
const EVERYTHING: &[Client] = &[client(&[
    write("x", "1", 0),
    compare_and_set("x", Some("2"), "3", 0),
    compare_and_set("x", Some("1"), "2", 0),
    add("x", 5, 0),
    delete("x", 0),
    read("x", 0),
    write("x", "many", 0),
    add("x", 1, 0),
    take("x", 0),
    read("x", 0),
    write("x", "9223372036854775807", 0),
    add("x", 1, 0),
])];

pub(super) const SECTION: Section<Leaderless> = scenarios! { "Conditional updates";
    "additions-read-and-then-write" [C32]
        "Is an addition lost if clients read and then write?"
        READING, ONCE, ADD_TWICE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED, EQUAL_VERSIONS_ARE_EQUAL;
        violated NO_UPDATE_IS_LOST_UNSEEN 14, LINEARIZABLE 14;

    "additions-agree" [C34]
        "Is an addition lost if each addition uses Paxos?"
        AGREEING, ONCE, ADD_TWICE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED, EQUAL_VERSIONS_ARE_EQUAL, PROMISES_NEVER_DECREASE,
            VERSIONS_NEVER_DECREASE, LINEARIZABLE;

    "additions-agree-and-writes-do-not" [C34 C36]
        "Are additions linearizable if they use Paxos but plain writes do not?"
        Leaderless { agreement: Agreement::Conditional, ..ONE_COPY }, ONCE, ADD_TWICE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;

    "value-is-taken-once" [C34]
        "Does only one of two clients take a value if replicas agree by Paxos?"
        Leaderless { agreement: Agreement::Conditional, ..ONE_COPY }, ONCE,
        &[client(&[add("n", 1, 0), take("n", 0)]), client(&[take("n", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;

    "packet-is-grabbed-twice" [D04]
        "Can two clients take the same value if each reads and then writes?"
        READING, ONCE, GRAB;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED;
        violated LINEARIZABLE 14;

    "packet-is-grabbed-once" [D04]
        "Can two clients take the same value if replicas agree by Paxos?"
        AGREEING, ONCE, GRAB;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;

    "agreement-survives-a-crash" [C34]
        "Can two clients take the same value if replicas agree by Paxos and one crashes?"
        AGREEING, crashes(1), GRAB;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED, EQUAL_VERSIONS_ARE_EQUAL, PROMISES_NEVER_DECREASE,
            LINEARIZABLE;

    "promises-are-broken"
        "Can two clients take the same value if a replica breaks its ballot promise?"
        without(Safeguard::PromisesKept, AGREEING), ONCE, GRAB;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REGISTERS_ARE_WELL_FORMED;
        violated PROMISES_NEVER_DECREASE 5, LINEARIZABLE 14;

    "plain-writes-beside-agreement" [C36]
        "Is a key linearizable if Paxos updates are mixed with plain writes that are ordered by timestamp?"
        Leaderless { agreement: Agreement::Conditional, versions: Versions::WallClock, ..READING },
        ONCE, &[client(&[compare_and_set("x", None, "1", 0), write("x", "2", 0), read("x", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 12, LINEARIZABLE 19;

    "change-is-asked-for-again" [C37]
        "What answer does a client get if it retries a compare-and-set after the value was changed back?"
        Leaderless { agreement: Agreement::Everything, ..ONE_COPY }, RETRYING, CHANGE_BACK;
        reached EVERY_CLIENT_IS_DONE;
        holds REGISTERS_ARE_WELL_FORMED;
        violated LINEARIZABLE 10;

    "failed-change-is-asked-for-again" [C37]
        "Is a compare-and-set linearizable if it fails and is then retried?"
        Leaderless { agreement: Agreement::Everything, ..ONE_COPY }, RETRYING,
        &[client(&[Step::Ask(Ask::CompareAndSet("x", Some("1"), "2"), At::Any)])];
        reached EVERY_CLIENT_IS_DONE;
        holds REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;

    "addition-is-asked-for-again" [C38]
        "Is an addition counted once if its client retries at another coordinator?"
        ONE_COPY, RETRYING, COUNT;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED;
        violated EXACTLY_ONCE 10;

    "duplicates-are-repeated"
        "Is an addition counted once if its request arrives twice at a coordinator that does not remember answers?"
        without(Safeguard::DuplicatesRecognised, Leaderless::majority(1)), RETRYING,
        &[client(&[add("n", 1, 0), read("n", 0)])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED;
        violated EXACTLY_ONCE 5;

    "duplicates-are-recognised"
        "Is an addition counted once if its request arrives twice at a coordinator that remembers its answers?"
        Leaderless::majority(1), RETRYING, &[client(&[add("n", 1, 0), read("n", 0)])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, EXACTLY_ONCE, LINEARIZABLE;

    "earlier-request-is-answered-late"
        "Is an addition counted once if an earlier request of its client is answered late?"
        ONE_COPY, ONCE.with_retries(1).with_give_ups(1), GIVE_UP_AND_COUNT;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, EXACTLY_ONCE;

    "one-thing-after-the-other"
        "Does a client see the result of each of its operations on a key?"
        Leaderless::majority(1), ONCE, EVERYTHING;
        reached EVERY_CLIENT_IS_DONE, AN_UPDATE_IS_REFUSED;
        holds REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;

    "one-agreement-after-the-other"
        "Does a client see the result of each of its operations if they use Paxos?"
        agreeing(1), ONCE, EVERYTHING;
        reached EVERY_CLIENT_IS_DONE, AN_UPDATE_IS_REFUSED;
        holds REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;
};
