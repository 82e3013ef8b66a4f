//! The names of each setting's values, as they are written on command lines and in cluster files.

use crate::{Conflict, ReadRule};
use holdfast_contract::protocol::Choices;

/// The names of the conflict rules, which decide what happens to a transaction that finds its key
/// locked.
pub const CONFLICTS: &[(&str, Conflict)] = Conflict::CHOICES;

/// The names of the read rules, which decide whether a read of a prepared key is refused.
pub const READ_RULES: &[(&str, ReadRule)] = ReadRule::CHOICES;
