//! Tests that the state machine obeys the general laws of the `Protocol` trait, for any
//! configuration and any inputs.

use super::generate::laws;

#[test]
fn every_input_is_legal_in_every_state() {
    laws().every_input_is_legal();
}

#[test]
fn the_same_inputs_lead_to_the_same_state() {
    laws().steps_are_deterministic();
}

#[test]
fn messages_of_no_other_replica_are_ignored() {
    laws().strangers_are_ignored(|bench| vec![bench.protocol.replicas, bench.me.0]);
}

#[test]
fn an_only_replica_never_recovers() {
    laws().an_only_replica_never_recovers();
}

#[test]
fn obsolete_messages_stay_obsolete() {
    laws().obsolete_messages_stay_obsolete(laws().lives(), |_, _| true);
}
