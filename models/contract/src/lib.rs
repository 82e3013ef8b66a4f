//! The interface between a replication protocol and the code that runs it, and the types that all
//! protocols share.
//!
//! [`protocol`] defines the trait that a protocol implements. [`vocabulary`] has the shared types,
//! such as requests, logs and versions. [`mod@bench`] steps one replica with its disk and
//! timers. [`recovery`] is a part of two protocols. Nothing in this package performs I/O.

// The derives name this package by its name, here too.
extern crate self as holdfast_contract;

pub mod bench;
pub mod digest;
pub mod encoding;
pub mod protocol;
pub mod recovery;
#[cfg(feature = "model-checking")]
pub mod renaming;
mod safeguards;
pub mod settings;
pub mod vocabulary;
