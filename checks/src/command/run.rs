//! `check run`: explores scenarios and reports the results.

use std::io::Write;
use std::path::PathBuf;
use std::time::{Duration, Instant};
use std::{env, fs, slice};

use clap::{Args, ValueEnum};
use holdfast_cluster::Tier;
use holdfast_family::alone::ALONE;
use holdfast_family::generated::GENERATED;
use holdfast_search::may_resume;
use serde_json::Value;

use super::prove::tell_proved;
use super::saved;
use super::together::{Joined, Together};
use super::{Limits, Tiers};
use crate::alone;
use crate::catalog::{Entry, Family, entries, families, family, find, is_own};
use crate::change::{Counts, Order, Sources, accept, compared, results_of};
use crate::error::Failure;
use crate::explore::{Checkpointing, Storage, interrupt};
use crate::filter::search;
use crate::generated::survey;
use crate::partition::Partition;
use crate::report::alone::{self as alone_report, Isolated};
use crate::report::differences::{Difference, Gravity};
use crate::report::generated::{self, status_of};
use crate::report::{
    Format, Outcome, Remarks, Surveyed, coverage, headline, json, site, status, summary_with,
    width, write,
};
pub use crate::scenarios::explore;
use crate::units::duration;
use crate::verdict::{Judged, Status};

/// Up to so many scenarios, nothing is printed before all are explored.
const FEW: usize = 20;

/// Options of `check run`.
#[derive(Args, Debug, Default)]
pub struct Run {
    /// A subject, such as "stale read", a database, or a part of the name of a family, section, scenario or property. The
    /// name of a family includes its replicas alone and its generated worlds. `generated` means the worlds of all families,
    /// `FAMILY:alone` the replicas alone of one, and `:alone` those of all.
    filter: Option<String>,
    /// The scenarios, by how long they take.
    #[arg(long, value_enum, default_value_t)]
    tier: Tiers,
    /// The output format [default: the table for one scenario, a summary for several].
    #[arg(long, value_enum)]
    format: Option<Format>,
    /// Prints every property of every scenario: the same as --format table.
    #[arg(long, conflicts_with = "format")]
    all: bool,
    /// Also writes a report for a browser to this folder: all scenarios, with search, and their traces.
    #[arg(long, value_name = "DIR")]
    html: Option<PathBuf>,
    /// Writes the new lengths of counterexamples to the rows of the tables, and records what generated worlds cover. With names, explores these scenarios only, and
    /// writes all that was found in them.
    #[arg(long, value_name = "SCENARIO", num_args = 0.., conflicts_with = "hosts")]
    accept: Option<Vec<String>>,
    /// Compares verdicts, states and the costs of a write and a read with those of a commit, which is built for that. With
    /// --format markdown, that is a comment for a pull request.
    #[arg(long, value_name = "COMMIT", conflicts_with = "hosts")]
    since: Option<String>,
    /// Explores the Mth of N disjoint parts of the scenarios and worlds, chosen by a hash of their names. N machines with one
    /// part each explore all.
    #[arg(long, value_name = "M/N", conflicts_with_all = ["hosts", "since", "accept"])]
    partition: Option<Partition>,
    /// Stops at the first scenario that differs from its claim.
    #[arg(long)]
    fail_fast: bool,
    /// Adds how often each message, timer and fault was exercised. JSON always has it, for each scenario.
    #[arg(long)]
    coverage: bool,
    /// Keeps states in less memory, which takes more time. The results are the same.
    #[arg(long)]
    compressed: bool,
    /// The folder for states that exceed the memory. Its files have no names and vanish with the process [default:
    /// /var/tmp, or else the folder for temporary files].
    #[arg(long, value_name = "DIR")]
    spill: Option<PathBuf>,
    /// Saves the search to this folder from time to time, and when it is stopped, to be resumed later. For one
    /// scenario only.
    #[arg(long, value_name = "DIR", conflicts_with = "resume")]
    checkpoint: Option<PathBuf>,
    /// Resumes the search that `--checkpoint` saved, and keeps saving there.
    #[arg(long, value_name = "DIR")]
    resume: Option<PathBuf>,
    /// The time between two saves [default: 1m].
    #[arg(long, value_name = "TIME", value_parser = duration)]
    checkpoint_every: Option<Duration>,
    #[command(flatten)]
    limits: Limits,
    #[command(flatten)]
    together: Together,
}

