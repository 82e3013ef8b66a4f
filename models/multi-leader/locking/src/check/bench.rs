//! The invariants that a [`Bench`] asserts after every step of a unit test.

use holdfast_contract::bench::{Bench, Invariants};
use holdfast_contract::protocol::Effects;

use crate::{Durable, Locking, Timer};

impl Invariants for Locking {
    /// Only the time may be ahead of the disk: a message that carries it is repeated.
    fn check(bench: &Bench<Self>, _: &Effects<Self>) {
        let disk = bench.disk.clone().map(|disk| Durable { time: 0, ..disk });
        let known = Durable { time: 0, ..bench.durable.clone() };
        assert_eq!(disk, Some(known), "the durable state is persisted");
        assert!(bench.armed.contains(&Timer::Repeat), "a replica always repeats its messages");
    }
}
