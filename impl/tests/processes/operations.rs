//! Tests of elections after `kill -9`, restarts, traces, admin pages and errors.

use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;
use std::process::Command;

use crate::processes::cluster::{LIMIT, Processes, get, node, run};

fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

#[test]
fn a_killed_leader_is_replaced_and_follows_after_its_restart() {
    let mut processes = Processes::new("failover", 3, "");
    processes.start_all();
    let first = processes.elected(&[0, 1, 2]);
    let others: Vec<_> = (0..3).filter(|id| *id != first).collect();
    processes.kill(first);
    processes.elected(&others);
    processes.start(first);
    processes.elected(&[0, 1, 2]);
    let applied = |of: &Processes, id: usize| of.state(id).map(|s| s["applied"].as_u64());
    processes.wait("all have the new leader's first entry", |of| {
        (0..3).all(|id| applied(of, id).flatten().is_some_and(|applied| applied > 0))
    });
    assert_eq!(processes.state(first).map(|state| state["boot"].as_u64()), Some(Some(2)));
    for id in 0..3 {
        assert!(processes.stop(id), "replica {id} ends with success");
    }
    let traces: Vec<_> = std::fs::read_dir(processes.folder.join("traces"))
        .expect("traces were written")
        .map(|entry| entry.expect("it can be read").path())
        .collect();
    assert_eq!(traces.len(), 4, "one for each start");
    processes.assert_one_run();
    let inspected = run(&["inspect"], &processes.data(1));
    assert!(inspected.status.success());
    assert!(
        text(&inspected.stdout).contains("replica 1 of cluster"),
        "{}",
        text(&inspected.stdout)
    );
}

#[test]
fn a_cluster_gets_a_new_key_without_losing_anything() {
    let mut processes = Processes::new("new-key", 3, "");
    processes.start_all();
    assert_eq!(processes.ask_again(0, &["SET", "x", "1"]), "+OK");
    let key = processes.folder.join("cluster.key");
    std::fs::remove_file(&key).expect("it is ours");
    assert!(run(&["keygen"], &key).status.success());
    for id in 0..3 {
        assert!(processes.stop(id), "replica {id} ends with success");
        processes.start(id);
    }
    for id in 0..3 {
        assert_eq!(processes.ask_again(id, &["GET", "x"]), "1");
    }
}

#[test]
fn admin_pages_report_the_state_of_a_replica() {
    // A long election timeout: the leader stays although the machine is busy.
    let mut processes = Processes::new("admin", 3, "[timers]\nsuspect = \"5s\"");
    processes.start_all();
    let leader = processes.elected(&[0, 1, 2]);
    let admin = processes.cluster.members[leader].admin().expect("it has one");
    let page = |path: &str| get(admin, path).expect("it answers");
    processes.wait("it is well", |_| page("/healthz").0.contains("200 OK"));
    let (_, metrics) = page("/metrics");
    for wanted in [
        "holdfast_role{role=\"leader\"} 1",
        "holdfast_dropped_total{reason=\"forged\"} 0",
        "holdfast_gateway_total{what=\"commands\"} 0",
    ] {
        assert!(metrics.contains(wanted), "{metrics}");
    }
    assert!(page("/other").0.contains("404"));
    let mut forged = [0; 200];
    forged[..4].copy_from_slice(b"HFST");
    let socket = std::net::UdpSocket::bind("127.0.0.1:0").expect("there are free ports");
    for datagram in [&forged[..], b"hello", &[0; 65_200]] {
        socket.send_to(datagram, processes.peers()[leader]).expect("it is loopback");
    }
    processes.wait("the drops are counted", |_| {
        let (_, metrics) = page("/metrics");
        metrics.contains("reason=\"too_short\"} 1")
            && metrics.contains("reason=\"too_long\"} 1")
            && metrics.contains("reason=\"version\"} 1")
    });
}

