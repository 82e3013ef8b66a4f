//! A prover: statements about a protocol that hold for any number of replicas. It knows no protocol.
//!
//! An inductive invariant is a set of statements that hold in the first state, and that every action keeps. If a promise
//! is one of them, it holds for ever, in clusters of any size. Whether an action keeps a statement is a question of
//! logic, and a [`theorem::Theorem`] is proved by answering all of them.
//!
//! In reading order: [`formula`] and [`protocol`] are the words in which a protocol is written, [`induction`] asks the
//! questions, `solver` answers them, and [`counterexample`] tells why one is not answered. [`facts`] tries statements in the
//! states of a protocol that runs, and [`refinement`] judges its steps by the actions. [`progress`] turns "these actions reach
//! that goal" into such statements.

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
