//! Tests of which settings the theorems cover.

use holdfast_cluster::script::read;
use holdfast_cluster::{Client, Environment, Session};
use holdfast_contract::settings::Deployed;

use holdfast_leaderless::{AntiEntropy, Leaderless, Versions, WriteBack};

fn theorem(policy: Leaderless, property: &str, clients: &[Client]) -> Option<&'static str> {
    let crashing = Environment::CALM.at_most_once().with_crashes(1).with_suspicions(1);
    policy.proved(property, &crashing, clients).map(|theorem| theorem.name)
}

#[test]
fn the_settings_of_nodes_are_proved_linearizable() {
    let nodes = Leaderless::of_nodes(3).scaled_down();
    for policy in [nodes, Leaderless { anti_entropy: AntiEntropy::Ranges, ..nodes }] {
        assert_eq!(theorem(policy, "linearizable", &[]), Some("quorum-register"));
    }
    let clocked = Leaderless { versions: Versions::HybridClock, ..nodes };
    assert_eq!(theorem(clocked, "no-acknowledged-update-is-lost", &[]), None);
}

#[test]
fn agreeing_answers_replace_write_back_only_if_they_are_a_write_quorum() {
    let two = Leaderless { write_back: WriteBack::UnlessUnanimous, ..Leaderless::majority(3) };
    assert_eq!(theorem(two, "linearizable", &[]), Some("quorum-register"));
    assert_eq!(theorem(Leaderless { write_quorum: 3, ..two }, "linearizable", &[]), None);
}

#[test]
fn a_client_with_its_own_read_quorum_is_not_covered() {
    const ALONE: &[Client] = &[Client { session: Session::ReadQuorum(1), script: &[read("x", 0)] }];
    assert_eq!(theorem(Leaderless::majority(3), "linearizable", ALONE), None);
}
