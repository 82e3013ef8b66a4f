//! Samples for tests that compare much. A usual run takes some cases of each kind, and `SAMPLE`
//! chooses others. `WHOLE=1` takes all, as in `.ci/weekly`.

use std::hash::BuildHasher;
use std::sync::LazyLock;

use rustc_hash::FxBuildHasher;

static SEED: LazyLock<u64> =
    LazyLock::new(|| std::env::var("SAMPLE").map_or(0, |seed| seed.parse().expect("a number")));

/// Whether this run takes all cases, even those that need minutes.
pub(crate) fn is_whole() -> bool {
    std::env::var_os("WHOLE").is_some()
}

/// Whether this run takes case `index`: one in `of`, or all.
pub(crate) fn is_taken(index: usize, of: usize) -> bool {
    is_whole() || (index as u64).wrapping_add(*SEED).is_multiple_of(of as u64)
}

/// The minimum number of cases that a run has to have taken, if there are more than `all` and it
/// takes one in `of`.
pub(crate) fn least(all: usize, of: usize) -> usize {
    if is_whole() { all } else { all / of / 4 }
}

/// `count` of these cases, or all. Failures show the seed.
pub(crate) fn some<T>(all: impl IntoIterator<Item = T>, count: usize) -> Vec<T> {
    let mut all: Vec<_> = all.into_iter().enumerate().collect();
    if !is_whole() {
        println!("SAMPLE={}", *SEED);
        all.sort_by_key(|(index, _)| FxBuildHasher.hash_one((*SEED, index)));
        all.truncate(count);
    }
    all.into_iter().map(|(_, case)| case).collect()
}

/// A number below `of` that `SAMPLE` chooses, also in a run that takes all other cases.
pub(crate) fn turn(of: u64) -> usize {
    (*SEED % of) as usize
}

/// The part of `all` that this run takes: at least a tenth.
pub(crate) fn part(all: usize) -> usize {
    if is_whole() { all } else { all.div_ceil(10) }
}
