//! The hasher for protocol states. Its methods are never inlined, so they are compiled once, in
//! this package, and not in each package that hashes a value. A protocol that is built without
//! optimisation therefore hashes its states as fast as an optimised one.

use std::fmt;
use std::hash::{BuildHasher, Hasher};

use foldhash::quality::{FixedState, FoldHasher};

macro_rules! passed_on {
    ($($method:ident($number:ty))*) => { $(
        #[inline(never)]
        fn $method(&mut self, number: $number) {
            self.0.$method(number);
        }
    )* };
}

/// A hasher with a fixed seed: the same value has the same digest in every run of one program. It
/// is not for storage.
#[derive(Clone)]
pub struct Digest(FoldHasher<'static>);

impl Default for Digest {
    fn default() -> Self {
        Self(FixedState::default().build_hasher())
    }
}

impl fmt::Debug for Digest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Digest").field(&self.finish()).finish()
    }
}

impl Hasher for Digest {
    #[inline(never)]
    fn write(&mut self, bytes: &[u8]) {
        self.0.write(bytes);
    }

    #[inline(never)]
    fn finish(&self) -> u64 {
        self.0.finish()
    }

    passed_on! {
        write_u8(u8) write_u16(u16) write_u32(u32) write_u64(u64) write_u128(u128) write_usize(usize)
        write_i8(i8) write_i16(i16) write_i32(i32) write_i64(i64) write_i128(i128) write_isize(isize)
    }
}
