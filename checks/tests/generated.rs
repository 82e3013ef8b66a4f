//! Tests of generated scenarios: their names, their plans, and their searches.

use std::fs;

use holdfast_check::catalog::{find, find_protocol, protocols};
use holdfast_cluster::Tier;
use serde_json::Value;

use crate::support::binary::{check, command, ran};
use crate::support::supervised::assert_agrees_with_stateright;

#[test]
fn the_six_protocols_of_nodes_have_worlds_with_all_their_settings() {
    let protocols = protocols();
    let generated = protocols.iter().filter_map(|protocol| Some((protocol, protocol.generated()?)));
    assert_eq!(generated.count(), 6);
    let features = find_protocol(&protocols, "single-leader").expect("it is built").generated();
    let features = features.expect("nodes run it").features();
    for wanted in ["join", "put-back", "five-minority", "election=majority", "leaving=hands-over"] {
        assert!(features.contains(&wanted), "{wanted}: {features:?}");
    }
}

#[test]
fn a_plan_accounts_for_every_pair_and_is_always_the_same() {
    let protocols = protocols();
    let generated = find_protocol(&protocols, "locking").expect("it is built").generated();
    let [plan, again] =
        [(); 2].map(|()| generated.as_ref().expect("nodes run it").plan(Tier::Quick));
    let of = &plan.coverage;
    let pairs = of.covered + of.impossible + of.idle.len() + of.too_large.len();
    assert_eq!(pairs, of.features * (of.features - 1) / 2);
    assert!(of.covered > pairs * 4 / 5 && of.never_acting.is_empty(), "{of:?}");
    assert!(
        plan.scenarios()
            .map(|scenario| scenario.name)
            .eq(again.scenarios().map(|scenario| scenario.name))
    );
}

#[test]
fn a_world_has_the_settings_of_nodes_and_promises_progress() {
    let protocols = protocols();
    let scenario = find(&protocols, "single-leader:crash").expect("it has that feature");
    let settings: Vec<_> =
        scenario.settings().iter().map(|it| (it.flag, it.value.as_str())).collect();
    let of_nodes = [
        ("persistence", "in-parallel"),
        ("rejoin", "in-doubt"),
        ("joining", "as-learner"),
        ("compact-after", "2"),
    ];
    assert!(of_nodes.iter().all(|it| settings.contains(it)), "{settings:?}");
    for property in ["makes-progress", "no-acknowledged-update-is-lost", "everything-happens"] {
        assert!(scenario.property(property).is_ok(), "{property}");
    }
    let asynchronous = find(&protocols, "single-leader:failover+ack=async").expect("nodes run it");
    assert!(asynchronous.property("no-acknowledged-update-is-lost").is_err());
}

/// The quick tier has none of these triples.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn scenarios_that_have_failed_in_the_thorough_tier_pass() {
    for name in [
        "single-leader:failover+leave+election=majority+witnesses=2",
        "single-leader:grown+crash+leave+lean+rejoin=always-in-doubt",
        "multi-leader-home-region:put-back+disk-loss+timeout+disaster=take-over",
    ] {
        let ran = check(&["run", name]);
        assert_eq!(ran.code, 0, "{}", ran.out);
    }
}

#[test]
fn run_repeats_the_random_run_of_a_seed() {
    let ran = check(&["run", "single-leader:seed=358"]);
    ran.assert_prints(0, "Random runs: 0 of 1 failed");
}

#[test]
fn prepared_worlds_are_explored_as_stateright_explores_them() {
    assert_agrees_with_stateright("single-leader:replaced+restart-all+failover+lean");
    assert_agrees_with_stateright("leaderless:lagging+crash");
}

#[test]
fn explain_takes_the_name_of_a_world_and_shows_its_preparation() {
    let explained = check(&["explain", "single-leader:grown+read", "everything-happens"]);
    explained.assert_prints(0, "Preparation: replica 0 is asked to add replica 2");
}

#[test]
fn wrong_names_of_worlds_are_refused_with_the_reason() {
    for (name, said) in [
        ("single-leader:grwon", "did you mean grown"),
        ("single-leader:four+five-minority", "exclude each other"),
        ("leaderless:join", "join"),
        ("single-leader:crash+truncation=never", "not a checked design"),
    ] {
        let refused = check(&["explain", name]);
        assert_eq!((refused.code, refused.out.as_str()), (2, ""), "{name}");
        assert!(refused.err.replace('\n', " ").contains(said), "{name}: {}", refused.err);
    }
}

#[test]
fn a_run_that_has_not_ended_well_cites_no_proof() {
    let truncated = check(&["run", "old-entries-wait", "--format", "summary", "--time", "1ms"]);
    truncated.assert_prints(3, "but the code may not refine them");
    assert!(truncated.out.contains("ended early: old-entries-wait"), "{}", truncated.out);
}

/// The JSON of a run, which has to pass.
fn reported(words: &[&str]) -> Value {
    let ran = check(&[&["run", "--format", "json"], words].concat());
    assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);
    serde_json::from_str(&ran.out).expect("it is JSON")
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn partitions_are_disjoint_and_together_explore_everything() {
    let whole = reported(&["locking"]);
    let parts = ["1/3", "2/3", "hash:3/3"].map(|part| reported(&["locking", "--partition", part]));
    let names = |report: &Value| -> Vec<_> {
        let scenarios = report["scenarios"].as_array().expect("a list");
        scenarios.iter().map(|scenario| scenario["name"].to_string()).collect()
    };
    let (mut all, mut together) = (names(&whole), parts.iter().flat_map(names).collect::<Vec<_>>());
    all.sort();
    together.sort();
    assert_eq!(together, all);
    for count in ["worlds", "states"] {
        let of = |report: &Value| report["generated"][0][count].as_u64().expect("a number");
        assert_eq!(parts.iter().map(of).sum::<u64>(), of(&whole), "{count}");
        assert!(parts.iter().all(|part| of(part) > 0), "{count}");
    }
}

#[test]
fn a_partition_says_that_it_is_one_even_if_it_is_empty() {
    for part in ["1/2", "2/2"] {
        let ran = check(&["run", "old-entries-count", "--partition", part, "--format", "summary"]);
        ran.assert_prints(0, &format!("This is partition {part}"));
    }
    for wrong in ["0/2", "3/2", "1/0", "2"] {
        let ran = check(&["run", "--partition", wrong]);
        assert!(ran.code == 2 && ran.err.contains("M from 1 to N"), "{wrong}: {}", ran.err);
    }
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn a_loss_of_coverage_fails_the_run_until_it_is_accepted() {
    let checkout = tempfile::tempdir().expect("a temporary folder");
    let record = checkout.path().join("checks/recorded/states.tsv");
    fs::create_dir_all(checkout.path().join("checks/recorded")).expect("a folder");
    fs::write(checkout.path().join("Cargo.lock"), "").expect("a file");
    fs::write(&record, "multi-leader-home-region:pairs\t999\tcrash 99\tread 1\n").expect("a file");
    let run = |flags: &[&str]| {
        ran(command(&["run", "home-region"]).args(flags).current_dir(checkout.path()))
    };
    let lost = run(&["--partition", "1/50"]);
    assert_eq!(lost.code, 1, "{}{}", lost.out, lost.err);
    let words = lost.out.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(
        words.starts_with(
            "Behaviour changed, and no guarantee was found broken. The generated scenarios"
        ),
        "{words}"
    );
    assert!(words.contains("fewer pairs with crash (") && words.contains(", from 99)."), "{words}");
    assert_eq!(run(&["--accept"]).code, 0);
    assert_eq!(run(&["--partition", "1/50"]).code, 0);
}
