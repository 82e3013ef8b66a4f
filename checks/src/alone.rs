//! Exploring each replica alone, and looking for a run of a whole cluster behind what that finds.

use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::Duration;

use holdfast_cluster::Verdict;

use crate::catalog::{Entry, Family};
use crate::explore::{Sought, Supervisor};
use crate::partition::Partition;
use crate::report::Outcome;
use crate::report::alone::{Isolated, WholeRun};
use crate::report::differences::{Difference, Gravity};
use crate::resources::{Limits, Tiers};
use crate::schedule::on_threads;
use crate::verdict::{Statement, Status};
use crate::walks::{Gait, Place, walk};

/// How long walks look for a run of a whole cluster, and the most steps of one.
const WALKING: Duration = Duration::from_secs(5);
const LONGEST_WALK: usize = 600;

/// Explores the worlds of `family` in their order, up to the first that fails. `None` if it has none in these tiers.
pub(crate) fn explore(
    family: &Family,
    tiers: Tiers,
    partition: Option<Partition>,
    limits: &Limits,
) -> Option<Isolated> {
    let mut worlds = family.alone();
    worlds.retain(|it| tiers.include(it.tier) && partition.is_none_or(|part| part.has(it.name)));
    let resources = limits.resources(worlds.iter().map(|world| world.tier), false);
    let (supervisor, first_failed) =
        (Supervisor::new(resources.memory), AtomicUsize::new(usize::MAX));
    let numbered: Vec<_> = worlds.iter().enumerate().collect();
    let judgements = on_threads(&numbered, resources.threads, |(at, world)| {
        (*at < first_failed.load(Relaxed)).then(|| {
            let holding =
                (0..world.claims.len()).filter(|it| world.claims[*it].1 == Verdict::Holds);
            let ticket = supervisor.watch(limits.time(world.tier));
            let judgement =
                world.judgement(world.cluster.explore(&Sought::Any(holding.collect()), 1, &ticket));
            if judgement.status() != Status::Fine {
                first_failed.fetch_min(*at, Relaxed);
            }
            judgement
        })
    });
    let mut isolated = Isolated::of(family.name, worlds.len());
    for (world, judgement) in worlds.into_iter().zip(judgements) {
        let Some(judgement) = judgement.filter(|_| isolated.failed.is_none()) else { break };
        isolated.states += judgement.exploration.states;
        isolated.time += judgement.exploration.time;
        if judgement.status() == Status::Fine {
            isolated.right += 1;
        } else {
            // Leaked: the process reports it, and ends.
            isolated.failed = Some(Outcome { entry: Box::leak(Box::new(world)), judgement });
        }
    }
    (isolated.worlds > 0).then_some(isolated)
}

/// Walks through whole clusters until one has the same violation or panic as `failed`. `None` if that has neither.
pub(crate) fn in_a_whole_cluster(
    family: &Family,
    failed: &Outcome<'_>,
    limits: &Limits,
) -> Option<WholeRun> {
    let differences = Difference::all(failed.entry, &failed.judgement);
    let difference = differences.iter().find(|it| it.gravity <= Gravity::Rule)?;
    // A panic is looked for on the way to any other violation.
    let property = difference.judged.map_or(failed.entry.claims[0].0.name, |it| it.statement.name);
    let holds = |entry: &&Entry| {
        entry.claims.iter().any(|(what, claim)| (what.name, *claim) == (property, Verdict::Holds))
    };
    let long = family.generated().map(|it| it.walked_judging(property)).unwrap_or_default();
    let cases: Vec<_> =
        long.iter().chain(family.entries()).filter(holds).map(Entry::case).collect();
    let places: Vec<Place<'_>> = cases.iter().map(|case| case.place()).collect();
    let resources = limits.of_a_question();
    let supervisor = Supervisor::new(resources.memory);
    let gait = Gait { steps: LONGEST_WALK, seed: 0, threads: resources.threads as u64 };
    let is_it = |statement: &Statement| statement.name == property;
    let mut walks = walk(&places, gait, is_it, &supervisor.watch(WALKING));
    let found = match difference.judged {
        Some(_) => walks.found.remove(property).map(|it| (it.place, it.trace)),
        None => walks.panicked.map(|(place, _, trace)| (place, trace)),
    };
    Some(WholeRun { walks: walks.count, found: found.map(|(at, trace)| (cases[at].name, trace)) })
}
