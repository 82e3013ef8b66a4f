//! The sequential specification of a register with reads, writes and compare-and-set.

use rustc_hash::FxHashMap;

use super::{Call, Effect, Object, State, Step, zones};

/// A register. Numbers represent the values of the history.
#[derive(Clone, Copy, Debug)]
pub struct Register {
    /// The value before the first write.
    pub initial: u32,
}

impl Object for Register {
    fn initial(&self) -> State {
        self.initial.into()
    }

    fn apply(&self, state: State, step: Step) -> Option<State> {
        match step {
            Step::Read(value) => (state == value.into()).then_some(state),
            Step::ReadOther(value) => (state != value.into()).then_some(state),
            Step::Write(value) => Some(value.into()),
            Step::Swap(from, to) => (state == from.into()).then_some(to.into()),
            _ => None,
        }
    }

    fn effect(&self, step: Step) -> Effect {
        match step {
            Step::Read(_) | Step::ReadOther(_) => Effect::Observes,
            Step::Write(_) => Effect::Overwrites,
            Step::Swap(from, to) if from == to => Effect::Observes,
            _ => Effect::Changes,
        }
    }

    fn forgets(&self) -> bool {
        true
    }

    fn shortcut(&self, calls: &[Call]) -> Option<Result<Vec<usize>, Vec<usize>>> {
        zones::order(calls, self.initial)
    }

    fn last_uses(&self, calls: &[Call]) -> Vec<u64> {
        let mut shown: FxHashMap<u32, u64> = FxHashMap::default();
        // A failed compare-and-set may depend on any other value.
        let mut any = 0;
        for call in calls {
            let end = call.end.unwrap_or(u64::MAX);
            match call.step {
                Step::Read(value) | Step::Swap(value, _) => {
                    let last = shown.entry(value).or_default();
                    *last = end.max(*last);
                }
                Step::ReadOther(_) => any = end.max(any),
                _ => {}
            }
        }
        let last = |call: &Call| match call.step {
            Step::Write(value) | Step::Swap(_, value) => {
                shown.get(&value).copied().unwrap_or(0).max(any)
            }
            _ => 0,
        };
        calls.iter().map(last).collect()
    }
}
