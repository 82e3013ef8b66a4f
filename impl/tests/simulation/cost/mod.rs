//! Tests of what nodes spend: bytes on narrow links, time in their loops, and pauses of writes.
//!
//! A seed chooses a protocol and a [drill](Drill), each in turn. It draws the policies, the narrow
//! link and the length of values.

mod drills;
mod healthy;
mod lag;
mod outage;
mod reads;
mod steady;
mod transfers;

use std::time::Duration;

use holdfast_models::leaderless::Leaderless;
use holdfast_models::multi_leader::certification::Certification;
use holdfast_models::multi_leader::convergent::Convergent;
use holdfast_models::multi_leader::home_region::HomeRegion;
use holdfast_models::multi_leader::locking::Locking;
use holdfast_models::settings::Deployed;
use holdfast_models::single_leader::SingleLeader;
use holdfast_models::vocabulary::{ReplicaId, ReplicaSet};
use holdfast_node::config::Limits;
use holdfast_node::random::Random;
use holdfast_node::redis::COMMANDS;

use super::chance::any;
use super::cluster::Simulation;
use super::commands::Habits;
use super::fault::Fault;
use super::link::Capacity;
use super::plan::Plan;
use super::policies::{Among, Guarantees, Lines, drawn};
use super::subject::{Subject, deployed};
use super::{assert_each, number};
use drills::{Drill, DrilledCluster, FAR, LONG, NEW};

/// The number of seeds in which each protocol has each drill once.
const ROUND: u64 = 6 * Drill::ALL.len() as u64;

/// The length of the values of the client that writes throughout a procedure.
const STEADY_VALUES: u64 = 4_000;

/// A seed in which the end of a convergent recovery does not show yet that the replicas are equal.
const REUSED_IDS: u64 = 260;

/// The budget that the run of a seed exceeds, if there is one.
fn exceeded(seed: u64) -> Option<String> {
    let exceeded = match seed % 6 {
        0 => exceeded_by::<SingleLeader>,
        1 => exceeded_by::<Certification>,
        2 => exceeded_by::<Convergent>,
        3 => exceeded_by::<HomeRegion>,
        4 => exceeded_by::<Locking>,
        _ => exceeded_by::<Leaderless>,
    };
    exceeded(seed)
}

fn exceeded_by<P: Subject>(seed: u64) -> Option<String> {
    let drill = Drill::ALL[(seed % ROUND / 6) as usize];
    // Every other round draws its policies.
    let round = (seed / ROUND) as usize;
    let policies = if round.is_multiple_of(2) {
        P::POLICIES[round / 2 % P::POLICIES.len()].to_vec()
    } else {
        drawn::<P>(3, &[], (Among::CheckedDesigns, Guarantees::Kept), &mut Random::new(seed)).1
    };
    let policy: P = deployed(3, &policies);
    let outlives_one =
        policy.outlives(1) && policy.serves(ReplicaSet::of(&[0, 2]), policy.members());
    if round % 2 == 1 && !has_budgets(policy, &policies) {
        return None;
    }
    let policy = match drill {
        Drill::Outage if !outlives_one => return None,
        Drill::Expiry if !P::EXPIRES => return None,
        Drill::TwoCopies if !P::NAMES_UPDATES => return None,
        Drill::Replace if P::PROTOCOL != SingleLeader::PROTOCOL => return None,
        Drill::Replace => deployed(4, &[&policies[..], &[("members", "0,1,2")]].concat()),
        _ => policy,
    };
    let random = &mut Random::new(Random::new(seed).next());
    let link = Capacity::any(random);
    let (length, distance) = (any(random, &[500, LONG]), any(random, &[0, 40]));
    let mut plan = fault_free(seed, policy, Duration::from_millis(distance));
    plan.sessions
        .extend(matches!(drill, Drill::Replace | Drill::Expiry).then(|| steady_writer(link)));
    let (simulation, members) = (Simulation::new(&plan), policy.members());
    let mut run = DrilledCluster { simulation, link, length, outlives_one, members };
    if let Err(reason) = run.execute(drill) {
        run.simulation.violate(reason);
    }
    let violation = run.simulation.violation.take()?;
    let conditions = format!("{link:?}, {distance} ms each way, values of {length} bytes");
    Some(format!(
        "{}, {violation}\n{drill:?} with {policies:?}, {conditions}\nSEED={seed}",
        P::PROTOCOL
    ))
}

