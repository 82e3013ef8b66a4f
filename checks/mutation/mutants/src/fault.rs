//! The description of one mutant (`Fault` in the code), and its location in the source code.

use std::ops::RangeInclusive;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};

/// A mutant, which is a deliberately inserted bug that a run-time switch turns on.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Fault {
    /// The given name of a handwritten mutant, or the source location of a derived one.
    pub id: String,
    /// What is wrong, in words.
    pub what: String,
    /// The source file, from the workspace's folder.
    pub file: PathBuf,
    /// The function that the mutant changes.
    pub function: String,
    /// The lines of that function, from 1.
    pub lines: RangeInclusive<usize>,
    /// Whether a mutation operator produced the mutant. Otherwise it was written by hand.
    pub is_derived: bool,
}

impl Fault {
    /// The text that identifies the mutant in recorded lists. It stays the same when the code moves
    /// to other lines.
    #[must_use]
    pub fn description(&self) -> String {
        if self.is_derived { format!("{}: {}", self.function, self.what) } else { self.id.clone() }
    }

    /// Whether `name` selects this mutant by its id, function or file. `m15` also selects every
    /// `m15-…`.
    #[must_use]
    pub fn is(&self, name: &str) -> bool {
        let rest = self.id.strip_prefix(name);
        let is_file = self.file.file_stem().is_some_and(|stem| stem == name);
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('-'))
            || self.function == name
            || is_file
    }
}

/// A site in a source that holds mutants, as byte offsets.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Site {
    pub(crate) start: usize,
    pub(crate) end: usize,
    /// Several sites may have the same offsets.
    pub(crate) operator: String,
}

/// An edit of a source: text for a range of bytes, which may be empty.
#[derive(Clone, Debug)]
pub(crate) struct Edit {
    pub(crate) start: usize,
    pub(crate) end: usize,
    pub(crate) text: String,
    /// The handwritten mutant that it belongs to.
    pub(crate) listed: Option<String>,
}

/// The source with `edits`. Those at the same site stay in their order.
pub(crate) fn edited(text: &str, edits: &[Edit]) -> String {
    let mut edits: Vec<_> = edits.iter().collect();
    edits.sort_by_key(|edit| edit.start);
    let (mut new, mut at) = (String::with_capacity(text.len() * 2), 0);
    for edit in edits {
        new.push_str(&text[at..edit.start]);
        new.push_str(&edit.text);
        at = edit.end;
    }
    new.push_str(&text[at..]);
    new
}

/// The offset in the source that became `offset` in the edited text, and the edit whose text is
/// there.
pub(crate) fn original(edits: &[Edit], offset: usize) -> (usize, Option<&Edit>) {
    let mut edits: Vec<_> = edits.iter().collect();
    edits.sort_by_key(|edit| edit.start);
    // How much longer the text has become up to here.
    let mut added = 0_usize;
    for edit in edits {
        if offset < edit.start + added {
            break;
        }
        if offset < edit.start + added + edit.text.len() {
            return (edit.start, Some(edit));
        }
        added = added + edit.text.len() - (edit.end - edit.start);
    }
    (offset - added, None)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn offsets_in_the_edited_text_lead_back() {
        let text = "if a < b { c }";
        let edit =
            |start, end, text: &str| Edit { start, end, text: text.to_owned(), listed: None };
        let edits = [edit(3, 3, "less(1, "), edit(4, 7, ", "), edit(8, 8, ")")];
        let new = edited(text, &edits);
        assert_eq!(new, "if less(1, a, b) { c }");
        for site in ["if", "{ c", "}"] {
            let there = new.find(site).expect("it is kept");
            assert_eq!(Some(original(&edits, there).0), text.find(site), "{site}");
        }
        let (at, edit) = original(&edits, new.find("less").expect("it is added"));
        assert_eq!((at, edit.map(|edit| &*edit.text)), (3, Some("less(1, ")));
    }
}
