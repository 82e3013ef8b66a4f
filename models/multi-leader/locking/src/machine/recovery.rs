//! Handles lost messages and crashed replicas. A replica resends unanswered messages, asks
//! coordinators for their decisions, and releases the locks of a coordinator that seems to be down.
//! Recovery from a disk that has lost data is in `lost_disk.rs`.

use super::state::{Replica, Transaction};
use super::step::StepContext;
use crate::{Message, Safeguard, Timer};
use holdfast_contract::vocabulary::{Key, ReplicaId, ReplicaSet};

impl StepContext<'_> {
    /// Resends every message that has not been answered, because the message or its answer may have
    /// been lost.
    ///
    /// # Core rule 3.5: On timer `Repeat`
    /// 1. Arm the timer again.
    /// 2. For each pending transaction that has a `change`, resend `Prepare` to the replicas that
    ///    have not answered `Prepared`. For each one that is still collecting locks, resend `Lock`:
    ///    only to this replica until it has granted the lock, and after that to the replicas that
    ///    have not granted it.
    /// 3. For each transaction in `decided`, resend `Decided` to the replicas that are not in
    ///    `heard` for it.
    /// 4. Send `Inquire` to the coordinator of each transaction in `prepared`, then in `locks`, and
    ///    then in `waiting`. An abort is announced only once, so this is how a participant learns
    ///    of an abort that it has missed.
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

    /// The transactions that are prepared at this replica, hold a lock here, or wait for one, each
    /// with its key.
    fn involved(&self) -> Vec<(Transaction, Key)> {
        let Replica { durable, locks, waiting, .. } = &*self.replica;
        let prepared = durable.prepared.iter();
        let prepared = prepared.map(|(key, prepared)| (prepared.transaction, key.clone()));
        let locked = locks.iter().map(|(key, lock)| (lock.holder, key.clone()));
        let waiting = waiting
            .iter()
            .flat_map(|(key, claims)| claims.iter().map(|claim| (claim.transaction, key.clone())));
        prepared.chain(locked).chain(waiting).collect()
    }

    /// Sends a participant the decision about a transaction.
    ///
    /// A transaction that is neither pending nor recorded as committed was either aborted, or has
    /// been applied by all replicas. Answering "abort" is safe in both cases, because a replica
    /// that has applied the transaction has nothing left to abort.
    ///
    /// # Core rule 2.7: On message `Inquire`, unless the transaction is pending
    /// 1. Answer `Decided`, with `commit = true` if the transaction is in `decided`, and with
    ///    `commit = false` otherwise.
    pub(crate) fn on_inquire(&mut self, from: ReplicaId, transaction: Transaction, key: Key) {
        if self.replica.pending.contains_key(&transaction) {
            // ignored: the transaction is not decided yet, and the participant will ask again.
            return;
        }
        let commit = self.replica.durable.decided.get(&transaction).is_some();
        self.send(from, Message::Decided { transaction, key, commit });
    }

    /// Records that a replica has applied a committed transaction. Once all replicas have applied
    /// it, the commit record is no longer needed and is deleted.
    ///
    /// # Core rule 2.6: On message `Applied`, for a transaction in `decided`
    /// 1. Record in `heard` that the sender has applied the transaction. Once all replicas have
    ///    applied it, remove the transaction from `decided` and from `heard`, and persist.
    pub(crate) fn on_applied(&mut self, from: ReplicaId, transaction: Transaction) {
        if self.replica.durable.decided.get(&transaction).is_none() {
            // ignored: all replicas have already applied the transaction, and its commit record is
            // deleted.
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

    /// Releases the locks of a coordinator that has sent nothing for too long, and may be down.
    ///
    /// The coordinator's prepared transactions keep their keys. The coordinator may have committed
    /// them, and other replicas may already have applied them.
    ///
    /// # Core rule 3.6: On timer `Silence`
    /// 1. Arm the timer again. The replica that the timer names may be down, so *release* each
    ///    transaction that it coordinates and that is not prepared here. First release those in
    ///    `locks`, and then those that were in `waiting` when the timer fired. A prepared
    ///    transaction keeps its key, because it may have committed.
    pub(crate) fn on_silence(&mut self, silent: ReplicaId) {
        self.effects.arm.push(Timer::Silence(silent));
        for (transaction, key) in self.involved() {
            if transaction.coordinator != silent {
                continue;
            }
            if !self.replica.durable.is_prepared(transaction, &key) {
                self.release_lock(transaction, &key);
            } else if !self.policy.has(Safeguard::PreparedWait) {
                self.replica.durable.prepared.remove(&key);
                self.persist();
                self.pass_on(&key);
            }
        }
    }
}
