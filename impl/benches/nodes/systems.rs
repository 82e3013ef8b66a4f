//! The systems under comparison, each as local processes.

use std::fmt::Write as _;
use std::io::{Read, Write as _};
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream, UdpSocket};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use holdfast_node::config::Keys;

use crate::load::{Keys as Written, Spoken, Writes, load};
use crate::resp::{Command as Asked, Connection};

/// The time limit for a system's first answer.
const READY_WITHIN: Duration = Duration::from_secs(60);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum System {
    /// Nodes of this build.
    Holdfast(Configuration),
    /// Three nodes of etcd.
    Etcd,
    /// A Redis server that syncs once a second.
    Redis,
    /// Three Redis servers with the module RedisRaft, which is at this path.
    RedisRaft(&'static Path),
}

/// A configuration of nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Configuration {
    /// Its name in tables.
    pub(crate) title: &'static str,
    /// The protocol in the cluster file.
    pub(crate) protocol: &'static str,
    /// The policies in the cluster file.
    pub(crate) policies: &'static str,
    pub(crate) replicas: usize,
}

/// A majority syncs before an acknowledgement.
pub(crate) const MAJORITY: System = System::Holdfast(Configuration {
    title: "Holdfast, synced by a majority",
    protocol: "single-leader",
    policies: "",
    replicas: 3,
});

/// Only the leader syncs before an acknowledgement.
pub(crate) const ASYNCHRONOUS: System = System::Holdfast(Configuration {
    title: "Holdfast, synced by the leader",
    protocol: "single-leader",
    policies: "ack = \"async\"",
    replicas: 3,
});

/// No node syncs before an acknowledgement: each syncs once a second.
pub(crate) const LAZY: System = System::Holdfast(Configuration {
    title: "Holdfast, asynchronous, synced each second",
    protocol: "single-leader",
    policies: "ack = \"async\"\npersistence = \"lazy\"",
    replicas: 3,
});

impl System {
    /// The system's name in tables.
    pub(crate) const fn title(self) -> &'static str {
        match self {
            Self::Holdfast(configuration) => configuration.title,
            Self::Etcd => "etcd, three nodes",
            Self::Redis => "redis-server, synced each second",
            Self::RedisRaft(_) => "RedisRaft, three nodes",
        }
    }

    /// The program that the system needs, and the Debian package with it.
    pub(crate) const fn program(self) -> Option<(&'static str, &'static str)> {
        match self {
            Self::Holdfast(_) => None,
            Self::Etcd => Some(("etcd", "etcd-server")),
            Self::Redis | Self::RedisRaft(_) => Some(("redis-server", "redis-server")),
        }
    }

    /// The protocol of the system's clients.
    pub(crate) const fn spoken(self) -> Spoken {
        match self {
            Self::Holdfast(_) | Self::Redis | Self::RedisRaft(_) => Spoken::Resp(Asked::Set),
            Self::Etcd => Spoken::Grpc,
        }
    }

    /// Starts the system in an empty folder, and waits for its first write.
    pub(crate) fn start(self, folder: &Path) -> Result<Running, String> {
        self.start_on(folder, &Loopback)
    }

    /// The same, with a `network` between nodes.
    pub(crate) fn start_on(self, folder: &Path, network: &dyn Network) -> Result<Running, String> {
        let failed = |error: std::io::Error| format!("{}: {error}", self.title());
        std::fs::create_dir_all(folder).map_err(failed)?;
        let mut running = Running {
            system: self,
            folder: folder.to_owned(),
            addresses: vec![],
            processes: vec![],
        };
        match self {
            Self::Holdfast(configuration) => running.start_nodes(configuration, network),
            Self::Etcd => running.start_etcd(),
            Self::Redis => running.start_redis(),
            Self::RedisRaft(module) => running.start_redis_raft(module),
        }
        .map_err(failed)?;
        running.await_writes()?;
        for address in running.addresses.clone() {
            running.await_write(address)?;
        }
        Ok(running)
    }
}

