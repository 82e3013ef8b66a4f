//! Keeps a user's cursor in place in a shared text, while other users edit that text.

use holdfast_models::vocabulary::Value;
use similar::{Algorithm, DiffOp, capture_diff_slices};

/// A place between two elements of a text. It sticks to one of them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Cursor {
    /// The number of elements before the cursor.
    pub(super) place: usize,
    stays: Stays,
}

/// The element that a cursor stays next to when others insert at its place.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Stays {
    /// The cursor stays after the element that was typed last, so that the next keystroke continues
    /// the word.
    #[default]
    After,
    /// The cursor stays before the element to which it was moved.
    Before,
}

/// A range of elements that two versions of a text share.
struct Kept {
    older: usize,
    newer: usize,
    count: usize,
}

impl Cursor {
    /// A cursor that was moved to `place`.
    pub(super) const fn moved_to(place: usize) -> Self {
        Self { place, stays: Stays::Before }
    }

    /// Notes that its author has replaced `erased` elements at `place` by `inserted` new ones.
    pub(super) fn typed(&mut self, place: usize, erased: usize, inserted: usize) {
        if place > self.place {
            return;
        }
        let before = self.place.saturating_sub(place + erased);
        *self = Self { place: place + inserted + before, stays: Stays::After };
    }

    /// Follows a change by others from `older` to `newer`. If the cursor's element is erased, it
    /// stays with the nearest on the same side.
    pub(super) fn follow(&mut self, older: &[Value], newer: &[Value]) {
        let changes = capture_diff_slices(Algorithm::Myers, older, newer);
        let mut kept = changes.iter().filter_map(|change| match *change {
            DiffOp::Equal { old_index, new_index, len } => {
                Some(Kept { older: old_index, newer: new_index, count: len })
            }
            DiffOp::Delete { .. } | DiffOp::Insert { .. } | DiffOp::Replace { .. } => None,
        });
        let place = self.place;
        self.place = match self.stays {
            Stays::After => kept
                .take_while(|kept| kept.older < place)
                .last()
                .map_or(0, |kept| kept.newer + kept.count.min(place - kept.older)),
            Stays::Before => kept
                .find(|kept| place < kept.older + kept.count)
                .map_or(newer.len(), |kept| kept.newer + place.saturating_sub(kept.older)),
        };
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn elements(text: &str) -> Vec<Value> {
        text.chars().map(|character| Value::from(character.to_string().as_str())).collect()
    }

    #[test]
    fn concurrent_insertions_stand_after_typed_text_and_before_the_element_that_the_cursor_was_moved_to()
     {
        let (older, newer) = (elements("ab"), elements("a123b"));
        let mut typed = Cursor::default();
        typed.typed(0, 0, 1);
        typed.follow(&older, &newer);
        assert_eq!(typed.place, 1);
        let mut moved = Cursor::moved_to(1);
        moved.follow(&older, &newer);
        assert_eq!(moved.place, 4);
    }

    #[test]
    fn a_cursor_moves_with_its_authors_insertions_before_it_only() {
        for (at, place, erased, inserted, expected) in [
            (3, 3, 0, 2, 5),
            (3, 1, 0, 1, 4),
            (3, 2, 1, 0, 2),
            (3, 1, 5, 0, 1),
            (3, 4, 0, 9, 3),
            (3, 3, 1, 0, 3),
        ] {
            let mut cursor = Cursor::moved_to(at);
            cursor.typed(place, erased, inserted);
            assert_eq!(cursor.place, expected, "{place} {erased} {inserted}");
        }
    }

    /// Random changes by others to a text of ten elements: which elements stay, and how many are
    /// inserted before each.
    fn changes() -> impl Strategy<Value = (Vec<bool>, Vec<usize>)> {
        (prop::collection::vec(any::<bool>(), 10), prop::collection::vec(0..3_usize, 11))
    }

    proptest! {
        /// Elements before the cursor stay before it, elements after it stay after it, and it stays
        /// next to the nearest one on its side.
        #[test]
        fn changes_by_others_move_no_element_across_the_cursor(
            (is_left, inserted) in changes(),
            place in 0..=10_usize,
            has_typed in any::<bool>(),
        ) {
            let older = elements("abcdefghij");
            let (mut newer, mut before) = (Vec::new(), Vec::new());
            for (index, element) in older.iter().enumerate() {
                newer.extend(std::iter::repeat_n(Value::from("+"), inserted[index]));
                if is_left[index] {
                    before.push(index < place);
                    newer.push(element.clone());
                }
            }
            newer.extend(std::iter::repeat_n(Value::from("+"), inserted[10]));
            let mut cursor = Cursor::moved_to(place);
            if has_typed {
                cursor.typed(place, 0, 0);
            }
            cursor.follow(&older, &newer);
            let (left, right) = newer.split_at(cursor.place);
            let is_old = |element: &&Value| older.contains(element);
            let expected = before.iter().filter(|is_before| **is_before).count();
            prop_assert_eq!(left.iter().filter(is_old).count(), expected);
            if has_typed {
                prop_assert!(left.last().is_none_or(|element| is_old(&element)));
            } else {
                prop_assert!(right.first().is_none_or(|element| is_old(&element)));
            }
        }
    }
}
