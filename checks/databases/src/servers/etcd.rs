//! Runs real etcd clusters.

use std::path::PathBuf;
use std::process::Command;

use crate::products::Chosen;
use holdfast_contract::vocabulary::Operation;

use super::Servers;
use super::machine::{Machine, free_port, installed, until, wait_for};
use super::network::Network;
use holdfast_scenarios::error::Failure;

const MISSING: &str = "no etcd server with etcdctl is installed here: apt-get install etcd-server etcd-client, or the \
                       packages of your system";

/// The server and its client.
///
/// # Errors
/// If they are not installed.
pub(super) fn programs() -> Result<(PathBuf, PathBuf), Failure> {
    let programs = installed("etcd", &[]).zip(installed("etcdctl", &[]));
    programs.ok_or_else(|| Failure::Usage(MISSING.to_owned()))
}

/// The members of a cluster.
#[derive(Debug)]
pub(super) struct Etcd {
    machine: Machine,
    server: PathBuf,
    client: PathBuf,
    ports: Vec<u16>,
    /// The port of each member for the others.
    peers: Vec<u16>,
    network: Network,
    /// The consistency of reads.
    consistency: String,
    /// The settings of each member.
    settings: Vec<String>,
}

impl Etcd {
    /// Starts a cluster of the given number of members with these settings. The first one leads.
    pub(super) fn start(chosen: &Chosen<'_>, members: usize) -> Result<Self, Failure> {
        let (server, client) = programs()?;
        let machine = Machine::new("etcd")?;
        let ports = || (0..members).map(|_| free_port()).collect::<Result<Vec<_>, _>>();
        let (ports, peers) = (ports()?, ports()?);
        let network = Network::among(&peers, &machine.folder)?;
        let is_unsafe = chosen.is_on("unsafe-no-fsync");
        let settings = is_unsafe.then(|| "--unsafe-no-fsync".to_owned()).into_iter().collect();
        let consistency = chosen.get("consistency").to_owned();
        let mut all =
            Self { machine, server, client, ports, peers, network, consistency, settings };
        for id in 0..members {
            all.run(id)?;
        }
        for id in 0..members {
            all.await_ready(id)?;
        }
        all.promote(0)?;
        Ok(all)
    }

    fn query(&self, id: usize, words: &[&str]) -> Result<String, Failure> {
        let mut client = Command::new(&self.client);
        client.env("ETCDCTL_API", "3").arg(format!("--endpoints=127.0.0.1:{}", self.ports[id]));
        self.machine.run(client.args(words))
    }

    /// The number of a member and that of its leader, in hexadecimal digits.
    fn numbers(&self, id: usize) -> Option<(String, String)> {
        let status = self.query(id, &["endpoint", "status", "-w", "json"]).ok()?;
        let status: serde_json::Value = serde_json::from_str(&status).ok()?;
        let status = &status[0]["Status"];
        let number = |value: &serde_json::Value| Some(format!("{:x}", value.as_u64()?));
        Some((number(&status["header"]["member_id"])?, number(&status["leader"])?))
    }
}

impl Servers for Etcd {
    fn machine(&mut self) -> &mut Machine {
        &mut self.machine
    }

    fn networks(&self) -> &[Network] {
        std::slice::from_ref(&self.network)
    }

    /// Starts the process of a member.
    fn run(&mut self, id: usize) -> Result<(), Failure> {
        let folder = self.machine.server_folder(id)?;
        let url = |port: u16| format!("http://127.0.0.1:{port}");
        let members = (0..self.ports.len())
            .map(|member| format!("{member}={}", url(self.network.port(member))));
        let members: Vec<_> = members.collect();
        let mut server = self.machine.command(&self.server);
        server.current_dir(&folder).args(["--data-dir", "data", "--name", &id.to_string()]);
        server.args(["--initial-cluster", &members.join(",")]);
        server.args(["--initial-advertise-peer-urls", &url(self.network.port(id))]);
        server.args(["--listen-peer-urls", &url(self.peers[id])]);
        for name in ["--listen-client-urls", "--advertise-client-urls"] {
            server.args([name, &url(self.ports[id])]);
        }
        self.machine.start(id, server.args(&self.settings))
    }

    /// Waits until a member answers.
    fn await_ready(&mut self, id: usize) -> Result<(), Failure> {
        let port = self.ports[id];
        self.machine.await_port(id, port, "etcd")?;
        let is_ready = until(|| self.query(id, &["get", "ready"]).is_ok());
        self.machine.require(id, is_ready, &format!("etcd: member {id} does not answer"))
    }

    fn version(&self) -> String {
        let said = self.machine.run(Command::new(&self.server).arg("--version"));
        let said = said.unwrap_or_default();
        let version = said.lines().find_map(|line| line.strip_prefix("etcd Version: "));
        format!("etcd {}", version.unwrap_or_default())
    }

    fn client(&self, id: usize) -> String {
        format!("etcdctl --endpoints=127.0.0.1:{}", self.ports[id])
    }

    fn statement(&self, operation: &Operation) -> Option<String> {
        match operation {
            Operation::Read { key } => {
                let consistency = &self.consistency;
                Some(format!("get {key} --print-value-only --consistency={consistency}"))
            }
            Operation::Write { key, value } => Some(format!("put {key} {value}")),
            _ => None,
        }
    }

    fn shell(&self, id: usize) -> String {
        format!("exec {} $0", self.client(id))
    }

    fn promote(&mut self, id: usize) -> Result<String, Failure> {
        let mut command = String::new();
        // The members elect one of them, which hands over.
        wait_for(&format!("etcd: member {id} is not elected"), || {
            let Some((own, leader)) = self.numbers(id) else { return false };
            if own == leader {
                return true;
            }
            let leads = |other: &usize| self.numbers(*other).is_some_and(|(own, _)| own == leader);
            let others = (0..self.ports.len()).filter(|other| *other != id);
            if let Some(leader) = others.into_iter().find(leads) {
                command = format!("move-leader {own}");
                // ignored: another try follows.
                let _ = self.query(leader, &["move-leader", &own]);
            }
            false
        })?;
        Ok(command)
    }

    fn value(&self, name: &str) -> Option<String> {
        if name == "unsafe-no-fsync" {
            // A flag that is off unless it is given.
            return self.accepts(name).then(|| "false".to_owned());
        }
        let help = self.query(0, &["get", "--help"]).ok()?;
        let line = help.lines().find(|line| line.contains(name))?;
        line.split('"').nth(1).map(str::to_owned)
    }

    fn accepts(&self, line: &str) -> bool {
        if line.starts_with("--consistency") {
            return self.query(0, &["get", "ready", line]).is_ok();
        }
        let mut server = Command::new(&self.server);
        let flag = format!("--{}", line.replace(": ", "="));
        self.machine.run(server.args([&flag, "--version"])).is_ok()
    }
}
