//! Handles a request at its coordinator, which accepts the request, resends its messages, times it
//! out, and replies to the client.
//!
//! A replica coordinates each request on the client's behalf. All protocols can therefore share one
//! kind of client, and the model checker explores crashes of the coordinator.
//!
//! Only the coordinator remembers its replies, so only the coordinator can detect a duplicate
//! request. If another replica coordinated the duplicate of a write, the old value could overwrite
//! a newer one. To prevent that, a node accepts a write only if the same node assigned the write's
//! request number.

use std::collections::BTreeMap;

use super::step::StepContext;
use crate::{
    Agreement, Durable, Fallback, Message, PartialWrite, Patience, Pending, Safeguard, Stage, Tag,
    Timer, Versions, Wanted,
};
use holdfast_contract::vocabulary::{
    Author, ClientId, Context, Key, Operation, Outcome, Refusal, ReplicaSet, Reply, Request,
    RequestOptions, Timestamp, Value,
};

impl StepContext<'_> {
    /// Handles a client's request. This replica becomes the request's coordinator.
    ///
    /// # Core rule 2.1: On request
    /// 1. Drop the request if `pending` has it or a later one of its client, or if it is older than
    ///    the client's request in `answered`. If it is the request in `answered`, send the recorded
    ///    reply again, and stop.
    ///    Whenever the coordinator replies to a client, it saves the reply in `answered`, unless it
    ///    has already answered a later request of that client.
    /// 2. Refuse a membership change with `ChangeImpossible`. Refuse `Clear` and `Edit` with
    ///    `Unsupported`.
    /// 3. Start the query phase of any other request: add the request to `pending`, with
    ///    `stage := Asking` and the arrival time `since := now`. If the request's `terms` have a
    ///    causal context, the eventual reply carries that context.
    /// 4. Send `Ask` to the other replicas of the key, and arm `Resend` and `Deadline`. If the
    ///    coordinator is itself a replica of the key, it then counts its own register as an
    ///    `Answer`.
    ///
    /// # Other settings
    /// - `n N`, `replicas N`: the cluster has `replicas` replicas, and a key is stored on the first
    ///   n replicas of its preference list.
    /// - `w N`, `r N`: the store phase waits for w replicas (rule 2.6), and the query phase waits
    ///   for r replicas (rule 2.3). A request may override w and r, but the query phase of an
    ///   update still waits for at least the configured r.
    /// - `agreement everything`, `agreement conditional`: the coordinator of a new request (rule
    ///   2.1) starts Paxos (rule 6.1) instead of the query phase. With `everything` it does so for
    ///   every operation, and with `conditional` for every operation except `Write` and `Delete`.
    ///   But a `Read` or `Take` of a key of which the coordinator stores nothing begins with the
    ///   query phase, in which no fallback replica counts. If `found` is not empty, it then starts
    ///   Paxos, instead of steps 2 to 5 of rule 2.3. Otherwise nothing has been chosen, and a round
    ///   would leave a promise and a tombstone for every absent key.
    pub(crate) fn on_request(&mut self, client: ClientId, request: Request) {
        let author = Author { client, request: request.id };
        if self.is_duplicate(author) {
            return;
        }
        self.observe_token(request.token);
        let Some(key) = request.operation.register().cloned() else {
            return self.on_request_without_key(author, &request);
        };
        self.add_pending(author, &request);
        let only_looks =
            matches!(request.operation, Operation::Read { .. } | Operation::Take { .. })
                && self.held(&key).is_empty();
        if self.needs_agreement(&request.operation) && !only_looks {
            self.prepare(author, request.operation, &key);
        } else if let Some(value) = self.written_without_query(&request.operation) {
            self.write(author, request.operation, &key, value);
        } else {
            self.ask(author, request.operation, &key);
        }
    }

    /// Handles a request that names no single register. Part of rule 2.1.
    fn on_request_without_key(&mut self, author: Author, request: &Request) {
        let is_foreign = matches!(request.operation, Operation::Custom(_) | Operation::Timed(_));
        if request.operation.concerns_data() || is_foreign {
            // `Clear` cannot delete all keys, because keys are on different replicas and no replica
            // knows them all. `Edit` changes a set or a text, and only the convergent (CRDT)
            // protocol has these types.
            self.finish(author, Outcome::Refused(Refusal::Unsupported));
        } else {
            self.on_change(author, request);
        }
    }

    /// Whether the settings have `operation` decided by Paxos.
    pub(crate) fn needs_agreement(&self, operation: &Operation) -> bool {
        match (self.policy.agreement, operation) {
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
                | Operation::Custom(_)
                | Operation::Timed(_),
            ) => true,
        }
    }

    /// The value that a `Write` or `Delete` stores at once, if the settings choose its version
    /// without a query phase.
    fn written_without_query(&self, operation: &Operation) -> Option<Option<Value>> {
        if self.policy.versions == Versions::Query {
            None
        } else if let Operation::Write { value, .. } = operation {
            Some(Some(value.clone()))
        } else {
            matches!(operation, Operation::Delete { .. }).then_some(None)
        }
    }

    /// Returns whether the request, or a later one of its client, is already pending or answered.
    /// If it is the client's last answered request, resends the reply.
    fn is_duplicate(&mut self, author: Author) -> bool {
        // A write that its client has given up would replace the sibling of the next one.
        let next = self.replica.pending.range(author..).next();
        if next.is_some_and(|(it, _)| it.client == author.client) {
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

    /// Records the request as in progress (`pending`), with any quorum sizes and causal context
    /// that the client has set for it.
    pub(crate) fn add_pending(&mut self, author: Author, request: &Request) {
        let (operation, terms) = (request.operation.clone(), request.terms.clone());
        let since = self.policy.patience.map(|_| self.now.monotonic);
        let stage = Stage::Asking { answers: BTreeMap::new() };
        self.replica.pending.insert(author, Pending { operation, terms, since, stage });
    }

    /// The size of the write quorum for the request with the id `author`. A request may override
    /// the configured size.
    pub(crate) fn write_quorum(&self, author: Author) -> u8 {
        let said = self.replica.pending.get(&author).and_then(|of| of.terms.write_quorum);
        said.unwrap_or_else(|| self.enough(self.policy.write_quorum))
    }

    /// The size of the read quorum for the request with the id `author`. A request may override the
    /// configured size.
    pub(crate) fn read_quorum(&self, author: Author) -> u8 {
        let said = self.replica.pending.get(&author).and_then(|of| of.terms.read_quorum);
        said.unwrap_or_else(|| self.enough(self.policy.read_quorum))
    }

    /// Returns the client's causal context for `key`: the updates that the client has seen. The
    /// context comes from the request, or else from the coordinator's own record for that client
    /// (`shown`).
    pub(crate) fn known(&self, author: Author, key: &Key) -> Context {
        let said = self.replica.pending.get(&author).and_then(|of| of.terms.context.as_ref());
        let shown = || self.replica.shown.get(&(author.client, key.clone()));
        said.or_else(shown).cloned().unwrap_or_default()
    }

    /// Adds `seen` to the client's causal context, so that the client's next write replaces those
    /// versions. Only siblings need a context.
    pub(crate) fn show(&mut self, author: Author, key: &Key, seen: &Context) {
        if !self.policy.keeps_siblings() {
            return;
        }
        let pending = self.replica.pending.get_mut(&author);
        match pending.and_then(|pending| pending.terms.context.as_mut()) {
            Some(context) => context.merge(seen),
            None => {
                let shown = self.replica.shown.entry((author.client, key.clone()));
                shown.or_default().merge(seen);
            }
        }
    }

    /// Moves the request to `stage`, and arms the timers that it needs while it waits for answers.
    pub(crate) fn wait(&mut self, author: Author, operation: Operation, stage: Stage) {
        let (terms, since) = match self.replica.pending.remove(&author) {
            Some(Pending { terms, since, .. }) => (terms, since),
            None => (RequestOptions::default(), None),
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

    /// Ends the request: replies to the client, and records the reply in case the client repeats
    /// the request.
    pub(crate) fn finish(&mut self, author: Author, outcome: Outcome) {
        let Author { client, request } = author;
        let context = self.replica.pending.remove(&author).and_then(|of| of.terms.context);
        let reply = Reply { request, outcome, token: self.token(), context };
        // The client may have given up and sent a later request. Keep the later reply, since the
        // client can only repeat that request.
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

    /// Finds the pending request that an answer belongs to, by the answer's correlation id `tag`. A
    /// tag from before a restart or a membership change matches no request.
    pub(crate) fn pending_for(&mut self, tag: Tag) -> Option<&mut Pending> {
        let is_asked = tag == self.tag(tag.author);
        self.replica.pending.get_mut(&tag.author).filter(|_| is_asked)
    }

    /// Resends messages to the replicas that have not answered, because the network may have lost
    /// them.
    ///
    /// # Core rule 2.7: On timer `Resend`
    /// 1. For each request in `pending`, resend its current message, `Ask` or `Store`, to those
    ///    replicas of the key that have not answered that message.
    /// 2. If any request is pending, arm `Resend` again.
    pub(crate) fn on_resend(&mut self) {
        for author in self.authors() {
            let Some(Pending { operation, stage, .. }) = self.replica.pending.get(&author) else {
                continue;
            };
            let (key, stage) = (operation.key().cloned(), stage.clone());
            match key {
                Some(key) => self.ask_again(author, key, &stage),
                None => self.resend_transfer(author, &stage),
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
            // These stages belong to membership changes. The function `resend_transfer` resends
            // their messages.
            Stage::Gathering { .. } | Stage::Settling { .. } => return,
        };
        for home in silent.iter() {
            self.send(home, message.clone());
        }
    }

    /// Ends the requests that have not reached their quorum in time. Nothing is rolled back:
    /// replicas that have stored an update keep it.
    ///
    /// # Core rule 2.8: On timer `Deadline`
    /// 1. A request times out 1000 ticks after it arrived (`now ≥ since + 1000`). Reply to each
    ///    such request, and remove it from `pending`. ABD would wait forever, but a client needs a
    ///    reply even if no quorum is reachable.
    /// 2. If an update times out in its store phase, the reply is `Indeterminate`, because some
    ///    replicas may have stored the update. For any other request that times out, the reply is
    ///    the refusal `Unavailable`.
    /// 3. If any request is still pending, arm `Deadline` again.
    ///
    /// # Other settings
    /// - `partial failed`: if an update times out in its store phase (rule 2.8), the reply is the
    ///   refusal `Unavailable` instead of `Indeterminate`. The update may nevertheless take effect.
    /// - `agreement conditional`, `agreement everything`: the coordinator also resends unanswered
    ///   `Prepare` and `Propose` messages (rule 2.7). A timeout in phase 2 of Paxos (`Accepting`)
    ///   leads to the same reply as a timeout in the store phase (rule 2.8).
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

    /// Returns the ids of the pending requests that have timed out. The function `patience` selects
    /// which of the configured timeouts applies.
    pub(crate) fn authors_since(&self, patience: impl Fn(&Patience) -> u64) -> Vec<Author> {
        let given = self.policy.patience.as_ref().map_or(0, patience);
        let due = self.replica.pending.iter().filter(|(_, of)| self.is_due(of.since, given));
        due.map(|(author, _)| *author).collect()
    }

    /// Whether at least `given` ticks have passed since the time `since`. A request without a start
    /// time is always due.
    pub(crate) fn is_due(&self, since: Option<Timestamp>, given: u64) -> bool {
        since.is_none_or(|since| since.0.saturating_add(given) <= self.now.monotonic.0)
    }
}
