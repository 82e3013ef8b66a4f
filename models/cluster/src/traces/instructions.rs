//! Converts a path through the model into instructions for real processes, so that nodes can
//! reproduce a counterexample. The instructions use none of the protocol's types.

use crate::traces::trace::sent_after;
use crate::{Action, Address, Body, Crash, State};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::{ClientId, Operation, Outcome, ReplicaId, RequestId};

/// One step of a path, as an action on processes, their network or clients.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Act {
    /// A client's request arrives at a replica.
    Request {
        /// The client.
        client: ClientId,
        /// The replica.
        at: ReplicaId,
        /// The request's number, which stays the same when it arrives again.
        request: RequestId,
        /// The operation.
        operation: Operation,
    },
    /// A reply arrives at its client.
    Reply {
        /// The client.
        client: ClientId,
        /// The result.
        outcome: Outcome,
    },
    /// A message between replicas arrives.
    Message {
        /// The sender.
        from: ReplicaId,
        /// The receiver.
        to: ReplicaId,
        /// The number of steps after which the message was in flight.
        sent_after: usize,
    },
    /// A timer fires.
    Timer {
        /// The replica.
        replica: ReplicaId,
        /// The timer, in the format of `Debug`.
        timer: String,
    },
    /// A replica crashes.
    Crash {
        /// The replica.
        replica: ReplicaId,
        /// The kind of crash.
        crash: Crash,
        /// Whether the crash interrupts a step.
        during: bool,
    },
    /// A replica restarts.
    Restart(ReplicaId),
    /// A client sends its unanswered request again.
    Retry(ClientId),
    /// A client stops waiting.
    GiveUp(ClientId),
    /// Some clocks advance by one tick, or one is set.
    Tick,
    /// A step of a client, the network or a disk in which no message arrives.
    Aside,
}

/// The steps of a path, which consists of states and the actions after them. The last state has no
/// action.
pub fn acts<P: Protocol>(path: &[(State<P>, Option<Action<P>>)]) -> Vec<Act> {
    (0..path.len()).filter_map(|at| Some(act(&path[..=at], path[at].1.as_ref()?))).collect()
}

/// The step after the last state of `path`.
fn act<P: Protocol>(path: &[(State<P>, Option<Action<P>>)], action: &Action<P>) -> Act {
    match action {
        Action::Deliver(envelope) => match (envelope.from, envelope.to, &envelope.body) {
            (Address::Client(client), Address::Replica(at), Body::Request(request)) => {
                let (request, operation) = (request.id, request.operation.clone());
                Act::Request { client, at, request, operation }
            }
            (_, Address::Client(client), Body::Reply(reply)) => {
                Act::Reply { client, outcome: reply.outcome.clone() }
            }
            (Address::Replica(from), Address::Replica(to), Body::Message(_)) if from != to => {
                Act::Message { from, to, sent_after: sent_after(path, envelope) }
            }
            (_, _, Body::Request(_) | Body::Reply(_) | Body::Message(_)) => Act::Aside,
        },
        Action::Fire { replica, timer } => {
            Act::Timer { replica: *replica, timer: format!("{timer:?}") }
        }
        Action::CrashDuring { crash, .. } => match action.place() {
            Some(Address::Replica(replica)) => Act::Crash { replica, crash: *crash, during: true },
            Some(Address::Client(_)) | None => Act::Aside,
        },
        Action::Crash { replica, crash } => {
            Act::Crash { replica: *replica, crash: *crash, during: false }
        }
        Action::Restart { replica } => Act::Restart(*replica),
        Action::Retry { client, .. } => Act::Retry(*client),
        Action::GiveUp { client } => Act::GiveUp(*client),
        Action::Tick { .. } | Action::SetClock { .. } => Act::Tick,
        Action::Ask { .. }
        | Action::Tell { .. }
        | Action::Lose(_)
        | Action::Flush { .. }
        | Action::Copy { .. }
        | Action::Cut
        | Action::Heal
        | Action::Stabilize => Act::Aside,
    }
}
