//! `kv` is a command-line client. It talks to nodes over Holdfast's native UDP protocol.

mod bench;
mod cluster;
mod edit;
mod replace;
mod watch;

use std::fmt;
use std::io::{IsTerminal, StdoutLock, Write};
use std::process::ExitCode;
use std::time::Duration;

use crate::native::{Client, Failure, context_token, known_by};
use clap::{Parser, Subcommand};
use holdfast_models::vocabulary::{Context, Edit, Key, Operation, Outcome, RequestOptions, Value};
use holdfast_text::{printable, quoted};

/// Reads and writes the keys of a cluster.
///
/// Exit codes: 0 means success. 1 means that the command failed and changed nothing. 2 means that
/// the command line or a file is invalid. 3 means that the outcome is unknown: the update may or
/// may not take effect.
#[derive(Parser, Debug)]
#[command(name = "kv", version, max_term_width = 100)]
pub struct CommandLine {
    #[command(flatten)]
    cluster: cluster::Whom,
    /// How long to keep trying a request, in milliseconds.
    #[arg(long, value_name = "MILLISECONDS", default_value_t = 5000, global = true)]
    deadline: u64,
    /// The write quorum for this request, instead of the configured one.
    #[arg(long, value_name = "N", global = true, value_parser = clap::value_parser!(u8).range(1..))]
    w: Option<u8>,
    /// The read quorum for this request, instead of the configured one.
    #[arg(long, value_name = "N", global = true, value_parser = clap::value_parser!(u8).range(1..))]
    r: Option<u8>,
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand, Debug)]
enum Command {
    /// Prints the value of a key. Exits with 1 if there is none.
    Get {
        /// The key.
        key: String,
        /// Prints all siblings (concurrent values), one per line, followed by a token that `put`
        /// and `delete` accept as --context.
        #[arg(long)]
        siblings: bool,
    },
    /// Writes a value to a key.
    Put {
        /// The key.
        key: String,
        /// The new value.
        #[arg(allow_negative_numbers = true)]
        value: String,
        /// Replaces the siblings that `get --siblings` printed with this token. Siblings written
        /// since then are kept.
        #[arg(long, value_name = "TOKEN")]
        context: Option<String>,
    },
    /// Deletes a key.
    Delete {
        /// The key.
        key: String,
        /// Deletes the siblings that `get --siblings` printed with this token.
        #[arg(long, value_name = "TOKEN")]
        context: Option<String>,
    },
    /// Adds to the number stored at a key, and prints the sum.
    Incr {
        /// The key.
        key: String,
        /// The number to add.
        #[arg(default_value_t = 1, allow_negative_numbers = true)]
        amount: i64,
    },
    /// Compare-and-set: writes a new value if the key has the expected value. Otherwise exits
    /// with 1.
    Cas {
        /// The key.
        key: String,
        /// The expected value.
        #[arg(required_unless_present = "absent", allow_negative_numbers = true)]
        expected: Option<String>,
        /// The new value.
        #[arg(long, value_name = "VALUE", allow_negative_numbers = true)]
        to: String,
        /// Expects that the key has no value.
        #[arg(long, conflicts_with = "expected")]
        absent: bool,
    },
    /// Adds a member to a set.
    Add {
        /// The key of the set.
        key: String,
        /// The member.
        #[arg(allow_negative_numbers = true)]
        member: String,
    },
    /// Removes a member from a set. Exits with 1 if it was not there.
    Remove {
        /// The key of the set.
        key: String,
        /// The member.
        #[arg(allow_negative_numbers = true)]
        member: String,
    },
    /// Prints the members of a set, one per line. Exits with 1 if the set is empty.
    Members {
        /// The key of the set.
        key: String,
    },
    /// Opens a shared text in an editor. Other clients can edit the text at the same time, through
    /// any node.
    Edit(edit::Edit),
    /// Replaces a member that has lost its disk with a new replica (single-leader only).
    Replace(replace::Replace),
    /// Adds a new replica to the voting members (single-leader only). From then on, it counts
    /// towards majorities.
    Join(replace::Join),
    /// Removes a replica from the voting members permanently (single-leader only).
    Leave(replace::Leave),
    /// Repeatedly reads a key at every replica, and shows which replicas are stale.
    WatchStale(watch::Watch),
    /// Generates load with many concurrent clients, and prints throughput and latencies.
    Bench(bench::Bench),
}

