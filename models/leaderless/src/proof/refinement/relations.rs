//! Translates states and messages into logical predicates (relations) of the abstract protocol that
//! the theorems are about. These predicates are the facts that a replica may assume before a step,
//! and those that it asserts after the step.

use holdfast_contract::vocabulary::{Outcome, ReplicaId};
use holdfast_prove::refinement::{Side, Thing};

use super::machine::{Attempt, Machine, newest};
use super::things::Things;
use crate::{Message, Pending, Register, Stage};

impl Things<'_> {
    pub(super) fn show_step(&mut self) {
        let (step, key, me) = (self.step, self.key, self.step.handled.me);
        if let Some((from, message)) = step.heard.filter(|_| step.input_key() == Some(key)) {
            self.show_message(Side::Before, (from, me), message);
        }
        for (to, message) in step.sent_about(key) {
            self.show_message(Side::After, (me, *to), message);
        }
        let sides = [(Side::Before, step.was), (Side::After, step.is)];
        let sides = sides.into_iter().filter(|(_, machine)| machine.disk.is_some());
        for (side, machine) in sides.clone() {
            self.show_machine(side, machine);
        }
        // Last, because it speaks of all versions.
        for (side, machine) in sides {
            let held = self.versions.range(..=machine.held(key));
            for version in held.map(|(_, thing)| *thing).collect::<Vec<_>>() {
                self.show(side, "holds", &[self.me, version]);
            }
        }
    }

    fn show_message(&mut self, side: Side, (from, to): (ReplicaId, ReplicaId), message: &Message) {
        match message {
            Message::Ask { tag, .. } => {
                let request = self.request(Attempt::of(from, *tag));
                self.show(side, "asks", &[request]);
            }
            Message::Answer { tag, register } => {
                let request = self.request(Attempt::of(to, *tag));
                self.show_answer(side, request, from, register);
            }
            Message::Store { register, .. }
            | Message::Repair { register, .. }
            | Message::Keep { register, .. }
            | Message::HandOver { register, .. } => self.show_register(side, register),
            Message::Stored { versions, .. } => {
                let (home, version) = (self.replica(from), self.version(versions.last().copied()));
                self.show(side, "stored", &[home, version]);
            }
            // These claim nothing, so no guard can rely on them.
            Message::Kept { .. }
            | Message::HandedOver { .. }
            | Message::Reap { .. }
            | Message::Compare { .. }
            | Message::Summary { .. }
            | Message::Fetch { .. }
            | Message::Prepare { .. }
            | Message::Promise { .. }
            | Message::Propose { .. }
            | Message::Accepted { .. }
            | Message::Preempted { .. }
            | Message::Gather { .. }
            | Message::Gathered { .. }
            | Message::Settle { .. }
            | Message::Settled { .. }
            | Message::Outdated { .. }
            | Message::Disregard(_)
            | Message::Disregarded(_)
            | Message::Recover { .. }
            | Message::Recovered { .. } => {}
        }
    }

    fn show_machine(&mut self, side: Side, machine: Machine<'_>) {
        let (step, key) = (self.step, self.key);
        let (nothing, none) = (self.version(None), self.value(&Outcome::Found(None)));
        self.show(side, "issued", &[nothing]);
        self.show(side, "complete", &[nothing]);
        self.show(side, "carries", &[nothing, none]);
        for (_, register) in machine.kept().filter(|(at, _)| *at == key) {
            self.show_register(side, register);
        }
        for attempt in step.attempts(key) {
            let request = self.request(attempt);
            if machine.has_spent(attempt) {
                self.show(side, "spent", &[self.me, request]);
            }
            if machine.is_asking(attempt, key) {
                self.show(side, "asking", &[self.me, request]);
            }
        }
        for (author, it) in machine.pending().filter(|(_, it)| it.operation.key() == Some(key)) {
            self.show_pending(side, step.attempt(author), it);
        }
    }

    fn show_pending(&mut self, side: Side, attempt: Attempt, pending: &Pending) {
        let request = self.request(attempt);
        self.show(side, "asks", &[request]);
        match &pending.stage {
            Stage::Asking { answers } => {
                answers.iter().for_each(|(from, it)| self.show_answer(side, request, *from, it));
            }
            Stage::Storing { register, holders, .. } => {
                self.show_register(side, register);
                let version = self.version(newest(register));
                let is_own = newest(register).map(Attempt::writing) == Some(attempt);
                self.show(side, if is_own { "writes" } else { "found" }, &[request, version]);
                for id in holders.iter() {
                    let home = self.replica(id);
                    self.show(side, "stored", &[home, version]);
                }
            }
            // These claim nothing, so no guard can rely on them.
            Stage::Preparing { .. }
            | Stage::Accepting { .. }
            | Stage::Gathering { .. }
            | Stage::Settling { .. } => {}
        }
    }

    fn show_answer(&mut self, side: Side, request: Thing, from: ReplicaId, register: &Register) {
        let (home, version) = (self.replica(from), self.version(newest(register)));
        self.show(side, "answered", &[request, home, version]);
        self.show(side, "stored", &[home, version]);
        self.show_register(side, register);
    }

    fn show_register(&mut self, side: Side, register: &Register) {
        for cell in &register.cells {
            let version = self.version(Some(cell.version));
            let value = self.value(&Outcome::Found(cell.value.clone()));
            self.show(side, "issued", &[version]);
            self.show(side, "carries", &[version, value]);
        }
    }
}
