//! The commands of `check`.

pub mod ask;
#[cfg(feature = "documents")]
pub mod atlas;
#[cfg(feature = "documents")]
pub mod bench;
pub mod calls;
#[cfg(feature = "completions")]
pub mod completions;
#[cfg(feature = "documents")]
pub mod document;
pub mod explain;
pub mod explore;
pub mod faults;
#[cfg(feature = "databases")]
mod fill;
mod groups;
#[cfg(feature = "judge")]
pub mod judge;
pub mod list;
pub mod new;
pub mod prove;
pub(crate) mod own;
#[cfg(feature = "judge")]
mod program;
#[cfg(feature = "judge")]
pub mod reenact;
pub mod run;
mod saved;
pub mod simulate;
pub mod together;

use std::ffi::OsString;
use std::io::Write;
use std::path::PathBuf;
use std::sync::OnceLock;

use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};
use holdfast_scenarios::generated::GENERATED;
use holdfast_scenarios::single_replica::SINGLE_REPLICA;

use crate::catalog::{entries, is_own, program, protocols};
use crate::error::Failure;
use crate::filter::search;
pub use crate::resources::Limits;
pub(crate) use crate::resources::Tiers;
use crate::verdict::Status;
pub use groups::grouped;

const ABOUT: &str = "Model-checks replication protocols: which guarantees hold under which faults?

A scenario is a small cluster with fixed settings, client requests and limits on faults. It claims a
result for each of its properties, for example that an acknowledged write can be lost in 4 steps.
This program visits every state that the cluster can reach, and fails if a result differs from its
claim. It prints the shortest trace to an unexpected violation. It also fails if a claimed violation
no longer occurs, or takes a different number of steps.";

const EXAMPLES: &str = "Examples:
  check                                      run the quick checks of all protocols
  check single-leader                        check one protocol; all flags of `run` work here
  check --accept                             record an intended change of behaviour
  check list deadlock                        list the scenarios about deadlocks
  check explain asynchronous-failover        print the shortest counterexample, with a diagram
  check explore asynchronous-failover        step through that counterexample in a browser
  check ask --design semi-synchronous --election majority
                                             find the guarantees of a design with one change

Exit codes:
  0  every result is as claimed (for `ask`: every guarantee holds)
  1  a result differs from its claim (for `ask`: a guarantee is violated, or was never exercised)
  2  the command line is wrong, or a file could not be read or written
  3  not decided: a search ran out of time or memory, or was interrupted, and found nothing wrong
  4  the code panicked";

/// The commands in the order in which newcomers need them.
const GROUPS: [(&str, &[&str]); 5] = [
    ("Main commands", &["run", "explore", "ask"]),
    ("Read about scenarios", &["list", "explain", "atlas"]),
    ("Check further", &["simulate", "prove", "faults"]),
    ("Your own protocol, and real processes", &["new", "demo", "node", "reenact", "judge"]),
    ("Other commands", &[]),
];

/// The command line.
#[derive(Debug, Parser)]
#[command(
    name = "check",
    version,
    about = ABOUT,
    after_help = EXAMPLES,
    max_term_width = 100,
    infer_long_args = false,
    args_conflicts_with_subcommands = true
)]
pub struct CommandLine {
    /// The command [default: run].
    #[command(subcommand)]
    pub command: Option<Command>,
    /// Prints every property of every scenario instead of a summary.
    #[arg(long)]
    all: bool,
    /// Also writes an HTML report to this folder. The report can be searched and filtered, and
    /// shows every counterexample.
    #[arg(long, value_name = "DIR")]
    html: Option<PathBuf>,
}

/// The commands.
#[derive(Debug, Subcommand)]
pub enum Command {
    /// Lists the scenarios about a subject, each with its name, its tier and the question that it
    /// answers.
    List(list::List),
    /// Model-checks scenarios, and compares each result with the result that the scenario claims.
    Run(run::Run),
    /// Prints the shortest trace that answers the question of a scenario, as numbered steps and as
    /// a diagram.
    Explain(explain::Explain),
    /// Reproduces the shortest counterexample of a scenario on real processes, using Redis clients.
    #[cfg(feature = "judge")]
    Reenact(reenact::Reenact),
    /// Opens a counterexample in the browser, where you can inspect each replica and try other
    /// steps. It uses Stateright's Explorer.
    Explore(explore::Explore),
    /// Reports whether a database, or a protocol with your settings, can lose acknowledged writes
    /// or return stale data.
    Ask(ask::Ask),
    /// Searches for violations by random walks, for clusters that have too many states to explore.
    Simulate(simulate::Simulate),
    /// Runs mutation tests: puts one bug at a time into the protocol of this package, and reports
    /// whether a scenario detects it.
    #[command(hide = true)]
    Faults(faults::Faults),
    /// Proves the theorems about the protocols, which hold for any number of replicas.
    Prove(prove::Prove),
    /// Checks a history that was recorded from a running store, and reports which consistency
    /// guarantees it satisfies.
    #[cfg(feature = "judge")]
    Judge(judge::Judge),
    /// Checks calls that were recorded from running nodes, and reports which properties they
    /// satisfy.
    #[cfg(not(feature = "judge"))]
    Judge(calls::Judge),
    /// Explores every configuration of a protocol, and prints a grid of the guarantees that hold in
    /// each.
    #[cfg(feature = "documents")]
    Atlas(atlas::Atlas),
    /// Benchmarks the search against Stateright's. Exits with 1 if their results disagree.
    #[cfg(feature = "documents")]
    Bench(bench::Bench),
    /// Checks that the generated parts of the manual are up to date, or rewrites them. Exits with 1
    /// if they are out of date.
    #[cfg(feature = "documents")]
    Document(document::Document),
    /// Creates a package for a protocol of your own, with two example scenarios.
    New(new::New),
    /// Prints a completion script for a shell.
    #[cfg(feature = "completions")]
    Completions(completions::Completions),
}

