//! Deterministic simulation of whole clusters: the nodes' driver with a simulated network, disks
//! and clocks. A seed determines the whole run.
//!
//! A failing seed is shrunk to few faults and operations, and printed. To repeat it:
//!
//! ```console
//! $ SEED=17 cargo test -p holdfast-node --test tests -- --nocapture one_seed
//! ```
//!
//! To try many seeds, at some thousands a minute:
//!
//! ```console
//! $ SEEDS=10000 cargo test --release -p holdfast-node --test tests -- --ignored --nocapture
//! ```

mod budgets;
mod certification;
mod chance;
mod client;
mod commands;
mod convergent;
mod cost;
mod draw;
mod editors;
mod fault;
mod flush;
mod home_region;
mod host;
mod judge;
mod lagging;
mod leaderless;
mod link;
mod locking;
mod nodes;
mod operator;
mod phases;
mod plan;
mod policies;
mod reference;
mod shapes;
mod shrink;
mod site;
mod sockets;
mod subject;
mod terms;
mod tour;
mod wrong_clock;
mod cluster;

use std::ops::Range;
use std::sync::Mutex;

use holdfast_models::single_leader::{
    AckRule, Election, Persistence, ReadRule, SingleLeader, Visibility,
};
use holdfast_reference::consistency::Guarantee;
use judge::Verdict;
use plan::Plan;
use shrink::shrunk;
use subject::{Subject, deployed};

