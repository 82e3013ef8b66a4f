//! Lists the *events*, which are the features of a generated scenario that are not settings. They
//! are cluster sizes, prepared initial states, faults, kinds of requests, and actions of an
//! operator.

use holdfast_cluster::{Crash, Kind, NetworkKind};
use holdfast_contract::vocabulary::Operation;

use holdfast_cluster::definition::Events;

/// A feature other than a setting. A scenario applies its events in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Event {
    /// Marks the scenario of a long random run. The plan does not have to cover it.
    Everything,
    Three,
    Four,
    FiveMinority,
    FiveMajority,
    Grown,
    Replaced,
    Diverged,
    FormerLeader,
    Lagging,
    MemberLost,
    PutBack,
    RestartAll,
    Crash,
    PowerFailure,
    DiskLoss,
    ReplicaLoss,
    Failover,
    Timeout,
    SecondTimeout,
    Repetition,
    Tick,
    ClockJump,
    WallClockAhead,
    WallClockBack,
    MessageLoss,
    Partition,
    Retry,
    GiveUp,
    Duplicates,
    Reordering,
    Read,
    ReadElsewhere,
    Watch,
    TwoWriters,
    AnotherKey,
    Delete,
    Add,
    CompareAndSet,
    Take,
    Transaction,
    TimeToLive,
    Empty,
    TimeOfDay,
    Set,
    Text,
    Join,
    Leave,
    LeaderLeaves,
    Replace,
    /// Makes a scenario smaller: only the links that a bare majority needs work, and only the
    /// serving replica crashes. The plan does not have to cover it.
    Lean,
}

/// The evidence that an event has taken effect in a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Evidence {
    /// The preparation is complete, or the event is a property of the whole scenario.
    Given,
    /// A step of this kind has happened.
    Step(Kind),
    /// A timer has fired that repeats messages.
    Repetition,
    /// A timeout has changed something: at the serving replica, or at another one.
    Suspicion { is_at_server: bool },
    /// The last timeout of the budget has fired.
    LastSuspicion,
    /// A replica has accepted the requests that the event adds.
    Requests,
}

/// The description of an event.
#[derive(Clone, Copy, Debug)]
pub(super) struct Described {
    pub(super) event: Event,
    pub(super) name: &'static str,
    pub(super) group: Events,
    /// Events with the same subject exclude each other.
    pub(super) subject: &'static str,
    /// The event multiplies the number of states by about 2 to this power.
    pub(super) weight: i8,
    pub(super) sign: Evidence,
}

const fn event(
    event: Event,
    name: &'static str,
    group: Events,
    weight: i8,
    sign: Evidence,
) -> Described {
    Described { event, name, group, subject: name, weight, sign }
}

impl Described {
    const fn of(self, subject: &'static str) -> Self {
        Self { subject, ..self }
    }
}

const fn crash(crash: Crash) -> Evidence {
    Evidence::Step(Kind::Crash(crash))
}

