//! Reads: the coordinator asks all homes, and waits for a read quorum.

use std::collections::BTreeMap;

use super::step::Turn;
use crate::{Message, Pending, Register, Safeguard, Stage, Tag, Wanted};
use holdfast_contract::vocabulary::{
    Author, Key, Operation, Outcome, Refusal, ReplicaId, ReplicaSet, Value,
};

/// Result of an operation on the current value.
pub(crate) enum Change {
    /// Write this value, and tell the client that.
    Put(Option<Value>, Outcome),
    /// Leave the value as it is, and tell the client that.
    Keep(Outcome),
}

impl Turn<'_> {
    /// Asks all homes for their versions.
    pub(crate) fn ask(&mut self, author: Author, operation: Operation, key: &Key) {
        let mut answers = BTreeMap::new();
        if self.is_home(key) {
            answers.insert(self.me, self.held(key));
        }
        let tag = self.tag(author);
        for home in self.other_homes(key).iter() {
            self.send(home, Message::Ask { tag, key: key.clone() });
        }
        self.wait(author, operation, Stage::Asking { answers });
        self.consider(author);
    }

    /// Handles a coordinator's question.
    ///
    /// # Rule 2.2: On message `Ask`
    /// 1. Send `Answer` with `m.tag` and the key's register, which may be empty.
    ///
    /// On the first page.
    pub(crate) fn on_ask(&mut self, from: ReplicaId, tag: Tag, key: &Key) {
        if !self.is_current(from, tag) {
            return;
        }
        let register = self.held(key);
        self.send(from, Message::Answer { tag, register });
    }

    /// Handles a home's answer.
    ///
    /// # Rule 2.3: On message `Answer`, while the request is `Asking`
    /// 1. Keep the first answer of each home. With r of them, the one with the highest version is *found*.
    /// 2. A read has the outcome `Found` with the found value, which is none for a tombstone. Answer at once if the
    ///    register is empty. Otherwise *store* it first, even if all answers agree (write-back).
    /// 3. If the found version has this very update as its `author`, *store* that register again. The outcome is
    ///    `Done`, or `Indeterminate` for `Take`.
    /// 4. Otherwise a `Take` that finds no value is answered at once with an empty `Found`. `Write` *stores* its value,
    ///    and `Delete` a tombstone, with the outcome `Done`. `Take` *stores* a tombstone, with the outcome `Found`. The
    ///    new version has `time` = the found time + 1, `tick` = `incarnation`, the request as `author`, and this replica as
    ///    `origin`. An empty register has the time 0.
    ///
    /// On the first page.
    pub(crate) fn on_answer(&mut self, from: ReplicaId, tag: Tag, register: Register) {
        let Some(Pending { stage: Stage::Asking { answers }, .. }) = self.pending_for(tag) else {
            // ignored: enough others were faster.
            return;
        };
        answers.entry(from).or_insert(register);
        self.consider(tag.author);
    }

    /// Continues once a read quorum has answered.
    fn consider(&mut self, author: Author) {
        let Some(Pending { operation, stage: Stage::Asking { answers }, .. }) =
            self.replica.pending.get(&author)
        else {
            return;
        };
        let Some(key) = operation.key() else { return };
        let homes = self.homes(key);
        let counts = |id: &&ReplicaId| self.policy.reads_from_stand_ins() || homes.contains(**id);
        // A client's read quorum does not affect which version its updates get.
        let quorum = if operation.is_update() {
            self.read_quorum(author).max(self.enough(self.policy.read_quorum))
        } else {
            self.read_quorum(author)
        };
        if answers.keys().filter(counts).count() < usize::from(quorum) {
            return;
        }
        let found = self.merged(answers);
        let behind: ReplicaSet = answers
            .iter()
            .filter(|(id, register)| homes.contains(**id) && **register != found)
            .map(|(id, _)| *id)
            .collect();
        let (operation, key) = (operation.clone(), key.clone());
        self.observe(&found);
        if operation.is_update() {
            self.update(author, operation, &key, &found);
        } else {
            self.answer(author, operation, &key, found, behind);
        }
    }

    /// The merged register of several replicas.
    pub(crate) fn merged(&self, registers: &BTreeMap<ReplicaId, Register>) -> Register {
        let nothing = Register::default();
        registers.values().fold(nothing, |all, register| self.policy.merge(&all, register))
    }

    /// Continues an update once the current value is known.
    fn update(&mut self, author: Author, operation: Operation, key: &Key, found: &Register) {
        let wanted = Wanted::Homes(self.write_quorum(author));
        if let Some(outcome) = self.done_before(author, &operation, found) {
            self.store(author, operation, found.clone(), wanted, outcome);
            return;
        }
        match self.change(&operation, found) {
            Change::Keep(outcome) => self.finish(author, outcome),
            Change::Put(value, outcome) => {
                let register = self.written(author, key, value, found);
                self.store(author, operation, register, wanted, outcome);
            }
        }
    }

    /// The result of a repeated update that was already applied. Unknown once another update has replaced
    /// it.
    pub(crate) fn done_before(
        &self,
        author: Author,
        operation: &Operation,
        found: &Register,
    ) -> Option<Outcome> {
        let is_own = |cell: &&crate::Cell| cell.version.author == author;
        let cell = found.cells.iter().find(is_own)?;
        if !self.policy.has(Safeguard::DuplicatesRecognised) {
            return None;
        }
        match operation {
            Operation::Write { .. } | Operation::Delete { .. } => Some(Outcome::Done),
            Operation::Add { .. } => {
                cell.value.as_ref().and_then(Value::as_number).map(Outcome::Counted)
            }
            // An empty cell of its own means that it found nothing to compare with, and changed
            // nothing.
            Operation::CompareAndSet { .. } => {
                cell.value.is_some().then_some(Outcome::Swapped(true))
            }
            // It left nothing, not even what it took.
            Operation::Take { .. } => Some(Outcome::Indeterminate),
            Operation::Read { .. }
            | Operation::AddReplica(_)
            | Operation::RemoveReplica(_)
            | Operation::Clear
            | Operation::Edit { .. }
            | Operation::Transact { .. }
            | Operation::Certify(_)
            | Operation::Custom(_) => None,
        }
    }

    /// Applies `operation` to `found`.
    pub(crate) fn change(&self, operation: &Operation, found: &Register) -> Change {
        let values = found.values();
        match operation {
            Operation::Write { value, .. } => Change::Put(Some(value.clone()), Outcome::Done),
            Operation::Delete { .. } => Change::Put(None, Outcome::Done),
            Operation::Add { amount, .. } => {
                let number = match &values[..] {
                    [] => Some(0),
                    [value] => value.as_number(),
                    _ => None,
                };
                match number.map(|number| number.checked_add(*amount)) {
                    Some(Some(sum)) => Change::Put(Some(Value::from(sum)), Outcome::Counted(sum)),
                    Some(None) => Change::Keep(Outcome::Refused(Refusal::OutOfRange)),
                    None => Change::Keep(Outcome::Refused(Refusal::NotANumber)),
                }
            }
            Operation::CompareAndSet { expected, value, .. } => {
                let is_there = match (expected, &values[..]) {
                    (None, []) => true,
                    (Some(expected), [value]) => expected == value,
                    (None | Some(_), _) => false,
                };
                if is_there {
                    Change::Put(Some(value.clone()), Outcome::Swapped(true))
                } else {
                    Change::Keep(Outcome::Swapped(false))
                }
            }
            Operation::Take { .. } if values.is_empty() => Change::Keep(shown(found)),
            Operation::Take { .. } => Change::Put(None, shown(found)),
            Operation::Read { .. }
            | Operation::AddReplica(_)
            | Operation::RemoveReplica(_)
            | Operation::Clear => Change::Keep(shown(found)),
            Operation::Edit { .. }
            | Operation::Transact { .. }
            | Operation::Certify(_)
            | Operation::Custom(_) => Change::Keep(Outcome::Refused(Refusal::Unsupported)),
        }
    }
}

/// The reply to a read that finds `register`.
pub(crate) fn shown(register: &Register) -> Outcome {
    let mut values = register.values();
    if values.len() > 1 { Outcome::Siblings(values) } else { Outcome::Found(values.pop()) }
}
