//! Write-back, or read repair: a read sends the newest register that it has found to replicas that may be stale.

use super::read::shown;
use super::step::Turn;
use crate::{Message, Register, Wanted, WriteBack};
use holdfast_contract::vocabulary::{Author, Key, Operation, ReplicaSet};

impl Turn<'_> {
    /// Continues a read whose query phase has found `found`: writes it back as the configuration demands, and replies. `behind`
    /// has the stale replicas, whose answers differed from `found`.
    ///
    /// # Other settings
    /// - `write-back nobody`: rule 2.3 replies to a read at once, and writes nothing back.
    /// - `write-back asynchronous`: rule 2.3 replies to a read at once, and sends `found` as `Repair` to the replicas whose
    ///   answers differed from it.
    /// - `write-back contacted`: a read stores `found` only at the replicas whose answers differed from it, and waits for all of
    ///   those replicas.
    /// - `write-back unless-unanimous`: a read stores `found` only if the answer of some replica differed from it. Otherwise rule
    ///   2.3 replies at once.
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

    /// Sends `register` to the stale replicas in `behind`, without waiting for acknowledgements.
    fn repair(&mut self, key: &Key, register: &Register, behind: ReplicaSet) {
        if behind.contains(self.me) {
            self.hold(key, register);
        }
        for home in behind.without(self.me).iter() {
            self.send(home, Message::Repair { key: key.clone(), register: register.clone() });
        }
    }

    /// Stores a register that read repair or anti-entropy has sent.
    ///
    /// # Rule 4.1: On message `Repair`, at a replica of the key
    /// 1. Hold `m.register` (1.2). Send no answer.
    pub(crate) fn on_repair(&mut self, key: &Key, register: &Register) {
        if self.is_home(key) {
            self.hold(key, register);
        }
    }
}
