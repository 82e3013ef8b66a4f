//! The commands `node` and `demo` for a user's own protocol, which is defined outside this project.

use std::ffi::OsString;
use std::fmt::Write as _;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use clap::{ArgMatches, Args, CommandFactory, FromArgMatches, Parser, Subcommand};

use super::demo::{self, Plan, Play};
use super::{Failure, Serve, files, reenact, serve};
use crate::config::{Chosen, Cluster, ConfigError, Member, Policies, WrongPolicy};
use crate::hosted::Hosted;
use crate::node::Node;

/// The subcommand that runs a node.
const WAY: super::Way = &["node"];

/// Runs a scenario's clients at the nodes with these addresses for Redis clients, and writes their
/// calls to a file, if there is one.
pub type Clients<P> = Box<dyn Fn(&P, &[SocketAddr], Option<&Path>) -> Result<(), String>>;

/// A user-defined protocol whose program can run nodes.
pub trait OwnNode: Hosted + Chosen {
    /// The protocol's name in cluster files.
    const NAME: &'static str;

    /// Adds the flags that choose a configuration.
    fn flags(command: clap::Command) -> clap::Command;

    /// The configuration that flags choose.
    ///
    /// # Errors
    /// If the flags are invalid.
    fn chosen(flags: &ArgMatches) -> Result<Self, String>;

    /// The configuration that a cluster file chooses.
    ///
    /// # Errors
    /// If a policy is invalid.
    fn configured(policies: &Policies, replicas: u8) -> Result<Self, WrongPolicy>;

    /// The policies of this configuration in a cluster file.
    fn policies(&self) -> Policies;

    /// The clients of the scenario called `name`.
    ///
    /// # Errors
    /// If there is no such scenario.
    fn clients(name: &str) -> Result<Clients<Self>, String>;

    /// The display name of `replica`.
    fn title(&self, replica: u8) -> String;

    /// Example requests: a replica, and a command of the Redis protocol.
    fn examples(&self) -> Vec<(u8, String)>;
}

#[derive(Debug, Parser)]
#[command(disable_help_subcommand = true)]
struct Line {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Starts a cluster on this machine. Ctrl-C stops it.
    Demo(Demo),
    /// Runs one replica. The subcommands create and check its files.
    Node(One),
}

#[derive(Args, Debug)]
struct Demo {
    /// The Redis port of replica 0. The other replicas use the ports that follow it. With 0, any
    /// free ports are used.
    #[arg(long, value_name = "N", default_value_t = 6380, value_parser = clap::value_parser!(u16).range(..=65_000))]
    port: u16,
    /// Keeps all files in this folder. Without this option, the demo uses the folder holdfast-demo
    /// and removes it at the end.
    #[arg(long, value_name = "DIR")]
    dir: Option<PathBuf>,
    /// Runs the clients of this scenario against the cluster, checks the responses that they get,
    /// and stops.
    #[arg(long, value_name = "SCENARIO")]
    clients: Option<String>,
    /// Writes the history of those clients to this file, which `judge` can read.
    #[arg(long, value_name = "FILE", requires = "clients")]
    history: Option<PathBuf>,
}

#[derive(Args, Debug)]
#[command(args_conflicts_with_subcommands = true)]
struct One {
    #[command(subcommand)]
    tool: Option<Tool>,
    #[command(flatten)]
    serve: Option<Serve>,
}

#[derive(Debug, Subcommand)]
enum Tool {
    /// Checks a cluster file, and prints its settings with all defaults filled in.
    CheckConfig {
        /// The cluster file.
        file: PathBuf,
    },
    /// Generates a secret key, in a new file that only its owner can read.
    Keygen {
        /// The key file to create.
        path: PathBuf,
    },
    /// Describes the files in a data folder, and reports any damage. The node must be stopped.
    Inspect {
        /// The data folder.
        dir: PathBuf,
    },
    /// Replays a trace through the state machine, and checks that each step has the recorded
    /// effects. Given the traces of several replicas, also checks that every message was sent
    /// before it arrived.
    Replay {
        /// The cluster file.
        #[arg(long, value_name = "FILE")]
        cluster: PathBuf,
        /// The trace files, which nodes write with --traces.
        #[arg(required = true, value_name = "TRACE")]
        traces: Vec<PathBuf>,
    },
    /// Reproduces a counterexample on local nodes, from a file that `reenact --write` makes.
    Reenact {
        /// The file with the counterexample.
        file: PathBuf,
        /// Writes the history of the clients to this file.
        #[arg(long, value_name = "FILE")]
        history: Option<PathBuf>,
        /// Waits for you to type the clients' commands in another terminal.
        #[arg(long)]
        by_hand: bool,
    },
}

