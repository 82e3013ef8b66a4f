//! Benchmarks of nodes on one machine: `cargo bench -p holdfast-node --bench nodes -- compare`, or
//! `architectures`, `locks`, `memory`, `restart`, `round-trips`, `sites`, `sizes`, `staleness`.
//!
//! `--write` puts the table into the manual, and the counts of stale reads into
//! `checks/recorded/staleness.json`. The manual has no tables of `round-trips` and `sizes`, which
//! serve to find a slow command.

mod architectures;
mod compare;
mod grpc;
mod load;
mod lockers;
mod locks;
mod memory;
mod relays;
mod report;
mod resp;
mod restart;
mod round_trips;
mod sites;
mod sizes;
mod speaker;
mod staleness;
mod systems;

use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Parser, Subcommand};

/// Benchmarks of nodes of this build.
#[derive(Debug, Parser)]
struct CommandLine {
    #[command(subcommand)]
    measure: Measure,
    /// Puts the table into the manual, or the counts of stale reads into
    /// checks/recorded/staleness.json.
    #[arg(long, global = true)]
    write: bool,
    /// Passed by cargo.
    #[arg(long, global = true, hide = true)]
    bench: bool,
}

#[derive(Debug, Subcommand)]
enum Measure {
    /// Compares throughput with etcd, Redis and RedisRaft, under the same load.
    Compare(compare::Compare),
    /// Measures throughput of each architecture, with clients at all nodes.
    Architectures(architectures::Architectures),
    /// Compares how many locks a second clients can take and release, with etcd.
    Locks(locks::Locks),
    /// Measures resident memory during a long load.
    Memory(memory::Memory),
    /// Measures the time from a crash of all replicas to the next acknowledged write.
    Restart(restart::Restart),
    /// Counts the round trips of commands and pipelines for each design, over links of 10 ms.
    RoundTrips,
    /// Measures the latency of a write for each design, with delays between three sites.
    Sites,
    /// Compares the time of each command at its largest size with that at a tenth of it.
    Sizes,
    /// Counts stale reads with quorums that do not overlap. Simulated: the same on every machine.
    Staleness(staleness::Staleness),
}

fn main() -> ExitCode {
    let CommandLine { measure, write, bench: _ } = CommandLine::parse();
    let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR"));
    let folder = folder.join(format!("measured-{}", std::process::id()));
    let told = |section, table: Result<String, String>| {
        let table = table?;
        println!("{table}");
        if write { report::write(section, &table) } else { Ok(()) }
    };
    let done = match &measure {
        Measure::Compare(compare) => told("compare", compare.run(&folder)),
        Measure::Architectures(all) => told("architectures", all.run(&folder)),
        Measure::Locks(locks) => told("locks", locks.run(&folder)),
        Measure::Memory(memory) => told("memory", memory.run(&folder)),
        Measure::Restart(restart) => told("restart", restart.run(&folder)),
        Measure::RoundTrips => told("round-trips", round_trips::run(&folder)),
        Measure::Sites => told("sites", sites::run(&folder)),
        Measure::Sizes => told("sizes", sizes::run(&folder)),
        Measure::Staleness(staleness) => staleness.run().and_then(|counts| {
            print!("{counts}");
            if write { counts.write() } else { Ok(()) }
        }),
    };
    // Leftovers are in the build folder anyway.
    let _ = std::fs::remove_dir_all(&folder);
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            eprintln!("{failure}");
            ExitCode::FAILURE
        }
    }
}
