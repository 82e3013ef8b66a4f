//! Runs real Consul servers.

use std::collections::BTreeSet;
use std::net::Ipv4Addr;
use std::path::PathBuf;
use std::process::Command;

use crate::products::Chosen;
use holdfast_contract::vocabulary::Operation;

use super::Servers;
use super::machine::{Machine, free_port, installed, until, until_first_leads};
use super::network::Network;
use holdfast_scenarios::error::Failure;

const MISSING: &str = "no Consul server with curl is installed here: see https://developer.hashicorp.com/consul/install, or \
                       install it from conda-forge";

/// The address that servers advertise. Replication goes through relays at this address, while
/// gossip bypasses them.
const ANNOUNCED: Ipv4Addr = Ipv4Addr::new(127, 0, 1, 1);

/// The shell command that queues several requests at a paused leader. On resuming, the leader
/// answers some of them on its own, before it detects how much time has passed.
const RESUMED: &str = "for _ in 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20; do
  eval \"said=\\$(CLIENT$0 2>/dev/null) && echo \\\"\\$said\\\"\" &
done | { read -r said && echo \"$said\"; } &
sleep 1; RESUME; wait $!";

/// Finds the server's executable.
///
/// # Errors
/// If it is not installed.
pub(super) fn program() -> Result<PathBuf, Failure> {
    let program = installed("consul", &[]).filter(|_| installed("curl", &[]).is_some());
    program.ok_or_else(|| Failure::Usage(MISSING.to_owned()))
}

/// Servers of one datacenter.
#[derive(Debug)]
pub(super) struct Consul {
    machine: Machine,
    server: PathBuf,
    /// The ports of each server: for clients, for other servers, and for gossip.
    ports: Vec<[u16; 3]>,
    network: Network,
    paused: BTreeSet<usize>,
    /// The consistency mode of reads.
    consistency: String,
}

impl Consul {
    /// Starts the given number of servers. The first one leads.
    pub(super) fn start(chosen: &Chosen<'_>, servers: usize) -> Result<Self, Failure> {
        let server = program()?;
        let machine = Machine::new("consul")?;
        let free = || Ok([free_port()?, free_port()?, free_port()?]);
        let ports = (0..servers).map(|_| free()).collect::<Result<Vec<_>, Failure>>()?;
        let among: Vec<_> = ports.iter().map(|[_, port, _]| *port).collect();
        let network = Network::at(ANNOUNCED, &among, &machine.folder)?;
        let consistency = chosen.get("consistency").to_owned();
        let paused = BTreeSet::new();
        let mut all = Self { machine, server, ports, network, paused, consistency };
        for id in 0..servers {
            all.run(id)?;
        }
        for id in 0..servers {
            all.await_ready(id)?;
        }
        until_first_leads("Consul", || {
            let Some(leader) = all.leader(0).filter(|leader| *leader != 0) else { return Ok(true) };
            all.kill(leader);
            all.elected(0)?;
            all.rejoin(leader, 0)?;
            Ok(false)
        })?;
        all.query(0, "/kv/x -X PUT -d ''")?;
        Ok(all)
    }

    /// Sends `request` to a server's HTTP API, and returns the response.
    fn query(&self, id: usize, request: &str) -> Result<String, Failure> {
        let request = format!("{}{request} --max-time 5", self.api(id));
        self.machine.run(Command::new("sh").args(["-c", &request]))
    }

    fn api(&self, id: usize) -> String {
        format!("curl -sSf http://127.0.0.1:{}/v1", self.ports[id][0])
    }

    /// The leader that a server knows.
    fn leader(&self, id: usize) -> Option<usize> {
        let said = self.query(id, "/status/leader").ok()?;
        let port = said.trim_matches('"').rsplit(':').next()?.parse::<u16>().ok()?;
        self.ports.iter().position(|[_, own, _]| *own == port)
    }
}

impl Servers for Consul {
    fn machine(&mut self) -> &mut Machine {
        &mut self.machine
    }

    fn networks(&self) -> &[Network] {
        std::slice::from_ref(&self.network)
    }

    /// Starts the process of a server.
    fn run(&mut self, id: usize) -> Result<(), Failure> {
        let folder = self.machine.server_folder(id)?;
        let [clients, servers, gossip] = self.ports[id];
        let mut server = self.machine.command(&self.server);
        server.current_dir(&folder).args(["agent", "-server", "-data-dir=data"]);
        server
            .arg(format!("-node=server{id}"))
            .arg(format!("-bootstrap-expect={}", self.ports.len()));
        server.args(["-bind=127.0.0.1", "-client=127.0.0.1"]);
        server.arg(format!("-advertise={ANNOUNCED}")).arg(format!("-serf-lan-bind={ANNOUNCED}"));
        server.arg(format!("-http-port={clients}")).arg(format!("-server-port={servers}"));
        server.arg(format!("-serf-lan-port={gossip}"));
        server.args(["-dns-port=-1", "-grpc-port=-1", "-serf-wan-port=-1"]);
        server.args(self.ports.iter().map(|[.., port]| format!("-retry-join={ANNOUNCED}:{port}")));
        // The times that Consul recommends for production.
        server.args(["-hcl", "performance { raft_multiplier = 1 }"]);
        server.args(["-hcl", "disable_update_check = true"]);
        self.machine.start(id, &mut server)
    }

    /// Waits until a server knows a leader that answers it.
    fn await_ready(&mut self, id: usize) -> Result<(), Failure> {
        let is_there = |all: &Self| all.query(id, "/catalog/nodes?consistent").is_ok();
        let is_ready = until(|| is_there(self) || !self.machine.is_running(id)) && is_there(self);
        self.machine.require(id, is_ready, &format!("Consul: server {id} does not answer"))
    }

    fn version(&self) -> String {
        let said = self.machine.run(Command::new(&self.server).arg("version"));
        let said = said.unwrap_or_default();
        let version = said.lines().next().and_then(|line| line.strip_prefix("Consul v"));
        format!("Consul {}", version.unwrap_or_default())
    }

    fn client(&self, id: usize) -> String {
        format!("{}/kv", self.api(id))
    }

    fn statement(&self, operation: &Operation) -> Option<String> {
        match operation {
            Operation::Read { key } => {
                let mode = &self.consistency;
                let mode = if mode == "default" { String::new() } else { format!("&{mode}") };
                Some(format!("'/{key}?raw{mode}'"))
            }
            Operation::Write { key, value } => Some(format!("/{key} -X PUT -d {value}")),
            _ => None,
        }
    }

    fn shell(&self, id: usize) -> String {
        let client = self.client(id);
        match self.machine.signal(id, "CONT").filter(|_| self.paused.contains(&id)) {
            Some(resume) => RESUMED.replace("CLIENT", &client).replace("RESUME", &resume),
            None => format!("eval \"exec {client}$0\""),
        }
    }

    fn is_waiting(&self, id: usize, _: &Operation) -> bool {
        self.network.keeps_waiting(id)
    }

    /// Pauses the server, because a leader that is only partitioned steps down before the others
    /// elect a new one.
    fn cut_off(&mut self, id: usize) {
        self.network.cut_off(id);
        self.machine.send(id, "STOP");
        self.paused.insert(id);
    }

    fn isolation(&self) -> &'static str {
        "is cut off from the others, and its process is paused until a client asks it"
    }

    fn kill(&mut self, id: usize) {
        self.machine.kill(id);
        self.network.end(id);
        self.paused.remove(&id);
    }

    fn elected(&mut self, wanted: usize) -> Result<usize, Failure> {
        let leader = self.network.elected("Consul", &self.machine, || self.leader(wanted))?;
        self.await_ready(wanted).map(|()| leader)
    }

    fn rejoin(&mut self, id: usize, _: usize) -> Result<(), Failure> {
        self.network.connect(id);
        if self.paused.remove(&id) {
            self.machine.send(id, "CONT");
        }
        if !self.machine.is_running(id) {
            self.run(id)?;
        }
        self.await_ready(id)
    }
}
