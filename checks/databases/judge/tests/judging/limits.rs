//! Tests of the limits on time and memory.

use std::fmt::Write;
use std::time::{Duration, Instant};

use holdfast_judge::judgement::{Question, Verdict};

use super::judged;

/// Transactions that each read an old value and write a new one, so that nothing tells the order of
/// the writes.
fn transactions(count: usize) -> String {
    let mut text = String::new();
    for index in 0..count {
        let (process, key, other) = (index % 10, index % 7, (index * 5 + 3) % 7);
        let shown = index.checked_sub(40).map_or("nil".to_owned(), |old| {
            let same_key = old - old % 7 + (key + 7 - 3) * 3 % 7;
            same_key.to_string()
        });
        let _ = writeln!(
            text,
            "{{:process {process}, :type :ok, :f :txn, :value [[:r {key} {shown}] [:w {other} {index}]]}}"
        );
    }
    text
}

#[test]
fn transactions_end_undecided_when_their_time_or_memory_is_spent() {
    let text = transactions(4000);
    let begun = Instant::now();
    let question = Question {
        time: Some(Duration::from_millis(100)),
        memory: Some(1 << 20),
        ..Question::default()
    };
    let judgement = judged(&text, &question);
    let undecided = |reason: &str| reason.contains("time or memory") || reason.contains("limit");
    let spent = judgement.answers.iter().filter(
        |answer| matches!(&answer.verdict, Verdict::Undecided(reason) if undecided(reason)),
    );
    assert!(spent.count() > 0, "{:?}", judgement.answers);
    // Without limits it takes minutes.
    assert!(begun.elapsed() < Duration::from_secs(60), "the time limit was ignored");
}
