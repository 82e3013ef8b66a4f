//! The random runner. It chooses the class of each step, and leaves the step itself to the
//! [`System`] that it drives.
//!
//! With uniformly chosen steps, a cluster would hardly ever commit anything. So a run mostly
//! delivers messages, and its timers fire when nothing else is left to do. The run consists of
//! *phases*. Each phase has its own rates of faults and its own stalled links, so that quiet
//! periods alternate with bursts of one or two kinds of faults (Groce et al., *Swarm Testing*,
//! 2012).

use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};
use holdfast_search::walk::Random;

/// A cluster that takes random steps.
pub trait System {
    /// Whether the run has ended.
    fn is_over(&self, swarm: &Swarm) -> bool;

    /// The class of each step that is possible now.
    fn classes(&mut self, swarm: &mut Swarm) -> Vec<Class>;

    /// Takes a random step of `class`, which is among the last [`Self::classes`].
    fn take(&mut self, class: Class, swarm: &mut Swarm);
}

/// Steps that share a weight.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Class {
    /// A message arrives, or a disk is synced.
    Work,
    /// Work on a stalled link or disk.
    Stalled,
    /// A client sends a request.
    Request,
    /// A request of a client that was refused, and backs off.
    LaterRequest,
    /// A retransmission or heartbeat timer fires.
    Repeat,
    /// A failure detector fires.
    Suspicion,
    /// A replica restarts, or a partition heals.
    Restart,
    /// A client sends its request again.
    Retry,
    /// A client stops waiting.
    GiveUp,
    /// Clocks advance.
    Tick,
    /// A replica crashes.
    Crash,
    /// A message is lost.
    Loss,
    /// A message arrives again.
    Duplicate,
    /// A disk is restored from its backup.
    PutBack,
    /// A copy of a disk, or a jump of a clock.
    Accident,
    /// The loss of a message on a stalled link.
    Drop,
}

const CLASSES: usize = Class::Drop as usize + 1;

/// The weight of [`Class::Work`], to which all other weights are relative.
const WORK: usize = 1_000;

/// For each class, the weights from which a phase draws one: at a patient pace, and at a stormy
/// one.
const WEIGHTS: [(Class, [&[usize]; 2]); CLASSES] = [
    (Class::Work, [&[WORK], &[WORK]]),
    (Class::Stalled, [&[0, 0, 100], &[0, 0, 100]]),
    (Class::Request, [&[100, 1_000, 3_000], &[100, 300, 1_000]]),
    (Class::LaterRequest, [&[10], &[10]]),
    (Class::Repeat, [&[2, 10, 50], &[2, 10, 50]]),
    (Class::Suspicion, [&[0, 0, 0, 5, 30], &[0, 30, 100, 300]]),
    (Class::Restart, [&[10, 300, 1_000], &[300, 3_000]]),
    (Class::Retry, [&[2, 10, 60], &[2, 10, 60]]),
    (Class::GiveUp, [&[0, 0, 3], &[3, 20, 60]]),
    (Class::Tick, [&[0, 10, 40, 150], &[0, 0, 20, 150]]),
    (Class::Crash, [&[0, 0, 0, 10, 30], &[0, 0, 30, 100]]),
    (Class::Loss, [&[0, 0, 0, 20, 100], &[0, 30, 100, 150]]),
    (Class::Duplicate, [&[50, 300], &[0, 30, 100]]),
    (Class::PutBack, [&[0, 0, 20], &[0, 0, 20]]),
    (Class::Accident, [&[0, 5, 60], &[0, 5, 60]]),
    (Class::Drop, [&[0, WORK], &[0, 3 * WORK, 3 * WORK]]),
];

/// How often timeouts and faults come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pace {
    /// Rarely, so that clients get through long scripts.
    Patient,
    /// Often, and in short phases that mostly have a partition. This finds more bugs in each step,
    /// which matters where steps are slow.
    Stormy,
}

/// Which of the messages in flight arrives next.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Order {
    #[default]
    Any,
    /// As on TCP connections.
    Oldest,
    /// An election or a request runs to its end, and overtakes earlier messages.
    Newest,
}

/// The random choices of one run.
#[derive(Debug)]
pub struct Swarm {
    /// The source of all choices.
    pub random: Random,
    pub(super) pace: Pace,
    replicas: u8,
    phase: Phase,
    /// The replica that served the last request.
    pub(super) server: ReplicaId,
    /// How often the cluster was idle since then.
    pub(super) idle: usize,
}

#[derive(Debug, Default)]
struct Phase {
    steps_left: usize,
    /// The weights of the classes while the cluster has work.
    weights: [usize; CLASSES],
    /// For each replica, the replicas that its messages reach late or not at all. The replica
    /// itself stands for its disk.
    stalled: Vec<ReplicaSet>,
    /// How many of eight requests go to a random replica.
    roaming: usize,
    order: Order,
}

impl Swarm {
    /// The choices for a cluster with this many `replicas`.
    #[must_use]
    pub fn new(random: Random, pace: Pace, replicas: u8) -> Self {
        Self { random, pace, replicas, phase: Phase::default(), server: ReplicaId(0), idle: 0 }
    }

