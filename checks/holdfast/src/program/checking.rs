//! The entry points for checking a program: assertions for tests, and a `main` function for the
//! command line.

use std::process::ExitCode;
use std::time::Duration;

use holdfast_scenarios::catalog::{AnyProtocol, Section};
use holdfast_scenarios::generated::SEPARATOR;

use super::black_box::{BlackBox, Checked};
use super::sweep::sweep;
use super::workload::{PREFIX, Workload};

/// Explores the quick scenarios, extends the scenarios to long random runs, and prints their
/// verdicts.
///
/// # Panics
/// If there is no quick scenario, or a result is not the claimed verdict. The message has the
/// traces, and the commands that open them.
#[track_caller]
pub fn assert_scenarios<P: Checked>() {
    crate::assertion::assert_as_claimed(&AnyProtocol::of(holdfast_check::own::definition::<
        BlackBox<P>,
    >()));
}

/// Tries to violate [`Checked::PROMISES`], first in long random runs and then in exhaustive
/// searches of growing size. Prints what was tried, and which searches were completed. See
/// [`Checked`] for an example.
///
/// `time` is converted into a number of steps, so a busy machine checks as much as an idle one, and
/// takes longer.
///
/// # Panics
/// If a guarantee is violated or the program panics. The message then has a trace and the command
/// that opens it. It also panics if it finds that the program is not deterministic, or that
/// [its digest](super::Program::digest) is incomplete.
#[track_caller]
pub fn assert_sweep<P: Checked>(time: Duration) {
    match sweep::<P>(time) {
        Ok(told) => println!("{told}"),
        Err(told) => panic!("{}", anstream::adapter::strip_str(&told)),
    }
}

/// The `main` function of a program's package. Its commands accept the names of handwritten
/// scenarios and of those from a sweep.
#[must_use]
pub fn main<P: Checked>() -> ExitCode {
    if let Some(problem) = named_workloads::<P>().find_map(Result::err) {
        eprintln!("error: {problem}");
        return ExitCode::from(2);
    }
    holdfast_check::main_of(|| {
        let mut protocol = AnyProtocol::of(holdfast_check::own::definition::<BlackBox<P>>());
        let entries: Vec<_> =
            named_workloads::<P>().flatten().map(|workload| workload.entry::<P>()).collect();
        protocol
            .sections
            .extend((!entries.is_empty()).then_some(Section { title: "Sweep", entries }));
        vec![protocol]
    })
}

/// The generated scenarios that are named on the command line.
fn named_workloads<P: Checked>() -> impl Iterator<Item = Result<Workload, String>> {
    let words = std::env::args_os().skip(1).filter_map(|word| word.into_string().ok());
    words
        .filter(|word| word.starts_with(PREFIX))
        .map(|name| Workload::named::<P>(name.split(SEPARATOR).next().unwrap_or_default()))
}
