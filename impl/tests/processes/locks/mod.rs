//! Locks of redis-py, while leaders are killed and paused. The same clients also run against Redis
//! with Sentinel.

mod sentinels;

use std::io::{BufRead, BufReader};
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;

use super::cluster::{LIMIT, Processes};
use crate::support::skipped;
use sentinels::Sentinels;

/// Three servers, one of which leads.
trait Servers {
    /// The ports that answer `SENTINEL`.
    fn ports(&self) -> Vec<u16>;
    /// Waits until these servers agree on a leader among them, and returns it.
    fn leader_among(&self, servers: &[usize]) -> usize;
    fn kill(&mut self, server: usize);
    fn start(&mut self, server: usize);
    fn signal(&self, server: usize, name: &str);
}

impl Servers for Processes {
    fn ports(&self) -> Vec<u16> {
        self.cluster.members.iter().filter_map(|member| Some(member.resp()?.port())).collect()
    }

    fn leader_among(&self, servers: &[usize]) -> usize {
        self.elected(servers)
    }

    fn kill(&mut self, server: usize) {
        Self::kill(self, server);
    }

    fn start(&mut self, server: usize) {
        Self::start(self, server);
    }

    fn signal(&self, server: usize, name: &str) {
        Self::signal(self, server, name);
    }
}

/// The time during which one client could rely on the lock, in microseconds, and its fencing token.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Hold {
    began: u64,
    ended: u64,
    token: Option<u64>,
}

#[derive(Debug, PartialEq, Eq)]
struct Violations {
    /// Holds that began before an earlier one had ended.
    overlaps: usize,
    /// Fencing tokens that were not greater than all earlier ones.
    stale_tokens: usize,
}

fn violations(holds: &mut [Hold]) -> Violations {
    holds.sort_unstable();
    let (mut found, mut ended, mut token) = (Violations { overlaps: 0, stale_tokens: 0 }, 0, None);
    for hold in holds {
        found.overlaps += usize::from(hold.began < ended);
        found.stale_tokens += usize::from(hold.token.is_some() && hold.token <= token);
        (ended, token) = (ended.max(hold.ended), token.max(hold.token));
    }
    found
}

/// The process with the competing clients. Dropping it ends the process.
struct Clients {
    process: Child,
    lines: Receiver<String>,
    holds: Vec<Hold>,
}

impl Clients {
    fn start(python: &str, ports: &[u16]) -> Self {
        let mut python = Command::new(python);
        python.arg(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/clients/compete.py"));
        python.args(ports.iter().map(u16::to_string)).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut process = python.spawn().expect("Python is installed");
        let output = BufReader::new(process.stdout.take().expect("it is piped"));
        let (sender, lines) = channel();
        std::thread::spawn(move || {
            output.lines().map_while(Result::ok).try_for_each(|line| sender.send(line))
        });
        Self { process, lines, holds: Vec::new() }
    }

    /// Waits until the lock has been held `count` more times.
    fn await_holds(&mut self, count: usize) {
        let mut lines: Vec<_> = self.lines.try_iter().collect();
        lines.extend((0..count).map(|_| self.lines.recv_timeout(LIMIT).expect("a client locks")));
        for line in lines {
            let numbers: Vec<_> = line.split(' ').flat_map(str::parse).collect();
            let [began, ended, token] = numbers[..] else { panic!("not a hold: {line}") };
            self.holds.push(Hold { began, ended, token: (token > 0).then_some(token) });
        }
    }
}

impl Drop for Clients {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// Kills and pauses the leader in turns, `FAILOVERS` times or twice, while the clients compete.
fn compete(servers: &mut dyn Servers, python: &str) -> Violations {
    let failovers = std::env::var("FAILOVERS").map_or(2, |count| count.parse().expect("a number"));
    let mut clients = Clients::start(python, &servers.ports());
    clients.await_holds(10);
    for failover in 0..failovers {
        let leader = servers.leader_among(&[0, 1, 2]);
        let is_killed = failover % 2 == 0;
        if is_killed {
            servers.kill(leader)
        } else {
            servers.signal(leader, "STOP")
        }
        servers.leader_among(&[(leader + 1) % 3, (leader + 2) % 3]);
        clients.await_holds(10);
        if is_killed {
            servers.start(leader)
        } else {
            servers.signal(leader, "CONT")
        }
        std::thread::sleep(Duration::from_secs(1));
        clients.await_holds(10);
    }
    let found = violations(&mut clients.holds);
    println!("{failovers} failovers, {} holds: {found:?}", clients.holds.len());
    assert!(clients.holds.iter().filter(|hold| hold.token.is_some()).count() > 10 * failovers);
    found
}

/// A Python that has redis-py. Debian's package is only for the system's own Python.
fn python() -> Option<&'static str> {
    let has_redis = |python: &&str| {
        let import = Command::new(python).args(["-c", "import redis"]).output();
        import.is_ok_and(|output| output.status.success())
    };
    let found = ["python3", "/usr/bin/python3"].into_iter().find(has_redis);
    if found.is_none() {
        skipped("locks of redis-py", "python3 cannot import redis");
    }
    found
}

#[test]
fn no_two_clients_hold_a_lock_and_fencing_tokens_grow_through_failovers() {
    let Some(python) = python() else { return };
    let found = compete(&mut Processes::started("single-leader", "redis-locks", ""), python);
    assert_eq!(found, Violations { overlaps: 0, stale_tokens: 0 });
}

/// This also shows that the clients and [`violations`] can detect a broken lock.
#[test]
#[ignore = "needs redis-server in the path"]
fn redis_with_sentinel_gives_the_lock_to_two_clients() {
    let Some(python) = python() else { return };
    let found = compete(&mut Sentinels::start(), python);
    assert!(found.overlaps > 0 && found.stale_tokens > 0, "{found:?}");
}

#[test]
fn overlapping_holds_and_stale_tokens_are_counted() {
    let hold = |began, ended, token| Hold { began, ended, token };
    let mut holds =
        [hold(4, 5, Some(2)), hold(0, 9, Some(2)), hold(2, 3, None), hold(9, 10, Some(3))];
    assert_eq!(violations(&mut holds), Violations { overlaps: 2, stale_tokens: 1 });
}

#[test]
fn the_example_of_the_guide_runs() {
    let Some(python) = python() else { return };
    let guide = include_str!("../../../../spec-docs/nodes/redis-locks.md");
    let (_, rest) = guide.split_once("```python\n").expect("the guide has an example");
    let (example, _) = rest.split_once("```").expect("the example ends");
    let nodes = Processes::started("single-leader", "locks-guide", "");
    nodes.ask_again(nodes.elected(&[0, 1, 2]), &["SET", "ready", "yes"]);
    let example = example.replace("(6380, 6381, 6382)", &format!("{:?}", nodes.ports()));
    for token in 1..=2 {
        let output = Command::new(python).args(["-c", &example]).output().expect("it is there");
        let printed =
            String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        assert_eq!(printed, format!("I hold the lock, and my fencing token is {token}\n"));
    }
}
