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

    /// The number of zeros that precede the set bit with index `before` among all set bits.
    pub(crate) fn zeros_before_one(&self, before: usize) -> usize {
        let mut left = before;
        for (index, word) in self.words.iter().enumerate() {
            let here = word.count_ones() as usize;
            if left < here {
                return index * 64 + ones(*word).nth(left).expect("it has so many") - before;
            }
            left -= here;
        }
        unreachable!("every state but the first has a parent")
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
