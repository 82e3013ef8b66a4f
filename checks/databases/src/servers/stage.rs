//! Performs the steps of a trace on real servers and their clients, and prints each command with
//! its reply.

use std::collections::BTreeMap;
use std::io::{Read, Write, sink};
use std::process::{Child, Command, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};

use crate::products::Outcome;
use holdfast_contract::vocabulary::{ClientId, Key, Operation};
use serde_json::json;

use super::Servers;
use super::actions::ServerAction;
use super::machine::until;
use holdfast_scenarios::error::Failure;
use holdfast_text::capitalised;

/// How long a client waits for a server that may have no answer.
const A_MOMENT: Duration = Duration::from_secs(4);

/// Servers with clients, and what the clients saw.
pub(super) struct Stage<'a> {
    pub(super) servers: &'a mut dyn Servers,
    pub(super) names: Vec<String>,
    /// The server that plays each replica of the trace.
    cast: Vec<usize>,
    /// The clients that wait for an answer.
    clients: BTreeMap<ClientId, (Operation, Child)>,
    /// The lines of the history.
    history: Vec<serde_json::Value>,
    step: usize,
}

impl<'a> Stage<'a> {
    pub(super) fn new(servers: &'a mut dyn Servers, names: &[String]) -> Self {
        let (names, cast) = (names.to_vec(), (0..names.len()).collect());
        Self { servers, names, cast, clients: BTreeMap::new(), history: Vec::new(), step: 0 }
    }

    /// The server that plays a replica of the trace.
    pub(super) fn server(&self, replica: usize) -> usize {
        self.cast[replica]
    }

    /// What the clients saw, in the format of `check judge`.
    pub(super) fn history(&self) -> String {
        self.history.iter().map(|line| format!("{line}\n")).collect()
    }

    pub(super) fn perform(
        &mut self,
        deed: &ServerAction,
        out: &mut dyn Write,
    ) -> Result<(), Failure> {
        match &deed.played(|replica| self.server(replica)) {
            ServerAction::Ask { client, at, operation } => {
                if self.ask(*client, *at, operation, out)? {
                    writeln!(out, "       (waits)")?;
                } else {
                    self.hear(*client, false, out)?;
                }
            }
            ServerAction::Hear { client } if self.clients.contains_key(client) => {
                self.tell(&format!("Client {} is answered:", client.0), out)?;
                self.hear(*client, true, out)?;
            }
            // It was answered at once.
            ServerAction::Hear { .. } => {}
            ServerAction::CutOff(id) => {
                self.servers.cut_off(*id);
                let (one, how) = (the(&self.names[*id]), self.servers.isolation());
                self.tell(&format!("{one} {how}."), out)?;
            }
            ServerAction::Replicate { to } => {
                self.servers.replicate(*to);
                self.tell(
                    &format!(
                        "{} receives what {} has.",
                        the(&self.names[*to]),
                        the(&self.names[0])
                    ),
                    out,
                )?;
            }
            ServerAction::Kill(id) => {
                self.tell(&format!("The process of the {} is killed.", self.names[*id]), out)?;
                self.servers.kill(*id);
            }
            ServerAction::Start(id) => {
                self.tell(&format!("The {} starts again.", self.names[*id]), out)?;
                self.servers.start_again(*id)?;
            }
            ServerAction::StopWaiting(id) => self.stop_waiting(*id, out)?,
            ServerAction::Promote { follower, old } => {
                let fails = old.map(|old| {
                    self.servers.kill(old);
                    format!("The {} fails, and ", self.names[old])
                });
                let elected = self.servers.elected(*follower)?;
                for server in &mut self.cast {
                    if [*follower, elected].contains(server) {
                        *server = *follower + elected - *server;
                    }
                }
                let how = if self.servers.elects() { "elected" } else { "promoted" };
                let command = self.servers.promote(elected)?;
                let end = if command.is_empty() { '.' } else { ':' };
                let promoted = format!(
                    "{}{} is {how}{end}",
                    fails.unwrap_or_default(),
                    the(&self.names[elected])
                );
                self.tell(&promoted, out)?;
                type_in(&command, out)?;
            }
        }
        Ok(())
    }

