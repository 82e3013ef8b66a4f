//! PostgreSQL servers that are managed by Patroni, which promotes a standby once the primary's
//! lease has expired.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use crate::products::Chosen;
use holdfast_contract::vocabulary::Operation;
use serde_json::{Value, json};

use super::machine::{Machine, free_port, installed, until};
use super::network::Network;
use super::postgresql::{WAITING, client, question, statement};
use super::{Servers, etcd, postgresql};
use holdfast_scenarios::error::Failure;

const MISSING: &str = "no Patroni with PostgreSQL, etcd and curl is installed here: apt-get install patroni postgresql \
                       etcd-server etcd-client curl, or the packages of your system";

/// Python runs this first. Patroni starts PostgreSQL in a process group of its own, which would
/// outlive this program.
const ONE_GROUP: &str = "import os\nos.setsid = lambda: None\n";

/// Patroni, the folder of PostgreSQL's programs, and etcd.
///
/// # Errors
/// If they are not installed.
pub(super) fn programs() -> Result<[PathBuf; 3], Failure> {
    let patroni = installed("patroni", &[]).filter(|_| installed("curl", &[]).is_some());
    let others = postgresql::programs().ok().zip(etcd::programs().ok());
    let found = patroni.zip(others).map(|(patroni, (tools, (etcd, _)))| [patroni, tools, etcd]);
    found.ok_or_else(|| Failure::Usage(MISSING.to_owned()))
}

/// A primary with its standbys, and the store with the lease.
#[derive(Debug)]
pub(super) struct Patroni {
    machine: Machine,
    patroni: PathBuf,
    tools: PathBuf,
    /// The ports of each server: of PostgreSQL and of Patroni.
    ports: Vec<[u16; 2]>,
    /// The port of etcd.
    store: u16,
    network: Network,
    settings: Vec<String>,
}

impl Patroni {
    /// Starts the given number of servers with these settings. The first one is the primary.
    pub(super) fn start(chosen: &Chosen<'_>, servers: usize) -> Result<Self, Failure> {
        let [patroni, tools, etcd] = programs()?;
        let mut machine = Machine::new("postgres")?;
        let ports = (0..servers).map(|_| Ok([free_port()?, free_port()?]));
        let ports = ports.collect::<Result<Vec<_>, Failure>>()?;
        let among: Vec<_> = ports.iter().map(|[port, _]| *port).collect();
        let network = Network::among(&among, &machine.folder)?;
        fs::write(machine.folder.join("sitecustomize.py"), ONE_GROUP)
            .map_err(Failure::while_doing("configuring Python"))?;
        let store = free_port()?;
        let url = |port: u16| format!("http://127.0.0.1:{port}");
        let mut server = machine.command(&etcd);
        server.args(["--data-dir", "etcd", "--listen-peer-urls", &url(free_port()?)]);
        for name in ["--listen-client-urls", "--advertise-client-urls"] {
            server.args([name, &url(store)]);
        }
        machine.start(servers, &mut server)?;
        machine.await_port(servers, store, "etcd")?;
        if chosen.get("synchronous-commit") != "on" || !chosen.is_on("fsync") {
            return Err(Failure::Usage(
                "synchronous_commit and fsync are tried without Patroni only: reenact postgresql"
                    .to_owned(),
            ));
        }
        let settings = chosen.lines();
        let mut all = Self { machine, patroni, tools, ports, store, network, settings };
        // The first one leads. The others start as its copies.
        all.run(0)?;
        all.elected(0)?;
        all.query(0, "CREATE TABLE store (x int, y int, z int)")?;
        all.query(0, "INSERT INTO store VALUES (NULL, NULL, NULL)")?;
        (1..servers).try_for_each(|id| all.start_again(id))?;
        Ok(all)
    }

    /// Fetches `path` from a server's Patroni API.
    fn asked(&self, id: usize, path: &str) -> Option<String> {
        let url = format!("http://127.0.0.1:{}/{path}", self.ports[id][1]);
        self.machine.run(Command::new("curl").args(["-sSf", "--max-time", "5", &url])).ok()
    }

    /// The primary that a server knows, once it accepts writes.
    fn primary(&self, id: usize) -> Option<usize> {
        let cluster: Value = serde_json::from_str(&self.asked(id, "cluster")?).ok()?;
        let primary = cluster["members"].as_array()?.iter().find(|one| one["role"] == "leader")?;
        let primary = primary["name"].as_str()?.strip_prefix("server")?.parse().ok()?;
        let is_promoted = self.query(primary, "SELECT pg_is_in_recovery()").ok()? == "f";
        is_promoted.then_some(primary)
    }

