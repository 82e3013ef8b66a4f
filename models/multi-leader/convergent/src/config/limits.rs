//! Lists the settings and faults under which convergent replication gives up a guarantee.
//!
//! `check` demands every guarantee of a checked design wherever no limit applies. So if it finds a
//! violation, fix the protocol. Add a limit only if a published system of that design has it too,
//! and show it in a scenario.

use crate::{
    Collection, Convergent, CounterRule, Delivery, Propagation, RegisterRule, SetRule, Ties,
    Topology,
};
use holdfast_contract::settings::limits::{
    CONVERGENCE, DURABILITY, FRESH_READS, INTERSECTION, LINEARIZABILITY, Limit,
};

/// The settings that lose data, and that no checked design or preset has. With each, the result of
/// merging depends on the order of arrival.
pub(super) const HAZARDS: &[Limit<Convergent>] = &[
    Limit::new(
        "counter",
        "a counter merges by its total, or adds what arrives twice",
        |it, _| !it.counters_merge(),
        &[(DURABILITY, "larger-total-loses-an-addition"), (CONVERGENCE, "totals-are-added-again")],
    ),
    Limit::new(
        "set",
        "a set keeps no record of its removals",
        |it, _| matches!(it.set, SetRule::Elements | SetRule::Additions),
        &[
            (DURABILITY, "removal-takes-an-unseen-addition"),
            (CONVERGENCE, "removal-takes-an-unseen-addition"),
        ],
    ),
    Limit::new(
        "collection",
        "a tombstone is dropped before the addition that it removes has stopped arriving",
        |it, _| it.collection == Collection::AfterAWhile,
        &[(DURABILITY, "tombstone-goes-too-early")],
    ),
    Limit::new(
        "delivery",
        "an update is applied before one that it depends on",
        |it, _| it.delivery != Delivery::Causal,
        &[
            (DURABILITY, "erasure-overtakes-its-insertion"),
            (CONVERGENCE, "erasure-overtakes-its-insertion"),
        ],
    ),
];

pub(super) const LIMITS: &[&[Limit<Convergent>]] = &[&[
    Limit::new(
        "register",
        "a register keeps the write that arrives last, or compares only two writes at a time",
        |it, _| !it.registers_merge(),
        &[(DURABILITY, "last-arrival-loses-a-write"), (CONVERGENCE, "last-arrival-loses-a-write")],
    ),
    Limit::new(
        "register",
        "a register keeps one version, and a later write gets a lower timestamp",
        |it, _| it.register != RegisterRule::KeepAll,
        &[(DURABILITY, "design-last-writer-wins-two-writers")],
    ),
    Limit::new(
        "topology",
        "a replica that relays updates in a ring or a star is lost",
        |it, faults| it.topology != Topology::AllToAll && faults.lost_machines > 0,
        &[(CONVERGENCE, "hub-is-lost")],
    ),
    Limit::new(
        "",
        "every disk that has received a write is destroyed or restored, and at first there is only one",
        |_, faults| faults.lost_disks() > 0,
        &[(DURABILITY, "design-merging-lost-machine")],
    ),
    Limit::new(
        "",
        "a client repeats an addition, an edit or a `DEL` at another replica, which nodes and `kv` never do",
        |_, faults| faults.repeated_edits,
        &[
            (DURABILITY, "repeated-insertion-outlives-its-erasure"),
            (DURABILITY, "repeated-take-deletes-unseen"),
        ],
    ),
    Limit::new(
        "",
        "a disk loses synced data, and its replica does not detect that",
        |_, faults| faults.undetected_losses,
        &[(CONVERGENCE, "unnoticed-copy-reuses-an-id")],
    ),
    Limit::new(
        "",
        "a machine is lost for good, so that the recovery of another replica's disk cannot end",
        |it, faults| faults.restored_disks > 0 && faults.lost_machines > 0 && it.replicas > 2,
        &[(CONVERGENCE, "recovery-waits-for-a-replica-that-is-gone")],
    ),
    Limit::new(
        "",
        "a client reads at a replica that has not received a write yet",
        |_, _| true,
        &[
            (INTERSECTION, "design-merging-write"),
            (FRESH_READS, "write-has-not-arrived-yet"),
            (LINEARIZABILITY, "write-has-not-arrived-yet"),
        ],
    ),
]];

impl Convergent {
    /// Whether replicas that have the same updates hold the same, in whichever order they arrived.
    #[cfg(feature = "model-checking")]
    pub(crate) fn merges_in_any_order(&self) -> bool {
        self.registers_merge() && !HAZARDS.iter().any(|it| (it.applies)(self, &Default::default()))
    }

    const fn registers_merge(&self) -> bool {
        match self.register {
            RegisterRule::LastArrived
            | RegisterRule::LastWriter { ties: Ties::LaterArrival, .. } => false,
            // Three writes can each win over the next: see the scenario `only-the-winner-is-kept`.
            RegisterRule::KeepWinner => self.replicas < 3,
            RegisterRule::LastWriter { ties: Ties::HigherReplica, .. }
            | RegisterRule::HighestReplica
            | RegisterRule::KeepAll => true,
        }
    }

    fn counters_merge(&self) -> bool {
        match self.counter {
            CounterRule::PerReplica => true,
            CounterRule::Additions => self.propagation == Propagation::Events,
            CounterRule::LargerTotal | CounterRule::SumOfTotals => false,
        }
    }
}
