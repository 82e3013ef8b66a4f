//! Samples for tests that compare much. A usual run takes some cases of each kind, and `SAMPLE`
//! chooses others. With the feature `long-tests`, as in `.ci/run`, a run takes all, except for the
//! slowest cases. `WHOLE=1` adds those, as in `.ci/weekly`.

use std::hash::BuildHasher;
use std::sync::LazyLock;

use rustc_hash::FxBuildHasher;

const IS_WHOLE: bool = cfg!(feature = "long-tests");

static SEED: LazyLock<u64> =
    LazyLock::new(|| std::env::var("SAMPLE").map_or(0, |seed| seed.parse().expect("a number")));

/// Whether this run takes case `index`: one in `of`, or all.
pub(crate) fn is_taken(index: usize, of: usize) -> bool {
    IS_WHOLE || (index as u64).wrapping_add(*SEED).is_multiple_of(of as u64)
}

/// The minimum number of cases that a run has to have taken, if there are more than `all` and it
/// takes one in `of`.
pub(crate) fn least(all: usize, of: usize) -> usize {
    if IS_WHOLE { all } else { all / of / 4 }
}

/// Whether this run takes the cases that need minutes.
pub(crate) fn takes_the_slowest() -> bool {
    std::env::var_os("WHOLE").is_some()
}

/// `count` of these cases, or all. Failures show the seed.
pub(crate) fn some<T>(all: impl IntoIterator<Item = T>, count: usize) -> Vec<T> {
    if IS_WHOLE { all.into_iter().collect() } else { few(all, count) }
}

/// `count` of these slow cases, twice as many with `long-tests`, or all if `WHOLE` is set.
pub(crate) fn several<T>(all: impl IntoIterator<Item = T>, count: usize) -> Vec<T> {
    few(all, if IS_WHOLE { 2 * count } else { count })
}

/// Samples `count` slow cases, or takes all if `WHOLE` is set.
pub(crate) fn few<T>(all: impl IntoIterator<Item = T>, count: usize) -> Vec<T> {
    let mut all: Vec<_> = all.into_iter().enumerate().collect();
    if !takes_the_slowest() {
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
    if IS_WHOLE { all } else { all.div_ceil(10) }
}
