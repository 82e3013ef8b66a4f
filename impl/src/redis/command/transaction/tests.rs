//! Tests which operations and responses `MULTI` and `EXEC` produce with the certification protocol.

use holdfast_models::multi_leader::certification::{Certification, Replica};
use holdfast_models::protocol::{Effects, Input, Protocol};
use holdfast_models::vocabulary::{
    ClientId, LogPosition, Operation, Outcome, Refusal, ReplicaId, Request, RequestId,
    RequestOptions, Timestamp, Token,
};

use super::Watched;
use crate::native::Failure;
use crate::redis::codec::Response;
use crate::redis::command::execution::Execution;
use crate::redis::command::step::{Answered, MOST_OVERTAKEN};
use crate::redis::command::{Expiry, Plan, Planner, Scripts, Step};

/// One replica, which answers at once.
struct Store {
    policy: Certification,
    replica: Replica,
    requests: u64,
    /// Whether the next operation is aborted.
    has_conflict: bool,
}

impl Store {
    fn new() -> Self {
        let policy = Certification::write_sets(1);
        let replica = policy.start(ReplicaId(0), None, Timestamp(0), &mut Effects::none());
        Self { policy, replica, requests: 0, has_conflict: false }
    }

    fn ask(&mut self, operation: &Operation) -> (Answered, LogPosition) {
        if std::mem::take(&mut self.has_conflict) {
            return (Err(Failure::Refused(Refusal::Conflict)), LogPosition::ZERO);
        }
        self.requests += 1;
        let request = Request {
            id: RequestId(self.requests),
            token: Token::default(),
            operation: operation.clone(),
            terms: RequestOptions::default(),
        };
        let mut effects = Effects::none();
        let input = Input::Request { from: ClientId(1), request };
        self.policy.step(ReplicaId(0), &mut self.replica, Timestamp(0), input, &mut effects);
        let (_, reply) = effects.reply.pop().expect("it answers at once");
        let answered = match reply.outcome {
            Outcome::Refused(refusal) => Err(Failure::Refused(refusal)),
            outcome => Ok(outcome),
        };
        (answered, reply.token.0)
    }
}

/// A connection with an open transaction or without one.
struct Connection {
    planner: Planner,
    watched: Watched,
}

impl Connection {
    fn new() -> Self {
        Self {
            planner: Planner::new(true, Scripts::default()).expiring(Expiry::Possible),
            watched: Watched::new(),
        }
    }

    /// Sends a command. `between` runs after each round of operations.
    fn say_while(
        &mut self,
        store: &mut Store,
        words: &str,
        mut between: impl FnMut(&mut Store),
    ) -> Response {
        let plan = self.planner.plan(words.split(' ').map(Vec::from).collect());
        let mut execution = Execution::of(plan, &mut self.watched);
        let response = execution.run(|operations| {
            let answers = operations.iter().map(|operation| store.ask(operation)).collect();
            between(store);
            answers
        });
        assert!(execution.task().is_none_or(|task| task.put_watched(&mut self.watched)));
        response
    }

    fn say(&mut self, store: &mut Store, words: &str) -> Response {
        self.say_while(store, words, |_| ())
    }

    fn queue(&mut self, store: &mut Store, commands: &[&str]) {
        assert_eq!(self.say(store, "MULTI"), Response::OK);
        for words in commands {
            assert_eq!(self.say(store, words), Response::simple("QUEUED"), "{words}");
        }
    }
}

fn write(key: &str, value: &str) -> Operation {
    Operation::Write { key: key.into(), value: value.into() }
}

