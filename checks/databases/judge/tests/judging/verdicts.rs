//! Tests of small histories with one anomaly each, for every kind of data and the peculiarities of
//! formats.

use holdfast_judge::data::Data;
use holdfast_judge::guarantee::Guarantee as G;
use holdfast_judge::judgement::{Question, Verdict};

use super::{judged, verdict};

/// A history from lines such as `0 invoke write 1`.
pub(crate) fn entries(lines: &str) -> String {
    let entry = |line: &str| {
        let mut parts = line.trim().splitn(4, ' ');
        let mut next = || parts.next().unwrap_or("nil").to_owned();
        let (process, kind, f, value) = (next(), next(), next(), next());
        format!("{{:process {process}, :type :{kind}, :f :{f}, :value {value}}}\n")
    };
    lines.lines().filter(|line| !line.trim().is_empty()).map(entry).collect()
}

pub(crate) fn expect(lines: &str, expected: &[(G, &str)]) {
    expect_of(&entries(lines), &Question::default(), expected);
}

pub(crate) fn expect_of(text: &str, question: &Question, expected: &[(G, &str)]) {
    let judgement = judged(text, question);
    for (guarantee, word) in expected {
        assert_eq!(verdict(&judgement, *guarantee), *word, "{guarantee} of\n{text}");
    }
}

/// The anomaly in a history.
pub(crate) fn anomaly(text: &str) -> String {
    match judged(text, &Question::default()).overall() {
        Verdict::Broken(evidence) => evidence.anomaly.clone(),
        other => format!("{other:?}"),
    }
}

#[test]
fn a_stale_read_is_sequential_and_not_linearizable() {
    let stale = "0 invoke write 1\n 0 ok write 1\n 1 invoke write 2\n 1 ok write 2\n \
                 2 invoke read\n 2 ok read 1\n 2 invoke read\n 2 ok read 2";
    expect(stale, &[(G::Linearizable, "broken"), (G::Sequential, "kept"), (G::Regular, "broken")]);
    assert_eq!(anomaly(&entries(stale)), "stale read");
}

#[test]
fn an_acknowledged_write_that_no_read_shows_is_lost() {
    let lost = "0 invoke write 1\n 0 ok write 1\n 1 invoke write 2\n 1 ok write 2\n \
                2 invoke read\n 2 ok read 1";
    assert_eq!(anomaly(&entries(lost)), "lost write");
}

#[test]
fn a_value_that_was_overwritten_and_comes_back_is_resurrected() {
    let back = "0 invoke write 1\n 0 ok write 1\n 0 invoke write 2\n 0 ok write 2\n \
                2 invoke read\n 2 ok read 2\n 2 invoke read\n 2 ok read 1";
    assert_eq!(anomaly(&entries(back)), "resurrected write");
    expect(back, &[(G::MonotonicReads, "broken"), (G::ReadYourWrites, "kept")]);
}

#[test]
fn a_write_of_unknown_outcome_may_take_effect_late_and_only_once() {
    let late = "0 invoke write 1\n 0 info write 1\n 1 invoke write 2\n 1 ok write 2\n \
                2 invoke read\n 2 ok read 2\n 2 invoke read\n 2 ok read 1";
    expect(late, &[(G::Linearizable, "kept")]);
    let twice = format!("{late}\n1 invoke write 3\n1 ok write 3\n2 invoke read\n2 ok read 1");
    expect(&twice, &[(G::Linearizable, "broken")]);
}

#[test]
fn repeated_values_are_sequential_if_one_order_exists() {
    let stale = "0 invoke write 1\n 0 ok write 1\n 1 invoke write 2\n 1 ok write 2\n \
                 1 invoke write 2\n 1 ok write 2\n 3 invoke cas [7 8]\n 3 info cas [7 8]\n \
                 2 invoke read\n 2 ok read 1";
    expect(stale, &[(G::Linearizable, "broken"), (G::Sequential, "kept"), (G::Causal, "kept")]);
    let backwards = format!("{stale}\n0 invoke read\n0 ok read nil");
    expect(&backwards, &[(G::Sequential, "broken"), (G::Causal, "undecided")]);
}

