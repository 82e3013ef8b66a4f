//! Detects obsolete messages, which their receiver will never act on. The model checker need not
//! distinguish states that differ only in such messages, so it has fewer states to explore.

use crate::{
    Deletion, Leaderless, Message, Pending, Register, Replica, Safeguard, Stage, Tag, TieBreak,
};
use holdfast_contract::vocabulary::{Key, ReplicaId};

/// Whether `receiver` will ignore `message` in every possible future. See
/// [`holdfast_contract::protocol::Protocol::is_obsolete`].
pub(crate) fn is_obsolete(
    policy: &Leaderless,
    message: &Message,
    from: ReplicaId,
    receiver: &Replica,
) -> bool {
    match message {
        Message::Answer { tag, .. } => is_past(policy, *tag, receiver, |stage| match stage {
            Stage::Asking { answers } => answers.contains_key(&from),
            Stage::Storing { .. }
            | Stage::Preparing { .. }
            | Stage::Accepting { .. }
            | Stage::Gathering { .. }
            | Stage::Settling { .. } => true,
        }),
        // A coordinator still counts `Stored` after it has replied to the client in two cases: it
        // waits to garbage-collect a tombstone, or it may still have to send hints for the update
        // (`owed`).
        Message::Stored { tag, .. } => {
            policy.deletion != Deletion::ReapedEverywhere
                && !receiver.owed.contains_key(&tag.author)
                && is_past(policy, *tag, receiver, |_| false)
        }
        // `Disregard` can make a coordinator count these answers again.
        Message::Kept { tag, .. }
        | Message::Accepted { tag, .. }
        | Message::Preempted { tag, .. } => is_past(policy, *tag, receiver, |_| false),
        Message::Promise { tag, .. } => {
            is_past(policy, *tag, receiver, |stage| matches!(stage, Stage::Accepting { .. }))
        }
        Message::Gathered { tag, .. } => is_past(policy, *tag, receiver, has_gathered),
        Message::Settled { tag, last } => {
            is_past(policy, *tag, receiver, |stage| has_settled(stage, from, last))
        }
        Message::Outdated { homes } => !receiver.durable.is_news(policy, *homes),
        Message::Repair { key, register } => is_known(policy, key, register, receiver),
        Message::Disregarded(nonce) | Message::Recovered { nonce, .. } => {
            receiver.durable.recovering != Some(*nonce)
        }
        // Other messages are never treated as obsolete. That is always safe, so a new kind of
        // message needs no arm here.
        _ => false,
    }
}

/// Whether `receiver` will never need an answer with the correlation id `tag`. That is so if the
/// tag is from before a restart or a membership change, if the request has ended, or if
/// `is_counted` finds that the request's stage has already counted this answer.
fn is_past(
    policy: &Leaderless,
    tag: Tag,
    receiver: &Replica,
    is_counted: impl Fn(&Stage) -> bool,
) -> bool {
    let incarnation = receiver.durable.incarnation;
    if tag.incarnation != incarnation {
        return tag.incarnation < incarnation;
    }
    if tag.homes.changes < receiver.durable.homes.changes {
        return true;
    }
    match receiver.pending.get(&tag.author) {
        Some(Pending { stage, .. }) => is_counted(stage),
        None => {
            let answered = receiver.answered.get(&tag.author.client);
            policy.has(Safeguard::DuplicatesRecognised)
                && answered.is_some_and(|reply| reply.request >= tag.author.request)
        }
    }
}

/// Whether a membership change needs no more data. While it still gathers, even a repeated answer
/// can complete its quorum, because a concurrent request may settle the change, and the new members
/// then count instead of the old ones.
const fn has_gathered(stage: &Stage) -> bool {
    match stage {
        Stage::Settling { piece, .. } => piece.last.is_none(),
        Stage::Asking { .. }
        | Stage::Gathering { .. }
        | Stage::Storing { .. }
        | Stage::Preparing { .. }
        | Stage::Accepting { .. } => false,
    }
}

/// Whether a membership change has already counted that replica `from` stored the key range that
/// ends at `last`.
fn has_settled(stage: &Stage, from: ReplicaId, last: &Option<Key>) -> bool {
    match stage {
        Stage::Settling { piece, holders } => piece.last == *last && holders.contains(from),
        Stage::Asking { .. }
        | Stage::Storing { .. }
        | Stage::Preparing { .. }
        | Stage::Accepting { .. }
        | Stage::Gathering { .. } => false,
    }
}

/// Whether `receiver` already stores the version in `register` or a newer one, and will never drop
/// it or go back to an older one.
fn is_known(policy: &Leaderless, key: &Key, register: &Register, receiver: &Replica) -> bool {
    let keeps =
        policy.deletion == Deletion::Tombstone && policy.has(Safeguard::OlderContentsIgnored);
    let held = receiver.durable.registers.get(key);
    // If the later arrival wins a tie, a rival can replace the version, and the version can then
    // replace that rival.
    keeps
        && policy.ties != TieBreak::Arrival
        && held.is_some_and(|held| policy.merge(held, register) == *held)
}
