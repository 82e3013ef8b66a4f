//! Tests of `node demo`: the commands of the README, with a crash of the leader, and a leaderless
//! cluster.

use std::io::{BufRead, BufReader, Read};
use std::net::{Ipv4Addr, TcpListener};
use std::path::Path;
use std::process::{Child, ChildStdout, Command, Stdio};
use std::time::{Duration, Instant};

use holdfast_models::leaderless::Leaderless;
use holdfast_models::multi_leader::{certification, convergent, home_region, locking};
use holdfast_models::settings::Deployed;
use holdfast_models::single_leader::SingleLeader;
use holdfast_node::config::Cluster;

use crate::processes::cluster::{LIMIT, ask, node};

/// A running demo. Dropping it ends the demo and its replicas.
struct Demo(Child);

impl Drop for Demo {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

impl Demo {
    /// Starts the demo and waits for its instructions. Returns them and the further output.
    fn start(command: &mut Command) -> (Self, String, BufReader<ChildStdout>) {
        let child = command.env("RUST_LOG", "error").stdout(Stdio::piped()).spawn();
        let mut demo = Self(child.expect("the binary was built"));
        let mut told = BufReader::new(demo.0.stdout.take().expect("it is piped"));
        let mut instructions = String::new();
        while !instructions.contains("Ctrl-C") {
            let length = told.read_line(&mut instructions).expect("it is text");
            assert!(length > 0, "the demo has ended");
        }
        (demo, instructions, told)
    }
}

/// The commands in the section "Run it" of the README, each with its expected output.
fn lines_of_the_readme() -> Vec<(String, String)> {
    let readme = Path::new(env!("CARGO_MANIFEST_DIR")).join("../README.md");
    let readme = std::fs::read_to_string(readme).expect("there is a README");
    let (_, section) = readme.split_once("\n## Run it\n").expect("it says how to run it");
    let (section, _) = section.split_once("\n## ").expect("other sections follow");
    let mut lines: Vec<(String, String)> = Vec::new();
    for block in section.split("```console\n").skip(1) {
        let (block, _) = block.split_once("\n```").expect("the block ends");
        for line in block.lines() {
            match (line.strip_prefix("$ "), lines.last_mut()) {
                (Some(command), _) => lines.push((command.to_owned(), String::new())),
                (None, Some((_, printed))) => printed.push_str(line.trim_matches('"')),
                (None, None) => panic!("{line}: nothing prints that"),
            }
        }
    }
    lines
}

/// Runs a command of the README in `folder`. Without `redis-cli`, the test sends the Redis command
/// itself.
fn shell(command: &str, folder: &Path) -> String {
    let has_client = Command::new("redis-cli").arg("--version").output().is_ok();
    if let (Some(asked), false) = (command.strip_prefix("redis-cli -p "), has_client) {
        let (port, words) = asked.split_once(' ').expect("it asks something");
        let address = (Ipv4Addr::LOCALHOST, port.parse().expect("it is a port")).into();
        let answer = ask(address, &words.split(' ').collect::<Vec<_>>());
        return answer.map_or_else(|error| error.to_string(), |answer| answer.replace('+', ""));
    }
    let output = Command::new("sh").args(["-c", command]).current_dir(folder).output();
    let output = output.expect("there is a shell");
    String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).trim().to_owned()
}

#[test]
fn the_commands_of_the_readme_have_the_documented_output() {
    let folder = std::env::temp_dir().join(format!("holdfast-readme-{}", std::process::id()));
    std::fs::create_dir_all(&folder).expect("the folder can be made");
    let lines = lines_of_the_readme();
    let ((first, _), rest) = lines.split_first().expect("there are lines");
    let arguments = first.strip_prefix("holdfast ").expect("it starts nodes");
    // The default ports may be in use.
    let mut command = node();
    command.args(arguments.split(' ')).args(["--port", "0"]).current_dir(&folder);
    let (demo, _, mut told) = Demo::start(&mut command);
    let cluster = Cluster::load(&folder.join("holdfast-demo/cluster.toml"));
    let cluster = cluster.expect("it was written");
    let help = node().args(["demo", "--help"]).output().expect("the binary was built");
    assert!(String::from_utf8_lossy(&help.stdout).contains("[default: 6380]"));
    assert!(rest.iter().any(|(command, _)| command.starts_with("kill -9 ")), "{rest:?}");
    for (command, printed) in rest {
        let ports = cluster.members.iter().filter_map(|member| member.resp()).zip(6380..);
        let command = ports.fold(command.clone(), |command, (resp, usual)| {
            command.replace(&format!("-p {usual} "), &format!("-p {} ", resp.port()))
        });
        let started = Instant::now();
        loop {
            let found = shell(&command, &folder);
            if found == *printed {
                break;
            }
            // An election on a busy machine may exceed a client's deadline.
            assert!(started.elapsed() < LIMIT, "{command}: {found}");
        }
    }
    let stopped = Command::new("kill").args(["-INT", &demo.0.id().to_string()]).status();
    assert!(stopped.expect("it is there").success());
    told.read_to_string(&mut String::new()).expect("it is text");
    assert!(!folder.join("holdfast-demo").exists(), "nothing is left");
    drop(demo);
    std::fs::remove_dir_all(&folder).expect("it is ours");
}

