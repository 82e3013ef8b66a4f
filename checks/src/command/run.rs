//! `check run`: explores scenarios and reports the results.

use std::io::Write;
use std::path::PathBuf;
use std::time::{Duration, Instant};
use std::{env, fs, slice};

use clap::Args;
use holdfast_cluster::Tier;
use holdfast_family::generated::GENERATED;
use holdfast_search::may_resume;

use super::prove::tell_proved;
use super::saved;
use super::together::{Joined, Together};
use super::{Limits, Tiers};
use crate::catalog::{Entry, Family, families, family};
use crate::error::Failure;
use crate::explore::{Checkpointing, Storage, interrupt};
use crate::generated::survey;
pub use crate::limits::explore;
use crate::limits::explore_storing;
use crate::meaning::search;
use crate::report::generated::{self, status_of};
use crate::report::{
    Format, Outcome, Surveyed, coverage, json, site, status, summary_with, width, write,
};
use crate::units::duration;
use crate::verdict::{Judged, Status};

/// Options of `check run`.
#[derive(Args, Debug, Default)]
pub struct Run {
    /// A subject, such as "stale read", a database, a part of the name of a family, section, scenario or property, or the
    /// number of a known fact, such as A37. The name of a family includes its generated worlds; `generated` means those
    /// of all families.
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

impl Run {
    /// All quick scenarios, as `check` without a command.
    pub(super) fn everything(all: bool, html: Option<PathBuf>) -> Self {
        Self { all, html, ..Self::default() }
    }

    pub(super) fn execute(self, out: &mut dyn Write) -> Result<Status, Failure> {
        let families = families();
        let selected = match self.filter.as_deref() {
            Some(GENERATED) => Vec::new(),
            filter => search(&families, filter)?,
        };
        let generating = self.generating(&families);
        let (wanted, others): (Vec<_>, Vec<_>) =
            selected.into_iter().partition(|entry| self.tier.include(entry.tier));
        if wanted.is_empty() && generating.is_empty() {
            let said =
                format!("{} scenarios match, none of this tier: add --tier all", others.len());
            return Err(Failure::Usage(said));
        }
        interrupt::listen();
        let begun = Instant::now();
        if let Some(part) = self.together.part(&self.limits)? {
            let joined = Joined::explore(part, &wanted, self.filter.as_deref(), &self.limits)?;
            if joined.reports() {
                self.report(slice::from_ref(&joined.outcome), &[], begun, &families, out)?;
            }
            joined.tell(out)?;
            return Ok(joined.outcome.judgement.status());
        }
        let storage = Storage {
            compressed: self.compressed,
            folder: self.spill.clone(),
            checkpointing: self.checkpointing(&wanted)?,
            ..Storage::PLAIN
        };
        let outcomes = explore_storing(wanted, &self.limits, self.fail_fast, storage);
        let mut surveys = Vec::new();
        for tier in
            [Tier::Quick, Tier::Thorough].into_iter().filter(|tier| self.tier.include(*tier))
        {
            let status = status(&outcomes).max(status_of(&surveys));
            let is_over = interrupt::is_raised() || self.fail_fast && status >= Status::Differs;
            if !is_over {
                surveys.extend(survey(&generating, tier, &self.limits, self.fail_fast));
            }
        }
        self.report(&outcomes, &surveys, begun, &families, out)?;
        let is_cut_short = interrupt::is_raised() && !generating.is_empty();
        let least = if is_cut_short { Status::Truncated } else { Status::Fine };
        Ok(status(&outcomes).max(status_of(&surveys)).max(least))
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
        scenarios: &[Outcome<'_>],
        surveys: &[Surveyed],
        begun: Instant,
        families: &[Family],
        out: &mut dyn Write,
    ) -> Result<(), Failure> {
        let usual = if scenarios.len() == 1 && surveys.is_empty() {
            Format::Table
        } else {
            Format::Summary
        };
        let format = if self.all { Format::Table } else { self.format.unwrap_or(usual) };
        let failed = surveys.iter().flat_map(|survey| &survey.failed);
        let outcomes: &[_] = &scenarios.iter().chain(failed).cloned().collect::<Vec<_>>();
        match format {
            Format::Summary => {
                let resources = self.limits.of_a_question();
                let row = |(entry, judged): (&Entry, &Judged)| {
                    saved::of_world(families, entry, judged, &resources)
                };
                summary_with(scenarios, surveys, &row, begun.elapsed(), width(), out)?;
                let is_fine = status(outcomes).max(status_of(surveys)) == Status::Fine;
                // Theorems are about the handlers only while the checks that connect the two pass.
                if self.filter.is_none() && is_fine && !interrupt::is_raised() {
                    tell_proved(families, out)?;
                }
            }
            Format::Json => json::write(outcomes, surveys, out)?,
            Format::Table => {
                write(outcomes, format, out)?;
                generated::write(surveys, width(), out)?;
            }
            Format::Junit | Format::Markdown => write(outcomes, format, out)?,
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
