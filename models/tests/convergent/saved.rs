//! Tests how the updates on an old copy of a disk are saved and repeated.

use super::bench::{add, erase, exclude, include, insert, key, write};
use holdfast_contract::protocol::{Effects, Input, Protocol};
use holdfast_contract::vocabulary::{
    ClientId, Context, Key, Operation, Outcome, ReplicaId, Request, RequestId, RequestOptions,
    Timestamp, Token, Value,
};
use holdfast_convergent::{
    Baseline, Clock, Convergent, Fork, Message, Propagation, RegisterRule, Replica, SavedWrite,
    Ties,
};

const ME: ReplicaId = ReplicaId(1);

const KEEPING_ALL: Convergent = Convergent::keeping_all(3);

/// Lets the replica execute `operations` for a client of its boot number `boot`, which is also the
/// time.
fn after(policy: Convergent, replica: &Replica, boot: u64, operations: &[Operation]) -> Replica {
    let mut replica = replica.clone();
    for operation in operations.iter().cloned() {
        let id = RequestId(boot << 44 | replica.durable.taken);
        let request =
            Request { id, token: Token::default(), operation, terms: RequestOptions::default() };
        let input = Input::Request { from: ClientId(0), request };
        policy.step(ME, &mut replica, Timestamp(boot), input, &mut Effects::none());
    }
    replica
}

fn new(policy: Convergent) -> Replica {
    policy.start(ME, None, Timestamp(0), &mut Effects::none())
}

/// A replica after `operations` in its first boot, which all others have received.
fn replicated(operations: &[Operation]) -> Replica {
    let mut replica = after(KEEPING_ALL, &new(KEEPING_ALL), 1, operations);
    replica.durable.events = Default::default();
    replica
}

/// The values at x after the updates that the `copy` has made alone since its `start` are repeated
/// on the `recovered` state.
fn repeated(
    policy: Convergent,
    (start, copy): (Option<&Replica>, &Replica),
    recovered: Replica,
) -> Vec<String> {
    let baseline = start.map(|replica| Baseline::of(&replica.durable, ME));
    let taken = start.map_or(0, |replica| replica.durable.taken);
    let saved = policy.save(ME, &copy.durable, Fork::new(taken, taken, true), baseline.as_ref());
    result(policy, saved, recovered)
}

/// The values at x after the repetitions, followed by the updates that are set aside.
fn result(policy: Convergent, saved: Vec<SavedWrite>, mut recovered: Replica) -> Vec<String> {
    let plan = policy.repeat(ME, &recovered, saved);
    for (from, request) in plan.requests {
        let input = Input::Request { from, request };
        policy.step(ME, &mut recovered, Timestamp(9), input, &mut Effects::none());
    }
    let cell = recovered.durable.cells.get(&key()).expect("it was written");
    let values = match cell.shown_whole(&policy, &Context::default()).0 {
        Outcome::Found(value) => Vec::from_iter(value),
        Outcome::Siblings(values) | Outcome::Elements(values) => values.into_iter().collect(),
        other => panic!("a read is not answered with {other}"),
    };
    let values = values.iter().map(|it| String::from_utf8_lossy(it.as_bytes()).into_owned());
    values.chain(plan.set_aside.iter().map(ToString::to_string)).collect()
}

/// The values at x if a copy was taken after the operations `before`, and both the lost disk and
/// the copy went on from there.
fn merged(before: &[Operation], lost: &[Operation], on_copy: &[Operation]) -> Vec<String> {
    let start = replicated(before);
    let copy = after(KEEPING_ALL, &start, 2, on_copy);
    repeated(KEEPING_ALL, (Some(&start), &copy), after(KEEPING_ALL, &start, 3, lost))
}

#[test]
fn a_write_on_the_copy_becomes_a_sibling_although_its_name_and_its_request_number_were_used() {
    assert_eq!(merged(&[], &[write("a"), write("b")], &[write("copy")]), ["b", "copy"]);
}

#[test]
fn a_write_is_saved_where_replicas_keep_no_events() {
    let policy = Convergent { propagation: Propagation::States, ..KEEPING_ALL };
    let written = |boot, value| after(policy, &new(policy), boot, &[write(value)]);
    assert_eq!(repeated(policy, (None, &written(2, "copy")), written(3, "a")), ["a", "copy"]);
}

#[test]
fn an_update_that_another_replica_has_received_is_not_repeated() {
    for (operation, expected) in [
        (write("a"), &["a"][..]),
        (add(3), &["3", "update 1 of the key \"x\": add 3"]),
        (insert(0, "a"), &["a"]),
    ] {
        let (start, policy) = (new(KEEPING_ALL), KEEPING_ALL);
        let copy = after(policy, &start, 2, &[operation]);
        let baseline = Baseline::of(&start.durable, ME);
        let saved = policy.save(ME, &copy.durable, Fork::new(0, 0, false), Some(&baseline));
        assert_eq!(result(policy, saved, copy), expected);
    }
}

