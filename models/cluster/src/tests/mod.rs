//! Tests of the cluster model. They use a toy protocol that is just large enough to exercise each
//! rule of the model.

mod clients;
mod crashes;
mod endless;
mod stability;
mod environment;

use crate::reductions::equivalence::explore_from;
use crate::*;
use holdfast_contract::protocol::{Effects, Input, Persist, Purpose, SyncPolicy};
use holdfast_contract::vocabulary::{Outcome, Refusal, Reply, Timestamp};

/// One replica stores a number that requests add one to; the others store the numbers that it
/// sends.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Counter {
    pub(super) replicas: u8,
    pub(super) habit: Habit,
}

/// The highest count: datagrams may arrive for ever.
const MOST: u64 = 2;

/// When a counter replies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Habit {
    /// After persisting, in the same step.
    PersistThenAnswer(SyncPolicy),
    /// At once; it persists when a timer fires.
    AnswerThenPersist,
    /// Never: it refuses.
    Refuse,
    /// At once, and it counts beyond the highest count.
    Endless,
    /// It panics on the second request.
    Panic,
}

impl Protocol for Counter {
    type Replica = u64;
    type Durable = u64;
    type Message = u64;
    type Timer = Purpose;

    fn replicas(&self) -> u8 {
        self.replicas
    }

    fn purpose(&self, timer: Purpose) -> Purpose {
        timer
    }

    fn start(
        &self,
        _: ReplicaId,
        durable: Option<&u64>,
        _: Timestamp,
        effects: &mut Effects<Self>,
    ) -> u64 {
        effects.arm.push(Purpose::Progress);
        durable.copied().unwrap_or_default()
    }

    fn step(
        &self,
        me: ReplicaId,
        count: &mut u64,
        _: Timestamp,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    ) {
        let persist = |durable, sync| Some(Persist { durable, sync });
        match input {
            Input::Message { .. } => *count = (*count + 1).min(MOST),
            Input::Timeout(_) => {
                if self.habit == Habit::AnswerThenPersist && *count > 0 {
                    effects.persist = persist(*count, SyncPolicy::BeforeRelease);
                }
            }
            Input::Request { from, request } => {
                let most = if self.habit == Habit::Endless { u64::MAX } else { MOST };
                *count = (*count + 1).min(most);
                let outcome = match self.habit {
                    Habit::PersistThenAnswer(sync) => {
                        effects.persist = persist(*count, sync);
                        Outcome::Done
                    }
                    Habit::AnswerThenPersist | Habit::Endless => Outcome::Done,
                    Habit::Refuse => Outcome::Refused(Refusal::Unavailable),
                    Habit::Panic => {
                        assert!(*count < 2, "two is too many");
                        Outcome::Done
                    }
                };
                let others = (0..self.replicas).map(ReplicaId).filter(|other| *other != me);
                effects.send.extend(others.map(|other| (other, *count)));
                effects.reply.push((from, Reply::new(request.id, outcome)));
            }
        }
    }
}

impl Narrate for Counter {}

/// Syncs the count, and then replies.
const DONE: Habit = Habit::PersistThenAnswer(SyncPolicy::BeforeRelease);

/// A write at replica 0.
pub(super) const WRITE: Step = Step::Ask(Ask::Write("x", "1"), At::Replica(0));

pub(super) const ONE_CLIENT: &[Client] = &[Client { session: Session::Plain, script: &[WRITE] }];

pub(super) fn counter(habit: Habit, environment: Environment) -> Cluster<Counter> {
    Cluster {
        protocol: Counter { replicas: 1, habit },
        environment,
        clients: ONE_CLIENT,
        properties: Vec::new(),
        stop: Arc::default(),
    }
}

pub(super) fn all<P: Protocol>(cluster: &Cluster<P>) -> Vec<State<P>> {
    explore_from(cluster, cluster.initial_state(), 100_000).expect("these clusters are small")
}

/// Whether the client's write has been acknowledged.
pub(super) fn acknowledged<P: Protocol>(state: &State<P>) -> bool {
    state.history.acknowledged_updates().next().is_some()
}
