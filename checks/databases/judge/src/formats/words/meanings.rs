//! Handles words in a log that the parser does not know, such as an unfamiliar error. It tracks the
//! guessed meaning of each word, the plausible alternatives, and the meanings that the user gives
//! with `--means`.

use std::fmt;
use std::str::FromStr;

/// What a word says about its operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Meaning {
    /// The operation took effect.
    Ok,
    /// The operation had no effect.
    Failed,
    /// The operation may have taken effect.
    Unknown,
    /// The key does not exist.
    Absent,
    /// The operation writes only if the key does not exist.
    IfAbsent,
    /// The operation writes a value that the log does not show.
    Unlogged,
}

impl Meaning {
    pub(crate) const ALL: [(Self, &'static str); 6] = [
        (Self::Absent, "absent"),
        (Self::Ok, "ok"),
        (Self::Failed, "failed"),
        (Self::Unknown, "unknown"),
        (Self::IfAbsent, "if-absent"),
        (Self::Unlogged, "unlogged"),
    ];
}

impl fmt::Display for Meaning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(Self::ALL.iter().find(|(it, _)| it == self).map_or("", |(_, name)| name))
    }
}

/// `WORD=MEANING`, as a user writes it. It applies to every text that contains the word.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Means(String, Meaning);

impl FromStr for Means {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let known =
            text.rsplit_once('=').filter(|(word, _)| !word.is_empty()).and_then(|(word, name)| {
                Some(Self(
                    word.to_owned(),
                    Meaning::ALL.iter().find(|(_, known)| *known == name)?.0,
                ))
            });
        known.ok_or_else(|| {
            format!(
                "expected a word, `=`, and one of {}",
                Meaning::ALL.map(|(_, name)| name).join(", ")
            )
        })
    }
}

/// A word whose meaning the reader had to guess.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Guess {
    pub(crate) word: String,
    /// The line in which the word first occurs.
    pub(crate) line: u32,
    /// The meaning that was assumed.
    pub(crate) taken: Meaning,
    /// The other plausible meanings.
    pub(crate) plausible: Vec<Meaning>,
}

/// The meanings of words while a file is read.
#[derive(Clone, Debug, Default)]
pub(crate) struct Meanings {
    pub(crate) given: Vec<Means>,
    /// A meaning to try where it is plausible: for one word, or for all.
    pub(crate) tried: Option<(Meaning, Option<String>)>,
    /// The guesses so far.
    pub(crate) guesses: Vec<Guess>,
}

impl Meanings {
    /// The limit on distinct guessed words. Errors that contain a number or a time can all be
    /// different.
    const MOST: usize = 16;

    /// The meaning that the user gave to `text` with `--means`.
    pub(crate) fn given(&self, text: &str) -> Option<Meaning> {
        self.given
            .iter()
            .find(|Means(word, _)| text.contains(word))
            .map(|Means(_, meaning)| *meaning)
    }

    /// The meaning of a word that has to be guessed, unless the user gives it.
    pub(crate) fn guess(
        &mut self,
        word: &str,
        line: u32,
        taken: Meaning,
        plausible: &[Meaning],
    ) -> Meaning {
        if let Some(given) = self.given(word) {
            return given;
        }
        let is_full = self.guesses.len() == Self::MOST;
        match self
            .guesses
            .iter()
            .position(|it| it.word == word)
            .or(is_full.then_some(Self::MOST - 1))
        {
            Some(at) => {
                let known = &mut self.guesses[at].plausible;
                plausible
                    .iter()
                    .for_each(|it| known.extend(Some(it).filter(|it| !known.contains(it))));
            }
            None => self.guesses.push(Guess {
                word: word.to_owned(),
                line,
                taken,
                plausible: plausible.to_vec(),
            }),
        }
        match &self.tried {
            Some((tried, only))
                if plausible.contains(tried) && only.as_ref().is_none_or(|it| it == word) =>
            {
                *tried
            }
            Some(_) | None => taken,
        }
    }
}
