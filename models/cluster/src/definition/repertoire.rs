//! The information that a protocol gives to the generator of scenarios, such as which faults and
//! requests apply to it, and which values to try for numeric settings.

use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

/// The events of a protocol, and what its settings need in order to take effect. The settings
/// themselves come from its [deployment](super::Definition::deployment).
#[derive(Debug)]
pub struct Repertoire {
    /// The number of replicas in a scenario that chooses no size.
    pub replicas: u8,
    /// The groups of events that apply to the protocol.
    pub events: Vec<Events>,
    /// The values to try for settings that are not enumerations. A setting that is not listed is
    /// tried with 1 and 2.
    pub values: Vec<(&'static str, &'static [&'static str])>,
    /// Settings that every other random run has, because real clusters often do.
    pub frequent: &'static [(&'static str, &'static str)],
    /// Features without which a setting, or one of its values, has no effect. For a setting that is
    /// not listed, the planner looks for such an event.
    pub needs: Vec<(&'static str, &'static [&'static str])>,
    /// About the binary logarithm of the number of states in a scenario without features: one
    /// write, and no fault.
    pub weight: i8,
    /// Overrides of the amount that a feature adds to `weight`. By default a setting adds nothing.
    pub weights: Vec<(&'static str, i8)>,
    /// Combinations of features that cannot be exhausted, whatever their weights say. For example,
    /// a counter may grow with each copy of a message.
    pub endless: Vec<&'static [&'static str]>,
    /// Whether these settings make the last node a controller instead of a replica.
    pub has_controller: fn(&[(&str, &str)]) -> bool,
    /// The names of the timers with which the leader or coordinator detects that a member is lost.
    pub noticing: &'static [&'static str],
    /// The settings that keep membership changes in the log, so that they are not compacted into a
    /// snapshot.
    pub keeping_the_log: &'static [(&'static str, &'static str)],
    /// Properties that search for an order of transactions, beside the guarantees that do. Random
    /// runs use the reference instead.
    pub of_transactions: &'static [&'static str],
}

impl Repertoire {
    /// The repertoire of a protocol whose smallest interesting cluster has `replicas` replicas.
    #[must_use]
    pub fn new(replicas: u8, events: &[Events]) -> Self {
        Self {
            replicas,
            events: events.to_vec(),
            values: Vec::new(),
            frequent: &[],
            needs: Vec::new(),
            weight: 4,
            weights: Vec::new(),
            endless: Vec::new(),
            has_controller: |_| false,
            noticing: &[],
            keeping_the_log: &[],
            of_transactions: &[],
        }
    }
}

/// A group of events that a protocol has or lacks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Events {
    /// Crashes, lost messages, partitions, retries; writes, reads and deletions; restarts and
    /// copies of disks.
    Common,
    /// A third replica, for a protocol whose scenarios have two by default.
    ThirdReplica,
    /// Partitioned clusters of four and five replicas, for a protocol that uses majorities.
    Quorums,
    /// Timeouts that suspect other replicas.
    Timeouts,
    /// One more timeout, at any replica.
    SecondTimeout,
    /// Ticks and jumps of clocks.
    Clocks,
    /// Failovers in a log with one leader.
    Log,
    /// Members that join and leave.
    Members,
    /// Transactions, and keys with a time to live.
    Transactions,
    /// Sets and texts.
    Collections,
}

/// The replicas of a failover.
#[derive(Clone, Copy, Debug)]
pub struct Roles {
    /// The replica that takes over.
    pub successor: ReplicaId,
    /// The other running members that the successor needs for a majority, as far as it can reach
    /// them.
    pub supporters: ReplicaSet,
}

/// The timeouts of a failover.
#[derive(Clone, Copy, Debug)]
pub struct Failover {
    /// The replicas that time out, once each.
    pub suspecting: ReplicaSet,
    /// The ticks by which all clocks advance before that.
    pub ticks: u8,
}
