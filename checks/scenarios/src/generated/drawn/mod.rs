//! Draws the scenario of a random run from a seed: its size, settings, faults, clocks and requests.
//!
//! Each scenario has only a subset of the kinds of faults and requests (Groce et al., *Swarm
//! Testing*, 2012). With all kinds at once, few properties would be guaranteed, and one kind would
//! undo the work of another. For example, deletions keep TTLs from running out.

mod data;
mod requests;
mod settings;
mod terms;

use holdfast_cluster::{At, Client, Directive, Environment, Links, Session, Stage, Step};
use holdfast_contract::vocabulary::{
    Dot, Operation, ReplicaId, Request, RequestId, RequestOptions,
};

use super::events::{EVENTS, Event};
use super::setup::{TIME_OF_DAY, directive};
use crate::explore::Random;
use holdfast_cluster::definition::Events;
use requests::Requests;
pub(super) use settings::{Choice, draw_settings};
use terms::Amendments;

/// What a seed draws. Of each 640 seeds, the first half are long runs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Mix {
    /// A long run, mostly with settings and faults that lose no write.
    Long,
    /// A short run of any checked design or preset, with any faults.
    Short,
    /// A short run of one of the protocol's designs, with the requests and faults of the table.
    Design,
    /// A long run with few requests, in which disks return to earlier and later backups again and
    /// again. It takes the place of some long runs of the protocols without a log.
    Restores,
}

impl Mix {
    pub(super) const fn of(seed: u64) -> Self {
        match (seed % 640 < 320, seed % 2) {
            (true, _) => Self::Long,
            (false, 0) => Self::Design,
            (false, _) => Self::Short,
        }
    }

    /// The mix of `seed` for a protocol with these `groups` of events.
    pub(super) fn of_protocol(seed: u64, groups: &[Events]) -> Self {
        match Self::of(seed) {
            Self::Long if seed % 4 == 1 && !groups.contains(&Events::Log) => Self::Restores,
            other => other,
        }
    }

    /// The number of steps, if a long run may take `longest`.
    pub(super) const fn steps(self, longest: usize) -> usize {
        if matches!(self, Self::Long) { longest } else { longest.div_ceil(5) }
    }

    /// The total number of requests of all clients.
    const fn requests(self) -> usize {
        match self {
            Self::Long => 48,
            Self::Short | Self::Design | Self::Restores => 12,
        }
    }
}

/// How often each number of replicas is drawn. Small clusters serve more requests in the same time.
const SIZES: [usize; 7] = [2, 10, 18, 6, 2, 1, 1];

/// A fault budget that a run hardly ever uses up.
const PLENTY: u8 = 250;

/// The faults that weaken guarantees or have no budget. A fault with the number `n` occurs in one
/// of `n` runs.
const RARE: [(Event, usize); 8] = [
    (Event::PutBack, 3),
    (Event::DiskLoss, 30),
    (Event::ReplicaLoss, 10),
    (Event::ClockJump, 10),
    (Event::Retry, 2),
    (Event::Reordering, 2),
    (Event::Duplicates, 12),
    (Event::Replace, 4),
];

/// Whether the run of `seed` repeats one operation so often that several of them overlap. That is a
/// change of members if the run has any.
pub(super) const fn has_burst(seed: u64) -> bool {
    seed % 5 == 3
}

/// A scenario that is being drawn.
pub(super) struct Drawn<'a> {
    pub(super) random: Random,
    groups: &'a [Events],
    events: Vec<Event>,
    /// Whether only the network has faults. The reference then knows exactly when each TTL ends.
    is_steady: bool,
    has_burst: bool,
    mix: Mix,
    /// The numbers of initial members, and of all replicas.
    pub(super) size: (u8, u8),
}

