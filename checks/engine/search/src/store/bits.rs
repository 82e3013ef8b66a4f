//! A vector of bits.

use super::cache::entry;

#[derive(Default)]
pub(crate) struct Bits {
    words: Vec<u64>,
    len: usize,
}

impl Bits {
    pub(crate) fn push(&mut self, bit: bool) {
        self.add(self.len, bit);
    }

    /// Sets the bit `at` if `bit` is true. Adds zeros up to it, if there are fewer bits.
    pub(crate) fn add(&mut self, at: usize, bit: bool) {
        *entry(&mut self.words, at / 64, 0) |= u64::from(bit) << (at % 64);
        self.len = self.len.max(at + 1);
    }

    pub(crate) const fn len(&self) -> usize {
        self.len
    }

    pub(crate) fn get(&self, at: usize) -> bool {
        self.words[at / 64] >> (at % 64) & 1 == 1
    }

    /// Whether there is a bit `at`, and it is set.
    pub(crate) fn contains(&self, at: usize) -> bool {
        at < self.len && self.get(at)
    }

    /// All bits in order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = bool> {
        (0..self.len).map(|at| self.get(at))
    }

    pub(crate) const fn bytes(&self) -> usize {
        self.words.capacity() * size_of::<u64>()
    }

    /// Returns a function from the index of a set bit, among all set bits, to the number of zeros
    /// before that bit. The indices have to descend, so that all calls together read each word
    /// once.
    pub(crate) fn zeros_before_ones(&self) -> impl FnMut(usize) -> usize {
        let count = |word: &u64| word.count_ones() as usize;
        let (mut index, mut earlier) = (self.words.len(), self.words.iter().map(count).sum());
        move |one| {
            while one < earlier {
                index -= 1;
                earlier -= count(&self.words[index]);
            }
            let bit = ones(self.words[index]).nth(one - earlier).expect("it has so many");
            index * 64 + bit - one
        }
    }
}

/// The positions of the ones in `word`, in ascending order.
pub fn ones(mut word: u64) -> impl Iterator<Item = usize> {
    std::iter::from_fn(move || {
        let position = (word != 0).then_some(word.trailing_zeros() as usize)?;
        word &= word - 1;
        Some(position)
    })
}
