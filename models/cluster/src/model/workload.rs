//! What a protocol faces in a scenario: clients and faults.

use crate::{Client, Environment};

/// What a protocol faces: the requests of clients, and the faults of its environment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Workload {
    /// The network and its faults.
    pub environment: Environment,
    /// The clients with their scripts.
    pub clients: &'static [Client],
}
