//! Decides whether every run of one scenario is also a run of another scenario.

use holdfast_cluster::{Client, Environment};

/// Whether every run in `one` is a run in `other` as well, because `one` has no other requests and
/// no more faults.
#[must_use]
pub fn is_within(one: (&Environment, &[Client]), other: (&Environment, &[Client])) -> bool {
    let Environment { faults, symmetry, clock_skew, suspecting, .. } = *other.0;
    let alike = Environment { faults, symmetry, clock_skew, suspecting, ..*one.0 };
    let is_part = |(one, other): (&Client, &Client)| {
        one.session == other.session && other.script.starts_with(one.script)
    };
    let suspects_as_well = one.0.faults.suspicions == 0 || one.0.suspecting.is_subset(suspecting);
    alike == *other.0
        && suspects_as_well
        && one.0.clock_skew <= clock_skew
        && faults.covers(one.0.faults)
        && one.1.len() <= other.1.len()
        && one.1.iter().zip(other.1).all(is_part)
}
