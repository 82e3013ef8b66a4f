//! The program `holdfast`, which combines the commands of the model checker `check`, the server
//! `node` and the client `kv`.

mod fingerprint;
mod surroundings;

use std::ffi::OsString;
use std::process::ExitCode;

use clap::{Command, CommandFactory, FromArgMatches};
use holdfast_check::catalog::{find_protocol, protocols};
use holdfast_check::error::WRONG_USAGE;
use holdfast_check::{command, run_in};
use holdfast_node::cli::{kv, node};

use holdfast_allocator as _;
use surroundings::OtherSources;

const PROGRAM: &str = "holdfast";

const ABOUT: &str = "Model-checked replication protocols: check a change to a protocol, explore a counterexample, or run a cluster";

const EXAMPLES: &str = "Examples:
  holdfast check                        check that every scenario has its expected result
  holdfast explore old-entries-count    step through a counterexample in the browser
  holdfast demo                         start three local nodes that redis-cli can talk to
  holdfast demo --design locking        start them with another row of the table of designs
  holdfast ask postgresql               can PostgreSQL lose acknowledged writes?
  holdfast ask redis --config redis.conf
  holdfast reenact postgresql           reproduce such a loss on real servers
  holdfast judge log.jsonl              check a recorded history for consistency violations";

/// The commands in the order in which newcomers need them. Others join the last group.
const GROUPS: [(&str, &[&str]); 5] = [
    ("Check a change", &["check", "simulate", "prove"]),
    ("Browse a counterexample", &["explore", "explain", "list"]),
    ("Run nodes", &["demo", "node", "kv"]),
    ("Your database, your implementation, your log", &["ask", "reenact", "new", "judge"]),
    ("Other commands", &["completions"]),
];

fn main() -> ExitCode {
    let words = asked_for_help(std::env::args_os().collect());
    if is_refused_here(&words) {
        return ExitCode::from(WRONG_USAGE);
    }
    match words.get(1).and_then(|word| word.to_str()) {
        Some("node") => node(&words[1..], "holdfast node"),
        Some("demo") => node(&words, PROGRAM),
        Some("kv") => parsed::<kv::CommandLine>(&words[1..], "holdfast kv").run(),
        Some("check") => {
            let name = OsString::from("holdfast check");
            let words = [name].into_iter().chain(words.into_iter().skip(2));
            run_in(PROGRAM, |command| command, words)
        }
        Some(_) | None => run_in(PROGRAM, whole, words),
    }
}

/// Warns if a command about the protocols runs among other sources. In a checkout, a command that
/// gives verdicts is refused: its success would be taken for that of the edited code, and
/// `--accept` would record the wrong behaviour.
fn is_refused_here(words: &[OsString]) -> bool {
    let words = Vec::from_iter(words.iter().skip(1).map(|word| word.to_string_lossy()));
    let arguments = &words[usize::from(words.first().is_some_and(|it| it == "check"))..];
    let asks_for_help = ["help", "--help", "-h", "--version", "-V"];
    if words.is_empty() || arguments.iter().any(|word| asks_for_help.contains(&&**word)) {
        return false;
    }
    let gives_verdicts = match arguments.first().map(|word| &**word) {
        Some("run" | "prove" | "simulate") => true,
        Some("explain" | "explore") => false,
        Some("ask")
            if arguments.get(1).is_some_and(|it| find_protocol(&protocols(), it).is_ok()) =>
        {
            false
        }
        Some(name) if command::CommandLine::command().find_subcommand(name).is_some() => {
            return false;
        }
        Some(_) | None if words[0] == "check" => true,
        Some(_) | None => return false,
    };
    let Some(sources) = OtherSources::nearest() else { return false };
    let quoted = |it: &str| if it.contains(' ') { format!("'{it}'") } else { it.to_owned() };
    let arguments = Vec::from_iter(arguments.iter().map(|it| quoted(it))).join(" ");
    eprintln!("{PROGRAM}: {}", sources.advice(&arguments));
    gives_verdicts && matches!(sources, OtherSources::Checkout(_))
}

/// Rewrites `help COMMAND` to `COMMAND --help`.
fn asked_for_help(mut words: Vec<OsString>) -> Vec<OsString> {
    if words.len() > 2 && words[1] == "help" {
        words.remove(1);
        words.push("--help".into());
    }
    words
}

/// Runs a command line of `node`.
fn node(words: &[OsString], name: &'static str) -> ExitCode {
    match parsed::<node::CommandLine>(words, name).run_under(&["node"]) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            eprintln!("{PROGRAM}: {failure}");
            ExitCode::FAILURE
        }
    }
}

/// Parses a command line that `name` begins. Ends the program if it is invalid, or asks for help.
fn parsed<C: CommandFactory + FromArgMatches>(words: &[OsString], name: &'static str) -> C {
    let mut command = C::command().bin_name(name);
    let matches = command.try_get_matches_from_mut(words).unwrap_or_else(|error| error.exit());
    C::from_arg_matches(&matches).unwrap_or_else(|error| error.format(&mut command).exit())
}

/// All commands, given those of `check`.
fn whole(check: Command) -> Command {
    let node = node::CommandLine::command();
    let demo = node.find_subcommand("demo").cloned();
    let check_alone = command::CommandLine::command()
        .about("Model-checks the scenarios, and compares each result with the expected one");
    let others = [check_alone, node, kv::CommandLine::command()];
    let all = check
        .name(PROGRAM)
        .bin_name(PROGRAM)
        .version(concat!(env!("CARGO_PKG_VERSION"), env!("HOLDFAST_COMMIT")))
        .about(ABOUT)
        .after_help(EXAMPLES)
        // They are options of `holdfast check`.
        .mut_args(|option| option.hide(true))
        // `holdfast check` does the same.
        .mut_subcommand("run", |run| run.hide(true))
        .args_conflicts_with_subcommands(false)
        .subcommand_required(true)
        .arg_required_else_help(true)
        .subcommands(others.into_iter().chain(demo));
    command::grouped(all, &GROUPS)
}
