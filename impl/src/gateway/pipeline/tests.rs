//! Tests of the order in which commands start and are answered.

use holdfast_models::vocabulary::{Key, Outcome, Value};

use super::*;
use crate::native::Failure;
use crate::redis::command::{Expiry, Planner, Scripts};

fn push(pipeline: &mut Pipeline, words: &str) {
    pipeline.push(
        "",
        Planner::new(false, Scripts::default())
            .plan(words.split(' ').map(|word| word.as_bytes().to_vec()).collect()),
        0,
    );
}

fn started(pipeline: &mut Pipeline) -> Vec<CommandNumber> {
    let mut places = Vec::new();
    while let Some(start) = pipeline.start(Instant::now()) {
        places.push(match start {
            Start::Ask(place, _)
            | Start::Connection(place, ..)
            | Start::Look(place, _)
            | Start::Transaction(place, ..) => place,
            Start::Answered => continue,
        });
    }
    places
}

#[test]
fn responses_are_in_the_order_of_commands() {
    let mut pipeline = Pipeline::default();
    push(&mut pipeline, "GET x");
    push(&mut pipeline, "GET y");
    assert_eq!(started(&mut pipeline), [CommandNumber(0), CommandNumber(1)]);
    assert_eq!(pipeline.answer(CommandNumber(1), 0, found("second")), None);
    assert!(pipeline.pop().is_none());
    assert_eq!(pipeline.answer(CommandNumber(0), 0, found("first")), None);
    assert_eq!(pipeline.pop(), Some((Response::bulk("first"), Ending::Open)));
    assert_eq!(pipeline.pop(), Some((Response::bulk("second"), Ending::Open)));
    assert!(pipeline.is_empty());
}

#[test]
fn a_response_waits_for_room_only_for_the_values_that_it_contains() {
    let long = Some(Value::from(&[7; 20_000][..]));
    let room_for = |transacts: bool, commands: &[&str], outcome: Outcome| {
        let (mut pipeline, mut planner) =
            (Pipeline::default(), Planner::new(transacts, Scripts::default()));
        let words = |command: &&str| command.split(' ').map(|it| it.as_bytes().to_vec()).collect();
        let last = commands.iter().map(|command| planner.plan(words(command))).last();
        pipeline.push("", last.expect("there are commands"), 0);
        let Some(Start::Ask(place, asked)) = pipeline.start(Instant::now()) else { panic!() };
        pipeline.answer(place, 0, Ok(outcome));
        (1..asked.len()).for_each(|at| _ = pipeline.answer(place, at, Ok(Outcome::Found(None))));
        pipeline.postponed().map(|(_, length)| length)
    };
    assert_eq!(room_for(false, &["EXISTS a b c"], Outcome::Found(long.clone())), None);
    assert_eq!(room_for(false, &["MGET a b c"], Outcome::Found(long.clone())), Some(20_000));
    let found = || Outcome::Transacted(vec![long.clone(), None]);
    assert_eq!(room_for(true, &["EXISTS a b"], found()), None);
    assert_eq!(room_for(true, &["MGET a b b a"], found()), Some(40_000));
}

#[test]
fn dependent_commands_are_not_reordered() {
    let mut pipeline = Pipeline::default();
    for words in ["SET x 1", "SET y 1", "SET x 2", "SET z 1", "GET z", "PING"] {
        push(&mut pipeline, words);
    }
    assert_eq!(started(&mut pipeline), [CommandNumber(0), CommandNumber(1)]);
    let done = || Ok(Outcome::Done);
    pipeline.answer(CommandNumber(0), 0, done());
    assert_eq!(started(&mut pipeline), [CommandNumber(2), CommandNumber(3)]);
    for place in [1, 2, 3] {
        assert_eq!(started(&mut pipeline), []);
        pipeline.answer(CommandNumber(place), 0, done());
    }
    assert_eq!(started(&mut pipeline), [CommandNumber(4)]);
    pipeline.answer(CommandNumber(4), 0, Ok(Outcome::Found(None)));
    assert_eq!(started(&mut pipeline), [], "responses before it are not yet sent");
    while pipeline.pop().is_some() {}
    assert_eq!(started(&mut pipeline), [CommandNumber(5)]);
}

