//! Tests of clients that choose their requests, and of the workloads that the designs face.

use std::collections::HashSet;

use holdfast_check::catalog::variant::Variant;
use holdfast_check::catalog::{find, protocols};
use holdfast_check::explore::{AnyCluster, Reductions, SearchOptions};
use holdfast_cluster::consistency::History;
use holdfast_cluster::erased::Erased;
use holdfast_cluster::script::{client, one_of};
use holdfast_cluster::{Ask, Client, Cluster, Custom, Directive, NetworkKind, State};
use holdfast_scenarios::workloads::Depth;

use crate::support::binary::check;
use crate::support::supervised::{assert_agrees_with_stateright, searched};

/// All reachable states, found by the model alone.
pub(crate) fn reachable(cluster: &Cluster<Erased>) -> HashSet<State<Erased>> {
    let cluster = AnyCluster(cluster.clone());
    let (mut seen, mut open) = (HashSet::new(), Vec::from_iter(cluster.prepared_state()));
    while let Some(state) = open.pop() {
        if seen.insert(state.clone()) {
            open.extend(
                cluster.possible(&state).iter().filter_map(|it| cluster.next_state(&state, it)),
            );
        }
    }
    seen
}

fn cluster(name: &str) -> Cluster<Erased> {
    find(&protocols(), name).expect("a scenario").cluster.0.clone()
}

fn histories(name: &str) -> HashSet<History> {
    reachable(&cluster(name)).iter().map(|it| History::clone(&it.history)).collect()
}

#[test]
fn a_choice_has_exactly_the_histories_of_its_workloads() {
    let kinds = ["write", "delete", "read"];
    let pairs = kinds.iter().flat_map(|one| kinds.map(|other| format!("{one}@0-{other}@1")));
    let each = pairs.flat_map(|it| histories(&format!("design-merging-calm-{it}")));
    let chosen = histories("design-merging-calm-plain@0-plain@1");
    assert!(chosen.len() > 50, "{}", chosen.len());
    assert_eq!(chosen, each.collect());
}

#[test]
fn choices_are_explored_as_stateright_explores_them() {
    assert_agrees_with_stateright("design-merging-crash-plain@0-plain@1");
    assert_agrees_with_stateright("design-majority-calm-any,read@0");
}

/// A read at a follower of Raft, whose client may follow redirects.
fn reads_at_a_follower(follows_redirects: bool) -> Cluster<Erased> {
    let mut cluster = cluster("design-majority-calm-read@1-answers");
    cluster.environment.follows_redirects = follows_redirects;
    cluster
}

#[test]
fn a_client_that_follows_redirects_is_answered_by_the_leader() {
    for follows_redirects in [false, true] {
        let states = reachable(&reads_at_a_follower(follows_redirects));
        let records = states.iter().flat_map(|it| it.history.operations());
        let refusals = records.filter(|(_, it)| it.outcome().is_some()).map(|it| it.1.is_refused());
        assert_eq!(HashSet::from_iter(refusals), HashSet::from([!follows_redirects]));
    }
}

#[test]
fn the_search_finds_the_states_of_redirected_requests_on_each_network() {
    for network in [NetworkKind::Datagram, NetworkKind::AtMostOnce, NetworkKind::Fifo] {
        let mut cluster = AnyCluster(reads_at_a_follower(true));
        cluster.0.environment.network = network;
        let options = SearchOptions::with(Reductions::None);
        let found = searched(&cluster, options);
        assert_eq!(found.states, reachable(&cluster.0).len(), "{network:?}");
    }
}

#[test]
fn a_trace_names_the_chosen_requests() {
    let name = "design-majority-failover-plain@0-plain@1";
    let explained = check(&["explain", name, "clients-meet-the-faults"]);
    assert_eq!(explained.code, 0, "{}{}", explained.out, explained.err);
    let out = explained.out.split_whitespace().collect::<Vec<_>>().join(" ");
    for said in ["to write z = 200 or delete z or read z", "1 asks replica 1 to write z = 200."] {
        assert!(out.contains(said), "{said}: {out}");
    }
}

#[test]
fn a_choice_that_cannot_be_explored_is_refused() {
    const INSISTING: Ask = Ask::Custom(Custom(&Directive::Insist(Ask::Read("z"), 2)));
    const WRONG: [(&[Client], &str); 3] = [
        (&[client(&[one_of(&[], 0)])], "needs 1 to 255 requests"),
        (&[client(&[one_of(&[INSISTING], 0)])], "cannot choose a directive"),
        (&[client(&[one_of(&[Ask::Read("z")], 3)])], "asks replica 3"),
    ];
    for (clients, said) in WRONG {
        let problem = AnyCluster(Cluster { clients, ..cluster("design-majority-read") }).problem();
        assert!(problem.as_ref().is_some_and(|it| it.contains(said)), "{said}: {problem:?}");
    }
}

#[test]
fn a_scenario_without_a_successful_request_does_not_pass() {
    assert_eq!(check(&["run", "design-majority-calm-update@0"]).code, 0);
    assert_eq!(check(&["run", "design-majority-calm-update@1"]).code, 1);
    assert!(find(&protocols(), "design-majority-calm-set@0").is_err());
}

#[test]
fn each_workload_of_each_design_has_its_answers_checked_and_is_found_by_its_name() {
    let protocols = protocols();
    let designs = protocols.iter().flat_map(|of| of.designs.iter().map(move |it| (of, it)));
    for (protocol, design) in designs {
        let variant = Variant::new(protocol, design, std::iter::empty()).expect("a design");
        let usual = variant.workloads(Depth::Usual);
        assert!(usual.iter().any(|it| it.selected("replicas-converge").is_some()), "{variant:?}");
        let [thorough, deeper] = [Depth::Thorough, Depth::Deeper].map(|it| variant.workloads(it));
        assert!(
            thorough.iter().any(|it| it.selected("replicas-converge").is_some()),
            "{variant:?}"
        );
        for entry in usual.iter().chain(&thorough).chain(deeper.first()) {
            assert!(entry.selected("answers-are-allowed").is_some(), "{}", entry.name);
            assert_eq!(find(&protocols, entry.name).expect("a scenario").put_as(), entry.put_as());
        }
    }
}
