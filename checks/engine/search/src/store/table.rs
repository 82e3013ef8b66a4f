//! Hash tables that find the index of an encoded state (a row), using four bytes for each slot.

/// A hash table with open addressing, without removal. A slot has the number of a row plus one, and
/// some bits of its digest in the remaining space, so that few rows are compared in vain. The
/// caller compares rows, so collisions are harmless.
pub(crate) struct Table {
    /// In segments, so that growing needs no second copy.
    segments: Vec<Box<[Slot]>>,
    len: usize,
    /// The number of digest bits in a slot: fewer as numbers grow.
    tag_bits: u32,
    growth: Growth,
}

type Slot = u32;

const EMPTY: Slot = 0;

/// The greatest number of rows: a taken slot is not zero.
pub(crate) const MOST_ROWS: usize = u32::MAX as usize;

/// The least number of bits for row numbers.
const FEWEST_NUMBER_BITS: u32 = 8;

/// The load of a table. Free slots waste memory, but growing reads every row again, and failed
/// lookups are slow in a full table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Growth {
    /// A large table grows by two fifths when four fifths are taken.
    Usual,
    /// It grows by a tenth when nine tenths are taken.
    Thrifty,
}

/// Smaller tables double, and much smaller ones quadruple.
const LARGE: usize = 1 << 22;

/// The number of slots in a segment.
const SEGMENT: usize = 1 << 13;

impl Table {
    pub(crate) fn new(growth: Growth) -> Self {
        let tag_bits = u32::BITS - FEWEST_NUMBER_BITS;
        Self { segments: vec![segment()], len: 0, tag_bits, growth }
    }

    /// The first slot for a row with this digest.
    pub(crate) fn first(&self, digest: u64) -> Slot {
        self.slot(self.home(digest))
    }

    /// The row number in the first slot, if its digest bits match.
    pub(crate) fn candidate(&self, digest: u64) -> Option<u32> {
        let first = self.first(digest);
        (first != EMPTY && self.may_be(first, digest)).then(|| self.number(first))
    }

    /// The number of the row with this digest for which `is` returns true.
    pub(crate) fn find(&self, digest: u64, is: impl Fn(u32) -> bool) -> Option<u32> {
        let mut position = self.home(digest);
        while let slot = self.slot(position)
            && slot != EMPTY
        {
            if self.may_be(slot, digest) && is(self.number(slot)) {
                return Some(self.number(slot));
            }
            position = self.after(position);
        }
        None
    }

    /// Adds row `new`, unless there is a row with this digest for which `is` returns true. Returns
    /// its slot if it was added. The table needs room for the row and for its number.
    pub(crate) fn insert(
        &mut self,
        digest: u64,
        new: u32,
        is: impl Fn(u32) -> bool,
    ) -> Option<usize> {
        let mut position = self.home(digest);
        loop {
            let slot = self.slot(position);
            if slot == EMPTY {
                self.len += 1;
                self.set(position, (new + 1) << self.tag_bits | digest as u32 & self.tag_mask());
                return Some(position);
            }
            if self.may_be(slot, digest) && is(self.number(slot)) {
                return None;
            }
            position = self.after(position);
        }
    }

    /// Changes the number of the row in `slot`.
    pub(crate) fn renumber(&mut self, slot: usize, number: u32) {
        let tag = self.slot(slot) & self.tag_mask();
        self.set(slot, (number + 1) << self.tag_bits | tag);
    }

    /// Whether `more` rows fit without growing.
    pub(crate) const fn has_room_for(&self, more: usize) -> bool {
        (self.len + more) * 100 <= self.size() * self.growth.fullest()
    }

    /// Prepares for row numbers below `end`, with shorter digest bits if necessary.
    pub(crate) fn number_up_to(&mut self, end: usize) {
        assert!(end <= MOST_ROWS, "a number of 32 bits for each of {end} rows");
        let number_bits = usize::BITS - end.leading_zeros();
        let tag_bits = self.tag_bits.min(u32::BITS - number_bits);
        if tag_bits == self.tag_bits {
            return;
        }
        let (before, mask) = (self.tag_bits, (1 << tag_bits) - 1);
        for slot in self.segments.iter_mut().flat_map(|segment| segment.iter_mut()) {
            *slot = (*slot >> before) << tag_bits | *slot & mask;
        }
        self.tag_bits = tag_bits;
    }