/// What a run has found, and what it is told with.
struct Results<'a> {
    scenarios: &'a [Outcome<'a>],
    isolated: &'a [Isolated],
    surveys: &'a [Surveyed],
    begun: Instant,
    sources: Option<&'a Sources>,
    explosions: Vec<String>,
    /// The results of the commit that `--since` names.
    earlier: Option<Value>,
}

impl Run {
    /// All quick scenarios, as `check` without a command.
    pub(super) fn everything(all: bool, html: Option<PathBuf>) -> Self {
        Self { all, html, ..Self::default() }
    }

    pub(super) fn execute(self, out: &mut dyn Write) -> Result<Status, Failure> {
        let families = families();
        let (wanted, generating) = self.wanted(&families)?;
        let sources = match Sources::nearest() {
            Err(failure) if self.accept.is_some() || self.since.is_some() => return Err(failure),
            sources => sources.ok(),
        };
        let sources = sources.as_ref();
        let earlier = sources.map(|sources| self.earlier(sources)).transpose()?.flatten();
        interrupt::listen();
        let begun = Instant::now();
        let mut results = Results {
            scenarios: &[],
            isolated: &[],
            surveys: &[],
            begun,
            sources,
            explosions: Vec::new(),
            earlier,
        };
        if let Some(part) = self.together.part(&self.limits)? {
            let joined = Joined::explore(part, &wanted, self.filter.as_deref(), &self.limits)?;
            if joined.reports() {
                self.report(
                    Results { scenarios: slice::from_ref(&joined.outcome), ..results },
                    &families,
                    out,
                )?;
            }
            joined.tell(out)?;
            return Ok(joined.outcome.judgement.status());
        }
        let mut counts = sources.map(Counts::read).unwrap_or_default();
        let isolating = self.isolating(&families);
        let is_wanted = |family: &&Family| {
            wanted.iter().any(|it| it.family == family.name)
                || generating.iter().chain(&isolating).any(|it| it.name == family.name)
        };
        let involved: Vec<_> = families.iter().filter(is_wanted).collect();
        let order = Order::new(sources, &mut counts, &involved, wanted.len());
        let isolated = self.explore_alone(&order, isolating);
        let (mut outcomes, mut surveys) = match alone_report::status_of(&isolated) {
            Status::Differs | Status::Panicked if self.fail_fast => Default::default(),
            _ => self.explore(order, &wanted, generating.clone())?,
        };
        results.explosions = counts.explosions(&outcomes);
        // After Ctrl-C a plan is incomplete.
        let planned = if interrupt::is_raised() { &mut [][..] } else { &mut surveys };
        planned.iter_mut().for_each(|survey| survey.losses = counts.losses(survey));
        let written = match (&self.accept, sources) {
            (Some(named), Some(sources)) => {
                accept_all(sources, &families, named, (&mut outcomes, planned), counts)?
            }
            _ => Vec::new(),
        };
        self.report(
            Results { scenarios: &outcomes, isolated: &isolated, surveys: &surveys, ..results },
            &families,
            out,
        )?;
        self.tell_written(&written, out)?;
        let is_cut_short = interrupt::is_raised() && !generating.is_empty();
        let least = if is_cut_short { Status::Truncated } else { Status::Fine };
        Ok(status(&outcomes)
            .max(alone_report::status_of(&isolated))
            .max(status_of(&surveys))
            .max(least))
    }

    /// Says what `--accept` has written, where that does not spoil the format.
    fn tell_written(&self, written: &[String], out: &mut dyn Write) -> Result<(), Failure> {
        match self.format {
            _ if written.is_empty() => {}
            None | Some(Format::Summary | Format::Table) => {
                writeln!(out, "\n{}", written.join("\n"))?
            }
            Some(Format::Json | Format::Junit | Format::Markdown) => {
                anstream::eprintln!("{}", written.join("\n"))
            }
        }
        Ok(())
    }

