//! Makes a protocol from outside this project available on the command line.
//!
//! `Own` derives the settings and the wording of traces from the serialization and `Debug` output
//! of the protocol's types. The built-in protocols implement `Protocols` instead, which lets them
//! choose better wording for settings and traces.

mod configuration;
pub mod policies;

use std::convert::Infallible;

use holdfast_cluster::{Alone, Ask, Designs, Judge, Narrate, Property, Scenario, Section};
use holdfast_contract::settings::Table;
use holdfast_contract::vocabulary::ReplicaSet;
use holdfast_prove::theorem::Theorem;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::ask::asks;
use crate::family::Protocols;
use crate::source::{Source, source};
use crate::trial::Shown;
use configuration::REPLICAS;

/// Gives your own protocol a name and scenarios, so that the command line can check it. The front
/// page of the crate `holdfast` has a complete example.
///
/// Implement this trait for the protocol's configuration, which must be a struct with named fields.
/// Each field becomes a flag of `ask`, and the first scenario supplies the default values.
/// [`Protocols`] is then implemented automatically. A protocol with safeguards, or with other
/// flags, implements that trait instead.
pub trait Own: Narrate + Serialize + DeserializeOwned {
    /// The protocol's name in reports and on the command line.
    const NAME: &'static str;

    /// The theorems about the protocol, which hold for any number of replicas.
    const THEOREMS: &'static [&'static Theorem] = &[];

    /// The mappings from cluster states to the theorems' relations, with which `prove --try` tests
    /// their statements.
    const SHOWN: &'static [Shown<Self>] = &[];

    /// See [`Protocols::NEVER_DELIVERED`].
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

impl<P: Own> Protocols for P {
    type Safeguard = Infallible;

    const SAFEGUARDS: &'static [Infallible] = &[];
    const NAME: &'static str = <P as Own>::NAME;
    const ALIASES: &'static [&'static str] = &[];
    const NEVER_VIOLATED: &'static [(&'static str, &'static str)] = &[];
    const NEVER_EXERCISED: &'static [(&'static str, &'static str)] = &[];
    const NEVER_DELIVERED: &'static [(&'static str, &'static str)] = <P as Own>::NEVER_DELIVERED;
    const BOUNDED: &'static [&'static str] = <P as Own>::BOUNDED;
    const DESIGNS: Designs<Self> = <P as Own>::DESIGNS;
    const IS_OWN: bool = true;
    const LEFT_OUT: &'static [(&'static str, &'static str)] = &[];
    const THEOREMS: &'static [&'static Theorem] = <P as Own>::THEOREMS;
    const SHOWN: &'static [Shown<Self>] = <P as Own>::SHOWN;
    const HEADING: &'static str = "Configuration";

    fn sections() -> &'static [Section<Self>] {
        <P as Own>::sections()
    }

    fn properties() -> Vec<Property<Self>> {
        <P as Own>::properties()
    }

    fn alone() -> Vec<Alone<Self>> {
        <P as Own>::alone()
    }

    fn is_on(&self, safeguard: Infallible) -> bool {
        match safeguard {}
    }

    fn with_all_safeguards(self) -> Self {
        self
    }

    fn table() -> Option<Table<Self>> {
        table(configuration::flag)
    }

    fn source(&self) -> Source {
        source(self)
    }

    fn has_registers() -> bool {
        let clients = scenarios::<P>().flat_map(|scenario| scenario.clients);
        !<P as Own>::DESIGNS.rows.is_empty()
            || clients.flat_map(asks).any(|ask| !matches!(ask, Ask::Custom(_)))
    }
}

/// Derives a setting from each field of the configuration. `None` if there is no scenario or
/// design to supply the defaults.
fn table<P: Own>(name: fn(&str) -> String) -> Option<Table<P>> {
    let has_possible_size = |protocol: &P| {
        let most = ReplicaSet::CAPACITY;
        let is_possible = (1..=most).contains(&protocol.replicas());
        is_possible.then_some(()).ok_or_else(|| (REPLICAS, format!("it takes 1 to {most}")))
    };
    let designs = <P as Own>::DESIGNS.rows.iter().map(|it| &it.settings);
    let usual = scenarios::<P>().map(|it| &it.protocol).chain(designs).next()?;
    Some(configuration::table(usual, name).fitting(has_possible_size))
}

/// The scenarios of all sections.
fn scenarios<P: Own>() -> impl Iterator<Item = &'static Scenario<P>> {
    P::sections().iter().flat_map(|section| section.scenarios)
}
