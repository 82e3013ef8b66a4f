//! An entry in the catalogue of all scenarios. An entry wraps one scenario and hides the Rust type
//! of its protocol.

use std::sync::Arc;

use holdfast_cluster::diagnosis::Concern;
use holdfast_cluster::erased::Erased;
use holdfast_cluster::{
    Client, Cluster, Environment, Property, Scenario, Subject, Tier, Verdict, interned,
};
use holdfast_contract::settings::Table;

use crate::case::Case;
use crate::error::Failure;
use crate::explore::{AnyCluster, Explorable, Exploration};
use crate::family::{Protocols, Setting, differences};
use crate::invariants::{exemption, selected};
use crate::proved::{Proved, of_scenario};
use crate::suggest::unknown;
use crate::verdict::{Judgement, Kind, Statement};

/// The suffix that [`Entry::relaxed`] adds to a scenario's name.
pub(crate) const RELAXED: &str = "+relaxed";

/// A scenario with its expected verdicts, independent of its protocol's type.
#[derive(Clone)]
pub struct Entry {
    /// The name of its family.
    pub family: &'static str,
    /// The title of its section.
    pub section: &'static str,
    /// The scenario's name on the command line.
    pub name: &'static str,
    /// The ids of the published facts that the scenario confirms or refutes, such as `A37`.
    pub rows: &'static [&'static str],
    /// The question that it answers.
    pub question: &'static str,
    /// Whether the scenario belongs to the quick or the thorough tier.
    pub tier: Tier,
    /// The `Debug` text of the scenario's definition.
    pub put_as: String,
    /// The differences between its configuration and the family's default.
    pub settings: Vec<Setting>,
    /// The safeguards that are off.
    pub without: Vec<String>,
    /// The environment of the replicas.
    pub environment: Environment,
    /// The clients with their scripts.
    pub clients: &'static [Client],
    /// Its properties that hold for any number of replicas.
    pub proved: Vec<Proved>,
    /// The properties with their expected verdicts. The last checks the search's own assumption
    /// that obsolete messages are ignored.
    pub claims: Vec<(Statement, Verdict)>,
    /// The subject of each property, in the order of `claims`.
    pub subjects: Vec<Subject>,
    /// The reason why the scenario is invalid, if it is.
    pub problem: Option<String>,
    /// The cluster to explore.
    pub cluster: Arc<dyn Explorable>,
    /// The cluster with its disabled safeguard switched on again. `None` unless exactly one
    /// safeguard is off.
    pub safeguarded: Option<Safeguarded>,
}

/// A scenario's cluster with all safeguards, and the properties that are violated without one.
pub type Safeguarded = Case;

impl Entry {
    /// The entry for a scenario in the section with this title. Its `settings` are empty.
    #[must_use]
    pub fn of<P: Protocols>(section: &'static str, scenario: &Scenario<P>) -> Self {
        Self::new(section, scenario, None)
    }

    pub(crate) fn new<P: Protocols>(
        section: &'static str,
        scenario: &Scenario<P>,
        table: Option<&Table<P>>,
    ) -> Self {
        Self::isolated(section, scenario, table, &|whole| whole)
    }

    /// Creates the entry for a scenario whose cluster is first transformed by `isolate`.
    pub(crate) fn isolated<P: Protocols>(
        section: &'static str,
        scenario: &Scenario<P>,
        table: Option<&Table<P>>,
        isolate: &dyn Fn(Cluster<Erased>) -> Cluster<Erased>,
    ) -> Self {
        let claims =
            scenario.verdicts.iter().map(|(property, verdict)| (Statement::of(property), *verdict));
        let mut cluster = Cluster::new(scenario);
        cluster.properties.push(Property::OBSOLETE_MESSAGES_ARE_IGNORED);
        let subjects = cluster.properties.iter().map(Property::subject).collect();
        let cluster = AnyCluster(isolate(cluster.erased()));
        Self {
            family: P::NAME,
            section,
            name: scenario.name,
            rows: scenario.rows,
            question: scenario.question,
            tier: scenario.tier,
            put_as: format!(
                "{:?} {:?} {:?}",
                scenario.protocol, scenario.environment, scenario.clients
            ),
            settings: differences(table, &scenario.protocol),
            without: scenario.protocol.without(),
            environment: scenario.environment,
            clients: scenario.clients,
            proved: of_scenario(scenario),
            claims: claims.chain([(Statement::foundation::<P>(), Verdict::Holds)]).collect(),
            subjects,
            problem: cluster
                .problem()
                .or_else(|| scenario.protocol.problem(&scenario.environment))
                .or_else(|| P::IS_OWN.then(|| cluster.problem_at_start())?),
            cluster: cluster.shared(),
            safeguarded: safeguarded(scenario),
        }
    }

    /// Fails if the scenario is invalid.
    pub(crate) fn sensible(&self) -> Result<&Self, Failure> {
        match &self.problem {
            Some(problem) => Err(Failure::Usage(format!("scenario {}: {problem}", self.name))),
            None => Ok(self),
        }
    }

    /// Compares a search of its cluster with its claims.
    #[must_use]
    pub fn judgement(&self, exploration: Exploration) -> Judgement {
        Judgement::new(exploration, self.claims.iter().map(|(what, claim)| (*what, Some(*claim))))
    }

