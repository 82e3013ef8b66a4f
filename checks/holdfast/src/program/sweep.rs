//! A sweep checks a program without handwritten scenarios. It takes long random runs, and then
//! explores generated scenarios (`Workload` in the code) with more and more requests and faults. It
//! counts steps and states and reads no clock, so every machine checks the same.

use std::io::{Write, stderr};
use std::time::Duration;

use holdfast_check::describe::{faults, network};
use holdfast_check::explore::on_threads;
use holdfast_check::report::{marked, steps_to};
use holdfast_cluster::Narrate;
use holdfast_scenarios::catalog::AnyScenario;
use holdfast_scenarios::catalog::runs::RandomRuns;
use holdfast_scenarios::explore::{End, SearchOptions, Sought, Supervisor, Trace};
use holdfast_scenarios::generated::random::Options;
use holdfast_text::thousands;

use super::black_box::Checked;
use super::workload::Workload;

/// The work for each second of a sweep: steps of random runs, and states of searches with and
/// without a digest.
const STEPS_A_SECOND: f64 = 4_000.0;
const STATES_A_SECOND: [f64; 2] = [10_000.0, 1_000.0];
/// The lengths of the runs, in turn. A short run has short logs and therefore cheap steps, but some
/// bugs need a long one.
const LENGTHS: [usize; 8] =
    [300, 300, 300, 300, 300, 300, Options::USUAL.steps, Options::USUAL.steps];
/// What it costs to set up a run or a search, in steps or states.
const SETUP: usize = 50;
/// One search may use at most `1 / SHARES` of the budget of states.
const SHARES: usize = 20;
/// The number of runs that are taken in parallel.
const THREADS: usize = 2;
/// The memory limit of the process, in bytes.
const MEMORY: u64 = 4 << 30;
/// The largest number of requests and faults in a scenario.
const LARGEST: usize = 7;

/// Runs a sweep whose size is proportional to `time`. Returns a summary of what was checked, or the
/// report of a failure.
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
    let work = |rate: f64| (time.as_secs_f64() * rate).ceil() as usize;
    let tried = run::<P>(work(STEPS_A_SECOND))?;
    let states = work(STATES_A_SECOND[usize::from(!P::USUAL.has_digest())]);
    let searches = || Searches {
        supervisor: Supervisor::new(MEMORY),
        left: states / 2,
        each: states / SHARES,
    };
    let can_prepare = Workload::can_prepare::<P>();
    let exhausted = searches().by_size::<P>(can_prepare)?;
    searches().failovers::<P>(can_prepare)?;
    let condition = P::USUAL
        .audit()?
        .map(|merges| format!(", if the digest is complete ({} merges tested)", thousands(merges)));
    let condition = condition.unwrap_or_default();
    Ok(format!(
        "{tried}\nThe guarantees hold only in the scenarios that were exhausted{condition}:\n{exhausted}"
    ))
}

/// Takes random runs until their total length reaches `steps`.
fn run<P: Checked>(steps: usize) -> Result<String, String> {
    let runs = |seed| RandomRuns::extending(Workload::drawn::<P>(seed).entry::<P>());
    let (mut count, mut taken, mut answers) = (0, 0, 0);
    while taken + count * SETUP < steps {
        let seeds = Vec::from_iter((count as u64..).take(THREADS));
        let options =
            |seed| Options { steps: LENGTHS[seed as usize % LENGTHS.len()], ..Options::USUAL };
        let batch =
            on_threads(&seeds, THREADS, |seed| (*seed, runs(*seed).run(*seed, options(*seed))));
        if let Some((failure, seed)) =
            batch.iter().filter_map(|(seed, run)| Some((run.failure?, *seed))).min()
        {
            // The test harness would capture the output of `eprintln!`.
            let _ = writeln!(stderr(), "{}", failure.news());
            let (entry, (guarantee, trace)) = runs(seed).counterexample(seed, Options::USUAL).ok_or(
                "the program is not deterministic: a random run failed, but not when it was repeated",
            )?;
            return Err(report(&entry, guarantee, &trace, "a shortened random run"));
        }
        for (_, run) in batch {
            (count, taken, answers) = (count + 1, taken + run.steps, answers + run.answers);
        }
    }
    // A program that never answers keeps every guarantee.
    if answers == 0 {
        return Err(format!(
            "no request succeeded in {count} random runs, so no guarantee was exercised"
        ));
    }
    let [count, taken, answers] = [count, taken, answers].map(thousands);
    Ok(format!(
        "No violation was found in {count} random runs, which proves nothing. They had {taken} steps and {answers} successful requests."
    ))
}

