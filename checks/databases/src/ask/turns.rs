//! Shares one time limit among several searches, so that a long search cannot keep a short one from
//! finishing.

use std::time::Duration;

/// The time limit of each first turn. A loss is found quickly, and then no safe scope needs its
/// long search.
const FIRST_SLICE: Duration = Duration::from_millis(500);

/// The state of a search after its turn.
pub(super) enum Turn {
    NeedsTime,
    Finished,
    /// Its result makes further rounds unnecessary.
    Decisive,
}

/// An equal share of `time` for each of `count` searches.
pub(super) fn share(time: Duration, count: usize) -> Duration {
    time / u32::try_from(count).unwrap_or(u32::MAX).max(1)
}

/// Runs `count` searches in rounds. In a round, all unfinished searches get the same slice of time,
/// which doubles for the next round.
pub(super) fn take_turns(
    count: usize,
    time_left: impl Fn() -> Duration,
    mut search: impl FnMut(usize, Duration) -> Turn,
) {
    let (mut open, mut slice) = (Vec::from_iter(0..count), FIRST_SLICE);
    while !open.is_empty() {
        let (before, fair, mut is_decided) = (open.len(), share(time_left(), open.len()), false);
        let time = if before == 1 { fair } else { fair.min(slice) };
        open.retain(|&index| {
            let turn = search(index, time);
            is_decided |= matches!(turn, Turn::Decisive);
            matches!(turn, Turn::NeedsTime)
        });
        if is_decided || time == fair && open.len() == before {
            return;
        }
        slice = slice.saturating_mul(2);
    }
}
