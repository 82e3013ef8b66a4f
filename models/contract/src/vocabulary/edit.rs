//! Edits change a part of the value at a key. They add or remove an element of a set, or insert or
//! erase an element of a text.
//!
//! Sets and texts share the single operation `Operation::Edit`, so that a protocol without these
//! types has only one operation to refuse. A client names a place in a text by its index, and the
//! replica translates the index into the neighbouring elements.

use serde::{Deserialize, Serialize};

use super::Value;

/// A change to one element of a set or a text.
#[cfg_attr(feature = "model-checking", derive(holdfast_derive::Rename))]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Edit {
    /// Add this element to the set.
    Include(Value),
    /// Remove this element from the set.
    Exclude(Value),
    /// Insert an element into the text at `place`, or at the end if the text is shorter.
    Insert {
        /// The index of the new element.
        place: Place,
        /// The element: a character, a word, a paragraph.
        element: Value,
    },
    /// Remove the element at `place` from the text.
    Erase {
        /// The index of the element to remove.
        place: Place,
    },
}

/// A place in a text, counted in elements from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Place(pub u32);

impl Edit {
    /// The element to include, exclude or insert. An erasure has only an index.
    #[must_use]
    pub const fn element(&self) -> Option<&Value> {
        match self {
            Self::Include(element) | Self::Exclude(element) | Self::Insert { element, .. } => {
                Some(element)
            }
            Self::Erase { .. } => None,
        }
    }
}

impl Place {
    /// The place as an index.
    #[must_use]
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}
