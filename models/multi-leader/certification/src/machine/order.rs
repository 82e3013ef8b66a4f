//! Requests to the log: submitted transactions, and the question where it ends.

use super::step::Turn;
use crate::{Message, SnapshotRule, Timer};
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{
    Author, ClientId, Executed, Operation, Outcome, ReplicaId, Reply, Request, Terms, Token,
};

impl Turn<'_> {
    /// Sends a message to the leader that this replica knows. If there is none, or another one leads, the
    /// message is repeated.
    pub(crate) fn send_to_leader(&mut self, message: Message) {
        if let Some(leader) = self.replica.copy().and_then(|copy| copy.leader) {
            self.send(leader, message);
        }
    }

    /// Repeats messages that may have been lost.
    ///
    /// # Rule 2.6: On timer `Repeat`
    /// 1. Send the known leader `Submit` for the first `batch` requests in `pending`, and with a barrier `End` for as
    ///    many in `asked` without an `end`. Arm the timer.
    ///
    /// On the first page.
    pub(crate) fn on_repeat(&mut self) {
        let at_once = usize::from(self.policy.log.batch);
        let pending = self.replica.pending.iter().take(at_once);
        let mut lost: Vec<Message> =
            pending.map(|(author, executed)| Message::Submit(*author, executed.clone())).collect();
        if self.policy.snapshot == SnapshotRule::Barrier {
            let open = self.replica.asked.iter().filter(|(_, asked)| asked.end.is_none());
            lost.extend(open.take(at_once).map(|(author, _)| Message::End(*author)));
        }
        lost.into_iter().for_each(|message| self.send_to_leader(message));
        self.effects.arm.push(Timer::Repeat);
    }

    /// Handles a submitted transaction. The log recognises duplicates, and a replica that does not lead
    /// refuses.
    ///
    /// # Rule 2.4: On message `Submit`
    /// 1. Give the log the request `Certify`, in the name of its client. The log's own rule that refuses `Certify` does
    ///    not apply. Each replica that applies the entry refuses it with `Conflict` if a key in `compared` was written
    ///    after the snapshot, or a condition in `unchanged` fails.
    ///
    /// On the first page.
    pub(crate) fn on_submit(&mut self, author: Author, executed: Executed) {
        self.ask_log(author, Operation::Certify(Box::new(executed)));
    }

    /// Handles the question where the log ends.
    ///
    /// # Rule 3.1: On message `End`
    /// 1. Add the sender to `ends`, and drop the client's earlier requests there. Give the log a read of no keys, in
    ///    the name of the client.
    pub(crate) fn on_end(&mut self, from: ReplicaId, author: Author) {
        let is_later = |other: &Author| other.client != author.client || *other >= author;
        self.replica.ends.retain(|other, _| is_later(other));
        let asking = self.replica.ends.entry(author).or_default();
        *asking = asking.with(from);
        // It reads no keys: only the position of the reply matters.
        let (reads, writes, unchanged) = Default::default();
        self.ask_log(author, Operation::Transact { reads, writes, unchanged });
    }

    fn ask_log(&mut self, author: Author, operation: Operation) {
        let Author { client, request: id } = author;
        let (token, terms) = (Token::default(), Terms::default());
        let request = Request { id, token, terms, operation };
        self.step_log(Input::Request { from: client, request });
    }

    /// Handles a reply of the log. Clients hear the results of updates from the replica that they asked.
    ///
    /// # Rule 2.5: Reply of the log
    /// 1. If replicas in `ends` wait for this request, forget them, and send them `EndsAt` with the reply's token
    ///    unless it is a refusal. Drop any other reply.
    ///
    /// On the first page.
    pub(crate) fn on_reply(&mut self, client: ClientId, reply: Reply) {
        let author = Author { client, request: reply.request };
        let Some(asking) = self.replica.ends.remove(&author) else { return };
        if let Outcome::Transacted(_) = reply.outcome {
            for replica in asking.iter() {
                self.send(replica, Message::EndsAt(author, reply.token.0));
            }
        }
    }
}
