//! Joins the traces of several replicas, and checks that every message that arrived had been sent.
//!
//! This is weaker than a run of the cluster model. Nothing here checks when timers fire, what a
//! crash loses, or whether a link keeps its order.
//!
//! Replaying a trace shows which messages its replica sent and received. This module then looks for
//! an order of all steps in which every message is sent before it arrives. Nodes may merge
//! messages, and may leave out log entries that are already in flight. So a received message need
//! not equal a sent message, but it has to be derivable from the sent messages.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fmt;

use holdfast_models::protocol::{Input, Protocol, Purpose};
use holdfast_models::vocabulary::{ReplicaId, Timestamp};

#[cfg(test)]
mod tests;

use super::Replayed;
use super::replay::{Divergence, Happened, replayed};
use crate::hosted::{Hosted, Pace};

/// The number of messages that a message may usually overtake.
const OVERTAKEN: usize = 256;

/// The maximum number of messages that a node merges into one.
const MERGED: usize = 1_024;

/// The statistics of traces that fit together.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Joined {
    /// The sums over all traces.
    pub replayed: Replayed,
    /// The number of messages that arrived after they were sent.
    pub messages: u64,
    /// The number of replies that left after the state machine had given them.
    pub replies: u64,
    /// The restarts and suspicions during the run.
    pub faults: Faults,
}

/// The faults in joined traces. Messages are not among them: any may be lost.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Faults {
    /// The number of boots, not counting each replica's first.
    pub restarts: u64,
    /// The number of timeouts after which a replica suspected another one.
    pub suspicions: u64,
}

/// The first reason why the traces do not fit together.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Disagreement {
    /// A trace differs from the state machine.
    Diverges {
        /// The trace's place in the list.
        trace: usize,
        /// The first record that differs, and how.
        divergence: Divergence,
    },
    /// A replica received a message that its sender had not sent it, or not so often.
    Unsent {
        /// The receiver's trace.
        trace: usize,
        /// The index of the record in the receiver's trace, counted from 0.
        step: u64,
        /// The replica from which the message claims to come.
        from: ReplicaId,
        /// The received message, as text.
        message: String,
    },
}

impl Disagreement {
    /// The trace's place in the list.
    #[must_use]
    pub const fn trace(&self) -> usize {
        match self {
            Self::Diverges { trace, .. } | Self::Unsent { trace, .. } => *trace,
        }
    }
}

impl fmt::Display for Disagreement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Diverges { divergence, .. } => divergence.fmt(f),
            Self::Unsent { step, from, message, .. } => {
                write!(
                    f,
                    "step {step}: this replica received a message that {from} had not sent to it, or had sent fewer times: {message}"
                )
            }
        }
    }
}

impl std::error::Error for Disagreement {}

/// A boot of a replica, or one of its steps.
struct Moment<P: Hosted> {
    step: u64,
    now: Timestamp,
    received: Option<(ReplicaId, P::Message)>,
    is_suspicion: bool,
    sent: Vec<(ReplicaId, P::Message)>,
}

/// The remaining steps of one trace.
struct Track<P: Hosted> {
    trace: usize,
    me: ReplicaId,
    moments: VecDeque<Moment<P>>,
}

/// The messages from one replica to another.
struct Link<P: Hosted> {
    /// The sent messages, each with the trace that last received it. A message arrives at most once
    /// in each boot of its receiver.
    sent: Vec<(P::Message, Option<usize>)>,
    /// The index of the last message that has arrived.
    last: usize,
    /// How many sent messages have been ruled out as the source of the next received message.
    tried: usize,
}