    /// The scenarios to explore, and the families whose generated worlds are.
    fn wanted<'a>(
        &self,
        families: &'a [Family],
    ) -> Result<(Vec<&'a Entry>, Vec<&'a Family>), Failure> {
        if let Some(named @ [_, ..]) = self.accept.as_deref() {
            let mut named: Vec<_> =
                named.iter().map(|name| find(families, name)).collect::<Result<_, _>>()?;
            named.sort_by_key(|entry| (entry.family, entry.section, entry.name));
            named.dedup_by_key(|entry| entry.name);
            return Ok((named, Vec::new()));
        }
        let selected = match self.filter.as_deref() {
            Some(GENERATED) => Vec::new(),
            Some(filter) if filter.ends_with(ALONE) => return self.only_alone(families, filter),
            filter => search(families, filter)?,
        };
        let generating = self.generating(families);
        let (mut wanted, others): (Vec<_>, Vec<_>) =
            selected.into_iter().partition(|entry| self.tier.include(entry.tier));
        if wanted.is_empty() && generating.is_empty() {
            let said =
                format!("{} scenarios match, none of this tier: add --tier all", others.len());
            return Err(Failure::Usage(said));
        }
        wanted.retain(|entry| self.partition.is_none_or(|partition| partition.has(entry.name)));
        Ok((wanted, generating))
    }

    /// Nothing else is wanted where `filter` names replicas alone.
    fn only_alone<T: Default>(&self, families: &[Family], filter: &str) -> Result<T, Failure> {
        if let Some(name) = filter.strip_suffix(ALONE).filter(|name| !name.is_empty()) {
            family(families, name)?;
        }
        let worlds = self.isolating(families).into_iter().flat_map(Family::alone);
        if worlds.map(|world| world.tier).any(|tier| self.tier.include(tier)) {
            return Ok(T::default());
        }
        Err(Failure::Usage(format!("no replica is explored alone in this tier of \"{filter}\"")))
    }

    /// The families whose replicas are explored alone: all, or the one that the filter names.
    fn isolating<'a>(&self, families: &'a [Family]) -> Vec<&'a Family> {
        match self.filter.as_deref().map(|it| it.strip_suffix(ALONE).unwrap_or(it)) {
            _ if matches!(self.accept.as_deref(), Some([_, ..])) => Vec::new(),
            None | Some("") => families.iter().collect(),
            Some(name) => Vec::from_iter(family(families, name).ok()),
        }
    }

    /// Explores the replicas of `families` alone, edited ones first. A finding goes to standard error at once.
    fn explore_alone(&self, order: &Order<'_>, families: Vec<&Family>) -> Vec<Isolated> {
        let mut ordered: Vec<_> = families.into_iter().enumerate().collect();
        ordered.sort_by_key(|(_, family)| !order.is_edited(family.name));
        let mut all: Vec<(usize, Isolated)> = Vec::new();
        for (at, family) in ordered {
            let explored = alone::explore(family, self.tier, self.partition, &self.limits);
            let Some(mut isolated) = explored else { continue };
            if let Some(failed) = &isolated.failed {
                let differences = Difference::all(failed.entry, &failed.judgement);
                let first = differences.iter().find(|it| it.gravity <= Gravity::Rule);
                if let (Some(first), None | Some(Format::Summary)) = (first, self.format) {
                    anstream::eprintln!("{}", first.news());
                }
                isolated.whole = alone::in_a_whole_cluster(family, failed, &self.limits);
            }
            let is_over = self.fail_fast && isolated.status() >= Status::Differs;
            all.push((at, isolated));
            if is_over || interrupt::is_raised() {
                break;
            }
        }
        all.sort_by_key(|(at, _)| *at);
        all.into_iter().map(|(_, isolated)| isolated).collect()
    }

    /// The results of the same scenarios at the commit of `--since`.
    fn earlier(&self, sources: &Sources) -> Result<Option<Value>, Failure> {
        let Some(commit) = &self.since else { return Ok(None) };
        if matches!(self.format, Some(Format::Json | Format::Junit))
            || self.accept.as_ref().is_some_and(|it| !it.is_empty())
        {
            let said =
                "--since compares all that a filter names, as text or with --format markdown";
            return Err(Failure::Usage(said.to_owned()));
        }
        let tier = self.tier.to_possible_value().map(|tier| format!("--tier={}", tier.get_name()));
        let arguments: Vec<_> = tier.into_iter().chain(self.filter.clone()).collect();
        results_of(sources, commit, &arguments).map(Some)
    }

    /// Explores the scenarios, then the generated worlds, and at last what has exploded.
    fn explore<'a>(
        &self,
        mut order: Order<'_>,
        wanted: &[&'a Entry],
        mut generating: Vec<&Family>,
    ) -> Result<(Vec<Outcome<'a>>, Vec<Surveyed>), Failure> {
        let storage = Storage {
            compressed: self.compressed,
            folder: self.spill.clone(),
            checkpointing: self.checkpointing(wanted)?,
            ..Storage::PLAIN
        };
        let how = || (&self.limits, self.fail_fast, storage.clone());
        let is_told = wanted.len() > FEW && self.format.is_none_or(|it| it == Format::Summary);
        let mut outcomes = order.explore(wanted, how(), is_told);
        generating.sort_by_key(|family| !order.is_edited(family.name));
        let mut surveys = Vec::new();
        let is_over = |outcomes: &[_], surveys: &[_]| {
            interrupt::is_raised()
                || self.fail_fast && status(outcomes).max(status_of(surveys)) >= Status::Differs
        };
        for tier in [Tier::Quick, Tier::Thorough] {
            if self.tier.include(tier) && !is_over(&outcomes, &surveys) {
                surveys.extend(survey(
                    &generating,
                    tier,
                    self.partition,
                    &self.limits,
                    self.fail_fast,
                ));
            }
        }
        if !is_over(&outcomes, &surveys) {
            order.catch_up(&mut outcomes, how());
        }
        order.remember(&outcomes);
        Ok((outcomes, surveys))
    }

    /// The families whose generated worlds are explored: all, or the one that the filter names.
    fn generating<'a>(&self, families: &'a [Family]) -> Vec<&'a Family> {
        let mut named = match self.filter.as_deref() {
            None | Some(GENERATED) => families.iter().collect(),
            Some(name) => Vec::from_iter(family(families, name).ok()),
        };
        named.retain(|family| family.generated().is_some());
        named
    }

    fn report(
        &self,
        results: Results<'_>,
        families: &[Family],
        out: &mut dyn Write,
    ) -> Result<(), Failure> {
        let Results { scenarios, isolated, surveys, begun, sources, explosions, earlier } = results;
        let usual = if scenarios.len() == 1 && surveys.is_empty() && isolated.is_empty() {
            Format::Table
        } else {
            Format::Summary
        };
        let format = if self.all { Format::Table } else { self.format.unwrap_or(usual) };
        let failed = isolated.iter().flat_map(|it| &it.failed);
        let failed = failed.chain(surveys.iter().flat_map(|survey| &survey.failed));
        let outcomes: &[_] = &scenarios.iter().chain(failed).cloned().collect::<Vec<_>>();
        let comparison = self.since.as_ref().zip(earlier).map(|(commit, earlier)| {
            compared(commit, &earlier, &json::report(scenarios, &[]), format == Format::Markdown)
        });
        match format {
            Format::Markdown if comparison.is_some() => {
                let otherwise = match status(outcomes).max(status_of(surveys)) {
                    Status::Fine => "Every scenario is as claimed.",
                    Status::Truncated => "Not decided: a search has ended early.",
                    Status::Differs | Status::Panicked => {
                        "Generated worlds cover less than they should."
                    }
                };
                writeln!(out, "**{}**", headline(outcomes).as_deref().unwrap_or(otherwise))?;
            }
            Format::Summary => {
                let resources = self.limits.of_a_question();
                let row = |(entry, judged): (&Entry, &Judged)| {
                    saved::of_world(families, entry, judged, &resources)
                };
                let remarks = Remarks {
                    place: &|entry| sources?.place(entry),
                    row: &row,
                    explosions,
                    partition: self.partition,
                    isolated,
                };
                summary_with(scenarios, surveys, &remarks, begun.elapsed(), width(), out)?;
                let is_fine = status(outcomes).max(status_of(surveys)) == Status::Fine;
                // Theorems are about the handlers only while the checks that connect the two pass.
                if self.filter.is_none()
                    && self.accept.is_none()
                    && self.partition.is_none()
                    && is_fine
                    && !interrupt::is_raised()
                {
                    tell_proved(families, out)?;
                }
            }
            Format::Json => json::write(outcomes, (isolated, surveys), out)?,
            Format::Table => {
                write(outcomes, format, out)?;
                alone_report::write_whole_runs(isolated, width(), out)?;
                alone_report::write(isolated, width(), out)?;
                generated::write_losses(surveys, width(), out)?;
                generated::write(surveys, self.partition, width(), out)?;
            }
            Format::Junit | Format::Markdown => write(outcomes, format, out)?,
        }
        if let Some(comparison) = comparison {
            write!(out, "\n{comparison}")?;
        }
        if self.coverage && matches!(format, Format::Table | Format::Summary) {
            coverage(outcomes, out)?;
        }
        if let Some(folder) = &self.html {
            site(outcomes, folder)?;
            anstream::eprintln!("{}: written", folder.join("index.html").display());
        }
        Ok(())
    }

    /// The plan for checkpoints, if they were asked for.
    fn checkpointing(&self, wanted: &[&Entry]) -> Result<Option<Checkpointing>, Failure> {
        let folder = match (&self.checkpoint, &self.resume, self.checkpoint_every) {
            (Some(folder), _, _) | (None, Some(folder), _) => folder,
            (None, None, None) => return Ok(None),
            (None, None, Some(_)) => {
                let said = "--checkpoint-every says how often: --checkpoint DIR says where";
                return Err(Failure::Usage(said.to_owned()));
            }
        };
        let [entry] = wanted else {
            let said = format!("{} scenarios match: a checkpoint is of one", wanted.len());
            return Err(Failure::Usage(said));
        };
        let plan = Checkpointing {
            folder: folder.clone(),
            every: self.checkpoint_every.unwrap_or(Duration::from_mins(1)),
            resume: self.resume.is_some(),
            of: identity(entry)?,
        };
        if plan.resume {
            may_resume(&plan).map_err(|cause| Failure::Usage(cause.to_string()))?;
        } else if fs::exists(folder.join("head")).map_err(Failure::while_doing("checkpoint"))? {
            let said =
                format!("{} has a checkpoint: --resume it, or name another", folder.display());
            return Err(Failure::Usage(said));
        }
        Ok(Some(plan))
    }
}

