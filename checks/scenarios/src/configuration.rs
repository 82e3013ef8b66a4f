//! A configuration of any protocol, together with its clients, network and faults. Callers can
//! compare, change and model-check such a configuration without knowing its protocol.

use std::collections::{BTreeSet, HashMap};
use std::fmt;
use std::sync::{LazyLock, Mutex, PoisonError};

use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::definition::{AnyDefinition, Checklist, Data};
use holdfast_cluster::designs::{FRESH, TRIALS, Trial, WRITABLE};
use holdfast_cluster::erased::Erased;
use holdfast_cluster::source::Source;
use holdfast_cluster::{Ask, Client, Session, Symmetry, Workload, interned};
use holdfast_contract::settings::checked::Unchecked;
use holdfast_contract::settings::{self, GivenUp};
use holdfast_contract::vocabulary::ReplicaSet;

use crate::ask::limits::Limits;
use crate::ask::{self, Attempt, FaultModel, Question, Subjects, Way};
use crate::error::Failure;
use crate::explore::AnyCluster;
use crate::guaranteed::{Guaranteed, guaranteed_if_checked};
use crate::proved::Proved;
use crate::setting::{Setting, differences, read};

/// The setting with which clients send tokens, in a protocol that leaves this to them.
pub const TOKENS: &str = "tokens";

/// The settings of a protocol with their values, and the faults that its environment may have.
/// Command lines, products and cluster files are all read into it.
#[derive(Clone)]
pub struct Configuration {
    fault_model: FaultModel,
    pub(crate) question: Question,
    /// The settings and limits that were set explicitly.
    said: Vec<Setting>,
}

/// A setting that a configuration has, with its value and others to try.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Choice {
    /// The setting's name, without leading dashes.
    pub name: &'static str,
    /// The setting's help text.
    pub about: &'static str,
    /// The value in this configuration, if the setting has one.
    pub value: Option<String>,
    /// Valid values: all if they can be listed, otherwise those that the scenarios have.
    pub values: Vec<String>,
}

impl Configuration {
    /// The configuration with these settings, limits and faults. All others have their defaults.
    ///
    /// # Errors
    /// If there is no such setting or value, or if they do not fit together.
    pub fn of(definition: &'static AnyDefinition, said: Vec<Setting>) -> Result<Self, Failure> {
        let table = definition.settings.as_ref().ok_or_else(|| {
            let name = definition.name;
            Failure::Usage(format!("the configuration of {name} has no settings to choose"))
        })?;
        let (tokens, others): (Vec<_>, Vec<_>) =
            said.iter().cloned().partition(|it| definition.has_tokens && it.flag == TOKENS);
        let limits = FaultModel::table();
        let (given, own): (Vec<_>, Vec<_>) =
            others.into_iter().partition(|it| limits.find(it.flag).is_some());
        let mut fault_model = FaultModel::read(given)?;
        fault_model.tokens = tokens.iter().any(|it| it.value == "true");
        let protocol = read(table, &own)?;
        let mut checklist = checklist(definition, &protocol, fault_model.data);
        if fault_model.tokens {
            checklist.session = Session::WithToken;
        }
        Ok(Self {
            fault_model,
            question: Question { definition, protocol, checklist, wanted: None },
            said,
        })
    }