    /// Lets `system` try up to `attempts` steps. Some change nothing.
    pub fn run(&mut self, system: &mut dyn System, attempts: usize) {
        for _ in 0..attempts {
            if system.is_over(self) {
                return;
            }
            // A phase may stall every enabled step.
            let class = (0..8).find_map(|attempt| {
                if self.phase.steps_left == 0 || attempt > 0 {
                    self.phase = self.draw_phase();
                }
                let classes = system.classes(self);
                self.draw_class(&classes)
            });
            let Some(class) = class else { return };
            self.phase.steps_left -= 1;
            system.take(class, self);
        }
    }

    /// Whether messages from `from` to `to` are stalled in this phase.
    #[must_use]
    pub fn stalls(&self, from: ReplicaId, to: ReplicaId) -> bool {
        self.phase.stalled[usize::from(from.0)].contains(to)
    }

    /// Draws whether a request goes to the replica that its client prefers.
    pub fn stays(&mut self) -> bool {
        self.random.below(8) >= self.phase.roaming
    }

    pub(super) const fn order(&self) -> Order {
        self.phase.order
    }

    /// Whether the messages of `from` reach a majority in this phase.
    pub(super) fn reaches_majority(&self, from: ReplicaId) -> bool {
        2 * self.phase.stalled[usize::from(from.0)].without(from).len() < self.replicas.into()
    }

    /// A random replica.
    pub fn any_replica(&mut self) -> ReplicaId {
        ReplicaId(self.random.below(self.replicas.into()) as u8)
    }

    /// Notes that `replica` has served a request.
    pub const fn served_by(&mut self, replica: ReplicaId) {
        (self.server, self.idle) = (replica, 0);
    }

    fn draw_phase(&mut self) -> Phase {
        let (all, mut weights) = (ReplicaSet::first(self.replicas), [0; CLASSES]);
        let one = if self.random.one_in(2) { self.server } else { self.any_replica() };
        let random = &mut self.random;
        for (class, choices) in WEIGHTS {
            weights[class as usize] = random.pick(choices[self.pace as usize]);
        }
        let (shapes, lengths): (_, &[_]) = match self.pace {
            Pace::Patient => (10, &[5, 15, 30]),
            Pace::Stormy => (6, &[2, 4, 4, 6, 15]),
        };
        let some =
            |random: &mut Random| all.iter().filter(|_| random.one_in(2)).collect::<ReplicaSet>();
        let (shape, half, only) = (random.below(shapes), some(random), ReplicaSet::EMPTY.with(one));
        let across =
            |side: ReplicaSet, from| if side.contains(from) { all.difference(side) } else { side };
        let stalled = all.iter().map(|from| match shape {
            0 | 1 => across(only, from),
            2 => across(half, from),
            3 => only.without(from),
            4 | 6 => some(random).intersection(some(random)),
            5 if from == one => only,
            _ => ReplicaSet::EMPTY,
        });
        let (stalled, steps_left) = (stalled.collect(), random.pick(lengths) * (all.len() + 1));
        let (roaming, order) = match self.pace {
            Pace::Patient => (random.pick(&[0, 4, 8]), Order::Any),
            Pace::Stormy => (
                random.pick(&[0, 0, 4]),
                random.pick(&[Order::Any, Order::Oldest, Order::Newest, Order::Newest]),
            ),
        };
        Phase { steps_left, weights, stalled, roaming, order }
    }

    fn draw_class(&mut self, classes: &[Class]) -> Option<Class> {
        let mut present = [None; CLASSES];
        classes.iter().for_each(|it| present[*it as usize] = Some(*it));
        let has = |class: Class| present[class as usize].is_some();
        // At a patient pace, timers also wait for clients.
        let is_asked = self.pace == Pace::Patient && has(Class::Request);
        let is_idle = !has(Class::Work) && !is_asked;
        self.idle += usize::from(is_idle);
        let weights = present.map(|class| match class {
            None => 0,
            Some(Class::Request) if is_asked && !has(Class::Work) => WORK,
            Some(class) if is_idle => self.phase.weights[class as usize] + self.urgency(class),
            Some(class) => self.phase.weights[class as usize],
        });
        present[self.random.weighted(&weights)?]
    }

    /// The additional weight of a class while nothing happens by itself.
    fn urgency(&self, class: Class) -> usize {
        match (self.pace, class) {
            (Pace::Stormy, Class::Suspicion | Class::Repeat | Class::Retry) => 600,
            (Pace::Stormy, Class::GiveUp) => 200,
            (Pace::Stormy, Class::Tick) => 20,
            (Pace::Patient, Class::Suspicion) => 50 * self.idle.min(8),
            (Pace::Patient, Class::GiveUp) => 3 * self.idle,
            (_, Class::LaterRequest | Class::Repeat | Class::Retry) => 300,
            (_, Class::Restart | Class::Tick) => 100,
            _ => 0,
        }
    }
}
