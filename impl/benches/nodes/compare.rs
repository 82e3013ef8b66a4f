//! Throughput of writes, compared with etcd, Redis and RedisRaft.
//!
//! Systems take turns in several rounds, each in an empty folder of the same disk, so that other
//! load on the machine affects all of them. Ratios are between neighbours of one round.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use clap::Args;

use crate::load::{Keys, Writes, Written, load};
use crate::report::{Table, machine};
use crate::systems::{ASYNCHRONOUS, LAZY, MAJORITY, Running, System};

const SYSTEMS: [System; 5] = [MAJORITY, System::Etcd, ASYNCHRONOUS, System::Redis, LAZY];

/// Pairs of systems whose throughput is compared.
const RATIOS: [(System, System); 3] =
    [(MAJORITY, System::Etcd), (ASYNCHRONOUS, System::Redis), (LAZY, System::Redis)];

const VALUE: usize = 100;
const KEYS: u64 = 10_000;

/// Loads all systems in turn.
#[derive(Args, Debug)]
pub(crate) struct Compare {
    /// The number of rounds.
    #[arg(long, value_name = "NUMBER", default_value_t = 3, value_parser = clap::value_parser!(u16).range(1..))]
    rounds: u16,
    /// The duration of each turn.
    #[arg(long, value_name = "SECONDS", default_value_t = 10, value_parser = clap::value_parser!(u64).range(1..))]
    seconds: u64,
    /// The number of concurrent clients.
    #[arg(long, value_name = "NUMBER", default_value_t = 64, value_parser = clap::value_parser!(u16).range(1..))]
    clients: u16,
    /// Compares with RedisRaft too, whose module is this file. It needs Redis 7.2.
    #[arg(long, value_name = "FILE")]
    redisraft: Option<PathBuf>,
}

/// The result of one turn.
struct Turn {
    per_second: f64,
    median: f64,
    late: f64,
    /// Processor time of all its processes for each write, in microseconds.
    busy: f64,
    /// The throughput that `redis-benchmark` measures.
    benchmarked: Option<f64>,
}

impl Compare {
    pub(crate) fn run(&self, folder: &Path) -> Result<String, String> {
        let module = self.redisraft.clone().map(|it| System::RedisRaft(it.leak()));
        let systems = Vec::from_iter(SYSTEMS.into_iter().chain(module));
        let programs = systems.iter().filter_map(|system| system.program());
        for (program, package) in programs.chain([("redis-benchmark", "redis-tools")]) {
            is_installed(program, package)?;
        }
        let mut turns: Vec<Vec<Turn>> = systems.iter().map(|_| Vec::new()).collect();
        for round in 1..=self.rounds {
            for (system, turns) in systems.iter().zip(&mut turns) {
                eprint!("round {round}: {} ...", system.title());
                let turn = self.turn(&system.start(&folder.join("system"))?, *system)?;
                eprintln!(" {:.0} writes a second", turn.per_second);
                turns.push(turn);
            }
        }
        Ok(self.told(&systems, &turns))
    }

    fn turn(&self, running: &Running, system: System) -> Result<Turn, String> {
        let address = running.address()?;
        let writes = Writes { clients: self.clients.into(), value: VALUE, keys: Keys::Any(KEYS) };
        let lasts = Duration::from_secs(self.seconds);
        let before = running.busy();
        let written = load(&[address], system.spoken(), writes, Duration::from_secs(2), lasts)?;
        let busy = (running.busy() - before).as_secs_f64() * 1e6;
        if written.times.is_empty() {
            return Err(format!("{}: no request was answered", system.title()));
        }
        let benchmarked = match system {
            System::Etcd => None,
            System::Holdfast(_) | System::Redis | System::RedisRaft(_) => {
                Some(benchmark(address.port(), &written, self)?)
            }
        };
        Ok(Turn {
            per_second: written.per_second(),
            median: written.milliseconds_at(50.0),
            late: written.milliseconds_at(99.0),
            busy: busy / written.answered as f64,
            benchmarked,
        })
    }

