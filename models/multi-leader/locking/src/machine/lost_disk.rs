//! Recovery of a replica whose disk may have lost synced data, for example because it was restored
//! from a backup (Liskov & Cowling 2012, *Viewstamped Replication Revisited*, §4.3).
//!
//! The recovery keeps this invariant: every replica that is not recovering has applied or prepared
//! each committed transaction. A recovering replica takes no part in transactions, and needs two
//! rounds:
//!
//! 1. With the message `Disregard`, it makes every other replica abort its undecided transactions,
//!    so that no coordinator still relies on a lost vote.
//! 2. With the message `Recover`, it fetches the other replicas' states. They release their locks
//!    when they answer, and no new transaction gets the recovering replica's lock. So a state can
//!    still finish a prepared transaction, but cannot gain one. A key that is not prepared in some
//!    state therefore has its final value there, however old that state is.
//!
//! The recovering replica uses nothing from its own disk, which may be a later backup with writes
//! that the cluster has given up since. Recoveries that overlap finish in the order of the
//! replicas' ids, so that each sees how the earlier ones have decided their transactions.

use std::collections::BTreeMap;

use super::state::{Change, Durable, Recovery};
use super::step::StepContext;
use crate::{Locking, Message, Safeguard, Told};
use holdfast_contract::vocabulary::{Key, ReplicaId, ReplicaSet};

impl Locking {
    /// The durable state with which a recovery begins, if the disk has lost data and there are
    /// other replicas to recover from. See [`holdfast_contract::protocol::Protocol::doubting`].
    pub(crate) fn begin_recovery(
        &self,
        durable: &Durable,
        is_short: bool,
        nonce: u64,
    ) -> Option<Durable> {
        let must_recover =
            is_short && self.replicas > 1 && self.has(Safeguard::LostPromisesRecovered);
        must_recover.then(|| Durable { recovering: Some(nonce), ..durable.clone() })
    }
}

