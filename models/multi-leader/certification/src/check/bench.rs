//! The invariants that a [`Bench`] asserts after every step of a unit test.

use holdfast_contract::bench::{Bench, Invariants};
use holdfast_contract::protocol::Effects;
use holdfast_single_leader::PersistentState;

use crate::{Certification, Timer};

impl Invariants for Certification {
    fn check(bench: &Bench<Self>, _: &Effects<Self>) {
        if let Some(copy) = bench.copy() {
            let known = match copy.recovering {
                Some(nonce) => PersistentState::Recovering { durable: copy.durable.clone(), nonce },
                None => PersistentState::Replica(copy.durable.clone()),
            };
            assert_eq!(bench.disk, Some(known), "the durable state is persisted");
        }
        assert!(bench.armed.contains(&Timer::Repeat), "a replica always repeats its messages");
    }
}
