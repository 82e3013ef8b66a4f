//! Defines the sorts (the types of objects) that the theorems use, and the axioms that order epochs
//! and entries.

use holdfast_prove::prelude::*;

sorts! {
    /// A replica.
    Replica,
    /// A set of replicas.
    Quorum,
    /// An epoch: Raft's term.
    Epoch,
    /// An entry of the log, with all that precedes it.
    Entry,
    /// A request of a client.
    Request,
    /// A read of a client.
    Read,
    /// A round of confirmations in an epoch.
    Round,
    /// A set of replicas that are members together.
    Members,
    /// A version of the registry.
    Version,
    /// The nonce of a recovery.
    Nonce,
}

fixed! {
    pub(crate) within(replica: Replica, quorum: Quorum),
    /// The first epoch is at most as late as the second.
    pub(crate) until(one: Epoch, other: Epoch),
    /// The first entry is in the prefix of the second, or is the same.
    pub(crate) precedes(one: Entry, other: Entry),
    /// The first entry's position is at most that of the second.
    pub(crate) no_longer(one: Entry, other: Entry),
    /// The entry carries no request: a new leader's first one.
    pub(crate) blank(entry: Entry),
    /// The first round is the second, or an earlier one.
    pub(crate) no_later(one: Round, other: Round),
}

/// `holds` is true of every replica in `quorum`.
pub(crate) fn all_of(quorum: Quorum, holds: impl Fn(Replica) -> Formula) -> Formula {
    forall(|n| implies(within(n, quorum), holds(n)))
}

/// The two sets have a replica in common.
pub(crate) fn meet(one: Quorum, other: Quorum) -> Formula {
    exists(|n| within(n, one) & within(n, other))
}

pub(crate) fn before(one: Epoch, other: Epoch) -> Formula {
    !until(other, one)
}

pub(crate) fn epoch(entry: Entry) -> Epoch {
    entry.map("epoch")
}

pub(crate) fn request(entry: Entry) -> Request {
    entry.map("request")
}

/// The empty log. It counts as an entry of the first epoch.
pub(crate) fn root() -> Entry {
    Entry::constant("root")
}

pub(crate) fn first_epoch() -> Epoch {
    Epoch::constant("first epoch")
}

pub(crate) fn first_leader() -> Replica {
    Replica::constant("first leader")
}

/// Whether one of two entries is in the other's prefix.
pub(crate) fn on_one_path(one: Entry, other: Entry) -> Formula {
    precedes(one, other) | precedes(other, one)
}

pub(crate) fn epochs_and_entries() -> Vec<Formula> {
    vec![
        total_order(until),
        forall(|t| until(first_epoch(), t)),
        // Prefixes: a tree whose root is the empty log.
        forall(|e| precedes(e, e)),
        forall(|(e, f, g)| implies(precedes(e, f) & precedes(f, g), precedes(e, g))),
        forall(|(e, f)| implies(precedes(e, f) & precedes(f, e), e.is(f))),
        forall(|(e, f, g)| implies(precedes(e, g) & precedes(f, g), on_one_path(e, f))),
        forall(|e| precedes(root(), e)),
        // Along a path, epochs do not decrease, and positions increase.
        forall(|(e, f)| implies(precedes(e, f), until(epoch(e), epoch(f)))),
        forall(|(e, f, g)| implies(no_longer(e, f) & no_longer(f, g), no_longer(e, g))),
        forall(|(e, f)| no_longer(e, f) | no_longer(f, e)),
        forall(|(e, f)| implies(precedes(e, f), no_longer(e, f))),
        forall(|(e, f)| implies(precedes(e, f) & no_longer(f, e), e.is(f))),
        epoch(root()).is(first_epoch()),
        blank(root()),
    ]
}