#[test]
fn each_command_sees_the_writes_of_earlier_ones() {
    use Response::{Array, Integer, Nil};
    let (mut store, mut one) = (Store::new(), Connection::new());
    store.ask(&write("old", "7")).0.expect("there is no conflict");
    let commands = [
        ("DEL old", Integer(1)),
        ("INCR old", Integer(1)),
        ("SET x 1", Response::OK),
        ("INCR x", Integer(2)),
        ("APPEND x 0", Integer(2)),
        ("GETSET x 7", Response::bulk("20")),
        ("SETNX x 8", Integer(0)),
        ("SET y 1 NX GET", Nil),
        ("MGET x y z", Array(vec![Response::bulk("7"), Response::bulk("1"), Nil])),
        ("MSET a 1 b 2 a 3", Response::OK),
        ("DEL a a c", Integer(1)),
        ("GETDEL b", Response::bulk("2")),
        ("EXISTS a b x", Integer(1)),
        ("STRLEN x", Integer(1)),
        ("TYPE b", Response::simple("none")),
        ("DECRBY n 3", Integer(-3)),
        ("ECHO hello", Response::bulk("hello")),
        ("PING", Response::simple("PONG")),
    ];
    one.queue(&mut store, &commands.each_ref().map(|(words, _)| *words));
    let expected = commands.map(|(_, response)| response);
    assert_eq!(one.say(&mut store, "EXEC"), Array(expected.into()));
    let shown = Array(vec![Nil, Nil, Response::bulk("-3"), Response::bulk("7")]);
    assert_eq!(one.say(&mut store, "MGET a b n x"), shown);
    let copy = store.replica.copy().expect("it keeps a log");
    assert_eq!(copy.durable.log.last_position(), LogPosition(2), "it was one transaction");
}

#[test]
fn a_transaction_whose_reads_changed_is_retried() {
    let (mut store, mut one) = (Store::new(), Connection::new());
    one.queue(&mut store, &["INCR n", "GET other"]);
    let mut meanwhile = vec![write("other", "new"), write("n", "10")];
    let response = one.say_while(&mut store, "EXEC", |store| {
        if let Some(operation) = meanwhile.pop() {
            store.ask(&operation).0.expect("there is no conflict");
        }
    });
    let expected = vec![Response::Integer(11), Response::bulk("new")];
    assert_eq!(response, Response::Array(expected));
}

#[test]
fn a_transaction_that_always_conflicts_ends_without_an_effect() {
    let (mut store, mut one) = (Store::new(), Connection::new());
    one.queue(&mut store, &["APPEND x !"]);
    let mut turns = 0;
    let response = one.say_while(&mut store, "EXEC", |store| {
        turns += 1;
        let _ = store.ask(&write("x", &turns.to_string()));
    });
    let Response::Error(text) = response else { panic!("{response:?}") };
    assert!(text.starts_with("TRYAGAIN "), "{text}");
    assert_eq!(turns, 2 * (usize::from(MOST_OVERTAKEN) + 1));
    assert_eq!(one.say(&mut store, "GET x"), Response::bulk(turns.to_string()));
}

#[test]
fn a_key_is_watched_from_its_first_watch_until_exec() {
    let (mut store, mut one) = (Store::new(), Connection::new());
    assert_eq!(one.say(&mut store, "WATCH x"), Response::OK);
    store.ask(&write("x", "1")).0.expect("there is no conflict");
    assert_eq!(one.say(&mut store, "WATCH x"), Response::OK);
    one.queue(&mut store, &["PING"]);
    assert_eq!(one.say(&mut store, "EXEC"), Response::NoArray, "it had changed before that");
    for commands in [&["SET y 1"][..], &["GET y"], &["PING"], &[]] {
        let (_, before) = store.ask(&write("x", "1"));
        assert_eq!(one.say(&mut store, "WATCH x"), Response::OK);
        store.ask(&write("x", "1")).0.expect("there is no conflict");
        one.queue(&mut store, commands);
        assert_eq!(one.say(&mut store, "EXEC"), Response::NoArray, "{commands:?}, {before}");
        assert!(one.watched.is_empty());
    }
    one.queue(&mut store, &["SET y 1"]);
    assert_eq!(one.say(&mut store, "EXEC"), Response::Array(vec![Response::OK]));
}

#[test]
fn a_watched_key_that_changes_during_exec_aborts_it() {
    let (mut store, mut one) = (Store::new(), Connection::new());
    assert_eq!(one.say(&mut store, "WATCH x"), Response::OK);
    one.queue(&mut store, &["INCR n"]);
    let mut is_first = true;
    let response = one.say_while(&mut store, "EXEC", |store| {
        if std::mem::take(&mut is_first) {
            store.ask(&write("x", "1")).0.expect("there is no conflict");
        }
    });
    assert_eq!(response, Response::NoArray);
    assert_eq!(one.say(&mut store, "GET n"), Response::Nil);
}

