//! Runs real ZooKeeper ensembles.

use std::fs;
use std::io::{Read, Write};
use std::net::{Ipv4Addr, TcpStream};
use std::path::PathBuf;
use std::process::Command;
use std::time::Duration;

use crate::products::Chosen;
use holdfast_contract::vocabulary::Operation;

use super::Servers;
use super::machine::{Machine, free_port, installed, until, until_first_leads};
use super::network::Network;
use holdfast_scenarios::error::Failure;

const MISSING: &str = "no ZooKeeper server is installed here: apt-get install zookeeper, or see https://zookeeper.apache.org";

/// The scripts that start the server and its client.
///
/// # Errors
/// If they are not installed.
pub(super) fn programs() -> Result<(PathBuf, PathBuf), Failure> {
    let find = |name| installed(name, &["/usr/share", "/opt"]);
    let programs = find("zkServer.sh").zip(find("zkCli.sh"));
    programs.ok_or_else(|| Failure::Usage(MISSING.to_owned()))
}

/// The shell command for a client that is connected: it gives the statement `$0`, and waits for the
/// answer. The last line of an answer is the value of `/end`. Answers here are single words, and
/// errors are not.
const CONNECTED: &str = r#"
told() { tail -n "+$before" ANSWERS | sed 's/^.*(CONNECT[A-Z]*) [0-9]*\] //'; }
before=$(($(wc -l <ANSWERS) + 1))
printf '%s\nget /end\n' "$0" >ASKED
until told | grep -qx end; do sleep 0.1; done
said=$(told | sed '/^end$/d; s/^null$//')
case $said in *' '*) echo "$said" >&2; exit 1 ;; esac
echo "$said""#;

/// The servers of an ensemble.
#[derive(Debug)]
pub(super) struct ZooKeeper {
    machine: Machine,
    server: PathBuf,
    client: PathBuf,
    /// The port of each server for clients.
    ports: Vec<u16>,
    /// The ports of each server for its followers, and for elections.
    peers: [Vec<u16>; 2],
    /// The networks between these ports.
    networks: [Network; 2],
    /// The settings of each server.
    settings: Vec<String>,
}

impl ZooKeeper {
    /// Starts an ensemble of the given number of servers with these settings. The first one leads.
    pub(super) fn start(chosen: &Chosen<'_>, servers: usize) -> Result<Self, Failure> {
        let (server, client) = programs()?;
        let machine = Machine::new("zookeeper")?;
        let free = || (0..servers).map(|_| free_port()).collect::<Result<Vec<_>, _>>();
        let (ports, peers) = (free()?, [free()?, free()?]);
        let network = |ports: &Vec<u16>| Network::among(ports, &machine.folder);
        let networks = [network(&peers[0])?, network(&peers[1])?];
        let settings = chosen.lines();
        let mut all = Self { machine, server, client, ports, peers, networks, settings };
        for id in 0..servers {
            all.run(id)?;
        }
        // Of equals, the one with the highest number is elected, if it is there in time.
        until_first_leads("ZooKeeper", || {
            if all.elected(0)? == 0 {
                return Ok(true);
            }
            all.start_again(0)?;
            let leader = all.elected(0)?;
            if leader != 0 {
                all.kill(leader);
                all.elected(0)?;
                all.run(leader)?;
            }
            Ok(leader == 0)
        })?;
        for id in 0..servers {
            all.await_ready(id)?;
        }
        all.query(0, "create /x")?;
        all.query(0, "create /end end")?;
        Ok(all)
    }

    /// A client connects to a server. A server that is cut off serves those that were connected
    /// before.
    fn connect(&mut self, id: usize) -> Result<(), Failure> {
        let session = self.session(id);
        let asked = self.machine.folder.join(format!("{session}.asked"));
        if !asked.exists() {
            self.machine.run(Command::new("mkfifo").arg(&asked))?;
        }
        // Open for both: the client goes on when no statement is written.
        let asked = fs::File::options().read(true).write(true).open(&asked);
        let mut client = self.machine.command(&self.client);
        client.stdin(asked.map_err(Failure::while_doing("connecting a client of ZooKeeper"))?);
        client.arg("-waitforconnection");
        client.args(["-server", &format!("127.0.0.1:{}", self.ports[id])]);
        self.machine.start(session, &mut client)?;
        let log = self.machine.log(session);
        let is_ready = || fs::read_to_string(&log).is_ok_and(|said| said.contains("JLine support"));
        self.machine.await_start(session, "the client of ZooKeeper", is_ready)
    }

    /// The id of the process that is connected to a server.
    fn session(&self, id: usize) -> usize {
        self.ports.len() + id
    }

    /// The number of a server in the ensemble.
    fn number(&self, id: usize) -> usize {
        self.ports.len() - id
    }

    /// The reply to a four-letter admin command. It is empty if the server is down.
    fn said(&self, id: usize, command: &str) -> String {
        let mut said = String::new();
        let asked = TcpStream::connect((Ipv4Addr::LOCALHOST, self.ports[id])).and_then(|mut to| {
            to.set_read_timeout(Some(Duration::from_secs(5)))?;
            to.write_all(command.as_bytes())?;
            to.read_to_string(&mut said)
        });
        asked.map_or_else(|_| String::new(), |_| said)
    }

    fn query(&self, id: usize, statement: &str) -> Result<String, Failure> {
        self.machine.run(Command::new("sh").args(["-c", &self.shell(id), statement]))
    }
}

impl Servers for ZooKeeper {
    fn machine(&mut self) -> &mut Machine {
        &mut self.machine
    }

