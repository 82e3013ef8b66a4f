//! Takes one long random run through a cluster, and checks its properties.
//!
//! The run takes the steps of the same cluster model as every search. It does not use the search's
//! tables, because a long run hardly ever meets a state twice. [`swarm`] is the runner, which also
//! serves the generation of test vectors. `driven` connects it to the cluster model.

mod driven;
mod extended;
mod own;
pub mod swarm;

use std::collections::BTreeSet;
use std::ops::ControlFlow;
use std::panic::{AssertUnwindSafe, catch_unwind};

use holdfast_cluster::answers::{ANSWERS_ARE_ALLOWED, noting_undecided};
use holdfast_cluster::diagnosis::Concern;
use holdfast_cluster::erased::Erased;
use holdfast_cluster::fault_free::{FINAL_READS_ARE_ALLOWED, REPLICAS_RECOVER};
use holdfast_cluster::{Address, Crash, FaultBudget, Judge, Kind, View, Watch, possible};
use holdfast_contract::protocol::{Input, Readings};
use holdfast_contract::vocabulary::ReplicaId;
use holdfast_search::silence::caught;

use crate::action::next_state;
use crate::any::AnyCluster;
use crate::model::{Action, Cluster, Property, State};
pub use crate::shrinker::Counterexample;
use crate::shrinker::{self, BUDGET, Goal};
pub use own::LongRun;
use swarm::Pace;

/// Checking the invariants costs as much as dozens of steps, and a violation usually lasts. So they
/// are checked at this interval.
const INVARIANT_INTERVAL: usize = 64;

/// The interval, in steps, at which all keys are read in a copy of the cluster. The reads start
/// right after a client gets a reply, when a premature acknowledgement is most likely to show.
/// Every other time, all replicas crash first, so that the reads show what is on the disks.
const FINAL_READS_INTERVAL: usize = 80;

/// The interval, in steps, at which a copy of the run restores a disk from an older backup. The run
/// itself can do so only a few times within the guarantees. The fault comes right after a peer has
/// received a message that depends on data which the disk could lose.
const PUT_BACK_INTERVAL: usize = 24;

/// The state before a step, and the replica that takes it.
pub type Receiver<'a> = (&'a View<'a, Erased>, ReplicaId);

/// A finished run.
#[derive(Clone, Debug)]
pub struct Run {
    /// The number of steps taken.
    pub steps: usize,
    /// The kinds of steps that occurred.
    pub kinds: BTreeSet<Kind>,
    /// The number of requests that succeeded.
    pub answers: usize,
    /// The most serious violation or panic, if there was any.
    pub failure: Option<Failure>,
    /// Whether the reference could not decide one of the run's histories.
    pub is_undecided: bool,
}

/// A violation or a panic in a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Failure {
    /// Orders failures by how directly they show harm to clients.
    rank: (Option<Concern>, bool, bool),
    /// The name of the property. `None` for a panic.
    pub property: Option<&'static str>,
    /// The number of steps after which the failure was detected.
    pub steps: usize,
    /// The index of the property, since two may have one name.
    index: Option<usize>,
}

impl Run {
    fn of(end: &State, actions: &[Action], failure: Option<Failure>) -> Self {
        let answers = end.history.operations().filter(|(_, it)| it.is_acknowledged()).count();
        let mut kinds = BTreeSet::new();
        kinds.extend(actions.iter().map(Kind::of));
        Self { steps: actions.len(), kinds, answers, failure, is_undecided: false }
    }
}

impl Failure {
    /// The message that announces the failure while its trace is still being shortened.
    #[must_use]
    pub fn news(&self) -> String {
        let what = self.property.map_or("panics".to_owned(), |it| format!("violates {it}"));
        format!("✗ A random run {what} within {} steps. Its trace is being shortened.", self.steps)
    }

    /// What the violation means. `None` for a panic.
    #[must_use]
    pub const fn concern(&self) -> Option<Concern> {
        self.rank.0
    }

