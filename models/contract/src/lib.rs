//! The interface between a replication protocol and the code that runs it, the types that all
//! protocols share, and checks of the guarantees that clients can observe.
//!
//! [`protocol`] defines the trait that a protocol implements. [`vocabulary`] has the shared types,
//! such as requests, logs and versions. [`consistency`] checks whether a history of clients'
//! operations satisfies a guarantee, independently of any protocol. [`mod@bench`] runs one replica
//! in a unit test. [`recovery`] is a part of two protocols. Nothing in this package performs I/O.

// The derives name this package by its name, here too.
extern crate self as holdfast_contract;

pub mod bench;
pub mod consistency;
pub mod digest;
pub mod encoding;
pub mod protocol;
pub mod recovery;
#[cfg(feature = "model-checking")]
pub mod renaming;
mod safeguards;
pub mod settings;
pub mod vocabulary;
