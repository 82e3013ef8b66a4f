//! Tests of retries and results.

use super::*;

const ZERO: ReplicaId = ReplicaId(0);
const ONE: ReplicaId = ReplicaId(1);
const TWO: ReplicaId = ReplicaId(2);
const SECOND: Duration = Duration::from_secs(1);

fn attempts(is_update: bool) -> (Attempts, Instant) {
    let now = Instant::now();
    (Attempts::new(is_update, Coordination::Leader, ZERO, now, now + SECOND), now)
}

/// A request to a leaderless coordinator.
fn coordinated(is_update: bool) -> (Attempts, Instant) {
    let now = Instant::now();
    (Attempts::new(is_update, Coordination::Anyone, ZERO, now, now + SECOND), now)
}

#[test]
fn a_refusal_of_the_coordinator_is_final_after_any_number_of_retries() {
    let (mut asked, now) = coordinated(true);
    asked.on_asked(Way::Network, now);
    asked.on_asked(Way::Network, now);
    let next = asked.on_answer(ZERO, Outcome::Refused(Refusal::Unavailable), now);
    assert_eq!(next, Next::Finish(Err(Failure::Refused(Refusal::Unavailable))));
}

#[test]
fn an_abort_that_a_recovery_could_undo_is_retried_and_stays_indeterminate() {
    let (asked, now) = attempts(true);
    let mut asked = asked.retrying_aborts(true);
    asked.on_asked(Way::Within, now);
    assert_eq!(asked.on_answer(ZERO, Outcome::Indeterminate, now), Next::Wait);
    assert_eq!(asked.on_time(asked.due()), Next::Ask);
    asked.on_asked(Way::Within, now);
    assert_eq!(asked.on_answer(ZERO, Outcome::Refused(Refusal::Locked), now), Next::Wait);
    assert_eq!(asked.on_time(now + SECOND), Next::Finish(Err(Failure::Indeterminate)));
}

#[test]
fn a_full_or_doubting_coordinator_refuses_only_the_copy_that_it_got() {
    for refusal in [Refusal::Full, Refusal::Behind] {
        for (copies, expected) in [(1, Failure::Refused(refusal)), (2, Failure::Indeterminate)] {
            let (mut asked, now) = coordinated(true);
            (0..copies).for_each(|_| asked.on_asked(Way::Within, now));
            let next = asked.on_answer(ZERO, Outcome::Refused(refusal), now);
            assert_eq!(next, Next::Finish(Err(expected)), "{copies} copies");
        }
    }
}

#[test]
fn an_update_without_an_answer_of_its_coordinator_is_indeterminate() {
    let (mut asked, now) = coordinated(true);
    asked.on_asked(Way::Network, now);
    assert_eq!(given_up(&asked, now), Failure::Indeterminate);
    assert!(!asked.may_move());
    assert!(coordinated(false).0.may_move());
}

/// The addition would count twice, because replicas do not deduplicate each other's requests.
#[test]
fn an_addition_is_never_repeated_at_another_convergent_replica() {
    use crate::hosted::Hosted;
    use holdfast_models::multi_leader::convergent::Convergent;

    let (coordination, now) = (Convergent::keeping_all(3).service().coordination, Instant::now());
    let mut asked = Attempts::new(true, coordination, ZERO, now, now + SECOND);
    asked.on_asked(Way::Network, now);
    assert!(!asked.may_move());
    let next = asked.on_answer(ZERO, Outcome::Refused(Refusal::Behind), now);
    assert_eq!(next, Next::Finish(Err(Failure::Indeterminate)));
}

const fn not_leader(leader: Option<ReplicaId>) -> Outcome {
    Outcome::Refused(Refusal::NotLeader { leader })
}

fn given_up(attempts: &Attempts, now: Instant) -> Failure {
    match attempts.on_time(now + SECOND) {
        Next::Finish(Err(failure)) => failure,
        other => panic!("not given up: {other:?}"),
    }
}

#[test]
fn redirections_are_followed_at_once_unless_they_form_a_cycle() {
    let (mut attempts, now) = attempts(true);
    for (whom, to) in [(ZERO, ONE), (ONE, TWO), (TWO, ONE)] {
        attempts.on_asked(Way::Network, now);
        assert_eq!(attempts.on_answer(whom, not_leader(Some(to)), now), Next::Ask);
        assert_eq!(attempts.whom(), to);
    }
    attempts.on_asked(Way::Network, now);
    assert_eq!(attempts.on_answer(ONE, not_leader(Some(TWO)), now), Next::Wait);
    assert!(attempts.due() > now);
}

