//! Implements write-back, or read repair: a read sends the newest value that it has found to
//! replicas that may be stale.

use super::step::StepContext;
use crate::{Message, Register, Wanted, WriteBack};
use holdfast_contract::vocabulary::{Author, Key, Operation, Outcome, ReplicaSet};

impl StepContext<'_> {
    /// Continues a read, or an update that changes nothing, after its query phase. It writes the
    /// newest value, `found`, back as the configuration demands, and replies with `outcome`.
    /// `behind` lists the stale replicas, whose answers differed from `found`.
    ///
    /// # Other settings
    /// - `write-back nobody`: the coordinator replies to a read as soon as the query phase ends
    ///   (rule 2.3), and writes nothing back.
    /// - `write-back asynchronous`: the coordinator replies to a read as soon as the query phase
    ///   ends (rule 2.3). It sends the newest value as `Repair` to the replicas that answered with
    ///   a different version.
    /// - `write-back contacted`: a read writes the newest value back only to the replicas that
    ///   answered with a different version, and waits for all of those replicas.
    /// - `write-back unless-unanimous`: a read writes the newest value back only if the replicas'
    ///   answers differed. If they all agreed, the coordinator replies as soon as the query phase
    ///   ends (rule 2.3).
    pub(crate) fn answer(
        &mut self,
        author: Author,
        operation: Operation,
        (found, behind): (Register, ReplicaSet),
        outcome: Outcome,
    ) {
        let Some(key) = &operation.key().cloned() else { return };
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
            None => {
                self.show(author, key, &found.seen);
                self.finish(author, outcome);
            }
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

    /// Stores a versioned value that read repair or anti-entropy has sent.
    ///
    /// # Rule 4.1: On message `Repair`, at a replica of the key
    /// 1. *Hold* `m.register`. Send no answer.
    pub(crate) fn on_repair(&mut self, key: &Key, register: &Register) {
        if self.is_home(key) {
            self.hold(key, register);
        }
    }
}
