//! Readers that find entries in text: tables, blocks, assignments, printed structures and sentences.

pub(crate) mod assignments;
pub(crate) mod blocks;
pub(crate) mod sentences;
pub(crate) mod structures;
pub(crate) mod tables;
