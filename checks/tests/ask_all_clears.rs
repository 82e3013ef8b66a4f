//! False all-clears and false alarms of `check ask`: earlier mistakes, and the table of scenarios
//! in both directions.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use holdfast_check::catalog::{entries, protocols};
use holdfast_check::command::ask::judge::{Outcome, judge};
use holdfast_check::explore::Resources;
use holdfast_check::explore::Storage;
use holdfast_check::verdict::Kind;
use holdfast_models::cluster::{Tier, Verdict};
use holdfast_scenarios::decision::ways::violated;
use holdfast_scenarios::invariants::Invariant;
use serde_json::Value;

use crate::support::binary::check;
use crate::support::sample::{part, some, turn};

/// The table of known counterexamples, and the command that writes it.
const WAYS: &str = include_str!("../scenarios/src/decision/ways.tsv");
const RENEW_WAYS: &str = "run .ci/renew";

/// The share of the scenarios that each run tests: one of this many, another one each day.
const ONE_OF: usize = 16;

/// The number of those that a usual run tests.
const USUALLY_JUDGED: usize = 12;

/// The number of scenarios with a violation that are asked about, unless all are.
const USUALLY_VIOLATING: usize = 40;

pub(crate) const RESOURCES: Resources = Resources {
    threads: 1,
    memory: 2 << 30,
    whole: false,
    fail_fast: false,
    storage: Storage::PLAIN,
};

/// The number of corrected answers that a usual run tests.
const USUALLY_ASKED: usize = 3;

/// Questions that `check ask` once answered wrongly, with the property and whether it is violated.
const CORRECTED: &[(&str, &str, bool)] = &[
    // A timeout used up the only suspicion.
    (
        "single-leader --replicas 2 --ack k=1 --ack-timeout degrade --election anyone",
        "no-acknowledged-update-is-lost",
        true,
    ),
    ("single-leader --read lease=1/2 --ticks 5 --clock-skew 1", "linearizable", true),
    // All readers asked one replica.
    (
        "single-leader --replicas 2 --ack all --ack-means applied --read follower --readers 2 \
         --suspicions 0",
        "linearizable",
        true,
    ),
    (
        "single-leader --ack in-sync=1 --election appointed-unclean --eviction registered",
        "no-acknowledged-update-is-lost",
        true,
    ),
    ("single-leader --without one-change-at-a-time", "no-acknowledged-update-is-lost", true),
    // Clocks did not advance.
    (
        "leaderless --n 3 --w 2 --r 2 --versions wall-clock --clock-skew 1",
        "no-acknowledged-update-is-lost",
        true,
    ),
    // No client deleted.
    ("leaderless --deletion reaped-after-a-while", "linearizable", true),
    ("multi-leader-certification --without first-committer-wins", "snapshot-isolation", true),
    // Safeguards that matter if entries travel one by one, or logs are compacted.
    ("single-leader --without own-epoch-commits", "leaders-are-complete", true),
    (
        "single-leader --compact-after 1 --without position-not-ahead",
        "no-acknowledged-update-is-lost",
        true,
    ),
    ("sharded --permanent-crashes 1", "every-request-is-answered", true),
    // No heartbeat told the last follower what was committed.
    ("single-leader --replicas 3 --ack k=1", "quiet-means-converged", false),
    ("redis --replicas 1", "quiet-means-converged", false),
    // A client overwrote a value that it had not read.
    (
        "cassandra --lightweight-transactions all --commitlog-sync batch",
        "no-acknowledged-update-is-lost",
        false,
    ),
    // A client repeated its write at another replica, although the question had no retries.
    ("leaderless --crashes 1 --down 2", "linearizable", false),
    ("leaderless --retries 1 --down 2", "linearizable", true),
    // The replica that may suspect others was no controller.
    (
        "single-leader --replicas 3 --ack in-sync=1 --election appointed --eviction registered --monitors two \
         --without monitors-fenced",
        "one-leader-per-epoch",
        true,
    ),
    (
        "single-leader --replicas 5 --ack in-sync=2 --election appointed-unclean --eviction registered",
        "no-acknowledged-update-is-lost",
        true,
    ),
    // No client returned to the deposed leader, or read where it had written.
    ("kafka --min-insync-replicas 2", "read-your-writes", true),
    ("mongodb", "read-your-writes", true),
    (
        "single-leader --replicas 2 --ack-timeout degrade --visibility committed --read leader",
        "read-your-writes",
        true,
    ),
    // Stale reads were tried against linearizability alone.
    ("single-leader --read lease=1/1", "read-your-writes", true),
    ("single-leader --read lease=1/1", "regular", true),
    ("single-leader --read leader", "monotonic-reads", true),
    ("single-leader --read leader", "bounded-staleness", true),
    // No reader went from the only follower to the leader, or came without a token.
    (
        "single-leader --replicas 2 --ack all --ack-means applied --read follower",
        "linearizable",
        true,
    ),
    ("single-leader --replicas 2 --ack all --ack-means applied --read token", "linearizable", true),
    // A restarted replica answered from an empty store.
    (
        "postgresql --synchronous-standby-names a --synchronous-commit remote_apply --reads standby",
        "read-your-writes",
        false,
    ),
    // A theorem decides it, and programs were told nothing.
    ("etcd", "linearizable", false),
    // The only counterexample stood among the limits, which are not tried.
    ("home-region --replicas 2 --disaster take-over --read home", "linearizable", true),
    // A client had not seen the character in the way.
    ("multi-leader --data text", "insertions-stand-where-asked", false),
];

