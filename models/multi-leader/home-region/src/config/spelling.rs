//! The names of each setting's values, as they are written on command lines and in cluster files.

use crate::{Disaster, Homing, ReadRule};
use holdfast_contract::protocol::Choices;

/// The values of the setting `homing`: whether a key's home moves to the region from which the key
/// is updated.
pub const HOMINGS: &[(&str, Homing)] = Homing::CHOICES;

/// The values of the setting `disaster`: what happens to updates of a key whose home does not
/// respond.
pub const DISASTERS: &[(&str, Disaster)] = Disaster::CHOICES;

/// The values of the setting `read`: which version of a key a read returns.
pub const READ_RULES: &[(&str, ReadRule)] = ReadRule::CHOICES;
