//! Finds the actions that the abstract protocol requires in response to an input, but that the
//! replica's real step has not taken. Omitting such an action is correct only if its precondition
//! in the abstract protocol is false.

use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{Author, ReplicaId, Version};

use super::Actions;
use super::machine::{Attempt, newest};
use crate::{Message, Register, Stage, Tag, Wanted};

impl Actions<'_, '_> {
    pub(super) fn omissions(&mut self) {
        let (step, handled) = (self.step, self.step.handled);
        if step.input_key() != Some(self.key) {
            return;
        }
        // The theorems leave recovery out: a recovering replica only stores.
        let is_recovering = step.was.disk.is_some_and(|disk| disk.recovering.is_some());
        if let Some(Input::Request { from, request }) = handled.input {
            let author = Author { client: *from, request: request.id };
            if !step.begins(author) && !is_recovering {
                let request = self.things.request(step.attempt(author));
                self.things.omit("ask", &[request]);
            }
        }
        let Some((from, message)) = step.heard else { return };
        let is_answered = handled.sent_to(from).next().is_some();
        match message {
            Message::Ask { tag, .. } if !is_answered && !is_recovering => {
                let request = self.things.request(Attempt::of(from, *tag));
                let version = self.things.version(step.was.held(self.key));
                self.things.omit("answer", &[request, version]);
            }
            Message::Store { register, .. } | Message::HandOver { register, .. } => {
                self.omit_store(register, is_answered)
            }
            Message::Repair { register, .. } => self.omit_store(register, true),
            Message::Answer { tag, register } => self.omit_find(from, *tag, register),
            Message::Stored { tag, versions } => self.omit_completion(from, *tag, versions),
            _ => {}
        }
    }

    fn omit_store(&mut self, register: &Register, is_answered: bool) {
        let (handled, version) = (self.step.handled, newest(register));
        let is_home = handled.protocol.homes(self.key).contains(handled.me);
        if is_home && (!is_answered || self.step.is.held(self.key) < version) {
            let version = self.things.version(version);
            self.things.omit("store", &[version]);
        }
    }

    fn omit_find(&mut self, from: ReplicaId, tag: Tag, register: &Register) {
        let step = self.step;
        let (Some(Stage::Asking { answers }), Some(Stage::Asking { .. })) =
            (step.was.stage(tag.author), step.is.stage(tag.author))
        else {
            return;
        };
        let mut answers = answers.clone();
        answers.entry(from).or_insert_with(|| register.clone());
        let quorum = self.things.read_quorum(answers.keys().copied().collect());
        let found = self.things.version(answers.values().filter_map(newest).max());
        let request = self.things.request(step.attempt(tag.author));
        self.things.omit("find", &[request, found, quorum]);
    }

    fn omit_completion(&mut self, from: ReplicaId, tag: Tag, versions: &[Version]) {
        let step = self.step;
        let Some(Stage::Storing { register, wanted: Wanted::Homes(_), .. }) =
            step.is.stage(tag.author)
        else {
            return;
        };
        let is_current =
            tag.incarnation == step.was.incarnation() && register.versions() == versions;
        let holders = step.was.holders(tag.author).with(from);
        if is_current && let Some(quorum) = self.things.write_quorum(holders) {
            let version = self.things.version(newest(register));
            self.things.omit("complete", &[version, quorum]);
        }
    }
}
