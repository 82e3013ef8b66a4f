//! Compares the reference, which specifies the answers that clients may get, with Redis. One client
//! runs random programs with `WATCH` and TTLs. The reference has to allow each answer of Redis, and
//! to reject another TTL or the commit of an `EXEC` that Redis has aborted.

use std::time::{Duration, Instant};

use holdfast_models::vocabulary::{
    Key, LogPosition, Only, Operation, Outcome, Refusal, ReplicaId, Timed, Token, Until, Value,
};
use holdfast_reference::consistency::History;
use holdfast_reference::{Consistency, Reference, Verdict};

use super::{Random, Redis};
use crate::support::{Wire, skipped};

const REFERENCE: Reference =
    Reference::new(Consistency::LINEARIZABLE).with_one_log().with_one_leader();

/// A TTL that ends during a program, and one that does not, in milliseconds.
const TTLS: [u64; 3] = [6, 6, 10_000_000];

/// By how many milliseconds the clocks of Redis and of this test may seem to differ, because both
/// round.
const ROUNDING: u64 = 2;

/// A pause after which every short TTL has surely ended.
const PAUSE: Duration = Duration::from_millis(TTLS[0] + 4 * ROUNDING);

struct Client {
    wire: Wire,
    began: Instant,
    history: History,
    /// The number of updates, which stands for the position in a log.
    position: LogPosition,
    /// The number of wrong TTLs and of wrong commits that the reference has rejected.
    rejected: [usize; 2],
}

impl Client {
    fn now(&self) -> u64 {
        self.began.elapsed().as_millis() as u64
    }

    /// Sends commands, and returns the last response: a status, a number or a value.
    fn ask(&mut self, commands: &str) -> Option<String> {
        let mut response = None;
        for command in commands.split("; ") {
            let mut line = self.wire.ask(command);
            if line == "*1" {
                line = self.wire.line();
            }
            response = match line.split_at(1) {
                ("$" | "*", "-1") => None,
                ("$", _) => Some(self.wire.line()),
                (_, rest) => Some(rest.to_owned()),
            };
        }
        response
    }

    /// Sends `commands`, which mean `operation`. `outcomes` turns the response into its outcome,
    /// and perhaps into one that must be wrong.
    fn call(
        &mut self,
        commands: &str,
        operation: Operation,
        outcomes: impl Fn(Option<&str>) -> (Outcome, Option<Outcome>),
    ) -> Outcome {
        let is_update = operation.is_update();
        self.position.0 += u64::from(is_update);
        let id = self.history.invoke_at(0, operation, self.now());
        let (right, wrong) = outcomes(self.ask(commands).as_deref());
        let (ended, token) = (self.now() + 2 * ROUNDING, Token(self.position));
        if let Some(wrong) = wrong {
            let mut history = self.history.clone();
            history.complete_at(id, wrong, ended, ReplicaId(0), token);
            assert!(
                matches!(REFERENCE.check(&history), Verdict::Wrong(_)),
                "{commands}: {history:#?}"
            );
            self.rejected[usize::from(is_update)] += 1;
        }
        self.history.complete_at(id, right.clone(), ended, ReplicaId(0), token);
        right
    }

