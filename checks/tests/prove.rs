//! Tests of what is proved for any number of replicas.

use std::collections::BTreeSet;

use holdfast_check::catalog::{entries, families};
use holdfast_family::trial::Fate;
use holdfast_models::cluster::Verdict;
use holdfast_models::single_leader::proof::{Entry, REPLICATED_LOG, Replicas};
use holdfast_prove::prelude::*;

use crate::support::binary::check;
use crate::support::sample::some;

/// A statement that is false once a write is committed.
const NOTHING_IS_COMMITTED: Theorem = Theorem {
    name: REPLICATED_LOG.name,
    sentence: "Only the root is committed.",
    system: |_| {
        let actions = vec![action("start", |()| Step { when: TRUE, then: Replicas::empty() })];
        let statements = |s: &Replicas| {
            let is_root = |entry: Entry| entry.is(Entry::constant("root"));
            vec![("only the root is committed", forall(|e| implies(s.committed(e), is_root(e))))]
        };
        Protocol { axioms: vec![], actions, statements }.into()
    },
};

#[test]
fn states_refute_a_wrong_statement_and_no_proved_one() {
    let mut tried = 0;
    for family in families() {
        for theorem in family.theorems {
            let Some(trial) = (family.tried)(theorem, 300) else { continue };
            assert!(trial.explored.len() > 1, "{}: {:?}", theorem.name, trial.explored);
            for (statement, fate) in trial.statements {
                let is_refuted = matches!(fate, Fate::Refuted { .. });
                assert!(!is_refuted, "{}: {statement}: {fate:?}", theorem.name);
                tried += usize::from(matches!(fate, Fate::True));
            }
        }
    }
    assert!(tried > 6, "only {tried} statements were tried");

    let families = families();
    let family = families.iter().find(|family| family.name == "single-leader");
    let trial = (family.expect("it is listed").tried)(&NOTHING_IS_COMMITTED, 3_000);
    let [(_, Fate::Refuted { trace, broken_for, .. })] =
        &trial.expect("states show it").statements[..]
    else {
        panic!("it is wrong")
    };
    assert_eq!(broken_for, &["entry 1 of epoch 1"]);
    assert!(trace.steps() > 3, "{trace:?}");
}

#[test]
fn every_theorem_is_proved_and_needs_each_of_its_safeguards() {
    let families = families();
    let theorems: Vec<_> = families.iter().flat_map(|family| family.theorems).collect();
    assert!(theorems.len() > 2, "only {} theorems", theorems.len());
    for theorem in theorems {
        let proof = theorem.prove(None, 2);
        let open: Vec<_> = proof.open().map(|of| (of.action, of.statement)).collect();
        assert!(open.is_empty(), "{}: {open:?}", theorem.name);
        for safeguard in some(theorem.safeguards(), 1) {
            assert!(theorem.needs(safeguard), "{} does not need {safeguard}", theorem.name);
        }
    }
}

/// A scenario that violates a promise has a configuration or faults that no theorem covers.
#[test]
fn no_scenario_contradicts_a_theorem() {
    let families = families();
    let mut covered = BTreeSet::new();
    for entry in entries(&families) {
        for (property, theorem) in &entry.proved {
            let claim = entry.claims.iter().find(|(statement, _)| statement.name == *property);
            let (_, verdict) = claim.expect("only claimed properties are listed");
            assert_eq!(*verdict, Verdict::Holds, "{}: {property}, by {}", entry.name, theorem.name);
            covered.insert((theorem.name, *property));
        }
        let is_unsafe = !entry.without.is_empty();
        assert!(entry.proved.is_empty() || !is_unsafe, "{} lacks a safeguard", entry.name);
    }
    assert!(covered.len() > 8, "theorems cover only {covered:?}");
}

#[test]
fn a_theorem_without_a_safeguard_has_a_counterexample_and_a_trace() {
    let told = check(&["prove", "replicated-log", "--without", "one-vote-an-epoch"]);
    assert_eq!(told.code, 0, "{}", told.err);
    for words in ["Before:", "Step: replica 1 votes for replica 2", "explain two-votes-in-an-epoch"]
    {
        assert!(told.out.contains(words), "no {words:?} in\n{}", told.out);
    }
    let unknown = check(&["prove", "replicated-log", "--without", "one-vote"]);
    assert_eq!(unknown.code, 2);
    assert!(unknown.err.contains("one-vote-an-epoch"), "{}", unknown.err);
}
