//! A scenario of any protocol. Every search, random walk and report takes this one type, wherever
//! the scenario came from.

use std::ops::Deref;
use std::sync::OnceLock;

use holdfast_cluster::definition::{AnyDefinition, WITHOUT};
use holdfast_cluster::diagnosis::Concern;
use holdfast_cluster::erased::Erased;
use holdfast_cluster::{Cluster, Narrate, Property, Scenario, Tier, Verdict, interned};
use holdfast_text::unknown;

use crate::error::Failure;
use crate::explore::{AnyCluster, Exploration};
use crate::invariants::{Invariant, exemption, selected};
use crate::proved::{Proved, of_scenario};
use crate::setting::{Setting, differences};
use crate::verdict::{Judgement, Kind, Statement};

/// The suffix that [`AnyScenario::relaxed`] adds to a scenario's name.
pub(crate) const RELAXED: &str = "+relaxed";

/// A [`Scenario`] without its protocol's types. It dereferences to its cluster.
#[derive(Clone)]
pub struct AnyScenario {
    /// The definition of its protocol.
    pub definition: &'static AnyDefinition,
    /// The name of its protocol.
    pub protocol: &'static str,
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
    /// The cluster's properties with their expected verdicts. The last checks the search's own
    /// assumption that obsolete messages are ignored.
    pub claims: Vec<(Statement, Verdict)>,
    /// The cluster to explore.
    pub cluster: AnyCluster,
    settings: OnceLock<Vec<Setting>>,
}

impl Deref for AnyScenario {
    type Target = Cluster<Erased>;

    fn deref(&self) -> &Cluster<Erased> {
        &self.cluster
    }
}

impl AnyScenario {
    /// A handwritten scenario in the section with this title.
    #[must_use]
    pub fn of(
        definition: &'static AnyDefinition,
        section: &'static str,
        scenario: &Scenario<Erased>,
    ) -> Self {
        let Scenario { name, rows, question, tier, verdicts, .. } = *scenario;
        let mut own = Self { rows, tier, ..Self::new(definition, name, Cluster::new(scenario)) };
        own.claims.iter_mut().zip(verdicts).for_each(|(claim, written)| claim.1 = written.1);
        own.listed(section, question)
    }

    /// The scenario that claims that the witnesses of `cluster` are reached, and that its other
    /// properties hold.
    pub(crate) fn new(
        definition: &'static AnyDefinition,
        name: &'static str,
        mut cluster: Cluster<Erased>,
    ) -> Self {
        let claim = |it: &Property<Erased>| {
            (Statement::of(it), if it.is_witness() { Verdict::Reached } else { Verdict::Holds })
        };
        let claims = cluster.properties.iter().map(claim);
        let claims = claims.chain([(Statement::foundation(), Verdict::Holds)]).collect();
        cluster.properties.push(Property::OBSOLETE_MESSAGES_ARE_IGNORED);
        Self {
            definition,
            protocol: definition.name,
            section: "",
            name,
            rows: &[],
            question: "",
            tier: Tier::Quick,
            claims,
            cluster: AnyCluster(cluster),
            settings: OnceLock::new(),
        }
    }

    /// The same scenario, as reports list it.
    pub(crate) fn listed(self, section: &'static str, question: &'static str) -> Self {
        Self { section, question, ..self }
    }

    /// The same scenario with another `cluster`, which has the same protocol and properties.
    #[must_use]
    pub fn with_cluster(&self, cluster: AnyCluster) -> Self {
        Self { cluster, ..self.clone() }
    }

    /// The same scenario with a `cluster` that has only the properties `kept`.
    pub(crate) fn keeping(&self, name: &str, kept: &[usize], cluster: AnyCluster) -> Self {
        let claims = kept.iter().map(|at| self.claims[*at]).collect();
        Self { name: interned(name), claims, ..self.with_cluster(cluster) }
    }

    /// Its properties, in the cluster's order.
    pub fn statements(&self) -> impl ExactSizeIterator<Item = &Statement> + Clone {
        self.claims.iter().map(|(statement, _)| statement)
    }