/// Whether the budgets apply. A replica catches up by one `batch` in a round trip, and by a
/// snapshot if the log is compacted early.
fn has_budgets<P: Subject>(policy: P, lines: &Lines) -> bool {
    let is_size = |name: &str| name == "batch" || name.starts_with("compact");
    let is_small = |(name, value): &(&str, &str)| {
        is_size(name) && value.parse().is_ok_and(|it: u32| it < 1_000)
    };
    policy.converges() && policy.is_quiet_when_idle() && !lines.iter().any(is_small)
}

/// A plan without faults or clients, in which the replicas behind narrow links are a `distance`
/// away.
pub(crate) fn fault_free<P: Subject>(seed: u64, policy: P, distance: Duration) -> Plan<P> {
    let distances = (0..usize::from(policy.replicas())).map(|site| {
        if [FAR, NEW].contains(&site) { (distance, distance) } else { Default::default() }
    });
    Plan {
        lost: 0,
        duplicated: 0,
        slow: Duration::from_millis(1),
        slow_syncs: 0,
        limits: Limits::default(),
        distances: distances.collect(),
        clients: Vec::new(),
        faults: Vec::new(),
        // With such a seed, no node writes a trace.
        ..Plan::random(6 * seed + 1, policy)
    }
}

/// A client whose writes take at most two fifths of the link.
fn steady_writer(link: Capacity) -> Habits {
    Habits {
        id: 0,
        seed: 0,
        first: ReplicaId(0),
        moves: 0,
        commands: COMMANDS.iter().filter(|command| command.name == "set").collect(),
        pipelined: 1,
        pause: link.time_for(STEADY_VALUES * 5 / 2),
        padding: STEADY_VALUES as usize,
    }
}

/// A usual run has the drills with default policies and one protocol each.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn nodes_keep_within_their_budgets() {
    let seeds: Vec<u64> = match number("SEED") {
        Some(seed) => vec![seed],
        None if cfg!(feature = "long-tests") => {
            (0..ROUND).chain((ROUND..3 * ROUND).step_by(7)).chain([REUSED_IDS]).collect()
        }
        None => vec![0, 8, 15, 18, 28, 31, 37, 44, 48],
    };
    assert_each(seeds.into_iter(), exceeded);
}

/// Such replicas send nothing but their states, and these are too large to travel whole.
#[test]
fn large_states_reach_a_replica_that_has_been_silent() {
    let policy: Convergent = deployed(3, &[("propagation", "states")]);
    let mut plan = fault_free(0, policy, Duration::ZERO);
    plan.timers.compare = Duration::from_secs(10);
    let link = Capacity { bytes_a_second: u64::MAX, queue: Duration::ZERO };
    let (simulation, members) = (Simulation::new(&plan), policy.members());
    let mut run = DrilledCluster { simulation, link, length: LONG, outlives_one: true, members };
    assert_eq!(run.write(0, "large", 60, LONG).and_then(|()| run.expect(&["large"], 1)), Ok(()));
    run.simulation.settle(Duration::from_secs(30));
    assert_eq!(run.write(1, "late", 1, 1).and_then(|()| run.expect(&["late"], 1)), Ok(()));
}

/// The sender's batch of keys changes several times before the answer to its digest arrives.
#[test]
fn a_distant_leaderless_replica_recovers_while_a_client_writes() {
    let policy: Leaderless = deployed(3, &[]);
    let link = Capacity { bytes_a_second: 1_000_000, queue: Duration::ZERO };
    let mut plan = fault_free(0, policy, Duration::from_millis(120));
    // Updates overtake each other, so no two replicas ever hold the same data.
    plan.slow = Duration::from_millis(60);
    plan.sessions.push(Habits {
        pipelined: 16,
        padding: 40,
        pause: Duration::from_millis(5),
        ..steady_writer(link)
    });
    let (simulation, members) = (Simulation::new(&plan), policy.members());
    let mut run = DrilledCluster { simulation, link, length: LONG, outlives_one: true, members };
    assert_eq!(run.write(0, "page", 3, LONG), Ok(()));
    let moved = Fault::PutBack { replica: ReplicaId(FAR as u8), after: Duration::ZERO };
    assert_eq!(run.repair(moved), Ok(()));
}

/// Lists the violation of each of `SEEDS` seeds from `SEED` on.
#[test]
#[ignore = "minutes: see spec-docs/internals/tests.md"]
fn budgets_are_kept_with_new_seeds() {
    let (first, count) = (number("SEED").unwrap_or(0), number("SEEDS").unwrap_or(60 * ROUND));
    let violations = (first..first + count).filter_map(exceeded);
    assert_eq!(violations.inspect(|violation| println!("{violation}\n")).count(), 0);
}
