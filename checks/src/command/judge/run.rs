//! Reconstructs the configuration and the faults of a real run, from its cluster file and the
//! traces of its nodes.

use std::path::PathBuf;

use serde::Deserialize;

use crate::command::ask::cluster::Settings;
use crate::command::program;
use crate::error::Failure;
use crate::files::failed;

/// The files of a run.
pub(super) struct RunFiles {
    pub(super) cluster: PathBuf,
    pub(super) traces: PathBuf,
    pub(super) node: Option<PathBuf>,
}

/// The faults in joined traces, as `node replay --json` prints them.
#[derive(Deserialize)]
pub(super) struct Faults {
    restarts: u64,
    suspicions: u64,
}

impl Faults {
    /// Converts the faults into limits, capped at the given numbers. Nodes always repeat messages,
    /// and requests of clients that wait for an answer.
    pub(super) fn limits(&self, [crashes, suspicions, others]: [u64; 3]) -> Settings {
        let faults = [
            ("crashes", self.restarts.min(crashes)),
            ("suspicions", self.suspicions.min(suspicions)),
            ("repeats", others),
            ("retries", others),
            ("give-ups", others),
        ];
        faults.map(|(name, count)| (name.to_owned(), count.to_string())).to_vec()
    }
}

impl RunFiles {
    /// Joins the traces. They have to be a run of the model.
    pub(super) fn faults(&self) -> Result<Faults, Failure> {
        let folder = self.traces.display();
        let files: Vec<_> = std::fs::read_dir(&self.traces)
            .and_then(|files| files.map(|file| Ok(file?.path())).collect())
            .map_err(failed("reading the traces in", &self.traces))?;
        if files.is_empty() {
            return Err(Failure::Usage(format!(
                "{folder} has no traces: nodes write them with --traces"
            )));
        }
        let mut node = program::node(self.node.as_deref())?;
        let called = node.get_program().display().to_string();
        let replayed = node
            .args(["replay", "--json", "--cluster"])
            .arg(&self.cluster)
            .args(files)
            .output()
            .map_err(Failure::while_doing(format!("running {called}")))?;
        if !replayed.status.success() {
            let said = String::from_utf8_lossy(&replayed.stderr);
            return Err(Failure::Usage(format!(
                "these traces are no run of the model with this cluster file: {}",
                said.trim()
            )));
        }
        serde_json::from_slice(&replayed.stdout)
            .map_err(|error| Failure::Usage(format!("{called} replay --json: {error}")))
    }
}