    /// Empties the table, and makes it large enough for its previous rows and `more`.
    pub(crate) fn start_again(&mut self, more: usize) {
        let needed = (self.len + more) * 100 / self.growth.fullest() + 1;
        let growth = match self.growth {
            Growth::Usual if self.size() < LARGE / 4 => 400,
            Growth::Usual | Growth::Thrifty if self.size() < LARGE => 200,
            Growth::Usual => 140,
            Growth::Thrifty => 110,
        };
        let size = needed.max(self.size() * growth / 100);
        self.segments.iter_mut().for_each(|segment| segment.fill(EMPTY));
        self.segments.resize_with(size.div_ceil(SEGMENT), segment);
        self.len = 0;
    }

    pub(crate) const fn bytes(&self) -> usize {
        self.size() * size_of::<Slot>()
    }

    const fn size(&self) -> usize {
        self.segments.len() * SEGMENT
    }

    fn slot(&self, slot: usize) -> Slot {
        self.segments[slot / SEGMENT][slot % SEGMENT]
    }

    fn set(&mut self, position: usize, slot: Slot) {
        self.segments[position / SEGMENT][position % SEGMENT] = slot;
    }

    const fn tag_mask(&self) -> u32 {
        (1 << self.tag_bits) - 1
    }

    const fn may_be(&self, slot: Slot, digest: u64) -> bool {
        (slot ^ digest as u32) & self.tag_mask() == 0
    }

    const fn number(&self, slot: Slot) -> u32 {
        (slot >> self.tag_bits) - 1
    }

    const fn home(&self, digest: u64) -> usize {
        // The upper half, scaled to the size of the table.
        (((digest >> 32) * self.size() as u64) >> 32) as usize
    }

    const fn after(&self, slot: usize) -> usize {
        if slot + 1 == self.size() { 0 } else { slot + 1 }
    }
}

impl Growth {
    /// The greatest load in percent.
    const fn fullest(self) -> usize {
        match self {
            Self::Usual => 80,
            Self::Thrifty => 90,
        }
    }
}

fn segment() -> Box<[Slot]> {
    vec![EMPTY; SEGMENT].into()
}

#[cfg(test)]
mod tests {
    use std::collections::HashMap;

    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn exactly_the_inserted_rows_are_found(
            // Few digests, so that many rows collide.
            rows in prop::collection::vec((0..20_u64, any::<u8>()), 0..3_000),
            // Numbers that exceed the available bits of a slot.
            base in prop_oneof![Just(0), Just((1 << 8) - 9), Just((1 << 24) - 9), Just(u32::MAX - 4_000)],
        ) {
            let digest = |(digest, _): &(u64, u8)| digest.wrapping_mul(0xf7f7_f7f7_f7f7_f7f7);
            let mut table = Table::new(Growth::Usual);
            let mut expected = HashMap::new();
            for (number, row) in (base..).zip(&rows) {
                table.number_up_to(number as usize + 2);
                if !table.has_room_for(1) {
                    table.start_again(1);
                    for (row, number) in &expected {
                        prop_assert!(table.insert(digest(row), *number, |_| false).is_some());
                    }
                }
                let is = |other: u32| rows[(other - base) as usize] == *row;
                prop_assert_eq!(table.find(digest(row), is), expected.get(row).copied());
                let slot = table.insert(digest(row), number + 1, |other| other <= number && is(other));
                prop_assert_eq!(slot.is_some(), !expected.contains_key(row));
                if let Some(slot) = slot {
                    table.renumber(slot, number);
                    expected.insert(*row, number);
                }
                prop_assert!(table.find(digest(row), is).is_some());
            }
            prop_assert_eq!(table.tag_bits == 0, base > u32::MAX / 2 && !rows.is_empty());
        }
    }
}
