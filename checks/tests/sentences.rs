//! Tests that properties cover all that their sentences say: a known bug violates them with other
//! requests than its scenario has, too.

use holdfast_models::cluster::script::{Limited, add, call, client, delete, read, write};
use holdfast_models::cluster::{Client, Cluster, Directive, Narrate, Section, Stage};
use holdfast_models::multi_leader::locking;
use holdfast_models::single_leader;

use crate::support::supervised::{erased, nearest};

fn is_violated<P: Narrate>(
    sections: &[Section<P>],
    [scenario, property]: [&str; 2],
    clients: &'static [Client],
) -> bool {
    let found = sections.iter().flat_map(|it| it.scenarios).find(|it| it.name == scenario);
    let mut cluster = Cluster { clients, ..Cluster::new(found.expect(scenario)) };
    cluster.properties.retain(|it| it.name == property);
    nearest(&erased(&cluster), 0).traces[0].is_some()
}

#[test]
fn a_replica_that_drops_an_acknowledged_update_of_any_kind_is_detected() {
    const UPDATES: [&[Client]; 3] = [
        &[client(&[write("x", "1", 0)])],
        &[client(&[delete("x", 0)])],
        &[client(&[add("n", -1, 0)])],
    ];
    for clients in UPDATES {
        let loses = |scenario| {
            is_violated(
                locking::scenarios::SECTIONS,
                [scenario, "everybody-has-what-was-acknowledged"],
                clients,
            )
        };
        assert!(loses("decision-is-not-kept") && !loses("one-of-three-was-down"), "{clients:?}");
    }
}

#[test]
fn a_short_ttl_of_one_key_does_not_excuse_the_early_expiry_of_another() {
    const CLIENTS: &[Client] = &[client(&[
        call(&Directive::Prepare(&[Stage::SetClock(1, 5)]), 0),
        call(&Limited { key: "y", value: Some("1"), ticks: 0 }, 0),
        call(&Limited { key: "x", value: Some("1"), ticks: 2 }, 0),
        read("x", 1),
    ])];
    assert!(is_violated(
        single_leader::scenarios::SECTIONS,
        ["lock-expires-early", "keys-last-their-ttl"],
        CLIENTS
    ));
}
