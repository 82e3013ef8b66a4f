//! Damages valid histories of each kind of data, and compares the verdicts with an oracle that
//! tries every order.

use holdfast_judge::data::Data;
use holdfast_judge::guarantee::Guarantee;
use holdfast_judge::judgement::{Question, Verdict};
use holdfast_judge::value::Value;
use proptest::prelude::*;

use super::try_judge;

const KINDS: [Data; 12] = [
    Data::Register,
    Data::Text,
    Data::Counter,
    Data::Set,
    Data::Queue,
    Data::Fifo,
    Data::Mutex,
    Data::Ids,
    Data::Bank,
    Data::ListAppend,
    Data::RwRegister,
    Data::Log,
];

/// The total of a bank's two accounts.
const TOTAL: i64 = 100;

/// A write, or a request that returns something. An empty reply is nil.
#[derive(Clone, Debug)]
enum Request {
    Write(i64),
    Read(Vec<i64>),
}

/// A request with the times of its call and its return.
type Call = (Request, usize, usize);

/// The reply of a correct store that has these values.
fn correct(data: Data, values: &[i64]) -> Vec<i64> {
    let sum = values.iter().sum();
    match data {
        Data::Register | Data::RwRegister => values.last().copied().into_iter().collect(),
        Data::Queue | Data::Fifo => values.first().copied().into_iter().collect(),
        Data::Counter => vec![sum],
        Data::Bank => vec![TOTAL - sum, sum],
        Data::Ids => vec![values.len() as i64],
        Data::Mutex | Data::Revisions => Vec::new(),
        Data::Text | Data::Set | Data::ListAppend | Data::Log => values.to_vec(),
    }
}

/// The values after `request`, if its reply is possible. A mutex is acquired by a write, and
/// released by a read.
fn after(data: Data, values: &[i64], request: &Request) -> Option<Vec<i64>> {
    let mut next = values.to_vec();
    let is_possible = match (data, request) {
        (_, Request::Write(value)) => {
            next.push(*value);
            data != Data::Mutex || values.is_empty()
        }
        (Data::Mutex, Request::Read(_)) => next.pop().is_some(),
        (Data::Ids, Request::Read(reply)) => {
            next.extend(reply);
            reply.first().is_some_and(|id| !values.contains(id))
        }
        (Data::Queue | Data::Fifo, Request::Read(reply)) if !reply.is_empty() => {
            let index = values.iter().position(|it| *it == reply[0])?;
            next.remove(index);
            data == Data::Queue || index == 0
        }
        (Data::Set, Request::Read(reply)) => {
            reply.iter().all(|it| values.contains(it)) && values.iter().all(|it| reply.contains(it))
        }
        (Data::Counter | Data::Bank, Request::Read(reply)) => {
            reply.iter().sum::<i64>() == correct(data, values).iter().sum::<i64>()
        }
        (_, Request::Read(reply)) => *reply == correct(data, values),
    };
    is_possible.then_some(next)
}

fn has_order(data: Data, values: &[i64], calls: &[Call]) -> bool {
    let Some(first_return) = calls.iter().map(|it| it.2).min() else { return true };
    (0..calls.len()).filter(|at| calls[*at].1 <= first_return).any(|at| {
        let rest = [&calls[..at], &calls[at + 1..]].concat();
        after(data, values, &calls[at].0).is_some_and(|next| has_order(data, &next, &rest))
    })
}

/// The requests of a correct store, which end with two reads. `written` has a value for each write,
/// and 0 for each read. The store forgets the write at the position `forgotten`.
fn run(data: Data, written: &[i64], forgotten: Option<usize>) -> Vec<Request> {
    let is_unique = matches!(data, Data::Set | Data::ListAppend | Data::RwRegister | Data::Log);
    // A log is polled once, because polls may lag.
    let mut written = Vec::from_iter(written.iter().filter(|it| data != Data::Log || **it > 0));
    written.extend(if data == Data::Log { &[0][..] } else { &[0, 0] });
    let mut values = Vec::new();
    let request = |(at, value): (usize, &i64)| {
        let writes = if data == Data::Mutex { values.is_empty() } else { *value > 0 };
        let request = if writes && data != Data::Ids {
            Request::Write(if is_unique { at as i64 + 1 } else { *value })
        } else {
            Request::Read(correct(data, &values))
        };
        if !writes || forgotten != Some(at) {
            values = after(data, &values, &request).expect("the store is correct");
        }
        request
    };
    written.into_iter().enumerate().map(request).collect()
}

