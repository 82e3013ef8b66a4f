//! `check reenact`: reproduces the shortest counterexample on real processes, which are either
//! Holdfast nodes or the servers of a database.

#[cfg(feature = "databases")]
mod servers;

use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::Command;

use clap::Args;
use holdfast_cluster::{Ask, At, Client, Cluster, Step};
use holdfast_judge::seen::{self, Violated};

use super::Limits;
use super::explain::introduce;
use crate::catalog::{AnyScenario, find, find_protocol, has_nodes, program, protocols};
use crate::directions::{directions, is_numbered_by_clocks};
use crate::error::Failure;
use crate::explore::AnyCluster;
use crate::explore::interrupt;
use crate::files;
use crate::report::known_for;
use crate::report::{Tone, styled};
use crate::scenarios::nearest;
use crate::verdict::{Judged, Kind, Statement, Status};

/// The note about `versions=single-writer`, which nodes refuse: see [`is_numbered_by_clocks`].
const NUMBERED_BY_CLOCKS: &str = "Nodes have no versions=single-writer. They use wall-clock, which orders one client's writes alike.";

/// The arguments of `check reenact`.
#[derive(Args, Debug)]
pub struct Reenact {
    /// The scenario, or a database whose servers are installed on this machine, such as postgresql.
    /// `databases` tries every installed database, and prints a table of what the servers did.
    scenario: String,
    /// The property [default: the one that answers the scenario's question]. For a database, give
    /// its settings here instead, as quoted lines of its configuration file.
    property: Vec<String>,
    /// Waits for you to type the clients' commands, with redis-cli in another terminal.
    #[arg(long)]
    by_hand: bool,
    /// For a database: runs this many failovers instead of a counterexample, and checks that no
    /// acknowledged write is lost.
    #[arg(long, value_name = "N")]
    rounds: Option<usize>,
    /// Writes the counterexample to this file, for `node reenact FILE`, and starts no node.
    #[arg(long, value_name = "FILE")]
    write: Option<PathBuf>,
    /// The path of the program `node` [default: the one in the same folder as this program].
    #[arg(long, value_name = "FILE")]
    node: Option<PathBuf>,
    #[command(flatten)]
    limits: Limits,
}

impl Reenact {
    pub(super) fn execute(self, out: &mut dyn Write) -> Result<Status, Failure> {
        let protocols = protocols();
        #[cfg(feature = "databases")]
        if !crate::catalog::is_own()
            && let Some(status) = self.on_servers(&protocols, out)?
        {
            return Ok(status);
        }
        let named = (self.scenario.as_str(), self.property.first().map(String::as_str));
        let (scenario, property) = super::explain::meant(&protocols, named, &self.limits)?;
        let entry = find(&protocols, &scenario)?;
        let protocol = find_protocol(&protocols, entry.protocol)?;
        let property = property.map_or(Ok(known_for(entry)), |it| entry.property(it))?;
        interrupt::listen();
        let reordered = as_on_nodes(entry);
        let found = reordered.as_ref().map(|it| (it, nearest(it, property, &self.limits)));
        let found = found.filter(|(_, it)| it.judged[property].finding.is_violation());
        let (entry, judgement) =
            found.unwrap_or_else(|| (entry, nearest(entry, property, &self.limits)));
        let judged @ Judged { statement, finding, trace, .. } = &judgement.judged[property];
        introduce(entry, judged, out)?;
        if let (Some(cause), None) = (judgement.truncated(), trace) {
            writeln!(out, "{}", styled(Tone::Open, &format!("no counterexample yet: {cause}")))?;
            return Ok(Status::Truncated);
        }
        let violated = trace.as_ref().filter(|_| finding.is_violation());
        let Some((trace, acts)) =
            violated.and_then(|trace| Some((trace, entry.cluster.acts(&trace.path)?)))
        else {
            let said = format!("{}: {finding}, so there is nothing to reenact", statement.name);
            return Err(Failure::Usage(said));
        };
        let told = directions(protocol, entry, &trace.story, &acts).map_err(|reasons| {
            Failure::Usage(format!("nodes cannot reproduce this: {}", reasons.join("; ")))
        })?;
        let told = format!("# {} reenact {} {}\n{told}", program(), entry.name, statement.name);
        if is_numbered_by_clocks(entry) {
            writeln!(out, "{NUMBERED_BY_CLOCKS}")?;
        }
        if let Some(file) = &self.write {
            files::write(file, &told)?;
            let way = if has_nodes() { format!("{} node", program()) } else { "node".to_owned() };
            writeln!(out, "Written. To run it: {way} reenact {}", file.display())?;
            return Ok(Status::Fine);
        }
        let node = super::program::node(self.node.as_deref())?;
        let folder = std::env::temp_dir().join(format!("holdfast-check-{}", std::process::id()));
        fs::create_dir_all(&folder).map_err(Failure::while_doing("making a temporary folder"))?;
        let history = perform(node, &folder, &told, self.by_hand, out);
        // Ignore errors, because the folder is temporary.
        let _ = fs::remove_dir_all(&folder);
        let Some(history) = history? else { return Ok(Status::Truncated) };
        if self.by_hand {
            return Ok(Status::Fine);
        }
        let is_seen = tell(&history, statement, out)?;
        let again = format!("{} reenact {} {} --by-hand", program(), entry.name, statement.name);
        writeln!(
            out,
            "\nTo play the clients yourself, with redis-cli in another terminal:\n  {again}"
        )?;
        Ok(if is_seen { Status::Fine } else { Status::Truncated })
    }
}

