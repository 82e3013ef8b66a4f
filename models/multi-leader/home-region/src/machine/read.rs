//! Reads: at the home, from the local copy, or from a snapshot.

use super::relocation::Role;
use super::step::{Asked, Turn};
use crate::ReadRule;
use holdfast_contract::vocabulary::{Key, Outcome, Refusal};

impl Turn<'_> {
    /// Handles a client's read, sent here or forwarded by another region.
    ///
    /// # Rule 1.2: On request to read
    /// 1. Unless this region is the key's home, refuse with `Behind` if the token is above the stable time: the least
    ///    of `time` and the others' `closed`.
    /// 2. Answer `Found` with the value of the key's latest version, and its time as the token. A key without a version
    ///    has the time 0.
    ///
    /// On the first page.
    ///
    /// # Other settings
    /// - `read home`: a read is routed as an update is, without a takeover, and only the home answers.
    /// - `read snapshot`: every region refuses a token above the stable time, and answers with the key's version as of
    ///   that time, which is the token. Versions are kept from there on.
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
                self.answer(&asked, Outcome::Refused(Refusal::Unavailable), 0);
            }
            // Also if the home does not answer: a read takes no key over, the next update does.
            Role::Elsewhere(home, epoch) => self.forward(home, epoch, asked),
        }
    }

    /// Reads the local copy, if everything that the session has seen has arrived. The home of a key
    /// always has its latest version.
    fn read_copy(&mut self, key: &Key, asked: &Asked) {
        let is_home = self.replica.durable.record(self.policy, key).home == self.me;
        if is_home || !self.is_behind(asked) {
            self.show_latest(key, asked);
        } else {
            self.answer(asked, Outcome::Refused(Refusal::Behind), 0);
        }
    }

    fn read_snapshot(&mut self, key: &Key, asked: &Asked) {
        if self.is_behind(asked) {
            return self.answer(asked, Outcome::Refused(Refusal::Behind), 0);
        }
        let stable = self.stable();
        let record = self.replica.durable.record(self.policy, key);
        let found = record.at(stable).and_then(|(_, value)| value.clone());
        self.answer(asked, Outcome::Found(found), stable);
    }

    fn show_latest(&mut self, key: &Key, asked: &Asked) {
        let record = self.replica.durable.record(self.policy, key);
        let time = record.latest().map_or(0, |(stamp, _)| stamp.time);
        self.answer(asked, Outcome::Found(record.value().cloned()), time);
    }

    /// Whether the session has seen something that may not have arrived here.
    fn is_behind(&self, asked: &Asked) -> bool {
        asked.request.token.0.0 > self.stable()
    }

    pub(crate) fn stable(&self) -> u64 {
        self.replica.durable.stable(self.policy, self.me)
    }
}
