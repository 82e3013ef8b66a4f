//! Implements the query phase of reads and updates: the coordinator asks all replicas of the key,
//! and waits for a read quorum.

use std::collections::BTreeMap;

use super::step::StepContext;
use crate::{Message, Pending, Register, Safeguard, Stage, Tag, Wanted};
use holdfast_contract::vocabulary::{
    Author, Key, Operation, Outcome, Refusal, ReplicaId, ReplicaSet, Value,
};

/// The result of applying an operation to the current value of its key.
pub(crate) enum Change {
    /// Write this value, or a tombstone for `None`, and reply with this outcome.
    Put(Option<Value>, Outcome),
    /// Write nothing, and reply with this outcome.
    Keep(Outcome),
}

impl StepContext<'_> {
    /// Starts the query phase: asks all replicas of `key` for their values and versions.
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

    /// Answers a coordinator's query.
    ///
    /// # Core rule 2.2: On message `Ask`
    /// 1. Send `Answer` back, with `m.tag` and this replica's register of the key, which may be
    ///    empty.
    pub(crate) fn on_ask(&mut self, from: ReplicaId, tag: Tag, key: &Key) {
        if !self.is_current(from, tag) {
            return;
        }
        let register = self.held(key);
        self.send(from, Message::Answer { tag, register });
    }

    /// Handles a replica's answer in the query phase.
    ///
    /// # Core rule 2.3: On message `Answer`, while the request is `Asking`
    /// 1. Record the answer, unless this sender has answered before. Stop if fewer than r replicas
    ///    of the key have answered. Otherwise let `found` be the newest register among the answers,
    ///    and take the first of the following steps that applies.
    /// 2. If the request is a read, the outcome is `Found` with the value of `found`, or without a
    ///    value if `found` is empty or a tombstone. If `found` is empty, reply at once, since there
    ///    is nothing to write back. Otherwise *store* `found`, even if all answers agree.
    /// 3. If `found` has this request's id as its `author`, an earlier attempt of the request has
    ///    already written the update. *Store* `found` unchanged, so that the update does not get a
    ///    second version. The outcome is `Done`. For `Take` it is `Indeterminate`, because the
    ///    value that was taken is no longer known.
    /// 4. If the request is a `Take` and `found` has no value, continue as for a read. Only a few
    ///    replicas may have the tombstone, and the value must not return after this reply.
    /// 5. Otherwise *store* a new version. `Write` stores its value, and `Delete` and `Take` store
    ///    a tombstone. The outcome is `Done`, except that `Take` returns `Found` with the value of
    ///    `found`. The new version has `time := found.time + 1`, where an empty register has the
    ///    time 0. It also has `tick := incarnation`, this request as `author`, and the coordinator
    ///    as `origin`. Unlike in ABD, the version includes the incarnation, so that a restarted
    ///    coordinator never issues the same version again.
    pub(crate) fn on_answer(&mut self, from: ReplicaId, tag: Tag, register: Register) {
        let Some(Pending { stage: Stage::Asking { answers }, .. }) = self.pending_for(tag) else {
            // ignored: this answer is late, because the request's query phase is already over.
            return;
        };
        answers.entry(from).or_insert(register);
        self.consider(tag.author);
    }

    /// Ends the query phase if a read quorum has answered, and continues with the read or the
    /// update.
    fn consider(&mut self, author: Author) {
        let Some(Pending { operation, stage: Stage::Asking { answers }, .. }) =
            self.replica.pending.get(&author)
        else {
            return;
        };
        let Some(key) = operation.key() else { return };
        let homes = self.homes(key);
        let stand_ins_count =
            self.policy.reads_from_stand_ins() && !self.needs_agreement(operation);
        let counts = |id: &&ReplicaId| stand_ins_count || homes.contains(**id);
        // An update waits for at least the configured read quorum. With fewer answers it could get
        // too low a version, and be lost.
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
        if self.needs_agreement(&operation) && !found.is_empty() {
            return self.prepare(author, operation, &key);
        }
        let wanted = Wanted::Homes(self.write_quorum(author));
        if let Some(outcome) = self.earlier_outcome(author, &operation, &found) {
            return self.store(author, operation, found, wanted, outcome);
        }
        match self.change(&operation, &found) {
            Change::Keep(outcome) => self.answer(author, operation, (found, behind), outcome),
            Change::Put(value, outcome) => {
                let register = self.written(author, &key, value, &found);
                self.store(author, operation, register, wanted, outcome);
            }
        }
    }

    /// Merges the answers of several replicas for one key. The result has the newest version, or
    /// all concurrent versions if siblings are kept.
    pub(crate) fn merged(&self, registers: &BTreeMap<ReplicaId, Register>) -> Register {
        let nothing = Register::default();
        registers.values().fold(nothing, |all, register| self.policy.merge(&all, register))
    }

    /// The outcome of a repeated update, if `found` shows that an earlier attempt has already
    /// applied it. Once another update has overwritten the key, the earlier attempt can no longer
    /// be detected, and the result is `None`.
    pub(crate) fn earlier_outcome(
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
            // If the earlier attempt stored no value, it failed on an absent key and changed
            // nothing, so the request can run again.
            Operation::CompareAndSet { .. } => {
                cell.value.is_some().then_some(Outcome::Swapped(true))
            }
            // The earlier attempt left only a tombstone, so the value that it took is no longer
            // known.
            Operation::Take { .. } => Some(Outcome::Indeterminate),
            Operation::Read { .. }
            | Operation::AddReplica(_)
            | Operation::RemoveReplica(_)
            | Operation::Clear
            | Operation::Edit { .. }
            | Operation::Transact { .. }
            | Operation::Certify(_)
            | Operation::Custom(_)
            | Operation::Timed(_) => None,
        }
    }

    /// Computes what `operation` writes and returns if the key's current value and version are
    /// `found`.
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
            | Operation::Custom(_)
            | Operation::Timed(_) => Change::Keep(Outcome::Refused(Refusal::Unsupported)),
        }
    }
}

/// The reply to a read that finds `register`.
fn shown(register: &Register) -> Outcome {
    let mut values = register.values();
    if values.len() > 1 { Outcome::Siblings(values) } else { Outcome::Found(values.pop()) }
}