    fn query(&self, id: usize, sql: &str) -> Result<String, Failure> {
        self.machine.run(&mut question(&self.tools, self.ports[id][0], sql))
    }
}

impl Servers for Patroni {
    fn machine(&mut self) -> &mut Machine {
        &mut self.machine
    }

    fn networks(&self) -> &[Network] {
        std::slice::from_ref(&self.network)
    }

    /// Starts the Patroni of a server, which starts PostgreSQL.
    fn run(&mut self, id: usize) -> Result<(), Failure> {
        let [port, api] = self.ports[id].map(|port| format!("127.0.0.1:{port}"));
        let mut shared = json!({"ttl": 20, "loop_wait": 1, "retry_timeout": 3});
        for (name, value) in self.settings.iter().filter_map(|line| line.split_once(": ")) {
            shared[name] = serde_json::from_str(value).unwrap_or_else(|_| json!(value));
        }
        let configuration = json!({
            "scope": "holdfast",
            "name": format!("server{id}"),
            "restapi": {"listen": api, "connect_address": api},
            "etcd3": {"host": format!("127.0.0.1:{}", self.store)},
            "watchdog": {"mode": "off"},
            "bootstrap": {"dcs": shared, "initdb": [{"auth": "trust"}, "no-sync"]},
            "postgresql": {
                "listen": port,
                "connect_address": format!("127.0.0.1:{}", self.network.port(id)),
                "data_dir": self.machine.folder.join(id.to_string()),
                "bin_dir": self.tools,
                "use_pg_rewind": true,
                "basebackup": [{"checkpoint": "fast"}],
                "authentication": {
                    "superuser": {"username": "postgres"},
                    "replication": {"username": "postgres"},
                },
                "parameters": {"unix_socket_directories": "", "shared_buffers": "1MB"},
            },
        });
        // What is written in JSON is YAML, too.
        let file = self.machine.folder.join(format!("{id}.yml"));
        fs::write(&file, configuration.to_string())
            .map_err(Failure::while_doing("writing the configuration of Patroni"))?;
        let mut server = self.machine.command(&self.patroni);
        server.env("PYTHONPATH", &self.machine.folder).env("HOME", &self.machine.folder);
        self.machine.start(id, server.arg(&file))
    }

    /// Waits until a server follows a primary, which has a synchronous standby if it is to have
    /// one.
    fn await_ready(&mut self, id: usize) -> Result<(), Failure> {
        let is_synchronous =
            self.settings.iter().any(|line| line.starts_with("synchronous_mode: "));
        let follows = |all: &Self| {
            let is_enough = |cluster: String| !is_synchronous || cluster.contains("_standby\"");
            all.asked(id, "health").is_some()
                && all.primary(id).is_some()
                && all.asked(id, "cluster").is_some_and(is_enough)
        };
        let is_ready = until(|| follows(self) || !self.machine.is_running(id)) && follows(self);
        self.machine.require(id, is_ready, &format!("Patroni: server {id} does not follow"))
    }

    fn version(&self) -> String {
        let said = self.machine.run(Command::new(&self.patroni).arg("--version"));
        let server = self.query(0, "SHOW server_version").unwrap_or_default();
        let server = server.split(' ').next().unwrap_or_default();
        let said = said.unwrap_or_default();
        format!("Patroni {} (PostgreSQL {server})", said.rsplit(' ').next().unwrap_or_default())
    }

    fn client(&self, id: usize) -> String {
        client(self.ports[id][0])
    }

    fn statement(&self, operation: &Operation) -> Option<String> {
        statement(operation)
    }

    fn shell(&self, id: usize) -> String {
        format!("exec {} -Atc \"$0\"", self.client(id))
    }

    fn is_waiting(&self, id: usize, _: &Operation) -> bool {
        self.query(id, WAITING).is_ok_and(|waiting| waiting != "0")
    }

    /// Without a pause, Patroni would stop a primary before its lease ends.
    fn cut_off(&mut self, id: usize) {
        self.network.cut_off(id);
        self.machine.send(id, "STOP");
    }

    fn isolation(&self) -> &'static str {
        "is cut off from the others, and its Patroni is paused"
    }

    fn elects(&self) -> bool {
        false
    }

    fn elected(&mut self, wanted: usize) -> Result<usize, Failure> {
        self.network.elected("Patroni", &self.machine, || self.primary(wanted))
    }
}
