//! Runs real Redis or Valkey servers with replicas.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::{Command, Output};

use crate::products::{Chosen, Part, Recipe};
use holdfast_contract::vocabulary::Operation;

use super::Servers;
use super::machine::{Machine, free_port, installed, until, wait_for};
use super::relay::Relay;
use super::sentinel::{Sentinels, TIMEOUTS};
use holdfast_scenarios::error::Failure;

/// The names of the programs of one of the two products.
#[derive(Clone, Copy, Debug)]
pub(super) struct Variant {
    /// Pairs of a server and its client. The first that are installed are used.
    programs: &'static [(&'static str, &'static str)],
    missing: &'static str,
}

pub(super) const REDIS: Variant = Variant {
    programs: &[("redis-server", "redis-cli"), ("valkey-server", "valkey-cli")],
    missing: "no Redis server is installed here: apt-get install redis-server, or the package of your system",
};

pub(super) const VALKEY: Variant = Variant {
    programs: &[("valkey-server", "valkey-cli")],
    missing: "no Valkey server is installed here: apt-get install valkey-server, or the package of your system",
};

impl Variant {
    /// The server and its client.
    ///
    /// # Errors
    /// If they are not installed.
    pub(super) fn programs(&self) -> Result<(PathBuf, PathBuf), Failure> {
        let mut pairs = self.programs.iter();
        let found =
            pairs.find_map(|(server, client)| installed(server, &[]).zip(installed(client, &[])));
        found.ok_or_else(|| Failure::Usage(self.missing.to_owned()))
    }
}

/// The microseconds that a slow replica takes to write one key into a new log, as if it had
/// gigabytes.
const SLOW: u32 = 4_000_000;

/// A primary with its replicas.
#[derive(Debug)]
pub(super) struct Redis {
    machine: Machine,
    server: PathBuf,
    client: PathBuf,
    ports: Vec<u16>,
    /// The connection of each replica to its primary.
    relays: BTreeMap<usize, Relay>,
    /// In rounds of failovers: the relay in front of each server, by which Sentinels and replicas
    /// know it.
    fronts: Vec<Relay>,
    sentinels: Option<Sentinels>,
    recipe: Recipe,
}

impl Redis {
    /// Starts a primary with the given number of replicas, all with these settings.
    pub(super) fn start(
        variant: Variant,
        chosen: &Chosen<'_>,
        replicas: usize,
    ) -> Result<Self, Failure> {
        let (server, client) = variant.programs()?;
        let recipe = chosen.recipe().unwrap_or_default();
        let settings = recipe.lines(Part::Server).collect::<Vec<_>>().join("\n");
        let (relays, fronts, ports) = (BTreeMap::new(), Vec::new(), Vec::new());
        let machine = Machine::new("redis")?;
        let mut all =
            Self { machine, server, client, ports, relays, fronts, sentinels: None, recipe };
        for id in 0..=replicas {
            let port = free_port()?;
            let text =
                format!("bind 127.0.0.1\nport {port}\nrepl-diskless-sync-delay 0\n{settings}\n");
            all.machine.server_file(id, "redis.conf", &text)?;
            all.ports.push(port);
            all.run(id)?;
        }
        if chosen.get("waitaof") != "0" && all.query(0, &["COMMAND", "INFO", "WAITAOF"]).is_empty()
        {
            let said = format!(
                "no server with WAITAOF is installed here: {} is older than 7.2",
                all.version()
            );
            return Err(Failure::Usage(said));
        }
        for id in 1..=replicas {
            all.follow(id, 0)?;
        }
        Ok(all)
    }

    /// Makes a server that runs a replica of `leader`, and waits until it has a copy.
    fn follow(&mut self, id: usize, leader: usize) -> Result<(), Failure> {
        let relay = Relay::to(self.ports[leader]);
        let relay = relay.map_err(Failure::while_doing("starting a relay"))?;
        let port = relay.port;
        self.relays.insert(id, relay);
        self.reconfigure(id, &format!("REPLICAOF 127.0.0.1 {port}"));
        self.await_copy(id, port)
    }

