//! Parsers for values in text: JSON and EDN, the debug output of programming languages, times, and
//! SQL.

pub(crate) mod atoms;
pub(crate) mod cells;
pub(crate) mod dates;
pub(crate) mod notation;
pub(crate) mod parts;
pub(crate) mod printed;
pub(crate) mod sql;
pub(crate) mod times;
pub(crate) mod written;
pub(crate) mod traces;