/// Replays traces, and finds an order of their steps in which every message is sent before it
/// arrives. The traces of one replica have to be in the order of its boots.
///
/// # Errors
/// If a trace differs from the state machine, or there is no such order.
pub fn join<P: Hosted>(
    protocol: &P,
    configuration: u64,
    traces: &[Vec<u8>],
) -> Result<Joined, Disagreement> {
    let mut joined = Joined::default();
    let mut tracks = Vec::new();
    for (trace, content) in traces.iter().enumerate() {
        let (track, found, replies) = track(protocol, configuration, trace, content)
            .map_err(|divergence| Disagreement::Diverges { trace, divergence })?;
        joined.replayed.starts += found.starts;
        joined.replayed.steps += found.steps;
        joined.replayed.states += found.states;
        joined.replies += replies;
        tracks.extend(track);
    }
    joined.faults = faults(&tracks, joined.replayed.starts);
    // Merged messages may have more entries than the policy allows for a single one.
    let merging = protocol.clone().at_pace(Pace::Patient);
    let known: Vec<_> = tracks.iter().map(|track: &Track<P>| track.me).collect();
    let mut links: BTreeMap<(ReplicaId, ReplicaId), Link<P>> = BTreeMap::new();
    loop {
        // Clocks of replicas are similar, so that few steps have to wait for others in this order.
        let mut next: Vec<_> = (0..tracks.len()).filter(|at| is_next(&tracks, *at)).collect();
        next.sort_by_key(|at| tracks[*at].moments.front().map(|moment| moment.now));
        let Some(first) = next.first().copied() else { return Ok(joined) };
        let mut possible = |take: Take<P>| {
            next.iter().copied().find(|at| {
                let Track { trace, me, moments } = &tracks[*at];
                let received = moments.front().and_then(|moment| moment.received.as_ref());
                received.filter(|(from, _)| known.contains(from)).is_none_or(|(from, message)| {
                    let link = links.get_mut(&(*from, *me));
                    let has_arrived =
                        link.is_some_and(|link| take(link, &merging, message, *trace));
                    joined.messages += u64::from(has_arrived);
                    has_arrived
                })
            })
        };
        let possible = possible(Link::take).or_else(|| possible(Link::take_late));
        let Some(at) = possible else { return Err(unsent(&tracks[first])) };
        let me = tracks[at].me;
        let sent = tracks[at].moments.pop_front().into_iter().flat_map(|moment| moment.sent);
        for (to, message) in sent {
            let link = links.entry((me, to)).or_insert_with(|| Link {
                sent: Vec::new(),
                last: 0,
                tried: 0,
            });
            link.sent.push((message, None));
        }
    }
}

/// A function that finds a matching sent message, and records that the given trace has received it.
/// It returns whether it found one.
type Take<P> = fn(&mut Link<P>, &P, &<P as Protocol>::Message, usize) -> bool;

fn faults<P: Hosted>(tracks: &[Track<P>], starts: u64) -> Faults {
    let replicas: BTreeSet<_> = tracks.iter().map(|track| track.me).collect();
    let moments = tracks.iter().flat_map(|track| &track.moments);
    let suspicions = moments.filter(|moment| moment.is_suspicion).count() as u64;
    Faults { restarts: starts - replicas.len() as u64, suspicions }
}

/// Whether a trace has steps left, and those of its replica's earlier boots have none.
fn is_next<P: Hosted>(tracks: &[Track<P>], at: usize) -> bool {
    let Track { me, moments, .. } = &tracks[at];
    let is_over = |track: &Track<P>| track.me != *me || track.moments.is_empty();
    !moments.is_empty() && tracks[..at].iter().all(is_over)
}

fn unsent<P: Hosted>(track: &Track<P>) -> Disagreement {
    let moment = track.moments.front();
    let (from, message) = moment
        .and_then(|moment| moment.received.as_ref())
        .map_or((track.me, String::new()), |(from, message)| (*from, format!("{message:?}")));
    let step = moment.map_or(0, |moment| moment.step);
    Disagreement::Unsent { trace: track.trace, step, from, message }
}

/// The steps of one trace with their messages, and the number of replies. `None` if the trace has
/// no boot.
fn track<P: Hosted>(
    protocol: &P,
    configuration: u64,
    trace: usize,
    content: &[u8],
) -> Result<(Option<Track<P>>, Replayed, u64), Divergence> {
    let mut track = None;
    let (replayed, replies) = replayed(protocol, configuration, content, |happened| {
        let Happened { me, step, now, input, sent } = happened;
        let track = track.get_or_insert_with(|| Track { trace, me, moments: VecDeque::new() });
        let (received, is_suspicion) = match input {
            // The replica's own disk: the replay has checked it.
            Some(Input::Message { from, .. }) if from == me => (None, false),
            Some(Input::Message { from, message }) => (Some((from, message)), false),
            Some(Input::Timeout(timer)) => (None, protocol.purpose(timer) == Purpose::Suspicion),
            Some(Input::Request { .. }) | None => (None, false),
        };
        track.moments.push_back(Moment { step, now, received, is_suspicion, sent });
    })?;
    Ok((track, replayed, replies))
}

