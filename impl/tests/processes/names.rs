//! Tests of host names in the cluster file: nodes start in any order, and a name can have another
//! address later.

use std::path::Path;
use std::process::{Command, Stdio};

use crate::processes::cluster::{Processes, node, run};
use crate::support::skipped;

/// Resolvers reject this name without asking a server.
const NOWHERE: &str = "no..where";

/// Replaces the addresses of replica 2 for others by `name`. It listens at `bind`.
fn call(processes: &mut Processes, name: &str, bind: &str) {
    let member = processes.cluster.members[2];
    for address in [member.peers.resolved(), member.client()].into_iter().flatten() {
        processes.edit(&format!("\"{address}\""), &format!("\"{name}:{}\"", address.port()));
    }
    processes.edit("id = 2\n", &format!("id = 2\nbind = \"{bind}\"\n"));
}

#[test]
fn nodes_start_and_serve_although_the_host_name_of_another_has_no_address() {
    let mut processes = Processes::new("no-name", 3, "");
    call(&mut processes, NOWHERE, "127.0.0.1");
    let log = processes.folder.join("log");
    let mut first = node();
    first.stderr(std::fs::File::create(&log).expect("the folder is ours"));
    processes.start_as(0, first);
    processes.wait("it names the missing one", |of| {
        let (status, body) = of.readiness(0);
        status.contains(" 503 ")
            && body.contains("too few others answer")
            && body.contains(&format!("no address yet for {NOWHERE}:"))
    });
    let said = std::fs::read_to_string(&log).expect("it was written");
    assert!(said.contains("may be misspelt") && said.contains(NOWHERE), "{said}");
    processes.start(1);
    assert_eq!(processes.ask_again(0, &["SET", "x", "1"]), "+OK");
    processes.wait("it serves", |of| of.readiness(0).0.contains(" 200 "));
    assert!(processes.readiness(0).1.contains(NOWHERE));
    assert_eq!(processes.kv(&["get", "x"]), (Some(0), "1\n".to_owned()));

    let checked = run(&["check-config"], &processes.file());
    let said = String::from_utf8_lossy(&checked.stderr);
    assert!(!checked.status.success() && said.contains("replicas[2].peers"), "{said}");
}

#[test]
fn a_node_does_not_start_if_its_own_host_name_has_no_address() {
    let mut processes = Processes::new("no-own-name", 3, "");
    call(&mut processes, NOWHERE, "127.0.0.1");
    processes.edit("bind = \"127.0.0.1\"\n", "");
    let said = processes.refusal(2, &["--new"]);
    assert!(said.contains("replicas[2].peers: this replica's own host name"), "{said}");
    assert!(!processes.data(2).exists());
}

/// A command that runs in a mount namespace, where `hosts` has all host names.
fn with_hosts(hosts: &Path, program: &str) -> Command {
    let sources = hosts.with_extension("sources");
    std::fs::write(&sources, "hosts: files\n").expect("the folder is ours");
    let mut command = Command::new("unshare");
    let mount = "mount --bind \"$0\" /etc/hosts && mount --bind \"$1\" /etc/nsswitch.conf && \
                 shift && exec \"$@\"";
    command.args(["--mount", "sh", "-c", mount]).arg(hosts).arg(sources).arg(program);
    command
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn names_that_get_an_address_late_and_change_it_are_followed() {
    let mut processes = Processes::new("late-name", 3, "");
    let hosts = processes.folder.join("hosts");
    let say = |text: &str| std::fs::write(&hosts, text).expect("the folder is ours");
    say("127.0.0.1 localhost\n");
    let tried = with_hosts(&hosts, "true").stderr(Stdio::null()).status();
    if !tried.is_ok_and(|status| status.success()) {
        return skipped("host names that change", "this user cannot make a mount namespace");
    }
    call(&mut processes, "late.test", "127.0.0.1");
    let started = || with_hosts(&hosts, env!("CARGO_BIN_EXE_node"));
    (0..3).for_each(|replica| processes.start_as(replica, started()));
    processes.elected(&[0, 1]);
    assert!(processes.readiness(0).1.contains("no address yet for late.test:"));
    say("127.0.0.1 late.test\n");
    processes.elected(&[0, 1, 2]);
    processes.wait("none is missing", |of| !of.readiness(0).1.contains("late.test"));

    assert!(processes.stop(2));
    processes.edit("bind = \"127.0.0.1\"", "bind = \"127.0.0.2\"");
    say("127.0.0.2 late.test\n");
    processes.start_as(2, started());
    let moved = processes.cluster.members[2].admin.as_mut().expect("it has one");
    moved.ip = Some([127, 0, 0, 2].into());
    processes.elected(&[0, 1, 2]);
    assert_eq!(processes.ask_again(0, &["SET", "x", "1"]), "+OK");
}
