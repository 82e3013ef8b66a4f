//! Text that people type and read, the same in every program of Holdfast.

mod html;
mod style;
mod units;
mod wrap;

pub use html::escaped;
pub use style::{BAD, GOOD, LOUD, OPEN, QUIET, styled};
pub use units::{duration, size};
pub use wrap::{wrap, wrap_whole};
