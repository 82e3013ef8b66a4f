//! Lets a node tell whether two reads of a key have found the same version. Equal values are not
//! enough for that, because a key can change and then change back.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash};

/// A digest of the version that a read has found. It means nothing outside its process.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Found(u64);

impl Found {
    pub(crate) fn of(version: impl Hash) -> Self {
        Self(BuildHasherDefault::<DefaultHasher>::default().hash_one(version))
    }

    /// The digest of several reads, whose answers may come in any order.
    pub(crate) fn and(self, index: usize, other: Self) -> Self {
        Self(self.0.wrapping_add(Self::of((index, other)).0))
    }
}

/// What shows the version that a read has found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Versioning {
    /// The causal context in its reply.
    Context,
    /// The coordinator's own copy, if that is the same before and after the read. The read includes
    /// this copy and repairs it, so it has found neither an older version nor a newer one.
    OwnCopy,
}
