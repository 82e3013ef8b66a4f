//! Decides when a cache starts anew, so that caches stay within the memory limit of a search.

use std::sync::Arc;

/// The number of new entries after which a cache asks again whether memory is short.
const BETWEEN_LOOKS: usize = 1 << 12;

/// The memory that caches may use. By default, only their numbers of entries are limited.
#[derive(Clone, Default)]
pub struct Room(Option<Arc<dyn Fn() -> bool + Send + Sync>>);

impl Room {
    /// Caches stay small while memory `is_short`.
    pub fn until(is_short: impl Fn() -> bool + Send + Sync + 'static) -> Self {
        Self(Some(Arc::new(is_short)))
    }

    /// Whether a table with so many `entries`, of `most`, has to be emptied before it gets another.
    pub(crate) fn is_used_up(&self, entries: usize, most: usize) -> bool {
        let is_due = (entries + 1).is_multiple_of(BETWEEN_LOOKS);
        entries >= most || is_due && self.0.as_ref().is_some_and(|is_short| is_short())
    }
}

#[test]
fn a_table_stays_small_only_while_memory_is_short() {
    let longest = |room: Room| (0..).find(|entries| room.is_used_up(*entries, 100_000));
    assert_eq!(longest(Room::default()), Some(100_000));
    assert_eq!(longest(Room::until(|| false)), Some(100_000));
    assert_eq!(longest(Room::until(|| true)), Some(BETWEEN_LOOKS - 1));
}
