//! Tests of messages that are not sent because other messages are still in flight.

use super::*;

#[test]
fn messages_to_a_crashed_peer_are_bounded_and_time_out() {
    let mut zero = wire(0);
    for shorter in 0..80 {
        zero.send(ReplicaId(1), message(MESSAGE - shorter), false, Moment(0));
    }
    // Eight are in flight, and 64 are queued.
    assert_eq!(zero.counters().dropped(Dropped::NotSent), 8);
    assert!(!flush(&mut zero, 0).is_empty());
    assert!(flush(&mut zero, 6_000_000_000).is_empty());
    assert_eq!(zero.deadline(), None);
}

/// Protocols repeat questions, and the answer may still be under way.
#[test]
fn a_long_message_is_not_sent_again_before_it_has_arrived() {
    let mut zero = wire(0);
    for _ in 0..9 {
        assert!(zero.send(ReplicaId(1), message(5_000), false, Moment(0)));
    }
    assert_eq!(flush(&mut zero, 0).len(), 5);
}
