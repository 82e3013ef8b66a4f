//! Each test pairs an answer that the reference must allow with a similar one that it must reject.

use crate::consistency::History;
use holdfast_contract::vocabulary::{
    Edit, Key, LogPosition, Only, Operation, Outcome, Place, Refusal, ReplicaId, Reserved, Timed,
    Timestamp, Token, Until, Value, deadline_in,
};

use crate::{Consistency, Freshness, Overwrites, Reference, Verdict};
use Outcome::{Counted, Done, Indeterminate, Swapped};

const ATOMIC: Reference = Reference::new(Consistency::LINEARIZABLE).with_one_log();

/// A client, the time, the request and its answer. Each client has a replica of its own.
type Call = (u8, u64, Operation, Outcome);

/// The calls do not overlap, and each update takes the next position of the log.
fn history(calls: &[Call]) -> History {
    let (mut history, mut position) = (History::detailed(3), LogPosition::ZERO);
    for (client, time, operation, outcome) in calls.iter().cloned() {
        position.0 += u64::from(operation.is_update());
        let id = history.invoke_at(client.into(), operation, time);
        history.complete_at(id, outcome, time, ReplicaId(client), Token(position));
    }
    history
}

/// Which of the `last` calls the reference allows after `earlier`.
fn allows<const N: usize>(reference: Reference, earlier: &[Call], last: [Call; N]) -> [bool; N] {
    assert_eq!(reference.check(&history(earlier)), Verdict::Allowed);
    last.map(|call| {
        let verdict = reference.check(&history(&[earlier, &[call]].concat()));
        assert_ne!(verdict, Verdict::Undecided);
        verdict == Verdict::Allowed
    })
}

fn x() -> Key {
    "x".into()
}

fn write(client: u8, value: &str) -> Call {
    (client, 0, Operation::Write { key: x(), value: value.into() }, Done)
}

fn read(client: u8, time: u64, found: Option<&str>) -> Call {
    (client, time, Operation::Read { key: x() }, Outcome::Found(found.map(Value::from)))
}

fn add(client: u8, amount: i64, outcome: Outcome) -> Call {
    (client, 0, Operation::Add { key: x(), amount }, outcome)
}

fn set(until: Until, only: Only, is_set: bool) -> Call {
    (
        0,
        0,
        Timed { key: x(), value: Some("1".into()), until, only, tells: false }.operation(),
        Swapped(is_set),
    )
}

/// A transaction that finds nothing at one key, and writes another.
fn transact(client: u8, read: &str, written: &str, unchanged: &[(Key, LogPosition)]) -> Call {
    let (reads, writes) = (vec![read.into()], vec![(written.into(), Some("t".into()))]);
    (
        client,
        0,
        Operation::Transact { reads, writes, unchanged: unchanged.to_vec() },
        Outcome::Transacted(vec![None]),
    )
}

#[test]
fn a_read_is_as_fresh_as_the_model_says() {
    for (reads, allowed) in [
        (Freshness::Latest, [true, false, false, false]),
        (Freshness::Session, [true, true, false, false]),
        (Freshness::Any, [true, true, true, false]),
    ] {
        let last = [
            read(1, 0, Some("2")),
            read(1, 0, Some("1")),
            read(0, 0, Some("1")),
            read(1, 0, Some("3")),
        ];
        assert_eq!(
            allows(
                Reference::new(Consistency::Serializable(reads)),
                &[write(0, "1"), write(0, "2")],
                last
            ),
            allowed
        );
    }
}

#[test]
fn an_unanswered_update_takes_effect_at_most_once_and_a_refused_one_never() {
    let last = || [1, 6, 11].map(|sum| add(1, 1, Counted(sum)));
    assert_eq!(allows(ATOMIC, &[add(0, 5, Indeterminate)], last()), [true, true, false]);
    assert_eq!(
        allows(ATOMIC, &[add(0, 5, Outcome::Refused(Refusal::Conflict))], last()),
        [true, false, false]
    );
}

#[test]
fn only_a_number_can_be_incremented() {
    let last = || [add(0, 1, Counted(8)), add(0, 1, Outcome::Refused(Refusal::NotANumber))];
    assert_eq!(allows(ATOMIC, &[write(0, "7")], last()), [true, false]);
    assert_eq!(allows(ATOMIC, &[write(0, "07")], last()), [false, true]);
}

