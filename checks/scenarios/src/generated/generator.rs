//! Builds the generated scenarios of one protocol.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use holdfast_cluster::answers::{ANSWERS_ARE_ALLOWED, is_special};
use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::definition::{
    AnyDefinition, AnyDeployment, AnyGuarantee, Data, Events, Repertoire,
};
use holdfast_cluster::designs::DESIGNS;
use holdfast_cluster::erased::Erased;
use holdfast_cluster::fault_free::FINAL_READS_ARE_ALLOWED;
use holdfast_cluster::{
    Cluster, Conditions, Environment, Judge, Property, Session, Tier, Verdict, Workload, interned,
};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::settings::limits::{DURABILITY, INTERSECTION};
use holdfast_contract::settings::{Design, Table};
use holdfast_contract::vocabulary::{Operation, ReplicaId};
use holdfast_space::backlog::{Backlog, BacklogFailure, Expected};

use super::drawn::{Choice, Drawn, Mix, draw_settings, has_burst};
use super::events::Event;
use super::features::{Features, Set, What};
use super::setup::Setup;
use super::sketch::Sketch;
use super::trial::{Memos, Trial, Tried};
use super::{RANDOM_RUNS, SECTION, SEED, SEPARATOR};
use crate::explore::{AnyCluster, Random, silently};
use crate::guaranteed::{Configured, Guaranteed, guaranteed, is_listed};
use crate::invariants::selected;
use crate::scenario::AnyScenario;

/// A bit set of the protocol's guarantees that apply in a scenario.
pub(super) type GuaranteeSet = u64;

/// The properties that a scenario checks.
#[derive(Clone, Copy)]
pub(super) enum Judging<'a> {
    /// All guaranteed properties, except those that only handwritten scenarios check.
    Guaranteed,
    /// The named properties, where they are guaranteed.
    Only(&'a [&'a str]),
}

/// Builds the scenarios of one protocol. A method fails, with the reason, if nodes reject the
/// combination of features, or if it is not a checked design.
pub(super) struct Generator {
    definition: &'static AnyDefinition,
    deployment: &'static AnyDeployment,
    repertoire: &'static Repertoire,
    table: &'static Table<Erased>,
    features: Features,
}

impl Generator {
    pub(super) fn new(definition: &'static AnyDefinition) -> Option<Self> {
        let (deployment, repertoire) =
            (definition.deployment.as_ref()?, definition.repertoire.as_ref()?);
        let (table, features) =
            (definition.settings.as_ref()?, Features::of(deployment, repertoire));
        Some(Self { definition, deployment, repertoire, table, features })
    }

    fn sketch(&self, set: Set) -> Sketch {
        let Repertoire { replicas, events, noticing, .. } = &self.repertoire;
        let chosen = self.features.events(set).map(|(_, event)| *event).collect();
        Sketch::new(chosen, *replicas, events.contains(&Events::Log), noticing)
    }

    /// The configuration that nodes run with the settings in `set`. `size` has the numbers of
    /// initial members and of all replicas.
    pub(super) fn protocol(&self, set: Set, size: (u8, u8)) -> Result<Erased, String> {
        let chosen = self.features.settings(set);
        let mut protocol = self.configured(chosen.clone(), size)?;
        if self.features.has(set, Event::Replaced) {
            for (name, value) in self.repertoire.keeping_the_log {
                let setting =
                    self.table.find(name).filter(|_| chosen.iter().all(|(other, _)| other != name));
                setting.map_or(Ok(()), |setting| setting.set(&mut protocol, value))?;
            }
        }
        Ok(protocol)
    }

    /// The same, if it is a checked design.
    fn checked(&self, set: Set, size: (u8, u8)) -> Result<Erased, String> {
        let protocol = self.protocol(set, size)?;
        (self.deployment.unchecked)(&protocol).map_or(Ok(protocol), |it| Err(it.to_string()))
    }

    fn configured(
        &self,
        mut chosen: Vec<Choice>,
        (first_members, replicas): (u8, u8),
    ) -> Result<Erased, String> {
        if first_members < replicas {
            let members: Vec<_> = (0..first_members).map(|id| id.to_string()).collect();
            chosen.push(("members", interned(&members.join(","))));
        }
        let nodes = replicas + u8::from((self.repertoire.has_controller)(&chosen));
        (self.deployment.model)(nodes, &chosen).map_err(|misfit| misfit.to_string())
    }

