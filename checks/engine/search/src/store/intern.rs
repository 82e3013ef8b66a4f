//! Interns values: equal values get the same number, no matter which thread asks.

use std::hash::{BuildHasher, BuildHasherDefault, Hash, Hasher};
use std::sync::{Mutex, MutexGuard, PoisonError};

use hashbrown::HashTable;
use rustc_hash::{FxBuildHasher, FxHasher};

/// The number of separately locked shards. It is large enough that two threads seldom need the same
/// one.
const SHARDS: usize = 32;

/// A table of distinct values with numbers. Values never move, and are read without a lock.
pub struct Interner<T> {
    index: Shards<u32>,
    values: boxcar::Vec<T>,
}

impl<T: Hash + Eq> Interner<T> {
    /// An empty table.
    #[must_use]
    pub fn new() -> Self {
        Self { index: Shards::default(), values: boxcar::Vec::new() }
    }

    /// Returns the id of `value`, and adds the value if it is new.
    ///
    /// # Panics
    /// If there are 2^32 values.
    pub fn intern(&self, value: T) -> u32 {
        let hash = digest_of(&value);
        let mut shard = self.index.lock(hash);
        if let Some(id) = find(&shard, hash, &|id| *self.get(id) == value) {
            return id;
        }
        let id = u32::try_from(self.values.push(value)).expect("fewer than 2^32 distinct parts");
        insert(&mut shard, hash, id, &|id| digest_of(self.get(id)));
        id
    }

    /// The value with number `id`.
    pub fn get(&self, id: u32) -> &T {
        &self.values[id as usize]
    }

    /// All values, in the order of their numbers.
    pub fn values(&self) -> impl Iterator<Item = &T> {
        self.values.iter().map(|(_, value)| value)
    }

    /// The size of the tables in bytes, without data that values refer to.
    pub fn bytes(&self) -> usize {
        // For each value, boxcar also stores whether it is present.
        self.index.bytes() + self.values.count() * (size_of::<T>() + size_of::<usize>())
    }
}

// The following code is independent of the type of values, so it is compiled once, in this package.

fn find(shard: &HashTable<u32>, hash: u64, is: &dyn Fn(u32) -> bool) -> Option<u32> {
    shard.find(hash, |id| is(*id)).copied()
}

fn insert(shard: &mut HashTable<u32>, hash: u64, id: u32, hash_of: &dyn Fn(u32) -> u64) {
    shard.insert_unique(hash, id, |id| hash_of(*id));
}

/// A fast hash function, compiled in this package.
#[derive(Default)]
struct Digest(FxHasher);

impl Hasher for Digest {
    #[inline(never)]
    fn write(&mut self, bytes: &[u8]) {
        self.0.write(bytes);
    }

    #[inline(never)]
    fn write_u8(&mut self, number: u8) {
        self.0.write_u8(number);
    }

    #[inline(never)]
    fn write_u32(&mut self, number: u32) {
        self.0.write_u32(number);
    }

    #[inline(never)]
    fn write_u64(&mut self, number: u64) {
        self.0.write_u64(number);
    }

    #[inline(never)]
    fn write_usize(&mut self, number: usize) {
        self.0.write_usize(number);
    }

    #[inline(never)]
    fn finish(&self) -> u64 {
        self.0.finish()
    }
}

fn digest_of(value: &impl Hash) -> u64 {
    BuildHasherDefault::<Digest>::default().hash_one(value)
}

impl<T: Hash + Eq> Default for Interner<T> {
    fn default() -> Self {
        Self::new()
    }
}

/// A concurrent cache from three ids to two ids. It is not generic, so it is compiled in this
/// package.
#[derive(Default)]
pub struct Answers(Memo<[u32; 3], [u32; 2]>);

impl Answers {
    /// An empty table.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// The answer to `question`, if it is known.
    #[must_use]
    pub fn get(&self, question: [u32; 3]) -> Option<[u32; 2]> {
        self.0.get(question)
    }

    /// Stores the answer to `question`.
    pub fn put(&self, question: [u32; 3], answer: [u32; 2]) {
        self.0.update(question, answer, |_| {});
    }

    /// The answer to `question`. If it is unknown, `work_out` computes it.
    pub fn get_or(&self, question: [u32; 3], work_out: impl FnOnce() -> [u32; 2]) -> [u32; 2] {
        if let Some(answer) = self.get(question) {
            return answer;
        }
        let answer = work_out();
        self.put(question, answer);
        answer
    }

    /// The size of the table in bytes.
    #[must_use]
    pub fn bytes(&self) -> usize {
        self.0.bytes()
    }
}

/// A concurrent hash map of cached results.
#[derive(Default)]
pub(crate) struct Memo<K, V>(Shards<(K, V)>);

impl<K: Hash + Eq + Copy, V: Copy> Memo<K, V> {
    pub(crate) fn get(&self, key: K) -> Option<V> {
        let hash = digest(&key);
        self.0.lock(hash).find(hash, |(other, _)| *other == key).map(|(_, value)| *value)
    }

    /// Lets `change` update the answer to `key`, or stores `first` if there is none.
    pub(crate) fn update(&self, key: K, first: V, change: impl FnOnce(&mut V)) {
        let hash = digest(&key);
        let mut shard = self.0.lock(hash);
        if let Some((_, value)) = shard.find_mut(hash, |(other, _)| *other == key) {
            return change(value);
        }
        shard.insert_unique(hash, (key, first), |(key, _)| digest(key));
    }

    pub(crate) fn bytes(&self) -> usize {
        self.0.bytes()
    }
}

struct Shards<T>(Box<[Mutex<HashTable<T>>]>);

impl<T> Default for Shards<T> {
    fn default() -> Self {
        Self((0..SHARDS).map(|_| Mutex::default()).collect())
    }
}

impl<T> Shards<T> {
    fn lock(&self, hash: u64) -> MutexGuard<'_, HashTable<T>> {
        // The hash table uses the lowest and highest bits itself.
        let shard = (hash >> 40) as usize % SHARDS;
        // Handlers panic outside the lock, so the table is always consistent.
        self.0[shard].lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn bytes(&self) -> usize {
        let tables =
            self.0.iter().map(|shard| shard.lock().unwrap_or_else(PoisonError::into_inner));
        tables.map(|table| table.allocation_size()).sum()
    }
}

fn digest(value: &impl Hash) -> u64 {
    FxBuildHasher.hash_one(value)
}
