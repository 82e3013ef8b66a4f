//! Tests of `check explain`: the shortest trace as text, as a diagram, and in files.

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;

use serde_json::Value;

use holdfast_cluster::Narrate;
use holdfast_contract::protocol::{Effects, Protocol};
use holdfast_contract::vocabulary::{ReplicaId, Timestamp};
use holdfast_models::leaderless::Leaderless;

use crate::support::binary::{assert_refused, check};

const FAILOVER: &str = "asynchronous-failover";

/// An empty folder for one test.
fn folder(name: &str) -> PathBuf {
    let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("explain").join(name);
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).expect("the build folder can be written");
    folder
}

/// The step numbers in a text.
fn numbers(text: &str) -> Vec<usize> {
    let number = |line: &str| {
        // The last step has a mark.
        let line = line.replacen('✗', " ", 1);
        let (number, rest) = line.trim_start().split_once(". ")?;
        let is_step = line.starts_with("  ") && !rest.contains('│');
        if is_step { number.parse().ok() } else { None }
    };
    text.lines().filter_map(number).collect()
}

#[test]
fn the_shortest_counterexample_has_numbered_steps_and_a_diagram() {
    let explained = check(&["explain", FAILOVER]);
    assert_eq!((explained.code, explained.err.as_str()), (0, ""));
    // Six steps lead from the lemma to the read that misses the write.
    assert_eq!(numbers(&explained.out), Vec::from_iter(1..=10), "{}", explained.out);
    for part in ["expected: violated in 4 steps; found: violated in 4 steps", "│", "✗", "Replica 1"]
    {
        assert!(explained.out.contains(part), "{part} is not in\n{}", explained.out);
    }
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_liveness_violation_is_explained_with_its_cycle_or_end() {
    let explained = check(&["explain", "deaf-leader-is-asked-again", "every-request-is-answered"]);
    assert_eq!((explained.code, explained.err.as_str()), (0, ""));
    assert_eq!(numbers(&explained.out), [1, 2, 3, 4], "{}", explained.out);
    assert!(explained.out.contains("and then nothing more happens"), "{}", explained.out);
    let explained = check(&["explain", "replaced-leader-is-believed", "converges"]);
    assert_eq!((explained.code, explained.err.as_str()), (0, ""));
    let (before, repeated) =
        explained.out.split_once("and then for ever:\n").expect("it goes round for ever");
    assert_eq!(numbers(before).last(), Some(&15), "{}", explained.out);
    assert_eq!(numbers(repeated).first(), Some(&16), "{}", explained.out);
    assert!(repeated.contains("for ever:"), "it is drawn as well: {}", explained.out);
}

#[test]
fn diagrams_keep_the_given_width() {
    let explained = check(&["explain", FAILOVER]).out;
    for line in explained.lines().filter(|line| line.contains('│')) {
        assert!(line.chars().count() <= 100, "{line}");
    }
}

#[test]
fn the_named_property_is_explained() {
    let explained = check(&["explain", FAILOVER, "an-update-is-acknowledged"]);
    explained.assert_prints(0, "expected: reached; found: reached in");
}

#[test]
fn a_property_that_holds_has_no_trace() {
    let explained = check(&["explain", FAILOVER, "obsolete-messages-are-ignored"]);
    explained.assert_prints(0, "found: holds");
    assert!(explained.out.contains("holds in all 40 states"), "{}", explained.out);
    assert!(numbers(&explained.out).is_empty(), "{}", explained.out);
}

#[test]
fn a_diagram_for_mermaid_is_printed_alone() {
    let drawn = check(&["explain", FAILOVER, "--mermaid"]);
    assert_eq!((drawn.code, drawn.err.as_str()), (0, ""));
    assert!(drawn.out.starts_with("sequenceDiagram\n"), "{}", drawn.out);
    assert!(!drawn.out.contains("expected:"), "{}", drawn.out);
    let declared = drawn.out.lines().filter(|line| line.trim_start().starts_with("participant"));
    assert!(declared.count() >= 3, "a client and two replicas: {}", drawn.out);
}

#[test]
fn a_diagram_is_written_as_svg() {
    let file = folder("written").join("failover.svg");
    let name = file.to_str().expect("the build folder has a name in UTF-8");
    let drawn = check(&["explain", FAILOVER, "--svg", name]);
    assert_eq!((drawn.code, drawn.err.as_str()), (0, ""));
    let svg = fs::read_to_string(&file).expect("it was written");
    assert!(svg.starts_with("<svg") && svg.trim_end().ends_with("</svg>"), "{svg}");
    assert!(svg.contains("Replica 1"), "{svg}");
}

#[test]
fn the_violating_step_is_marked_in_every_format() {
    let told = check(&["explain", FAILOVER]).out;
    let marked: Vec<_> = told.lines().filter(|line| line.starts_with("✗ ")).collect();
    assert!(
        marked[0].starts_with("✗ 4. ") && marked[1].contains("Lost: x = 1 was acknowledged"),
        "{told}"
    );
    assert!(marked[2].starts_with("✗ 10. ") && marked[3].contains("finds nothing"), "{told}");
    let drawn = check(&["explain", FAILOVER, "--mermaid"]).out;
    let (_, marked) = drawn.split_once("    rect ").expect("a part has a colour");
    assert!(marked.contains("finds nothing") && marked.ends_with("    end\n"), "{drawn}");
}

#[test]
fn by_default_the_property_that_answers_the_question_is_explained() {
    // The scenario's first violation belongs to another property.
    let told = check(&["explain", "majority-elects-anybody"]).out;
    assert!(told.contains("\nno-acknowledged-update-is-lost\n"), "{told}");
    // The write is bound to be lost before the lemma fails, and a read shows that afterwards.
    assert!(told.contains("finds nothing"), "{told}");
    let holds = check(&["explain", "one-follower-of-one-acknowledges"]).out;
    assert!(holds.contains("holds in all") && holds.contains("What does happen:"), "{holds}");
}

#[test]
fn a_page_needs_no_server() {
    let file = folder("page").join("failover.html");
    let name = file.to_str().expect("the build folder has a name in UTF-8");
    assert_eq!(check(&["explain", FAILOVER, "--html", name]).code, 0);
    let page = fs::read_to_string(&file).expect("it was written");
    let page = page.replace("http://www.w3.org/2000/svg", "");
    for part in ["http:", "https:", "src=", "url("] {
        assert!(!page.contains(part), "{part}");
    }
    assert!(
        page.contains("✗ Lost: x = 1 was acknowledged") && page.contains("violated in 4 steps"),
        "{page}"
    );
}

#[test]
fn the_page_of_a_scenario_answers_its_question_first() {
    let folder = folder("site");
    let name = folder.to_str().expect("the build folder has a name in UTF-8");
    assert_eq!(check(&["run", "both-on-call-go", "--html", name]).code, 0);
    let page = fs::read_to_string(folder.join("both-on-call-go.html")).expect("it was written");
    let (_, answers) = page.split_once("<noscript><pre>").expect("it can be read without scripts");
    assert!(answers.starts_with("no-write-skew: "), "{answers}");
}

#[test]
fn a_trace_in_the_format_of_apalache_has_all_variables_in_each_state() {
    let told = check(&["explain", FAILOVER, "--format", "itf"]);
    let trace: Value = serde_json::from_str(&told.out).expect("it is JSON");
    let [variables, states] = ["vars", "states"].map(|key| trace[key].as_array().expect("a list"));
    assert_eq!((told.code, states.len()), (0, 5), "the first state, and four steps");
    for name in variables.iter().map(|name| name.as_str().expect("a name")) {
        assert!(states.iter().all(|state| state.get(name).is_some()), "{name}");
    }
    assert!(!states[0].to_string().contains("x = 1") && states[4].to_string().contains("x = 1"));
}

#[test]
fn a_field_of_an_itf_trace_has_one_type() {
    fn shape(value: &Value) -> Value {
        match value {
            Value::Object(fields) => fields.iter().map(|(name, it)| (name, shape(it))).collect(),
            Value::Array(_) => "list".into(),
            other => other.is_string().into(),
        }
    }
    for scenario in ["old-entries-count", "majority-on-lazy-disks", "new-then-old-of-three"] {
        let told = check(&["explain", scenario, "--format", "itf"]).out;
        let trace: Value = serde_json::from_str(&told).expect("it is JSON");
        let states = trace["states"].as_array().into_iter().flatten();
        let replicas = states.flat_map(|it| it["replicas"]["#map"].as_array().expect("a map"));
        let shapes: BTreeSet<_> = replicas.map(|pair| shape(&pair[1]).to_string()).collect();
        assert_eq!(shapes.len(), 1, "{scenario}: {shapes:?}");
    }
}

#[test]
fn a_spent_bound_is_named_as_the_cause_and_no_fault_that_was_being_overcome() {
    let told = check(&["explain", "timeouts-interrupt-elections"]).out;
    let told = told.split_whitespace().collect::<Vec<_>>().join(" ");
    let cause = "the vote in epoch 2 is split, and the scenario allows no timeout after those of steps 7 and 8";
    assert!(told.contains(cause) && !told.contains("down from the start"), "{told}");
}

#[test]
fn the_trace_of_figure_8_tells_what_decides_the_vote() {
    let told = check(&["explain", "old-entries-count"]).out;
    for part in
        ["(my last entry: 1 · e2)", "its own last entry, 1 · e2, is later", "of epoch 1 in step 14"]
    {
        assert!(told.contains(part), "{part} is not in\n{told}");
    }
}

#[test]
fn a_diagram_that_cannot_be_written_is_reported() {
    let file = folder("unwritable").join("no-such-folder").join("failover.svg");
    let name = file.to_str().expect("the build folder has a name in UTF-8");
    assert_refused(&["explain", FAILOVER, "--svg", name], &[name]);
}

#[test]
fn a_disagreement_is_told_with_its_first_position_and_a_restart_with_the_tie_that_it_wins() {
    let told = check(&["explain", "broken-ring", "quiet-means-agreed"]).out;
    let place =
        "They first differ in item 2 of versions: replica 0 has nothing, and replica 1 has [x = 2";
    assert!(told.contains(place), "{told}");
    let policy = Leaderless::majority(3);
    let start = |durable| policy.start(ReplicaId(0), durable, Timestamp(0), &mut Effects::none());
    let first = start(None);
    let told = policy.change(None, &start(Some(&first.durable))).concat();
    assert!(told.starts_with("its versions now end in .1, and win a tie"), "{told}");
}