/// Exhaustive searches that share a budget of states.
struct Searches {
    supervisor: Supervisor,
    left: usize,
    /// The maximum number of states in one search.
    each: usize,
}

impl Searches {
    /// Explores the generated scenarios in order of size. Returns a line of summary for each size.
    fn by_size<P: Checked>(mut self, can_prepare: bool) -> Result<String, String> {
        let (mut too_large, mut told) = (Vec::<Workload>::new(), String::new());
        for size in 1..=LARGEST {
            let begin = |workload: Workload| {
                [Some(workload.clone()), can_prepare.then(|| workload.beginning(true))]
            };
            let workloads: Vec<_> =
                Workload::all::<P>(size).into_iter().flat_map(begin).flatten().collect();
            let (mut exhausted, mut states, mut first_open) = (0, 0, None);
            for workload in &workloads {
                let is_skipped = self.left == 0 || too_large.iter().any(|it| workload.includes(it));
                if !is_skipped && let Some(count) = self.exhaust::<P>(workload)? {
                    (exhausted, states) = (exhausted + 1, states + count);
                } else {
                    too_large.extend((!is_skipped).then(|| workload.clone()));
                    first_open.get_or_insert(workload);
                }
            }
            P::USUAL.audit()?;
            let (all, states) = (thousands(workloads.len()), thousands(states));
            let open = first_open.map_or_else(String::new, |workload| format!("; not {workload}"));
            told += &format!(
                "Requests and faults: {size}. Exhausted {exhausted} of {all} scenarios, {states} states{open}\n"
            );
            if self.left == 0 || exhausted == 0 {
                break;
            }
        }
        Ok(told)
    }

    fn failovers<P: Checked>(mut self, can_prepare: bool) -> Result<(), String> {
        let mut workloads = (1..LARGEST - 1).flat_map(Workload::failovers::<P>);
        while let Some(workload) = workloads.next().filter(|_| self.left > 0) {
            self.exhaust::<P>(&workload.beginning(can_prepare))?;
        }
        Ok(())
    }

    /// Explores `workload`, and returns its number of states if the search completes. On success,
    /// the caller must audit the digest.
    fn exhaust<P: Checked>(&mut self, workload: &Workload) -> Result<Option<usize>, String> {
        let (entry, handle) = (workload.entry::<P>(), self.supervisor.watch(Duration::MAX));
        let cluster = &entry.cluster;
        if entry.problem().is_some() {
            // Any other problem says that the search would have no end.
            return cluster
                .problem_at_start()
                .map_or(Ok(None), |it| Err(format!("{workload}: {it}")));
        }
        handle.limit_states(self.each);
        let found = cluster.explore(
            &Sought::Any((0..entry.claims.len()).collect()),
            SearchOptions::default(),
            &handle,
        );
        self.left = self.left.saturating_sub(found.states + SETUP);
        let shortest = |guarantee, trace| {
            report(&entry, guarantee, trace, "the shortest trace in its scenario")
        };
        let failure = if let End::Panicked { message, trace } = &found.end {
            Some(trace.as_ref().map_or_else(|| message.clone(), |trace| shortest(None, trace)))
        } else {
            found
                .traces
                .iter()
                .enumerate()
                .find_map(|(guarantee, trace)| Some(shortest(Some(guarantee), trace.as_ref()?)))
        };
        match failure {
            Some(report) => P::USUAL.audit().and(Err(report)),
            None => Ok(matches!(found.end, End::Exhausted).then_some(found.states)),
        }
    }
}

/// The report on a violation of the `guarantee` with this index, or else on a panic.
fn report(entry: &AnyScenario, guarantee: Option<usize>, trace: &Trace, origin: &str) -> String {
    let (what, finding, address) = match guarantee.map(|it| entry.claims[it].0) {
        Some(it) => (
            format!("{} is violated", it.name),
            marked(&it, Some(trace)),
            format!("{} {}", entry.name, it.name),
        ),
        None => (
            "The program panics".to_owned(),
            "✗ A handler panicked.".to_owned(),
            entry.name.to_owned(),
        ),
    };
    format!(
        "{what} in {} steps, {origin}:\n\n{}\nNetwork: {}.\nFaults: {}.\n\n  cargo run -- explain {address}\n  cargo run -- explore {address}\n",
        trace.steps(),
        steps_to(trace, &finding),
        network(entry.environment.network),
        faults(&entry.environment),
    )
}
