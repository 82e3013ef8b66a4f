//! Binary relations over the operations of a history, which record that one operation has to come
//! before another.

use super::facts::Fact;
use super::set::OperationSet;

/// For each fact, some that come before it.
#[derive(Clone, Debug)]
pub(super) struct Relation {
    before: Vec<OperationSet>,
}

impl Relation {
    /// Each fact after those of the operation that session order puts directly before its own. What
    /// a session abandoned comes before nothing, and what one operation did at several registers is
    /// in no order.
    pub(super) fn direct_session_order(facts: &[Fact<'_>]) -> Self {
        let mut relation = Self::empty(facts.len());
        let mut order: Vec<usize> = (0..facts.len()).collect();
        order.sort_unstable_by_key(|index| facts[*index].id);
        let mut previous: &[usize] = &[];
        for operation in order.chunk_by(|one, next| facts[*one].id == facts[*next].id) {
            let first = &facts[operation[0]];
            let follows = |earlier: &&usize| facts[**earlier].id.session == first.id.session;
            for earlier in previous.iter().filter(follows) {
                operation.iter().for_each(|index| relation.add(*earlier, *index));
            }
            if !first.abandoned {
                previous = operation;
            }
        }
        relation
    }

    /// No fact before another.
    pub(super) fn empty(facts: usize) -> Self {
        Self { before: vec![OperationSet::empty(facts); facts] }
    }

    /// The facts that come before the one at `index`.
    pub(super) fn before(&self, index: usize) -> &OperationSet {
        &self.before[index]
    }

    /// Puts `first` before `second`.
    pub(super) fn add(&mut self, first: usize, second: usize) {
        self.before[second].insert(first);
    }

    /// Adds what `other` puts before what.
    pub(super) fn extend(&mut self, other: &Self) {
        for (row, more) in self.before.iter_mut().zip(&other.before) {
            row.extend(more);
        }
    }

    /// Adds the transitive closure. Returns whether no fact comes before itself: if one does, the
    /// relation is left unfinished.
    #[must_use]
    pub(super) fn close(&mut self) -> bool {
        let mut visits = vec![Visit::Ahead; self.before.len()];
        let mut path = Vec::new();
        for start in 0..self.before.len() {
            path.push(start);
            while let Some(&index) = path.last() {
                match visits[index] {
                    Visit::Done => {
                        path.pop();
                    }
                    Visit::Ahead => {
                        visits[index] = Visit::OnPath;
                        for earlier in self.before[index].iter() {
                            match visits[earlier] {
                                Visit::Ahead => path.push(earlier),
                                Visit::OnPath => return false,
                                Visit::Done => {}
                            }
                        }
                    }
                    Visit::OnPath => {
                        let direct = self.before[index].clone();
                        for earlier in direct.iter() {
                            self.inherit(index, earlier);
                        }
                        visits[index] = Visit::Done;
                        path.pop();
                    }
                }
            }
        }
        true
    }

    /// Puts `first` before `second` in a closed relation and keeps it closed. Whether no fact comes
    /// before itself.
    #[must_use]
    pub(super) fn add_closed(&mut self, first: usize, second: usize) -> bool {
        if first == second || self.before[first].contains(second) {
            return false;
        }
        if self.before[second].contains(first) {
            return true;
        }
        self.inherit(second, first);
        self.add(first, second);
        for later in 0..self.before.len() {
            if self.before[later].contains(second) {
                self.inherit(later, second);
            }
        }
        true
    }

    /// Puts the facts that come before `earlier` before `later`, too.
    fn inherit(&mut self, later: usize, earlier: usize) {
        let rows = self.before.get_disjoint_mut([later, earlier]);
        let [row, more] = rows.expect("no fact comes before itself");
        row.extend(more);
    }
}

#[derive(Clone, Copy)]
enum Visit {
    Ahead,
    OnPath,
    Done,
}