#[test]
fn an_update_from_before_the_copy_is_not_repeated() {
    let policy = KEEPING_ALL;
    for (first, second, expected) in [(write("old"), write("new"), "new"), (add(1), add(2), "3")] {
        let copy = after(policy, &new(policy), 1, &[first]);
        let lost = after(policy, &copy, 1, &[second]);
        assert_eq!(repeated(policy, (Some(&copy), &copy), lost), [expected]);
    }
}

#[test]
fn the_later_write_wins_where_the_rule_says_so() {
    let register = RegisterRule::LastWriter { clock: Clock::Wall, ties: Ties::HigherReplica };
    let policy = Convergent { register, ..KEEPING_ALL };
    let written = |boot, value| after(policy, &new(policy), boot, &[write(value)]);
    assert_eq!(repeated(policy, (None, &written(2, "at 2")), written(1, "at 1")), ["at 2"]);
    assert_eq!(repeated(policy, (None, &written(2, "at 2")), written(3, "at 3")), ["at 3"]);
}

#[test]
fn a_counter_has_the_additions_of_the_lost_disk_and_of_the_copy() {
    assert_eq!(merged(&[add(100)], &[add(20)], &[add(5), add(-2)]), ["123"]);
}

#[test]
fn an_addition_of_unknown_amount_is_set_aside() {
    let start = replicated(&[add(100)]);
    let copy = after(KEEPING_ALL, &start, 2, &[add(5), add(1)]);
    let lost = after(KEEPING_ALL, &start, 3, &[add(20)]);
    let unknown = "update 2 of the key \"x\": bring this replica's additions to 105 in all";
    assert_eq!(repeated(KEEPING_ALL, (None, &copy), lost), ["121", unknown]);
}

#[test]
fn an_update_that_the_recovered_state_refuses_is_set_aside() {
    assert_eq!(
        merged(&[], &[add(1)], &[write("a\n")]),
        ["1", "update 1 of the key \"x\": write \"a\\n\""]
    );
}

#[test]
fn a_write_replaces_what_the_copy_had() {
    assert_eq!(merged(&[write("old")], &[], &[write("new")]), ["new"]);
    assert!(merged(&[write("old")], &[], &[Operation::Delete { key: key() }]).is_empty());
}

#[test]
fn a_write_replaces_an_earlier_one_that_the_copy_has_sent_to_a_peer() {
    let sent = after(KEEPING_ALL, &new(KEEPING_ALL), 2, &[write("sent")]);
    let copy = after(KEEPING_ALL, &sent, 2, &[write("unsent")]);
    let saved = KEEPING_ALL.save(ME, &copy.durable, Fork::new(0, 0, false), None);
    assert_eq!(result(KEEPING_ALL, saved, sent), ["unsent"]);
}

#[test]
fn states_in_which_one_id_means_two_updates_merge_to_the_same() {
    let lamport = RegisterRule::LastWriter { clock: Clock::Lamport, ties: Ties::HigherReplica };
    for register in [RegisterRule::KeepAll, RegisterRule::HighestReplica, lamport] {
        let policy = Convergent { register, ..KEEPING_ALL };
        for scripts in [
            [[write("a"), write("b")], [write("c"), write("d")]],
            [[insert(0, "a"), insert(1, "b")], [insert(0, "c"), insert(1, "d")]],
            [[insert(0, "a"), insert(0, "b")], [insert(0, "a"), insert(1, "b")]],
            [[insert(0, "a"), insert(0, "b")], [insert(0, "c"), insert(1, "d")]],
        ] {
            let [one, two] = scripts.map(|script| after(policy, &new(policy), 1, &script));
            let merge = |mut own: Replica, other: &Replica| {
                let message = Message::Relay(other.durable.told());
                let input = Input::Message { from: ME, message };
                policy.step(ReplicaId(0), &mut own, Timestamp(0), input, &mut Effects::none());
                own.durable.cells
            };
            assert_eq!(merge(one.clone(), &two), merge(two, &one));
        }
    }
}

#[test]
fn an_addition_is_repeated_although_the_copy_has_restarted_since() {
    let start = replicated(&[add(100)]);
    let copy = after(KEEPING_ALL, &after(KEEPING_ALL, &start, 1, &[add(5)]), 2, &[add(1)]);
    let mut lost = after(KEEPING_ALL, &start, 1, &[add(20)]);
    lost.durable.answered = start.durable.answered.clone();
    assert_eq!(repeated(KEEPING_ALL, (Some(&start), &copy), lost), ["126"]);
}

