//! `check run SCENARIO --hosts FILE --process N`: distributes one search over several processes.

use std::io::Write;
use std::path::PathBuf;
use std::sync::Arc;
use std::thread;
use std::time::Duration;

use clap::Args;

use super::Limits;
use crate::catalog::AnyScenario;
use crate::error::Failure;
use crate::explore::Supervisor;
use crate::report::{Outcome, Progress};
use crate::scale_out::{Hosts, Part, Share, Team};
use holdfast_text::{duration, thousands};

const REFRESH: Duration = Duration::from_millis(100);
/// How long to wait for the other processes by default.
const PATIENCE: Duration = Duration::from_secs(30);

/// Options of a search by several processes.
#[derive(Args, Debug, Default)]
pub(crate) struct Together {
    /// Distributes the search of one scenario over several processes of this program, on one or
    /// more machines. All processes get the same FILE, which has one line host:port for each
    /// process. Give each process its own --process, and all of them the same --threads [default:
    /// 1]. Use this only on a trusted network.
    #[arg(
        long,
        value_name = "FILE",
        requires = "process",
        conflicts_with_all = ["compressed", "spill", "checkpoint", "resume"]
    )]
    hosts: Option<PathBuf>,
    /// The number of this process, which is its line in FILE counted from 0. Process 0 prints the
    /// report.
    #[arg(long, value_name = "N", requires = "hosts")]
    process: Option<usize>,
    /// How long to wait for the other processes [default: 30s].
    #[arg(long, value_name = "TIME", value_parser = duration, requires = "hosts")]
    patience: Option<Duration>,
}

/// The result of a process that takes part.
pub(super) struct Joined<'a> {
    pub(super) outcome: Outcome<'a>,
    part: Part,
    share: Share,
}

impl Together {
    /// The part of this process, if several were asked for.
    ///
    /// # Errors
    /// If the file of hosts is invalid, or has no line for this process.
    pub(super) fn part(&self, limits: &Limits) -> Result<Option<Part>, Failure> {
        let (Some(file), Some(process)) = (&self.hosts, self.process) else { return Ok(None) };
        let hosts = Hosts::read(file)?;
        if process >= hosts.count() {
            let (file, last) = (file.display(), hosts.count() - 1);
            let said = format!("there is no process {process}: {file} has those from 0 to {last}");
            return Err(Failure::Usage(said));
        }
        let threads = limits.threads.unwrap_or(1);
        Ok(Some(Part { hosts, process, threads, within: self.patience.unwrap_or(PATIENCE) }))
    }
}

impl<'a> Joined<'a> {
    /// Explores one of `entries`: the only one, or the one called `name`.
    ///
    /// # Errors
    /// If it is unclear which, or if the processes do not match.
    pub(super) fn explore(
        part: Part,
        entries: &[&'a AnyScenario],
        name: Option<&str>,
        limits: &Limits,
    ) -> Result<Self, Failure> {
        let is_meant = |entry: &&&AnyScenario| entries.len() == 1 || Some(entry.name) == name;
        let entry = *entries.iter().find(is_meant).ok_or_else(|| {
            let count = entries.len();
            Failure::Usage(format!("--hosts is for one scenario, not for {count}: name it"))
        })?;
        let resources = limits.resources([entry.tier].into_iter(), false);
        let supervisor = Supervisor::new(resources.memory);
        let handle = supervisor.watch(limits.time(entry.tier));
        let properties = entry.claims.iter().map(|(what, _)| what.name);
        let put_as = format!("{} {:?}", entry.put_as(), properties.collect::<Vec<_>>());
        let team = Team::Processes { part: &part, scenario: entry.name, put_as: &put_as };
        let mut progress = Progress::new(1);
        progress.start(0, entry.name, Arc::clone(&handle));
        let (exploration, share) = thread::scope(|scope| {
            let explored = scope.spawn(|| entry.cluster.explore_together(&team, &handle));
            while !explored.is_finished() {
                progress.refresh();
                thread::sleep(REFRESH);
            }
            explored.join().unwrap_or_else(|payload| std::panic::resume_unwind(payload))
        })?;
        let judgement = entry.judgement(exploration);
        Ok(Self { outcome: Outcome { entry, judgement }, part, share })
    }

    /// Whether this process prints the report.
    pub(super) const fn reports(&self) -> bool {
        self.part.process == 0
    }

    /// Whether the search ended early because another process was lost.
    pub(super) const fn has_lost_a_process(&self) -> bool {
        self.share.loss.is_some()
    }

    /// Prints what this process did, unless it prints the whole report.
    ///
    /// # Errors
    /// If `out` cannot be written.
    pub(super) fn tell(&self, out: &mut dyn Write) -> Result<(), Failure> {
        let Self { outcome, part, share } = self;
        if let Some(loss) = &share.loss {
            out.flush()?;
            anstream::eprintln!("{}: {loss}", crate::catalog::program());
        }
        if self.reports() {
            return Ok(());
        }
        let all = &outcome.judgement.exploration;
        let ended = outcome.judgement.truncated();
        let ended = ended.map(|cause| format!("; truncated: {cause}")).unwrap_or_default();
        writeln!(
            out,
            "process {} of {}: {} of {} states of {}, {} lessons learned, {} bytes sent{ended}",
            part.process,
            part.hosts.count(),
            thousands(share.states),
            thousands(all.states),
            outcome.entry.name,
            thousands(share.entries),
            thousands(usize::try_from(share.sent).unwrap_or(usize::MAX)),
        )?;
        Ok(())
    }
}
