//! These tests cover log replication at the leader: which entries it sends, when it resends them,
//! and when it goes back to an earlier position.

use super::bench::{Bench, Effects, MAJORITY, Roles};
use super::messages::{append, appended, log_id, not_appended, to, written};
use holdfast_single_leader::Message;

#[test]
fn a_leader_resumes_no_earlier_than_the_followers_acknowledged_position() {
    let mut bench = Bench::leader(MAJORITY, 2);
    bench.receive(1, appended(1, 1));
    let Effects { send, .. } = bench.receive(1, not_appended(1, Some(0)));
    assert!(matches!(send[..], [(_, Message::Remind { .. })]), "{send:?}");
    let again = append(1, log_id(1, 1), &[written(1, 2)], 1);
    assert_eq!(bench.receive(1, not_appended(1, Some(1))).send, [to(1, again)]);
}

/// A follower that has compacted more than its leader holds sees the difference there.
#[test]
fn a_leader_continues_at_its_own_end_at_most() {
    let mut bench = Bench::leader(MAJORITY, 1);
    let heartbeat = append(1, log_id(1, 1), &[], 0);
    assert_eq!(bench.receive(1, not_appended(1, Some(9))).send, [to(1, heartbeat)]);
}
