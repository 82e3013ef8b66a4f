//! Tests of encryption: between nodes, and by TLS for clients and operators.

use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::process::Command;
use std::sync::{Arc, Mutex};

use crate::processes::cluster::{LIMIT, Processes, get, node};
use crate::processes::relay::Relay;
use crate::support::cluster::Cluster;
use crate::support::encryption::{Encrypted, file, install};
use holdfast_models::single_leader::SingleLeader;
use holdfast_node::config::Tls;
use holdfast_node::tls::{Certificates, Clients};

const TABLE: &str = "[tls]\ncertificate = \"node.crt\"\nkey = \"node.key\"";

/// A node with a certificate. Its log is in the file `log`.
struct Node {
    processes: Processes,
    resp: SocketAddr,
    admin: SocketAddr,
}

impl Node {
    fn start(name: &str, table: &str) -> Self {
        let mut processes = Processes::new(name, 1, table);
        install("node", &processes.folder);
        let mut logged = Command::new("sh");
        let log = processes.folder.join("log");
        logged.args(["-c", "log=$1; shift; exec \"$0\" \"$@\" 2> \"$log\""]);
        logged.arg(env!("CARGO_BIN_EXE_node")).arg(log);
        processes.start_as(0, logged);
        let member = processes.cluster.members[0];
        let (resp, admin) =
            (member.resp().expect("it has one"), member.admin().expect("it has one"));
        processes.wait("it listens", |_| TcpStream::connect(resp).is_ok());
        Self { processes, resp, admin }
    }

    fn wait_for_log(&self, text: &str) {
        let log = self.processes.folder.join("log");
        self.processes
            .wait(text, |_| std::fs::read_to_string(&log).expect("it is written").contains(text));
    }
}

fn page(admin: SocketAddr, path: &str, is_identified: bool) -> String {
    let mut wire = Encrypted::to(admin, is_identified).expect("it accepts");
    wire.rest(format!("GET {path} HTTP/1.1\r\n\r\n").as_bytes()).expect("it answers")
}

/// Everything that a node sends to a client that starts with `bytes`.
fn answer(address: SocketAddr, bytes: &[u8]) -> Vec<u8> {
    let mut stream = TcpStream::connect(address).expect("it accepts");
    stream.set_read_timeout(Some(LIMIT)).expect("a timeout");
    stream.write_all(bytes).expect("it takes that");
    let mut heard = Vec::new();
    // Unread data resets the connection, so reading may end with an error.
    let _ = stream.read_to_end(&mut heard);
    heard
}

#[test]
fn clients_and_operators_use_tls_and_get_the_renewed_certificate() {
    let node = Node::start("encrypted", TABLE);
    let mut wire = Encrypted::to(node.resp, false).expect("it accepts");
    wire.hear(b"PING\r\n", b"+PONG\r\n");
    assert!(wire.is_shown("node"));
    assert!(page(node.admin, "/metrics", false).contains("holdfast_epoch "));
    for (address, whose) in [(node.resp, "clients of Redis"), (node.admin, "operators")] {
        assert_eq!(answer(address, b"GET / HTTP/1.1\r\n\r\n"), b"");
        node.wait_for_log(&format!("{whose} was closed: it does not speak TLS"));
    }
    install("renewed", &node.processes.folder);
    for address in [node.resp, node.admin] {
        node.processes.wait("it is renewed", |_| {
            Encrypted::to(address, false).expect("it accepts").is_shown("renewed")
        });
    }
    std::fs::write(node.processes.folder.join("node.crt"), "").expect("it is ours");
    node.processes.wait("it is read", |_| {
        Encrypted::to(node.resp, false).expect("it accepts").hear(b"PING\r\n", b"+PONG\r\n");
        let log = std::fs::read_to_string(node.processes.folder.join("log"));
        log.expect("it is written").contains("the earlier certificate stays in use")
    });
    wire.hear(b"PING\r\n", b"+PONG\r\n");
}

#[test]
fn every_encrypted_node_serves_writes_and_followers_forward_them() {
    let mut processes = Processes::new("forwarded", 3, TABLE);
    install("node", &processes.folder);
    processes.start_all();
    for replica in 0..3 {
        let address = processes.cluster.members[replica].resp().expect("it has one");
        let mut answer = Ok(String::new());
        processes.wait("a write", |_| {
            let wire = Encrypted::to(address, false);
            answer = wire.and_then(|mut wire| wire.rest(b"SET x 1\r\nQUIT\r\n"));
            answer.as_ref().is_ok_and(|answer| answer == "+OK\r\n+OK\r\n")
        });
    }
    let (code, printed) = processes.kv(&["get", "x"]);
    assert_eq!((code, printed.as_str()), (Some(0), "1\n"));
}