impl<'a> Drawn<'a> {
    pub(super) fn new(seed: u64, groups: &'a [Events], (mix, has_burst): (Mix, bool)) -> Self {
        let mut random = Random(seed);
        let applies =
            |event| EVENTS.iter().any(|it| it.event == event && groups.contains(&it.group));
        if mix == Mix::Restores {
            let replicas = random.pick(&[2, 3, 3, 3, 4]);
            let (events, size) = (vec![Event::PutBack], (replicas, replicas));
            return Self { random, size, mix, ..Self::with_events(events, groups) };
        }
        let is_steady = random.one_in(6);
        let fits = |event| {
            !is_steady || matches!(event, Event::Retry | Event::Reordering | Event::Duplicates)
        };
        let events = RARE.iter().filter(|(event, runs)| {
            random.one_in(if has_burst && *event == Event::Replace { 2 } else { *runs })
                && applies(*event)
                && fits(*event)
        });
        let events: Vec<_> = events.map(|(event, _)| *event).collect();
        let replicas = random.weighted(&SIZES).unwrap_or_default() as u8 + 1;
        let spares =
            if events.contains(&Event::Replace) { random.below(replicas.into()) as u8 } else { 0 };
        let size = (replicas - spares, replicas);
        Self { random, groups, events, is_steady, has_burst, mix, size }
    }

    /// Begins a run of a design with so many `replicas`. It has any number of timeouts and crashes.
    pub(super) fn of_design(seed: u64, groups: &'a [Events], replicas: u8) -> Self {
        let (random, size) = (Random(seed), (replicas, replicas));
        Self {
            random,
            size,
            mix: Mix::Design,
            ..Self::with_events(vec![Event::Reordering], groups)
        }
    }

    /// Begins a scenario whose name lists its `events`, such as `everything+four+put-back`.
    /// Everything else is drawn.
    pub(super) fn with_events(events: Vec<Event>, groups: &'a [Events]) -> Self {
        let has = |event| events.contains(&event);
        let members = if has(Event::FiveMinority) || has(Event::FiveMajority) {
            5
        } else {
            3 + u8::from(has(Event::Four))
        };
        let size = (members, members + 2 * u8::from(has(Event::Replace)));
        let (random, mix) = (Random(0), Mix::Long);
        Self { random, groups, events, is_steady: false, has_burst: false, mix, size }
    }

    /// Whether the members stay, and every disk keeps its synced data.
    pub(super) fn suits_presets(&self) -> bool {
        ![Event::Replace, Event::PutBack, Event::DiskLoss].into_iter().any(|it| self.has(it))
    }

    fn has(&self, event: Event) -> bool {
        self.events.contains(&event)
    }

    /// One of `counts` if the scenario has `event`, and otherwise 0.
    fn budget(&mut self, event: Event, counts: &[u8]) -> u8 {
        if self.has(event) { self.random.pick(counts) } else { 0 }
    }

    pub(super) fn environment(&mut self) -> Environment {
        // A controller is the last participant. Nothing is guaranteed if its disk loses data.
        let spares_controller = self.has(Event::PutBack) || self.has(Event::DiskLoss);
        let is_restoring = self.mix == Mix::Restores;
        // Most guarantees need one disk that keeps its data.
        let spared = match is_restoring && !self.random.one_in(4) {
            true => self.random.below(self.size.1.into()) as u8,
            false => self.size.1,
        };
        let environment = Environment {
            network: Event::network(|it| self.has(it)),
            clock_skew: (!self.is_steady && self.random.one_in(6)).into(),
            jump_ticks: self.random.pick(&[-3, 2, 60_000]),
            spared: spares_controller.then_some(ReplicaId(spared)).into_iter().collect(),
            cut: self.cut_links(),
            ..Environment::CALM
        };
        let plenty = if self.is_steady { 0 } else { PLENTY };
        environment
            .with_crashes(plenty)
            .with_unclean_crashes(self.random.pick(&[0, plenty, plenty]))
            .with_suspicions(plenty)
            .with_losses(self.random.pick(&[0, PLENTY, PLENTY]))
            .with_older_copies(
                self.budget(Event::PutBack, if is_restoring { &[12] } else { &[1, 1, 2, 12] }),
            )
            .with_amnesias(self.budget(Event::DiskLoss, &[1]))
            .with_permanent_crashes(self.budget(Event::ReplicaLoss, &[1, 1, 2]))
            .with_clock_jumps(self.budget(Event::ClockJump, &[4]))
            .with_retries(self.budget(Event::Retry, &[PLENTY]))
            .with_repeats(PLENTY)
            .with_ticks(PLENTY)
            .with_give_ups(if self.has(Event::Retry) { 6 } else { 16 })
    }

