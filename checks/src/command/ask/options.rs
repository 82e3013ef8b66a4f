//! Defines the flags that all forms of `check ask` share. They set the limits, the properties to
//! check, and the output format.

use std::path::PathBuf;

use clap::{Args, Command, ValueEnum};

use super::Limits;

pub(super) const JUDGED: &str = "\
Judged: whether acknowledged writes are kept, whether clients read their own writes, and whether reads can be stale. Each answer is \
yes, no or not decided.

The command explores every state of several small scenarios that it builds for your configuration. It also tries every known way to \
break each guarantee: it takes the clients, network and faults of each scenario that violates the guarantee, and runs them with your \
settings.

Flags about clients, network and faults set upper limits. Without such flags, messages can be lost, duplicated and delayed, processes \
can crash, replicas can be suspected rightly or wrongly, and clocks can differ by one tick. Machines can also lose power if the \
configuration acknowledges writes before it syncs them. To allow a lost disk, add --amnesias 1. To let a client retry a write that no \
replica recognises as a duplicate, add --retries 1.

Not judged: runs with more than a few updates, and a partition that heals while a request is waiting for it to heal.

Exit codes: 0 for yes; 1 for no, or if no run exercises a guarantee; 3 for not decided.";

// The flags for properties and output. Comments of fields are their help.
#[derive(Args, Debug, Default)]
#[group(skip)]
pub(super) struct Options {
    /// Asks about this property only. May be repeated.
    #[arg(long = "property", id = "property", value_name = "NAME")]
    pub(super) properties: Vec<String>,
    /// Whether the settings are those of `--design`, which also asks for all trials of its row.
    #[arg(long, hide = true)]
    pub(super) whole_row: bool,
    /// Explores only the smallest scenarios. This is faster, but a guarantee that holds in them may
    /// still be violated in a larger one.
    #[arg(long)]
    pub(super) only_small: bool,
    /// Skips the search for settings that prevent a violation. That search takes up to ten seconds,
    /// or up to thirty for a database.
    #[arg(long)]
    pub(super) no_advice: bool,
    /// Prints every counterexample, instead of only the shortest one for the most important
    /// guarantee.
    #[arg(long)]
    pub(super) traces: bool,
    /// Also reports the internal invariants of the protocol, and lists every scenario that was
    /// explored.
    #[arg(long)]
    pub(super) all: bool,
    /// The output format.
    #[arg(long, value_name = None, default_value = "text")]
    pub(super) format: Format,
    /// Prints only the diagram of the main counterexample, in Mermaid syntax.
    #[arg(long, conflicts_with = "format")]
    pub(super) mermaid: bool,
    /// Prints only the Rust source of a scenario with this name that asks the same question. You
    /// can paste it into a table of scenarios.
    #[arg(long, value_name = "NAME", conflicts_with_all = ["format", "mermaid"])]
    pub(super) save: Option<String>,
    /// Opens the main counterexample in the browser, as `explore` does.
    #[arg(long, conflicts_with_all = ["format", "mermaid", "save"])]
    pub(super) explore: bool,
    /// Writes the diagram of the main counterexample to this file, as SVG.
    #[arg(long, value_name = "FILE")]
    pub(super) svg: Option<PathBuf>,
}

/// The output format.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub(super) enum Format {
    /// Text for people.
    #[default]
    Text,
    /// JSON for programs.
    Json,
}

impl Options {
    /// Whether people read the answer.
    #[cfg(feature = "databases")]
    pub(super) fn is_told(&self) -> bool {
        self.format == Format::Text && !self.mermaid && self.save.is_none()
    }

    /// Whether machine-readable output covers every property, and not only the guarantees to
    /// clients.
    pub(super) fn is_about_everything(&self) -> bool {
        self.properties.is_empty()
            && (self.all || self.traces || self.save.is_some() || self.format == Format::Json)
    }
}

/// Adds the flags for limits, properties and output.
pub(super) fn with_limits(command: Command) -> Command {
    let about = command.get_about().cloned().unwrap_or_default();
    let memory = "How much memory the process may use [default: 12G, but at most three quarters of the machine's memory]";
    let command = Limits::augment_args(command.next_help_heading("Limits"))
        .about(about)
        .mut_arg("time", |time| time.help("How long exploring may take [default: 1m]"))
        .mut_arg("memory", |flag| flag.help(memory));
    Options::augment_args(command.next_help_heading(None))
}
