//! The shrinker. It makes a failed run short by delta debugging (Zeller and Hildebrandt, 2002), and
//! leaves replays to the run itself.

/// A run with a failure that has to be kept.
pub trait Failing {
    /// The number of its steps.
    fn steps(&self) -> usize;

    /// Replays the run without the steps whose indices are selected, and adopts the result if it is
    /// shorter and fails in the same way.
    fn remove(&mut self, is_removed: &dyn Fn(usize) -> bool);

    /// Tries the changes that need to know what a step means, such as leaving out a client.
    fn simplify(&mut self);
}

/// Shrinks `run` until neither a simplification nor the removal of a range of steps makes it
/// shorter.
pub fn shrink(run: &mut dyn Failing) {
    loop {
        let before = run.steps();
        run.simplify();
        remove_ranges(run, 1);
        if run.steps() == before {
            return;
        }
    }
}

/// Tries ever smaller ranges, down to `smallest` steps. Later ranges come first, because they are
/// cheaper to replay.
pub(super) fn remove_ranges(run: &mut dyn Failing, smallest: usize) {
    let mut size = run.steps();
    while size > smallest {
        size = size.div_ceil(2);
        for start in (0..run.steps()).step_by(size.div_ceil(2)).rev() {
            run.remove(&|at| (start..start + size).contains(&at));
        }
    }
}
