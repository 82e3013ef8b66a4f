//! The checkers for each data type.

mod access;
mod bank;
mod causal;
mod counters;
mod facts;
mod freshness;
mod ids;
mod initial;
mod log_order;
mod logs;
mod members;
mod objects;
mod queues;
mod registers;
mod revisions;
mod sequence;
mod sessions;
mod sets;
mod shrink;
mod stores;
mod texts;
mod transactional;

use crate::budget::Budget;
use crate::data::{Data, infer, separate_keys};
use crate::guarantee::{Guarantee, names};
use crate::guesses::differs;
use crate::history::{History, Outcome};
use crate::input::Unusable;
use crate::judgement::{Answer, Evidence, Judgement, Question, Verdict};
use crate::value::Value;
use crate::values::unify_numbers;

/// A history with its question.
struct Case<'a> {
    history: &'a History,
    question: &'a Question,
    budget: Budget,
    data: Data,
    answers: Vec<Answer>,
    assumed: Vec<String>,
    orders: Vec<Vec<usize>>,
    measured: Vec<String>,
    /// An initial value that was inferred from a read, and is not the usual one.
    guess: Option<Value>,
}

/// Checks which guarantees `history` keeps. The [crate documentation](crate) has an example.
///
/// The history is normalised in place. For example, Jepsen's pairs `[k v]` are split into a key and
/// a value.
///
/// # Errors
///
/// If the history has operations or values that do not fit its kind of data.
pub fn judge(history: &mut History, question: &Question) -> Result<Judgement, Unusable> {
    let judgement = judge_as_is(history, question)?;
    let is_ordered = !is_plain(judgement.data) || judgement.data == Data::Ids;
    let has_one_client = history.operations.iter().all(|one| one.session == 0);
    let is_broken = |answer: &Answer| matches!(answer.verdict, Verdict::Broken(_));
    if history.has_time || is_ordered || has_one_client || !judgement.answers.iter().any(is_broken)
    {
        return Ok(judgement);
    }
    // The file has no call times, so the first check assumed the order of the returns. An anomaly
    // is certain only if it remains when every operation begins as early as possible.
    let all: Vec<usize> = (0..history.operations.len()).collect();
    history.widen(&all);
    let mut widest = judge_as_is(history, question)?;
    for (answer, first) in widest.answers.iter_mut().zip(&judgement.answers) {
        if is_broken(first) && !is_broken(answer) {
            let reason =
                "the file does not tell when operations began, so they may have run at once";
            answer.verdict = Verdict::Undecided(reason.to_owned());
        }
    }
    Ok(widest)
}

fn judge_as_is(history: &mut History, question: &Question) -> Result<Judgement, Unusable> {
    let mut data = question.data.map_or_else(|| infer(history), Ok)?;
    // The text `12` may be `1` with a `2` appended, but elements of lists are values.
    let reads_lists =
        || history.operations.iter().any(|one| matches!(one.answer(), Some(Value::List(_))));
    if data != Data::Revisions && (data != Data::Text || reads_lists()) {
        unify_numbers(history, question.initial.as_ref());
    }
    let mut assumed = history.notes.clone();
    if is_plain(data) && separate_keys(history, question.keys) {
        assumed.push(
            "Values [k v] are independent keys with their values; if not, say `--keys no`."
                .to_owned(),
        );
        data = question.data.map_or_else(|| infer(history), Ok)?;
    }
    if let Some(asked) = question.guarantee.filter(|asked| !questions(data).contains(asked)) {
        let all = names(questions(data));
        let reason = format!("`{asked}` is no question for {data} histories; there are {all}");
        return Err(Unusable::whole(reason));
    }
    let initial = question.initial.as_ref().filter(|it| !it.is_nil() && it.number().is_none());
    if let (Some(initial), Data::Counter | Data::Bank) = (initial, data) {
        let reason =
            format!("--initial needs a whole number for {data} histories; found `{initial}`");
        return Err(Unusable::whole(reason));
    }
    if question.initial.as_ref().is_some_and(|it| !it.is_nil()) && data == Data::ListAppend {
        return Err(Unusable::whole("for lists, --initial is either nil or any"));
    }
    check(history, data)?;
    let (mut judgement, guess) = decide(history, question, data, assumed)?;
    if let Some(guess) = guess.filter(|_| !question.begins_with_any) {
        let question = Question { initial: Some(Value::Nil), ..question.clone() };
        let (usual, _) = decide(history, &question, data, Vec::new())?;
        let reason = format!(
            "it depends on whether {guess} was there before the first write: say `--initial nil` if \
             nothing was. Otherwise say `--initial any`"
        );
        for answer in &mut judgement.answers {
            if answer.verdict == Verdict::Kept && differs(answer, &usual) {
                answer.verdict = Verdict::Undecided(reason.clone());
            }
        }
    }
    Ok(judgement)
}