#[test]
fn a_read_modify_write_command_has_two_rounds() {
    let mut pipeline = Pipeline::default();
    push(&mut pipeline, "APPEND x !");
    started(&mut pipeline);
    let asked = pipeline.answer(CommandNumber(0), 0, Ok(Outcome::Found(None)));
    assert!(matches!(asked.as_deref(), Some([Operation::CompareAndSet { .. }])));
    assert_eq!(pipeline.answer(CommandNumber(0), 0, Ok(Outcome::Swapped(true))), None);
    assert_eq!(pipeline.pop(), Some((Response::Integer(1), Ending::Open)));
}

#[test]
fn keys_are_watched_until_the_next_transaction() {
    let mut pipeline = Pipeline::default();
    let mut planner = Planner::new(true, Scripts::default()).expiring(Expiry::Possible);
    for words in ["WATCH x", "GET y", "MULTI", "SET x 1", "EXEC", "UNWATCH", "GET y"] {
        let arguments = words.split(' ').map(|word| word.as_bytes().to_vec()).collect();
        pipeline.push("", planner.plan(arguments), 0);
    }
    let transacted = || Ok(Outcome::Transacted(vec![None]));
    assert_eq!(started(&mut pipeline), [CommandNumber(0)], "everything waits for it");
    pipeline.see(CommandNumber(0), LogPosition(7), false);
    assert_eq!(pipeline.answer(CommandNumber(0), 0, transacted()), None);
    assert_eq!(pipeline.pop(), Some((Response::OK, Ending::Open)));
    assert_eq!(started(&mut pipeline), [CommandNumber(1)]);
    pipeline.answer(CommandNumber(1), 0, Ok(Outcome::Found(None)));
    while pipeline.pop().is_some() {}
    assert_eq!(pipeline.watched, [(Key::from("x"), LogPosition(7))].into());
    let Some(Start::Transaction(CommandNumber(4), transaction, ..)) =
        pipeline.start(Instant::now())
    else {
        panic!("the transaction begins")
    };
    assert!(transaction.manner() == Manner::Alone && pipeline.watched.is_empty());
    assert_eq!(started(&mut pipeline), [], "what follows is not overtaken");
    pipeline.respond(CommandNumber(4), Response::OK, Ending::Open);
    assert_eq!(started(&mut pipeline), [CommandNumber(6)], "the one before it asks nothing");
}

#[test]
fn no_command_starts_after_the_final_response() {
    let mut pipeline = Pipeline::default();
    pipeline.push_last(Response::error("no command"));
    push(&mut pipeline, "GET x");
    assert_eq!(started(&mut pipeline), []);
    assert!(matches!(pipeline.pop(), Some((Response::Error(_), Ending::Close))));
}

#[test]
fn started_commands_finish_when_later_ones_are_refused() {
    let mut pipeline = Pipeline::default();
    push(&mut pipeline, "SET x 1");
    push(&mut pipeline, "GET x");
    started(&mut pipeline);
    pipeline.refuse(&Response::error("stopping"));
    assert!(pipeline.pop().is_none());
    pipeline.answer(CommandNumber(0), 0, Ok(Outcome::Done));
    assert_eq!(pipeline.pop(), Some((Response::OK, Ending::Open)));
    assert_eq!(pipeline.pop(), Some((Response::error("stopping"), Ending::Open)));
}

#[test]
fn a_late_answer_is_ignored() {
    let mut pipeline = Pipeline::default();
    push(&mut pipeline, "SET x 1");
    started(&mut pipeline);
    pipeline.answer(CommandNumber(0), 0, Ok(Outcome::Done));
    pipeline.pop();
    assert_eq!(pipeline.answer(CommandNumber(0), 0, Ok(Outcome::Done)), None);
    assert!(pipeline.is_empty());
}

