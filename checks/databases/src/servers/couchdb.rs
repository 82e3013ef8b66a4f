//! CouchDB nodes that replicate to each other. Each node answers clients without waiting for the
//! others.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use crate::products::Chosen;
use holdfast_contract::vocabulary::Operation;

use super::Servers;
use super::machine::{Machine, free_port, installed, until};
use super::relay::Relay;
use holdfast_scenarios::error::Failure;

const MISSING: &str = "no CouchDB server with curl is installed here: see https://docs.couchdb.org/en/stable/install, or \
                       install couchdb from conda-forge";

/// Without a name, a node needs no port mapper.
const ARGUMENTS: &str =
    "-kernel error_logger silent\n-sasl sasl_error_logger false\n+Bd -noinput\n";

/// The shell command of a client: it prints the value of a document, and nothing if there is none.
const CLIENT: &str = r#"said=$(eval "CLIENT$0") || exit 1
case $said in *'"not_found"'*) exit 0 ;; *'"error"'*) echo "$said" >&2; exit 1 ;; esac
echo "$said" | sed -n 's/.*"value":"\([^"]*\)".*/\1/p'"#;

/// The script that starts a server, and the folder with its default configuration.
///
/// # Errors
/// If it is not installed.
pub(super) fn programs() -> Result<(PathBuf, PathBuf), Failure> {
    let beside = ["/opt/couchdb/bin/couchdb"].map(PathBuf::from).into_iter();
    let found = installed("couchdb", &[]).into_iter().chain(beside);
    let mut found = found.filter_map(|script| fs::canonicalize(script).ok()).filter_map(|script| {
        let defaults = script.parent()?.parent()?.join("etc/default.ini");
        defaults.is_file().then_some((script, defaults))
    });
    let found = found.next().filter(|_| installed("curl", &[]).is_some());
    found.ok_or_else(|| Failure::Usage(MISSING.to_owned()))
}

/// Nodes that replicate to each other.
#[derive(Debug)]
pub(super) struct CouchDb {
    machine: Machine,
    script: PathBuf,
    defaults: PathBuf,
    ports: Vec<u16>,
    /// The relay through which peers reach each node.
    relays: Vec<Relay>,
    /// Whether readers ask for conflicting revisions.
    conflicts: bool,
}

impl CouchDb {
    /// Starts the given number of nodes.
    pub(super) fn start(chosen: &Chosen<'_>, nodes: usize) -> Result<Self, Failure> {
        let (script, defaults) = programs()?;
        let machine = Machine::new("couchdb")?;
        let ports = (0..nodes).map(|_| free_port()).collect::<Result<Vec<_>, _>>()?;
        let relays = ports.iter().map(|port| Relay::to(*port)).collect::<Result<_, _>>();
        let relays = relays.map_err(Failure::while_doing("starting relays"))?;
        let conflicts = chosen.is_on("conflicts");
        let mut all = Self { machine, script, defaults, ports, relays, conflicts };
        for id in 0..nodes {
            all.run(id)?;
        }
        for id in 0..nodes {
            all.await_ready(id)?;
            all.query(id, "/store -X PUT")?;
        }
        for (from, relay) in all.relays.iter().enumerate() {
            for to in (0..nodes).filter(|to| *to != from) {
                all.query(to, &replication(relay.port, all.ports[to]))?;
            }
        }
        Ok(all)
    }

    /// Sends `request` to a server's HTTP API, and returns the response.
    fn query(&self, id: usize, request: &str) -> Result<String, Failure> {
        let request = format!("curl -sSf --max-time 60 {}{request}", url(self.ports[id]));
        self.machine.run(Command::new("sh").args(["-c", &request]))
    }
}

/// The address of the node at `port`.
fn url(port: u16) -> String {
    format!("http://admin:admin@127.0.0.1:{port}")
}

