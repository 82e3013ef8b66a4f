//! Tests of small histories of transactions, logs and texts with one anomaly each.

use super::{judged, reported};
use crate::verdicts::{entries, expect, expect_of};
use holdfast_judge::guarantee::Guarantee as G;
use holdfast_judge::judgement::{Question, Verdict};
use holdfast_judge::report;
use holdfast_judge::value::Value;

#[test]
fn anomalies_of_transactions_have_their_usual_names() {
    let txn = |steps: &str| format!("{{:process 0, :type :ok, :f :txn, :value [{steps}]}}\n");
    let aborted = "{:process 1, :type :fail, :f :txn, :value [[:append :x 1]]}\n".to_owned();
    let cases = [
        (aborted + &txn("[:r :x [1]]"), G::ReadCommitted, "G1a, aborted read"),
        (
            txn("[:append :x 1] [:append :x 2]") + &txn("[:r :x [1]]"),
            G::ReadCommitted,
            "G1b, intermediate read",
        ),
        (txn("[:r :x [9]]"), G::NoUnwrittenReads, "unwritten read"),
        (
            txn("[:append :x 1] [:append :y 1]")
                + &txn("[:append :x 2] [:append :y 2]")
                + &txn("[:r :x [1 2]] [:r :y [2 1]]"),
            G::ReadUncommitted,
            "G0, write cycle",
        ),
        (
            txn("[:append :x 1] [:r :y [1]]") + &txn("[:append :y 1] [:r :x [1]]"),
            G::ReadCommitted,
            "G1c, circular information flow",
        ),
        (txn("[:append :x 1] [:r :x [2]]") + &txn("[:append :x 2]"), G::ReadAtomic, "internal"),
        (
            txn("[:append :x 1] [:append :y 1]") + &txn("[:r :x [1]] [:r :y []]"),
            G::ReadAtomic,
            "fractured read",
        ),
        (
            txn("[:r :x []] [:append :y 1]") + &txn("[:r :y []] [:append :x 1]"),
            G::RepeatableRead,
            "G2-item, write skew",
        ),
        (
            txn("[:r :x []] [:append :x 1]")
                + &txn("[:r :x []] [:append :x 2]")
                + &txn("[:r :x [1 2]]"),
            G::ParallelSnapshotIsolation,
            "lost update",
        ),
    ];
    for (text, weakest, name) in cases {
        let question = Question { guarantee: Some(weakest), ..Question::default() };
        let judgement = judged(&text, &question);
        let Verdict::Broken(evidence) = judgement.overall() else { panic!("{weakest} of\n{text}") };
        assert_eq!(evidence.anomaly, name, "{text}");
        // Weaker levels are kept.
        let all = judged(&text, &Question::default());
        assert!(all.weakest_broken().contains(&weakest), "{:?} of\n{text}", all.weakest_broken());
    }
}

#[test]
fn a_retry_may_write_the_value_of_a_failed_attempt() {
    for (write, shown) in [("w", "1"), ("append", "[1]")] {
        let attempts = ["fail", "ok", "fail"]
            .map(|end| format!("0 invoke txn [[:{write} :x 1]]\n0 {end} txn [[:{write} :x 1]]\n"));
        let read = format!("1 invoke txn [[:r :x nil]]\n1 ok txn [[:r :x {shown}]]");
        expect(&(attempts.concat() + &read), &[(G::StrictSerializable, "kept")]);
    }
}

#[test]
fn a_transaction_of_unknown_outcome_took_effect_if_one_write_is_read() {
    for (write, empty, shown) in [("w", "nil", "1"), ("append", "[]", "[1]")] {
        let fractured = format!(
            "0 invoke txn [[:{write} :x 1] [:{write} :y 1]]\n 0 info txn [[:{write} :x 1] [:{write} :y 1]]\n \
             1 invoke txn [[:r :x nil] [:r :y nil]]\n 1 ok txn [[:r :x {shown}] [:r :y {empty}]]"
        );
        expect(&fractured, &[(G::ReadAtomic, "broken"), (G::ReadCommitted, "kept")]);
    }
}

