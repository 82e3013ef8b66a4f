//! Runs real MySQL or MariaDB servers with replicas.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;
use std::process::{Command, Output};
use std::time::Duration;

use crate::products::{Chosen, Part, Recipe};
use holdfast_contract::vocabulary::Operation;

use super::Servers;
use super::machine::{Machine, free_port, until, wait_for};
use super::relay::Relay;
use super::variant::{EMPTY, Variant, statement};
use holdfast_scenarios::error::Failure;

/// A source with its replicas.
#[derive(Debug)]
pub(super) struct MySql {
    machine: Machine,
    variant: Variant,
    server: PathBuf,
    ports: Vec<u16>,
    /// The number by which the others know each server.
    numbers: Vec<usize>,
    /// The connection of each replica to its source.
    relays: BTreeMap<usize, Relay>,
    recipe: Recipe,
    /// Whether the most advanced replica is promoted.
    compares: bool,
    /// How long a source waits for a replica, if it goes on alone then.
    patience: Option<Duration>,
}

impl MySql {
    /// Starts a source with these settings, and the given number of replicas.
    pub(super) fn start(
        variant: Variant,
        chosen: &Chosen<'_>,
        replicas: usize,
    ) -> Result<Self, Failure> {
        let server = variant.program()?;
        let machine = Machine::new("mysql")?;
        let patience =
            chosen.get("rpl-semi-sync-source-timeout").parse().map(Duration::from_millis);
        let mut all = Self {
            machine,
            variant,
            server,
            ports: Vec::new(),
            numbers: vec![0; 1 + replicas],
            relays: BTreeMap::new(),
            recipe: chosen.recipe().unwrap_or_default(),
            compares: chosen.get("failover").starts_with("most-advanced"),
            patience: patience.ok().filter(|time| *time < Duration::from_mins(1)),
        };
        variant.prepare(&all.machine, &all.server)?;
        for id in 0..=replicas {
            all.ports.push(free_port()?);
            all.copy(id)?;
            all.run(id)?;
        }
        all.query(0, "CREATE DATABASE test")?;
        all.query(0, "CREATE TABLE test.store (name VARCHAR(9) PRIMARY KEY, value INT)")?;
        for id in 1..=replicas {
            all.follow(id, 0)?;
        }
        // A replica that applies late is a replica that lags: its log has what readers miss.
        if chosen.get("reads") != "primary" {
            for id in 1..=replicas {
                all.query(id, "STOP REPLICA SQL_THREAD")?;
            }
        }
        all.lead(0)?;
        Ok(all)
    }

    /// Gives a server the files of one that has never run, and its configuration.
    fn copy(&mut self, id: usize) -> Result<(), Failure> {
        // A replica skips what a server with its own number has written: a new copy needs a new
        // one.
        self.numbers[id] = 1 + self.numbers.iter().max().copied().unwrap_or_default();
        let data = self.machine.folder.join(id.to_string());
        let mut remove = self.machine.command("rm".as_ref());
        self.machine.run(remove.arg("-rf").arg(&data))?;
        let mut copy = self.machine.command("cp".as_ref());
        self.machine.run(copy.args(["-r", EMPTY]).arg(&data))?;
        // ignored: only MySQL has this file, with the id of the server.
        let _ = fs::remove_file(data.join("auto.cnf"));
        self.configure(id, &[])
    }

    /// Writes the configuration of a server.
    fn configure(&self, id: usize, more: &[&str]) -> Result<(), Failure> {
        let folder = self.machine.folder.display();
        let (port, server) = (self.ports[id], self.numbers[id]);
        let text = format!(
            "[mysqld]\ndatadir = {folder}/{id}\nport = {port}\nbind-address = 127.0.0.1\n\
             socket = {folder}/{id}.sock\npid-file = {folder}/{id}.pid\nserver-id = {server}\n\
             init-file = {folder}/account.sql\nskip-name-resolve\ninnodb-buffer-pool-size = 16M\n\
             max-connections = 20\n{}\n{}\n",
            self.variant.small,
            self.recipe
                .lines(Part::Server)
                .chain(more.iter().copied())
                .collect::<Vec<_>>()
                .join("\n")
        );
        let file = self.machine.folder.join(format!("{id}.cnf"));
        fs::write(&file, text).map_err(Failure::while_doing(format!("writing {}", file.display())))
    }

    /// Gives a source the settings that are its alone.
    fn lead(&self, id: usize) -> Result<(), Failure> {
        let lines: Vec<_> = self.recipe.lines(Part::Leader).collect();
        self.configure(id, &lines)?;
        lines.iter().try_for_each(|line| self.query(id, &format!("SET GLOBAL {line}")).map(drop))
    }

    /// Makes a server that runs a replica of `leader`, and waits until it follows.
    fn follow(&mut self, id: usize, leader: usize) -> Result<(), Failure> {
        let relay = Relay::to(self.ports[leader]);
        let relay = relay.map_err(Failure::while_doing("starting a relay"))?;
        let options: String = self.recipe.lines(Part::Follower).collect();
        self.query(id, &format!("{}{}, {options}", self.variant.follow, relay.port))?;
        self.query(id, "START REPLICA")?;
        self.relays.insert(id, relay);
        let problem = format!("{}: replica {id} does not follow the source", self.variant.name);
        wait_for(&problem, || self.has_received(id, leader) && self.has_applied(id))
    }

    /// A client that asks a server.
    fn question(&self, id: usize, words: &[&str]) -> Command {
        self.variant.question(&self.server, self.ports[id], words)
    }

    fn query(&self, id: usize, sql: &str) -> Result<String, Failure> {
        self.machine.run(&mut self.question(id, &["-NB", "-e", sql]))
    }

