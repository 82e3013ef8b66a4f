//! Restarts a replica on a disk that may have lost synced data. Such a replica is *recovering*
//! until it has caught up from its peers.

use std::time::Duration;

use holdfast_models::multi_leader::convergent::SavedWrite;
use holdfast_models::protocol::Effects;
use holdfast_models::vocabulary::{ReplicaId, Timestamp};

use crate::disk::{Disk, DiskError, Store};
use crate::hosted::Hosted;
use crate::time;

/// An empty file in a folder that `node restore` has made, until its first boot.
pub(crate) const RESTORED: &str = "restored";

/// Stands for the nonce on a disk from `node restore`, until its first boot chooses one.
pub(super) const NO_NONCE: u64 = 0;

/// Lets the protocol put the durable state into recovery if the disk may have lost data, and syncs
/// that state before the replica starts.
pub(super) fn rejoin<P: Hosted, D: Disk>(
    protocol: &P,
    me: ReplicaId,
    store: &mut Store<D, P::Durable>,
    nonce: u64,
) -> Result<(), DiskError> {
    let evidence = store.evidence();
    // A log that has lost all its records is the oldest copy, not a new replica.
    let first =
        (evidence.is_some() && store.durable().is_none()).then(|| first(protocol, me)).flatten();
    let Some(durable) = store.durable().or(first.as_ref()) else { return Ok(()) };
    let doubting = protocol.doubting(durable, evidence.is_some(), nonce);
    // A replica that takes part at once still has to tell its leader of a loss.
    let recovers = doubting.is_some() && !protocol.trusts_every_disk();
    let doubting = doubting.filter(|_| recovers || evidence.is_some());
    if P::NAMES_UPDATES && prepare_repetition(protocol, me, store, nonce)? {
        return Ok(());
    }
    if let Some((durable, fork)) = store.durable().zip(store.fork())
        && !is_recovering(protocol, me, durable)
    {
        store.set_aside(&P::endangered_writes(durable, me, fork))?;
    }
    if evidence.is_some() || doubting.is_some() {
        store.count_from(starts_before())?;
    }
    match (evidence, recovers) {
        (Some(evidence), true) => tracing::error!(
            %evidence,
            "this disk has lost synced data. The replica serves no client until it has recovered the forgotten writes from the other \
             replicas. GET /readyz shows what it is waiting for. See spec-docs/nodes/runbook.md#a-disk-has-lost-synced-data"
        ),
        (Some(evidence), false) => tracing::error!(
            %evidence,
            "this disk has lost synced data, but the replica takes part without recovering the forgotten writes, so the next failover \
             may lose acknowledged writes. See `rejoin` in spec-docs/nodes/runbook.md#a-disk-has-lost-synced-data"
        ),
        (None, true) => tracing::info!(
            "the replica is recovering: it neither votes nor acknowledges until the other replicas have committed an entry without it"
        ),
        (None, false) => {}
    }
    let Some(durable) = doubting.or(first) else { return Ok(()) };
    store.write(&durable)?;
    store.sync()
}

/// Gives the recovery on a disk from `node restore` its nonce. That command asks no peer, so it
/// cannot choose one above those of the lost disk.
pub(super) fn set_nonce<P: Hosted, D: Disk>(
    protocol: &P,
    me: ReplicaId,
    store: &mut Store<D, P::Durable>,
    nonce: u64,
) -> Result<(), DiskError> {
    let recovering = store.durable().filter(|it| is_recovering(protocol, me, it));
    let renewed = recovering.and_then(|it| protocol.doubting(it, true, nonce));
    renewed.map_or(Ok(()), |renewed| store.write(&renewed).and_then(|()| store.sync()))
}

/// Whether the disk has lost data, and no recovery is sure to make the replicas equal again.
/// `heard` is the number of synced records that peers have seen.
pub(super) fn has_diverged<P: Hosted, D: Disk>(
    protocol: &P,
    me: ReplicaId,
    store: &Store<D, P::Durable>,
    heard: u64,
) -> bool {
    let is_short = store.fork().is_some() || heard > store.reported_synced();
    let cannot_recover = P::NAMES_UPDATES && is_short && blank_in_recovery(protocol, me).is_none();
    // With two leaders in one epoch, for example, logs that differ pass Raft's consistency check.
    let used = store.durable().and_then(|it| P::used_numbers(it, me));
    let has_misled = store
        .fork()
        .zip(used)
        .is_some_and(|(fork, used)| !fork.is_isolated() && fork.precedes(used));
    cannot_recover || has_misled
}

/// Saves the replica's own updates and empties its state, if it has made updates on an old copy.
/// Returns whether it has done so.
fn prepare_repetition<P: Hosted, D: Disk>(
    protocol: &P,
    me: ReplicaId,
    store: &mut Store<D, P::Durable>,
    nonce: u64,
) -> Result<bool, DiskError> {
    let Some(durable) = store.durable() else { return Ok(false) };
    let is_recovering = is_recovering(protocol, me, durable);
    if let Some(saved) =
        store.saved_writes::<SavedWrite>()?.filter(|_| !is_recovering || store.evidence().is_some())
    {
        // After a recovery, these writes were repeated. During one, the original of this copy may
        // have repeated them.
        store.set_aside(if is_recovering { &saved[..] } else { &[] })?;
        store.remove_saved_writes()?;
    }
    let Some(fork) = store.fork().filter(|_| !is_recovering) else { return Ok(false) };
    let Some(mut blank) = blank_with(protocol, me, nonce) else { return Ok(false) };
    if !fork.precedes(P::applied_updates(durable, me).unwrap_or(u64::MAX)) {
        return Ok(false);
    }
    tracing::error!(
        "this disk has lost synced data, and the replica has run on it since. The replica now copies the forgotten writes from the \
         other replicas, and repeats the updates that it has acknowledged meanwhile. It serves no client until it has finished"
    );
    store.save_writes(&protocol.saved_writes(me, durable, fork, store.baseline().as_ref()))?;
    store.count_from(starts_before())?;
    P::mark_fork(&mut blank, me, fork);
    store.replace(&blank)?;
    store.sync().map(|()| true)
}

