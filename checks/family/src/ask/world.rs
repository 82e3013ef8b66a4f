//! Defines the environment in which `check ask` checks a configuration (`World` in the code), such
//! as the network and the allowed faults.

mod table;

use clap::{ArgMatches, Args, Command, FromArgMatches};
use holdfast_cluster::{CrashPoints, Environment, FaultBudget, Links, NetworkKind};
use holdfast_contract::protocol::Choices;
use holdfast_contract::settings::Spelt;
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

use crate::error::Failure;
use crate::flags::{read, said, with_flags};
use crate::setting::Setting;
use crate::spelling::links;

/// The default difference between clocks, in ticks.
pub(crate) const USUAL_SKEW: u64 = 1;

/// The clients, network and faults with which a configuration is checked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct World {
    pub(crate) writers: u8,
    /// The type of the data that clients update.
    pub data: Data,
    pub(crate) readers: u8,
    pub(crate) anywhere: bool,
    /// Whether clients send the token of what they have seen, and pass it on.
    pub tokens: bool,
    pub(crate) network: Option<NetworkKind>,
    pub(crate) suspecting: Option<ReplicaSet>,
    /// The fault budget, except for losses and partitions, which have their own fields.
    faults: FaultBudget,
    pub(crate) losses: Option<u8>,
    unnoticed: bool,
    crash_points: CrashPoints,
    clock_skew: u64,
    jump_ticks: i64,
    down: ReplicaSet,
    cut: Option<Pairs>,
    partition: Option<Pairs>,
    partitions: u8,
    /// The limits that the user set explicitly. They also apply to workloads that come from
    /// handwritten scenarios.
    pub(crate) given: Vec<Setting>,
}

/// Lets a protocol with handwritten flags include these flags with `#[command(flatten)]`.
impl Args for World {
    fn augment_args(command: Command) -> Command {
        let command = command.next_help_heading("Clients, network and faults");
        with_flags(command, &Self::table())
            .mut_arg("partitions", |partitions| partitions.requires("partition"))
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl FromArgMatches for World {
    fn from_arg_matches(flags: &ArgMatches) -> Result<Self, clap::Error> {
        let given = said(flags, &Self::augment_args(Command::new("")));
        Self::read(given)
            .map_err(|failure| clap::Error::raw(clap::error::ErrorKind::ValueValidation, failure))
    }

    fn update_from_arg_matches(&mut self, flags: &ArgMatches) -> Result<(), clap::Error> {
        *self = Self::from_arg_matches(flags)?;
        Ok(())
    }
}

/// The type of the data that clients update.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Choices)]
pub enum Data {
    /// A register.
    Register,
    /// A counter.
    Counter,
    /// A set.
    Set,
    /// A text.
    Text,
}

impl Data {
    /// Whether consistency guarantees apply to reads of this data.
    pub(crate) const fn is_judged_by_readers(self) -> bool {
        match self {
            Self::Register | Self::Counter => true,
            Self::Set | Self::Text => false,
        }
    }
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
        links(text).map(Self)
    }
}

impl World {
    const USUAL: Self = Self {
        writers: 1,
        data: Data::Register,
        readers: 1,
        anywhere: false,
        tokens: false,
        network: None,
        suspecting: None,
        faults: FaultBudget { suspicions: 1, ..FaultBudget::NONE },
        losses: None,
        unnoticed: false,
        crash_points: CrashPoints::BetweenSteps,
        clock_skew: 0,
        jump_ticks: -1,
        down: ReplicaSet::EMPTY,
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
        self.faults.repeats == FaultBudget::UNLIMITED
    }

    /// Adds the faults that exercise the configuration's settings, except where a flag `is_given`.
    /// `None` if there are none to add.
    pub(crate) fn grown(
        &self,
        triggers: Triggers,
        is_given: impl Fn(&str) -> bool,
    ) -> Option<Self> {
        let mut grown = self.clone();
        let clocks_matter = triggers.ticks > 0 || self.clock_skew > 0;
        let grow = |name: &str, count: &mut u8, more: u8| {
            if !is_given(name) {
                *count += more;
            }
        };
        grow("suspicions", &mut grown.faults.suspicions, triggers.suspicions);
        grow("unclean-crashes", &mut grown.faults.unclean_crashes, triggers.power_failures);
        grow("ticks", &mut grown.faults.ticks, u8::from(clocks_matter));
        if clocks_matter && !is_given("clock-skew") {
            grown.clock_skew = USUAL_SKEW;
        }
        (grown.faults != self.faults).then_some(grown)
    }

    /// Builds the environment for `replicas` replicas, of which the `spared` ones have no faults.
    pub(crate) fn environment(
        &self,
        replicas: u8,
        spared: ReplicaSet,
    ) -> Result<Environment, Failure> {
        let down = self.down;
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
                ..self.faults
            },
            unnoticed: self.unnoticed,
            crash_points: self.crash_points,
            clock_skew: self.clock_skew,
            jump_ticks: self.jump_ticks,
            spared,
            down,
            cut: links(&self.cut),
            partition: links(&self.partition),
            ..Environment::CALM
        })
    }
}

/// The faults that exercise a configuration's settings, in addition to those of the [`World`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Triggers {
    /// Suspicions spent by a timeout or an eviction before another replica takes over.
    pub suspicions: u8,
    /// Clock ticks.
    pub ticks: u8,
    /// Power failures: machine crashes that lose unsynced writes.
    pub power_failures: u8,
}
