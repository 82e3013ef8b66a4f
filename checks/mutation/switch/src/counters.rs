//! Counts the calls and loop iterations of mutated code, so that no clock has to decide whether a
//! mutant runs forever.
//!
//! An endless loop or recursion becomes an ordinary panic, which searches, test vectors and unit
//! tests all report.

use std::cell::Cell;

/// Both limits are far above what a handler needs in a model, where a log has a handful of entries.
const MOST_ITERATIONS: u32 = 100_000;
const MOST_NESTED_CALLS: u32 = 256;

thread_local! {
    static DEPTH: Cell<u32> = const { Cell::new(0) };
    static CALLS_LEFT: Cell<u64> = const { Cell::new(u64::MAX) };
    static AT_LIMIT: Cell<Option<Box<dyn FnOnce()>>> = const { Cell::new(None) };
}

/// A running call of a mutated function.
#[derive(Debug)]
pub struct Call(());

/// Counts a call, which lasts until the result is dropped.
///
/// # Panics
/// If calls are nested too deeply.
#[must_use]
pub fn call() -> Call {
    assert!(DEPTH.get() < MOST_NESTED_CALLS, "a recursion does not end");
    DEPTH.set(DEPTH.get() + 1);
    match CALLS_LEFT.get() {
        0 => AT_LIMIT.take().into_iter().for_each(|at_limit| at_limit()),
        left => CALLS_LEFT.set(left - 1),
    }
    Call(())
}

impl Drop for Call {
    fn drop(&mut self) {
        DEPTH.set(DEPTH.get() - 1);
    }
}

/// Counts one more of a loop's `iterations`.
///
/// # Panics
/// If there are too many.
pub fn iterate(iterations: &mut u32) {
    *iterations += 1;
    assert!(*iterations <= MOST_ITERATIONS, "a loop does not end");
}

/// The result of `run`, and the number of its calls on this thread, up to `limit`. The first call
/// beyond the limit runs `at_limit`.
pub fn with_call_limit<T>(
    limit: u64,
    at_limit: impl FnOnce() + 'static,
    run: impl FnOnce() -> T,
) -> (T, u64) {
    CALLS_LEFT.set(limit);
    AT_LIMIT.set(Some(Box::new(at_limit)));
    let result = run();
    AT_LIMIT.set(None);
    (result, limit - CALLS_LEFT.replace(u64::MAX))
}

#[cfg(test)]
mod tests {
    use std::panic::catch_unwind;
    use std::rc::Rc;

    use super::*;

    fn recurse(depth: u32) {
        let _call = call();
        if depth > 1 {
            recurse(depth - 1);
        }
    }

    #[test]
    fn an_endless_recursion_panics_and_does_not_affect_the_next_call() {
        assert!(catch_unwind(|| recurse(u32::MAX)).is_err());
        recurse(MOST_NESTED_CALLS);
    }

    #[test]
    #[should_panic = "a loop does not end"]
    fn an_endless_loop_panics() {
        let mut iterations = 0;
        loop {
            iterate(&mut iterations);
        }
    }

    #[test]
    fn only_a_call_beyond_the_limit_is_reported() {
        for (calls, expected) in [(6, (5, true)), (5, (5, false)), (2, (2, false))] {
            let is_reported = Rc::new(Cell::new(false));
            let report = Rc::clone(&is_reported);
            let ((), counted) = with_call_limit(5, move || report.set(true), || recurse(calls));
            assert_eq!((counted, is_reported.get()), expected);
        }
    }
}
