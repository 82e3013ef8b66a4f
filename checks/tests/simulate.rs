//! Tests of `check simulate`: random walks, reproducible by their seed.

use crate::support::binary::{assert_contains, check};

#[test]
fn a_walk_finds_a_known_violation_and_is_shortened_to_the_minimum() {
    let walk = || check(&["simulate", "--walks", "300", "asynchronous-failover"]);
    let walked = walk();
    assert_eq!((walked.code, walked.err.as_str()), (1, ""), "{}", walked.out);
    // The shortest trace has four steps.
    let found = "no-acknowledged-update-is-lost violated in 4 steps  asynchronous-failover, seed ";
    let line = walked.out.lines().next().unwrap_or_default();
    assert!(line.starts_with(found), "{}", walked.out);
    assert_eq!(walk().out.lines().next(), Some(line), "the same seeds walk the same way");
}

#[test]
fn a_run_without_violations_is_no_proof() {
    let walked = check(&["simulate", "--walks", "300", "majority-elects"]);
    walked.assert_prints(0, "which proves nothing");
    assert!(!walked.out.starts_with("0 walks"), "{}", walked.out);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn configurations_have_the_flags_of_ask() {
    let words = "simulate --walks 8 --property no-acknowledged-update-is-lost \
                 single-leader --replicas 5 --ack k=1 --election best-reachable";
    let walked = check(&words.split(' ').collect::<Vec<_>>());
    assert!(walked.out.contains("no-acknowledged-update-is-lost violated"), "{}", walked.out);
    let refused = check(&["simulate", "single-leaders"]);
    assert!(refused.code == 2 && refused.err.contains("single-leader"), "{}", refused.err);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_violation_becomes_a_scenario_without_faults_that_it_does_not_need() {
    let walked = check(&["simulate", "--walks", "2000", "--save", "found", "longest-log-wins"]);
    assert_eq!((walked.code, walked.err.as_str()), (1, ""), "{}", walked.out);
    for part in [
        "\"found\"\n",
        "Safeguard::EpochsComparedFirst",
        "suspicions: 1, ..FaultBudget::NONE",
        "violated VOTERS_COMPARE_LOGS",
    ] {
        assert!(walked.out.contains(part), "{part} is missing: {}", walked.out);
    }
}

#[test]
fn a_violation_says_where_its_property_is_promised() {
    let walked = check(&["simulate", "--walks", "300", "asynchronous-failover"]);
    assert_contains(&walked.out, &["  Not guaranteed here. It is guaranteed where "]);
    assert!(walked.out.ends_with(" 0 of them guaranteed\n"), "{}", walked.out);
}

#[test]
fn long_walks_have_hundreds_of_steps_and_keep_the_promises() {
    let walked = check(&["simulate", "--walks", "1", "generated", "home-region"]);
    assert_eq!(walked.code, 0, "{}{}", walked.out, walked.err);
    let numbers = walked.out.split(' ').filter_map(|word| word.replace(',', "").parse().ok());
    let [walks, _, steps, _] = numbers.collect::<Vec<usize>>()[..] else {
        panic!("{}", walked.out)
    };
    assert!(steps > 300 * walks, "{}", walked.out);
}

#[test]
fn walks_of_default_settings_violate_no_guarantee() {
    for protocol in holdfast_check::catalog::protocols() {
        let walked = check(&["simulate", "--walks", "3", "--threads", "1", protocol.name]);
        let is_fine = walked.code == 0 || walked.out.ends_with(" 0 of them guaranteed\n");
        assert!(is_fine, "{}: {}{}", protocol.name, walked.out, walked.err);
    }
}

#[test]
fn walks_check_the_properties_that_only_scenarios_name() {
    let walked =
        check(&["simulate", "--walks", "20", "--property", "keys-hold-one-kind", "convergent"]);
    assert!(walked.out.contains("keys-hold-one-kind violated"), "{}{}", walked.out, walked.err);
}
