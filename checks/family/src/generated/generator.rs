//! Builds the generated scenarios of one protocol, behind a trait that hides the protocol's type.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use holdfast_cluster::{
    Cluster, Conditions, Judge, Property, Scenario, Session, Tier, Verdict, interned,
};
use holdfast_contract::consistency::Guarantee;
use holdfast_contract::settings::{Deployment, Table};
use holdfast_contract::vocabulary::Operation;

use super::events::Event;
use super::everything::Everything;
use super::features::{Features, Set, What};
use super::setup::Setup;
use super::sketch::Sketch;
use super::trial::{Memos, Trial, Tried};
use super::{Events, Repertoire, SECTION, SEPARATOR};
use crate::entry::Entry;
use crate::explore::silently;
use crate::family::Protocols;

/// The promises of a protocol that a world makes, a bit for each.
pub(super) type Made = u64;

/// The properties that a world judges.
#[derive(Clone, Copy)]
pub(super) enum Judging<'a> {
    /// Those that it promises, unless they are left to the table.
    Promised,
    /// This one, if it is promised.
    Only(&'a str),
}

/// What the plan needs of a protocol. Each method fails with the reason why nodes do not run the features together.
pub(super) trait Generator: Send + Sync {
    fn features(&self) -> &Features;

    fn promises(&self, set: Set) -> Result<Made, String>;

    /// Takes up to `runs` runs through the world of `set`.
    fn trial(&self, set: Set, runs: u64, memos: &mut Memos) -> Result<Trial, String>;

    /// Those of the `settings` that would act in the world of `set`, each by itself.
    fn acting(&self, set: Set, settings: Set, runs: u64, memos: &mut Memos) -> Set;

    fn entry(
        &self,
        set: Set,
        trial: &Trial,
        tier: Tier,
        judging: Judging<'_>,
    ) -> Result<Entry, String>;
}

pub(super) struct Typed<P: Protocols> {
    deployment: Deployment<P>,
    repertoire: Repertoire<P>,
    table: Table<P>,
    features: Features,
}

impl<P: Protocols> Typed<P> {
    pub(super) fn new() -> Option<Self> {
        let (deployment, repertoire) = (P::deployment()?, P::repertoire()?);
        let features = Features::of(&deployment, &repertoire);
        Some(Self { deployment, repertoire, table: P::table()?, features })
    }

    fn sketch(&self, set: Set) -> Sketch {
        let Repertoire { replicas, events, noticing, .. } = &self.repertoire;
        let chosen = self.features.events(set).map(|(_, event)| *event).collect();
        Sketch::new(chosen, *replicas, events.contains(&Events::Log), noticing)
    }

    fn everything(&self, set: Set) -> Option<Everything<'_>> {
        let events = self.features.events(set).map(|(_, event)| event.event).collect();
        self.features
            .has(set, Event::Everything)
            .then(|| Everything { events, groups: &self.repertoire.events })
    }

    /// What nodes run with the settings in `set`, with so many initial members and replicas.
    pub(super) fn protocol(
        &self,
        set: Set,
        (first_members, replicas): (u8, u8),
    ) -> Result<P, String> {
        let mut chosen: Vec<(&str, &str)> = self.features.settings(set);
        let members: Vec<_> = (0..first_members).map(|id| id.to_string()).collect();
        let members = members.join(",");
        if first_members < replicas {
            chosen.push(("members", &members));
        }
        let nodes = replicas + u8::from((self.repertoire.has_controller)(&chosen));
        let mut protocol =
            self.deployment.model(nodes, &chosen).map_err(|misfit| misfit.to_string())?;
        if self.features.has(set, Event::Replaced) {
            for (name, value) in self.repertoire.keeping_the_log {
                let setting =
                    self.table.find(name).filter(|_| chosen.iter().all(|(other, _)| other != name));
                setting.map_or(Ok(()), |setting| setting.set(&mut protocol, value))?;
            }
        }
        Ok(protocol)
    }

    fn world(&self, set: Set) -> Result<(P, Setup), String> {
        if !self.features.fit(set) {
            return Err(format!("some of {} exclude each other", self.features.spelt(set)));
        }
        let session = |protocol: &P| {
            if protocol.reads_by_token() { Session::WithToken } else { Session::Plain }
        };
        if let Some(everything) = self.everything(set) {
            let protocol = self.protocol(set, everything.size())?;
            let setup = everything.setup(session(&protocol));
            return Ok((protocol, setup));
        }
        let sketch = self.sketch(set);
        let protocol = self.protocol(set, sketch.size())?;
        let failover = (self.repertoire.failover)(&protocol, sketch.roles());
        let setup = sketch.setup(failover, session(&protocol));
        Ok((protocol, setup))
    }

    /// The trial of the world of `set`, in which each of `settings` is compared with its absence, or its presence.
    fn compare(
        &self,
        set: Set,
        settings: Set,
        runs: u64,
        memos: &mut Memos,
    ) -> Result<Trial, String> {
        let (protocol, setup) = self.world(set)?;
        let mut cluster = |protocol| {
            let Setup { environment, clients, .. } = setup;
            let (properties, stop) = (Vec::new(), Arc::default());
            memos.share(Cluster { protocol, environment, clients, properties, stop }.erased())
        };
        let size = self.sketch(set).size();
        let twin = |at: usize| {
            let (one, is_there) = (Set::of(at), set.contains(at));
            let twin =
                self.protocol(if is_there { set.difference(one) } else { set.union(one) }, size);
            let twin = twin.ok().filter(|twin| twin.replicas() == protocol.replicas());
            (is_there || twin.is_some()).then(|| (at, twin.map(&mut cluster)))
        };
        let twins = settings.filter_map(twin).collect();
        let cluster = cluster(protocol);
        let tried =
            Tried { features: &self.features, set, setup: &setup, cluster: &cluster, twins };
        let trial = silently(|| catch_unwind(AssertUnwindSafe(|| tried.trial(runs))));
        Ok(trial.unwrap_or_else(|_| Trial { acted: vec![set], is_complete: false }))
    }
}

