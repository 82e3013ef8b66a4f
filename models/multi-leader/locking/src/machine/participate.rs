//! Participants of two-phase commit: preparing, and applying the decision.

use super::state::{Cell, Change, Prepared, Transaction};
use super::step::Turn;
use crate::{Message, Safeguard};
use holdfast_contract::vocabulary::Key;

impl Turn<'_> {
    /// Handles a coordinator's request to prepare.
    ///
    /// # Rule 3.3: On message `Prepare`
    /// 1. If the key is prepared, answer `Prepared` for the same transaction, and `Refused` for another. Stop.
    /// 2. Answer `Refused` unless the transaction holds the lock by `m.grant`. Otherwise replace the lock by an entry
    ///    in `prepared`, persist, and answer `Prepared`.
    ///
    /// On the first page.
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
        // From now on the prepared transaction holds the key, instead of the lock.
        self.replica.locks.remove(&key);
        self.replica.durable.prepared.insert(key, Prepared { transaction, change });
        self.persist();
        self.send(transaction.coordinator, Message::Prepared(transaction));
    }

    /// Handles the coordinator's decision.
    ///
    /// # Rule 3.4: On message `Decided`
    /// 1. If the transaction is prepared: with `m.commit`, write its value, and record its request and outcome in
    ///    `answered`, unless that request or a later one is there. Drop it from `prepared`, persist, and *pass the key
    ///    on*.
    /// 2. Otherwise *release* it: remove it from `waiting`, and if it holds the lock, unlock the key and *pass it on*.
    /// 3. With `m.commit`, answer `Applied`.
    ///
    /// On the first page.
    pub(crate) fn on_decided(&mut self, transaction: Transaction, key: &Key, commit: bool) {
        let durable = &mut self.replica.durable;
        let is_prepared = durable.is_prepared(transaction, key);
        match is_prepared.then(|| durable.prepared.take(key)).flatten() {
            Some(Prepared { change, .. }) => {
                if commit {
                    let Change { value, author, outcome } = change;
                    let cell = Cell { value, ..durable.cell(key) };
                    durable.cells.insert(key.clone(), cell);
                    durable.note(author, outcome);
                }
                self.persist();
                self.pass_on(key);
            }
            None => self.let_go(transaction, key),
        }
        if commit {
            self.send(transaction.coordinator, Message::Applied(transaction));
        }
    }
}
