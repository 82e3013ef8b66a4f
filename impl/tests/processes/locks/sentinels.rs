//! Three Redis servers that sync every write, and three Sentinels that watch them.

use std::net::{Ipv4Addr, SocketAddr};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use super::Servers;
use crate::processes::cluster::LIMIT;
use crate::support::ports::free_port;

const SERVERS: usize = 3;

/// The servers come first, and then the Sentinels. Dropping it ends all processes.
pub(super) struct Sentinels {
    folder: PathBuf,
    addresses: Vec<SocketAddr>,
    processes: Vec<Option<Child>>,
}

impl Sentinels {
    pub(super) fn start() -> Self {
        let folder =
            std::env::temp_dir().join(format!("holdfast-sentinels-{}", std::process::id()));
        let ip = Ipv4Addr::LOCALHOST.into();
        let addresses = (0..2 * SERVERS).map(|_| SocketAddr::new(ip, free_port(ip))).collect();
        let processes = (0..2 * SERVERS).map(|_| None).collect();
        let mut group = Self { folder, addresses, processes };
        let master = group.addresses[0].port();
        for (index, address) in group.addresses.clone().into_iter().enumerate() {
            let durable = "appendonly yes\nappendfsync always\nrepl-diskless-sync-delay 0";
            let role = match index {
                0 => durable.to_owned(),
                1..SERVERS => format!("{durable}\nreplicaof 127.0.0.1 {master}"),
                _ => format!(
                    "sentinel monitor mymaster 127.0.0.1 {master} 2\n\
                     sentinel down-after-milliseconds mymaster 1000\n\
                     sentinel failover-timeout mymaster 3000"
                ),
            };
            let own = group.folder.join(index.to_string());
            std::fs::create_dir_all(&own).expect("the folder can be made");
            let settings = format!("bind 127.0.0.1\nport {}\n{role}\n", address.port());
            std::fs::write(own.join("redis.conf"), settings).expect("the folder is ours");
            Servers::start(&mut group, index);
        }
        group
    }

    /// What `redis-cli` prints for a command, or nothing.
    fn ask(&self, index: usize, command: &str) -> String {
        let mut cli = Command::new("redis-cli");
        cli.args(["-p", &self.addresses[index].port().to_string()]).args(command.split(' '));
        String::from_utf8_lossy(&cli.output().expect("redis-cli is installed").stdout).into_owned()
    }

    fn leads(&self, leader: usize, servers: &[usize]) -> bool {
        let port = self.addresses[leader].port();
        let follows = |server: &usize| {
            let info = self.ask(*server, "info replication");
            info.contains(&format!("master_port:{port}\r\nmaster_link_status:up"))
        };
        let names_it = |sentinel| {
            let master = self.ask(sentinel, "sentinel master mymaster");
            let known = ["flags\nmaster\n", "num-slaves\n2\n", "num-other-sentinels\n2\n"];
            master.contains(&format!("port\n{port}\n"))
                && known.iter().all(|it| master.contains(it))
        };
        servers.iter().filter(|server| **server != leader).all(follows)
            && (SERVERS..2 * SERVERS).all(names_it)
    }
}

impl Servers for Sentinels {
    fn ports(&self) -> Vec<u16> {
        self.addresses[SERVERS..].iter().map(SocketAddr::port).collect()
    }

    fn leader_among(&self, servers: &[usize]) -> usize {
        let started = Instant::now();
        loop {
            if let Some(leader) = servers.iter().find(|leader| self.leads(**leader, servers)) {
                return *leader;
            }
            assert!(started.elapsed() < LIMIT, "the Sentinels name no master among {servers:?}");
            std::thread::sleep(Duration::from_millis(100));
        }
    }

    fn kill(&mut self, server: usize) {
        if let Some(mut process) = self.processes[server].take() {
            let _ = process.kill();
            let _ = process.wait();
        }
    }

    fn start(&mut self, server: usize) {
        let mut redis = Command::new("redis-server");
        redis.arg("redis.conf").args((server >= SERVERS).then_some("--sentinel"));
        let process = redis.current_dir(self.folder.join(server.to_string())).stdout(Stdio::null());
        self.processes[server] = Some(process.spawn().expect("redis-server is installed"));
    }

    fn signal(&self, server: usize, name: &str) {
        let id = self.processes[server].as_ref().expect("it runs").id();
        let sent = Command::new("kill").args([format!("-{name}"), id.to_string()]).status();
        assert!(sent.expect("it is there").success());
    }
}

impl Drop for Sentinels {
    fn drop(&mut self) {
        (0..2 * SERVERS).for_each(|index| self.kill(index));
        let _ = std::fs::remove_dir_all(&self.folder);
    }
}
