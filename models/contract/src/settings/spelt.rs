//! Converts the values of settings to and from text.

use crate::protocol::Choices;
use crate::vocabulary::{ReplicaId, ReplicaSet};

/// The text of what is not chosen: no limit, no replicas.
pub(super) const NONE: &str = "none";

/// A value of a setting, with its text.
pub trait Spelt: Sized {
    /// All values, if they have names.
    #[must_use]
    fn names() -> Vec<&'static str> {
        Vec::new()
    }

    /// Its text; `None` if nothing is chosen.
    fn spelt(&self) -> Option<String>;

    /// The value written as `text`.
    ///
    /// # Errors
    /// With what could have been written.
    fn read(text: &str) -> Result<Self, String>;
}

impl<T: Choices + PartialEq> Spelt for T {
    fn names() -> Vec<&'static str> {
        T::CHOICES.iter().map(|(name, _)| *name).collect()
    }

    fn spelt(&self) -> Option<String> {
        let named = T::CHOICES.iter().find(|(_, choice)| choice == self);
        named.map(|(name, _)| (*name).to_owned())
    }

    fn read(text: &str) -> Result<Self, String> {
        let named = T::CHOICES.iter().find(|(name, _)| *name == text);
        named
            .map(|(_, choice)| *choice)
            .ok_or_else(|| format!("one of {}", Self::names().join(", ")))
    }
}

/// A value that may be left out, or is `none`.
impl<T: Spelt> Spelt for Option<T> {
    fn names() -> Vec<&'static str> {
        T::names()
    }

    fn spelt(&self) -> Option<String> {
        self.as_ref().and_then(T::spelt)
    }

    fn read(text: &str) -> Result<Self, String> {
        if text == NONE { Ok(None) } else { T::read(text).map(Some) }
    }
}

macro_rules! numbers {
    ($($number:ty: $wide:ty),+) => {
        $(impl Spelt for $number {
            fn spelt(&self) -> Option<String> {
                Some(self.to_string())
            }

            fn read(text: &str) -> Result<Self, String> {
                let number: $wide = text.parse().map_err(|_| "expected a whole number")?;
                let range = || format!("{number} is not between {} and {}", Self::MIN, Self::MAX);
                number.try_into().map_err(|_| range())
            }
        })+
    };
}

numbers!(u8: i64, u16: i64, u64: u64, i64: i64);

impl Spelt for bool {
    fn spelt(&self) -> Option<String> {
        Some(self.to_string())
    }

    fn read(text: &str) -> Result<Self, String> {
        text.parse().map_err(|_| "true or false".to_owned())
    }
}

/// Ids with commas between them, such as `0,2`.
impl Spelt for ReplicaSet {
    fn spelt(&self) -> Option<String> {
        let ids: Vec<_> = self.iter().map(|id| id.0.to_string()).collect();
        (!ids.is_empty()).then(|| ids.join(","))
    }

    fn read(text: &str) -> Result<Self, String> {
        if text == NONE { Ok(Self::EMPTY) } else { text.split(',').map(replica).collect() }
    }
}

/// The id of a replica.
///
/// # Errors
/// If `text` is no number below 16.
pub fn replica(text: &str) -> Result<ReplicaId, String> {
    match text.trim().parse() {
        Ok(id) if id < ReplicaSet::CAPACITY => Ok(ReplicaId(id)),
        Ok(_) | Err(_) => Err(format!("\"{text}\" is no replica: they are numbers, like 0,2")),
    }
}
