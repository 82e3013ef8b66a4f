//! The names by which users accept what was skipped or not understood. An entry is such a name,
//! usually followed by its place.

use std::collections::BTreeSet;

/// The name in an entry.
pub(super) fn name_in(entry: &str) -> &str {
    entry.rsplit_once(" (").map_or(entry, |(name, _)| name)
}

/// A name without the characters that a shell interprets in double quotes, and without the commas
/// that separate names.
pub(super) fn plain(name: &str) -> String {
    match name.replace(['$', '"', '`', '\\', '!', ','], "").trim() {
        "" => "unnamed".to_owned(),
        name => name.to_owned(),
    }
}

/// The entries as they are printed: each plain name once, with its first place.
#[must_use]
pub fn printed(entries: &[String]) -> Vec<String> {
    let mut seen = BTreeSet::new();
    let first = entries.iter().filter(|entry| seen.insert(plain(name_in(entry))));
    let print = |entry: &String| match entry.split_at(name_in(entry).len()) {
        (clause, "") if clause.contains(", wh") => clause.to_owned(),
        (name, place) => plain(name) + place,
    };
    first.map(print).collect()
}
