//! RabbitMQ clusters with a quorum queue. The queue keeps only the last message, so it behaves like
//! a register.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::products::Chosen;
use holdfast_contract::vocabulary::Operation;

use super::Servers;
use super::epmd::PortMapper;
use super::machine::{Machine, free_port, installed, until, wait_for};
use super::network::Network;
use holdfast_scenarios::error::Failure;

const MISSING: &str = "no RabbitMQ server with curl is installed here: apt-get install rabbitmq-server curl, or the \
                       packages of your system";

/// The queue in the paths of the HTTP API.
const QUEUE: &str = "queues/%2F/x";

/// The script that starts a server.
///
/// # Errors
/// If it is not installed.
pub(super) fn program() -> Result<PathBuf, Failure> {
    let found = installed("rabbitmq-server", &[]).and_then(|found| fs::canonicalize(found).ok());
    // The program in the path may start it as another user, in another folder.
    let wrapped = Path::new("/usr/lib/rabbitmq/bin/rabbitmq-server").to_owned();
    let beside = found.map(|found| found.with_file_name("rabbitmq-server"));
    let is_own = |script: &PathBuf| script.with_file_name("rabbitmq-env").is_file();
    let script = beside.into_iter().chain([wrapped]).find(is_own);
    let script = script.filter(|_| installed("curl", &[]).is_some());
    script.ok_or_else(|| Failure::Usage(MISSING.to_owned()))
}

/// The nodes of a cluster.
#[derive(Debug)]
pub(super) struct RabbitMq {
    machine: Machine,
    server: PathBuf,
    /// The ports of each node: for the HTTP API, for AMQP, and for other nodes.
    ports: Vec<[u16; 3]>,
    network: Network,
    mapper: PortMapper,
}

impl RabbitMq {
    /// Starts a cluster of the given number of nodes. The first one leads the queue.
    pub(super) fn start(chosen: &Chosen<'_>, nodes: usize) -> Result<Self, Failure> {
        if !chosen.is_on("publisher-confirms") {
            let said = "the HTTP API of RabbitMQ always waits for confirms: without them, clients cannot know what is lost";
            return Err(Failure::Usage(said.to_owned()));
        }
        if chosen.get("queue-type") != "quorum" {
            return Err(Failure::Usage(
                "only quorum queues are tried: default_queue_type = quorum".to_owned(),
            ));
        }
        let server = program()?;
        let machine = Machine::new("rabbitmq")?;
        let free = || Ok([free_port()?, free_port()?, free_port()?]);
        let ports = (0..nodes).map(|_| free()).collect::<Result<Vec<_>, Failure>>()?;
        let among: Vec<_> = ports.iter().map(|[.., port]| *port).collect();
        let network = Network::among(&among, &machine.folder)?;
        let relays = (0..nodes).map(|id| (format!("node{id}"), network.port(id))).collect();
        let mapper = PortMapper::start(relays).map_err(Failure::while_doing("starting relays"))?;
        // Nodes that share a secret talk to each other.
        let mut cookie = machine.command("sh".as_ref());
        machine.run(cookie.args(["-c", "umask 077; echo holdfast >.erlang.cookie"]))?;
        let mut all = Self { machine, server, ports, network, mapper };
        for id in 0..nodes {
            all.run(id)?;
        }
        for id in 0..nodes {
            all.await_ready(id)?;
        }
        // The node that makes a queue leads it.
        let queue = format!(
            "{QUEUE} -X PUT -d '{{\"durable\": true, \"arguments\": {{\"x-queue-type\": \"quorum\", \
             \"x-max-length\": 1}}}}'"
        );
        all.query(0, &queue)?;
        for id in 0..nodes {
            all.follows(id, 0)?;
        }
        Ok(all)
    }

    /// Sends `request` to a server's HTTP API, and returns the response.
    fn query(&self, id: usize, request: &str) -> Result<String, Failure> {
        let request = format!("{}/{request}", self.client(id));
        self.machine.run(Command::new("sh").args(["-c", &request]))
    }

    /// A field of what the HTTP API answers.
    fn field(&self, id: usize, path: &str, name: &str) -> Option<serde_json::Value> {
        let said = self.query(id, &format!("{path} --max-time 5")).ok()?;
        serde_json::from_str::<serde_json::Value>(&said).ok()?.get(name).cloned()
    }

    /// Waits until the leader of the queue knows that a member is there.
    fn follows(&self, id: usize, leader: usize) -> Result<(), Failure> {
        let name = serde_json::json!(format!("node{id}@localhost"));
        let online = || self.field(leader, QUEUE, "online");
        wait_for(&format!("RabbitMQ: member {id} does not follow"), || {
            online().is_some_and(|ids| ids.as_array().is_some_and(|ids| ids.contains(&name)))
        })
    }
}

impl Servers for RabbitMq {
    fn machine(&mut self) -> &mut Machine {
        &mut self.machine
    }

    fn networks(&self) -> &[Network] {
        std::slice::from_ref(&self.network)
    }

