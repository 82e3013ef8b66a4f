//! Moves a key to a new home, that is, changes which region executes the key's updates.
//!
//! The old home appends a `Move` entry to its own log, and from then on executes no more updates of
//! the key. The new home starts once it has applied that entry. Logs are applied in order, so by
//! then it also has every earlier entry of the old home.

use super::state::{Change, Entry};
use super::step::{Asked, StepContext};
use crate::{Disaster, Message, Record, Safeguard, Timer};
use holdfast_contract::vocabulary::{Epoch, Key, ReplicaId};

/// The role of this region for one key.
pub(crate) enum Role {
    /// This region is the key's home, and executes its updates.
    Home,
    /// The key is moving to this region, but the previous owner's log entries up to the move have
    /// not all arrived yet.
    NotYetHome,
    /// The given region is the key's home, and has executed its updates since the given epoch.
    Elsewhere(ReplicaId, Epoch),
}

impl StepContext<'_> {
    /// The role of this region for `key`. A key's epoch grows with each move. If the request
    /// `asked` was forwarded with a later epoch than this region knows, the key is moving here, but
    /// the `Move` entry has not arrived yet. With the same epoch, takeovers have led to two moves,
    /// and it is not settled which of them wins.
    pub(crate) fn role(&self, key: &Key, asked: &Asked) -> Role {
        let record = self.replica.durable.record(self.policy, key);
        if record.home == self.me {
            Role::Home
        } else if asked.epoch >= record.epoch {
            Role::NotYetHome
        } else {
            Role::Elsewhere(record.home, record.epoch)
        }
    }

    /// Forwards a request to the region that is the key's home in `epoch`.
    ///
    /// Forwarding cannot loop: a region forwards a request again only if it knows of a later move
    /// of the key, so the epoch grows with each hop. The request ends at the key's home region, or
    /// is refused by a region to which the key is still moving.
    pub(crate) fn forward(&mut self, home: ReplicaId, epoch: Epoch, asked: Asked) {
        let Asked { client, request, by, .. } = asked;
        self.send(home, Message::Forward { client, request, by, epoch });
    }

    /// Hands `key` over to region `to`: appends a `Move` entry to this region's log, and returns
    /// that entry. The entry increments the key's epoch, the number that orders the key's
    /// successive owners.
    pub(crate) fn hand_over(&mut self, key: &Key, to: ReplicaId) -> Entry {
        let record = self.replica.durable.record(self.policy, key);
        let entry = self.make(key.clone(), record.epoch.next(), self.move_to(&record, to), 0);
        if !self.policy.has(Safeguard::OldHomeFenced) {
            self.replica.durable.records.insert(key.clone(), record);
        }
        entry
    }

    /// Whether this region may take over the keys of the region `home`. It may if takeovers are
    /// enabled, and that region is suspected of having failed.
    pub(crate) fn is_gone(&self, home: ReplicaId) -> bool {
        self.policy.disaster == Disaster::TakeOver && self.replica.suspected.contains(home)
    }

    /// Makes this region the home (the owner) of `key` without the previous owner's consent.
    /// Updates that the previous owner executed but that have not arrived here are lost.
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

    /// Handles an entry that arrived before earlier entries of the same log. The entry is dropped.
    /// Part of rule 2.1.
    ///
    /// A model-checking scenario can switch off the safety mechanism `NewHomeDrained`, to show why
    /// it is needed. A region then acts on a `Move` entry even if earlier entries are missing.
    pub(crate) fn on_early_entry(&mut self, entry: &Entry) {
        if let Change::Move { to, latest: _, answered } = &entry.change
            && *to == self.me
            && !self.policy.has(Safeguard::NewHomeDrained)
        {
            let mut record = self.replica.durable.record(self.policy, &entry.key);
            record.move_to(entry.epoch, *to);
            self.replica.durable.records.insert(entry.key.clone(), record);
            self.replica.durable.merge_client_table(answered);
            self.persist();
        }
        // ignored otherwise: an entry that arrives early is dropped. The sender will send it again,
        // together with the missing earlier ones.
    }

    /// Handles the timeout that fires when `region` has been silent for too long.
    ///
    /// # Rule 4.1: On timer `Silence`
    /// 1. The timer `Silence` is used only if there are at least three regions. It is armed at
    ///    startup for each other region, and each `Have` from that region restarts it.
    /// 2. When the timer fires, *ask for a relay* of the silent region's entries.
    ///
    /// # Other settings
    /// - `disaster take-over`: the timer `Silence` is used even with two regions, and when it
    ///   fires, the silent region is added to `suspected`. Any message from that region restarts
    ///   the timer, and removes the region from `suspected`.
    pub(crate) fn on_silence(&mut self, region: ReplicaId) {
        if region.0 >= self.policy.replicas || region == self.me {
            // ignored: the timer does not belong to another region of this cluster.
            return;
        }
        if self.policy.disaster == Disaster::TakeOver {
            self.replica.suspected = self.replica.suspected.with(region);
        }
        if self.policy.relays() {
            self.ask_for_relay(region);
        }
    }

    /// If takeovers are enabled, any message from `region` ends the suspicion that it has failed,
    /// and restarts its `Silence` timer. Part of rule 4.1.
    pub(crate) fn on_sign_of_life(&mut self, region: ReplicaId) {
        if self.policy.disaster == Disaster::TakeOver {
            self.replica.suspected = self.replica.suspected.without(region);
            self.effects.arm.push(Timer::Silence(region));
        }
    }
}
