//! Tests of everyday operation: restarts, ports in use, changed files, users.

use std::io::Read;
use std::net::TcpListener;
use std::process::Stdio;

use crate::processes::cluster::{Processes, get, node, run};

#[test]
fn no_acknowledged_key_is_missing_after_all_nodes_were_killed() {
    for (protocol, policies) in
        [("multi-leader/certification", ""), ("single-leader", "read = \"follower\"")]
    {
        let mut processes = Processes::of(protocol, "waits", 3, policies);
        processes.start_all();
        assert_eq!(processes.ask_again(0, &["SET", "x", "1"]), "+OK");
        processes.wait("all have it", |of| {
            (0..3).all(|replica| of.ask(replica, &["GET", "x"]).is_ok_and(|said| said == "1"))
        });
        (0..3).for_each(|replica| processes.kill(replica));
        processes.start_all();
        processes.wait("it is read", |of| {
            let answers = (0..3).map(|replica| of.ask(replica, &["GET", "x"]));
            let answers: Vec<_> = answers.flatten().collect();
            assert!(!answers.iter().any(|answer| answer == "$-1"), "{protocol}: {answers:?}");
            answers.len() == 3 && answers.iter().all(|answer| answer == "1")
        });
    }
}

#[test]
fn a_new_replica_stays_new_after_a_failed_first_start() {
    let mut processes = Processes::new("taken", 1, "");
    let admin = processes.cluster.members[0].admin().expect("it has one");
    let taken = TcpListener::bind(admin).expect("it is free");
    let refused = processes.refusal(0, &["--new"]);
    assert!(refused.contains("(admin) cannot be bound"), "{refused}");
    assert!(!processes.data(0).exists());
    drop(taken);
    processes.start(0);
    processes.wait("it serves", |of| of.readiness(0).0.contains(" 200 ") && of.state(0).is_some());
    assert!(processes.stop(0));
}

#[test]
fn a_folder_of_another_protocol_is_refused_with_its_name() {
    let mut processes = Processes::new("renamed", 1, "");
    processes.start(0);
    processes.wait("it runs", |of| of.state(0).is_some());
    assert!(processes.stop(0));
    let text = std::fs::read_to_string(processes.file()).expect("it was written");
    let text = text.replace("protocol = \"single-leader\"", "protocol = \"leaderless\"");
    std::fs::write(processes.file(), text).expect("it is ours");
    let refused = processes.refusal(0, &[]);
    let expected = "under protocol = \"single-leader\", and the cluster file says \"leaderless\"";
    assert!(refused.contains(expected), "{refused}");
}

#[test]
fn check_config_succeeds_when_its_reader_closes_the_pipe() {
    let processes = Processes::new("enough", 1, "");
    let mut child = node()
        .arg("check-config")
        .arg(processes.file())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the binary was built");
    drop(child.stdout.take());
    let mut errors = String::new();
    let mut stderr = child.stderr.take().expect("it is ours");
    stderr.read_to_string(&mut errors).expect("it is text");
    assert_eq!((child.wait().expect("it is ours").code(), errors.as_str()), (Some(0), ""));
    assert!(run(&["check-config"], &processes.file()).status.success());
}

#[test]
fn check_config_names_the_promise_that_a_setting_gives_up() {
    let said = |policies| {
        let processes = Processes::of("leaderless", "warned", 3, policies);
        String::from_utf8_lossy(&run(&["check-config"], &processes.file()).stdout).into_owned()
    };
    let warning = "# warning: partial = \"failed\" gives up the guarantee no-acknowledged-write-is-lost \
                   if a write that was reported as failed lives on, and replaces a later one: \
                   `holdfast explain failed-write-replaces-a-later-one`";
    assert!(said("partial = \"failed\"").contains(warning));
    let unrepaired = said("anti-entropy = \"off\"");
    assert!(
        unrepaired.lines().any(|it| it.contains("warning") && it.contains("replicas-converge"))
    );
    assert!(!said("").contains("warning"));
}

#[test]
fn check_config_accepts_an_unchecked_combination_and_names_the_nearest_design() {
    let said = |policies| {
        let processes = Processes::of("single-leader", "unchecked", 3, policies);
        let checked = run(&["check-config"], &processes.file());
        assert!(checked.status.success(), "{policies}");
        String::from_utf8_lossy(&checked.stdout).into_owned()
    };
    let warning = "\n# warning: These settings are not a checked design, so Holdfast guarantees nothing \
                   for them. To use the nearest checked design, synchronous, set election = \"majority\".\n";
    assert!(said("ack = \"all\"\nelection = \"fenced\"").contains(warning));
    assert!(!said("ack = \"all\"\nelection = \"anyone\"").contains("checked design"));
}

