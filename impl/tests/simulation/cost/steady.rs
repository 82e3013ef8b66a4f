//! Sustained load of each kind of command, above what the links of a cluster carry, at the leader
//! and at a follower.

use std::time::Duration;

use holdfast_models::multi_leader::certification::Certification;
use holdfast_models::settings::Deployed;
use holdfast_models::single_leader::SingleLeader;
use holdfast_node::redis::Response;

use super::fault_free;
use crate::simulation::assert_each;
use crate::simulation::budgets::{Outcome, demand};
use crate::simulation::cluster::Simulation;
use crate::simulation::cluster::crowd::{Caller, Habit};
use crate::simulation::commands::words;
use crate::simulation::link::Capacity;
use crate::simulation::subject::{Subject, deployed};

const LINK: Capacity = Capacity { bytes_a_second: 500_000, queue: Duration::from_millis(100) };

/// So many long values keep a link busy for longer than the deadline of a command.
const MANY: usize = 160;
const FEW: usize = 2;
const LONG: usize = 20_000;

/// A load lasts for two such periods. The first fills queues and stores, and the second is
/// measured.
const PERIOD: Duration = Duration::from_secs(6);

/// A kind of command: the writes that prepare each client, and the request that it repeats.
struct Load {
    name: &'static str,
    prepare: fn(usize) -> Option<String>,
    habit: Habit,
}

fn long() -> String {
    "v".repeat(LONG)
}

const LOADS: [Load; 8] = [
    Load {
        name: "new keys with a TTL",
        prepare: |_| None,
        habit: |client, request| {
            vec![words(&format!("set limit:{client:0500}:{request} 1 px 200"))]
        },
    },
    Load {
        name: "reads of one hash",
        prepare: |client| (client == 0).then(|| format!("hset h short 1 long {}", long())),
        habit: |_, _| vec![words("hget h short")],
    },
    Load {
        name: "reads of different long values",
        prepare: |client| Some(format!("set k{client} {}", long())),
        habit: |client, _| vec![words(&format!("strlen k{client}"))],
    },
    Load {
        name: "writes of long values",
        prepare: |client| Some(format!("set k{client} {}", long())),
        habit: |client, _| vec![words(&format!("set k{client} {}", long()))],
    },
    Load {
        name: "updates of one hash",
        prepare: |client| (client == 0).then(|| format!("hset h long {}", long())),
        habit: |client, _| vec![words(&format!("hincrby h {client} 1"))],
    },
    Load {
        name: "updates of different hashes",
        prepare: |client| Some(format!("hset h{client} long {}", long())),
        habit: |client, _| vec![words(&format!("hincrby h{client} n 1"))],
    },
    Load {
        name: "transactions on one counter",
        prepare: |_| None,
        habit: |client, _| {
            ["multi", "incr n", &format!("set k{client} {:01000}", 0), "exec"].map(words).into()
        },
    },
    Load {
        name: "scripts that read the time",
        prepare: |_| None,
        habit: |client, _| {
            let script = "return\tredis.call('set',KEYS[1],redis.call('time')[1]..ARGV[1])";
            vec![words(&format!("eval {script} 1 k{} {:01000}", client % 8, 0))]
        },
    },
];

/// A cluster whose leader is replica 0, with uneven commit times.
fn cluster<P: Subject>() -> Simulation<P> {
    let mut plan = fault_free(
        0,
        deployed::<P>(3, &[("compact-after", "1024"), ("compact-keeping", "512")]),
        Duration::ZERO,
    );
    // The log is compacted within a period, but not so early that certification has to assume
    // conflicts on absent keys.
    (plan.slow_syncs, plan.limits.log) =
        (50, if P::PROTOCOL == Certification::PROTOCOL { 16 << 20 } else { 2 << 20 });
    let mut simulation = Simulation::new(&plan);
    simulation.settle(Duration::from_secs(3));
    simulation
}

/// Returns the requests that succeed in the second period.
fn run<P: Subject>(load: &Load, site: usize, clients: usize) -> Result<usize, String> {
    let mut simulation = cluster::<P>();
    let prepared = Vec::from_iter((0..clients).filter_map(load.prepare));
    for command in &prepared {
        simulation.ask(0, &[words(command)]);
    }
    simulation.settle(Duration::from_secs(1));
    simulation.sites.iter_mut().for_each(|site| site.link.capacity = Some(LINK));
    let mut callers = simulation.callers(site, clients, load.habit);
    callers.extend(
        simulation
            .callers(site, 1, |_, request| vec![words(&format!("set lock{request} 1 nx px 200"))]),
    );
    let began = simulation.now;
    let [first, second] = [(); 2]
        .map(|()| allocation_counter::measure(|| simulation.keep_calling(&mut callers, PERIOD)));
    let served = |callers: &[Caller]| {
        callers.iter().flat_map(|it| &it.served_at).filter(|at| **at > began + PERIOD).count()
    };
    let (all, by_crowd) = (served(&callers), served(&callers[..clients]));
    let bystander = &callers[clients];
    demand(bystander.failures.is_empty(), || {
        format!("starved client: its locks get {:?}", bystander.failures)
    })?;
    let Some([Response::Integer(keys)]) =
        simulation.ask(0, &[words("dbsize")]).and_then(|it| <[_; 1]>::try_from(it).ok())
    else {
        return Err("no count of keys".to_owned());
    };
    demand(keys as usize <= clients + 20 + all / 2, || {
        format!("growing store: {keys} keys, after {all} writes in a period")
    })?;
    // The simulated disks hold up to sixteen copies of the store.
    let allowed = first.bytes_max as usize * 3 / 4
        + (1 << 20)
        + 16 * prepared.iter().map(String::len).sum::<usize>();
    // Few clients may need more periods to fill the log up to its first compaction.
    let mut last = second;
    for _ in 0..if clients == FEW { 3 } else { 0 } {
        if last.bytes_current > allowed as i64 {
            last = allocation_counter::measure(|| simulation.keep_calling(&mut callers, PERIOD));
        }
    }
    demand(last.bytes_current <= allowed as i64, || {
        format!(
            "growing memory: by {} bytes, and then by {}",
            first.bytes_current, last.bytes_current
        )
    })?;
    demand(simulation.stop_calling(&mut callers, PERIOD), || {
        "no answer: after the deadline".to_owned()
    })?;
    backlog_is_gone(&mut simulation, site, load.habit)?;
    simulation.violation.take().map_or(Ok(by_crowd), Err)
}