    fn networks(&self) -> &[Network] {
        &self.networks
    }

    /// Starts the process of a server.
    fn run(&mut self, id: usize) -> Result<(), Failure> {
        let folder = self.machine.server_folder(id)?;
        let mut lines = vec![
            format!("dataDir={}", folder.display()),
            "initLimit=10\nsyncLimit=5".to_owned(),
            "admin.enableServer=false".to_owned(),
            "4lw.commands.whitelist=srvr,mntr".to_owned(),
            format!("clientPortAddress=127.0.0.1\nclientPort={}", self.ports[id]),
        ];
        for other in 0..self.ports.len() {
            // Each server listens at its own ports, and reaches the others through relays.
            let [follow, elect] = [0, 1].map(|kind| {
                if other == id { self.peers[kind][id] } else { self.networks[kind].port(other) }
            });
            lines.push(format!("server.{}=127.0.0.1:{follow}:{elect}", self.number(other)));
        }
        lines.extend(self.settings.iter().cloned());
        let write = |name: &str, text: String| fs::write(folder.join(name), text + "\n");
        write("zoo.cfg", lines.join("\n"))
            .and_then(|()| write("myid", self.number(id).to_string()))
            .map_err(Failure::while_doing("writing the configuration of ZooKeeper"))?;
        let mut server = self.machine.command(&self.server);
        server.current_dir(&folder).env("JMXDISABLE", "true").env("ZOO_LOG_DIR", &folder);
        server.arg("start-foreground").arg(folder.join("zoo.cfg"));
        self.machine.start(id, &mut server)
    }

    /// Waits until a server serves clients.
    fn await_ready(&mut self, id: usize) -> Result<(), Failure> {
        let is_ready = until(|| self.said(id, "srvr").contains("Mode: "));
        self.machine.require(id, is_ready, &format!("ZooKeeper: server {id} does not answer"))
    }

    fn version(&self) -> String {
        let said = self.said(0, "srvr");
        let version = said.split("version: ").nth(1).unwrap_or_default();
        let end = version.find(['-', ',']).unwrap_or_default();
        format!("ZooKeeper {}", &version[..end])
    }

    fn client(&self, id: usize) -> String {
        format!("{} -server 127.0.0.1:{}", self.client.display(), self.ports[id])
    }

    fn statement(&self, operation: &Operation) -> Option<String> {
        match operation {
            Operation::Read { key } => Some(format!("get /{key}")),
            Operation::Write { key, value } => Some(format!("set /{key} {value}")),
            _ => None,
        }
    }

    fn shell(&self, id: usize) -> String {
        if self.networks[0].is_cut_off(id) {
            let session = self.session(id);
            let asked = self.machine.folder.join(format!("{session}.asked"));
            let answers = self.machine.log(session);
            let names = [("ANSWERS", answers), ("ASKED", asked)];
            return names.iter().fold(CONNECTED.to_owned(), |script, (name, file)| {
                script.replace(name, &file.display().to_string())
            });
        }
        // The client first tells how it connects.
        format!(
            "said=$({} -waitforconnection $0 2>&1) || {{ echo \"$said\" | tail -n 1 >&2; exit 1; }}\n\
             echo \"$said\" | sed '1,/^WatchedEvent/d; s/^null$//'",
            self.client(id)
        )
    }

    fn is_waiting(&self, id: usize, _: &Operation) -> bool {
        let said = self.said(id, "srvr");
        let waiting = said.lines().find_map(|line| line.strip_prefix("Outstanding: "));
        waiting.is_some_and(|count| count != "0")
    }

    fn hold(&mut self, leader: usize) {
        self.cut_off(leader);
    }

    fn cut_off(&mut self, id: usize) {
        if self.networks[0].is_cut_off(id) {
            return;
        }
        // ignored: a server without a client answers none.
        let _ = self.connect(id);
        for network in &self.networks {
            network.cut_off(id);
        }
    }

    fn kill(&mut self, id: usize) {
        self.machine.kill(self.session(id));
        self.machine.kill(id);
        for network in &self.networks {
            network.end(id);
        }
    }

    fn elected(&mut self, _: usize) -> Result<usize, Failure> {
        let mut leader = None;
        until(|| {
            let mut ids = 0..self.ports.len();
            leader = ids.find(|id| {
                let said = self.said(*id, "srvr");
                let leads =
                    ["Mode: leader", "Mode: standalone"].iter().any(|mode| said.contains(mode));
                leads && !self.networks[0].is_cut_off(*id)
            });
            leader.is_some() || (0..self.ports.len()).all(|id| !self.machine.is_running(id))
        });
        let last = self.machine.last_words(0);
        leader.ok_or_else(|| Failure::Usage(format!("ZooKeeper: no server is elected: {last}")))
    }

    fn rejoin(&mut self, id: usize, _: usize) -> Result<(), Failure> {
        self.machine.kill(self.session(id));
        for network in &self.networks {
            network.connect(id);
        }
        if !self.machine.is_running(id) {
            self.run(id)?;
        }
        self.await_ready(id)
    }

    fn value(&self, _: &str) -> Option<String> {
        // A server that syncs counts it.
        let said = self.said(0, "mntr");
        let synced = said.lines().find_map(|line| line.strip_prefix("zk_cnt_fsynctime"))?;
        Some(if synced.trim() == "0" { "no" } else { "yes" }.to_owned())
    }

    fn accepts(&self, line: &str) -> bool {
        // Any other word means yes.
        ["forceSync=yes", "forceSync=no"].contains(&line)
    }
}