/// Runs the checker for `data`. Also returns an initial value that the checker has guessed.
fn decide(
    history: &History,
    question: &Question,
    data: Data,
    assumed: Vec<String>,
) -> Result<(Judgement, Option<Value>), Unusable> {
    let budget = Budget::new(question.time, question.memory.unwrap_or(Budget::default().memory));
    let (answers, orders, measured, guess) = Default::default();
    let mut case =
        Case { history, question, budget, data, answers, assumed, orders, measured, guess };
    match data {
        Data::Register => registers::judge(&mut case),
        Data::Text => texts::judge(&mut case),
        Data::Counter => counters::judge(&mut case),
        Data::Set if members::applies(case.history) => members::judge(&mut case),
        Data::Set => sets::judge(&mut case),
        Data::Queue | Data::Fifo => queues::judge(&mut case),
        Data::Mutex => objects::judge_mutexes(&mut case),
        Data::Ids => ids::judge(&mut case),
        Data::Bank => bank::judge(&mut case),
        Data::ListAppend | Data::RwRegister => transactional::judge(&mut case)?,
        Data::Log => logs::judge(&mut case)?,
        Data::Revisions => revisions::judge(&mut case),
    }
    let guess = case.guess.take();
    Ok((case.finish(), guess))
}

/// Whether each operation is about one key, which its value may name.
const fn is_plain(data: Data) -> bool {
    !matches!(data, Data::ListAppend | Data::RwRegister | Data::Log | Data::Revisions | Data::Bank)
}

/// Rejects unknown operations, since they may have changed data.
fn check(history: &History, data: Data) -> Result<(), Unusable> {
    let known = data.functions();
    let has_keys = history.operations.iter().any(|one| one.key.is_some());
    for operation in &history.operations {
        let function = &*operation.function;
        if !(known.is_empty() || known.contains(&function)) {
            let all = known.join(", ");
            let reason =
                format!("`{function}` is no operation of {data} histories; there are {all}");
            return Err(Unusable::at(operation.lines.0, reason));
        }
        let is_nameless = operation.key.as_ref().is_none_or(Value::is_nil);
        if has_keys && is_nameless && !known.is_empty() && !matches!(data, Data::Bank | Data::Ids) {
            let reason = format!("`{function}` has no key, and other operations have one");
            return Err(Unusable::at(operation.lines.0, reason));
        }
        let input = &operation.input;
        if let Some(answer) = operation.answer()
            && let Some(expected) = expected_answer(function, data, answer)
        {
            let reason = format!("`{function}` answers {expected}; found `{answer}`");
            return Err(Unusable::at(operation.last_line(), reason));
        }
        let expected = match function {
            "cas" | "compare-and-set" if input.elements().is_none_or(|pair| pair.len() != 2) => {
                "the expected value and the new one, like [1 2]"
            }
            "add" | "set" | "put" | "write"
                if data == Data::Counter && input.number().is_none() =>
            {
                "a whole number"
            }
            _ => continue,
        };
        let reason = format!("`{function}` needs {expected}; found `{input}`");
        return Err(Unusable::at(operation.lines.0, reason));
    }
    Ok(())
}

/// The expected form of an answer that cannot be read.
fn expected_answer(function: &str, data: Data, answer: &Value) -> Option<&'static str> {
    match (function, data) {
        ("contains", _) if members::told(answer).is_none() => Some("true or false"),
        ("exists", _) if !matches!(answer, Value::Bool(_) | Value::Int(_)) => Some("true or false"),
        ("generate", _) if answer.is_nil() => Some("an id"),
        ("drain", _) if answer.word() == Some("exhausted") => None,
        ("read", Data::Bank) if bank::balances(answer).is_none() => {
            Some("the balances of all accounts, as whole numbers")
        }
        _ if answer.is_nil() => None,
        ("read" | "get", Data::Counter) if answer.number().is_none() => Some("a whole number"),
        ("read" | "get", Data::Set) | ("drain", _) if answer.elements().is_none() => {
            Some("a list of elements")
        }
        _ => None,
    }
}