/// Writes what was found to the tables and the record of counts. Returns what was written, as lines.
fn accept_all(
    sources: &Sources,
    families: &[Family],
    named: &[String],
    (outcomes, surveys): (&mut [Outcome<'_>], &mut [Surveyed]),
    counts: Counts,
) -> Result<Vec<String>, Failure> {
    let mut written = accept(sources, outcomes, named)?;
    // This project can be built without some of its protocols.
    let is_whole = is_own() || cfg!(feature = "documents");
    let all: Vec<_> = entries(families).collect();
    written.extend(counts.record(sources, outcomes, surveys, is_whole.then_some(&all))?);
    if written.is_empty() {
        written.push(
            "Nothing was written. Only lengths and coverage are accepted without a name."
                .to_owned(),
        );
    }
    Ok(written)
}

/// An identifier of the scenario's definition, the build and the version.
fn identity(entry: &Entry) -> Result<String, Failure> {
    let build = env::current_exe().and_then(fs::read);
    let build =
        build.map_err(Failure::while_doing("reading the program, to tell it from others"))?;
    Ok(format!(
        "{} ({:08x}) by {} (build {:08x})",
        entry.name,
        crc32fast::hash(entry.put_as.as_bytes()),
        env!("CARGO_PKG_VERSION"),
        crc32fast::hash(&build)
    ))
}
