//! A prover for invariants that hold for any number of replicas. It is independent of any
//! particular protocol.
//!
//! An inductive invariant is a set of statements that hold in the initial state, and that every
//! action preserves. If a guarantee is one of these statements, it holds in every reachable state,
//! in clusters of any size. Whether an action preserves a statement is a question in first-order
//! logic. A [`theorem::Theorem`] is proved by answering that question for every action and every
//! statement.
//!
//! Read the modules in this order. [`formula`] and [`protocol`] are the language in which an
//! abstract protocol is written. [`induction`] builds the proof obligations, `solver` decides them,
//! and [`counterexample`] explains an obligation that fails.
//!
//! Two modules connect a theorem with the real code: [`facts`] evaluates statements in the code's
//! states, and [`refinement`] checks that the code's steps are actions of the theorem. [`progress`]
//! turns a claim of the form "these actions reach that goal" into an inductive invariant.

pub mod formula;
pub mod protocol;
mod vocabulary;
mod structure;
mod sat;
mod smtlib;
mod solver;
pub mod counterexample;
pub mod induction;
pub mod theorem;
pub mod progress;
pub mod facts;
mod notation;
pub mod refinement;

/// The names that a theorem usually needs.
pub mod prelude {
    pub use crate::facts::Facts;
    pub use crate::formula::{FALSE, Formula, Sort, TRUE, exists, forall, implies, total_order};
    pub use crate::protocol::{Protocol, Safeguards, State, Statements, Step, System, action};
    pub use crate::theorem::Theorem;
    pub use crate::{fixed, sorts, state};
}

#[cfg(test)]
mod tests;
