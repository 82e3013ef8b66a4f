//! Tests of Redis connections, with the real state machine behind the gateway.

use std::time::{Duration, Instant};

use crate::support::Wire;
use crate::support::cluster::Cluster;
use holdfast_models::single_leader::SingleLeader;
use holdfast_node::gateway::{Counter, Gateway};
use holdfast_node::native::{MAX_KEY, MAX_VALUE};

/// One replica with its gateway, which is dropped first.
struct Node {
    gateway: Gateway,
    cluster: Cluster,
}

impl Node {
    fn start() -> Self {
        let mut cluster = Cluster::start(SingleLeader::majority(1));
        let gateway = cluster.gateway(0, |_| ());
        Self { gateway, cluster }
    }

    fn connect(&self) -> Wire {
        Wire::to(self.gateway.resp())
    }
}

#[test]
fn pipelined_commands_are_answered_in_order() {
    let node = Node::start();
    let mut wire = node.connect();
    wire.say(b"SET x 1\r\nGET x\r\nPING\r\nINCR x\r\nGET x\r\nMGET x y\r\nDEL x y\r\nGET x\r\nECHO z\r\n");
    wire.hear(b"+OK\r\n$1\r\n1\r\n+PONG\r\n:2\r\n$1\r\n2\r\n*2\r\n$1\r\n2\r\n$-1\r\n:1\r\n$-1\r\n$1\r\nz\r\n");
}

#[test]
fn stores_without_a_common_log_refuse_transactions() {
    let node = Node::start();
    let mut wire = node.connect();
    wire.say(b"MULTI\r\nSET x 1\r\nWATCH x\r\nEXEC\r\nGET x\r\n");
    let refused =
        |name| format!("-NOTSUPPORTED {name}: {}\r\n", holdfast_node::hosted::Need::Log.advice());
    let within =
        "-NOTSUPPORTED MULTI was refused, so commands are refused until EXEC or DISCARD\r\n";
    wire.hear([&refused("MULTI"), within, &refused("WATCH"), &refused("EXEC"), "$-1\r\n"].concat());
}

#[test]
fn a_command_may_arrive_in_many_packets() {
    let node = Node::start();
    let mut wire = node.connect();
    for byte in b"*3\r\n$3\r\nSET\r\n$1\r\nx\r\n$2\r\nab\r\n*2\r\n$3\r\nGET\r\n$1\r\nx\r\n" {
        wire.say([*byte]);
    }
    wire.hear(b"+OK\r\n$2\r\nab\r\n");
}

#[test]
fn values_are_any_bytes_up_to_their_limit() {
    let node = Node::start();
    let mut wire = node.connect();
    let value: Vec<u8> = (0..=255).cycle().take(MAX_VALUE).collect();
    let set = |value: &[u8]| {
        let head = format!("*3\r\n$3\r\nSET\r\n$1\r\nx\r\n${}\r\n", value.len());
        [head.as_bytes(), value, b"\r\n"].concat()
    };
    wire.say(set(&value));
    wire.hear(b"+OK\r\n");
    wire.say(b"GET x\r\n");
    wire.hear([format!("${MAX_VALUE}\r\n").as_bytes(), &value[..], b"\r\n"].concat());
    let too_long = format!("-ERR a key has at most 4096 bytes, a value at most {MAX_VALUE}");
    wire.say(set(&vec![b'x'; MAX_VALUE + 1]));
    assert_eq!(wire.line(), too_long);
    assert_eq!(wire.ask("APPEND x y"), too_long);
    assert_eq!(wire.ask("STRLEN x"), format!(":{MAX_VALUE}"));
}

#[test]
fn an_argument_above_the_hard_limit_ends_the_connection() {
    let node = Node::start();
    let mut wire = node.connect();
    wire.say(b"PING\r\n*2\r\n$4\r\nECHO\r\n$536870913\r\n");
    assert_eq!(wire.rest(), "+PONG\\r\\n-ERR Protocol error: invalid bulk length\\r\\n");
    assert_eq!(node.gateway.counters().get(Counter::ProtocolErrors), 1);
    assert_eq!(node.connect().ask("PING"), "+PONG");
}

