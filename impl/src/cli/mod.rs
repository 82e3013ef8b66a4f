//! The command lines of the programs `node` and `kv`.

pub mod kv;
pub mod node;
