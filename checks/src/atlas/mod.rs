//! An atlas is a table of the guarantees that hold in every configuration of a protocol. Unlike a
//! scenario, an atlas states no expected results, and only reports what the search finds.
//!
//! Each line or cell of an atlas asks which guarantees one configuration has.
//! [`holdfast_scenarios::decision::Decision`] answers in the same way as for `check ask`, and the
//! atlas prints the command line for that question. [`leaderless`] varies n, w and r, and
//! [`multi_leader`] varies the rules for conflicts.
//!
//! Each cell of an atlas is an ordinary `check ask` question, so that command can explain the cell.
//! An atlas has one grid for each fault, and a cell's question excludes the faults of the other
//! grids. An atlas has no expected results, so tests explore a part of it again to detect that its
//! recorded results are outdated.

pub mod leaderless;
pub mod multi_leader;
pub mod record;

use std::time::Duration;

use crate::progress::Progress;

use crate::ask::Way;
use crate::catalog::{AnyProtocol, Configuration};
use crate::error::Failure;
use crate::explore::Resources;
use holdfast_scenarios::decision::ways::ways;
use holdfast_scenarios::decision::{Decision, properties};

/// The faults that atlases vary and `check ask` assumes unless a flag limits them.
const ASSUMED: [&str; 3] = ["--crashes", "--unclean-crashes", "--ticks"];

/// The `flags` of one fault, and those that rule out the others.
fn only(flags: &str) -> Vec<&str> {
    let flags = Vec::from_iter(flags.split_whitespace());
    let others = ASSUMED.into_iter().filter(|flag| !flags.contains(flag));
    flags.iter().copied().chain(others.flat_map(|flag| [flag, "0"])).collect()
}

/// Decides and grades the question of each list of flags, with the time limit `time` for each. It
/// is about the properties `wanted`, or all.
fn graded<T>(
    protocol: &AnyProtocol,
    questions: &[Vec<String>],
    wanted: Option<&[&'static str]>,
    (time, resources): (Duration, &Resources),
    grade: fn(&Decision) -> T,
) -> Result<Vec<T>, Failure> {
    // The invariants are left to the table of designs.
    let mut own = properties(protocol);
    own.retain(|name| {
        protocol.invariants.iter().all(|it| it.name != *name)
            || protocol.properties.iter().any(|it| it.name == *name)
    });
    let wanted = wanted.map_or(own, <[_]>::to_vec);
    let ways = ways(protocol, &wanted);
    let mut progress = Progress::new(questions.len());
    let decide = |(index, flags): (usize, &Vec<String>)| {
        let configuration = protocol.configured(settings(flags))?;
        let mut decision = question(&configuration, &wanted, &ways)?;
        decision.run(time, resources);
        progress.finish(index);
        progress.refresh();
        Ok(grade(&decision))
    };
    questions.iter().enumerate().map(decide).collect()
}

/// The question about those of the `wanted` properties that the clients and the network of
/// `configuration` can test.
fn question(
    configuration: &Configuration,
    wanted: &[&'static str],
    ways: &[Way],
) -> Result<Decision, Failure> {
    let scenarios = configuration.own_scenarios(wanted)?;
    let judged = || scenarios.iter().flat_map(|scenario| scenario.statements());
    let is_judged = |name: &str| judged().any(|statement| statement.name == name);
    let wanted: Vec<_> = wanted.iter().copied().filter(|name| is_judged(name)).collect();
    let ways: Vec<_> = ways.iter().filter(|way| is_judged(way.property)).cloned().collect();
    // All safeguards are on, so no other sizes matter.
    Ok(Decision::on(&ways, configuration, &wanted, None)?.knowing(configuration))
}

/// Each name in `flags` with its value, which is `true` for a switch.
fn settings(flags: &[String]) -> impl Iterator<Item = (&str, &str)> {
    flags
        .chunk_by(|_, next| !next.starts_with("--"))
        .map(|flag| (flag[0].trim_start_matches('-'), flag.get(1).map_or("true", String::as_str)))
}
