//! The differences between MySQL and MariaDB, and the code that their servers share.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use holdfast_contract::vocabulary::Operation;

use super::machine::{Machine, all_installed};
use holdfast_scenarios::error::Failure;

/// The differences between MySQL and MariaDB.
#[derive(Clone, Copy, Debug)]
pub(super) struct Variant {
    pub(super) name: &'static str,
    server: &'static str,
    client: &'static str,
    missing: &'static str,
    /// Settings that keep a server small.
    pub(super) small: &'static str,
    /// The statement that makes a server a replica, before the port of its leader.
    pub(super) follow: &'static str,
}

pub(super) const MYSQL: Variant = Variant {
    name: "MySQL",
    server: "mysqld",
    client: "mysql",
    missing: "no MySQL server is installed here: install mysql-server, from your system or from conda-forge",
    small: "mysqlx = OFF\ninnodb-redo-log-capacity = 8M",
    follow: "CHANGE REPLICATION SOURCE TO SOURCE_HOST='127.0.0.1', SOURCE_USER='root', \
             SOURCE_CONNECT_RETRY=1, GET_SOURCE_PUBLIC_KEY=1, SOURCE_PORT=",
};

pub(super) const MARIADB: Variant = Variant {
    name: "MariaDB",
    server: "mariadbd",
    client: "mariadb",
    missing: "no MariaDB server is installed here: apt-get install mariadb-server, or the package of your system",
    small: "innodb-log-file-size = 8M\n\
                  innodb-data-file-path = ibdata1:12M:autoextend",
    follow: "CHANGE MASTER TO MASTER_HOST='127.0.0.1', MASTER_USER='root', \
             MASTER_CONNECT_RETRY=1, MASTER_PORT=",
};

/// The account of clients and replicas, which each server makes for itself.
pub(super) const ACCOUNT: &str = "SET sql_log_bin = 0;\nCREATE USER IF NOT EXISTS root@'127.0.0.1';\n\
                       GRANT ALL ON *.* TO root@'127.0.0.1' WITH GRANT OPTION;\n";

/// The folder of a server that has never run: each one starts as its copy.
pub(super) const EMPTY: &str = "empty";

impl Variant {
    /// Finds the server's executable.
    ///
    /// # Errors
    /// If it is not installed.
    pub(super) fn program(&self) -> Result<PathBuf, Failure> {
        // MariaDB also answers to the names of MySQL.
        let is_own = |program: &PathBuf| {
            let said = Command::new(program).arg("--version").output();
            let said = said.map(|said| String::from_utf8_lossy(&said.stdout).into_owned());
            said.is_ok_and(|said| said.contains("MariaDB") == (self.name == "MariaDB"))
        };
        let found = all_installed(self.server, &["/usr/sbin"]).find(is_own);
        found.ok_or_else(|| Failure::Usage(self.missing.to_owned()))
    }

    /// Makes the files of a server that has never run.
    pub(super) fn prepare(&self, machine: &Machine, server: &Path) -> Result<(), Failure> {
        let folder = &machine.folder;
        let account = fs::write(folder.join("account.sql"), ACCOUNT);
        account.map_err(Failure::while_doing("writing the account of the clients"))?;
        let data = format!("--datadir={}", folder.join(EMPTY).display());
        let mut make = if self.name == "MariaDB" {
            let mut make = machine.command("mariadb-install-db".as_ref());
            make.args(["--no-defaults", "--skip-test-db", "--innodb-log-file-size=8M"]);
            make.args(["--innodb-data-file-path=ibdata1:12M:autoextend"]);
            make
        } else {
            let mut make = machine.command(server);
            make.args(["--no-defaults", "--initialize-insecure"]);
            make
        };
        machine.run(make.arg(data)).map(drop)
    }

    /// A client that asks the server at `port`.
    pub(super) fn question(&self, server: &Path, port: u16, words: &[&str]) -> Command {
        let beside = server.with_file_name(self.client);
        let client = if beside.is_file() { &beside } else { Path::new(self.client) };
        let mut client = Command::new(client);
        client.args(["--no-defaults", "-h", "127.0.0.1", "-u", "root"]);
        client.args(["-P", &port.to_string()]).args(words);
        client
    }

    /// The command that connects a client to the server at `port`.
    pub(super) fn client(&self, port: u16) -> String {
        format!("{} -h 127.0.0.1 -P {port} -u root", self.client)
    }
}

/// The SQL statement for an operation.
pub(super) fn statement(operation: &Operation) -> Option<String> {
    match operation {
        Operation::Read { key } => {
            Some(format!("SELECT value FROM test.store WHERE name = '{key}';"))
        }
        Operation::Write { key, value } => {
            Some(format!("REPLACE INTO test.store VALUES ('{key}', {value});"))
        }
        _ => None,
    }
}
