//! Tests of the solver, against structures that are tried one by one, and against z3 where it is
//! installed.

#![allow(unreachable_pub)] // What macros declare for other packages.

mod facts;
mod naive;
mod random;
mod smtlib;

use crate::induction::Answer;
use crate::prelude::*;
use crate::solver::Solver;
use naive::Model;

/// Whether the formulas can hold together, with a structure in which they do; `None` if that takes
/// too long.
fn solve(formulas: &[Formula]) -> Option<Option<Model>> {
    let mut solver = Solver::default();
    formulas.iter().for_each(|formula| solver.assert(formula));
    solver.give_up_after(2_000_000);
    let found = solver.solve(&[]).ok()?;
    Some(found.map(|found| Model::of(&solver, &found)))
}

#[test]
fn random_formulas_are_decided_as_small_structures_decide_them() {
    let (mut possible, mut impossible, mut undecided) = (0, 0, 0);
    for seed in 0..200 {
        let formulas = random::formulas(seed);
        match solve(&formulas) {
            Some(Some(model)) => {
                let broken = formulas.iter().find(|formula| !model.satisfies(formula));
                assert!(broken.is_none(), "seed {seed}: {broken:?} is false in {model:?}");
                possible += 1;
            }
            Some(None) => {
                let found = naive::small_models()
                    .find(|model| formulas.iter().all(|formula| model.satisfies(formula)));
                assert!(found.is_none(), "seed {seed}: all are true in {found:?}");
                impossible += 1;
            }
            None => undecided += 1,
        }
    }
    assert!(possible > 40 && impossible > 40, "{possible} possible, {impossible} not");
    assert_eq!(undecided, 0, "these formulas are all decidable");
}

#[test]
fn z3_decides_random_formulas_alike() {
    let Some(version) = smtlib::version() else {
        println!("z3 is not installed: nothing was compared with it");
        return;
    };
    let sets: Vec<_> = (10_000..10_300).map(random::formulas).collect();
    let expected: Vec<_> = sets.iter().map(|set| solve(set).map(|found| found.is_some())).collect();
    let answers = smtlib::answers(&sets);
    for (seed, (ours, theirs)) in expected.into_iter().zip(answers).enumerate() {
        assert_eq!(ours, theirs, "{version}, seed {}", 10_000 + seed);
    }
}

sorts!(Epoch);
fixed!(before(one: Epoch, other: Epoch));

state! {
    /// Epochs that someone has seen.
    pub struct Seen {
        /// {epoch} was seen
        seen(epoch: Epoch),
    }
}

/// Epochs are seen in any order. `statement` is about them.
fn epochs(axiom: Formula, statements: fn(&Seen) -> Statements) -> System {
    let s = &Seen::before();
    let actions = vec![
        action("start: nothing was seen", |()| Step { when: TRUE, then: Seen::empty() }),
        action("see: someone sees {0}", |epoch| Step {
            when: TRUE,
            then: Seen { seen: s.seen.with(epoch) },
        }),
    ];
    Protocol { axioms: vec![axiom], actions, statements }.into()
}

fn prove(system: fn(&Safeguards) -> System) -> Vec<Answer> {
    let theorem = Theorem { name: "test", sentence: "It holds.", system };
    theorem.prove(None, 1).obligations.into_iter().map(|of| of.answer).collect()
}

#[test]
fn a_counterexample_has_as_few_things_as_possible() {
    let answers = prove(|_| {
        epochs(TRUE, |s| {
            vec![("one epoch is seen", {
                forall(|(t, u)| implies(s.seen(t) & s.seen(u), t.is(u)))
            })]
        })
    });
    let [Answer::Proved, Answer::Broken(found)] = &answers[..] else { panic!("{answers:?}") };
    assert_eq!(found.step, "someone sees epoch 1");
    let facts: Vec<_> = found.facts.iter().map(|fact| (&*fact.words, fact.before)).collect();
    assert_eq!(facts, [("epoch 1 was seen", false), ("epoch 2 was seen", true)]);
}

#[test]
fn what_may_never_end_is_given_up_with_the_reason() {
    // Each epoch has a later one, so there are infinitely many.
    let answers = prove(|_| {
        let order = forall(|(t, u, v)| implies(before(t, u) & before(u, v), before(t, v)));
        let endless = order & forall(|t| !before(t, t)) & forall(|t| exists(|u| before(t, u)));
        epochs(endless, |s| vec![("nothing is seen", forall(|t| !s.seen(t)))])
    });
    let [.., Answer::Undecided(why), Answer::Undecided(start)] = &answers[..] else {
        panic!("{answers:?}")
    };
    assert!(
        why.starts_with(
            "there can always be one more: Epoch → Epoch. Epoch → Epoch comes from axiom 1."
        ),
        "{why}"
    );
    assert_eq!(start, "no small state allows it");
}

#[test]
fn threads_change_nothing() {
    let theorem = Theorem {
        name: "test",
        sentence: "It holds.",
        system: |_| epochs(TRUE, |s| vec![("nothing", forall(|t| !s.seen(t))), ("no", FALSE)]),
    };
    let [one, three] = [1, 3].map(|threads| format!("{:?}", theorem.prove(None, threads)));
    assert_eq!(one, three);
}
