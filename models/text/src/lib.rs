//! Helpers that parse and format text for people, so that all of Holdfast's programs accept and
//! print the same forms.

mod abbreviate;
mod case;
mod html;
pub mod http;
mod pipe;
mod style;
mod suggest;
mod terminal;
mod units;
mod wrap;

pub use abbreviate::abbreviated;
pub use case::{capitalised, is_same, kebab_case};
pub use html::escaped;
pub use pipe::UntilClosed;
pub use style::{BAD, GOOD, LOUD, OPEN, QUIET, styled};
pub use suggest::unknown;
pub use terminal::{printable, quoted};
pub use units::{duration, seconds, size, thousands};
pub use wrap::{wrap, wrap_whole};
