//! The subcommands of `node` that work on files: `check-config`, `keygen`, `inspect` and `replay`.

use std::ffi::OsStr;
use std::fmt::{Display, Write as _};
use std::io::{ErrorKind, Write as _};
use std::path::{Path, PathBuf};

use serde_json::json;

use super::Failure;
use crate::config::{Cluster, Keys, unreachable, warnings, with_protocol};
use crate::disk::Directory;
use crate::hosted::Hosted;
use crate::trace;

/// Prints a text. A reader such as `head` may close the pipe early.
pub(super) fn say(text: &str) -> Result<(), Failure> {
    match std::io::stdout().write_all(text.as_bytes()) {
        Err(error) if error.kind() != ErrorKind::BrokenPipe => Err(Failure::of(error)),
        Ok(()) | Err(_) => Ok(()),
    }
}

/// Checks a cluster file, and prints it with all defaults filled in.
pub(super) fn check_config(file: &Path) -> Result<(), Failure> {
    let read = Cluster::load_with_all_names(file).map_err(Failure::of)?;
    // Warnings are printed as comments, so that the output is a valid cluster file.
    let warnings = warnings(&read.protocol)
        .into_iter()
        .chain(unreachable(&read.members))
        .map(|it| format!("\n# warning: {it}\n"));
    say(&(read.written() + &warnings.collect::<String>()))
}

pub(super) fn keygen(path: &Path, pairs: Option<u8>) -> Result<(), Failure> {
    let made = match pairs {
        None => Keys::generate(path),
        Some(replicas) => Keys::generate_pairs(path, replicas),
    };
    made.map_err(|error| Failure(format!("{}: {error}", path.display())))
}

pub(super) fn inspect(dir: &Path) -> Result<(), Failure> {
    let failed = |error| Failure(format!("{}: {error}", dir.display()));
    if !dir.is_dir() {
        return Err(failed("there is no such folder".to_owned()));
    }
    let directory = Directory::open(dir).map_err(|error| failed(error.to_string()))?;
    let inspected = crate::disk::inspect(&directory).map_err(|error| failed(error.to_string()))?;
    say(&inspected.to_string())
}

pub(super) fn replay(cluster: &Path, traces: &[PathBuf], is_json: bool) -> Result<(), Failure> {
    let cluster = Cluster::load(cluster).map_err(Failure::of)?;
    with_protocol!(cluster.protocol, protocol => {
        replay_of(&protocol.paced(&cluster.timers), cluster.configuration(), traces, is_json)
    })
}

/// Replays traces of `protocol`.
pub(super) fn replay_of<P: Hosted>(
    protocol: &P,
    configuration: u64,
    traces: &[PathBuf],
    is_json: bool,
) -> Result<(), Failure> {
    let mut traces = traces.to_vec();
    // Sorting by name puts each replica's traces in boot order.
    traces.sort_by_key(|trace| trace.file_name().map(OsStr::to_owned));
    let failed =
        |trace: &Path, error: &dyn Display| Failure(format!("{}: {error}", trace.display()));
    let read = |trace: &PathBuf| std::fs::read(trace).map_err(|error| failed(trace, &error));
    let contents = traces.iter().map(read).collect::<Result<Vec<_>, _>>()?;
    let joined = trace::join(protocol, configuration, &contents)
        .map_err(|error| failed(&traces[error.trace()], &error))?;
    let trace::Joined { replayed, messages, replies, faults } = joined;
    let trace::Replayed { starts, steps, states } = replayed;
    let trace::Faults { restarts, suspicions } = faults;
    if is_json {
        let found = json!({
            "starts": starts, "steps": steps, "states": states, "messages": messages,
            "replies": replies, "restarts": restarts, "suspicions": suspicions,
        });
        return say(&format!("{found}\n"));
    }
    let mut text = format!(
        "the replay matches the trace: boots {starts}, steps {steps}, comparisons of the whole state {states}\n"
    );
    if traces.len() > 1 {
        let _ = writeln!(
            text,
            "the traces fit together: {messages} messages were sent before they arrived"
        );
    }
    let _ = writeln!(text, "{replies} replies left after the state behind them was on disk");
    say(&text)
}
