//! Reads the input file of `node reenact`, which holds a configuration and the steps of a
//! counterexample. `check reenact` writes that file.

use std::path::Path;

use serde::Deserialize;
use toml::Table;

use super::Failure;

/// A configuration, and a trace through it.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Counterexample {
    /// The protocol's name in a cluster file.
    pub(super) protocol: String,
    pub(super) replicas: u8,
    #[serde(default)]
    pub(super) policies: Table,
    #[serde(default)]
    pub(super) timers: Table,
    /// Replicas that are down during the trace.
    #[serde(default)]
    pub(super) down: Vec<usize>,
    /// Replicas whose machines the trace loses for good.
    #[serde(default)]
    pub(super) lost: Vec<usize>,
    pub(super) steps: Vec<Step>,
    /// Reads that every replica gets after the trace.
    #[serde(default)]
    pub(super) finally: Vec<Vec<String>>,
}

/// One step of the trace.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Step {
    /// The number in the trace. It also identifies the messages that the step sends.
    pub(super) number: usize,
    /// The step in words.
    pub(super) text: String,
    pub(super) act: Act,
}

/// An action on a node, or of a client.
#[derive(Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(super) enum Act {
    /// A client sends a command to a replica. With `session` it reuses its connection.
    Ask { client: u64, replica: usize, command: Vec<String>, session: bool },
    /// The answer arrives. `expected` is the trace's answer as `redis-cli` prints it.
    Answer { client: u64, expected: Option<String> },
    /// A client stops waiting.
    GiveUp { client: u64 },
    /// Delivers the message that `from` sent in step `sent`.
    Deliver { from: usize, to: usize, sent: usize },
    /// A timer fires, after a pause of `after` milliseconds.
    Fire { replica: usize, timer: String, after: u64 },
    /// The process is killed. Without power, unsynced data is lost as well.
    Kill { replica: usize, power: bool },
    /// The replica restarts.
    Start { replica: usize },
}

impl Counterexample {
    pub(super) fn load(path: &Path) -> Result<Self, Failure> {
        let wrong = |problem: String| Failure(format!("{}: {problem}", path.display()));
        let text = std::fs::read_to_string(path).map_err(|error| wrong(error.to_string()))?;
        let read: Self = toml::from_str(&text).map_err(|error| wrong(error.to_string()))?;
        let named = read.steps.iter().flat_map(|step| step.act.replicas());
        match named
            .chain(read.down.iter().chain(&read.lost).copied())
            .find(|id| *id >= usize::from(read.replicas))
        {
            Some(stranger) => Err(wrong(format!("there is no replica {stranger}"))),
            None => Ok(read),
        }
    }
}

impl Act {
    /// The replicas in the action.
    fn replicas(&self) -> Vec<usize> {
        match self {
            Self::Ask { replica, .. }
            | Self::Fire { replica, .. }
            | Self::Kill { replica, .. }
            | Self::Start { replica } => vec![*replica],
            Self::Deliver { from, to, .. } => vec![*from, *to],
            Self::Answer { .. } | Self::GiveUp { .. } => Vec::new(),
        }
    }
}
