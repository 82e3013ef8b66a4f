//! Moves of a home. The old home fences itself off by an entry of its own log; the new home starts once it
//! has applied that entry, and so everything before it.

use super::state::{Change, Entry};
use super::step::{Asked, Turn};
use crate::{Disaster, Message, Record, Safeguard, Timer};
use holdfast_contract::vocabulary::{Epoch, Key, ReplicaId};

/// Role of this region for a key.
pub(crate) enum Role {
    /// It accepts the key's updates.
    Home,
    /// It will be the home, and still lacks entries of the old one.
    NotYetHome,
    /// Another region is the home, since this epoch.
    Elsewhere(ReplicaId, Epoch),
}

impl Turn<'_> {
    /// The role of this region for `key`. The request may come from a region that takes this one to be
    /// the home.
    pub(crate) fn role(&self, key: &Key, asked: &Asked) -> Role {
        let record = self.replica.durable.record(self.policy, key);
        if record.home == self.me {
            Role::Home
        } else if asked.epoch > record.epoch {
            Role::NotYetHome
        } else {
            Role::Elsewhere(record.home, record.epoch)
        }
    }

    /// Forwards a request to the home. The epoch grows from one home to the next, so that the request
    /// arrives, or reaches a region that is not the home yet.
    pub(crate) fn forward(&mut self, home: ReplicaId, epoch: Epoch, asked: Asked) {
        let Asked { client, request, by, .. } = asked;
        self.send(home, Message::Forward { client, request, by, epoch });
    }

    /// Moves the home of a key to another region.
    pub(crate) fn hand_over(&mut self, key: &Key, to: ReplicaId) -> Entry {
        let record = self.replica.durable.record(self.policy, key);
        let entry = self.make(key.clone(), record.epoch.next(), self.move_to(&record, to), 0);
        if !self.policy.has(Safeguard::OldHomeFenced) {
            self.replica.durable.records.insert(key.clone(), record);
        }
        entry
    }

    /// Whether this region may take the place of `home`.
    pub(crate) fn is_gone(&self, home: ReplicaId) -> bool {
        self.policy.disaster == Disaster::TakeOver && self.replica.suspected.contains(home)
    }

    /// Takes over as the home. Decisions of the old home that have not arrived here are lost.
    pub(crate) fn take_over(&mut self, key: &Key) -> Entry {
        let record = self.replica.durable.record(self.policy, key);
        self.make(key.clone(), record.epoch.next(), self.move_to(&record, self.me), 0)
    }

    fn move_to(&self, record: &Record, to: ReplicaId) -> Change {
        let moves_along = self.policy.has(Safeguard::ValueMovesAlong);
        let latest = record.latest().filter(|_| moves_along);
        let latest = latest.map(|(stamp, value)| (*stamp, value.clone()));
        Change::Move { to, latest, answered: self.replica.durable.answered.clone() }
    }

    /// Handles an entry that arrived before its predecessors. Part of rule 2.1: it is dropped.
    pub(crate) fn on_early_entry(&mut self, entry: &Entry) {
        if let Change::Move { to, latest: _, answered } = &entry.change
            && *to == self.me
            && !self.policy.has(Safeguard::NewHomeDrained)
        {
            let mut record = self.replica.durable.record(self.policy, &entry.key);
            record.move_to(entry.epoch, *to);
            self.replica.durable.records.insert(entry.key.clone(), record);
            self.replica.durable.note_all(answered);
            self.persist();
        }
        // ignored otherwise: it will be sent again, with those before it.
    }

    /// Silence timeout: nothing was heard from `region` for too long.
    ///
    /// # Rule 4.1: On timer `Silence`
    /// 1. With three regions or more, the start arms it for each other region, and each `Have` of that region arms it
    ///    again. When it fires, *ask for a relay*.
    ///
    /// # Other settings
    /// - `disaster take-over`: it is armed with two regions, too, and adds its region to `suspected`. Each message of
    ///   a region arms it again, and ends the suspicion.
    pub(crate) fn on_silence(&mut self, region: ReplicaId) {
        if region.0 >= self.policy.replicas || region == self.me {
            // ignored: there is no such other region.
            return;
        }
        if self.policy.disaster == Disaster::TakeOver {
            self.replica.suspected = self.replica.suspected.with(region);
        }
        if self.policy.relays() {
            self.ask_for_relay(region);
        }
    }

    /// With take-over, any message ends the suspicion of its sender. Part of rule 4.1.
    pub(crate) fn on_sign_of_life(&mut self, region: ReplicaId) {
        if self.policy.disaster == Disaster::TakeOver {
            self.replica.suspected = self.replica.suspected.without(region);
            self.effects.arm.push(Timer::Silence(region));
        }
    }
}