/// All events, in the order of [`Event`].
#[rustfmt::skip]
pub(super) const EVENTS: &[Described] = {
    use Events::{Clocks, Collections, Common, Log, Members, Quorums, ThirdReplica, Timeouts, Transactions};
    use Evidence::{Given, Requests, Step, Suspicion};
    &[
        event(Event::Everything, "everything", Common, 0, Given),
        event(Event::Three, "three", ThirdReplica, 3, Given).of("size"),
        event(Event::Four, "four", Quorums, -1, Given).of("size"),
        event(Event::FiveMinority, "five-minority", Quorums, -1, Given).of("size"),
        event(Event::FiveMajority, "five-majority", Quorums, 0, Given).of("size"),
        event(Event::Grown, "grown", Members, 0, Given).of("members"),
        event(Event::Replaced, "replaced", Members, 0, Given).of("members"),
        event(Event::Diverged, "diverged", Common, 2, Given).of("rival"),
        event(Event::FormerLeader, "former-leader", Log, 0, Given).of("rival"),
        event(Event::Lagging, "lagging", Common, 1, Given),
        event(Event::MemberLost, "member-lost", Common, -2, Given),
        event(Event::PutBack, "put-back", Common, 3, crash(Crash::Forgetful)),
        event(Event::RestartAll, "restart-all", Common, 0, Given),
        event(Event::Crash, "crash", Common, 3, crash(Crash::Clean)),
        event(Event::PowerFailure, "power-failure", Common, 3, crash(Crash::Unclean)),
        event(Event::DiskLoss, "disk-loss", Common, 3, crash(Crash::Amnesia)),
        event(Event::ReplicaLoss, "replica-loss", Common, 1, crash(Crash::Permanent)),
        event(Event::Failover, "failover", Log, 5, Suspicion { is_at_server: false }),
        event(Event::Timeout, "timeout", Timeouts, 3, Suspicion { is_at_server: true }),
        event(Event::SecondTimeout, "second-timeout", Events::SecondTimeout, 2, Evidence::LastSuspicion),
        event(Event::Repetition, "repetition", Common, 3, Evidence::Repetition),
        event(Event::Tick, "tick", Clocks, 2, Step(Kind::Tick)),
        event(Event::ClockJump, "clock-jump", Clocks, 2, Step(Kind::SetClock)).of("clock"),
        event(Event::WallClockAhead, "wall-clock-ahead", Clocks, 2, Step(Kind::Tick)).of("clock"),
        event(Event::WallClockBack, "wall-clock-back", Clocks, 2, Step(Kind::Tick)).of("clock"),
        event(Event::MessageLoss, "message-loss", Common, 2, Step(Kind::Loss)),
        event(Event::Partition, "partition", Common, 2, Step(Kind::Cut)),
        event(Event::Retry, "retry", Common, 2, Step(Kind::Retry)),
        event(Event::GiveUp, "give-up", Common, 1, Step(Kind::GiveUp)),
        event(Event::Duplicates, "duplicates", Common, 1, Given).of("network"),
        event(Event::Reordering, "reordering", Common, 1, Given).of("network"),
        event(Event::Read, "read", Common, 4, Requests),
        event(Event::ReadElsewhere, "read-elsewhere", Common, 1, Requests),
        event(Event::Watch, "watch", Transactions, 1, Requests),
        event(Event::TwoWriters, "two-writers", Common, 5, Requests),
        event(Event::AnotherKey, "another-key", Common, 0, Requests).of("update"),
        event(Event::Delete, "delete", Common, 1, Requests).of("update"),
        event(Event::Add, "add", Common, 1, Requests).of("update"),
        event(Event::CompareAndSet, "compare-and-set", Common, 1, Requests).of("update"),
        event(Event::Take, "take", Common, 1, Requests).of("update"),
        event(Event::Transaction, "transaction", Transactions, 1, Requests).of("update"),
        event(Event::TimeToLive, "ttl", Transactions, 1, Requests).of("update"),
        event(Event::Empty, "empty", Common, 1, Requests).of("update"),
        event(Event::TimeOfDay, "time-of-day", Transactions, 2, Requests).of("update"),
        event(Event::Set, "set", Collections, 1, Requests).of("update"),
        event(Event::Text, "text", Collections, 1, Requests).of("update"),
        event(Event::Join, "join", Members, 8, Requests),
        event(Event::Leave, "leave", Members, 5, Requests),
        event(Event::LeaderLeaves, "leader-leaves", Members, 5, Requests),
        event(Event::Replace, "replace", Members, 9, Requests),
        event(Event::Lean, "lean", Quorums, -3, Given),
    ]
};

impl Event {
    /// The events that take replicas or links away from the start. Less can happen after them.
    pub(super) const IMPAIRING: [Self; 4] =
        [Self::Four, Self::FiveMinority, Self::FiveMajority, Self::MemberLost];

    /// The membership changes that operators request during the search.
    pub(super) const CHANGES: [Self; 4] =
        [Self::Join, Self::Leave, Self::LeaderLeaves, Self::Replace];

    /// The prepared states in which a log has to fail over.
    const ELECTING: [Self; 3] = [Self::FormerLeader, Self::PutBack, Self::RestartAll];

    /// Whether the scenario of `events` needs a client that only writes. A membership change is
    /// itself an update, and so is the first entry of a new leader. The fault-free period at the
    /// end always writes.
    pub(super) fn have_a_writer(events: &[Described]) -> bool {
        let has = |wanted: &[Self]| events.iter().any(|it| wanted.contains(&it.event));
        let is_about_requests = events.iter().any(|it| it.subject == "update")
            || has(&[
                Self::Read,
                Self::ReadElsewhere,
                Self::Watch,
                Self::TwoWriters,
                Self::Retry,
                Self::GiveUp,
            ]);
        !has(&Self::CHANGES)
            && (is_about_requests || !(has(&Self::ELECTING) && has(&[Self::Failover])))
    }

    /// The network of a scenario that `has` some events.
    pub(super) fn network(has: impl Fn(Self) -> bool) -> NetworkKind {
        match (has(Self::Duplicates), has(Self::Reordering)) {
            (true, _) => NetworkKind::Datagram,
            (false, true) => NetworkKind::AtMostOnce,
            (false, false) => NetworkKind::Fifo,
        }
    }

    /// Whether the event stands for requests of the same variant as `operation`.
    pub(super) const fn sends(self, operation: &Operation) -> bool {
        matches!(
            (self, operation),
            (Self::Everything, Operation::Write { .. })
                | (Self::Delete, Operation::Delete { .. })
                | (Self::Add, Operation::Add { .. })
                | (Self::CompareAndSet, Operation::CompareAndSet { .. })
                | (Self::Take, Operation::Take { .. })
                | (Self::Transaction | Self::Watch | Self::TimeOfDay, Operation::Transact { .. })
                | (Self::TimeToLive | Self::TimeOfDay, Operation::Timed(_))
                | (Self::Set | Self::Text, Operation::Edit { .. })
        )
    }

    /// The events that this one needs in order to take effect, if the protocol has them.
    pub(super) fn needs(self) -> &'static [Self] {
        if Self::ELECTING.contains(&self) {
            &[Self::Failover]
        } else if self == Self::SecondTimeout {
            &[Self::Timeout]
        } else {
            &[]
        }
    }
}