#[test]
fn a_value_that_is_read_before_its_cause_breaks_causality() {
    // Each client writes after it has read the other's later write.
    let cycle = "0 invoke read [:y nil]\n 0 ok read [:y 2]\n 0 invoke write [:x 1]\n 0 ok write [:x 1]\n \
                 1 invoke read [:x nil]\n 1 ok read [:x 1]\n 1 invoke write [:y 2]\n 1 ok write [:y 2]";
    let all = [G::Linearizable, G::Causal, G::WritesFollowReads, G::Regular];
    let question =
        Question { initial: Some(holdfast_judge::value::Value::Nil), ..Question::default() };
    expect_of(&entries(cycle), &question, &all.map(|guarantee| (guarantee, "broken")));
}

#[test]
fn a_failed_write_that_is_read_is_an_aborted_read() {
    let aborted = "0 invoke write 1\n 0 fail write 1\n 1 invoke read\n 1 ok read 1";
    assert_eq!(anomaly(&entries(aborted)), "aborted read");
}

#[test]
fn a_failed_compare_and_set_observes_only_if_its_error_says_so() {
    let history = |error: &str| {
        format!(
            "{{:process 0, :type :invoke, :f :write, :value 1}}\n\
             {{:process 0, :type :ok, :f :write, :value 1}}\n\
             {{:process 0, :type :ok, :f :read, :value 1}}\n\
             {{:process 1, :type :invoke, :f :cas, :value [1 2]}}\n\
             {{:process 1, :type :fail, :f :cas, :value [1 2]{error}}}\n"
        )
    };
    let question = Question::default();
    expect_of(&history(""), &question, &[(G::Linearizable, "kept")]);
    expect_of(&history(", :error :refused"), &question, &[(G::Linearizable, "kept")]);
    let mismatch = history(", :error :did-not-succeed");
    expect_of(&mismatch, &question, &[(G::Linearizable, "broken")]);
    let log = "INFO  jepsen.util - 0\t:invoke\t:write\t1\nINFO  jepsen.util - 0\t:ok\t:write\t1\n\
               something else\nINFO  jepsen.util - 1\t:invoke\t:cas\t[1 2]\n\
               INFO  jepsen.util - 1\t:fail\t:cas\t[1 2]\n";
    expect_of(log, &question, &[(G::Linearizable, "broken")]);
}

#[test]
fn independent_keys_are_registers_of_their_own() {
    let keys = "0 invoke write [1 5]\n 0 ok write [1 5]\n 1 invoke read [2 nil]\n \
                1 ok read [2 nil]\n :nemesis info kill [\"n1\"]\n 1 invoke read [1 nil]\n 1 ok read [1 5]";
    expect(keys, &[(G::Linearizable, "kept")]);
}

#[test]
fn a_counter_is_within_bounds_or_not() {
    let pending = "0 invoke add 1\n 1 invoke read\n 1 ok read 0\n 1 invoke read\n 1 ok read 1";
    expect(pending, &[(G::CounterBounds, "kept"), (G::Linearizable, "kept")]);
    let backwards = format!("{pending}\n1 invoke read\n1 ok read 0");
    expect(&backwards, &[(G::CounterBounds, "kept"), (G::Linearizable, "broken")]);
    expect(
        "0 invoke add 1\n0 ok add 1\n1 invoke read\n1 ok read 0",
        &[(G::CounterBounds, "broken")],
    );
    expect("0 invoke add 1\n0 ok add 1", &[(G::CounterBounds, "undecided")]);
}

#[test]
fn sets_lose_elements_or_show_them_late() {
    let lost = "0 invoke add 1\n 0 ok add 1\n 0 invoke add 2\n 0 ok add 2\n 1 invoke read\n 1 ok read #{2}";
    expect(lost, &[(G::NoLostWrites, "broken"), (G::NoUnwrittenReads, "kept")]);
    let late = format!("{lost}\n1 invoke read\n1 ok read #{{1 2}}");
    expect(&late, &[(G::NoLostWrites, "kept"), (G::Linearizable, "broken")]);
    let fork = "0 invoke add 1\n 1 invoke add 2\n 2 invoke read\n 3 invoke read\n 2 ok read [1]\n \
                3 ok read [2]\n 0 ok add 1\n 1 ok add 2";
    expect(fork, &[(G::NoLostWrites, "kept"), (G::Linearizable, "broken")]);
    expect(
        "0 invoke add 1\n 0 ok add 1\n 1 invoke read\n 1 ok read [1 3]",
        &[(G::NoUnwrittenReads, "broken")],
    );
}

