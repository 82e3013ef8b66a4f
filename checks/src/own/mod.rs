//! Makes a protocol from outside this project available on the command line.
//!
//! `Own` derives the settings and the wording of traces from the serialization and `Debug` output
//! of the protocol's types. The built-in protocols write their `Definition` by hand, which lets
//! them choose better wording.

mod configuration;
pub mod policies;

use std::any::TypeId;
use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use holdfast_cluster::definition::{
    AnyDefinition, Checklist, Data, Definition, Omissions, OwnProtocol, Shown, Witnesses,
};
use holdfast_cluster::source::source;
use holdfast_cluster::{Alone, Designs, Judge, Narrate, Property, Scenario, Section};
use holdfast_contract::settings::Table;
use holdfast_contract::vocabulary::ReplicaSet;
use holdfast_prove::theorem::Theorem;
use serde::Serialize;
use serde::de::DeserializeOwned;

use configuration::REPLICAS;

/// Gives your own protocol a name and scenarios, so that the command line can check it. The front
/// page of the crate `holdfast` has a complete example.
///
/// Implement this trait for the protocol's configuration, which must be a struct with named fields.
/// Each field becomes a flag of `ask`, and the first scenario supplies the default values.
pub trait Own: Narrate + Serialize + DeserializeOwned {
    /// The protocol's name in reports and on the command line.
    const NAME: &'static str;

    /// The theorems about the protocol, which hold for any number of replicas.
    const THEOREMS: &'static [&'static Theorem] = &[];

    /// The mappings from cluster states to the theorems' relations, with which `prove --try` tests
    /// their statements.
    const SHOWN: &'static [Shown<Self>] = &[];

    /// Messages, timers and field values that a stage of `check` need not deliver, with reasons.
    /// Each is written as the report of a run names it.
    const NEVER_DELIVERED: &'static [(&'static str, &'static str)] = &[];

    /// The names of the scenarios whose claims rely on their exact requests, or on their limits of
    /// timeouts and ticks. They get no long random runs.
    const BOUNDED: &'static [&'static str] = &[];

    /// Named configurations. A run that passes ends with a table that compares them under the same
    /// clients and faults as the built-in designs.
    const DESIGNS: Designs<Self> = Designs::NONE;

    /// The scenarios by section.
    fn sections() -> &'static [Section<Self>];

    /// The scenarios of the single-replica check, which tests one replica against simulated peers.
    #[must_use]
    fn alone() -> Vec<Alone<Self>> {
        Vec::new()
    }

    /// The properties that `ask` checks besides guarantees of clients: by default all invariants
    /// and liveness properties of the scenarios.
    #[must_use]
    fn properties() -> Vec<Property<Self>> {
        let judged = scenarios::<Self>().flat_map(|scenario| scenario.verdicts);
        let mut found: Vec<Property<Self>> = Vec::new();
        for (property, _) in judged {
            let is_new = found.iter().all(|other| other.name != property.name);
            if is_new && !matches!(property.judge, Judge::Guarantee(_) | Judge::Witness(_)) {
                found.push(*property);
            }
        }
        found
    }
}

/// The definition of a user's protocol. It is built once.
#[must_use]
pub fn definition<P: Own>() -> &'static AnyDefinition {
    static KNOWN: Mutex<BTreeMap<TypeId, &AnyDefinition>> = Mutex::new(BTreeMap::new());
    let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
    known.entry(TypeId::of::<P>()).or_insert_with(|| {
        let definition = Definition {
            settings: table(configuration::flag),
            source,
            properties: P::properties(),
            single_replica: |_| P::alone(),
            omissions: Omissions { never_delivered: P::NEVER_DELIVERED, ..Omissions::default() },
            theorems: P::THEOREMS,
            shown: P::SHOWN,
            own: Some(OwnProtocol { designs: P::DESIGNS, bounded: P::BOUNDED }),
            ..Definition::new(P::NAME, P::sections(), checklist)
        };
        Box::leak(Box::new(definition.erased()))
    })
}

/// `ask` checks all of the protocol's properties.
fn checklist<P: Own>(protocol: &P, _: Data) -> Checklist<P> {
    let (about_the_end, invariants) = P::properties().into_iter().partition(Property::is_liveness);
    let witnesses = Witnesses::new(Property::A_READ_IS_ANSWERED, Property::EVERY_CLIENT_IS_DONE);
    Checklist { invariants, about_the_end, ..Checklist::new(protocol.replicas(), witnesses) }
}

/// Derives a setting from each field of the configuration. `None` if there is no scenario or
/// design to supply the defaults.
fn table<P: Own>(name: fn(&str) -> String) -> Option<Table<P>> {
    let has_possible_size = |protocol: &P| {
        let most = ReplicaSet::CAPACITY;
        let is_possible = (1..=most).contains(&protocol.replicas());
        is_possible.then_some(()).ok_or_else(|| (REPLICAS, format!("it takes 1 to {most}")))
    };
    let designs = P::DESIGNS.rows.iter().map(|it| &it.settings);
    let usual = scenarios::<P>().map(|it| &it.protocol).chain(designs).next()?;
    Some(configuration::table(usual, name).fitting(has_possible_size))
}

/// The scenarios of all sections.
fn scenarios<P: Own>() -> impl Iterator<Item = &'static Scenario<P>> {
    P::sections().iter().flat_map(|section| section.scenarios)
}
