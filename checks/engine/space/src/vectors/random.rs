//! Random runs of a cluster. With the same code, the same seed always gives the same run.
//!
//! The random runner chooses the classes of the steps. Each run has only a few kinds of requests.
//! It targets one section of the specification, and uses no feature that a later section
//! introduces.

use std::collections::BTreeMap;

use crate::random::swarm::{Class, Pace, Swarm, System};
use holdfast_cluster::requests::operations;
use holdfast_contract::protocol::{Input, Protocol, Purpose};
use holdfast_contract::vocabulary::{Operation, Outcome, ReplicaId, Request, RequestId};
use holdfast_search::walk::Random;

use crate::vectors::case::RESTORE;
use crate::vectors::cluster::{Action, CLIENTS, Cluster, Options};
use crate::vectors::codec::kind;
use crate::vectors::replica::{Event, Machine};
use crate::vectors::specification::{Configuration, Specification};

/// The sizes of clusters with the settings of the page, the usual one most often.
const SIZES: [u8; 10] = [3, 3, 3, 3, 3, 2, 2, 1, 4, 5];

/// The numbers of actions in a run.
const LENGTHS: [usize; 4] = [40, 100, 200, 400];

/// The amounts by which clocks advance. The long ones reach the deadlines of nodes.
const TICKS: [u64; 7] = [1, 1, 1, 2, 199, 999, 1_000];

/// Clients wait while this many messages are in flight.
const CROWD: usize = 8;

/// The source of the random runs of one protocol.
pub struct Runs<'a> {
    pub(crate) specification: &'a Specification,
    /// The protocol's example configurations, by the last section that each needs.
    examples: Vec<Vec<Configuration>>,
}

/// A run of a cluster.
pub struct Run {
    pub(crate) configuration: Configuration,
    pub(crate) actions: Vec<Action>,
    pub(crate) cluster: Cluster,
}

impl<'a> Runs<'a> {
    /// The runs of a protocol.
    #[must_use]
    pub fn new(specification: &'a Specification) -> Self {
        let mut examples = vec![Vec::new(); specification.sections.len()];
        for example in specification.examples() {
            let section = specification.sections_of_settings(&example).last().copied();
            examples[section.unwrap_or_default()].push(example);
        }
        Self { specification, examples }
    }

    /// The index of the section that the run with this seed is meant for. The last two sections
    /// cover many settings, and get more runs.
    #[must_use]
    pub fn section(&self, seed: u64) -> usize {
        let count = self.specification.sections.len();
        let turn = (seed % (count as u64 + 4)) as usize;
        if turn < count { turn } else { count - 2 + usize::from(turn == count) }
    }

    /// The run with this seed.
    #[must_use]
    pub fn run(&self, seed: u64) -> Run {
        let (section, mut random) = (self.section(seed), Random(seed));
        let (configuration, machine) = loop {
            let configuration = self.configuration(section, &mut random);
            if let Ok(machine) = self.specification.machine(&configuration) {
                break (configuration, machine);
            }
        };
        let mut run = Driven::new(self.specification, &machine, section, &mut random);
        let (length, pace) = (random.pick(&LENGTHS), random.pick(&[Pace::Patient, Pace::Stormy]));
        Swarm::new(random, pace, machine.replicas()).run(&mut run, length);
        Run { configuration, actions: run.actions, cluster: run.cluster }
    }

    /// A configuration that may or may not be valid: one or two examples, and some of the settings
    /// that the page describes.
    fn configuration(&self, section: usize, random: &mut Random) -> Configuration {
        let mut configuration =
            Configuration { replicas: random.pick(&SIZES), settings: BTreeMap::new() };
        let others = self.specification.sections.len() - 2;
        if section >= others && !self.examples[section].is_empty() {
            configuration = random.choose(&self.examples[section]).clone();
            if !self.examples[others].is_empty() && random.below(3) == 0 {
                let second = random.choose(&self.examples[others]).settings.clone();
                configuration.settings = second.into_iter().chain(configuration.settings).collect();
            }
        }
        for (at, described) in self.specification.sections[..=section].iter().enumerate() {
            let is_used = random.below(if at == section && at > 0 { 1 } else { 3 }) == 0;
            for (name, value) in
                described.settings.iter().filter(|_| is_used && random.below(3) > 0)
            {
                configuration.settings.insert((*name).to_owned(), (*value).to_owned());
            }
        }
        configuration
    }
}

