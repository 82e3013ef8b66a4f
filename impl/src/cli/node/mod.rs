//! The command line of `node`: its options and subcommands.

mod backup;
mod demo;
pub mod designs;
mod files;
mod lag;
mod logs;
pub mod own;
mod reenact;
mod restore;
mod serve;
mod staging;

use std::fmt;
use std::path::{Path, PathBuf};

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use clap::{Args, Parser, Subcommand};
use holdfast_cluster_file::{OTHER_SPELLINGS, protocol_name};

use crate::config::{Cluster, ProtocolSettings};
use designs::Chosen;

/// Runs one replica of a cluster. The subcommands create, check and back up its files.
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
    /// The id of this replica in the cluster file.
    #[arg(long, value_name = "N")]
    replica: u8,
    /// The replica's data folder.
    #[arg(long, value_name = "DIR")]
    data: PathBuf,
    /// Creates the data folder. Use this only for the first start of a replica, never after it has
    /// lost its folder.
    #[arg(long)]
    new: bool,
    /// Records every step of the state machine in this folder, for `node replay`. Each boot writes
    /// a new file.
    #[arg(long, value_name = "DIR")]
    traces: Option<PathBuf>,
    /// With --traces, also records a digest of the whole state every N steps.
    #[arg(long, value_name = "N", default_value_t = 256)]
    state_every: u64,
    /// The format of the log messages on standard error.
    #[arg(long, value_name = "FORM", default_value = "text", value_parser = ["text", "json"])]
    log: String,
    /// Stops when standard input is closed, so that the node ends together with its parent process.
    #[arg(long)]
    stop_with_input: bool,
    /// Delays each timer until a line of standard input has its name, or `all`. Used by
    /// `check reenact`.
    #[arg(long, requires = "stop_with_input")]
    hold_timers: bool,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Checks a cluster file, and prints its settings with all defaults filled in.
    CheckConfig {
        /// The cluster file.
        file: PathBuf,
    },
    /// Generates a secret key, in a new file that only its owner can read.
    Keygen {
        /// The key file to create. With --pairs, an existing folder that receives one key file for
        /// each replica.
        path: PathBuf,
        /// Generates a secret for each pair among this many replicas, instead of one secret for the
        /// whole cluster.
        #[arg(long, value_name = "REPLICAS", value_parser = clap::value_parser!(u8).range(2..=15))]
        pairs: Option<u8>,
    },
    /// Describes the files in a data folder, and reports any damage. The node must be stopped.
    Inspect {
        /// The data folder.
        dir: PathBuf,
    },
    /// Copies a data folder, and checks the copy. The node may keep running.
    Backup {
        /// The data folder.
        data: PathBuf,
        /// The folder for the copy. It must not exist yet.
        to: PathBuf,
    },
    /// Creates a data folder for a replica that has lost its disk, or for a new cluster that starts
    /// from a backup. Afterwards, start the node without --new.
    Restore {
        /// The cluster file.
        #[arg(long, value_name = "FILE")]
        cluster: PathBuf,
        /// The id of the replica that will use the new folder.
        #[arg(long, value_name = "N")]
        replica: u8,
        /// Takes the data from this folder, which no running node may be using. For single-leader
        /// and multi-leader/certification, it is a backup of a cluster with another name. For
        /// multi-leader/convergent, it is the folder of another replica of the same cluster.
        #[arg(long, value_name = "DIR")]
        from: Option<PathBuf>,
        /// The data folder to create. It must not exist yet.
        dir: PathBuf,
    },
    /// Replays a trace through the state machine, and checks that each step has the recorded
    /// effects. Given the traces of several replicas, also checks that every message was sent
    /// before it arrived.
    Replay {
        /// The cluster file.
        #[arg(long, value_name = "FILE")]
        cluster: PathBuf,
        /// Prints the result as JSON, with the numbers of restarts and suspicions in the run.
        #[arg(long)]
        json: bool,
        /// The trace files, which nodes write with --traces.
        #[arg(required = true, value_name = "TRACE")]
        traces: Vec<PathBuf>,
    },
    /// Reproduces a counterexample on local nodes, from a file that `check reenact` writes.
    Reenact {
        /// The file with the counterexample.
        file: PathBuf,
        /// Writes the history of the clients to this file, for `check judge`.
        #[arg(long, value_name = "FILE")]
        history: Option<PathBuf>,
        /// Waits for you to type the clients' commands in another terminal.
        #[arg(long)]
        by_hand: bool,
    },
    /// Starts a cluster on this machine. Ctrl-C stops it.
    Demo {
        /// The number of replicas.
        #[arg(long, value_name = "N", default_value_t = 3, value_parser = clap::value_parser!(u8).range(1..=7))]
        replicas: u8,
        /// The replication protocol.
        #[arg(long, value_name = "NAME", default_value = "single-leader", value_parser = protocols())]
        protocol: String,
        /// Runs this row of the table of designs that `check` prints.
        #[arg(long, value_name = "NAME", value_parser = designs(), conflicts_with_all = ["protocol", "replicas"])]
        design: Option<Chosen>,
        /// The Redis port of replica 0. The other replicas use the ports that follow it. With 0,
        /// any free ports are used.
        #[arg(long, value_name = "N", default_value_t = 6380, value_parser = clap::value_parser!(u16).range(..=65_000))]
        port: u16,
        /// Keeps all files in this folder, so that a later demo continues with the same data and
        /// ports. Without this option, the demo uses the folder holdfast-demo and removes it at the
        /// end.
        #[arg(long, value_name = "DIR")]
        dir: Option<PathBuf>,
    },
}

/// Parses the name of a protocol, in the spelling of cluster files or of the model checker.
fn protocols() -> impl TypedValueParser<Value = String> {
    let value = |name: &&'static str| {
        let others = OTHER_SPELLINGS.iter().filter(|(_, own)| own == name);
        PossibleValue::new(*name).aliases(others.map(|(other, _)| *other))
    };
    PossibleValuesParser::new(ProtocolSettings::NAMES.iter().map(value))
        .map(|name| protocol_name(&name).to_owned())
}

fn designs() -> impl TypedValueParser<Value = Chosen> {
    let all = designs::all();
    PossibleValuesParser::new(all.iter().map(|it| PossibleValue::new(it.name).help(it.about)))
        .try_map(move |name| {
            all.iter()
                .find(|it| it.name == name)
                .map(|it| it.settings.clone())
                .ok_or("no such design")
        })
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

/// The subcommand of this program that runs a node. It is empty for the program `node` itself.
type Way = &'static [&'static str];

impl CommandLine {
    /// Runs the command.
    ///
    /// # Errors
    /// If the command fails.
    pub fn run(self) -> Result<(), Failure> {
        self.run_under(&[])
    }

    /// Runs the command as the subcommand `way` of a larger program. Commands such as `demo` need
    /// `way` to start further nodes.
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
            (Some(Command::Demo { replicas, protocol, design, port, dir }), _) => {
                demo::demo(design.unwrap_or_else(|| Chosen::usual(&protocol, replicas)), (port, dir), way)
            }
            (None, Some(serve)) => serve::serve(&serve),
            (None, None) => Err(Failure(
                "to run a replica, give --cluster FILE --replica N --data DIR; for the other commands, see --help".into(),
            )),
        }
    }
}