/// The verdict on `property`, as programs are told it.
fn verdict(question: &str, property: &str) -> String {
    let limits = ["--threads", "1", "--memory", "2G", "--format", "json", "--property", property];
    let words: Vec<_> = ["ask"].into_iter().chain(question.split_whitespace()).collect();
    let asked = check(&[&words[..], &limits, &["--no-advice"]].concat());
    let answer: Value = serde_json::from_str(&asked.out)
        .unwrap_or_else(|error| panic!("{question}: {error}: {}{}", asked.out, asked.err));
    let properties = answer["properties"].as_array().expect("properties");
    let found = properties.iter().find(|one| one["property"] == property);
    found.map_or_else(String::new, |one| one["found"]["verdict"].as_str().unwrap_or("").to_owned())
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn corrected_answers_stay_correct() {
    for (question, property, is_violated) in some(CORRECTED, USUALLY_ASKED) {
        let found = verdict(question, property);
        assert_eq!(
            found,
            if *is_violated { "violated" } else { "holds" },
            "{question}: {property}"
        );
    }
}

#[test]
fn an_unfinished_search_holds_nothing() {
    for question in ["single-leader --truncation snapshot", "multi-leader-certification"] {
        let words: Vec<_> = ["ask"].into_iter().chain(question.split_whitespace()).collect();
        for more in [&["--property", "linearizable"][..], &[]] {
            let asked = check(&[&words[..], more, &["--time", "0s"]].concat());
            assert_eq!(asked.code, 3, "{question}: {}", asked.out);
            assert!(asked.out.contains("Not decided: whether "), "{question}: {}", asked.out);
        }
    }
}

/// An old row costs time, and no truth: so a few may be out of date.
#[test]
fn most_known_ways_have_a_current_trace() {
    let known: BTreeMap<_, _> = WAYS
        .lines()
        .filter_map(|row| {
            let (scenario, rest) = row.split_once('\t')?;
            let (property, path) = rest.split_once('\t')?;
            let path: Result<Vec<usize>, _> = path.split(' ').map(str::parse).collect();
            Some(((scenario, property), path.expect("steps are numbers")))
        })
        .collect();
    let (mut current, mut all) = (0, 0);
    for entry in entries(&protocols()) {
        for (index, (statement, verdict)) in entry.claims.iter().enumerate() {
            if !matches!(verdict, Verdict::Violated { .. }) || statement.kind == Kind::Liveness {
                continue;
            }
            let path = known.get(&(entry.name, statement.name));
            all += 1;
            current +=
                usize::from(path.is_some_and(|path| entry.cluster.retrace(path, index).is_some()));
        }
    }
    assert!(current * 10 >= all * 9, "{current} of {all} lead to the violation: {RENEW_WAYS}");
}

/// Only the table tells `ask` that a scenario violates an invariant beside its lemma, so a missing
/// row could turn a *no* into a *yes*.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn no_violation_of_an_invariant_is_missing_from_the_known_ways() {
    fn violations(table: &str) -> BTreeSet<(&str, &str)> {
        let rows = table.lines().filter_map(|row| row.rsplit_once('\t')?.0.split_once('\t'));
        rows.filter(|(_, property)| Invariant::named(property).is_some()).collect()
    }
    let renewed = check(&["ask", "ways"]).out;
    let found = violations(&renewed);
    assert!(found.len() > 100, "{renewed}");
    assert_eq!(&found - &violations(WAYS), BTreeSet::new(), "{RENEW_WAYS}");
}

