//! Lists the settings and faults under which leaderless replication gives up a guarantee.
//!
//! `check` demands every guarantee of a checked design wherever no limit applies. So if it finds a
//! violation, fix the protocol. Add a limit only if a published system of that design has it too,
//! and show it in a scenario.

use crate::{
    Agreement, AntiEntropy, Deletion, Fallback, HintExpiry, Leaderless, PartialWrite, Versions,
    WriteBack,
};
use holdfast_contract::settings::Deployed;
use holdfast_contract::settings::limits::{
    CONVERGENCE, DURABILITY, FRESH_READS, Faults, INTERSECTION, LINEARIZABILITY, Limit,
};

/// The limits under which an acknowledged write can be lost.
const LOSSES: &[Limit<Leaderless>] = &[
    Limit::new(
        "versions",
        "a write gets its version from a clock, and a later write gets a lower one",
        |it, _| !matches!(it.versions, Versions::Query | Versions::Siblings),
        &[(DURABILITY, "design-timestamped-quorums-skew")],
    ),
    Limit::new(
        "r",
        "w + r ≤ n, unless siblings and anti-entropy keep and spread what a quorum misses",
        |it, _| it.has_disjoint_quorums() && !it.spreads_siblings(),
        &[(DURABILITY, "design-partial-quorums-two-writers")],
    ),
    Limit::new(
        "fallback",
        "a fallback replica counts toward a quorum, unless siblings and anti-entropy keep and spread what a quorum misses, and hints never expire",
        |it, faults| {
            it.is_sloppy(faults) && !(it.spreads_siblings() && it.hints == HintExpiry::Never)
        },
        &[(DURABILITY, "query-misses-a-hint")],
    ),
    Limit::new(
        "r",
        "with siblings, a deletion reads a quorum that lacks the value, and so deletes nothing",
        |it, faults| {
            let may_miss = it.has_disjoint_quorums() || it.is_sloppy(faults);
            may_miss && it.spreads_siblings() && faults.takes
        },
        &[(DURABILITY, "deletion-misses-a-sibling")],
    ),
    Limit::new(
        "agreement",
        "a plain write bypasses Paxos, and a round for the same key replaces it",
        |it, _| it.agreement == Agreement::Conditional,
        &[(DURABILITY, "read-replaces-a-plain-write")],
    ),
    Limit::new(
        "deletion",
        "one replica has dropped a tombstone or never keeps one, and another has the tombstone or the old value",
        |it, faults| it.deletion != Deletion::Tombstone && faults.deletions,
        &[(DURABILITY, "reaped-tombstone-eats-a-write")],
    ),
    Limit::new(
        "write-back",
        "a deletion finds a tombstone that few replicas have, and does not write it back to w replicas",
        |it, faults| !it.writes_back() && faults.deletions,
        &[(DURABILITY, "deletion-is-not-written-back")],
    ),
    Limit::new(
        "w",
        "as many disks are destroyed or restored as have stored a write or a Paxos promise",
        |it, faults| faults.lost_disks() >= it.fewest_copies().into(),
        &[(DURABILITY, "design-partial-quorums-lost-machine")],
    ),
    Limit::new(
        "",
        "a disk loses synced data, and its replica does not detect that",
        |_, faults| faults.undetected_losses,
        &[(DURABILITY, "older-copy-goes-unnoticed")],
    ),
    Limit::new(
        "",
        "a client repeats a write at another coordinator, or after its coordinator has restarted",
        |_, faults| faults.repeated_requests,
        &[(DURABILITY, "write-is-repeated-elsewhere")],
    ),
];

