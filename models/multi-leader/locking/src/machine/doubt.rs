//! Recovery of a replica whose disk may have forgotten part of what was synced (Liskov & Cowling 2012, *Viewstamped
//! Replication Revisited*, §4.3).
//!
//! Such a replica may have forgotten that it is prepared, what it has applied, and what it has decided as a coordinator.
//! So it is in doubt and takes no part. First, no other replica may count on its earlier votes any more: undecided
//! transactions are aborted. Then no transaction can commit without this replica, and each committed one is prepared or
//! applied at every other replica. So any of them has all that this one needs.

use std::collections::BTreeMap;

use super::state::{Cell, Change, Durable, Recovery};
use super::step::Turn;
use crate::{Locking, Message, Safeguard, Told};
use holdfast_contract::vocabulary::{Author, Key, Outcome, Refusal, ReplicaId, ReplicaSet, Value};

impl Locking {
    /// See [`holdfast_contract::protocol::Protocol::doubting`].
    pub(crate) fn doubts(&self, durable: &Durable, is_short: bool, nonce: u64) -> Option<Durable> {
        let doubts = is_short && self.replicas > 1 && self.has(Safeguard::LostPromisesRecovered);
        doubts.then(|| Durable { doubt: Some(nonce), ..durable.clone() })
    }
}

