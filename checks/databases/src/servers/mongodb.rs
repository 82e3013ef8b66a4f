//! Runs real MongoDB replica sets.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::Command;

use crate::products::Chosen;
use holdfast_contract::vocabulary::Operation;

use super::Servers;
use super::machine::{Machine, free_port, installed, wait_for};
use super::mongosh::Shell;
use super::network::Network;
use holdfast_scenarios::error::Failure;

const MISSING: &str = "no MongoDB server with mongosh is installed here: see \
                       https://www.mongodb.com/docs/manual/installation, or install both from conda-forge and npm";

/// The election timeout in milliseconds. It is long because this driver triggers elections itself.
const ELECTION: u64 = 120_000;

/// The server and its client.
///
/// # Errors
/// If they are not installed.
pub(super) fn programs() -> Result<(PathBuf, PathBuf), Failure> {
    let programs = installed("mongod", &[]).zip(installed("mongosh", &[]));
    programs.ok_or_else(|| Failure::Usage(MISSING.to_owned()))
}

/// A replica set.
#[derive(Debug)]
pub(super) struct MongoDb {
    machine: Machine,
    server: PathBuf,
    client: PathBuf,
    shells: RefCell<BTreeMap<usize, Shell>>,
    ports: Vec<u16>,
    network: Network,
    /// The write concern and the read concern of clients.
    concerns: (String, String),
}

impl MongoDb {
    /// Starts a replica set of the given number of members, whose clients have these settings. The
    /// first one leads.
    pub(super) fn start(chosen: &Chosen<'_>, members: usize) -> Result<Self, Failure> {
        let (server, client) = programs()?;
        let machine = Machine::new("mongodb")?;
        let ports = (0..members).map(|_| free_port()).collect::<Result<Vec<_>, _>>()?;
        let network = Network::among(&ports, &machine.folder)?;
        let write = chosen.get("w");
        let write = if write == "majority" { "'majority'" } else { write }.to_owned();
        let write = if chosen.is_on("j") { format!("{write}, j: true") } else { write };
        let concerns = (write, chosen.get("read-concern").to_owned());
        let shells = RefCell::default();
        let mut all = Self { machine, server, client, shells, ports, network, concerns };
        for id in 0..members {
            all.run(id)?;
        }
        let hosts = (0..members)
            .map(|id| format!("{{_id: {id}, host: '127.0.0.1:{}'}}", all.network.port(id)));
        let hosts: Vec<_> = hosts.collect();
        let journaled = chosen.is_on("write-concern-majority-journal-default");
        all.query(
            0,
            &format!(
                "rs.initiate({{_id: 'rs', members: [{}], writeConcernMajorityJournalDefault: {journaled}, \
                 settings: {{electionTimeoutMillis: {ELECTION}}}}}).ok",
                hosts.join(", ")
            ),
        )?;
        all.promote(0)?;
        // The first write of a set makes its collection everywhere.
        let first = "db.store.insertOne({_id: 'ready'}, {writeConcern: {w: MEMBERS}}).acknowledged";
        all.query(0, &first.replace("MEMBERS", &members.to_string()))?;
        Ok(all)
    }

    /// The value of an expression at a server.
    fn query(&self, id: usize, expression: &str) -> Result<String, Failure> {
        let mut shells = self.shells.borrow_mut();
        let mut shell = match shells.remove(&id) {
            Some(shell) => shell,
            None => {
                let mut client = Command::new(&self.client);
                client.args(["--quiet", "--norc", "--port", &self.ports[id].to_string()]);
                Shell::start(&mut client)?
            }
        };
        let value = shell.evaluate(expression);
        // A shell ends if it cannot connect: the next question starts another one.
        if shell.is_running() {
            shells.insert(id, shell);
        }
        value
    }
}

impl Servers for MongoDb {
    fn machine(&mut self) -> &mut Machine {
        &mut self.machine
    }

    fn networks(&self) -> &[Network] {
        std::slice::from_ref(&self.network)
    }

