//! The command line of `node`: its subcommands. `commands` has the requests of clients.

mod backup;
mod demo;
mod files;
mod logs;
pub mod own;
mod reenact;
mod restore;
mod serve;

use std::fmt;
use std::path::{Path, PathBuf};

use clap::{Args, Parser, Subcommand};

use crate::config::{Cluster, Family};

/// Runs one replica of a cluster, or prepares and checks its files.
#[derive(Debug, Parser)]
#[command(name = "node", version, args_conflicts_with_subcommands = true)]
pub struct CommandLine {
    #[command(subcommand)]
    command: Option<Command>,
    #[command(flatten)]
    serve: Option<Serve>,
}

/// Runs one replica.
#[derive(Args, Debug)]
struct Serve {
    /// The cluster file.
    #[arg(long, value_name = "FILE")]
    cluster: PathBuf,
    /// The replica's id.
    #[arg(long, value_name = "N")]
    replica: u8,
    /// The replica's data folder.
    #[arg(long, value_name = "DIR")]
    data: PathBuf,
    /// Makes the data folder of a replica that never ran. One that has lost its folder must not come back.
    #[arg(long)]
    new: bool,
    /// The folder for traces of steps, one file for each start.
    #[arg(long, value_name = "DIR")]
    traces: Option<PathBuf>,
    /// Writes a digest of the whole state into the trace every N steps.
    #[arg(long, value_name = "N", default_value_t = 256)]
    state_every: u64,
    /// The format of the log.
    #[arg(long, value_name = "FORM", default_value = "text", value_parser = ["text", "json"])]
    log: String,
    /// Stops when standard input is closed, for a parent process.
    #[arg(long)]
    stop_with_input: bool,
    /// Holds each timer until its name is read from standard input, or `all`: for `check reenact`.
    #[arg(long, requires = "stop_with_input")]
    hold_timers: bool,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Checks a cluster file, and prints its settings.
    CheckConfig {
        /// The cluster file.
        file: PathBuf,
    },
    /// Makes a new secret, in a file that only its owner can read.
    Keygen {
        /// The key file; with --pairs, the folder for a key file for each replica.
        path: PathBuf,
        /// Makes a secret for each pair of N replicas instead of one for the cluster.
        #[arg(long, value_name = "REPLICAS", value_parser = clap::value_parser!(u8).range(2..=15))]
        pairs: Option<u8>,
    },
    /// Prints what a data folder holds, while its replica does not run.
    Inspect {
        /// The data folder.
        dir: PathBuf,
    },
    /// Copies a data folder, also while its replica runs.
    Backup {
        /// The data folder.
        data: PathBuf,
        /// The new folder for the copy.
        to: PathBuf,
    },
    /// Makes a new data folder for a replica that has lost its own, if its protocol lets it come back under its id.
    /// Start it then without --new.
    Restore {
        /// The cluster file.
        #[arg(long, value_name = "FILE")]
        cluster: PathBuf,
        /// The replica that gets the folder.
        #[arg(long, value_name = "N")]
        replica: u8,
        /// The folder of another replica, which must not run: of this cluster for multi-leader/convergent, of the
        /// cluster whose data a new one gets for single-leader and multi-leader/certification.
        #[arg(long, value_name = "DIR")]
        from: Option<PathBuf>,
        /// The new data folder.
        dir: PathBuf,
    },
    /// Replays every step of a trace through the state machine, and compares. Of several replicas' traces, also checks
    /// that every message was sent before it arrived.
    Replay {
        /// The cluster file.
        #[arg(long, value_name = "FILE")]
        cluster: PathBuf,
        /// Prints the result and the faults of the run as JSON.
        #[arg(long)]
        json: bool,
        /// The traces.
        #[arg(required = true, value_name = "TRACE")]
        traces: Vec<PathBuf>,
    },
    /// Reproduces a counterexample on local nodes, from a file that `check reenact` writes.
    Reenact {
        /// The file.
        file: PathBuf,
        /// Writes the history of the clients to this file, for `check judge`.
        #[arg(long, value_name = "FILE")]
        history: Option<PathBuf>,
        /// Waits for you to type the clients' commands.
        #[arg(long)]
        by_hand: bool,
    },
    /// Starts a local cluster, and stops it when interrupted.
    Demo {
        /// The number of replicas.
        #[arg(long, value_name = "N", default_value_t = 3, value_parser = clap::value_parser!(u8).range(1..=7))]
        replicas: u8,
        /// The protocol.
        #[arg(long, value_name = "NAME", default_value = "single-leader", value_parser = clap::builder::PossibleValuesParser::new(Family::NAMES))]
        protocol: String,
        /// The Redis port of replica 0; the others have the following ones. 0: any free ports.
        #[arg(long, value_name = "N", default_value_t = 6380, value_parser = clap::value_parser!(u16).range(..=65_000))]
        port: u16,
        /// The folder for all files. It is kept, with its ports. Default: holdfast-demo, which is removed in the end.
        #[arg(long, value_name = "DIR")]
        dir: Option<PathBuf>,
    },
}

/// An error message for the user.
#[derive(Debug)]
pub struct Failure(String);

impl Failure {
    fn of(error: impl fmt::Display) -> Self {
        Self(error.to_string())
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// The words after the name of this program that run a node: none for `node` itself.
type Way = &'static [&'static str];

impl CommandLine {
    /// Runs the command.
    ///
    /// # Errors
    /// If the command fails.
    pub fn run(self) -> Result<(), Failure> {
        self.run_under(&[])
    }

    /// Runs the command in a program that has this command line under the words `way`, since some commands start nodes.
    ///
    /// # Errors
    /// If the command fails.
    pub fn run_under(self, way: &'static [&'static str]) -> Result<(), Failure> {
        match (self.command, self.serve) {
            (Some(Command::CheckConfig { file }), _) => files::check_config(&file),
            (Some(Command::Keygen { path, pairs }), _) => files::keygen(&path, pairs),
            (Some(Command::Inspect { dir }), _) => files::inspect(&dir),
            (Some(Command::Backup { data, to }), _) => backup::backup(&data, &to),
            (Some(Command::Restore { cluster, replica, from, dir }), _) => {
                restore::restore(&cluster, replica, from.as_deref(), &dir)
            }
            (Some(Command::Replay { cluster, json, traces }), _) => {
                files::replay(&cluster, &traces, json)
            }
            (Some(Command::Reenact { file, history, by_hand }), _) => {
                let check = |file: &Path| Cluster::load(file).map(drop).map_err(Failure::of);
                let program = reenact::Program { way, check };
                reenact::reenact(&file, history.as_deref(), by_hand, program)
            }
            (Some(Command::Demo { replicas, protocol, port, dir }), _) => {
                demo::demo(replicas, &protocol, (port, dir), way)
            }
            (None, Some(serve)) => serve::serve(&serve),
            (None, None) => Err(Failure(
                "--cluster FILE --replica N --data DIR, or a command; see --help".into(),
            )),
        }
    }
}
