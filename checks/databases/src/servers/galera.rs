//! Galera clusters of MariaDB servers. Any node accepts writes, and applies the writes of other
//! nodes a moment later.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use crate::products::Chosen;
use holdfast_contract::vocabulary::Operation;

use super::Servers;
use super::machine::{Machine, free_port, installed, until, wait_for};
use super::variant::{ACCOUNT, EMPTY, MARIADB, statement};
use holdfast_scenarios::error::Failure;

const MISSING: &str = "no Galera Cluster with rsync is installed here: apt-get install mariadb-server galera-4 rsync, or the \
                       packages of your system";

/// Where systems install the library.
const LIBRARIES: [&str; 3] = [
    "/usr/lib/galera/libgalera_smm.so",
    "/usr/lib64/galera-4/libgalera_smm.so",
    "/usr/lib64/galera/libgalera_smm.so",
];

/// The statement that keeps a node from applying what it receives, for as long as its client is
/// connected.
const LOCK: &str = "FLUSH TABLES WITH READ LOCK; SELECT SLEEP(10000)";

/// The server and the library.
///
/// # Errors
/// If they are not installed.
pub(super) fn programs() -> Result<(PathBuf, &'static Path), Failure> {
    let library = LIBRARIES.iter().map(Path::new).find(|library| library.is_file());
    let library = library.filter(|_| installed("rsync", &[]).is_some());
    let programs = MARIADB.program().ok().zip(library);
    programs.ok_or_else(|| Failure::Usage(MISSING.to_owned()))
}

/// The nodes of a cluster.
#[derive(Debug)]
pub(super) struct Galera {
    machine: Machine,
    server: PathBuf,
    library: &'static Path,
    /// The ports of each node: for clients, for the group, and for new nodes that copy small and
    /// large differences.
    ports: Vec<[u16; 4]>,
    settings: Vec<String>,
}

impl Galera {
    /// Starts a cluster of the given number of nodes with these settings.
    pub(super) fn start(chosen: &Chosen<'_>, nodes: usize) -> Result<Self, Failure> {
        let (server, library) = programs()?;
        let machine = Machine::new("mysql")?;
        let free = || Ok([free_port()?, free_port()?, free_port()?, free_port()?]);
        let ports = (0..nodes).map(|_| free()).collect::<Result<Vec<_>, Failure>>()?;
        let mut all = Self { machine, server, library, ports, settings: chosen.lines() };
        MARIADB.prepare(&all.machine, &all.server)?;
        // Each node makes the account for itself, before it is a member.
        let account = format!("SET wsrep_on = OFF;\n{ACCOUNT}");
        fs::write(all.machine.folder.join("account.sql"), account)
            .map_err(Failure::while_doing("writing the account of the clients"))?;
        for id in 0..nodes {
            let mut copy = all.machine.command("cp".as_ref());
            all.machine.run(copy.args(["-r", EMPTY, &id.to_string()]))?;
            all.configure(id)?;
            all.launch(id, id == 0)?;
        }
        all.query(0, "CREATE DATABASE test")?;
        all.query(0, "CREATE TABLE test.store (name VARCHAR(9) PRIMARY KEY, value INT)")?;
        (0..nodes).try_for_each(|id| all.catch_up(id))?;
        Ok(all)
    }

    /// Writes the configuration of a node.
    fn configure(&self, id: usize) -> Result<(), Failure> {
        let (folder, library) = (self.machine.folder.display(), self.library.display());
        let [clients, group, small, large] = self.ports[id];
        let nodes: Vec<_> =
            self.ports.iter().map(|[_, group, ..]| format!("127.0.0.1:{group}")).collect();
        let text = format!(
            "[mysqld]\ndatadir = {folder}/{id}\nport = {clients}\nbind-address = 127.0.0.1\nsocket = {folder}/{id}.sock\n\
             pid-file = {folder}/{id}.pid\ninit-file = {folder}/account.sql\nskip-name-resolve\n\
             innodb-buffer-pool-size = 16M\ninnodb-log-file-size = 8M\n\
             innodb-data-file-path = ibdata1:12M:autoextend\nbinlog-format = ROW\ninnodb-autoinc-lock-mode = 2\n\
             wsrep-on = ON\nwsrep-provider = {library}\nwsrep-cluster-address = gcomm://{}\n\
             wsrep-node-address = 127.0.0.1\nwsrep-sst-method = rsync\n\
             wsrep-sst-receive-address = 127.0.0.1:{large}\n\
             wsrep-provider-options = \"gmcast.listen_addr=tcp://127.0.0.1:{group};ist.recv_addr=127.0.0.1:{small};\
             gcache.size=8M\"\n{}\n",
            nodes.join(","),
            self.settings.join("\n")
        );
        let file = self.machine.folder.join(format!("{id}.cnf"));
        fs::write(&file, text).map_err(Failure::while_doing(format!("writing {}", file.display())))
    }

