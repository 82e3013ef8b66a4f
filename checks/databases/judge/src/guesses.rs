//! Checks whether a verdict depends on the guessed meaning of a word in the log. The history is
//! parsed and checked again with each other plausible meaning, and a verdict that changes becomes
//! *undecided*.

use std::mem::discriminant;

use crate::formats::{Guess, Meaning};
use crate::history::History;
use crate::input::excerpt;
use crate::judgement::{Answer, Judgement, Verdict};

/// Marks a verdict as undecided if another meaning of a guessed word changes it. `judged` checks
/// the history again with the given meaning, for one word or for all.
pub(crate) fn weigh(
    history: &History,
    judgement: &mut Judgement,
    guesses: &[Guess],
    judged: impl Fn(Meaning, Option<&str>) -> Option<Judgement>,
) {
    for Guess { word, line, taken, .. } in guesses {
        judgement.assumed.push(format!(
            "`{}` ({}) means {taken}.",
            excerpt(word),
            history.place(*line)
        ));
    }
    for (meaning, _) in Meaning::ALL {
        let mut open = guesses.iter().filter(|guess| guess.plausible.contains(&meaning));
        let Some(first) = open.clone().next() else { continue };
        let Some(other) = judged(meaning, None) else { continue };
        let asked = |it: &&Answer| judgement.asked.contains(&it.guarantee);
        let changes =
            |other: &Judgement| judgement.answers.iter().filter(asked).any(|it| differs(it, other));
        let is_one_of_several = open.clone().count() > 1 && changes(&other);
        let alone =
            |guess: &&Guess| judged(meaning, Some(&guess.word)).is_some_and(|it| changes(&it));
        let guess = is_one_of_several.then(|| open.find(alone)).flatten().unwrap_or(first);
        let reason = reason(history, guess, meaning);
        for answer in judgement.answers.iter_mut().filter(|it| differs(it, &other)) {
            answer.verdict = Verdict::Undecided(reason.clone());
        }
    }
}

/// Whether `answer` is decided, and `other` has a different verdict on its guarantee.
pub(crate) fn differs(answer: &Answer, other: &Judgement) -> bool {
    let same = other.answers.iter().find(|it| it.guarantee == answer.guarantee);
    !matches!(answer.verdict, Verdict::Undecided(_))
        && same.is_none_or(|it| discriminant(&it.verdict) != discriminant(&answer.verdict))
}

fn reason(history: &History, Guess { word, line, taken, .. }: &Guess, other: Meaning) -> String {
    let word = excerpt(word);
    let option = word.trim_end_matches('…').replace('\'', r"'\''");
    format!(
        "it depends on what `{word}` in {} means: say --means '{option}={other}', or '{option}={taken}'",
        history.place(*line)
    )
}
