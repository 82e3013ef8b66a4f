//! These scenarios cover leases with faulty clocks: a clock jumps, or stops while its machine is
//! suspended.

use super::reads::{lease, reading, skewed};
use super::*;
use crate::Accepting;

/// As long as followers honour a lease, which allows for a skew of one tick.
const PROMISE: u64 = 3;

/// Clocks that agree until the one of `replica` is set. Replicas 0 and 1 hear only replica 2.
const fn set(replica: u8, jump_ticks: i64, ticks: u8) -> Environment {
    let others: &[u8] = if replica == 0 { &[1, 2] } else { &[0, 1] };
    Environment { jump_ticks, ..skewed(ticks).with_skew(0).with_clock_jumps(1).sparing(others) }
}

/// The leader alone acknowledges, as long as it holds the key: a lease.
const fn keyed(promise: u64) -> SingleLeader {
    SingleLeader { ack: AckRule::Asynchronous, accepting: Accepting::WhileLeased, ..lease(promise) }
}

/// The leader is suspended while three ticks pass, or its clock is set back by as much.
const LEADER_SUSPENDED: Environment = set(0, -3, 3);

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Clocks that jump";
    "suspended-leader-trusts-its-lease"
        "Is a lease read linearizable if the leader's clock stood still while its machine was suspended?"
        lease(PROMISE), LEADER_SUSPENDED, WRITE_AND_READ;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_IS_ANSWERED, TWO_REPLICAS_LEAD_AT_ONCE;
        holds REPLICAS_ARE_WELL_FORMED;
        violated LINEARIZABLE 19;

    "suspended-leader-asks-a-majority"
        "Is a read that a majority confirms linearizable if the leader's machine was suspended?"
        reading(ReadRule::ReadIndex), LEADER_SUSPENDED, WRITE_AND_READ;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_IS_ANSWERED, TWO_REPLICAS_LEAD_AT_ONCE;
        holds REPLICAS_ARE_WELL_FORMED, LINEARIZABLE;

    "clock-of-a-voter-jumps-ahead"
        "Is a lease read linearizable if the clock of a follower that honours the lease jumps ahead?"
        lease(PROMISE), set(2, 3, 3), WRITE_AND_READ;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_IS_ANSWERED, TWO_REPLICAS_LEAD_AT_ONCE;
        holds REPLICAS_ARE_WELL_FORMED;
        violated LINEARIZABLE 19;

    "clock-of-a-voter-is-set-back"
        "Is a lease read linearizable if the clock of a follower that honours the lease is set back?"
        lease(PROMISE), set(2, -1, 4), WRITE_AND_READ;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_IS_ANSWERED, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, LINEARIZABLE;

    "leader-stops-before-its-key-ends"
        "Does only one leader at a time acknowledge writes if a leader stops accepting them before its lease expires at the followers?"
        keyed(PROMISE), skewed(8), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, AN_UPDATE_IS_REFUSED, TWO_REPLICAS_LEAD_AT_ONCE;
        holds REPLICAS_ARE_WELL_FORMED, DEPOSED_LEADERS_ACKNOWLEDGE_NOTHING;

    "leader-stops-after-its-key-ends"
        "Does only one leader at a time acknowledge writes if a leader stops accepting them only after its lease has expired at the followers?"
        keyed(1), skewed(8), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, TWO_REPLICAS_LEAD_AT_ONCE;
        holds REPLICAS_ARE_WELL_FORMED;
        violated DEPOSED_LEADERS_ACKNOWLEDGE_NOTHING 10;

    "only-replica-waits-out-its-lease"
        "Does a single replica serve again after a restart, once any lease that it may have granted has ended?"
        SingleLeader { read: lease(PROMISE).read, ..SingleLeader::majority(1) }, failures(1, 0), ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_ARE_WELL_FORMED, MAKES_PROGRESS;

    "suspended-leader-trusts-its-key"
        "Does only one leader at a time acknowledge writes if a leader was suspended while its lease expired?"
        keyed(PROMISE), LEADER_SUSPENDED, ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, TWO_REPLICAS_LEAD_AT_ONCE;
        holds REPLICAS_ARE_WELL_FORMED;
        violated DEPOSED_LEADERS_ACKNOWLEDGE_NOTHING 12;
};
