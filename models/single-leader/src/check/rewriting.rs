//! Checks that a node may safely split and merge messages, and compact the log earlier or later. Each such change is tried in every
//! explored state.

use super::predicates::{replica, state_at};
use crate::machine::turn::Turn;
use crate::{Message, Replica, SingleLeader};
use holdfast_cluster::properties;
use holdfast_contract::protocol::{Effects, SyncPolicy};
use holdfast_contract::vocabulary::{LogPosition, Timestamp};

properties! { for SingleLeader;

    /// At every pace of a node, compaction replaces only committed entries, by the store that they give.
    pub const EVERY_PACE_COMPACTS_ALIKE = invariant("every-pace-compacts-alike", |view| {
        view.every_running(|view, me, participant| {
            let (policy, Some(before)) = (view.protocol(), replica(participant)) else { return true };
            let mut after = before.clone();
            [policy.keeping_entries(), policy.marking(), policy.compacting()].iter().all(|paced| {
                let mut effects = Effects::none();
                Turn::new(paced, me, Timestamp(0), &mut after, &mut effects).compact(SyncPolicy::Lazy);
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

/// Whether all that a node may send in place of a leader's whole log, or of its snapshot, is a part of that log.
pub(super) fn are_parts_of_the_log(replica: &Replica) -> bool {
    let (durable, log, commit) = (&replica.durable, &replica.durable.log, replica.commit_position);
    let (epoch, entries) = (durable.epoch, log.after(log.base().position, usize::MAX));
    let (count, whole) =
        (entries.len(), Message::Append { epoch, previous: log.base(), entries, commit });
    let snapshot = Message::Snapshot {
        epoch,
        snapshot: durable.snapshot.clone(),
        entries: log.entries().clone(),
        commit,
    };
    let mut parts: Vec<_> =
        [&whole, &snapshot].into_iter().filter_map(Message::heartbeat).collect();
    for left_out in 0..=count {
        let mut rest = whole.clone();
        rest.leave_out(left_out);
        parts.extend(rest.split());
        parts.push(rest);
    }
    parts.iter().all(|part| {
        let Message::Append { epoch: said, previous, entries, commit: told } = part else {
            return false;
        };
        *said == epoch
            && [commit, LogPosition::ZERO].contains(told)
            && log.epoch_at(previous.position) == Some(previous.epoch)
            && *entries == log.after(previous.position, entries.len())
    })
}
