//! Helpers that parse and format text for people, so that all of Holdfast's programs accept and
//! print the same forms.

mod abbreviate;
mod html;
pub mod http;
mod pipe;
mod style;
mod terminal;
mod units;
mod wrap;

pub use abbreviate::abbreviated;
pub use html::escaped;
pub use pipe::UntilClosed;
pub use style::{BAD, GOOD, LOUD, OPEN, QUIET, styled};
pub use terminal::{printable, quoted};
pub use units::{duration, size};
pub use wrap::{wrap, wrap_whole};
