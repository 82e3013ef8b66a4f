//! The scenarios of a row of the table of designs that has no written claims. Such a *variant* is
//! a built-in design with changed settings, or a design of a user's protocol.
//!
//! A name holds all that is needed to build a scenario again, so that it can stand in an address:
//!
//! | Name | Stands for |
//! |---|---|
//! | `design-majority+ack=async` | a row |
//! | `design-majority-write+ack=async` | its scenario for the trial *write* |
//! | `design-majority-regular-17+ack=async` | the random run with seed 17 that checks `regular` |
//! | `design-majority-calm-any,any@0-any@1` | its scenario for these [`Workloads`] |

use holdfast_cluster::designs::{TRIALS, Trial};
use holdfast_cluster::erased::Erased;
use holdfast_cluster::{Cluster, Workload, interned};
use holdfast_contract::settings::{Design, GivenUp};

use super::{AnyProtocol, AnyScenario, Configuration};
use crate::ask::of_a_row;
use crate::error::Failure;
use crate::generated::design_run;
use crate::guaranteed::{Guaranteed, of_columns};
use crate::setting::Setting;
use crate::workloads::{Depth, Workloads};
use holdfast_text::unknown;

/// The section of these scenarios. They claim that every property holds, which is only a
/// placeholder.
pub const VARIANTS: &str = "Rows without claims";

/// The number of random runs behind a cell that holds, and their length. The built-in rows get
/// about as many.
const RUNS: u64 = 40;
const STEPS: usize = 200;

/// A design with the settings that were changed in it, of which there may be none.
#[derive(Clone, Debug)]
pub struct Variant<'a> {
    /// The protocol.
    pub protocol: &'a AnyProtocol,
    /// The row of the table.
    pub origin: &'a Design<Vec<Setting>>,
    /// The settings that differ from that row.
    pub changes: Vec<Setting>,
    /// All its settings.
    pub configuration: Configuration,
}

