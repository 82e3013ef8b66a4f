//! Readers that find the entries of a client log in text. The entries may be table rows, YAML-like
//! blocks, `name=value` pairs, printed structs or sentences.

pub(crate) mod assignments;
pub(crate) mod blocks;
pub(crate) mod sentences;
pub(crate) mod structures;
pub(crate) mod tables;
