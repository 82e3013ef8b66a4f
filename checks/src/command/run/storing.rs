//! The flags of `check run` that say where states are kept.

use std::path::PathBuf;
use std::time::Duration;
use std::{env, fs};

use clap::Args;
use holdfast_search::may_resume;

use crate::catalog::AnyScenario;
use crate::error::Failure;
use crate::explore::{Checkpointing, Storage};
use holdfast_text::duration;

#[derive(Args, Debug, Default)]
pub(super) struct Storing {
    /// Compresses the stored states, which saves memory but takes more time. The results are the
    /// same.
    #[arg(long)]
    compressed: bool,
    /// The folder for states that do not fit in memory. The files in it have no names, so they
    /// disappear when the process ends [default: /var/tmp, or else the folder for temporary files].
    #[arg(long, value_name = "DIR")]
    spill: Option<PathBuf>,
    /// Saves the search to this folder periodically and when it is stopped, so that --resume can
    /// continue it. The filter has to select exactly one scenario.
    #[arg(long, value_name = "DIR", conflicts_with = "resume")]
    checkpoint: Option<PathBuf>,
    /// Resumes the search that `--checkpoint` saved in this folder, and keeps saving to the same
    /// folder.
    #[arg(long, value_name = "DIR")]
    resume: Option<PathBuf>,
    /// The time between two checkpoints [default: 1m].
    #[arg(long, value_name = "TIME", value_parser = duration)]
    checkpoint_every: Option<Duration>,
}

impl Storing {
    pub(super) fn storage(&self, scenarios: &[&AnyScenario]) -> Result<Storage, Failure> {
        let checkpointing = self.checkpointing(scenarios)?;
        Ok(Storage {
            compressed: self.compressed,
            folder: self.spill.clone(),
            checkpointing,
            ..Storage::PLAIN
        })
    }

    /// The plan for checkpoints, if they were asked for.
    fn checkpointing(&self, wanted: &[&AnyScenario]) -> Result<Option<Checkpointing>, Failure> {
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
fn identity(entry: &AnyScenario) -> Result<String, Failure> {
    let build = env::current_exe().and_then(fs::read);
    let build = build.map_err(Failure::while_doing("reading the program to identify its build"))?;
    Ok(format!(
        "{} ({:08x}) by {} (build {:08x})",
        entry.name,
        crc32fast::hash(entry.put_as().as_bytes()),
        env!("CARGO_PKG_VERSION"),
        crc32fast::hash(&build)
    ))
}