    /// Starts the process of a server, and waits until it answers.
    fn run(&mut self, id: usize) -> Result<(), Failure> {
        let folder = self.machine.server_folder(id)?;
        let mut server = self.machine.command(&self.server);
        server.current_dir(&folder).args(["--dbpath", ".", "--bind_ip", "127.0.0.1", "--quiet"]);
        server.args(["--port", &self.ports[id].to_string(), "--replSet", "rs", "--nounixsocket"]);
        server.args(["--wiredTigerCacheSizeGB", "0.25"]);
        self.machine.start(id, &mut server)?;
        let port = self.ports[id];
        self.machine.await_port(id, port, "MongoDB")
    }

    fn version(&self) -> String {
        let said = self.machine.run(Command::new(&self.server).arg("--version"));
        let said = said.unwrap_or_default();
        let version = said.lines().next().and_then(|line| line.strip_prefix("db version v"));
        format!("MongoDB {}", version.unwrap_or_default())
    }

    fn client(&self, id: usize) -> String {
        format!("mongosh --port {}", self.ports[id])
    }

    fn statement(&self, operation: &Operation) -> Option<String> {
        let (write, read) = &self.concerns;
        match operation {
            Operation::Read { key } => Some(format!(
                "db.store.find({{_id: '{key}'}}).readConcern('{read}').toArray()[0]?.value"
            )),
            Operation::Write { key, value } => Some(format!(
                "db.store.replaceOne({{_id: '{key}'}}, {{value: {value}}},\n  {{upsert: true, writeConcern: {{w: {write}}}}})\
                 .acknowledged"
            )),
            _ => None,
        }
    }

    fn shell(&self, id: usize) -> String {
        format!("exec {} --quiet --eval \"$0\"", self.client(id))
    }

    fn is_waiting(&self, id: usize, operation: &Operation) -> bool {
        // The leader has the write at once, and then waits for the others.
        let Operation::Write { key, value } = operation else { return false };
        let written = format!("db.store.findOne({{_id: '{key}'}})?.value");
        self.query(id, &written).is_ok_and(|written| written == value.to_string())
    }

    fn kill(&mut self, id: usize) {
        self.shells.borrow_mut().remove(&id);
        self.machine.kill(id);
        self.network.end(id);
    }

    fn promote(&mut self, id: usize) -> Result<String, Failure> {
        let script = "db.adminCommand({replSetStepUp: 1}).ok";
        // A candidate needs the votes of others, which may not know of each other yet.
        wait_for(&format!("MongoDB: member {id} is not elected"), || {
            // ignored: another try follows.
            let _ = self.query(id, script);
            self.query(id, "db.hello().isWritablePrimary").is_ok_and(|leads| leads == "true")
        })?;
        Ok(script.to_owned())
    }

    fn rejoin(&mut self, id: usize, _: usize) -> Result<(), Failure> {
        self.network.connect(id);
        if !self.machine.is_running(id) {
            self.run(id)?;
        }
        let follows =
            "['SECONDARY', 'PRIMARY'].includes(rs.status().members.find(one => one.self).stateStr)";
        let problem = format!("MongoDB: member {id} does not follow");
        wait_for(&problem, || self.query(id, follows).is_ok_and(|follows| follows == "true"))
    }

    fn value(&self, name: &str) -> Option<String> {
        // The defaults of clients, which the set tells, and of the set.
        let script = match name {
            "w" => "db.adminCommand({getDefaultRWConcern: 1}).defaultWriteConcern.w",
            "readConcern" => "db.adminCommand({getDefaultRWConcern: 1}).defaultReadConcern.level",
            _ => "rs.conf().writeConcernMajorityJournalDefault",
        };
        self.query(0, script).ok()
    }

    fn accepts(&self, line: &str) -> bool {
        let Some((name, value)) = line.split_once(": ") else { return false };
        let script = match name {
            "w" => {
                format!("db.store.insertOne({{}}, {{writeConcern: {{w: {value}}}}}).acknowledged")
            }
            "readConcern" => {
                format!("db.store.find().readConcern('{value}').toArray().length >= 0")
            }
            _ => return value == "true" || value == "false",
        };
        self.query(0, &script).is_ok_and(|said| said == "true")
    }
}
