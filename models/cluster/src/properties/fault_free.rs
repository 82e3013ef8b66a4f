//! Checks that a cluster makes progress and recovers in a *fault-free period*, which is a run
//! without further faults.
//!
//! A fault-free period starts from every state that is at rest, which means that only a fault could
//! change the state. It follows one fixed order of steps (see `model/fixed_order.rs`): crashed
//! replicas restart, messages arrive, and clocks tick. A replica times out only if it is right to
//! suspect a failure, as with an eventually perfect failure detector (Chandra and Toueg, 1996).
//!
//! This fault-free run is repeated once for each replica, with that replica timing out first. The
//! check therefore shows progress for these few schedules, but not for every fair schedule.

pub(crate) mod cache;
mod final_reads;
mod full_service;
pub mod invariants;
pub(crate) mod probe;
mod pause;
mod settling;

use std::cmp::Reverse;

use crate::erased::Erased;
use crate::inspection::notes;
use crate::model::fixed_order::{FixedOrderRun, is_success};
use crate::model::recording::Event;
use crate::properties;
use crate::properties::view::{Data, Goal, Rules};
use crate::{
    Ask, Cluster, Crash, Directive, Place, Property, Role, Stage, State, Step, View, Violation,
    Watch, preparation,
};
use holdfast_contract::protocol::{Protocol, Purpose};
use holdfast_contract::vocabulary::{
    ClientId, Operation, Outcome, Refusal, ReplicaId, ReplicaSet, RequestId,
};

/// Rounds for each replica: in each, timers repeat messages, clocks tick, and one timeout fires.
const ROUNDS: usize = 6;

/// Attempts of a request at a replica that has just served one.
const ATTEMPTS: usize = 4;

/// What the fault-free period needs to know of a protocol.
pub trait Recovering: Protocol {
    /// The key that is written and read: by default that of most scripts, which the faults may have
    /// left locked.
    const KEY: &'static str = "x";

