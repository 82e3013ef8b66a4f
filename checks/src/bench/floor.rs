//! Measures a lower bound on the cost of a search, by inserting random states into a hash set
//! without computing any steps.

use hashbrown::HashSet;
use rustc_hash::FxBuildHasher;

use crate::explore::Random;

/// Inserts `steps` random rows of `columns` numbers into a hash set, chosen among `kinds` different
/// ones. Returns the number of different rows.
pub(super) fn fill_a_set(columns: usize, kinds: usize, steps: usize) -> usize {
    let mut seen: HashSet<Box<[u32]>, FxBuildHasher> = HashSet::default();
    let mut row = vec![0; columns];
    let mut random = Random(1);
    for _ in 0..steps {
        let mut of_kind = Random(random.next() % kinds.max(1) as u64);
        // Keep the values in the range that the columns of real states have.
        row.fill_with(|| of_kind.next() as u32 & 0xffff);
        if !seen.contains(row.as_slice()) {
            seen.insert(row.as_slice().into());
        }
    }
    seen.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_number_of_different_rows_is_as_requested() {
        assert_eq!(fill_a_set(5, 100, 10_000), 100);
        assert_eq!(fill_a_set(5, 1, 10), 1);
        let most = fill_a_set(5, 10_000, 10_000);
        assert!((5_000..7_000).contains(&most), "chosen at random, some come twice: {most}");
        assert_eq!(fill_a_set(5, 0, 0), 0);
    }
}
