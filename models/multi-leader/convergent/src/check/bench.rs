//! The invariants that a [`Bench`] asserts after every step of a unit test.

use holdfast_contract::bench::{Bench, Invariants};
use holdfast_contract::protocol::Effects;

use crate::{Convergent, Timer};

impl Invariants for Convergent {
    fn check(bench: &Bench<Self>, _: &Effects<Self>) {
        assert_eq!(bench.disk.as_ref(), Some(&bench.durable), "the durable state is persisted");
        assert!(bench.armed.contains(&Timer::Gossip), "a replica always repeats its messages");
    }
}
