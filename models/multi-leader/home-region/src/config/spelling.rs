//! Text form of the rules, on command lines and in cluster files.

use crate::{Disaster, Homing, ReadRule};
use holdfast_contract::protocol::Choices;

/// Whether a home moves to where its writers are.
pub const HOMINGS: &[(&str, Homing)] = Homing::CHOICES;

/// Treatment of keys whose home does not answer.
pub const DISASTERS: &[(&str, Disaster)] = Disaster::CHOICES;

/// Read rules: copy, snapshot or home.
pub const READ_RULES: &[(&str, ReadRule)] = ReadRule::CHOICES;