#[test]
fn a_second_demo_leaves_the_folder_of_a_running_one_alone() {
    let folder = std::env::temp_dir().join(format!("holdfast-twice-{}", std::process::id()));
    std::fs::create_dir_all(&folder).expect("the folder can be made");
    let demo = || {
        let mut command = node();
        command.args(["demo", "--replicas", "1", "--port", "0"]).current_dir(&folder);
        command.args(["--protocol", "multi-leader-locking"]);
        command
    };
    let refusal = |flags: &[&str]| {
        let output = demo().args(flags).output().expect("the binary was built");
        assert!(!output.status.success());
        String::from_utf8_lossy(&output.stderr).into_owned()
    };
    let (first, _, _output) = Demo::start(&mut demo());
    for said in [refusal(&[]), refusal(&["--dir", "holdfast-demo"])] {
        assert!(said.contains("a demo is running") && !said.contains("remove"), "{said}");
    }
    drop(first);
    assert!(refusal(&[]).contains("remove the folder of an earlier demo"));
    // The replica may still be stopping.
    let _ = std::fs::remove_dir_all(&folder);
}

#[test]
fn a_demo_refuses_the_folder_of_another_design() {
    let folder = std::env::temp_dir().join(format!("holdfast-other-{}", std::process::id()));
    let demo = |design| {
        let mut command = node();
        command.args(["demo", "--design", design, "--port", "0", "--dir"]).arg(&folder);
        command
    };
    let (first, _, mut output) = Demo::start(&mut demo("asynchronous"));
    drop(first);
    // The output ends when all replicas have ended.
    std::io::copy(&mut output, &mut std::io::sink()).expect("it can be read");
    let second = demo("synchronous").output().expect("the binary was built");
    let said = String::from_utf8_lossy(&second.stderr);
    assert!(!second.status.success() && said.contains("differs in its policies"), "{said}");
    std::fs::remove_dir_all(&folder).expect("it is ours");
}

#[test]
fn a_demo_reports_a_port_in_use() {
    let folder = std::env::temp_dir().join(format!("holdfast-taken-{}", std::process::id()));
    let taken = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("there are free ports");
    let address = taken.local_addr().expect("it is bound");
    let mut command = node();
    command.args(["demo", "--port", &address.port().to_string(), "--dir"]).arg(&folder);
    let output = command.output().expect("the binary was built");
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(!output.status.success());
    assert!(
        said.contains(&format!("{address} cannot be used")) && said.contains("--port"),
        "{said}"
    );
    std::fs::remove_dir_all(&folder).expect("it is ours");
}

#[test]
fn a_leaderless_demo_keeps_a_value_after_kill_9_of_a_replica() {
    let protocol = "leaderless";
    let name = format!("holdfast-demo-{protocol}-{}", std::process::id());
    let folder = std::env::temp_dir().join(name);
    let mut command = node();
    command.args(["demo", "--protocol", protocol, "--port", "0", "--dir"]).arg(&folder);
    let (demo, instructions, mut told) = Demo::start(&mut command);
    let cluster = Cluster::load(&folder.join("cluster.toml")).expect("it was written");
    let resp: Vec<_> = cluster.members.iter().filter_map(|member| member.resp()).collect();
    let until_answered = |address, words: &[&str], expected: &str| {
        let started = Instant::now();
        while ask(address, words).ok().as_deref() != Some(expected) {
            assert!(started.elapsed() < LIMIT, "{words:?} is not answered with {expected}");
            std::thread::sleep(Duration::from_millis(50));
        }
    };
    until_answered(resp[0], &["SET", "packet", "red"], "+OK");
    let of_first = instructions.split("replica 0   kill -9 ").nth(1).expect("it says how");
    let process = of_first.split(' ').next().expect("it is a number");
    let killed = Command::new("kill").args(["-9", process]).status();
    assert!(killed.expect("it is there").success());
    until_answered(resp[1], &["GET", "packet"], "red");
    let mut rest = String::new();
    while !rest.contains("replica 0 ended with signal: 9") {
        let length = told.read_line(&mut rest).expect("it is text");
        assert!(length > 0, "the demo has ended: {rest}");
    }
    drop(demo);
    // Until the replicas have closed the inherited pipe: then all of them have ended.
    let _ = told.read_to_string(&mut rest);
    std::fs::remove_dir_all(&folder).expect("it is ours");
}