#[test]
fn a_baseline_is_ignored_once_a_later_event_was_dropped() {
    let (outdated, start) = (replicated(&[add(100)]), replicated(&[add(100), add(30)]));
    let copy = after(KEEPING_ALL, &start, 2, &[add(5)]);
    let unknown = "update 3 of the key \"x\": bring this replica's additions to 135 in all";
    assert_eq!(repeated(KEEPING_ALL, (Some(&outdated), &copy), start), ["130", unknown]);
}

#[test]
fn a_set_gets_the_copys_additions_and_loses_only_what_the_copy_has_seen() {
    let [a, b, c, d] = ["a", "b", "c", "d"].map(include);
    let on_copy = [exclude("a"), exclude("b"), c, d, exclude("d")];
    assert_eq!(merged(&[a, b.clone()], &[b], &on_copy), ["b", "c"]);
}

#[test]
fn edits_of_a_text_keep_their_places() {
    let before = [insert(0, "a"), insert(1, "b"), insert(2, "c")];
    let on_copy = [insert(2, "2"), insert(2, "1"), insert(4, "typo"), erase(4), erase(0)];
    assert_eq!(merged(&before, &[insert(0, "<")], &on_copy), ["<", "b", "1", "2", "c"]);
}

#[test]
fn a_peer_is_reconciled_unless_it_keeps_another_version_or_has_more() {
    let written =
        |boot, operations: &[Operation]| after(KEEPING_ALL, &new(KEEPING_ALL), boot, operations);
    let other_key = Operation::Write { key: Key::from("y"), value: Value::from("b") };
    let (recovered, peer) = (written(1, &[write("a"), write("b"), other_key]), ReplicaId(0));
    let behind = written(1, &[write("a")]).durable.told();
    let rival = written(2, &[write("c"), write("d")]).durable.told();
    assert!(KEEPING_ALL.reconciles(&recovered, peer, &behind));
    assert!(!KEEPING_ALL.reconciles(&recovered, peer, &rival));
    assert!(!KEEPING_ALL.reconciles(
        &written(1, &[write("a"), write("b")]),
        peer,
        &recovered.durable.told()
    ));
}

/// The same as [`merged`], for a copy that has exchanged messages with peers.
fn merged_after_contact(lost: &[Operation], on_copy: &[Operation], fork: Fork) -> Vec<String> {
    let (start, policy) = (new(KEEPING_ALL), KEEPING_ALL);
    let (copy, baseline) = (after(policy, &start, 2, on_copy), Baseline::of(&start.durable, ME));
    result(
        policy,
        policy.save(ME, &copy.durable, fork, Some(&baseline)),
        after(policy, &start, 3, lost),
    )
}

#[test]
fn an_update_that_shares_its_id_with_a_lost_one_is_repeated_only_if_that_is_safe() {
    let (sent, unknown) = (Fork::new(0, 0, false), Fork::new(0, 9, false));
    let lost = [write("a"), write("b")];
    assert_eq!(merged_after_contact(&lost[..1], &[write("c")], unknown), ["a", "c"]);
    assert_eq!(merged_after_contact(&lost, &[write("c")], sent), ["b", "c"]);
    assert_eq!(
        merged_after_contact(&lost, &[write("c")], unknown),
        ["b", "update 1 of the key \"x\": write \"c\""]
    );
    assert_eq!(
        merged_after_contact(&[insert(0, "a")], &[insert(0, "c")], sent),
        ["a", "update 1 of the key \"x\": insert \"c\" into the text"]
    );
}

#[test]
fn a_write_that_a_peer_may_have_overwritten_is_set_aside() {
    let policy = KEEPING_ALL;
    let copy = after(policy, &new(policy), 2, &[write("copy")]);
    let saved = policy.save(ME, &copy.durable, Fork::new(0, 0, false), None);
    assert!(saved[0].is_missing(policy.register, &new(policy).durable));
    assert!(!saved[0].is_missing(policy.register, &copy.durable));
    let mut recovered = copy;
    let input =
        Input::Request { from: ClientId(7), request: Request::new(RequestId(1), write("peer")) };
    policy.step(ReplicaId(0), &mut recovered, Timestamp(3), input, &mut Effects::none());
    assert_eq!(
        result(policy, saved, recovered),
        ["peer", "update 1 of the key \"x\": write \"copy\""]
    );
}

#[test]
fn a_write_is_saved_unless_it_is_older_than_the_fork_and_all_peers_have_it() {
    let saved = |copy: &Replica, fork| {
        KEEPING_ALL.save(ME, &copy.durable, Fork::new(fork, fork, false), None).len()
    };
    let unreplicated = after(KEEPING_ALL, &new(KEEPING_ALL), 1, &[write("a")]);
    assert_eq!(saved(&unreplicated, 1), 1);
    assert_eq!([0, 1].map(|fork| saved(&replicated(&[write("a")]), fork)), [1, 0]);
}

