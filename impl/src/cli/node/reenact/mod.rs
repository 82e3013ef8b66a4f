//! `node reenact`: reproduces a counterexample from `check reenact` on real nodes.
//!
//! The nodes are ordinary processes with disks, sockets and clients. A relay between them delivers
//! the messages of the counterexample in their order, and drops all others. Each timer is delayed
//! until the step in which it fires. Nothing else is manipulated, so a slow machine with a bad
//! network could produce the same run.

mod clients;
mod counterexample;
mod director;
mod ending;
mod history;
mod nodes;
mod relay;

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use signal_hook::consts::{SIGHUP, SIGINT, SIGTERM};

use super::Failure;
use counterexample::Counterexample;
use director::Director;

/// How to start nodes from the running executable.
#[derive(Clone, Copy)]
pub(super) struct Program {
    /// The subcommand that runs a node.
    pub(super) way: super::Way,
    /// Reads a cluster file, to report wrong settings before any node starts.
    pub(super) check: fn(&Path) -> Result<(), Failure>,
}

/// Reproduces the counterexample in `file`, and writes the clients' history to `history`.
pub(super) fn reenact(
    file: &Path,
    history: Option<&Path>,
    by_hand: bool,
    program: Program,
) -> Result<(), Failure> {
    let told = Counterexample::load(file)?;
    let stop = Arc::new(AtomicBool::new(false));
    for signal in [SIGTERM, SIGINT, SIGHUP] {
        signal_hook::flag::register(signal, Arc::clone(&stop)).map_err(Failure::of)?;
    }
    let mut director = Director::new(&told, by_hand, stop, program)?;
    let write = |text: &str| match history {
        Some(path) => std::fs::write(path, text)
            .map_err(|error| Failure(format!("{}: {error}", path.display()))),
        None => Ok(()),
    };
    // Without this file, `check` knows that the nodes have refused the configuration.
    write("")?;
    println!("{} nodes run {}.", told.replicas, told.protocol);
    println!(
        "A relay between the nodes delivers only the messages of the trace, and each timer is delayed until its step."
    );
    director.start(&told.down)?;
    println!();
    for step in &told.steps {
        director.take(step)?;
    }
    director.end(&told.finally, &told.lost)?;
    write(&director.history().text())
}