/// The other limits.
const OTHERS: &[Limit<Leaderless>] = &[
    Limit::new(
        "r",
        "w + r ≤ n",
        |it, _| it.has_disjoint_quorums(),
        &[
            (INTERSECTION, "design-partial-quorums-write"),
            (FRESH_READS, "design-partial-quorums-read"),
        ],
    ),
    Limit::new(
        "fallback",
        "a fallback replica counts toward a quorum",
        Leaderless::is_sloppy,
        &[(FRESH_READS, "design-sloppy-quorums-read")],
    ),
    Limit::new(
        "fallback",
        "replicas that are cut off count fallback replicas toward a quorum",
        |it, _| it.counts_fallbacks(),
        &[(INTERSECTION, "design-sloppy-quorums-write")],
    ),
    Limit::new(
        "",
        "an acknowledged write can be lost although no machine is",
        |it, faults| it.loses_writes(&faults.without_lost_machines()),
        &[(INTERSECTION, "older-copy-goes-unnoticed"), (FRESH_READS, "older-copy-goes-unnoticed")],
    ),
    Limit::new(
        "versions",
        "a write keeps an earlier value as a sibling, because its client has not seen that value",
        |it, _| it.keeps_siblings(),
        &[(FRESH_READS, "earlier-value-stays-as-a-sibling")],
    ),
    Limit::new(
        "w",
        "siblings are kept, so that a write asks no read quorum, and 2w ≤ n",
        |it, _| it.keeps_siblings() && 2 * it.write_quorum <= it.copies,
        &[(INTERSECTION, "two-halves-write-siblings")],
    ),
    Limit::new(
        "write-back",
        "a read returns a value that fewer than w replicas have",
        |it, _| !it.writes_back(),
        &[(LINEARIZABILITY, "new-then-old-of-three")],
    ),
    Limit::new(
        "",
        "a read can miss an acknowledged write",
        |it, faults| !it.guarantees(FRESH_READS, faults),
        &[(LINEARIZABILITY, "older-copy-goes-unnoticed")],
    ),
    Limit::new(
        "anti-entropy",
        "a message is lost, and no read repairs the replica that lacks it",
        |it, _| it.anti_entropy == AntiEntropy::Off && it.copies > 1,
        &[(CONVERGENCE, "replica-stays-behind")],
    ),
    Limit::new(
        "",
        "a machine is lost for good, so that the recovery of another replica's disk cannot end",
        |it, faults| faults.restored_disks > 0 && faults.lost_machines > 0 && it.replicas > 2,
        &[(CONVERGENCE, "recovery-waits-for-a-lost-replica")],
    ),
];

/// The settings that lose data, and that no checked design or preset has.
pub(super) const HAZARDS: &[Limit<Leaderless>] = &[Limit::new(
    "partial",
    "a write that was reported as failed lives on, and replaces a later one",
    |it, faults| it.partial == PartialWrite::Failed && faults.timeouts,
    &[(DURABILITY, "failed-write-replaces-a-later-one")],
)];

pub(super) const LIMITS: &[&[Limit<Leaderless>]] = &[LOSSES, OTHERS];

impl Leaderless {
    /// Whether an acknowledged write can be lost.
    pub(crate) fn loses_writes(&self, faults: &Faults) -> bool {
        HAZARDS.iter().chain(LOSSES).any(|it| (it.applies)(self, faults))
    }

    const fn has_disjoint_quorums(&self) -> bool {
        self.write_quorum + self.read_quorum <= self.copies
    }

    fn counts_fallbacks(&self) -> bool {
        matches!(self.fallback, Fallback::CountsForWrites | Fallback::CountsForReads)
            && self.copies < self.replicas
    }

    fn is_sloppy(&self, faults: &Faults) -> bool {
        self.counts_fallbacks() && faults.timeouts
    }

    fn spreads_siblings(&self) -> bool {
        self.keeps_siblings() && self.anti_entropy == AntiEntropy::Ranges
    }

    /// Whether w replicas have a value before any client sees it.
    fn writes_back(&self) -> bool {
        self.write_back == WriteBack::WriteQuorum || self.agreement != Agreement::Nothing
    }

    /// The fewest disks that have an acknowledged update, or a promise that it relies on. With
    /// r = 1, the coordinator also records the promise.
    pub(crate) fn fewest_copies(&self) -> u8 {
        match self.agreement {
            Agreement::Nothing => self.write_quorum,
            Agreement::Conditional | Agreement::Everything => {
                self.write_quorum.min(self.read_quorum.max(2))
            }
        }
    }
}
