//! The laws as functions, for a protocol whose own package implements [`Generate`].

use holdfast_contract::bench::{Bench, Invariants};
use proptest::strategy::Strategy;

use crate::{Laws, Life};

/// Configurations and inputs of a protocol, sensible or not.
pub trait Generate: Invariants {
    /// Its configurations.
    fn configurations() -> impl Strategy<Value = Self>;

    /// Messages of every kind.
    fn messages() -> impl Strategy<Value = Self::Message>;

    /// All timers.
    fn timers() -> impl Strategy<Value = Self::Timer>;
}

fn laws<P: Generate>() -> Laws<P> {
    Laws::new(P::configurations(), P::messages(), P::timers())
}

/// Calls [`Laws::lives`].
pub fn lives<P: Generate>() -> impl Strategy<Value = Life<P>> {
    laws::<P>().lives()
}

/// Calls [`Laws::every_input_is_legal`].
pub fn every_input_is_legal<P: Generate>() {
    laws::<P>().every_input_is_legal();
}

/// Calls [`Laws::steps_are_deterministic`].
pub fn steps_are_deterministic<P: Generate>() {
    laws::<P>().steps_are_deterministic();
}

/// Calls [`Laws::strangers_are_ignored`].
pub fn strangers_are_ignored<P: Generate>(strangers: impl Fn(&Bench<P>) -> Vec<u8>) {
    laws::<P>().strangers_are_ignored(strangers);
}

/// Calls [`Laws::an_only_replica_never_recovers`].
pub fn an_only_replica_never_doubts<P: Generate>() {
    laws::<P>().an_only_replica_never_recovers();
}

/// Calls [`Laws::obsolete_messages_stay_obsolete`].
pub fn obsolete_messages_stay_obsolete<P: Generate>(
    lives: impl Strategy<Value = Life<P>>,
    may_arrive: impl Fn(&P::Message, &Bench<P>) -> bool,
) {
    laws::<P>().obsolete_messages_stay_obsolete(lives, may_arrive);
}