/// Checks that nodes forward nothing a second after the clients have stopped, and that another
/// request is then served promptly.
fn backlog_is_gone<P: Subject>(
    simulation: &mut Simulation<P>,
    site: usize,
    habit: Habit,
) -> Outcome {
    simulation.settle(Duration::from_secs(1));
    let before = simulation.forwarded;
    simulation.settle(Duration::from_millis(200));
    let (bytes, since) = (simulation.forwarded - before, simulation.now);
    demand(bytes < LONG, || format!("backlog: nodes still forward {bytes} bytes in 200 ms"))?;
    simulation.ask(site, &habit(0, 0));
    demand(simulation.now - since < Duration::from_secs(2), || {
        format!("backlog: a request takes {:?}", simulation.now - since)
    })
}

fn holds_up<P: Subject>(load: &Load, site: usize) -> Option<String> {
    let outcome = run::<P>(load, site, FEW).and_then(|few| {
        let many = run::<P>(load, site, MANY)?;
        demand(few > 0 && 2 * many >= few, || {
            format!("collapse: {FEW} clients get {few} answers, and {MANY} get {many}")
        })
    });
    Some(format!("{}, {} at replica {site}: {}", P::PROTOCOL, load.name, outcome.err()?))
}

/// Each load has four cases: at the leader and at a follower, with a single leader and under
/// certification.
fn broken(case: u64) -> Option<String> {
    let holds_up = if case % 4 < 2 { holds_up::<SingleLeader> } else { holds_up::<Certification> };
    holds_up(&LOADS[case as usize / 4], case as usize % 2)
}

/// A usual run has two cases, and a long one has one of each load.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn nodes_keep_serving_under_sustained_load() {
    let cases = [0, 5, 9, 12, 19, 23, 26, 29];
    assert_each(cases.into_iter().take(if cfg!(feature = "long-tests") { 8 } else { 2 }), broken);
}

#[test]
#[ignore = "minutes: see spec-docs/internals/tests.md"]
fn every_sustained_load_is_served_at_every_node() {
    assert_each(0..4 * LOADS.len() as u64, broken);
}

/// Simulated time cannot see a slow loop, so this counts the bytes that all nodes allocate. Long
/// transactions on collections run on other threads, so `indexes.rs` counts theirs.
#[test]
fn the_work_for_a_request_grows_no_faster_than_its_size() {
    let listed = |count, item: &dyn Fn(usize) -> String| {
        Vec::from_iter((0..count).rev().map(item)).join(" ")
    };
    let requests = |count: usize| {
        let (keys, pairs) =
            (listed(count, &|it| format!("k{it}")), listed(count, &|it| format!("k{it} {it}")));
        let scores = listed(count, &|it| format!("{it} k{it}"));
        let queued = listed(count, &|it| format!("incr k{it} ;"));
        [
            format!("mset {pairs} ; mget {keys} ; exists {keys} ; del {keys}"),
            format!("hset h {pairs} ; hmget h {keys} ; hgetall h ; hdel h {keys}"),
            format!(
                "zadd z {scores} ; zunionstore u 2 z z ; zrange u 0 -1 ; zmscore z {keys} ; zrem z {keys}"
            ),
            format!("watch {keys} ; multi ; {queued} exec"),
        ]
    };
    let work = |line: &String| {
        let (mut simulation, commands) =
            (cluster::<SingleLeader>(), Vec::from_iter(line.split(" ; ").map(words)));
        let work = allocation_counter::measure(|| {
            let responses = simulation.ask(1, &commands).expect("no node is down");
            assert!(!responses.iter().any(|it| matches!(it, Response::Error(_))), "{responses:?}");
        });
        work.bytes_total
    };
    for (short, long) in requests(100).iter().zip(&requests(1_000)) {
        let (less, more) = (work(short), work(long));
        assert!(more <= 15 * less, "{less} bytes, and {more} for ten times as much: {short:.40}");
    }
}
