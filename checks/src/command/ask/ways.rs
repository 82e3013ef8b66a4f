//! `check ask ways` regenerates the table of known counterexamples, which `check ask` tries on the
//! user's configuration.

use std::io::Write;

use clap::{Args, Command};

use super::Limits;
use crate::catalog::AnyProtocol;
use crate::error::Failure;
use crate::verdict::Status;
use holdfast_scenarios::decision::ways::write;

/// The name of the subcommand.
pub(super) const NAME: &str = "ways";

/// The subcommand. It is for this project only.
pub(super) fn command() -> Command {
    let about = "Writes the table of known ways to violate properties";
    Limits::augment_args(Command::new(NAME)).about(about).hide(true)
}

pub(super) fn execute(protocols: &[AnyProtocol], out: &mut dyn Write) -> Result<Status, Failure> {
    write(protocols, out)?;
    Ok(Status::Fine)
}