impl StepContext<'_> {
    fn others(&self) -> ReplicaSet {
        ReplicaSet::first(self.policy.replicas).without(self.me)
    }

    /// If this replica is recovering, sends its current recovery request (first `Disregard`, then
    /// `Recover`) to the replicas that have not answered it.
    ///
    /// # Rule 4.1: Recover
    /// 1. If the replica finds at its start that its disk has lost synced data, and the cluster has
    ///    other replicas, set `recovering` to a new nonce and persist. The replica is recovering as
    ///    long as `recovering` is set, even across restarts. At every start of a recovering
    ///    replica, send the recovery requests, as the next step describes.
    /// 2. Send `Disregard` with the recovery's nonce to each other replica that has not answered
    ///    it. Once all have answered, send `Recover` instead, to each other replica that has not
    ///    yet sent its state.
    /// 3. While recovering, refuse all requests with `Behind`. A received message still restarts
    ///    `Silence` for its sender, but is then dropped unless it is `Disregard`, `Disregarded`,
    ///    `Recover` or `Recovered`. When the timer `Repeat` fires, only resend the recovery
    ///    requests and arm the timer again.
    pub(crate) fn recover(&mut self) {
        let Some(nonce) = self.replica.durable.recovering else { return };
        let Recovery { disregarding, told } = &self.replica.recovery;
        let told: ReplicaSet = told.keys().copied().collect();
        let (silent, message) = if *disregarding == self.others() {
            (self.others().difference(told), Message::Recover(nonce))
        } else {
            (self.others().difference(*disregarding), Message::Disregard(nonce))
        };
        for other in silent.iter() {
            self.send(other, message.clone());
        }
    }

    /// Stops relying on the sender's earlier votes and confirmations, because the sender's disk may
    /// have lost them.
    ///
    /// # Rule 4.2: On message `Disregard`
    /// 1. End every pending transaction as if it had been refused (rule 2.4). Then remove the
    ///    sender's confirmations of commits from `heard`, so that those commits are sent to it
    ///    again. If this replica is recovering too, drop the state that the sender has sent. Answer
    ///    `Disregarded`.
    pub(crate) fn on_disregard(&mut self, from: ReplicaId, nonce: u64) {
        for transaction in self.replica.pending.clone().into_keys() {
            self.on_refused(transaction);
        }
        for heard in self.replica.heard.values_mut() {
            *heard = heard.without(from);
        }
        self.replica.recovery.told.remove(&from);
        self.send(from, Message::Disregarded(nonce));
    }

    /// Records an answer to `Disregard`. Once all other replicas have answered, the recovering
    /// replica asks for their states.
    ///
    /// # Rule 4.3: On message `Disregarded`, whose nonce equals `recovering`
    /// 1. Add the sender to `recovery.disregarding`. If the sender was the last one missing, send
    ///    `Recover` to all other replicas.
    pub(crate) fn on_disregarded(&mut self, from: ReplicaId, nonce: u64) {
        let others = self.others();
        let recovery = &mut self.replica.recovery;
        let is_news = !recovery.disregarding.contains(from);
        if self.replica.durable.recovering != Some(nonce) || !is_news {
            // ignored: the message is not an answer that the current round of the recovery is
            // waiting for.
            return;
        }
        recovery.disregarding = recovery.disregarding.with(from);
        if recovery.disregarding == others {
            self.recover();
        }
    }

    /// Sends this replica's state to a recovering replica.
    ///
    /// # Rule 4.4: On message `Recover`
    /// 1. Drop the message if this replica is recovering, and some replica has not answered its
    ///    `Disregard`. That replica may still hold this one's state from before the loss.
    /// 2. Clear `locks` and `waiting`, so that a delayed `Prepare` is refused. Answer `Recovered`
    ///    with the message's nonce and this replica's state.
    pub(crate) fn on_recover(&mut self, from: ReplicaId, nonce: u64) {
        if self.replica.durable.recovering.is_some() && !self.is_disregarded() {
            // ignored: the sender asks again.
            return;
        }
        self.replica.locks.clear();
        self.replica.waiting.clear();
        let told = self.replica.durable.told();
        self.send(from, Message::Recovered(nonce, told));
    }

    fn is_disregarded(&self) -> bool {
        self.replica.recovery.disregarding == self.others()
    }

    /// Records another replica's state. Once all states have arrived, rebuilds this replica's state
    /// from them and ends the recovery.
    ///
    /// # Rule 4.5: On message `Recovered`, whose nonce equals `recovering`, after all other replicas have answered `Disregard`
    /// 1. Drop the message if the sender is recovering too, and has a lower id. Otherwise keep its
    ///    state, and stop unless all other replicas have sent theirs. Call a state *intact* if its
    ///    sender is not recovering. If none is, *take the latest disk* (rule 4.6), and go to step
    ///    4.
    /// 2. Replace the durable state by the intact state with the lowest id, with an empty
    ///    `decided`. If a key is prepared there but not in another intact state, take the key's
    ///    cell from the first such state, and remove the key from `prepared`. In `answered`, keep
    ///    each client's latest request among the intact states.
    /// 3. Decide each transaction that this replica coordinates, and that is prepared in some
    ///    intact state. Commit it if every intact state has prepared or applied it, because the
    ///    client may then have an acknowledgement. A state has applied it if the key has the new
    ///    value, and `answered` has the request or a later one of the client. Abort it otherwise.
    ///    Add each committed transaction to `decided`, and send `Decided` to all replicas.
    /// 4. Raise `time` to the highest time in all states, clear `recovering`, and persist.
    pub(crate) fn on_recovered(&mut self, from: ReplicaId, nonce: u64, told: Told) {
        if self.replica.durable.recovering != Some(nonce) || !self.is_disregarded() {
            // ignored: the message is not an answer that the current round of the recovery is
            // waiting for.
            return;
        }
        if told.is_recovering && from < self.me {
            // ignored: the sender has to finish first, and is asked again.
            return;
        }
        self.replica.recovery.told.insert(from, told);
        if self.replica.recovery.told.len() < self.others().len() {
            return;
        }
        let mut all = std::mem::take(&mut self.replica.recovery).told;
        all.insert(self.me, self.replica.durable.told());
        let intact = Vec::from_iter(all.values().filter(|it| !it.is_recovering));
        self.replica.durable = combined(&intact).unwrap_or_else(|| latest_disk(&all));
        self.replica.durable.time = all.values().map(|it| it.time).max().unwrap_or_default();
        self.decide_own(&intact);
        self.persist();
    }

    /// Decides the transactions that this replica coordinated before its disk lost data, and that
    /// other replicas still have prepared.
    fn decide_own(&mut self, intact: &[&Told]) {
        let prepared = intact.iter().flat_map(|told| told.prepared.iter());
        let own = prepared.filter(|(_, prepared)| prepared.transaction.coordinator == self.me);
        let own: BTreeMap<_, _> =
            own.map(|(key, prepared)| (prepared.transaction, (key.clone(), prepared))).collect();
        for (transaction, (key, prepared)) in own {
            let commit = intact.iter().all(|told| {
                told.prepared.get(&key) == Some(prepared)
                    || told.has_applied(&key, &prepared.change)
            });
            if commit {
                self.replica.durable.decided.insert(transaction, key.clone());
            }
            self.send_to_all(&Message::Decided { transaction, key, commit });
        }
    }
}

