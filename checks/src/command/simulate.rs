//! `check simulate`: random walks, where the state space is too large to explore.

use std::io::Write;
use std::thread;
use std::time::Duration;

use clap::{Args, Command};

use super::Limits;
use super::ask::judge;
use super::saved::Saved;
use crate::catalog::{self, Case, Configuration, Family, Worlds, families, find};
use crate::error::Failure;
use crate::explore::{Supervisor, interrupt};
use crate::report::{Tone, marked, steps_to, styled};
use crate::suggest::unknown;
use crate::units::{duration, seconds, thousands};
use crate::verdict::{Kind, Statement, Status};
use crate::walks::{Gait, Violation, Walks, walk, walk_each};

const ABOUT: &str = "\
Takes random walks through a scenario, or through the clusters with which `check ask` explores a configuration. \
Prints each violation with its seed, shortened. A run without violations proves nothing.";

/// Options of `check simulate`.
#[derive(Args, Debug)]
#[command(long_about = ABOUT)]
pub struct Simulate {
    /// The time limit.
    #[arg(long, value_name = "TIME", default_value = "10s", value_parser = duration)]
    time: Duration,
    /// The number of walks in each cluster, instead of a time limit: the same walks on every machine.
    #[arg(long, value_name = "N", conflicts_with_all = ["time", "threads", "seed"])]
    walks: Option<u64>,
    /// The greatest number of steps in a walk.
    #[arg(long, value_name = "N", default_value_t = 100, value_parser = clap::value_parser!(u16).range(1..))]
    steps: u16,
    /// The seed of the first walk. The same seed repeats the same walk.
    #[arg(long, value_name = "N", default_value_t = 0)]
    seed: u64,
    /// The number of threads [default: the number of processors].
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    threads: Option<u16>,
    /// A property to look at; may be repeated [default: all].
    #[arg(long, value_name = "NAME")]
    property: Vec<String>,
    /// Prints the smallest scenario with the shortest violation for the table, in Rust, and nothing else.
    #[arg(long, value_name = "NAME")]
    save: Option<String>,
    /// A scenario, or a family with the flags of `check ask`, such as single-leader --replicas 5.
    #[arg(
        required = true,
        trailing_var_arg = true,
        allow_hyphen_values = true,
        value_name = "WHAT"
    )]
    what: Vec<String>,
}

impl Simulate {
    pub(super) fn execute(self, out: &mut dyn Write) -> Result<Status, Failure> {
        let families = families();
        let (worlds, asked) = worlds(&families, &self.what)?;
        let known = || worlds.iter().flat_map(|world| &world.statements).map(|one| one.name);
        if let Some(name) = self.property.iter().find(|name| known().all(|known| known != *name)) {
            return Err(Failure::Usage(unknown("property", name, known())));
        }
        let is_sought = |one: &Statement| {
            self.property.is_empty() || self.property.iter().any(|name| name == one.name)
        };
        interrupt::listen();
        let supervisor = Supervisor::new(u64::MAX);
        let ticket = supervisor.watch(self.time);
        let cores = thread::available_parallelism().map_or(1, |cores| cores.get() as u64);
        let threads = self.threads.map_or(cores, u64::from);
        let places: Vec<_> = worlds.iter().map(Case::place).collect();
        let gait = Gait { steps: self.steps.into(), seed: self.seed, threads };
        let walks = match self.walks {
            Some(count) => walk_each(&places, gait.steps, count, is_sought),
            None => walk(&places, gait, is_sought, &ticket),
        };
        if let Some((place, seed, trace)) = &walks.panicked {
            let heading = format!("a handler panicked in {} steps", trace.steps());
            writeln!(out, "{}  {}, seed {seed}", styled(Tone::Bad, &heading), worlds[*place].name)?;
            writeln!(out, "\n{}", steps_to(trace, "✗ A handler panicked."))?;
            return Ok(Status::Panicked);
        }
        if let Some(name) = &self.save {
            let configuration = asked.ok_or_else(|| {
                Failure::Usage("no flags choose the configuration of this scenario".to_owned())
            })?;
            let saved = Saved::new(name, &configuration);
            writeln!(out, "{}", smallest(&saved, &walks, &worlds, is_sought)?)?;
            return Ok(Status::Differs);
        }
        tell(&walks, &worlds, out)?;
        let Walks { count, steps, kinds, found, .. } = &walks;
        let result = match found.len() {
            0 => "no violation found, which proves nothing".to_owned(),
            violated => format!("{violated} properties violated"),
        };
        let (count, steps) = (thousands(*count as usize), thousands(*steps as usize));
        let (worlds, kinds, took) = (worlds.len(), kinds.len(), seconds(ticket.elapsed()));
        writeln!(
            out,
            "{count} walks in {worlds} worlds, {steps} steps of {kinds} kinds, in {took}: {result}"
        )?;
        Ok(if found.is_empty() { Status::Fine } else { Status::Differs })
    }
}

/// The clusters to walk through, and their configuration if flags can choose it.
pub(super) fn worlds(
    families: &[Family],
    what: &[String],
) -> Result<(Vec<Case>, Option<Configuration>), Failure> {
    let (name, flags) = what.split_first().map_or(("", &[][..]), |(name, rest)| (name, rest));
    let Ok(family) = catalog::family(families, name) else {
        let entry = find(families, name)?;
        let family = catalog::family(families, entry.family)?;
        return Ok((vec![entry.case()], judge::configuration(family, entry)));
    };
    let words = std::iter::once(name).chain(flags.iter().map(String::as_str));
    let flags = (family.flags)(Command::new(family.name))
        .try_get_matches_from(words)
        .map_err(|error| Failure::Usage(error.to_string()))?;
    let configuration = (family.read)(&flags)?;
    let Worlds { explored, walked, .. } = configuration.worlds(None)?;
    let cases = explored.into_iter().chain(walked).map(|workload| workload.case);
    Ok((cases.collect(), Some(configuration)))
}

/// The smallest scenario with the shortest violation, and claims about the properties that are sought.
fn smallest(
    saved: &Saved,
    walks: &Walks,
    worlds: &[Case],
    is_sought: impl Fn(&Statement) -> bool,
) -> Result<String, Failure> {
    let resources = Limits::default().of_a_question();
    let nearest = walks.found.iter().min_by_key(|(_, found)| found.trace.steps());
    let scenario = nearest.and_then(|(name, found)| {
        saved.smallest(&worlds[found.place], (name, &found.trace), &resources, |one| {
            one.kind == Kind::Witness || is_sought(one)
        })
    });
    scenario.ok_or_else(|| {
        Failure::Usage(
            "no violation found, so there is nothing to save: give it more --time".to_owned(),
        )
    })
}

fn tell(walks: &Walks, worlds: &[Case], out: &mut dyn Write) -> Result<(), Failure> {
    let mut found: Vec<_> = walks.found.iter().collect();
    found.sort_by_key(|(name, violation)| (violation.trace.steps(), **name));
    for (at, (name, Violation { place, property, seed, trace })) in found.iter().enumerate() {
        let heading = format!("{name} violated in {} steps", trace.steps());
        let world = &worlds[*place];
        writeln!(out, "{}  {}, seed {seed}", styled(Tone::Bad, &heading), world.name)?;
        if at == 0 {
            let finding = marked(&world.statements[*property], Some(trace));
            writeln!(out, "\n{}", steps_to(trace, &finding))?;
        }
    }
    Ok(())
}
