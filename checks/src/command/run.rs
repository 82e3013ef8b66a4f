//! `check run`: explores scenarios and reports the results.

use std::io::Write;
use std::path::PathBuf;
use std::time::{Duration, Instant};
use std::{env, fs, slice};

use clap::Args;
use holdfast_search::may_resume;

use super::prove::tell_proved;
use super::together::{Joined, Together};
use super::{Limits, Tiers};
use crate::catalog::{Entry, Family, families};

use crate::error::Failure;
use crate::explore::{Checkpointing, Storage, interrupt};
pub use crate::limits::explore;
use crate::limits::explore_storing;
use crate::meaning::search;
use crate::report::{Format, Outcome, coverage, site, status, summary, width, write};
use crate::units::duration;
use crate::verdict::Status;

/// Options of `check run`.
#[derive(Args, Debug, Default)]
pub struct Run {
    /// A subject, such as "stale read", a database, a part of the name of a family, section, scenario or property, or the
    /// number of a known fact, such as A37.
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
        let selected = search(&families, self.filter.as_deref())?;
        let (wanted, others): (Vec<_>, Vec<_>) =
            selected.into_iter().partition(|entry| self.tier.include(entry.tier));
        if wanted.is_empty() {
            let said =
                format!("{} scenarios match, none of this tier: add --tier all", others.len());
            return Err(Failure::Usage(said));
        }
        interrupt::listen();
        let begun = Instant::now();
        if let Some(part) = self.together.part(&self.limits)? {
            let joined = Joined::explore(part, &wanted, self.filter.as_deref(), &self.limits)?;
            if joined.reports() {
                self.report(slice::from_ref(&joined.outcome), begun, &families, out)?;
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
        self.report(&outcomes, begun, &families, out)?;
        Ok(status(&outcomes))
    }

    fn report(
        &self,
        outcomes: &[Outcome<'_>],
        begun: Instant,
        families: &[Family],
        out: &mut dyn Write,
    ) -> Result<(), Failure> {
        let usual = if outcomes.len() == 1 { Format::Table } else { Format::Summary };
        let format = if self.all { Format::Table } else { self.format.unwrap_or(usual) };
        if format == Format::Summary {
            summary(outcomes, begun.elapsed(), width(), out)?;
            if self.filter.is_none() {
                tell_proved(families, out)?;
            }
        } else {
            write(outcomes, format, out)?;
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