    /// Holds back what the leader sends to its followers.
    pub(super) fn lag(&mut self, out: &mut dyn Write) -> Result<(), Failure> {
        self.servers.hold(0);
        self.tell(&self.servers.lag(&the(&self.names[0])), out)
    }

    /// A leader answers a client although its followers do not.
    fn stop_waiting(&mut self, id: usize, out: &mut dyn Write) -> Result<(), Failure> {
        let name = self.names[id].clone();
        if let Some(patience) = self.servers.patience() {
            let waited = format!(
                "After {} seconds without its followers, the {name} goes on alone.",
                patience.as_secs()
            );
            return self.tell(&waited, out);
        }
        // A leader shows what waits when it restarts.
        self.perform(&ServerAction::Kill(id), out)?;
        self.perform(&ServerAction::Start(id), out)
    }

    fn tell(&mut self, what: &str, out: &mut dyn Write) -> Result<(), Failure> {
        self.step += 1;
        writeln!(out, "{:3}. {}", self.step, capitalised(what))?;
        Ok(out.flush()?)
    }

    /// Sends a client's statement. Returns whether it waits for other servers: otherwise, it has
    /// ended.
    pub(super) fn ask(
        &mut self,
        client: ClientId,
        at: usize,
        operation: &Operation,
        out: &mut dyn Write,
    ) -> Result<bool, Failure> {
        let mut child = self.send(client, at, operation, out)?;
        let writes = matches!(operation, Operation::Write { .. });
        until(|| {
            let has_ended = !matches!(child.try_wait(), Ok(None));
            has_ended || writes && self.servers.is_waiting(at, operation)
        });
        let waits = child.try_wait()?.is_none();
        self.clients.insert(client, (operation.clone(), child));
        Ok(waits)
    }

    /// Sends a read with a short timeout, because the server may be unable to answer. A later reply
    /// is ignored.
    pub(super) fn try_to_read(
        &mut self,
        client: ClientId,
        at: usize,
        key: &Key,
    ) -> Result<(), Failure> {
        let operation = Operation::Read { key: key.clone() };
        let mut child = self.send(client, at, &operation, &mut sink())?;
        let begun = Instant::now();
        while matches!(child.try_wait(), Ok(None)) && begun.elapsed() < A_MOMENT {
            sleep(Duration::from_millis(50));
        }
        self.clients.insert(client, (operation, child));
        self.hear(client, false, &mut sink()).map(drop)
    }

    /// Starts a client with its statement.
    fn send(
        &mut self,
        client: ClientId,
        at: usize,
        operation: &Operation,
        out: &mut dyn Write,
    ) -> Result<Child, Failure> {
        let Some(statement) = self.servers.statement(operation) else {
            return Err(Failure::Usage(format!("no command of this database asks to {operation}")));
        };
        self.tell(&format!("Client {} asks {}:", client.0, the(&self.names[at])), out)?;
        type_in(&statement, out)?;
        let child = Command::new("sh")
            .args(["-c", &self.servers.shell(at), &statement])
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn();
        let child = child.map_err(Failure::while_doing("starting a client"))?;
        self.history.push(line(client, "invoke", operation, None));
        Ok(child)
    }

    /// Returns a client's answer, if there is one. Waits for it, if it `is_awaited`.
    pub(super) fn hear(
        &mut self,
        client: ClientId,
        is_awaited: bool,
        out: &mut dyn Write,
    ) -> Result<Option<String>, Failure> {
        let Some((operation, mut child)) = self.clients.remove(&client) else { return Ok(None) };
        if is_awaited {
            until(|| !matches!(child.try_wait(), Ok(None)));
        }
        let is_answered = child.try_wait()?.is_some_and(|status| status.success());
        let answer = if is_answered {
            read_all(child.stdout.as_mut())
        } else if child.try_wait()?.is_some() {
            let said = read_all(child.stderr.as_mut());
            said.lines().last().unwrap_or("(refused)").to_owned()
        } else {
            format!("(client {} has no answer)", client.0)
        };
        // ignored: it has ended, if it answered.
        let _ = child.kill().and_then(|()| child.wait());
        let shown = match (&operation, &*answer) {
            (Operation::Read { .. }, "") => "(nothing)",
            (_, "") => "(done)",
            (_, answer) => answer,
        };
        for shown in shown.lines() {
            writeln!(out, "       {shown}")?;
        }
        let kind = if is_answered { "ok" } else { "info" };
        self.history.push(line(client, kind, &operation, Some(&answer)));
        Ok(is_answered.then_some(answer))
    }

