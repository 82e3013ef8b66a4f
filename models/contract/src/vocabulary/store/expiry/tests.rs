use super::*;
use crate::vocabulary::{ClientId, Command, Epoch, LogEntry, RequestId};

/// A leader that decides at the end of its log, and a replica of a release without deadlines that
/// applies this log.
#[derive(Default)]
struct Log {
    store: StateMachine,
    request: u64,
}

impl Log {
    fn ask(&mut self, operation: Operation, now: u64) -> Outcome {
        let settled = self.store.settled(&operation, Timestamp(now));
        let operation = settled.map_or(operation, |executed| Operation::Certify(executed.into()));
        let (after, read) = self.store.after(&operation);
        if !operation.is_update() {
            return read;
        }
        self.request += 1;
        let (client, request) = (ClientId(1), RequestId(self.request));
        let command = Command::Update { client, request, operation };
        self.store.apply(&LogEntry { epoch: Epoch(1), command });
        assert_eq!(self.store.data_after(None).count(), after.data_after(None).count());
        self.store.answered(client).expect("it was answered").outcome.clone()
    }

    fn set(&mut self, value: &str, (until, only): (Until, Only), now: u64) -> Outcome {
        let (key, value) = (Key::from("k"), Some(Value::from(value)));
        self.ask(Timed { key, value, until, only, tells: false }.operation(), now)
    }

    fn expire(&mut self, until: Until, only: Only, now: u64) -> Outcome {
        let key = Key::from("k");
        self.ask(Timed { key, value: None, until, only, tells: false }.operation(), now)
    }

    fn get(&mut self, now: u64) -> Option<String> {
        match self.ask(Operation::Read { key: Key::from("k") }, now) {
            Outcome::Found(found) => found.map(|value| value.to_string()),
            other => panic!("{other:?}"),
        }
    }

    fn deadline(&self) -> Option<u64> {
        self.store.deadline(&Key::from("k")).map(|at| at.0)
    }
}

const YES: Outcome = Outcome::Swapped(true);
const NO: Outcome = Outcome::Swapped(false);

#[test]
fn an_expired_key_is_deleted_by_the_first_request_that_concerns_it() {
    let mut log = Log::default();
    assert_eq!(log.set("1", (Until::After(10), Only::Always), 5), YES);
    assert_eq!(log.get(14), Some("1".to_owned()));
    assert_eq!(log.request, 1, "a read needs no entry");
    assert_eq!(log.get(15), None);
    assert_eq!((log.request, log.store.registers().count()), (2, 0));
    assert_eq!(log.get(0), None, "an earlier clock brings nothing back");
    for (operation, expected) in [
        (Operation::Add { key: Key::from("k"), amount: 2 }, Outcome::Counted(2)),
        (Operation::Take { key: Key::from("k") }, Outcome::Found(None)),
        (Operation::CompareAndSet { key: Key::from("k"), expected: None, value: "2".into() }, YES),
    ] {
        log.set("7", (Until::After(10), Only::Always), 5);
        assert_eq!(log.ask(operation, 15), expected);
        assert_eq!(log.deadline(), None);
    }
}

#[test]
fn a_changed_value_keeps_its_deadline_and_a_new_one_has_none() {
    let mut log = Log::default();
    let key = || Key::from("k");
    let add = || Operation::Add { key: key(), amount: 1 };
    log.set("1", (Until::At(Timestamp(10)), Only::Always), 5);
    assert_eq!(log.ask(add(), 6), Outcome::Counted(2));
    let change =
        Operation::CompareAndSet { key: key(), expected: Some("2".into()), value: "3".into() };
    assert_eq!(log.ask(change, 6), YES);
    assert_eq!(log.deadline(), Some(10));
    for operation in [
        Operation::Write { key: key(), value: "5".into() },
        Operation::Transact {
            reads: Vec::new(),
            writes: vec![(key(), Some("5".into()))],
            unchanged: Vec::new(),
        },
    ] {
        log.set("1", (Until::After(5), Only::Always), 5);
        log.ask(operation, 6);
        assert_eq!((log.deadline(), log.get(99)), (None, Some("5".to_owned())));
        assert_eq!(log.ask(add(), 99), Outcome::Counted(6));
        assert_eq!(log.deadline(), None);
    }
}

#[test]
fn conditions_compare_values_and_deadlines() {
    let mut log = Log::default();
    assert_eq!(log.expire(Until::After(5), Only::Always, 0), NO, "there is no key");
    assert_eq!(log.set("1", (Until::After(5), Only::IfPresent), 0), NO);
    assert_eq!(log.set("1", (Until::After(5), Only::IfAbsent), 0), YES);
    assert_eq!(log.set("2", (Until::After(9), Only::IfAbsent), 0), NO);
    assert_eq!(log.expire(Until::After(9), Only::IfEndless, 0), NO);
    assert_eq!(log.expire(Until::After(4), Only::IfLater, 0), NO);
    assert_eq!(log.expire(Until::After(6), Only::IfEarlier, 0), NO);
    assert_eq!(log.expire(Until::After(6), Only::IfLater, 0), YES);
    assert_eq!(log.expire(Until::Never, Only::IfLimited, 0), YES);
    assert_eq!((log.deadline(), log.get(99)), (None, Some("1".to_owned())));
    assert_eq!(log.expire(Until::After(9), Only::IfLater, 0), NO, "never is later");
    assert_eq!(log.expire(Until::After(9), Only::IfEarlier, 0), YES);
    assert_eq!(log.set("2", (Until::Kept, Only::Always), 1), YES);
    assert_eq!(log.deadline(), Some(9));
    assert_eq!(log.expire(Until::At(Timestamp(3)), Only::Always, 3), YES);
    assert_eq!((log.store.registers().count(), log.get(0)), (0, None));
}