#[test]
fn no_datagram_between_nodes_shows_a_key_or_a_value() {
    let mut processes = Processes::new("captured", 3, "");
    let clients = processes.cluster.members.iter().filter_map(|member| member.client()).collect();
    let ports = [("peers", processes.peers()), ("client", clients)].map(|(port, real)| {
        let captured = Arc::new(Mutex::new(Vec::new()));
        let kept = Arc::clone(&captured);
        let tap = move |datagram: &[u8]| kept.lock().expect("no panic").extend_from_slice(datagram);
        let relay = Relay::tapped(&real, Arc::new(tap));
        processes.divert(port, &real, &relay.addresses);
        (port, captured, relay)
    });
    processes.start_all();
    // The longer value travels in pieces.
    let values = ["private".to_owned(), "private".repeat(2_000)];
    for (replica, value) in (0..3).flat_map(|replica| values.iter().map(move |it| (replica, it))) {
        let answers = |words: &[&str], end: &str| {
            processes.wait(words[0], |it| it.ask(replica, words).is_ok_and(|it| it.ends_with(end)));
        };
        answers(&["SET", "private", value], "OK");
        answers(&["GET", "private"], value);
    }
    for (port, captured, _relay) in ports {
        let captured = captured.lock().expect("no panic").clone();
        assert!(captured.len() > 4 * values[1].len(), "{port}: {} bytes", captured.len());
        assert!(!captured.windows(7).any(|bytes| bytes == b"private"), "{port}");
    }
}

#[test]
fn clients_without_a_certificate_are_refused_if_authorities_are_named() {
    let authority = file("authority.crt");
    let node = Node::start("certified", &format!("{TABLE}\nclient-ca = {authority:?}"));
    let refused = Encrypted::to(node.resp, false).and_then(|mut wire| wire.rest(b"PING\r\n"));
    assert!(refused.is_err(), "{refused:?}");
    node.wait_for_log("clients of Redis was closed: peer sent no certificates");
    let mut wire = Encrypted::to(node.resp, true).expect("it accepts");
    wire.hear(b"PING\r\n", b"+PONG\r\n");
    let (code, printed) = node.processes.kv(&["get", "x", "--deadline", "500"]);
    assert_ne!(code, Some(0), "native clients cannot avoid the certificate: {printed}");
    node.processes.wait("probes are answered", |_| {
        page(node.admin, "/healthz", false).starts_with("HTTP/1.1 200")
    });
    assert!(page(node.admin, "/state", false).starts_with("HTTP/1.1 403"));
    assert!(page(node.admin, "/state", true).starts_with("HTTP/1.1 200"));
}

#[test]
fn a_client_with_tls_gets_no_answer_from_a_node_without_it() {
    let node = Node::start("unencrypted", "");
    for (address, whose) in [(node.resp, "clients of Redis"), (node.admin, "operators")] {
        let refused = Encrypted::to(address, false).and_then(|mut wire| wire.rest(b"PING\r\n"));
        assert!(refused.is_err(), "{refused:?}");
        assert_eq!(answer(address, b"\x16\x03\x01\r\n\r\n"), b"");
        node.wait_for_log(&format!("{whose} was closed: it speaks TLS, and this node has no"));
    }
    let (status, _) = get(node.admin, "/healthz").expect("it answers");
    assert!(status.starts_with("HTTP/1.1 "), "{status}");
}

#[test]
fn an_encrypted_pipeline_is_answered_although_its_client_reads_responses_last() {
    const ROUNDS: usize = 200;
    let folder = std::env::temp_dir().join(format!("holdfast-pipeline-{}", std::process::id()));
    std::fs::create_dir_all(&folder).expect("the folder can be made");
    install("node", &folder);
    let files =
        Tls { certificate: folder.join("node.crt"), key: folder.join("node.key"), client_ca: None };
    let certificates = Certificates::load(&files, Clients::Identified).expect("they are valid");
    let _ = std::fs::remove_dir_all(&folder);
    let mut cluster = Cluster::start(SingleLeader::majority(1));
    let gateway = cluster.gateway(0, |config| config.certificates = Some(Arc::new(certificates)));
    let mut wire = Encrypted::to(gateway.resp().expect("it listens"), false).expect("it accepts");
    let value = "v".repeat(50_000);
    wire.hear(format!("SET x {value}\r\n").as_bytes(), b"+OK\r\n");
    let expected: String =
        (1..=ROUNDS).map(|round| format!(":{round}\r\n$50000\r\n{value}\r\n")).collect();
    wire.hear(&b"INCR n\r\nGET x\r\n".repeat(ROUNDS), expected.as_bytes());
    assert_eq!(wire.rest(b"QUIT\r\n").expect("it is told that nothing follows"), "+OK\r\n");
}

#[test]
fn files_that_do_not_fit_prevent_the_start_and_are_named() {
    let processes = Processes::new("unfit", 1, TABLE);
    let refused = || {
        let mut node = node();
        node.arg("--cluster").arg(processes.file()).args(["--replica", "0", "--new", "--data"]);
        let output = node.arg(processes.data(0)).output().expect("it was built");
        assert_eq!(output.status.code(), Some(1));
        assert!(!processes.data(0).exists());
        String::from_utf8(output.stderr).expect("it is text")
    };
    let expect = |expected: &str| {
        let said = refused();
        assert!(said.contains(expected), "{said}");
    };
    expect("node.crt: cannot be read: No such file");
    install("node", &processes.folder);
    let [certificate, key] = ["node.crt", "node.key"].map(|name| processes.folder.join(name));
    std::fs::copy(file("renewed.crt"), &certificate).expect("it is ours");
    expect("node.key: it does not belong to the certificate in ");
    std::fs::copy(&key, &certificate).expect("it is ours");
    expect("node.crt: no certificate in PEM form");
    install("node", &processes.folder);
    std::fs::write(&key, "").expect("it is ours");
    expect("node.key: no private key in PEM form");
}
