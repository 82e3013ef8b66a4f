//! Defines which guarantees a recorded history of client operations is checked for, and the
//! verdicts that the check returns.

use std::time::Duration;

use crate::data::Data;
use crate::guarantee::Guarantee;
use crate::value::Value;

/// The options of a check: what to check a history for, and within which limits. The default infers
/// what it can from the history.
#[derive(Clone, Debug, Default)]
pub struct Question {
    /// The guarantee to judge. Default: the usual ones for the kind of data.
    pub guarantee: Option<Guarantee>,
    /// The kind of data, if it cannot be inferred.
    pub data: Option<Data>,
    /// Whether values are pairs of an independent key and a value.
    pub keys: Option<bool>,
    /// The value before the first write.
    pub initial: Option<Value>,
    /// Whether each key may begin with any value, so that a first read shows it.
    pub begins_with_any: bool,
    /// The time after which a search ends as undecided. `None` means no limit.
    pub time: Option<Duration>,
    /// The memory limit in bytes.
    pub memory: Option<usize>,
}

/// The result of checking one history. [`Judgement::overall`] sums it up in one verdict.
#[derive(Clone, Debug)]
pub struct Judgement {
    /// The kind of data, as given or inferred.
    pub data: Data,
    /// The guarantees that count for the overall verdict.
    pub asked: Vec<Guarantee>,
    /// The verdict on each guarantee, the strongest first.
    pub answers: Vec<Answer>,
    /// The size of the history in words.
    pub tested: String,
    /// Measurements in sentences, such as the staleness of reads.
    pub measured: Vec<String>,
    /// The assumptions on which the verdicts rest, such as the initial value, as sentences.
    pub assumed: Vec<String>,
    /// For each linearizable key, an order that explains all answers.
    pub orders: Vec<Vec<usize>>,
}

/// One guarantee with its verdict.
#[derive(Clone, Debug)]
pub struct Answer {
    /// The guarantee that was checked.
    pub guarantee: Guarantee,
    /// Whether the history keeps the guarantee.
    pub verdict: Verdict,
}

/// The verdict on a guarantee.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The history satisfies the guarantee.
    Kept,
    /// The history violates the guarantee, as the evidence shows.
    Broken(Box<Evidence>),
    /// The check ran out of time or memory, or the history has too little information. The text
    /// gives the reason.
    Undecided(String),
}

/// The evidence that a guarantee is violated.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Evidence {
    /// The name of the anomaly, such as `stale read`.
    pub anomaly: String,
    /// The key, if there are several.
    pub key: Option<Value>,
    /// The operations that contradict each other, as indices in the history.
    pub operations: Vec<usize>,
    /// For transactions, the relevant keys; none if all are.
    pub keys: Vec<Value>,
    /// A sentence that says up to which point the history is valid.
    pub until: Option<String>,
    /// The reasons in sentences.
    pub reasons: Vec<String>,
    /// Dependencies between operations, each with its kind: ww, wr, rw, client or time.
    pub dependencies: Vec<(usize, usize, &'static str)>,
    /// The longest possible order of operations.
    pub order: Vec<usize>,
    /// The operation that cannot follow `order`.
    pub stuck: Option<usize>,
}

impl Evidence {
    /// An anomaly of some operations, with one reason.
    pub(crate) fn new(anomaly: &str, operations: Vec<usize>, reason: String) -> Self {
        Self { anomaly: anomaly.to_owned(), operations, reasons: vec![reason], ..Self::default() }
    }

    /// Sets the key at which the anomaly occurred.
    pub(crate) fn at(self, key: Option<&Value>) -> Self {
        Self { key: key.cloned(), ..self }
    }
}

impl From<Evidence> for Verdict {
    fn from(evidence: Evidence) -> Self {
        Self::Broken(Box::new(evidence))
    }
}

impl Judgement {
    /// The verdict on the guarantees of the question: broken if one is, else undecided if one is.
    #[must_use]
    pub fn overall(&self) -> &Verdict {
        let asked = || self.answers.iter().filter(|answer| self.asked.contains(&answer.guarantee));
        let broken = asked().find(|answer| matches!(answer.verdict, Verdict::Broken(_)));
        let undecided = || asked().find(|answer| matches!(answer.verdict, Verdict::Undecided(_)));
        broken.or_else(undecided).map_or(&Verdict::Kept, |answer| &answer.verdict)
    }

    /// The strongest guarantees that are kept: no other kept one implies them.
    #[must_use]
    pub(crate) fn strongest_kept(&self) -> Vec<Guarantee> {
        let kept: Vec<Guarantee> = self.with(|verdict| matches!(verdict, Verdict::Kept));
        let is_implied =
            |one: &Guarantee| kept.iter().any(|other| other != one && other.implies(*one));
        kept.iter().copied().filter(|one| !is_implied(one)).collect()
    }

    /// The weakest guarantees that are broken: they imply no other broken one.
    #[must_use]
    pub fn weakest_broken(&self) -> Vec<Guarantee> {
        let broken = self.with(|verdict| matches!(verdict, Verdict::Broken(_)));
        let is_implied =
            |one: &Guarantee| broken.iter().any(|other| other != one && one.implies(*other));
        broken.iter().copied().filter(|one| !is_implied(one)).collect()
    }

    /// The undecided guarantees.
    #[must_use]
    pub(crate) fn undecided(&self) -> Vec<Guarantee> {
        self.with(|verdict| matches!(verdict, Verdict::Undecided(_)))
    }

    fn with(&self, is: impl Fn(&Verdict) -> bool) -> Vec<Guarantee> {
        let answers = self.answers.iter().filter(|answer| is(&answer.verdict));
        answers.map(|answer| answer.guarantee).collect()
    }
}