#[test]
fn transactions_start_together_unless_one_waits_for_room() {
    let (mut pipeline, mut planner) = (Pipeline::default(), Planner::new(true, Scripts::default()));
    for words in ["GETSET x 1", "APPEND x 2", "SET y 1", "SET x 3"] {
        pipeline.push("", planner.plan(words.split(' ').map(Vec::from).collect()), 0);
    }
    let [first, second] = [Room::Next(OWN_OUTPUT), Room::Behind(SHORT)].map(|expected| {
        let Some(Start::Transaction(_, it, room, None)) = pipeline.start(Instant::now()) else {
            panic!("it starts")
        };
        assert_eq!(room, expected);
        it
    });
    assert_eq!(started(&mut pipeline), [], "it would overtake them");
    pipeline.postpone(CommandNumber(0), first, 5 << 20);
    pipeline.restart(CommandNumber(1), Plan::Transaction(second), None);
    assert_eq!(
        (started(&mut pipeline), pipeline.postponed()),
        (vec![], Some((CommandNumber(0), 5 << 20)))
    );
    pipeline.resume(CommandNumber(0));
    let again = pipeline.start(Instant::now());
    assert!(
        matches!(again, Some(Start::Transaction(_, _, Room::Next(room), _)) if room >= 5 << 20)
    );
    assert_eq!(started(&mut pipeline), [CommandNumber(1)]);
}

#[test]
fn an_update_waits_for_an_earlier_read_of_a_collection() {
    let (mut pipeline, mut planner) = (Pipeline::default(), Planner::new(true, Scripts::default()));
    for words in ["HGETALL data", "DEL lock"] {
        pipeline.push("", planner.plan(words.split(' ').map(Vec::from).collect()), 0);
    }
    assert_eq!(started(&mut pipeline), [CommandNumber(0)]);
}

fn found(text: &str) -> Answered {
    Ok(Outcome::Found(Some(Value::from(text))))
}

/// Answers a read at a log position.
fn read_at(pipeline: &mut Pipeline, place: u64, position: u64) {
    pipeline.mark(CommandNumber(place), position);
    pipeline.answer(CommandNumber(place), 0, found(&position.to_string()));
}

#[test]
fn reads_that_show_an_older_state_than_an_earlier_one_run_again_together() {
    let mut pipeline = Pipeline::default();
    for words in ["GET latest", "GET a", "GET b", "GET c", "SET a 1"] {
        push(&mut pipeline, words);
    }
    assert_eq!(started(&mut pipeline), [0, 1, 2, 3].map(CommandNumber));
    for (place, position) in [(1, 4), (2, 5), (3, 4), (0, 5)] {
        read_at(&mut pipeline, place, position);
    }
    assert_eq!(started(&mut pipeline), [CommandNumber(1), CommandNumber(3)], "the update waits");
    read_at(&mut pipeline, 3, 6);
    read_at(&mut pipeline, 1, 6);
    assert_eq!(started(&mut pipeline), [CommandNumber(2)]);
    // A lagging replica cannot make a read run for ever.
    read_at(&mut pipeline, 2, 3);
    let responses = Vec::from_iter(std::iter::from_fn(|| pipeline.pop()).map(|(it, _)| it));
    assert_eq!(responses, ["5", "6", "3", "6"].map(Response::bulk));
    assert_eq!(started(&mut pipeline), [CommandNumber(4)]);
}

#[test]
fn serial_reads_run_one_after_another() {
    let mut pipeline = Pipeline { read_order: ReadOrder::Serial, ..Pipeline::default() };
    for words in ["GET a", "GET b", "SET a 1", "SET b 1"] {
        push(&mut pipeline, words);
    }
    for place in [0, 1] {
        assert_eq!(started(&mut pipeline), [CommandNumber(place)]);
        read_at(&mut pipeline, place, 1);
    }
    assert_eq!(started(&mut pipeline), [CommandNumber(2), CommandNumber(3)]);
}

#[test]
fn a_condition_that_fails_on_a_stale_copy_is_tried_again_after_an_update() {
    let mut pipeline = Pipeline::default();
    push(&mut pipeline, "SET x new XX");
    started(&mut pipeline);
    let mut answer = |answered| {
        pipeline.see(CommandNumber(0), LogPosition(1), true);
        pipeline.answer(CommandNumber(0), 0, answered).unwrap_or_default()
    };
    let swap = |from: &str, to: &str| Operation::CompareAndSet {
        key: "x".into(),
        expected: Some(from.into()),
        value: to.into(),
    };
    assert_eq!(answer(Ok(Outcome::Found(None))), [swap("", "")]);
    assert_eq!(answer(Ok(Outcome::Swapped(false))), [Operation::Read { key: "x".into() }]);
    assert_eq!(answer(found("old")), [swap("old", "new")]);
    assert_eq!(answer(Ok(Outcome::Swapped(true))), []);
    assert_eq!(pipeline.pop(), Some((Response::OK, Ending::Open)));
}