/// The request that replicates from the node at port `from` to the node at port `to`.
fn replication(from: u16, to: u16) -> String {
    format!(
        "/_replicate -H 'Content-Type: application/json' \
         -d '{{\"source\": \"{}/store\", \"target\": \"{}/store\", \"continuous\": true}}'",
        url(from),
        url(to)
    )
}

impl Servers for CouchDb {
    fn machine(&mut self) -> &mut Machine {
        &mut self.machine
    }

    /// Starts the process of a node.
    fn run(&mut self, id: usize) -> Result<(), Failure> {
        let folder = self.machine.server_folder(id)?;
        let data = folder.display();
        let own = format!(
            "[couchdb]\nsingle_node = true\ndatabase_dir = {data}\nview_index_dir = {data}\n\
             [chttpd]\nbind_address = 127.0.0.1\nport = {}\n[httpd]\nbind_address = 127.0.0.1\nport = 0\n\
             [replicator]\nstartup_jitter = 0\n",
            self.ports[id]
        );
        // The server writes the hash of the password to its last file.
        let files = [("own.ini", own.as_str()), ("vm.args", ARGUMENTS)];
        let written = files.iter().try_for_each(|(name, text)| fs::write(folder.join(name), text));
        written.map_err(Failure::while_doing("writing the configuration of CouchDB"))?;
        let mut account = self.machine.command("sh".as_ref());
        account.current_dir(&folder);
        self.machine
            .run(account.args(["-c", "printf '[admins]\nadmin = admin\n' >account.ini"]))?;
        let files = [&self.defaults, &folder.join("own.ini"), &folder.join("account.ini")];
        let files = files.map(|file: &PathBuf| file.display().to_string()).join(" ");
        let mut server = self.machine.command(&self.script);
        server.env("COUCHDB_INI_FILES", files).env("COUCHDB_ARGS_FILE", folder.join("vm.args"));
        self.machine.start(id, server.env("HOME", &folder))
    }

    /// Waits until a node serves clients.
    fn await_ready(&mut self, id: usize) -> Result<(), Failure> {
        let is_there = |all: &Self| all.query(id, "/_up").is_ok();
        let is_ready = until(|| is_there(self) || !self.machine.is_running(id)) && is_there(self);
        self.machine.require(id, is_ready, &format!("CouchDB: node {id} does not answer"))
    }

    fn version(&self) -> String {
        let said = self.query(0, "/").unwrap_or_default();
        let said: serde_json::Value = serde_json::from_str(&said).unwrap_or_default();
        format!("CouchDB {}", said["version"].as_str().unwrap_or_default())
    }

    fn client(&self, id: usize) -> String {
        format!("curl -sS {}/store", url(self.ports[id]))
    }

    fn statement(&self, operation: &Operation) -> Option<String> {
        match operation {
            Operation::Read { key } => {
                let conflicts = if self.conflicts { "?conflicts=true" } else { "" };
                Some(format!("/{key}{conflicts}"))
            }
            Operation::Write { key, value } => {
                Some(format!("/{key} -X PUT -d '{{\"value\": \"{value}\"}}'"))
            }
            _ => None,
        }
    }

    fn shell(&self, id: usize) -> String {
        CLIENT.replace("CLIENT", &self.client(id))
    }

    fn lag(&self, _: &str) -> String {
        "Replication lags: what the nodes send is held back.".to_owned()
    }

    fn hold(&mut self, _: usize) {
        self.relays.iter().for_each(|relay| relay.valve.hold());
    }

    /// Both nodes receive what the other one has, and choose the same winner.
    fn replicate(&mut self, to: usize) {
        self.relays.iter().for_each(|relay| relay.valve.open());
        let known =
            |id: usize| self.query(id, "/store/_all_docs?include_docs=true&conflicts=true").ok();
        until(|| known(0).is_some() && known(0) == known(to));
    }

    fn rejoin(&mut self, id: usize, _: usize) -> Result<(), Failure> {
        self.start_again(id)
    }
}