/// The state that has finished every transaction which some `intact` state has finished, if there
/// is any such state.
fn combined(intact: &[&Told]) -> Option<Durable> {
    let (first, others) = intact.split_first()?;
    let mut durable = first.durable();
    for (key, _) in first.prepared.iter() {
        if let Some(finished) = others.iter().find(|it| it.prepared.get(key).is_none()) {
            durable.cells.set(key.clone(), finished.cells.get(key).cloned());
            durable.prepared.remove(key);
        }
    }
    for (client, last) in others.iter().flat_map(|it| it.answered.iter()) {
        if durable.answered.get(client).is_none_or(|own| own.request < last.request) {
            durable.answered.insert(*client, last.clone());
        }
    }
    Some(durable)
}

/// The state with which the cluster continues if all replicas are recovering at once, for example
/// from backups of different ages. Only replica 0 gets here, and the others then copy its state. So
/// the choice decides which writes are lost, but cannot make replicas differ.
///
/// # Rule 4.6: *Take the latest disk*
/// 1. In the state of each replica, including this one, apply every prepared transaction. It may
///    have committed, and its client was not told that it has failed (rule 2.4).
/// 2. No transaction commits without all replicas, so the latest disk then has every request that
///    any state had in `answered` before step 1. Prefer the states that have all these requests, or
///    later ones of their clients. Among those, take the one with the highest `time`, and then the
///    highest id.
fn latest_disk(all: &BTreeMap<ReplicaId, Told>) -> Durable {
    let is_complete = |durable: &Durable| {
        all.values().flat_map(|it| it.answered.iter()).all(|(client, last)| {
            durable.answered.get(client).is_some_and(|own| own.request >= last.request)
        })
    };
    let settled = all.values().map(|told| {
        let mut durable = told.durable();
        for (key, prepared) in std::mem::take(&mut durable.prepared).iter() {
            durable.apply(key, prepared.change.clone());
        }
        durable
    });
    settled.max_by_key(|it| (is_complete(it), it.time)).unwrap_or_default()
}

impl Told {
    /// Whether this state has applied `change`, which another intact state still has prepared. The
    /// key has had no other write since, so it holds either the old value or the new one. If these
    /// are equal, only `answered` can differ.
    fn has_applied(&self, key: &Key, Change { value, author, .. }: &Change) -> bool {
        self.cells.get(key).and_then(|it| it.value.as_ref()) == value.as_ref()
            && self.answered.get(&author.client).is_some_and(|last| last.request >= author.request)
    }

    fn durable(&self) -> Durable {
        let Self { is_recovering: _, time, cells, prepared, answered } = self.clone();
        Durable { time, cells, prepared, answered, ..Durable::default() }
    }
}

impl Durable {
    /// The part of the durable state that is sent to a recovering replica.
    fn told(&self) -> Told {
        let Self { time, cells, prepared, answered, decided: _, recovering } = self.clone();
        Told { is_recovering: recovering.is_some(), time, cells, prepared, answered }
    }
}
