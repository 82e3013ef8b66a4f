//! Runs real PostgreSQL servers with streaming replication.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::products::{Chosen, Part, Recipe};
use holdfast_contract::vocabulary::Operation;

use super::Servers;
use super::machine::{Machine, free_port, installed, until, wait_for};
use super::relay::Relay;
use holdfast_scenarios::error::Failure;

const MISSING: &str = "no PostgreSQL server is installed here: apt-get install postgresql, or the package of your system";

/// Settings that keep small servers small, and on loopback.
const SMALL: &str = "listen_addresses = '127.0.0.1'\nunix_socket_directories = ''\n\
                     shared_buffers = 1MB\nmax_connections = 20\nlogging_collector = off\n";

/// How many writes wait for standbys.
pub(super) const WAITING: &str =
    "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";

/// The folder of the server and its tools.
///
/// # Errors
/// If no server is installed.
pub(super) fn programs() -> Result<PathBuf, Failure> {
    let server = installed("postgres", &["/usr/lib/postgresql"]);
    // Its tools are beside it, not beside a link to it.
    let server = server.and_then(|server| fs::canonicalize(server).ok());
    let folder = server.and_then(|server| Some(server.parent()?.to_owned()));
    folder.ok_or_else(|| Failure::Usage(MISSING.to_owned()))
}

/// A primary with its standbys.
#[derive(Debug)]
pub(super) struct PostgreSql {
    machine: Machine,
    programs: PathBuf,
    ports: Vec<u16>,
    /// The connection of each standby to its primary.
    relays: BTreeMap<usize, Relay>,
    /// The name of each server as a standby.
    names: Vec<String>,
    primary: usize,
    recipe: Recipe,
}

impl PostgreSql {
    /// Starts a primary with these settings, and a standby for each further name, such as
    /// `standby a`. All have the same data.
    pub(super) fn start(chosen: &Chosen<'_>, names: &[String]) -> Result<Self, Failure> {
        let standbys = names.iter().skip(1).filter_map(|name| name.split_once(' '));
        let standbys: Vec<_> = standbys.map(|(_, name)| name.to_owned()).collect();
        let programs = programs()?;
        let mut all = Self {
            machine: Machine::new("postgres")?,
            programs,
            ports: (0..=standbys.len()).map(|_| free_port()).collect::<Result<_, _>>()?,
            relays: BTreeMap::new(),
            names: standbys.first().into_iter().chain(&standbys).cloned().collect(),
            primary: 0,
            recipe: chosen.recipe().unwrap_or_default(),
        };
        let mut initdb = all.machine.command(&all.programs.join("initdb"));
        all.machine.run(initdb.args(["-D", "0", "-U", "postgres", "-A", "trust", "--no-sync"]))?;
        // Standbys are copies, with the same file.
        let settings: Vec<_> = all.recipe.lines(Part::Server).collect();
        all.configure(0, &format!("{SMALL}{}", settings.join("\n")))?;
        all.run(0)?;
        all.query(0, "CREATE TABLE store (x int, y int, z int)")?;
        all.query(0, "INSERT INTO store VALUES (NULL, NULL, NULL)")?;
        for id in 1..=standbys.len() {
            all.follow(id, 0)?;
        }
        // A standby that replays late is a standby that lags: readers see what is not replayed as
        // missing.
        if chosen.get("reads") != "primary" && chosen.get("synchronous-commit") != "remote_apply" {
            for id in 1..=standbys.len() {
                all.query(id, "SELECT pg_wal_replay_pause()")?;
            }
        }
        Ok(all)
    }

    /// Makes the server `id` a copy of `leader`, starts it as its standby, and waits until it
    /// follows.
    fn follow(&mut self, id: usize, leader: usize) -> Result<(), Failure> {
        let name = self.names[id].clone();
        let relay = Relay::to(self.ports[leader]);
        let relay = relay.map_err(Failure::while_doing("starting a relay"))?;
        let folder = id.to_string();
        let data = self.machine.folder.join(&folder);
        if data.exists() {
            fs::remove_dir_all(&data).map_err(Failure::while_doing("removing an old copy"))?;
        }
        let mut copy = self.machine.command(&self.programs.join("pg_basebackup"));
        copy.args(["-h", "127.0.0.1", "-U", "postgres", "-R", "-c", "fast", "--no-sync"]);
        self.machine.run(copy.args(["-p", &self.ports[leader].to_string(), "-D", &folder]))?;
        let options: String = self.recipe.lines(Part::Follower).collect();
        let options = options.replace("NAME", &format!("''{name}''"));
        let primary = format!(
            "primary_conninfo = 'host=127.0.0.1 port={} user=postgres {options}'\n",
            relay.port
        );
        let auto = data.join("postgresql.auto.conf");
        fs::write(&auto, primary).map_err(Failure::while_doing("configuring a standby"))?;
        self.run(id)?;
        self.relays.insert(id, relay);
        let follows = format!(
            "SELECT state FROM pg_stat_replication WHERE application_name = '{name}' AND state = 'streaming'"
        );
        let problem = format!("standby {name} does not follow the primary");
        wait_for(&problem, || self.query(leader, &follows).is_ok_and(|state| state == "streaming"))
    }

    /// Adds lines to the configuration of a server.
    fn configure(&self, id: usize, lines: &str) -> Result<(), Failure> {
        let file = self.machine.folder.join(id.to_string()).join("postgresql.conf");
        let text = fs::read_to_string(&file);
        text.and_then(|text| fs::write(&file, format!("{text}\n{lines}\n")))
            .map_err(Failure::while_doing(format!("writing {}", file.display())))
    }