    /// The differences between its configuration and the protocol's default.
    #[must_use]
    pub fn settings(&self) -> &[Setting] {
        self.settings
            .get_or_init(|| differences(self.definition.settings.as_ref(), &self.cluster.protocol))
    }

    /// The safeguards that are off.
    #[must_use]
    pub fn without(&self) -> Vec<&str> {
        self.settings().iter().filter(|it| it.flag == WITHOUT).map(|it| &*it.value).collect()
    }

    /// The `Debug` text of its configuration, environment and clients.
    #[must_use]
    pub fn put_as(&self) -> String {
        format!("{:?} {:?} {:?}", self.cluster.protocol, self.environment, self.clients)
    }

    /// Its properties that hold for any number of replicas.
    #[must_use]
    pub fn proved(&self) -> Vec<Proved> {
        of_scenario(self.definition, &self.cluster)
    }

    /// The reason why the scenario is invalid, if it is. A user's scenario is also started, so that
    /// a mistake in it is reported as such.
    #[must_use]
    pub fn problem(&self) -> Option<String> {
        let problem =
            self.cluster.problem().or_else(|| self.cluster.protocol.problem(&self.environment));
        problem.or_else(|| self.definition.is_own.then(|| self.cluster.problem_at_start())?)
    }

    /// Fails if the scenario is invalid.
    pub(crate) fn sensible(&self) -> Result<&Self, Failure> {
        match self.problem() {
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
    pub fn guaranteed(&self) -> Vec<usize> {
        let is_guaranteed = |at: &usize| {
            matches!(
                self.claims[*at],
                (Statement { kind: Kind::Guarantee | Kind::Invariant, .. }, Verdict::Holds)
            )
        };
        (0..self.claims.len()).filter(is_guaranteed).collect()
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
        Some(self.keeping(&format!("{}{RELAXED}", self.name), &kept, self.cluster.relaxed(&kept)?))
    }

    /// A copy of this scenario with the invariant `name` as its first property. `None` if it has a
    /// property of that name, or if its protocol has no such invariant.
    #[must_use]
    pub fn with_invariant(&self, name: &str, is_liveness: bool) -> Option<Self> {
        let is_known = Invariant::named(name).is_some() || self.data_losses().any(|it| it == name);
        (is_known && self.statements().all(|it| it.name != name)).then_some(())?;
        let cluster = AnyCluster(self.cluster.with_invariant(name, is_liveness)?);
        let claim = (Statement::of(&cluster.properties[0]), Verdict::Holds);
        Some(Self { claims: [&[claim], &self.claims[..]].concat(), ..self.with_cluster(cluster) })
    }

    /// The same, where convergence is a liveness property only if the scenario was written for one.
    #[must_use]
    pub fn with_fair_invariant(&self, name: &str) -> Option<Self> {
        let is_liveness =
            self.selected(name).is_some_and(|at| self.claims[at].0.kind == Kind::Liveness);
        self.with_invariant(name, is_liveness)
    }

    /// Whether `filter` is part of the name of the scenario, its protocol, section or rows, or of
    /// one of its properties, or names an invariant that it checks.
    #[must_use]
    pub fn matches(&self, filter: &str) -> bool {
        let filter = filter.to_lowercase();
        self.terms().any(|term| term.to_lowercase().contains(&filter))
            || self.selected(&filter).is_some()
    }

    /// The names of its protocol, itself, its section, rows and properties.
    pub fn terms(&self) -> impl Iterator<Item = &'static str> {
        let properties = self.claims.iter().map(|(statement, _)| statement.name);
        [self.protocol, self.name, self.section]
            .into_iter()
            .chain(self.rows.iter().copied())
            .chain(properties)
    }

    /// Like [`Self::property`], without the reason for a failure.
    #[must_use]
    pub fn selected(&self, name: &str) -> Option<usize> {
        let mut names = self.claims.iter().map(|(statement, _)| statement.name);
        let name = selected(name, self.protocol, names.clone())?;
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
                exemption(name, self.protocol).unwrap_or_else(|| unknown(&what, name, names())),
            )
        })
    }
}

impl std::fmt::Debug for AnyScenario {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("AnyScenario").field("name", &self.name).finish_non_exhaustive()
    }
}
