//! Tests of clients on another host: they are refused until passwords or certificates are set up.

use std::net::{IpAddr, Ipv4Addr};
use std::process::{Command, Output};

use crate::processes::cluster::{Processes, ask};
use crate::support::encryption::{Encrypted, file, install};
use crate::support::{Wire, skipped};

/// A host with one address: a network namespace that is linked to this one. It is removed when
/// dropped.
struct Host {
    name: String,
    ip: IpAddr,
}

fn ip(arguments: &str) -> std::io::Result<Output> {
    Command::new("ip").args(arguments.split(' ')).output()
}

impl Host {
    /// Makes the host, or says why that is impossible.
    fn new() -> Result<Self, String> {
        let id = std::process::id();
        // Addresses that no network uses: they are reserved for tests of devices.
        let [second, third] = [(id >> 6) as u8, (id << 2) as u8];
        let near = Ipv4Addr::new(198, 18, second, third | 1);
        let far = Ipv4Addr::new(198, 18, second, third | 2);
        let host = Self { name: format!("holdfast-{id}"), ip: far.into() };
        let Self { name, .. } = &host;
        for command in [
            format!("netns add {name}"),
            format!("link add hf{id} type veth peer name eth0 netns {name}"),
            format!("address add {near}/30 dev hf{id}"),
            format!("link set hf{id} up"),
            format!("-n {name} address add {far}/30 dev eth0"),
            format!("-n {name} link set eth0 up"),
            format!("-n {name} link set lo up"),
        ] {
            let done = ip(&command).map_err(|error| format!("ip: {error}"))?;
            if !done.status.success() {
                let said = String::from_utf8_lossy(&done.stderr);
                return Err(format!("ip {command}: {}", said.trim()));
            }
        }
        Ok(host)
    }
}

impl Drop for Host {
    fn drop(&mut self) {
        // The link goes with the namespace. Both fail if the host could not be made.
        let _ = ip(&format!("netns delete {}", self.name));
        let _ = ip(&format!("link delete hf{}", std::process::id()));
    }
}

/// A node at `ip`, which `command` starts, refuses clients that do not come from a loopback
/// address, until access is configured.
fn assert_refuses_others(name: &str, ip: IpAddr, command: &dyn Fn() -> Command) {
    let mut processes = Processes::new(name, 1, "");
    processes.edit("127.0.0.1", &ip.to_string());
    let resp = processes.cluster.members[0].resp();
    let address = resp.expect("it has one");
    let start = |processes: &mut Processes| {
        processes.start_as(0, command());
        processes.wait("it listens", |_| std::net::TcpStream::connect(address).is_ok());
    };
    start(&mut processes);
    let refused = ask(address, &["SET", "x", "1"]).expect("it answers");
    assert!(refused.starts_with("-DENIED no users are set up"), "{refused}");
    let (code, printed) = processes.kv(&["get", "x", "--deadline", "500"]);
    assert_ne!(code, Some(0), "{printed}");
    assert!(processes.stop(0));

    // Some of these files are needed to start, and none may decide about access.
    let copy = processes.folder.join("intact");
    for file in Vec::from_iter(std::fs::read_dir(processes.data(0)).expect("it has run").flatten())
    {
        std::fs::rename(file.path(), &copy).expect("the folder is ours");
        processes.start_as(0, command());
        let mut answer = None;
        while answer.is_none() && processes.is_running(0) {
            answer = ask(address, &["GET", "x"]).ok().filter(|it| !it.is_empty());
        }
        assert!(answer.as_ref().is_none_or(|it| it.starts_with("-DENIED")), "{file:?}: {answer:?}");
        processes.stop(0);
        std::fs::rename(&copy, file.path()).expect("the folder is ours");
    }

    let line = format!("resp = \"{address}\"");
    let local = format!("resp = \"127.0.0.1:{}\"", address.port());
    processes.edit(&line, &local);
    processes.start_as(0, command());
    processes.wait("it is ready", |it| it.state(0).is_some_and(|it| it["role"] == "leader"));
    let (code, printed) = processes.kv(&["put", "x", "1", "--deadline", "1000"]);
    assert_ne!(code, Some(0), "the `client` port is guarded by itself: {printed}");
    assert!(processes.stop(0));
    processes.edit(&local, &line);

    let users = processes.folder.join("users.toml");
    std::fs::write(&users, "[app]\npassword = \"secret\"\n").expect("the folder is ours");
    let made = Command::new("chmod").arg("600").arg(&users).status().expect("it is there");
    assert!(made.success());
    processes.edit("[timers]", "[clients]\nusers = \"users.toml\"\n[timers]");
    start(&mut processes);
    let mut wire = Wire::to(resp);
    let refused = wire.ask("SET x 1");
    assert!(refused.starts_with("-NOAUTH "), "{refused}");
    assert_eq!(wire.ask("AUTH app secret"), "+OK");
    processes.wait("a write", |_| wire.ask("SET x 1") == "+OK");
    assert!(processes.stop(0));

    install("node", &processes.folder);
    let authority = file("authority.crt");
    let tls = format!(
        "[tls]\ncertificate = \"node.crt\"\nkey = \"node.key\"\nclient-ca = {authority:?}\n[timers]"
    );
    processes.edit("[clients]\nusers = \"users.toml\"\n[timers]", &tls);
    start(&mut processes);
    let refused = Encrypted::to(address, false).and_then(|mut wire| wire.rest(b"PING\r\n"));
    assert!(refused.is_err(), "{refused:?}");
    Encrypted::to(address, true).expect("it accepts").hear(b"PING\r\n", b"+PONG\r\n");
}

#[test]
fn clients_on_another_host_need_a_password_or_a_certificate() {
    match Host::new() {
        Ok(host) => assert_refuses_others("other-host", host.ip, &|| {
            let mut command = Command::new("ip");
            command.args(["netns", "exec", &host.name, env!("CARGO_BIN_EXE_node")]);
            command
        }),
        Err(reason) => skipped("clients on another host", &reason),
    }
}
