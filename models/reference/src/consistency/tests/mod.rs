//! Tests of the guarantees: which histories each one allows and forbids, which guarantees imply
//! which, and which changes to a history must not affect a verdict.

mod enumeration;
pub(super) mod order_oracle;
pub(super) mod random;
pub(super) mod recording;
pub(super) mod script;
mod view_oracle;
mod views;

mod agreement;
mod edits;
mod lattice;
mod laws;
mod orders;
mod registers;
mod sessions;
mod survival;
mod taking;
mod transaction_oracle;
mod transactions;

use super::Guarantee;
use script::history;

/// Panics unless the history that `script` tells satisfies `guarantee`.
fn permits(guarantee: Guarantee, script: &str) {
    assert!(guarantee.holds(&history(script)), "{guarantee} forbids:{script}");
}

/// Panics if the history that `script` tells satisfies `guarantee`.
fn forbids(guarantee: Guarantee, script: &str) {
    assert!(!guarantee.holds(&history(script)), "{guarantee} permits:{script}");
}
