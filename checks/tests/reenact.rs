//! `check reenact`: counterexamples on real processes, and those that nodes cannot have.

use std::path::Path;

use crate::support::binary::{Ran, check};

/// The flag that names the program `node`, if it was built with this one. Otherwise `check` builds
/// it.
fn beside() -> Vec<String> {
    let node = Path::new(env!("CARGO_BIN_EXE_check")).with_file_name("node");
    if !node.is_file() {
        return Vec::new();
    }
    vec!["--node".to_owned(), node.to_str().expect("a path in UTF-8").to_owned()]
}

/// Reenacts a scenario with that program.
fn reenact(scenario: &str) -> Ran {
    let node = beside();
    let words = ["reenact", scenario].into_iter().chain(node.iter().map(String::as_str));
    check(&words.collect::<Vec<_>>())
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn a_request_that_waits_for_the_end_of_the_faults_is_seen_by_a_redis_client() {
    let ran = reenact("one-home-is-down");
    assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);
    let seen = "as long as the faults lasted: client 1 got no answer to write y";
    assert!(ran.out.contains(seen), "{}", ran.out);
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn a_write_that_the_table_calls_lost_is_missing_after_the_network_has_healed() {
    for (design, lost) in [("home-regions", "1"), ("merging", "1"), ("partial-quorums", "2")] {
        let ran = reenact(&format!("design-{design}"));
        let (_, last) = ran.out.split_once("is read again").expect("the network heals");
        assert!(last.contains("GET z") && !last.contains(&format!("\"{lost}\"")), "{}", ran.out);
    }
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn a_command_that_nodes_do_not_offer_is_no_run_without_a_violation() {
    let ran = reenact("two-take-one-name");
    ran.assert_complains(2, "they do not offer a command of the trace");
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn a_stale_read_at_a_follower_is_seen_by_a_redis_client() {
    let ran = reenact("follower-reads");
    ran.assert_prints(0, "Clients saw a violation: read-your-writes");
    assert!(!ran.out.contains("not as in the trace"), "{}", ran.out);
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn messages_that_arrive_once_are_delivered_and_a_power_failure_takes_what_was_not_synced() {
    // On a busy machine a node may miss its step, and then the run says so.
    let mut runs = std::iter::repeat_with(|| reenact("majority-on-lazy-disks")).take(5);
    let is_faithful = |ran: Ran| {
        ran.out.contains("Clients saw a violation") && !ran.out.contains("not as in the trace")
    };
    assert!(runs.any(is_faithful));
}

#[test]
fn what_nodes_cannot_do_is_refused_with_the_reason() {
    for (scenario, reason) in [
        ("updates-are-applied-as-they-arrive", "this trace needs one off: prefix-checked"),
        ("disk-is-replaced", "a disk loses synced data"),
        ("majority-elects", "there is nothing to reenact"),
        ("reader-trusts-its-clock", "nodes do not run this protocol"),
    ] {
        let refused = check(&["reenact", scenario]);
        assert_eq!(refused.code, 2, "{}{}", refused.out, refused.err);
        assert!(refused.err.contains(reason), "{scenario}: {}", refused.err);
    }
}
