//! Implements leader election, including pre-vote and leadership transfer.

mod vote;
mod pre_vote;
mod transfer;