#[test]
fn a_transaction_sets_a_deadline_from_the_leaders_now() {
    let mut log = Log::default();
    let key = Key::from("k");
    let writes = vec![(key.clone(), Some("1".into())), (key.deadline(), Some(deadline_in(7)))];
    let (reads, unchanged) = (Vec::new(), Vec::new());
    log.ask(Operation::Transact { reads, writes, unchanged }, 100);
    assert_eq!(log.deadline(), Some(107));
    let reads = vec![key.clone(), key.deadline()];
    let look = Operation::Transact { reads, writes: Vec::new(), unchanged: Vec::new() };
    let found =
        |found: [Option<&str>; 2]| Outcome::Transacted(found.map(|v| v.map(Value::from)).into());
    assert_eq!(log.ask(look.clone(), 106), found([Some("1"), Some("107")]));
    log.ask(Operation::Write { key, value: "2".into() }, 106);
    assert_eq!(log.ask(look, 106), found([Some("2"), None]), "it counts no longer");
}

#[test]
fn deadlines_are_no_data_of_clients_and_are_listed_once_useless() {
    let mut log = Log::default();
    log.set("1", (Until::After(5), Only::Always), 0);
    log.ask(Operation::Write { key: Key::from("\0"), value: "2".into() }, 0);
    log.ask(Operation::Write { key: Key::from("a"), value: "2".into() }, 0);
    let keys: Vec<_> = log.store.data_after(None).map(|(key, _)| key.to_string()).collect();
    assert_eq!(keys, ["\\x00", "a", "k"]);
    assert_eq!(log.store.data_after(Some(&Key::from("a"))).count(), 1);
    let listed = |log: &Log, now| -> Vec<_> {
        log.store.deadlines_after(None, Timestamp(now)).map(|(_, is_useless)| is_useless).collect()
    };
    assert_eq!((listed(&log, 4), listed(&log, 5)), (vec![false], vec![true]));
    log.ask(Operation::Write { key: Key::from("k"), value: "2".into() }, 0);
    assert_eq!(listed(&log, 4), [true]);
    let deadline = Key::from("k").deadline();
    assert!(deadline.is_reserved() && deadline.timed() == Some(Key::from("k")));
}

#[test]
fn any_bytes_are_values() {
    let mut log = Log::default();
    let odd = log.store.clone();
    for value in ["", "+5", "\0expires:k", "{}"] {
        log.ask(Operation::Write { key: Key::from("k"), value: value.into() }, 0);
        assert_eq!(log.get(u64::MAX), Some(Value::from(value).to_string()));
        log.set(value, (Until::After(5), Only::Always), 0);
        assert_eq!(log.get(4), Some(Value::from(value).to_string()));
    }
    assert_eq!(Timed::of(&Operation::custom(&"ping")), None);
    assert_eq!(odd.settled(&Operation::custom(&"ping"), Timestamp(0)), None);
}

/// Every pair of a watched and a used key, in each state that a TTL can leave them in.
#[test]
fn a_transaction_fails_only_if_a_watched_key_has_changed() {
    #[derive(Clone, Copy, Debug, PartialEq)]
    enum State {
        Absent,
        Lasting,
        Cancelled,
        Expired,
    }
    let states = [State::Absent, State::Lasting, State::Cancelled, State::Expired];
    for (watched, used) in states.into_iter().flat_map(|it| states.map(|other| (it, other))) {
        let mut log = Log::default();
        for (key, state) in
            [("watched", watched), ("used", used)].into_iter().filter(|it| it.1 != State::Absent)
        {
            let until = Until::After(if state == State::Lasting { 100 } else { 5 });
            let (value, only) = (Some("1".into()), Only::Always);
            log.ask(Timed { key: key.into(), value, until, only, tells: false }.operation(), 0);
            if state == State::Cancelled {
                log.ask(Operation::Write { key: key.into(), value: "2".into() }, 0);
            }
        }
        let (key, unchanged) =
            (Key::from("used"), vec![("watched".into(), log.store.applied.position)]);
        let (reads, writes) = (vec![key.deadline()], vec![(key, Some("3".into()))]);
        let outcome = log.ask(Operation::Transact { reads, writes, unchanged }, 10);
        assert_eq!(
            outcome == Outcome::Refused(Refusal::Conflict),
            watched == State::Expired,
            "{watched:?}, {used:?}"
        );
    }
}

#[test]
fn a_flush_deletes_one_database_with_its_ttls_whichever_is_larger() {
    for (database, left) in [(0, 1), (1, 3), (2, 4)] {
        let mut log = Log::default();
        for key in ["".into(), "a".into(), "b".into(), Reserved::InDatabase(1, b"a").key()] {
            let (value, until) = (Some("1".into()), Until::After(5));
            log.ask(Timed { key, value, until, only: Only::Always, tells: false }.operation(), 0);
        }
        let (reads, unchanged) = Default::default();
        log.ask(
            Operation::Transact {
                reads,
                writes: vec![(Reserved::Flush(database).key(), None)],
                unchanged,
            },
            0,
        );
        let databases = Vec::from_iter(log.store.registers().filter_map(|(key, _)| key.database()));
        assert!(databases.len() == 2 * left && !databases.contains(&database), "{databases:?}");
    }
}
