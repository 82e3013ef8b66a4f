//! A pointer to an immutable value with a cached hash. It lets many states share the parts that
//! they have in common.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::sync::Arc;

use holdfast_contract::digest::Digest;

/// An immutable value behind a pointer, hashed once.
///
/// A step changes one or two components of a state and shares the rest. Hashing a state then reads
/// one word per component. Equality compares the values themselves, never only their digests.
#[derive(PartialEq, Eq)]
pub struct Shared<T>(pub(crate) Arc<Content<T>>);

/// The digest comes first, so that it is compared first. `Arc` compares nothing where two pointers
/// are equal.
#[derive(PartialEq, Eq)]
pub(crate) struct Content<T> {
    pub(crate) digest: u64,
    pub(crate) value: T,
}

pub(crate) fn digest(value: &impl Hash) -> u64 {
    let mut hasher = Digest::default();
    value.hash(&mut hasher);
    hasher.finish()
}

impl<T: Hash> Shared<T> {
    /// Shares `value`.
    pub fn new(value: T) -> Self {
        Self(Arc::new(Content { digest: digest(&value), value }))
    }

    /// Replaces the value by the result of `change`.
    pub fn update(&mut self, change: impl FnOnce(&mut T))
    where
        T: Clone,
    {
        let mut value = self.0.value.clone();
        change(&mut value);
        *self = Self::new(value);
    }
}

impl<T> Deref for Shared<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0.value
    }
}

impl<T> Clone for Shared<T> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<T: PartialOrd> PartialOrd for Shared<T> {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        self.0.value.partial_cmp(&other.0.value)
    }
}

impl<T: Ord> Ord for Shared<T> {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        if Arc::ptr_eq(&self.0, &other.0) {
            return std::cmp::Ordering::Equal;
        }
        self.0.value.cmp(&other.0.value)
    }
}

impl<T> Hash for Shared<T> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_u64(self.0.digest);
    }
}

impl<T: fmt::Debug> fmt::Debug for Shared<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.value.fmt(f)
    }
}
