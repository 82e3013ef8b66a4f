//! The retry policy of one request: which replica it goes to, when it is repeated, and how it ends
//! without an answer.

use std::time::{Duration, Instant};

use holdfast_models::vocabulary::{Outcome, Refusal, ReplicaId};

use super::Failure;
use crate::hosted::Coordination;
use crate::random::Random;

/// The first timeout after which a request is repeated. It doubles each time.
const FIRST_PATIENCE: Duration = Duration::from_millis(100);

/// The timeout of the last attempts before the deadline.
const LAST_PATIENCE: Duration = Duration::from_millis(250);

/// The maximum number of times that a timeout or pause doubles.
const MOST_DOUBLINGS: u32 = 4;

/// The first pause when no replica can be asked. It doubles each time.
const FIRST_PAUSE: Duration = Duration::from_millis(10);

/// The number of consecutive redirections that are followed at once: two replicas may each take the
/// other for the leader.
const MOST_REDIRECTIONS: u8 = 3;

/// How a request reaches a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Way {
    /// Within the process: it arrives exactly once.
    Within,
    /// Over the network, which may duplicate and delay it.
    Network,
}

/// The next step of a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Next {
    /// Send the request to [`Attempts::whom`].
    Ask,
    /// Wait until [`Attempts::due`].
    Wait,
    /// Return the result to the client.
    Finish(Result<Outcome, Failure>),
}

/// The state of one request and its retries. It reads no clock and sends nothing.
#[derive(Clone, Debug)]
pub struct Attempts {
    is_update: bool,
    coordination: Coordination,
    whom: ReplicaId,
    deadline: Instant,
    due: Instant,
    asked: u32,
    redirections: u8,
    refusal: Option<Refusal>,
    /// Copies within the process that may still take effect.
    unanswered: u32,
    /// Whether a copy was sent over the network, which may still deliver it.
    exposed: bool,
    /// Whether `Indeterminate` reports an abort, after which another attempt may succeed.
    retries_aborts: bool,
}

impl Attempts {
    /// A request for `whom`, which times out at `deadline`.
    #[must_use]
    pub const fn new(
        is_update: bool,
        coordination: Coordination,
        whom: ReplicaId,
        now: Instant,
        deadline: Instant,
    ) -> Self {
        Self {
            is_update,
            coordination,
            whom,
            deadline,
            due: now,
            asked: 0,
            redirections: 0,
            refusal: None,
            unanswered: 0,
            exposed: false,
            retries_aborts: false,
        }
    }

    /// The same, where an `Indeterminate` answer counts as a lost one if `retries_aborts` is set.
    pub(crate) const fn retrying_aborts(self, retries_aborts: bool) -> Self {
        Self { retries_aborts, ..self }
    }

    /// The replica to ask.
    #[must_use]
    pub const fn whom(&self) -> ReplicaId {
        self.whom
    }

    /// Whether a copy within the process is unanswered.
    #[must_use]
    pub(crate) const fn waits_within(&self) -> bool {
        self.unanswered > 0
    }

    /// When the next retry or the deadline is due.
    #[must_use]
    pub fn due(&self) -> Instant {
        self.due.min(self.deadline)
    }

    /// Sends the request to another replica from now on.
    pub(crate) const fn turn_to(&mut self, whom: ReplicaId) {
        self.whom = whom;
    }

    /// Notes that the request was sent.
    pub(crate) fn on_asked(&mut self, way: Way, now: Instant) {
        let doublings = self.asked.min(MOST_DOUBLINGS);
        self.asked += 1;
        // A new leader may be elected late, so the last waits before the deadline get shorter
        // again.
        let half_of_rest = self.deadline.saturating_duration_since(now) / 2;
        self.due = now + (FIRST_PATIENCE * (1 << doublings)).min(half_of_rest.max(LAST_PATIENCE));
        match way {
            Way::Within => self.unanswered += 1,
            Way::Network => self.exposed = true,
        }
    }

    /// Handles the answer of replica `from`.
    pub(crate) fn on_answer(&mut self, from: ReplicaId, outcome: Outcome, now: Instant) -> Next {
        match outcome {
            Outcome::Indeterminate if self.retries_aborts => {
                self.exposed = true;
                self.on_refusal(from, Refusal::Locked, now)
            }
            Outcome::Indeterminate => Next::Finish(Err(Failure::Indeterminate)),
            Outcome::Refused(refusal) if self.is_final(refusal) => {
                Next::Finish(Err(Failure::Refused(refusal)))
            }
            Outcome::Refused(refusal) => self.on_refusal(from, refusal, now),
            Outcome::Done
            | Outcome::Found(_)
            | Outcome::Siblings(_)
            | Outcome::Elements(_)
            | Outcome::Counted(_)
            | Outcome::Swapped(_)
            | Outcome::Transacted(_)
            | Outcome::Custom(_) => Next::Finish(Ok(outcome)),
        }
    }

