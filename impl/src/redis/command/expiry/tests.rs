//! Tests of the expiry commands against a leader.

use holdfast_models::protocol::{Effects, Input, Protocol};
use holdfast_models::single_leader::{Participant, SingleLeader};
use holdfast_models::vocabulary::{
    ClientId, LogPosition, Outcome, Refusal, ReplicaId, Request, RequestId, RequestOptions,
    Timestamp, Token,
};

use super::*;
use crate::native::Failure;
use crate::redis::codec::Response;
use crate::redis::command::execution::Execution;
use crate::redis::command::tests::plan;
use crate::redis::command::{Answered, Expiry, Plan, Planner, Scripts, Watched, present_time};

/// One replica, which answers at once, and a connection.
struct Store {
    replica: Participant,
    requests: u64,
    /// How far its clock is ahead.
    ahead: u64,
    planner: Planner,
}

const POLICY: SingleLeader = SingleLeader::majority(1);

impl Store {
    fn new() -> Self {
        let replica = POLICY.start(ReplicaId(0), None, Timestamp(0), &mut Effects::none());
        let planner = Planner::new(true, Scripts::default()).expiring(Expiry::Possible);
        Self { replica, requests: 0, ahead: 0, planner }
    }

    fn ask(&mut self, operation: Operation) -> (Answered, LogPosition) {
        self.requests += 1;
        let (id, token, terms) =
            (RequestId(self.requests), Token::default(), RequestOptions::default());
        let request = Request { id, token, operation, terms };
        let mut send = || {
            let input = Input::Request { from: ClientId(1), request: request.clone() };
            let (now, mut effects) = (present_time().plus(self.ahead), Effects::none());
            POLICY.step(ReplicaId(0), &mut self.replica, now, input, &mut effects);
            effects.reply.pop().expect("it answers at once").1
        };
        // A gateway repeats a read for which the leader had to delete something first.
        let reply = Some(send())
            .filter(|it| it.outcome != Outcome::Refused(Refusal::ReadAgain))
            .unwrap_or_else(send);
        let answered = match reply.outcome {
            Outcome::Refused(refusal) => Err(Failure::Refused(refusal)),
            outcome => Ok(outcome),
        };
        (answered, reply.token.0)
    }

    fn say(&mut self, words: &str) -> Response {
        let plan = self.planner.plan(words.split(' ').map(Vec::from).collect());
        Execution::of(plan, &mut Watched::new())
            .run(|operations| operations.into_iter().map(|it| self.ask(it)).collect())
    }

    #[track_caller]
    fn expect<const N: usize>(&mut self, said: [(&str, Response); N]) {
        for (words, expected) in said {
            assert_eq!(self.say(words), expected, "{words}");
        }
    }

    /// Executes the commands as one transaction.
    fn transact(&mut self, commands: &[&str]) -> Response {
        assert_eq!(self.say("MULTI"), Response::OK);
        for words in commands {
            assert_eq!(self.say(words), Response::simple("QUEUED"), "{words}");
        }
        self.say("EXEC")
    }
}

use Response::{Integer, Nil};

fn bulk(text: &str) -> Response {
    Response::bulk(text)
}

fn error(text: &str) -> Response {
    Response::Error(text.to_owned())
}

#[test]
fn a_cached_value_expires() {
    let mut store = Store::new();
    store.expect([
        ("SETEX page 60 hello", Response::OK),
        ("TTL page", Integer(60)),
        ("GET page", bulk("hello")),
        ("STRLEN page", Integer(5)),
        ("TTL nothing", Integer(-2)),
        ("EXPIRE nothing 60", Integer(0)),
    ]);
    store.ahead = 60_000;
    store.expect([("EXISTS page", Integer(0)), ("GET page", Nil), ("TTL page", Integer(-2))]);
    store.ahead = 0;
    store.expect([("GET page", Nil), ("DEL page", Integer(0))]);
}

#[test]
fn a_lock_is_free_again_after_its_time() {
    let mut store = Store::new();
    store.expect([
        ("SET lock one NX PX 10000", Response::OK),
        ("SET lock two NX PX 10000", Nil),
        ("SET lock two PX 10000 NX GET", bulk("one")),
        ("GET lock", bulk("one")),
    ]);
    store.ahead = 10_001;
    store.expect([
        ("SET lock two NX PX 20000", Response::OK),
        ("GETDEL lock", bulk("two")),
        ("SET lock three XX EX 10", Nil),
        ("SETNX lock three", Integer(1)),
        ("TTL lock", Integer(-1)),
    ]);
}