/// Prints the violation of `statement` that the nodes' clients saw. Returns whether there was one.
fn tell(history: &str, statement: &Statement, out: &mut dyn Write) -> Result<bool, Failure> {
    let Statement { name, kind, .. } = *statement;
    let (is_guarantee, is_liveness) = (kind == Kind::Guarantee, kind == Kind::Liveness);
    let violated = Violated { name, is_guarantee, is_liveness };
    if seen::tell(history, violated, out)? {
        return Ok(true);
    }
    if seen::has_unsupported_command(history) {
        let said = "nodes cannot reproduce this: they do not offer a command of the trace with these policies";
        return Err(Failure::Usage(said.to_owned()));
    }
    Ok(seen::print_no_violation(history, violated, out)?)
}

/// Runs `node reenact`. Returns the clients' history, if the run was complete.
fn perform(
    mut node: Command,
    folder: &Path,
    told: &str,
    by_hand: bool,
    out: &mut dyn Write,
) -> Result<Option<String>, Failure> {
    let (file, history) = (folder.join("counterexample.toml"), folder.join("history.json"));
    files::write(&file, told)?;
    out.flush()?;
    let doing = format!("running {}", node.get_program().display());
    let status = node
        .arg("reenact")
        .arg(&file)
        .args(by_hand.then_some("--by-hand"))
        .arg("--history")
        .arg(&history)
        .status()
        .map_err(Failure::while_doing(doing))?;
    if !history.is_file() {
        return Err(Failure::Usage("nodes refuse this configuration".to_owned()));
    }
    if !status.success() {
        writeln!(out, "{}", styled(Tone::Open, "The run was not completed."))?;
        return Ok(None);
    }
    fs::read_to_string(&history).map(Some).map_err(Failure::while_doing("reading the history"))
}

/// The same scenario, in which the writers ask replicas at which nodes behave like the model.
/// `None` if that changes nothing.
fn as_on_nodes(entry: &AnyScenario) -> Option<AnyScenario> {
    let AnyCluster(cluster) = &entry.cluster;
    let last = cluster.replicas().last()?.0;
    let loses_a_machine = entry.environment.faults.permanent_crashes > 0;
    let place = |client: u8, at| match (entry.protocol, at) {
        // A tie between versions goes to the higher client, and nodes number theirs by replica.
        ("leaderless", At::Any) => At::Replica(client.min(last)),
        // A home's answer to a forwarded write arrives together with that write.
        ("multi-leader-home-region", _) if loses_a_machine => At::Any,
        (_, _) => at,
    };
    let clients = (0..).zip(entry.clients).map(|(id, client): (u8, _)| {
        let script = client.script.iter().map(|step| match *step {
            Step::Ask(write @ Ask::Write(..), at) => Step::Ask(write, place(id, at)),
            other => other,
        });
        // The leak is bounded, because a process reenacts one scenario.
        Client { script: Vec::leak(script.collect()), ..*client }
    });
    let clients = &*Vec::leak(clients.collect());
    let cluster = AnyCluster(Cluster { clients, ..cluster.clone() });
    (clients != entry.clients).then(|| entry.with_cluster(cluster))
}
