//! Tests of the native protocol, and of nodes that forward operations.

mod answers;
mod datagrams;
mod forwarded;
use std::net::UdpSocket;
use std::time::Duration;

use crate::support::Wire;
use crate::support::cluster::{Cluster, key};
use holdfast_models::single_leader::{AckRule, ReadRule, SingleLeader};
use holdfast_models::vocabulary::{Key, Operation, Outcome, Refusal, ReplicaId, Value};
use holdfast_node::gateway::{Config, Counter, Gateway};
use holdfast_node::native::{Client, Failure, MAX_VALUE};

/// A generous timeout, since many tests may share a slow machine.
const PATIENCE: Duration = Duration::from_secs(60);

/// Three replicas with gateways, which are dropped first.
struct Three {
    gateways: Vec<Gateway>,
    cluster: Cluster,
}

impl Three {
    fn start(policy: SingleLeader) -> Self {
        Self::with_deadline(policy, PATIENCE)
    }

    fn with_deadline(policy: SingleLeader, deadline: Duration) -> Self {
        Self::with(policy, |config| config.deadline = deadline)
    }

    fn with(policy: SingleLeader, change: impl Fn(&mut Config)) -> Self {
        let mut cluster = Cluster::start(policy);
        let gateways = (0..3).map(|replica| cluster.gateway(replica, &change)).collect();
        Self { gateways, cluster }
    }

    fn connect(&self, replica: usize) -> Wire {
        Wire::to(self.gateways[replica].resp())
    }

    fn counted(&self, replica: usize, counter: Counter) -> u64 {
        self.gateways[replica].counters().get(counter)
    }
}

fn write(key: &str, value: &str) -> Operation {
    Operation::Write { key: Key::from(key), value: Value::from(value) }
}

fn read(key: &str) -> Operation {
    Operation::Read { key: Key::from(key) }
}

fn add(key: &str) -> Operation {
    Operation::Add { key: Key::from(key), amount: 1 }
}

fn outcome(client: &mut Client, operation: Operation) -> Result<Outcome, Failure> {
    client.perform(operation, PATIENCE).map(|heard| heard.outcome)
}

#[test]
fn every_operation_is_answered() {
    let three = Three::start(SingleLeader::majority(3));
    let mut client = three.cluster.client();
    let found = |text| Ok(Outcome::Found(Some(Value::from(text))));
    assert_eq!(outcome(&mut client, read("x")), Ok(Outcome::Found(None)));
    assert_eq!(outcome(&mut client, write("x", "1")), Ok(Outcome::Done));
    assert_eq!(outcome(&mut client, add("x")), Ok(Outcome::Counted(2)));
    assert_eq!(outcome(&mut client, read("x")), found("2"));
    let (key, value) = (Key::from("x"), Value::from("3"));
    let swap =
        |expected| Operation::CompareAndSet { key: key.clone(), expected, value: value.clone() };
    assert_eq!(outcome(&mut client, swap(None)), Ok(Outcome::Swapped(false)));
    assert_eq!(outcome(&mut client, swap(Some(Value::from("2")))), Ok(Outcome::Swapped(true)));
    assert_eq!(outcome(&mut client, Operation::Delete { key: key.clone() }), Ok(Outcome::Done));
    assert_eq!(outcome(&mut client, read("x")), Ok(Outcome::Found(None)));
    outcome(&mut client, write("x", "text")).expect("it is written");
    let refused = Err(Failure::Refused(Refusal::NotANumber));
    assert_eq!(outcome(&mut client, add("x")), refused);
    let long = Value::from(&vec![b'v'; MAX_VALUE + 1][..]);
    let long = Operation::Write { key: Key::from("x"), value: long };
    assert_eq!(outcome(&mut client, long), Err(Failure::TooLong));
}

#[test]
fn clients_follow_the_leader() {
    let three = Three::start(SingleLeader::majority(3));
    let mut client = three.cluster.client();
    assert_eq!(outcome(&mut client, add("x")), Ok(Outcome::Counted(1)));
    three.cluster.silence(0);
    three.cluster.suspect(1);
    assert_eq!(outcome(&mut client, add("x")), Ok(Outcome::Counted(2)));
    let heard = client.perform(read("x"), PATIENCE).expect("it is answered");
    assert_eq!(heard.outcome, Outcome::Found(Some(Value::from("2"))));
    assert_eq!(heard.from, ReplicaId(1));
}