    /// Shrinks the `steps` that lead to this failure. `None` if they do not fail again.
    fn shrunk(
        self,
        cluster: &Cluster,
        steps: &[Action],
        budget: &mut usize,
    ) -> Option<Counterexample> {
        // A wrong step marks the state for all properties of steps, whichever has rejected it.
        let is_of_steps = |index: &usize| cluster.properties[*index].is_refinement();
        let alike = (0..cluster.properties.len())
            .filter(is_of_steps)
            .map(Some)
            .filter(|it| self.index.as_ref().is_some_and(is_of_steps) && *it != self.index);
        std::iter::once(self.index).chain(alike).find_map(|property| {
            shrinker::counterexample(
                cluster,
                steps.to_vec(),
                Goal { property, is_violated },
                budget,
            )
        })
    }

    const fn panic(steps: usize) -> Self {
        Self { rank: (None, false, false), property: None, steps, index: None }
    }

    /// The violation of the property with this `index`.
    fn of(cluster: &Cluster, index: usize, steps: usize) -> Self {
        let (property, concern) =
            (&cluster.properties[index], Some(cluster.concern(index, || None)));
        let rank = (concern, property.name != ANSWERS_ARE_ALLOWED, property.needs_calm_period());
        Self { rank, property: Some(property.name), steps, index: Some(index) }
    }
}

impl AnyCluster {
    /// Takes the run of `seed`, with up to `longest` steps.
    #[must_use]
    pub fn run(&self, seed: u64, longest: usize) -> Run {
        let ((run, _), is_undecided) =
            quietly(seed, || noting_undecided(|| take(&self.0, seed, longest)));
        Run { is_undecided, ..run }
    }

    /// Takes the same run, and passes each input that a replica handles to `observe`, with the
    /// replica's clocks, the state before the step, and the replica.
    pub fn inputs(
        &self,
        seed: u64,
        longest: usize,
        observe: &mut dyn FnMut(&Input<Erased>, Readings, Receiver<'_>),
    ) {
        let cluster = Cluster { properties: Vec::new(), ..self.0.clone() };
        let mut before = cluster.initial_state();
        driven::run(&cluster, (seed, Pace::Patient), longest, &mut |state, steps| {
            let input = match steps.last() {
                Some(Action::Deliver(envelope)) => envelope.input(),
                Some(Action::Fire { replica, timer }) => Some((*replica, Input::Timeout(*timer))),
                _ => None,
            };
            if let Some((replica, input)) =
                input.filter(|(it, _)| before.place(*it).process.is_some())
            {
                observe(
                    &input,
                    cluster.readings(replica, before.place(replica)),
                    (&View::new(&cluster, &before), replica),
                );
            }
            before = state.clone();
            ControlFlow::Continue(())
        });
    }

    /// Takes a few random steps, so that the checks of steps run.
    pub fn exercise(&self) {
        const STEPS: usize = 40;
        let observe = &mut |_: &State, _: &[Action]| ControlFlow::Continue(());
        _ = caught(|| driven::run(&self.0, (0, Pace::Stormy), STEPS, observe));
    }

    /// Repeats the run of `seed`, and shrinks its failure if it has one.
    #[must_use]
    pub fn counterexample(&self, seed: u64, longest: usize) -> Option<Counterexample> {
        quietly(seed, || {
            let (run, actions) = take(&self.0, seed, longest);
            run.failure?.shrunk(&self.0, &actions, &mut { BUDGET })
        })
    }
}

/// Runs `work` without printing panics of handlers, which are reported as findings. Any other panic
/// is passed on.
fn quietly<T>(seed: u64, work: impl FnOnce() -> T) -> T {
    let (result, _) = noting_undecided(|| caught(work));
    result.unwrap_or_else(|why| panic!("the run with seed {seed} failed: {why}"))
}

/// Takes the run of `seed`, and also returns the steps to its failure. The run continues after a
/// violation, because a wrong step may harm clients only later.
fn take(cluster: &Cluster, seed: u64, longest: usize) -> (Run, Vec<Action>) {
    let mut checks = Checks { cluster, worst: None, copies: 0, copied_at: 0 };
    let (state, actions) =
        driven::run(cluster, (seed, Pace::Patient), longest, &mut |state, steps| {
            checks.after_step(state, steps);
            ControlFlow::Continue(())
        });
    checks.check(&state, &actions, &|_| true);
    let (failure, failing) = checks.worst.unzip();
    (Run::of(&state, &actions, failure), failing.unwrap_or_default())
}

/// The checks of one run.
struct Checks<'a> {
    cluster: &'a Cluster,
    /// The most serious failure so far, and the steps to it.
    worst: Option<(Failure, Vec<Action>)>,
    /// How many copies of the run were checked, and the step of the last one.
    copies: usize,
    copied_at: usize,
}