/// The way from one node to another.
pub(crate) trait Network {
    /// The address at which the first of two `nodes` reaches the second. `ends` are their own.
    fn route(&self, nodes: [usize; 2], ends: [SocketAddr; 2]) -> std::io::Result<SocketAddr>;
}

struct Loopback;

impl Network for Loopback {
    fn route(&self, _: [usize; 2], [_, other]: [SocketAddr; 2]) -> std::io::Result<SocketAddr> {
        Ok(other)
    }
}

/// A running system. Dropping it kills its processes and removes its folder.
pub(crate) struct Running {
    system: System,
    folder: PathBuf,
    /// The client addresses, beginning with the initial leader's.
    addresses: Vec<SocketAddr>,
    processes: Vec<Child>,
}

impl Running {
    /// The client addresses, beginning with the initial leader's.
    pub(crate) fn addresses(&self) -> &[SocketAddr] {
        &self.addresses
    }

    /// The address of the leader.
    pub(crate) fn address(&self) -> Result<SocketAddr, String> {
        let first = self.addresses.first().copied();
        first.ok_or_else(|| format!("{}: there is no leader", self.system.title()))
    }

    /// The cluster file of a node.
    pub(crate) fn cluster_file(&self, node: usize) -> PathBuf {
        self.folder.join(format!("cluster-{node}.toml"))
    }

    /// The resident memory of each process, in bytes.
    pub(crate) fn memory(&self) -> Vec<u64> {
        self.processes.iter().map(|process| resident(process.id()).unwrap_or_default()).collect()
    }

    /// The processor time of all processes so far.
    pub(crate) fn busy(&self) -> Duration {
        self.processes.iter().filter_map(|process| busy(process.id())).sum()
    }

    /// Kills all nodes and restarts them on their disks.
    pub(crate) fn restart_nodes(&mut self) -> Result<(), String> {
        self.kill();
        self.spawn_nodes().map_err(|error| format!("{}: {error}", self.system.title()))
    }

    fn start_nodes(&mut self, of: Configuration, network: &dyn Network) -> std::io::Result<()> {
        let Configuration { title: _, protocol, policies, replicas } = of;
        Keys::generate(&self.folder.join("cluster.key"))?;
        let (mut free, mut ends) = (FreePorts::default(), Vec::new());
        for _ in 0..replicas {
            ends.push([free.udp()?, free.udp()?]);
            self.addresses.push(free.tcp()?);
        }
        for own in 0..replicas {
            let mut text =
                format!("name = \"measured\"\nprotocol = \"{protocol}\"\nkey = \"cluster.key\"\n");
            for (id, resp) in self.addresses.iter().enumerate() {
                let route = |port: usize| match id == own {
                    true => Ok(ends[id][port]),
                    false => network.route([own, id], [ends[own][port], ends[id][port]]),
                };
                let (peers, client) = (route(0)?, route(1)?);
                let _ = write!(
                    text,
                    "\n[[replicas]]\nid = {id}\npeers = \"{peers}\"\nclient = \"{client}\"\n\
                     resp = \"{resp}\"\n"
                );
            }
            // As long as packets on loopback, which the other systems use through TCP.
            let _ = write!(text, "\n[limits]\ndatagram = 16_384\n");
            let _ = write!(text, "\n[policies]\n{policies}\n");
            std::fs::write(self.cluster_file(own), text)?;
        }
        drop(free);
        self.spawn_nodes()
    }

    fn spawn_nodes(&mut self) -> std::io::Result<()> {
        for id in 0..self.addresses.len() {
            let data = self.folder.join(format!("replica-{id}"));
            let mut command = Command::new(env!("CARGO_BIN_EXE_node"));
            command
                .arg("--cluster")
                .arg(self.cluster_file(id))
                .args((!data.exists()).then_some("--new"))
                .args(["--replica", &id.to_string(), "--stop-with-input", "--data"])
                .arg(data)
                .env("RUST_LOG", "warn,holdfast_node::gateway::unsupported=off")
                .stdin(Stdio::piped());
            self.processes.push(command.spawn()?);
        }
        Ok(())
    }

