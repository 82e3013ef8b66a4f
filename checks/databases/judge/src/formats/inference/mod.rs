//! Turns the entries of a log into a history. It infers what each field means, and which entries
//! belong to the same operation.

pub(crate) mod arguments;
pub(crate) mod calls;
pub(crate) mod columns;
pub(crate) mod doubts;
pub(crate) mod fits;
pub(crate) mod joined;
pub(crate) mod lifted;
pub(crate) mod log;
pub(crate) mod numbered;
pub(crate) mod order;
pub(crate) mod outcomes;
pub(crate) mod pairs;
pub(crate) mod records;
pub(crate) mod schema;
pub(crate) mod shape;
pub(crate) mod shapes;
pub(crate) mod steps;
pub(crate) mod whole;