#[test]
fn a_baseline_counts_only_the_replicas_own_later_events() {
    let mut start = after(KEEPING_ALL, &new(KEEPING_ALL), 1, &[add(1)]);
    assert!(Baseline::of(&start.durable, ME).reaches(&start.durable, ME));
    let input = Input::Request { from: ClientId(7), request: Request::new(RequestId(1), add(1)) };
    let baseline = Baseline::of(&start.durable, ME);
    KEEPING_ALL.step(ReplicaId(0), &mut start, Timestamp(1), input, &mut Effects::none());
    start.durable.taken = 1;
    assert!(baseline.reaches(&start.durable, ME));
}

#[test]
fn counters_and_texts_are_saved_where_replicas_keep_no_events() {
    let policy = Convergent { propagation: Propagation::States, ..KEEPING_ALL };
    let merged = |before: &[Operation], lost: &[Operation], on_copy: &[Operation], fork| {
        let start = after(policy, &new(policy), 1, before);
        let (copy, baseline) =
            (after(policy, &start, 2, on_copy), Baseline::of(&start.durable, ME));
        result(
            policy,
            policy.save(ME, &copy.durable, fork, Some(&baseline)),
            after(policy, &start, 3, lost),
        )
    };
    let exact = Fork::new(2, 2, true);
    assert_eq!(merged(&[insert(0, "a"), insert(1, "b")], &[], &[erase(0)], exact), ["b"]);
    assert_eq!(merged(&[add(1), add(2)], &[add(10)], &[add(4)], exact), ["17"]);
    // The copy has not touched the counter, so it does not matter when it was taken.
    let others = || [Operation::Write { key: Key::from("y"), value: Value::from("b") }];
    assert_eq!(merged(&[add(1), add(2)], &[add(10)], &others(), Fork::new(2, 9, true)), ["13"]);
    let copy = after(policy, &new(policy), 2, &[insert(0, "a")]);
    assert_eq!(
        result(policy, policy.save(ME, &copy.durable, Fork::new(0, 0, false), None), copy),
        ["a"]
    );
}

#[test]
fn a_write_is_repeated_although_a_lost_one_has_its_id_and_its_timestamp() {
    let register = RegisterRule::LastWriter { clock: Clock::Lamport, ties: Ties::HigherReplica };
    let policy = Convergent { register, ..KEEPING_ALL };
    let written = |boot, value| after(policy, &new(policy), boot, &[write(value)]);
    assert_eq!(repeated(policy, (None, &written(2, "copy")), written(3, "lost")), ["copy"]);
}

/// The state of replica 0 after its client 7 has written.
fn written_by_a_peer(policy: Convergent, operation: Operation) -> Replica {
    let input =
        Input::Request { from: ClientId(7), request: Request::new(RequestId(1), operation) };
    let mut peer = new(policy);
    policy.step(ReplicaId(0), &mut peer, Timestamp(1), input, &mut Effects::none());
    peer.durable.taken = 0;
    peer
}

#[test]
fn a_repeated_write_does_not_replace_a_concurrent_write_of_a_peer() {
    let copy = after(KEEPING_ALL, &new(KEEPING_ALL), 2, &[write("copy")]);
    let mut values =
        repeated(KEEPING_ALL, (None, &copy), written_by_a_peer(KEEPING_ALL, write("peer")));
    values.sort();
    assert_eq!(values, ["copy", "peer"]);
}

#[test]
fn an_update_without_an_event_is_repeated_for_a_client_of_its_own_replica() {
    let policy = Convergent { propagation: Propagation::States, ..KEEPING_ALL };
    let start = written_by_a_peer(policy, insert(0, "peer"));
    let copy = after(policy, &start, 2, &[insert(0, "copy")]);
    let plan =
        policy.repeat(ME, &start, policy.save(ME, &copy.durable, Fork::new(0, 0, true), None));
    assert_eq!(Vec::from_iter(plan.requests.iter().map(|it| it.0)), [ClientId(0)]);
}

#[test]
fn an_addition_that_an_earlier_release_saved_is_missing_if_the_lost_disk_has_a_later_request() {
    let (start, policy) = (new(KEEPING_ALL), KEEPING_ALL);
    let [copy, lost] = [2, 3].map(|boot| after(policy, &start, boot, &[add(1)]));
    let saved = policy.save(
        ME,
        &copy.durable,
        Fork::new(0, 0, false),
        Some(&Baseline::of(&start.durable, ME)),
    );
    let saved = saved[0].as_released(RequestId(2 << 44)).expect("it is an addition");
    assert_eq!(
        [lost, copy].map(|it| saved.is_missing(policy.register, &it.durable)),
        [true, false]
    );
}
