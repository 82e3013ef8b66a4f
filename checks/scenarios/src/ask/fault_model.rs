//! Defines the environment in which `check ask` checks a configuration, such as the network and the
//! allowed faults.

mod table;

use holdfast_cluster::definition::Data;
use holdfast_cluster::{Environment, FaultBudget, Links, NetworkKind};
use holdfast_contract::settings::{Spelt, replica};
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

use crate::error::Failure;
use crate::setting::{Setting, read};

/// The default difference between clocks, in ticks.
pub(crate) const USUAL_SKEW: u64 = 1;

/// The clients, network and faults with which a configuration is checked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FaultModel {
    pub(crate) writers: u8,
    /// The type of the data that clients update.
    pub data: Data,
    pub(crate) readers: u8,
    pub(crate) anywhere: bool,
    /// Whether clients send the token of what they have seen, and pass it on.
    pub tokens: bool,
    pub(crate) network: Option<NetworkKind>,
    pub(crate) suspecting: Option<ReplicaSet>,
    /// The faults, except for those that have their own fields.
    environment: Environment,
    pub(crate) losses: Option<u8>,
    cut: Option<Pairs>,
    partition: Option<Pairs>,
    partitions: u8,
    /// The limits that the user set explicitly. They also apply to workloads that come from
    /// handwritten scenarios.
    pub(crate) given: Vec<Setting>,
}

/// Pairs of replicas.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Pairs(pub(super) Vec<(u8, u8)>);

impl Pairs {
    /// The links between the replicas of each pair, in both directions.
    pub(super) fn links(&self) -> Links {
        let both_ways = self.0.iter().flat_map(|(one, other)| [(*one, *other), (*other, *one)]);
        // `check ask` runs once in a process, so the leak is bounded.
        Links::of(Box::leak(both_ways.collect()))
    }
}

impl Spelt for Pairs {
    fn spelt(&self) -> Option<String> {
        let pairs = self.0.iter().map(|(one, other)| format!("{one}-{other}"));
        Some(pairs.collect::<Vec<_>>().join(","))
    }

    fn read(text: &str) -> Result<Self, String> {
        let link = |link: &str| match link
            .split_once('-')
            .map(|(one, other)| (replica(one), replica(other)))
        {
            Some((Ok(one), Ok(other))) if one != other => Ok((one.0, other.0)),
            Some(_) | None => Err(format!("\"{link}\" is no link between two replicas, like 0-1")),
        };
        text.split(',').map(link).collect::<Result<_, _>>().map(Self)
    }
}

impl FaultModel {
    const USUAL: Self = Self {
        writers: 1,
        data: Data::Register,
        readers: 1,
        anywhere: false,
        tokens: false,
        network: None,
        suspecting: None,
        environment: Environment { jump_ticks: -1, ..Environment::CALM.with_suspicions(1) },
        losses: None,
        cut: None,
        partition: None,
        partitions: 1,
        given: Vec::new(),
    };

    /// Applies the `given` limits to the defaults.
    pub(crate) fn read(given: Vec<Setting>) -> Result<Self, Failure> {
        Ok(Self { given: given.clone(), ..read(&Self::table(), &given)? })
    }

    /// Whether the limit `name` was given.
    pub(crate) fn is_given(&self, name: &str) -> bool {
        self.given.iter().any(|limit| limit.flag == name)
    }

    /// Whether the flags cut no links.
    pub(crate) const fn is_whole(&self) -> bool {
        self.cut.is_none() && self.partition.is_none()
    }

    pub(crate) const fn repeats_for_ever(&self) -> bool {
        self.environment.faults.repeats == FaultBudget::UNLIMITED
    }

    /// Adds the faults that exercise the configuration's settings, except where a flag `is_given`.
    /// `None` if there are none to add.
    pub(crate) fn grown(
        &self,
        triggers: FaultBudget,
        is_given: impl Fn(&str) -> bool,
    ) -> Option<Self> {
        let mut grown = self.clone();
        let clocks_matter = triggers.ticks > 0 || self.environment.clock_skew > 0;
        let grow = |name: &str, count: &mut u8, more: u8| {
            if !is_given(name) {
                *count += more;
            }
        };
        grow("suspicions", &mut grown.environment.faults.suspicions, triggers.suspicions);
        grow(
            "unclean-crashes",
            &mut grown.environment.faults.unclean_crashes,
            triggers.unclean_crashes,
        );
        grow("ticks", &mut grown.environment.faults.ticks, u8::from(clocks_matter));
        if clocks_matter && !is_given("clock-skew") {
            grown.environment.clock_skew = USUAL_SKEW;
        }
        (grown.environment.faults != self.environment.faults).then_some(grown)
    }

    /// Builds the environment for `replicas` replicas, of which the `spared` ones have no faults.
    pub(crate) fn environment(
        &self,
        replicas: u8,
        spared: ReplicaSet,
    ) -> Result<Environment, Failure> {
        let down = self.environment.down;
        let pairs = [&self.cut, &self.partition].into_iter().flatten().flat_map(|pairs| &pairs.0);
        let ends = pairs.flat_map(|(one, other)| [ReplicaId(*one), ReplicaId(*other)]);
        let named = down.iter().chain(self.suspecting.iter().flat_map(|set| set.iter()));
        let is_there = |id: &ReplicaId| id.0 < replicas || spared.contains(*id);
        if let Some(stranger) = named.chain(ends).find(|id| !is_there(id)) {
            let last = replicas.saturating_sub(1);
            let said = format!("there is no {stranger}: replicas are numbered 0 to {last}");
            return Err(Failure::Usage(said));
        }
        let links = |pairs: &Option<Pairs>| pairs.as_ref().map_or(Links::NONE, Pairs::links);
        Ok(Environment {
            faults: FaultBudget {
                losses: self.losses.unwrap_or(0),
                partitions: if self.partition.is_some() { self.partitions } else { 0 },
                ..self.environment.faults
            },
            spared,
            cut: links(&self.cut),
            partition: links(&self.partition),
            ..self.environment
        })
    }
}
