//! Tests of home regions: availability while a home is down, and its replacement.

use holdfast_models::multi_leader::home_region::HomeRegion;
use holdfast_models::vocabulary::{Key, ReplicaId};

use crate::processes::cluster::Processes;

const PROTOCOL: &str = "multi-leader/home-region";

fn started(name: &str, policies: &str) -> Processes {
    let mut processes = Processes::of(PROTOCOL, name, 3, policies);
    processes.start_all();
    processes.wait("all run", |of| (0..3).all(|id| of.state(id).is_some()));
    processes
}

/// A key with its first home in `region`.
fn key_at(region: u8) -> String {
    let policy = HomeRegion::fixed(3);
    let mut keys = (0..).map(|number| format!("key{number}"));
    keys.find(|key| policy.first_home(&Key::from(key.as_str())) == ReplicaId(region))
        .expect("each region has some")
}

fn answered(of: &Processes, region: usize, words: &[&str]) -> String {
    of.ask(region, words).expect("it answers")
}

/// Whether all regions have applied and confirmed the same decisions.
fn is_settled(of: &Processes) -> bool {
    let states: Vec<_> = (0..3).filter_map(|id| of.state(id)).collect();
    states.len() == 3
        && states.iter().all(|state| state["applied"] == states[0]["applied"])
        && states.iter().all(|state| state["kept"] == 0)
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn any_region_forwards_updates_to_the_home_of_the_key() {
    let mut processes = started("homes", "read = \"home\"");
    for (home, asked) in [(0, 1), (1, 2), (2, 0)] {
        let key = key_at(home);
        assert_eq!(processes.ask_again(asked, &["SET", &key, "1"]), "+OK");
        assert_eq!(answered(&processes, usize::from(home), &["INCR", &key]), ":2");
        assert_eq!(processes.ask_again(asked, &["GET", &key]), "2");
    }
    processes.wait("all have everything", is_settled);
    processes.kill(2);
    // Keys with homes in other regions stay available.
    let (here, away) = (key_at(0), key_at(2));
    assert_eq!(answered(&processes, 1, &["INCR", &here]), ":3");
    let refused = answered(&processes, 1, &["INCR", &away]);
    assert!(refused.starts_with("-INDETERMINATE"), "{refused}");
    let refused = answered(&processes, 1, &["GET", &away]);
    assert!(refused.starts_with("-TIMEOUT"), "{refused}");
    processes.start(2);
    processes.wait("its home is back", |of| {
        of.ask(1, &["GET", &away]).is_ok_and(|found| found == "2" || found == "3")
    });
    processes.wait("all have everything", is_settled);
    for id in 0..3 {
        assert!(processes.stop(id), "region {id} ends with success");
    }
    processes.assert_one_run();
}

#[test]
fn a_silent_home_is_replaced_only_if_the_policy_allows_it() {
    let mut processes = started("successor", "disaster = \"take-over\"\nread = \"copy\"");
    let key = key_at(0);
    assert_eq!(processes.ask_again(1, &["SET", &key, "1"]), "+OK");
    processes.wait("all have everything", is_settled);
    processes.kill(0);
    processes.wait("the home is taken to be gone", |of| {
        of.state(1).is_some_and(|state| state["suspected"] == serde_json::json!([0]))
    });
    assert_eq!(answered(&processes, 1, &["INCR", &key]), ":2");
    processes.start(0);
    processes.wait("all have everything", is_settled);
    // The old home has learned of the move, and forwards requests.
    assert_eq!(answered(&processes, 0, &["INCR", &key]), ":3");
    processes.wait("all have everything", is_settled);
    for id in 0..3 {
        assert_eq!(processes.ask_again(id, &["GET", &key]), "3");
    }
}
