//! Tests of which settings the convergence theorem covers.

use holdfast_cluster::script::client;
use holdfast_cluster::{Ask, At, Client, Environment, Step};
use holdfast_contract::settings::Deployed;

use holdfast_convergent::properties::{EQUAL_UPDATES_MEAN_EQUAL_STORES, NO_WRITE_GIVES_WAY_UNSEEN};
use holdfast_convergent::{Convergent, Propagation};

const CRASHING: Environment = Environment::CALM.with_crashes(1).with_unclean_crashes(1);

#[test]
fn nodes_are_proved_to_keep_writes_unless_a_replica_is_lost() {
    let (nodes, kept) = (Convergent::of_nodes(3).scaled_down(), NO_WRITE_GIVES_WAY_UNSEEN.name);
    assert!(nodes.proved(kept, &CRASHING, &[]).is_some());
    assert!(nodes.proved(kept, &CRASHING.with_permanent_crashes(1), &[]).is_none());
    let by_states = Convergent { propagation: Propagation::States, ..nodes };
    assert!(by_states.proved(kept, &CRASHING, &[]).is_none());
}

#[test]
fn the_order_of_a_text_is_not_proved() {
    const TYPES: &[Client] = &[client(&[Step::Ask(Ask::Insert("t", 0, "a"), At::Any)])];
    let (nodes, equal) = (Convergent::of_nodes(3), EQUAL_UPDATES_MEAN_EQUAL_STORES.name);
    assert!(nodes.proved(equal, &CRASHING, &[]).is_some());
    assert!(nodes.proved(equal, &CRASHING, TYPES).is_none());
}
