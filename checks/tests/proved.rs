//! Tests that `check ask` cites a theorem only where no search contradicts it.

use std::collections::BTreeSet;
use std::time::Duration;

use holdfast_check::catalog::{Configuration, find_protocol, protocols};
use holdfast_check::command::Limits;
use holdfast_check::explore::{SearchOptions, Sought, Supervisor};
use holdfast_scenarios::decision::Decision;

use crate::support::binary::check;
use crate::support::sample::some;

/// Configurations that some theorem covers.
const COVERED: [&str; 10] = [
    "single-leader",
    "single-leader replicas=2 ack=async",
    "single-leader ack=in-sync=2 election=appointed eviction=registered",
    "leaderless",
    "leaderless w=1 r=3",
    "leaderless w=3 r=1",
    "leaderless write-back=unless-unanimous anti-entropy=ranges",
    "leaderless replicas=4 n=3 fallback=keeps-hints",
    "multi-leader",
    "multi-leader register=lamport-clock delivery=any",
];

const FAULTS: [&str; 19] = [
    "crashes=1",
    "crashes=1 network=datagram",
    "crashes=1 crash-points=between-effects",
    "unclean-crashes=1",
    "amnesias=1",
    "forgets=1",
    "permanent-crashes=1",
    "permanent-crashes=2",
    "suspicions=2",
    "retries=1",
    "give-ups=1",
    "repeats=1",
    "losses=1 network=fifo",
    "ticks=1 clock-skew=1",
    "clock-jumps=1",
    "down=0",
    "cut=0-1",
    "partition=0-1 partitions=1",
    "data=counter",
];

fn configured(words: &str) -> Configuration {
    let mut words = words.split(' ');
    let protocols = protocols();
    let protocol =
        find_protocol(&protocols, words.next().expect("it names one")).expect("it is built");
    let settings = words.map(|word| word.split_once('=').expect("it has a value"));
    protocol.configured(settings).unwrap_or_else(|why| panic!("{why}"))
}

/// The properties that are violated in the generated workloads of `configuration`, within a second
/// for each.
fn violated(configuration: &Configuration) -> BTreeSet<&'static str> {
    let supervisor = Supervisor::new(4 << 30);
    let mut violated = BTreeSet::new();
    for scenario in configuration.small_scenarios().expect("its limits fit") {
        let handle = supervisor.watch(Duration::from_secs(1));
        let found =
            scenario.cluster.explore(&Sought::Everything, SearchOptions::default(), &handle);
        let judged = scenario.statements().zip(&found.traces);
        let broken = judged.filter(|(what, trace)| what.kind.is_safety() && trace.is_some());
        violated.extend(broken.map(|(what, _)| what.name));
    }
    violated
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn no_search_contradicts_what_is_proved_under_any_fault() {
    let all = COVERED.iter().flat_map(|of| FAULTS.map(|fault| format!("{of} {fault}")));
    let proved: Vec<_> = all.filter(|words| !configured(words).proved().is_empty()).collect();
    assert!(proved.len() > 40, "only {proved:?}");
    for words in some(proved, 4) {
        let configuration = configured(&words);
        let violated = violated(&configuration);
        for (property, theorem) in configuration.proved() {
            assert!(!violated.contains(property), "{words}: {property} by {}", theorem.name);
        }
    }
}

#[test]
fn nothing_is_proved_where_a_lost_replica_takes_a_write_with_it() {
    for words in [COVERED[1], COVERED[4]].map(|of| format!("{of} permanent-crashes=1")) {
        let configuration = configured(&words);
        assert!(violated(&configuration).contains("no-acknowledged-update-is-lost"), "{words}");
        assert!(configuration.proved().is_empty(), "{words}");
    }
}

#[test]
fn no_theorem_is_cited_once_a_short_search_contradicts_one() {
    const KEPT: &str = "no-acknowledged-update-is-lost";
    let (protocols, resources) = (protocols(), Limits::default().resources([].into_iter(), false));
    let protocol = find_protocol(&protocols, "single-leader").expect("it is built");
    // The proof of one configuration is claimed for another.
    let checked = |words: &str| {
        let claimed = Decision::about(protocol, &configured(COVERED[0]), &[KEPT, "logs-match"]);
        claimed
            .and_then(|it| it.cross_checked(protocol, &configured(words), &resources))
            .expect(words)
    };
    let right = checked(COVERED[0]);
    assert!(right.holds(KEPT) && right.theorem(KEPT).is_some() && right.contradicted().is_none());
    let wrong = checked("single-leader permanent-crashes=2");
    assert!(wrong.violated_in(KEPT).is_some() && wrong.theorem("logs-match").is_none());
    assert_eq!(wrong.contradicted(), right.theorem(KEPT));
}

#[test]
fn a_late_copy_of_a_request_is_outside_the_theorem_of_quorums() {
    assert!(configured("leaderless crashes=1 network=datagram").proved().is_empty());
    assert!(!configured("leaderless").proved().is_empty());
}

#[test]
fn nothing_is_proved_of_a_cluster_that_acknowledges_nothing() {
    let asked = check(&["ask", "single-leader", "--down", "0,1,2"]);
    let text = asked.out.replace('\n', " ");
    assert!(text.contains("no write is ever acknowledged") && !text.contains("proved"), "{text}");
}

#[test]
fn five_replicas_are_not_explored_as_three_with_the_same_losses() {
    let words = "ask single-leader --replicas 5 --election pre-vote --permanent-crashes 2 \
                 --property somebody-holds-every-acknowledged-update";
    let asked = check(&words.split(' ').collect::<Vec<_>>());
    assert_eq!(asked.code, 0, "{}", asked.out);
}

#[test]
fn an_answer_says_what_its_proof_leaves_out_and_what_is_on_paper() {
    let text = check(&["ask", "single-leader"]).out.replace('\n', " ");
    for words in
        ["prove replicated-log", "an argument on paper", "changes of members; disks that are lost"]
    {
        assert!(text.contains(words), "no {words:?} in {text}");
    }
    let of_logs =
        check(&["ask", "single-leader", "--property", "logs-match"]).out.replace('\n', " ");
    assert!(of_logs.contains("is proved") && !of_logs.contains("paper"), "{of_logs}");
}

/// Only the snapshot shows what such a leader has committed.
#[test]
fn a_leader_that_crashes_while_it_compacts_takes_steps_of_the_theorem() {
    for quorums in
        ["--joining at-once", "--ack in-sync=2 --election appointed --eviction registered"]
    {
        let words = format!(
            "ask single-leader {quorums} --replicas 2 --compact-after 1 --crashes 1 --crash-points between-effects \
             --readers 0 --property steps-are-proved"
        );
        let asked = check(&words.split(' ').collect::<Vec<_>>());
        assert_eq!(asked.code, 0, "{}", asked.out);
    }
}

#[test]
fn a_property_that_no_world_judges_is_not_passed_over_in_silence() {
    let asked = check(&["ask", "single-leader", "--only-small", "--property", "steps-are-proved"]);
    assert_eq!(asked.code, 3);
    assert!(asked.out.contains("none of the explored scenarios checks"), "{}", asked.out);
}
