//! The lock table of one replica: it grants locks on keys, and queues or refuses the transactions
//! that find a key locked.

use super::state::{Claim, Lock, Transaction};
use super::step::StepContext;
use crate::{Conflict, LockLife, Message};
use holdfast_contract::vocabulary::Key;

impl StepContext<'_> {
    /// Handles a coordinator's request to lock a key: grants the lock, queues the transaction, or
    /// refuses it.
    ///
    /// # Core rule 3.1: On message `Lock`
    /// 1. Raise `time` to the transaction's time, without persisting. If the transaction already
    ///    holds the lock, send `Granted` again and stop. If the transaction is already prepared
    ///    here, drop the message.
    /// 2. If the cell's `granted[coordinator]` is at least this transaction's time, answer
    ///    `Refused` and stop. The key was already granted to this transaction or to a younger one
    ///    of the same coordinator, and a delayed or duplicated `Lock` must not lock it again.
    /// 3. If no transaction holds the key, add this transaction to the key's queue in `waiting`,
    ///    and *pass the key on*.
    /// 4. If another transaction holds the key, add this transaction to the queue in `waiting` if
    ///    it is older than the holder, and answer `Refused` if it is younger. Because only older
    ///    transactions wait for younger ones, no deadlock can form (wait-die). Their claims say
    ///    which is older. A prepared holder's `since` counts as its `time`.
    ///
    /// # Other settings
    /// - `conflict wait`, `conflict die`: these settings replace wait-die when a lock is requested
    ///   or passed on (rules 3.1 and 3.2). With `conflict wait`, a transaction always waits for the
    ///   key's holder. With `conflict die`, it never waits, and is refused.
    /// - `lock-life N`: a lock expires N ticks after it was granted, and a new `Lock` then treats
    ///   the key as having no holder (step 3 of rule 3.1). An expired lock still belongs to its
    ///   transaction until the key is granted to another one.
    pub(crate) fn on_lock(&mut self, claim: Claim, key: Key) {
        let (transaction, durable) = (claim.transaction, &mut self.replica.durable);
        durable.time = durable.time.max(transaction.time);
        if let Some(lock) = self.replica.locks.get(&key)
            && lock.holder == transaction
        {
            // Send `Granted` again, in case the first one was lost. Even an expired lock belongs to
            // its holder until the key is granted to another transaction.
            let grant = lock.grant;
            return self.send(transaction.coordinator, Message::Granted { transaction, grant });
        }
        let is_over = self.was_granted(transaction, &key);
        match self.holder(&key) {
            // ignored: the transaction is prepared here, so its coordinator has already received
            // the grant.
            Some(holder) if holder.transaction == transaction => {}
            None | Some(_) if is_over => {
                self.send(transaction.coordinator, Message::Refused(transaction));
            }
            None => {
                // Join the queue instead of taking the lock directly: older transactions may be
                // waiting for a lock that has just expired.
                self.replica.waiting.entry(key.clone()).or_default().insert(claim);
                self.pass_on(&key);
            }
            Some(holder) if self.may_wait(claim, holder) => {
                self.replica.waiting.entry(key).or_default().insert(claim);
            }
            Some(_) => self.send(transaction.coordinator, Message::Refused(transaction)),
        }
    }

    /// The transaction that holds `key` at this replica, because it is prepared for the key or has
    /// an unexpired lock on it.
    fn holder(&self, key: &Key) -> Option<Claim> {
        if let Some(prepared) = self.replica.durable.prepared.get(key) {
            return Some(prepared.transaction.into());
        }
        let lock = self.replica.locks.get(key)?;
        let is_over = lock.until.is_some_and(|until| until <= self.now);
        (!is_over).then_some(Claim { since: lock.since, transaction: lock.holder })
    }

    /// Whether this replica has already granted `key` to `transaction`, or to a younger transaction
    /// of the same coordinator. If so, `transaction` must be refused, so that a delayed or
    /// duplicated `Lock` cannot lock the key again.
    fn was_granted(&self, transaction: Transaction, key: &Key) -> bool {
        let cell = self.replica.durable.cell(key);
        let youngest = cell.granted.get(&transaction.coordinator);
        youngest.is_some_and(|youngest| *youngest >= transaction.time)
    }

    fn may_wait(&self, claim: Claim, holder: Claim) -> bool {
        match self.policy.conflict {
            Conflict::Wait => true,
            Conflict::WaitDie => claim < holder,
            Conflict::Die => false,
        }
    }

    fn grant(&mut self, Claim { since, transaction }: Claim, key: &Key) {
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
        self.replica.locks.insert(key.clone(), Lock { holder: transaction, since, grant, until });
        self.send(transaction.coordinator, Message::Granted { transaction, grant });
    }

    /// Grants a free key to the oldest transaction that waits for it. Each other waiting
    /// transaction keeps waiting if the conflict rule lets it wait for the new holder, and is
    /// refused otherwise.
    ///
    /// # Core rule 3.2: *Pass a key on*
    /// 1. Remove the oldest transaction from the key's queue in `waiting`, and stop if there is
    ///    none. In the key's cell, set `grants := grants + 1`, and set `granted[coordinator]` to
    ///    the transaction's time. Persist.
    /// 2. Record the transaction's lock in `locks`, and send its coordinator `Granted`, both with
    ///    the grant number `grants`. All other transactions in the queue are younger than the new
    ///    holder, so wait-die does not let them wait for it. Remove them from `waiting`, and send
    ///    `Refused` to their coordinators.
    pub(crate) fn pass_on(&mut self, key: &Key) {
        let Some(mut waiting) = self.replica.waiting.remove(key) else { return };
        let Some(next) = waiting.pop_first() else { return };
        self.grant(next, key);
        for other in std::mem::take(&mut waiting) {
            if self.may_wait(other, next) {
                waiting.insert(other);
            } else {
                self.send(other.transaction.coordinator, Message::Refused(other.transaction));
            }
        }
        if !waiting.is_empty() {
            self.replica.waiting.insert(key.clone(), waiting);
        }
    }

    /// Removes `transaction` from the queue for `key`. If the transaction holds the lock, unlocks
    /// the key and grants it to the next waiting transaction.
    pub(crate) fn release_lock(&mut self, transaction: Transaction, key: &Key) {
        self.stop_waiting(transaction, key);
        if self.replica.locks.get(key).is_some_and(|lock| lock.holder == transaction) {
            self.replica.locks.remove(key);
            self.pass_on(key);
        }
    }

    fn stop_waiting(&mut self, transaction: Transaction, key: &Key) {
        if let Some(waiting) = self.replica.waiting.get_mut(key) {
            waiting.retain(|claim| claim.transaction != transaction);
            if waiting.is_empty() {
                self.replica.waiting.remove(key);
            }
        }
    }
}