    fn start_etcd(&mut self) -> std::io::Result<()> {
        let mut free = FreePorts::default();
        let mut members = Vec::new();
        for id in 0..3 {
            members.push((format!("m{id}"), free.tcp()?, free.tcp()?));
        }
        drop(free);
        let cluster: Vec<_> =
            members.iter().map(|(name, peers, _)| format!("{name}=http://{peers}")).collect();
        for (name, peers, clients) in &members {
            let (peers, clients) = (format!("http://{peers}"), format!("http://{clients}"));
            let data = self.folder.join(name);
            let mut command = Command::new("etcd");
            command
                .args(["--name", name, "--data-dir"])
                .arg(data)
                .args(["--listen-peer-urls", &peers, "--initial-advertise-peer-urls", &peers])
                .args(["--listen-client-urls", &clients, "--advertise-client-urls", &clients])
                .args(["--initial-cluster", &cluster.join(",")])
                .args(["--logger", "zap", "--log-level", "error"]);
            self.spawn_quietly(command, name)?;
        }
        let until = Instant::now() + READY_WITHIN;
        while self.addresses.is_empty() && Instant::now() < until {
            std::thread::sleep(Duration::from_millis(200));
            let mut clients = members.iter().map(|(_, _, clients)| *clients);
            self.addresses.extend(clients.find(|address| leads(*address).unwrap_or(false)));
        }
        Ok(())
    }

    fn start_redis(&mut self) -> std::io::Result<()> {
        let address = FreePorts::default().tcp()?;
        let mut command = Command::new("redis-server");
        command
            .args(["--port", &address.port().to_string(), "--bind", &address.ip().to_string()])
            .args(["--appendonly", "yes", "--appendfsync", "everysec", "--save", "", "--dir"])
            .arg(&self.folder)
            .args(["--loglevel", "warning"]);
        self.addresses.push(address);
        self.spawn_quietly(command, "redis")
    }

    /// Its defaults sync each write at a majority. Only the first server, which leads, gets load.
    fn start_redis_raft(&mut self, module: &Path) -> std::io::Result<()> {
        let mut free = FreePorts::default();
        let servers = [free.tcp()?, free.tcp()?, free.tcp()?];
        drop(free);
        let (module, first) = (module.canonicalize()?, servers[0].to_string());
        for (id, address) in servers.into_iter().enumerate() {
            let (name, port) = (format!("raft-{id}"), address.port().to_string());
            std::fs::create_dir(self.folder.join(&name))?;
            let mut command = Command::new("redis-server");
            command
                .args(["--port", &port, "--bind", &address.ip().to_string(), "--dir"])
                .arg(self.folder.join(&name))
                .arg("--loadmodule")
                .arg(&module)
                .args(["--raft.addr", &address.to_string()]);
            self.spawn_quietly(command, &name)?;
            let words = if id == 0 { &["INIT"][..] } else { &["JOIN", &first] };
            await_answer(address, &[&["RAFT.CLUSTER"], words].concat(), "OK")?;
        }
        self.addresses.push(servers[0]);
        await_answer(servers[0], &["INFO", "raft"], "num_voting_nodes:3")
    }