    fn any_command(&mut self, random: &mut Random) {
        let (name, value, ttl) =
            (random.of(&["a", "b"]), self.position.0.to_string(), TTLS[random.below(3)]);
        let key = Key::from(name);
        let timed = |value: Option<&str>, until, only| {
            Timed { key: name.into(), value: value.map(Value::from), until, only, tells: false }
                .operation()
        };
        let swapped = |it: Option<&str>| (Outcome::Swapped(matches!(it, Some("OK" | "1"))), None);
        let conditions = [
            ("", Only::Always),
            (" nx", Only::IfEndless),
            (" xx", Only::IfLimited),
            (" gt", Only::IfLater),
            (" lt", Only::IfEarlier),
        ];
        let (option, only) = conditions[random.below(conditions.len())];
        match random.below(10) {
            0 => self.call(
                &format!("set {name} {value}"),
                Operation::Write { key, value: value.as_str().into() },
                |_| (Outcome::Done, None),
            ),
            1 | 2 => self.call(
                &format!("set {name} {value} px {ttl}"),
                timed(Some(&value), Until::After(ttl), Only::Always),
                swapped,
            ),
            3 => self.call(
                &format!("set {name} {value} nx px {ttl}"),
                timed(Some(&value), Until::After(ttl), Only::IfAbsent),
                swapped,
            ),
            4 => self.call(
                &format!("set {name} {value} xx keepttl"),
                timed(Some(&value), Until::Kept, Only::IfPresent),
                swapped,
            ),
            5 => self.call(
                &format!("pexpire {name} {ttl}{option}"),
                timed(None, Until::After(ttl), only),
                swapped,
            ),
            6 => self.call(
                &format!("persist {name}"),
                timed(None, Until::Never, Only::IfLimited),
                swapped,
            ),
            7 => self.call(&format!("getdel {name}"), Operation::Take { key }, found),
            8 => self.call(&format!("incr {name}"), Operation::Add { key, amount: 1 }, |it| {
                (Outcome::Counted(number(it)), None)
            }),
            _ => self.read_ttl(name),
        };
    }

    /// A node computes a TTL from a deadline and the cluster time. Here that time is always 0.
    fn read_ttl(&mut self, name: &str) -> Outcome {
        let (reads, writes, unchanged) =
            (vec![Key::from(name).deadline(), Key::cluster_time()], Vec::new(), Vec::new());
        let shown =
            |ttl: i64| Outcome::Transacted(vec![(ttl >= 0).then(|| ttl.into()), Some(0.into())]);
        self.call(&format!("pttl {name}"), Operation::Transact { reads, writes, unchanged }, |it| {
            (shown(number(it)), Some(shown(number(it).max(0) + 1_000_000)))
        })
    }

    /// Watches a key, sends other commands, lets the short TTLs end, and tries to commit.
    fn transaction(&mut self, random: &mut Random) {
        let name = random.of(&["a", "b"]);
        // A key that has expired by now is deleted at a position of its own.
        self.position.0 += 1;
        let seen = self.call(
            &format!("watch {name}; get {name}"),
            Operation::Read { key: name.into() },
            found,
        );
        let unchanged = vec![(Key::from(name), self.position)];
        (0..random.below(2)).for_each(|_| self.any_command(random));
        std::thread::sleep(PAUSE);
        let exec = Operation::Transact {
            reads: Vec::new(),
            writes: vec![("c".into(), Some("1".into()))],
            unchanged,
        };
        let commit = Outcome::Transacted(Vec::new());
        self.call("multi; set c 1; exec", exec, |response| match response {
            Some(_) => (commit.clone(), None),
            // A key that was not found may have expired between `WATCH` and `GET`.
            None => (
                Outcome::Refused(Refusal::Conflict),
                Some(commit.clone()).filter(|_| seen != Outcome::Found(None)),
            ),
        });
    }
}

fn found(response: Option<&str>) -> (Outcome, Option<Outcome>) {
    (Outcome::Found(response.map(Value::from)), None)
}

fn number(response: Option<&str>) -> i64 {
    response.and_then(|it| it.parse().ok()).expect("the response is a number")
}

#[test]
fn the_reference_allows_what_redis_answers_and_rejects_what_it_does_not() {
    if !Redis::is_installed() {
        return skipped(
            "the comparison of the reference with Redis",
            "redis-server is not installed",
        );
    }
    let (redis, random, mut rejected) = (Redis::start(), &mut Random(1), [0; 2]);
    for _ in 0..if cfg!(feature = "long-tests") { 200 } else { 40 } {
        let (wire, history) = (Wire::to(Some(redis.1)), History::detailed(1));
        let mut client =
            Client { wire, began: Instant::now(), history, position: LogPosition::ZERO, rejected };
        client.ask("flushall");
        for _ in 0..4 {
            (0..4).for_each(|_| client.any_command(random));
            client.transaction(random);
        }
        assert_eq!(REFERENCE.check(&client.history), Verdict::Allowed, "{:#?}", client.history);
        rejected = client.rejected;
    }
    assert!(rejected.iter().all(|it| *it > 0), "{rejected:?}");
}
