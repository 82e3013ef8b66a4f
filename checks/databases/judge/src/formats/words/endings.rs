//! Lists the words with which test clients log that an operation has begun, and how it has ended.

use super::names::{plain, split};
use crate::value::Value;

/// How an operation ended, in the words of its client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum End {
    /// The operation took effect.
    Ok,
    /// The operation had no effect, and never will.
    Failed,
    /// The operation may have taken effect.
    Unknown,
}

/// Whether a word says that an operation begins.
pub(crate) fn begins(word: &str) -> bool {
    let word = bare(word.strip_prefix(':').unwrap_or(word));
    word == "invoke"
        || matches!(
            plain(word).as_str(),
            "invoke"
                | "invoked"
                | "invocation"
                | "call"
                | "called"
                | "start"
                | "started"
                | "begin"
                | "began"
                | "request"
                | "req"
                | "requested"
                | "issue"
                | "issued"
                | "send"
                | "sent"
        )
}

/// Strips a generic word from a phrase such as `op start` or `response received`.
fn bare(word: &str) -> &str {
    let general = ["op", "operation", "request", "command", "call", "response", "reply"];
    let rest = word.split_once([' ', '_', '-']);
    let rest =
        rest.filter(|(first, _)| general.iter().any(|word| word.eq_ignore_ascii_case(first)));
    rest.map_or(word, |(_, rest)| rest)
}

/// The outcome that a value names, also behind the name of its type: `STATUS_OK`, `Status.FAILED`,
/// `PutOk`.
pub(crate) fn named_end(value: &Value) -> Option<End> {
    match value.word() {
        Some("Y" | "y" | "T" | "t") => return Some(End::Ok),
        Some("N" | "n" | "F" | "f") => return Some(End::Failed),
        _ => {}
    }
    if let Some(end) = end(value) {
        return Some(end);
    }
    let words = split(value.word()?);
    let negates =
        |word: &String| matches!(word.as_str(), "not" | "no" | "never" | "without" | "un");
    // What follows a negation belongs to it.
    let last = words.iter().position(negates).unwrap_or(words.len() - 1);
    let named = (1..=last).find_map(|start| end(&Value::text(&words[start..].concat())));
    // `ok after 2 retries`
    let first = || end(&Value::text(&words[0])).filter(|_| !words.iter().any(negates));
    named.or_else(first)
}

/// Whether a text is an error of Redis that says why a command was not executed.
pub(crate) fn is_refusal(text: &str) -> bool {
    let first = text.trim_start_matches(['-', '(']).split([' ', ')']).next().unwrap_or_default();
    let codes = [
        "READONLY",
        "MOVED",
        "ASK",
        "CLUSTERDOWN",
        "LOADING",
        "OOM",
        "WRONGTYPE",
        "NOAUTH",
        "NOPERM",
        "NOREPLICAS",
        "MISCONF",
        "EXECABORT",
        "MASTERDOWN",
        "TRYAGAIN",
    ];
    codes.contains(&first)
}

/// Whether a line of a log reports an error.
pub(crate) fn names_a_failure(line: &str) -> bool {
    let is_error = |word: &String| {
        let errors = [
            "error",
            "exception",
            "fail",
            "failed",
            "failure",
            "timeout",
            "refused",
            "aborted",
            "lost",
        ];
        errors.contains(&word.as_str())
    };
    line.contains("timed out") || split(line).iter().any(is_error)
}

/// The outcome that a word, number or boolean names.
pub(crate) fn end(value: &Value) -> Option<End> {
    let word = match value {
        Value::Bool(true) => return Some(End::Ok),
        Value::Bool(false) => return Some(End::Failed),
        Value::Nil => return Some(End::Unknown),
        Value::Int(code) => return http(*code),
        Value::Text(_) => match value.word()?.trim() {
            // The usual words come first, since they take the least time.
            "ok" => return Some(End::Ok),
            "fail" => return Some(End::Failed),
            "info" => return Some(End::Unknown),
            "✓" | "✔" | "✔️" | "☑" | "✅" => return Some(End::Ok),
            "✗" | "✘" | "✕" | "❌" | "✖" => return Some(End::Failed),
            word => plain(bare(word)),
        },
        _ => return None,
    };
    if word.is_empty() && value.word().is_some_and(|word| !word.trim().is_empty()) {
        return None;
    }
    Some(match word.as_str() {
        "ok" | "okay" | "success" | "successful" | "succeeded" | "true" | "yes" | "done"
        | "ack" | "acked" | "acknowledged" | "committed" | "commit" | "complete" | "completed"
        | "end" | "ended" | "finish" | "finished" | "return" | "returned" | "ret" | "response"
        | "resp" | "reply" | "applied" | "acquired" | "granted" | "released" | "found" | "hit"
        | "created" | "updated" | "deleted" | "inserted" | "stored" | "passed" | "pass"
        | "respond" | "responded" | "received" | "result" => End::Ok,
        "fail" | "failed" | "failure" | "false" | "no" | "unsuccessful" | "notstored"
        | "reject" | "rejected" | "refused" | "abort" | "aborted" | "denied" | "conflict"
        | "rollback" | "rolledback" | "nack" | "mismatch" | "skipped" | "miss" | "missing"
        | "absent" | "busy" | "notacquired" | "notapplied" | "notfound" | "nok" | "notok"
        | "preconditionfailed" | "failedprecondition" | "invalidargument" | "alreadyexists"
        | "permissiondenied" | "unauthenticated" | "unimplemented" | "outofrange" => End::Failed,
        "error" | "err" | "errored" | "info" | "unknown" | "timeout" | "timedout" | "exception"
        | "crash" | "crashed" | "indeterminate" | "maybe" | "pending" | "lost" | "cancelled"
        | "canceled" | "disconnected" | "connectionreset" | "unavailable" | "uncertain"
        | "noresponse" | "noreply" | "interrupted" | "unanswered" | "ambiguous" | "hung"
        | "inprogress" | "unfinished" | "deadlineexceeded" | "resourceexhausted" | "internal"
        | "dataloss" | "none" | "null" | "nil" | "" => End::Unknown,
        // Such as `200 OK` and `HTTP 500`.
        _ => {
            match word.strip_prefix("http").unwrap_or(&word).get(..3).unwrap_or_default().parse() {
                Ok(code) => return http(code),
                Err(_) if names_a_timeout(&word) => End::Unknown,
                Err(_) => return None,
            }
        }
    })
}

