//! Tests of what is proved for any number of replicas.

use std::collections::BTreeSet;
use std::io::Write;
use std::process::Command;

use holdfast_check::catalog::{entries, protocols};
use holdfast_check::statements;
use holdfast_check::statements::Fate;
use holdfast_models::cluster::Verdict;
use holdfast_models::single_leader::proof::{Entry, REPLICATED_LOG};
use holdfast_prove::prelude::*;

use crate::support::binary::{check, ran};
use crate::support::sample::{is_whole, some};

state! {
    /// One relation of the theorem about replicated logs.
    pub struct Replicas {
        /// {entry} is committed
        committed(entry: Entry),
    }
}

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
    for protocol in protocols() {
        for theorem in protocol.theorems {
            let Some(trial) = statements::tried(&protocol, theorem, 300) else { continue };
            assert!(trial.explored.len() > 1, "{}: {:?}", theorem.name, trial.explored);
            for (statement, fate) in trial.statements {
                let is_refuted = matches!(fate, Fate::Refuted { .. });
                assert!(!is_refuted, "{}: {statement}: {fate:?}", theorem.name);
                tried += usize::from(matches!(fate, Fate::True));
            }
        }
    }
    assert!(tried > 6, "only {tried} statements were tried");

    let protocols = protocols();
    let protocol = protocols.iter().find(|protocol| protocol.name == "single-leader");
    let trial = statements::tried(protocol.expect("it is listed"), &NOTHING_IS_COMMITTED, 3_000);
    let [(_, Fate::Refuted { trace, broken_for, .. })] =
        &trial.expect("states show it").statements[..]
    else {
        panic!("it is wrong")
    };
    assert_eq!(broken_for, &["entry 1 of epoch 1"]);
    assert!(trace.steps() > 3, "{trace:?}");
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn every_theorem_is_proved_and_needs_each_of_its_safeguards() {
    let protocols = protocols();
    let theorems: Vec<_> = protocols.iter().flat_map(|protocol| protocol.theorems).collect();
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

#[test]
fn a_contradictory_axiom_or_an_impossible_step_proves_nothing() {
    fn system(axiom: Formula, is_possible: bool) -> System {
        let start = action("start", |()| Step { when: TRUE, then: Replicas::empty() });
        let when = move || if is_possible { TRUE } else { exists(|it: Entry| !it.is(it)) };
        let again = action("again", move |()| Step { when: when(), then: Replicas::empty() });
        let statements = |_: &Replicas| vec![("it is so", TRUE)];
        Protocol { axioms: vec![axiom], actions: vec![start, again], statements }.into()
    }
    let open = |system| {
        let proof = Theorem { system, ..NOTHING_IS_COMMITTED }.prove(None, 1);
        proof.open().map(|it| it.action).collect::<Vec<_>>()
    };
    assert_eq!(open(|_| system(TRUE, true)), [""; 0]);
    assert_eq!(open(|_| system(TRUE, false)), ["again"]);
    assert_eq!(open(|_| system(forall(|entry: Entry| !entry.is(entry)), true)), ["start"]);
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn z3_confirms_the_obligations_and_refutes_a_wrong_one() {
    if Command::new("z3").arg("--version").output().is_err() {
        let _ = writeln!(std::io::stderr(), "no z3 on PATH: the proofs are NOT confirmed");
        return;
    }
    let folder = tempfile::tempdir().expect("a temporary folder");
    assert_eq!(check(&["prove", "--smtlib", &folder.path().display().to_string()]).code, 0);
    let answers = |name: &str| {
        ran(Command::new("z3").arg("-T:600").arg(folder.path().join(format!("{name}.smt2")))).out
    };
    let protocols = protocols();
    let slowest = ["in-sync-set", "joint-consensus", "raft", "raft-recovery"];
    let theorems = protocols.iter().flat_map(|protocol| protocol.theorems);
    for theorem in theorems.filter(|it| is_whole() || !slowest.contains(&it.name)) {
        assert_eq!(
            answers(theorem.name),
            "unsat\n".repeat(theorem.prove(None, 1).obligations.len()),
            "{}",
            theorem.name
        );
    }
    let system = |_: &_| {
        let actions = vec![action("start", |()| Step { when: TRUE, then: Replicas::empty() })];
        let statements =
            |s: &Replicas| vec![("something is committed", exists(|it| s.committed(it)))];
        Protocol { axioms: vec![], actions, statements }.into()
    };
    std::fs::write(
        folder.path().join("wrong.smt2"),
        Theorem { system, ..NOTHING_IS_COMMITTED }.smtlib(),
    )
    .expect("a new file");
    assert_eq!(answers("wrong"), "sat\n");
}

/// A scenario that violates a guarantee has a configuration or faults that no theorem covers.
#[test]
fn no_scenario_contradicts_a_theorem() {
    let protocols = protocols();
    let mut covered = BTreeSet::new();
    for entry in entries(&protocols) {
        for (property, theorem) in &entry.proved() {
            let claim = entry.claims.iter().find(|(statement, _)| statement.name == *property);
            let (_, verdict) = claim.expect("only claimed properties are listed");
            assert_eq!(*verdict, Verdict::Holds, "{}: {property}, by {}", entry.name, theorem.name);
            covered.insert((theorem.name, *property));
        }
        let is_unsafe = !entry.without().is_empty();
        assert!(entry.proved().is_empty() || !is_unsafe, "{} lacks a safeguard", entry.name);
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

#[test]
fn a_theorem_defines_its_terms_and_then_lists_its_statements_under_headings() {
    let told = check(&["prove", "raft"]);
    assert_eq!(told.code, 0, "{}", told.err);
    let mut rest = told.out.as_str();
    for part in [
        "\n  winner: ",
        "\n  root: ",
        "\n  path: ",
        "\n  dead: ",
        "\nGuarantees to clients:\n  an acknowledged write is in the log of the latest leader\n",
        "\nElections:\n  a replica votes once",
        // The solver gets this statement after those about reads.
        "\n  a majority of its members voted for the winner\n",
        "\nLogs:\n  every disk has the root\n",
        "\nCommits:\n  a committed entry was appended",
        "\nReads:\n  a read that waits",
        "\nChanges of members:\n  every change follows a commit\n",
    ] {
        let at = rest.find(part);
        rest =
            &rest[at.unwrap_or_else(|| panic!("{part:?} is missing or early in\n{}", told.out))..];
    }
    assert!(!told.out.contains("doomed"), "only raft-recovery uses that term: {}", told.out);
}

#[test]
fn every_statement_is_under_exactly_one_heading() {
    for protocol in protocols() {
        for theorem in protocol.theorems {
            let mut listed: Vec<_> =
                theorem.sections().into_iter().flat_map(|(_, statements)| statements).collect();
            let mut all = theorem.statements();
            listed.sort_unstable();
            all.sort_unstable();
            assert_eq!(listed, all, "{}", theorem.name);
        }
    }
    let without_headings = NOTHING_IS_COMMITTED.sections();
    assert_eq!(without_headings, vec![("Statements", vec!["only the root is committed"])]);
}

mod refinement {
    use holdfast_prove::induction::Answer;
    use holdfast_prove::prelude::*;
    use holdfast_prove::progress::{Run, Stage, stage};
    use holdfast_prove::refinement::{Refinement, Side};

    sorts!(Replica, Entry);
    state! {
        /// Replicas that store entries, and tell clients.
        pub struct Stores {
            /// {replica} has {entry}
            has(replica: Replica, entry: Entry),
            /// a client was told of {entry}
            told(entry: Entry),
        }
    }

    type Tell = fn(&Stores, Replica, Entry) -> Step<Stores>;

    fn system(tell: Tell) -> System {
        let s = &Stores::before();
        let actions = vec![
            action("start", |()| Step { when: TRUE, then: Stores::empty() }),
            action("store: {0} stores {1}", |(n, e)| Step {
                when: TRUE,
                then: Stores { has: s.has.with((n, e)), ..s.clone() },
            }),
            action("tell: {0} tells of {1}", |(n, e)| tell(s, n, e)).obliged(),
        ];
        Protocol { axioms: vec![], actions, statements: |_: &Stores| vec![] }.into()
    }

    fn of(system: fn(&Safeguards) -> System) -> Result<Refinement, String> {
        Refinement::of(&Theorem { name: "stores", sentence: "", system }, &["has"])
    }

    fn telling(s: &Stores, when: Formula, e: Entry) -> Step<Stores> {
        Step { when, then: Stores { told: s.told.with(e), ..s.clone() } }
    }

    /// The first line of an objection, without the advice that follows it.
    fn clause(judged: Result<(), String>) -> String {
        judged.err().and_then(|it| it.lines().next().map(str::to_owned)).unwrap_or_default()
    }

    #[test]
    fn a_step_fails_by_its_guard_its_state_or_its_claim() {
        let refinement = of(|_| system(|s, n, e| telling(s, s.has(n, e), e))).expect("it is local");
        let judged = |actions: &[&str], has: bool, tells: bool| {
            let mut step = refinement.account(true);
            let (me, entry) = (step.thing::<Replica>("A"), step.thing::<Entry>("x"));
            actions.iter().for_each(|action| step.take(action, &[me, entry]));
            if has {
                step.show(Side::After, "has", &[me, entry]);
            }
            if tells {
                step.show(Side::After, "told", &[entry]);
            }
            clause(step.judge(me))
        };
        assert_eq!(judged(&["store", "tell"], true, true), "");
        assert_eq!(
            judged(&["tell", "store"], true, true),
            "A tells of x, but the guard of \"tell\" needs that A has x"
        );
        assert_eq!(
            judged(&["store"], false, false),
            "it takes \"store\", and then does not show that A has x"
        );
        assert_eq!(
            judged(&[], false, true),
            "it takes no action, and then says that a client was told of x, which does not follow"
        );
    }

    #[test]
    fn an_obliged_action_may_be_omitted_only_while_its_guard_is_false() {
        let refinement = of(|_| system(|s, n, e| telling(s, s.has(n, e), e))).expect("it is local");
        let judged = |stores: bool| {
            let mut step = refinement.account(true);
            let (me, entry) = (step.thing::<Replica>("A"), step.thing::<Entry>("x"));
            if stores {
                step.take("store", &[me, entry]);
                step.show(Side::After, "has", &[me, entry]);
            }
            step.omit("tell", &[me, entry]);
            clause(step.judge(me))
        };
        assert_eq!(judged(false), "");
        assert_eq!(
            judged(true),
            "it omits the required action \"tell\", whose guard holds: A tells of x"
        );
    }

    /// A run in which a replica tells of an entry.
    fn run(from: fn(&Stores) -> Formula, stages: fn(&Stores) -> Vec<Stage<Stores>>) -> System {
        Run { axioms: vec![], from, stages, goal: |s| s.told(it().1), statements: |_| vec![] }
            .into()
    }

    fn it() -> (Replica, Entry) {
        (Replica::constant("A"), Entry::constant("x"))
    }

    fn tells(s: &Stores, ready: Formula, done: Formula) -> Vec<Stage<Stores>> {
        let tell = action("tell: {0} tells of {1}", |(n, e)| telling(s, s.has(n, e), e)).obliged();
        vec![stage(&[tell], "tell", |()| (it(), ready.clone(), done.clone()))]
    }

    #[test]
    fn a_run_is_proved_only_if_it_goes_on_is_possible_and_ends() {
        fn has(s: &Stores) -> Formula {
            s.has(it().0, it().1)
        }
        let broken = |system| {
            let proof = Theorem { name: "run", sentence: "", system }.prove(None, 1);
            let broken =
                proof.obligations.into_iter().filter(|it| !matches!(it.answer, Answer::Proved));
            broken.map(|it| it.statement).next()
        };
        assert_eq!(broken(|_| run(has, |s| tells(s, TRUE, s.told(it().1)))), None);
        let stops = broken(|_| run(|_| TRUE, |s| tells(s, has(s), s.told(it().1))));
        assert_eq!(stops, Some("an action is due until the goal is reached"));
        let is_impossible = broken(|_| run(|_| TRUE, |s| tells(s, TRUE, s.told(it().1))));
        assert_eq!(is_impossible, Some("the guard of a due action holds"));
        assert_eq!(
            broken(|_| run(has, |s| tells(s, TRUE, FALSE))),
            Some("an action that was taken stays done")
        );
    }

    #[test]
    fn actions_that_one_replica_cannot_judge_are_refused() {
        let refused = |system| of(system).err().unwrap_or_default();
        let reads_others = refused(|_| system(|s, _, e| telling(s, forall(|m| s.has(m, e)), e)));
        assert!(reads_others.contains("depends on `has`"), "{reads_others}");
        let denies = refused(|_| system(|s, _, e| telling(s, !s.told(e), e)));
        assert!(denies.contains("depends on `told`"), "{denies}");
        let forgets =
            refused(|_| system(|s, _, e| Step { when: s.told(e), then: Stores::empty() }));
        assert!(forgets.contains("changes `has` of another replica"), "{forgets}");
        let withdraws = refused(|_| {
            system(|s, _, e| Step {
                when: s.told(e),
                then: Stores { told: Stores::empty().told, ..s.clone() },
            })
        });
        assert!(withdraws.contains("changes `told` from true to false"), "{withdraws}");
    }
}

/// A whole run also maps the steps of its random runs. It agrees with `check prove` only if a
/// scenario ties each theorem that has a mapping.
#[test]
fn a_scenario_ties_each_theorem_that_has_a_refinement_mapping() {
    let told = check(&["prove"]);
    let untied = "Not tied to the code by a refinement mapping: raft-progress, merging-recovery, \
                  locking-recovery, quorum-recovery, quorum-progress.";
    let words = Vec::from_iter(told.out.split_whitespace()).join(" ");
    assert!(words.contains(untied), "{}", told.out);
}
