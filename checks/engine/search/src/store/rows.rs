//! A growing list of states, each encoded as a row of numbers and stored in bit-packed blocks.

use super::block::{BLOCK, Block};

/// Rows in the order in which they were added. Each block has its own layout: columns widen while a
/// search proceeds, and earlier blocks stay as they are.
pub(crate) struct Rows {
    columns: usize,
    blocks: Vec<Block>,
    len: usize,
}

impl Rows {
    pub(crate) const fn new(columns: usize) -> Self {
        Self { columns, blocks: Vec::new(), len: 0 }
    }

    pub(crate) const fn len(&self) -> usize {
        self.len
    }

    pub(crate) fn push(&mut self, row: &[u32]) {
        if self.len.is_multiple_of(BLOCK) {
            let next = match self.blocks.last_mut() {
                Some(full) => {
                    full.close();
                    full.next()
                }
                None => Block::new(&vec![0; self.columns], 0),
            };
            self.blocks.push(next);
        }
        self.blocks.last_mut().expect("a block with room for it").push(row);
        self.len += 1;
    }

    /// Reads row `index` into `row`.
    pub(crate) fn read(&self, index: usize, row: &mut [u32]) {
        self.blocks[index / BLOCK].read(index % BLOCK, row);
    }

    /// Row `index`, if rows have two columns.
    pub(crate) fn pair(&self, index: usize) -> [u32; 2] {
        let mut pair = [0; 2];
        self.read(index, &mut pair);
        pair
    }

    /// Prefetches row `index` into the processor's cache.
    pub(crate) fn fetch(&self, index: usize) {
        self.blocks[index / BLOCK].fetch(index % BLOCK);
    }

    /// Whether row `index` equals `row`.
    pub(crate) fn is(&self, index: usize, row: &[u32]) -> bool {
        self.blocks[index / BLOCK].is(index % BLOCK, row)
    }

    pub(crate) fn bytes(&self) -> usize {
        self.blocks.iter().map(Block::bytes).sum()
    }
}

/// The digest of a row: a multilinear hash.
#[inline(always)]
pub(crate) fn digest(row: &[u32]) -> u64 {
    let parts = row.iter().zip(&KEYS).map(|(number, key)| key.wrapping_mul(u64::from(*number)));
    let sum = parts.fold(0, u64::wrapping_add);
    // Tables use the upper half and the lowest bits, so each of these must depend on all bits.
    let mixed = (sum ^ sum >> 32).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    mixed ^ mixed >> 29
}

/// The length of a row: `N`, or `columns` if `N` is 0. With a constant length, the compiler unrolls
/// loops over rows.
#[inline(always)]
pub(crate) const fn width<const N: usize>(columns: usize) -> usize {
    if N == 0 { columns } else { N }
}

/// Calls a method with the length of rows as a constant, if it is a usual one.
macro_rules! with_width {
    ($columns:expr, $self:ident.$method:ident($($argument:expr),*)) => {
        match $columns {
            4 => $self.$method::<4>($($argument),*),
            5 => $self.$method::<5>($($argument),*),
            6 => $self.$method::<6>($($argument),*),
            7 => $self.$method::<7>($($argument),*),
            _ => $self.$method::<0>($($argument),*),
        }
    };
}
pub(crate) use with_width;

/// The greatest length of a row.
pub(crate) const COLUMNS: usize = 18;

/// Pseudo-random odd numbers (the output function of `SplitMix64`).
const KEYS: [u64; COLUMNS] = {
    let mut keys = [0; COLUMNS];
    let mut column = 0;
    while column < COLUMNS {
        let seed = (column as u64 + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        let mixed = (seed ^ seed >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ mixed >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
        keys[column] = (mixed ^ mixed >> 31) | 1;
        column += 1;
    }
    keys
};

/// Whether two rows are equal. Rows are so short that a call of `memcmp` would dominate.
#[inline(always)]
pub(crate) fn are_same(one: &[u32], other: &[u32]) -> bool {
    // Without a branch for each column, which would often be mispredicted.
    let differences = one.iter().zip(other).fold(0, |bits, (one, other)| bits | one ^ other);
    one.len() == other.len() && differences == 0
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn rows_survive_packing(
            rows in prop::collection::vec(prop::array::uniform4(any::<(u32, u8)>()), 0..200)
        ) {
            // Small numbers first, so that layouts grow.
            let shifted = |(index, row): (usize, [(u32, u8); 4])| {
                row.map(|(id, shift)| id.checked_shr(u32::from(shift % 32 + 31).saturating_sub(index as u32)).unwrap_or(0))
            };
            let expected: Vec<_> = rows.into_iter().enumerate().map(shifted).collect();
            let mut packed = Rows::new(4);
            expected.iter().for_each(|row| packed.push(row));
            prop_assert_eq!(packed.len(), expected.len());
            for (index, row) in expected.iter().enumerate() {
                let mut read = [0; 4];
                packed.read(index, &mut read);
                prop_assert_eq!(&read, row);
                prop_assert!(packed.is(index, row));
                prop_assert!(!packed.is(index, &[row[0] ^ 1, row[1], row[2], row[3]]));
            }
        }
    }
}
