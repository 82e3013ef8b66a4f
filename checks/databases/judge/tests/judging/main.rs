//! Tests of verdicts: small histories with one anomaly each, and random ones against oracles that
//! try every order.

mod anomalies;
mod damaged;
mod guesses;
mod inputs;
mod jepsen;
mod levels;
mod limits;
mod logs;
mod objects;
mod registers;
mod revisions;
mod transactions;
mod verdicts;

use holdfast_judge::formats::parse;
use holdfast_judge::guarantee::Guarantee;
use holdfast_judge::input::Unusable;
use holdfast_judge::judge;
use holdfast_judge::judgement::{Judgement, Question};
use holdfast_judge::report;
use proptest::prelude::ProptestConfig;

/// A configuration with `all` random cases if `WHOLE` is set, and a tenth of them otherwise.
fn cases(all: u32) -> ProptestConfig {
    ProptestConfig::with_cases(if std::env::var_os("WHOLE").is_some() { all } else { all / 10 })
}

/// The judgement of a history in a file format, or why the history is refused.
fn try_judge(text: &str, question: &Question) -> Result<Judgement, Unusable> {
    judge(&mut parse(text)?, question)
}

/// The judgement of a history in a file format.
fn judged(text: &str, question: &Question) -> Judgement {
    try_judge(text, question).expect("the history can be read and judged")
}

/// The text report about a history in a file format.
fn reported(text: &str) -> String {
    let mut history = parse(text).expect("the history can be read");
    let judgement = judge(&mut history, &Question::default()).expect("the history can be judged");
    report::text(&history, &judgement)
}

/// The verdict about one guarantee, in a word.
fn verdict(judgement: &Judgement, guarantee: Guarantee) -> &'static str {
    let answer = judgement.answers.iter().find(|answer| answer.guarantee == guarantee);
    answer.map_or("not judged", |answer| report::word(&answer.verdict))
}
