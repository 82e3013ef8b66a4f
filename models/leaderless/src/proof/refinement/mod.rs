//! Defines the refinement mapping, which translates a step of the real state machine into actions
//! of the abstract protocol that was proved correct. The step is valid if the abstract protocol
//! allows these actions.
//!
//! The abstract protocol has only one key, so a step gets a separate translation (an `Account`) for
//! each key that it touches. `machine` extracts the facts of a step, and `things` maps its
//! versions, requests and quorums to abstract objects. `relations` translates states and messages
//! into abstract relations. `required` lists the required actions, which a step must not omit, and
//! `results` checks the values that requests write and return.

mod machine;
mod required;
pub(crate) mod results;
mod relations;
mod things;

use std::collections::BTreeMap;
use std::sync::LazyLock;

use holdfast_cluster::Handled;
use holdfast_contract::vocabulary::{
    Author, Key, Operation, Outcome, Refusal, ReplicaId, ReplicaSet, Version,
};
use holdfast_prove::refinement::{Refinement, Side};

use super::{QUORUM_READS, QUORUM_REGISTER};
use crate::{Leaderless, Message, Register, Stage};
use holdfast_theorems::leaderless::state::OWN;
use machine::{Attempt, Step, newest};
use things::Things;

type Prepared = LazyLock<Result<Refinement, String>>;

static REGISTER: Prepared = LazyLock::new(|| Refinement::of(&QUORUM_REGISTER, OWN));
static READS: Prepared = LazyLock::new(|| Refinement::of(&QUORUM_READS, OWN));

impl Leaderless {
    /// Whether the theorem for its way of reading allows `step`.
    pub(crate) fn theorem_allows(step: &Handled<'_, Self>) -> Result<(), String> {
        allows(if step.protocol.completes_reads() { &REGISTER } else { &READS }, step)
    }

    /// Whether `quorum-register` allows `step`, whatever the settings.
    pub(crate) fn register_allows(step: &Handled<'_, Self>) -> Result<(), String> {
        allows(&REGISTER, step)
    }
}

fn allows(refinement: &Prepared, handled: &Handled<'_, Leaderless>) -> Result<(), String> {
    let (refinement, step) = (refinement.as_ref()?, Step::of(handled)?);
    step.keys().iter().try_for_each(|key| {
        let mut things = Things::new(refinement.account(handled.is_told), &step, key);
        Actions { step: &step, key, things: &mut things }.take();
        things.show_step();
        things.judge()
    })?;
    results::are_right(handled)
}

/// The actions of a step at one key.
struct Actions<'a, 'b> {
    step: &'a Step<'a>,
    key: &'a Key,
    things: &'a mut Things<'b>,
}

/// The answers to a request, by their senders.
type Answers = BTreeMap<ReplicaId, Option<Version>>;

impl Actions<'_, '_> {
    fn take(&mut self) {
        let Step { was, is, .. } = self.step;
        if was.disk.is_none() {
            return self.things.start();
        }
        for (author, operation) in self.step.requests(self.key) {
            self.coordinate(author, operation);
        }
        for (to, message) in self.step.sent_about(self.key) {
            self.serve(*to, message);
        }
        if is.held(self.key) != was.held(self.key) {
            self.store(is.held(self.key));
        }
        if self.step.handled.is_obliged {
            self.omissions();
        }
        for attempt in self.step.attempts(self.key) {
            let was_open = !was.has_spent(attempt)
                || was.is_asking(attempt, self.key)
                || self.step.begins(attempt.author);
            if was_open && is.has_spent(attempt) && !is.is_asking(attempt, self.key) {
                let request = self.things.request(attempt);
                self.things.take("close", &[request]);
            }
        }
    }

    /// A home's reply to a coordinator.
    fn serve(&mut self, to: ReplicaId, message: &Message) {
        if let Message::Answer { tag, register } = message {
            self.answer(Attempt::of(to, *tag), newest(register));
        } else if let Message::Stored { versions, .. } = message {
            self.store(versions.last().copied());
        }
    }

    fn answer(&mut self, attempt: Attempt, version: Option<Version>) {
        let (request, version) = (self.things.request(attempt), self.things.version(version));
        self.things.take("answer", &[request, version]);
    }

    fn store(&mut self, version: Option<Version>) {
        let version = self.things.version(version);
        self.things.take("store", &[version]);
    }

