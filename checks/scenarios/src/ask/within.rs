//! Decides whether every run of one scenario is also a run of another scenario.

use holdfast_cluster::{Client, Environment, Workload};

/// Whether every run in `one` is a run in `other` as well, because `one` has no other requests and
/// no more faults.
#[must_use]
pub fn is_within(one: Workload, other: Workload) -> bool {
    let Environment { faults, symmetry, clock_skew, suspecting, .. } = other.environment;
    let alike = Environment { faults, symmetry, clock_skew, suspecting, ..one.environment };
    let is_part = |(one, other): (&Client, &Client)| {
        one.session == other.session && other.script.starts_with(one.script)
    };
    let suspects_as_well =
        one.environment.faults.suspicions == 0 || one.environment.suspecting.is_subset(suspecting);
    alike == other.environment
        && suspects_as_well
        && one.environment.clock_skew <= clock_skew
        && faults.covers(one.environment.faults)
        && one.clients.len() <= other.clients.len()
        && one.clients.iter().zip(other.clients).all(is_part)
}
