//! The names by which the values of a setting are written on the command line.

use holdfast_contract::settings::{Spelt, replica};
use holdfast_contract::vocabulary::ReplicaSet;

/// The name of a choice.
pub fn spelt<T: PartialEq + std::fmt::Debug>(choices: &[(&str, T)], choice: &T) -> String {
    let named = choices.iter().find(|(_, other)| other == choice);
    // A choice without a name still differs from the others; a test detects it.
    named.map_or_else(|| format!("{choice:?}"), |(name, _)| (*name).to_owned())
}

/// Parses a set of replicas, such as `0,2`.
///
/// # Errors
/// If `text` is not a list of numbers below 16.
pub fn replicas(text: &str) -> Result<ReplicaSet, String> {
    text.split(',').map(replica).collect()
}

/// A set of replicas in the format of [`replicas`].
#[must_use]
pub fn listed(set: ReplicaSet) -> String {
    set.spelt().unwrap_or_default()
}

/// Parses links between replicas, such as `0-1,0-2`.
///
/// # Errors
/// If `text` is not a list of pairs of different numbers below 16.
pub fn links(text: &str) -> Result<Vec<(u8, u8)>, String> {
    text.split(',')
        .map(|link| match link.split_once('-').map(|(one, other)| (replica(one), replica(other))) {
            Some((Ok(one), Ok(other))) if one != other => Ok((one.0, other.0)),
            Some(_) | None => Err(format!("\"{link}\" is no link between two replicas, like 0-1")),
        })
        .collect()
}

/// The name of a variant in kebab case.
#[must_use]
pub(crate) fn kebab_case(variant: &str) -> String {
    let mut name = String::new();
    for letter in variant.chars() {
        if letter.is_uppercase() && !name.is_empty() {
            name.push('-');
        }
        name.extend(letter.to_lowercase());
    }
    name
}

/// Converts the first letter of `text` to upper case.
#[must_use]
pub fn capitalised(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().map_or_else(String::new, |first| first.to_uppercase().chain(letters).collect())
}
