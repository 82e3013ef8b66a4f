use std::collections::BTreeSet;

use super::*;

const fn at(milliseconds: u64) -> Moment {
    Moment(milliseconds * 1_000_000)
}

/// Waiting for a timeout would delay all later messages.
#[test]
fn a_lost_piece_is_sent_again_once_later_ones_have_arrived() {
    let mut leaving = Leaving::new(1_000);
    assert!(leaving.add(vec![0; 3_000], false, at(1)));
    assert_eq!(leaving.due(at(1)).len(), 3);
    leaving.received(1, &[0, 2], at(2));
    assert!(leaving.due(at(2)).is_empty(), "the other may come late");
    assert!(leaving.add(vec![0; 1_000], false, at(3)));
    assert_eq!(leaving.due(at(3)).len(), 1);
    leaving.received(2, &[0], at(4));
    let again: Vec<_> = leaving.due(at(4)).iter().map(|due| (due.transfer, due.index)).collect();
    assert_eq!(again, [(1, 1)]);
    assert!(leaving.due(at(5)).is_empty(), "once");
}

#[test]
fn a_piece_that_is_late_and_not_lost_leaves_the_window_as_it_was() {
    let mut leaving = Leaving::new(1_000);
    assert!(leaving.add(vec![0; 1_000_000], false, at(1)));
    let first = leaving.due(at(1)).len() as u32;
    leaving.received(1, &Vec::from_iter(1..first), at(101));
    leaving.due(at(101));
    leaving.received(1, &[first], at(201));
    let window = leaving.flow.window();
    assert!(leaving.due(at(201)).is_empty() && leaving.flow.window() < window);
    leaving.received(1, &[0], at(202));
    assert!(leaving.flow.window() >= window);
}

#[test]
fn messages_of_one_piece_are_not_limited_to_a_few_in_flight() {
    let mut leaving = Leaving::new(1_000);
    (0..30).for_each(|_| assert!(leaving.add(vec![0; 1_000], false, at(1))));
    assert_eq!(leaving.due(at(1)).len(), 30);
}

#[test]
fn a_timeout_retransmits_the_last_pieces_and_their_acknowledgement_the_others() {
    let indices = |due: Vec<Due>| due.iter().map(|due| due.index).collect::<Vec<_>>();
    let mut leaving = Leaving::new(1_000);
    assert!(leaving.add(vec![0; 5_000], false, at(1)));
    assert_eq!(leaving.due(at(1)).len(), 5);
    assert_eq!(leaving.deadline(), Some(at(21)));
    assert_eq!(indices(leaving.due(at(21))), [3, 4]);
    leaving.received(1, &[3, 4], at(22));
    assert_eq!(indices(leaving.due(at(22))), [0, 1, 2]);
}

#[test]
fn messages_that_wait_leave_together_where_bundles_are_allowed() {
    for (limit, settled) in [(0, 10), (1 << 20, 21)] {
        let mut leaving = Leaving::new(1_000).bundling_within(limit);
        (0..20).for_each(|_| assert!(leaving.add(vec![0; 2_000], false, at(1))));
        assert!(leaving.add(vec![0; 2_000], true, at(1)));
        for transfer in 1..=9 {
            leaving.due(at(transfer));
            leaving.received(transfer, &Vec::from_iter(0..30), at(transfer));
        }
        assert_eq!(leaving.in_transit().map_or(21, |all| all.start().0), settled);
        assert!(leaving.has_bulk(), "it is in no bundle");
    }
}

#[test]
fn short_messages_wait_for_long_ones_but_not_for_snapshots() {
    let now = Moment(1_000_000_000);
    let mut leaving = Leaving::new(1_000);
    assert!(leaving.add(vec![0; 3_000], false, now));
    assert!(!leaving.would_be_overtaken(now), "the peer may be down");
    let first = leaving.due(now).first().map(|due| due.transfer);
    leaving.received(first.expect("it leaves"), &[0], now);
    assert!(leaving.add(vec![0; 1 << 20], false, now));
    assert!(leaving.would_be_overtaken(now));
    assert!(leaving.add(vec![0; 1 << 20], true, now));
    assert!(!leaving.would_be_overtaken(now));
}

/// On a busy machine, acknowledgements come late although nothing is lost.
#[test]
fn a_long_message_to_a_slow_peer_takes_few_round_trips() {
    let (mut leaving, round_trip) = (Leaving::new(1_000), 150);
    let mut arriving: VecDeque<(u64, Due)> = VecDeque::new();
    let mut sent = 0;
    assert!(leaving.add(vec![0; 1_000_000], false, at(1_000)));
    for now in 1_000.. {
        while let Some((_, due)) = arriving.pop_front_if(|(then, _)| *then <= now) {
            leaving.received(due.transfer, &[due.index], at(now));
        }
        if leaving.messages.is_empty() {
            let took = now - 1_000;
            assert!(took < 12 * round_trip && sent < 3_000, "{took} ms, {sent} pieces");
            return;
        }
        let due = leaving.due(at(now));
        sent += due.len();
        arriving.extend(due.into_iter().map(|due| (now + round_trip, due)));
    }
}

#[test]
fn a_message_does_not_time_out_while_it_waits_for_an_earlier_one_on_a_narrow_link() {
    let (mut leaving, mut queue) = (Leaving::new(1_000), VecDeque::new());
    assert!((0..2).all(|_| leaving.add(vec![0; 1_000_000], false, at(1))));
    // The link carries a piece in ten milliseconds, so that each message takes ten seconds.
    let mut arrived = BTreeSet::new();
    for now in (1..=2_010).map(|round| at(10 * round)) {
        queue.extend(leaving.due(now));
        if let Some(Due { transfer, index, .. }) = queue.pop_front() {
            leaving.received(transfer, &[index], now);
            arrived.insert((transfer, index));
        }
    }
    assert_eq!(arrived.len(), 2_000);
}

#[test]
fn a_network_that_drops_full_datagrams_is_reported_once_and_a_silent_peer_never() {
    for (has_last, is_heard) in [(false, false), (true, false), (false, true)] {
        let mut leaving = Leaving::new(9_000);
        assert!(leaving.add(vec![0; 10_000], false, at(1)));
        assert_eq!(leaving.due(at(1)).len(), 2);
        leaving.received(1, if has_last { &[1] } else { &[] }, at(2));
        leaving.hear_peer(at(if is_heard { 4_000 } else { 2 }));
        assert!(!leaving.take_blocked(at(4_000)));
        assert_eq!(leaving.take_blocked(at(6_000)), has_last || is_heard);
        assert!(!leaving.take_blocked(at(6_000)));
    }
}
