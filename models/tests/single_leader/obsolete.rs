//! These tests cover obsolete messages, which can never again affect their receiver, and of
//! messages that only look obsolete.

use super::bench::{Bench, Inspect, MAJORITY, Roles, candidate, half_heard};
use super::messages::{
    append, appended, appended_after, at, confirm, confirmed, log_id, not_appended, opened,
    propose, request_vote, vote, written,
};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::{Epoch, ReplicaId, ReplicaSet, Sequence, StateMachine};
use holdfast_single_leader::{
    AckMeans, AckRule, AckTimeout, Election, Eviction, Message, Persistence, Registry, Rejoin,
    SingleLeader, Timer, Truncation,
};

fn is_obsolete(bench: &Bench, from: u8, message: &Message) -> bool {
    bench.protocol.is_obsolete(message, ReplicaId(from), &bench.replica)
}

/// Whether the message is obsolete; if so, that it indeed does nothing.
fn ignores(bench: &mut Bench, from: u8, message: Message) -> bool {
    let obsolete = is_obsolete(bench, from, &message);
    if obsolete {
        let before = bench.replica.clone();
        assert!(bench.receive(from, message).is_empty(), "what is obsolete does nothing");
        assert_eq!(bench.replica, before, "what is obsolete changes nothing");
    }
    obsolete
}

fn snapshot(epoch: u64) -> Message {
    let snapshot = StateMachine::new(MAJORITY.members);
    Message::Snapshot {
        epoch: Epoch(epoch),
        snapshot,
        entries: Sequence::default(),
        commit: at(0),
        incarnation: 0,
    }
}

/// One message of every kind that belongs to an epoch.
fn messages(epoch: u64) -> [Message; 8] {
    [
        append(epoch, log_id(0, 0), &[written(1, 1)], 0),
        appended(epoch, 1),
        not_appended(epoch, Some(0)),
        snapshot(epoch),
        request_vote(epoch, log_id(9, 9)),
        vote(epoch, true),
        confirm(epoch, 1, 0),
        confirmed(epoch, 1, 0),
    ]
}

#[test]
fn a_witness_ignores_every_message_of_an_older_epoch() {
    for election in [Election::Majority, Election::PreVote] {
        let policy = SingleLeader { witnesses: ReplicaSet::of(&[2]), election, ..MAJORITY };
        let mut witness = Bench::start(policy, 2);
        witness.receive(1, request_vote(2, log_id(0, 0)));
        for message in messages(1) {
            assert!(ignores(&mut witness, 0, message));
        }
    }
}

#[test]
fn messages_of_an_older_epoch_are_obsolete_to_every_replica() {
    for message in messages(1) {
        assert!(ignores(&mut Bench::follower(MAJORITY, &[2]), 0, message.clone()));
        assert!(ignores(&mut candidate(MAJORITY, &[2]), 0, message.clone()));
        assert!(ignores(&mut Bench::elected(MAJORITY, &[1]), 0, message.clone()));
    }
}

#[test]
fn messages_of_a_newer_epoch_are_not_obsolete() {
    for message in messages(4) {
        assert!(!is_obsolete(&Bench::follower(MAJORITY, &[2]), 0, &message));
        assert!(!is_obsolete(&candidate(MAJORITY, &[2]), 0, &message));
        assert!(!is_obsolete(&Bench::elected(MAJORITY, &[1]), 0, &message));
    }
}

#[test]
fn messages_of_the_current_leader_are_not_obsolete() {
    let bench = Bench::follower(MAJORITY, &[2]);
    assert!(!is_obsolete(&bench, 0, &append(2, log_id(0, 0), &[opened(2)], 0)));
    assert!(!is_obsolete(&bench, 0, &snapshot(2)));
    assert!(!is_obsolete(&bench, 0, &confirm(2, 1, 0)));
}

#[test]
fn answers_of_followers_are_obsolete_to_a_deposed_leader() {
    let mut bench = Bench::leader(MAJORITY, 1);
    bench.receive(2, append(2, log_id(0, 0), &[opened(2)], 0));
    assert!(ignores(&mut bench, 1, appended(2, 1)));
    assert!(ignores(&mut bench, 1, not_appended(2, None)));
    assert!(ignores(&mut bench, 1, confirmed(2, 1, 0)));
}

