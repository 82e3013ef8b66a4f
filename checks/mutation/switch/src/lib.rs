//! Run-time switches that choose between the correct code and one of many mutants, so that one
//! build serves all mutants.
//!
//! `seed-faults` inserts calls to these functions into a copy of the protocols. Each call
//! identifies its mutants by number, starting at one. At most one mutant is switched on at a time,
//! for the whole process. While the process records which mutants a scenario reaches, all mutants
//! are switched off.

pub mod counters;

use std::io::{self, Write};
use std::sync::atomic::{AtomicU32, AtomicU64, Ordering};

/// The environment variable for programs that do not call [`act`], such as unit tests: the number
/// of the mutant that is active, or [`RECORD`].
pub const VARIABLE: &str = "HOLDFAST_FAULT";

/// The value of [`VARIABLE`] that prints each mutant that makes a difference, as a line on standard
/// error.
pub const RECORD: &str = "record";

/// The number of mutants that there is room for.
pub const MOST: u32 = 1 << 18;

/// No mutant is active.
const NONE: u32 = 0;
/// No mutant is active, and those that would make a difference are recorded.
const RECORDING: u32 = u32::MAX;
/// [`VARIABLE`] decides.
const UNREAD: u32 = u32::MAX - 1;

/// A bit for each mutant.
type Bits = [AtomicU64; (MOST / 64) as usize];

static ACTING: AtomicU32 = AtomicU32::new(UNREAD);
/// The mutants whose place was reached.
static PASSED: Bits = [const { AtomicU64::new(0) }; _];
/// The mutants that would have made a difference where they were reached.
static MATTERS: Bits = [const { AtomicU64::new(0) }; _];

/// Switches the mutant `fault` on, and all others off, for the whole process.
pub fn act(fault: u32) {
    ACTING.store(fault, Ordering::SeqCst);
}

/// The mutants whose places a run reaches.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Reached {
    /// The mutants whose code the run executes.
    pub passed: Vec<u32>,
    /// The mutants that may change the run. Any other mutant leaves it unchanged.
    pub matters: Vec<u32>,
}

/// Calls `run` with all mutants switched off, and returns the mutants that it reaches.
pub fn reached(run: impl FnOnce()) -> Reached {
    PASSED.iter().chain(&MATTERS).for_each(|word| word.store(0, Ordering::SeqCst));
    act(RECORDING);
    run();
    act(NONE);
    Reached { passed: listed(&PASSED), matters: listed(&MATTERS) }
}

fn listed(bits: &Bits) -> Vec<u32> {
    let words = (0..).step_by(64).zip(bits.iter().map(|word| word.load(Ordering::SeqCst)));
    let set = |(first, word): (u32, u64)| {
        (0..64).filter(move |bit| word & 1 << bit != 0).map(move |bit| first + bit)
    };
    words.filter(|(_, word)| *word != 0).flat_map(set).collect()
}

#[cold]
fn record(fault: u32, matters: bool) {
    let (word, bit) = ((fault / 64) as usize, 1 << (fault % 64));
    PASSED[word].fetch_or(bit, Ordering::Relaxed);
    let is_new = matters && MATTERS[word].fetch_or(bit, Ordering::Relaxed) & bit == 0;
    if is_new && std::env::var_os(VARIABLE).is_some() {
        // Not `eprintln!`, which tests capture.
        let _ = io::stderr().write_all(format!("{fault}\n").as_bytes());
    }
}

#[inline]
fn acting() -> u32 {
    match ACTING.load(Ordering::Relaxed) {
        UNREAD => read_variable(),
        acting => acting,
    }
}

#[cold]
fn read_variable() -> u32 {
    let value = std::env::var(VARIABLE).unwrap_or_default();
    let acting = if value == RECORD { RECORDING } else { value.parse().unwrap_or(NONE) };
    act(acting);
    acting
}

/// Whether `fault` is active. During recording, `matters` says whether it would make a difference
/// here.
#[inline]
fn acts(fault: u32, matters: impl FnOnce() -> bool) -> bool {
    let acting = acting();
    if acting == RECORDING {
        record(fault, matters());
    }
    acting == fault
}

/// Whether `fault` is active.
#[inline]
#[must_use]
pub fn is(fault: u32) -> bool {
    acts(fault, || true)
}

/// Returns `wrong[i]` if the mutant `first + i` is active, and otherwise `right`.
#[inline]
pub fn among<const N: usize>(first: u32, right: bool, wrong: [bool; N]) -> bool {
    let acting = acting();
    if acting == NONE {
        return right;
    }
    if acting == RECORDING {
        (first..).zip(wrong).for_each(|(fault, wrong)| record(fault, wrong != right));
        return right;
    }
    let wrong = acting.checked_sub(first).and_then(|at| wrong.get(at as usize).copied());
    wrong.unwrap_or(right)
}

/// The larger value, or the smaller one if `fault` is active.
#[inline]
pub fn larger<T: Ord>(fault: u32, one: T, other: T) -> T {
    if acts(fault, || one != other) { one.min(other) } else { one.max(other) }
}

/// The smaller value, or the larger one if `fault` is active.
#[inline]
pub fn smaller<T: Ord>(fault: u32, one: T, other: T) -> T {
    if acts(fault, || one != other) { one.max(other) } else { one.min(other) }
}

/// `value`, or `None` if `fault` is active.
#[inline]
pub fn nothing<T>(fault: u32, value: Option<T>) -> Option<T> {
    if acts(fault, || value.is_some()) { None } else { value }
}

/// `value`, or the default if `fault` is active.
#[inline]
pub fn forgotten<T: Default + PartialEq>(fault: u32, value: T) -> T {
    if acts(fault, || value != T::default()) { T::default() } else { value }
}

/// `value`, or what `old` returns if `fault` is active.
#[inline]
pub fn kept<T: PartialEq>(fault: u32, value: T, old: impl Fn() -> T) -> T {
    if acts(fault, || value != old()) { old() } else { value }
}

/// `count`, or one fewer if `fault` is active.
#[inline]
pub fn fewer(fault: u32, count: usize) -> usize {
    if acts(fault, || count > 0) { count.saturating_sub(1) } else { count }
}