    /// Whether `replicas`, which run and reach each other, are enough to serve requests.
    fn suffice(view: &View<'_, Self>, replicas: ReplicaSet) -> bool;

    /// Whether the suspicion that `timer` stands for is right, where `replica` reaches `reached`.
    fn suspects_rightly(
        view: &View<'_, Self>,
        replica: ReplicaId,
        timer: Self::Timer,
        reached: ReplicaSet,
    ) -> bool;

    /// How many ticks pass in each round. A protocol that waits for its clock needs as many as its
    /// longest wait.
    fn ticks_per_round(view: &View<'_, Self>) -> u64 {
        let _ = view;
        1
    }

    /// Whether replicas that suffice and reach each other serve even while they have links to
    /// others that reach only some of them. Otherwise the fault-free period heals such a partial
    /// partition.
    fn tolerates_partial_partitions(view: &View<'_, Self>) -> bool {
        let _ = view;
        false
    }

    /// Whether the running replicas hold the same, and none waits for anything.
    fn has_recovered(view: &View<'_, Self>) -> bool;

    /// Whether the running replicas have to serve although they have not recovered, for example
    /// because nothing makes their copies equal.
    fn serves_unrecovered(view: &View<'_, Self>) -> bool {
        let _ = view;
        false
    }
}

/// The name of [`Property::MAKES_PROGRESS`].
pub const MAKES_PROGRESS: &str = "makes-progress";

/// The name of [`Property::SURVIVORS_SERVE`].
pub const SURVIVORS_SERVE: &str = "survivors-serve";

/// The name of [`Property::EVERY_REPLICA_SERVES`].
pub const EVERY_REPLICA_SERVES: &str = "every-replica-serves";

/// The name of [`Property::REPLICAS_RECOVER`].
pub const REPLICAS_RECOVER: &str = "replicas-recover";

/// The name of [`Property::FINAL_READS_ARE_ALLOWED`].
pub const FINAL_READS_ARE_ALLOWED: &str = "final-reads-are-allowed";

impl<P: Protocol> Property<P> {
    /// Whether it is checked in a fault-free period.
    #[must_use]
    pub fn needs_calm_period(&self) -> bool {
        matches!(self.role, Role::FaultFreePeriod | Role::SharedInvariant)
    }

    /// Whether it is one of [`Self::INVARIANTS`]. A user's own property may have the same name.
    #[doc(hidden)]
    #[must_use]
    pub fn is_shared_invariant(&self) -> bool {
        self.role == Role::SharedInvariant
    }
}

impl<P: Recovering> Property<P> {
    properties! { for P;
        /// Once faults end and enough members run, one replica goes on serving writes, reads and
        /// the operator's changes.
        pub const MAKES_PROGRESS = invariant("makes-progress", |view| {
            !view.is_quiescent() || reach(view, Goal::Progress).is_ok()
        }).with_role(Role::FaultFreePeriod);

        /// One replica goes on serving writes and reads, however few replicas run and whichever
        /// links stay cut.
        pub const SURVIVORS_SERVE = invariant("survivors-serve", |view| {
            !view.is_quiescent() || reach(view, Goal::Service).is_ok()
        }).with_role(Role::FaultFreePeriod);

        /// Once faults end and enough members run, every replica serves or redirects each kind of
        /// request that the clients have sent, and the sessions that they have left.
        pub const EVERY_REPLICA_SERVES = invariant("every-replica-serves", |view| {
            !view.is_quiescent() || reach(view, Goal::FullService).is_ok()
        }).with_role(Role::FaultFreePeriod);

        /// Once faults end and enough members run, the replicas catch up with each other.
        pub const REPLICAS_RECOVER = invariant("replicas-recover", |view| {
            !view.is_quiescent() || reach(view, Goal::Recovery).is_ok()
        }).with_role(Role::FaultFreePeriod);
    }
}

/// The violation of `property` in words, if it is a property of the fault-free period that `view`
/// violates.
#[must_use]
pub fn violation<P: Recovering>(property: &str, view: &View<'_, P>) -> Option<Violation> {
    let what = match property {
        MAKES_PROGRESS => format!("No progress: {}", reach(view, Goal::Progress).err()?),
        SURVIVORS_SERVE => format!("No progress: {}", reach(view, Goal::Service).err()?),
        EVERY_REPLICA_SERVES => format!("No service: {}", reach(view, Goal::FullService).err()?),
        REPLICAS_RECOVER => format!("No recovery: {}", reach(view, Goal::Recovery).err()?),
        _ => return None,
    };
    Some(Violation { what, why: None })
}

/// Runs the fault-free period after `view`: in the erased cluster, if that is a typed view of one.
pub(crate) fn reach<P: Recovering>(view: &View<'_, P>, goal: Goal) -> Result<(), String> {
    reach_with(view, goal, None)
}

fn reach_with<P: Recovering>(
    view: &View<'_, P>,
    goal: Goal,
    data: Option<(Data<P>, Data<Erased>)>,
) -> Result<(), String> {
    let (key, ticks_per_round) = (P::KEY, P::ticks_per_round(view));
    let tolerates_partial_partitions = P::tolerates_partial_partitions(view);
    let Some(erased) = view.erased() else {
        let (suffice, suspects_rightly) = (P::suffice, P::suspects_rightly);
        let rules = Rules {
            key,
            ticks_per_round,
            tolerates_partial_partitions,
            suffice,
            suspects_rightly,
            has_recovered: P::has_recovered,
            serves_unrecovered: P::serves_unrecovered,
            data: data.map(|(typed, _)| typed),
        };
        return (view.own().runs.fault_free)(view, goal, &rules);
    };
    let rules = Rules::<Erased> {
        key,
        ticks_per_round,
        tolerates_partial_partitions,
        suffice: |view, replicas| view.typed(|view| P::suffice(view, replicas)),
        suspects_rightly: |view, replica, timer, reached| {
            view.typed(|view| P::suspects_rightly(view, replica, timer.typed(), reached))
        },
        has_recovered: |view| view.typed(P::has_recovered),
        serves_unrecovered: |view| view.typed(P::serves_unrecovered),
        data: data.map(|(_, erased)| erased),
    };
    (erased.own().runs.fault_free)(&erased, goal, &rules)
}

impl<P: Protocol> Cluster<P> {
    /// Whether the property with number `index` is true of a run that ends in `state`. A fault-free
    /// period begins by losing the messages in flight, so it can follow any state.
    #[must_use]
    pub fn judge_end(&self, index: usize, state: &State<P>) -> bool {
        if !self.properties[index].needs_calm_period() {
            return self.judge(index, state);
        }
        self.judge_view(
            index,
            &View::watched(self, state, &Watch { quiescent: true, ..Watch::default() }),
        )
    }

    /// Runs the fault-free period after `view`, which is not a typed view.
    pub(crate) fn fault_free_period(
        view: &View<'_, P>,
        goal: Goal,
        rules: &Rules<P>,
    ) -> Result<(), String> {
        let fault_free = || {
            let places = view.ids().map(|id| view.place(id).clone()).collect();
            FaultFreeRun::new(view, rules, places).restarted(view, ReplicaSet::EMPTY)
        };
        // A replica whose clock was set back honours a lease for that much longer.
        let patient = || {
            let mut fault_free = fault_free();
            if let back @ ..0 = view.environment().jump_ticks {
                fault_free.run.wait(back.unsigned_abs().saturating_mul(view.clock_jumps().into()));
            }
            fault_free
        };
        match goal {
            Goal::Progress => progress(view, patient()),
            Goal::Service => {
                let (mut fault_free, cut) = (fault_free(), view.own().cluster.environment.cut);
                fault_free.run.cut(|from, to| cut.contain(from, to));
                fault_free.trusted_by = FixedOrderRun::heard_by;
                fault_free.serves_whoever_times_out_first(|fault_free| fault_free.serve(&[]))
            }
            Goal::Recovery => recovery(&mut patient()),
            Goal::FullService => full_service::check(view, fault_free()),
            Goal::FinalReads(reference) => final_reads::check(view, fault_free(), reference),
            Goal::Probe(check) => invariants::check(view, rules, check),
        }
    }
}

fn progress<P: Protocol>(
    view: &View<'_, P>,
    mut fault_free: FaultFreeRun<'_, P>,
) -> Result<(), String> {
    let is_changed = scripts(view).any(|step| change(step).is_some());
    if !fault_free.find_side(view) {
        let running = named(fault_free.side);
        let said = format!("a change of members was accepted, and {running} are too few to go on");
        let is_to_blame = is_changed && !is_weakened(view) && !rightly_changed_nothing(view);
        return if is_to_blame { Err(said) } else { Ok(()) };
    }
    // A change is rightly refused where it would leave too few.
    let is_whole =
        !is_weakened(view) && fault_free.side.len() + removed(view) == view.ids().count();
    let changes = if is_changed && is_whole { open_changes(view) } else { Vec::new() };
    fault_free.serves_whoever_times_out_first(|fault_free| {
        let served = fault_free.serve(&changes);
        let is_wiped = may_be_wiped(view);
        if served.is_ok()
            || !is_wiped && (fault_free.rules.suffice)(&fault_free.view(), fault_free.side)
        {
            return served;
        }
        // A replica may have found out only now that it must recover, and cannot help.
        fault_free.side = fault_free.run.running();
        if fault_free.find_side(view) {
            fault_free.serve(&changes)
        } else if is_wiped {
            Ok(())
        } else {
            served
        }
    })
}

fn recovery<P: Protocol>(fault_free: &mut FaultFreeRun<'_, P>) -> Result<(), String> {
    let is_over = |fault_free: &FaultFreeRun<'_, P>| {
        let now = fault_free.view();
        (fault_free.rules.has_recovered)(&now) || !(fault_free.rules.suffice)(&now, fault_free.side)
    };
    let rounds = fault_free.rounds();
    for _ in 0..rounds {
        if is_over(fault_free) {
            return fault_free.concluded(Ok(()));
        }
        fault_free.pass_time();
        fault_free.time_out();
    }
    if is_over(fault_free) {
        return fault_free.concluded(Ok(()));
    }
    let running = named(fault_free.side);
    fault_free.concluded(Err(format!(
        "the faults have ended, and after {rounds} rounds of timers {running} still differ or wait"
    )))
}

/// Whether a fault of the search has taken a replica away, or made one recover.
fn is_weakened<P: Protocol>(view: &View<'_, P>) -> bool {
    let is_loss = |stage: &&Stage| matches!(stage, Stage::Crash(_, Crash::Permanent));
    let lost_before = preparation(view.clients()).iter().filter(is_loss).count();
    view.ids().filter(|id| view.is_gone(*id)).count() > lost_before
        || view.ids().any(|id| view.doubts(id) > 0)
        || may_be_wiped(view)
}

/// Whether every scripted change of members was refused, and none would remove a lost replica.
fn rightly_changed_nothing<P: Protocol>(view: &View<'_, P>) -> bool {
    let asked = Vec::from_iter(scripts(view).filter_map(change).map(Ask::operation));
    let mut records = view.history().operations().filter(|(_, it)| asked.contains(&it.operation));
    records.all(|(_, record)| match record.operation {
        Operation::RemoveReplica(id) => record.is_refused() && !view.is_gone(id),
        _ => record.is_refused(),
    })
}

/// Whether a replica may have lost its disk without noticing.
fn may_be_wiped<P: Protocol>(view: &View<'_, P>) -> bool {
    view.own().cluster.environment.faults.amnesias > 0
}

/// The number of replicas that the preparation has removed from the members, and that are gone.
fn removed<P: Protocol>(view: &View<'_, P>) -> usize {
    let is_removal = |stage: &&Stage| matches!(stage, Stage::Succeed(Ask::RemoveReplica(id), _) if view.is_gone(ReplicaId(*id)));
    preparation(view.clients()).iter().filter(is_removal).count()
}

/// The changes of members that operators still insist on, in order.
fn open_changes<P: Protocol>(view: &View<'_, P>) -> Vec<Operation> {
    view.steps_left().filter_map(change).map(Ask::operation).collect()
}

fn scripts<P: Protocol>(view: &View<'_, P>) -> impl Iterator<Item = &'static Step> {
    view.clients().iter().flat_map(|client| client.script)
}

/// The change of members that a step insists on.
fn change(step: &Step) -> Option<Ask> {
    match step.directive()? {
        Directive::Insist(ask @ (Ask::AddReplica(_) | Ask::RemoveReplica(_)), _) => Some(ask),
        Directive::Insist(..) | Directive::Prepare(_) => None,
    }
}

/// All subsets of `all` but the empty one. A set comes after its own subsets.
fn subsets(all: ReplicaSet) -> impl Iterator<Item = ReplicaSet> {
    (1..1_u64 << all.len()).map(move |mask| {
        all.iter().enumerate().filter(|(bit, _)| mask >> bit & 1 == 1).map(|it| it.1).collect()
    })
}

pub(crate) fn named(replicas: ReplicaSet) -> String {
    let ids: Vec<_> = replicas.iter().map(|id| id.0.to_string()).collect();
    format!("{} {}", if ids.len() == 1 { "replica" } else { "replicas" }, ids.join(", "))
}

/// A fault-free period under way.
#[derive(Clone)]
pub(crate) struct FaultFreeRun<'a, P: Protocol> {
    rules: &'a Rules<P>,
    run: FixedOrderRun<P>,
    /// The record of what the property has read of the state before the fault-free period.
    origin: Option<&'a Watch>,
    /// The replicas that have to serve.
    side: ReplicaSet,
    /// The replica whose turn it is to time out.
    next: ReplicaId,
    /// The replica that gets a request first.
    first_asked: ReplicaId,
    /// The replicas that a replica has no reason to suspect.
    trusted_by: fn(&FixedOrderRun<P>, ReplicaId) -> ReplicaSet,
    has_timed_out: bool,
    /// The number of turns so far.
    turns: usize,
    /// The client of the next request. Each request has a new one.
    client: ClientId,
}

impl<'a, P: Protocol> FaultFreeRun<'a, P> {
    /// The fault-free period after `view`, with its `places`, before any step. All links work.
    fn new(view: &View<'a, P>, rules: &'a Rules<P>, places: Vec<Place<P>>) -> Self {
        let own = view.own();
        let mut run = FixedOrderRun::with_places(own.cluster, own.state, places);
        run.recording = notes::are_collected().then(Vec::new);
        run.record(|| Event::Begin);
        let client = ClientId(view.clients().len() as u64);
        Self {
            rules,
            side: run.running(),
            run,
            origin: view.watch(),
            next: ReplicaId(0),
            first_asked: ReplicaId(0),
            trusted_by: FixedOrderRun::side_of,
            has_timed_out: false,
            turns: 0,
            client,
        }
    }

