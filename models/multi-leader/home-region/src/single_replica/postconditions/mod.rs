//! Postconditions for the single-replica check, which runs one replica in isolation. They check the
//! parts of each step that the proof leaves out: values, replies, the recipients of messages, and
//! recovery.

mod copying;
mod serving;

use holdfast_cluster::{Handled, demand};
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::Epoch;

use crate::{Disaster, HomeRegion, Message, Replica, Timer};
use serving::Asked;

type Verdict = Result<(), String>;

/// A step of a region that runs before and after it.
#[derive(Clone, Copy)]
struct Postconditions<'a> {
    step: &'a Handled<'a, HomeRegion>,
    policy: &'a HomeRegion,
    was: &'a Replica,
    is: &'a Replica,
}

/// Whether `step` does what the rules demand, with any settings of nodes.
pub(super) fn are_done(step: &Handled<'_, HomeRegion>) -> Verdict {
    let (Some(process), policy) = (&step.after.process, step.protocol) else { return Ok(()) };
    demand(process.timers.contains(&Timer::Gossip), "keep its timer armed")?;
    let Some((was, is)) = step.replicas() else { return copying::asks(step, &process.replica) };
    let postconditions = Postconditions { step, policy, was, is };
    postconditions.suspects()?;
    postconditions.learns()?;
    postconditions.recovers()?;
    match step.input {
        Some(Input::Request { from, request }) => postconditions.serves(Asked {
            client: *from,
            request,
            by: step.me,
            epoch: Epoch::default(),
        }),
        Some(Input::Message { from, message }) => match *message {
            Message::Forward { client, ref request, by, epoch } => {
                postconditions.serves(Asked { client, request, by, epoch })
            }
            Message::Answer { client, ref reply } => {
                demand(step.reply_to(client, reply.request) == Some(reply), "pass a reply on")
            }
            Message::Entries(_) | Message::Have { .. } if was.is_announcing() => {
                demand(step.sent.is_empty(), "exchange no data before it has checked its disk")
            }
            Message::Entries(_) => postconditions.acknowledges(*from),
            Message::Have { applied, .. } => postconditions.repeats(*from, applied),
            Message::Recovery(ref message) => postconditions.helps(*from, message),
            Message::AskRelay { silent, applied } => postconditions.relays(*from, silent, applied),
            Message::Relay(_) => demand(step.sent.is_empty(), "leave a relay unanswered"),
        },
        Some(Input::Timeout(Timer::Gossip)) => demand(
            step.others().iter().all(|to| postconditions.says_how_far(to)),
            "report its progress",
        ),
        Some(Input::Timeout(Timer::Silence(silent))) => postconditions.asks_for_relay(*silent),
        None => Ok(()),
    }
}

impl Postconditions<'_> {
    fn suspects(&self) -> Verdict {
        let (takes_over, suspected) =
            (self.policy.disaster == Disaster::TakeOver, self.was.suspected);
        let (right, heard) = match self.step.input {
            Some(Input::Timeout(Timer::Silence(silent))) if takes_over => {
                (suspected.with(*silent), None)
            }
            Some(Input::Message { from, message }) => {
                let is_watched = takes_over
                    || self.policy.relays()
                        && matches!(message, Message::Have { .. })
                        && !self.was.is_announcing();
                (suspected.without(*from), is_watched.then_some(*from))
            }
            Some(Input::Timeout(_) | Input::Request { .. }) | None => (suspected, None),
        };
        let waits = heard.is_none_or(|from| self.step.armed.contains(&Timer::Silence(from)));
        demand(self.is.suspected == right && waits, "suspect exactly the silent regions")
    }
}
