//! Defines the sorts (the types of objects) that the theorems use, and the axioms that order epochs and entries.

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
    /// The nonce of a return from doubt.
    Nonce,
}

fixed! {
    pub(super) within(replica: Replica, quorum: Quorum),
    /// The first epoch is at most as late as the second.
    pub(super) until(one: Epoch, other: Epoch),
    /// The first entry is in the prefix of the second, or is the same.
    pub(super) precedes(one: Entry, other: Entry),
    /// The first entry's position is at most that of the second.
    pub(super) no_longer(one: Entry, other: Entry),
    /// The entry carries no request: a new leader's first one.
    pub(super) blank(entry: Entry),
    /// The first round is the second, or an earlier one.
    pub(super) no_later(one: Round, other: Round),
}

/// `holds` is true of every replica in `quorum`.
pub(super) fn all_of(quorum: Quorum, holds: impl Fn(Replica) -> Formula) -> Formula {
    forall(|n| implies(within(n, quorum), holds(n)))
}

/// The two sets have a replica in common.
pub(super) fn meet(one: Quorum, other: Quorum) -> Formula {
    exists(|n| within(n, one) & within(n, other))
}

pub(super) fn before(one: Epoch, other: Epoch) -> Formula {
    !until(other, one)
}

pub(super) fn epoch(entry: Entry) -> Epoch {
    entry.map("epoch")
}

pub(super) fn request(entry: Entry) -> Request {
    entry.map("request")
}

/// The empty log. It counts as an entry of the first epoch.
pub(super) fn root() -> Entry {
    Entry::constant("root")
}

pub(super) fn first_epoch() -> Epoch {
    Epoch::constant("first epoch")
}

pub(super) fn first_leader() -> Replica {
    Replica::constant("first leader")
}

/// Whether one of two entries is in the other's prefix.
pub(super) fn on_one_path(one: Entry, other: Entry) -> Formula {
    precedes(one, other) | precedes(other, one)
}

pub(super) fn epochs_and_entries() -> Vec<Formula> {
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