    /// Restarts the replicas that are down, except the `absent` ones.
    fn restarted(mut self, view: &View<'_, P>, absent: ReplicaSet) -> Self {
        self.run.restart(view.environment().down.union(absent));
        Self { side: self.run.running(), ..self }
    }

    /// The present state of the run.
    pub(crate) const fn view(&self) -> View<'_, P> {
        self.run.view().continuing(self.origin)
    }

    /// Keeps the environment's links cut if the protocol tolerates that, and heals them otherwise.
    /// Returns whether enough replicas run.
    fn find_side(&mut self, view: &View<'_, P>) -> bool {
        let cut = view.own().cluster.environment.cut;
        self.run.cut(|from, to| cut.contain(from, to));
        let is_closed = |side: &ReplicaSet| side.iter().all(|id| self.run.side_of(id) == *side);
        let sides = self.side.iter().map(|replica| self.run.side_of(replica)).filter(is_closed);
        // A side that hears a leader outside it rightly leaves the serving to that leader.
        let hears_others = |side: &ReplicaSet| side.iter().any(|id| self.run.heard_by(id) != *side);
        let sufficient = sides.filter(|side| (self.rules.suffice)(&self.view(), *side));
        if let Some(side) = sufficient.min_by_key(hears_others) {
            self.side = side;
            return true;
        }
        let is_connected =
            |some: &ReplicaSet| some.iter().all(|id| some.is_subset(self.run.side_of(id)));
        let suffices = |some| (self.rules.suffice)(&self.view(), some);
        if self.rules.tolerates_partial_partitions
            && !cut.is_empty()
            && subsets(self.side).filter(is_connected).any(suffices)
        {
            return true;
        }
        self.run.cut(|_, _| false);
        (self.rules.suffice)(&self.view(), self.side)
    }