#[test]
fn only_values_that_a_client_is_shown_count_as_seen() {
    let siblings = || Ok(Outcome::Siblings(vec!["a".into(), "b".into()]));
    for (words, answered, is_seen) in [
        ("GET x", found("a"), true),
        ("SIBLINGS x", siblings(), true),
        ("GET x", siblings(), false),
        ("EXISTS x", found("a"), false),
        ("STRLEN x", found("a"), false),
        ("APPEND x !", siblings(), false),
    ] {
        let mut pipeline = Pipeline::default();
        let mut planner = Planner::new(false, Scripts::default());
        pipeline.push("", planner.plan(words.split(' ').map(Vec::from).collect()), 0);
        let Some(Start::Ask(place, asked)) = pipeline.start(Instant::now()) else { panic!() };
        assert_eq!(asked, [Operation::Read { key: "x".into() }], "{words}");
        pipeline.show(place, ("x".into(), Context::default()), &answered);
        assert_eq!(pipeline.answer(place, 0, answered), None, "{words} changes nothing");
        assert_eq!(!pipeline.revealed.is_empty(), is_seen, "{words}");
    }
}

#[test]
fn an_update_starts_early_only_if_a_chain_keeps_it_behind_the_earlier_ones() {
    for (order, commands, expected) in [
        (UpdateOrder::Logged, ["SET a 1", "DEL b", "INCR c"], 3),
        (UpdateOrder::Local, ["SET a 1", "DEL b", "INCR c"], 1),
        (UpdateOrder::Local, ["SET a 1", "INCR b", "SADD c 1"], 2),
        (UpdateOrder::Local, ["MSET a 1 b 1", "SET c 1", "SET d 1"], 1),
        (UpdateOrder::Serial, ["SET a 1", "SET b 1", "SET c 1"], 1),
    ] {
        let mut pipeline = Pipeline::new(order);
        commands.iter().for_each(|words| push(&mut pipeline, words));
        assert_eq!(started(&mut pipeline).len(), expected, "{order:?}: {commands:?}");
    }
}

#[test]
fn a_timeout_of_a_serial_update_ends_only_those_that_need_the_same_replicas() {
    let mut pipeline = Pipeline::new(UpdateOrder::Serial);
    ["SET dead 1", "SET gone 1", "SET a 1", "SET b 1"]
        .iter()
        .for_each(|it| push(&mut pipeline, it));
    started(&mut pipeline);
    pipeline.answer(CommandNumber(0), 0, Err(Failure::Indeterminate));
    assert_eq!(pipeline.timed_out.take().map(|(key, _)| key), Some("dead".into()));
    pipeline.refuse_behind_timeout(|key| key.as_bytes().len() > 1);
    assert_eq!(started(&mut pipeline), [CommandNumber(2)]);
}

#[test]
fn a_read_of_two_keys_reveals_neither_if_one_fails() {
    let mut pipeline = Pipeline::default();
    push(&mut pipeline, "MGET a b");
    started(&mut pipeline);
    pipeline.show(CommandNumber(0), ("a".into(), Context::default()), &found("1"));
    pipeline.answer(CommandNumber(0), 0, found("1"));
    pipeline.answer(CommandNumber(0), 1, Err(Failure::Unanswered));
    assert!(pipeline.pop().is_some() && pipeline.revealed.is_empty());
}

#[test]
fn serial_reads_fail_together_and_those_that_succeed_run_again() {
    let mut pipeline = Pipeline { read_order: ReadOrder::Serial, ..Pipeline::default() };
    for words in ["GET dead", "GET a", "GET lost", "GET b", "GET c"] {
        push(&mut pipeline, words);
    }
    let fail = |pipeline: &mut Pipeline, place| {
        pipeline.fail(CommandNumber(place));
        pipeline.answer(CommandNumber(place), 0, Err(Failure::Unanswered));
    };
    assert_eq!(started(&mut pipeline), [CommandNumber(0)]);
    fail(&mut pipeline, 0);
    assert_eq!(started(&mut pipeline), [1, 2, 3, 4].map(CommandNumber));
    for place in [1, 3, 4] {
        pipeline.mark(CommandNumber(place), 0);
        read_at(&mut pipeline, place, place);
    }
    fail(&mut pipeline, 2);
    assert_eq!(started(&mut pipeline), [CommandNumber(3)]);
    read_at(&mut pipeline, 3, 5);
    assert_eq!(started(&mut pipeline), [CommandNumber(4)]);
}

