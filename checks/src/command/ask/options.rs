//! The flags that every question has: limits, properties and output.

use std::path::PathBuf;

use clap::{Args, Command, ValueEnum};

use super::Limits;

pub(super) const JUDGED: &str = "\
Judged: whether acknowledged writes are kept, clients read their own writes, and no read is stale. \
Each answer is yes, no or not decided. Every state is explored of small worlds made for the \
configuration, and of all known ways to break the promise: clients, network and faults of the \
scenarios that do. Flags about clients, network and faults are limits. Without them messages are \
lost, repeated and late, processes crash, replicas are suspected rightly or wrongly, and clocks \
differ by a tick; machines lose power where the configuration does not sync what it acknowledges. A \
lost disk is --amnesias 1. A client that repeats a write where no replica recognises it is --retries 1.

Not judged: more than a few updates, and a partition that heals while a request waits for that.

Exit codes: 0 yes; 1 no, or a promise that nothing puts to the test; 3 not decided.";

// The flags for properties and output. Comments of fields are their help.
#[derive(Args, Debug, Default)]
#[group(skip)]
pub(super) struct Options {
    /// Asks about this property only. May be repeated.
    #[arg(long = "property", id = "property", value_name = "NAME")]
    pub(super) properties: Vec<String>,
    /// Asks in the smallest worlds only: what holds there may be violated elsewhere.
    #[arg(long)]
    pub(super) only_small: bool,
    /// Does not look for what to change, which takes up to ten seconds after a no, or thirty for a product.
    #[arg(long)]
    pub(super) no_advice: bool,
    /// Tells every counterexample, not only the nearest.
    #[arg(long)]
    pub(super) traces: bool,
    /// Tells also what replicas keep among themselves, and every world.
    #[arg(long)]
    pub(super) all: bool,
    /// How the answer is written.
    #[arg(long, value_name = None, default_value = "text")]
    pub(super) format: Format,
    /// Prints the diagram of the nearest counterexample for Mermaid, and nothing else.
    #[arg(long, conflicts_with = "format")]
    pub(super) mermaid: bool,
    /// Prints the question as a scenario for the table, in Rust, and nothing else.
    #[arg(long, value_name = "NAME", conflicts_with_all = ["format", "mermaid"])]
    pub(super) save: Option<String>,
    /// Opens the nearest counterexample in the browser, as `explore` does.
    #[arg(long, conflicts_with_all = ["format", "mermaid", "save"])]
    pub(super) explore: bool,
    /// Writes its diagram to this file, as SVG.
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
    pub(super) fn is_told(&self) -> bool {
        self.format == Format::Text && !self.mermaid && self.save.is_none()
    }

    /// Whether programs are told about every property, not only about promises.
    pub(super) fn is_about_everything(&self) -> bool {
        self.properties.is_empty()
            && (self.all || self.traces || self.save.is_some() || self.format == Format::Json)
    }
}

/// Adds the flags for limits, properties and output.
pub(super) fn with_limits(command: Command) -> Command {
    let about = command.get_about().cloned().unwrap_or_default();
    let memory = "How much memory the process may use [default: 12G, at most three quarters of the machine's]";
    let command = Limits::augment_args(command.next_help_heading("Limits"))
        .about(about)
        .mut_arg("time", |time| time.help("How long exploring may take [default: 1m]"))
        .mut_arg("memory", |flag| flag.help(memory));
    Options::augment_args(command.next_help_heading(None))
}
