//! Renames replicas, clients and the values that clients write, for the model checker's symmetry
//! reduction.
//!
//! If a protocol treats all replicas alike, swapping the ids of two replicas does not change its
//! behaviour. The model checker therefore needs to explore only one of the states that differ only
//! in such names (Ip and Dill, *Better verification through symmetry*, 1996). Types implement
//! renaming with a derive macro, so that a newly added field cannot be overlooked.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    ClientId, Epoch, Key, LogPosition, Map, Outcome, Place, ReplicaId, ReplicaSet, RequestId,
    Sequence, Timed, Timestamp, Token, Value,
};

/// New names of replicas, clients and written values. Those that are not listed keep their names.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Renaming {
    /// The new id of each replica, by its id.
    pub replicas: Vec<ReplicaId>,
    /// The new id of each client, by its id.
    pub clients: Vec<ClientId>,
    /// Pairs of a value and its replacement.
    pub values: Vec<(Value, Value)>,
}

pub use holdfast_derive::Rename;

/// A type whose values can be renamed.
pub trait Rename {
    /// A copy in which replicas, clients and values are renamed according to `by`.
    #[must_use]
    fn renamed(&self, by: &Renaming) -> Self;
}

/// Implements `Rename` for types that contain nothing to rename.
macro_rules! nameless {
    ($($type:ty)*) => {$(
        impl Rename for $type {
            fn renamed(&self, _: &Renaming) -> Self {
                self.clone()
            }
        }
    )*};
}

nameless!(u8 u16 u32 u64 i64 bool Epoch Key LogPosition Place RequestId Timed Timestamp Token);

impl Rename for ReplicaId {
    fn renamed(&self, by: &Renaming) -> Self {
        by.replicas.get(usize::from(self.0)).copied().unwrap_or(*self)
    }
}

impl Rename for ReplicaSet {
    fn renamed(&self, by: &Renaming) -> Self {
        self.iter().map(|replica| replica.renamed(by)).collect()
    }
}

impl Rename for ClientId {
    fn renamed(&self, by: &Renaming) -> Self {
        match self.replica() {
            Some(replica) => Self::of(replica.renamed(by)),
            None => by.clients.get(self.0 as usize).copied().unwrap_or(*self),
        }
    }
}

impl Rename for Value {
    fn renamed(&self, by: &Renaming) -> Self {
        let instead = by.values.iter().find(|(value, _)| value == self);
        instead.map_or(self, |(_, instead)| instead).clone()
    }
}

impl<T: Rename> Rename for Option<T> {
    fn renamed(&self, by: &Renaming) -> Self {
        self.as_ref().map(|inner| inner.renamed(by))
    }
}

impl<A: Rename, B: Rename> Rename for (A, B) {
    fn renamed(&self, by: &Renaming) -> Self {
        (self.0.renamed(by), self.1.renamed(by))
    }
}

impl<T: Rename> Rename for Box<T> {
    fn renamed(&self, by: &Renaming) -> Self {
        Self::new(T::renamed(self, by))
    }
}

impl<T: Rename> Rename for Vec<T> {
    fn renamed(&self, by: &Renaming) -> Self {
        self.iter().map(|element| element.renamed(by)).collect()
    }
}

impl<T: Rename + Ord> Rename for BTreeSet<T> {
    fn renamed(&self, by: &Renaming) -> Self {
        self.iter().map(|element| element.renamed(by)).collect()
    }
}

impl<K: Rename + Ord, V: Rename> Rename for BTreeMap<K, V> {
    fn renamed(&self, by: &Renaming) -> Self {
        self.iter().map(|(key, value)| (key.renamed(by), value.renamed(by))).collect()
    }
}

impl<T: Rename + Clone> Rename for Sequence<T> {
    fn renamed(&self, by: &Renaming) -> Self {
        self.iter().map(|element| element.renamed(by)).collect()
    }
}

impl<K: Rename + Ord + Clone, V: Rename + Clone> Rename for Map<K, V> {
    fn renamed(&self, by: &Renaming) -> Self {
        renamed_map(self, |key, value| (key.renamed(by), value.renamed(by)))
    }
}

/// A copy of `map` with `rename` applied to each entry.
pub(crate) fn renamed_map<K: Ord + Clone, V: Clone>(
    map: &Map<K, V>,
    rename: impl Fn(&K, &V) -> (K, V),
) -> Map<K, V> {
    let mut renamed = Map::default();
    for (key, value) in map.iter() {
        let (key, value) = rename(key, value);
        renamed.insert(key, value);
    }
    renamed
}

impl Rename for Outcome {
    fn renamed(&self, by: &Renaming) -> Self {
        match self {
            Self::Done => Self::Done,
            Self::Found(value) => Self::Found(value.renamed(by)),
            Self::Siblings(values) => {
                // In ascending order of the new names.
                let mut values: Vec<_> = values.iter().map(|value| value.renamed(by)).collect();
                values.sort();
                Self::Siblings(values)
            }
            Self::Counted(number) => Self::Counted(*number),
            Self::Swapped(swapped) => Self::Swapped(*swapped),
            Self::Indeterminate => Self::Indeterminate,
            Self::Refused(refusal) => Self::Refused(refusal.renamed(by)),
            Self::Elements(values) => Self::Elements(values.renamed(by)),
            Self::Transacted(found) => Self::Transacted(found.renamed(by)),
            Self::Custom(answer) => Self::Custom(answer.clone()),
        }
    }
}
