//! The command lines of the server `node` and the client `kv`.

pub mod kv;
pub mod node;