    /// In some short runs of a log, one or two links that never work in one direction, or in both.
    fn cut_links(&mut self) -> Links {
        let has_cuts = self.mix == Mix::Short && self.groups.contains(&Events::Log);
        let (random, replicas, mut cut) = (&mut self.random, self.size.1.into(), Vec::new());
        for _ in 0..if has_cuts { random.pick(&[0, 0, 0, 0, 1, 2]) } else { 0 } {
            let (from, to) = (random.below(replicas) as u8, random.below(replicas) as u8);
            cut.push((from, to));
            cut.extend(random.one_in(2).then_some((to, from)));
        }
        cut.retain(|(from, to)| from != to);
        Links::of(cut.leak())
    }

    /// Clients whose requests the protocol `supports`, and operators if members change. It also
    /// draws whether their `environment` keeps replaced disks.
    pub(super) fn clients(
        &mut self,
        environment: &mut Environment,
        supports: &dyn Fn(&Request) -> bool,
    ) -> &'static [Client] {
        let (replicas, session, mut stages) = (self.size.1, self.session(supports), self.clocks());
        environment.keeps_disks = self.mix == Mix::Restores && self.random.one_in(2);
        let terms = Amendments::new(&mut self.random, replicas, session, supports);
        let changes_members = self.has(Event::Replace);
        let count = self.random.pick(&[1, 2, 3, 3, 4, 4]);
        // Without a common log, some guarantees need a client to retry at the same replica.
        let is_pinned = !self.groups.contains(&Events::Log) && self.random.one_in(2);
        if is_pinned && !self.has(Event::Retry) && !self.has(Event::Reordering) {
            stages.push(Stage::RepeatUpdates);
        }
        let mut requests = Requests::new(
            Random(self.random.next()),
            replicas,
            (self.groups, &self.events),
            supports,
        );
        if self.has_burst && !changes_members {
            requests.favour_one_variant();
        }
        let mut scripts = vec![Vec::new(); count];
        scripts[0].push(directive(Directive::Prepare(stages.leak()), At::Replica(0)));
        for number in 0..self.mix.requests() {
            let at = if is_pinned {
                At::Replica(self.random.below(replicas.into()) as u8)
            } else {
                At::Any
            };
            scripts[number % count]
                .push(Step::Ask(terms.amend(requests.on_data(), &mut self.random), at));
        }
        let operators = usize::from(changes_members) * if self.has_burst { 3 } else { 1 };
        for _ in 0..operators {
            // An operator repeats a change, because a new member is refused until it has caught up.
            let changes = (0..8).flat_map(|_| {
                [Step::Ask(terms.amend(requests.on_members(), &mut self.random), At::Any); 3]
            });
            scripts.push(changes.collect());
        }
        let client = |script: Vec<Step>| Client { session, script: Box::leak(script.into()) };
        Vec::leak(scripts.into_iter().map(client).collect())
    }

    fn session(&mut self, supports: &dyn Fn(&Request) -> bool) -> Session {
        let context = [Dot { replica: ReplicaId(0), counter: 1 }].into_iter().collect();
        let delete = Request::new(RequestId(1), Operation::Delete { key: "x".into() });
        if supports(&Request { terms: RequestOptions::knowing(context), ..delete }) {
            self.random.pick(&[Session::Plain, Session::WithContext])
        } else {
            self.random.pick(&[Session::Plain, Session::WithToken, Session::WithToken])
        }
    }

    /// Draws the initial clocks, which agree or differ by up to days. In every other run, wall
    /// clocks are also corrected on the way.
    fn clocks(&mut self) -> Vec<Stage> {
        let is_corrected = !self.has(Event::ClockJump) && self.random.one_in(2);
        let (random, replicas) = (&mut self.random, self.size.1);
        let spread = random.pick(&[1, 10, 500, 60_000, 300_000_000, 300_000_000]);
        let times = (0..replicas).map(|_| TIME_OF_DAY + random.below(spread) as i64);
        let mut stages = vec![Stage::StartClocks(Vec::leak(times.collect()))];
        for replica in (0..replicas).filter(|_| is_corrected) {
            for _ in 0..random.below(3) {
                let (last, size) = (random.pick(&[3, 12]), random.pick(&[2, 100, spread as i64]));
                let (tick, by) = (1 + random.below(last) as u8, random.pick(&[-size, size]));
                stages.push(Stage::StepWallClock { replica, tick, by });
            }
        }
        stages
    }
}
