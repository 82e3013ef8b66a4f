//! The names that test clients use for fields.

use super::names::{plain, split};

/// The meaning of a field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    Client,
    /// Whether the entry begins or ends an operation.
    Kind,
    /// The operation's name together with its beginning or end: `write_start`.
    Phrase,
    /// The operation's name.
    Function,
    Key,
    /// The table or bucket of the key.
    Scope,
    /// The argument, and the answer where no other field has it.
    Value,
    /// The expected value of a compare-and-set, or the account that pays.
    From,
    /// The new value of a compare-and-set, or the account that is paid.
    To,
    /// A map or list with the arguments.
    Input,
    Answer,
    /// The outcome.
    Status,
    /// The outcome, where true means a failure.
    Failure,
    /// An error text.
    Error,
    /// The time of the call.
    Call,
    /// The time of the return.
    Return,
    /// The time from the call to the return.
    Duration,
    /// The time of the entry.
    Time,
    /// A number for the operation.
    Id,
    /// The number of a transaction with several entries.
    Transaction,
    /// The place of a message in its log.
    Offset,
    /// The number of changed rows.
    Affected,
    /// The time after which the store drops the value.
    Expiry,
    /// A field that does not affect the verdict.
    Ignored,
}

impl Role {
    /// Whether several fields can have this meaning.
    pub(crate) const fn is_shared(self) -> bool {
        matches!(self, Self::Status | Self::Failure | Self::Error | Self::Scope | Self::Ignored)
    }

    /// The names for `--columns`.
    pub(crate) const NAMED: [(&'static str, Self); 17] = [
        ("client", Self::Client),
        ("type", Self::Kind),
        ("op", Self::Function),
        ("key", Self::Key),
        ("table", Self::Scope),
        ("value", Self::Value),
        ("from", Self::From),
        ("to", Self::To),
        ("args", Self::Input),
        ("output", Self::Answer),
        ("status", Self::Status),
        ("error", Self::Error),
        ("start", Self::Call),
        ("end", Self::Return),
        ("duration", Self::Duration),
        ("time", Self::Time),
        ("ignore", Self::Ignored),
    ];
}

/// The meanings that a field of this name can have, the likeliest first.
pub(crate) fn roles(name: &str) -> &'static [Role] {
    use Role::{
        Affected, Client, Expiry, From, Function, Id, Ignored, Input, Key, Kind, Offset, Phrase,
        Return, Scope, Status, To, Transaction, Value,
    };
    match name {
        "process" | "proc" | "client" | "clientid" | "clientname" | "worker" | "workerid"
        | "session" | "sessionid" | "actor" | "agent" | "goroutine" | "conn" | "connection"
        | "connectionid" | "user" | "userid" | "who" | "vu" | "workername" | "clientno" | "c"
        | "producer" | "consumer" | "publisher" | "subscriber" | "producerid" | "consumerid" => {
            &[Client]
        }
        "caller" | "pod" | "container" | "instance" | "holder" | "participant" | "thread"
        | "threadid" | "threadname" | "tid" | "pid" => &[Client, Ignored],
        "f" | "o" | "op" | "operation" | "function" | "func" | "fn" | "method" | "command"
        | "cmd" | "verb" | "optype" | "operationtype" | "opname" | "query" | "statement"
        | "sql" | "requesttype" | "reqtype" | "httpmethod" => &[Function],
        "type" | "event" | "action" | "kind" | "eventtype" => &[Kind, Phrase, Function, Status],
        "phase" | "stage" | "step" => &[Kind, Status],
        "e" => &[Kind, Return],
        "msg" => &[Kind, Phrase, Function],
        "key" | "keys" | "k" | "register" | "reg" | "keyname" | "object" | "obj" | "resource"
        | "lock" | "lockname" | "lockid" | "path" | "variable" | "var" | "account" | "counter"
        | "row" | "entity" | "record" | "document" | "doc" | "slot" | "cell" => &[Key],
        "target" | "url" | "uri" => &[Key, Ignored],
        "item" => &[Key, Value],
        "name" => &[Function, Key],
        "table" | "bucket" | "namespace" | "db" | "database" | "collection" | "keyspace"
        | "topic" | "queue" | "map" | "hash" | "set" | "schema" | "partition" | "field"
        | "column" | "columnname" | "col" | "attribute" | "property" | "subkey" | "hashfield"
        | "run" | "runid" | "experiment" | "trial" => &[Scope],
        "value" | "values" | "val" | "v" | "arg" | "argument" | "data" | "element" | "elem"
        | "member" | "amount" | "delta" | "by" | "job" | "task" | "payload" | "body"
        | "written" | "writevalue" | "valuewritten" => &[Value],
        "message" => &[Kind, Phrase, Value],
        "from" | "debit" | "payer" | "old" | "oldvalue" | "oldval" | "expected" | "expect"
        | "expectedvalue" | "compare" | "prev" | "previous" => &[From],
        "to" | "credit" | "payee" | "new" | "desired" | "swap" | "update" | "newvalue"
        | "newval" => &[To],
        "input" | "inputs" | "args" | "arguments" | "params" | "parameters" => &[Input],
        "txn" | "tx" | "transaction" | "txid" | "txnid" | "transactionid" | "trx" | "trxid" => {
            &[Input, Transaction]
        }
        "ops" | "operations" | "steps" | "mops" => &[Input],
        "request" | "req" => &[Input, Function, Id],
        "rowsaffected" | "affectedrows" | "affected" | "rowcount" | "modifiedcount"
        | "nmodified" => &[Affected],
        "offset" => &[Offset],
        "ttl" | "expire" | "expiry" | "expires" | "expiresin" | "ex" | "px" | "leasetime" => {
            &[Expiry]
        }
        _ => told(name),
    }
}