/// The guarantees that can be judged for a kind of data, the strongest first.
#[must_use]
pub(crate) const fn questions(data: Data) -> &'static [Guarantee] {
    use Guarantee as G;
    match data {
        Data::Register => &[
            G::Linearizable,
            G::Sequential,
            G::Causal,
            G::ReadYourWrites,
            G::MonotonicReads,
            G::MonotonicWrites,
            G::WritesFollowReads,
            G::Regular,
            G::NoUnwrittenReads,
        ],
        Data::Text | Data::Mutex | Data::Revisions => &[G::Linearizable],
        Data::Counter => &[G::Linearizable, G::CounterBounds],
        Data::Set | Data::Queue | Data::Fifo => {
            &[G::Linearizable, G::NoLostWrites, G::NoUnwrittenReads]
        }
        Data::Ids => &[G::UniqueIds],
        Data::Bank => &[G::ConstantTotal],
        Data::ListAppend | Data::RwRegister => &[
            G::StrictSerializable,
            G::StrongSessionSerializable,
            G::Serializable,
            G::RepeatableRead,
            G::StrongSessionSnapshotIsolation,
            G::SnapshotIsolation,
            G::ParallelSnapshotIsolation,
            G::CausalTransactions,
            G::StrongSessionReadAtomic,
            G::ReadAtomic,
            G::ReadCommitted,
            G::ReadUncommitted,
            G::NoUnwrittenReads,
        ],
        Data::Log => &[
            G::MonotonicReads,
            G::MonotonicWrites,
            G::ReadCommitted,
            G::NoLostWrites,
            G::NoUnwrittenReads,
            G::NoDuplicates,
        ],
    }
}

/// The default guarantees: the strongest that the history has information about.
fn usual(data: Data, history: &History) -> &'static [Guarantee] {
    let all = questions(data);
    match data {
        Data::ListAppend | Data::RwRegister => {
            let first = all.iter().position(|one| transactional::applies(history, *one));
            &all[first.unwrap_or(0)..][..1]
        }
        // Where a queue is drained, it may deliver twice.
        Data::Queue if !queues::is_drained(history) => all,
        Data::Set if members::applies(history) => &all[..1],
        Data::Set | Data::Queue => &[Guarantee::NoLostWrites, Guarantee::NoUnwrittenReads],
        // Additions that return the sum allow a stronger check than bounds.
        Data::Counter if counters::shows_sums(history) || counters::is_reset(history) => &all[..1],
        Data::Counter => &[Guarantee::CounterBounds],
        Data::Log => all,
        _ => &all[..1],
    }
}

impl Case<'_> {
    /// Whether the question includes a guarantee.
    fn wants(&self, guarantee: Guarantee) -> bool {
        self.question.guarantee.is_none_or(|asked| asked == guarantee)
    }

    /// Answers that the history has no relevant observation.
    fn nothing(&mut self, what: &str) {
        let reason = format!("{what}: there is nothing to judge");
        self.answer(questions(self.data), &Verdict::Undecided(reason));
    }

    /// Records `verdict` for each of `guarantees` that the question includes.
    fn answer(&mut self, guarantees: &[Guarantee], verdict: &Verdict) {
        for guarantee in guarantees {
            self.decide(*guarantee, &|_| verdict.clone());
        }
    }

    /// Computes the verdict on a guarantee, if the question includes it.
    fn decide(&mut self, guarantee: Guarantee, verdict: &dyn Fn(&mut Self) -> Verdict) {
        if self.wants(guarantee) {
            let verdict = verdict(self);
            self.answers.push(Answer { guarantee, verdict });
        }
    }

    /// Answers that a guarantee is broken, or kept if there is no evidence.
    fn broken_if(&mut self, guarantee: Guarantee, evidence: &dyn Fn() -> Option<Evidence>) {
        self.decide(guarantee, &|_| evidence().map_or(Verdict::Kept, Verdict::from));
    }

    fn finish(mut self) -> Judgement {
        self.answers.sort_by_key(|answer| answer.guarantee);
        let usual = || usual(self.data, self.history).to_vec();
        Judgement {
            data: self.data,
            asked: self.question.guarantee.map_or_else(usual, |one| vec![one]),
            answers: self.answers,
            tested: tested(self.history),
            assumed: self.assumed,
            orders: self.orders,
            measured: self.measured,
        }
    }
}

/// The size of the history in words.
fn tested(history: &History) -> String {
    /// The greatest number of kinds of operations that are listed.
    const KINDS: usize = 16;
    let mut counts: Vec<(&str, usize)> = Vec::new();
    let mut unknown = 0;
    let mut failed = 0;
    for operation in &history.operations {
        unknown += usize::from(operation.outcome == Outcome::Unknown);
        failed += usize::from(operation.is_failed());
        if operation.answer().is_some() {
            match counts.iter().position(|(name, _)| *name == &*operation.function) {
                Some(known) => counts[known].1 += 1,
                None if counts.len() < KINDS => counts.push((&operation.function, 1)),
                None => {}
            }
        }
    }
    let mut parts: Vec<String> = counts
        .iter()
        .map(|(name, count)| format!("{count} {}", if name.is_empty() { "txn" } else { name }))
        .collect();
    if failed > 0 {
        parts.push(format!("{failed} failed"));
    }
    if unknown > 0 {
        parts.push(format!("{unknown} of unknown outcome"));
    }
    parts.join(", ")
}