    /// Starts a program with its output in a file of the folder.
    fn spawn_quietly(&mut self, mut command: Command, name: &str) -> std::io::Result<()> {
        let log = std::fs::File::create(self.folder.join(format!("{name}.log")))?;
        command.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log);
        self.processes.push(command.spawn()?);
        Ok(())
    }

    /// Waits for the first acknowledged write. Returns the time that it took.
    pub(crate) fn await_writes(&self) -> Result<Duration, String> {
        self.await_write(self.address()?)
    }

    fn await_write(&self, address: SocketAddr) -> Result<Duration, String> {
        let started = Instant::now();
        let one = Writes { clients: 1, value: 1, keys: Written::Each(1) };
        loop {
            let second = Duration::from_secs(1);
            match load(&[address], self.system.spoken(), one, Duration::ZERO, second) {
                Ok(written) if !written.times.is_empty() => return Ok(started.elapsed()),
                Err(failure) if started.elapsed() > READY_WITHIN => {
                    return Err(format!("{}: {failure}", self.system.title()));
                }
                Ok(_) | Err(_) => std::thread::sleep(Duration::from_millis(5)),
            }
        }
    }

    fn kill(&mut self) {
        for mut process in self.processes.drain(..) {
            // Ignored: the process may have ended by itself.
            let _ = process.kill();
            let _ = process.wait();
        }
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        self.kill();
        // Leftovers are in the build folder anyway.
        let _ = std::fs::remove_dir_all(&self.folder);
    }
}

/// Free ports. They stay bound until all are chosen, so that none is chosen twice.
#[derive(Default)]
struct FreePorts {
    udp: Vec<UdpSocket>,
    tcp: Vec<TcpListener>,
}

impl FreePorts {
    fn udp(&mut self) -> std::io::Result<SocketAddr> {
        let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?;
        let address = socket.local_addr();
        self.udp.push(socket);
        address
    }

    fn tcp(&mut self) -> std::io::Result<SocketAddr> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        let address = listener.local_addr();
        self.tcp.push(listener);
        address
    }
}

/// Repeats a command until its answer contains `wanted`.
fn await_answer(address: SocketAddr, words: &[&str], wanted: &str) -> std::io::Result<()> {
    let until = Instant::now() + READY_WITHIN;
    loop {
        match Connection::open(address).and_then(|mut it| it.ask(&[words])) {
            Ok(answers) if answers[0].contains(wanted) => return Ok(()),
            last if Instant::now() > until => {
                let text = format!("{words:?} gives {last:?}. RedisRaft needs Redis 7.2");
                return Err(std::io::Error::other(text));
            }
            Ok(_) | Err(_) => std::thread::sleep(Duration::from_millis(200)),
        }
    }
}

/// Whether the etcd node at `address` leads.
fn leads(address: SocketAddr) -> std::io::Result<bool> {
    let mut stream = TcpStream::connect_timeout(&address, Duration::from_secs(1))?;
    stream.set_read_timeout(Some(Duration::from_secs(1)))?;
    let request = "POST /v3/maintenance/status HTTP/1.0\r\nContent-Length: 2\r\n\r\n{}";
    stream.write_all(request.as_bytes())?;
    let mut answer = String::new();
    stream.read_to_string(&mut answer)?;
    let body = answer.split_once("\r\n\r\n").map_or("", |(_, body)| body);
    let status: serde_json::Value = serde_json::from_str(body)?;
    let leader = status["leader"].as_str().filter(|leader| *leader != "0");
    Ok(leader.is_some() && leader == status["header"]["member_id"].as_str())
}

/// The processor time of a process, which Linux counts in hundredths of a second.
fn busy(process: u32) -> Option<Duration> {
    let status = std::fs::read_to_string(format!("/proc/{process}/stat")).ok()?;
    // The name is in parentheses and may have any characters. User and system time are fields 14
    // and 15.
    let (_, fields) = status.rsplit_once(')')?;
    let times = fields.split_whitespace().skip(11).take(2);
    let ticks: u64 = times.map(|time| time.parse::<u64>().unwrap_or(0)).sum();
    Some(Duration::from_millis(ticks * 10))
}

fn resident(process: u32) -> Option<u64> {
    let status = std::fs::read_to_string(format!("/proc/{process}/status")).ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"))?;
    line.trim().strip_suffix("kB")?.trim().parse::<u64>().ok().map(|kibibytes| kibibytes << 10)
}
