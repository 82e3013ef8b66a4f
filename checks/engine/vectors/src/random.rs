//! Random runs of a cluster. With the same code, the same seed always gives the same run.
//!
//! Each run chooses its own mixture of requests and faults, and leaves out most kinds of them (Groce et al., *Swarm Testing*, 2012). A
//! run targets one section of the specification, and uses no feature that a later section introduces.

use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;

use holdfast_cluster::requests::operations;
use holdfast_contract::protocol::Purpose;
use holdfast_contract::vocabulary::{Operation, ReplicaId, Request, RequestId};
use holdfast_search::walk::Random;

use crate::case::RESTORE;
use crate::cluster::{Action, CLIENTS, Cluster, Options};
use crate::machine::{Input, Machine, kind};
use crate::replica::Event;
use crate::specification::{Configuration, Specification};

/// The sizes of clusters with the settings of the page, the usual one most often.
const SIZES: [u8; 10] = [3, 3, 3, 3, 3, 2, 2, 1, 4, 5];

/// The numbers of actions in a run.
const LENGTHS: [usize; 4] = [40, 100, 200, 400];

/// The amounts by which clocks advance. The long ones reach the deadlines of nodes.
const TICKS: [u64; 7] = [1, 1, 1, 2, 199, 999, 1_000];

/// The source of the random runs of one protocol.
#[derive(Debug)]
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