impl<P: Hosted> Link<P> {
    /// Finds a sent message that matches `message`, and records that `trace` has received it.
    /// Returns whether it found one.
    fn take(&mut self, protocol: &P, message: &P::Message, trace: usize) -> bool {
        let oldest = self.last.saturating_sub(OVERTAKEN);
        let first = oldest.max(self.tried);
        // A leader that waits for its disk repeats heartbeats.
        let may_repeat = P::sign_of_life(message).as_ref() == Some(message);
        let is_left = |(sent, taken): &(P::Message, Option<usize>)| {
            (may_repeat || *taken != Some(trace)) && sent == message
        };
        if let Some(at) = self.sent[first..].iter().position(is_left) {
            self.sent[first + at].1 = Some(trace);
            (self.last, self.tried) = (self.last.max(first + at), 0);
            return true;
        }
        // A new message may have been merged with some before it.
        let is_new = self.sent[first..].iter().any(|(sent, _)| may_end::<P>(sent, message));
        let first = oldest.max(self.tried.saturating_sub(MERGED));
        let derived = (first..self.sent.len())
            .filter(|_| is_new)
            .find(|at| self.follows(protocol, *at, message));
        self.last = self.last.max(derived.unwrap_or_default());
        self.tried = if derived.is_some() { 0 } else { self.sent.len() };
        derived.is_some()
    }

    /// Like [`Self::take`], for a message that is arbitrarily out of order. For example, a node
    /// keeps long messages for a replica that is down, and they arrive seconds later. This compares
    /// all sent messages, so it is a last resort.
    fn take_late(&mut self, protocol: &P, message: &P::Message, trace: usize) -> bool {
        let last = std::mem::take(&mut self.last);
        self.tried = 0;
        let is_taken = self.take(protocol, message, trace);
        self.last = self.last.max(last);
        is_taken
    }

    /// Whether a node may have derived `message` from the one at `first`, or from that and later
    /// ones.
    fn follows(&self, protocol: &P, first: usize, message: &P::Message) -> bool {
        // Derived messages keep their kind, except for a heartbeat in place of a snapshot.
        let sent = &self.sent[first].0;
        if P::kind(sent) != P::kind(message) && !P::is_bulky(sent) || !may_begin::<P>(sent, message)
        {
            return false;
        }
        let mut merged = self.sent[first].0.clone();
        if merged != *message && is_part::<P>(&merged, message) {
            return true;
        }
        for (next, _) in &self.sent[first + 1..] {
            if protocol.coalesce(&mut merged, next.clone(), usize::MAX).is_some() {
                return false;
            }
            if is_part::<P>(&merged, message) {
                return true;
            }
        }
        false
    }
}

/// Whether `message` could result from merging several sent messages, of which `sent` is the first.
/// If `message` is a heartbeat without entries, it must have the same log position as `sent`.
fn may_begin<P: Hosted>(sent: &P::Message, message: &P::Message) -> bool {
    let (Some(all), Some(some)) = (P::carried(sent), P::carried(message)) else { return true };
    all.epoch == some.epoch && (all.first == some.first || all.first < some.first && some.count > 0)
}

/// Whether `message` could result from merging several sent messages, of which `sent` is the last.
fn may_end<P: Hosted>(sent: &P::Message, message: &P::Message) -> bool {
    let (Some(all), Some(some)) = (P::carried(sent), P::carried(message)) else { return true };
    all.epoch == some.epoch && all.first.plus(all.count) >= some.first.plus(some.count)
}

/// Whether a node may send `message` instead of `whole`: without entries in flight, as a part, or
/// as a heartbeat.
fn is_part<P: Hosted>(whole: &P::Message, message: &P::Message) -> bool {
    if whole == message || P::sign_of_life(whole).as_ref() == Some(message) {
        return true;
    }
    let (Some(all), Some(some)) = (P::carried(whole), P::carried(message)) else {
        return P::is_bulky(whole) && is_split_from::<P>(whole, message);
    };
    if some.count == 0 || !may_begin::<P>(whole, message) || !may_end::<P>(whole, message) {
        return false;
    }
    let mut rest = whole.clone();
    P::leave_out(&mut rest, all.count - some.count);
    rest == *message || is_split_from::<P>(whole, message)
}

/// Whether `message` has consecutive entries or updates of `whole`.
fn is_split_from<P: Hosted>(whole: &P::Message, message: &P::Message) -> bool {
    let wanted = singly::<P>(message.clone());
    singly::<P>(whole.clone()).windows(wanted.len()).any(|parts| parts == wanted)
}

/// One message for each entry or update of `message`.
fn singly<P: Hosted>(mut message: P::Message) -> Vec<P::Message> {
    match P::split(&mut message) {
        Some(rest) => [message, rest].into_iter().flat_map(singly::<P>).collect(),
        None => vec![message],
    }
}
