//! Tests of handles: the shorter time limit after a violation, pauses, and what a search reports.

use std::thread;
use std::time::Duration;

use holdfast_check::catalog::{find, protocols};
use holdfast_check::explore::{Cause, End, Patience, SearchOptions, Sought, Supervisor};

const MINUTE: Duration = Duration::from_mins(1);
const AT_ONCE: Duration = Duration::ZERO;

#[test]
fn a_violation_shortens_the_time_limit_of_all_searches() {
    let protocols = protocols();
    let large = find(&protocols, "majority-on-lazy-disks").expect("the table has it");
    let supervisor = Supervisor::new(4 << 30);
    let patience = Patience { time: MINUTE, once_violated: AT_ONCE };
    let unhurried = supervisor.watch(MINUTE);
    let handle = supervisor.watch(patience);
    let exploration = large.cluster.explore(&Sought::Everything, SearchOptions::default(), &handle);
    let end = &exploration.end;
    assert!(matches!(end, End::Truncated(Cause::Violation)), "{end:?}");
    assert!(exploration.traces.iter().any(Option::is_some), "what was found is kept");

    let handle = supervisor.watch(patience);
    let exploration = large.cluster.explore(&Sought::Everything, SearchOptions::default(), &handle);
    let end = &exploration.end;
    assert!(matches!(end, End::Truncated(Cause::Violation)), "{end:?}");
    assert_eq!(exploration.states.min(1), exploration.states, "it has not begun");
    assert!(!unhurried.is_stopped(), "a violation does not shorten its time");
}

#[test]
fn a_paused_search_explores_nothing_until_it_goes_on_or_is_stopped() {
    let protocols = protocols();
    let small = find(&protocols, "asynchronous-failover").expect("the table has it");
    let supervisor = Supervisor::new(4 << 30);
    let unpaused = small.cluster.explore(
        &Sought::Everything,
        SearchOptions::default(),
        &supervisor.watch(MINUTE),
    );
    for goes_on in [true, false] {
        let handle = supervisor.watch(MINUTE);
        handle.set_paused(true);
        let exploration = thread::scope(|scope| {
            let search = scope.spawn(|| {
                small.cluster.explore(&Sought::Everything, SearchOptions::default(), &handle)
            });
            thread::sleep(Duration::from_millis(100));
            assert_eq!(handle.states(), 0);
            if goes_on {
                handle.set_paused(false)
            } else {
                handle.stop(Cause::Time)
            }
            search.join().expect("a search does not panic")
        });
        assert_eq!(matches!(exploration.end, End::Exhausted), goes_on);
        assert_eq!(exploration.traces == unpaused.traces, goes_on);
        let lost = small.property("no-acknowledged-update-is-lost").expect("it is judged");
        assert_eq!(handle.has_violated(lost), goes_on);
    }
}

#[test]
fn a_search_reports_the_states_of_each_replica() {
    let protocols = protocols();
    let small = find(&protocols, "asynchronous-failover").expect("the table has it");
    let handle = Supervisor::new(4 << 30).watch(MINUTE);
    let states =
        small.cluster.explore(&Sought::Everything, SearchOptions::default(), &handle).states;
    let [(leader, one), (follower, other)] = handle.replica_states() else {
        panic!("it has two replicas: {:?}", handle.replica_states())
    };
    assert_eq!([leader, follower], ["Replica 0", "Replica 1"]);
    assert!((2..states).contains(one) && (2..states).contains(other), "{one}, {other}");
}
