//! Tests of logs as many different test clients write them: each is judged rightly, or refused.

use holdfast_judge::judgement::Question;
use holdfast_judge::report::word;

use super::try_judge;

const LOGS: &str = concat!(include_str!("logs.txt"), "\n", include_str!("printed.txt"));

#[test]
fn logs_of_any_test_client_are_judged_rightly() {
    let mut wrong = Vec::new();
    for log in LOGS.split("\n=== ").skip(1) {
        let (title, text) = log.split_once('\n').expect("a title stands above each log");
        let (expected, _) = title.split_once(": ").expect("a title begins with a verdict");
        let verdicts = match expected {
            "kept after earlier data" => vec![(false, "undecided"), (true, "kept")],
            _ => vec![(false, expected)],
        };
        for (begins_with_any, expected) in verdicts {
            let question = Question { begins_with_any, ..Question::default() };
            let judged = try_judge(text, &question);
            let found = judged.as_ref().map_or("refused", |judged| word(judged.overall()));
            if found != expected {
                wrong.push(format!("{title}: {found}, {judged:?}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