#[test]
fn users_need_passwords_and_have_the_permissions_in_the_file() {
    let mut processes = Processes::new("users", 1, "[clients]\nusers = \"users.toml\"");
    let users = processes.folder.join("users.toml");
    let write = |text: &str| {
        std::fs::write(&users, text).expect("the folder is ours");
        let private = std::os::unix::fs::PermissionsExt::from_mode(0o600);
        std::fs::set_permissions(&users, private).expect("it is ours");
    };
    write("[app]\npassword = \"secret\"\n[reader]\npassword = \"look\"\nrights = \"read\"\n");
    processes.start(0);
    processes.wait("it runs", |of| of.ask(0, &["PING"]).is_ok());
    let address = processes.cluster.members[0].resp();
    let connect = || crate::support::Wire::to(address);
    let mut wire = connect();
    assert!(wire.ask("SET x 1").starts_with("-NOAUTH "));
    let long = "1".repeat(20 << 10);
    assert!(wire.ask_long(&["SET", "x", &long]).starts_with("-NOAUTH "));
    assert!(connect().ask("MGET a b c d e f g h i j").contains("invalid multibulk length"));
    assert!(wire.ask("AUTH app guess").starts_with("-WRONGPASS "));
    assert_eq!(wire.ask("AUTH app secret"), "+OK");
    processes.wait("it leads", |_| wire.ask("SET x 1") == "+OK");
    assert_eq!(wire.ask_long(&["SET", "y", &long]), "+OK", "it is no stranger");
    let mut reader = connect();
    reader.say("AUTH reader look\r\nGET x\r\nSET x 2\r\n");
    reader.hear("+OK\r\n$1\r\n1\r\n-NOPERM ");
    let (code, printed) = processes.kv(&["put", "x", "3", "--deadline", "500"]);
    assert_ne!(code, Some(0), "native clients cannot avoid the password: {printed}");
    write("[app]\npassword = \"another\"\n");
    processes.wait("the file is read again", |_| connect().ask("AUTH app another") == "+OK");
    assert_eq!(wire.ask("STRLEN x"), ":1", "authenticated connections stay valid");
    assert!(reader.rest().contains("may read only"), "that of a removed user is closed");
    assert!(processes.stop(0));
}

#[test]
fn a_node_has_every_metric_of_the_dashboard() {
    let mut processes = Processes::new("dashboard", 1, "");
    processes.start(0);
    processes.wait("it runs", |of| of.state(0).is_some());
    let admin = processes.cluster.members[0].admin().expect("it has one");
    let (_, metrics) = get(admin, "/metrics").expect("it answers");
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/operations/grafana.json");
    let dashboard = std::fs::read_to_string(file).expect("it is there");
    let is_name = |c: char| c.is_ascii_lowercase() || c == '_';
    let names = dashboard.match_indices("holdfast_").map(|(at, _)| {
        let rest = &dashboard[at..];
        &rest[..rest.find(|c| !is_name(c)).unwrap_or(rest.len())]
    });
    for name in names {
        assert!(metrics.contains(&format!("\n{name}")), "{name} is no metric");
    }
    assert!(processes.stop(0));
}

#[test]
fn a_client_of_a_convergent_node_reads_its_last_write_on_any_connection() {
    let mut processes = Processes::of("multi-leader/convergent", "alone", 1, "");
    processes.start(0);
    processes.wait("it runs", |of| of.ask(0, &["PING"]).is_ok());
    for value in ["1", "2", "3"] {
        assert_eq!(processes.ask_again(0, &["SET", "x", value]), "+OK");
    }
    assert_eq!(processes.ask_again(0, &["GET", "x"]), "3");
    let mut wire = crate::support::Wire::to(processes.cluster.members[0].resp());
    for round in 0..2 {
        (0..300).for_each(|key| assert_eq!(wire.ask(&format!("SET k{key} {round}")), "+OK"));
    }
    for key in 0..300 {
        wire.say(format!("GET k{key}\r\n"));
        wire.hear("$1\r\n1\r\n");
    }
    assert!(processes.stop(0));
}
