//! Recovery: repetition of lost messages, questions about open transactions, and suspicion.

use super::state::{Replica, Transaction};
use super::step::Turn;
use crate::{Message, Safeguard, Timer};
use holdfast_contract::vocabulary::{Key, ReplicaId, ReplicaSet};

impl Turn<'_> {
    /// # Rule 3.5: On timer `Repeat`
    /// 1. Arm the timer.
    /// 2. For each pending transaction, repeat `Prepare` to the replicas that are not prepared. If it has no change
    ///    yet, repeat `Lock` instead: to itself alone until it has its own grant, then to the replicas that have not
    ///    granted.
    /// 3. For each transaction in `decided`, repeat `Decided` to the replicas that are not in its `heard`.
    /// 4. Send `Inquire` to the coordinator of each transaction in `prepared`, then in `locks`, then in `waiting`.
    ///
    /// On the first page.
    pub(crate) fn on_repeat(&mut self) {
        let pending: Vec<_> = self.replica.pending.clone().into_iter().collect();
        for (transaction, pending) in pending {
            if pending.change.is_some() {
                self.send_prepare(transaction);
            } else {
                self.send_lock(transaction);
            }
        }
        let decided: Vec<_> =
            self.replica.durable.decided.iter().map(|(of, key)| (*of, key.clone())).collect();
        for (transaction, key) in decided {
            let heard = self.heard(transaction);
            for replica in self.policy.ids().filter(|id| !heard.contains(*id)) {
                let key = key.clone();
                self.send(replica, Message::Decided { transaction, key, commit: true });
            }
        }
        for (transaction, key) in self.involved() {
            self.send(transaction.coordinator, Message::Inquire(transaction, key));
        }
        self.effects.arm.push(Timer::Repeat);
    }

    /// The transactions that hold a key here or wait for one.
    fn involved(&self) -> Vec<(Transaction, Key)> {
        let Replica { durable, locks, waiting, .. } = &*self.replica;
        let prepared = durable.prepared.iter();
        let prepared = prepared.map(|(key, prepared)| (prepared.transaction, key.clone()));
        let locked = locks.iter().map(|(key, lock)| (lock.holder, key.clone()));
        let waiting = waiting.iter().flat_map(|(key, transactions)| {
            transactions.iter().map(|transaction| (*transaction, key.clone()))
        });
        prepared.chain(locked).chain(waiting).collect()
    }

    /// Handles the question about a decision. If the transaction is neither pending nor recorded as
    /// committed, it was aborted, or all replicas have applied it.
    ///
    /// # Rule 2.7: On message `Inquire`, unless the transaction is pending
    /// 1. Answer `Decided`, with `commit` exactly if it is in `decided`.
    ///
    /// On the first page.
    pub(crate) fn on_inquire(&mut self, from: ReplicaId, transaction: Transaction, key: Key) {
        if self.replica.pending.contains_key(&transaction) {
            // ignored: it is not decided.
            return;
        }
        let commit = self.replica.durable.decided.get(&transaction).is_some();
        self.send(from, Message::Decided { transaction, key, commit });
    }

    /// Handles a replica's confirmation that it has applied the decision: once all have, the decision is
    /// dropped.
    ///
    /// # Rule 2.6: On message `Applied`, for a transaction in `decided`
    /// 1. Count the sender in `heard`. Once all have applied it, drop it, and persist.
    ///
    /// On the first page.
    pub(crate) fn on_applied(&mut self, from: ReplicaId, transaction: Transaction) {
        if self.replica.durable.decided.get(&transaction).is_none() {
            // ignored: all have.
            return;
        }
        let heard = self.heard(transaction).with(from);
        if heard == ReplicaSet::first(self.policy.replicas) {
            self.replica.heard.remove(&transaction);
            self.replica.durable.decided.remove(&transaction);
            self.persist();
        } else {
            self.replica.heard.insert(transaction, heard);
        }
    }

    fn heard(&self, transaction: Transaction) -> ReplicaSet {
        self.replica.heard.get(&transaction).copied().unwrap_or_default()
    }

    /// Silence timeout of a replica: its locks here are released, unless this replica is prepared. A
    /// prepared replica does not know whether the others have applied the change.
    ///
    /// # Rule 3.6: On timer `Silence`
    /// 1. Arm the timer. *Release* each transaction of the silent coordinator that is not prepared: first those in
    ///    `locks`, then those that were in `waiting`.
    ///
    /// On the first page.
    pub(crate) fn on_silence(&mut self, silent: ReplicaId) {
        self.effects.arm.push(Timer::Silence(silent));
        for (transaction, key) in self.involved() {
            if transaction.coordinator != silent {
                continue;
            }
            if !self.replica.durable.is_prepared(transaction, &key) {
                self.let_go(transaction, &key);
            } else if !self.policy.has(Safeguard::PreparedWait) {
                self.replica.durable.prepared.remove(&key);
                self.persist();
                self.pass_on(&key);
            }
        }
    }
}
