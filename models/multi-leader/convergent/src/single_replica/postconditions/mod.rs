//! Postconditions for the single-replica check. That check runs one replica in isolation. The
//! postconditions cover what the specification requires of each step but the convergence proof
//! leaves out: the outcomes of requests, the recipients of messages, the exchange of complete
//! states, and recovery.

mod gossiping;
mod merging;
mod serving;

use holdfast_cluster::{Handled, demand};
use holdfast_contract::protocol::Input;
use holdfast_contract::recovery::RecoveryMessage;

use crate::{Convergent, Message, Replica, Timer};

type Verdict = Result<(), String>;

/// A step of a replica that runs before and after it.
#[derive(Clone, Copy)]
struct Postconditions<'a> {
    step: &'a Handled<'a, Convergent>,
    policy: &'a Convergent,
    was: &'a Replica,
    is: &'a Replica,
}

/// Whether `step` does what the rules demand, with any settings of nodes.
pub(super) fn are_done(step: &Handled<'_, Convergent>) -> Verdict {
    let Some(process) = &step.after.process else { return Ok(()) };
    demand(process.timers.contains(&Timer::Gossip), "keep its timer armed")?;
    let Some((was, is)) = step.replicas() else { return merging::asks(step, &process.replica) };
    let postconditions = Postconditions { step, policy: step.protocol, was, is };
    let mut registers = is.durable.cells.iter().map(|(_, cell)| cell.register.versions());
    demand(
        registers.all(|it| it.is_sorted_by_key(|it| it.dot)),
        "keep siblings in the order of their dots",
    )?;
    // Others drop what it acknowledges, and a crash loses the updates that only wait.
    let overstates =
        |it: &Message| matches!(it, Message::Have(said) if !said.is_subset(&is.durable.delivered));
    demand(
        !step.sent.iter().any(|(_, it)| overstates(it)),
        "acknowledge only updates that it has applied",
    )?;
    postconditions.recovers()?;
    match step.input {
        Some(Input::Timeout(Timer::Gossip))
        | Some(Input::Message {
            message:
                Message::Events(_)
                | Message::Have(_)
                | Message::State(_)
                | Message::Relay(_)
                | Message::Inspect,
            ..
        }) if was.is_announcing() => {
            let mut sent = step.sent.iter();
            let only_announces =
                sent.all(|(_, it)| matches!(it, Message::Recovery(RecoveryMessage::Announce(_))));
            demand(was == is && only_announces, "exchange no data before it has checked its disk")
        }
        Some(Input::Request { from, request }) => postconditions.serves(*from, request),
        Some(Input::Message { from, message }) => match message {
            Message::Events(events) => postconditions.delivers(events),
            Message::Have(theirs) => postconditions.repeats(*from, theirs),
            Message::Want(want) => postconditions.gives(*from, want),
            Message::State(told) => postconditions.takes_state(*from, told),
            Message::Recovery(message) => postconditions.helps(*from, message),
            Message::Relay(told) => postconditions.merges(Some(told)),
            Message::Inspect => {
                let shows = step.tells([*from], &Message::Inspected(was.durable.told()));
                demand(was == is && shows, "show its state")
            }
            Message::Inspected(_) => demand(was == is, "leave an inspected state to its node"),
        },
        Some(Input::Timeout(Timer::Gossip)) => postconditions.gossips(),
        None => Ok(()),
    }
}
