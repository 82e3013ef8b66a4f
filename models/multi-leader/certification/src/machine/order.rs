//! Passes requests to the log, and handles its replies. There are two kinds of request: an executed
//! transaction that is to be appended, and a read barrier, which asks for a log position that
//! covers every write acknowledged to a client (like Raft's read index).

use super::step::StepContext;
use crate::{Message, SnapshotRule, Timer};
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{
    Author, ClientId, Executed, Operation, Outcome, ReplicaId, Reply, Request, RequestOptions,
    Token,
};
use holdfast_single_leader::Role;

impl StepContext<'_> {
    /// Sends a message to the replica that this replica believes to be the leader. If no leader is
    /// known, or the belief is wrong, the message is lost, and the `Repeat` timer sends it again.
    pub(crate) fn send_to_leader(&mut self, message: Message) {
        if let Some(leader) = self.replica.copy().and_then(|copy| copy.leader) {
            self.send(leader, message);
        }
    }

    /// Resends the messages that the leader may not have received, for example because the leader
    /// has changed.
    ///
    /// # Core rule 2.6: On timer `Repeat`
    /// 1. If a leader is known, resend `Submit` to it for the transactions in `pending`, in order,
    ///    up to a limit of `batch` transactions. With the setting `snapshot barrier`, also resend
    ///    `End` for the requests in `asked` whose `end` is still unknown, in order and with the
    ///    same limit. Arm the timer again.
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

    /// Passes a submitted transaction to the log. No checks are needed here, because the log
    /// detects duplicates, and refuses the request if this replica is not the leader.
    ///
    /// # Core rule 2.4: On message `Submit`
    /// 1. Pass the transaction to the log as a `Certify` request, with the original client's id and
    ///    request number. The log accepts this request, although it refuses a `Certify` that comes
    ///    directly from a client. Every replica certifies the transaction when it applies the
    ///    entry. The outcome is `Conflict` if a key in `compared` was written after the
    ///    transaction's `snapshot`, or if one of its conditions fails.
    pub(crate) fn on_submit(&mut self, author: Author, executed: Executed) {
        self.ask_log(author, Operation::Certify(Box::new(executed)));
    }

    /// Handles a read barrier, which is like Raft's read index. The leader passes an empty read to
    /// the log, to learn a log position that covers every acknowledged write.
    ///
    /// # Rule 3.1: On message `End`
    /// 1. Record in `ends` that the sender waits for this request's read barrier, and remove the
    ///    same client's earlier requests from `ends`. Pass the log a `Transact` without any keys,
    ///    with the original client's id and request number. The log treats it as a read, and
    ///    replies with a token, which is the log position that the sender's snapshot must reach.
    pub(crate) fn on_end(&mut self, from: ReplicaId, author: Author) {
        let is_later = |other: &Author| other.client != author.client || *other >= author;
        self.replica.ends.retain(|other, _| is_later(other));
        let asking = self.replica.ends.entry(author).or_default();
        *asking = asking.with(from);
        // The read names no keys, because only the log position in its reply is needed.
        let (reads, writes, unchanged) = Default::default();
        self.ask_log(author, Operation::Transact { reads, writes, unchanged });
    }

    fn ask_log(&mut self, author: Author, operation: Operation) {
        let Author { client, request: id } = author;
        let (token, terms) = (Token::default(), RequestOptions::default());
        let request = Request { id, token, terms, operation };
        self.step_log(Input::Request { from: client, request });
    }

    /// Handles a reply that the log addresses to a client. Only replies to read barriers are used.
    /// A client gets the outcome of an update from the replica that it contacted, once that replica
    /// has applied the entry.
    ///
    /// A barrier has the id of its request, so the log may answer the barrier of a retry with the
    /// outcome of the first attempt. That attempt's entry is a valid barrier, because the entry was
    /// appended after the request began.
    ///
    /// # Core rule 2.5: When the log replies to a request
    /// 1. Never pass the log's reply on to the client. If the request is in `ends`, remove it from
    ///    there. Then, if the outcome is `Transacted` or the token is not 0, send the token in
    ///    `EndsAt` to each replica that was waiting for the barrier. Drop any other reply. While
    ///    the barrier is in the leader's `reads`, the reply is for a `Submit` of the same request,
    ///    so drop it too.
    pub(crate) fn on_reply(&mut self, client: ClientId, reply: Reply) {
        let author = Author { client, request: reply.request };
        if let Some(Role::Leader(leader)) = self.replica.copy().map(|copy| &copy.role)
            && self.replica.ends.contains_key(&author)
            && leader.reads.iter().any(|it| (it.client, it.request) == (client, reply.request))
        {
            return;
        }
        let Some(asking) = self.replica.ends.remove(&author) else { return };
        if matches!(reply.outcome, Outcome::Transacted(_)) || reply.token != Token::default() {
            for replica in asking.iter() {
                self.send(replica, Message::EndsAt(author, reply.token.0));
            }
        }
    }
}