    /// The indices of the guarantees and invariants that it claims to hold.
    #[must_use]
    pub fn promised(&self) -> Vec<usize> {
        let is_promised = |at: &usize| {
            matches!(
                self.claims[*at],
                (Statement { kind: Kind::Guarantee | Kind::Invariant, .. }, Verdict::Holds)
            )
        };
        (0..self.claims.len()).filter(is_promised).collect()
    }

    /// Its cluster and properties, without claims.
    #[must_use]
    pub fn case(&self) -> Case {
        let statements = self.claims.iter().map(|(statement, _)| *statement).collect();
        Case { name: self.name, statements, cluster: Arc::clone(&self.cluster) }
    }

    /// A copy of this scenario that claims only its guarantees and its proof.
    ///
    /// A failed postcondition ends a path, and a message that is wrongly declared obsolete is never
    /// delivered. Both can hide real harm, so this scenario skips postconditions and keeps every
    /// message.
    #[must_use]
    pub fn relaxed(&self) -> Option<Self> {
        let is_kept = |at: &usize| match self.claims[*at] {
            (Statement { kind: Kind::Foundation, .. }, _) => true,
            (_, Verdict::Holds | Verdict::Unreachable) => {
                self.cluster.concern(*at, None) < Concern::Behaviour
            }
            (_, Verdict::Violated { .. } | Verdict::Reached) => false,
        };
        let kept: Vec<_> = (0..self.claims.len()).filter(is_kept).collect();
        // The property about obsolete messages is always kept, and does not count as a claim.
        (kept.len() > 1).then_some(())?;
        Some(Self {
            name: interned(&format!("{}{RELAXED}", self.name)),
            environment: Environment { forgets: false, ..self.environment },
            claims: kept.iter().map(|at| self.claims[*at]).collect(),
            subjects: kept.iter().map(|at| self.subjects[*at]).collect(),
            cluster: self.cluster.relaxed(&kept)?,
            safeguarded: None,
            ..self.clone()
        })
    }

    /// A copy of this scenario that also checks the invariant `name`. `None` if it does so anyway,
    /// or if its protocol has no such invariant.
    #[must_use]
    pub fn with_invariant(&self, name: &str) -> Option<Self> {
        // Only a scenario that was written for liveness is fair to it.
        let is_liveness =
            self.selected(name).is_some_and(|at| self.claims[at].0.kind == Kind::Liveness);
        let Case { statements, cluster, .. } = self.case().with_invariant(name, is_liveness)?;
        Some(Self {
            claims: [&[(statements[0], Verdict::Holds)], &self.claims[..]].concat(),
            subjects: [&[Subject::Replicas], &self.subjects[..]].concat(),
            cluster,
            ..self.clone()
        })
    }

    /// Whether `filter` is part of the name of the scenario, its family, section or rows, or of one
    /// of its properties, or names an invariant that it checks.
    #[must_use]
    pub fn matches(&self, filter: &str) -> bool {
        let filter = filter.to_lowercase();
        self.terms().any(|term| term.to_lowercase().contains(&filter))
            || self.selected(&filter).is_some()
    }

    /// The names of its family, itself, its section, rows and properties.
    pub fn terms(&self) -> impl Iterator<Item = &'static str> {
        let properties = self.claims.iter().map(|(statement, _)| statement.name);
        [self.family, self.name, self.section]
            .into_iter()
            .chain(self.rows.iter().copied())
            .chain(properties)
    }

    /// Like [`Self::property`], without the reason for a failure.
    #[must_use]
    pub fn selected(&self, name: &str) -> Option<usize> {
        let mut names = self.claims.iter().map(|(statement, _)| statement.name);
        let name = selected(name, self.family, names.clone())?;
        names.position(|it| it == name)
    }

    /// The index of the property called `name`, or of the one that checks the invariant of that
    /// name.
    ///
    /// # Errors
    /// If the scenario checks no such property.
    pub fn property(&self, name: &str) -> Result<usize, Failure> {
        let names = || self.claims.iter().map(|(statement, _)| statement.name);
        self.selected(name).ok_or_else(|| {
            let what = format!("property of {}", self.name);
            Failure::Usage(
                exemption(name, self.family).unwrap_or_else(|| unknown(&what, name, names())),
            )
        })
    }

    /// The most interesting property: the first that is violated, else the first that is reached,
    /// else the first.
    #[must_use]
    pub fn most_telling(&self) -> usize {
        let first = |wanted: fn(Verdict) -> bool| {
            self.claims.iter().position(|(_, verdict)| wanted(*verdict))
        };
        first(|verdict| matches!(verdict, Verdict::Violated { .. }))
            .or_else(|| first(|verdict| verdict == Verdict::Reached))
            .unwrap_or_default()
    }
}

fn safeguarded<P: Protocols>(scenario: &Scenario<P>) -> Option<Safeguarded> {
    let [_] = <[String; 1]>::try_from(scenario.protocol.without()).ok()?;
    let is_violated = |verdict| matches!(verdict, Verdict::Violated { .. });
    let violated = scenario.verdicts.iter().filter(|(_, verdict)| is_violated(*verdict));
    let mut cluster = Cluster::new(scenario);
    cluster.protocol = cluster.protocol.with_all_safeguards();
    cluster.properties = violated.map(|(property, _)| *property).collect();
    Some(Case::of(scenario.name, cluster.erased()))
}

impl std::fmt::Debug for Entry {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Entry").field("name", &self.name).finish_non_exhaustive()
    }
}
