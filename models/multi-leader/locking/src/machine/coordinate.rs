//! The coordinator's side of an update. The coordinator locks the key at all replicas, asks them to
//! prepare, decides whether to commit, and sends them the decision.

use super::state::{Change, Claim, Pending, Transaction};
use super::step::StepContext;
use crate::{Conflict, Message, Safeguard};
use holdfast_contract::vocabulary::{
    Author, ClientId, Key, Operation, Outcome, Refusal, ReplicaId, ReplicaSet, Request, RequestId,
    Value, added,
};

impl StepContext<'_> {
    /// Handles a client's update by beginning a transaction, which this replica coordinates.
    ///
    /// # Core rule 2.1: On request to update
    /// 1. If the request is the client's update in `answered`, it is a retry: send the recorded
    ///    outcome again, and stop. Drop the request if it is older than that update, or if it or a
    ///    later request of the same client is pending.
    /// 2. *Abort* the client's earlier pending transactions without answering them, because the
    ///    client no longer waits for them.
    /// 3. Set `time := time + 1` and persist, so that no transaction id is used again after a
    ///    crash. Add a transaction with the id (`time`, this replica's id) to `pending`, and send
    ///    `Lock` only to this replica itself. Because the local lock is taken first, this
    ///    coordinator's transactions for one key reach the other replicas one at a time.
    /// 4. Remove the client from `aborted`. If the request was there, the transaction's claim has
    ///    the `since` that is recorded with it. Otherwise `since` is the new `time`.
    pub(crate) fn on_update(&mut self, client: ClientId, request: Request) {
        if self.is_duplicate(client, &request) {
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
        // Persist the clock, so that this transaction's id is not used again after a crash.
        self.persist();
        let retried = self.replica.aborted.remove(&client).filter(|(id, _)| *id == request.id);
        let pending = Pending {
            since: retried.map_or(transaction.time, |(_, since)| since),
            client,
            request,
            granted: Default::default(),
            change: None,
            prepared: ReplicaSet::EMPTY,
        };
        self.replica.pending.insert(transaction, pending);
        self.send_lock(transaction);
    }

    /// Whether this request, or a later one of the same client, is in progress or finished. A
    /// finished request is answered again.
    fn is_duplicate(&mut self, client: ClientId, request: &Request) -> bool {
        if let Some(outcome) = self.known_outcome(client, request.id) {
            if let Some(outcome) = outcome {
                self.reply(client, request.id, outcome);
            }
            return true;
        }
        let is_pending =
            |pending: &Pending| pending.client == client && pending.request.id >= request.id;
        self.replica.pending.values().any(is_pending)
    }

    /// Requests the transaction's lock. `Lock` goes only to this replica until it has granted the
    /// lock. After that, `Lock` goes to each other replica that has not granted it yet.
    ///
    /// A replica refuses a transaction if it has already granted the key to a younger transaction
    /// of the same coordinator. Taking the local lock first avoids such refusals, because the other
    /// replicas then see only one transaction of this coordinator at a time for each key.
    pub(crate) fn send_lock(&mut self, transaction: Transaction) {
        let Some(pending) = self.replica.pending.get(&transaction) else { return };
        let Some(key) = pending.request.operation.key().cloned() else { return };
        let (granted, claim) = (&pending.granted, Claim { since: pending.since, transaction });
        let asked: Vec<_> = if granted.contains_key(&self.me) {
            self.policy.others(self.me).filter(|id| !granted.contains_key(id)).collect()
        } else {
            vec![self.me]
        };
        for replica in asked {
            self.send(replica, Message::Lock(claim, key.clone()));
        }
    }

    /// Aborts the client's pending transactions without a reply. The client has sent a later
    /// request, so it no longer waits for them.
    fn give_up(&mut self, client: ClientId) {
        let of_client = self.replica.pending.iter().filter(|(_, pending)| pending.client == client);
        let given_up: Vec<_> = of_client.map(|(transaction, _)| *transaction).collect();
        for transaction in given_up {
            self.abandon(transaction, None);
        }
    }

    /// Looks a request up in the table of applied updates, so that a retry is not executed twice.
    ///
    /// Returns `None` if the request is new, and `Some(Some(outcome))` if it is the client's last
    /// applied update. Returns `Some(None)` if a later update of the client was applied, so that no
    /// reply is needed.
    fn known_outcome(&self, client: ClientId, request: RequestId) -> Option<Option<Outcome>> {
        let last = self.replica.durable.answered.get(&client)?;
        if last.request < request || !self.policy.has(Safeguard::RequestsRecognised) {
            return None;
        }
        Some((last.request == request).then(|| last.outcome.clone()))
    }

    /// Records that a replica has granted the lock. Once all replicas have granted it, the prepare
    /// phase begins.
    ///
    /// # Core rule 2.2: On message `Granted`, for a pending transaction that has no `change` yet
    /// 1. Record `m.grant` for the sender in the transaction's `granted`, unless a higher number is
    ///    already recorded. If the sender is this replica, send `Lock` to the replicas that have
    ///    not granted the lock. Stop unless all replicas have granted it.
    /// 2. Look the request up in `answered` again, because the client may have retried it at
    ///    another coordinator in the meantime. If the request is there, *abort* and answer with the
    ///    recorded outcome. If a later request of the client is there, *abort* without an answer.
    ///    Otherwise, if the transaction no longer holds the lock at this replica, *abort* and
    ///    refuse the request with `Locked`. Stop after any abort.
    /// 3. Execute the operation on this replica's value of the key, without storing the result. Set
    ///    the transaction's `change` to the outcome and the resulting value, which is the old value
    ///    if the operation writes nothing. Send each replica `Prepare`, with the grant number that
    ///    it sent in `Granted`.
    pub(crate) fn on_granted(&mut self, from: ReplicaId, transaction: Transaction, grant: u64) {
        let Some(pending) = self.replica.pending.get_mut(&transaction) else { return };
        if pending.change.is_some() {
            // ignored: all replicas have already granted the lock, so this message is a duplicate.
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

    /// Computes the transaction's change, and asks all replicas to prepare it. The key is locked at
    /// all replicas, so the local value is the latest one.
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
            // The transaction has lost its local lock, so abort it before any other replica
            // prepares. Suppose that they all prepared, and this replica then lost its disk. Its
            // recovery would commit a change that may have been computed from an outdated value.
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

    /// Sends `Prepare` with the transaction's change to each replica that has not yet answered
    /// `Prepared`.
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

    /// Records a replica's vote to commit. The transaction commits once all replicas have voted.
    ///
    /// # Core rule 2.3: On message `Prepared`, for a pending transaction
    /// 1. Add the sender to the transaction's votes, `prepared`. If all replicas have voted,
    ///    commit: move the transaction from `pending` to `decided`, persist, answer the client with
    ///    the outcome of the change, and send all replicas `Decided` with `commit = true`.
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

    /// Aborts a transaction because a replica has refused to lock the key for it, or to prepare it.
    ///
    /// # Core rule 2.4: On message `Refused`, for a pending transaction
    /// 1. *Abort* the transaction. If it has no `change` yet, refuse its request with `Locked`.
    ///    Otherwise answer `Indeterminate`, because some replicas may have prepared it. If the
    ///    disks of all others were then lost, a recovery would commit it.
    /// 2. Record the request and its `since` in `aborted`, so that a retry keeps its age.
    ///
    /// # Other settings
    /// - `conflict wait`, `conflict die`: nothing is recorded in `aborted` (rule 2.4), because age
    ///   decides no conflict.
    pub(crate) fn on_refused(&mut self, transaction: Transaction) {
        if let Some(pending) = self.replica.pending.get(&transaction)
            && self.policy.conflict == Conflict::WaitDie
        {
            self.replica.aborted.insert(pending.client, (pending.request.id, pending.since));
        }
        let is_careful = self.policy.has(Safeguard::OwnLockChecked);
        let outcome = self.replica.pending.get(&transaction).map(|pending| match pending.change {
            Some(_) if is_careful => Outcome::Indeterminate,
            Some(_) | None => Outcome::Refused(Refusal::Locked),
        });
        self.abandon(transaction, outcome);
    }

    /// Aborts a pending transaction, and sends `outcome` to its client if one is given. An abort
    /// needs no disk write, because a transaction without a commit record counts as aborted
    /// (presumed abort).
    ///
    /// # Core rule 2.5: *Abort* a transaction
    /// 1. Remove the transaction from `pending`. Answer its client if the calling rule specifies an
    ///    answer. Send all replicas `Decided` with `commit = false`. Do not persist, because a
    ///    transaction that is neither pending nor in `decided` counts as aborted (presumed abort).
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

/// Executes `operation` on a key that holds `value`. Returns the key's new value, and the outcome
/// for the client.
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
        // A transaction can lock only one key, and only convergent replication supports sets and
        // texts.
        Operation::Clear
        | Operation::Edit { .. }
        | Operation::Transact { .. }
        | Operation::Certify(_)
        | Operation::Custom(_)
        | Operation::Timed(_) => (value, Outcome::Refused(Refusal::Unsupported)),
        Operation::AddReplica(_) | Operation::RemoveReplica(_) => {
            (value, Outcome::Refused(Refusal::ChangeImpossible))
        }
    }
}