impl<'a> Variant<'a> {
    /// Parses a name that begins with that of a design. Returns the variant, and the part of the
    /// name that selects one of its scenarios, which is empty for the row itself.
    #[must_use]
    pub fn named<'n>(
        protocols: &'a [AnyProtocol],
        name: &'n str,
    ) -> Option<Result<(Self, &'n str), Failure>> {
        let mut parts = name.strip_prefix("design-")?.split('+');
        let head = parts.next()?;
        let designs = protocols.iter().flat_map(|of| of.designs.iter().map(move |it| (of, it)));
        let (protocol, origin, rest) = designs
            .filter_map(|(protocol, design)| match head.strip_prefix(design.name)? {
                "" => Some((protocol, design, "")),
                rest => Some((protocol, design, rest.strip_prefix('-')?)),
            })
            .min_by_key(|(.., rest)| rest.len())?;
        Some(Self::new(protocol, origin, parts).map(|it| (it, rest)))
    }

    /// The design `origin` with `changes` such as `ack=async`.
    ///
    /// # Errors
    /// If there is no such setting or value, or if the settings do not fit together.
    pub fn new<'n>(
        protocol: &'a AnyProtocol,
        origin: &'a Design<Vec<Setting>>,
        changes: impl Iterator<Item = &'n str>,
    ) -> Result<Self, Failure> {
        let known = protocol.choices()?;
        let change = |text: &str| {
            let (name, value) = text.split_once('=').unwrap_or((text, ""));
            let names = known.iter().map(|it| it.name);
            let flag = names.clone().find(|it| *it == name);
            let flag = flag.ok_or_else(|| Failure::Usage(unknown("setting", name, names)))?;
            Ok(Setting { flag, value: value.to_owned() })
        };
        let changes = changes.map(change).collect::<Result<Vec<_>, Failure>>()?;
        let kept =
            origin.settings.iter().filter(|it| changes.iter().all(|new| new.flag != it.flag));
        let configuration =
            protocol.configured(kept.chain(&changes).map(|it| (it.flag, &it.value)))?;
        Ok(Self { protocol, origin, changes, configuration })
    }

    /// The name of the row, or with a `part` that of one of its scenarios.
    #[must_use]
    pub fn name(&self, part: &str) -> &'static str {
        let changes = self.changes.iter().map(|it| format!("+{}={}", it.flag, it.value));
        let (dash, changes) = (if part.is_empty() { "" } else { "-" }, String::from_iter(changes));
        interned(&format!("design-{}{dash}{part}{changes}", self.origin.name))
    }

    /// The changes in words, such as "ack async and election majority".
    #[must_use]
    pub fn changed(&self) -> String {
        let changes = self.changes.iter().map(|it| match it.flag {
            "without" => format!("{} switched off", it.value),
            flag => format!("{flag} {}", it.value),
        });
        Vec::from_iter(changes).join(" and ")
    }

    /// The settings that decide its guarantees, in sentences.
    #[must_use]
    pub fn about(&self) -> String {
        match self.changes.is_empty() {
            true => self.origin.about.to_owned(),
            false => {
                format!("This is the design {}, but with {}.", self.origin.name, self.changed())
            }
        }
    }

    /// The scenario of `trial`.
    #[must_use]
    pub fn trial(&self, trial: &'static Trial) -> AnyScenario {
        let cluster = of_a_row(&self.configuration.question, self.origin.name, trial);
        self.scripted(trial.name, trial.question, cluster)
    }

    /// The scenarios in which clients choose their requests, the cheapest first.
    #[must_use]
    pub fn workloads(&self, depth: Depth) -> Vec<AnyScenario> {
        Workloads::all(self.protocol, depth).iter().map(|it| self.of_workloads(it)).collect()
    }

    fn of_workloads(&self, workloads: &Workloads) -> AnyScenario {
        let question = "Are the guarantees kept, whichever requests the clients choose,";
        let cluster = workloads.cluster(self.protocol, &self.configuration.question.protocol);
        self.scripted(&workloads.to_string(), question, cluster)
    }

    /// Takes the random runs that check `property`. Returns the first that fails, with only the
    /// requests and faults that it needs.
    #[must_use]
    pub fn failing_run(&self, property: &str) -> Option<AnyScenario> {
        (0..RUNS).find_map(|seed| self.failure(property, seed))
    }

    fn failure(&self, property: &str, seed: u64) -> Option<AnyScenario> {
        let question = "Is the guarantee kept in a random run";
        let part = format!("{property}-{seed}");
        let (definition, protocol) =
            (self.protocol.definition, &self.configuration.question.protocol);
        let run = |workload| {
            let properties = Vec::from_iter(of_columns(definition).find(|it| it.name == property));
            self.entry(
                &part,
                question,
                Cluster { properties, ..Cluster::facing(protocol.clone(), workload) },
            )
        };
        let found =
            run(design_run(definition, protocol, seed)).cluster.counterexample(seed, STEPS)?;
        Some(run(Workload { environment: found.environment, clients: found.clients }))
    }

    /// Why the settings give up `property` under some faults, if they do.
    #[must_use]
    pub fn limit(&self, property: &str) -> Option<GivenUp> {
        // `gives_up` has one reason for each property.
        self.configuration.gives_up().into_iter().find(|it| it.property == property)
    }

    /// Whether the changes have caused the [limit](Self::limit) on `property`.
    #[must_use]
    pub fn has_a_new_limit(&self, property: &str) -> bool {
        let origin = Self::new(self.protocol, self.origin, std::iter::empty());
        let limit = self.limit(property);
        limit.is_some() && origin.is_ok_and(|it| it.limit(property) != limit)
    }

    /// Whether the changes give up `property` under faults that a trial has. The trial may still
    /// find no counterexample, for example because it is too short for a lease to run out.
    #[must_use]
    pub fn newly_gives_up(&self, property: &str) -> bool {
        let mut trials = TRIALS.iter().filter(|it| it.properties.contains(&property));
        self.has_a_new_limit(property)
            && trials.any(|it| {
                let guaranteed = self.configuration.guaranteed(property, it.workload);
                matches!(guaranteed, Guaranteed::Elsewhere(_))
            })
    }

    /// The scenario that `part` of a name selects, if there is one.
    pub(super) fn scenario(&self, part: &str) -> Option<AnyScenario> {
        if let Some(trial) = TRIALS.iter().find(|it| it.name == part) {
            return Some(self.trial(trial));
        }
        if let Some(workloads) = Workloads::named(part) {
            return Some(self.of_workloads(&workloads));
        }
        let (property, seed) = part.rsplit_once('-')?;
        TRIALS.iter().find(|it| it.properties.contains(&property))?;
        self.failure(property, seed.parse().ok()?)
    }

    fn entry(&self, part: &str, question: &str, mut cluster: Cluster<Erased>) -> AnyScenario {
        let with = if self.changes.is_empty() { "" } else { " with " };
        let (origin, changed) = (self.origin.name, self.changed());
        let question = interned(&format!("{question} in the design {origin}{with}{changed}?"));
        let spared = &mut cluster.environment.spared;
        *spared = spared.union(self.configuration.question.spared);
        AnyScenario::new(self.protocol.definition, self.name(part), cluster)
            .listed(VARIANTS, question)
    }

    /// Like [`Self::entry`]. The scripts are written for a leader at replica 0, but a user's
    /// protocol may serve elsewhere.
    fn scripted(&self, part: &str, question: &str, mut cluster: Cluster<Erased>) -> AnyScenario {
        cluster.environment.follows_redirects = self.protocol.is_own;
        self.entry(part, question, cluster)
    }
}
