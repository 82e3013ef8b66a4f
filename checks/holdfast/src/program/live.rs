//! Steps a program in place, for long runs.
//!
//! Each thread keeps one running program for each replica. A run always continues from its latest
//! state, so it finds the program there. Only a step from an earlier state, as in shrinking, starts
//! a new program and repeats the history.

use std::any::Any;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};
use std::iter::successors;
use std::sync::Arc;

use holdfast_contract::digest::Digest;
use holdfast_contract::vocabulary::ReplicaId;

use super::interface::{Output, Program};
use super::table::{Boot, Input, boot, handle, nondeterministic};

/// A program, with the last step of its history.
type Running = (Arc<Step>, Box<dyn Any>);

thread_local! {
    /// This thread's programs. A program need not be `Send`, so it cannot be part of a state.
    static RUNNING: RefCell<BTreeMap<ReplicaId, Running>> = RefCell::default();
}

/// A state of one replica. Two states are equal if their histories are.
pub(super) struct Live<P: Program> {
    boot: Boot,
    last: Arc<Step>,
    pub(super) facts: P::Facts,
}

/// A step of a history. The first is the start, which has no input.
struct Step {
    before: Option<Arc<Self>>,
    input: Option<Input>,
    effects: Arc<Output>,
    /// A hash of the history up to here.
    hash: u64,
}

impl<P: Program> Live<P> {
    pub(super) fn start(config: &P::Config, from: Boot) -> (Self, Arc<Output>) {
        let (program, effects) = boot(config, &from);
        let start = Step { before: None, input: None, effects: effects.into(), hash: hash(&from) };
        Self::of(program, from, start)
    }

    pub(super) fn step(&self, config: &P::Config, input: Input) -> (Self, Arc<Output>) {
        let running = RUNNING.with_borrow_mut(|it| it.remove(&self.boot.0));
        let current = running
            .filter(|(last, _)| Arc::ptr_eq(last, &self.last))
            .and_then(|(_, it)| it.downcast().ok());
        let mut program = current.map_or_else(|| self.replay(config), |it| *it);
        let (effects, hash) =
            (handle(&mut program, &input).into(), hash(&(self.last.hash, &input)));
        Self::of(
            program,
            self.boot.clone(),
            Step { before: Some(Arc::clone(&self.last)), input: Some(input), effects, hash },
        )
    }

    fn of(program: P, boot: Boot, last: Step) -> (Self, Arc<Output>) {
        let (facts, effects, last) =
            (program.describe(), Arc::clone(&last.effects), Arc::new(last));
        RUNNING.with_borrow_mut(|it| it.insert(boot.0, (Arc::clone(&last), Box::new(program))));
        (Self { boot, last, facts }, effects)
    }

    /// The steps of the history, from the last to the start.
    fn steps(&self) -> impl Iterator<Item = &Step> {
        successors(Some(&*self.last), |it| it.before.as_deref())
    }

    /// A new program in this state. Panics if a step has other effects than the first time.
    fn replay(&self, config: &P::Config) -> P {
        let mut steps: Vec<_> = self.steps().collect();
        steps.reverse();
        let (mut program, mut effects) = boot(config, &self.boot);
        for (at, step) in steps.iter().enumerate() {
            effects = step.input.as_ref().map_or(effects, |input| handle(&mut program, input));
            if effects != *step.effects {
                let events = steps[..=at]
                    .iter()
                    .map(|it| it.input.as_ref().map_or("starts".to_owned(), |it| it.1.to_string()));
                let told: Vec<_> =
                    events.map(|it| format!("Replica {} {it}", self.boot.0.0)).collect();
                panic!(
                    "{}",
                    nondeterministic(&told, &step.effects.to_string(), &effects.to_string())
                );
            }
        }
        program
    }
}

fn hash(value: &impl Hash) -> u64 {
    let mut hasher = Digest::default();
    value.hash(&mut hasher);
    hasher.finish()
}

impl<P: Program> PartialEq for Live<P> {
    fn eq(&self, other: &Self) -> bool {
        (self.last.hash, &self.boot) == (other.last.hash, &other.boot)
            && self.steps().map(|it| &it.input).eq(other.steps().map(|it| &it.input))
    }
}

impl<P: Program> Eq for Live<P> {}

impl<P: Program> Hash for Live<P> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.last.hash.hash(state);
    }
}

/// Drops the history in a loop, because recursion through a long one would overflow the stack.
impl Drop for Step {
    fn drop(&mut self) {
        while let Some(mut before) = self.before.take().and_then(Arc::into_inner) {
            self.before = before.before.take();
        }
    }
}