/// A walk repeats messages a few times only: where that ends, a replica may have missed the last
/// one.
#[test]
fn random_walks_with_few_retransmissions_do_not_judge_a_cluster_at_rest() {
    for protocol in protocols() {
        let usual = holdfast_check::flags::parsed(&protocol, &[]).expect("the defaults fit");
        let mut walked = usual.walked_scenarios().expect("the default can be asked");
        walked
            .retain(|it| it.environment.faults.repeats != holdfast_cluster::FaultBudget::UNLIMITED);
        assert!(!walked.is_empty(), "{}", protocol.name);
        let mut judged = walked.iter().flat_map(|scenario| scenario.statements());
        assert!(judged.all(|judged| !judged.name.starts_with("quiet-means")), "{}", protocol.name);
    }
}

#[test]
fn members_that_change_one_by_one_lose_nothing() {
    let question = ["ask", "single-leader", "--only-small", "--all", "--threads", "1"];
    let asked = check(&question);
    assert!(asked.out.contains("changes-of-members: "), "{}", asked.out);
    assert!(!asked.out.contains("violated"), "{}", asked.out);
}

/// Unclean elections lose writes, though in none of the smallest scenarios.
#[test]
fn an_answer_from_the_smallest_worlds_says_so() {
    let question = "ask single-leader --ack in-sync=1 --election appointed-unclean --eviction registered \
                    --only-small --property no-acknowledged-update-is-lost";
    let asked = check(&question.split(' ').collect::<Vec<_>>());
    assert!(asked.out.contains("With --only-small, no known way"), "{}", asked.out);
}