impl Checks<'_> {
    fn after_step(&mut self, state: &State, actions: &[Action]) {
        if state.broken != 0 {
            self.check(state, actions, &|it| {
                it.is_refinement() || matches!(it.judge, Judge::Transition(_))
            });
        }
        if (actions.len() + 1).is_multiple_of(INVARIANT_INTERVAL) {
            // A wrong answer stays in the history until the end.
            self.check(state, actions, &|it| {
                !it.needs_calm_period() && it.name != ANSWERS_ARE_ALLOWED
            });
        }
        let Some(Action::Deliver(last)) = actions.last() else { return };
        let since = actions.len() - self.copied_at;
        match (last.from, last.to) {
            (Address::Replica(from), Address::Replica(_))
                if since >= PUT_BACK_INTERVAL
                    && (state.place(from).disk.copied.is_some() || state.budget.forgets > 0) =>
            {
                // Without an earlier copy, the replica recovers from a current one, as after a move
                // to another machine.
                let faults = [
                    Action::Copy { replica: from },
                    Action::Crash { replica: from, crash: Crash::Forgetful },
                ];
                let properties = [FINAL_READS_ARE_ALLOWED, REPLICAS_RECOVER];
                self.check_after(&|it| faults.contains(it), state, actions, &properties);
            }
            (_, Address::Client(_)) if since >= FINAL_READS_INTERVAL => {
                let crashes = [&[Crash::Clean, Crash::Unclean][..], &[]][self.copies % 2];
                let is_crash = |it: &Action| matches!(it, Action::Crash { crash, .. } if crashes.contains(crash));
                self.check_after(&is_crash, state, actions, &[FINAL_READS_ARE_ALLOWED]);
            }
            (_, Address::Replica(_) | Address::Client(_)) => {}
        }
    }

    /// Checks `properties` in a copy of the run, after as many of these faults as the budget
    /// allows, the worst first.
    fn check_after(
        &mut self,
        is_fault: &dyn Fn(&Action) -> bool,
        state: &State,
        actions: &[Action],
        properties: &[&str],
    ) {
        (self.copies, self.copied_at) = (self.copies + 1, actions.len());
        let (mut state, mut actions) = (state.clone(), actions.to_vec());
        while let Some(fault) = possible(self.cluster, &state).into_iter().rfind(is_fault)
            && let Some(next) = next_state(self.cluster, &state, &fault)
        {
            state = next;
            actions.push(fault);
        }
        self.check(&state, &actions, &|it| properties.contains(&it.name));
    }

    fn check(&mut self, state: &State, actions: &[Action], is_due: &dyn Fn(&Property) -> bool) {
        let steps = actions.len();
        if state.panicked.is_some() {
            self.worst = Some((Failure::panic(steps), actions.to_vec()));
        }
        for (index, _) in self.cluster.properties.iter().enumerate().filter(|(_, it)| is_due(it)) {
            let failure = Failure::of(self.cluster, index, steps);
            if self.worst.as_ref().is_none_or(|(worst, _)| failure.rank < worst.rank)
                && is_violated(self.cluster, index, state)
            {
                self.worst = Some((failure, actions.to_vec()));
            }
        }
    }
}

/// Whether `property` is violated or panics in `state`. Unlimited losses stand for messages that
/// are still in flight, so a violation that needs a quiescent cluster does not count then.
fn is_violated(cluster: &Cluster, property: usize, state: &State) -> bool {
    let holds = || {
        cluster.judge_end(property, state)
            || cluster.environment.faults.losses == FaultBudget::UNLIMITED
                && cluster.judge_view(property, &View::watched(cluster, state, &Watch::default()))
    };
    !catch_unwind(AssertUnwindSafe(holds)).unwrap_or(false)
}
