//! The names that test clients use for operations.

use super::endings::{End, begins, end};
use super::names::{plain, split};
use crate::data::Data;
use crate::value::Value;

/// The canonical name of an operation, if it is known.
pub(crate) fn function(name: &str) -> Option<&'static str> {
    // The names that judges know stay as they are.
    let known = |name: &str| {
        let of_data = Data::ALL.iter().flat_map(|(data, _)| data.functions());
        of_data.chain(&["txn", "send", "poll", "assign"]).copied().find(|known| *known == name)
    };
    if let Some(known) = known(name) {
        return Some(known);
    }
    let plain = plain(name);
    if let Some(known) = known(&plain) {
        return Some(known);
    }
    Some(match plain.as_str() {
        "r" | "select" | "balance" | "getbalance" | "balances" | "getbalances" | "fetch"
        | "load" | "lookup" | "retrieve" | "smembers" | "members" | "readall" | "getall"
        | "snapshot" | "findone" | "getitem" | "getobject" | "readvalue" | "getvalue"
        | "getkey" => "read",
        "lrange" | "readlist" | "getlist" => "lrange",
        "keyexists" | "containskey" | "haskey" => "exists",
        "sismember" | "ismember" | "includes" | "has" | "member" => "contains",
        "mget" | "multiget" | "getmany" | "batchget" => "mget",
        "mset" | "multiset" | "multiput" | "setmany" | "batchput" => "mset",
        "w" | "wrote" | "store" | "save" | "update" | "upsert" | "overwrite" | "putitem"
        | "updateone" | "replaceone" | "updateitem" | "putobject" | "replace" | "setvalue"
        | "putvalue" | "setkey" => "write",
        "hset" => "hset",
        "hget" => "hget",
        "hdel" => "hdel",
        "hgetall" => "hgetall",
        "hincrby" => "hincrby",
        "insert" | "insertone" | "insertinto" => "insert",
        "compareandset" | "compareandswap" | "cmpxchg" | "compareset" | "compareexchange"
        | "casset" | "testandset" | "checkandset" => "cas",
        "setnx" | "putifabsent" | "create" | "setifabsent" | "setifnotexists" => "create",
        "getset" | "getandset" | "exchange" | "swap" => "exchange",
        "del" | "unset" | "rm" | "unlink" | "deleteone" | "deleteitem" | "deleteobject"
        | "deletekey" => "delete",
        "srem" | "discard" | "removeelement" | "removemember" => "remove",
        "sadd" | "addelement" | "addmember" | "addtoset" | "broadcast" => "add",
        plain => return object(plain),
    })
}

/// The canonical name of an operation on a counter, queue, lock or another object, or around a
/// transaction.
fn object(plain: &str) -> Option<&'static str> {
    Some(match plain {
        "incr" | "incrby" | "deposit" | "addandget" | "incrementandget" | "counteradd" => {
            "increment"
        }
        "fetchadd" | "fetchandadd" | "getandadd" | "getandincrement" => "fetch-add",
        "decr" | "decrby" | "withdraw" | "decrementandget" | "subtract" | "sub" => "decrement",
        "rpush" => "rpush",
        "lpush" => "lpush",
        "enq" | "enqueued" | "push" | "offer" | "produce" | "publish" | "sendmessage" => "enqueue",
        "deq" | "dequeued" | "pop" | "lpop" | "rpop" | "blpop" | "brpop" | "take" | "consume"
        | "receive" | "recv" | "receivemessage" => "dequeue",
        // A client in its critical section, which it has acquired before and releases later.
        "enter"
        | "entered"
        | "entercs"
        | "entercriticalsection"
        | "acquired"
        | "lockacquired"
        | "gotlock" => "enter",
        "leave"
        | "left"
        | "exit"
        | "exited"
        | "exitcs"
        | "leavecs"
        | "leavecriticalsection"
        | "exitcriticalsection" => "leave",
        "released" | "lockreleased" | "unlocked" => "release",
        "trylock" | "tryacquire" | "lockacquire" | "acquirelock" => "acquire",
        "releaselock" | "lockrelease" => "release",
        "begin" | "begintransaction" | "starttransaction" | "begintxn" => "begin",
        "commit" | "committransaction" | "committxn" => "commit",
        "rollback" | "abort" | "aborttransaction" | "rollbacktransaction" => "rollback",
        "nextid" | "newid" | "generateid" | "getid" | "allocateid" => "generate",
        "transaction" | "tx" | "multi" => "txn",
        _ => return None,
    })
}

/// Classifies a word: `Some(None)` marks a call, `Some(Some(end))` marks a return, and `None` is
/// any other word.
pub(crate) fn phase(word: &str) -> Option<Option<End>> {
    // `lock_released` does not mark the return of `lock`.
    let ends = [
        "ok",
        "end",
        "ended",
        "done",
        "finish",
        "finished",
        "complete",
        "completed",
        "succeeded",
        "success",
        "fail",
        "failed",
        "error",
        "timeout",
        "timedout",
        "response",
        "return",
        "returned",
        "acked",
        "acknowledged",
        "answered",
    ];
    let ended = end(&Value::text(word)).filter(|_| ends.contains(&&*plain(word)));
    (ended.is_some() || begins(word)).then_some(ended)
}

/// The canonical name of an operation with its beginning, or with its end: `write_start`,
/// `read finished`.
pub(crate) fn phrase(text: &str) -> Option<(&'static str, Option<End>)> {
    let words = split(text);
    (1..words.len()).rev().find_map(|cut| {
        let name = function(&words[..cut].concat())?;
        phase(&words[cut..].concat()).map(|ended| (name, ended))
    })
}

/// Whether an operation is a query, whose reply is data from the store.
pub(crate) fn asks(function: &str) -> bool {
    matches!(
        function,
        "read"
            | "get"
            | "dequeue"
            | "drain"
            | "generate"
            | "poll"
            | "lrange"
            | "exists"
            | "mget"
            | "hget"
            | "hgetall"
    )
}

/// The canonical name of an operation: `redis.set`, `KV/Get` and `OP_TYPE_READ` are known by their
/// last word.
pub(crate) fn known(name: &str) -> Option<&'static str> {
    let known = function(name);
    if known.is_some() || name.contains([' ', '(']) {
        return known;
    }
    if let Some((first, _)) = name.split_once(':').filter(|(first, _)| !first.is_empty()) {
        // `write:x` has an argument.
        return function(first).is_none().then(|| function(name.rsplit(':').next()?))?;
    }
    let last = name.rsplit(['.', '/']).next().unwrap_or_default();
    let words = split(last);
    let general = ["op", "type", "operation", "kind", "cmd", "command", "action", "request", "req"];
    let own = words.iter().skip_while(|word| general.contains(&word.as_str()));
    let own: Vec<&str> = own.map(String::as_str).collect();
    function(last).or_else(|| function(&own.concat()))
}

/// Whether a value names a known operation, alone or with its arguments.
pub(crate) fn is_function(value: &Value) -> bool {
    let name = match value {
        Value::Map(fields) if fields.len() == 1 => fields[0].0.word(),
        value => value.word(),
    };
    name.is_some_and(|name| {
        let first = name.split([' ', '(', ':']).find(|word| !word.is_empty());
        known(name).is_some() || first.is_some_and(|first| known(first).is_some())
    })
}
