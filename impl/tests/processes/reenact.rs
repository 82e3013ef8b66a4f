//! A counterexample on real processes: `node reenact`.

use std::net::{Ipv4Addr, TcpStream};
use std::sync::Mutex;

use serde_json::Value;

use super::cluster::node;

/// An acknowledged write that the next leader never hears of.
const LOST_WRITE: &str = r#"
protocol = "single-leader"
replicas = 2
finally = [["GET", "x"]]

[policies]
ack = "async"
read = "leader"
election = "anyone"

[[steps]]
number = 2
text = "Replica 0 is asked by client 0 to write x = 1"
act.ask = { client = 0, replica = 0, command = ["SET", "x", "1"], session = false }

[[steps]]
number = 3
text = "Client 0 hears from replica 0: done"
act.answer = { client = 0, expected = "OK" }

[[steps]]
number = 4
text = "Replica 1 suspects the leader"
act.fire = { replica = 1, timer = "Suspect", after = 0 }
"#;

/// Runs `counterexample` on nodes. Returns whether the run completed, its output, and what the
/// clients read.
fn reenacted(name: &str, counterexample: &str) -> (bool, String, Vec<Value>) {
    // Two runs that start together could choose the same free ports.
    static PORTS: Mutex<()> = Mutex::new(());
    let _guard = PORTS.lock();
    let folder = std::env::temp_dir().join(format!("holdfast-{name}-{}", std::process::id()));
    std::fs::create_dir_all(&folder).expect("the folder can be made");
    let (file, history) = (folder.join("counterexample.toml"), folder.join("history.json"));
    std::fs::write(&file, counterexample).expect("the folder is ours");
    let output = node().arg("reenact").arg(&file).arg("--history").arg(&history).output();
    let output = output.expect("the binary was built");
    let read = std::fs::read_to_string(&history).unwrap_or_default();
    std::fs::remove_dir_all(&folder).expect("it is ours");
    let lines = read.lines().map(|line| serde_json::from_str::<Value>(line).expect("it is JSON"));
    let answers = lines.filter(|line| line["type"] == "ok" && line["f"] == "read");
    let said = [output.stdout, output.stderr].concat();
    (
        output.status.success(),
        String::from_utf8_lossy(&said).into_owned(),
        answers.map(|line| line["value"].clone()).collect(),
    )
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn an_acknowledged_write_is_lost_on_real_processes_and_none_of_them_is_left() {
    let (has_ended, said, answers) = reenacted("lost-write", LOST_WRITE);
    assert!(has_ended, "{said}");
    assert!(!said.contains("not as in the trace"), "{said}");
    assert!(answers.ends_with(&[Value::Null, Value::Null]), "{answers:?}: {said}");
    let ports = said.lines().filter_map(|line| line.split_once("redis-cli -p "));
    let ports: Vec<u16> =
        ports.filter_map(|(_, port)| port.split(' ').next()?.parse().ok()).collect();
    assert!(ports.len() >= 2, "{said}");
    for port in ports {
        assert!(TcpStream::connect((Ipv4Addr::LOCALHOST, port)).is_err(), "{port} is still served");
    }
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_message_that_no_node_has_sent_is_said_to_be_missing() {
    let delivered = LOST_WRITE.replace(
        "act.fire = { replica = 1, timer = \"Suspect\", after = 0 }",
        "act.deliver = { from = 1, to = 0, sent = 2 }",
    );
    let (has_ended, said, answers) = reenacted("missing-message", &delivered);
    assert!(has_ended, "{said}");
    assert!(said.contains("not as in the trace: replica 1 has not sent that"), "{said}");
    assert!(answers.ends_with(&[Value::from("1"), Value::from("1")]), "{answers:?}: {said}");
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_message_that_the_trace_delivers_is_taken() {
    let delivered = LOST_WRITE.replace(
        "act.fire = { replica = 1, timer = \"Suspect\", after = 0 }",
        "act.deliver = { from = 0, to = 1, sent = 2 }",
    );
    // On a busy machine a node may miss its step, and then the run says so.
    let mut runs = std::iter::repeat_with(|| reenacted("delivered-message", &delivered)).take(5);
    assert!(runs.any(|(has_ended, said, _)| has_ended && !said.contains("not as in the trace")));
}

#[test]
fn what_no_node_can_be_told_is_refused_before_anything_runs() {
    for (from, to, reason) in [
        ("ack = \"async\"", "ack = \"nobody\"", "policies.ack"),
        ("replica = 1, timer", "replica = 2, timer", "there is no replica 2"),
        ("finally", "in-the-end", "in-the-end"),
    ] {
        let (has_ended, said, _) = reenacted("refused", &LOST_WRITE.replace(from, to));
        assert!(!has_ended && said.contains(reason), "{said}");
        assert!(!said.contains("redis-cli"), "{said}");
    }
}
