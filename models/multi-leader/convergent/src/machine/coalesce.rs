//! Message coalescing: a node combines consecutive messages to the same replica into one, to send
//! fewer messages.

use super::event::{Change, Event};
use crate::{Convergent, Message};
use holdfast_contract::vocabulary::{Context, Outcome, Value};

/// An upper bound, in bytes, for the fixed part of an encoded update: everything except its key,
/// its values and its lists of update ids. Each number takes up to ten bytes.
const EVENT: usize = 96;

/// An upper bound, in bytes, for an encoded dot (the id of an update).
const DOT: usize = 12;

impl Convergent {
    /// Merges `later` into `earlier`, the previous message to the same replica, and returns `None`.
    /// Returns `later` unchanged if the two cannot be merged, or if the merged events would exceed
    /// `room` bytes.
    #[must_use]
    pub fn coalesce(&self, earlier: &mut Message, later: Message, room: usize) -> Option<Message> {
        match (earlier, later) {
            (Message::Events(events), Message::Events(mut more))
                if events.len() + more.len() <= usize::from(self.batch)
                    && bytes_of(events) + bytes_of(&more) <= room =>
            {
                events.append(&mut more);
                None
            }
            // `Have` lists the updates that the sender has applied. That set only grows, so the
            // later message supersedes the earlier one.
            (Message::Have(said), Message::Have(more)) => {
                *said = more;
                None
            }
            (Message::State(said), Message::State(more)) => {
                *said = more;
                None
            }
            (
                Message::Events(_)
                | Message::Have(_)
                | Message::State(_)
                | Message::Want(_)
                | Message::Recovery(_)
                | Message::Relay(_)
                | Message::Inspect
                | Message::Inspected(_),
                later,
            ) => Some(later),
        }
    }
}

/// An upper bound for the encoded size of `events`, in bytes.
#[must_use]
pub fn bytes_of(events: &[Event]) -> usize {
    events.iter().map(event_bytes).sum()
}

fn event_bytes(event: &Event) -> usize {
    let names = names(&event.past) + change_bytes(&event.change) + outcome_bytes(&event.outcome);
    EVENT + event.key.as_bytes().len() + names
}

fn change_bytes(change: &Change) -> usize {
    match change {
        Change::Write(value) => value.as_ref().map_or(0, length),
        Change::Replace { value, beside } => value.as_ref().map_or(0, length) + DOT * beside.len(),
        Change::Clear { value, sums, beside } => {
            value.as_ref().map_or(0, length) + DOT * (2 * sums.len() + beside.len())
        }
        Change::Include(element) => length(element),
        Change::Exclude { element, additions } => length(element) + DOT * additions.len(),
        Change::Insert { element, .. } => length(element) + 2 * DOT,
        Change::Add(_) | Change::Bring(_) | Change::Erase(_) | Change::Give { .. } => 0,
    }
}

fn outcome_bytes(outcome: &Outcome) -> usize {
    match outcome {
        Outcome::Found(value) => value.as_ref().map_or(0, length),
        Outcome::Custom(answer) => length(answer),
        Outcome::Siblings(values) | Outcome::Elements(values) => values.iter().map(length).sum(),
        Outcome::Transacted(found) => found.iter().flatten().map(length).sum(),
        Outcome::Done
        | Outcome::Counted(_)
        | Outcome::Swapped(_)
        | Outcome::Indeterminate
        | Outcome::Refused(_) => 0,
    }
}

/// An upper bound for the encoded size of a value, including its length prefix.
fn length(value: &Value) -> usize {
    value.as_bytes().len() + 5
}

fn names(context: &Context) -> usize {
    DOT * context.replicas().count()
}
