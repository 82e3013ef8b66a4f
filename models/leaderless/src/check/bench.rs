//! The invariants that a [`Bench`] asserts after every step of a unit test.

use holdfast_contract::bench::{Bench, Invariants};
use holdfast_contract::protocol::{Effects, SyncPolicy};

use crate::Leaderless;

impl Invariants for Leaderless {
    fn check(bench: &Bench<Self>, effects: &Effects<Self>) {
        assert_eq!(bench.disk.as_ref(), Some(&bench.durable), "the durable state is persisted");
        let mut persisted = effects.persist.iter();
        let is_safe = persisted.all(|persist| persist.sync == SyncPolicy::BeforeRelease);
        assert!(is_safe, "what is answered survives any crash");
    }
}