#[test]
fn snapshot_isolation_allows_write_skew_but_no_lost_update() {
    let (first, last) =
        ([transact(0, "y", "x", &[])], || [transact(1, "x", "y", &[]), transact(1, "x", "x", &[])]);
    assert_eq!(
        allows(Reference::new(Consistency::SnapshotIsolation(Freshness::Any)), &first, last()),
        [true, false]
    );
    assert_eq!(
        allows(Reference::new(Consistency::Serializable(Freshness::Any)), &first, last()),
        [false, false]
    );
}

#[test]
fn a_transaction_commits_only_if_its_watched_keys_are_unchanged() {
    let last = [2, 1].map(|since| transact(1, "y", "y", &[(x(), LogPosition(since))]));
    assert_eq!(allows(ATOMIC, &[write(0, "1"), write(0, "1")], last), [true, false]);
}

#[test]
fn a_ttl_never_ends_early_and_ends_on_time_under_one_leader() {
    let writes = vec![(x(), Some("1".into())), (x().deadline(), Some(deadline_in(5)))];
    let transaction = Operation::Transact { reads: Vec::new(), writes, unchanged: Vec::new() };
    for lock in [
        [set(Until::After(5), Only::IfAbsent, true)],
        [(0, 0, transaction, Outcome::Transacted(Vec::new()))],
    ] {
        let last =
            || [read(1, 4, Some("1")), read(1, 4, None), read(1, 5, Some("1")), read(1, 5, None)];
        assert_eq!(allows(ATOMIC, &lock, last()), [true, false, true, true]);
        assert_eq!(allows(ATOMIC.with_one_leader(), &lock, last()), [true, false, false, true]);
    }
}

#[test]
fn after_a_recovery_at_most_the_whole_ttl_remains() {
    for (time, is_allowed) in [(14, true), (15, false)] {
        let history =
            history(&[set(Until::After(5), Only::Always, true), read(1, time, Some("1"))]);
        let reference = ATOMIC.recovered_before(history.sessions()[1][0].invoked, 10);
        assert_eq!(reference.check(&history) == Verdict::Allowed, is_allowed);
    }
}

#[test]
fn an_absolute_deadline_passes_between_the_fastest_and_the_slowest_clock() {
    let last = [read(1, 2, None), read(1, 3, None), read(1, 4, Some("1")), read(1, 5, Some("1"))];
    let lock = [set(Until::At(Timestamp(105)), Only::Always, true)];
    assert_eq!(allows(ATOMIC.with_wall_clocks(100, 102), &lock, last), [false, true, true, false]);
}

#[test]
fn an_increment_keeps_the_ttl_and_a_write_removes_it() {
    let lock = || set(Until::After(5), Only::Always, true);
    let last = || {
        [Only::IfLimited, Only::IfLater, Only::IfEarlier]
            .map(|only| set(Until::After(9), only, true))
    };
    assert_eq!(allows(ATOMIC, &[lock(), add(0, 1, Counted(2))], last()), [true, true, false]);
    assert_eq!(allows(ATOMIC, &[lock(), write(0, "2")], last()), [false, false, true]);
}

#[test]
fn too_many_unanswered_updates_leave_a_history_undecided() {
    let mut calls = Vec::from_iter((0..20).map(|bit| add(0, 1 << bit, Indeterminate)));
    calls.push(read(1, 0, Some("-1")));
    assert_eq!(ATOMIC.check(&history(&calls)), Verdict::Undecided);
}

const CONVERGENT: Reference = Reference::new(Consistency::Convergent(Overwrites::Applied));

#[test]
fn a_convergent_replica_may_lag_but_never_goes_back() {
    let earlier = [write(0, "1"), write(0, "2"), read(1, 0, Some("2"))];
    let last = [read(2, 0, Some("1")), read(2, 0, None), read(1, 0, Some("1")), read(0, 0, None)];
    assert_eq!(allows(CONVERGENT, &earlier, last), [true, true, false, false]);
}