#[test]
fn wrapped_elements_are_found_in_plain_reads() {
    let wrapped = "0 invoke add [0 1]\n 0 ok add [0 1]\n 0 invoke add [0 2]\n 0 ok add [0 2]\n \
                   1 invoke read [0 nil]\n 1 ok read [1 2]";
    expect(wrapped, &[(G::NoLostWrites, "kept"), (G::NoUnwrittenReads, "kept")]);
}

#[test]
fn queues_lose_elements_only_if_they_were_drained() {
    let kept = "0 invoke enqueue 1\n 0 ok enqueue 1\n 0 invoke enqueue 2\n 0 ok enqueue 2\n \
                1 invoke dequeue\n 1 ok dequeue 2";
    expect(kept, &[(G::NoLostWrites, "undecided"), (G::NoUnwrittenReads, "kept")]);
    let drained = format!("{kept}\n1 invoke drain\n1 ok drain []");
    expect(&drained, &[(G::NoLostWrites, "broken")]);
    // An unanswered dequeue may have taken the element.
    let unanswered =
        format!("{kept}\n2 invoke dequeue\n2 info dequeue\n1 invoke drain\n1 ok drain []");
    expect(&unanswered, &[(G::NoLostWrites, "undecided")]);
    let fifo = Question { data: Some(Data::Fifo), ..Question::default() };
    expect_of(&entries(kept), &fifo, &[(G::Linearizable, "broken")]);
}

#[test]
fn a_mutex_is_held_by_one_client() {
    let both = "0 invoke acquire\n 0 ok acquire\n 1 invoke acquire\n 1 ok acquire";
    expect(both, &[(G::Linearizable, "broken")]);
    let released = "0 invoke acquire\n 0 ok acquire\n 0 invoke release\n 1 invoke acquire\n \
                    1 ok acquire\n 0 info release";
    expect(released, &[(G::Linearizable, "kept")]);
}

#[test]
fn ids_are_unique_and_totals_constant() {
    let ids = "0 invoke generate\n 0 ok generate 7\n 1 invoke generate\n 1 ok generate 7";
    expect(ids, &[(G::UniqueIds, "broken")]);
    let bank = "0 invoke read\n 0 ok read {0 5, 1 5}\n 0 invoke transfer {:from 0, :to 1, :amount 2}\n \
                0 ok transfer {:from 0, :to 1, :amount 2}\n 0 invoke read\n 0 ok read {0 3, 1 ";
    expect(&format!("{bank}7}}"), &[(G::ConstantTotal, "kept")]);
    expect(&format!("{bank}5}}"), &[(G::ConstantTotal, "broken")]);
    let (_, unread) = bank.split_once("5}\n").expect("it begins with a read");
    let lost = format!("{unread}5}}\n 0 invoke read\n 0 ok read {{0 3, 1 5}}");
    expect(&lost, &[(G::ConstantTotal, "undecided")]);
}

#[test]
fn the_earliest_impossible_operation_of_any_key_is_explained() {
    let rows =
        ["write,a,1", "write,a,2", "write,b,1", "write,b,2", "read,b,1", "read,a,1", "read,b,1"];
    let row = |(at, row): (usize, &str)| format!("0,{row},{},{}\n", 2 * at, 2 * at + 1);
    let rows: String = rows.into_iter().enumerate().map(row).collect();
    let judgement = judged(&format!("client,op,key,value,start,end\n{rows}"), &Question::default());
    let Verdict::Broken(evidence) = judgement.overall() else { panic!("{judgement:?}") };
    let until = evidence.until.as_deref().unwrap_or_default();
    assert!(until.starts_with("All is well until line 6,"), "{until}");
    assert_eq!(evidence.operations.iter().max(), Some(&4), "{evidence:?}");
}
