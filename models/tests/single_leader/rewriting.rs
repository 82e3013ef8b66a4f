//! Tests how nodes shorten and split messages, and change the pace of compaction.

use super::bench::{Bench, Roles};
use super::messages::{append, appended, log_id, not_appended, opened};
use holdfast_single_leader::{Message, SingleLeader};

/// Entries 6 to 9, the first two of epoch 1, the others of epoch 2.
fn four() -> Message {
    append(3, log_id(1, 5), &[1, 1, 2, 2].map(opened), 4)
}

#[test]
fn a_message_without_its_first_entries_continues_after_them() {
    let without = |count| {
        let mut message = four();
        message.leave_out(count);
        message
    };
    assert_eq!(without(0), four());
    assert_eq!(without(3), append(3, log_id(2, 8), &[opened(2)], 4));
    assert_eq!(without(4), append(3, log_id(1, 5), &[], 4));
    assert_eq!(four().heartbeat(), Some(without(4)));
}

#[test]
fn the_halves_of_a_message_are_consecutive() {
    let mut first = four();
    assert_eq!(first.split(), Some(append(3, log_id(1, 7), &[2, 2].map(opened), 4)));
    assert_eq!(first, append(3, log_id(1, 5), &[1, 1].map(opened), 4));
    first.leave_out(1);
    assert_eq!(first.split(), None, "one entry stays whole");
}

#[test]
fn the_heartbeat_for_a_snapshot_continues_after_it() {
    let mut bench =
        Bench::leader(SingleLeader { compact_after: Some(1), ..SingleLeader::majority(3) }, 1);
    bench.receive(1, appended(1, 1));
    let (_, snapshot) = bench.receive(2, not_appended(1, None)).send.remove(0);
    assert_eq!(snapshot.heartbeat(), Some(append(1, log_id(1, 1), &[], 1)));
    assert_eq!(appended(1, 1).heartbeat(), None);
}

#[test]
fn a_pace_changes_only_the_lengths() {
    let usual = SingleLeader {
        compact_after: Some(8),
        compact_keeping: 4,
        batch: 2,
        ..SingleLeader::majority(3)
    };
    assert_eq!(usual.marking(), SingleLeader { compact_after: Some(1), ..usual });
    assert_eq!(
        usual.compacting(),
        SingleLeader { compact_after: Some(u64::MAX), compact_keeping: 0, ..usual }
    );
    assert_eq!(
        usual.keeping_entries(),
        SingleLeader { compact_keeping: 1 << 20, batch: 1_024, ..usual }
    );
}