#[test]
fn a_write_with_a_causal_context_replaces_only_what_its_client_has_seen() {
    let reference = Reference::new(Consistency::Convergent(Overwrites::Seen));
    let last = || {
        [
            (0, 0, Operation::Read { key: x() }, Outcome::Siblings(vec!["1".into(), "2".into()])),
            read(0, 0, Some("2")),
        ]
    };
    assert_eq!(allows(reference, &[write(0, "1"), write(1, "2")], last()), [true, false]);
    assert_eq!(
        allows(reference, &[write(0, "1"), read(1, 0, Some("1")), write(1, "2")], last()),
        [false, true]
    );
}

#[test]
fn a_convergent_counter_has_its_own_additions_and_each_other_one_at_most_once() {
    let last = ["1", "11", "10", "21"].map(|sum| read(0, 0, Some(sum)));
    assert_eq!(
        allows(CONVERGENT, &[add(0, 1, Counted(1)), add(1, 10, Counted(10))], last),
        [true, true, false, false]
    );
}

#[test]
fn a_convergent_replica_takes_back_no_addition_or_deletion_that_it_has_shown() {
    let reference = Reference::new(Consistency::Convergent(Overwrites::Applied));
    // Either addition explains the first read.
    let counted = [add(0, 5, Counted(5)), add(2, 5, Counted(5)), read(1, 0, Some("5"))];
    let later = [None, Some("5"), Some("10")].map(|it| read(1, 0, it));
    assert_eq!(allows(reference, &counted, later), [false, true, true]);

    // The history does not show that the deletion had seen the write.
    let delete = (2, 0, Operation::Delete { key: x() }, Done);
    let deleted = [write(0, "1"), delete, read(1, 0, Some("1")), read(1, 0, None)];
    let later = [read(1, 0, Some("1")), read(1, 0, None), read(0, 0, Some("1"))];
    assert_eq!(allows(reference, &deleted, later), [false, true, true]);
}

#[test]
fn a_history_without_details_can_be_told_its_replicas() {
    let mut history = History::new(1);
    for (_, _, operation, outcome) in [write(0, "1"), read(0, 0, None)] {
        let id = history.invoke(0, operation);
        history.complete(id, outcome);
    }
    let reference = Reference::new(Consistency::Convergent(Overwrites::Applied));
    assert_eq!(reference.check(&history), Verdict::Allowed);
    assert_ne!(reference.check_answered_by(&history, &|_| Some(ReplicaId(0))), Verdict::Allowed);
}

#[test]
fn sets_and_texts_have_the_elements_that_were_not_removed() {
    let edit = |edit, outcome| (0, 0, Operation::Edit { key: x(), edit }, outcome);
    let shows = |elements: &[&str]| {
        (
            0,
            0,
            Operation::Read { key: x() },
            Outcome::Elements(elements.iter().map(|it| (*it).into()).collect()),
        )
    };
    let (include, removed) =
        (|it: &str| edit(Edit::Include(it.into()), Done), || Outcome::Found(Some("a".into())));
    let set = [include("a"), include("b"), edit(Edit::Exclude("a".into()), removed())];
    assert_eq!(
        allows(CONVERGENT, &set, [shows(&["b"]), shows(&["a", "b"]), shows(&[])]),
        [true, false, false]
    );
    let insert = |it: &str| edit(Edit::Insert { place: Place(0), element: it.into() }, Done);
    let text =
        [insert("a"), insert("b"), insert("c"), edit(Edit::Erase { place: Place(2) }, removed())];
    assert_eq!(
        allows(CONVERGENT, &text, [shows(&["c", "b"]), shows(&["b", "c"]), shows(&["c"])]),
        [true, false, false]
    );
}

#[test]
fn only_a_stale_read_under_a_single_leader_may_find_an_expired_key() {
    let lock = [set(Until::At(Timestamp(5)), Only::Always, true)];
    let models = [
        Consistency::Serializable(Freshness::Any),
        Consistency::LINEARIZABLE,
        Consistency::SnapshotIsolation(Freshness::Any),
    ];
    let allowed = models.map(|it| {
        allows(Reference::new(it).with_wall_clocks(0, 0), &lock, [read(1, 9, Some("1"))])
    });
    assert_eq!(allowed, [[true], [false], [false]]);
}