/// A run that the random runner drives.
struct Driven {
    cluster: Cluster,
    actions: Vec<Action>,
    /// The operations of this run, by variant.
    operations: Vec<Vec<Operation>>,
    /// The options that some of its requests have.
    options: Options,
    /// Whether disks are restored from copies.
    is_restored: bool,
    /// The indices of the messages that were neither delivered nor lost.
    in_flight: Vec<usize>,
    possible: Vec<(Class, Choice)>,
}

#[derive(Clone)]
enum Choice {
    /// The message with this index arrives, or is lost.
    Message(usize),
    Local(ReplicaId, Event),
    /// A step that is drawn only when its class is chosen.
    Open,
}

impl System for Driven {
    fn is_over(&self, _: &Swarm) -> bool {
        self.cluster.has_ended
    }

    fn classes(&mut self, swarm: &mut Swarm) -> Vec<Class> {
        let Self { cluster, possible, .. } = self;
        possible.clear();
        for at in &self.in_flight {
            let (from, to) = cluster.sent[*at].link;
            let classes = match swarm.stalls(from, to) {
                true => [Class::Stalled, Class::Drop],
                false => [Class::Work, Class::Loss],
            };
            possible.extend(classes.map(|class| (class, Choice::Message(*at))));
        }
        for (id, replica) in (0..).map(ReplicaId).zip(&cluster.replicas) {
            for timer in replica.bench.iter().flat_map(|it| &it.armed) {
                let class = match cluster.machine.protocol.purpose(*timer) {
                    Purpose::Progress => Class::Repeat,
                    Purpose::Suspicion => Class::Suspicion,
                };
                possible.push((class, Choice::Local(id, Event::Input(Input::Timeout(*timer)))));
            }
            let sync = if swarm.stalls(id, id) { Class::Stalled } else { Class::Work };
            possible
                .extend(replica.is_unsynced().then_some((sync, Choice::Local(id, Event::Sync))));
            possible.push((Class::Crash, Choice::Local(id, Event::Crash)));
        }
        // These are always possible. If they were always offered, they would crowd out the timers.
        let open = [
            (Class::Request, 2),
            (Class::Retry, 4),
            (Class::Duplicate, 3),
            (Class::PutBack, 1),
            (Class::Tick, 1),
        ];
        let open = open.into_iter().filter(|(_, rarity)| swarm.random.one_in(*rarity));
        possible.extend(open.map(|(class, _)| (class, Choice::Open)));
        possible.retain(|(class, _)| {
            (*class != Class::PutBack || self.is_restored)
                && (*class != Class::Request || self.in_flight.len() < CROWD)
        });
        possible.iter().map(|(class, _)| *class).collect()
    }

    fn take(&mut self, class: Class, swarm: &mut Swarm) {
        self.possible.retain(|(it, _)| *it == class);
        let (first, any) = (swarm.random.one_in(2), swarm.random.below(self.possible.len()));
        let is_oldest = first && class == Class::Work;
        let action = match self.possible.swap_remove(if is_oldest { 0 } else { any }).1 {
            Choice::Message(at) => {
                self.in_flight.retain(|it| *it != at);
                matches!(class, Class::Work | Class::Stalled).then(|| self.cluster.delivery(at))
            }
            Choice::Local(replica, event) => Some(Action::Local(replica, event)),
            Choice::Open => self.draw(class, swarm),
        };
        let (Some(action), sent) = (action, self.cluster.sent.len()) else { return };
        self.cluster.take(&action);
        self.in_flight.extend(sent..self.cluster.sent.len());
        if self.cluster.steps.last().is_some_and(|it| {
            it.observed.reply.iter().any(|(_, it)| !matches!(it.outcome, Outcome::Refused(_)))
        }) {
            swarm.served_by(self.cluster.leader);
        }
        self.actions.push(action);
    }
}