#[test]
fn an_unknown_command_is_refused_and_the_connection_stays_open() {
    let node = Node::start();
    let mut wire = node.connect();
    let text = "-ERR unknown command 'bogus', with args beginning with: 'a'";
    assert_eq!(wire.ask("bogus a"), text);
    assert_eq!(wire.ask("GET"), "-ERR wrong number of arguments for 'get' command");
    assert_eq!(
        wire.ask("KEYS *"),
        "-NOTSUPPORTED KEYS: no operation of the store enumerates keys; SCAN does, of one node"
    );
    assert_eq!(wire.ask("PING"), "+PONG");
}

#[test]
fn hello_selects_resp3_and_reset_returns_to_resp2() {
    let node = Node::start();
    let mut wire = node.connect();
    wire.say(b"GET x\r\nHELLO 3\r\nGET x\r\nRESET\r\nGET x\r\n");
    wire.hear(b"$-1\r\n%7\r\n$6\r\nserver\r\n$8\r\nholdfast\r\n$7\r\nversion\r\n$5\r\n7.0.0\r\n");
    wire.hear(b"$5\r\nproto\r\n:3\r\n$2\r\nid\r\n:1\r\n$4\r\nmode\r\n$10\r\nstandalone\r\n");
    wire.hear(b"$4\r\nrole\r\n$6\r\nmaster\r\n$7\r\nmodules\r\n*0\r\n_\r\n+RESET\r\n$-1\r\n");
    assert_eq!(wire.ask("HELLO 4"), "-NOPROTO unsupported protocol version");
}

#[test]
fn a_connection_has_a_name() {
    let node = Node::start();
    let mut wire = node.connect();
    assert_eq!(wire.ask("CLIENT GETNAME"), "$-1");
    assert_eq!(wire.ask("CLIENT SETNAME me"), "+OK");
    assert_eq!(wire.ask("CLIENT SETINFO LIB-NAME tests"), "+OK");
    assert_eq!(wire.ask("CLIENT ID"), ":1");
    wire.say(b"CLIENT GETNAME\r\n");
    wire.hear(b"$2\r\nme\r\n");
    wire.say(b"CLIENT INFO\r\n");
    assert!(wire.line().starts_with('$'));
    let line = wire.line();
    assert!(line.starts_with("id=1 ") && line.contains(" name=me "), "{line}");
    assert!(line.contains(" lib-name=tests "), "{line}");
}

#[test]
fn quit_answers_earlier_commands_and_no_later_ones() {
    let node = Node::start();
    let mut wire = node.connect();
    wire.say(b"SET x 1\r\nQUIT\r\nSET x 2\r\n");
    assert_eq!(wire.rest(), "+OK\\r\\n+OK\\r\\n");
    assert_eq!(node.connect().ask("STRLEN x"), ":1");
    let mut wire = node.connect();
    wire.say(b"GET x\r\n");
    wire.hear(b"$1\r\n1\r\n");
}

#[test]
fn a_half_closed_connection_gets_its_responses() {
    let node = Node::start();
    let mut wire = node.connect();
    wire.say(b"SET x 1\r\nINCR x\r\nGET");
    wire.0.shutdown(std::net::Shutdown::Write).expect("it is open");
    assert_eq!(wire.rest(), "+OK\\r\\n:2\\r\\n");
}

#[test]
fn keys_are_counted() {
    let node = Node::start();
    let mut wire = node.connect();
    assert_eq!(wire.ask("DBSIZE"), ":0");
    assert_eq!(wire.ask("MSET a 1 b 2 c 3"), "+OK");
    assert_eq!(wire.ask("DEL b"), ":1");
    assert_eq!(wire.ask("DBSIZE"), ":2");
}