impl Turn<'_> {
    fn others(&self) -> ReplicaSet {
        ReplicaSet::first(self.policy.replicas).without(self.me)
    }

    /// Asks the replicas that have not answered, if this one is in doubt.
    ///
    /// # Rule 4.1: Recover
    /// 1. At a start at which something is missing that was synced, persist `doubt` = a new nonce, if there are other
    ///    replicas. It stays through restarts: every start in doubt takes step 2.
    /// 2. Send `Disregard` with the nonce to the other replicas that have not answered it. Once all have, send
    ///    `Recover` instead, to those that have not sent their state.
    /// 3. In doubt, refuse requests with `Behind`, and drop all messages but the four of recovery, after arming
    ///    `Silence`. `Repeat` only repeats step 2, and is armed again.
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

    /// Another replica may have forgotten that it is prepared, and what it has applied.
    ///
    /// # Rule 4.2: On message `Disregard`
    /// 1. *Abort* every pending transaction: with `Indeterminate` if it has a change, else with `Locked`. Remove the
    ///    sender from `heard`, and answer `Disregarded`.
    pub(crate) fn on_disregard(&mut self, from: ReplicaId, nonce: u64) {
        for (transaction, pending) in self.replica.pending.clone() {
            // All others may be prepared. If this disk forgets the abort, too, the transaction is committed.
            let outcome = match pending.change {
                Some(_) => Outcome::Indeterminate,
                None => Outcome::Refused(Refusal::Locked),
            };
            self.abandon(transaction, Some(outcome));
        }
        for heard in self.replica.heard.values_mut() {
            *heard = heard.without(from);
        }
        self.send(from, Message::Disregarded(nonce));
    }

    /// # Rule 4.3: On message `Disregarded`, with its nonce
    /// 1. Count the sender. If it is the last one that was missing, send `Recover` to all others.
    pub(crate) fn on_disregarded(&mut self, from: ReplicaId, nonce: u64) {
        let others = self.others();
        let recovery = &mut self.replica.recovery;
        let is_news = !recovery.disregarding.contains(from);
        if self.replica.durable.doubt != Some(nonce) || !is_news {
            // ignored: this replica is not in that doubt.
            return;
        }
        recovery.disregarding = recovery.disregarding.with(from);
        if recovery.disregarding == others {
            self.recover();
        }
    }

    /// # Rule 4.4: On message `Recover`
    /// 1. Answer `Recovered` with the own state.
    pub(crate) fn on_recover(&mut self, from: ReplicaId, nonce: u64) {
        let told = self.replica.durable.told();
        self.send(from, Message::Recovered(nonce, told));
    }

    /// # Rule 4.5: On message `Recovered`, with its nonce, after all have disregarded it
    /// 1. Keep the state. Once all others have sent theirs, clear `doubt`, and raise `time` to the latest.
    /// 2. From the replica with the lowest id that is not in doubt, take `prepared` and the values, and the greater
    ///    `grants`, `granted` and request of each client. If all are in doubt, take the latest disk (4.6), persist, and
    ///    stop.
    /// 3. Decide each own transaction that a replica without doubt has prepared: commit if it is in `decided`, or if each
    ///    of those has prepared it or has its value. Record a commit, persist, and send all `Decided`.
    pub(crate) fn on_recovered(&mut self, from: ReplicaId, nonce: u64, told: Told) {
        let is_asked = self.replica.recovery.disregarding == self.others();
        if self.replica.durable.doubt != Some(nonce) || !is_asked {
            // ignored: this replica is not in that doubt.
            return;
        }
        self.replica.recovery.told.insert(from, told);
        if self.replica.recovery.told.len() == self.others().len() {
            let mut told = std::mem::take(&mut self.replica.recovery).told;
            let latest = told.values().map(|told| told.time).max().unwrap_or_default();
            if let Some(source) = told.values().find(|told| !told.is_in_doubt) {
                self.copy(source);
                // An older copy may lack a promise that it has given.
                told.retain(|_, told| !told.is_in_doubt);
                self.decide_own(&told);
            } else {
                told.insert(self.me, self.replica.durable.told());
                self.take_latest(&told);
            }
            self.replica.durable.time = self.replica.durable.time.max(latest);
            self.replica.durable.doubt = None;
            self.persist();
        }
    }

    /// The cluster returns from copies, perhaps of different moments. No transaction commits without all replicas, so the
    /// latest copy has applied or prepared whatever another has applied. All choose among the same states, and alike.
    ///
    /// # Rule 4.6: Take the latest disk
    /// 1. Of all states, the own included, prefer one that has answered or prepared each client's last request that any
    ///    has answered; then the later `time`; then the higher id. Take it as in 4.5, over the others.
    /// 2. Drop each of its prepared transactions. Apply it first if all states have prepared it, or one has its value
    ///    and has answered its request.
    fn take_latest(&mut self, all: &BTreeMap<ReplicaId, Told>) {
        let mut states: Vec<_> = all.values().collect();
        states.sort_by_cached_key(|one| (all.values().all(|other| one.covers(other)), one.time));
        states.iter().for_each(|state| self.copy(state));
        let durable = &mut self.replica.durable;
        for (key, prepared) in std::mem::take(&mut durable.prepared).iter() {
            let Change { value, author, outcome } = &prepared.change;
            let has_applied =
                |state: &Told| state.has_answered(*author) && state.value(key) == value.as_ref();
            if all.values().any(has_applied)
                || all.values().all(|state| state.prepared.get(key) == Some(prepared))
            {
                durable
                    .cells
                    .insert(key.clone(), Cell { value: value.clone(), ..durable.cell(key) });
                durable.note(*author, outcome.clone());
            }
        }
    }

    /// Takes over the state of another replica.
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

    /// Decides the transactions of this replica that others are prepared for. One may have been committed if all
    /// others were prepared: those that no longer are have applied it, and the key cannot have changed since.
    fn decide_own(&mut self, told: &BTreeMap<ReplicaId, Told>) {
        let prepared = told.values().flat_map(|told| told.prepared.iter());
        let own = prepared.filter(|(_, prepared)| prepared.transaction.coordinator == self.me);
        let own: BTreeMap<_, _> =
            own.map(|(key, prepared)| (prepared.transaction, (key.clone(), prepared))).collect();
        for (transaction, (key, prepared)) in own {
            let has_it = |told: &Told| {
                told.prepared.get(&key) == Some(prepared)
                    || told.value(&key) == prepared.change.value.as_ref()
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

    /// Whether it has applied or prepared the last update of each client that `other` has applied.
    fn covers(&self, other: &Self) -> bool {
        other.answered.iter().all(|(client, last)| {
            let author = Author { client: *client, request: last.request };
            self.has_answered(author)
                || self.prepared.iter().any(|(_, it)| it.change.author == author)
        })
    }
}

impl Durable {
    /// The state that is sent to a replica in doubt.
    fn told(&self) -> Told {
        let Self { time, cells, prepared, answered, decided: _, doubt } = self.clone();
        Told { is_in_doubt: doubt.is_some(), time, cells, prepared, answered }
    }
}