    /// The settings whose defaults are too large for a model.
    fn sizes(&self) -> Vec<&'static str> {
        let both = (self.deployment.read)(3, &[]).ok().zip((self.deployment.model)(3, &[]).ok());
        let settings = self.deployment.settings.iter();
        settings
            .filter(|it| both.as_ref().is_some_and(|(real, model)| it.get(real) != it.get(model)))
            .map(|it| it.name)
            .collect()
    }

    /// A checked design or a preset, in which `changed` settings are changed. Half of the runs have
    /// the design of the nodes' defaults.
    fn draw_protocol(
        &self,
        drawn: &mut Drawn<'_>,
        sizes: &[&'static str],
        changed: usize,
    ) -> Option<Erased> {
        let Features { designs, presets, .. } = &self.features;
        let presets = if drawn.suits_presets() { &presets[..] } else { &[] };
        let others = [&designs[1..], presets].concat();
        let is_usual = others.is_empty() || drawn.random.one_in(2);
        let design = if is_usual { designs[0] } else { drawn.random.pick(&others) };
        (0..100).find_map(|_| {
            let mut chosen =
                draw_settings((&self.features, design), sizes, changed, &mut drawn.random);
            for choice in self.repertoire.frequent.iter().copied() {
                if drawn.random.one_in(2) && chosen.iter().all(|(name, _)| *name != choice.0) {
                    chosen.push(choice);
                }
            }
            let mut protocol = self.configured(chosen.clone(), drawn.size).ok()?;
            // A long run needs no scaling down.
            for (name, value) in chosen {
                let setting = self.table.find(name)?;
                if setting.get(&protocol).as_deref() != Some(value) {
                    setting.set(&mut protocol, value).ok()?;
                }
            }
            let unchecked = (self.deployment.unchecked)(&protocol);
            unchecked
                .is_none_or(|it| it.preset.is_some() && !presets.is_empty())
                .then_some(protocol)
        })
    }

    /// Draws a cluster. Many settings and faults weaken the consistency model, so three of four
    /// long runs redraw until it applies in full.
    fn draw(&self, seed: u64, judging: Judging<'_>) -> Cluster<Erased> {
        let mix = Mix::of_protocol(seed, &self.repertoire.events);
        let (mut random, sizes) = (Random(seed), self.sizes());
        let designs = &self.definition.designs;
        if mix == Mix::Design && !designs.is_empty() {
            return self.draw_design(&designs[(seed / 2) as usize % designs.len()], seed, judging);
        }
        let (changed, redraws) = match mix {
            Mix::Long => (random.pick(&[0, 1, 1, 2, 3]), random.pick(&[0, 31, 31, 31])),
            Mix::Restores => (random.pick(&[0, 0, 1, 2]), 0),
            Mix::Short | Mix::Design => (random.pick(&[1, 2, 3, 4]), 0),
        };
        let attempt = |number| {
            let kind = (mix, has_burst(seed));
            let mut drawn = Drawn::new(random.next(), &self.repertoire.events, kind);
            let protocol = self.draw_protocol(&mut drawn, &sizes, changed)?;
            let mut environment = drawn.environment();
            let will_do = |environment, clients| {
                number >= redraws
                    || orders_answers(
                        (self.definition, &protocol),
                        Workload { environment, clients },
                    )
            };
            // Scripts are leaked, so they are drawn only for settings and faults that will do.
            let clients = will_do(environment, &[]).then(|| {
                drawn.clients(&mut environment, &|it| (self.definition.supports)(&protocol, it))
            })?;
            will_do(environment, clients).then_some((protocol, environment, clients))
        };
        let (protocol, environment, clients) =
            (0..100).find_map(attempt).expect("nodes accept some settings");
        let under = Conditions::of(environment, clients);
        let mut properties = self.of_a_run(&protocol, &under, judging, Vec::new());
        if matches!(mix, Mix::Long | Mix::Restores) && matches!(judging, Judging::Guaranteed) {
            // It asks every subset of the replicas, which would take as long as the run.
            properties.retain(|it| it.name != INTERSECTION);
        }
        Cluster { protocol, environment, clients, properties, stop: Arc::default() }
    }

    /// Draws a run of `design`, which also checks each cell of its row that says *holds*.
    fn draw_design(
        &self,
        design: &Design<Erased>,
        seed: u64,
        judging: Judging<'_>,
    ) -> Cluster<Erased> {
        let protocol = design.settings.clone();
        let Workload { environment, clients } = design_run(self.definition, &protocol, seed);
        let under = Conditions::of(environment, clients);
        let properties =
            self.of_a_run(&protocol, &under, judging, holding_cells(self.definition, &protocol));
        Cluster { protocol, environment, clients, properties, stop: Arc::default() }
    }

    /// The properties that a random run checks: those that are guaranteed, and the `cells`.
    fn of_a_run(
        &self,
        protocol: &Erased,
        under: &Conditions,
        judging: Judging<'_>,
        cells: Vec<Property<Erased>>,
    ) -> Vec<Property<Erased>> {
        let is_named = matches!(judging, Judging::Only(_));
        let mut all =
            at_stake((self.definition, protocol), under, |it| is_named || it.is_in_random_runs);
        // These searches can take hours for a long history. The reference checks the same
        // consistency models.
        all.retain(|it| {
            !is_of_transactions(it)
                && !self.repertoire.of_transactions.contains(&it.name)
                && (is_named || !matches!(it.judge, Judge::Guarantee(_)))
        });
        let invariants = self.definition.invariants.iter().filter(|it| {
            guaranteed(
                (self.definition, protocol),
                it.name,
                Workload { environment: under.environment, clients: under.clients },
            ) == Guaranteed::Here
        });
        for property in invariants.chain(&cells) {
            if all.iter().all(|it| it.name != property.name) {
                all.push(*property);
            }
        }
        if let Judging::Only(names) = judging {
            // In a protocol without the shared invariants, their names select lemmas.
            let known =
                all.iter().chain(&self.definition.invariants).filter(|it| !it.is_liveness());
            let known = known.map(|it| it.name);
            let names = names
                .iter()
                .map(|it| selected(it, self.definition.name, known.clone()).unwrap_or(it));
            let names = Vec::from_iter(names);
            all.retain(|it| names.contains(&it.name));
        }
        // A state has a bit for a violated step only among the first 30 properties.
        all.sort_by_key(|it| !matches!(it.judge, Judge::Transition(_)));
        all
    }

    fn scenario(&self, set: Set) -> Result<(Erased, Setup), String> {
        if !self.features.fit(set) {
            return Err(format!("some of {} exclude each other", self.features.spelt(set)));
        }
        let session = |protocol: &Erased| {
            if (self.definition.reads_by_token)(protocol) {
                Session::WithToken
            } else {
                Session::Plain
            }
        };
        if self.features.has(set, Event::Everything) {
            let events = self.features.events(set).map(|(_, it)| it.event).collect();
            let mut drawn = Drawn::with_events(events, &self.repertoire.events);
            let (protocol, mut environment) = (self.checked(set, drawn.size)?, drawn.environment());
            let clients =
                drawn.clients(&mut environment, &|it| (self.definition.supports)(&protocol, it));
            return Ok((
                protocol,
                Setup { environment, clients, server: ReplicaId(0), requests: Vec::new() },
            ));
        }
        let sketch = self.sketch(set);
        let protocol = self.checked(set, sketch.size())?;
        let failover = (self.definition.failover)(&protocol, sketch.roles());
        let setup = sketch.setup(failover, session(&protocol));
        Ok((protocol, setup))
    }

    /// Runs a trial of `set`, and compares it with a cluster in which each of `settings` is
    /// toggled.
    fn compare(
        &self,
        set: Set,
        settings: Set,
        runs: u64,
        memos: &mut Memos,
    ) -> Result<Trial, String> {
        let (protocol, setup) = self.scenario(set)?;
        let mut cluster = |protocol| {
            let Setup { environment, clients, .. } = setup;
            let (properties, stop) = (Vec::new(), Arc::default());
            memos.share(Cluster { protocol, environment, clients, properties, stop })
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
        let tried = Tried {
            is_impaired: Event::IMPAIRING.iter().any(|it| self.features.has(set, *it)),
            features: &self.features,
            set,
            setup: &setup,
            cluster: &cluster,
            twins,
        };
        let trial = silently(|| catch_unwind(AssertUnwindSafe(|| tried.trial(runs))));
        Ok(trial.unwrap_or_else(|_| Trial { acted: vec![set], is_complete: false }))
    }

    pub(super) fn features(&self) -> &Features {
        &self.features
    }

    pub(super) fn guarantees(&self, set: Set) -> Result<GuaranteeSet, String> {
        let (protocol, setup) = self.scenario(set)?;
        let conditions = Conditions::of(setup.environment, setup.clients);
        let made =
            self.definition.guarantees.iter().map(|guarantee| {
                guarantee.is_generated && (guarantee.is_made)(&protocol, &conditions)
            });
        Ok(made.fold(0, |bits, is_made| bits << 1 | GuaranteeSet::from(is_made)))
    }

    /// Takes up to `runs` runs through the scenario of `set`.
    pub(super) fn trial(&self, set: Set, runs: u64, memos: &mut Memos) -> Result<Trial, String> {
        let is_setting = |at: &usize| matches!(self.features.all()[*at].what, What::Setting(..));
        self.compare(set, set.filter(is_setting).collect(), runs, memos)
    }

    /// The `settings` that would each take effect if added to the scenario of `set`.
    pub(super) fn acting(&self, set: Set, settings: Set, runs: u64, memos: &mut Memos) -> Set {
        let runs = self.compare(set, settings, runs, memos).unwrap_or_default().acted;
        runs.into_iter().fold(Set::EMPTY, Set::union).intersection(settings)
    }

    pub(super) fn entry(&self, set: Set, trial: &Trial, tier: Tier) -> Result<AnyScenario, String> {
        let (protocol, Setup { environment, clients, .. }) = self.scenario(set)?;
        let (workload, conditions) =
            (Workload { environment, clients }, Conditions::of(environment, clients));
        let judged = if self.features.has(set, Event::Everything) {
            self.of_a_run(&protocol, &conditions, Judging::Guaranteed, Vec::new())
        } else {
            // Final reads cost a fault-free period for each history. In a short history without
            // TTLs, the lemmas detect the same losses.
            let mut all = at_stake((self.definition, &protocol), &conditions, |it| it.is_generated);
            all.retain(|it| it.name != FINAL_READS_ARE_ALLOWED || conditions.expires_keys());
            // Most lemmas assume that no disk loses synced data.
            let is_kept =
                guaranteed((self.definition, &protocol), DURABILITY, workload) == Guaranteed::Here;
            if self.features.has(set, Event::PutBack)
                && is_kept
                && all.iter().all(|it| it.name != DURABILITY)
            {
                all.extend(self.definition.invariants.iter().find(|it| it.name == DURABILITY));
            }
            all
        };
        let witness = trial.is_complete.then_some(Property::EVERYTHING_HAPPENS);
        let properties = witness.into_iter().chain(judged).collect();
        let features = self.features.spelt(set);
        let question =
            format!("Are the guarantees of nodes kept with {}?", features.replace('+', ", "));
        let name = interned(&format!("{}{SEPARATOR}{features}", self.definition.name));
        let cluster = Cluster { properties, ..Cluster::facing(protocol, workload) };
        let mut scenario = AnyScenario::new(self.definition, name, cluster);
        scenario.tier = tier;
        Ok(scenario.listed(SECTION, question.leak()))
    }

    /// The cluster of the random run `seed`.
    pub(super) fn drawn(&self, seed: u64, judging: Judging<'_>) -> AnyCluster {
        AnyCluster(self.draw(seed, judging))
    }

    /// Runs `backlog` with the nodes' default settings, if the protocol has the shared invariants.
    pub(super) fn backlog(&self, backlog: Backlog) -> Option<Result<usize, BacklogFailure>> {
        self.definition.invariants.first()?;
        let repairing = (self.deployment.read)(3, &[("anti-entropy", "ranges")]);
        let protocol = repairing.or_else(|_| (self.deployment.read)(3, &[])).ok()?;
        let freshness = guaranteed(
            (self.definition, &protocol),
            "linearizable",
            Workload { environment: Environment::CALM, clients: &[] },
        );
        let expected = Expected {
            reads_are_fresh: freshness == Guaranteed::Here,
            adds_once: !(self.definition.checklist)(&protocol, Data::Register).modifies_in_steps,
            may_move: self.repertoire.events.contains(&Events::Log),
        };
        Some(backlog.run(&protocol, expected))
    }

    /// The scenario of the random run `seed`, with the faults and clients of `bounds` instead of
    /// the drawn ones.
    pub(super) fn drawn_entry(
        &self,
        seed: u64,
        judging: Judging<'_>,
        bounds: Option<Workload>,
    ) -> AnyScenario {
        let mut cluster = self.draw(seed, judging);
        Workload { environment: cluster.environment, clients: cluster.clients } =
            bounds.unwrap_or(cluster.workload());
        let name = interned(&format!("{}{SEPARATOR}{SEED}{seed}", self.definition.name));
        let question = "Are the guarantees of these settings kept in a random run?";
        AnyScenario::new(self.definition, name, cluster).listed(RANDOM_RUNS, question)
    }
}

/// The properties that a configuration guarantees under `conditions`, without guarantees that no
/// request could violate.
fn at_stake(
    (definition, protocol): Configured<'_>,
    conditions: &Conditions,
    is_checked: impl Fn(&AnyGuarantee) -> bool,
) -> Vec<Property<Erased>> {
    let made = definition
        .guarantees
        .iter()
        .filter(|it| is_checked(it) && (it.is_made)(protocol, conditions));
    let is_observed =
        conditions.asks(|it| !matches!(it, Operation::Write { .. }) && it.concerns_data());
    // The guarantees of transactions know no clocks that a leader writes.
    let has_transactions = conditions
        .asks(|it| matches!(it, Operation::Transact { .. }) && !it.keys().any(is_special));
    let is_at_stake = |property: &&Property<Erased>| match property.judge {
        _ if is_of_transactions(property) => has_transactions,
        Judge::Guarantee(_) => is_observed,
        _ => (definition.applies)(protocol, property.name),
    };
    made.flat_map(|guarantee| &guarantee.properties).filter(is_at_stake).copied().collect()
}

/// The faults and clients of a random run of a design. They are those of the table's trials, in any
/// number.
pub(crate) fn design_run(definition: &AnyDefinition, protocol: &Erased, seed: u64) -> Workload {
    let events = definition.repertoire.as_ref().map_or(&[][..], |it| &it.events);
    let mut drawn = Drawn::of_design(seed, events, protocol.replicas());
    let mut environment = drawn.environment();
    let clients = drawn.clients(&mut environment, &|it| {
        matches!(it.operation, Operation::Read { .. } | Operation::Write { .. })
            && it.terms.are_default()
    });
    Workload { environment, clients }
}

/// The properties of the table's cells that hold for the design with these `settings`.
pub(crate) fn holding_cells(
    definition: &AnyDefinition,
    settings: &Erased,
) -> Vec<Property<Erased>> {
    let scenarios =
        definition.sections.iter().filter(|it| it.title == DESIGNS).flat_map(|it| it.scenarios);
    let claims = scenarios.filter(|it| it.protocol == *settings).flat_map(|it| it.verdicts);
    let holds = |cell: &Property<Erased>| {
        let mut verdicts = claims.clone().filter(|(it, _)| it.name == cell.name).peekable();
        verdicts.peek().is_some() && verdicts.all(|(_, it)| *it == Verdict::Holds)
    };
    let cells =
        definition.invariants.iter().copied().chain([Property::guarantee(Guarantee::Regular)]);
    cells.filter(holds).collect()
}

/// Whether the reference demands more of the answers than that no value is invented.
fn orders_answers(configured: Configured<'_>, workload: Workload) -> bool {
    let is_guaranteed = |name| guaranteed(configured, name, workload) == Guaranteed::Here;
    is_guaranteed(ANSWERS_ARE_ALLOWED)
        && (!is_listed(configured.0, DURABILITY) || is_guaranteed(DURABILITY))
}

fn is_of_transactions(property: &Property<Erased>) -> bool {
    matches!(property.judge, Judge::Guarantee(it) if Guarantee::OF_TRANSACTIONS.contains(&it))
}