impl std::fmt::Debug for Run {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Run").field("actions", &self.actions).finish_non_exhaustive()
    }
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

    /// The index of the section that the run with this seed is meant for. The last two sections cover many settings, and get more runs.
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
        let mut scheduler = Scheduler::new(self.specification, &machine, section, random);
        let length = *pick(&LENGTHS, &mut scheduler.random);
        let actions = (0..length).filter_map(|_| scheduler.advance()).collect();
        Run { configuration, actions, cluster: scheduler.cluster }
    }

    /// A configuration that may or may not be valid: one or two examples, and some of the settings that the page describes.
    fn configuration(&self, section: usize, random: &mut Random) -> Configuration {
        let mut configuration =
            Configuration { replicas: *pick(&SIZES, random), settings: BTreeMap::new() };
        let others = self.specification.sections.len() - 2;
        if section >= others && !self.examples[section].is_empty() {
            configuration = pick(&self.examples[section], random).clone();
            if !self.examples[others].is_empty() && random.below(3) == 0 {
                let second = pick(&self.examples[others], random).settings.clone();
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

fn pick<'a, T>(items: &'a [T], random: &mut Random) -> &'a T {
    &items[random.below(items.len())]
}

/// The kinds of things that a scheduler does.
#[derive(Clone, Copy)]
enum Move {
    DeliverOldest,
    DeliverAny,
    Duplicate,
    Lose,
    Isolate,
    Request,
    Repeat,
    Fire(Purpose),
    Sync,
    Crash,
    Restore,
    Tick,
}

/// Each move with the weights that a run may draw for it.
const WEIGHTS: [(Move, &[usize]); 13] = [
    (Move::DeliverOldest, &[30, 80, 160]),
    (Move::DeliverAny, &[0, 10, 40]),
    (Move::Duplicate, &[0, 2, 12]),
    (Move::Lose, &[0, 3, 15]),
    (Move::Isolate, &[0, 2, 5]),
    (Move::Request, &[8, 16, 30]),
    (Move::Repeat, &[0, 2, 8]),
    (Move::Fire(Purpose::Progress), &[3, 10, 20]),
    (Move::Fire(Purpose::Suspicion), &[0, 4, 10, 20]),
    (Move::Sync, &[5, 30]),
    (Move::Crash, &[0, 0, 1, 4]),
    (Move::Restore, &[0, 1, 3]),
    (Move::Tick, &[0, 3, 10]),
];

struct Scheduler {
    cluster: Cluster,
    random: Random,
    /// Each move, as often as its weight.
    moves: Vec<Move>,
    /// The operations of this run, by variant.
    operations: Vec<Vec<Operation>>,
    /// The options that some of its requests have.
    options: Options,
    /// The indices of the messages that were neither delivered nor lost, and the number of messages that were looked at.
    in_flight: VecDeque<usize>,
    seen: usize,
    /// The replica whose messages are lost for now.
    isolated: Option<ReplicaId>,
}

impl Scheduler {
    fn new(
        specification: &Specification,
        machine: &Rc<dyn Machine>,
        section: usize,
        mut random: Random,
    ) -> Self {
        let restores = specification.section_of_word(RESTORE);
        let mut moves = Vec::new();
        for (it, weights) in WEIGHTS {
            let weight = match it {
                Move::Restore if restores > section => 0,
                Move::Restore if restores == section => 1 + random.below(3),
                _ => *pick(weights, &mut random),
            };
            moves.extend(std::iter::repeat_n(it, weight));
        }
        let quorum =
            |random: &mut Random| (random.below(6) == 0).then(|| 1 + random.below(3) as u8);
        let options = Options {
            has_token: random.below(2) == 0,
            has_context: random.below(4) == 0,
            write_quorum: quorum(&mut random),
            read_quorum: quorum(&mut random),
        };
        let operations = some_operations(specification, &**machine, section, &mut random);
        Self {
            cluster: Cluster::new(machine),
            random,
            moves,
            operations,
            options,
            in_flight: VecDeque::new(),
            seen: 0,
            isolated: None,
        }
    }

    /// Makes one move. Returns its action, if it has one.
    fn advance(&mut self) -> Option<Action> {
        let is_connected = |at: &usize| {
            let (from, to) = self.cluster.sent[*at].link;
            self.isolated.is_none_or(|it| it != from && it != to)
        };
        self.in_flight.extend((self.seen..self.cluster.sent.len()).filter(is_connected));
        self.seen = self.cluster.sent.len();
        // Some moves are impossible in most states, and should not use up the run.
        let action = (0..8).find_map(|_| self.draw())?;
        self.cluster.take(&action);
        Some(action)
    }

    fn draw(&mut self) -> Option<Action> {
        let Self { cluster, random, in_flight, .. } = self;
        let at = random.below(cluster.replicas.len());
        let (id, replica, client) =
            (ReplicaId(at as u8), &cluster.replicas[at], random.below(CLIENTS));
        let (to, any) =
            (if random.below(3) == 0 { id } else { cluster.leader }, random.next() as usize);
        match *pick(&self.moves, random) {
            Move::DeliverOldest => Some(cluster.delivery(in_flight.pop_front()?)),
            Move::DeliverAny => {
                Some(cluster.delivery(in_flight.remove(any.checked_rem(in_flight.len())?)?))
            }
            Move::Duplicate => Some(cluster.delivery(any.checked_rem(cluster.sent.len())?)),
            Move::Lose => in_flight.remove(any.checked_rem(in_flight.len())?).and(None),
            Move::Isolate => {
                self.isolated = self.isolated.is_none().then_some(id);
                None
            }
            Move::Request => {
                let variant: &Vec<_> = pick(&self.operations, random);
                let operation = pick(variant, random).clone();
                let has_options = random.below(3) > 0
                    && cluster.machine.supports(&probe(&operation, self.options));
                let options = if has_options || random.below(30) == 0 {
                    self.options
                } else {
                    Options::default()
                };
                Some(Action::Request { client, to, operation, options })
            }
            Move::Repeat => {
                Some(Action::Repeat { client, to, age: usize::from(random.below(4) == 0) })
            }
            Move::Fire(purpose) => {
                let timer = replica.timers.get(any.checked_rem(replica.timers.len())?)?;
                (cluster.machine.purpose(timer) == purpose)
                    .then(|| Action::Local(id, Event::Input(Input::Timeout(timer.clone()))))
            }
            Move::Sync => replica.is_unsynced().then_some(Action::Local(id, Event::Sync)),
            Move::Crash => Some(Action::Local(id, Event::Crash)),
            Move::Restore => Some(Action::Restore {
                replica: id,
                age: *pick(&[0, 3, 10, 1_000], random),
                is_detected: random.below(5) > 0,
            }),
            Move::Tick => {
                Some(Action::Tick((random.below(2) == 0).then_some(id), *pick(&TICKS, random)))
            }
        }
    }
}

/// A request by which to ask whether nodes support the operation with these quorums.
fn probe(operation: &Operation, options: Options) -> Request {
    let mut request = Request::new(RequestId(1), operation.clone());
    (request.terms.write_quorum, request.terms.read_quorum) =
        (options.write_quorum, options.read_quorum);
    request
}

/// Some variants of the generated operations, among them those that `section` introduces. Unsupported ones are rare.
fn some_operations(
    specification: &Specification,
    machine: &dyn Machine,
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