impl Driven {
    fn new(
        specification: &Specification,
        machine: &Machine,
        section: usize,
        random: &mut Random,
    ) -> Self {
        let restores = specification.section_of_word(RESTORE);
        let is_restored = restores == section || restores < section && random.one_in(2);
        let quorum = |random: &mut Random| random.one_in(6).then(|| 1 + random.below(3) as u8);
        let options = Options {
            has_token: random.one_in(2),
            has_context: random.one_in(4),
            write_quorum: quorum(random),
            read_quorum: quorum(random),
        };
        let cluster = Cluster::new(machine);
        Self {
            operations: some_operations(specification, machine, section, random),
            options,
            is_restored,
            in_flight: (0..cluster.sent.len()).collect(),
            cluster,
            actions: Vec::new(),
            possible: Vec::new(),
        }
    }

    /// A random action for an open choice, unless none is possible.
    fn draw(&self, class: Class, swarm: &mut Swarm) -> Option<Action> {
        let (cluster, replica) = (&self.cluster, swarm.any_replica());
        let (to, random) =
            (if swarm.stays() { cluster.leader } else { replica }, &mut swarm.random);
        let client = random.below(CLIENTS);
        Some(match class {
            Class::Request => {
                let variant: &Vec<_> = random.choose(&self.operations);
                let operation = random.choose(variant).clone();
                let is_supported = cluster.machine.supports(&probe(&operation, self.options));
                let has_options = is_supported && !random.one_in(3) || random.one_in(30);
                let options = if has_options { self.options } else { Options::default() };
                Action::Request { client, to, operation, options }
            }
            Class::Retry => Action::Repeat { client, to, age: random.one_in(4).into() },
            Class::Duplicate => {
                cluster.delivery((random.next() as usize).checked_rem(cluster.sent.len())?)
            }
            Class::PutBack => Action::Restore {
                replica,
                age: random.pick(&[0, 3, 10, 1_000]),
                is_detected: !random.one_in(5),
            },
            _ => Action::Tick(random.one_in(2).then_some(replica), random.pick(&TICKS)),
        })
    }
}

/// A request by which to ask whether nodes support the operation with these quorums.
fn probe(operation: &Operation, options: Options) -> Request {
    Request { terms: options.terms(operation), ..Request::new(RequestId(1), operation.clone()) }
}

/// Some variants of the generated operations, among them those that `section` introduces.
/// Unsupported ones are rare.
fn some_operations(
    specification: &Specification,
    machine: &Machine,
    section: usize,
    random: &mut Random,
) -> Vec<Vec<Operation>> {
    let all = operations(machine.replicas());
    let mut chosen = Vec::new();
    for variant in
        all.chunk_by(|one, other| std::mem::discriminant(one) == std::mem::discriminant(other))
    {
        let name = kind(&variant[0]);
        let own = specification.section_of_word(name.split('(').next().unwrap_or_default());
        let is_supported = machine.supports(&probe(&variant[0], Options::default()));
        let chance = match variant[0] {
            _ if own > section => 0,
            _ if !is_supported => 1,
            Operation::Write { .. } => 22,
            _ if own == section && own > 0 => 26,
            Operation::Read { .. } => 16,
            _ => 8,
        };
        if random.below(30) < chance {
            // Dropping half of the operations makes the remaining ones meet more often.
            let is_whole = random.below(2) == 0;
            chosen.push(Vec::from_iter(
                variant.iter().filter(|_| is_whole || random.below(2) == 0).cloned(),
            ));
        }
    }
    chosen.retain(|variant| !variant.is_empty());
    if chosen.is_empty() {
        vec![vec![Operation::Write { key: "x".into(), value: "1".into() }]]
    } else {
        chosen
    }
}
