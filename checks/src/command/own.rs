//! The command line of a program with its own protocol: the same commands, under its name.

use std::ffi::OsString;
use std::process::ExitCode;

use clap::Command;

use crate::catalog::has_nodes;

/// The command that needs nodes and the judge of histories.
pub(crate) const REENACT: &str = "reenact";
/// The flags with which Cargo compiles them in. The judge is there unless default features are off.
const FEATURES: &str =
    if cfg!(feature = "judge") { "--features nodes" } else { "--features nodes,holdfast/judge" };

const ABOUT: &str = "Explores a replication protocol: which guarantee holds under which faults";

/// `command` for the program called `program`.
pub(super) fn adapted(mut command: Command, program: &'static str) -> Command {
    let examples = format!(
        "Examples:
  {program}                     does every scenario come out as claimed?
  {program} explain SCENARIO    the shortest counterexample, in words and drawn
  {program} explore SCENARIO    the same in the browser, with other steps to take
  {program} --accept            write new lengths of counterexamples to the table
  {program} ask --help          what holds in a configuration that no scenario has?
  {program} demo                a cluster of nodes that answers redis-cli"
    );
    let has = |name| command.get_subcommands().any(|known| known.get_name() == name);
    let (completes, reenacts) = (has("completions"), has(REENACT));
    // Shells complete installed programs only.
    if completes {
        command = command.mut_subcommand("completions", |hidden| hidden.hide(true));
    }
    let command = if reenacts {
        command.mut_subcommand(REENACT, |reenact| {
            let reenact = reenact.mut_arg("scenario", |scenario| scenario.help("The scenario"));
            let reenact = reenact.mut_arg("property", |property| {
                property
                    .help("The property [default: the one that answers the scenario's question]")
            });
            reenact.mut_arg("rounds", |rounds| rounds.hide(true))
        })
    } else {
        // See `without_reenact`.
        command.subcommand(
            Command::new(REENACT).about("Reproduces the shortest counterexample on real processes"),
        )
    };
    command
        .name(program)
        .bin_name(program)
        .about(ABOUT)
        .after_help(examples)
        .mut_subcommand("new", |new| new.hide(true))
        .mut_subcommand("faults", |faults| faults.hide(false))
        // Who runs nodes reads their command lines: see `main_beside`.
        .subcommand(Command::new("demo").about("Starts a cluster of nodes on this machine"))
        .subcommand(Command::new("node").about("Runs one node, or looks after what it needs"))
}

/// Whether this program has what `reenact` needs: nodes, and the judge of histories.
pub(crate) fn can_reenact() -> bool {
    cfg!(feature = "judge") && has_nodes()
}

/// How this program is started under Cargo.
pub(crate) fn under_cargo(reenacts: bool) -> String {
    if reenacts { format!("cargo run {FEATURES} --") } else { "cargo run --".to_owned() }
}

/// Says how a program gets `reenact`.
pub(crate) fn without_reenact(program: &'static str) -> ExitCode {
    let said = match program.strip_suffix(" --") {
        Some(cargo) => format!("{cargo} {FEATURES} -- {REENACT} SCENARIO"),
        None => format!("cargo build {FEATURES}"),
    };
    anstream::eprintln!("error: what reenacts counterexamples is not compiled in: {said}");
    ExitCode::from(2)
}

/// Says how a program gets `demo` and `node`.
pub(crate) fn without_nodes(program: &'static str, _: &[OsString]) -> ExitCode {
    let said = match program.strip_suffix(" --") {
        Some(cargo) => format!("{cargo} --features nodes -- demo"),
        None => "cargo build --features nodes".to_owned(),
    };
    anstream::eprintln!(
        "error: nodes are not compiled in: {said}

The manifest has to say what that is, as those of `check new` do:

  [features]
  nodes = [\"holdfast/nodes\"]"
    );
    ExitCode::from(2)
}
