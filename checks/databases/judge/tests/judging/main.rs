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
use holdfast_judge::judge;
use holdfast_judge::judgement::{Judgement, Question, Verdict};
use proptest::prelude::ProptestConfig;

/// A configuration with `all` random cases under the feature `long-tests`, and a tenth of them
/// otherwise.
fn cases(all: u32) -> ProptestConfig {
    ProptestConfig::with_cases(if cfg!(feature = "long-tests") { all } else { all / 10 })
}

/// The judgement of a history in a file format.
fn judged(text: &str, question: &Question) -> Judgement {
    let mut history = parse(text).expect("the history can be read");
    judge(&mut history, question).expect("the history can be judged")
}

/// The verdict about one guarantee, in a word.
fn verdict(judgement: &Judgement, guarantee: Guarantee) -> &'static str {
    let answer = judgement.answers.iter().find(|answer| answer.guarantee == guarantee);
    match answer.map(|answer| &answer.verdict) {
        Some(Verdict::Kept) => "kept",
        Some(Verdict::Broken(_)) => "broken",
        Some(Verdict::Undecided(_)) => "undecided",
        None => "not judged",
    }
}