    fn query(&self, id: usize, sql: &str) -> Result<String, Failure> {
        self.machine.run(&mut question(&self.programs, self.ports[id], sql))
    }
}

/// The command that connects a client to the server at `port`.
pub(super) fn client(port: u16) -> String {
    format!("psql -h 127.0.0.1 -p {port} -U postgres")
}

/// The command that runs `sql` on the server at `port`, with the client in the folder `programs`.
pub(super) fn question(programs: &Path, port: u16, sql: &str) -> Command {
    let mut psql = Command::new(programs.join("psql"));
    psql.args(["-h", "127.0.0.1", "-U", "postgres", "-At", "-p", &port.to_string(), "-c", sql]);
    // The settings of the store are for its clients, not for these questions.
    psql.env("PGOPTIONS", "-c synchronous_commit=local");
    psql
}

/// The SQL statement for an operation.
pub(super) fn statement(operation: &Operation) -> Option<String> {
    match operation {
        Operation::Read { key } => Some(format!("SELECT {key} FROM store;")),
        Operation::Write { key, value } => Some(format!("UPDATE store SET {key} = {value};")),
        _ => None,
    }
}

impl Servers for PostgreSql {
    fn machine(&mut self) -> &mut Machine {
        &mut self.machine
    }

    /// Starts the process of a server, and waits until it answers.
    fn run(&mut self, id: usize) -> Result<(), Failure> {
        let (data, port) = (id.to_string(), self.ports[id].to_string());
        let answers = until(|| {
            // The processes of a killed server may still hold its memory: until then, a new one
            // ends at once.
            if !self.machine.is_running(id) {
                let mut server = self.machine.command(&self.programs.join("postgres"));
                if self.machine.start(id, server.args(["-D", &data, "-p", &port])).is_err() {
                    return false;
                }
            }
            self.query(id, "SELECT 1").is_ok()
        });
        self.machine.require(id, answers, "PostgreSQL does not start")
    }

    fn version(&self) -> String {
        let mut server = Command::new(self.programs.join("postgres"));
        let said = self.machine.run(server.arg("--version")).unwrap_or_default();
        // "postgres (PostgreSQL) 15.18", and on some systems the version of the package.
        format!("PostgreSQL {}", said.split_whitespace().nth(2).unwrap_or_default())
    }

    fn client(&self, id: usize) -> String {
        client(self.ports[id])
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

    fn hold(&mut self, _: usize) {
        self.relays.values().for_each(|relay| relay.valve.hold());
    }

    fn replicate(&mut self, to: usize) {
        let Some(relay) = self.relays.get(&to) else { return };
        let Ok(position) = self.query(0, "SELECT pg_current_wal_insert_lsn()") else { return };
        relay.valve.open();
        let arrived = format!("SELECT pg_last_wal_receive_lsn() >= '{position}'");
        until(|| self.query(to, &arrived).is_ok_and(|arrived| arrived == "t"));
        relay.valve.hold();
    }

    fn promote(&mut self, id: usize) -> Result<String, Failure> {
        let sql: String = self.recipe.lines(Part::Promote).collect();
        self.query(id, &sql)?;
        self.relays.remove(&id);
        // The old primary takes the name of the promoted standby.
        let old = std::mem::replace(&mut self.primary, id);
        self.names.swap(old, id);
        Ok(sql)
    }

    fn elected(&mut self, wanted: usize) -> Result<usize, Failure> {
        let Some(position) = self.recipe.lines(Part::Compare).next() else { return Ok(wanted) };
        let mut positions = Vec::new();
        for &id in self.relays.keys() {
            self.recipe.lines(Part::Detach).try_for_each(|sql| self.query(id, sql).map(drop))?;
        }
        for &id in self.relays.keys() {
            let is_true = |sql| self.query(id, sql).is_ok_and(|answer| answer == "t");
            let problem = format!("standby {} does not replay its log", self.names[id]);
            wait_for(&problem, || self.recipe.lines(Part::Drain).all(is_true))?;
            positions.push((self.query(id, position)?.parse::<u64>().ok(), id == wanted, id));
        }
        Ok(positions.into_iter().max().map_or(wanted, |(.., id)| id))
    }

    fn delay(&mut self, id: usize) -> Result<(), Failure> {
        if !self.recipe.lines(Part::Server).any(|line| line.ends_with("remote_apply")) {
            self.query(id, "SELECT pg_wal_replay_pause()")?;
        }
        Ok(())
    }

    fn additions(&self) -> String {
        format!("{}; relays between the servers", SMALL.trim_end().replace('\n', ", "))
    }

    fn listing(&self) -> String {
        self.query(0, "SHOW ALL").unwrap_or_default()
    }

    fn rejoin(&mut self, id: usize, leader: usize) -> Result<(), Failure> {
        self.machine.kill(id);
        self.follow(id, leader)
    }

    fn value(&self, name: &str) -> Option<String> {
        self.query(0, &format!("SELECT boot_val FROM pg_settings WHERE name = '{name}'")).ok()
    }

    fn accepts(&self, line: &str) -> bool {
        let (name, value) = line.split_once(" = ").unwrap_or((line, ""));
        let value = value.trim_matches('\'');
        self.query(0, &format!("ALTER SYSTEM SET {name} = '{value}'")).is_ok()
    }
}
