//! Recovery of a replica whose disk may have lost synced data, for example because it was restored
//! from a backup (Liskov & Cowling 2012, *Viewstamped Replication Revisited*, §4.3). The code calls
//! this state `doubt`.
//!
//! A recovering replica may have lost its votes, writes that it had applied, and commit decisions
//! that it had made as a coordinator. It therefore takes no part in transactions until it has
//! recovered, which takes two rounds:
//!
//! 1. With the message `Disregard`, the recovering replica makes every other replica abort its
//!    undecided transactions, so that no coordinator still relies on a lost vote. From then on no
//!    transaction can commit, because a commit needs a new vote from the recovering replica.
//! 2. With the message `Recover`, it fetches the other replicas' states. Every committed
//!    transaction is prepared or applied at every replica with an intact disk, so the state of any
//!    one of them contains all committed writes.
//!
//! The states are fetched at different times. A replica can therefore copy a prepared transaction
//! that its source has applied since. If the coordinator recovers at the same time, it sees nothing
//! left to decide, and would later answer "abort". It can also commit a transaction that the source
//! had not prepared yet. So replicas finish in the order of their ids, and the later one takes the
//! earlier one's result into account.

use std::collections::BTreeMap;

use super::state::{Cell, Change, Durable, Recovery};
use super::step::Turn;
use crate::{Locking, Message, Safeguard, Told};
use holdfast_contract::vocabulary::{Author, Key, Outcome, Refusal, ReplicaId, ReplicaSet, Value};

impl Locking {
    /// The durable state with which a recovery begins, if the disk has lost data and there are
    /// other replicas to recover from. See [`holdfast_contract::protocol::Protocol::doubting`].
    pub(crate) fn doubts(&self, durable: &Durable, is_short: bool, nonce: u64) -> Option<Durable> {
        let doubts = is_short && self.replicas > 1 && self.has(Safeguard::LostPromisesRecovered);
        doubts.then(|| Durable { doubt: Some(nonce), ..durable.clone() })
    }
}