#[test]
fn read_atomic_with_sessions_needs_own_writes_and_not_their_causes() {
    let own_write_missed = "[x:=1] [y:=1] [x==?]\n";
    let verdicts = [(G::StrongSessionReadAtomic, "broken"), (G::ReadAtomic, "kept")];
    expect_of(own_write_missed, &Question::default(), &verdicts);
    let cause_missed = "[x:=1]\n---\n[x==1 y:=1]\n---\n[y==1 x==?]\n";
    let verdicts = [(G::CausalTransactions, "broken"), (G::StrongSessionReadAtomic, "kept")];
    expect_of(cause_missed, &Question::default(), &verdicts);
}

#[test]
fn transactions_without_times_are_judged_by_their_dependencies() {
    let skew = "w(1,1,0,0)\nr(1,1,1,1)\nr(2,0,1,1)\nw(2,2,2,1)\nr(2,2,3,1)\nr(1,0,3,1)\n";
    expect_of(
        skew,
        &Question::default(),
        &[
            (G::SnapshotIsolation, "broken"),
            (G::ParallelSnapshotIsolation, "kept"),
            (G::StrictSerializable, "not judged"),
        ],
    );
    let script = "[x:=1 y:=1] [x==1]\n---\n[y==? x:=2]\n";
    expect_of(script, &Question::default(), &[(G::Serializable, "kept")]);
    let sessions = r#"{"params": {}, "data": [[{"events": [["r", 1, null], ["w", 0, 1]], "committed": true}],
        [{"events": [["r", 0, null], ["w", 1, 1]], "committed": true}]]}"#;
    expect_of(
        sessions,
        &Question::default(),
        &[(G::SnapshotIsolation, "kept"), (G::Serializable, "broken")],
    );
}

#[test]
fn logs_deliver_what_was_sent() {
    let skipped = "0 invoke send [[:send :x :a]]\n 0 ok send [[:send :x [0 :a]]]\n \
                   1 invoke send [[:send :x :b]]\n 1 ok send [[:send :x [1 :b]]]\n \
                   2 invoke poll [[:poll]]\n 2 ok poll [[:poll {:x [[1 :b]]}]]";
    expect(skipped, &[(G::NoLostWrites, "broken"), (G::ReadCommitted, "kept")]);
}

