//! Coordination of an update: lock the key at all replicas, prepare them, decide, and send the decision.

use super::state::{Change, Pending, Transaction};
use super::step::Turn;
use crate::{Message, Safeguard};
use holdfast_contract::vocabulary::{
    Author, ClientId, Key, Operation, Outcome, Refusal, ReplicaId, ReplicaSet, Request, RequestId,
    Value, added,
};

impl Turn<'_> {
    /// Handles a client's update, as its coordinator.
    ///
    /// # Rule 2.1: On request to update
    /// 1. Drop a request that is older than the client's entry in `answered`. If it is the request of that entry,
    ///    repeat the outcome. Drop it if it or a later one of its client is in `pending`.
    /// 2. *Abort* the client's earlier transactions, without an answer.
    /// 3. Add 1 to `time`, and persist. Add the transaction (`time`, this replica) to `pending`, and send `Lock` to
    ///    this replica alone.
    ///
    /// On the first page.
    pub(crate) fn on_update(&mut self, client: ClientId, request: Request) {
        if let Some(outcome) = self.known_outcome(client, request.id) {
            if let Some(outcome) = outcome {
                self.reply(client, request.id, outcome);
            }
            // ignored otherwise: the client has gone on since, so it has its answer.
            return;
        }
        let is_pending =
            |pending: &Pending| pending.client == client && pending.request.id >= request.id;
        if self.replica.pending.values().any(is_pending) {
            // ignored: it is under way.
            return;
        }
        if request.operation.register().is_none() {
            let (_, refused) = resulting(&request.operation, None);
            return self.reply(client, request.id, refused);
        }
        self.give_up(client);
        let durable = &mut self.replica.durable;
        durable.time = durable.time.saturating_add(1);
        let transaction = Transaction { time: durable.time, coordinator: self.me };
        // No two transactions may have the same name, not even after a crash.
        self.persist();
        let pending = Pending {
            client,
            request,
            granted: Default::default(),
            change: None,
            prepared: ReplicaSet::EMPTY,
        };
        self.replica.pending.insert(transaction, pending);
        self.send_lock(transaction);
    }

    /// Asks the replicas that have not locked the key, this one first. So the others see one transaction
    /// of this coordinator at a time for a key, and refuse none because they have granted a younger one.
    pub(crate) fn send_lock(&mut self, transaction: Transaction) {
        let Some(pending) = self.replica.pending.get(&transaction) else { return };
        let Some(key) = pending.request.operation.key().cloned() else { return };
        let granted = &pending.granted;
        let asked: Vec<_> = if granted.contains_key(&self.me) {
            self.policy.others(self.me).filter(|id| !granted.contains_key(id)).collect()
        } else {
            vec![self.me]
        };
        for replica in asked {
            self.send(replica, Message::Lock(transaction, key.clone()));
        }
    }

    /// Gives up a client's earlier requests, which it no longer waits for: those that are not decided are
    /// aborted.
    fn give_up(&mut self, client: ClientId) {
        let of_client = self.replica.pending.iter().filter(|(_, pending)| pending.client == client);
        let given_up: Vec<_> = of_client.map(|(transaction, _)| *transaction).collect();
        for transaction in given_up {
            self.abandon(transaction, None);
        }
    }

    /// The result of a request that was applied before: `None` if it was not; else the reply, if its
    /// client still waits.
    fn known_outcome(&self, client: ClientId, request: RequestId) -> Option<Option<Outcome>> {
        let last = self.replica.durable.answered.get(&client)?;
        if last.request < request || !self.policy.has(Safeguard::RequestsRecognised) {
            return None;
        }
        Some((last.request == request).then(|| last.outcome.clone()))
    }

    /// Handles a replica's lock.
    ///
    /// # Rule 2.2: On message `Granted`, for a pending transaction without a change
    /// 1. Keep the sender's highest grant. Stop unless all replicas have granted; if the grant is its own, first send
    ///    `Lock` to those that have not.
    /// 2. If `answered` has the request by now, *abort* with that outcome, and if it has a later one, without an
    ///    answer. Otherwise *abort* with `Locked` if the own lock is gone. Stop after an abort.
    /// 3. Execute the operation on the own value. The change has the outcome and the key's value afterwards, which is
    ///    the old one if the operation writes nothing. Send each replica `Prepare`, with its grant.
    ///
    /// On the first page.
    pub(crate) fn on_granted(&mut self, from: ReplicaId, transaction: Transaction, grant: u64) {
        let Some(pending) = self.replica.pending.get_mut(&transaction) else { return };
        if pending.change.is_some() {
            // ignored: all replicas have granted it, and this is a duplicate.
            return;
        }
        let known = pending.granted.entry(from).or_default();
        *known = (*known).max(grant);
        if pending.granted.len() == usize::from(self.policy.replicas) {
            self.prepare(transaction);
        } else if from == self.me {
            self.send_lock(transaction);
        }
    }

    /// Prepares the update. The key is locked at all replicas, so the local value is the latest one.
    fn prepare(&mut self, transaction: Transaction) {
        let Some(Pending { client, request, .. }) = self.replica.pending.get(&transaction).cloned()
        else {
            return;
        };
        if let Some(outcome) = self.known_outcome(client, request.id) {
            // Another replica has coordinated it in the meantime.
            return self.abandon(transaction, outcome);
        }
        let Some(key) = request.operation.key() else { return };
        let is_taken = self.replica.locks.get(key).is_none_or(|lock| lock.holder != transaction);
        if is_taken && self.policy.has(Safeguard::OwnLockChecked) {
            // Before the others are prepared: if this disk forgets the abort, their votes commit the transaction.
            return self.on_refused(transaction);
        }
        let cell = self.replica.durable.cell(key);
        let (value, outcome) = resulting(&request.operation, cell.value);
        let author = Author { client, request: request.id };
        let change = Change { value, author, outcome };
        if let Some(pending) = self.replica.pending.get_mut(&transaction) {
            pending.change = Some(change);
        }
        self.send_prepare(transaction);
    }

    /// Sends the change to the replicas that are not prepared.
    pub(crate) fn send_prepare(&mut self, transaction: Transaction) {
        let Some(pending) = self.replica.pending.get(&transaction).cloned() else { return };
        let (Some(change), Some(key)) = (pending.change, pending.request.operation.key()) else {
            return;
        };
        for (replica, grant) in pending.granted {
            if !pending.prepared.contains(replica) {
                let (key, change) = (key.clone(), change.clone());
                self.send(replica, Message::Prepare { transaction, key, grant, change });
            }
        }
    }

    /// Handles a replica's vote to commit: once all are prepared, the transaction is committed.
    ///
    /// # Rule 2.3: On message `Prepared`, for a pending transaction
    /// 1. Count the sender. Once all are prepared, move the transaction to `decided`, persist, answer the client, and
    ///    send all `Decided` with `commit`.
    ///
    /// On the first page.
    pub(crate) fn on_prepared(&mut self, from: ReplicaId, transaction: Transaction) {
        let Some(pending) = self.replica.pending.get_mut(&transaction) else { return };
        pending.prepared = pending.prepared.with(from);
        if pending.prepared != ReplicaSet::first(self.policy.replicas) {
            return;
        }
        let Some(Pending { client, request, change, .. }) =
            self.replica.pending.remove(&transaction)
        else {
            return;
        };
        let (Some(key), Some(change)) = (request.operation.key(), change) else { return };
        self.replica.durable.decided.insert(transaction, key.clone());
        self.persist();
        self.reply(client, request.id, change.outcome);
        self.send_to_all(&Message::Decided { transaction, key: key.clone(), commit: true });
    }

    /// Handles the refusal of a replica to lock the key, or to prepare.
    ///
    /// # Rule 2.4: On message `Refused`, for a pending transaction
    /// 1. *Abort* with `Locked`.
    ///
    /// On the first page.
    pub(crate) fn on_refused(&mut self, transaction: Transaction) {
        self.abandon(transaction, Some(Outcome::Refused(Refusal::Locked)));
    }

    /// Aborts a transaction. This needs no disk: a transaction without a record of its commit was aborted
    /// (presumed abort).
    ///
    /// # Rule 2.5: *Abort*
    /// 1. Drop the transaction from `pending`, answer its client, and send all `Decided` without `commit`. Nothing is
    ///    persisted.
    ///
    /// On the first page.
    pub(crate) fn abandon(&mut self, transaction: Transaction, outcome: Option<Outcome>) {
        let Some(pending) = self.replica.pending.remove(&transaction) else { return };
        if let Some(outcome) = outcome {
            self.reply(pending.client, pending.request.id, outcome);
        }
        if let Some(key) = pending.request.operation.key() {
            let key: Key = key.clone();
            self.send_to_all(&Message::Decided { transaction, key, commit: false });
        }
    }
}