    fn told(&self, systems: &[System], turns: &[Vec<Turn>]) -> String {
        let mut table = Table::new([
            "",
            "writes/s",
            "p50 ms",
            "p99 ms",
            "processor µs/write",
            "redis-benchmark, SET/s",
        ]);
        for (system, turns) in systems.iter().zip(turns) {
            let benchmarked: Option<Vec<_>> = turns.iter().map(|turn| turn.benchmarked).collect();
            table.row([
                system.title().to_owned(),
                spread(turns.iter().map(|turn| turn.per_second), 0),
                spread(turns.iter().map(|turn| turn.median), 2),
                spread(turns.iter().map(|turn| turn.late), 1),
                spread(turns.iter().map(|turn| turn.busy), 1),
                benchmarked.map_or("-".to_owned(), |all| spread(all.into_iter(), 0)),
            ]);
        }
        let optional = systems[SYSTEMS.len()..].iter().map(|it| (MAJORITY, *it));
        let mut ratios = Table::new(["ratio of writes/s", "this load", "redis-benchmark"]);
        for (ours, theirs) in RATIOS.into_iter().chain(optional) {
            let of = |system| systems.iter().position(|known| *known == system).unwrap_or(0);
            let pairs = || turns[of(ours)].iter().zip(&turns[of(theirs)]);
            let found = pairs().map(|(ours, theirs)| ours.per_second / theirs.per_second);
            let benchmarked: Option<Vec<_>> = pairs()
                .map(|(ours, theirs)| Some(ours.benchmarked? / theirs.benchmarked?))
                .collect();
            ratios.row([
                format!("{} : {}", ours.title(), theirs.title()),
                spread(found, 2),
                benchmarked.map_or("-".to_owned(), |all| spread(all.into_iter(), 2)),
            ]);
        }
        format!(
            "{} clients, each with one write under way, values of {VALUE} bytes, {KEYS} keys; \
             {} rounds of {} s for each system in turn; the median (least to greatest). \
             All on one machine, with the load: {}.\n\n{table}\n{ratios}",
            self.clients,
            self.rounds,
            self.seconds,
            machine(),
        )
    }
}

pub(crate) fn is_installed(program: &str, package: &str) -> Result<(), String> {
    match Command::new(program).arg("--version").output() {
        Ok(_) => Ok(()),
        Err(error) => Err(format!(
            "{program} cannot be run ({error}), and nothing is compared without it: \
             on Debian it is in the package {package}"
        )),
    }
}

/// Throughput by `redis-benchmark`, with as many requests as the load before suggests for a turn.
fn benchmark(port: u16, before: &Written, compare: &Compare) -> Result<f64, String> {
    let Compare { seconds, clients, .. } = *compare;
    let requests = (before.per_second() * seconds as f64).max(1_000.0) as u64;
    let output = Command::new("redis-benchmark")
        .args(["-p", &port.to_string(), "-c", &clients.to_string(), "-d", &VALUE.to_string()])
        .args(["-r", &KEYS.to_string(), "-n", &requests.to_string(), "-t", "set", "--csv"])
        .output()
        .map_err(|error| format!("redis-benchmark: {error}"))?;
    let said = String::from_utf8_lossy(&output.stdout);
    let line = said.lines().find(|line| line.starts_with("\"SET\""));
    let rate = line.and_then(|line| line.split(',').nth(1)?.trim_matches('"').parse().ok());
    rate.ok_or_else(|| {
        format!("redis-benchmark said: {said}{}", String::from_utf8_lossy(&output.stderr))
    })
}

/// The median, with the least and the greatest value if there are several.
pub(crate) fn spread(values: impl Iterator<Item = f64>, digits: usize) -> String {
    let mut values: Vec<_> = values.collect();
    values.sort_unstable_by(f64::total_cmp);
    let at = |index: usize| values.get(index).copied().unwrap_or_default();
    let median = at(values.len() / 2);
    if values.len() < 2 {
        return format!("{median:.digits$}");
    }
    format!("{median:.digits$} ({:.digits$} to {:.digits$})", at(0), at(values.len() - 1))
}
