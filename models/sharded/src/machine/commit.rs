//! Implements two-phase commit. Each shard of a transaction locks its keys and proposes a
//! timestamp, and the transaction commits at the highest proposed timestamp.

use std::collections::BTreeMap;

use super::part::outcome;
use super::step::StepContext;
use crate::{CommitRule, Coordinated, Found, Message, Part, Prepared, Stamp, Transaction};
use holdfast_contract::vocabulary::{Author, Operation, Outcome, Refusal, ReplicaId};

impl StepContext<'_> {
    /// On the coordinator: starts two-phase commit for a client's update. If the update is already
    /// decided, repeats the reply instead.
    pub(crate) fn begin_update(&mut self, author: Author, operation: Operation) {
        match self.replica.durable.coordinated.get(&author) {
            Some(Coordinated::Preparing { .. }) => {
                // ignored: this is a duplicate of an update that is still being prepared.
            }
            Some(Coordinated::Committed { outcome, .. } | Coordinated::Aborted(outcome)) => {
                self.reply(author, outcome.clone());
            }
            None => {
                let (proposed, found) = Default::default();
                let update = Coordinated::Preparing { operation, proposed, found };
                self.replica.durable.coordinated.insert(author, update);
                self.ask_to_prepare(author);
            }
        }
    }

    /// On the coordinator: sends `Prepare` to each shard of the transaction that has not proposed a
    /// timestamp yet.
    pub(crate) fn ask_to_prepare(&mut self, author: Author) {
        let Some(Coordinated::Preparing { operation, proposed, .. }) =
            self.replica.durable.coordinated.get(&author)
        else {
            return;
        };
        let mut parts = Part::by_shard(operation, self.policy);
        parts.retain(|shard, _| !proposed.contains_key(shard));
        for (shard, part) in parts {
            self.send(shard, Message::Prepare(author, part));
        }
    }

    /// On a shard: locks the transaction's keys and proposes a commit timestamp. The shard refuses
    /// if another transaction holds one of the locks. It also refuses a request that it has already
    /// prepared for another coordinator, or whose decision it has already received.
    pub(crate) fn on_prepare(&mut self, coordinator: ReplicaId, author: Author, part: Part) {
        let transaction = Transaction { author, coordinator };
        let prepared = &self.replica.durable.prepared;
        if prepared.get(&transaction).is_none() {
            let is_late = self.replica.durable.decided.get(&author.client) >= Some(&author.request);
            if is_late || prepared.iter().any(|(other, _)| other.author == author) {
                // The client may have sent this request to another coordinator, too. The other
                // coordinator may commit the request, so the outcome is unknown.
                return self.send(coordinator, Message::Refused(author, Outcome::Indeterminate));
            }
            if prepared.iter().any(|(_, other)| other.part.meets(&part)) {
                let outcome = Outcome::Refused(Refusal::Locked);
                return self.send(coordinator, Message::Refused(author, outcome));
            }
            let stamp = self.replica.durable.latest.next(self.now);
            self.replica.durable.prepared.insert(transaction, Prepared { stamp, part });
        }
        self.send_prepared(transaction);
    }

    /// On a shard: sends the coordinator the proposed timestamp, and the values that the
    /// transaction reads on this shard. The locks keep these values unchanged until the decision,
    /// so the message can safely be repeated.
    pub(crate) fn send_prepared(&mut self, transaction: Transaction) {
        let durable = &self.replica.durable;
        let Some(Prepared { stamp, part }) = durable.prepared.get(&transaction) else { return };
        let found = durable.snapshot(&part.reads, Stamp::LAST);
        let message = Message::Prepared { author: transaction.author, stamp: *stamp, found };
        self.send(transaction.coordinator, message);
    }

    /// On the coordinator: records a shard's proposal, and commits once all shards are prepared. If
    /// the transaction is already decided, sends the decision to that shard again.
    pub(crate) fn on_prepared(
        &mut self,
        from: ReplicaId,
        author: Author,
        stamp: Stamp,
        read: Found,
    ) {
        let at = match self.replica.durable.coordinated.get(&author).cloned() {
            Some(Coordinated::Preparing { operation, mut proposed, mut found }) => {
                proposed.insert(from, stamp);
                found.extend(read);
                return self.conclude(author, operation, proposed, found);
            }
            Some(Coordinated::Committed { at, .. }) => Some(at),
            // The coordinator persists every commit, so a transaction that it does not know cannot
            // have committed (presumed abort).
            Some(Coordinated::Aborted(_)) | None => None,
        };
        self.send(from, Message::Decided(author, at));
    }

    fn conclude(
        &mut self,
        author: Author,
        operation: Operation,
        proposed: BTreeMap<ReplicaId, Stamp>,
        found: Found,
    ) {
        let parts = Part::by_shard(&operation, self.policy);
        let is_prepared = parts.keys().all(|shard| proposed.contains_key(shard));
        let latest = proposed.values().copied().max();
        let Some(at) = latest.filter(|_| is_prepared) else {
            let update = Coordinated::Preparing { operation, proposed, found };
            return self.replica.durable.coordinated.insert(author, update);
        };
        let outcome = outcome(&operation, &found);
        self.reply(author, outcome.clone());
        self.replica.durable.coordinated.insert(author, Coordinated::Committed { at, outcome });
        for shard in parts.into_keys() {
            self.send(shard, Message::Decided(author, Some(at)));
        }
    }

    /// On the coordinator: aborts a transaction that a shard has refused to prepare.
    pub(crate) fn on_refused(&mut self, author: Author, outcome: Outcome) {
        let update = self.replica.durable.coordinated.get(&author);
        let Some(Coordinated::Preparing { operation, .. }) = update else {
            // ignored: this refusal is late, because the transaction is no longer being prepared.
            return;
        };
        let parts = Part::by_shard(operation, self.policy);
        self.replica.durable.coordinated.insert(author, Coordinated::Aborted(outcome.clone()));
        self.reply(author, outcome);
        for shard in parts.into_keys() {
            self.send(shard, Message::Decided(author, None));
        }
    }

    /// On a shard: releases the transaction's locks. Applies its writes at the commit timestamp
    /// `at`, or discards them if `at` is `None`.
    pub(crate) fn on_decided(&mut self, coordinator: ReplicaId, author: Author, at: Option<Stamp>) {
        let durable = &mut self.replica.durable;
        let Some(prepared) = durable.prepared.take(&Transaction { author, coordinator }) else {
            // ignored: this decision is for a transaction that is not prepared here. For example,
            // the decision may be a duplicate.
            return;
        };
        let last = durable.decided.get(&author.client).copied().max(Some(author.request));
        durable.decided.insert(author.client, last.unwrap_or_default());
        let Some(at) = at else { return };
        let at = match self.policy.commit {
            CommitRule::Latest => at,
            CommitRule::Own => prepared.stamp,
        };
        durable.latest = durable.latest.max(at);
        for (key, value) in prepared.part.writes {
            durable.write(key, value, at);
        }
    }
}