#[test]
fn a_cluster_that_rests_without_a_leader_is_no_violation() {
    let question = "multi-leader-certification --writers 2 --readers 0";
    assert_eq!(verdict(question, "quiet-means-agreed"), "holds");
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn a_message_that_lets_the_leader_compact_is_not_dropped() {
    let question = "single-leader --replicas 2 --compact-after 1 --compact-keeping 1 --writers 2 \
                    --readers 0 --anywhere --only-small --all --threads 1 --memory 2G";
    let words: Vec<_> = ["ask"].into_iter().chain(question.split_whitespace()).collect();
    let asked = check(&words);
    assert!(!asked.out.contains("obsolete-messages-are-ignored"), "{}", asked.out);
    assert!(asked.out.contains("no-acknowledged-update-is-lost"), "{}{}", asked.out, asked.err);
}

#[test]
fn a_promise_that_no_client_puts_to_the_test_is_not_said_to_be_kept() {
    let asked = check(&["ask", "postgresql", "--property", "exactly-once"]);
    assert!(asked.out.starts_with("Nothing is known"), "{}", asked.out);
    assert_eq!(asked.code, 3, "not decided");
}

#[test]
fn weaker_guarantees_are_answered_in_words_and_with_a_change_that_is_proved() {
    let ask =
        |property| check(&["ask", "single-leader", "--read", "follower", "--property", property]);
    let bounded = ask("bounded-staleness");
    assert!(
        bounded.out.contains("can break the guarantee \"bounded-staleness\""),
        "{}",
        bounded.out
    );
    let regular = ask("regular");
    assert!(
        regular
            .out
            .contains("To prevent it: --read read-index. Cost: a request waits for 5 more steps."),
        "{}",
        regular.out
    );
}

/// Reads and writes in steps are no atomic additions, but a repeated addition still counts twice.
#[test]
fn additions_count_twice_where_requests_are_not_recognised() {
    assert_eq!(verdict("leaderless --n 2 --w 1 --r 1", "exactly-once"), "violated");
}

/// Includes the scenario's own environment, as `check ask` does for users.
/// `check ask table --unseen` leaves it out.
#[test]
fn what_a_scenario_shows_is_not_contradicted() {
    let protocols = protocols();
    let quick = entries(&protocols).filter(|entry| entry.tier == Tier::Quick);
    let mut found = 0;
    for entry in some(quick.skip(turn(ONE_OF as u64)).step_by(ONE_OF), USUALLY_JUDGED) {
        let judged = judge(&protocols, entry, false, Duration::from_secs(3), &RESOURCES);
        for (property, outcome) in judged.expect("it can be asked") {
            let said = format!("{}: {property}", entry.name);
            assert_ne!(outcome, Outcome::FalseAllClear, "{said} is said to hold");
            assert_ne!(outcome, Outcome::FalseAlarm, "{said} is said to be violated");
            found += usize::from(outcome == Outcome::Found);
        }
    }
    assert!(found > 0, "nothing was found that the table shows");
}

/// A usual run takes a sample, and `WHOLE=1` takes every scenario.
#[test]
fn the_settings_of_a_violation_get_no_yes_under_its_faults() {
    let protocols = protocols();
    let violating = entries(&protocols).filter(|entry| violated(entry).next().is_some());
    let (mut found, mut wrong) = (0, Vec::new());
    for entry in some(violating, part(USUALLY_VIOLATING)) {
        let judged = judge(&protocols, entry, false, Duration::from_secs(2), &RESOURCES);
        for (property, outcome) in judged.expect("it can be asked") {
            found += usize::from(outcome == Outcome::Found);
            wrong.extend((outcome == Outcome::FalseAllClear).then_some((entry.name, property)));
        }
    }
    assert!(found > 0 && wrong.is_empty(), "{found} found, and a yes for {wrong:#?}");
}

#[test]
fn a_limit_that_applies_gives_a_no_with_its_trace_in_every_format() {
    for settings in [
        "--n 2 --w 2 --r 1 --anti-entropy ranges --deletion reaped-everywhere",
        "--deletion erased",
        "--deletion reaped-after-a-while",
    ] {
        let question =
            "ask leaderless --no-advice --threads 1 --property no-acknowledged-write-is-lost";
        let words = Vec::from_iter(question.split(' ').chain(settings.split(' ')));
        let text = check(&words);
        assert!(text.code == 1 && text.out.contains("  1. "), "{}", text.out);
        let json = check(&[&words[..], &["--format", "json"]].concat());
        assert!(
            json.code == 1 && json.out.contains("can lose acknowledged writes"),
            "{}",
            json.out
        );
    }
}

#[test]
fn the_counterexample_of_a_limit_is_tried_for_all_that_it_violates() {
    assert_eq!(verdict("leaderless --n 2 --w 2 --r 1 --ties arrival", "linearizable"), "violated");
}

#[test]
fn a_limit_that_needs_other_faults_is_named_once() {
    let asked = check(&["ask", "single-leader", "--rejoin", "trusted", "--threads", "1"]);
    let text = asked.out.replace('\n', " ");
    assert_eq!((asked.code, text.matches("the setting rejoin").count()), (0, 1), "{text}");
}
