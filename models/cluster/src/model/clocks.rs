//! The two clocks of a replica. The monotonic clock is part of the state. The wall clock shows the
//! same, unless the scenario's preparation [corrects it](Stage::StepWallClock).
//!
//! A correction happens at a given tick, so it needs no state of its own. Ticks are steps of the
//! cluster, so the search still tries the correction between any two other steps.

use holdfast_contract::protocol::{Protocol, Readings};
use holdfast_contract::vocabulary::ReplicaId;

use crate::{Client, Cluster, Place, Stage, preparation};

/// The times of [`Stage::StartClocks`] in the preparation of `clients`, if it has that stage.
pub(crate) fn initial_clocks(clients: &[Client]) -> Option<&'static [i64]> {
    let Stage::StartClocks(times) = preparation(clients).first()? else { return None };
    Some(times)
}

/// The corrections of a replica's wall clock, as their ticks and sizes.
pub(crate) fn wall_clock_steps(
    clients: &[Client],
    id: ReplicaId,
) -> impl Iterator<Item = (u64, i64)> + Clone + use<> {
    preparation(clients).iter().filter_map(move |stage| match *stage {
        Stage::StepWallClock { replica, tick, by } if replica == id.0 => Some((tick.into(), by)),
        _ => None,
    })
}

/// How far a wall clock is ahead of the number of its `ticks`. `None` if it is never corrected.
fn wall_offset(clients: &[Client], replica: ReplicaId, ticks: u64) -> Option<i64> {
    let steps = wall_clock_steps(clients, replica);
    steps.clone().next()?;
    let initial = initial_clocks(clients).and_then(|it| it.get(usize::from(replica.0)));
    let taken = steps.filter(|(tick, _)| *tick <= ticks).map(|(_, by)| by);
    Some(taken.chain(initial.copied()).sum())
}

/// By how much the slowest and the fastest wall clock are ever ahead of the ticks that have passed,
/// if the preparation says so.
pub(crate) fn wall_clock_range(clients: &[Client]) -> Option<(i64, i64)> {
    let offsets = (0..).map(ReplicaId).zip(initial_clocks(clients)?).flat_map(|(id, initial)| {
        let steps = wall_clock_steps(clients, id);
        steps.filter_map(move |(tick, _)| wall_offset(clients, id, tick)).chain([*initial])
    });
    offsets.clone().min().zip(offsets.max())
}

impl<P: Protocol> Cluster<P> {
    /// What the clocks of `replica` show at its `place`.
    #[must_use]
    pub fn readings(&self, replica: ReplicaId, place: &Place<P>) -> Readings {
        let wall = wall_offset(self.clients, replica, place.clock.0);
        Readings::new(place.reading(), wall.map_or(0, |wall| wall - place.set_by))
    }

    /// Sets the monotonic clock to the time of day, as a node does when it starts.
    pub(crate) fn begin_monotonic_clock(&self, replica: ReplicaId, place: &mut Place<P>) {
        place.set_by = wall_offset(self.clients, replica, place.clock.0).unwrap_or(place.set_by);
    }
}
