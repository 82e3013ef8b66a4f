//! The output of `check ask` as text, JSON and diagram, and its answers for a node's cluster file.

use crate::support::binary::check;
use serde_json::Value;

/// A configuration whose failover loses acknowledged writes.
const LOSES: [&str; 8] = [
    "ask",
    "single-leader",
    "--ack",
    "k=1",
    "--election",
    "best-reachable",
    "--only-small",
    "--all",
];

#[test]
fn an_unchecked_combination_is_searched_and_the_answer_names_the_nearest_design() {
    let asked = |more: &[&str]| {
        let question = "ask single-leader --replicas 2 --ack async --only-small --no-advice \
                        --property no-acknowledged-update-is-lost";
        check(&[&Vec::from_iter(question.split(' ')), more].concat())
    };
    let text = asked(&["--election", "fenced"]);
    assert_eq!(text.code, 1, "{}", text.out);
    assert!(text.out.replace('\n', " ").contains("nearest checked design, asynchronous, set"));
    let note = |election| {
        let out = asked(&["--election", election, "--format", "json"]).out;
        serde_json::from_str::<Value>(&out).expect("it is JSON")["not_a_checked_design"].take()
    };
    assert_eq!(note("fenced")["changes"]["election"], "majority");
    assert_eq!(note("anyone"), Value::Null);
}

#[test]
fn without_advice_the_answer_is_the_same() {
    let question = ["ask", "postgresql", "--property", "no-acknowledged-update-is-lost"];
    let [usual, short] = [&[][..], &["--no-advice"]].map(|more| check(&[&question, more].concat()));
    assert_eq!((short.code, short.out.lines().next()), (1, usual.out.lines().next()));
    assert!(usual.out.contains("To prevent it"), "{}", usual.out);
    assert!(!short.out.contains("To prevent it") && short.out.contains("Lost: "), "{}", short.out);
}

#[test]
fn the_answer_comes_first_then_what_to_change_and_then_the_story() {
    let asked = check(&["ask", "postgresql"]);
    assert_eq!((asked.code, asked.err.as_str()), (1, ""), "{}", asked.out);
    let text = asked.out.replace('\n', " ");
    assert!(text.starts_with("PostgreSQL can lose acknowledged writes: a standby "), "{text}");
    let locations: Vec<_> = [
        "To prevent it: synchronous_standby_names = 'FIRST 1 (a)'. Cost: ",
        "1. A client asks the primary to write x = 1.",
        "Lost: x = 1 was acknowledged, and the new primary does not have it.",
    ]
    .into_iter()
    .map(|part| text.find(part).unwrap_or_else(|| panic!("{part}: {}", asked.out)))
    .collect();
    assert!(locations.is_sorted(), "{locations:?}: {}", asked.out);
    let told = asked.out.lines().filter(|line| !line.contains(" reenact "));
    let widest = told.map(|line| line.chars().count()).max();
    assert!(widest <= Some(80) && asked.out.lines().count() <= 40, "{}", asked.out);
    assert!(!asked.out.contains("violated"), "{}", asked.out);
}

/// There is no other replica that could take over.
#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn a_single_replica_loses_writes_by_restarting() {
    let asked = check(&["ask", "kafka", "--replication-factor", "1"]);
    let text = asked.out.replace('\n', " ");
    let cause = "can lose acknowledged messages: every replica loses its copy of them.";
    assert!(text.contains(cause), "{text}");
}

#[test]
fn protocols_are_told_which_setting_to_change() {
    let asked = check(&LOSES[..6]);
    assert_eq!((asked.code, asked.err.as_str()), (1, ""), "{}", asked.out);
    let text = asked.out.replace('\n', " ");
    assert!(text.starts_with("This configuration can lose acknowledged writes: "), "{text}");
    assert!(text.contains("To prevent it: --"), "{text}");
    // Rules of replicas matter only to developers of the protocol.
    let rule = "\none-leader-per-epoch ";
    assert!(!asked.out.contains(rule), "{}", asked.out);
    assert!(check(&LOSES).out.contains(rule), "--all tells it");
}

#[test]
fn programs_are_told_the_same() {
    let asked = check(&[&LOSES[..7], &["--format", "json"]].concat());
    let answer: Value = serde_json::from_str(&asked.out).expect("it is JSON");
    assert_eq!((asked.code, &answer["status"]), (1, &Value::from("not-as-expected")));
    let properties = answer["properties"].as_array().expect("properties");
    let lost = properties.iter().find(|one| one["property"] == "no-acknowledged-update-is-lost");
    let lost = lost.expect("it is judged");
    assert_eq!(lost["about"], "updates");
    assert_eq!(lost["found"]["verdict"], "violated");
    let steps = lost["trace"].as_array().map(Vec::len);
    assert_eq!(steps.map(Value::from).as_ref(), Some(&lost["found"]["steps"]));
    let untested = properties.iter().find(|one| one["property"] == "monotonic-writes");
    assert_eq!(untested.expect("it is judged")["found"]["verdict"], "not-tested");
}

#[test]
fn the_nearest_counterexample_is_drawn() {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("lost.svg");
    let path = file.to_str().expect("its name is text");
    let asked = check(&[&LOSES[..7], &["--mermaid", "--svg", path]].concat());
    assert!(asked.out.starts_with("sequenceDiagram"), "{}", asked.out);
    assert!(std::fs::read_to_string(&file).expect("it is written").starts_with("<svg"));
}

const SHOP: &str = "\
name = 'shop'\nprotocol = 'single-leader'\nkey = 'shop.key'\n\
[policies]\nack = 'k=1'\nelection = 'best-reachable'\ncompact-after = 16384\n\
[[replicas]]\nid = 0\npeers = 'a:1'\n[[replicas]]\nid = 1\npeers = 'b:1'\n\
[[replicas]]\nid = 2\npeers = 'c:1'\n";

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn the_file_of_a_node_is_a_question() {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("shop.toml");
    let path = file.to_str().expect("its name is text");
    let ask = |text: &str| {
        std::fs::write(&file, text).expect("it is written");
        check(&["ask", "--cluster", path, "--only-small"])
    };
    assert_eq!(ask(SHOP).out.lines().next(), check(&LOSES[..7]).out.lines().next());
    for (wrong, said) in [
        (SHOP.replace("ack =", "akc ="), "shop.toml, line 5: unknown field `akc`"),
        (SHOP.replace("[policies]", "[polices]"), "line 4: unknown field `polices`"),
        (SHOP.replace("single-leader", "single-leaders"), "did you mean single-leader"),
        (SHOP.replace("k=1", "k=9"), "9"),
        (SHOP.replace("[[replicas]]", "[[replicas"), "line 8"),
        (SHOP.replace("protocol", "protocoll"), "missing field `protocol`"),
    ] {
        let refused = ask(&wrong);
        assert_eq!((refused.code, refused.out.as_str()), (2, ""), "{wrong}");
        assert!(refused.err.contains(said), "{said}: {}", refused.err);
    }
    std::fs::remove_file(&file).expect("it was there");
    let refused = check(&["ask", "--cluster", path]);
    assert!(refused.code == 2 && refused.err.contains("shop.toml"), "{}", refused.err);
}
