//! The environment of a scenario: how the network behaves, how many faults may happen, and which
//! links are cut.

use std::fmt;

use crate::{FaultBudget, Stability};
use holdfast_contract::protocol::Choices;
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};
use serde::Serialize;

/// The environment of one scenario.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize)]
pub struct Environment {
    /// How messages travel.
    pub network: NetworkKind,
    /// How many faults of each kind may happen.
    pub faults: FaultBudget,
    /// Where inside a step a crash may happen.
    pub crash_points: CrashPoints,
    /// Whether obsolete messages are dropped, which their receiver says it will never act on. This
    /// saves states where messages pile up that arrive once, or that are repeated without end.
    pub forgets: bool,
    /// Whether a disk that has lost synced data looks complete, so that its replica is not told.
    pub unnoticed: bool,
    /// Whether a disk that is replaced by its copy is kept, and may be put back in turn. It is then
    /// a later backup, with data that the cluster has given up in the meantime.
    pub keeps_disks: bool,
    /// Whether a client sends its request on to the replica that a refusal names as the leader.
    /// Otherwise it takes the refusal as its answer.
    pub follows_redirects: bool,
    /// By how many ticks two clocks may differ at one moment.
    pub clock_skew: u64,
    /// By how many ticks a clock jumps when it is set: ahead, or back if negative.
    pub jump_ticks: i64,
    /// Replicas that may suspect others. The rest never do.
    pub suspecting: ReplicaSet,
    /// Replicas without faults and client requests: a replicated store of the configuration.
    pub spared: ReplicaSet,
    /// Replicas that are down from the beginning and stay down.
    pub down: ReplicaSet,
    /// Links that are cut from the beginning and stay cut.
    pub cut: Links,
    /// The links that a partition cuts, if the budget allows one.
    pub partition: Links,
    /// What goes on after the last fault.
    pub stability: Stability,
    /// Which replicas and clients are interchangeable. This saves states.
    #[serde(skip)]
    pub symmetry: Symmetry,
}

impl Environment {
    /// Datagrams and no fault. Scenarios say how they differ.
    pub const CALM: Self = Self {
        network: NetworkKind::Datagram,
        faults: FaultBudget::NONE,
        crash_points: CrashPoints::BetweenSteps,
        forgets: false,
        unnoticed: false,
        keeps_disks: false,
        follows_redirects: false,
        clock_skew: 0,
        jump_ticks: -1,
        suspecting: ReplicaSet::first(ReplicaSet::CAPACITY),
        spared: ReplicaSet::EMPTY,
        down: ReplicaSet::EMPTY,
        cut: Links::NONE,
        partition: Links::NONE,
        stability: Stability::NONE,
        symmetry: Symmetry::NONE,
    };

    /// The same, where senders repeat messages without end, and obsolete messages are dropped.
    #[must_use]
    pub const fn repeating(self) -> Self {
        Self { forgets: true, ..self.with_repeats(FaultBudget::UNLIMITED) }
    }

    /// The same, where a message arrives at most once.
    #[must_use]
    pub const fn arriving_once(self) -> Self {
        Self { network: NetworkKind::AtMostOnce, ..self }
    }

    /// The same, and obsolete messages are dropped.
    #[must_use]
    pub const fn at_most_once(self) -> Self {
        Self { network: NetworkKind::AtMostOnce, forgets: true, ..self }
    }

    /// The same, where each link delivers its messages once and in order.
    #[must_use]
    pub const fn in_order(self) -> Self {
        Self { network: NetworkKind::Fifo, ..self }
    }

    /// The same, where clients retry until they are answered.
    #[must_use]
    pub const fn retrying(self) -> Self {
        self.with_retries(FaultBudget::UNLIMITED)
    }

    /// The same, where a replica is not told that its disk has lost synced data.
    #[must_use]
    pub const fn unnoticed(self) -> Self {
        Self { unnoticed: true, ..self }
    }

    /// The same, where a disk that is replaced by its copy may be put back later.
    #[must_use]
    pub const fn keeping_disks(self) -> Self {
        Self { keeps_disks: true, ..self }
    }

    /// The same, where only these replicas suspect others.
    #[must_use]
    pub const fn suspected_by(self, replicas: &[u8]) -> Self {
        Self { suspecting: ReplicaSet::of(replicas), ..self }
    }

    /// The same, where these replicas have no faults and get no requests.
    #[must_use]
    pub const fn sparing(self, replicas: &[u8]) -> Self {
        Self { spared: ReplicaSet::of(replicas), ..self }
    }

    /// The same, where these replicas are down and stay down.
    #[must_use]
    pub const fn with_down(self, replicas: &[u8]) -> Self {
        Self { down: ReplicaSet::of(replicas), ..self }
    }

    /// The same, where these links are cut and stay cut.
    #[must_use]
    pub const fn cutting(self, links: &'static [(u8, u8)]) -> Self {
        Self { cut: Links::of(links), ..self }
    }