/// The outcome that a status code of HTTP names.
const fn http(code: i64) -> Option<End> {
    match code {
        200..300 => Some(End::Ok),
        // The server may have gone on after it gave up waiting.
        408 | 500..600 => Some(End::Unknown),
        400..500 => Some(End::Failed),
        _ => None,
    }
}

fn names_a_timeout(plain: &str) -> bool {
    let losses = [
        "timeout",
        "timedout",
        "reset",
        "disconnect",
        "brokenpipe",
        "connectionaborted",
        "eof",
        "closed",
        "exception",
        "unavailable",
        "cancel",
        "interrupt",
        "lost",
    ];
    losses.iter().any(|loss| plain.contains(loss))
}

/// Whether an outcome says that something is missing which may be the key. A missing leader is not.
pub(crate) fn may_miss_the_key(outcome: &Value) -> bool {
    const OF_CLUSTERS: &str =
        "leader primary master host lookup route session table region shard replica member peer";
    let Value::Text(text) = outcome else { return false };
    let is_of_the_cluster = |word: &String| OF_CLUSTERS.split(' ').any(|it| it == word);
    let whole = plain(text);
    NOT_FOUND.iter().any(|it| whole.contains(it)) && !split(text).iter().any(is_of_the_cluster)
}

const NOT_FOUND: [&str; 2] = ["notfound", "doesnotexist"];

/// Whether an outcome says that there is nothing under the key.
pub(crate) fn is_absence(outcome: &Value) -> bool {
    const OF_KEYS: &str = "key keys value record document item entry object row";
    const GENERAL: &str = "err error e status http code";
    let Value::Text(text) = outcome else { return false };
    let is_in = |list: &str, word: &str| list.split(' ').any(|it| it == word);
    // The words before the phrase are its subject, as in `leader not found`.
    let is_of_the_key = |clause: &str| {
        let words = split(clause);
        let is_phrase =
            |at: &usize| NOT_FOUND.iter().any(|it| words[*at..].concat().starts_with(it));
        let is_general = |word: &String| is_in(GENERAL, word) || word.parse::<u16>().is_ok();
        (0..words.len()).find(is_phrase).is_some_and(|at| {
            words[..at].iter().all(is_general) || words[..at].iter().any(|it| is_in(OF_KEYS, it))
        })
    };
    let whole = plain(text);
    matches!(&*whole, "miss" | "missing" | "absent" | "redisnil" | "sqlnorowsinresultset")
        || ["nosuchkey", "keyerror", "nokey", "missingkey", "keynotfound"]
            .iter()
            .any(|it| whole.contains(it))
        || may_miss_the_key(outcome) && text.split([':', '=']).any(is_of_the_key)
}

/// Whether a word stands for no value.
pub(crate) fn is_nothing(word: &str) -> bool {
    word.len() <= "<none>".len() && matches!(plain(word).as_str(), "" | "none" | "null" | "nil")
}

/// Whether an error is a refusal, or says that the outcome is not known, as a timeout does.
pub(crate) fn is_understood(told: &Value) -> bool {
    *told == Value::Bool(true)
        || error(told) == End::Failed
        || end(told) == Some(End::Unknown)
        || names_a_timeout(&plain(&told.to_string()))
}

/// Whether a word in the place of an error may say that there was none.
pub(crate) fn may_be_success(word: &str) -> bool {
    let denies = |part: &String| {
        matches!(part.as_str(), "not" | "no" | "cannot" | "err" | "wrong" | "unable")
    };
    plain(word).contains("noerr") || !(names_a_failure(word) || split(word).iter().any(denies))
}

/// Whether a field for errors is empty.
pub(crate) fn is_no_error(error: &Value) -> bool {
    match error {
        Value::Nil | Value::Bool(false) | Value::Int(0) => true,
        Value::Text(text) => {
            matches!(plain(text).as_str(), "" | "none" | "null" | "nil" | "ok" | "false" | "0")
        }
        Value::List(all) | Value::Set(all) => all.is_empty(),
        Value::Map(all) => all.is_empty(),
        _ => false,
    }
}

/// The outcome that an error text names. Only some errors exclude an effect.
pub(crate) fn error(error: &Value) -> End {
    if error.word().is_some_and(is_refusal) {
        return End::Failed;
    }
    let text = plain(&error.to_string());
    let refusals = [
        "refused",
        "reject",
        "conflict",
        "denied",
        "precondition",
        "mismatch",
        "rolledback",
        "rollback",
        "serializ",
        "deadlock",
        "readonly",
        "invalid",
        "didnotsucceed",
        "casfailed",
        "alreadyexists",
        "notfound",
        "duplicatekey",
        "aborted",
    ];
    let excludes = refusals.iter().any(|refusal| text.contains(refusal));
    if excludes && !names_a_timeout(&text) { End::Failed } else { End::Unknown }
}