#[test]
fn every_node_gives_the_same_answers_as_the_leader() {
    let three = Three::start(SingleLeader::majority(3));
    for replica in 0..3 {
        let mut wire = three.connect(replica);
        let key = format!("key-{replica}");
        assert_eq!(wire.ask(&format!("SET {key} 1")), "+OK");
        assert_eq!(wire.ask(&format!("APPEND {key} 2")), ":2");
        assert_eq!(wire.ask(&format!("INCR {key}")), ":13");
        for other in 0..3 {
            let mut wire = three.connect(other);
            wire.say(format!("GET {key}\r\n"));
            wire.hear(b"$2\r\n13\r\n");
        }
    }
    assert_eq!(three.counted(0, Counter::AskedElsewhere), 0);
    assert!(three.counted(1, Counter::AskedElsewhere) > 0);
}

#[test]
fn a_follower_answers_a_pipeline_in_order() {
    let three = Three::start(SingleLeader::majority(3));
    let mut wire = three.connect(2);
    let mut asked = String::new();
    let mut expected = String::new();
    for number in 1..=500 {
        asked.push_str(&format!("INCR n\r\nSET k{number} {number}\r\nSTRLEN k{number}\r\n"));
        expected.push_str(&format!(":{number}\r\n+OK\r\n:{}\r\n", number.to_string().len()));
    }
    wire.say(asked);
    wire.hear(expected);
}

#[test]
fn connections_survive_a_failover() {
    let three = Three::start(SingleLeader::majority(3));
    let mut wires = [three.connect(0), three.connect(1), three.connect(2)];
    assert_eq!(wires[2].ask("INCR n"), ":1");
    three.cluster.silence(0);
    wires[2].say(b"INCR n\r\n");
    wires[0].say(b"INCR m\r\n");
    std::thread::sleep(Duration::from_millis(150));
    three.cluster.suspect(1);
    wires[2].hear(b":2\r\n");
    assert_eq!(wires[1].ask("INCR n"), ":3");
    three.cluster.restore(0);
    wires[0].hear(b":1\r\n");
    assert_eq!(wires[0].ask("INCR n"), ":4");
}

#[test]
fn without_a_majority_updates_are_indeterminate_and_reads_time_out() {
    let three = Three::with_deadline(SingleLeader::majority(3), Duration::from_millis(300));
    three.cluster.silence(1);
    three.cluster.silence(2);
    let mut wire = three.connect(0);
    let open = "-INDETERMINATE the update took effect, or will, or never will";
    assert_eq!(wire.ask("SET x 1"), open);
    assert_eq!(wire.ask("GET x"), "-TIMEOUT not answered until the deadline, nothing was changed");
    assert_eq!(wire.ask("MSET a 1 b 2"), open);
}

#[test]
fn without_a_leader_nothing_is_changed() {
    let three = Three::with_deadline(SingleLeader::majority(3), Duration::from_millis(300));
    three.cluster.suspect_and_fall(2);
    let mut wire = three.connect(0);
    let none = "-NOLEADER no leader until the deadline, nothing was changed";
    for command in ["SET x 1", "GET x"] {
        // A slow replica's refusal may arrive after the deadline; the error is then a different
        // one.
        let mut heard = (0..100).map(|_| wire.ask(command));
        assert!(heard.any(|heard| heard == none), "{command}");
    }
}

#[test]
fn an_update_without_an_answer_is_indeterminate_for_native_clients() {
    let three = Three::start(SingleLeader::majority(3));
    let mut client = three.cluster.client();
    assert_eq!(outcome(&mut client, write("x", "1")), Ok(Outcome::Done));
    (0..3).for_each(|replica| three.cluster.silence(replica));
    let patience = Duration::from_secs(2);
    let open = client.perform(write("x", "2"), patience);
    assert_eq!(open, Err(Failure::Indeterminate));
    assert_eq!(client.perform(read("x"), patience), Err(Failure::Unanswered));
}

#[test]
fn without_a_node_a_native_client_gets_no_id() {
    let silent = UdpSocket::bind("127.0.0.1:0").expect("a port is free");
    let address = silent.local_addr().expect("it is bound");
    let mut client = Client::new(vec![Some(address)], key()).expect("a client");
    let unreachable = client.perform(write("x", "1"), Duration::from_millis(200));
    assert_eq!(unreachable, Err(Failure::Unreachable));
}

