//! Helps to decode durable state that an earlier release has written to disk.

use serde::{Deserialize, Deserializer};

/// Deserializes the last field of a durable state, which earlier releases did not write: its
/// default if the data end before it. Those releases ignore what follows the fields that they know.
///
/// # Errors
/// None; the signature is that of `deserialize_with`.
pub fn last_field<'de, D: Deserializer<'de>, T: Deserialize<'de> + Default>(
    deserializer: D,
) -> Result<T, D::Error> {
    Ok(T::deserialize(deserializer).unwrap_or_default())
}