#[test]
fn an_update_whose_every_copy_was_refused_has_no_effect() {
    let (mut attempts, now) = attempts(true);
    attempts.on_asked(Way::Within, now);
    assert_eq!(given_up(&attempts, now), Failure::Indeterminate);
    assert_eq!(attempts.on_answer(ZERO, not_leader(None), now), Next::Wait);
    assert_eq!(given_up(&attempts, now), Failure::NoLeader);
}

#[test]
fn an_update_that_the_network_may_duplicate_stays_indeterminate() {
    let (mut attempts, now) = attempts(true);
    attempts.on_asked(Way::Network, now);
    assert_eq!(attempts.on_answer(ZERO, not_leader(None), now), Next::Wait);
    assert_eq!(given_up(&attempts, now), Failure::Indeterminate);
    let unavailable = Outcome::Refused(Refusal::Unavailable);
    let next = attempts.on_answer(ZERO, unavailable, now);
    assert_eq!(next, Next::Finish(Err(Failure::Indeterminate)));
}

#[test]
fn an_update_stays_indeterminate_if_only_one_of_two_copies_is_refused() {
    let (mut attempts, now) = attempts(true);
    attempts.on_asked(Way::Within, now);
    attempts.on_asked(Way::Within, now);
    assert_eq!(attempts.on_answer(ZERO, not_leader(None), now), Next::Wait);
    assert_eq!(given_up(&attempts, now), Failure::Indeterminate);
}

#[test]
fn a_read_that_times_out_has_no_effect() {
    let (mut attempts, now) = attempts(false);
    attempts.on_asked(Way::Network, now);
    assert_eq!(given_up(&attempts, now), Failure::Unanswered);
}

#[test]
fn a_full_queue_is_tried_again_until_the_deadline() {
    for is_update in [true, false] {
        let (mut attempts, now) = attempts(is_update);
        attempts.on_full(now);
        assert_eq!(attempts.on_time(now), Next::Wait);
        assert_eq!(attempts.on_time(now + SECOND / 2), Next::Ask);
        assert_eq!(given_up(&attempts, now), Failure::Busy);
    }
}

#[test]
fn a_busy_answer_to_the_first_copy_means_no_effect() {
    let (mut attempts, now) = attempts(true);
    assert_eq!(attempts.on_busy(now), Next::Finish(Err(Failure::Busy)));
    attempts.on_asked(Way::Within, now);
    assert_eq!(attempts.on_busy(now), Next::Wait);
    assert_eq!(given_up(&attempts, now), Failure::Indeterminate);
}

#[test]
fn a_late_refusal_by_an_earlier_replica_is_ignored() {
    let (mut attempts, now) = attempts(true);
    attempts.on_asked(Way::Network, now);
    attempts.turn_to(ONE);
    attempts.on_asked(Way::Network, now);
    assert_eq!(attempts.on_answer(ZERO, not_leader(Some(TWO)), now), Next::Wait);
    assert_eq!(attempts.whom(), ONE);
    let next = attempts.on_answer(ZERO, Outcome::Done, now);
    assert_eq!(next, Next::Finish(Ok(Outcome::Done)), "a late answer counts");
}

#[test]
fn a_refusal_by_the_log_is_final() {
    let (mut attempts, now) = attempts(true);
    attempts.on_asked(Way::Network, now);
    let next = attempts.on_answer(ZERO, Outcome::Refused(Refusal::NotANumber), now);
    assert_eq!(next, Next::Finish(Err(Failure::Refused(Refusal::NotANumber))));
}

#[test]
fn timeouts_double_and_get_shorter_again_before_the_deadline() {
    let began = Instant::now();
    let deadline = began + Duration::from_millis(2_500);
    let mut attempts = Attempts::new(true, Coordination::Leader, ReplicaId(0), began, deadline);
    let mut sent = Vec::new();
    while attempts.on_time(attempts.due()) == Next::Ask {
        sent.push((attempts.due() - began).as_millis());
        attempts.on_asked(Way::Network, attempts.due());
    }
    assert_eq!(sent, [0, 100, 300, 700, 1_500, 2_000, 2_250]);
}

#[test]
fn requests_that_a_lock_has_refused_together_come_back_apart() {
    let (_, now) = attempts(true);
    let due = |begun_earlier: u64| {
        let deadline = now + SECOND - Duration::from_millis(begun_earlier);
        let mut asked = Attempts::new(true, Coordination::Leader, ZERO, now, deadline);
        (0..MOST_DOUBLINGS).for_each(|_| asked.on_asked(Way::Within, now));
        assert_eq!(asked.on_answer(ZERO, Outcome::Refused(Refusal::Locked), now), Next::Wait);
        (asked.due() - now).as_millis()
    };
    let all = std::collections::BTreeSet::from_iter((0..24).map(due));
    assert!(all.len() > 16 && all.iter().all(|it| (40..=160).contains(it)), "{all:?}");
}
