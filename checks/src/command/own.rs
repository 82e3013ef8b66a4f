//! Adapts the command line for a user's own package. That program has the same commands as `check`,
//! but under its own name.

use std::ffi::OsString;
use std::process::ExitCode;

use clap::Command;

use crate::catalog::has_nodes;

/// The command that needs nodes and the judge of histories.
pub(crate) const REENACT: &str = "reenact";
/// The Cargo flags that enable `reenact`.
const FEATURES: &str = "--features nodes";

const ABOUT: &str =
    "Model-checks a replication protocol: which guarantees hold under which faults?";

/// Adapts the help and the subcommands to a user's program called `program`.
pub(super) fn adapted(mut command: Command, program: &'static str) -> Command {
    let examples = format!(
        "Examples:
  {program}                     check that every scenario gives the claimed results
  {program} explain SCENARIO    print the shortest counterexample, with a diagram
  {program} explore SCENARIO    step through that counterexample in a browser
  {program} --accept            record the new lengths of counterexamples in the scenarios
  {program} ask --help          find the guarantees of a configuration that has no scenario
  {program} demo                start a local cluster that you can use with redis-cli"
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
        // These two are only listed here. The nodes' code parses their arguments: see
        // `main_beside`.
        .subcommand(Command::new("demo").about("Starts a cluster of nodes on this machine"))
        .subcommand(Command::new("node").about("Runs or administers one node"))
}

/// Whether this program has what `reenact` needs: nodes, and the judge of histories.
pub(crate) fn can_reenact() -> bool {
    cfg!(feature = "judge") && has_nodes()
}

/// How this program is started under Cargo.
pub(crate) fn under_cargo(reenacts: bool) -> String {
    if reenacts { format!("cargo run {FEATURES} --") } else { "cargo run --".to_owned() }
}

/// Prints an error that explains how to build the program with `reenact`.
pub(crate) fn without_reenact(program: &'static str) -> ExitCode {
    let said = match program.strip_suffix(" --") {
        Some(cargo) => format!("{cargo} {FEATURES} -- {REENACT} SCENARIO"),
        None => format!("cargo build {FEATURES}"),
    };
    anstream::eprintln!("error: what reenacts counterexamples is not compiled in: {said}");
    ExitCode::from(2)
}

/// Prints an error that explains how to build the program with `demo` and `node`.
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
