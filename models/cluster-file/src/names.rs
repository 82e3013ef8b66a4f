//! The names of protocols, which the model checker spells differently than cluster files and data
//! folders do.

/// Each spelling of the model checker, with that of cluster files.
pub const OTHER_SPELLINGS: [(&str, &str); 5] = [
    ("multi-leader", "multi-leader/convergent"),
    ("multi-leader-convergent", "multi-leader/convergent"),
    ("multi-leader-certification", "multi-leader/certification"),
    ("multi-leader-home-region", "multi-leader/home-region"),
    ("multi-leader-locking", "multi-leader/locking"),
];

/// The name of a protocol as cluster files spell it.
#[must_use]
pub fn protocol_name(spelt: &str) -> &str {
    OTHER_SPELLINGS.iter().find(|(other, _)| *other == spelt).map_or(spelt, |(_, own)| own)
}