/// The function of a request in Jepsen's words, with the values of its call and its return.
fn words(data: Data, request: &Request) -> (&'static str, String, String) {
    let list = |all: Vec<String>| format!("[{}]", all.join(" "));
    let (value, one, all) = match request {
        Request::Write(value) => (Some(*value), String::new(), Vec::new()),
        Request::Read(reply) => {
            (None, reply.first().map_or("nil".to_owned(), i64::to_string), reply.clone())
        }
    };
    let shown =
        if all.is_empty() { one.clone() } else { list(all.iter().map(i64::to_string).collect()) };
    let same = |name, value: String| (name, value.clone(), value);
    let read = |name, reply| (name, "nil".to_owned(), reply);
    let in_txn = |reply| ("txn", "[[:r :x nil]]".to_owned(), format!("[[:r :x {reply}]]"));
    match (data, value) {
        (Data::Text, Some(it)) => same("append", it.to_string()),
        (Data::Counter | Data::Set, Some(it)) => same("add", it.to_string()),
        (Data::Queue | Data::Fifo, Some(it)) => same("enqueue", it.to_string()),
        (Data::Mutex, _) => same(if value.is_some() { "acquire" } else { "release" }, "nil".into()),
        (Data::Bank, Some(it)) => same("transfer", format!("{{:from 0, :to 1, :amount {it}}}")),
        (Data::ListAppend, Some(it)) => same("txn", format!("[[:append :x {it}]]")),
        (Data::RwRegister, Some(it)) => same("txn", format!("[[:w :x {it}]]")),
        (Data::Log, Some(it)) => {
            ("send", format!("[[:send :x {it}]]"), format!("[[:send :x [{it} {it}]]]"))
        }
        (_, Some(it)) => same("write", it.to_string()),
        (Data::Text | Data::Set | Data::Bank, None) => read("read", shown),
        (Data::Queue | Data::Fifo, None) => read("dequeue", one),
        (Data::Ids, None) => read("generate", one),
        (Data::ListAppend, None) => in_txn(shown),
        (Data::RwRegister, None) => in_txn(one),
        (Data::Log, None) => {
            let messages = list(all.iter().map(|it| format!("[{it} {it}]")).collect());
            ("poll", "[[:poll]]".to_owned(), format!("[[:poll {{:x {messages}}}]]"))
        }
        (_, None) => read("read", one),
    }
}

/// The history in Jepsen's format, and whether the judge passes it.
fn passes(data: Data, calls: &[Call]) -> (String, bool) {
    let mut lines = Vec::new();
    for (process, (request, call, end)) in calls.iter().enumerate() {
        let (function, asked, answer) = words(data, request);
        for (at, kind, value) in [(call, "invoke", asked), (end, "ok", answer)] {
            let line =
                format!("{{:process {process}, :type :{kind}, :f :{function}, :value {value}}}\n");
            lines.push((at, line));
        }
    }
    lines.sort();
    let text = String::from_iter(lines.into_iter().map(|(_, line)| line));
    let is_weak = matches!(data, Data::Counter | Data::Set | Data::Queue);
    let guarantee = is_weak.then_some(Guarantee::Linearizable);
    let initial = (data == Data::Bank).then_some(Value::Int(TOTAL));
    let question = Question { data: Some(data), guarantee, initial, ..Question::default() };
    let judged = try_judge(&text, &question);
    (text, judged.is_ok_and(|it| *it.overall() == Verdict::Kept))
}

/// Every way to damage the request at the position `at`.
fn damaged(data: Data, written: &[i64], at: usize) -> Vec<Vec<Request>> {
    let whole = run(data, written, None);
    let at = at % whole.len();
    let with = |requests: &[Request]| [&whole[..at], requests, &whole[at + 1..]].concat();
    let twice = with(&[whole[at].clone(), whole[at].clone()]);
    match &whole[at] {
        Request::Write(_) if data == Data::Log => vec![with(&[]), run(data, written, Some(at))],
        Request::Write(_) => vec![twice, with(&[]), run(data, written, Some(at))],
        Request::Read(reply) => {
            let is_list =
                matches!(data, Data::Text | Data::Set | Data::Bank | Data::ListAppend | Data::Log);
            let repeated = (0..reply.len()).filter(|_| is_list);
            let repeated = repeated.map(|it| [&reply[..=it], &reply[it..]].concat());
            let replies = repeated.chain([Vec::new()]).map(|it| with(&[Request::Read(it)]));
            replies.chain([twice]).collect()
        }
    }
}

proptest! {
    #![proptest_config(crate::cases(1000))]

    #[test]
    fn a_damaged_history_passes_only_if_it_has_an_order(
        written in prop::collection::vec(prop_oneof![Just(0_i64), 1_i64..3], 1..6),
        lengths in prop::collection::vec(0_usize..3, 8),
        at in 0_usize..8,
    ) {
        for data in KINDS {
            let timed = |requests: Vec<Request>| {
                // An operation overlaps with up to two later ones.
                let end = |at: usize| 2 * (at + if data == Data::Log { 0 } else { lengths[at] }) + 1;
                Vec::from_iter(requests.into_iter().enumerate().map(|(at, it)| (it, 2 * at, end(at))))
            };
            let (text, is_passed) = passes(data, &timed(run(data, &written, None)));
            prop_assert!(is_passed, "a valid history of {data} does not pass:\n{text}");
            for calls in damaged(data, &written, at).into_iter().map(timed) {
                let (text, is_passed) = passes(data, &calls);
                prop_assert!(!is_passed || has_order(data, &[], &calls), "{data}:\n{text}");
            }
        }
    }
}
