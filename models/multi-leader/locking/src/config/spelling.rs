//! Text form of the rules, on command lines and in cluster files.

use crate::{Conflict, ReadRule};
use holdfast_contract::protocol::Choices;

/// Conflict rules: the treatment of a transaction whose key is locked.
pub const CONFLICTS: &[(&str, Conflict)] = Conflict::CHOICES;

/// Read rules.
pub const READ_RULES: &[(&str, ReadRule)] = ReadRule::CHOICES;