#[test]
fn operations_with_intervals_are_closed() {
    let line = |client: u8, op: &str, call: u8, output: &str, end: u8| {
        format!(
            "{{\"ClientId\":{client},\"Input\":{{\"Op\":{op}}},\"Call\":{call},\"Output\":{output},\"Return\":{end}}}\n"
        )
    };
    let put = line(0, r#""put","Key":"a","Value":"1""#, 10, "null", 20);
    let get = |call| line(1, r#""get","Key":"a""#, call, r#""""#, 30);
    let question = Question { initial: Some(Value::text("")), ..Question::default() };
    expect_of(&(put.clone() + &get(20)), &question, &[(G::Linearizable, "kept")]);
    expect_of(&(put.clone() + &get(21)), &question, &[(G::Linearizable, "broken")]);
    // Two writes that touch are concurrent.
    let second = line(2, r#""put","Key":"a","Value":"2""#, 20, "null", 25);
    let read = line(1, r#""get","Key":"a""#, 30, r#""1""#, 31);
    let regular = Question { guarantee: Some(G::Regular), ..question };
    expect_of(&(put + &second + &read), &regular, &[(G::Regular, "kept")]);
}

#[test]
fn requests_and_responses_of_chaos_are_read() {
    let text = r#"{"action":"call","proc":1,"data":{"op":1,"value":5}}
{"action":"return","proc":1,"data":{"ok":true}}
{"action":"inject","proc":0,"data":{"kill":"n1"}}
{"action":"call","proc":2,"data":{"op":0}}
{"action":"return","proc":2,"data":{"ok":true,"value":4}}
"#;
    expect_of(text, &Question::default(), &[(G::NoUnwrittenReads, "broken")]);
}

#[test]
fn text_is_appended_in_one_order() {
    let history = |read: &str| {
        format!(
            "{{:process 0, :type :invoke, :f :append, :key \"k\", :value \"a\"}}\n\
             {{:process 1, :type :invoke, :f :append, :key \"k\", :value \"b\"}}\n\
             {{:process 0, :type :ok, :f :append, :key \"k\", :value \"a\"}}\n\
             {{:process 1, :type :ok, :f :append, :key \"k\", :value \"b\"}}\n\
             {{:process 0, :type :invoke, :f :get, :key \"k\", :value nil}}\n\
             {{:process 0, :type :ok, :f :get, :key \"k\", :value \"{read}\"}}\n"
        )
    };
    for (read, word) in [("ab", "kept"), ("ba", "kept"), ("a", "broken"), ("aab", "broken")] {
        expect_of(&history(read), &Question::default(), &[(G::Linearizable, word)]);
    }
}

#[test]
fn a_list_begins_with_its_initial_element() {
    for (initial, read, word) in [
        (Value::Int(5), "5 1", "kept"),
        (Value::Int(5), "1 1", "broken"),
        (Value::Int(5), "1", "broken"),
        (Value::text("a"), "\"a\" 1", "kept"),
        (Value::Nil, "1", "kept"),
    ] {
        let log = format!("0 invoke append 1\n 0 ok append 1\n 1 invoke read\n 1 ok read [{read}]");
        let question = Question { initial: Some(initial), ..Question::default() };
        expect_of(&entries(&log), &question, &[(G::Linearizable, word)]);
    }
}

#[test]
fn a_text_is_one_element_of_a_key_that_is_read_as_a_list() {
    let question = Question { initial: Some(Value::text("a")), ..Question::default() };
    for (before, after, word) in [
        (("read", "\"a\""), "\"a\" 1", "kept"),
        (("read", "\"b\""), "\"a\" 1", "broken"),
        (("put", "\"bc\""), "\"bc\" 1", "kept"),
        (("put", "\"bc\""), "\"b\" \"c\" 1", "broken"),
    ] {
        let (function, value) = before;
        let log = format!(
            "0 invoke {function} {value}\n 0 ok {function} {value}\n 0 invoke append 1\n 0 ok append 1\n \
             1 invoke read\n 1 ok read [{after}]"
        );
        expect_of(&entries(&log), &question, &[(G::Linearizable, word)]);
    }
}

#[test]
fn an_aborted_read_names_the_failed_write_of_any_value() {
    for value in ["5", "[1 2]"] {
        let log = format!(
            "0 invoke write {value}\n 0 fail write {value}\n 1 invoke read\n 1 ok read {value}"
        );
        let report = reported(&entries(&log));
        assert!(report.contains(&format!("{value} is read, and its write failed")), "{report}");
    }
}

#[test]
fn the_manual_shows_the_actual_output() {
    let manual = include_str!("../../../../../spec-docs/tools/judge.md");
    let lost = "0 invoke write 1\n 0 ok write 1\n 1 invoke write 2\n 1 ok write 2\n \
                2 invoke read\n 2 ok read 1";
    let report = reported(&entries(lost));
    let (shown, _) = report.split_once("\n\nTested").expect("what was tested is named");
    assert!(manual.contains(shown), "{shown}");
    // The manual's examples of formats can be judged.
    for (example, expected) in manual.split("```json\n").skip(1).zip(["undecided", "kept"]) {
        let (example, _) = example.split_once("```").expect("the example ends");
        let judgement = judged(example, &Question::default());
        assert_eq!(report::word(judgement.overall()), expected, "{example}");
    }
}

#[test]
fn the_report_has_the_smallest_evidence_with_its_lines() {
    // Many operations, of which three prove the violation.
    let mut lines = String::new();
    for value in 1..40 {
        lines += &format!(
            "0 invoke write {value}\n0 ok write {value}\n1 invoke read\n1 ok read {value}\n"
        );
    }
    lines += "2 invoke read\n2 ok read 38\n";
    let text = entries(&lines);
    let mut history = holdfast_judge::formats::parse(&text).expect("the history can be read");
    let judgement = holdfast_judge::judge(&mut history, &Question::default()).expect("judged");
    let Verdict::Broken(evidence) = judgement.overall() else { panic!("the last read is stale") };
    let lines: Vec<u32> =
        evidence.operations.iter().map(|one| history.operations[*one].lines.0).collect();
    assert_eq!(lines, [149, 153, 157]);
    let report = report::text(&history, &judgement);
    assert!(report.starts_with("broken: linearizable (resurrected write)\n"), "{report}");
    let page = report::html("<a>", &history, &judgement);
    assert!(page.contains("&lt;a&gt;") && page.contains("no place is left for it"));
}