/// Runs `demo` or `node` with the given arguments. Help texts call the program `program`.
///
/// # Errors
/// If the command fails.
pub fn run<P: OwnNode>(program: &'static str, words: &[OsString]) -> Result<(), Failure> {
    let command = Line::command().name(program).bin_name(program).no_binary_name(true);
    let command = command.mut_subcommand("demo", P::flags);
    let matches = command.try_get_matches_from(words).unwrap_or_else(|error| error.exit());
    let line = Line::from_arg_matches(&matches).unwrap_or_else(|error| error.exit());
    match line.command {
        Command::Demo(Demo { port, dir, clients, history }) => {
            let flags = matches.subcommand_matches("demo").expect("it is that command");
            let protocol = P::chosen(flags).map_err(Failure)?;
            let clients = clients.map(|name| P::clients(&name)).transpose().map_err(Failure)?;
            let play = clients.as_ref().map(|clients| {
                |members: &[Member]| {
                    let gateways: Vec<_> =
                        members.iter().filter_map(Member::resp).collect();
                    clients(&protocol, &gateways, history.as_deref()).map_err(Failure)
                }
            });
            let play = play.as_ref().map(|play| play as &Play<'_>);
            start::<P>(&protocol, port, dir, play)
        }
        Command::Node(One { tool: Some(tool), .. }) => tool.run::<P>(),
        Command::Node(One { serve: Some(said), .. }) => serve::run(&said, |options, names| {
            let read = load::<P>(&said.cluster).map_err(Failure::of)?;
            Node::open_own(&read, options, names).map_err(Failure::of)
        }),
        Command::Node(One { tool: None, serve: None }) => Err(Failure(
            "to run a replica, give --cluster FILE --replica N --data DIR; for the other commands, see --help".to_owned(),
        )),
    }
}

impl Tool {
    fn run<P: OwnNode>(self) -> Result<(), Failure> {
        match self {
            Self::CheckConfig { file } => {
                let cluster = load::<P>(&file).map_err(Failure::of)?;
                if let Some(name) = cluster.names.iter().find(|name| !name.is_found()) {
                    return Err(Failure(format!(
                        "the host name {} cannot be found: correct it in the cluster file",
                        name.host()
                    )));
                }
                let policies = cluster.protocol.policies().into_iter();
                let line = |(name, value)| format!("{name} = {}\n", toml::Value::String(value));
                let policies: String = policies.map(line).collect();
                files::say(&cluster.written_with(&format!("[policies]\n{policies}")))
            }
            Self::Keygen { path } => files::keygen(&path, None),
            Self::Inspect { dir } => files::inspect(&dir),
            Self::Replay { cluster, traces } => {
                let cluster = load::<P>(&cluster).map_err(Failure::of)?;
                files::replay_of(&cluster.protocol, cluster.configuration(), &traces, false)
            }
            Self::Reenact { file, history, by_hand } => {
                let check = |file: &Path| load::<P>(file).map(drop).map_err(Failure::of);
                let program = reenact::Program { way: WAY, check };
                reenact::reenact(&file, history.as_deref(), by_hand, program)
            }
        }
    }
}

fn load<P: OwnNode>(file: &Path) -> Result<Cluster<P>, ConfigError> {
    Cluster::load_own(file, P::NAME, P::configured)
}

fn start<P: OwnNode>(
    protocol: &P,
    port: u16,
    dir: Option<PathBuf>,
    play: Option<&Play<'_>>,
) -> Result<(), Failure> {
    let mut lines = format!("protocol = \"{}\"\n", P::NAME);
    let policies = protocol.policies();
    if !policies.is_empty() {
        lines.push_str("\n[policies]\n");
    }
    for (name, value) in policies {
        let _ = writeln!(lines, "{name} = {}", toml::Value::String(value));
    }
    let plan = Plan {
        replicas: protocol.replicas(),
        protocol: lines,
        demanded: &[],
        way: WAY,
        load: &|file| load::<P>(file).map(Into::into),
        title: &|replica| protocol.title(replica),
        play,
        advice: &|members, _| advice(&protocol.examples(), members),
    };
    demo::run(&plan, port, dir)
}

fn advice(examples: &[(u8, String)], members: &[Member]) -> String {
    let mut text = String::new();
    for (replica, command) in examples {
        let member = members.get(usize::from(*replica));
        if let Some(resp) = member.and_then(Member::resp) {
            let gap =
                if text.is_empty() { "\n\nThe clients of the first scenario ask:\n" } else { "" };
            let _ = write!(text, "{gap}\nredis-cli -p {} {command}", resp.port());
        }
    }
    text
}
