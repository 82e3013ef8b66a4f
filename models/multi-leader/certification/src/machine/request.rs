//! The life cycle of a client's request at the replica that receives it. The request waits until
//! the replica has applied enough of the log, is then executed, and is answered once its log entry
//! has been committed and checked for conflicts.

use std::ops::RangeInclusive;

use super::state::{Asked, Replica};
use super::step::StepContext;
use crate::{Message, SnapshotRule};
use holdfast_contract::vocabulary::{
    Author, ClientId, LogPosition, Operation, Outcome, Refusal, Request, RequestId, Token,
};
use holdfast_single_leader::{self as single_leader, Participant};

impl StepContext<'_> {
    /// Queues a client's request. `settle` executes the request as soon as this replica has applied
    /// enough of the log.
    ///
    /// # Core rule 2.1: On request
    /// 1. Drop the request if it, or a later request of the same client, is already in `asked` or
    ///    `pending`. Otherwise remove the client's earlier requests from both tables, because the
    ///    client no longer waits for them.
    /// 2. Add the request to `asked`, with its token as `seen`. But a replica that is no member
    ///    refuses every request with `NotLeader`.
    ///
    /// # Other settings
    /// - `snapshot barrier`: when a request arrives (rule 2.1), the replica also sends the leader a
    ///   read barrier (`End`), like Raft's read index. The log position in the answer is stored as
    ///   the request's `end`. The request is executed (rule 2.2) only once `exposed` has also
    ///   reached that position. So the request sees every write that was acknowledged before it
    ///   arrived.
    pub(crate) fn on_request(&mut self, client: ClientId, request: Request) {
        let Request { id, token, operation, .. } = request;
        let author = Author { client, request: id };
        if let Some(refusal) = self.refusal(&operation) {
            return self.reply(author, Outcome::Refused(refusal), Token::default());
        }
        if self.latest(client) >= Some(id) {
            // ignored: this request is already in progress, or its client has sent a later one.
            return;
        }
        self.give_up_before(author);
        self.replica.asked.insert(author, Asked { operation, seen: token.0, end: None });
        self.ask_for_end(author);
    }

    /// The reason to refuse `operation`, if this protocol does not support it or this replica has
    /// no store that the leader keeps up to date.
    fn refusal(&self, operation: &Operation) -> Option<Refusal> {
        match &self.replica.log {
            Participant::Replica(copy) if copy.members.contains(self.me) => {}
            Participant::Replica(other) | Participant::Witness(other) => {
                return Some(Refusal::NotLeader { leader: other.leader });
            }
            Participant::Controller(controller) => {
                return Some(Refusal::NotLeader { leader: controller.registry.leader });
            }
            Participant::Monitor(_) => return Some(Refusal::NotLeader { leader: None }),
        }
        match operation {
            Operation::Read { .. }
            | Operation::Write { .. }
            | Operation::Delete { .. }
            | Operation::Add { .. }
            | Operation::CompareAndSet { .. }
            | Operation::Take { .. }
            | Operation::Transact { .. }
            | Operation::Timed(_) => None,
            // `Clear` cannot list the keys that it writes, because other replicas may be creating
            // keys concurrently. A key holds a plain value rather than a set or a text. Only
            // replicas may submit `Certify`.
            Operation::Clear
            | Operation::Edit { .. }
            | Operation::Certify(_)
            | Operation::Custom(_) => Some(Refusal::Unsupported),
            Operation::AddReplica(_) | Operation::RemoveReplica(_) => {
                Some(Refusal::ChangeImpossible)
            }
        }
    }

    /// The highest number among the client's requests that are in progress at this replica.
    fn latest(&self, client: ClientId) -> Option<RequestId> {
        let of_client = of(client, RequestId(u64::MAX));
        let pending = self.replica.pending.range(of_client.clone()).next_back();
        let asked = self.replica.asked.range(of_client).next_back();
        let pending = pending.map(|(author, _)| author.request);
        pending.max(asked.map(|(author, _)| author.request))
    }

    /// Discards the client's requests that are older than the request that `author` identifies,
    /// because the client no longer waits for them. They are not resent, but a transaction that was
    /// already submitted may still reach the log.
    fn give_up_before(&mut self, author: Author) {
        let Some(last) = author.request.0.checked_sub(1) else { return };
        let earlier = || of(author.client, RequestId(last));
        let Replica { asked, pending, .. } = &mut *self.replica;
        let begun = pending.range(earlier()).map(|(author, _)| *author);
        let given_up: Vec<Author> =
            begun.chain(asked.range(earlier()).map(|(author, _)| *author)).collect();
        for author in given_up {
            asked.remove(&author);
            pending.remove(&author);
        }
    }

    /// If a read barrier is configured, asks the leader for a log position that covers every write
    /// acknowledged to a client. The request then waits until this replica has applied the log that
    /// far, so that its snapshot includes those writes.
    pub(crate) fn ask_for_end(&mut self, author: Author) {
        match self.policy.snapshot {
            SnapshotRule::Local => {}
            SnapshotRule::Barrier => self.send_to_leader(Message::End(author)),
        }
    }

    /// Records the leader's answer to a read barrier: the log position that the request's snapshot
    /// has to include.
    ///
    /// # Rule 3.2: On message `EndsAt`
    /// 1. If the request is still in `asked` and has no `end` yet, set `end` to the position in the
    ///    message.
    pub(crate) fn on_ends_at(&mut self, author: Author, position: LogPosition) {
        if let Some(asked) = self.replica.asked.get_mut(&author) {
            asked.end.get_or_insert(position);
        }
        // ignored otherwise: the request is no longer waiting to be executed.
    }

    /// Answers the requests whose log entries are committed and applied, and executes the waiting
    /// requests for which this replica has applied enough of the log.
    ///
    /// # Core rule 2.2: After every input, and after each message that the replica sends to itself
    /// 1. Look up each request of `pending` and `asked` in the client table of `exposed`. If the
    ///    table has the request, and the request's log entry is committed, answer the client with
    ///    the recorded outcome and token, and remove the request. If the table has a later request
    ///    of the same client, remove the request without an answer. A read in `asked` whose
    ///    recorded outcome is `ReadAgain` counts as not in the table, because its entry has only
    ///    deleted expired keys.
    /// 2. For each request in `asked` that is not in the client table, check whether `exposed` has
    ///    reached the position `seen`. If so, remove the request from `asked`, and *execute* it.
    ///    This wait ensures that a client never reads an older state than it has already seen.
    pub(crate) fn settle(&mut self) {
        let Some(copy) = self.replica.copy() else { return };
        let Replica { asked, pending, .. } = &*self.replica;
        let repeated = asked.keys().filter(|author| self.is_recognised(copy, **author));
        let waiting: Vec<Author> = pending.keys().chain(repeated).copied().collect();
        for author in waiting {
            self.answer(author);
        }
        let Some(copy) = self.replica.copy() else { return };
        let asked = self.replica.asked.iter();
        let ready = asked.filter(|(author, asked)| {
            self.has_applied_enough(copy, asked) && !self.is_recognised(copy, **author)
        });
        let ready: Vec<Author> = ready.map(|(author, _)| *author).collect();
        for author in ready {
            if let Some(asked) = self.replica.asked.remove(&author) {
                self.execute(author, &asked.operation);
            }
        }
    }

    /// Whether this replica has already applied this request, or a later one of the same client.
    /// Such a request is a retry, and must not be executed again.
    fn is_recognised(&self, copy: &single_leader::Replica, author: Author) -> bool {
        let last = copy.exposed.answered(author.client);
        let is_read =
            || self.replica.asked.get(&author).is_some_and(|it| !it.operation.is_update());
        self.policy.log.has(single_leader::Safeguard::DuplicatesRecognised)
            && last.is_some_and(|last| last.request >= author.request)
            && !(copy.exposed.has_deferred(author) && is_read())
    }

    /// Whether this replica has applied the log far enough to execute a request: up to the position
    /// that the client has seen (its session token), and up to the position of the read barrier if
    /// one is configured.
    fn has_applied_enough(&self, copy: &single_leader::Replica, asked: &Asked) -> bool {
        let applied = copy.exposed.applied.position;
        let end = match self.policy.snapshot {
            SnapshotRule::Local => Some(LogPosition::ZERO),
            SnapshotRule::Barrier => asked.end,
        };
        asked.seen <= applied && end.is_some_and(|end| end <= applied)
    }

    /// Sends a client the outcome of its request, if the request's log entry is committed and this
    /// replica has applied it.
    fn answer(&mut self, author: Author) {
        let Some(copy) = self.replica.copy() else { return };
        let Some(last) = copy.exposed.answered(author.client) else { return };
        let is_due = last.token.0 <= copy.commit_position;
        if last.request < author.request || last.request == author.request && !is_due {
            return;
        }
        // If the client table has a later request, the client no longer waits for this one, so no
        // reply is sent.
        let answer = (last.request == author.request).then(|| (last.outcome.clone(), last.token));
        self.replica.asked.remove(&author);
        self.replica.pending.remove(&author);
        if let Some((outcome, token)) = answer {
            self.reply(author, outcome, token);
        }
    }
}

/// The range of map keys that covers the requests of `client`, up to and including the number
/// `last`.
fn of(client: ClientId, last: RequestId) -> RangeInclusive<Author> {
    Author { client, request: RequestId(0) }..=Author { client, request: last }
}