/// Why a command failed.
#[derive(Debug)]
enum Problem {
    /// The command line names no cluster, or is invalid.
    Usage(String),
    /// The answer is negative.
    No(String),
    /// There is no answer.
    Failed(Failure),
}

impl From<Failure> for Problem {
    fn from(failure: Failure) -> Self {
        Self::Failed(failure)
    }
}

impl From<std::io::Error> for Problem {
    fn from(error: std::io::Error) -> Self {
        Self::No(format!("the output cannot be written: {error}"))
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Usage(text) | Self::No(text) => f.write_str(text),
            Self::Failed(failure) => failure.fmt(f),
        }
    }
}

impl Problem {
    const fn exit_code(&self) -> u8 {
        match self {
            Self::Usage(_) => 2,
            Self::Failed(Failure::Indeterminate) => 3,
            Self::No(_) | Self::Failed(_) => 1,
        }
    }
}

impl CommandLine {
    /// Runs the command, and reports a problem.
    #[must_use]
    pub fn run(self) -> ExitCode {
        let cluster = self.cluster.resolve();
        match cluster.clone().map_err(Problem::Usage).and_then(|it| execute(self, it)) {
            Ok(()) => ExitCode::SUCCESS,
            Err(problem) => {
                eprintln!("kv: {problem}");
                if let Ok(cluster) = cluster
                    && let Problem::Failed(
                        Failure::Unreachable
                        | Failure::Unanswered
                        | Failure::Indeterminate
                        | Failure::NoLeader,
                    ) = problem
                {
                    eprintln!("kv: {}", cluster.advice());
                }
                ExitCode::from(problem.exit_code())
            }
        }
    }
}

fn execute(arguments: CommandLine, cluster: cluster::Replicas) -> Result<(), Problem> {
    let patience = Duration::from_millis(arguments.deadline);
    let connect = || cluster.client().map_err(|error| Problem::Usage(error.to_string()));
    let (write_quorum, read_quorum) = (arguments.w, arguments.r);
    let mut terms =
        RequestOptions { write_quorum, read_quorum, ..RequestOptions::knowing(Context::default()) };
    let mut with_siblings = false;
    let operation = match arguments.command {
        Command::Get { key, siblings } => {
            with_siblings = siblings;
            Operation::Read { key: Key::from(key.as_str()) }
        }
        Command::Put { key, value, context } => {
            terms.context = Some(known(&key, context.as_deref())?);
            Operation::Write { key: Key::from(key.as_str()), value: Value::from(value.as_str()) }
        }
        Command::Delete { key, context } => {
            terms.context = Some(known(&key, context.as_deref())?);
            Operation::Delete { key: Key::from(key.as_str()) }
        }
        Command::Incr { key, amount } => Operation::Add { key: Key::from(key.as_str()), amount },
        Command::Cas { key, expected, to, absent: _ } => Operation::CompareAndSet {
            key: Key::from(key.as_str()),
            expected: expected.map(|expected| Value::from(expected.as_str())),
            value: Value::from(to.as_str()),
        },
        Command::Add { key, member } => edited(&key, Edit::Include(Value::from(member.as_str()))),
        Command::Remove { key, member } => {
            edited(&key, Edit::Exclude(Value::from(member.as_str())))
        }
        Command::Members { key } => Operation::Read { key: Key::from(key.as_str()) },
        Command::Edit(edit) => return edit.execute(connect()?, patience),
        Command::Replace(replace) => {
            return replace.execute(cluster.file.as_ref(), &mut connect()?, patience);
        }
        Command::Join(join) => return join.execute(&mut connect()?, patience),
        Command::Leave(leave) => return leave.execute(&mut connect()?, patience),
        Command::WatchStale(watch) => return watch.execute(&mut connect()?),
        Command::Bench(bench) => return bench.execute(&cluster, patience),
    };
    let mut client = connect()?;
    if with_siblings {
        read_siblings(&mut client, terms, operation, patience)
    } else {
        perform(&mut client, terms, operation, patience)
    }
}

