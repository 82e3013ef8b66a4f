//! Tests which transactions are committed together, against a store that answers at once.

use std::sync::Arc;
use std::time::Duration;

use holdfast_models::vocabulary::{
    ClientId, Clocks, Command, Epoch, LogEntry, Operation, Outcome, RequestId, Reserved,
    StateMachine, Timestamp, Token,
};

use super::*;
use crate::digest::digest;
use crate::native::{Failure, MAX_KEY, MAX_VALUE, fits};
use crate::redis::codec::Response;
use crate::redis::command::{Answered, Expiry, Plan, Planner, Room, Scripts};

struct Gateway {
    lanes: Lanes,
    store: StateMachine,
    expiry: Expiry,
    submitted: u64,
    now: Instant,
    /// How far the leader's clock advances with each entry of the log, in milliseconds.
    tick: u64,
}

impl Gateway {
    fn new() -> Self {
        let lanes = Lanes::new(None, Arc::new(|_, _| ()));
        Self {
            lanes,
            store: StateMachine::default(),
            expiry: Expiry::NoLog,
            submitted: 0,
            now: Instant::now(),
            tick: 0,
        }
    }

    /// Submits the transaction with which these commands end. Its response may take 10,000 bytes.
    fn submit(&mut self, connection: u64, commands: &str) {
        let mut planner = Planner::new(true, Scripts::default()).expiring(self.expiry);

        let plan = |_, words: &str| Some(planner.plan(words.split(' ').map(Vec::from).collect()));
        let Some(Plan::Transaction(transaction)) = commands.split("; ").fold(None, plan) else {
            panic!("{commands}")
        };
        self.submitted += 1;
        let (job_id, seen) = (JobId { connection, command: self.submitted }, Token::default());
        let (deadline, room) = (self.now + Duration::from_secs(1), Room::Next(10_000));
        self.lanes.submit(Job { job_id, transaction, seen, deadline, room });
    }

    fn execute(&mut self, mut operation: Operation) -> Answered {
        self.store.stamp(
            &mut operation,
            Clocks::only_wall(Timestamp(7_000 + self.tick * self.store.applied.position.0)),
        );
        if !fits(&operation) {
            return Err(Failure::TooLong);
        }
        let (client, request) = (ClientId(1), RequestId(1));
        self.store.apply(&LogEntry {
            epoch: Epoch(1),
            command: Command::Update { client, request, operation },
        });
        match self.store.answered(client).expect("it was answered").outcome.clone() {
            Outcome::Refused(refusal) => Err(Failure::Refused(refusal)),
            outcome => Ok(outcome),
        }
    }

    /// Runs all lanes while another client keeps writing `contended`. Returns the number of their
    /// updates, and how each job has ended.
    fn finish(&mut self) -> (usize, Vec<String>) {
        let mut updates = 0;
        while let Some(Wanted { owner, operation, .. }) = self.lanes.take_wanted(self.now) {
            self.now += Duration::from_millis(1);
            updates += usize::from(operation.is_update());
            self.write("contended", 1);
            let (answered, seen) = (self.execute(operation), Token(self.store.applied.position));
            self.lanes.on_finished(
                Finished {
                    owner,
                    answered,
                    seen,
                    shown: None,
                    found: None,
                    updated: None,
                    written: None,
                },
                self.now,
            );
        }
        assert!(
            self.lanes.lanes.is_empty() && self.lanes.ties.is_empty() && self.lanes.tied.is_empty()
        );
        let told = |ended| match ended {
            Ended::Answered(Response::Array(all), ..) => format!("{:?}", all[all.len() - 1]),
            Ended::Answered(response, ..) => format!("{response:?}"),
            Ended::Returned(transaction, _) => format!("{:?}", transaction.manner()),
            Ended::Postponed(_, length) => format!("needs {length}"),
        };
        (updates, BTreeMap::from_iter(self.lanes.take_ended()).into_values().map(told).collect())
    }

    fn write(&mut self, key: &str, length: usize) {
        let value = Value::from(&*"1".repeat(length));
        assert_eq!(self.execute(Operation::Write { key: key.into(), value }), Ok(Outcome::Done));
    }
}

#[test]
fn transactions_with_a_common_key_or_connection_share_one_commit() {
    let mut gateway = Gateway::new();
    gateway.submit(1, "MULTI; INCR a; INCR hot; EXEC");
    gateway.submit(2, "MULTI; INCR b; INCR hot; EXEC");
    gateway.submit(3, "APPEND b 00");
    gateway.submit(3, "APPEND c 0000");
    gateway.submit(4, "APPEND unrelated 00000");
    assert_eq!(gateway.finish(), (2, (1..=5).map(|n| format!("Integer({n})")).collect()));
}