#[test]
fn a_command_that_is_not_allowed_in_transactions_aborts_one() {
    for words in [
        "FLUSHALL",
        "FLUSHDB",
        "DBSIZE",
        "WAIT 1 0",
        "INFO",
        "SIBLINGS x",
        "GET",
        "BOGUS",
        "SCRIPT FLUSH",
    ] {
        let (mut store, mut one) = (Store::new(), Connection::new());
        assert_eq!(one.say(&mut store, "WATCH x"), Response::OK);
        one.queue(&mut store, &["SET x 1"]);
        let refused = one.say(&mut store, words);
        assert!(
            matches!(refused, Response::Error(_) | Response::Unknown(_)),
            "{words}: {refused:?}"
        );
        assert_eq!(one.say(&mut store, "SET x 2"), Response::simple("QUEUED"));
        let Response::Error(text) = one.say(&mut store, "EXEC") else { panic!("{words}") };
        assert!(text.starts_with("EXECABORT "), "{text}");
        assert!(one.watched.is_empty());
        assert_eq!(one.say(&mut store, "GET x"), Response::Nil);
    }
}

#[test]
fn the_size_of_a_transaction_is_bounded() {
    let (mut store, mut one) = (Store::new(), Connection::new());
    one.queue(&mut store, &["PING"; 1_024]);
    let Response::Error(text) = one.say(&mut store, "PING") else { panic!("it has room") };
    assert!(text.starts_with("ERR a transaction has at most"), "{text}");
    let Response::Error(text) = one.say(&mut store, "EXEC") else { panic!("it goes on") };
    assert!(text.starts_with("EXECABORT "), "{text}");
}

#[test]
fn a_command_on_one_key_is_retried_after_a_conflict() {
    let (mut store, mut one) = (Store::new(), Connection::new());
    // The answer is replaced by a conflict, as if the replica had not known of a concurrent write.
    let mut task = match one.planner.plan(vec![b"SET".to_vec(), b"x".to_vec(), b"1".to_vec()]) {
        Plan::Task(task) => task,
        other => panic!("{other:?}"),
    };
    let conflict = || Err(Failure::Refused(Refusal::Conflict));
    let Step::Ask(asked) = task.begin() else { panic!("it asks") };
    for _ in 0..MOST_OVERTAKEN {
        assert_eq!(task.resume(vec![conflict()]), Step::Ask(asked.clone()));
    }
    let Step::Answer(Response::Error(text)) = task.resume(vec![conflict()]) else {
        panic!("it goes on")
    };
    assert!(text.starts_with("TRYAGAIN "), "{text}");
    assert_eq!(one.say(&mut store, "GET x"), Response::Nil);
}

/// Under certification, the deletion of an expired key can make a read conflict.
#[test]
fn a_read_without_watched_keys_is_repeated_after_a_conflict() {
    for (before, last) in
        [(&["MULTI", "GET x"][..], "EXEC"), (&[], "APPEND x 1"), (&[], "WATCH x y")]
    {
        let (mut store, mut one) = (Store::new(), Connection::new());
        before.iter().for_each(|command| drop(one.say(&mut store, command)));
        let plan = one.planner.plan(last.split(' ').map(Vec::from).collect());
        let mut execution = Execution::of(plan, &mut one.watched);
        let (read, conflict) = (execution.begin(), Err(Failure::Refused(Refusal::Conflict)));
        assert!(matches!(read, Step::Ask(_)), "{last} needs the store");
        assert_eq!(execution.resume(vec![conflict], LogPosition::ZERO), read);
    }
}

/// Under certification, a read loses against another replica that deletes the same expired key.
#[test]
fn a_conflict_on_a_key_that_is_not_watched_does_not_abort_exec() {
    let (mut store, mut one) = (Store::new(), Connection::new());
    assert_eq!(one.say(&mut store, "WATCH x"), Response::OK);
    one.queue(&mut store, &["GET y"]);
    store.has_conflict = true;
    assert_eq!(one.say(&mut store, "EXEC"), Response::Array(vec![Response::Nil]));
    assert!(!store.has_conflict);
}
