//! Copies bytes to a receiver that has similar ones, by the rsync algorithm (Tridgell and
//! Mackerras, 1996).
//!
//! The receiver sends a *signature* with a hash of each block of its bytes. The sender finds these
//! blocks in its own bytes with a rolling hash, and answers with a *patch* that carries only the
//! bytes between them. The hashes are short and may collide, so the receiver checks the result
//! against the sender's digest.

use std::collections::BTreeMap;

use ring::digest::SHA256;

use super::envelope::{Signature, append, items};

/// The minimum length of a block. Each change costs about one block in the patch, and each block
/// six bytes in the signature.
pub(super) const BLOCK: usize = 128;

/// The maximum number of blocks, so that a signature fits into a datagram.
const MOST_BLOCKS: usize = 128;

/// A hash is a polynomial modulo this prime, whose coefficients are the bytes of a block.
const PRIME: u64 = (1 << 61) - 1;

/// A step of a patch: new bytes, and then the first index and the number of the receiver's blocks
/// that follow them.
type Edit<'a> = (&'a [u8], usize, usize);

impl Signature {
    pub(super) fn of(own: &[u8], base: u64) -> Self {
        let block = block_length(own);
        let hashes = own.chunks_exact(block).map(|it| shortened(hash(it, base))).collect();
        Self { base, block, hashes }
    }

    /// The patch that turns the receiver's bytes into `new`.
    pub(super) fn patch(&self, mut new: &[u8]) -> Vec<u8> {
        let indices = self.hashes.iter().enumerate().rev().map(|(at, it)| (*it, at)).collect();
        let mut patch = Vec::new();
        while let Some((offset, first)) = self.find_block(new, &indices) {
            let (literal, known) = new.split_at(offset);
            let blocks = known.chunks_exact(self.block).map(|it| shortened(hash(it, self.base)));
            let count = blocks.zip(&self.hashes[first..]).take_while(|(a, b)| a == *b).count();
            append(&mut patch, &(literal, first, count));
            new = &known[count * self.block..];
        }
        append(&mut patch, &(new, 0_usize, 0_usize));
        patch
    }

    /// The first offset in `bytes` at which a block of the receiver begins, and the index of that
    /// block.
    fn find_block(
        &self,
        bytes: &[u8],
        indices: &BTreeMap<[u8; 6], usize>,
    ) -> Option<(usize, usize)> {
        let window = bytes.get(..self.block).filter(|it| !it.is_empty() && !indices.is_empty())?;
        // Adding this multiple of a byte removes the byte from the hash when it leaves the window.
        let removal = PRIME - window.iter().fold(1, |power, _| mul_add(power, self.base, 0));
        let (mut rolling, mut offset) = (hash(window, self.base), 0);
        loop {
            if let Some(index) = indices.get(&shortened(rolling)) {
                return Some((offset, *index));
            }
            let longer = mul_add(rolling, self.base, (*bytes.get(offset + self.block)?).into());
            (rolling, offset) = (mul_add(removal, bytes[offset].into(), longer), offset + 1);
        }
    }
}

/// Applies a patch to the receiver's bytes. Returns the result if it has the `expected` digest, and
/// at most `limit` bytes.
pub(super) fn apply(own: &[u8], patch: &[u8], expected: [u8; 16], limit: usize) -> Option<Vec<u8>> {
    let (block, mut new) = (block_length(own), Vec::new());
    for (literal, first, count) in items::<Edit<'_>>(patch).ok()? {
        let known = own.get(first.checked_mul(block)?..)?.get(..count.checked_mul(block)?)?;
        if new.len() + literal.len() + known.len() > limit {
            return None;
        }
        new.extend_from_slice(literal);
        new.extend_from_slice(known);
    }
    (digest(&new) == expected).then_some(new)
}

pub(super) fn digest(bytes: &[u8]) -> [u8; 16] {
    *ring::digest::digest(&SHA256, bytes).as_ref().first_chunk().expect("SHA-256 has 32 bytes")
}

fn block_length(own: &[u8]) -> usize {
    BLOCK.max(own.len() / MOST_BLOCKS)
}

fn hash(block: &[u8], base: u64) -> u64 {
    block.iter().fold(0, |hash, byte| mul_add(hash, base, (*byte).into()))
}

/// `a * b + c` modulo the prime. Since 2⁶¹ leaves the remainder 1, adding the groups of 61 bits
/// avoids a slow division.
const fn mul_add(a: u64, b: u64, c: u64) -> u64 {
    let sum = a as u128 * b as u128 + c as u128;
    ((sum as u64 & PRIME) + ((sum >> 61) as u64 & PRIME) + (sum >> 122) as u64) % PRIME
}

const fn shortened(hash: u64) -> [u8; 6] {
    let [low @ .., _, _] = hash.to_le_bytes();
    low
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn a_patch_gives_the_new_bytes_and_its_length_follows_the_change(
            [before, removed, added, after] in prop::array::uniform4(vec(any::<u8>(), 0..1_500)),
            base in any::<u64>(),
        ) {
            let [own, new] = [&removed, &added].map(|it| [&before[..], it, &after].concat());
            let patch = Signature::of(&own, base).patch(&new);
            prop_assert!(patch.len() < added.len() + 3 * BLOCK + 12);
            prop_assert_eq!(apply(&own, &patch, [0; 16], new.len()), None);
            prop_assert!(new.is_empty() || apply(&own, &patch, digest(&new), new.len() - 1).is_none());
            prop_assert_eq!(apply(&own, &patch, digest(&new), new.len()), Some(new));
        }

        #[test]
        fn no_signature_or_patch_causes_a_panic(
            (base, block) in (prop_oneof![0..2_u64, any::<u64>()], prop_oneof![0..3_usize, any::<usize>()]),
            bytes in vec(prop_oneof![0..3_u8, any::<u8>()], 0..40),
        ) {
            Signature { base, block, hashes: vec![[0; 6]] }.patch(&bytes);
            prop_assert_eq!(apply(&[0; 300], &bytes, [0; 16], 1_000), None);
        }
    }
}