fn edited(key: &str, edit: Edit) -> Operation {
    Operation::Edit { key: Key::from(key), edit }
}

/// The causal context that a token has for `key`.
fn known(key: &str, token: Option<&str>) -> Result<Context, Problem> {
    let known = |token| known_by(&Key::from(key), token);
    token.map_or(Ok(Context::default()), known).map_err(|wrong| {
        Problem::Usage(format!(
            "--context: {wrong}. To get a token, run kv get --siblings {}",
            quoted(key)
        ))
    })
}

/// Prints a value. A pipe gets its exact bytes, but a terminal would obey its control characters.
fn print(out: &mut StdoutLock<'_>, value: &[u8]) -> std::io::Result<()> {
    if !out.is_terminal() {
        return out.write_all(value);
    }
    let mut chunks = value.utf8_chunks();
    chunks
        .try_for_each(|it| write!(out, "{}{}", printable(it.valid()), it.invalid().escape_ascii()))
}

/// Prints all siblings of a key, one a line, and then their context token.
fn read_siblings(
    client: &mut Client,
    terms: RequestOptions,
    operation: Operation,
    patience: Duration,
) -> Result<(), Problem> {
    let key = operation.key().cloned();
    let heard = client.perform_on(terms, operation, patience)?;
    let values = match heard.outcome {
        Outcome::Found(found) => found.into_iter().collect(),
        Outcome::Siblings(values) => values,
        other @ (Outcome::Done
        | Outcome::Counted(_)
        | Outcome::Swapped(_)
        | Outcome::Indeterminate
        | Outcome::Refused(_)
        | Outcome::Elements(_)
        | Outcome::Transacted(_)
        | Outcome::Custom(_)) => return Err(Problem::No(other.to_string())),
    };
    let mut out = std::io::stdout().lock();
    for value in values {
        print(&mut out, value.as_bytes())?;
        out.write_all(b"\n")?;
    }
    let token = key.map(|key| context_token(&key, &heard.context)).unwrap_or_default();
    writeln!(out, "{token}")?;
    Ok(())
}

/// Sends one request, and prints the result.
fn perform(
    client: &mut Client,
    terms: RequestOptions,
    operation: Operation,
    patience: Duration,
) -> Result<(), Problem> {
    let mut out = std::io::stdout().lock();
    let heard = client.perform_on(terms, operation, patience)?;
    // Only a text comes with a context. Its elements are joined, while a set is printed one member
    // per line.
    let after_each: &[u8] = if heard.context.is_empty() { b"\n" } else { b"" };
    match heard.outcome {
        Outcome::Done | Outcome::Swapped(true) => {}
        Outcome::Found(Some(value)) => {
            print(&mut out, value.as_bytes())?;
            out.write_all(b"\n")?;
        }
        Outcome::Siblings(values) => {
            for value in values {
                print(&mut out, value.as_bytes())?;
                out.write_all(b"\n")?;
            }
            let problem = "the key has siblings (concurrent values). To replace them, run get --siblings, and pass its token \
                 to put --context";
            return Err(Problem::No(problem.to_owned()));
        }
        Outcome::Counted(number) => writeln!(out, "{number}")?,
        Outcome::Elements(values) => {
            for value in values {
                print(&mut out, value.as_bytes())?;
                out.write_all(after_each)?;
            }
            out.write_all(if after_each.is_empty() { b"\n" } else { b"" })?;
        }
        other @ (Outcome::Found(None)
        | Outcome::Swapped(false)
        | Outcome::Indeterminate
        | Outcome::Refused(_)
        | Outcome::Transacted(_)
        | Outcome::Custom(_)) => return Err(Problem::No(other.to_string())),
    }
    Ok(())
}
