//! Text form of the rules, on command lines and in cluster files.

use crate::{Certificate, SnapshotRule};
use holdfast_contract::protocol::Choices;

/// Which keys of a transaction no other one may have written concurrently.
pub const CERTIFICATES: &[(&str, Certificate)] = Certificate::CHOICES;

/// The snapshot of a transaction.
pub const SNAPSHOT_RULES: &[(&str, SnapshotRule)] = SnapshotRule::CHOICES;
