//! Records the steps that led to each state of the linearizability search, so that the search can
//! reconstruct the order of operations at the end.

use crate::order::by_key;

/// No step came before.
pub(super) const START: u32 = u32::MAX;

/// An operation that took effect, with the step before it and the event at which it was decided.
#[derive(Clone, Copy, Debug)]
struct Step {
    previous: u32,
    call: u32,
    event: u32,
}

/// All steps of a search.
#[derive(Debug)]
pub(super) struct Trace {
    steps: Vec<Step>,
    event: u32,
    /// The event of each call.
    begun: Vec<u32>,
}

impl Trace {
    pub(super) fn new(calls: usize) -> Self {
        Self { steps: Vec::new(), event: 0, begun: vec![u32::MAX; calls] }
    }

    /// Goes on to the next event.
    pub(super) const fn advance(&mut self) {
        self.event += 1;
    }

    pub(super) fn begin(&mut self, call: usize) {
        self.begun[call] = self.event;
    }

    pub(super) fn push(&mut self, previous: u32, call: u32) -> u32 {
        self.steps.push(Step { previous, call, event: self.event });
        self.steps.len() as u32 - 1
    }

    pub(super) const fn size(&self) -> usize {
        self.steps.len() * size_of::<Step>()
    }

    /// The order that ends with a step. A hidden operation comes directly before the first write
    /// that took effect after its call.
    pub(super) fn order(
        &self,
        last: u32,
        hides: impl Fn(usize) -> bool,
        can_be_hidden: impl Fn(usize) -> bool,
    ) -> Vec<usize> {
        let step = |index: u32| self.steps.get(index as usize);
        let steps: Vec<&Step> =
            std::iter::successors(step(last), |one| step(one.previous)).collect();
        let mut placed = vec![false; self.begun.len()];
        steps.iter().for_each(|step| placed[step.call as usize] = true);
        let is_hidden =
            |call: &usize| !placed[*call] && self.begun[*call] < self.event && can_be_hidden(*call);
        let mut hidden: Vec<usize> = (0..placed.len()).filter(is_hidden).collect();
        by_key(&mut hidden, &|call| (self.begun[call].into(), 0));
        let mut hidden = hidden.into_iter().peekable();
        let mut order = Vec::with_capacity(steps.len());
        for step in steps.into_iter().rev() {
            if hides(step.call as usize) {
                while let Some(call) = hidden.next_if(|call| self.begun[*call] <= step.event) {
                    order.push(call);
                }
            }
            order.push(step.call as usize);
        }
        order
    }
}
