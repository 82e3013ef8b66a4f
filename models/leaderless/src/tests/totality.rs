//! Tests that the state machine obeys the general laws of the `Protocol` trait, for any configuration and any inputs.

use crate::Leaderless;
use holdfast_laws::lives;

#[test]
fn every_input_is_legal_in_every_state() {
    holdfast_laws::every_input_is_legal::<Leaderless>();
}

#[test]
fn the_same_inputs_lead_to_the_same_state() {
    holdfast_laws::steps_are_deterministic::<Leaderless>();
}

#[test]
fn messages_of_no_other_replica_are_ignored() {
    holdfast_laws::strangers_are_ignored::<Leaderless>(|bench| {
        vec![bench.protocol.replicas, bench.me.0]
    });
}

#[test]
fn an_only_replica_never_doubts() {
    holdfast_laws::an_only_replica_never_doubts::<Leaderless>();
}

#[test]
fn obsolete_messages_stay_obsolete() {
    holdfast_laws::obsolete_messages_stay_obsolete::<Leaderless>(lives(), |_, _| true);
}
