//! Checks that a node may safely split and merge messages, and compact the log earlier or later.
//! Each such change is tried in every explored state.

use super::predicates::{replica, state_at};
use crate::machine::step_context::StepContext;
use crate::{Message, Replica, SingleLeader};
use holdfast_cluster::properties;
use holdfast_contract::protocol::{Effects, SyncPolicy};
use holdfast_contract::vocabulary::{LogPosition, Timestamp};

properties! { for SingleLeader;

    /// At every pace of a node, compaction replaces only committed entries, by the store that they
    /// give.
    pub const EVERY_PACE_COMPACTS_ALIKE = invariant("every-pace-compacts-alike", |view| {
        view.every_running(|view, me, participant| {
            let (policy, Some(before)) = (view.protocol(), replica(participant)) else { return true };
            let mut after = before.clone();
            [policy.keeping_entries(), policy.marking(), policy.compacting()].iter().all(|paced| {
                let mut effects = Effects::none();
                StepContext::new(paced, me, Timestamp(0), &mut after, &mut effects).compact(SyncPolicy::Lazy, |_, _| true);
                is_compacted(before, &after)
            })
        })
    });
}

fn is_compacted(before: &Replica, after: &Replica) -> bool {
    let (old, new) = (&before.durable.log, &after.durable.log);
    let base = new.base().position;
    after.durable == before.durable
        || base <= before.commit_position
            && state_at(&before.durable, base) == state_at(&after.durable, base)
            && new.after(base, usize::MAX) == old.after(base, usize::MAX)
}

/// Whether a node merges two messages only into one that says no more than they do. For example, an
/// acknowledgement of position 2 in one epoch and of position 1 in the next must not become one of
/// position 2 in the next.
pub(super) fn merges_faithfully(policy: &SingleLeader, replica: &Replica) -> bool {
    let (log, epochs) =
        (&replica.durable.log, [replica.durable.epoch, replica.durable.epoch.next()]);
    let (positions, entries) = ([1, 2].map(LogPosition), log.after(log.base().position, 2));
    let mut messages = Vec::new();
    for (epoch, position) in epochs.into_iter().flat_map(|epoch| positions.map(|it| (epoch, it))) {
        messages.extend([0, 1].map(|incarnation| Message::Appended {
            epoch,
            position,
            incarnation,
        }));
        messages.push(Message::Append {
            epoch,
            previous: log.base(),
            entries: Vec::new(),
            commit: position,
            incarnation: 0,
        });
    }
    let merged = |earlier: &Message, later: &Message| {
        let mut merged = earlier.clone();
        policy
            .with_long_batches()
            .coalesce(&mut merged, later.clone(), usize::MAX)
            .is_none()
            .then_some(merged)
    };
    let whole = Message::Append {
        epoch: epochs[0],
        previous: log.base(),
        entries,
        commit: positions[1],
        incarnation: 0,
    };
    let mut first = whole.clone();
    first.split().is_none_or(|second| merged(&first, &second).is_none_or(|it| it == whole))
        && messages.iter().all(|earlier| {
            messages.iter().all(|later| {
                merged(earlier, later)
                    .is_none_or(|it| it == *earlier.max(later) && is_of_one_sender(earlier, later))
            })
        })
}

/// Whether two messages have the same epoch and incarnation.
fn is_of_one_sender(one: &Message, other: &Message) -> bool {
    let [one, other] = [one, other].map(|it| {
        if let Message::Appended { epoch, incarnation, .. } = it {
            Some((*epoch, *incarnation))
        } else if let Message::Append { epoch, .. } = it {
            Some((*epoch, 0))
        } else {
            None
        }
    });
    one == other
}

/// Whether all that a node may send in place of a leader's whole log, or of its snapshot, is a part
/// of that log.
pub(super) fn are_parts_of_the_log(replica: &Replica) -> bool {
    let (durable, log, commit) = (&replica.durable, &replica.durable.log, replica.commit_position);
    let (epoch, entries) = (durable.epoch, log.after(log.base().position, usize::MAX));
    let (count, whole) = (
        entries.len(),
        Message::Append { epoch, previous: log.base(), entries, commit, incarnation: 0 },
    );
    let snapshot = Message::Snapshot {
        epoch,
        snapshot: durable.snapshot.clone(),
        entries: log.entries().clone(),
        commit,
        incarnation: 0,
    };
    let Some(mut parts) =
        [&whole, &snapshot].into_iter().map(Message::heartbeat).collect::<Option<Vec<_>>>()
    else {
        return false;
    };
    for left_out in 0..=count {
        let mut rest = whole.clone();
        rest.leave_out(left_out);
        parts.extend(rest.split());
        parts.push(rest);
    }
    parts.iter().all(|part| {
        let Message::Append { epoch: said, previous, entries, commit: told, .. } = part else {
            return false;
        };
        *said == epoch
            && [commit, LogPosition::ZERO].contains(told)
            && log.epoch_at(previous.position) == Some(previous.epoch)
            && *entries == log.after(previous.position, entries.len())
    })
}
