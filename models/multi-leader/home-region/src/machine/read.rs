//! Handles read requests. Depending on the setting `read`, a region forwards a read to the key's
//! home (the region that executes the key's updates), answers from its own copy, or answers from a
//! local snapshot.

use super::relocation::Role;
use super::step::{Asked, StepContext};
use crate::{Disaster, ReadRule};
use holdfast_contract::vocabulary::{Key, Outcome, Refusal};

impl StepContext<'_> {
    /// Handles a client's read, which either came directly from the client or was forwarded by
    /// another region.
    ///
    /// # Core rule 1.2: On request to read
    /// 1. Refuse with `Behind` if this region is not the key's home, and the request's token is
    ///    greater than `closed[home]`. The client may have seen a later entry than the key's next
    ///    version, which has not arrived here. If the key has moved since, its new home's entries
    ///    are later than the move, and so later than the token.
    /// 2. Answer `Found` with the value of the key's latest version, and with that version's time
    ///    as the token. If the key has no version, the token is 0.
    ///
    /// # Other settings
    /// - `read home`: only the key's home answers a read. Other regions forward it as they forward
    ///   an update, but a read never makes a region take over the key.
    /// - `disaster take-over`: a read (rule 1.2) compares the token with the stable time, because
    ///   any region may have taken the key over without an entry in the home's log.
    /// - `read snapshot`: every region, even the key's home, refuses a read if the request's token
    ///   is later than the region's stable time. Otherwise it answers with the version that the key
    ///   had at the stable time, and returns the stable time as the token. A region therefore keeps
    ///   that version and all later ones.
    pub(crate) fn on_read(&mut self, asked: Asked) {
        let Some(key) = asked.request.operation.key().cloned() else {
            return self.answer(&asked, Outcome::Refused(Refusal::Unsupported), 0);
        };
        match self.policy.read {
            ReadRule::Home => self.read_at_home(&key, asked),
            ReadRule::Copy => self.read_copy(&key, &asked),
            ReadRule::Snapshot => self.read_snapshot(&key, &asked),
        }
    }

    fn read_at_home(&mut self, key: &Key, asked: Asked) {
        match self.role(key, &asked) {
            Role::Home => self.show_latest(key, &asked),
            Role::NotYetHome => {
                self.answer(&asked, Outcome::Refused(Refusal::Behind), 0);
            }
            // Forward the read even if the home is suspected, because only an update can cause a
            // takeover.
            Role::Elsewhere(home, epoch) => self.forward(home, epoch, asked),
        }
    }

    /// Answers a read from the local copy, provided that the key's versions have arrived here up to
    /// the time that the client's session has seen. The key's home region needs no such check,
    /// because it always has the latest version.
    fn read_copy(&mut self, key: &Key, asked: &Asked) {
        let durable = &self.replica.durable;
        let home = durable.record(self.policy, key).home;
        let complete = match self.policy.disaster {
            Disaster::Wait => durable.closed.get(&home).copied().unwrap_or_default(),
            Disaster::TakeOver => self.stable(),
        };
        if home == self.me || asked.request.token.0.0 <= complete {
            self.show_latest(key, asked);
        } else {
            self.refuse_token(asked);
        }
    }

    fn read_snapshot(&mut self, key: &Key, asked: &Asked) {
        let stable = self.stable();
        if asked.request.token.0.0 > stable {
            return self.refuse_token(asked);
        }
        let record = self.replica.durable.record(self.policy, key);
        let found = record.at(stable).and_then(|(_, value)| value.clone());
        self.answer(asked, Outcome::Found(found), stable);
    }

    fn show_latest(&mut self, key: &Key, asked: &Asked) {
        let record = self.replica.durable.record(self.policy, key);
        let time = record.latest().map_or(0, |(stamp, _)| stamp.time);
        self.answer(asked, Outcome::Found(record.value().cloned()), time);
    }

    pub(crate) fn stable(&self) -> u64 {
        self.replica.durable.stable(self.policy, self.me)
    }
}
