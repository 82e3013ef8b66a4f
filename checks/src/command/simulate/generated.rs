//! `check simulate generated`: takes the random runs of `check` with other seeds, or for longer.

use std::collections::BTreeSet;
use std::io::Write;
use std::time::Duration;

use holdfast_scenarios::catalog::runs::RandomRuns;
use holdfast_scenarios::generated::random::Options;

use super::Simulate;
use crate::catalog::{AnyProtocol, find_protocol, is_own};
use crate::change::{Locator, Sources};
use crate::command::{Limits, saved};
use crate::error::Failure;
use crate::explore::cores;
use crate::explore::{Supervisor, interrupt};
use crate::explorer::open;
use crate::outcome::differences::differences;
use crate::outcome::locate::Locate;
use crate::report::html::trace::Exhibit;
use crate::report::random::undecided;
use crate::report::{Remarks, in_full, width};
use crate::run::stages::random::{RandomResult, Runs};
use crate::verdict::Status;
use holdfast_text::unknown;
use holdfast_text::{seconds, thousands};

/// The number of runs for each thread, after which it is the next protocol's turn.
const BATCH: usize = 8;

/// The number of failed seeds that are listed for each property.
const LISTED: usize = 8;

/// The protocols with these `names`, or all, as far as they have random runs.
pub(super) fn chosen<'a>(
    protocols: &'a [AnyProtocol],
    names: &[String],
) -> Result<Vec<(&'a AnyProtocol, RandomRuns)>, Failure> {
    let named =
        names.iter().map(|name| find_protocol(protocols, name)).collect::<Result<Vec<_>, _>>()?;
    let mut chosen = if named.is_empty() { protocols.iter().collect() } else { named };
    chosen.retain(|it| is_own() || it.generated().is_some());
    let chosen: Vec<_> =
        chosen.into_iter().filter_map(|it| Some((it, RandomRuns::of(it)?))).collect();
    if chosen.is_empty() {
        let said = match is_own() {
            true => {
                "random runs need a scenario that claims that a guarantee or an invariant holds"
            }
            false => "scenarios are generated only for the protocols that nodes run",
        };
        return Err(Failure::Usage(said.to_owned()));
    }
    Ok(chosen)
}

impl Simulate {
    pub(super) fn take_runs(
        &self,
        protocols: &[AnyProtocol],
        chosen: &[(&AnyProtocol, RandomRuns)],
        out: &mut dyn Write,
    ) -> Result<Status, Failure> {
        let tried = self.tried(chosen)?;
        let status = tried.iter().map(RandomResult::status).max().unwrap_or(Status::Fine);
        let differences = differences(tried.iter().flat_map(|it| &it.failed));
        let violation = differences.iter().find_map(|it| Some((it.entry, it.judged?)));
        if let Some(name) = self.save.as_ref().filter(|_| status != Status::Panicked) {
            let resources = Limits::default().of_a_question();
            let scenario = violation.and_then(|it| saved::named(name, protocols, it, &resources));
            let none =
                || Failure::Usage("no violation found, so there is nothing to save".to_owned());
            writeln!(out, "{}", scenario.ok_or_else(none)?)?;
            return Ok(status);
        }
        if let Some(gravest) = differences.first() {
            let sources = Sources::nearest().ok();
            let locator = sources.as_ref().map(|sources| Locator::new(sources, protocols));
            let locator: &dyn Locate = locator.as_ref().map_or(&(), |it| it);
            writeln!(out, "✗ {}.", gravest.gravity.heading())?;
            in_full(gravest, 0, &Remarks { locator, row: &|_| None }, width(), out)?;
        }
        summarise(&tried, out)?;
        match violation.filter(|_| self.explore) {
            Some((entry, judged)) => Err(open(Exhibit::of(entry, vec![judged.clone()]), out)),
            None => Ok(status),
        }
    }

    fn tried(&self, chosen: &[(&AnyProtocol, RandomRuns)]) -> Result<Vec<RandomResult>, Failure> {
        let properties: Vec<_> = self.property.iter().map(String::as_str).collect();
        let generated = || chosen.iter().filter_map(|(it, _)| it.generated());
        let is_checked = |name: &str| chosen.iter().any(|(_, runs)| runs.checks(name));
        if let Some(name) = properties.iter().find(|name| !is_checked(name)) {
            if chosen.iter().flat_map(|(it, _)| &it.properties).any(|it| it.name == *name) {
                return Err(Failure::Usage(format!(
                    "random runs do not check {name}. Name a scenario that has this property"
                )));
            }
            let known = generated().flat_map(|it| it.walked()).flat_map(|it| it.claims);
            return Err(Failure::Usage(unknown("property", name, known.map(|(it, _)| it.name))));
        }
        let options = Options {
            steps: self.steps.map_or(Options::USUAL.steps, usize::from),
            properties: &properties,
        };
        let threads = self.threads.map_or_else(cores, usize::from);
        let mut all: Vec<_> = chosen
            .iter()
            .map(|(protocol, runs)| Runs::of((protocol, runs), options, threads))
            .collect();
        interrupt::listen();
        // Each run leaks its scripts, which take a few kilobytes.
        let supervisor = Supervisor::new(Limits::default().of_a_question().memory);
        let handle = supervisor.watch(if self.walks.is_some() { Duration::MAX } else { self.time });
        let mut seeds =
            (0..self.walks.unwrap_or(u64::MAX)).map(|it| self.seed.wrapping_add(it)).peekable();
        while seeds.peek().is_some()
            && !handle.is_stopped()
            && !interrupt::is_raised()
            && !all.iter().any(Runs::is_over)
        {
            let batch: Vec<_> =
                seeds.by_ref().take(if is_own() { threads } else { BATCH * threads }).collect();
            all.iter_mut().for_each(|runs| runs.take(&batch));
        }
        Ok(all.into_iter().map(Runs::finish).collect())
    }
}

fn summarise(tried: &[RandomResult], out: &mut dyn Write) -> Result<(), Failure> {
    for RandomResult { protocol, failed_seeds, .. } in tried {
        for (property, seeds) in failed_seeds {
            let listed: Vec<_> = seeds.iter().take(LISTED).map(u64::to_string).collect();
            let more = if seeds.len() > LISTED {
                format!(" and {} more", seeds.len() - LISTED)
            } else {
                String::new()
            };
            writeln!(out, "{property} violated  {protocol}:seed={}{more}", listed.join(", "))?;
        }
    }
    let sum = |of: fn(&RandomResult) -> usize| tried.iter().map(of).sum::<usize>();
    let result = match sum(RandomResult::failures) {
        0 => "no violation found, which proves nothing".to_owned(),
        failures => format!("{} failed", thousands(failures)),
    };
    let (runs, steps) = (thousands(sum(|it| it.runs)), thousands(sum(|it| it.steps)));
    let kinds = tried.iter().flat_map(|it| &it.kinds).collect::<BTreeSet<_>>().len();
    let took = seconds(tried.iter().map(|it| it.time).sum());
    Ok(writeln!(
        out,
        "{runs} walks in {runs} scenarios, {steps} steps of {kinds} kinds, in {took}: {result}{}",
        undecided(tried)
    )?)
}