#[test]
fn no_commands_are_read_from_a_client_that_does_not_read_responses() {
    let mut cluster = Cluster::start(SingleLeader::majority(1));
    let gateway = cluster.gateway(0, |config| config.unread = 0);
    let node = Node { gateway, cluster };
    let mut wire = node.connect();
    let value = "v".repeat(20_000);
    assert_eq!(wire.ask(&format!("SET x {value}")), "+OK");
    // Responses of 40 MB, more than sockets and the gateway buffer.
    let mut asking = Wire(wire.0.try_clone().expect("another handle"));
    let asker = std::thread::spawn(move || asking.say(b"GET x\r\n".repeat(2000)));
    std::thread::sleep(Duration::from_millis(300));
    let answered = node.gateway.counters().get(Counter::Commands);
    assert!(answered < 1000, "{answered} responses wait for a client that reads none");
    assert_eq!(node.connect().ask("PING"), "+PONG", "others are served");
    let response = format!("$20000\r\n{value}\r\n");
    for _ in 0..2000 {
        wire.hear(&response);
    }
    asker.join().expect("everything was asked");
}

#[test]
fn connections_above_the_limit_are_refused() {
    let mut cluster = Cluster::start(SingleLeader::majority(1));
    let gateway = cluster.gateway(0, |config| config.connections = 2);
    let mut two = [Wire::to(gateway.resp()), Wire::to(gateway.resp())];
    two.iter_mut().for_each(|wire| assert_eq!(wire.ask("PING"), "+PONG"));
    let mut third = Wire::to(gateway.resp());
    assert_eq!(third.rest(), "-ERR max number of clients reached\\r\\n");
    drop(two);
    drop(gateway);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn idle_connections_are_closed_and_waiting_ones_are_not() {
    let mut cluster = Cluster::start(SingleLeader::majority(1));
    let gateway = cluster.gateway(0, |config| {
        config.idle = Some(Duration::from_secs(1));
        config.deadline = Duration::from_secs(5);
    });
    cluster.silence(0);
    let mut waiting = Wire::to(gateway.resp());
    waiting.say(b"GET x\r\n");
    let mut idle = Wire::to(gateway.resp());
    assert_eq!(idle.rest(), "");
    assert_eq!(gateway.counters().get(Counter::ConnectionsStalled), 1);
    waiting.hear(b"-TIMEOUT not answered until the deadline, nothing was changed\r\n");
}

#[test]
fn any_bytes_are_answered_or_end_the_connection() {
    let node = Node::start();
    let mut state = 0x9E37_79B9_7F4A_7C15_u64;
    let mut random = || {
        state ^= state << 13;
        state ^= state >> 7;
        state ^= state << 17;
        state
    };
    let pieces: [&[u8]; 12] = [
        b"*2\r\n$3\r\nGET\r\n$1\r\nx\r\n",
        b"SET x 1\r\n",
        b"*",
        b"$",
        b"\r\n",
        b"-1",
        b"\xff\x00",
        b"HELLO 3\r\n",
        b"INFO\r\n",
        b"COMMAND\r\n",
        b"\"",
        b"*3\r\n$6\r\nAPPEND\r\n$1\r\nx\r\n$1\r\n!\r\n",
    ];
    for _ in 0..200 {
        let mut wire = node.connect();
        let count = random() % 12;
        let bytes: Vec<_> = (0..count).map(|_| pieces[(random() % 12) as usize]).collect();
        wire.say(bytes.concat());
        wire.0.shutdown(std::net::Shutdown::Write).expect("it is open");
        wire.rest();
    }
    assert_eq!(node.connect().ask("PING"), "+PONG");
}

#[test]
fn a_stopping_gateway_answers_started_commands_and_closes() {
    let mut cluster = Cluster::start(SingleLeader::majority(1));
    let gateway = cluster.gateway(0, |config| config.drain = Duration::from_millis(500));
    let address = gateway.resp().expect("it listens");
    let mut done = Wire::to(Some(address));
    assert_eq!(done.ask("SET x 1"), "+OK");
    cluster.silence(0);
    let asked = || gateway.counters().get(Counter::AskedHere);
    let before = asked();
    let mut begun = Wire::to(Some(address));
    begun.say(b"SET x 2\r\nGET x\r\n");
    while asked() == before {
        std::thread::sleep(Duration::from_millis(1));
    }
    gateway.stop();
    assert_eq!(done.rest(), "");
    let open = "-INDETERMINATE the update took effect, or will, or never will\\r\\n";
    let refused = "-BUSY this node is stopping, nothing was changed\\r\\n";
    assert_eq!(begun.rest(), format!("{open}{refused}"));
    assert!(std::net::TcpStream::connect(address).is_err());
}

#[test]
fn a_node_that_stops_closes_its_connections() {
    let node = Node::start();
    let mut wire = node.connect();
    assert_eq!(wire.ask("PING"), "+PONG");
    node.cluster.submitters[0].stop();
    assert_eq!(wire.rest(), "");
}

#[test]
fn a_command_with_one_key_that_is_too_long_writes_none() {
    let node = Node::start();
    let mut wire = node.connect();
    let refusal = wire.ask_long(&["MSET", "x", "1", &"k".repeat(MAX_KEY + 1), "2"]);
    assert!(refusal.starts_with("-ERR a key has at most"), "{refusal}");
    wire.say(b"GET x\r\n");
    wire.hear(b"$-1\r\n");
}

/// The marker is written once all responses before it are made.
#[test]
fn long_responses_are_not_made_before_their_client_has_room_for_them() {
    let mut cluster = Cluster::start(SingleLeader::majority(1));
    let gateway = cluster.gateway(0, |config| config.unread = 4 << 20);
    let (mut greedy, mut other) = (Wire::to(gateway.resp()), Wire::to(gateway.resp()));
    let value = "v".repeat(MAX_VALUE);
    assert!(other.ask_long(&["SET", "x", &value]).starts_with("+OK"));
    greedy.say("MGET x x x x x x x x\r\n".repeat(16) + "SET marker 1\r\n");
    let response = format!("*8\r\n{}", format!("${MAX_VALUE}\r\n{value}\r\n").repeat(8));
    greedy.hear(&response);
    for _ in 0..100 {
        other.say(b"GET marker\r\n");
        other.hear(b"$-1\r\n");
    }
    (1..16).for_each(|_| greedy.hear(&response));
    greedy.hear(b"+OK\r\n");
}

/// A transaction makes its response before it commits. Each writes a marker.
#[test]
fn transactions_with_long_responses_take_turns_before_they_commit() {
    let mut cluster = Cluster::start(SingleLeader::majority(1));
    let gateway = cluster.gateway(0, |config| (config.unread, config.transacts) = (4 << 20, true));
    let mut other = Wire::to(gateway.resp());
    assert_eq!(other.ask_long(&["SET", "x", &"v".repeat(MAX_VALUE)]), "+OK");
    let mut waiting: Vec<_> = (0..4).map(|marker| (marker, Wire::to(gateway.resp()))).collect();
    for (marker, wire) in &mut waiting {
        wire.say(format!("MULTI\r\nMGET{}\r\nSET {marker} 1\r\nEXEC\r\n", " x".repeat(32)));
    }
    let deadline = Instant::now() + Duration::from_secs(60);
    for turn in 1..=4 {
        let mut committed = || other.ask("EXISTS 0 1 2 3");
        while committed() == format!(":{}", turn - 1) {
            assert!(Instant::now() < deadline, "turn {turn} does not come");
        }
        (0..20).for_each(|_| assert_eq!(committed(), format!(":{turn}")));
        let is_done = |(marker, _): &(_, Wire)| other.ask(&format!("EXISTS {marker}")) == ":1";
        let done = waiting.iter().position(is_done).expect("one has committed");
        drop(waiting.remove(done));
    }
}