impl Turn<'_> {
    fn others(&self) -> ReplicaSet {
        ReplicaSet::first(self.policy.replicas).without(self.me)
    }

    /// If this replica is recovering, sends its current recovery request (first `Disregard`, then
    /// `Recover`) to the replicas that have not answered it.
    ///
    /// # Rule 4.1: Recover
    /// 1. If the replica finds at its start that its disk has lost synced data, and the cluster has
    ///    other replicas, set `doubt` to a new nonce and persist. The replica is recovering as long
    ///    as `doubt` is set, even across restarts. At every start of a recovering replica, send the
    ///    recovery requests, as the next step describes.
    /// 2. Send `Disregard` with the recovery's nonce to each other replica that has not answered
    ///    it. Once all have answered, send `Recover` instead, to each other replica that has not
    ///    yet sent its state.
    /// 3. While recovering, refuse all requests with `Behind`. A received message still restarts
    ///    `Silence` for its sender, but is then dropped unless it is `Disregard`, `Disregarded`,
    ///    `Recover` or `Recovered`. When the timer `Repeat` fires, only resend the recovery
    ///    requests and arm the timer again.
    pub(crate) fn recover(&mut self) {
        let Some(nonce) = self.replica.durable.doubt else { return };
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
    /// 1. *Abort* every pending transaction. If it has no `change` yet, refuse its request with
    ///    `Locked`. Otherwise answer `Indeterminate`, because all other replicas may have prepared
    ///    it. If this replica then lost its disk too, its recovery could commit the transaction.
    ///    Then remove the sender's confirmations of commits from `heard`, so that those commits are
    ///    sent to it again. If this replica is recovering too, drop the state that the sender has
    ///    sent. Answer `Disregarded`.
    pub(crate) fn on_disregard(&mut self, from: ReplicaId, nonce: u64) {
        for (transaction, pending) in self.replica.pending.clone() {
            // Once `Prepare` was sent, the client cannot be told that the update failed. If all
            // other replicas are prepared and this replica then loses its disk, too, its recovery
            // commits the transaction.
            let outcome = match pending.change {
                Some(_) => Outcome::Indeterminate,
                None => Outcome::Refused(Refusal::Locked),
            };
            self.abandon(transaction, Some(outcome));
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
    /// # Rule 4.3: On message `Disregarded`, whose nonce equals `doubt`
    /// 1. Add the sender to `recovery.disregarding`. If the sender was the last one missing, send
    ///    `Recover` to all other replicas.
    pub(crate) fn on_disregarded(&mut self, from: ReplicaId, nonce: u64) {
        let others = self.others();
        let recovery = &mut self.replica.recovery;
        let is_news = !recovery.disregarding.contains(from);
        if self.replica.durable.doubt != Some(nonce) || !is_news {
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
    /// 1. Answer `Recovered` with the message's nonce and this replica's state.
    pub(crate) fn on_recover(&mut self, from: ReplicaId, nonce: u64) {
        let told = self.replica.durable.told();
        self.send(from, Message::Recovered(nonce, told));
    }

    /// Records another replica's state. Once all states have arrived, rebuilds this replica's state
    /// from them and ends the recovery.
    ///
    /// # Rule 4.5: On message `Recovered`, whose nonce equals `doubt`, after all other replicas have answered `Disregard`
    /// 1. Drop the message if the sender is recovering too, and has a lower id. Otherwise keep its
    ///    state, and stop unless all other replicas have sent theirs. Then clear `doubt`, and raise
    ///    `time` to the highest time in those states.
    /// 2. Among the replicas that are not recovering, copy the state of the one with the lowest id
    ///    whose state is *complete* (rule 4.6) among theirs. If none is, take the lowest id.
    ///    To copy a state, replace the local `prepared` and the values of the keys by those of the
    ///    state. Each cell's `grants`, each time in its `granted`, and each client's request in
    ///    `answered` must never decrease, so for these keep the greater of the local and the copied
    ///    value. If all other replicas are recovering too, choose the most recent of all states
    ///    (rule 4.6) instead, persist, and stop.
    /// 3. Decide each transaction that this replica coordinates, and that is prepared at some
    ///    replica that is not recovering. Commit the transaction if it is in `decided`, or if every
    ///    replica that is not recovering has either prepared or applied it (step 2 of rule 4.6).
    ///    In those cases the client may already have received an acknowledgement. Abort the
    ///    transaction otherwise. Add each committed transaction to `decided`, persist, and send
    ///    `Decided` to all replicas.
    /// 4. A copied transaction may have a coordinator with a lower id, whose state has applied it
    ///    (step 2 of rule 4.6). In that case, write its value and record its outcome. It stays in
    ///    `prepared`.
    pub(crate) fn on_recovered(&mut self, from: ReplicaId, nonce: u64, told: Told) {
        let is_asked = self.replica.recovery.disregarding == self.others();
        if self.replica.durable.doubt != Some(nonce) || !is_asked {
            // ignored: the message is not an answer that the current round of the recovery is
            // waiting for.
            return;
        }
        if told.is_in_doubt && from < self.me {
            // ignored: the sender has to finish first, and is asked again.
            return;
        }
        self.replica.recovery.told.insert(from, told);
        if self.replica.recovery.told.len() == self.others().len() {
            let mut told = std::mem::take(&mut self.replica.recovery).told;
            let latest = told.values().map(|told| told.time).max().unwrap_or_default();
            let intact = || told.values().filter(|told| !told.is_in_doubt);
            let complete = intact().find(|one| intact().all(|other| one.covers(other)));
            if let Some(source) = complete.or_else(|| intact().next()) {
                self.copy(source);
                // Do not count replicas that are recovering themselves: their disks may have lost a
                // vote that they had given.
                told.retain(|_, told| !told.is_in_doubt);
                self.decide_own(&told);
                self.follow_coordinators(&told);
            } else {
                told.insert(self.me, self.replica.durable.told());
                self.take_latest(&told);
            }
            self.replica.durable.time = self.replica.durable.time.max(latest);
            self.replica.durable.doubt = None;
            self.persist();
        }
    }

    /// Recovers when all replicas are recovering at once, for example because the whole cluster was
    /// restored from backups of different ages.
    ///
    /// No transaction commits without all replicas, so the latest backup has applied or prepared
    /// every transaction that any other backup has applied. Replica 0 ranks the backups, and the
    /// others then copy its state.
    ///
    /// # Rule 4.6: Take the latest disk
    /// 1. Rank the states of all replicas, including this one. A state is *complete* if it has
    ///    applied or prepared every request that any replica's `answered` records. Complete states
    ///    rank highest. Ties go to the later `time`, and then to the higher replica id. Copy the
    ///    states one after another (step 2 of rule 4.5), from the lowest rank to the highest. The
    ///    highest-ranked state thus supplies the values, and counters that must never decrease keep
    ///    their maximum over all states.
    /// 2. Resolve each transaction that is still prepared, and remove it from `prepared`. Apply it
    ///    in two cases: all replicas' states have it prepared, or some state has already applied
    ///    it. A state has applied it if the state holds the written value and has answered the
    ///    request.
    fn take_latest(&mut self, all: &BTreeMap<ReplicaId, Told>) {
        let mut states: Vec<_> = all.values().collect();
        states.sort_by_cached_key(|one| (all.values().all(|other| one.covers(other)), one.time));
        states.iter().for_each(|state| self.copy(state));
        let durable = &mut self.replica.durable;
        for (key, prepared) in std::mem::take(&mut durable.prepared).iter() {
            if all.values().any(|state| state.has_applied(key, &prepared.change))
                || all.values().all(|state| state.prepared.get(key) == Some(prepared))
            {
                durable.adopt(key, &prepared.change);
            }
        }
    }

    /// Adopts the copied transactions that their coordinators have applied. A coordinator with a
    /// lower id may have recovered without seeing this replica's copy, and then has no record of
    /// the commit. Part of rule 4.5.
    fn follow_coordinators(&mut self, told: &BTreeMap<ReplicaId, Told>) {
        let durable = &mut self.replica.durable;
        for (key, prepared) in durable.prepared.clone().iter() {
            let coordinator = prepared.transaction.coordinator;
            let state = told.get(&coordinator).filter(|_| coordinator < self.me);
            if state.is_some_and(|state| state.has_applied(key, &prepared.change)) {
                durable.adopt(key, &prepared.change);
            }
        }
    }

    /// Copies another replica's values and prepared transactions. Grant numbers and clients'
    /// request numbers must never decrease, so for those it keeps the higher of the two replicas'
    /// numbers.
    fn copy(&mut self, source: &Told) {
        let Told { time: _, cells, prepared, answered, is_in_doubt: _ } = source;
        let durable = &mut self.replica.durable;
        durable.prepared = prepared.clone();
        for (client, theirs) in answered.iter() {
            if durable.answered.get(client).is_none_or(|own| own.request < theirs.request) {
                durable.answered.insert(*client, theirs.clone());
            }
        }
        let before = durable.cells.clone();
        for (key, theirs) in before.differing(cells) {
            let Cell { grants, granted, .. } = durable.cell(key);
            let mut cell = Cell { grants: grants.max(theirs.grants), ..theirs.clone() };
            for (coordinator, time) in granted {
                let youngest = cell.granted.entry(coordinator).or_default();
                *youngest = (*youngest).max(time);
            }
            durable.cells.insert(key.clone(), cell);
        }
    }

    /// Decides the transactions that this replica coordinated before its disk lost data, and that
    /// other replicas still have prepared.
    ///
    /// If all other replicas had prepared such a transaction, it may have committed, so it is
    /// committed again. A replica may have applied the transaction in the meantime, in which case
    /// its key holds the transaction's value. That value cannot have changed again, because the
    /// transaction still holds the key at another replica. But the value alone shows nothing, since
    /// the key may have had it before.
    fn decide_own(&mut self, told: &BTreeMap<ReplicaId, Told>) {
        let prepared = told.values().flat_map(|told| told.prepared.iter());
        let own = prepared.filter(|(_, prepared)| prepared.transaction.coordinator == self.me);
        let own: BTreeMap<_, _> =
            own.map(|(key, prepared)| (prepared.transaction, (key.clone(), prepared))).collect();
        for (transaction, (key, prepared)) in own {
            let has_it = |told: &Told| {
                told.prepared.get(&key) == Some(prepared)
                    || told.has_applied(&key, &prepared.change)
            };
            let is_known = self.replica.durable.decided.get(&transaction).is_some();
            let commit = is_known || told.values().all(has_it);
            if commit {
                self.replica.durable.decided.insert(transaction, key.clone());
            }
            self.send_to_all(&Message::Decided { transaction, key, commit });
        }
    }
}

impl Told {
    fn value(&self, key: &Key) -> Option<&Value> {
        self.cells.get(key)?.value.as_ref()
    }

    fn has_answered(&self, Author { client, request }: Author) -> bool {
        self.answered.get(&client).is_some_and(|last| last.request >= request)
    }

    fn has_applied(&self, key: &Key, change: &Change) -> bool {
        self.has_answered(change.author) && self.value(key) == change.value.as_ref()
    }

    /// Whether this state has applied or prepared every update that `other` records as the last one
    /// of a client.
    fn covers(&self, other: &Self) -> bool {
        other.answered.iter().all(|(client, last)| {
            let author = Author { client: *client, request: last.request };
            self.has_answered(author)
                || self.prepared.iter().any(|(_, it)| it.change.author == author)
        })
    }
}

impl Durable {
    fn adopt(&mut self, key: &Key, Change { value, author, outcome }: &Change) {
        self.cells.insert(key.clone(), Cell { value: value.clone(), ..self.cell(key) });
        self.note(*author, outcome.clone());
    }

    /// The part of the durable state that is sent to a recovering replica.
    fn told(&self) -> Told {
        let Self { time, cells, prepared, answered, decided: _, doubt } = self.clone();
        Told { is_in_doubt: doubt.is_some(), time, cells, prepared, answered }
    }
}
