//! `holdfast`: the commands of `check`, `node` and `kv` in one program.

use std::ffi::OsString;
use std::process::ExitCode;

use clap::{Command, CommandFactory, FromArgMatches};
use holdfast_check::{command, run_in};
use holdfast_node::cli::{kv, node};

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const PROGRAM: &str = "holdfast";

const ABOUT: &str =
    "Tells what a replicated store promises, and under which faults it breaks that promise";

const EXAMPLES: &str = "Examples:
  holdfast check                        does every scenario come out as claimed?
  holdfast explore old-entries-count    a counterexample, in the browser
  holdfast demo                         three nodes here that answer redis-cli
  holdfast ask postgresql               can it lose writes that it has confirmed?
  holdfast ask redis --config redis.conf
  holdfast reenact postgresql           see it happen on real servers
  holdfast judge log.jsonl              which guarantees did a database keep?";

/// The commands in the order in which newcomers need them. Others follow.
const ORDER: [&str; 13] = [
    "check", "explore", "demo", "node", "kv", "list", "explain", "run", "simulate", "prove", "ask",
    "reenact", "judge",
];

fn main() -> ExitCode {
    let words = asked_for_help(std::env::args_os().collect());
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

/// `help COMMAND` as `COMMAND --help`.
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
        .about("Explores every scenario: does it come out as claimed?");
    let others = [check_alone, node, kv::CommandLine::command()];
    let all = check
        .name(PROGRAM)
        .bin_name(PROGRAM)
        .version(concat!(env!("CARGO_PKG_VERSION"), env!("HOLDFAST_COMMIT")))
        .about(ABOUT)
        .after_help(EXAMPLES)
        // They are options of `holdfast check`.
        .mut_args(|option| option.hide(true))
        .args_conflicts_with_subcommands(false)
        .subcommand_required(true)
        .arg_required_else_help(true)
        .subcommands(others.into_iter().chain(demo));
    let names: Vec<_> =
        all.get_subcommands().map(|command| command.get_name().to_owned()).collect();
    names.into_iter().fold(all, |all, name| {
        let place = ORDER.iter().position(|ordered| *ordered == name).unwrap_or(ORDER.len());
        all.mut_subcommand(name, |command| command.display_order(place))
    })
}
