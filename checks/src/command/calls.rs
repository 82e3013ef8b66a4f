//! Implements the command `judge` for a protocol that has its own request and reply types. It
//! checks recorded requests and replies against the properties of the protocol's scenarios.

use std::collections::BTreeSet;
use std::io::Write;
use std::path::PathBuf;

use clap::Args;

use crate::calls::read;
use crate::catalog::{entries, protocols};
use crate::error::Failure;
use crate::files;
use crate::report::{Tone, styled};
use crate::verdict::{Kind, Status};

/// The arguments of `judge` for a protocol from outside.
#[derive(Args, Debug)]
pub struct Judge {
    /// Files with one call on each line, in the format that
    /// `demo --clients SCENARIO --history FILE` writes:
    /// {"client":0,"call":"Pop","answer":{"Job":7},"from":12,"to":15}. The times may have any unit.
    /// A call without `to` is one that was never answered.
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
}

impl Judge {
    /// The command for `files`, if the first file is in the format of recorded calls.
    #[cfg(feature = "judge")]
    pub(super) fn of(files: &[PathBuf]) -> Option<Self> {
        let text = files::read(files.first()?).ok()?;
        read(&text).is_ok().then(|| Self { files: files.to_vec() })
    }

    pub(super) fn execute(self, out: &mut dyn Write) -> Result<Status, Failure> {
        let protocols = protocols();
        let mut status = Status::Fine;
        for file in &self.files {
            let history =
                read(&files::read(file)?).map_err(|problem| files::invalid(file, problem))?;
            let (calls, clients) = (history.operations().count(), history.sessions().len());
            writeln!(out, "{}: {calls} calls of {clients} clients", file.display())?;
            let mut told = BTreeSet::new();
            for entry in entries(&protocols) {
                let judged = entry.cluster.judge_history(&history);
                for ((statement, _), kept) in entry.claims.iter().zip(judged) {
                    let Some(kept) = kept.filter(|_| statement.kind != Kind::Witness) else {
                        continue;
                    };
                    if !told.insert(statement.name) {
                        continue;
                    }
                    let (tone, verdict) =
                        if kept { (Tone::Good, "kept") } else { (Tone::Bad, "violated") };
                    writeln!(out, "  {}: {}", statement.name, styled(tone, verdict))?;
                    if !kept {
                        writeln!(out, "    {}", statement.sentence)?;
                        status = Status::Differs;
                    }
                }
            }
            if told.is_empty() {
                let said = "no property of the scenarios can be checked from the clients' calls and answers only";
                return Err(Failure::Usage(said.to_owned()));
            }
        }
        Ok(status)
    }
}