    fn serves_whoever_times_out_first(
        &self,
        serve: impl Fn(&mut Self) -> Result<(), String>,
    ) -> Result<(), String> {
        for first in self.side.iter() {
            let mut fault_free = FaultFreeRun { next: first, ..self.clone() };
            let served = serve(&mut fault_free);
            fault_free.concluded(served)?;
            if !fault_free.has_timed_out {
                break;
            }
        }
        Ok(())
    }

    /// Finds a replica that goes on serving, and then makes the changes. The first ones that serve
    /// may be deposed by what the faults have left: a member in a later epoch, or a removal that
    /// commits. That can happen to each replica once.
    fn serve(&mut self, changes: &[Operation]) -> Result<(), String> {
        let write = Ask::Write(self.rules.key, "calm").operation();
        let mut stays = Ok(());
        for _ in 0..=self.side.len() {
            let server = self.succeed_anywhere(&write)?;
            stays = self.go_on_serving(server, &write);
            if stays.is_ok() {
                break;
            }
            // A removed leader may accept writes for ever, without being able to confirm a read.
            self.first_asked = ReplicaId(server.0 + 1);
        }
        stays?;
        // A change may need any member.
        self.run.cut(|_, _| false);
        changes.iter().try_for_each(|change| self.succeed_anywhere(change).map(drop))
    }

