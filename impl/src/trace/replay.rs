//! Replays a recorded trace, by passing its inputs to the state machine's `step` again.

use std::fmt;

use holdfast_models::protocol::{Effects, Input, Readings};
use holdfast_models::vocabulary::{ReplicaId, Timestamp};

use super::own_disk::OwnDisk;
use super::replies::Replies;
use super::{Digests, Entry};
use crate::disk::{Found, find_record};
use crate::hosted::Hosted;

/// The statistics of a trace that was replayed without a difference.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Replayed {
    /// The number of boots.
    pub starts: u64,
    /// The number of steps.
    pub steps: u64,
    /// The number of steps at which the whole state was compared.
    pub states: u64,
}

/// The first difference between a trace and the state machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Divergence {
    /// The record, counted from 0.
    pub step: u64,
    /// A description of how the record differs from the replay.
    pub reason: String,
}

impl fmt::Display for Divergence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "step {}: {}", self.step, self.reason)
    }
}

impl std::error::Error for Divergence {}

const CONTRADICTION: &str =
    "the state machine panicked, for example because its state is inconsistent";

/// The result of `run`, unless it panics. Inputs of a node are checked, but an edited trace may
/// have any.
fn caught<T>(run: impl FnOnce() -> T) -> Option<T> {
    std::panic::catch_unwind(std::panic::AssertUnwindSafe(run)).ok()
}

/// Replays every step of a trace, and compares the results.
///
/// # Errors
/// At the first step that differs or cannot be read.
pub fn replay<P: Hosted>(
    protocol: &P,
    configuration: u64,
    trace: &[u8],
) -> Result<Replayed, Divergence> {
    replayed(protocol, configuration, trace, |_| ()).map(|(replayed, _)| replayed)
}

/// A boot, or a step.
pub(super) struct Happened<P: Hosted> {
    pub(super) me: ReplicaId,
    /// The record, counted from 0.
    pub(super) step: u64,
    pub(super) now: Timestamp,
    /// The step's input, or `None` for a boot.
    pub(super) input: Option<Input<P>>,
    pub(super) sent: Vec<(ReplicaId, P::Message)>,
}

/// Replays a trace as [`replay`] does, and shows each step to `look`. Also returns the number of
/// replies that left.
pub(super) fn replayed<P: Hosted>(
    protocol: &P,
    configuration: u64,
    trace: &[u8],
    mut look: impl FnMut(Happened<P>),
) -> Result<(Replayed, u64), Divergence> {
    let (running, replayed) = (None, Replayed::default());
    let (replies, disk) = (Replies::default(), OwnDisk::default());
    let mut player =
        Player { protocol, configuration, running, replies, disk, replayed, wall_ahead: 0 };
    let (mut offset, mut step) = (0, 0);
    loop {
        let diverges = |reason: String| Err(Divergence { step, reason });
        let (payload, end) = match find_record(trace, offset) {
            Found::Record { header, payload, end } if header.sequence == step => (payload, end),
            Found::Record { header, .. } => {
                return diverges(format!(
                    "the record is missing or out of order: found step {} instead",
                    header.sequence
                ));
            }
            // A crash has interrupted the last record.
            Found::End | Found::Incomplete => return Ok((player.replayed, player.replies.left)),
            Found::Hole => return diverges("a part of the file is missing".to_owned()),
            Found::Damaged(reason) => return diverges(reason.to_owned()),
        };
        let entry = match postcard::from_bytes(&payload) {
            Ok(entry) => entry,
            Err(error) => return diverges(error.to_string()),
        };
        match player.play(step, entry) {
            Ok(happened) => happened.into_iter().for_each(&mut look),
            Err(reason) => return diverges(reason),
        }
        (offset, step) = (end, step + 1);
    }
}

/// A replica that is replayed.
struct Player<'a, P: Hosted> {
    protocol: &'a P,
    configuration: u64,
    running: Option<(ReplicaId, P::Replica)>,
    replies: Replies,
    disk: OwnDisk<P>,
    replayed: Replayed,
    wall_ahead: i64,
}

impl<P: Hosted> Player<'_, P> {
    /// Replays one record. Returns the boot or the step, if it is one.
    fn play(&mut self, step: u64, entry: Entry<P>) -> Result<Option<Happened<P>>, String> {
        let mut effects = Effects::none();
        let (written, now, input) = match entry {
            Entry::Started { me, configuration, durable, now, digests } => {
                if configuration != self.configuration {
                    return Err(
                        "the trace was recorded with a different cluster configuration".to_owned()
                    );
                }
                let start = || self.protocol.start(me, durable.as_ref(), now, &mut effects);
                self.running = Some((me, caught(start).ok_or(CONTRADICTION)?));
                self.replies.restart();
                self.disk = OwnDisk::default();
                self.replayed.starts += 1;
                (digests, now, None)
            }
            Entry::Stepped { now, pace, input, digests } => {
                let Some((me, replica)) = &mut self.running else {
                    return Err("the trace has a step before the replica's boot".to_owned());
                };
                let protocol = self.protocol.clone().at_pace(pace);
                let input = input.input();
                if let Input::Message { from, message } = &input
                    && from == me
                {
                    self.disk.tells(message)?;
                }
                let readings = Readings::new(now, self.wall_ahead);
                let step = || protocol.step_at(*me, replica, readings, input.clone(), &mut effects);
                caught(step).ok_or(CONTRADICTION)?;
                self.replayed.steps += 1;
                (digests, now, Some(input))
            }
            Entry::Wrote { is_synced } => {
                self.disk.wrote(self.protocol);
                self.replies.wrote(is_synced);
                return Ok(None);
            }
            Entry::Synced { unsynced } => {
                self.disk.synced(unsynced);
                self.replies.synced(unsynced);
                return Ok(None);
            }
            Entry::WallClock { ahead } => {
                self.wall_ahead = ahead;
                return Ok(None);
            }
            Entry::Replied { to, digest } => {
                return self.replies.leaves(to, digest).map(|()| None);
            }
        };
        let (me, replica) = self.running.as_ref().ok_or("nothing runs")?;
        let found = Digests::of(replica, &effects, written.state.is_some());
        if found.effects != written.effects {
            return Err(
                "the replayed step has different effects than the trace recorded".to_owned()
            );
        }
        if found.state != written.state {
            return Err(
                "the replayed step reaches a different state than the trace recorded".to_owned()
            );
        }
        self.replayed.states += u64::from(written.state.is_some());
        self.replies.add(&effects);
        effects.persist.into_iter().for_each(|persist| self.disk.persist(persist.durable));
        Ok(Some(Happened { me: *me, step, now, input, sent: effects.send }))
    }
}
