//! The participant's side of two-phase commit: it prepares a change, and later applies the
//! coordinator's decision.

use super::state::{Change, Prepared, Transaction};
use super::step::StepContext;
use crate::{Message, Safeguard};
use holdfast_contract::vocabulary::Key;

impl StepContext<'_> {
    /// Handles a coordinator's request to prepare: saves the change on disk, and votes to commit.
    ///
    /// # Core rule 3.3: On message `Prepare`
    /// 1. If a transaction is already prepared for the key, answer `Prepared` if it is this
    ///    transaction, and `Refused` if it is another one. Stop in both cases.
    /// 2. Answer `Refused` unless the transaction holds the key's lock with the grant number
    ///    `m.grant`. The lock may have been lost in a crash or released after a timeout, and the
    ///    key may have changed since. If the transaction does hold that lock, remove the lock from
    ///    `locks`, add the transaction and its change to `prepared`, persist, and answer
    ///    `Prepared`.
    pub(crate) fn on_prepare(
        &mut self,
        transaction: Transaction,
        key: Key,
        grant: u64,
        change: Change,
    ) {
        if self.replica.durable.prepared.get(&key).is_some() {
            let answer = if self.replica.durable.is_prepared(transaction, &key) {
                Message::Prepared(transaction)
            } else {
                Message::Refused(transaction)
            };
            return self.send(transaction.coordinator, answer);
        }
        let lock = self.replica.locks.get(&key);
        let holds = lock.is_some_and(|lock| lock.holder == transaction && lock.grant == grant);
        if !holds && self.policy.has(Safeguard::TokensCompared) {
            return self.send(transaction.coordinator, Message::Refused(transaction));
        }
        // The entry in `prepared` replaces the lock. Unlike a lock, it survives a crash and never
        // expires.
        self.replica.locks.remove(&key);
        self.replica.durable.prepared.insert(key, Prepared { transaction, change });
        self.persist();
        self.send(transaction.coordinator, Message::Prepared(transaction));
    }

    /// Handles the coordinator's decision: applies or discards the prepared change, and frees the
    /// key.
    ///
    /// # Core rule 3.4: On message `Decided`
    /// 1. If the transaction is in `prepared`, finish it. If `m.commit` is true, write the change's
    ///    value to the key, and record the request and its outcome in `answered`, unless that
    ///    request or a later one of the client is already there. Whether the transaction commits or
    ///    not, remove it from `prepared`, persist, and *pass the key on*.
    /// 2. If the transaction is not in `prepared`, *release* it, which means: remove it from
    ///    `waiting`, and if it holds the key's lock, remove that lock and *pass the key on*.
    /// 3. If `m.commit` is true, answer `Applied`.
    pub(crate) fn on_decided(&mut self, transaction: Transaction, key: &Key, commit: bool) {
        let durable = &mut self.replica.durable;
        let is_prepared = durable.is_prepared(transaction, key);
        match is_prepared.then(|| durable.prepared.take(key)).flatten() {
            Some(Prepared { change, .. }) => {
                if commit {
                    durable.apply(key, change);
                }
                self.persist();
                self.pass_on(key);
            }
            None => self.release_lock(transaction, key),
        }
        if commit {
            self.send(transaction.coordinator, Message::Applied(transaction));
        }
    }
}
