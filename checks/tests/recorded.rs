//! `check judge --save`: a run of real nodes that loses a write becomes a scenario that loses it,
//! too.

use std::fmt::Write as _;
use std::io::{Read as _, Write as _};
use std::net::{Ipv4Addr, TcpStream, UdpSocket};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use holdfast_models::cluster::script::{client, read, write};
use holdfast_models::cluster::{
    Environment, FaultBudget, NetworkKind, Property, Section, scenarios,
};
use holdfast_models::consistency::Guarantee;
use holdfast_models::single_leader::properties::NO_ACKNOWLEDGED_UPDATE_IS_LOST;
use holdfast_models::single_leader::witnesses::AN_UPDATE_IS_ACKNOWLEDGED;
use holdfast_models::single_leader::{AckRule, Joining, Rejoin, SingleLeader};
use tempfile::TempDir;

use crate::support::binary::check;
use crate::support::port::Reserved;
use crate::support::supervised::assert_as_claimed;

mod table {
    use super::*;

    // As it is printed.
    pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Recorded";
    "lost-with-its-leader"
        "What does single-leader replication keep with --replicas 3 --ack async --rejoin in-doubt --joining as-learner --batch 2 --compact-after 2 --compact-keeping 1?"
        SingleLeader {
            ack: AckRule::Asynchronous,
            rejoin: Rejoin::InDoubt,
            joining: Joining::AsLearner,
            batch: 2,
            compact_after: Some(2),
            compact_keeping: 1,
            ..SingleLeader::majority(3)
        },
        Environment {
            network: NetworkKind::AtMostOnce,
            faults: FaultBudget { suspicions: 1, ..FaultBudget::NONE },
            forgets: true,
            ..Environment::CALM
        },
        &[client(&[write("x", "1", 0)]), client(&[read("x", 1)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 6, Property::guarantee(Guarantee::Linearizable) 11;
    };
}

/// A generous time limit, since many tests may share a slow machine.
const LIMIT: Duration = Duration::from_secs(120);

/// A leader that acknowledges writes alone, and stays although the machine is busy.
const CLUSTER: &str = "name = \"lossy\"\nprotocol = \"single-leader\"\nkey = \"cluster.key\"\n\
                       [policies]\nack = \"async\"\n[timers]\nsuspect = \"2s\"\n";

/// Three nodes on loopback that write traces.
struct Nodes {
    program: PathBuf,
    folder: TempDir,
    ports: Vec<u16>,
    running: Vec<Option<Child>>,
}

impl Nodes {
    fn new() -> Self {
        let folder = tempfile::tempdir().expect("a folder can be made");
        let program = program();
        let key = folder.path().join("cluster.key");
        let made = Command::new(&program).arg("keygen").arg(key).status();
        assert!(made.expect("the program was built").success());
        let (mut text, mut ports) = (CLUSTER.to_owned(), Vec::new());
        for id in 0..3 {
            let [peers, client, resp] = [(); 3].map(|()| free_port());
            let _ = writeln!(
                text,
                "[[replicas]]\nid = {id}\npeers = \"127.0.0.1:{peers}\"\nclient = \"127.0.0.1:{client}\"\n\
                 resp = \"127.0.0.1:{resp}\""
            );
            ports.push(resp);
        }
        std::fs::write(folder.path().join("cluster.toml"), text).expect("the folder is ours");
        Self { program, folder, ports, running: vec![None, None, None] }
    }

    fn path(&self, name: &str) -> String {
        self.folder.path().join(name).to_str().expect("a path in UTF-8").to_owned()
    }

    fn start(&mut self, id: usize) {
        let data = self.path(&format!("replica-{id}"));
        let child = Command::new(&self.program)
            .args(["--cluster", &self.path("cluster.toml"), "--replica", &id.to_string()])
            .args(["--stop-with-input", "--traces", &self.path("traces"), "--data", &data])
            .args((!Path::new(&data).exists()).then_some("--new"))
            .env("RUST_LOG", "error")
            .stdin(Stdio::piped())
            .spawn();
        self.running[id] = Some(child.expect("the program was built"));
    }

    /// Kills a node, as `kill -9` does.
    fn kill(&mut self, id: usize) {
        if let Some(mut child) = self.running[id].take() {
            child.kill().expect("it is ours");
            child.wait().expect("it is ours");
        }
    }

    /// Repeats commands at a node until the answers are as expected.
    fn ask(&self, id: usize, command: &str, expected: &str) {
        let started = Instant::now();
        loop {
            let answer = ask(self.ports[id], command).unwrap_or_default();
            if answer == expected {
                return;
            }
            assert!(started.elapsed() < LIMIT, "{command}: {answer:?} instead of {expected:?}");
            std::thread::sleep(Duration::from_millis(20));
        }
    }
}

impl Drop for Nodes {
    fn drop(&mut self) {
        (0..3).for_each(|id| self.kill(id));
    }
}

/// The program `node`, which is built if it is not beside this one.
fn program() -> PathBuf {
    let node = Path::new(env!("CARGO_BIN_EXE_check")).with_file_name("node");
    if !node.is_file() {
        let built = Command::new(env!("CARGO")).args(["build", "--bin", "node"]).status();
        assert!(built.expect("Cargo runs this test").success());
    }
    node
}

/// A port that is free for TCP and UDP. It stays reserved, because nodes restart.
fn free_port() -> u16 {
    let mut ports = std::iter::repeat_with(|| Box::leak(Box::new(Reserved::new())).address());
    ports.find(|it| UdpSocket::bind(it).is_ok()).expect("there are ports").port()
}

/// The lines of the responses to Redis commands.
fn ask(port: u16, commands: &str) -> std::io::Result<String> {
    let mut stream = TcpStream::connect((Ipv4Addr::LOCALHOST, port))?;
    stream.set_read_timeout(Some(LIMIT))?;
    stream.write_all(format!("{commands}\r\nQUIT\r\n").as_bytes())?;
    let mut answers = String::new();
    stream.read_to_string(&mut answers)?;
    let lines: Vec<_> = answers.lines().collect();
    Ok(lines[..lines.len().saturating_sub(1)].join(" "))
}

/// The leader alone acknowledges a write, and is killed. The others go on without it.
fn lossy_run() -> Nodes {
    let mut nodes = Nodes::new();
    (0..3).for_each(|id| nodes.start(id));
    nodes.ask(0, "SET x old\r\nWAIT 2 9000", "+OK :2");
    (1..3).for_each(|id| nodes.kill(id));
    nodes.ask(0, "SET x new", "+OK");
    nodes.kill(0);
    (1..3).for_each(|id| nodes.start(id));
    nodes.ask(1, "GET x", "$3 old");
    nodes
}

const HISTORY: &str = r#"{"client": 0, "op": "write", "key": "x", "value": "old", "call": 1, "return": 2}
{"client": 0, "op": "write", "key": "x", "value": "new", "call": 3, "return": 4}
{"client": 1, "op": "read", "key": "x", "call": 5, "return": 6, "output": "old"}
"#;

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_run_that_loses_a_write_becomes_a_scenario_that_loses_it() {
    let nodes = lossy_run();
    let save = |history: &str| {
        let file = nodes.path("history.json");
        std::fs::write(&file, history).expect("the folder is ours");
        let (cluster, traces) = (nodes.path("cluster.toml"), nodes.path("traces"));
        let node = nodes.program.to_str().expect("a path in UTF-8");
        let run = ["--cluster", &cluster, "--traces", &traces, "--node", node];
        check(
            &[&["judge", &file, "--time", "10m", "--save", "lost-with-its-leader"][..], &run]
                .concat(),
        )
    };
    let saved = save(HISTORY);
    assert_eq!((saved.code, saved.err.as_str()), (1, ""), "{}", saved.out);
    assert!(include_str!("recorded.rs").contains(&saved.out), "{}", saved.out);
    let (kept, _) = HISTORY.trim_end().rsplit_once('\n').expect("it has several lines");
    let refused = save(kept);
    assert_eq!((refused.code, refused.out.as_str()), (2, ""), "{}", refused.err);
    assert!(refused.err.contains("so there is nothing to save"), "{}", refused.err);
}

#[test]
fn the_printed_scenario_is_explored_with_the_same_findings() {
    assert_as_claimed(&table::SECTION.scenarios[0]);
}
