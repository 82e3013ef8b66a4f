//! Tests that a message reaches only the boot of the receiver that it was meant for, and that a
//! starting replica learns what its peers have seen of its earlier boots.

use super::*;

const ZERO: ReplicaId = ReplicaId(0);
const ONE: ReplicaId = ReplicaId(1);

fn restarted(count: u64, salt: u64) -> Wire {
    wire_of(identity(0, Boot { count, salt }), 1)
}

/// Lets replica 0 speak, and then replica 1. Returns the messages that arrive.
fn round(zero: &mut Wire, one: &mut Wire, second: u64) -> Vec<Delivery> {
    let pass = |from: &mut Wire, to: &mut Wire| {
        let datagrams = flush(from, second * 1_000_000_000);
        datagrams.iter().flat_map(|it| open(to, it).unwrap_or_default()).collect::<Vec<_>>()
    };
    [pass(zero, one), pass(one, zero)].concat()
}

/// Replica 1 after it has heard that the first boot of replica 0 has synced 17 records.
fn knowing() -> Wire {
    let (mut zero, mut one) = (wire(0), wire(1));
    zero.report_synced(17);
    converse(&mut zero, &mut one);
    one
}

#[test]
fn an_answer_reaches_only_the_start_that_has_asked_unless_the_wire_is_unbound() {
    for (is_bound, arriving) in [(true, 0), (false, 1)] {
        let (mut zero, mut one) = (wire(0), wire(1));
        if !is_bound {
            one.unbind();
        }
        open(&mut one, &said(&mut zero, b"vote for me")).expect("it is authentic");
        one.send(ZERO, b"yes".to_vec(), false, Moment(0));
        let answer = flush(&mut one, 0).remove(0);
        let mut again = restarted(2, 8);
        assert_eq!(open(&mut again, &answer).map(|all| all.len()), Ok(arriving));
        assert_eq!(open(&mut zero, &answer).map(|all| all.len()), Ok(1));
    }
}

#[test]
fn a_queued_answer_is_dropped_when_the_next_start_is_heard() {
    let mut one = knowing();
    one.send(ZERO, b"yes".to_vec(), false, Moment(0));
    let mut again = restarted(2, 8);
    again.send(ONE, b"hello".to_vec(), false, Moment(0));
    assert_eq!(round(&mut again, &mut one, 0), [(ZERO, b"hello".to_vec())]);
}

#[test]
fn a_late_inquiry_from_before_a_start_raised_its_count_is_no_evidence() {
    let first = Lineage::default().with(Start { count: 1, salt: BOOT.salt, synced: 0 });
    let inquiring = |count| {
        let mut wire = restarted(count, 8);
        wire.inquire(&first.with(Start { count, salt: 8, synced: 17 }));
        wire
    };
    let (late, mut raised, mut one) = (flush(&mut inquiring(2), 0), inquiring(500), knowing());
    open(&mut one, &flush(&mut raised, 0)[0]).expect("it is a new start");
    assert_eq!(open(&mut one, &late[0]), Err(Dropped::OldBoot));
    open(&mut raised, &flush(&mut one, 0)[0]).expect("it is an answer");
    assert_eq!(raised.lacking(), []);
}

#[test]
fn replicas_exchange_messages_only_once_nothing_is_lacking() {
    let first = Lineage::default().with(Start { count: 1, salt: BOOT.salt, synced: 0 });
    for (synced, is_whole) in [(17, true), (16, false)] {
        let (mut again, mut one) = (restarted(2, 8), knowing());
        again.inquire(&first.with(Start { count: 2, salt: 8, synced }));
        again.report_synced(900);
        // The first inquiries are lost.
        (0..60).for_each(|second| drop(flush(&mut again, second * 1_000_000_000)));
        assert_eq!(round(&mut again, &mut one, 60), []);
        again.send(ONE, vec![0], false, Moment(0));
        one.send(ZERO, vec![1], false, Moment(0));
        assert_eq!(round(&mut again, &mut one, 61).len(), if is_whole { 2 } else { 0 });
        assert_eq!(again.lacking().pop().map(|(_, heard)| heard.synced), (!is_whole).then_some(17));
    }
}

#[test]
fn a_start_whose_datagrams_are_dropped_as_old_is_told_so() {
    let (mut again, mut one) = (restarted(1, 8), knowing());
    again.inquire(&Lineage::default().with(Start { count: 1, salt: 8, synced: 900 }));
    round(&mut again, &mut one, 0);
    assert_eq!(again.lacking().pop().map(|(_, heard)| heard.count), Some(1));
}

#[test]
fn an_unbound_wire_makes_no_inquiry() {
    let (mut zero, mut one) = (wire(0), wire(1));
    zero.unbind();
    zero.inquire(&Lineage::default());
    zero.send(ONE, vec![0], false, Moment(0));
    one.send(ZERO, vec![1], false, Moment(0));
    assert_eq!(round(&mut zero, &mut one, 0).len(), 2);
}
