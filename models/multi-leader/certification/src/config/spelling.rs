//! The names of each setting's values, as they are written on command lines and in cluster files.

use crate::{Certificate, SnapshotRule};
use holdfast_contract::protocol::Choices;

/// The names of the rules that decide which of a transaction's keys are checked for conflicts.
pub const CERTIFICATES: &[(&str, Certificate)] = Certificate::CHOICES;

/// The names of the rules that decide how recent a transaction's snapshot has to be.
pub const SNAPSHOT_RULES: &[(&str, SnapshotRule)] = SnapshotRule::CHOICES;