    /// Reads the written data from the final leader with another client, unless the last step
    /// already did so.
    pub(super) fn look(
        &mut self,
        leader: usize,
        deeds: &[ServerAction],
        out: &mut dyn Write,
    ) -> Result<(), Failure> {
        for client in self.clients.keys().copied().collect::<Vec<_>>() {
            self.hear(client, false, &mut sink())?;
        }
        let written = deeds.iter().find_map(|deed| match deed {
            ServerAction::Ask { operation: Operation::Write { key, .. }, .. } => Some(key.clone()),
            _ => None,
        });
        let Some(key) = written else { return Ok(()) };
        let read = Operation::Read { key };
        let asked = deeds.iter().filter_map(|deed| match deed {
            ServerAction::Ask { client, at, operation } => Some((*client, *at, operation)),
            _ => None,
        });
        if asked.clone().next_back().is_some_and(|(_, at, last)| (at, last) == (leader, &read)) {
            return Ok(());
        }
        let reader = ClientId(1 + asked.map(|(client, ..)| client.0).max().unwrap_or_default());
        self.ask(reader, leader, &read, out)?;
        self.hear(reader, true, out).map(drop)
    }
}

/// Prints a statement as it is typed.
fn type_in(statement: &str, out: &mut dyn Write) -> Result<(), Failure> {
    for line in statement.lines() {
        writeln!(out, "       > {line}")?;
    }
    Ok(())
}

/// Reads the output of a client that has exited.
fn read_all(output: Option<&mut impl Read>) -> String {
    let mut text = String::new();
    if let Some(output) = output {
        // ignored: what is no text was no answer.
        let _ = output.read_to_string(&mut text);
    }
    text.trim_end().to_owned()
}

/// A line of the history, in the format of `check judge`.
fn line(
    client: ClientId,
    kind: &str,
    operation: &Operation,
    answer: Option<&str>,
) -> serde_json::Value {
    let (function, key, value) = match operation {
        Operation::Read { key } => {
            let read = answer.filter(|answer| !answer.is_empty() && kind == "ok");
            ("read", key.to_string(), read.map_or(serde_json::Value::Null, |read| json!(read)))
        }
        Operation::Write { key, value } => ("write", key.to_string(), json!(value.to_string())),
        _ => ("other", String::new(), serde_json::Value::Null),
    };
    json!({"process": client.0, "type": kind, "f": function, "key": key, "value": value})
}

/// A value that was acknowledged or read earlier, but that the last read of `stage` did not return.
pub(super) fn missing(stage: &Stage<'_>, leader: usize) -> Option<(Outcome, String)> {
    let is_read = |line: &serde_json::Value| line["f"] == "read" && line["type"] == "ok";
    let (last, before) = stage.history[..=stage.history.iter().rposition(is_read)?].split_last()?;
    let known = |line: &&serde_json::Value| {
        line["type"] == "ok" && line["key"] == last["key"] && !line["value"].is_null()
    };
    let known: Vec<_> = before.iter().filter(known).collect();
    let write = known.iter().rfind(|line| line["f"] == "write");
    let line = write.or_else(|| known.last()).filter(|line| line["value"] != last["value"])?;
    let (outcome, what, how) = if line["f"] == "write" {
        (Outcome::Lost, "Lost", "acknowledged")
    } else {
        (Outcome::Undone, "Undone", "read")
    };
    let text = |name: &str| line[name].as_str().unwrap_or_default();
    let leader = the(&stage.names[leader]);
    let instead = last["value"].as_str().map(|value| format!("has {value} instead"));
    let missing = format!(
        "{what}: {} = {} was {how}, and {leader} {}.",
        text("key"),
        text("value"),
        instead.as_deref().unwrap_or("does not have it")
    );
    Some((outcome, missing))
}

/// A server in a sentence: the primary, standby a.
fn the(name: &str) -> String {
    if name.contains(' ') { name.to_owned() } else { format!("the {name}") }
}
