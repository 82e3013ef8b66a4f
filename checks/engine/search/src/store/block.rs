//! Blocks of bit-packed states. A state is a row of numbers, and each column uses only as many bits
//! as its greatest number needs.

use std::hint::black_box;

/// The number of rows in a block.
pub(crate) const BLOCK: usize = 1 << 14;

/// Packed rows with a common layout.
pub(crate) struct Block {
    fields: Box<[Field]>,
    stride: usize,
    /// Whether a row fits into eight bytes, which are then read and written at once.
    is_short: bool,
    len: usize,
    bytes: Vec<u8>,
}

/// The position of a column in a row.
#[derive(Clone, Copy)]
struct Field {
    byte: usize,
    shift: u32,
    mask: u64,
}

/// The greatest length of a row that is read and written at once.
const SHORT: usize = 8;

/// Numbers are written as part of eight bytes, so a block has as many extra bytes while it grows.
const PADDING: usize = 8;

impl Block {
    /// An empty block with these column widths in bits, and memory for `room` rows.
    pub(crate) fn new(widths: &[u32], room: usize) -> Self {
        let (fields, stride) = layout(widths);
        let mut bytes = Vec::with_capacity(room * stride + PADDING);
        bytes.resize(PADDING, 0);
        Self { fields, stride, is_short: stride <= SHORT, len: 0, bytes }
    }

    /// An empty block with the same layout, and memory for a full block.
    pub(crate) fn next(&self) -> Self {
        Self::new(&self.widths(), BLOCK)
    }

    pub(crate) const fn len(&self) -> usize {
        self.len
    }

    /// Adds a row. Widens columns if necessary.
    pub(crate) fn push(&mut self, row: &[u32]) {
        if !self.fits(row) {
            *self = self.widened(row);
        }
        let start = self.bytes.len() - PADDING;
        self.len += 1;
        if self.is_short {
            let word = self.short(row);
            self.bytes.truncate(start);
            self.bytes.extend_from_slice(&word.to_le_bytes());
            self.bytes.truncate(start + self.stride);
            self.bytes.extend_from_slice(&[0; PADDING]);
            return;
        }
        self.bytes.resize(start + self.stride + PADDING, 0);
        for (field, id) in self.fields.iter().zip(row) {
            let at = start + field.byte;
            let word = self.word(at) | u64::from(*id) << field.shift;
            self.bytes[at..at + 8].copy_from_slice(&word.to_le_bytes());
        }
    }

    /// Releases unused memory. No row may be added after that.
    pub(crate) fn close(&mut self) {
        self.bytes.truncate(self.bytes.len() - PADDING);
        self.bytes.shrink_to_fit();
    }

    pub(crate) fn read(&self, index: usize, row: &mut [u32]) {
        let start = index * self.stride;
        if self.is_short {
            let word = self.word(start);
            for (field, id) in self.fields.iter().zip(row) {
                *id = (word >> field.bit() & field.mask) as u32;
            }
            return;
        }
        for (field, id) in self.fields.iter().zip(row) {
            *id = self.number(start, *field);
        }
    }

    /// Prefetches a row into the processor's cache.
    pub(crate) fn fetch(&self, index: usize) {
        black_box(self.bytes.get(index * self.stride).copied());
    }

    pub(crate) fn is(&self, index: usize, row: &[u32]) -> bool {
        let start = index * self.stride;
        if self.is_short {
            // The bits after the row belong to the next one.
            let after = u64::BITS - 8 * self.stride as u32;
            return self.fits(row)
                && (self.word(start) ^ self.short(row)).checked_shl(after).unwrap_or_default()
                    == 0;
        }
        self.fields.iter().zip(row).all(|(field, id)| self.number(start, *field) == *id)
    }

    pub(crate) fn bytes(&self) -> usize {
        self.bytes.capacity() + size_of::<Self>() + size_of_val(&*self.fields)
    }

    pub(crate) fn widths(&self) -> Vec<u32> {
        self.fields.iter().map(|field| field.mask.count_ones()).collect()
    }

    /// The packed rows.
    pub(crate) fn packed(&self) -> &[u8] {
        &self.bytes[..self.len * self.stride]
    }

    /// The inverse of [`Self::widths`], [`Self::len`] and [`Self::packed`]. `None` if they do not
    /// match.
    pub(crate) fn unpack(widths: &[u32], len: usize, bytes: Vec<u8>) -> Option<Self> {
        if widths.iter().any(|width| *width > u32::BITS) {
            return None;
        }
        let (fields, stride) = layout(widths);
        let is_short = stride <= SHORT;
        (bytes.len() == len * stride).then_some(Self { fields, stride, is_short, len, bytes })
    }

    fn fits(&self, row: &[u32]) -> bool {
        self.fields.iter().zip(row).all(|(field, id)| u64::from(*id) <= field.mask)
    }

    /// Repacks the rows into a layout that also fits `row`.
    fn widened(&self, row: &[u32]) -> Self {
        let bits = |number: u32| u32::BITS - number.leading_zeros();
        let widths = self.widths().into_iter().zip(row);
        let widths: Vec<_> = widths.map(|(width, id)| width.max(bits(*id))).collect();
        let mut wider = Self::new(&widths, self.bytes.capacity() / self.stride.max(1));
        let mut moved = vec![0; widths.len()];
        for index in 0..self.len {
            self.read(index, &mut moved);
            wider.push(&moved);
        }
        wider
    }

    /// A row of eight bytes at most.
    fn short(&self, row: &[u32]) -> u64 {
        let numbers = self.fields.iter().zip(row);
        numbers.fold(0, |word, (field, id)| word | u64::from(*id) << field.bit())
    }

    fn number(&self, start: usize, field: Field) -> u32 {
        // Masked to 32 bits at most.
        (self.word(start + field.byte) >> field.shift & field.mask) as u32
    }

    fn word(&self, at: usize) -> u64 {
        let word = match self.bytes.get(at..).and_then(<[u8]>::first_chunk) {
            Some(bytes) => *bytes,
            None => self.last_word(at),
        };
        u64::from_le_bytes(word)
    }

    /// The bytes from `at` onwards, padded to eight, for a read near the end of the block.
    #[cold]
    fn last_word(&self, at: usize) -> [u8; 8] {
        let mut word = [0; 8];
        let rest = self.bytes.get(at..).unwrap_or_default();
        word[..rest.len()].copy_from_slice(rest);
        word
    }
}

impl Field {
    /// The position in a row of eight bytes at most. A column without bits may be behind them.
    const fn bit(self) -> u32 {
        (self.byte as u32 * 8 + self.shift) % u64::BITS
    }
}

/// The positions of columns with these widths, and the length of a row in bytes.
fn layout(widths: &[u32]) -> (Box<[Field]>, usize) {
    let mut bit = 0;
    let fields = widths.iter().map(|width| {
        let field = Field { byte: bit / 8, shift: bit as u32 % 8, mask: (1 << width) - 1 };
        bit += *width as usize;
        field
    });
    (fields.collect(), bit.div_ceil(8))
}