    /// Sends a command whose effect outlasts a restart.
    fn reconfigure(&self, id: usize, command: &str) {
        self.query(id, &command.split(' ').collect::<Vec<_>>());
        self.query(id, &["CONFIG", "REWRITE"]);
    }

    /// Waits until a server follows the primary at `port`, and has a copy.
    fn await_copy(&self, id: usize, port: u16) -> Result<(), Failure> {
        let signs = [format!("master_port:{port}"), "master_link_status:up".to_owned()];
        wait_for(&format!("replica {id} does not follow the primary"), || {
            let told = self.query(id, &["INFO", "replication"]);
            signs.iter().all(|sign| told.lines().any(|line| line == sign))
        })
    }

    /// The primary that the Sentinels name, once it runs as one.
    fn promoted(&self, sentinels: &Sentinels) -> Result<usize, Failure> {
        let mut promoted = None;
        until(|| {
            let port = sentinels.primary(&self.machine);
            promoted = self.fronts.iter().position(|front| Some(front.port) == port).filter(|id| {
                self.machine.is_started(*id) && self.query(*id, &["ROLE"]).starts_with("master")
            });
            promoted.is_some()
        });
        promoted.ok_or_else(|| Failure::Usage("Sentinel promotes no replica".to_owned()))
    }

    /// Starts the process of a server that takes the given number of microseconds to save a key,
    /// and waits until it answers.
    fn launch(&mut self, id: usize, delay: u32) -> Result<(), Failure> {
        let folder = self.machine.server_folder(id)?;
        let mut server = self.machine.command(&self.server);
        server.arg(folder.join("redis.conf")).arg("--dir").arg(&folder);
        self.machine.start(id, server.args(["--rdb-key-save-delay", &delay.to_string()]))?;
        self.fronts.get(id).into_iter().for_each(|relay| relay.valve.open());
        let mut client = self.question(id, &["PING"]);
        let answers = |said: &Output| said.stdout.starts_with(b"PONG");
        let name = self.server.display().to_string();
        self.machine.await_answer(id, &name, &mut client, answers)
    }

    fn question(&self, id: usize, words: &[&str]) -> Command {
        let mut client = Command::new(&self.client);
        client.args(["-h", "127.0.0.1", "-p", &self.ports[id].to_string()]).args(words);
        client
    }

    fn query(&self, id: usize, words: &[&str]) -> String {
        self.machine.run(&mut self.question(id, words)).unwrap_or_default()
    }

    /// How much of the log of updates a server has.
    fn position(&self, id: usize, name: &str) -> Option<u64> {
        let told = self.query(id, &["INFO", "replication"]);
        let line = told.lines().find_map(|line| line.strip_prefix(name));
        line.and_then(|line| line.trim_start_matches(':').trim().parse().ok())
    }
}

impl Servers for Redis {
    fn machine(&mut self) -> &mut Machine {
        &mut self.machine
    }

    fn run(&mut self, id: usize) -> Result<(), Failure> {
        self.launch(id, 0)
    }

    fn version(&self) -> String {
        let said =
            self.machine.run(Command::new(&self.server).arg("--version")).unwrap_or_default();
        let version = said.split_whitespace().find_map(|word| word.strip_prefix("v="));
        let name = if said.to_lowercase().contains("valkey") { "Valkey" } else { "Redis" };
        format!("{name} {}", version.unwrap_or_default())
    }

    fn client(&self, id: usize) -> String {
        let name = self.client.file_name().unwrap_or_default().to_string_lossy();
        format!("{name} -p {}", self.ports[id])
    }

    fn statement(&self, operation: &Operation) -> Option<String> {
        match operation {
            Operation::Read { key } => Some(format!("GET {key}")),
            Operation::Write { key, value } => {
                let set = format!("SET {key} {value}");
                // WAIT is about the writes of its own connection.
                Some(
                    self.recipe.lines(Part::Client).fold(set, |set, wait| format!("{set}\n{wait}")),
                )
            }
            _ => None,
        }
    }

    fn shell(&self, id: usize) -> String {
        // A client that got no answer to WAIT does not know whether its write is there.
        format!(
            "said=$(printf '%s\\n' \"$0\" | {})\necho \"$said\"\n\
             case $0 in *WAIT*) echo \"$said\" | tail -n 1 | grep -q '^[0-9]' ;; esac",
            self.client(id)
        )
    }

