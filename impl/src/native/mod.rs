//! The native client protocol over UDP.
//!
//! A client resends a request to the current leader or coordinator until it gets an answer or the
//! deadline passes. Every copy has the same request number, so the request takes effect at most
//! once. An update that gets no answer may still have taken effect, so it ends as
//! [`Failure::Indeterminate`], never as a definite failure.

mod attempts;
mod blocking;
mod context;
mod cursor;
mod datagram;
mod document;
mod failure;
mod membership;
mod numbers;
mod parcels;
mod request;
mod sealing;
mod turn;

pub use crate::bounds::{MAX_KEY, MAX_VALUE};
pub use attempts::Attempts;
pub(crate) use attempts::Next;
pub(crate) use attempts::Way;
pub use blocking::{Client, Heard};
pub use context::context_token;
pub(crate) use context::known_by;
pub(crate) use datagram::NAMED_BESIDE;
pub use datagram::{Body, MAX_OUTCOME, fits};
pub(crate) use datagram::{MAX_DATAGRAM, fits_answer, fits_within};
pub use document::{Document, Typed};
pub use failure::{ClientError, Failure};
pub use membership::{Operator, Procedure};
pub use numbers::Numbers;
pub(crate) use parcels::{Parcels, Sending, Whom};
pub use sealing::{ClientKey, DatagramError};
