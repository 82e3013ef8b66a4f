//! Wraps the SAT solver. Its work is limited by counting decisions and literals instead of seconds,
//! so the limit is the same on every machine.

use std::cell::Cell;

pub(crate) use batsat::Lit;
use batsat::{Callbacks, ClauseKind, Solver, SolverInterface, SolverOpts, lbool};

/// The limit on literals in given and learnt clauses. Each takes up to about 100 bytes.
const MOST_LITERALS: usize = 5_000_000;

/// The use of time and memory so far.
struct Use {
    decisions: Cell<u64>,
    /// The number of decisions at which the solver gives up.
    limit: u64,
    literals: usize,
}

impl Use {
    const fn is_too_much(&self) -> bool {
        self.decisions.get() > self.limit || self.literals > MOST_LITERALS
    }
}

impl Callbacks for Use {
    fn on_new_clause(&mut self, clause: &[Lit], _: ClauseKind) {
        self.literals += clause.len();
    }

    fn on_delete_clause(&mut self, clause: &[Lit]) {
        self.literals = self.literals.saturating_sub(clause.len());
    }

    /// Asked before each decision.
    fn stop(&self) -> bool {
        self.decisions.set(self.decisions.get() + 1);
        self.is_too_much()
    }
}

/// A set of clauses.
pub(crate) struct Sat {
    solver: Solver<Use>,
}

impl Default for Sat {
    fn default() -> Self {
        let used = Use { decisions: Cell::new(0), limit: u64::MAX, literals: 0 };
        Self { solver: Solver::new(SolverOpts::default(), used) }
    }
}

impl Sat {
    /// Limits the solver to `decisions` further decisions.
    pub(crate) fn give_up_after(&mut self, decisions: u64) {
        let used = self.solver.cb_mut();
        used.limit = used.decisions.get().saturating_add(decisions);
    }

    pub(crate) fn fresh(&mut self) -> Lit {
        Lit::new(self.solver.new_var_default(), true)
    }

    /// Adds the clause that at least one literal in `any` is true.
    pub(crate) fn clause(&mut self, mut any: Vec<Lit>) {
        self.solver.cb_mut().literals += any.len();
        self.solver.add_clause_reuse(&mut any);
    }

    /// Whether all clauses can be true while `assumed` is; `None` if that takes too long.
    pub(crate) fn solve(&mut self, assumed: &[Lit]) -> Option<bool> {
        if self.solver.cb().is_too_much() {
            return None;
        }
        let answer = self.solver.solve_limited(assumed);
        (answer != lbool::UNDEF).then_some(answer == lbool::TRUE)
    }

    /// Whether `literal` is true in the last solution.
    pub(crate) fn is(&self, literal: Lit) -> bool {
        self.solver.value_lit(literal) == lbool::TRUE
    }
}
