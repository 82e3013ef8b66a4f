//! Leader election.

mod vote;
mod pre_vote;
mod transfer;