#[test]
fn configuration_errors_are_reported_before_anything_is_opened() {
    let processes = Processes::new("wrong", 2, "");
    let file = processes.file();
    let refused = |arguments: &[&str]| {
        let output =
            node().arg("--cluster").arg(&file).args(arguments).output().expect("it was built");
        assert_eq!(output.status.code(), Some(1));
        text(&output.stderr)
    };
    let data = processes.data(0);
    let folder = data.to_str().expect("it is UTF-8");
    let said = refused(&["--replica", "5", "--data", folder]);
    assert!(said.contains("there is no replica 5; the cluster file has 2"), "{said}");
    assert!(!data.exists());
    let key = processes.folder.join("cluster.key");
    std::fs::remove_file(&key).expect("it is ours");
    let said = refused(&["--replica", "0", "--data", folder]);
    assert!(said.contains("cluster.key: cannot be read"), "{said}");
    std::fs::write(&file, "name = 1\n").expect("it is ours");
    let checked = run(&["check-config"], &file);
    assert_eq!(checked.status.code(), Some(1));
    assert!(text(&checked.stderr).contains("cluster.toml, line 1"), "{}", text(&checked.stderr));
}

#[test]
fn two_processes_do_not_share_a_disk() {
    let mut processes = Processes::new("shared", 3, "");
    processes.start(0);
    processes.wait("it runs", |of| of.state(0).is_some());
    let second = node()
        .arg("--cluster")
        .arg(processes.file())
        .args(["--replica", "0", "--data"])
        .arg(processes.data(0))
        .output()
        .expect("the binary was built");
    assert_eq!(second.status.code(), Some(1));
    assert!(text(&second.stderr).contains("another process uses this folder"));
}

#[test]
fn a_replica_with_a_lost_disk_does_not_start() {
    let mut processes = Processes::new("lost", 1, "");
    processes.start(0);
    processes.wait("it runs", |of| of.state(0).is_some());
    assert!(processes.stop(0));
    let start = |more: &[&str]| {
        let mut node = node();
        node.arg("--cluster").arg(processes.file()).args(["--replica", "0", "--data"]);
        let output = node.arg(processes.data(0)).args(more).output().expect("it was built");
        assert_eq!(output.status.code(), Some(1));
        text(&output.stderr)
    };
    let said = start(&["--new"]);
    assert!(said.contains("it is not --new"), "{said}");
    std::fs::remove_dir_all(processes.data(0)).expect("it is ours");
    let said = start(&[]);
    assert!(said.contains("must not come back under its id"), "{said}");
    // An empty folder, as if the disk was not mounted.
    std::fs::create_dir(processes.data(0)).expect("it is gone");
    assert_eq!(start(&[]), said);
}

#[test]
fn a_replica_with_a_damaged_log_does_not_start() {
    let mut processes = Processes::new("decayed", 1, "");
    processes.start(0);
    processes.wait("it runs", |of| of.state(0).is_some());
    assert!(processes.stop(0));
    let log = processes.data(0).join("log-0000000000000001");
    let mut bytes = std::fs::read(&log).expect("it was written");
    bytes[90] ^= 1;
    std::fs::write(&log, bytes).expect("it is ours");
    let refused = node()
        .arg("--cluster")
        .arg(processes.file())
        .args(["--replica", "0", "--data"])
        .arg(processes.data(0))
        .output()
        .expect("the binary was built");
    assert_eq!(refused.status.code(), Some(1));
    let said = text(&refused.stderr);
    assert!(said.contains("log-0000000000000001 cannot be read from byte"), "{said}");
}

#[test]
fn a_node_keeps_writing_when_connections_exceed_the_limit_on_open_files() {
    let policies = "[limits]\nlog = 65_536";
    let mut processes = Processes::new("files", 1, policies);
    let mut limited = Command::new("sh");
    let binary = env!("CARGO_BIN_EXE_node");
    limited.args(["-c", "ulimit -n 128; exec \"$0\" \"$@\"", binary]);
    processes.start_as(0, limited);
    processes.wait("it answers", |all| all.ask(0, &["PING"]).is_ok_and(|said| said == "+PONG"));
    let address = processes.cluster.members[0].resp().expect("it has one");
    let writer = TcpStream::connect(address).expect("it accepts");
    writer.set_read_timeout(Some(LIMIT)).expect("a timeout");
    let mut answers = BufReader::new(&writer).lines();
    let mut write = |key: usize| {
        writeln!(&writer, "SET key{key} {}\r", "x".repeat(2_000)).expect("it takes that");
        let answer = answers.next().expect("it answers").expect("it answers");
        assert_eq!(answer, "+OK");
    };
    write(0);
    let idle: Vec<_> = (0..200).map(|_| TcpStream::connect(address)).collect();
    // Twice the limit of the log, so that new files are opened.
    (1..60).for_each(&mut write);
    assert!(processes.state(0).is_some(), "operators are answered, too");
    drop(idle);
    assert!(processes.stop(0));
}
