//! Does the work that is due once after each start of a node. It advances the restart counter (the
//! boot number) past values that were already used, and repeats any writes that were saved before a
//! recovery. If the replica is recovering from a lost or restored disk, this work waits until the
//! recovery has ended.

mod caught_up;
mod comparison;

use holdfast_models::multi_leader::convergent::{Repetitions, SavedWrite, Told};
use holdfast_models::vocabulary::{ClientId, ReplicaId, ReplicaSet, Reply, Request, RequestId};

use crate::disk::{Disk, DiskError, Journal, Store};
use crate::gateway::latest_start;
use crate::hosted::Observation;
use crate::moment::Moment;
use crate::wire::Wire;
use caught_up::CaughtUp;
use comparison::Comparison;

/// The view of a replica that recovery needs. [`Hosted`](crate::hosted::Hosted) documents the
/// items.
pub(super) trait Recovering {
    const NAMES_UPDATES: bool;

    fn observe(&self) -> Observation;
    fn is_recovering(&self) -> bool;
    fn last_request(&self, client: ClientId) -> Option<RequestId>;
    fn repetitions(&self, saved: Vec<SavedWrite>) -> Repetitions;
    fn reconciles(&self, peer: ReplicaId, state: &Told) -> bool;
}

pub(super) struct Recovery {
    me: ReplicaId,
    stage: Stage,
    caught_up: CaughtUp,
    /// Set while the replica may differ from its peers, if their states can show that it does not.
    comparison: Option<Comparison>,
}

#[derive(Clone, Copy)]
enum Stage {
    /// Nothing is done yet. The replica may have started in recovery.
    Begun {
        was_recovering: bool,
    },
    /// The saved writes have been repeated. Their file is removed once the record with this number
    /// is synced.
    Syncing(u64),
    Done,
}

impl Recovery {
    /// `peers` are those whose states can show that a replica which `has_diverged` equals them, if
    /// there are any.
    pub(super) fn new(
        me: ReplicaId,
        replica: &impl Recovering,
        has_diverged: bool,
        peers: Option<ReplicaSet>,
    ) -> Self {
        if has_diverged {
            tracing::error!(
                "replicas may differ, because this disk has lost synced data. See spec-docs/nodes/runbook.md#replicas-may-differ"
            );
        }
        let (caught_up, was_recovering) =
            (CaughtUp::since(&replica.observe()), replica.is_recovering());
        let comparison = peers.filter(|_| has_diverged).map(Comparison::new);
        Self { me, stage: Stage::Begun { was_recovering }, caught_up, comparison }
    }

    /// Does what is due, and returns the saved writes that the replica lacks. The caller repeats
    /// them before it writes its next record. So one record holds both the end of the recovery and
    /// all these writes, and no crash can repeat an addition twice.
    pub(super) fn resume<R: Recovering>(
        &mut self,
        replica: &R,
        store: &mut Store<impl Disk, impl Journal>,
    ) -> Result<Vec<(ClientId, Request)>, DiskError> {
        match self.stage {
            Stage::Begun { was_recovering } if !replica.is_recovering() => {
                if was_recovering {
                    self.skip_used_starts(replica, store)?;
                }
                if R::NAMES_UPDATES
                    && let Some(writes) = store.saved_writes()?
                {
                    let (saved, plan) = (writes.len(), replica.repetitions(writes));
                    store.set_aside(&plan.set_aside)?;
                    let repeated = plan.requests.len();
                    tracing::info!(
                        saved,
                        repeated,
                        "the saved writes that no other replica had were repeated"
                    );
                    self.stage = Stage::Syncing(store.last() + u64::from(repeated > 0));
                    return Ok(plan.requests);
                }
                self.stage = Stage::Done;
            }
            Stage::Syncing(record) if store.progress().synced >= record => {
                store.remove_saved_writes()?;
                self.stage = Stage::Done;
            }
            Stage::Begun { .. } | Stage::Syncing(_) | Stage::Done => {}
        }
        Ok(Vec::new())
    }

    /// Raises the boot number above those in the client table. Request numbers begin with the boot
    /// number, and replicas ignore numbers below those in the table. A lost disk may have counted
    /// further than this one, for example because its machine's clock was wrong.
    fn skip_used_starts(
        &self,
        replica: &impl Recovering,
        store: &mut Store<impl Disk, impl Journal>,
    ) -> Result<(), DiskError> {
        let used = latest_start(self.me.0, |client| replica.last_request(client));
        if used > store.boot() { store.count_from(used + 1) } else { Ok(()) }
    }

    /// Withdraws the alarm about differing replicas once all peers have shown the same data.
    /// Returns the peers to ask for their states.
    pub(super) fn compare(
        &mut self,
        replica: &impl Recovering,
        store: &mut Store<impl Disk, impl Journal>,
        now: Moment,
    ) -> ReplicaSet {
        let (Some(comparison), Stage::Done) = (&mut self.comparison, self.stage) else {
            return ReplicaSet::EMPTY;
        };
        if !comparison.compare(|peer, state| replica.reconciles(peer, state), store.last()) {
            return comparison.take_due(store.last(), now);
        }
        tracing::error!(
            "the replicas are equal again, but updates from the old copy may have displaced forgotten ones. See \
             spec-docs/nodes/runbook.md#an-old-copy-that-looks-intact"
        );
        store.reconcile();
        self.comparison = None;
        ReplicaSet::EMPTY
    }

    pub(super) fn forget(&mut self, peer: ReplicaId) {
        self.comparison.iter_mut().for_each(|it| it.forget(peer));
    }

    pub(super) fn note_state(&mut self, peer: ReplicaId, state: &Told) {
        self.comparison.iter_mut().for_each(|it| it.note_state(peer, state));
    }

    /// Whether clients have to wait, although the replica would serve them. No write of theirs may
    /// precede a saved one, not even if the node restarts and repeats those again.
    pub(super) fn is_resuming(&self, replica: &impl Recovering) -> bool {
        match self.stage {
            Stage::Begun { was_recovering } => was_recovering && !replica.is_recovering(),
            Stage::Syncing(_) => true,
            Stage::Done => false,
        }
    }

    /// Whether the replica has applied the log that it had at its start.
    pub(super) const fn has_caught_up(&self) -> bool {
        self.caught_up.is_sure()
    }

    /// Replaces the answers to reads by refusals until the replica has caught up.
    pub(super) fn withhold(
        &mut self,
        replica: &impl Recovering,
        replies: &mut [(ClientId, Reply)],
    ) {
        if !self.has_caught_up() {
            self.caught_up.look_at(&replica.observe());
            replies.iter_mut().for_each(|(_, reply)| self.caught_up.withhold(reply));
        }
    }
}

/// Fails if a peer has seen data from this replica that is missing from its disk. The node then
/// restarts, and recovers.
pub(super) fn check_disk(
    wire: &Wire,
    store: &mut Store<impl Disk, impl Journal>,
) -> Result<(), DiskError> {
    let lacking = wire.lacking();
    if !lacking.is_empty() {
        store.record_fork(&lacking)?;
        return Err(DiskError::forgotten());
    }
    Ok(())
}
