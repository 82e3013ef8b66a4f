//! Caches the fault-free periods that the three invariants run. Most states of a search differ only
//! in what a fault-free period discards or soon overwrites, so the same runs recur again and again.
//!
//! A key has everything that its run reads. The scenario is the same for a whole cache. The
//! clients' history is part of a key only if the run has read it, which the run's view observes.

use std::hash::Hash;
use std::sync::{Mutex, MutexGuard, PoisonError};

use hashbrown::HashMap;
use rustc_hash::FxBuildHasher;

use super::pause::{Pause, Paused, Pauses, Reads, Start};
use crate::{Client, Cluster, Environment, Room, Shared};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::{Key, Operation, ReplicaId};
use holdfast_reference::consistency::History;

/// The number of entries after which a table starts anew. Each takes less than a kilobyte.
const MOST_ENTRIES: usize = 1 << 17;

/// A paused state, which is hashed only once.
type At<P> = Shared<Paused<P>>;

/// The results of the fault-free periods of one scenario.
pub(crate) struct Cache<P: Protocol> {
    environment: Environment,
    clients: &'static [Client],
    pub(super) room: Room,
    /// The states in which the replicas of one side settle, by the state in which they begin.
    pub(super) starts: Table<Start<P>, Pauses<P>>,
    /// The same for all sides.
    pub(super) sides: Table<Start<P>, Pauses<P>>,
    /// The state in which replicas settle, by a later state and the number of rounds that are left.
    pub(super) rounds: Table<(Paused<P>, usize), Pause<P>>,
    /// The state after a request at a replica.
    pub(super) requests: Table<(At<P>, Operation, ReplicaId), Pause<P>>,
    pub(super) reads: Table<(At<P>, Key), Reads<P>>,
    /// An acknowledged update of a key that no disk holds.
    pub(super) hidden: Table<(At<P>, Key), Option<Operation>>,
    /// How the copies differ.
    pub(super) differences: Table<At<P>, Option<String>>,
}

impl<P: Protocol> Cache<P> {
    pub(crate) fn of(cluster: &Cluster<P>, room: Room) -> Self {
        Self {
            environment: cluster.environment,
            clients: cluster.clients,
            room,
            starts: Table::default(),
            sides: Table::default(),
            rounds: Table::default(),
            requests: Table::default(),
            reads: Table::default(),
            hidden: Table::default(),
            differences: Table::default(),
        }
    }

    /// Whether `cluster` still has the faults and clients for which this cache was made.
    pub(super) fn is_for(&self, cluster: &Cluster<P>) -> bool {
        self.environment == cluster.environment && std::ptr::eq(self.clients, cluster.clients)
    }
}

/// A question, with the clients' history if its answer depends on that.
pub(super) type Question<Q> = (Q, Option<Shared<History>>);

/// Answers by their questions. The table is only looked up, so its order has no effect.
pub(super) struct Table<Q, A>(Mutex<HashMap<Question<Q>, A, FxBuildHasher>>);

impl<Q, A> Default for Table<Q, A> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<Q: Eq + Hash, A: Clone> Table<Q, A> {
    pub(super) fn get(&self, question: &Question<Q>) -> Option<A> {
        self.entries().get(question).cloned()
    }

    pub(super) fn insert(&self, question: Question<Q>, answer: A, room: &Room) {
        let mut entries = self.entries();
        if room.is_used_up(entries.len(), MOST_ENTRIES) {
            *entries = HashMap::default();
        }
        entries.insert(question, answer);
    }

    fn entries(&self) -> MutexGuard<'_, HashMap<Question<Q>, A, FxBuildHasher>> {
        // Handlers run outside the lock.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