/// Otherwise the log scrolls the instructions away.
#[test]
fn the_log_of_a_demo_follows_its_instructions_and_names_replicas() {
    let folder = std::env::temp_dir().join(format!("holdfast-log-{}", std::process::id()));
    let mut command = node();
    // Both streams in one file, in the order of writing.
    let file = std::env::temp_dir().join(format!("holdfast-log-{}.txt", std::process::id()));
    let written = std::fs::File::create(&file).expect("the folder is there");
    let other = written.try_clone().expect("it is open");
    command.args(["demo", "--port", "0", "--dir"]).arg(&folder).env("RUST_LOG", "info");
    let mut demo = Demo(command.stdout(written).stderr(other).spawn().expect("it was built"));
    let said = || std::fs::read_to_string(&file).expect("it is text");
    let started = Instant::now();
    while !(0..3).all(|id| said().contains(&format!("\nreplica {id}: "))) {
        assert!(started.elapsed() < LIMIT, "{}", said());
        std::thread::sleep(Duration::from_millis(50));
    }
    let said = said();
    assert!(said.starts_with("3 replicas, as "), "{said}");
    let (explained, logged) = said.split_once("Ctrl-C stops them.\n").expect("it explains");
    assert!(!explained.contains("\nreplica 0: ") && logged.starts_with("replica "), "{said}");
    let stopped = Command::new("kill").args(["-INT", &demo.0.id().to_string()]).status();
    assert!(stopped.expect("it is there").success());
    assert!(demo.0.wait().expect("it is ours").success());
    std::fs::remove_dir_all(&folder).expect("it is ours");
    std::fs::remove_file(&file).expect("it is ours");
}

/// Starts a design, and stops its replica 0. Returns the column *writes with one replica down*, as
/// the nodes show it. They get time to reach the `expected` answer.
fn writes_with_one_replica_down(design: &str, expected: &str) -> &'static str {
    let folder = std::env::temp_dir().join(format!("holdfast-{design}-{}", std::process::id()));
    let (demo, _, _output) =
        Demo::start(node().args(["demo", "--design", design, "--port", "0", "--dir"]).arg(&folder));
    let cluster = Cluster::load(&folder.join("cluster.toml")).expect("it was written");
    let address = cluster.members[1].resp().expect("it has one");
    let attempt = || {
        let write = |key| ask(address, &["SET", key, "1"]).is_ok_and(|it| it == "+OK");
        let writers = std::thread::scope(|scope| {
            // Each region is the home of one of these.
            ["c", "y", "x"]
                .map(|key| scope.spawn(move || write(key)))
                .map(|it| it.join().expect("it ends"))
        });
        match (writers.contains(&true), writers.contains(&false)) {
            (true, false) => "yes",
            (true, true) => "some keys",
            (false, _) => "no",
        }
    };
    let until = |expected| {
        let started = Instant::now();
        std::iter::repeat_with(attempt).find(|it| *it == expected || started.elapsed() > LIMIT)
    };
    assert_eq!(until("yes"), Some("yes"), "{design}, with all replicas");
    // The demo would restart the replica.
    assert_eq!(shell(&format!("kill -STOP {}", demo.0.id()), &folder), "");
    assert_eq!(shell("kill -9 $(cat replica-0.pid)", &folder), "");
    // A failover may take longer than the first attempt.
    attempt();
    let found = until(expected);
    drop(demo);
    // The replicas may still be stopping.
    let _ = std::fs::remove_dir_all(&folder);
    found.expect("there are attempts")
}

#[test]
fn nodes_write_with_one_replica_down_as_the_table_of_designs_says() {
    fn designs<P: Deployed>() -> Vec<(&'static str, &'static str)> {
        P::DESIGNS.iter().map(|it| (it.name, it.title)).collect()
    }
    let all = [
        designs::<SingleLeader>(),
        designs::<locking::Locking>(),
        designs::<certification::Certification>(),
        designs::<home_region::HomeRegion>(),
        designs::<convergent::Convergent>(),
        designs::<Leaderless>(),
    ];
    let readme = include_str!("../../../README.md");
    for (design, title) in
        all.concat().into_iter().step_by(if cfg!(feature = "long-tests") { 1 } else { 12 })
    {
        let row = readme.lines().find(|it| it.contains(&format!("| {title} |"))).expect("a row");
        let cell =
            row.rsplit(" | ").nth(1).and_then(|it| it.trim_start_matches('[').split(']').next());
        let cell = cell.expect("a column");
        assert_eq!(writes_with_one_replica_down(design, cell), cell, "{design}");
    }
}
