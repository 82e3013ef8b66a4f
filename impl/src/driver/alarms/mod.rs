//! The replica's timers: decides when each armed timer fires.

mod held;

use std::collections::BTreeMap;
use std::sync::mpsc::Receiver;
use std::time::Duration;

use holdfast_models::protocol::Effects;
use holdfast_models::vocabulary::ReplicaId;
use postcard::experimental::serialized_size;
use serde::Serialize;

pub use held::ALL;

use super::views::Timed;
use crate::config::Timers;
use crate::moment::Moment;
use crate::random::Random;
use crate::wire::Wire;
use held::Held;

/// The minimum number of times that a request to a peer is sent before its deadline.
const QUESTIONS: u32 = 4;

/// The delay per byte before requests to a peer are resent. Short messages bypass the wire's
/// window, so this keeps their repetitions to 50 kB a second.
const ASKING: Duration = Duration::from_micros(20);

pub(super) struct Alarms<P: Timed> {
    armed: BTreeMap<P::Timer, Moment>,
    checked_at: Moment,
    held: Option<Held>,
    random: Random,
}

impl<P: Timed<Message: Serialize>> Alarms<P> {
    pub(super) const fn new(seed: u64, now: Moment) -> Self {
        Self { armed: BTreeMap::new(), checked_at: now, held: None, random: Random::new(seed) }
    }

    /// Arms the timers that a step asks for.
    pub(super) fn arm(
        &mut self,
        protocol: &P,
        effects: &Effects<P>,
        timers: &Timers,
        wire: &Wire,
        now: Moment,
    ) {
        for timer in &effects.arm {
            if !protocol.is_put_off(*timer) && self.armed.contains_key(timer) {
                continue;
            }
            let mut after = self.random.within(protocol.patience(*timer, timers));
            if protocol.asks_again(*timer) {
                let answered_after = time_to_send(&effects.send).max(wire.slowest_round_trip() * 2);
                after = after.max(answered_after.min(timers.deadline / QUESTIONS));
            }
            self.armed.insert(*timer, now + after);
        }
    }

    /// The timers that may fire now.
    pub(super) fn due(&mut self, protocol: &P, timers: &Timers, now: Moment) -> Vec<P::Timer> {
        self.checked_at = now;
        if self.held.take_if(|held| !held.listen()).is_some() {
            // The timers are restarted, because overdue ones would all fire at once.
            for (timer, at) in &mut self.armed {
                *at = now + self.random.within(protocol.patience(*timer, timers));
            }
        }
        let due = self.armed.iter().filter(|(_, at)| **at <= now).map(|(timer, _)| *timer);
        due.filter(|timer| self.held.as_mut().is_none_or(|held| held.releases(timer))).collect()
    }

    pub(super) fn is_due(&self, timer: P::Timer, now: Moment) -> bool {
        self.armed.get(&timer).is_some_and(|at| *at <= now)
    }

    pub(super) fn disarm(&mut self, timer: P::Timer) {
        self.armed.remove(&timer);
    }

    pub(super) fn deadline(&self) -> Option<Moment> {
        self.armed.values().min().copied().filter(|_| !self.are_held())
    }

    /// When due timers were last looked for. It is the present time for callers that have no clock.
    pub(super) const fn checked_at(&self) -> Moment {
        self.checked_at
    }

    pub(super) fn hold(&mut self, names: Receiver<String>) {
        self.held = Some(Held::new(names));
    }

    pub(super) const fn are_held(&self) -> bool {
        self.held.is_some()
    }
}

/// The time that the busiest link gets for these messages.
fn time_to_send(messages: &[(ReplicaId, impl Serialize)]) -> Duration {
    let mut bytes = BTreeMap::<ReplicaId, usize>::new();
    for (to, message) in messages {
        *bytes.entry(*to).or_default() += serialized_size(message).unwrap_or_default();
    }
    ASKING.saturating_mul(bytes.into_values().max().unwrap_or_default() as u32)
}