    /// Lets each right timeout fire, and demands that `server` then serves another write and a
    /// read.
    fn go_on_serving(&mut self, server: ReplicaId, write: &Operation) -> Result<(), String> {
        let has_timed_out = self.has_timed_out;
        let waiting: ReplicaSet = self.right_timeouts().into_iter().map(|(id, _)| id).collect();
        for _ in waiting.iter() {
            self.pass_time();
            self.time_out();
        }
        // Their order is no reason for another run.
        self.has_timed_out = has_timed_out;
        [write, &Ask::Read(self.rules.key).operation()].into_iter().try_for_each(|operation| {
            self.succeed_at(operation, server).map_err(|answer| {
                format!("again and again, a replica serves one write and then fails to {operation} ({server}: {answer})")
            })
        })
    }

    /// Asks the replicas in turn, round after round. Returns the one at which `operation` succeeds.
    fn succeed_anywhere(&mut self, operation: &Operation) -> Result<ReplicaId, String> {
        let mut answers = Vec::new();
        for round in 0..=self.rounds() {
            if round > 0 {
                self.time_out();
                self.pass_time();
            }
            answers.clear();
            let (later, earlier): (Vec<_>, Vec<_>) =
                self.side.iter().partition(|it| *it >= self.first_asked);
            for replica in later.into_iter().chain(earlier) {
                match self.attempt(operation, replica) {
                    Ok(()) => return Ok(replica),
                    Err(answer) => answers.push((replica, answer)),
                }
            }
        }
        let answers: Vec<_> =
            answers.iter().map(|(id, answer)| format!("{id}: {answer}")).collect();
        Err(format!(
            "the faults have ended, and in {} rounds of timeouts every attempt to {operation} fails ({})",
            self.rounds(),
            answers.join("; ")
        ))
    }

    fn succeed_at(&mut self, operation: &Operation, replica: ReplicaId) -> Result<(), Answer> {
        let mut result = self.attempt(operation, replica);
        for _ in 1..ATTEMPTS {
            if result.is_err() {
                self.pass_time();
                result = self.attempt(operation, replica);
            }
        }
        result
    }