    /// A field of a replica's status, by the end of its name: the two products have different words
    /// for a source.
    fn status(&self, id: usize, end: &str) -> Option<String> {
        let mut client = self.question(id, &["-E", "-e", "SHOW REPLICA STATUS"]);
        let said = self.machine.run(&mut client).ok()?.replace("Master", "Source");
        let mut fields = said.lines().filter_map(|line| line.trim().split_once(": "));
        fields.find(|(name, _)| *name == end).map(|(_, value)| value.to_owned())
    }

    /// Whether a replica has logged all that is in the log of `leader`.
    fn has_received(&self, id: usize, leader: usize) -> bool {
        let logs = self.query(leader, "SHOW BINARY LOGS").unwrap_or_default();
        let last: Option<Vec<_>> = logs.lines().last().map(|line| line.split('\t').collect());
        let there = [self.status(id, "Source_Log_File"), self.status(id, "Read_Source_Log_Pos")];
        last.is_some_and(|last| {
            there.iter().zip(last).all(|(there, here)| there.as_deref() == Some(here))
        })
    }

    /// Whether a replica has applied all that it has logged.
    fn has_applied(&self, id: usize) -> bool {
        let same = |one: &str, other: &str| {
            let one = self.status(id, one);
            one.is_some() && one == self.status(id, other)
        };
        same("Source_Log_File", "Relay_Source_Log_File")
            && same("Read_Source_Log_Pos", "Exec_Source_Log_Pos")
    }
}

impl Servers for MySql {
    fn machine(&mut self) -> &mut Machine {
        &mut self.machine
    }

    /// Starts the process of a server, and waits until it answers.
    fn run(&mut self, id: usize) -> Result<(), Failure> {
        let file = self.machine.folder.join(format!("{id}.cnf"));
        let mut server = self.machine.command(&self.server);
        self.machine.start(id, server.arg(format!("--defaults-file={}", file.display())))?;
        let mut client = self.question(id, &["-e", "SELECT 1"]);
        let answers = |said: &Output| said.status.success();
        self.machine.await_answer(id, self.variant.name, &mut client, answers)
    }

    fn version(&self) -> String {
        let version = self.query(0, "SELECT VERSION()").unwrap_or_default();
        let number = version.split('-').next().unwrap_or_default();
        format!("{} {number}", self.variant.name)
    }

    fn client(&self, id: usize) -> String {
        self.variant.client(self.ports[id])
    }

    fn statement(&self, operation: &Operation) -> Option<String> {
        statement(operation)
    }

    fn shell(&self, id: usize) -> String {
        format!("exec {} -Ne \"$0\"", self.client(id))
    }

    fn is_waiting(&self, id: usize, _: &Operation) -> bool {
        let waiting = "SELECT count(*) FROM information_schema.processlist WHERE state LIKE 'Waiting for semi-sync ACK%'";
        self.query(id, waiting).is_ok_and(|waiting| waiting != "0")
    }

    fn hold(&mut self, _: usize) {
        self.relays.values().for_each(|relay| relay.valve.hold());
    }

    fn replicate(&mut self, to: usize) {
        let Some(relay) = self.relays.get(&to) else { return };
        relay.valve.open();
        until(|| self.has_received(to, 0));
        relay.valve.hold();
    }

    fn patience(&self) -> Option<Duration> {
        self.patience
    }

    fn promote(&mut self, id: usize) -> Result<String, Failure> {
        let sql: String = self.recipe.lines(Part::Promote).collect();
        self.query(id, &sql)?;
        self.relays.remove(&id);
        self.lead(id)?;
        Ok(sql)
    }

    fn elected(&mut self, wanted: usize) -> Result<usize, Failure> {
        let mut positions = Vec::new();
        for &id in self.relays.keys() {
            self.recipe.lines(Part::Detach).try_for_each(|sql| self.query(id, sql).map(drop))?;
            // Ends the delay that the lab has made.
            self.query(id, "START REPLICA SQL_THREAD")?;
            let state = || {
                self.status(id, "Slave_SQL_Running_State")
                    .or_else(|| self.status(id, "Replica_SQL_Running_State"))
            };
            until(|| state().is_some_and(|state| state.contains("has read all relay log")));
            let position =
                self.status(id, "Exec_Source_Log_Pos").and_then(|at| at.parse::<u64>().ok());
            positions.push((self.status(id, "Relay_Source_Log_File"), position, id == wanted, id));
        }
        let best = positions.into_iter().max().filter(|_| self.compares);
        Ok(best.map_or(wanted, |(.., id)| id))
    }

    fn delay(&mut self, id: usize) -> Result<(), Failure> {
        self.query(id, "STOP REPLICA SQL_THREAD").map(drop)
    }

    fn additions(&self) -> String {
        let small = self.variant.small.replace('\n', ", ");
        format!(
            "paths, server ids, small buffers, {small}; relays between the servers. A copy replays the whole binary log"
        )
    }

    fn listing(&self) -> String {
        // The init file is the lab's own.
        self.query(0, "SHOW VARIABLES WHERE Variable_name <> 'init_file'").unwrap_or_default()
    }

    fn rejoin(&mut self, id: usize, leader: usize) -> Result<(), Failure> {
        self.machine.kill(id);
        self.copy(id)?;
        self.run(id)?;
        self.follow(id, leader)
    }

    fn value(&self, name: &str) -> Option<String> {
        self.query(0, &format!("SELECT @@GLOBAL.{name}")).ok()
    }

    fn accepts(&self, line: &str) -> bool {
        self.query(0, &format!("SET GLOBAL {line}")).is_ok()
    }
}
