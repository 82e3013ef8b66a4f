//! A sweep checks a program without handwritten scenarios. One thread explores generated scenarios (`worlds` in the code) with more
//! and more requests and faults, while a second thread takes random walks through larger scenarios.

use std::fmt::Write;
use std::sync::{Arc, OnceLock};
use std::thread;
use std::time::Duration;

use holdfast_check::report::{marked, steps_to};
use holdfast_cluster::{Address, Cluster, Narrate};
use holdfast_contract::protocol::Protocol;
use holdfast_family::catalog::Entry;
use holdfast_family::explore::{Cause, End, Explorable, Random, Sought, Supervisor, Ticket, Trace};
use holdfast_family::units::thousands;
use holdfast_family::verdict::Judgement;

use super::black_box::Checked;
use super::world::World;

/// The memory of the process, beyond which a search ends.
const MEMORY: u64 = 4 << 30;
/// The largest number of requests and faults in a world.
const LARGEST: usize = 7;
/// One search, or the walks in one world, get at most this share of the time.
const SHARES: u32 = 60;
/// The number of walks in one world, and of steps in a walk.
const WALKS: u64 = 200;
const STEPS: usize = 60;

const NEVER_SERVED: &str = "The first of the REQUESTS did not succeed at replica 0, even without faults: the guarantees may \
    never have been exercised.\n";

/// A broken promise, or a panic.
struct Found {
    world: World,
    /// The index of the promise. `None` for a panic.
    promise: Option<usize>,
    trace: Trace,
    is_shortest: bool,
}

/// What the two threads of a sweep share.
struct Sweep {
    supervisor: Supervisor,
    /// It is stopped when the time is over, or something is found.
    whole: Arc<Ticket>,
    time: Duration,
    /// Whether worlds begin unprepared, and prepared.
    beginnings: Vec<bool>,
    /// The first finding, or why searches have no result.
    end: OnceLock<Result<Found, String>>,
}

/// Sweeps for `time`. Returns what was exhausted and tried, or the report on a failure.
pub(super) fn sweep<P: Checked>(time: Duration) -> Result<String, String> {
    if P::REQUESTS.is_empty() || P::PROMISES.is_empty() {
        return Err("a sweep needs REQUESTS and PROMISES".to_owned());
    }
    if let Some(other) = P::PROMISES.iter().find(|it| it.is_witness() || it.is_liveness()) {
        let name = other.name;
        return Err(format!(
            "{name} is no guarantee and no invariant: claim it in a scenario instead"
        ));
    }
    let supervisor = Supervisor::new(MEMORY);
    let beginnings = [false].into_iter().chain(World::can_prepare::<P>().then_some(true)).collect();
    let sweep =
        Sweep { whole: supervisor.watch(time), supervisor, time, beginnings, end: OnceLock::new() };
    let (searched, walked) = thread::scope(|scope| {
        let walking = scope.spawn(|| sweep.walk::<P>());
        (
            sweep.search::<P>(),
            walking.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)),
        )
    });
    let took = sweep.whole.elapsed().as_secs();
    let merges = P::USUAL.audit()?;
    // A program that never answers keeps every guarantee.
    let doubt = if sweep.beginnings.contains(&true) { "" } else { NEVER_SERVED };
    match sweep.end.into_inner().transpose()? {
        Some(found) => Err(format!(
            "{}\nFound after {took} s.\n{searched}",
            report::<P>(&shortest::<P>(found, time)?)
        )),
        None => {
            let condition = merges.map_or_else(String::new, |merges| {
                format!(", if the digest is complete: {} merges tested", thousands(merges))
            });
            Ok(format!(
                "No violation in {took} s. The guarantees hold in the exhausted scenarios{condition}.\n{searched}\
                 {} walks in larger scenarios, which prove nothing.\n{doubt}",
                thousands(walked)
            ))
        }
    }
}

impl Sweep {
    fn finish(&self, end: Result<Found, String>) {
        self.end.get_or_init(|| end);
        self.whole.stop(Cause::Failure);
    }

    /// A ticket for one world.
    fn share(&self) -> Arc<Ticket> {
        self.supervisor
            .watch((self.time / SHARES).min(self.time.saturating_sub(self.whole.elapsed())))
    }

    /// Searches the worlds by size. Returns a line for each size.
    fn search<P: Checked>(&self) -> String {
        let (mut too_large, mut told) = (Vec::<World>::new(), String::new());
        for size in (1..=LARGEST).take_while(|_| !self.whole.is_stopped()) {
            let begin = |world: World| {
                self.beginnings.iter().map(move |is_prepared| world.clone().beginning(*is_prepared))
            };
            let worlds: Vec<_> = World::all::<P>(size).into_iter().flat_map(begin).collect();
            let (mut exhausted, mut states, mut first_open) = (0, 0, None);
            for world in &worlds {
                let is_skipped =
                    self.whole.is_stopped() || too_large.iter().any(|it| world.includes(it));
                match (!is_skipped).then(|| self.exhaust::<P>(world)) {
                    Some(Some(count)) => (exhausted, states) = (exhausted + 1, states + count),
                    open => {
                        too_large.extend(open.map(|_| world.clone()));
                        first_open.get_or_insert(world);
                    }
                }
            }
            let (all, states) = (thousands(worlds.len()), thousands(states));
            let open = first_open.map_or_else(String::new, |world| format!("; not {world}"));
            let _ = writeln!(
                told,
                "Requests and faults: {size}. Exhausted {exhausted} of {all} worlds, {states} states{open}"
            );
        }
        told
    }