#[test]
fn a_long_response_waits_for_room_and_only_other_connections_overtake_it() {
    let mut gateway = Gateway::new();
    gateway.write("long", 20_000);
    gateway.submit(1, "MULTI; STRLEN long; MGET long none long; APPEND x 1; EXEC");
    gateway.submit(1, "APPEND x 1");
    gateway.submit(2, "APPEND x 1");
    assert_eq!(gateway.finish().1, ["needs 40000", "Batched", "Integer(1)"]);
}

#[test]
fn a_transaction_that_cannot_commit_does_not_fail_the_rest_of_its_batch() {
    for key in ["contended", "long"] {
        let mut gateway = Gateway::new();
        gateway.write("long", MAX_VALUE);
        gateway.submit(1, "APPEND x 1");
        gateway.submit(1, "APPEND x 1");
        gateway.submit(2, &format!("MULTI; APPEND {key} 1; APPEND x 1; EXEC"));
        assert_eq!(gateway.finish().1, ["Alone", "Batched", "Alone"], "{key}");
    }
}

#[test]
fn jobs_without_the_contended_key_leave_a_batch_that_waits_for_its_turn() {
    let mut gateway = Gateway::new();
    gateway.lanes.claimant = Some(ReplicaId(0));
    let key = Reserved::Turn(digest(b"holdfast turn", b"hot")).key();
    assert!(gateway.execute(Operation::Write { key, value: "another".into() }).is_ok());
    gateway.submit(1, "MULTI; INCR hot; INCR x; EXEC");
    gateway.submit(2, "APPEND x 1");
    let (updates, ends) = gateway.finish();
    assert!(updates == 0 && ends[0].contains("TIMEOUT") && ends[1] == "Alone", "{ends:?}");
}

#[test]
fn append_reaches_the_longest_value() {
    let mut gateway = Gateway::new();
    gateway.write("long", MAX_VALUE - 1);
    gateway.submit(1, "APPEND long 1");
    gateway.submit(2, "APPEND long 1");
    let (_, ends) = gateway.finish();
    assert_eq!(ends[0], format!("Integer({MAX_VALUE})"));
    assert!(ends[1].contains("a value at most"), "{ends:?}");
}

#[test]
fn the_longest_value_of_the_longest_key_keeps_or_ends_its_ttl_as_a_short_one_does() {
    let (key, value) = ("k".repeat(MAX_KEY), "v".repeat(MAX_VALUE - 1));
    for (command, has_ttl) in
        [(format!("GETSET {key} {value}v"), false), (format!("APPEND {key} {value}"), true)]
    {
        let lanes = Lanes::new(Some(ReplicaId(0)), Arc::new(|_, _| ()));
        let mut gateway = Gateway { lanes, expiry: Expiry::Possible, ..Gateway::new() };
        for command in [format!("MULTI; SET {key} 1 EXAT 9; EXEC"), command] {
            gateway.submit(1, &command);
            gateway.finish();
        }
        let key = Key::from(key.as_str());
        assert_eq!(gateway.store.read(&key).map(|it| it.as_bytes().len()), Some(MAX_VALUE));
        assert_eq!(gateway.store.deadline(&key).is_some(), has_ttl);
    }
}

#[test]
fn a_script_that_names_a_key_by_chance_or_by_the_time_ends() {
    for name in ["math.random(1e9)", "redis.call('time')[2]"] {
        let lanes = Lanes::new(Some(ReplicaId(0)), Arc::new(|_, _| ()));
        let mut gateway = Gateway { lanes, expiry: Expiry::Possible, tick: 1, ..Gateway::new() };
        // Some of the scripts share a batch, and the others advance the logged time meanwhile.
        for (connection, key) in (1..).zip(["a", "a", "a", "b", "c"]) {
            gateway.submit(
                connection,
                &format!("EVAL return\tredis.call('incr',KEYS[1]..{name}) 1 {key}"),
            );
        }
        assert_eq!(gateway.finish().1, ["Integer(1)"; 5], "{name}");
    }
}

#[test]
fn transactions_see_the_clock_of_the_leader_even_if_it_stands_still_in_1970() {
    let lanes = Lanes::new(Some(ReplicaId(0)), Arc::new(|_, _| ()));
    let mut gateway = Gateway { lanes, expiry: Expiry::Possible, ..Gateway::new() };
    for microseconds in [["2", "4"], ["6", "8"]] {
        (1..=2).for_each(|connection| gateway.submit(connection, "MULTI; INCR n; TIME; EXEC"));
        let time = |it| format!("{:?}", Response::Array(["7", it].map(Response::bulk).into()));
        assert_eq!(gateway.finish(), (2, microseconds.map(time).into()));
    }
    gateway.submit(1, "MULTI; SET lock 1 NX EXAT 9; EXEC");
    gateway.finish();
    gateway.submit(2, "MULTI; SETNX lock 2; PTTL lock; EXEC");
    assert_eq!(gateway.finish().1, ["Integer(2000)"]);
}