impl<P: Protocols> Generator for Typed<P> {
    fn features(&self) -> &Features {
        &self.features
    }

    fn promises(&self, set: Set) -> Result<Made, String> {
        let (protocol, setup) = self.world(set)?;
        let conditions = Conditions::of(setup.environment, setup.clients);
        let made = P::promises()
            .iter()
            .map(|promise| promise.is_generated() && promise.is_made(&protocol, &conditions));
        Ok(made.fold(0, |bits, is_made| bits << 1 | Made::from(is_made)))
    }

    fn trial(&self, set: Set, runs: u64, memos: &mut Memos) -> Result<Trial, String> {
        let is_setting = |at: &usize| matches!(self.features.all()[*at].what, What::Setting(..));
        self.compare(set, set.filter(is_setting).collect(), runs, memos)
    }

    fn acting(&self, set: Set, settings: Set, runs: u64, memos: &mut Memos) -> Set {
        let runs = self.compare(set, settings, runs, memos).unwrap_or_default().acted;
        runs.into_iter().fold(Set::EMPTY, Set::union).intersection(settings)
    }

    fn entry(
        &self,
        set: Set,
        trial: &Trial,
        tier: Tier,
        judging: Judging<'_>,
    ) -> Result<Entry, String> {
        let (protocol, Setup { environment, clients, .. }) = self.world(set)?;
        let conditions = Conditions::of(environment, clients);
        let mut judged = match judging {
            Judging::Promised => promised(&protocol, &conditions),
            Judging::Only(name) => {
                let made = P::promises().iter().filter(|it| it.is_made(&protocol, &conditions));
                made.flat_map(|it| it.properties).filter(|it| it.name == name).copied().collect()
            }
        };
        // The search for an order of transactions takes hours in the history of a long walk.
        if self.features.has(set, Event::Everything) {
            let slow = self.repertoire.of_transactions;
            judged.retain(|it| !is_of_transactions(it) && !slow.contains(&it.name));
        }
        let witness = trial.is_complete.then_some((Property::EVERYTHING_HAPPENS, Verdict::Reached));
        let verdicts = witness.into_iter().chain(judged.into_iter().map(|it| (it, Verdict::Holds)));
        let features = self.features.spelt(set);
        let question =
            format!("Are the promises of nodes kept with {}?", features.replace('+', ", "));
        let scenario = Scenario {
            name: interned(&format!("{}{SEPARATOR}{features}", P::NAME)),
            rows: &[],
            question: question.leak(),
            tier,
            protocol,
            environment,
            clients,
            verdicts: verdicts.collect::<Vec<_>>().leak(),
        };
        Ok(Entry::new(SECTION, &scenario, Some(&self.table)))
    }
}

/// The properties that `protocol` promises under `conditions`, without guarantees that no request could violate.
pub(super) fn promised<P: Protocols>(protocol: &P, conditions: &Conditions) -> Vec<Property<P>> {
    let made = P::promises()
        .iter()
        .filter(|promise| promise.is_generated() && promise.is_made(protocol, conditions));
    let is_observed =
        conditions.asks(|it| !matches!(it, Operation::Write { .. }) && it.concerns_data());
    let has_transactions = conditions.asks(|it| matches!(it, Operation::Transact { .. }));
    let is_at_stake = |property: &&Property<P>| match property.judge {
        _ if is_of_transactions(property) => has_transactions,
        Judge::Guarantee(_) => is_observed,
        _ => protocol.can_be_judged_by(property.name),
    };
    made.flat_map(|promise| promise.properties).filter(is_at_stake).copied().collect()
}

fn is_of_transactions<P: Protocols>(property: &Property<P>) -> bool {
    matches!(property.judge, Judge::Guarantee(it) if Guarantee::OF_TRANSACTIONS.contains(&it))
}
