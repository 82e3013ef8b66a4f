//! Merges consecutive messages to the same replica into one message.
//!
//! A leader sends each entry as soon as it appends it, and a follower answers each message. When a
//! node handles many inputs in one batch, a message therefore often continues the previous one, and
//! the two can be merged. That is safe because the protocol could have sent the merged message
//! itself, and the network could have lost the original ones. The model checker explores the
//! messages without merging them, and the property `messages-copy-the-log` tries the merge.

use crate::{Message, SingleLeader};
use holdfast_contract::vocabulary::{Command, Key, LogEntry, LogId, Operation, Outcome, Value};

impl SingleLeader {
    /// Merges `later` into `earlier`, which is the previous message to the same replica. Returns
    /// `later` unchanged if the two cannot be merged, or if the result would exceed `room` bytes.
    #[must_use]
    pub fn coalesce(&self, earlier: &mut Message, later: Message, room: usize) -> Option<Message> {
        match (earlier, later) {
            (
                Message::Append { epoch, previous, entries, commit, incarnation: _ },
                Message::Append {
                    epoch: later_epoch,
                    previous: later_previous,
                    entries: mut more,
                    commit: later_commit,
                    incarnation: _,
                },
            ) if *epoch == later_epoch
                && end(*previous, entries) == later_previous
                && entries.len() + more.len() <= usize::from(self.batch)
                && MESSAGE + bytes(entries) + bytes(&more) <= room =>
            {
                entries.append(&mut more);
                *commit = later_commit.max(*commit);
                None
            }
            (
                Message::Appended { epoch, position, incarnation },
                Message::Appended {
                    epoch: later_epoch,
                    position: later_position,
                    incarnation: later_incarnation,
                },
            ) if (*epoch, *incarnation) == (later_epoch, later_incarnation) => {
                *position = later_position.max(*position);
                None
            }
            (_, later) => Some(later),
        }
    }
}

/// The log id of the last of `entries`, which follow `previous`. Without entries, it is `previous`.
fn end(previous: LogId, entries: &[LogEntry]) -> LogId {
    let epoch = entries.last().map_or(previous.epoch, |entry| entry.epoch);
    LogId { epoch, position: previous.position.plus(entries.len()) }
}

/// An upper bound on the encoded size of a message without its entries, in bytes. Each number takes
/// up to ten bytes.
const MESSAGE: usize = 64;

/// An upper bound on the encoded size of an entry without its keys and values, in bytes. Each
/// number takes up to ten bytes.
const ENTRY: usize = 80;

/// An upper bound on the extra bytes that the encoding adds to each key and each value of a
/// transaction.
const NAMED: usize = 16;

/// An upper bound on the encoded size of `entries`, in bytes.
fn bytes(entries: &[LogEntry]) -> usize {
    entries.iter().map(entry_bytes).sum()
}

/// An upper bound on the encoded size of one entry. For a plain write, the most common entry, the
/// size is exact, because a loose bound would leave datagrams half empty.
fn entry_bytes(LogEntry { epoch, command }: &LogEntry) -> usize {
    match command {
        Command::Update { client, request, operation: Operation::Write { key, value } } => {
            let text = |bytes: &[u8]| number(bytes.len() as u64) + bytes.len();
            let kinds = 2;
            let names = number(epoch.0) + number(client.0) + number(request.0);
            kinds + names + text(key.as_bytes()) + text(value.as_bytes())
        }
        Command::Update { .. } | Command::NewEpoch => ENTRY + command_bytes(command),
    }
}

/// The encoded size of `number` as a variable-length integer, which holds seven bits in each byte.
const fn number(number: u64) -> usize {
    (u64::BITS - (number | 1).leading_zeros()).div_ceil(7) as usize
}

fn command_bytes(command: &Command) -> usize {
    let Command::Update { operation, .. } = command else { return 0 };
    match operation {
        Operation::Read { key }
        | Operation::Delete { key }
        | Operation::Take { key }
        | Operation::Add { key, .. } => key.as_bytes().len(),
        Operation::Write { key, value } => key.as_bytes().len() + value.as_bytes().len(),
        Operation::CompareAndSet { key, expected, value } => {
            let expected = expected.as_ref().map_or(0, |value| value.as_bytes().len());
            key.as_bytes().len() + expected + value.as_bytes().len()
        }
        Operation::Edit { key, edit } => {
            key.as_bytes().len() + edit.element().map_or(0, |element| element.as_bytes().len())
        }
        Operation::Transact { writes, .. } => transaction_bytes(operation, writes),
        Operation::Certify(executed) => {
            transaction_bytes(operation, &executed.writes) + outcome_bytes(&executed.outcome)
        }
        Operation::Custom(request) => request.as_bytes().len(),
        // The leader logs only its result.
        Operation::Timed(_) => 0,
        Operation::AddReplica(_) | Operation::RemoveReplica(_) | Operation::Clear => 0,
    }
}

fn transaction_bytes(operation: &Operation, writes: &[(Key, Option<Value>)]) -> usize {
    let named: usize = operation.keys().map(|key| NAMED + key.as_bytes().len()).sum();
    named + writes.iter().map(|(_, value)| value_bytes(value)).sum::<usize>()
}

fn outcome_bytes(outcome: &Outcome) -> usize {
    match outcome {
        Outcome::Found(value) => value_bytes(value),
        Outcome::Custom(answer) => answer.as_bytes().len(),
        Outcome::Transacted(found) => found.iter().map(|value| NAMED + value_bytes(value)).sum(),
        Outcome::Siblings(values) | Outcome::Elements(values) => {
            values.iter().map(|value| NAMED + value.as_bytes().len()).sum()
        }
        Outcome::Done
        | Outcome::Counted(_)
        | Outcome::Swapped(_)
        | Outcome::Indeterminate
        | Outcome::Refused(_) => 0,
    }
}

fn value_bytes(value: &Option<Value>) -> usize {
    value.as_ref().map_or(0, |value| value.as_bytes().len())
}