    /// The number of states of `world`, if all were explored and keep the promises.
    fn exhaust<P: Checked>(&self, world: &World) -> Option<usize> {
        let entry = world.entry::<P>();
        if entry.problem.is_some() {
            return None;
        }
        let judgement = explore(&entry, &self.share());
        if let Some(end) = found(world, &judgement).transpose() {
            self.finish(end);
            return None;
        }
        matches!(judgement.exploration.end, End::Exhausted).then_some(judgement.exploration.states)
    }

    /// Searches a narrow world for a violation. Nothing is claimed of it, so the audit can wait for the end of the sweep.
    fn probe<P: Checked>(&self, world: &World) {
        let (entry, cluster) = (world.entry::<P>(), Cluster::new(&world.scenario::<P>()));
        if entry.problem.is_none() {
            let sought = Sought::Any((0..P::PROMISES.len()).collect());
            let judgement = entry.judgement(cluster.explore(&sought, 1, &self.share()));
            found(world, &judgement).transpose().into_iter().for_each(|end| self.finish(end));
        }
    }

    /// Searches failovers and walks through random worlds, in turns. Returns the number of walks.
    fn walk<P: Checked>(&self) -> usize {
        let (mut random, mut count) = (Random(0), 0);
        let (replicas, promises) = (P::USUAL.replicas(), Vec::from_iter(0..P::PROMISES.len()));
        let is_prepared = self.beginnings.contains(&true);
        let mut failovers = (1..LARGEST - 1).flat_map(World::failovers::<P>);
        while !self.whole.is_stopped() {
            failovers.next().into_iter().for_each(|it| self.probe::<P>(&it.beginning(is_prepared)));
            let mut world =
                World::drawn::<P>(4 + random.below(LARGEST - 3), |end| random.below(end));
            world.is_prepared = self.beginnings[random.below(4).min(self.beginnings.len() - 1)];
            world.has_duplicates = random.below(2) == 0;
            // A walk rarely delays all messages of a link for long, and stale leaders need that.
            let [one, other] = [(); 2].map(|()| random.below(replicas.into()) as u8);
            world.cut = (one != other).then_some((one.min(other), one.max(other)));
            let walked = world.entry::<P>().cluster.walk(
                count..count + WALKS,
                STEPS,
                &promises,
                &self.share(),
            );
            count += walked.walks;
            let violated =
                walked.violated.into_iter().map(|(promise, _, trace)| (Some(promise), trace));
            let mut ends =
                walked.panicked.map(|(_, trace)| (None, trace)).into_iter().chain(violated);
            if let Some((promise, trace)) = ends.next() {
                self.finish(Ok(Found { world, promise, trace, is_shortest: false }));
            }
        }
        count as usize
    }
}

fn explore(entry: &Entry, ticket: &Arc<Ticket>) -> Judgement {
    let sought = Sought::Any((0..entry.claims.len()).collect());
    entry.judgement(entry.cluster.explore(&sought, 1, ticket))
}

/// The first violation or panic of a search.
fn found(world: &World, judgement: &Judgement) -> Result<Option<Found>, String> {
    let found = |promise, trace: &Trace| Found {
        world: world.clone(),
        promise,
        trace: trace.clone(),
        is_shortest: true,
    };
    if let End::Panicked { message, trace } = &judgement.exploration.end {
        return trace.as_ref().map(|trace| Some(found(None, trace))).ok_or_else(|| message.clone());
    }
    let mut judged = judgement.judged.iter().enumerate();
    Ok(judged.find_map(|(promise, judged)| Some(found(Some(promise), judged.trace.as_ref()?))))
}

/// The shortest trace in the part of its world that a walk has used, if a search finds it within `time`.
fn shortest<P: Checked>(walked: Found, time: Duration) -> Result<Found, String> {
    let shrunk = walked.world.entry::<P>().cluster.shrunk(&walked.trace.path);
    let Some(shrunk) = shrunk.filter(|_| !walked.is_shortest) else { return Ok(walked) };
    let mut world = walked.world.shrunk::<P>(shrunk.environment, shrunk.clients);
    let acts = walked.trace.story.moments.iter().filter(|moment| moment.arrow.is_none());
    let mut acting: Vec<_> = acts.filter_map(|moment| moment.place).collect();
    acting.retain(|place| matches!(place, Address::Replica(_)));
    acting.dedup();
    if let [Address::Replica(only)] = acting[..] {
        world.suspecting = Some(only.0);
    }
    let ticket = Supervisor::new(MEMORY).watch(time);
    Ok(found(&world, &explore(&world.entry::<P>(), &ticket))?.unwrap_or(walked))
}

fn report<P: Checked>(Found { world, promise, trace, is_shortest }: &Found) -> String {
    let statement = promise.map(|promise| world.entry::<P>().claims[promise].0);
    let (what, finding) = match &statement {
        Some(statement) => {
            (format!("{} is violated", statement.name), marked(statement, Some(trace)))
        }
        None => ("The program panics".to_owned(), "✗ A handler panicked.".to_owned()),
    };
    let name = statement.map_or_else(String::new, |statement| format!(" {}", statement.name));
    let (kind, commands) = if *is_shortest {
        (
            "the shortest trace in its world",
            format!("  cargo run -- explain {world}{name}\n  cargo run -- explore {world}{name}"),
        )
    } else {
        ("a shortened walk", format!("  cargo run -- simulate --explore --time 10m {world}"))
    };
    format!(
        "{what} in {} steps, {kind}:\n\n{}\n{commands}\n",
        trace.steps(),
        steps_to(trace, &finding)
    )
}