/// Stores a baseline of the replica's counters, unless every peer has confirmed that the disk is up
/// to date. A peer that answers later may report that the disk is an old copy. The node then needs
/// the baseline to repeat the additions that it has acknowledged.
pub(super) fn keep_baseline<P: Hosted, D: Disk>(
    me: ReplicaId,
    store: &Store<D, P::Durable>,
    is_confirmed: bool,
) -> Result<(), DiskError> {
    let Some(durable) = store.durable().filter(|_| P::NAMES_UPDATES) else { return Ok(()) };
    if is_confirmed {
        return store.remove_baseline();
    }
    let baseline = P::new_baseline(durable, me, store.baseline().as_ref());
    baseline.map_or(Ok(()), |baseline| store.save_baseline(&baseline))
}

/// The durable state with which a replica returns after losing its disk: an empty state in
/// recovery. Returns `None` if the protocol cannot recover from that. The models cover this case,
/// because an empty disk is the oldest copy that they restore.
pub fn blank_in_recovery<P: Hosted>(protocol: &P, me: ReplicaId) -> Option<P::Durable> {
    blank_with(protocol, me, NO_NONCE)
}

fn blank_with<P: Hosted>(protocol: &P, me: ReplicaId, nonce: u64) -> Option<P::Durable> {
    let doubting = protocol.doubting(&first(protocol, me)?, true, nonce);
    doubting.filter(|_| !protocol.trusts_every_disk())
}

fn is_recovering<P: Hosted>(protocol: &P, me: ReplicaId, durable: &P::Durable) -> bool {
    P::is_recovering(&protocol.start(me, Some(durable), Timestamp::default(), &mut Effects::none()))
}

/// What a new replica persists at its first boot.
fn first<P: Hosted>(protocol: &P, me: ReplicaId) -> Option<P::Durable> {
    let mut effects = Effects::none();
    protocol.start(me, None, Timestamp::default(), &mut effects);
    effects.persist.map(|persist| persist.durable)
}

/// An upper bound on the boot number of a lost disk: the hours since 1970. Peers accept messages
/// only from the highest boot number, and request numbers begin with it.
pub(super) fn starts_before() -> u64 {
    let since = time::of_day();
    since.as_secs() / 3_600
}

/// The time of a recovery that begins now, for a replica that is known to have reported `synced`
/// records. It is the time of day, unless the clock was set back since an earlier recovery.
///
/// After a recovery, the count of synced records continues from its time in microseconds. That is
/// above the count of the lost disk, and lets peers tell the replica when it last recovered.
pub(super) fn recovery_time(synced: u64, random: u64) -> Duration {
    let (now, known) = (time::of_day(), Duration::from_micros(synced));
    // A leaderless replica's dots continue from its nonce, and each second leaves room for 2³⁰. The
    // random part separates recoveries that know the same count, as from one backup of a cluster.
    let distance = Duration::from_secs(1) + Duration::from_micros(random % 600_000_000);
    if now > known { now } else { known + distance }
}

/// The nonce of a recovery at the time `now`. Nonces increase even within one second, because peers
/// ignore messages from before a replica's latest boot. The random part keeps nonces distinct if
/// the clock was set back, and no peer could tell.
pub(super) fn nonce(now: Duration, random: u64) -> u64 {
    const RANDOM_BITS: u32 = 16;
    let nanoseconds = u64::from(now.subsec_nanos()) >> RANDOM_BITS << RANDOM_BITS;
    now.as_secs() << 30 | nanoseconds | random >> (u64::BITS - RANDOM_BITS)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Otherwise the leader would believe that the replica still has what it had before.
    #[test]
    fn two_starts_in_one_second_have_growing_nonces() {
        let at = |millis, random| nonce(Duration::from_millis(millis), random);
        assert!(at(1_800_000_000_001, u64::MAX) < at(1_800_000_000_002, 0));
        assert!(at(1_800_000_000_999, u64::MAX) < at(1_800_000_001_000, 0));
    }

    /// Otherwise a leaderless replica would give the same dots to different writes.
    #[test]
    fn recoveries_from_one_backup_are_far_apart_if_the_clock_is_behind() {
        let in_2100 = 4_102_444_800_000_000;
        let [one, other] = [0x0123_4567_89ab_cdef, 0x0123_7654_ba98_fedc]
            .map(|random| nonce(recovery_time(in_2100, random), random));
        assert!(one.min(other) > nonce(Duration::from_micros(in_2100), u64::MAX));
        assert!(one.abs_diff(other) > 1 << 30);
    }
}
