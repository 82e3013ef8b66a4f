//! Tests of which messages a leader sends before its disk has synced an entry, and which have to
//! wait.

use std::sync::mpsc::Receiver;

use super::*;
use crate::disk::Injected;

type Leader = Driver<SingleLeader, FaultyDisk>;

/// A running leader, with a disk whose syncs complete only when the test lets them.
fn leader(policy: SingleLeader) -> (Leader, FaultyDisk) {
    let disk = FaultyDisk::default();
    let mut driver = on((disk.clone(), Writing::WhenTold), policy, 3, 1 << 20);
    commit(&mut driver);
    driver.end_sync().expect("nothing fails");
    commit(&mut driver);
    (driver, disk)
}

/// Submits a client's write. Returns the number of datagrams that leave with it, and its future
/// outcome.
fn write_to(leader: &mut Leader, client: u64) -> (usize, Receiver<Outcome>) {
    let (tell, told) = channel();
    let answer = move |reply: Reply| tell.send(reply.outcome).expect("the test waits");
    leader.submit(write(client, 10, answer), leader.alarms.checked_at());
    (commit(leader), told)
}

/// The number of datagrams that leave.
fn commit(leader: &mut Leader) -> usize {
    let mut sent = 0;
    leader.commit(leader.alarms.checked_at(), |_, _| sent += 1).expect("nothing fails");
    sent
}

fn acknowledge(leader: &mut Leader, follower: u8, position: u64) {
    let (epoch, position) = (Epoch(1), LogPosition(position));
    let message = Message::Appended { epoch, position, incarnation: 0 };
    leader.step(Input::Message { from: ReplicaId(follower), message }, leader.alarms.checked_at());
    commit(leader);
}

fn in_parallel() -> SingleLeader {
    SingleLeader { persistence: Persistence::InParallel, ..SingleLeader::majority(3) }
}

#[test]
fn a_reply_waits_for_a_majority_of_disks_with_or_without_the_leaders() {
    let (mut leader, _) = leader(in_parallel());
    let (sent, told) = write_to(&mut leader, 1);
    assert_eq!(sent, 2, "followers sync while the leader does");
    acknowledge(&mut leader, 1, 1);
    assert!(told.try_recv().is_err(), "one disk of three has it");
    leader.end_sync().expect("nothing fails");
    commit(&mut leader);
    assert_eq!(told.try_recv(), Ok(Outcome::Done));

    let (_, told) = write_to(&mut leader, 2);
    acknowledge(&mut leader, 1, 2);
    acknowledge(&mut leader, 2, 2);
    assert!(leader.is_syncing());
    assert_eq!(told.try_recv(), Ok(Outcome::Done), "two followers are a majority");
}

/// Otherwise each reply would wait for the next sync, too.
#[test]
fn a_reply_waits_for_its_own_entry_only() {
    let asynchronous = SingleLeader { ack: AckRule::Asynchronous, ..SingleLeader::majority(3) };
    let (mut leader, _) = leader(asynchronous);
    let (_, first) = write_to(&mut leader, 1);
    let (_, second) = write_to(&mut leader, 2);
    assert!(first.try_recv().is_err());
    leader.end_sync().expect("nothing fails");
    commit(&mut leader);
    assert_eq!(first.try_recv(), Ok(Outcome::Done));
    assert!(leader.is_syncing(), "the second entry");
    assert!(second.try_recv().is_err());
    leader.end_sync().expect("nothing fails");
    commit(&mut leader);
    assert_eq!(second.try_recv(), Ok(Outcome::Done));
}

#[test]
fn nothing_is_acknowledged_by_a_disk_that_fails_after_messages_have_left() {
    let (mut leader, disk) = leader(in_parallel());
    let (sent, told) = write_to(&mut leader, 1);
    assert_eq!(sent, 2);
    acknowledge(&mut leader, 1, 1);
    disk.inject(disk.operations() + 1, Injected::Failed);
    assert!(leader.end_sync().is_err());
    assert!(told.try_recv().is_err());
}

/// The silence lets the followers elect another leader.
#[test]
fn a_leader_whose_disk_hangs_falls_silent() {
    let (mut leader, _) = leader(in_parallel());
    write_to(&mut leader, 1);
    let (begun, patience) =
        (leader.alarms.checked_at(), sender::patience_with_disk(&leader.settings.timers));
    leader.fire(begun + patience / 2);
    assert!(commit(&mut leader) > 0, "it waits for its disk, and leads");
    leader.fire(begun + patience * 2);
    assert_eq!(commit(&mut leader), 0);
    leader.end_sync().expect("nothing fails");
    assert!(commit(&mut leader) > 0, "it has not hung for ever");
}
