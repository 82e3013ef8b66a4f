//! `check judge`: checks recorded histories. If a history of Holdfast nodes violates a guarantee,
//! `--save` turns the violation into a scenario.

mod requests;
mod run;
mod search;

use std::io::Write;
use std::path::PathBuf;

use clap::Args;
use holdfast_cluster::consistency::Guarantee;
use holdfast_judge::history::History;
use holdfast_judge::judgement::{Evidence, Judgement, Verdict};

use super::ask::cluster::settings_of;
use super::saved::Saved;
use super::{Limits, calls};
use crate::catalog::{is_own, protocols};
use crate::error::Failure;
use crate::explore::interrupt;
use crate::files::invalid;
use crate::verdict::Status;
use run::RunFiles;
use search::Broken;

/// The arguments of `check judge`.
#[derive(Args, Debug)]
#[group(skip)]
pub struct Judge {
    #[command(flatten)]
    histories: holdfast_judge::command::Judge,
    /// Prints only the Rust source of the smallest scenario that breaks the same guarantee, under
    /// this name. The history has to come from a Holdfast cluster whose nodes wrote traces
    #[arg(long, value_name = "NAME", requires = "cluster", requires = "traces")]
    save: Option<String>,
    /// The cluster file of the nodes that produced the history
    #[arg(long, value_name = "FILE", requires = "save")]
    cluster: Option<PathBuf>,
    /// The folder with the traces of all nodes
    #[arg(long, value_name = "DIR", requires = "save")]
    traces: Option<PathBuf>,
    /// The path of the program `node` [default: the one in the same folder as this program]
    #[arg(long, value_name = "FILE", requires = "save")]
    node: Option<PathBuf>,
}

impl Judge {
    pub(super) fn execute(self, out: &mut dyn Write) -> Result<Status, Failure> {
        if let Some(calls) = calls::Judge::of(self.histories.files()).filter(|_| is_own()) {
            return calls.execute(out);
        }
        match (&self.save, self.cluster, self.traces) {
            (Some(name), Some(cluster), Some(traces)) => {
                let run = RunFiles { cluster, traces, node: self.node };
                save(name, &self.histories, &run, out)
            }
            (_, _, _) => status(self.histories.run(out)?),
        }
    }
}

/// The status for an exit code of `judge`, which has printed its own errors.
fn status(code: u8) -> Result<Status, Failure> {
    match code {
        0 => Ok(Status::Fine),
        1 => Ok(Status::Differs),
        3 => Ok(Status::Truncated),
        _ => Err(Failure::Usage("not every history could be judged".to_owned())),
    }
}

/// Prints the violation in a history as a scenario called `name`.
fn save(
    name: &str,
    histories: &holdfast_judge::command::Judge,
    run: &RunFiles,
    out: &mut dyn Write,
) -> Result<Status, Failure> {
    let [file] = histories.files() else {
        return Err(Failure::Usage("--save takes a single history".to_owned()));
    };
    let wrong = |problem: String| invalid(file, problem);
    let (history, judgement) =
        histories.judged(file).map_err(|unusable| invalid(file, unusable))?;
    let (guarantee, evidence) = broken(&history, &judgement).map_err(wrong)?;
    let clients = |skipped| requests::clients(&history, evidence, skipped).map_err(wrong);
    // A write and a read often are enough.
    let clients = [clients(evidence.operations.len().saturating_sub(2))?, clients(0)?];
    let protocols = protocols();
    let (policies, faults) = (settings_of(&protocols, &run.cluster, &[])?, run.faults()?);
    interrupt::listen();
    let broken = Broken { protocols: &protocols, policies, faults, guarantee, clients };
    let resources = Limits::default().of_a_question();
    let saved = Saved::new(name, &broken.configuration([0; 3])?);
    let found = broken.nearest(histories.time(), &resources)?.and_then(|(case, trace)| {
        saved.smallest(&case.scenario, (guarantee.name(), &trace), &resources, |_| true)
    });
    let scenario = found.ok_or_else(|| {
        Failure::Usage(format!(
            "the model did not break {} with the configuration and faults of this run and the requests {}: \
             give it more --time. If it never does, nodes and model differ",
            guarantee.name(),
            requests::listed(&history, evidence),
        ))
    })?;
    writeln!(out, "{scenario}")?;
    Ok(Status::Differs)
}

/// The violated guarantee with its evidence, or the reason why there is no scenario for the
/// history.
fn broken<'a>(
    history: &History,
    judgement: &'a Judgement,
) -> Result<(Guarantee, &'a Evidence), String> {
    let asked = || judgement.answers.iter().filter(|one| judgement.asked.contains(&one.guarantee));
    let violated = asked().find_map(|answer| match &answer.verdict {
        Verdict::Broken(evidence) => Some((answer.guarantee.name(), &**evidence)),
        Verdict::Kept | Verdict::Undecided(_) => None,
    });
    let Some((name, evidence)) = violated else {
        let names: Vec<_> = asked().map(|answer| answer.guarantee.name()).collect();
        let (names, count) = (names.join(" or "), history.operations.len());
        return Err(format!(
            "{count} operations show no violation of {names}, so there is nothing to save"
        ));
    };
    let judged = Guarantee::called(name).ok_or_else(|| format!("no scenario judges {name}"))?;
    Ok((judged, evidence))
}
