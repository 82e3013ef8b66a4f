//! Connects the processes that share one search, and detects when one of them is lost. The
//! distributed search itself is in `scale_out`.
//!
//! The network is trusted. Another program that can reach one of the ports can make the search
//! fail, but it cannot change the results without that being detected. A process rejects other
//! processes that have a different build, scenario or list of hosts.

#[cfg(feature = "scale-out")]
mod connect;
#[cfg(feature = "scale-out")]
mod group;
#[cfg(feature = "scale-out")]
mod hello;
mod hosts;
#[cfg(feature = "scale-out")]
mod watch;

use std::time::Duration;

#[cfg(feature = "scale-out")]
pub(crate) use connect::JoinError;
#[cfg(feature = "scale-out")]
pub(crate) use group::{Group, Seat};
pub use hosts::Hosts;
#[cfg(feature = "scale-out")]
pub(crate) use watch::Watch;

/// The settings of one process.
#[derive(Clone, Debug)]
pub struct Part {
    /// The addresses of all processes.
    pub hosts: Hosts,
    /// The number of this process.
    pub process: usize,
    /// The number of threads in each process.
    pub threads: usize,
    /// How long to wait for the other processes.
    pub within: Duration,
}

/// The share of one process in a search.
#[derive(Clone, Debug, Default)]
pub struct Share {
    /// The number of states that this process owns.
    pub states: usize,
    /// The number of dictionary entries received. A dictionary entry is an example state from which
    /// a process learns a peer's ids.
    pub entries: usize,
    /// The number of bytes that it sent to other processes.
    pub sent: u64,
    /// How another process was lost, if one was.
    pub loss: Option<String>,
}

/// The peers of a shared search.
#[derive(Clone, Copy, Debug)]
pub enum Team<'a> {
    /// Threads of this process, each with its own parts and numbers.
    Threads(usize),
    /// Threads of several processes.
    Processes {
        /// The settings of this process.
        part: &'a Part,
        /// The name of the scenario.
        scenario: &'a str,
        /// The definition that has to be the same in all processes.
        put_as: &'a str,
    },
}
