//! Coordination of a client's request: accepted, repeated, given up, answered.

use std::collections::BTreeMap;

use super::step::Turn;
use crate::{
    Agreement, Durable, Fallback, Message, PartialWrite, Patience, Pending, Safeguard, Stage, Tag,
    Timer, Versions, Wanted,
};
use holdfast_contract::vocabulary::{
    Author, ClientId, Context, Key, Operation, Outcome, Refusal, ReplicaSet, Reply, Request, Terms,
    Timestamp,
};

impl Turn<'_> {
    /// Handles a client's request, as its coordinator.
    ///
    /// # Rule 2.1: On request
    /// 1. Drop a request that is in `pending`, or older than the client's entry in `answered`. If it is the request of
    ///    that entry, repeat the reply. Every reply below is kept in `answered`, unless a later one is there.
    /// 2. Refuse a change of members with `ChangeImpossible`, and `Clear` and `Edit` with `Unsupported`.
    /// 3. Add any other request to `pending` as `Asking`, with the clock as `since`. Its reply will have the context of
    ///    its `terms`. Send `Ask` to the other homes, and arm `Resend` and `Deadline`. Then a coordinator that is a
    ///    home counts its own register as an `Answer`.
    ///
    /// On the first page.
    ///
    /// # Other settings
    /// - `n N`, `replicas N`: the homes of a key are the first n replicas of its preference list.
    /// - `w N`, `r N`: the quorums of 2.6 and 2.3. A request may name its own; an update still asks at least r.
    /// - `agreement everything`, `agreement conditional`: every operation, or all but `Write` and `Delete`, goes to 6.1
    ///   in place of step 3.
    pub(crate) fn on_request(&mut self, client: ClientId, request: Request) {
        let author = Author { client, request: request.id };
        if self.is_duplicate(author) {
            return;
        }
        self.observe_token(request.token);
        let is_agreed = match (self.policy.agreement, &request.operation) {
            (Agreement::Nothing, _) => false,
            (Agreement::Everything, _) => true,
            (Agreement::Conditional, Operation::Write { .. } | Operation::Delete { .. }) => false,
            (
                Agreement::Conditional,
                Operation::Read { .. }
                | Operation::Add { .. }
                | Operation::CompareAndSet { .. }
                | Operation::AddReplica(_)
                | Operation::RemoveReplica(_)
                | Operation::Take { .. }
                | Operation::Clear
                | Operation::Edit { .. }
                | Operation::Transact { .. }
                | Operation::Certify(_)
                | Operation::Custom(_),
            ) => true,
        };
        let Some(key) = request.operation.register().cloned() else {
            let is_custom = matches!(request.operation, Operation::Custom(_));
            if request.operation.concerns_data() || is_custom {
                // Every key has homes of its own, and no replica knows all keys. Sets and
                // texts are for replicas that converge.
                self.finish(author, Outcome::Refused(Refusal::Unsupported));
            } else {
                self.on_change(author, &request);
            }
            return;
        };
        self.take_on(author, &request);
        match &request.operation {
            _ if is_agreed => self.prepare(author, request.operation, &key),
            Operation::Write { value, .. } if self.policy.versions != Versions::Query => {
                let value = Some(value.clone());
                self.write(author, request.operation, &key, value);
            }
            Operation::Delete { .. } if self.policy.versions != Versions::Query => {
                self.write(author, request.operation, &key, None);
            }
            Operation::Read { .. }
            | Operation::Write { .. }
            | Operation::Delete { .. }
            | Operation::Add { .. }
            | Operation::CompareAndSet { .. }
            | Operation::AddReplica(_)
            | Operation::RemoveReplica(_)
            | Operation::Take { .. }
            | Operation::Clear
            | Operation::Edit { .. }
            | Operation::Transact { .. }
            | Operation::Certify(_)
            | Operation::Custom(_) => self.ask(author, request.operation, &key),
        }
    }

    /// Whether the request is under way or answered. The client's last answer is sent again.
    fn is_duplicate(&mut self, author: Author) -> bool {
        if self.replica.pending.contains_key(&author) {
            return true;
        }
        let last = self.replica.answered.get(&author.client);
        let Some(last) = last.filter(|last| last.request >= author.request) else { return false };
        if !self.policy.has(Safeguard::DuplicatesRecognised) {
            return false;
        }
        if last.request == author.request {
            let last = last.clone();
            self.effects.reply.push((author.client, last));
        }
        true
    }

    /// Starts to coordinate the request, on the terms that it carries.
    pub(crate) fn take_on(&mut self, author: Author, request: &Request) {
        let (operation, terms) = (request.operation.clone(), request.terms.clone());
        let since = self.policy.patience.map(|_| self.now);
        let stage = Stage::Asking { answers: BTreeMap::new() };
        self.replica.pending.insert(author, Pending { operation, terms, since, stage });
    }

    /// The write quorum for a request of `author`.
    pub(crate) fn write_quorum(&self, author: Author) -> u8 {
        let said = self.replica.pending.get(&author).and_then(|of| of.terms.write_quorum);
        said.unwrap_or_else(|| self.enough(self.policy.write_quorum))
    }

    /// The read quorum for a request of `author`.
    pub(crate) fn read_quorum(&self, author: Author) -> u8 {
        let said = self.replica.pending.get(&author).and_then(|of| of.terms.read_quorum);
        said.unwrap_or_else(|| self.enough(self.policy.read_quorum))
    }

    /// Causal context of the client: the updates of `key` that the author of this request has seen.
    pub(crate) fn known(&self, author: Author, key: &Key) -> Context {
        let said = self.replica.pending.get(&author).and_then(|of| of.terms.context.as_ref());
        let shown = || self.replica.shown.get(&(author.client, key.clone()));
        said.or_else(shown).cloned().unwrap_or_default()
    }

    /// Records the causal context that is returned to the client.
    pub(crate) fn show(&mut self, author: Author, key: &Key, seen: &Context) {
        let pending = self.replica.pending.get_mut(&author);
        match pending.and_then(|pending| pending.terms.context.as_mut()) {
            Some(context) => context.merge(seen),
            None => {
                let shown = self.replica.shown.entry((author.client, key.clone()));
                shown.or_default().merge(seen);
            }
        }
    }

    /// Starts to wait for homes, and arms the timers.
    pub(crate) fn wait(&mut self, author: Author, operation: Operation, stage: Stage) {
        let (terms, since) = match self.replica.pending.remove(&author) {
            Some(Pending { terms, since, .. }) => (terms, since),
            None => (Terms::default(), None),
        };
        self.replica.pending.insert(author, Pending { operation, terms, since, stage });
        self.effects.arm.extend([Timer::Resend, Timer::Deadline]);
        match self.policy.fallback {
            Fallback::Nobody => {}
            Fallback::KeepsHints | Fallback::CountsForWrites | Fallback::CountsForReads => {
                self.effects.arm.push(Timer::Fallback);
            }
        }
    }

    /// Answers the client.
    pub(crate) fn finish(&mut self, author: Author, outcome: Outcome) {
        let Author { client, request } = author;
        let context = self.replica.pending.remove(&author).and_then(|of| of.terms.context);
        let reply = Reply { request, outcome, token: self.token(), context };
        // The client may have gone on to another request: then a repeated request is that one.
        let answered = self.replica.answered.entry(client).or_insert_with(|| reply.clone());
        if answered.request < request {
            answered.clone_from(&reply);
        }
        self.effects.reply.push((client, reply));
    }

    pub(crate) const fn tag(&self, author: Author) -> Tag {
        let Durable { incarnation, homes, .. } = self.replica.durable;
        Tag { author, incarnation, homes }
    }

    /// The request that `tag` belongs to, if it is still under way.
    pub(crate) fn pending_for(&mut self, tag: Tag) -> Option<&mut Pending> {
        let is_asked = tag == self.tag(tag.author);
        self.replica.pending.get_mut(&tag.author).filter(|_| is_asked)
    }

    /// Repeats messages to homes that have not answered.
    ///
    /// # Rule 2.7: On timer `Resend`
    /// 1. Repeat the `Ask` or `Store` of each request in `pending` to the homes that have not answered it. Arm the
    ///    timer if any request is pending.
    ///
    /// On the first page.
    pub(crate) fn on_resend(&mut self) {
        for author in self.authors() {
            let Some(Pending { operation, stage, .. }) = self.replica.pending.get(&author) else {
                continue;
            };
            let (key, stage) = (operation.key().cloned(), stage.clone());
            match key {
                Some(key) => self.ask_again(author, key, &stage),
                None => self.change_again(author, &stage),
            }
        }
        self.reap_again();
        if !self.replica.pending.is_empty() || !self.replica.reaping.is_empty() {
            self.effects.arm.push(Timer::Resend);
        }
    }

    fn ask_again(&mut self, author: Author, key: Key, stage: &Stage) {
        let tag = self.tag(author);
        let homes = self.other_homes(&key);
        let (silent, message) = match stage {
            Stage::Asking { answers } => {
                let answered: ReplicaSet = answers.keys().copied().collect();
                (homes.difference(answered), Message::Ask { tag, key })
            }
            Stage::Storing { register, holders, wanted, .. } => {
                let wanted = match wanted {
                    Wanted::Homes(_) => homes,
                    Wanted::All(homes) => homes.without(self.me),
                };
                let register = register.clone();
                (wanted.difference(*holders), Message::Store { tag, key, register })
            }
            Stage::Preparing { ballot, promises } => {
                let promised: ReplicaSet = promises.keys().copied().collect();
                (homes.difference(promised), Message::Prepare { tag, key, ballot: *ballot })
            }
            Stage::Accepting { register, accepted, .. } => {
                let register = register.clone();
                (homes.difference(*accepted), Message::Propose { tag, key, register })
            }
            // Those are about all keys.
            Stage::Gathering { .. } | Stage::Settling { .. } => return,
        };
        for home in silent.iter() {
            self.send(home, message.clone());
        }
    }

    /// Deadline: too few homes have answered in time. Homes that have stored the update keep it.
    ///
    /// # Rule 2.8: On timer `Deadline`
    /// 1. A request is *overdue* once the clock is at least 1,000 ticks beyond its `since`. Answer each overdue
    ///    request, and drop it from `pending`: an update that is `Storing` with `Indeterminate`, and any other request
    ///    with the refusal `Unavailable`.
    /// 2. Arm the timer if any request is still pending.
    ///
    /// On the first page.
    ///
    /// # Other settings
    /// - `partial failed`: 2.8 answers such an update with `Unavailable`, too.
    /// - `agreement conditional`, `agreement everything`: 2.7 also repeats `Prepare` and `Propose`, and 2.8 treats
    ///   `Accepting` as it treats `Storing`.
    pub(crate) fn on_deadline(&mut self) {
        for author in self.authors_since(|patience| patience.deadline) {
            let Some(Pending { operation, stage, .. }) = self.replica.pending.get(&author) else {
                continue;
            };
            let unavailable = Outcome::Refused(Refusal::Unavailable);
            let outcome = match (stage, self.policy.partial) {
                (Stage::Asking { .. } | Stage::Preparing { .. }, _) => unavailable,
                (Stage::Gathering { .. } | Stage::Settling { .. }, _) => Outcome::Indeterminate,
                (Stage::Storing { .. } | Stage::Accepting { .. }, _) if !operation.is_update() => {
                    unavailable
                }
                (Stage::Storing { .. } | Stage::Accepting { .. }, PartialWrite::Failed) => {
                    unavailable
                }
                (Stage::Storing { .. } | Stage::Accepting { .. }, PartialWrite::Indeterminate) => {
                    Outcome::Indeterminate
                }
            };
            self.finish(author, outcome);
        }
        if !self.replica.pending.is_empty() {
            self.effects.arm.push(Timer::Deadline);
        }
    }

    /// The authors of requests whose time has run out.
    pub(crate) fn authors_since(&self, patience: impl Fn(&Patience) -> u64) -> Vec<Author> {
        let given = self.policy.patience.as_ref().map_or(0, patience);
        let due = self.replica.pending.iter().filter(|(_, of)| self.is_due(of.since, given));
        due.map(|(author, _)| *author).collect()
    }

    /// Whether `given` ticks have passed since then, where requests are timed one by one.
    pub(crate) fn is_due(&self, since: Option<Timestamp>, given: u64) -> bool {
        since.is_none_or(|since| since.0.saturating_add(given) <= self.now.0)
    }
}