/// The meanings of the names of answers and results, and of what only describes an operation.
fn told(name: &str) -> &'static [Role] {
    use Role::{Answer, Error, Failure, Id, Ignored, Kind, Return, Status};
    match name {
        "output" | "outputs" | "answer" | "reply" | "ret" | "res" | "got" | "out" | "observed"
        | "readvalue" | "valueread" | "returnvalue" | "returnedvalue" | "retval"
        | "resultvalue" | "results" | "outputvalue" | "seen" | "actual" | "rows" | "balance"
        | "balances" | "records" | "messages" => &[Answer],
        // Such a field either marks a read, or holds the value that was read.
        "read" | "found" | "exists" | "present" | "hit" => &[Answer, Ignored],
        "result" | "response" | "resp" | "returns" => &[Status, Answer],
        "status" | "outcome" | "state" => &[Kind, Status],
        "ok" | "success" | "acquired" | "granted" | "won" | "succeeded" | "successful"
        | "acked" | "ack" | "acknowledged" | "committed" | "applied" | "code" | "statuscode"
        | "httpstatus" | "httpcode" | "httpstatuscode" | "swapped" | "done" | "completed"
        | "issuccess" | "isok" => &[Status, Return],
        "failed" | "cancelled" | "canceled" | "dropped" | "isfailed" | "timeout" | "timedout"
        | "istimeout" | "aborted" | "iserror" | "haserror" | "crashed" | "rejected" | "lost" => {
            &[Failure, Error]
        }
        "error" | "err" | "exception" | "exc" | "errmsg" | "errormessage" | "errormsg"
        | "errortype" | "exceptiontype" | "failure" | "errors" | "reason" | "traceback"
        | "errorcode" => &[Error],
        "id" | "opid" | "operationid" | "requestid" | "reqid" | "invocationid" | "callid"
        | "correlationid" | "traceid" | "uuid" => &[Id],
        "index" | "seq" | "sequence" | "seqno" | "no" | "number" | "line" | "node" | "nodeid"
        | "host" | "hostname" | "server" | "replica" | "replicaid" | "endpoint" | "addr"
        | "address" | "port" | "region" | "zone" | "level" | "lvl" | "severity" | "loglevel"
        | "logger" | "attempt" | "attempts" | "retries" | "retry" | "metadata" | "source"
        | "note" | "comment" | "comments" | "opindex" | "test" | "seed" | "iteration" | "round" => {
            &[Ignored]
        }
        _ => times(name),
    }
}