#[test]
fn a_new_value_ends_the_time_to_live_and_a_change_keeps_it() {
    let mut store = Store::new();
    for (words, expected) in [
        ("SET k 5 KEEPTTL", 60),
        ("INCR k", 60),
        ("APPEND k 0", 60),
        ("GETEX k", 60),
        ("GETEX k EX 50", 50),
        ("EXPIRE k 70 GT", 70),
        ("EXPIRE k 50 GT", 60),
        ("EXPIRE k 50 XX", 50),
        ("EXPIRE k 40 LT XX", 40),
        ("EXPIRE k 70 XX LT", 60),
        ("EXPIRE k 50 NX", 60),
        ("PERSIST k", -1),
        ("GETEX k PERSIST", -1),
        ("SET k 5", -1),
        ("SET k 5 XX", -1),
        ("SET k 5 GET", -1),
        ("GETSET k 5", -1),
        ("MSET k 5", -1),
        ("EXPIRE k 0", -2),
        ("EXPIREAT k 1", -2),
        ("DEL k", -2),
    ] {
        store.say("SETEX k 60 1");
        store.say(words);
        assert_eq!(store.say("TTL k"), Integer(expected), "{words}");
    }
}

#[test]
fn transactions_set_and_keep_deadlines() {
    let mut store = Store::new();
    let all = |responses: &[Response]| Response::Array(responses.to_vec());
    // A rate limit.
    let limited = ["INCR n", "EXPIRE n 60 NX", "TTL n"];
    assert_eq!(store.transact(&limited), all(&[Integer(1), Integer(1), Integer(60)]));
    assert_eq!(store.transact(&limited), all(&[Integer(2), Integer(0), Integer(60)]));
    assert_eq!(store.transact(&["APPEND n 0"]), all(&[Integer(2)]));
    store.expect([("TTL n", Integer(60)), ("GET n", bulk("20"))]);
    let replaced = ["SET n 1", "TTL n", "SETEX m 50 1", "INCR m", "TTL m", "PERSIST n"];
    let expected = [Response::OK, Integer(-1), Response::OK, Integer(2), Integer(50), Integer(0)];
    assert_eq!(store.transact(&replaced), all(&expected));
    store.expect([("TTL n", Integer(-1)), ("TTL m", Integer(50))]);
    store.transact(&["SET at 1 PXAT 4000000000123", "INCR at"]);
    store.expect([("PEXPIRETIME at", Integer(4_000_000_000_123))]);
    store.ahead = 50_000;
    assert_eq!(store.transact(&["INCR m", "TTL m"]), all(&[Integer(1), Integer(-1)]));
}

#[test]
fn invalid_times_and_options_are_refused_as_by_redis() {
    let mut store = Store::new();
    let number = "ERR value is not an integer or out of range";
    let options = "ERR NX and XX, GT or LT options at the same time are not compatible";
    store.expect([
        ("SETEX k 0 v", error("ERR invalid expire time in 'setex' command")),
        ("SET k v PX -1", error("ERR invalid expire time in 'set' command")),
        ("GETEX k EX 0", error("ERR invalid expire time in 'getex' command")),
        ("EXPIRE k 9223372036854775807", error("ERR invalid expire time in 'expire' command")),
        ("PEXPIRE k 9223372036854775807", error("ERR invalid expire time in 'pexpire' command")),
        ("SET k v EX", error("ERR syntax error")),
        ("SET k v EX 1 PX 1", error("ERR syntax error")),
        ("SET k v EX 1 KEEPTTL", error("ERR syntax error")),
        ("GETEX k EX 1 PX 1", error("ERR syntax error")),
        ("SET k v EX soon", error(number)),
        ("EXPIRE k soon", error(number)),
        ("EXPIRE k 1 NX GT", error(options)),
        ("EXPIRE k 1 NOW", error("ERR Unsupported option NOW")),
        ("GET k", Nil),
    ]);
    let Response::Error(text) = store.say("SET \0expires:k 1") else { panic!("it is reserved") };
    assert!(text.starts_with("ERR names that begin with"), "{text}");
}

#[test]
fn other_stores_name_the_reason_why_keys_do_not_expire() {
    for (expiry, reason) in [(Expiry::NoLog, "single-leader"), (Expiry::OtherTicks, "tick")] {
        let mut planner = Planner::new(true, Scripts::default()).expiring(expiry);
        for words in ["EXPIRE k 1", "TTL k", "SETEX k 1 v", "SET k v EX 1", "SET k v KEEPTTL"] {
            let arguments = words.split(' ').map(|word| word.as_bytes().to_vec()).collect();
            let Plan::Answer(Response::Error(text)) = planner.plan(arguments) else {
                panic!("{words} is planned")
            };
            assert!(text.starts_with("NOTSUPPORTED ") && text.contains(reason), "{text}");
        }
    }
    assert!(matches!(plan(vec![b"TTL".to_vec(), b"k".to_vec()]), Plan::Task(_)));
}
