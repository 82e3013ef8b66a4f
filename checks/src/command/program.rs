//! Finds the `node` program, for the commands that need real nodes.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::catalog::has_nodes;
use crate::error::Failure;

/// The program that the user names, or this one if it has nodes, or `node` in the folder of this
/// program. Under Cargo it is built first.
pub(super) fn node(named: Option<&Path>) -> Result<Command, Failure> {
    if let Some(named) = named {
        return Ok(Command::new(named));
    }
    let here = std::env::current_exe().map_err(Failure::while_doing("looking for `node`"))?;
    if has_nodes() {
        let mut this = Command::new(here);
        this.arg("node");
        return Ok(this);
    }
    beside(&here).map(Command::new)
}

fn beside(here: &Path) -> Result<PathBuf, Failure> {
    if let Some(cargo) = std::env::var_os("CARGO") {
        let profile = here.parent().and_then(Path::file_name);
        let is_release = profile.is_some_and(|name| name == "release");
        let built = Command::new(cargo)
            .args(["build", "--bin", "node"])
            .args(is_release.then_some("--release"))
            .status()
            .map_err(Failure::while_doing("building `node`"))?;
        if !built.success() {
            return Err(missing());
        }
    }
    Some(here.with_file_name("node")).filter(|node| node.is_file()).ok_or_else(missing)
}

fn missing() -> Failure {
    let said = "the program `node` is not beside this one: `cargo build --bin node` makes it, and --node FILE names it";
    Failure::Usage(said.to_owned())
}