/// The meanings of the names of times.
fn times(name: &str) -> &'static [Role] {
    use Role::{Answer, Call, Duration, Function, Return, Status, Time};
    match name {
        "call" => &[Call, Function],
        "s" | "start" | "begin" | "began" | "invoked" | "invoke" | "started" | "startedat"
        | "starttime" | "startts" | "starttimestamp" | "tsstart" | "timestart" | "tstart"
        | "t0" | "begints" | "begintime" | "invokets" | "invoketime" | "invokedat"
        | "invocation" | "inv" | "invocationtime" | "callts" | "calltime" | "calledat"
        | "called" | "sent" | "sentat" | "sendtime" | "requesttime" | "requestts"
        | "requestedat" | "issuedat" | "reqtime" | "beganat" | "starttimeunix" | "tinvoke"
        | "tcall" | "tbegin" | "acquiredat" | "acquiretime" | "lockedat" | "enteredat" => &[Call],
        "return" | "returned" => &[Return, Answer],
        "commit" | "commitat" => &[Return, Status],
        "end" | "ended" | "finish" | "finished" | "finishedat" | "finishtime" | "endtime"
        | "endedat" | "endts" | "endtimestamp" | "tsend" | "timeend" | "tend" | "t1"
        | "returnts" | "returntime" | "returnedat" | "complete" | "completets" | "completetime"
        | "completedat" | "completion" | "completiontime" | "stop" | "stoptime" | "received"
        | "receivedat" | "recvtime" | "responsets" | "responseat" | "respondedat" | "doneat"
        | "ackedat" | "acktime" | "treturn" | "tcomplete" | "tdone" | "releasedat"
        | "releasetime" | "unlockedat" | "exitedat" | "leftat" => &[Return],
        "duration" | "dur" | "latency" | "elapsed" | "took" | "rtt" | "responsetime"
        | "runtime" | "elapsedtime" | "timetaken" => &[Duration],
        "time" | "ts" | "timestamp" | "t" | "at" | "when" | "datetime" | "date" | "walltime"
        | "clock" | "unixtime" | "loggedat" => &[Time],
        _ => &[],
    }
}

/// Splits a field's name from its unit, which is returned as decimal places of a second.
pub(crate) fn unit(written: &str) -> (String, Option<u32>) {
    let name = plain(written);
    if !roles(&name).is_empty() {
        return (name, None);
    }
    let units: [(u32, &[&str]); 4] = [
        (9, &["nanoseconds", "unixnano", "nanos", "nano", "nsec", "ns"]),
        (6, &["microseconds", "unixmicro", "micros", "micro", "usec", "us"]),
        (3, &["milliseconds", "unixmilli", "millis", "milli", "msec", "ms"]),
        (0, &["seconds", "secs", "sec", "s"]),
    ];
    for (digits, names) in units {
        let stem = names.iter().find_map(|unit| name.strip_suffix(unit));
        let is_time =
            |role: &Role| matches!(role, Role::Call | Role::Return | Role::Duration | Role::Time);
        if let Some(stem) = stem.filter(|stem| roles(stem).first().is_some_and(is_time)) {
            return (stem.to_owned(), Some(digits));
        }
    }
    // Numbers of events tell the order, as times do.
    let places = ["sequence", "seq", "index", "idx", "order", "tick", "event", "step"];
    let stem = places.iter().find_map(|place| name.strip_suffix(place));
    let is_end = |role: &Role| matches!(role, Role::Call | Role::Return);
    if let Some(stem) = stem.filter(|stem| roles(stem).first().is_some_and(is_end)) {
        return (stem.to_owned(), None);
    }
    // `Op Value` is the value.
    let general = ["op", "operation", "event", "request", "name"];
    let words = split(written);
    let told = words.iter().filter(|word| !general.contains(&word.as_str()));
    let told: String = told.map(String::as_str).collect();
    if !roles(&told).is_empty() {
        return (told, None);
    }
    // `timestamp_start` is the start.
    let times = ["time", "timestamp", "ts", "at", "date", "datetime", "unix", "epoch"];
    let told = words.iter().filter(|word| !times.contains(&word.as_str()));
    let told: String = told.map(String::as_str).collect();
    if roles(&told).first().is_some_and(is_end) { (told, None) } else { (name, None) }
}

/// Whether a name is that of a field.
pub(crate) fn is_field(name: &str) -> bool {
    !roles(&unit(name).0).is_empty()
}
