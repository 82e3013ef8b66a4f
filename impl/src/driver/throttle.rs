//! Slows writers down while a live peer cannot keep up with them.
//!
//! A replica that acknowledges an update before it replicates it could outrun its peers for ever.
//! Their lag would grow, and so would the memory for the updates that they lack. So while a peer
//! lacks updates from half a second ago, the replica takes one new update for every two that this
//! peer confirms. A peer that is silent, or that confirms nothing, slows no writer down.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use holdfast_models::vocabulary::ReplicaId;

use super::peers::Peers;
use crate::config::Timers;
use crate::hosted::Backlog;
use crate::moment::Moment;

/// A peer that was not heard for this many heartbeats may be dead.
const SILENT: u32 = 6;

/// A peer lags if it lacks updates that are this many heartbeats and two round trips old. That is
/// more than [`SILENT`], so a peer that dies never lags while it counts as alive.
const LAG: u32 = 8;

/// A peer that has confirmed nothing for this many heartbeats does something else, such as
/// receiving a snapshot.
const STALLED: u32 = 20;

/// The number of heartbeats for which the replica's progress is remembered.
const REMEMBERED: usize = 200;

#[derive(Default)]
pub(super) struct Throttle {
    /// The number of the last update at earlier times, about a heartbeat apart.
    history: VecDeque<(Moment, u64)>,
    peers: BTreeMap<ReplicaId, Peer>,
    /// How many more updates the replica may take, if that is limited.
    room: Option<u64>,
}

struct Peer {
    confirmed: u64,
    confirmed_at: Option<Moment>,
    /// While the peer lags, the replica's last update and the peer's when that began.
    lags_since: Option<(u64, u64)>,
}

/// The peers that are alive and lack updates.
pub(super) fn trailing(
    backlog: &Backlog,
    peers: &Peers,
    timers: &Timers,
    now: Moment,
) -> Vec<ReplicaId> {
    let alive = peers.heard_within(timers.heartbeat * SILENT, now);
    let trailing =
        backlog.confirmed.iter().filter(|(id, it)| alive.contains(*id) && *it < backlog.last);
    trailing.map(|(id, _)| *id).collect()
}

impl Throttle {
    pub(super) fn is_open(&self) -> bool {
        self.room != Some(0)
    }

    /// Whether the replica may take another update now. If so, that update is counted.
    pub(super) fn admits(&mut self) -> bool {
        let is_open = self.is_open();
        self.room = self.room.map(|room| room.saturating_sub(1));
        is_open
    }

    pub(super) fn update(
        &mut self,
        backlog: Option<Backlog>,
        peers: &Peers,
        timers: &Timers,
        now: Moment,
    ) {
        let Some(backlog) = backlog else { return *self = Self::default() };
        if self.history.back().is_none_or(|(at, _)| *at + timers.heartbeat <= now) {
            self.history.push_back((now, backlog.last));
            self.history.drain(..self.history.len().saturating_sub(REMEMBERED));
        }
        let trailing = trailing(&backlog, peers, timers, now);
        let limits = backlog.confirmed.iter().filter_map(|&(id, confirmed)| {
            let peer = self.peers.entry(id).or_insert(Peer {
                confirmed,
                confirmed_at: None,
                lags_since: None,
            });
            if std::mem::replace(&mut peer.confirmed, confirmed) < confirmed {
                peer.confirmed_at = Some(now);
            }
            let age = timers.heartbeat * LAG + peers.wire.round_trip(id) * 2;
            let lags = trailing.contains(&id)
                && peer.confirmed_at.is_some_and(|at| now < at + timers.heartbeat * STALLED)
                && confirmed < last_before(&self.history, age, now);
            peer.lags_since = lags.then(|| peer.lags_since.unwrap_or((backlog.last, confirmed)));
            peer.lags_since.map(|(last, first)| last + confirmed.saturating_sub(first).div_ceil(2))
        });
        self.room = limits.min().map(|limit| limit.saturating_sub(backlog.last));
    }
}

/// The number of the last update that is at least as old as `age`.
fn last_before(history: &VecDeque<(Moment, u64)>, age: Duration, now: Moment) -> u64 {
    history.iter().rfind(|(at, _)| *at + age <= now).map_or(0, |(_, last)| *last)
}