/// A leader whose disk was restored may be a candidate in the same epoch again.
#[test]
fn answers_of_followers_are_not_obsolete_to_a_candidate() {
    assert!(!is_obsolete(&candidate(MAJORITY, &[2]), 0, &appended(3, 1)));
}

/// Where elections need no votes, a restarted leader leads its epoch again, and hears its
/// followers.
#[test]
fn answers_are_not_obsolete_where_a_restarted_leader_leads_its_epoch_again() {
    for election in [Election::Never, Election::Anyone, Election::BestReachable] {
        let policy = SingleLeader { election, ..MAJORITY };
        let bench = Bench::follower(policy, &[2]);
        assert!(!is_obsolete(&bench, 1, &appended(2, 1)));
        assert!(!is_obsolete(&bench, 1, &not_appended(2, None)));
        assert!(!is_obsolete(&bench, 1, &confirmed(2, 1, 0)));
    }
}

#[test]
fn an_acknowledgement_is_obsolete_once_the_leader_knows_the_position() {
    let mut bench = Bench::leader(MAJORITY, 2);
    bench.receive(1, appended(1, 1));
    assert!(ignores(&mut bench, 1, appended(1, 1)));
    assert!(!is_obsolete(&bench, 1, &appended(1, 2)));
    assert!(!is_obsolete(&bench, 2, &appended(1, 1)));
}

/// The leader acknowledges two updates at once, and compacts one entry at a time.
#[test]
fn an_acknowledgement_is_not_obsolete_while_it_may_compact_the_log() {
    for (compact_keeping, is_ignored) in [(0, true), (1, false)] {
        let policy = SingleLeader { compact_after: Some(1), compact_keeping, ..MAJORITY };
        let mut bench = Bench::leader(policy, 2);
        bench.receive(1, appended(1, 2));
        assert_eq!(is_obsolete(&bench, 1, &appended(1, 2)), is_ignored, "{compact_keeping}");
    }
}

#[test]
fn an_acknowledgement_to_a_degraded_leader_is_not_obsolete() {
    let policy = SingleLeader { ack_timeout: AckTimeout::Degrade, ..MAJORITY };
    let mut bench = Bench::leader(policy, 1);
    bench.fire(Timer::AckTimeout);
    assert!(!is_obsolete(&bench, 1, &appended(1, 0)));
}

#[test]
fn a_rejection_is_not_obsolete_to_the_leader_of_its_epoch() {
    let mut bench = Bench::leader(MAJORITY, 2);
    bench.receive(1, appended(1, 2));
    assert!(!is_obsolete(&bench, 1, &not_appended(1, Some(0))));
}

#[test]
fn a_confirmation_is_obsolete_once_the_leader_has_a_later_one() {
    let mut bench = Bench::leader(MAJORITY, 0);
    bench.receive(1, confirmed(1, 2, 5));
    assert!(ignores(&mut bench, 1, confirmed(1, 2, 5)));
    assert!(ignores(&mut bench, 1, confirmed(1, 1, 4)));
    assert!(!is_obsolete(&bench, 1, &confirmed(1, 3, 5)));
    assert!(!is_obsolete(&bench, 1, &confirmed(1, 2, 6)));
    assert!(!is_obsolete(&bench, 2, &confirmed(1, 2, 5)));
}

#[test]
fn a_repeated_confirmation_is_not_obsolete_where_it_keeps_the_leader_in_office() {
    let mut bench = Bench::leader(SingleLeader { election: Election::PreVote, ..MAJORITY }, 0);
    bench.receive(1, confirmed(1, 2, 5));
    assert!(!is_obsolete(&bench, 1, &confirmed(1, 2, 5)));
}

#[test]
fn a_vote_is_obsolete_once_it_is_counted_or_the_election_is_over() {
    let mut bench = candidate(MAJORITY, &[2]);
    assert!(!is_obsolete(&bench, 0, &vote(3, true)));
    assert!(!is_obsolete(&bench, 0, &vote(3, false)));
    assert!(ignores(&mut bench, 1, vote(3, true)));
    bench.receive(0, vote(3, true));
    assert!(ignores(&mut bench, 2, vote(3, true)));
    assert!(ignores(&mut Bench::follower(MAJORITY, &[2]), 0, vote(2, true)));
}