    /// Starts the process of a node.
    fn run(&mut self, id: usize) -> Result<(), Failure> {
        let folder = self.machine.server_folder(id)?;
        let [api, clients, nodes] = self.ports[id];
        let mut lines = vec![
            format!("listeners.tcp.default = 127.0.0.1:{clients}"),
            format!("management.tcp.ip = 127.0.0.1\nmanagement.tcp.port = {api}"),
            "log.console = true\nlog.file = false".to_owned(),
            // The HTTP API waits for nodes that are cut off, until they are known to be away.
            "net_ticktime = 8".to_owned(),
            // Otherwise, nodes that were apart stay so.
            "cluster_partition_handling = pause_minority".to_owned(),
        ];
        lines.extend((0..self.ports.len()).map(|node| {
            format!("cluster_formation.classic_config.nodes.{} = node{node}@localhost", node + 1)
        }));
        let write = |name: &str, text: &str| fs::write(folder.join(name), text);
        write("rabbitmq.conf", &(lines.join("\n") + "\n"))
            .and_then(|()| write("enabled_plugins", "[rabbitmq_management].\n"))
            .map_err(Failure::while_doing("writing the configuration of RabbitMQ"))?;
        let mut server = self.machine.command(&self.server);
        server.current_dir(&folder).env("HOME", &self.machine.folder);
        for (name, file) in [
            ("RABBITMQ_CONFIG_FILE", "rabbitmq.conf"),
            ("RABBITMQ_ENABLED_PLUGINS_FILE", "enabled_plugins"),
            ("RABBITMQ_MNESIA_BASE", "data"),
            ("RABBITMQ_LOG_BASE", "log"),
        ] {
            server.env(name, folder.join(file));
        }
        server.env("RABBITMQ_NODENAME", format!("node{id}@localhost"));
        server.env("RABBITMQ_DIST_PORT", nodes.to_string());
        server.env("ERL_EPMD_PORT", self.mapper.port.to_string());
        let loopback = "-kernel inet_dist_use_interface {127,0,0,1}";
        server.env("RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS", loopback);
        // Otherwise, the script stays, and outlives a server that is killed.
        server.env("RUNNING_UNDER_SYSTEMD", "true");
        self.machine.start(id, &mut server)
    }

    /// Waits until a node serves clients.
    fn await_ready(&mut self, id: usize) -> Result<(), Failure> {
        let is_there = |all: &Self| all.field(id, "overview", "rabbitmq_version").is_some();
        let is_ready = until(|| is_there(self) || !self.machine.is_running(id)) && is_there(self);
        self.machine.require(id, is_ready, &format!("RabbitMQ: node {id} does not answer"))
    }

    fn version(&self) -> String {
        let version = self.field(0, "overview", "rabbitmq_version").unwrap_or_default();
        format!("RabbitMQ {}", version.as_str().unwrap_or_default())
    }

    fn client(&self, id: usize) -> String {
        format!("curl -sSfu guest:guest http://127.0.0.1:{}/api", self.ports[id][0])
    }

    fn statement(&self, operation: &Operation) -> Option<String> {
        match operation {
            Operation::Read { key } => Some(format!(
                "/queues/%2F/{key}/get -d '{{\"count\": 1, \"ackmode\": \"ack_requeue_true\", \"encoding\": \"auto\"}}'"
            )),
            Operation::Write { key, value } => Some(format!(
                "/exchanges/%2F/amq.default/publish \\\n  -d '{{\"routing_key\": \"{key}\", \"payload\": \"{value}\", \
                 \"payload_encoding\": \"string\", \"properties\": {{}}}}'"
            )),
            _ => None,
        }
    }

    fn shell(&self, id: usize) -> String {
        // The payload of a message, nothing without one, and no answer for a message that no queue
        // has.
        format!(
            "said=$(eval \"{}$0\") || exit 1\ncase $said in *'\"routed\":false'*) exit 1 ;; esac\n\
             echo \"$said\" | sed -n 's/.*\"payload\":\"\\([^\"]*\\)\".*/\\1/p'",
            self.client(id)
        )
    }

    fn is_waiting(&self, id: usize, _: &Operation) -> bool {
        self.network.keeps_waiting(id)
    }

    fn elected(&mut self, wanted: usize) -> Result<usize, Failure> {
        self.network.elected("RabbitMQ", &self.machine, || {
            let leader = self.field(wanted, QUEUE, "leader")?;
            leader.as_str()?.strip_prefix("node")?.split('@').next()?.parse().ok()
        })
    }

    fn rejoin(&mut self, id: usize, leader: usize) -> Result<(), Failure> {
        let was_alone = self.network.is_cut_off(id);
        self.network.connect(id);
        if was_alone {
            // The nodes share a list of queues. After a partition, it is whole again once one side
            // has restarted.
            self.machine.kill(id);
        }
        if !self.machine.is_running(id) {
            self.run(id)?;
        }
        self.await_ready(id)?;
        self.follows(id, leader)
    }
}