    /// The same, where a partition cuts these links.
    #[must_use]
    pub const fn splitting(self, links: &'static [(u8, u8)]) -> Self {
        Self { partition: Links::of(links), ..self }
    }

    /// The same, where two clocks may differ by so many ticks.
    #[must_use]
    pub const fn with_skew(self, clock_skew: u64) -> Self {
        Self { clock_skew, ..self }
    }

    /// The same, where faults end and time goes on: up to `ticks` ticks of the clocks and
    /// `timeouts` suspicions, each once nothing else is left to do. So liveness can rely on leases
    /// that end, and on leaders that are replaced.
    #[must_use]
    pub const fn stabilizing(self, ticks: u8, timeouts: u8) -> Self {
        Self { stability: Stability { ticks, timeouts, is_hasty: false }, ..self }
    }

    /// The same, where neither waits for anything else: timeouts are shorter than an exchange of
    /// messages.
    #[must_use]
    pub const fn hasty(self) -> Self {
        Self { stability: Stability { is_hasty: true, ..self.stability }, ..self }
    }

    /// The same, where these replicas are interchangeable.
    #[must_use]
    pub const fn alike(self, replicas: &[u8]) -> Self {
        let replicas = ReplicaSet::of(replicas);
        Self { symmetry: Symmetry { replicas, ..self.symmetry }, ..self }
    }

    /// The same, where clients are interchangeable.
    #[must_use]
    pub const fn with_clients_alike(self) -> Self {
        Self { symmetry: Symmetry { clients: true, ..self.symmetry }, ..self }
    }
}

/// Without the symmetry, which affects the exploration and not the behaviour.
impl fmt::Debug for Environment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            network,
            faults,
            crash_points,
            forgets,
            unnoticed,
            keeps_disks,
            follows_redirects,
            clock_skew,
            jump_ticks,
            suspecting,
            spared,
            down,
            cut,
            partition,
            stability,
            symmetry: _,
        } = self;
        let mut written = f.debug_struct("Environment");
        written
            .field("network", network)
            .field("faults", faults)
            .field("crash_points", crash_points)
            .field("forgets", forgets)
            .field("unnoticed", unnoticed)
            .field("clock_skew", clock_skew)
            .field("jump_ticks", jump_ticks)
            .field("suspecting", suspecting)
            .field("spared", spared)
            .field("down", down)
            .field("cut", cut)
            .field("partition", partition);
        if *stability != Stability::NONE {
            written.field("stability", stability);
        }
        if *keeps_disks {
            written.field("keeps_disks", keeps_disks);
        }
        if *follows_redirects {
            written.field("follows_redirects", follows_redirects);
        }
        written.finish()
    }
}

/// How messages travel. None of the three alters or invents a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum NetworkKind {
    /// UDP: a message may be delivered any number of times, in any order, or never.
    Datagram,
    /// A message may be delivered once, in any order, or never.
    AtMostOnce,
    /// Each link delivers every message once and in order, or stops: a TCP connection. Messages in
    /// flight to a replica that crashes are lost, and the last ones that it has sent may be.
    Fifo,
}

/// Where inside a step a crash may happen.
///
/// The first choice hides nothing unless the protocol saves its state in parts. Effects begin with
/// persisting, so a crash in the middle of a step looks like one after it that loses the remaining
/// messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum CrashPoints {
    /// Before or after a step.
    BetweenSteps,
    /// Also after each of its effects, and while a durable state is being saved, if the protocol
    /// saves it in parts. Starting happens as a whole.
    BetweenEffects,
}

/// Directed links between replicas.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Links(&'static [(u8, u8)]);

impl Links {
    /// No link.
    pub const NONE: Self = Self(&[]);

    /// The links from the first to the second of each pair.
    #[must_use]
    pub const fn of(pairs: &'static [(u8, u8)]) -> Self {
        Self(pairs)
    }

    /// Whether the link from `from` to `to` is among them.
    #[must_use]
    pub fn contain(self, from: ReplicaId, to: ReplicaId) -> bool {
        self.0.contains(&(from.0, to.0))
    }

    /// Whether there is no link.
    #[must_use]
    pub const fn is_empty(self) -> bool {
        self.0.is_empty()
    }

    /// The links as pairs of ids.
    #[must_use]
    pub const fn pairs(self) -> &'static [(u8, u8)] {
        self.0
    }
}

/// The interchangeable replicas and clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Symmetry {
    /// Replicas that are interchangeable.
    pub replicas: ReplicaSet,
    /// Whether clients are interchangeable whose scripts differ only in the names of
    /// interchangeable clients and replicas, and in the values that they write.
    pub clients: bool,
}

impl Symmetry {
    /// No replica and no client.
    pub const NONE: Self = Self { replicas: ReplicaSet::EMPTY, clients: false };
}
