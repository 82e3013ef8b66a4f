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
use holdfast_family::generated::GENERATED;

use crate::catalog::{entries, families, family, is_own, program};
use crate::error::Failure;
pub use crate::resources::{Limits, Tiers};
use crate::verdict::Status;

const ABOUT: &str = "Explores replication protocols: which guarantee holds under which faults

Every scenario is a question about one configuration, with the answer that is claimed. Exploring it
visits every state that its bounded cluster can reach. A claim that is wrong fails, and so does a
violation that disappears or takes another number of steps; the shortest trace is printed.";

const EXAMPLES: &str = "Examples:
  check                                        does every quick scenario come out as claimed?
  check single-leader --threads 1              the same for one protocol; all flags of `run` work
  check --accept                               write new lengths of counterexamples to the tables
  check --since main                           what has changed: verdicts, states, costs
  check list deadlock                          which scenarios are about it?
  check run failover --tier all --threads 2    everything about failover, also what takes minutes
  check explain asynchronous-failover          the shortest counterexample, in words and drawn
  check explore asynchronous-failover          the same in the browser, with other steps to take
  check reenact asynchronous-failover          the same on real processes, with Redis clients
  check ask single-leader --replicas 4 --ack k=1
                                               what holds in a configuration of your own
  check simulate single-leader --replicas 5    random walks, where there is too much to explore
  check run generated                          pairs of features, on top of what nodes run
  check simulate --time 1m generated           long walks with all features at once
  check prove                                  what holds for any number of replicas
  check new my-protocol                        a package for a protocol of your own
  check run majority-elects --hosts hosts.txt --process 0
                                               one of several processes that explore it together
  check atlas leaderless --n 2                 what holds in every configuration of n, w and r
  check bench                                  how fast is it, and how large are its states?
  check document --write                       bring the generated parts of the documents up to date

Exit codes:
  0  everything is as expected (for `ask`: everything holds)
  1  something is not as expected (`ask`: violated, or never put to the test)
  2  wrong usage, or something could not be read or written
  3  a search ended early, for want of time or memory or by Ctrl-C: nothing is known to be wrong
  4  something panicked";

/// [`EXAMPLES`], without those of commands that are not compiled in.
fn examples() -> String {
    let is_known =
        |line: &&str| match line.strip_prefix("  check ").and_then(|it| it.split(' ').next()) {
            Some("atlas" | "bench" | "document") => cfg!(feature = "documents"),
            Some("reenact") => cfg!(feature = "judge"),
            Some(_) | None => true,
        };
    EXAMPLES.lines().filter(is_known).collect::<Vec<_>>().join("\n")
}

/// The command line.
#[derive(Debug, Parser)]
#[command(
    name = "check",
    version,
    about = ABOUT,
    after_help = examples(),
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
    /// Also writes a report for a browser to this folder, with search, filters and every counterexample.
    #[arg(long, value_name = "DIR")]
    html: Option<PathBuf>,
}

/// The commands.
#[derive(Debug, Subcommand)]
pub enum Command {
    /// Lists the scenarios about a subject: name, tier, question.
    List(list::List),
    /// Explores scenarios, and compares the results with the claimed verdicts.
    Run(run::Run),
    /// Explains a scenario: the shortest trace to a violation or witness, in words and as a diagram.
    Explain(explain::Explain),
    /// Reproduces the shortest counterexample on real processes, with Redis clients.
    #[cfg(feature = "judge")]
    Reenact(reenact::Reenact),
    /// Opens a counterexample in the browser, on Stateright's Explorer: replicas side by side, and other steps to take.
    Explore(explore::Explore),
    /// Says what a database or any other configuration may lose, and which reads may be stale.
    Ask(ask::Ask),
    /// Takes random walks, where the state space is too large to explore.
    Simulate(simulate::Simulate),
    /// Tries mistakes in the protocol of this package: does a scenario notice each?
    #[command(hide = true)]
    Faults(faults::Faults),
    /// Proves what holds for any number of replicas.
    Prove(prove::Prove),
    /// Judges recorded histories: which guarantees did a running store keep?
    #[cfg(feature = "judge")]
    Judge(judge::Judge),
    /// Judges recorded calls: which properties did running nodes keep?
    #[cfg(not(feature = "judge"))]
    Judge(calls::Judge),
    /// Explores every configuration of a family: which guarantees hold in which?
    #[cfg(feature = "documents")]
    Atlas(atlas::Atlas),
    /// Measures the search, and compares it with Stateright's. Exit code 1: the two disagree.
    #[cfg(feature = "documents")]
    Bench(bench::Bench),
    /// Compares the generated parts of the documents with current results, or rewrites them. Exit code 1: out of date.
    #[cfg(feature = "documents")]
    Document(document::Document),
    /// Writes a package for a protocol of your own, with two scenarios.
    New(new::New),
    /// Prints completions for a shell.
    #[cfg(feature = "completions")]
    Completions(completions::Completions),
}

/// What a program that has these commands beside others makes of them.
static ADAPT: OnceLock<fn(clap::Command) -> clap::Command> = OnceLock::new();

/// Sets what [`adapted`] does, for the life of the process. Only the first call has an effect.
pub(crate) fn adapt_by(adapt: fn(clap::Command) -> clap::Command) {
    ADAPT.get_or_init(|| adapt);
}

/// The commands of this program.
fn adapted() -> clap::Command {
    let command = CommandLine::command();
    match ADAPT.get() {
        _ if is_own() => own::adapted(command, program()),
        Some(adapt) => adapt(command),
        None => command,
    }
}

impl CommandLine {
    /// Parses the command line. For an unknown flag that another command has, the error names that command.
    ///
    /// # Errors
    /// If it is invalid, or asks for help.
    pub fn read(words: impl IntoIterator<Item = OsString>) -> Result<Self, clap::Error> {
        let words = ask::cluster::spelt_out(ask::product::spelt_out(words.into_iter().collect()))
            .map_err(|error| clap::Error::raw(ErrorKind::Io, format!("{error}\n")))?;
        let mut command = adapted();
        let words = with_run(words, &command);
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

/// `words` with the command `run`, if they have no command, and begin with one of its flags or with the name of a family or
/// scenario. Any other word may be a misspelt command.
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
            let families = families();
            first == GENERATED
                || family(&families, first).is_ok()
                || entries(&families).any(|it| it.name == first)
        }
    };
    if !command.is_subcommand_required_set() && !is_command(&words[1]) && is_of_run() {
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

/// A reader that has left, as in `check | head`, is no error, and must not hide the status of the results.
pub(crate) fn unless_hung_up(written: Result<(), Failure>) -> Result<(), Failure> {
    written
        .or_else(|failure| if matches!(failure, Failure::Hangup) { Ok(()) } else { Err(failure) })
}
