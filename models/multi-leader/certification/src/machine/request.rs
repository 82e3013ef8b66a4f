//! Requests of clients: which of them wait, are executed, or are answered.

use std::ops::RangeInclusive;

use super::state::{Asked, Replica};
use super::step::Turn;
use crate::{Message, SnapshotRule};
use holdfast_contract::vocabulary::{
    Author, ClientId, LogPosition, Operation, Outcome, Refusal, Request, RequestId, Timed, Token,
};
use holdfast_single_leader::{self as single_leader, Participant};

impl Turn<'_> {
    /// Handles a client's request.
    ///
    /// # Rule 2.1: On request
    /// 1. Drop it if it or a later request of its client is in `asked` or `pending`. Drop the client's earlier ones
    ///    from both.
    /// 2. Add it to `asked`, with its token as `seen`.
    ///
    /// On the first page.
    ///
    /// # Other settings
    /// - `snapshot barrier`: 2.1 also sends `End` to the leader, and 2.2 executes a request only once `exposed` has
    ///   reached its `end`.
    pub(crate) fn on_request(&mut self, client: ClientId, request: Request) {
        let Request { id, token, operation, .. } = request;
        let author = Author { client, request: id };
        if let Some(refusal) = self.refusal(&operation) {
            return self.reply(author, Outcome::Refused(refusal), Token::default());
        }
        if self.latest(client) >= Some(id) {
            // ignored: it is under way, or its client has sent a later one.
            return;
        }
        self.give_up_before(author);
        self.replica.asked.insert(author, Asked { operation, seen: token.0, end: None });
        self.ask_for_end(author);
    }

    /// The refusal of an operation that this protocol does not support.
    fn refusal(&self, operation: &Operation) -> Option<Refusal> {
        if self.replica.copy().is_none() {
            let Participant::Controller(controller) = &self.replica.log else {
                return Some(Refusal::NotLeader { leader: None });
            };
            return Some(Refusal::NotLeader { leader: controller.registry.leader });
        }
        match operation {
            Operation::Read { .. }
            | Operation::Write { .. }
            | Operation::Delete { .. }
            | Operation::Add { .. }
            | Operation::CompareAndSet { .. }
            | Operation::Take { .. }
            | Operation::Transact { .. } => None,
            Operation::Custom(_) if Timed::of(operation).is_some() => None,
            // No replica knows which keys others have written concurrently, a register holds one
            // value, and only replicas submit certified transactions.
            Operation::Clear
            | Operation::Edit { .. }
            | Operation::Certify(_)
            | Operation::Custom(_) => Some(Refusal::Unsupported),
            Operation::AddReplica(_) | Operation::RemoveReplica(_) => {
                Some(Refusal::ChangeImpossible)
            }
        }
    }

    /// The latest request of a client that is under way on this replica.
    fn latest(&self, client: ClientId) -> Option<RequestId> {
        let of_client = of(client, RequestId(u64::MAX));
        let pending = self.replica.pending.range(of_client.clone()).next_back();
        let asked = self.replica.asked.range(of_client).next_back();
        let pending = pending.map(|(author, _)| author.request);
        pending.max(asked.map(|(author, _)| author.request))
    }

    /// Gives up a client's earlier requests, which it no longer waits for. They need not be submitted any
    /// more, and may or may not still reach the log.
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

    /// Barrier: the transaction begins with everything that is acknowledged by now. Asks the leader where
    /// the log ends.
    pub(crate) fn ask_for_end(&mut self, author: Author) {
        match self.policy.snapshot {
            SnapshotRule::Local => {}
            SnapshotRule::Barrier => self.send_to_leader(Message::End(author)),
        }
    }

    /// The leader has answered where the log ended after the request arrived.
    ///
    /// # Rule 3.2: On message `EndsAt`
    /// 1. If the request is in `asked` without an `end`, set that.
    pub(crate) fn on_ends_at(&mut self, author: Author, position: LogPosition) {
        if let Some(asked) = self.replica.asked.get_mut(&author) {
            asked.end.get_or_insert(position);
        }
        // ignored otherwise: it has begun.
    }

    /// Answers requests that the log has decided, and executes those whose snapshot is complete.
    ///
    /// # Rule 2.2: After every input, and after each message to itself
    /// 1. If the client table of `exposed` has a request of `pending` or `asked`, and its entry is committed: answer
    ///    with the recorded outcome and token, and forget the request. If it has a later one of that client, drop the
    ///    request.
    /// 2. Once `exposed` has reached the `seen` of another request in `asked`, remove that request and *execute* it.
    ///
    /// On the first page.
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
            self.sees_all(copy, asked) && !self.is_recognised(copy, **author)
        });
        let ready: Vec<Author> = ready.map(|(author, _)| *author).collect();
        for author in ready {
            if let Some(asked) = self.replica.asked.remove(&author) {
                self.execute(author, &asked.operation);
            }
        }
    }

    /// Whether the log holds a request, or a later one of its client: then it is answered, and not
    /// repeated.
    fn is_recognised(&self, copy: &single_leader::Replica, author: Author) -> bool {
        let last = copy.exposed.answered(author.client);
        self.policy.log.has(single_leader::Safeguard::DuplicatesRecognised)
            && last.is_some_and(|last| last.request >= author.request)
    }

    /// Whether this replica has applied everything that a request has to see.
    fn sees_all(&self, copy: &single_leader::Replica, asked: &Asked) -> bool {
        let applied = copy.exposed.applied.position;
        let end = match self.policy.snapshot {
            SnapshotRule::Local => Some(LogPosition::ZERO),
            SnapshotRule::Barrier => asked.end,
        };
        asked.seen <= applied && end.is_some_and(|end| end <= applied)
    }

    /// Tells a client the result of its request, once it is acknowledged and visible on this replica.
    fn answer(&mut self, author: Author) {
        let Some(copy) = self.replica.copy() else { return };
        let Some(last) = copy.exposed.answered(author.client) else { return };
        let is_due = last.token.0 <= copy.commit_position;
        if last.request < author.request || last.request == author.request && !is_due {
            return;
        }
        // A client that has sent a later request has its answer.
        let answer = (last.request == author.request).then(|| (last.outcome.clone(), last.token));
        self.replica.asked.remove(&author);
        self.replica.pending.remove(&author);
        if let Some((outcome, token)) = answer {
            self.reply(author, outcome, token);
        }
    }
}

/// The requests of `client` up to `last`.
fn of(client: ClientId, last: RequestId) -> RangeInclusive<Author> {
    Author { client, request: RequestId(0) }..=Author { client, request: last }
}
