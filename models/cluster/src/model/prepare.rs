//! Prepares the initial state of a search, for example by electing a leader. The preparation runs
//! before the search, so it does not count toward the scenario's limits on faults.

use crate::model::client_step::without_hints;
use crate::model::fixed_order::{FixedOrderRun, is_success};
use crate::{Ask, Cluster, Crash, Network, Shared, Stage, State, preparation};
use holdfast_contract::protocol::{Protocol, Purpose};
use holdfast_contract::vocabulary::{Operation, Outcome, Refusal, ReplicaId, ReplicaSet};
use holdfast_reference::consistency::{History, OperationId};

/// How often a request is sent before a timeout fires: a learner is added at the second attempt, or
/// after a heartbeat at the third.
const ATTEMPTS: usize = 3;

/// The ticks before a failover: the leases of models have run out by then.
const TICKS: usize = 2;

/// A preparation under way.
#[derive(Clone)]
struct Preparing<P: Protocol> {
    run: FixedOrderRun<P>,
    /// The request that is neither answered nor given up.
    open: Option<OperationId>,
}

impl<P: Protocol> Cluster<P> {
    /// Takes `state` through the stages of the preparation. `passed` gets each stage with the
    /// states before and after it. Returns whether every request that had to succeed did.
    pub(crate) fn prepare(
        &self,
        state: &mut State<P>,
        mut passed: impl FnMut(Stage, &State<P>, &State<P>),
    ) -> bool {
        let stages = preparation(self.clients);
        if stages.is_empty() {
            return true;
        }
        let mut preparing = Preparing { run: FixedOrderRun::new(self, state.clone()), open: None };
        // What replicas send when they start.
        preparing.run.state.network = state.network.clone();
        preparing.run.drain();
        let mut is_complete = true;
        for stage in stages {
            let before = preparing.run.state.clone();
            is_complete &= preparing.pass(*stage);
            passed(*stage, &before, &preparing.run.state);
        }
        let State { places, history, panicked, .. } = preparing.run.state;
        *state = State { places, history, panicked, network: Network::empty(), ..state.clone() };
        state.clients[0].next = 1;
        self.send(state, preparing.run.delayed);
        is_complete
    }
}

impl<P: Protocol> Cluster<P> {
    /// Whether some replica acknowledges a write and answers a read while the environment's links
    /// stay cut and its replicas stay down, after a failover if that takes one.
    #[must_use]
    pub fn can_serve(&self) -> bool {
        let mut run = FixedOrderRun::new(self, self.initial_state());
        run.cut(|from, to| self.environment.cut.contain(from, to));
        run.state.history = Shared::new(History::new(1));
        let start = Preparing { run, open: None };
        start.run.running().iter().any(|at| {
            let mut trial = start.clone();
            [Ask::Write("x", "1"), Ask::Read("x")]
                .into_iter()
                .all(|ask| trial.pass(Stage::Succeed(ask, at.0)))
        })
    }
}

impl<P: Protocol> Preparing<P> {
    fn pass(&mut self, stage: Stage) -> bool {
        let run = &mut self.run;
        self.open = None;
        match stage {
            Stage::Succeed(ask, at) => return self.succeed(&ask.operation(), ReplicaId(at)),
            Stage::Send(ask, at) => _ = self.send(&ask.operation(), ReplicaId(at)),
            Stage::Isolate(replicas) => {
                let inside = ReplicaSet::of(replicas);
                run.cut(|from, to| inside.contains(from) != inside.contains(to));
            }
            Stage::Reconnect => {
                run.cut(|_, _| false);
                run.repeat();
                run.repeat();
            }
            Stage::Crash(replica, crash) => {
                run.crash(ReplicaId(replica), crash);
                run.restart(ReplicaSet::EMPTY);
            }
            Stage::RestartAll => {
                run.running().iter().for_each(|replica| run.crash(replica, Crash::Clean));
                run.restart(ReplicaSet::EMPTY);
            }
            Stage::Copy(replica) => {
                let disk = &mut run.state.place_mut(ReplicaId(replica)).disk;
                disk.copied = disk.synced.clone();
            }
            Stage::Delay(from, to) => run.delay(ReplicaId(from), ReplicaId(to)),
            Stage::SetClock(replica, ticks) => {
                run.state.place_mut(ReplicaId(replica)).set_by += i64::from(ticks);
            }
            // Clocks and clients follow these stages from the start.
            Stage::RepeatUpdates | Stage::StartClocks(_) | Stage::StepWallClock { .. } => {}
            Stage::Wait(ticks) => run.wait(ticks.into()),
            Stage::TimeOut(replica, name) => {
                for (at, timer) in run.armed(Purpose::Suspicion) {
                    if at.0 == replica && format!("{timer:?}").contains(name) {
                        run.fire(at, timer);
                    }
                }
            }
        }
        true
    }

    /// Lets the timeouts on the side of `at` fire in turn, from each of them as the first, until
    /// the request succeeds there.
    fn succeed(&mut self, operation: &Operation, at: ReplicaId) -> bool {
        if self.insist(operation, at) {
            return true;
        }
        (0..TICKS).for_each(|_| self.run.tick());
        let side = self.run.side_of(at);
        let mut timers = self.run.armed(Purpose::Suspicion);
        timers.retain(|(replica, _)| side.contains(*replica));
        timers.sort_by_key(|(replica, _)| *replica != at);
        for first in 0..timers.len() {
            let mut trial = self.clone();
            for (replica, timer) in timers.iter().cycle().skip(first).take(timers.len()) {
                trial.run.fire(*replica, *timer);
                if trial.insist(operation, at) {
                    *self = trial;
                    return true;
                }
            }
        }
        false
    }

    fn insist(&mut self, operation: &Operation, at: ReplicaId) -> bool {
        for _ in 0..ATTEMPTS {
            match self.send(operation, at) {
                Some(Outcome::Refused(Refusal::NotLeader { .. })) => return false,
                Some(outcome) if is_success(&outcome) => return true,
                Some(_) | None => {
                    self.run.tick();
                    self.run.repeat();
                }
            }
        }
        false
    }

    /// Sends the open request again, or a new one. The history has the answer, unless it only names
    /// another replica.
    fn send(&mut self, operation: &Operation, at: ReplicaId) -> Option<Outcome> {
        let history = &mut self.run.state.history;
        if self.open.is_none() {
            history.update(|history| self.open = Some(history.invoke(0, operation.clone())));
        }
        let id = self.open?;
        let outcome = self.run.ask((id.client(), id.request()), operation.clone(), at)?;
        if !matches!(outcome, Outcome::Refused(Refusal::NotLeader { .. })) {
            self.run.state.history.update(|history| history.complete(id, without_hints(&outcome)));
            self.open = None;
        }
        Some(outcome)
    }
}