/// Configurations whose histories are always linearizable.
fn linearizable() -> [(&'static str, SingleLeader); 9] {
    let majority = SingleLeader { compact_after: Some(8), ..SingleLeader::majority(3) };
    let lease = ReadRule::Lease { duration: 100, promise: 300 };
    let persisting = |persistence| SingleLeader { persistence, ..majority };
    [
        ("majority", majority),
        ("the nodes' own", deployed(3, &[])),
        ("changing members", deployed(4, &[("members", "0,1,2")])),
        ("majority of five", SingleLeader { compact_after: Some(12), ..SingleLeader::majority(5) }),
        ("lease", SingleLeader { read: lease, ..majority }),
        ("pre-vote", SingleLeader { election: Election::PreVote, ..majority }),
        ("syncing while sending", persisting(Persistence::WhileSending)),
        ("awaiting the leader's disk", persisting(Persistence::InParallel)),
        ("small messages", SingleLeader { batch: 1, compact_after: None, ..majority }),
    ]
}

fn number(name: &str) -> Option<u64> {
    std::env::var(name).ok().map(|text| text.parse().expect("a number"))
}

/// One seed, which `SAMPLE` chooses, or three with the long tests. Each week, [`many_seeds`] takes
/// 2,000.
fn sample() -> Range<u64> {
    let first = number("SAMPLE").unwrap_or_default();
    first..first + if cfg!(feature = "long-tests") { 3 } else { 1 }
}

fn assert_kept(seeds: Range<u64>) {
    assert_each(seeds, |seed| {
        let guaranteed = &[Guarantee::Linearizable];
        linearizable().into_iter().find_map(|(name, policy)| broken(seed, name, policy, guaranteed))
    });
}

/// Runs all seeds on all cores, and fails with the first violation.
fn assert_each(
    seeds: impl Iterator<Item = u64> + Send,
    broken: impl Fn(u64) -> Option<String> + Sync,
) {
    let seeds = Mutex::new(Some(seeds));
    let seeds = || seeds.lock().expect("no iterator panics");
    let run = || loop {
        let seed = seeds().as_mut()?.next()?;
        if let Some(reason) = broken(seed) {
            *seeds() = None;
            return Some(reason);
        }
    };
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let broken = std::thread::scope(|scope| {
        let threads: Vec<_> = (0..threads).map(|_| scope.spawn(run)).collect();
        threads.into_iter().find_map(|thread| thread.join().expect("a seed panics nowhere else"))
    });
    assert!(broken.is_none(), "{}", broken.unwrap_or_default());
}

/// The shrunk violation of a guarantee by a seed, if there is one.
fn broken<P: Subject>(
    seed: u64,
    name: &str,
    policy: P,
    guaranteed: &[Guarantee],
) -> Option<String> {
    let plan = Plan::random(seed, policy);
    let Verdict::Broken(reason) = judge::run(&plan, guaranteed) else { return None };
    let (plan, reason) = shrunk(plan, guaranteed, reason);
    Some(format!("SEED={seed}, {name}: {reason}\n{}", plan.told()))
}

#[test]
fn majority_replication_is_linearizable_through_crashes_partitions_and_packet_loss() {
    assert_kept(sample());
}

/// `SEEDS=10000 cargo test --release -p holdfast-node --test tests -- --ignored --nocapture`
#[test]
#[ignore = "minutes: for many seeds, see above"]
fn many_seeds() {
    let count = number("SEEDS").unwrap_or(2_000);
    let first = number("SEED").unwrap_or(1_000_000);
    let started = std::time::Instant::now();
    assert_kept(first..first + count);
    leaderless::assert_kept(first..first + count);
    convergent::assert_kept(first..first + count);
    certification::assert_kept(first..first + count);
    home_region::assert_kept(first..first + count);
    locking::assert_kept(first..first + count);
    let guaranteed = [
        linearizable().len(),
        leaderless::guaranteed().len(),
        convergent::guaranteed().len(),
        certification::guaranteed().len(),
        home_region::guaranteed().len(),
        locking::guaranteed().len(),
    ];
    let runs = count * guaranteed.iter().sum::<usize>() as u64;
    let took = started.elapsed();
    let each_minute = count as f64 * 60.0 / took.as_secs_f64();
    println!("{runs} runs of {count} seeds from {first} in {took:?}: {each_minute:.0} a minute");
}

#[test]
fn one_seed() {
    let Some(seed) = number("SEED") else { return };
    assert_kept(seed..seed + 1);
    leaderless::assert_kept(seed..seed + 1);
    convergent::assert_kept(seed..seed + 1);
    certification::assert_kept(seed..seed + 1);
    home_region::assert_kept(seed..seed + 1);
    locking::assert_kept(seed..seed + 1);
}

#[test]
fn the_same_seed_gives_the_same_run() {
    let (_, policy) = linearizable()[0];
    for seed in 0..5 {
        let plan = Plan::random(seed, policy);
        assert_eq!(judge::history(&plan), judge::history(&plan));
    }
}

/// The models predict this loss (`asynchronous-failover`): an update that only the leader has is
/// acknowledged, and lost in a failover. The simulation finds it, too.
#[test]
fn asynchronous_replication_loses_updates_in_some_failover() {
    let policy = SingleLeader {
        ack: AckRule::Asynchronous,
        visibility: Visibility::Appended,
        read: ReadRule::LeaderLocal,
        election: Election::Anyone,
        ..SingleLeader::majority(3)
    };
    let broken = (0..100).filter(|seed| {
        let verdict = judge::judged(&Plan::random(*seed, policy), &[Guarantee::Linearizable]);
        matches!(verdict, Verdict::Broken(_))
    });
    assert_eq!(broken.take(4).count(), 4);
}

/// The models predict this loss (`majority-on-lazy-disks`): a majority is not enough if their disks
/// are synced later.
#[test]
fn acknowledgements_before_a_sync_are_lost_in_some_crash() {
    let policy = SingleLeader { persistence: Persistence::Lazy, ..SingleLeader::majority(3) };
    let broken = (0..3_000).find(|seed| {
        let verdict = judge::judged(&Plan::random(*seed, policy), &[Guarantee::Linearizable]);
        matches!(verdict, Verdict::Broken(_))
    });
    assert!(broken.is_some());
}

/// Shrinking keeps a plan failing.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_failing_plan_is_shrunk() {
    let policy = SingleLeader {
        ack: AckRule::Asynchronous,
        visibility: Visibility::Appended,
        read: ReadRule::LeaderLocal,
        election: Election::Anyone,
        ..SingleLeader::majority(3)
    };
    let failing =
        (0..30).map(|seed| Plan::random(seed, policy)).find_map(|plan| {
            match judge::judged(&plan, &[Guarantee::Linearizable]) {
                Verdict::Broken(reason) => Some((plan, reason)),
                Verdict::Kept => None,
            }
        });
    let (plan, reason) = failing.expect("some failover loses an update");
    let before = plan.size();
    let (small, _) = shrunk(plan, &[Guarantee::Linearizable], reason);
    assert!(small.size() * 2 < before, "{} of {before}", small.size());
    assert!(matches!(judge::judged(&small, &[Guarantee::Linearizable]), Verdict::Broken(_)));
}
