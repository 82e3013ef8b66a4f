//! Scenarios about Paxos ballots: proposers compete, and each may or may not have seen the ballots
//! of the others.

use super::*;

/// Replicas agree on every operation on a register whose home is the second of two.
const ONE_COPY: Leaderless = Leaderless { replicas: 2, ..agreeing(1) };

/// One promise is enough where both of two have to accept (Howard et al. 2016, Flexible Paxos).
const FLEXIBLE: Leaderless = Leaderless { write_quorum: 2, read_quorum: 1, ..agreeing(2) };

/// The greater author is first, at the first replica; the lesser follows at the second.
const IN_TURN: &[Client] = &[
    client(&[Step::HearFrom(1), add("n", 1, 1), read("n", 1)]),
    client(&[add("n", 1, 0), Step::Tell(0)]),
];

/// Two clients change a register through a replica that is no home of it.
const THROUGH_ONE_REPLICA: &[Client] = &[
    client(&[Step::HearFrom(1), compare_and_set("x", Some("1"), "2", 0), read("x", 0)]),
    client(&[compare_and_set("x", None, "1", 0), Step::Tell(0)]),
];

/// One client that changes a register, and others that read it through different replicas.
const CHANGE_AND_LOOK: &[Client] =
    &[client(&[compare_and_set("x", None, "1", 0)]), client(&[read("x", 0), read("x", 1)])];

pub(super) const SECTION: Section<Leaderless> = scenarios! { "Ballots";
    "writes-agree-too"
        "Is a key linearizable if both writes and compare-and-sets use Paxos?"
        ONE_COPY, ONCE,
        &[
            client(&[write("x", "1", 0)]),
            client(&[compare_and_set("x", None, "2", 1), read("x", 1)]),
        ];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;

    "additions-agree-in-turn" [C34]
        "Does the second of two additions survive if the author of the first wins ties between versions?"
        agreeing(3), ONCE, IN_TURN;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds NO_ACKNOWLEDGED_UPDATE_IS_LOST, REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;

    "coordinator-promises-nothing"
        "Can a coordinator that stores no copy use a ballot twice?"
        ONE_COPY, ONCE, THROUGH_ONE_REPLICA;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, DISKS_HOLD_WHAT_WAS_ANSWERED, LINEARIZABLE;

    "coordinator-hears-of-higher-ballots"
        "Is a coordinator that missed several Paxos ballots rejected only once?"
        ONE_COPY, ONCE,
        &[client(&[add("n", 1, 1), add("n", 1, 1), add("n", 1, 1), add("n", 1, 0), read("n", 0)])];
        reached AN_UPDATE_IS_REFUSED, A_READ_FINDS_A_VALUE;
        unreachable A_READ_IS_REFUSED;
        holds REGISTERS_ARE_WELL_FORMED, DISKS_HOLD_WHAT_WAS_ANSWERED, LINEARIZABLE;

    "addition-after-plain-writes" [C36]
        "Does a Paxos addition survive if it follows plain writes?"
        Leaderless { agreement: Agreement::Conditional, ..ONE_COPY }, ONCE,
        &[client(&[write("n", "1", 0), write("n", "2", 0), add("n", 1, 0), read("n", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;

    "plain-write-beside-a-read" [C36]
        "Does a plain write survive a concurrent read that uses Paxos?"
        Leaderless { agreement: Agreement::Conditional, ..ONE_COPY }, ONCE,
        &[client(&[write("x", "1", 0), write("x", "2", 0)]), client(&[read("x", 1), read("x", 1)])];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 16, LINEARIZABLE 20;

    "proposal-is-given-up"
        "Can a reader see a proposed value after the coordinator abandoned the proposal?"
        FLEXIBLE, suspicions(1, &[0]),
        &[
            client(&[compare_and_set("x", None, "1", 0), Step::Tell(1)]),
            client(&[Step::HearFrom(0), read("x", 1)]),
        ];
        reached AN_UPDATE_IS_INDETERMINATE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;

    "proposers-compete" [C34]
        "Is a client answered after another proposal preempted its own?"
        agreeing(2), Environment::CALM.repeating(),
        &[
            client(&[compare_and_set("x", None, "1", 0)]),
            client(&[compare_and_set("x", None, "2", 1)]),
        ];
        reached AN_UPDATE_IS_ACKNOWLEDGED, EVERY_CLIENT_IS_DONE;
        holds REGISTERS_ARE_WELL_FORMED, EVERY_REQUEST_IS_ANSWERED;

    "serial-read-proposes" [C35]
        "Can a serial (Paxos) read see an update in progress that a later serial read misses?"
        FLEXIBLE, ONCE, CHANGE_AND_LOOK;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;

    "serial-read-only-asks" [C35]
        "Are serial (Paxos) reads linearizable if they do not propose the value that they found?"
        without(Safeguard::SerialReadsPropose, FLEXIBLE), ONCE, CHANGE_AND_LOOK;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED;
        violated LINEARIZABLE 8;

    "refused-change-proposes" [C35]
        "Can a compare-and-set fail because of a value that a later read misses?"
        FLEXIBLE, ONCE,
        &[
            client(&[compare_and_set("x", None, "1", 0)]),
            client(&[compare_and_set("x", None, "2", 0), read("x", 1)]),
        ];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;

    "change-is-asked-for-again-after-a-read" [C37]
        "What answer does a client get if it retries a compare-and-set after others have read the value?"
        ONE_COPY, RETRYING,
        &[
            client(&[Step::Ask(Ask::CompareAndSet("x", None, "1"), At::Any)]),
            client(&[read("x", 1)]),
        ];
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds REGISTERS_ARE_WELL_FORMED, LINEARIZABLE;

    "one-proposer-for-two-clients"
        "Does at most one of two compare-and-sets succeed if both have the same coordinator, which does not store the key?"
        ONE_COPY, ONCE,
        &[client(&[compare_and_set("x", None, "1", 0)]), client(&[compare_and_set("x", None, "2", 0)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED, EVERY_CLIENT_IS_DONE;
        holds LINEARIZABLE;
};
