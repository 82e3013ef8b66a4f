//! Runs Redis Sentinel processes, which watch a Redis primary and promote one of its replicas.

use std::path::Path;
use std::process::{Command, Output};

use crate::products::{Part, Recipe};

use super::machine::{Machine, free_port, wait_for};
use holdfast_scenarios::error::Failure;

/// The ids of the Sentinels, which are above the servers' ids.
const IDS: [usize; 3] = [100, 101, 102];

/// Short timeouts for the Sentinels, so that a failover takes only seconds.
pub(super) const TIMEOUTS: [&str; 2] =
    ["sentinel down-after-milliseconds main 2000", "sentinel failover-timeout main 5000"];

/// Three Sentinels. They run until the machine ends.
#[derive(Debug)]
pub(super) struct Sentinels {
    client: Box<Path>,
    ports: Vec<u16>,
}

impl Sentinels {
    /// Starts the Sentinels for the primary at `port`, and waits until each has discovered the
    /// others and all `replicas`.
    pub(super) fn start(
        machine: &mut Machine,
        (server, client): (&Path, &Path),
        recipe: &Recipe,
        (port, replicas): (u16, usize),
    ) -> Result<Self, Failure> {
        let primary = format!("127.0.0.1 {port}");
        let own = recipe.lines(Part::Monitor).map(|line| line.replace("HOST PORT", &primary));
        let own: Vec<_> = own.chain(TIMEOUTS.map(str::to_owned)).collect();
        let mut all = Self { client: client.into(), ports: Vec::new() };
        for id in IDS {
            let port = free_port()?;
            let text = format!("bind 127.0.0.1\nport {port}\n{}\n", own.join("\n"));
            let file = machine.server_file(id, "sentinel.conf", &text)?;
            machine.start(id, machine.command(server).arg(file).arg("--sentinel"))?;
            let answers = |said: &Output| said.stdout.starts_with(b"PONG");
            machine.await_answer(id, "Sentinel", &mut all.question(port, "PING"), answers)?;
            // ignored: before 7.0, Sentinel keeps its own periods, and rounds take longer.
            let _ = machine
                .run(&mut all.question(port, "SENTINEL DEBUG INFO-PERIOD 1000 PUBLISH-PERIOD 500"));
            all.ports.push(port);
        }
        let counts = format!("slaves={replicas},sentinels={}", IDS.len());
        let is_found = || all.answers(machine, "INFO sentinel").all(|said| said.contains(&counts));
        wait_for("the Sentinels do not find each other and all replicas", is_found)?;
        Ok(all)
    }

    /// The port of the primary, if all Sentinels name the same.
    pub(super) fn primary(&self, machine: &Machine) -> Option<u16> {
        let mut answers = self.answers(machine, "SENTINEL GET-MASTER-ADDR-BY-NAME main");
        let first = answers.next()?;
        answers.all(|other| other == first).then(|| first.lines().last()?.parse().ok())?
    }

    fn answers(&self, machine: &Machine, words: &str) -> impl Iterator<Item = String> {
        let ask = move |port: &u16| machine.run(&mut self.question(*port, words));
        self.ports.iter().map(ask).map(Result::unwrap_or_default)
    }

    fn question(&self, port: u16, words: &str) -> Command {
        let mut client = Command::new(&*self.client);
        client.args(["-h", "127.0.0.1", "-p", &port.to_string()]).args(words.split(' '));
        client
    }
}