    fn coordinate(&mut self, author: Author, operation: &Operation) {
        let (step, attempt) = (self.step, self.step.attempt(author));
        let answers = self.ask(attempt);
        let found = answers.iter().flat_map(BTreeMap::values).copied().max().flatten();
        let (storing, outcome) = (step.storing(attempt, self.key), step.result(author));
        let succeeds = outcome.is_some_and(|it| !is_refusal(it));
        let version = storing.map_or(found, newest);
        if let Some(answers) = answers.as_ref().filter(|_| storing.is_some() || succeeds) {
            let quorum = self.things.read_quorum(answers.keys().copied().collect());
            let (request, newest) = (self.things.request(attempt), self.things.version(found));
            self.things.take("find", &[request, newest, quorum]);
            if let Some(register) = storing.filter(|_| operation.is_update() && version != found) {
                self.issue(attempt, operation, found, register);
            }
        }
        let holders = self.holders(attempt, version, answers.unwrap_or_default());
        let (request, thing) = (self.things.request(attempt), self.things.version(version));
        let Some(outcome) = outcome else { return };
        if !succeeds {
            return self.things.take("refuse", &[request]);
        }
        if let Some(quorum) = self.things.write_quorum(holders) {
            self.things.take("complete", &[thing, quorum]);
        }
        if operation.is_update() && has_effect(outcome) {
            self.things.take("acknowledge", &[request, thing]);
        } else {
            // An update that changes nothing has read the value that its answer depends on.
            let read = step.register_with(version, attempt, self.key).and_then(Register::latest);
            let read = Outcome::Found(read.and_then(|it| it.value.clone()));
            let value =
                self.things.value(if let Outcome::Found(_) = outcome { outcome } else { &read });
            self.things.take("return", &[request, thing, value]);
        }
    }

    /// The answers that the coordinator has or hears, if it waits for any. It answers itself when
    /// it begins.
    fn ask(&mut self, attempt: Attempt) -> Option<Answers> {
        let (step, mut answers) = (self.step, Answers::new());
        if step.begins(attempt.author) {
            let request = self.things.request(attempt);
            self.things.take("ask", &[request]);
            if step.handled.protocol.homes(self.key).contains(attempt.coordinator) {
                self.answer(attempt, step.was.held(self.key));
                answers.insert(attempt.coordinator, step.was.held(self.key));
            }
        } else if let Some(Stage::Asking { answers: known }) = step.was.stage(attempt.author) {
            answers.extend(known.iter().map(|(from, register)| (*from, newest(register))));
        } else {
            return None;
        }
        if let Some((from, Message::Answer { tag, register })) = step.heard
            && tag.author == attempt.author
        {
            answers.entry(from).or_insert_with(|| newest(register));
        }
        Some(answers)
    }

    fn issue(
        &mut self,
        attempt: Attempt,
        asked: &Operation,
        found: Option<Version>,
        new: &Register,
    ) {
        let things = &mut *self.things;
        let written = new.latest().and_then(|cell| cell.value.clone());
        let (request, found) = (things.request(attempt), things.version(found));
        let (new, value) = (things.version(newest(new)), things.value(&Outcome::Found(written)));
        // `results` compares the value of an update that reads first.
        let wanted = if let Operation::Write { value, .. } = asked {
            things.value(&Outcome::Found(Some(value.clone())))
        } else if let Operation::Delete { .. } = asked {
            things.value(&Outcome::Found(None))
        } else {
            value
        };
        things.show(Side::Before, "puts", &[request, wanted]);
        things.take("issue", &[request, found, new, value]);
    }

    /// The replicas that have said that they hold `version`. The coordinator stores it if it counts
    /// itself.
    fn holders(
        &mut self,
        attempt: Attempt,
        version: Option<Version>,
        answers: Answers,
    ) -> ReplicaSet {
        let (step, me) = (self.step, attempt.coordinator);
        let agreeing = answers.into_iter().filter(|(_, answer)| *answer == version);
        let mut holders: ReplicaSet = agreeing.map(|(from, _)| from).collect();
        holders = holders.union(step.was.holders(attempt.author));
        if let Some((from, Message::Stored { tag, .. })) = step.heard
            && tag.author == attempt.author
        {
            holders = holders.with(from);
        }
        let counts_itself = step.is.holders(attempt.author).contains(me)
            || step.result(attempt.author).is_some() && step.is.held(self.key) >= version;
        if counts_itself && !holders.contains(me) {
            self.store(version);
            holders = holders.with(me);
        }
        holders
    }
}

/// Whether a reply is a refusal that reveals nothing about the key's value.
const fn is_refusal(outcome: &Outcome) -> bool {
    matches!(outcome, Outcome::Refused(it) if !matches!(it, Refusal::NotANumber | Refusal::OutOfRange))
}

/// Whether the reply to an update says that it has taken effect.
const fn has_effect(outcome: &Outcome) -> bool {
    !matches!(outcome, Outcome::Refused(_) | Outcome::Swapped(false) | Outcome::Found(None))
}
