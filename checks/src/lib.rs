//! The program `check`. It explores the scenarios of all protocols, and compares each result with
//! the result that the scenario claims.
//!
//! # What `cargo run --bin check` does
//!
//! | Step | Where |
//! |---|---|
//! | `main` hands the command line to [`run()`], which parses it. The default command is `run` | `main.rs`, `command/mod.rs` |
//! | The flags of `run` are read | `command/run.rs` |
//! | A filter selects from the protocols and their scenarios | [`catalog`], `filter.rs`, `run/plan.rs` |
//! | The stages run one after the other | `run/mod.rs`, `run/stages/` |
//! | The package `holdfast-search` explores the states of each scenario | [`schedule`], [`explore`] |
//! | The results of each search are compared with the claimed verdicts | [`verdict`], `outcome/` |
//! | The findings give the exit code, the headline, and what `--accept` may write | `run/findings.rs` |
//! | The findings are printed | [`report`] |
//!
//! Each of the other commands has a module of its name in [`command`]. A package with a protocol of
//! its own gets all the commands by calling [`main`].

#[cfg(feature = "documents")]
pub mod atlas;
#[cfg(feature = "documents")]
pub mod bench;
pub mod calls;
pub mod catalog;
pub mod change;
pub mod cluster_file;
pub mod command;
mod answer;
mod designs;
pub mod describe;
mod directions;
mod explorer;
mod files;
mod filter;
pub mod flags;
pub mod guided;
pub mod literature;
pub mod mutation;
mod markdown;
mod outcome;
pub mod own;
mod partition;
mod progress;
pub mod report;
mod resources;
mod run;
pub mod scenarios;
pub mod schedule;
mod since;
pub mod source;
#[cfg(feature = "documents")]
pub mod staleness;
pub mod statements;
mod syntax;
pub mod vectors;
pub mod walks;

use std::ffi::OsString;
use std::io::{IsTerminal, Write};
use std::path::Path;
use std::process::ExitCode;

pub use holdfast_scenarios::{ask, error, explore, verdict};
pub use holdfast_search::team as scale_out;
// Used by the instrumented copy of a package that `faults` builds for mutation testing.
pub use holdfast_switch as switch;

use catalog::AnyProtocol;
#[cfg(feature = "documents")]
pub use command::document;
use own::Own;

/// The `main` function for a protocol outside this project, with all commands.
///
/// ```text
/// fn main() -> std::process::ExitCode {
///     holdfast_check::main::<Chain>()
/// }
/// ```
#[must_use]
pub fn main<P: Own>() -> ExitCode {
    main_of(|| vec![AnyProtocol::of(own::definition::<P>())])
}

/// Like [`main`], but for several protocols.
#[must_use]
pub fn main_of(protocols: fn() -> Vec<AnyProtocol>) -> ExitCode {
    main_with(protocols, command::own::without_nodes)
}

/// A function that runs the commands `demo` and `node`. It receives the program's name and the
/// command-line arguments.
pub type Nodes = fn(&'static str, &[OsString]) -> ExitCode;

/// Like [`main_of`], but also provides the commands `demo` and `node` through `nodes`.
#[must_use]
pub fn main_beside(protocols: fn() -> Vec<AnyProtocol>, nodes: Nodes) -> ExitCode {
    catalog::runs_nodes();
    main_with(protocols, nodes)
}

fn main_with(protocols: fn() -> Vec<AnyProtocol>, nodes: Nodes) -> ExitCode {
    let words: Vec<_> = std::env::args_os().collect();
    // So that printed commands can be copied: under `cargo run` there is no path to the program.
    let program = match (std::env::var_os("CARGO"), words.first()) {
        (None, Some(path)) => Path::new(path).file_name().map(|name| name.display().to_string()),
        (Some(_), _) | (None, None) => None,
    };
    let reenacts = words.get(1).is_some_and(|word| word == command::own::REENACT);
    let cargo = || command::own::under_cargo(reenacts && command::own::can_reenact());
    catalog::own(protocols, program.unwrap_or_else(cargo));
    if words.get(1).is_some_and(|word| word == "demo" || word == "node") {
        return nodes(catalog::program(), &words[1..]);
    }
    if reenacts && !command::own::can_reenact() {
        return command::own::without_reenact(catalog::program());
    }
    run(words)
}

/// Runs a command line of `program`, which has the commands of `check` beside `node` and others.
/// `adapt` adds these to the command that clap knows. Returns the exit code.
#[must_use]
pub fn run_in(
    program: &str,
    adapt: fn(clap::Command) -> clap::Command,
    words: impl IntoIterator<Item = OsString>,
) -> ExitCode {
    catalog::called(program);
    catalog::runs_nodes();
    command::adapt_by(adapt);
    run(words)
}

/// Runs a command line. Returns the exit code.
#[must_use]
pub fn run(words: impl IntoIterator<Item = OsString>) -> ExitCode {
    let command_line = command::CommandLine::read(words).unwrap_or_else(|error| error.exit());
    // Removes colours if the output is not a terminal.
    let mut out = holdfast_text::UntilClosed(anstream::AutoStream::auto(std::io::stdout().lock()));
    let executed = command_line.execute(&mut out);
    let flushed = out.flush().map_err(Into::into);
    match executed.and_then(|status| flushed.map(|()| status)) {
        Ok(status) => ExitCode::from(status.exit_code()),
        Err(failure) => {
            if failure.is_worth_a_word() {
                let who = if catalog::is_own() { "error" } else { catalog::program() };
                let mut out = anstream::stderr();
                let mut out = report::Fitted::new(&mut out, std::io::stderr().is_terminal());
                // Without standard error, the message cannot be shown.
                let _ = writeln!(out, "{who}: {failure}");
            }
            ExitCode::from(failure.exit_code())
        }
    }
}
