//! Locks of one replica, and the transactions that wait for them.

use super::state::{Lock, Transaction};
use super::step::Turn;
use crate::{Conflict, LockLife, Message};
use holdfast_contract::vocabulary::Key;

impl Turn<'_> {
    /// Handles a coordinator's request for a lock.
    ///
    /// # Rule 3.1: On message `Lock`
    /// 1. Raise `time` to the transaction's, without persisting. If the transaction holds the lock, repeat `Granted`;
    ///    if it is prepared, drop the message. Stop in both cases.
    /// 2. Answer `Refused` if the key was granted to it or to a younger transaction of its coordinator, and stop.
    /// 3. If the key is neither locked nor prepared, add the transaction to `waiting`, and *pass the key on*.
    /// 4. Otherwise add it to `waiting` if it is older than the transaction that has locked or prepared the key, and
    ///    answer `Refused` if not.
    ///
    /// On the first page.
    ///
    /// # Other settings
    /// - `conflict wait`, `conflict die`: in 3.1 and 3.2 a transaction always waits, or never.
    /// - `lock-life N`: N ticks after its grant, a lock counts as absent in step 3. It is its holder's until another
    ///   transaction takes it.
    pub(crate) fn on_lock(&mut self, transaction: Transaction, key: Key) {
        let durable = &mut self.replica.durable;
        durable.time = durable.time.max(transaction.time);
        if let Some(lock) = self.replica.locks.get(&key)
            && lock.holder == transaction
        {
            // The grant may have been lost. An expired lock is still its holder's until another transaction takes it.
            let grant = lock.grant;
            return self.send(transaction.coordinator, Message::Granted { transaction, grant });
        }
        let is_over = self.was_granted(transaction, &key);
        match self.holder(&key) {
            // ignored: a prepared transaction has received its grant.
            Some(holder) if holder == transaction => {}
            None | Some(_) if is_over => {
                self.send(transaction.coordinator, Message::Refused(transaction));
            }
            None => {
                // Others may have waited for a lock that has expired by now.
                self.replica.waiting.entry(key.clone()).or_default().insert(transaction);
                self.pass_on(&key);
            }
            Some(holder) if self.may_wait(transaction, holder) => {
                self.replica.waiting.entry(key).or_default().insert(transaction);
            }
            Some(_) => self.send(transaction.coordinator, Message::Refused(transaction)),
        }
    }

    /// The transaction that holds `key` here, prepared or by a lock that has not expired.
    fn holder(&self, key: &Key) -> Option<Transaction> {
        if let Some(prepared) = self.replica.durable.prepared.get(key) {
            return Some(prepared.transaction);
        }
        let lock = self.replica.locks.get(key)?;
        let is_over = lock.until.is_some_and(|until| until <= self.now);
        (!is_over).then_some(lock.holder)
    }

    /// Whether `key` was granted to `transaction` or to a younger one of its coordinator: it is not
    /// granted again.
    fn was_granted(&self, transaction: Transaction, key: &Key) -> bool {
        let cell = self.replica.durable.cell(key);
        let youngest = cell.granted.get(&transaction.coordinator);
        youngest.is_some_and(|youngest| *youngest >= transaction.time)
    }

    fn may_wait(&self, transaction: Transaction, holder: Transaction) -> bool {
        match self.policy.conflict {
            Conflict::Wait => true,
            Conflict::WaitDie => transaction < holder,
            Conflict::Die => false,
        }
    }

    fn grant(&mut self, transaction: Transaction, key: &Key) {
        let mut cell = self.replica.durable.cell(key);
        cell.grants = cell.grants.saturating_add(1);
        let grant = cell.grants;
        cell.granted.insert(transaction.coordinator, transaction.time);
        self.replica.durable.cells.insert(key.clone(), cell);
        self.persist();
        let until = match self.policy.life {
            LockLife::UntilReleased => None,
            LockLife::Ticks(ticks) => Some(self.now.plus(ticks)),
        };
        self.replica.locks.insert(key.clone(), Lock { holder: transaction, grant, until });
        self.send(transaction.coordinator, Message::Granted { transaction, grant });
    }

    /// Grants a free key to the oldest transaction that waits for it. The others wait for that one, if
    /// they may.
    ///
    /// # Rule 3.2: *Pass a key on*
    /// 1. Take the oldest waiting transaction, and stop if there is none. Add 1 to the cell's `grants`, record the
    ///    transaction's time under its coordinator in `granted`, and persist.
    /// 2. Lock the key for it, and send `Granted` with `grants`. All other waiting transactions are younger: remove
    ///    them from `waiting`, and send them `Refused`.
    ///
    /// On the first page.
    pub(crate) fn pass_on(&mut self, key: &Key) {
        let Some(mut waiting) = self.replica.waiting.remove(key) else { return };
        let Some(next) = waiting.pop_first() else { return };
        self.grant(next, key);
        for other in std::mem::take(&mut waiting) {
            if self.may_wait(other, next) {
                waiting.insert(other);
            } else {
                self.send(other.coordinator, Message::Refused(other));
            }
        }
        if !waiting.is_empty() {
            self.replica.waiting.insert(key.clone(), waiting);
        }
    }

    /// Releases `key`: `transaction` no longer wants it, whether it holds the lock or waits for it.
    pub(crate) fn let_go(&mut self, transaction: Transaction, key: &Key) {
        self.stop_waiting(transaction, key);
        if self.replica.locks.get(key).is_some_and(|lock| lock.holder == transaction) {
            self.replica.locks.remove(key);
            self.pass_on(key);
        }
    }

    fn stop_waiting(&mut self, transaction: Transaction, key: &Key) {
        if let Some(waiting) = self.replica.waiting.get_mut(key) {
            waiting.remove(&transaction);
            if waiting.is_empty() {
                self.replica.waiting.remove(key);
            }
        }
    }
}
