//! These tests cover witnesses and arbiters, the members that store no data.

use super::bench::{Bench, Inspect, Roles, compacted};
use super::messages::{add, append, appended, at, log_id, refused, remove, request_vote, to, vote};
use holdfast_contract::vocabulary::{Epoch, Operation, Refusal, ReplicaId, ReplicaSet};
use holdfast_single_leader::{
    Contact, Election, Leaving, Message, Persistence, SingleLeader, Timer,
};

const TWO: ReplicaSet = ReplicaSet::of(&[2]);

const WITNESSED: SingleLeader = SingleLeader { witnesses: TWO, ..SingleLeader::majority(3) };

const ARBITRATED: SingleLeader = SingleLeader { arbiters: TWO, ..SingleLeader::majority(3) };

#[test]
fn a_witness_refuses_candidates_that_lack_what_it_acknowledged() {
    let mut bench = Bench::start(WITNESSED, 2);
    let effects = bench.receive(0, append(1, log_id(1, 3), &[], 0));
    assert_eq!(effects.send, [to(0, appended(1, 3))]);
    assert_eq!(effects.persist, bench.synced());
    bench.receive(0, append(1, log_id(1, 1), &[], 0));
    bench.restart();
    assert!(!bench.receive(1, request_vote(2, log_id(1, 2))).send.contains(&to(1, vote(2, true))));
    assert_eq!(bench.receive(1, request_vote(3, log_id(1, 3))).send, [to(1, vote(3, true))]);
}

#[test]
fn a_witness_hears_of_an_entry_only_once_the_leaders_disk_has_it() {
    let mut bench =
        Bench::start(SingleLeader { persistence: Persistence::InParallel, ..WITNESSED }, 0);
    assert!(bench.write(1).send.contains(&to(2, append(1, log_id(0, 0), &[], 0))));
    assert_eq!(bench.receive(0, appended(1, 1)).send, [to(2, append(1, log_id(1, 1), &[], 0))]);
    assert_eq!(bench.leading().followers[&ReplicaId(2)].held, at(1));

    let mut bench =
        Bench::start(SingleLeader { persistence: Persistence::WhileSending, ..WITNESSED }, 0);
    assert_eq!(bench.write(1).persist, bench.synced());
}

#[test]
fn a_leaving_leader_tells_a_witness_only_what_a_successor_has() {
    let mut bench = Bench::start(WITNESSED, 0);
    bench.ask(1, 1, remove(0));
    let heard = |position| to(2, append(1, log_id(position, position), &[], 0));
    assert!(bench.ask(2, 1, Operation::Clear).send.contains(&heard(0)));
    assert_eq!(bench.receive(1, appended(1, 1)).send, [heard(1)]);
    assert_eq!(bench.receive(1, appended(1, 1)).send, []);
    let farewell = bench.receive(2, appended(1, 1)).send;
    assert!(farewell.contains(&to(2, append(1, log_id(1, 1), &[], 1))), "{farewell:?}");
}

#[test]
fn a_witness_tells_a_deposed_leader_its_epoch_when_it_times_out() {
    for election in [Election::Majority, Election::PreVote] {
        let mut bench = Bench::start(SingleLeader { election, ..WITNESSED }, 2);
        bench.receive(1, request_vote(2, log_id(0, 0)));
        assert_eq!(bench.receive(0, append(1, log_id(0, 0), &[], 0)).send, []);
        let effects = bench.fire(Timer::Suspect);
        assert_eq!(effects.send, [0, 1].map(|id| to(id, Message::NewerEpoch { epoch: Epoch(2) })));
        assert_eq!(effects.arm, [Timer::Suspect]);
    }
}

#[test]
fn members_without_data_do_not_lead() {
    for policy in [WITNESSED, ARBITRATED] {
        let leaving = Leaving::HandsOver;
        let election = Election::PreVote;
        let mut bench = Bench::start(SingleLeader { leaving, election, ..policy }, 2);
        assert_eq!(bench.fire(Timer::Suspect).send, []);
        assert_eq!(bench.replica().contact, Contact::None, "it misses the leader");
        let take_over = Message::TakeOver { epoch: Epoch(1), last: log_id(0, 0) };
        assert_eq!(bench.receive(0, take_over).send, []);
        let mut leader = Bench::start(SingleLeader { leaving, ..policy }, 0);
        assert_eq!(leader.fire(Timer::HandOver(ReplicaId(2))).send, []);
    }
}

/// Otherwise no update would ever be acknowledged, or no member could lead.
#[test]
fn enough_members_with_data_stay() {
    for (policy, removed) in [(ARBITRATED, 1), (WITNESSED, 1)] {
        let mut bench = Bench::start(policy, 0);
        let reply = bench.ask(1, 1, remove(removed)).reply;
        let is_refused = reply == [refused(1, Refusal::ChangeImpossible)];
        assert_eq!(is_refused, policy == ARBITRATED, "{reply:?}");
    }
    // Three of four would have to acknowledge, and two can.
    let members = ReplicaSet::of(&[0, 1, 2]);
    let two_arbiters = ReplicaSet::of(&[2, 3]);
    let policy = SingleLeader { members, arbiters: two_arbiters, ..SingleLeader::majority(4) };
    let reply = Bench::start(policy, 0).ask(1, 1, add(3)).reply;
    assert_eq!(reply, [refused(1, Refusal::ChangeImpossible)]);
    let mut bench = Bench::leader(WITNESSED, 0);
    bench.ask(1, 1, remove(1));
    bench.receive(2, appended(1, 1));
    assert_eq!(bench.replica().commit_position, at(1));
    assert_eq!(bench.ask(1, 2, remove(0)).reply, [refused(2, Refusal::ChangeImpossible)]);
}

/// Nodes keep the entries that a follower does not hold.
#[test]
fn a_witness_lacks_no_entry() {
    assert_eq!(Bench::leader(WITNESSED, 2).leading().followers[&ReplicaId(2)].held, at(2));
}

#[test]
fn a_witness_keeps_only_the_end_of_a_snapshot() {
    let (snapshot, log) = compacted(&WITNESSED, &[1, 1], 1);
    let (epoch, entries) = (Epoch(1), log.entries().clone());
    let mut bench = Bench::start(WITNESSED, 2);
    let sent = Message::Snapshot { epoch, snapshot, entries, commit: at(1), incarnation: 0 };
    assert_eq!(bench.receive(0, sent).send, [to(0, appended(1, 2))]);
    assert!(bench.epochs().is_empty());
}
