//! Wraps the configuration of one protocol in a trait that hides the protocol's type.

use std::any::Any;
use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use holdfast_cluster::designs::{FRESH, TRIALS, Trial, WRITABLE};
use holdfast_cluster::{Client, Environment, Symmetry, interned};
use holdfast_contract::consistency::Guarantee;
use holdfast_contract::settings;
use holdfast_contract::vocabulary::ReplicaSet;

use super::occasion::{Occasion, entry, trials};
use super::{Choice, Configuration};
use crate::ask::{Question, Subjects, Workload, World, subjects, workloads};
use crate::cluster_file;
use crate::entry::Entry;
use crate::error::Failure;
use crate::explore::{AnyCluster, Explorable};
use crate::family::{Protocols, Setting};
use crate::promised::{Promised, promised_if_checked};
use crate::proved::{Proved, of_question};
use crate::recorded::recorded;
use crate::situations::{Way, grown, limits, mixtures, situations, tried};
use crate::source::Source;

/// The operations on a configuration, independent of its protocol's type.
pub(super) trait Asked: Any + fmt::Debug + Send + Sync {
    fn family(&self) -> &'static str;
    fn source(&self) -> Source;
    fn modifies_in_steps(&self) -> bool;
    fn subjects(&self) -> Subjects;
    fn settings(&self) -> Vec<Setting>;
    fn limits(&self) -> &[Setting];
    fn choices(&self) -> Vec<Choice>;
    fn with(&self, name: &str, value: Option<&str>) -> Result<Configuration, Failure>;
    fn surrounded(
        &self,
        environment: Environment,
        clients: &'static [Client],
    ) -> Arc<dyn Explorable>;
    fn enough_replicas(&self) -> Option<u8>;
    fn proved(&self) -> Vec<Proved>;
    fn gives_up(&self) -> Vec<settings::GivenUp>;
    fn withheld(&self) -> Vec<settings::GivenUp>;
    fn allows(&self, environment: Environment, clients: &'static [Client]) -> bool;
    fn unchecked(&self) -> Option<settings::checked::Unchecked>;
    fn promised(
        &self,
        property: &str,
        environment: Environment,
        clients: &'static [Client],
    ) -> Promised;
    fn workloads(&self, only: Option<&[&'static str]>) -> Result<Vec<Workload>, Failure>;
    fn row(&self, properties: &[&'static str]) -> Result<Vec<Workload>, Failure>;
    fn situations(&self, except: Option<&str>) -> Result<Vec<Workload>, Failure>;
    fn mixtures(&self) -> Result<Vec<Workload>, Failure>;
    fn tried(&self, ways: &[Way]) -> Result<Vec<Workload>, Failure>;
    fn recorded(&self, guarantee: Guarantee, clients: &[Client]) -> Result<Workload, Failure>;
    fn entry(&self, occasion: &Occasion<'_>) -> Entry;
    fn cluster_file(&self, chosen: &[Setting]) -> String;
    fn equals(&self, other: &dyn Asked) -> bool;
}

/// The configuration of a protocol `P`, with its properties.
pub(super) struct Of<P: Protocols> {
    pub(super) world: World,
    pub(super) question: Question<P>,
    /// The settings and limits that were set explicitly.
    pub(super) said: Vec<Setting>,
}

impl<P: Protocols> fmt::Debug for Of<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.question.protocol.fmt(f)
    }
}

impl<P: Protocols> Asked for Of<P> {
    fn family(&self) -> &'static str {
        P::NAME
    }

    fn source(&self) -> Source {
        self.question.protocol.source()
    }

    fn modifies_in_steps(&self) -> bool {
        self.question.protocol.modifies_in_steps()
    }

    fn subjects(&self) -> Subjects {
        subjects(&self.question)
    }

    fn settings(&self) -> Vec<Setting> {
        self.question.protocol.settings()
    }

    fn limits(&self) -> &[Setting] {
        &self.world.given
    }

    fn choices(&self) -> Vec<Choice> {
        let scenarios = P::sections().iter().flat_map(|section| section.scenarios);
        let shown: Vec<_> = scenarios.flat_map(|scenario| scenario.protocol.settings()).collect();
        let choice = |setting: &settings::Setting<P>| {
            let value = setting.get(&self.question.protocol);
            let mut values: BTreeSet<_> =
                setting.names.iter().map(|name| (*name).to_owned()).collect();
            if values.is_empty() {
                let shown = shown.iter().filter(|shown| shown.flag == setting.name);
                // Scenarios list only the settings that differ from the default.
                let usual = P::table().and_then(|table| table.default_of(setting));
                values = shown
                    .map(|shown| shown.value.clone())
                    .chain(value.clone())
                    .chain(usual)
                    .collect();
            }
            let (name, about) = (setting.name, setting.about);
            Choice { name, about, value, values: values.into_iter().collect() }
        };
        P::table().iter().flat_map(|table| &table.settings).map(choice).collect()
    }

    fn with(&self, name: &str, value: Option<&str>) -> Result<Configuration, Failure> {
        let rest = self.said.iter().filter(|setting| setting.flag != name).cloned();
        let new = value.map(|value| Setting { flag: interned(name), value: value.to_owned() });
        Configuration::chosen::<P>(&rest.chain(new).collect::<Vec<_>>())
    }

    fn surrounded(
        &self,
        environment: Environment,
        clients: &'static [Client],
    ) -> Arc<dyn Explorable> {
        let environment = Environment { symmetry: Symmetry::NONE, ..environment };
        AnyCluster(self.question.cluster(environment, clients).erased()).shared()
    }

    fn enough_replicas(&self) -> Option<u8> {
        self.question.protocol.enough_replicas()
    }

    fn proved(&self) -> Vec<Proved> {
        of_question(&self.world, &self.question)
    }

    fn gives_up(&self) -> Vec<settings::GivenUp> {
        P::deployment().map(|it| (it.gives_up)(&self.question.protocol)).unwrap_or_default()
    }

    fn withheld(&self) -> Vec<settings::GivenUp> {
        let both = P::deployment().zip(limits(&self.world, &self.question).ok());
        let Question { protocol, members, replicas, .. } = &self.question;
        let members = if members.is_empty() { ReplicaSet::first(*replicas) } else { *members };
        both.map(|(it, limits)| (it.withheld)(protocol, &limits.asked(members))).unwrap_or_default()
    }

    fn allows(&self, environment: Environment, clients: &'static [Client]) -> bool {
        limits(&self.world, &self.question).is_ok_and(|it| it.cover(environment, clients))
    }

    fn unchecked(&self) -> Option<settings::checked::Unchecked> {
        P::deployment()?.unchecked(&self.question.protocol)
    }

    fn promised(
        &self,
        property: &str,
        environment: Environment,
        clients: &'static [Client],
    ) -> Promised {
        promised_if_checked(&self.question.protocol, property, environment, clients)
    }

    fn workloads(&self, only: Option<&[&'static str]>) -> Result<Vec<Workload>, Failure> {
        if !P::has_registers() {
            return Ok(Vec::new());
        }
        let question = Question { wanted: only.map(<[_]>::to_vec), ..self.question.clone() };
        // A lost machine takes a flag, and other workloads try more kinds of reads.
        let is_tried = |it: &&Trial| match it.environment.faults.permanent_crashes {
            0 => only.is_some() && !it.properties.contains(&FRESH),
            _ => only.is_some_and(|only| only.contains(&WRITABLE)),
        };
        let mut found = trials(&self.world, &question, TRIALS.iter().filter(is_tried))?;
        found.extend(workloads(&self.world, question.clone())?);
        // Some policies only have an effect after more faults. A controller is one more
        // participant, with a timer for each replica: two suspicions then take millions of states
        // where a client reads, and the workloads from handwritten scenarios already cover that
        // case.
        if only.is_some() && self.question.spared.is_empty() {
            found.extend(grown(&self.world, &question)?);
        }
        Ok(found)
    }

    fn row(&self, properties: &[&'static str]) -> Result<Vec<Workload>, Failure> {
        let question = Question { wanted: Some(properties.to_vec()), ..self.question.clone() };
        trials(&self.world, &question, TRIALS.iter())
    }

    fn situations(&self, except: Option<&str>) -> Result<Vec<Workload>, Failure> {
        let table = situations(&self.world, &self.question, except)?;
        Ok(grown(&self.world, &self.question)?.into_iter().chain(table).collect())
    }

    fn mixtures(&self) -> Result<Vec<Workload>, Failure> {
        mixtures(&self.world, &self.question)
    }

    fn tried(&self, ways: &[Way]) -> Result<Vec<Workload>, Failure> {
        tried(&self.world, &self.question, ways)
    }

    fn recorded(&self, guarantee: Guarantee, clients: &[Client]) -> Result<Workload, Failure> {
        recorded(&self.world, &self.question, guarantee, clients)
    }

    fn entry(&self, occasion: &Occasion<'_>) -> Entry {
        entry(&self.question, occasion)
    }

    fn cluster_file(&self, chosen: &[Setting]) -> String {
        cluster_file::text(&self.question.protocol, chosen)
    }

    fn equals(&self, other: &dyn Asked) -> bool {
        let other: &dyn Any = other;
        other.downcast_ref::<Self>().is_some_and(|other| {
            self.question.protocol == other.question.protocol
                && self.question.session == other.question.session
                && self.world == other.world
        })
    }
}
