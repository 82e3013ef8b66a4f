//! Tests which updates a read sees at the leader and at followers, and which token it returns.

use super::bench::{Bench, Inspect, Roles};
use super::messages::{append, appended, log_id, to, written};
use holdfast_single_leader::{AckMeans, AckRule, ReadRule, SingleLeader, Visibility};

/// Five replicas and one acknowledgement, so that acknowledged is less than held by a majority.
const fn showing(visibility: Visibility) -> SingleLeader {
    SingleLeader {
        ack: AckRule::Followers(1),
        visibility,
        read: ReadRule::FollowerLocal,
        ..SingleLeader::majority(5)
    }
}

/// PostgreSQL, `synchronous_commit = remote_apply`: the standby's readers see it by then.
#[test]
fn a_follower_that_acknowledges_applied_entries_shows_them_by_then() {
    let shown = |ack_means| {
        let policy = SingleLeader { ack_means, ..showing(Visibility::Acknowledged) };
        let mut bench = Bench::start(policy, 1);
        let effects = bench.receive(0, append(1, log_id(0, 0), &[written(1, 1)], 0));
        assert_eq!(effects.send, [to(0, appended(1, 1))]);
        bench.positions()
    };
    assert_eq!(shown(AckMeans::Received), (0, 0));
    assert_eq!(shown(AckMeans::Flushed), (0, 0));
    assert_eq!(shown(AckMeans::Applied), (0, 1));
}

#[test]
fn a_leader_does_not_show_what_only_it_has_applied() {
    let policy = SingleLeader { ack_means: AckMeans::Applied, ..showing(Visibility::Acknowledged) };
    assert_eq!(Bench::leader(policy, 1).positions(), (0, 0));
}

/// Raft, §5.4.2, for entries that a majority holds, under any acknowledgement rule.
#[test]
fn committed_needs_an_entry_of_the_leaders_own_epoch() {
    let policy = SingleLeader { ack: AckRule::Asynchronous, ..showing(Visibility::Committed) };
    let mut bench = Bench::elected(policy, &[1, 1]);
    assert_eq!(bench.positions(), (3, 0));
    bench.receive(0, appended(2, 2));
    bench.receive(2, appended(2, 2));
    assert_eq!(bench.positions(), (3, 0));
    bench.receive(0, appended(2, 3));
    bench.receive(2, appended(2, 3));
    assert_eq!(bench.positions(), (3, 3));
}