    /// The definition of its protocol.
    #[must_use]
    pub const fn definition(&self) -> &'static AnyDefinition {
        self.question.definition
    }

    /// The protocol with these settings.
    #[must_use]
    pub const fn protocol(&self) -> &Erased {
        &self.question.protocol
    }

    /// The name of its protocol.
    #[must_use]
    pub fn protocol_name(&self) -> &'static str {
        self.definition().name
    }

    /// The Rust expression that constructs this configuration.
    #[must_use]
    pub fn source(&self) -> Source {
        (self.definition().source)(self.protocol())
    }

    /// Its properties with their subjects, the most important first.
    #[must_use]
    pub fn subjects(&self) -> Subjects {
        ask::subjects(&self.question)
    }

    /// The differences from the default configuration. Faults and clients are not among them.
    #[must_use]
    pub fn settings(&self) -> Vec<Setting> {
        differences(self.definition().settings.as_ref(), self.protocol())
    }

    /// The limits on clients, network and faults that were set explicitly.
    #[must_use]
    pub fn limits(&self) -> &[Setting] {
        &self.fault_model.given
    }

    /// All settings of the protocol.
    #[must_use]
    pub fn choices(&self) -> Vec<Choice> {
        let Some(table) = &self.definition().settings else { return Vec::new() };
        let scenarios = self.definition().scenarios();
        let shown = Vec::from_iter(scenarios.flat_map(|it| differences(Some(table), &it.protocol)));
        let choice = |setting: &settings::Setting<Erased>| {
            let value = setting.get(self.protocol());
            let mut values = BTreeSet::from_iter(setting.names.iter().map(|it| (*it).to_owned()));
            if values.is_empty() {
                let shown =
                    shown.iter().filter(|it| it.flag == setting.name).map(|it| it.value.clone());
                // Scenarios list only the settings that differ from the default.
                values = shown.chain(value.clone()).chain(table.default_of(setting)).collect();
            }
            let (name, about) = (setting.name, setting.about);
            Choice { name, about, value, values: values.into_iter().collect() }
        };
        table.settings.iter().map(choice).collect()
    }

    /// Returns a copy with another value of the setting, limit or fault `name`. `without` takes the
    /// names of the safeguards that are off, with commas between them.
    ///
    /// # Errors
    /// If there is no such setting or value, or if the value does not fit the other settings.
    pub fn with(&self, name: &str, value: &str) -> Result<Self, Failure> {
        self.changed(name, Some(value))
    }

    /// Returns a copy in which the setting `name` has its default value.
    ///
    /// # Errors
    /// If the default does not fit the other settings.
    pub fn with_usual(&self, name: &str) -> Result<Self, Failure> {
        self.changed(name, None)
    }

    /// All possible configurations that differ from this one in one setting, each with that
    /// setting.
    #[must_use]
    pub fn neighbours(&self) -> Vec<(Setting, Self)> {
        let choices = self.choices().into_iter();
        let values = choices.flat_map(|choice| {
            choice.values.into_iter().map(move |value| Setting { flag: choice.name, value })
        });
        let changed = values.filter_map(|to| Some((self.with(to.flag, &to.value).ok()?, to)));
        changed.filter(|(other, _)| other != self).map(|(other, to)| (to, other)).collect()
    }

    /// Builds the cluster for `workload`, without properties.
    #[must_use]
    pub fn facing(&self, mut workload: Workload) -> AnyCluster {
        workload.environment.symmetry = Symmetry::NONE;
        AnyCluster(self.question.cluster(workload))
    }

    /// A smaller configuration with the same guarantees, and its number of replicas.
    ///
    /// Returns `None` if there is none, if a limit names particular replicas, or if several
    /// replicas may crash. For example, two crashes affect a majority of three replicas, but not of
    /// five.
    #[must_use]
    pub fn with_enough_replicas(&self) -> Option<(u8, Self)> {
        const OF_REPLICAS: [&str; 4] = ["suspecting", "down", "cut", "partition"];
        let is_named = self.limits().iter().any(|limit| OF_REPLICAS.contains(&limit.flag));
        const CRASHES: [&str; 5] =
            ["crashes", "unclean-crashes", "amnesias", "forgets", "permanent-crashes"];
        let crashes = self.limits().iter().filter(|limit| CRASHES.contains(&limit.flag));
        let crashes: u32 = crashes.filter_map(|limit| limit.value.parse::<u32>().ok()).sum();
        let enough = self.question.enough_replicas.filter(|_| !is_named && crashes <= 1)?;
        Some((enough, self.with("replicas", &enough.to_string()).ok()?))
    }

    /// The same leaderless configuration with three replicas, if it has more, and reads and writes
    /// use majorities of all of them. Any two majorities intersect, whatever their size.
    #[must_use]
    pub fn with_majorities_of_three(&self) -> Option<(u8, Self)> {
        let choices = self.choices();
        let size = |name| choices.iter().find(|it| it.name == name)?.value.as_ref()?.parse().ok();
        let (n, w, r): (u8, u8, u8) = (size("n")?, size("w")?, size("r")?);
        let is_alike = size("replicas") == Some(n) && w == n / 2 + 1 && r == w;
        (n > 3 && n % 2 == 1 && is_alike && self.limits().is_empty()).then_some(())?;
        let usual = |it: Self, name| it.with_usual(name).ok();
        Some((3, ["w", "r", "replicas", "n"].into_iter().try_fold(self.clone(), usual)?))
    }

    /// The properties that hold for any number of replicas, each with the theorem. Guarantees come
    /// first.
    pub fn proved(&self) -> Vec<Proved> {
        ask::cited(&self.fault_model, &self.question)
    }

    /// The guarantees about which nodes with these settings warn.
    #[must_use]
    pub fn gives_up(&self) -> Vec<GivenUp> {
        let deployment = self.definition().deployment.as_ref();
        deployment.map(|it| (it.gives_up)(self.protocol())).unwrap_or_default()
    }

    /// The guarantees that the protocol's limits withhold under the faults of the flags.
    #[must_use]
    pub fn withheld(&self) -> Vec<GivenUp> {
        let limits = Limits::of(&self.fault_model, &self.question).ok();
        let (members, replicas) = (self.question.members, self.question.replicas);
        let members = if members.is_empty() { ReplicaSet::first(replicas) } else { members };
        let both = self.definition().deployment.as_ref().zip(limits);
        both.map(|(it, limits)| (it.withheld)(self.protocol(), &limits.asked(members)))
            .unwrap_or_default()
    }

    /// Whether the flags allow all faults of a scenario, those of its preparation included.
    #[must_use]
    pub fn allows(&self, workload: Workload) -> bool {
        Limits::of(&self.fault_model, &self.question).is_ok_and(|it| it.cover(workload))
    }

    /// How it differs from the checked designs of its protocol, unless it is one.
    #[must_use]
    pub fn unchecked(&self) -> Option<Unchecked> {
        (self.definition().deployment.as_ref()?.unchecked)(self.protocol())
    }

    /// Whether the configuration guarantees `property` when it faces `workload`.
    #[must_use]
    pub fn guaranteed(&self, property: &str, workload: Workload) -> Guaranteed {
        guaranteed_if_checked(self.question.configured(), property, workload)
    }

    /// The scenarios for random walks: the generated ones, those with the workloads of handwritten
    /// scenarios, and those of random runs.
    ///
    /// # Errors
    /// If a limit names a replica that does not exist.
    pub fn walked_scenarios(&self) -> Result<Vec<Attempt>, Failure> {
        let mut all = self.small_scenarios()?;
        all.extend(ask::written(&self.fault_model, &self.question)?);
        if self.has_registers() {
            all.extend(ask::grown(&self.fault_model, &self.question)?);
            all.extend(ask::drawn(&self.fault_model, &self.question)?);
        }
        Ok(all)
    }

    /// The scenarios that are generated for this configuration.
    ///
    /// # Errors
    /// If a limit names a replica that does not exist.
    pub fn small_scenarios(&self) -> Result<Vec<Attempt>, Failure> {
        if !self.has_registers() {
            return Ok(Vec::new());
        }
        ask::workloads(&self.fault_model, self.question.clone())
    }

    /// The generated scenarios for `properties`, with the trials of the table that suit them.
    ///
    /// # Errors
    /// If a limit names a replica that does not exist.
    pub fn own_scenarios(&self, properties: &[&'static str]) -> Result<Vec<Attempt>, Failure> {
        if !self.has_registers() {
            return Ok(Vec::new());
        }
        let question = self.about(properties);
        // A lost machine takes a flag, and other scenarios try more kinds of reads.
        let is_tried = |it: &&Trial| match it.workload.environment.faults.permanent_crashes {
            0 => !it.properties.contains(&FRESH),
            _ => properties.contains(&WRITABLE),
        };
        let mut found = ask::trials(&self.fault_model, &question, TRIALS.iter().filter(is_tried))?;
        found.extend(ask::workloads(&self.fault_model, question.clone())?);
        // Some settings only have an effect after more faults. A controller is one more
        // participant, with a timer for each replica: two suspicions then take millions of states
        // where a client reads, and the known ways already cover that case.
        if question.spared.is_empty() {
            found.extend(ask::grown(&self.fault_model, &question)?);
        }
        Ok(found)
    }

    /// The scenarios of all trials of the table of designs, restricted to `properties`.
    ///
    /// # Errors
    /// If a limit names a replica that does not exist.
    pub fn row(&self, properties: &[&'static str]) -> Result<Vec<Attempt>, Failure> {
        ask::trials(&self.fault_model, &self.about(properties), TRIALS.iter())
    }

    /// Whether a read-modify-write operation runs as a separate read and write, so that other
    /// updates can come in between.
    #[must_use]
    pub fn modifies_in_steps(&self) -> bool {
        self.question.modifies_in_steps
    }

    /// The scenarios that try the known counterexamples in `ways` on this configuration.
    ///
    /// # Errors
    /// If a limit names a replica that does not exist.
    pub fn tried(&self, ways: &[Way]) -> Result<Vec<Attempt>, Failure> {
        ask::tried(&self.fault_model, &self.question, ways)
    }

    /// The scenario that models a recorded run of `clients`, which violated `guarantee`.
    ///
    /// # Errors
    /// If a limit names a replica that does not exist.
    pub fn recorded(&self, guarantee: Guarantee, clients: &[Client]) -> Result<Attempt, Failure> {
        ask::recorded(&self.fault_model, &self.question, guarantee, clients)
    }

    fn about(&self, properties: &[&'static str]) -> Question {
        Question { wanted: Some(properties.to_vec()), ..self.question.clone() }
    }

    /// Without registers, only the clients of handwritten scenarios can use the protocol.
    fn has_registers(&self) -> bool {
        let definition = self.definition();
        let mut asked = definition.scenarios().flat_map(|it| it.clients).flat_map(Client::asks);
        !definition.designs.is_empty() || asked.any(|ask| !matches!(ask, Ask::Custom(_)))
    }

    fn changed(&self, name: &str, value: Option<&str>) -> Result<Self, Failure> {
        let rest = self.said.iter().filter(|setting| setting.flag != name).cloned();
        let new = value.map(|value| Setting { flag: interned(name), value: value.to_owned() });
        Self::of(self.definition(), rest.chain(new).collect())
    }
}

impl PartialEq for Configuration {
    fn eq(&self, other: &Self) -> bool {
        self.protocol() == other.protocol() && self.fault_model == other.fault_model
    }
}

/// The protocol with its settings. Faults and clients are left out.
impl fmt::Debug for Configuration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.protocol().fmt(f)
    }
}

/// The checklist of a configuration. Erasing one leaks its properties, so each is built only once.
fn checklist(definition: &AnyDefinition, protocol: &Erased, data: Data) -> Checklist<Erased> {
    type Key = (usize, Erased, u8);
    static KNOWN: LazyLock<Mutex<HashMap<Key, Checklist<Erased>>>> = LazyLock::new(Mutex::default);
    let key = (std::ptr::from_ref(definition).addr(), protocol.clone(), data as u8);
    let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
    known.entry(key).or_insert_with(|| (definition.checklist)(protocol, data)).clone()
}
