//! Support for checking a change to a protocol. These are the parts of `check` that read and write
//! the protocol's sources.

mod accept;
mod diff;
mod locate;
mod reach;
mod row;
mod sources;

pub(crate) use accept::accept;
pub use diff::Changed;
pub(crate) use locate::Locator;
pub(crate) use reach::reaching;
pub(crate) use sources::Sources;