    /// Sends one request, and waits for its answer while timers repeat messages.
    fn attempt(&mut self, operation: &Operation, replica: ReplicaId) -> Result<(), Answer> {
        let mut outcome = self.ask(operation.clone(), replica);
        for _ in 0..ATTEMPTS {
            if outcome.is_none() {
                self.pass_time();
                outcome = self.run.answer();
            }
        }
        // The settings may rule a change out, such as the removal of the last member with data.
        let is_done =
            |it: &Outcome| is_success(it) || *it == Outcome::Refused(Refusal::ChangeImpossible);
        if outcome.as_ref().is_some_and(is_done) { Ok(()) } else { Err(Answer(outcome)) }
    }

    fn ask(&mut self, operation: Operation, replica: ReplicaId) -> Option<Outcome> {
        let client = self.client;
        self.client.0 += 1;
        self.run.ask((client, RequestId(1)), operation, replica)
    }

    fn pass_time(&mut self) {
        self.run.wait(self.rules.ticks_per_round);
        self.run.repeat();
    }

    /// Fires the right timeouts of the next replica that has any. In one order, two candidates
    /// can keep step for ever, which random timeouts do not. So after a third of the rounds the
    /// order is reversed, and in the last third each replica gets two turns in a row.
    fn time_out(&mut self) {
        let mut timers = self.right_timeouts();
        let third = self.turns / (self.rounds() / 3);
        let (goes_back, repeats) = (third > 0, third == 2 && self.turns % 2 == 1);
        if goes_back {
            timers.sort_by_key(|(replica, _)| Reverse(*replica));
        }
        let is_next = |id: ReplicaId| {
            if goes_back { id.0 + u8::from(!repeats) < self.next.0 } else { id >= self.next }
        };
        let later = timers.iter().find(|(replica, _)| is_next(*replica));
        let Some(&(replica, _)) = later.or(timers.first()) else { return };
        self.turns += 1;
        for (_, timer) in timers.into_iter().filter(|(other, _)| *other == replica) {
            // An earlier one may have removed its cause.
            if self.is_right(replica, timer) {
                self.run.fire(replica, timer);
            }
        }
        (self.next, self.has_timed_out) = (ReplicaId(replica.0 + 1), true);
    }

    fn right_timeouts(&self) -> Vec<(ReplicaId, P::Timer)> {
        let (mut timers, timing) = (self.run.armed(Purpose::Suspicion), self.timing());
        timers
            .retain(|&(replica, timer)| timing.contains(replica) && self.is_right(replica, timer));
        timers
    }

    /// The replicas whose timeouts fire. With check-quorum, they include a leader that the side
    /// hears but cannot reach, because the side waits for it to step down.
    fn timing(&self) -> ReplicaSet {
        let hearing = self.side.iter().filter(|_| self.rules.tolerates_partial_partitions);
        hearing.map(|id| self.run.heard_by(id)).fold(self.side, ReplicaSet::union)
    }

    fn is_right(&self, replica: ReplicaId, timer: P::Timer) -> bool {
        let trusted = (self.trusted_by)(&self.run, replica);
        (self.rules.suspects_rightly)(&self.view(), replica, timer, trusted)
    }

    fn rounds(&self) -> usize {
        ROUNDS * self.timing().len().max(1)
    }

    /// The result of the fault-free period: a handler's panic if there was one, or else `result`.
    fn concluded(&self, result: Result<(), String>) -> Result<(), String> {
        let result = match &self.run.state.panicked {
            Some(message) => Err(format!("after the faults, a handler panics: {message}")),
            None => result,
        };
        result.inspect_err(|_| {
            notes::note(|notes| {
                notes.stuck_in = Some(Box::new(self.run.state.clone()));
                notes.fault_free = self.run.recording.clone().map(|it| Box::new(it) as _);
            });
        })
    }

    /// Reports a violation at the end of this run.
    pub(crate) fn fails(&self, why: String) -> Result<(), String> {
        self.concluded(Err(why))
    }
}

/// The answer to a request that has not succeeded, if there is one.
struct Answer(Option<Outcome>);

impl std::fmt::Display for Answer {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match &self.0 {
            Some(Outcome::Refused(Refusal::NotLeader { .. })) => f.write_str("not the leader"),
            Some(outcome) => outcome.fmt(f),
            None => f.write_str("no answer"),
        }
    }
}