    /// Starts the process of a node, and waits until it is a member of the cluster.
    fn launch(&mut self, id: usize, is_first: bool) -> Result<(), Failure> {
        let file = self.machine.folder.join(format!("{id}.cnf"));
        let mut server = self.machine.command(&self.server);
        server.arg(format!("--defaults-file={}", file.display()));
        self.machine.start(id, server.args(is_first.then_some("--wsrep-new-cluster")))?;
        let mut client = self.question(id, "SHOW STATUS LIKE 'wsrep_ready'");
        let is_ready = |said: &Output| said.stdout.ends_with(b"ON\n");
        self.machine.await_answer(id, "Galera Cluster", &mut client, is_ready)
    }

    /// A client that asks a node.
    fn question(&self, id: usize, sql: &str) -> Command {
        MARIADB.question(&self.server, self.ports[id][0], &["-NB", "-e", sql])
    }

    /// Runs `sql` on a node, without waiting for the node to apply pending writes.
    fn query(&self, id: usize, sql: &str) -> Result<String, Failure> {
        self.machine.run(&mut self.question(id, &format!("SET wsrep_sync_wait = 0; {sql}")))
    }

    /// Waits until a node has applied all that the cluster has committed.
    fn catch_up(&self, id: usize) -> Result<(), Failure> {
        let sql = "SET wsrep_sync_wait = 1; SELECT count(*) FROM test.store";
        let problem = format!("Galera Cluster: node {id} does not catch up");
        wait_for(&problem, || self.query(id, sql).is_ok())
    }

    /// The client that keeps a node from applying.
    fn lock(&self, id: usize) -> usize {
        self.ports.len() + id
    }

    /// Lets a node apply what it has received.
    fn unlock(&mut self, id: usize) {
        let lock = self.lock(id);
        if self.machine.is_running(lock) {
            let sql =
                "SELECT id FROM information_schema.processlist WHERE info = 'SELECT SLEEP(10000)'";
            if let Ok(client) = self.query(id, sql) {
                // ignored: it may have ended.
                let _ = self.query(id, &format!("KILL {client}"));
            }
            self.machine.kill(lock);
        }
    }
}

impl Servers for Galera {
    fn machine(&mut self) -> &mut Machine {
        &mut self.machine
    }

    fn run(&mut self, id: usize) -> Result<(), Failure> {
        self.launch(id, false)
    }

    fn version(&self) -> String {
        let said = self.query(0, "SELECT VERSION()").unwrap_or_default();
        let (server, _) = said.split_once('-').unwrap_or_default();
        let library =
            self.query(0, "SHOW STATUS LIKE 'wsrep_provider_version'").unwrap_or_default();
        let library = library.split(['\t', '(']).nth(1).unwrap_or_default();
        format!("Galera Cluster {library} (MariaDB {server})")
    }

    fn client(&self, id: usize) -> String {
        MARIADB.client(self.ports[id][0])
    }

    fn statement(&self, operation: &Operation) -> Option<String> {
        statement(operation)
    }

    fn shell(&self, id: usize) -> String {
        format!("exec {} -Ne \"$0\"", self.client(id))
    }

    fn lag(&self, leader: &str) -> String {
        format!("The others receive what {leader} writes, and apply it later.")
    }

    /// The other nodes receive what this one writes, and do not apply it.
    fn hold(&mut self, leader: usize) {
        for id in (0..self.ports.len()).filter(|id| *id != leader) {
            let mut client = self.question(id, LOCK);
            // ignored: a node that cannot be locked applies at once.
            let _ = self.machine.start(self.lock(id), &mut client);
            let locked = "SELECT count(*) FROM information_schema.processlist WHERE info = 'SELECT SLEEP(10000)'";
            until(|| self.query(id, locked).is_ok_and(|count| count != "0"));
        }
    }

    /// Clients go to another node, once it has applied what it has.
    fn promote(&mut self, id: usize) -> Result<String, Failure> {
        (0..self.ports.len()).for_each(|id| self.unlock(id));
        self.catch_up(id)?;
        Ok(String::new())
    }

    fn rejoin(&mut self, id: usize, _: usize) -> Result<(), Failure> {
        if !self.machine.is_running(id) {
            self.run(id)?;
        }
        self.catch_up(id)
    }

    fn value(&self, name: &str) -> Option<String> {
        self.query(0, &format!("SELECT @@GLOBAL.{name}")).ok()
    }

    fn accepts(&self, line: &str) -> bool {
        self.query(0, &format!("SET GLOBAL {line}")).is_ok()
    }
}
