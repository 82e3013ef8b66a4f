//! Tests of which client requests the event loop refuses, and which it has to accept.

use holdfast_models::vocabulary::{Epoch, LogId, LogPosition};

use super::*;

/// A replica whose syncs complete only when the test lets them.
fn unsynced(replicas: u8) -> Driver<SingleLeader, FaultyDisk> {
    let disk = (FaultyDisk::default(), Writing::WhenTold);
    on(disk, SingleLeader::majority(replicas), replicas, 1 << 20)
}

#[test]
fn a_repetition_of_the_write_that_filled_the_store_is_not_refused() {
    let (mut driver, now) = (unsynced(1), Clock::new().now());
    driver.settings.limits.store = 10_000;
    let (tell, told) = channel();
    for client in [1, 1, 2] {
        let tell = tell.clone();
        let answer = move |reply: Reply| tell.send((client, reply.outcome)).expect("it waits");
        driver.submit(write(client, 20_000, answer), now);
        driver.commit(now, |_, _| {}).expect("nothing fails");
    }
    driver.commit_all(now, |_, _| {}).expect("nothing fails");
    let answers: Vec<_> = told.try_iter().collect();
    assert_eq!(answers, [(2, Outcome::Refused(Refusal::Full)), (1, Outcome::Done)]);
}

#[test]
fn a_replica_whose_disk_hangs_is_not_ready_and_names_the_leader() {
    let (mut driver, now) = (unsynced(3), Clock::new().now());
    let (submitter, _) = Submitter::new(8, Vec::new(), Status::new(String::new(), ME, 1), || ());
    let (leader, previous, commit) = (ReplicaId(1), LogId::default(), LogPosition::ZERO);
    let message =
        Message::Append { epoch: Epoch(2), previous, entries: Vec::new(), commit, incarnation: 0 };
    driver.step(Input::Message { from: leader, message }, now);
    driver.commit(now, |_, _| {}).expect("nothing fails");
    let later = now + sender::patience_with_disk(&driver.settings.timers);
    driver.commit(later, |_, _| {}).expect("nothing fails");
    assert_eq!(driver.report(&submitter, 0).hindrance, Some("the disk hangs"));

    let (tell, told) = channel();
    driver.submit(write(1, 1, move |reply| tell.send(reply.outcome).expect("it waits")), later);
    assert_eq!(told.try_recv(), Ok(Outcome::Refused(Refusal::NotLeader { leader: Some(leader) })));

    driver.commit_all(later, |_, _| {}).expect("nothing fails");
    assert_ne!(driver.report(&submitter, 0).hindrance, Some("the disk hangs"));
}