/// The value that `operation` leaves in place of `value`, and the reply.
fn resulting(operation: &Operation, value: Option<Value>) -> (Option<Value>, Outcome) {
    match operation {
        Operation::Write { value, .. } => (Some(value.clone()), Outcome::Done),
        Operation::Delete { .. } => (None, Outcome::Done),
        Operation::CompareAndSet { expected, value: new, .. } => {
            let swaps = value == *expected;
            (if swaps { Some(new.clone()) } else { value }, Outcome::Swapped(swaps))
        }
        Operation::Add { amount, .. } => match added(value.as_ref(), *amount) {
            Ok(sum) => (Some(Value::from(sum)), Outcome::Counted(sum)),
            Err(refusal) => (value, Outcome::Refused(refusal)),
        },
        Operation::Take { .. } => (None, Outcome::Found(value)),
        Operation::Read { .. } => (value.clone(), Outcome::Found(value)),
        // A transaction locks one key; and sets and texts are for replicas that converge.
        Operation::Clear
        | Operation::Edit { .. }
        | Operation::Transact { .. }
        | Operation::Certify(_)
        | Operation::Custom(_) => (value, Outcome::Refused(Refusal::Unsupported)),
        Operation::AddReplica(_) | Operation::RemoveReplica(_) => {
            (value, Outcome::Refused(Refusal::ChangeImpossible))
        }
    }
}