#[test]
fn an_expiry_changes_a_watched_key() {
    let exec = |time| {
        let (client, _, operation, outcome) = transact(1, "y", "y", &[(x(), LogPosition(1))]);
        (client, time, operation, outcome)
    };
    let watched = [set(Until::After(5), Only::Always, true), read(1, 1, Some("1"))];
    assert_eq!(allows(ATOMIC.with_one_leader(), &watched, [exec(4), exec(5)]), [true, false]);
}

/// A transaction that only reads, and finds these numbers.
fn finds(time: u64, found: &[(Key, i64)]) -> Call {
    let (reads, values) =
        found.iter().map(|(key, it)| (key.clone(), Some(Value::from(*it)))).unzip();
    (
        1,
        time,
        Operation::Transact { reads, writes: Vec::new(), unchanged: Vec::new() },
        Outcome::Transacted(values),
    )
}

#[test]
fn a_read_of_a_ttl_returns_what_remains() {
    let last = || {
        [2, 3, 5, 6].map(|ttl| finds(2, &[(x().deadline(), 700 + ttl), (Key::cluster_time(), 700)]))
    };
    let lock = [set(Until::After(5), Only::Always, true)];
    assert_eq!(allows(ATOMIC, &lock, last()), [false, true, true, false]);
    assert_eq!(allows(ATOMIC.with_one_leader(), &lock, last()), [false, true, false, false]);
    let last = [9, 10].map(|time| finds(2, &[(x().deadline(), 5_000_000_000_000_000_000 + time)]));
    assert_eq!(
        allows(ATOMIC, &[set(Until::At(Timestamp(9)), Only::Always, true)], last),
        [true, false]
    );
}

#[test]
fn the_logged_time_of_day_goes_back_only_if_wall_clocks_differ_by_over_a_second() {
    let writes = vec![(Reserved::TimeRequest.key(), Some("0".into()))];
    let request = Operation::Transact { reads: Vec::new(), writes, unchanged: Vec::new() };
    let request = || (0, 0, request.clone(), Outcome::Transacted(Vec::new()));
    let time = |time| finds(0, &[(Reserved::TimeOfDay.key(), time)]);
    let (earlier, last) = ([request(), time(5_900_000), request()], || {
        [4_999_999, 5_000_000, 5_900_000, 9_000_000].map(time)
    });
    assert_eq!(
        allows(ATOMIC.with_wall_clocks(5_000, 5_900), &earlier, last()),
        [false, false, true, false]
    );
    assert_eq!(
        allows(ATOMIC.with_wall_clocks(5_000, 6_001), &earlier, last()),
        [false, true, true, false]
    );
}

#[test]
fn a_flush_empties_only_its_own_database() {
    for (database, allowed) in [(0, [false, true]), (1, [true, false])] {
        let (reads, unchanged) = Default::default();
        let flush = Operation::Transact {
            reads,
            writes: vec![(Reserved::Flush(database).key(), None)],
            unchanged,
        };
        let earlier = [write(0, "1"), (0, 0, flush, Outcome::Transacted(Vec::new()))];
        assert_eq!(allows(ATOMIC, &earlier, [read(1, 0, Some("1")), read(1, 0, None)]), allowed);
    }
}

#[test]
fn a_pipeline_keeps_its_order() {
    let write = |key: &str| (Operation::Write { key: key.into(), value: "1".into() }, Done);
    let read = |key: &str, is_there: bool| {
        (Operation::Read { key: key.into() }, Outcome::Found(is_there.then(|| "1".into())))
    };
    let allows = |reference: Reference, pipelines: [Vec<(Operation, Outcome)>; 2]| {
        let (mut history, mut answers) = (History::new(2), Vec::new());
        for (session, pipeline) in pipelines.into_iter().enumerate() {
            answers
                .extend(pipeline.into_iter().map(|(it, got)| (history.invoke(session, it), got)));
        }
        answers.into_iter().for_each(|(id, outcome)| history.complete(id, outcome));
        reference.check(&history) == Verdict::Allowed
    };
    let backwards = || [vec![write("x")], vec![read("x", true), read("x", false)]];
    assert!(allows(ATOMIC, backwards()) && !allows(ATOMIC.with_pipelines(), backwards()));
    let overtaken = || [vec![write("x"), write("y")], vec![read("y", true), read("x", false)]];
    assert!(allows(ATOMIC, overtaken()) && !allows(ATOMIC.with_pipelines(), overtaken()));
}