#[test]
fn dropped_results_are_read_again_one_at_a_time() {
    let mut pipeline = Pipeline::default();
    ["GET x", "GET y", "GET z"].into_iter().for_each(|words| push(&mut pipeline, words));
    assert_eq!(started(&mut pipeline).len(), 3);
    let long = "v".repeat(20_000);
    (0..3).for_each(|at| _ = pipeline.answer(CommandNumber(at), 0, found(&long)));
    assert_eq!((pipeline.kept(true), pipeline.kept(false)), (60_000, 0));
    assert!(pipeline.drop_results());
    assert_eq!((pipeline.kept(true), started(&mut pipeline)), (20_000, vec![]));
    assert!(pipeline.drop_results() && !pipeline.drop_results());
    assert_eq!((pipeline.kept(true), started(&mut pipeline)), (0, vec![]));
    assert_eq!(pipeline.postponed(), Some((CommandNumber(0), 20_000)), "the first waits for room");
    pipeline.resume(CommandNumber(0));
    assert_eq!(started(&mut pipeline), [CommandNumber(0)]);
    pipeline.answer(CommandNumber(0), 0, found(&long));
    pipeline.resume(CommandNumber(0));
    assert_eq!(pipeline.pop(), Some((Response::bulk(long), Ending::Open)));
    assert_eq!(started(&mut pipeline), [CommandNumber(1)]);
}

/// Answers the reads of a leaderless pipeline in passes, the last read first. `version` has the
/// place and the pass. Returns the places in each pass.
fn passes(pipeline: &mut Pipeline, version: impl Fn(u64, u64) -> Option<u64>) -> Vec<Vec<u64>> {
    let (mut arrivals, mut passes) = (0, Vec::new());
    loop {
        let places = started(pipeline);
        if places.is_empty() {
            return passes;
        }
        places.iter().for_each(|place| pipeline.mark(*place, arrivals));
        for place in places.iter().rev() {
            arrivals += 1;
            pipeline.note_version(*place, 0, version(place.0, passes.len() as u64).map(Found::of));
            pipeline.mark(*place, arrivals);
            pipeline.show(*place, ("x".into(), Context::default()), &found("same"));
            pipeline.answer(*place, 0, found("same"));
        }
        passes.push(places.iter().map(|it| it.0).collect());
    }
}

fn leaderless_reads(count: usize) -> Pipeline {
    let mut pipeline = Pipeline { read_order: ReadOrder::Version, ..Pipeline::default() };
    (0..count).for_each(|key| push(&mut pipeline, &format!("GET {key}")));
    pipeline
}

#[test]
fn reads_of_unchanged_keys_take_two_passes_and_reveal_only_the_second() {
    let mut pipeline = leaderless_reads(4);
    assert_eq!(passes(&mut pipeline, |_, _| Some(1)), [vec![0, 1, 2, 3], vec![1, 2, 3]]);
    assert_eq!(pipeline.revealed.len(), 4);
}

#[test]
fn the_reads_after_a_changed_or_unknown_version_run_again_although_the_value_is_the_same() {
    let expected = [vec![0, 1, 2, 3], vec![1, 2, 3], vec![2, 3]];
    let changed = |place, pass| Some(u64::from(place == 1 && pass > 0));
    assert_eq!(passes(&mut leaderless_reads(4), changed), expected);
    assert_eq!(passes(&mut leaderless_reads(4), |place, _| (place != 1).then_some(1)), expected);
}

#[test]
fn keys_that_always_change_cost_no_more_passes_than_serial_reads_and_few_more_reads() {
    let mut pipeline = leaderless_reads(MOST_COMMANDS);
    let passes = passes(&mut pipeline, |_, pass| Some(pass));
    assert!(passes.len() <= MOST_COMMANDS && passes.concat().len() < 5 * MOST_COMMANDS);
    assert_eq!(std::iter::from_fn(|| pipeline.pop()).count(), MOST_COMMANDS);
}