#[test]
fn wait_counts_the_followers_with_the_connections_updates() {
    let policy = SingleLeader { ack: AckRule::Asynchronous, ..SingleLeader::majority(3) };
    let three = Three::start(policy);
    let mut wire = three.connect(0);
    assert_eq!(wire.ask("SET x 1"), "+OK");
    assert_eq!(wire.ask("WAIT 2 60000"), ":2");
    three.cluster.silence(2);
    assert_eq!(wire.ask("SET x 2"), "+OK");
    assert_eq!(wire.ask("WAIT 1 0"), ":1");
    assert_eq!(wire.ask("WAIT 2 50"), ":1");
    three.cluster.silence(1);
    assert_eq!(wire.ask("SET x 3"), "+OK");
    assert_eq!(wire.ask("WAIT 1 50"), ":0");
    let mut gone = three.connect(0);
    gone.say(b"SET x 4\r\nWAIT 2 0\r\n");
    gone.0.shutdown(std::net::Shutdown::Write).expect("it is open");
    assert_eq!(gone.rest(), "+OK\\r\\n", "a closed connection does not wait for ever");
    wire.say(b"WAIT 2 0\r\nPING\r\n");
    std::thread::sleep(Duration::from_millis(50));
    three.cluster.restore(1);
    three.cluster.restore(2);
    wire.hear(b":2\r\n+PONG\r\n");
}

#[test]
fn wait_at_a_follower_returns_the_guarantee_of_acknowledgements() {
    for (ack, promised) in [(AckRule::Asynchronous, 0), (AckRule::Majority, 1), (AckRule::All, 2)] {
        let three = Three::start(SingleLeader { ack, ..SingleLeader::majority(3) });
        let mut wire = three.connect(1);
        assert_eq!(wire.ask("SET x 1"), "+OK");
        assert_eq!(wire.ask("WAIT 2 0"), format!(":{promised}"), "{ack:?}");
    }
}

#[test]
fn reads_of_a_connection_are_monotonic_at_a_follower() {
    let policy = SingleLeader { read: ReadRule::FollowerWithToken, ..SingleLeader::majority(3) };
    let three = Three::start(policy);
    three.cluster.silence(2);
    let mut wire = three.connect(0);
    assert_eq!(wire.ask("SET x 1"), "+OK");
    three.cluster.restore(2);
    let mut wire = three.connect(2);
    assert_eq!(wire.ask("INCR x"), ":2");
    let elsewhere = three.counted(2, Counter::AskedElsewhere);
    wire.say(b"GET x\r\n");
    wire.hear(b"$1\r\n2\r\n");
    assert_eq!(three.counted(2, Counter::AskedElsewhere), elsewhere, "the follower answers reads");
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn session_tokens_survive_refusals_and_resets() {
    let policy = SingleLeader { read: ReadRule::FollowerWithToken, ..SingleLeader::majority(3) };
    let three = Three::with_deadline(policy, Duration::from_secs(5));
    three.cluster.deafen(2);
    let mut wire = three.connect(2);
    assert_eq!(wire.ask("SET x 1"), "+OK");
    let refused = wire.ask_long(&["SET", "x", &"v".repeat(MAX_VALUE + 1)]);
    assert!(refused.starts_with("-ERR "), "{refused}");
    assert_eq!(wire.ask("RESET"), "+RESET");
    let refused = wire.ask("GET x");
    assert!(refused.starts_with("-BEHIND "), "{refused}");
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn operations_beyond_the_number_of_client_ids_are_all_answered() {
    let three = Three::with_deadline(SingleLeader::majority(3), Duration::from_secs(5));
    (0..3).for_each(|replica| three.cluster.silence(replica));
    let keys: Vec<_> = (0..2000).map(|key| format!("k{key}")).collect();
    let command = format!("EXISTS {}\r\n", keys.join(" "));
    let mut wires: Vec<_> = (0..4).map(|_| three.connect(0)).collect();
    wires.iter_mut().for_each(|wire| wire.say(&command));
    for wire in &mut wires {
        let line = wire.line();
        assert!(line.starts_with("-TIMEOUT ") || line.starts_with("-BUSY "), "{line}");
    }
    (0..3).for_each(|replica| three.cluster.restore(replica));
    for wire in &mut wires {
        // A slow machine may exceed the deadline.
        let mut heard = (0..100).map(|_| wire.ask(command.trim_end()));
        assert!(heard.any(|heard| heard == ":0"));
    }
}