/// The function with which an embedding program, such as `holdfast`, adds its own commands.
static ADAPT: OnceLock<fn(clap::Command) -> clap::Command> = OnceLock::new();

/// Sets what [`adapted`] does, for the life of the process. Only the first call has an effect.
pub(crate) fn adapt_by(adapt: fn(clap::Command) -> clap::Command) {
    ADAPT.get_or_init(|| adapt);
}

/// The commands of this program.
fn adapted() -> clap::Command {
    let command = CommandLine::command();
    match ADAPT.get() {
        _ if is_own() => grouped(own::adapted(command, program()), &GROUPS),
        Some(adapt) => adapt(grouped(command, &GROUPS)),
        None => grouped(command, &GROUPS),
    }
}

impl CommandLine {
    /// Parses the command line. For an unknown flag that another command has, the error names that
    /// command.
    ///
    /// # Errors
    /// If it is invalid, or asks for help.
    pub fn read(words: impl IntoIterator<Item = OsString>) -> Result<Self, clap::Error> {
        let words = ask::spelt_out(words.into_iter().collect())
            .map_err(|error| clap::Error::raw(ErrorKind::Io, format!("{error}\n")))?;
        let mut command = adapted();
        let words = simulate::with_options_first(with_run(words, &command));
        let parsed = command.try_get_matches_from_mut(words).and_then(|mut matches| {
            Self::from_arg_matches_mut(&mut matches).map_err(|error| error.format(&mut command))
        });
        parsed.map_err(|mut error| {
            if let Some(ContextValue::String(flag)) = error.get(ContextKind::InvalidArg)
                && error.kind() == ErrorKind::UnknownArgument
                && error.get(ContextKind::SuggestedArg).is_none()
            {
                let name = flag.trim_start_matches('-');
                let owners = commands_with(&mut adapted(), name);
                if !owners.is_empty() {
                    let tip = format!("{flag} is a flag of: {}", owners.join(", "));
                    error
                        .insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![tip.into()]));
                }
            }
            error
        })
    }

    /// Runs the command, and writes its output to `out`.
    ///
    /// # Errors
    /// If the command fails.
    pub fn execute(self, out: &mut dyn Write) -> Result<Status, Failure> {
        let everything = || Command::Run(run::Run::everything(self.all, self.html));
        match self.command.unwrap_or_else(everything) {
            Command::List(list) => list.execute(out),
            Command::Run(run) => run.execute(out),
            Command::Explain(explain) => explain.execute(out),
            #[cfg(feature = "judge")]
            Command::Reenact(reenact) => reenact.execute(out),
            Command::Explore(explore) => explore.execute(out),
            Command::Ask(ask) => ask.execute(out),
            Command::Simulate(simulate) => simulate.execute(out),
            Command::Faults(faults) => faults.execute(out),
            Command::Prove(prove) => prove.execute(out),
            Command::Judge(judge) => judge.execute(out),
            #[cfg(feature = "documents")]
            Command::Atlas(atlas) => atlas.execute(out),
            #[cfg(feature = "documents")]
            Command::Bench(bench) => bench.execute(out),
            #[cfg(feature = "documents")]
            Command::Document(document) => document.execute(out),
            Command::New(new) => new.execute(out),
            #[cfg(feature = "completions")]
            Command::Completions(completions) => completions.execute(out),
        }
    }
}

/// `words` with the command `run`, if they have no command, and begin with one of its flags or with
/// a filter that selects something. Any other word may be a misspelt command.
fn with_run(mut words: Vec<OsString>, command: &clap::Command) -> Vec<OsString> {
    let Some(first) = words.get(1).and_then(|word| word.to_str()) else { return words };
    let is_command = |word: &OsString| command.find_subcommand(word).is_some();
    let is_of_run = || match first.strip_prefix("--").and_then(|flag| flag.split('=').next()) {
        Some(flag) => {
            let mut flags =
                command.find_subcommand("run").into_iter().flat_map(clap::Command::get_arguments);
            flags.any(|known| known.get_long() == Some(flag))
        }
        None => {
            let protocols = protocols();
            let mut commands = command.get_subcommands().map(clap::Command::get_name);
            let is_misspelt = commands.any(|name| strsim::damerau_levenshtein(name, first) == 1);
            first == GENERATED
                || first.ends_with(SINGLE_REPLICA)
                || entries(&protocols).any(|it| it.name == first)
                || !is_misspelt
                    && !first.starts_with('-')
                    && search(&protocols, Some(first)).is_ok()
        }
    };
    // Clap adds the command `help` only when it parses.
    let is_command = is_command(&words[1]) || first == "help";
    if !command.is_subcommand_required_set() && !is_command && is_of_run() {
        words.insert(1, "run".into());
    }
    words
}

/// The commands that have the flag `name`.
fn commands_with(command: &mut clap::Command, name: &str) -> Vec<String> {
    command.build();
    let has_it = command.get_arguments().any(|argument| argument.get_long() == Some(name));
    let own = has_it.then(|| command.get_bin_name().unwrap_or_default().to_owned());
    let below = command.get_subcommands_mut().flat_map(|below| commands_with(below, name));
    own.into_iter().chain(below).collect()
}