    fn is_waiting(&self, id: usize, _: &Operation) -> bool {
        self.query(id, &["INFO", "clients"]).lines().any(|line| {
            line.strip_prefix("blocked_clients:").is_some_and(|blocked| blocked.trim() != "0")
        })
    }

    fn hold(&mut self, leader: usize) {
        self.relays.values().chain(self.fronts.get(leader)).for_each(|relay| relay.valve.hold());
    }

    fn replicate(&mut self, to: usize) {
        let Some(relay) = self.relays.get(&to) else { return };
        relay.valve.open();
        until(|| {
            let there = self.position(to, "slave_repl_offset");
            let here = self.position(0, "master_repl_offset");
            self.query(to, &["INFO", "replication"]).contains("master_link_status:up")
                && there.is_some()
                && there >= here
        });
        relay.valve.hold();
    }

    fn kill(&mut self, id: usize) {
        self.machine.kill(id);
        self.fronts.get(id).into_iter().for_each(|relay| relay.valve.end());
    }

    fn watch(&mut self) -> Result<(), Failure> {
        // Without a key, saving takes no time.
        self.query(0, &["SET", "other", "1"]);
        for (id, port) in self.ports.iter().enumerate() {
            let front = Relay::to(*port).map_err(Failure::while_doing("starting a relay"))?;
            self.reconfigure(id, &format!("CONFIG SET replica-announce-port {}", front.port));
            self.fronts.push(front);
        }
        let (port, replicas) = (self.fronts[0].port, self.ports.len() - 1);
        for id in 1..=replicas {
            self.reconfigure(id, &format!("REPLICAOF 127.0.0.1 {port}"));
            self.await_copy(id, port)?;
        }
        self.relays.clear();
        let programs = (&*self.server, &*self.client);
        let started = Sentinels::start(&mut self.machine, programs, &self.recipe, (port, replicas));
        self.sentinels = Some(started?);
        Ok(())
    }

    /// A replica that restarts takes a full sync. It acknowledges writes while it still writes the
    /// log for that copy.
    fn delay(&mut self, id: usize) -> Result<(), Failure> {
        let Some(sentinels) = &self.sentinels else { return Ok(()) };
        let port = self.fronts[self.promoted(sentinels)?].port;
        self.kill(id);
        self.launch(id, SLOW)?;
        self.await_copy(id, port)
    }

    fn elected(&mut self, wanted: usize) -> Result<usize, Failure> {
        self.sentinels.as_ref().map_or(Ok(wanted), |sentinels| self.promoted(sentinels))
    }

    fn promote(&mut self, id: usize) -> Result<String, Failure> {
        let command: String = self.recipe.lines(Part::Promote).collect();
        // In a counterexample, the trace chooses the replica.
        if self.sentinels.is_none() {
            self.reconfigure(id, &command);
            self.relays.remove(&id);
        }
        Ok(command)
    }

    fn additions(&self) -> String {
        format!(
            "repl-diskless-sync-delay 0; a relay before each server, with replica-announce-port; {}, shorter periods of \
             INFO and hello messages. In odd rounds, replicas take a full sync with rdb-key-save-delay {SLOW}, as if \
             they had much data. No Sentinel fails",
            TIMEOUTS.join(", ")
        )
    }

    fn listing(&self) -> String {
        self.query(0, &["--no-raw", "CONFIG", "GET", "*"])
    }

    fn rejoin(&mut self, id: usize, leader: usize) -> Result<(), Failure> {
        if !self.machine.is_running(id) {
            self.run(id)?;
        }
        match self.fronts.get(leader) {
            Some(front) => self.await_copy(id, front.port),
            None => self.follow(id, leader),
        }
    }

    fn value(&self, name: &str) -> Option<String> {
        self.query(0, &["CONFIG", "GET", name]).lines().nth(1).map(str::to_owned)
    }

    fn accepts(&self, line: &str) -> bool {
        let (name, value) = line.split_once(' ').unwrap_or((line, ""));
        self.query(0, &["CONFIG", "SET", name, value]) == "OK"
    }
}