    /// Whether every other copy gets the same answer, because the log or the coordinator remembers
    /// it.
    const fn is_final(&self, refusal: Refusal) -> bool {
        match self.coordination {
            Coordination::Leader => refusal.is_final(),
            // A node that is full or recovering refuses a retry without checking whether an earlier
            // copy took effect.
            Coordination::Anyone | Coordination::Keeper => {
                !matches!(refusal, Refusal::Full | Refusal::Behind)
            }
        }
    }

    /// Whether the request may be sent to any replica.
    #[must_use]
    pub(crate) const fn may_move(&self) -> bool {
        match self.coordination {
            Coordination::Leader => true,
            Coordination::Anyone | Coordination::Keeper => !self.is_update,
        }
    }

    /// Handles the refusal of one copy. Another copy may still be accepted, so an update that was
    /// sent over the network stays indeterminate.
    fn on_refusal(&mut self, from: ReplicaId, refusal: Refusal, now: Instant) -> Next {
        if from != self.whom {
            // Ignored: another replica has been asked since, or this one never was.
            return Next::Wait;
        }
        self.unanswered = self.unanswered.saturating_sub(1);
        let is_repeated = self.refusal.replace(refusal) == Some(refusal);
        match refusal {
            Refusal::NotLeader { leader: Some(leader) }
                if leader != from && self.redirections < MOST_REDIRECTIONS =>
            {
                self.redirections += 1;
                self.whom = leader;
                self.due = now;
                Next::Ask
            }
            Refusal::Behind if self.coordination != Coordination::Leader => {
                Next::Finish(Err(self.failure()))
            }
            // Native clients get `Behind` for both.
            Refusal::ReadAgain | Refusal::Behind
                if !self.is_update && !is_repeated && self.redirections < MOST_REDIRECTIONS =>
            {
                (self.redirections, self.due) = (self.redirections + 1, now);
                Next::Ask
            }
            Refusal::NotLeader { .. } | Refusal::Behind | Refusal::ReadAgain => {
                self.pause(now);
                Next::Wait
            }
            Refusal::Locked => {
                self.pause(now);
                self.scatter(now);
                Next::Wait
            }
            Refusal::Unavailable
            | Refusal::Full
            | Refusal::NotANumber
            | Refusal::ChangeUnderWay
            | Refusal::ChangeImpossible
            | Refusal::OutOfRange
            | Refusal::AnotherKind
            | Refusal::Unsupported
            | Refusal::Conflict => Next::Finish(Err(self.failure())),
        }
    }

    /// Handles a node without room for the request. Without an earlier copy, the request ends here.
    pub(crate) fn on_busy(&mut self, now: Instant) -> Next {
        if self.asked == 0 {
            return Next::Finish(Err(Failure::Busy));
        }
        self.pause(now);
        Next::Wait
    }

    /// Handles a full local queue. The queue soon has room again, so the request is retried until
    /// the deadline.
    pub(crate) fn on_full(&mut self, now: Instant) {
        self.pause(now);
    }

    fn pause(&mut self, now: Instant) {
        let doublings = self.asked.min(MOST_DOUBLINGS);
        self.redirections = 0;
        self.due = now + FIRST_PAUSE * (1 << doublings);
    }

    /// Shortens the pause by up to three quarters. A lock refuses its waiting requests together. If
    /// they all came back together, only one of them would win after each pause.
    fn scatter(&mut self, now: Instant) {
        let seed = self.deadline.saturating_duration_since(now).subsec_nanos();
        let thousandths = 250 + Random::new(seed.into()).below(751);
        self.due = now + (self.due - now) * u32::try_from(thousandths).unwrap_or(1_000) / 1_000;
    }

    /// Handles the passing of time.
    #[must_use]
    pub(crate) fn on_time(&self, now: Instant) -> Next {
        if now >= self.deadline {
            Next::Finish(Err(self.failure()))
        } else if now >= self.due {
            Next::Ask
        } else {
            Next::Wait
        }
    }

    /// The result if no further answer arrives.
    #[must_use]
    pub(crate) const fn failure(&self) -> Failure {
        if self.is_update && (self.exposed || self.unanswered > 0) {
            return Failure::Indeterminate;
        }
        match self.refusal {
            Some(Refusal::NotLeader { .. }) => Failure::NoLeader,
            Some(refusal) => Failure::Refused(refusal),
            None if self.is_update || self.asked == 0 => Failure::Busy,
            None => Failure::Unanswered,
        }
    }
}

#[cfg(test)]
mod tests;
