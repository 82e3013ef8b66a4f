//! The invariants that a [`Bench`] asserts after every step of a unit test.

use holdfast_contract::bench::{Bench, Invariants};
use holdfast_contract::protocol::Effects;

use crate::{Sharded, Timer};

impl Invariants for Sharded {
    fn check(bench: &Bench<Self>, _: &Effects<Self>) {
        let disk = bench.disk.clone().unwrap_or_default();
        assert_eq!(disk, bench.durable, "the durable state is persisted");
        assert!(bench.armed.contains(&Timer::Repeat), "a shard always repeats its messages");
    }
}
