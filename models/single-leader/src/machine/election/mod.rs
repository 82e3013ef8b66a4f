//! Implements leader election, including pre-vote and leadership transfer.

mod vote;
mod timeout;
mod pre_vote;
pub(crate) mod promotion;
mod transfer;