#[test]
fn a_vote_request_is_obsolete_once_another_candidate_has_the_vote() {
    let mut bench = Bench::start(MAJORITY, 1);
    bench.receive(2, request_vote(2, log_id(0, 0)));
    assert!(ignores(&mut bench, 0, request_vote(2, log_id(0, 0))));
    assert!(!is_obsolete(&bench, 2, &request_vote(2, log_id(0, 0))));
    assert!(
        !is_obsolete(&candidate(MAJORITY, &[2]), 0, &request_vote(3, log_id(9, 9))),
        "the rival may win"
    );
}

#[test]
fn a_vote_request_that_must_be_answered_is_not_obsolete() {
    for election in [Election::Fenced, Election::BestReachable] {
        let policy = SingleLeader { election, ..MAJORITY };
        let mut bench = Bench::start(policy, 1);
        bench.receive(2, request_vote(2, log_id(0, 0)));
        assert!(!is_obsolete(&bench, 0, &request_vote(2, log_id(0, 0))));
    }
}

#[test]
fn no_message_is_obsolete_where_a_crash_may_lower_the_epoch() {
    let forgetful =
        [Persistence::Lazy, Persistence::EpochOnly, Persistence::LogOnly, Persistence::Nothing];
    for persistence in forgetful {
        let mut bench = Bench::start(SingleLeader { persistence, ..MAJORITY }, 1);
        bench.receive(2, append(2, log_id(0, 0), &[opened(2)], 0));
        for message in messages(1) {
            assert!(!is_obsolete(&bench, 0, &message));
        }
    }
}

#[test]
fn messages_about_the_registry_are_never_obsolete() {
    let policy = SingleLeader { election: Election::Appointed { unclean: false }, ..MAJORITY };
    let registry = Bench::start(policy, 3).controller().registry.clone();
    let messages = [
        Message::Announce(Registry { epoch: Epoch(0), ..registry }),
        Message::Register { incarnation: 0, unclean: true },
        propose(0, &[0]),
    ];
    for message in messages {
        for me in [1, 3] {
            assert!(!is_obsolete(&Bench::start(policy, me), 0, &message));
        }
    }
}

#[test]
fn an_acknowledgement_after_a_restart_is_not_obsolete() {
    let policy = SingleLeader { ack_means: AckMeans::Received, ..MAJORITY };
    let mut bench = Bench::leader(policy, 2);
    bench.receive(1, appended(1, 2));
    assert!(!is_obsolete(&bench, 1, &appended_after(1, 1, 1)));
}

#[test]
fn an_acknowledgement_of_an_evicted_follower_is_not_obsolete() {
    let policy = SingleLeader { ack: AckRule::All, eviction: Eviction::Local, ..MAJORITY };
    let mut bench = half_heard(policy);
    bench.fire(Timer::Evict(ReplicaId(1)));
    assert!(!is_obsolete(&bench, 1, &appended(1, 1)));
}

#[test]
fn no_answer_is_obsolete_to_a_leader_that_counts_them() {
    let mut bench = Bench::leader(SingleLeader { election: Election::PreVote, ..MAJORITY }, 1);
    let in_recovery =
        Message::AppendedInDoubt { epoch: Epoch(1), position: at(1), incarnation: 0, nonce: 7 };
    for answer in [appended(1, 1), confirmed(1, 0, 0), in_recovery] {
        bench.receive(1, answer.clone());
        assert!(!is_obsolete(&bench, 1, &answer), "{answer:?}");
    }
}

#[test]
fn a_reminder_is_obsolete_only_where_a_log_keeps_what_it_has_acknowledged() {
    let reminder = Message::Remind { epoch: Epoch(1), position: at(1), incarnation: 0 };
    let truncates = SingleLeader { truncation: Truncation::HighWatermark, ..MAJORITY };
    let forgets = SingleLeader { ack_means: AckMeans::Received, ..MAJORITY };
    for (policy, is_ignored) in [(MAJORITY, true), (truncates, false), (forgets, false)] {
        assert_eq!(
            is_obsolete(&Bench::follower(policy, &[1]), 0, &reminder),
            is_ignored,
            "{policy:?}"
        );
    }
}

#[test]
fn a_repeated_answer_is_not_obsolete_where_it_may_later_cause_a_reminder() {
    for (rejoin, is_ignored) in [(Rejoin::Trusted, true), (Rejoin::InDoubt, false)] {
        let bench = half_heard(SingleLeader { rejoin, ..MAJORITY });
        assert_eq!(is_obsolete(&bench, 1, &appended(1, 1)), is_ignored, "{rejoin:?}");
    }
}
