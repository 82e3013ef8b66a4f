//! Manages the test vectors of Holdfast's own protocols. It finds their files, determines which
//! rules they exercise, and computes where the code's behaviour differs from them.

pub(crate) mod diff;
mod files;
mod protocols;
mod rules;
mod words;

pub(crate) use files::FOLDER;
pub use protocols::{SPECIFIED, Specified};
pub use rules::Rule;
