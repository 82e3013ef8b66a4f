//! Read repair: updates of stale homes before a read is answered.

use super::read::shown;
use super::step::Turn;
use crate::{Message, Register, Wanted, WriteBack};
use holdfast_contract::vocabulary::{Author, Key, Operation, ReplicaSet};

impl Turn<'_> {
    /// Answers a read that found `found`, once the required homes hold it. Those in `behind` answered
    /// with something else.
    ///
    /// # Other settings
    /// - `write-back nobody`: a read is answered at once.
    /// - `write-back asynchronous`: a read is answered at once, and homes that answered with something else get
    ///   `Repair`.
    /// - `write-back contacted`: a read stores found at exactly those homes, and waits for all of them.
    /// - `write-back unless-unanimous`: a read stores found only if some home answered with something else.
    pub(crate) fn answer(
        &mut self,
        author: Author,
        operation: Operation,
        key: &Key,
        found: Register,
        behind: ReplicaSet,
    ) {
        let outcome = shown(&found);
        if self.policy.keeps_siblings() {
            self.show(author, key, &found.seen);
        }
        let quorum = Wanted::Homes(self.write_quorum(author));
        let wanted = match self.policy.write_back {
            WriteBack::Nobody => None,
            WriteBack::Asynchronous => {
                self.repair(key, &found, behind);
                None
            }
            WriteBack::Contacted => (!behind.is_empty()).then_some(Wanted::All(behind)),
            WriteBack::WriteQuorum => (!found.is_empty()).then_some(quorum),
            WriteBack::UnlessUnanimous => (!behind.is_empty()).then_some(quorum),
        };
        match wanted {
            None => self.finish(author, outcome),
            Some(wanted) => self.store(author, operation, found, wanted, outcome),
        }
    }

    /// Writes to stale homes, without waiting for them.
    fn repair(&mut self, key: &Key, register: &Register, behind: ReplicaSet) {
        if behind.contains(self.me) {
            self.hold(key, register);
        }
        for home in behind.without(self.me).iter() {
            self.send(home, Message::Repair { key: key.clone(), register: register.clone() });
        }
    }

    /// Handles a repair of this home.
    ///
    /// # Rule 4.1: On message `Repair`, at a home
    /// 1. Hold the register (1.2).
    pub(crate) fn on_repair(&mut self, key: &Key, register: &Register) {
        if self.is_home(key) {
            self.hold(key, register);
        }
    }
}
