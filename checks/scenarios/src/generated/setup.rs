//! Adds the network, the faults and the clients to the outline (sketch) of a generated scenario, so
//! that the search can explore it.

use holdfast_cluster::script::{Limited, Transaction};
use holdfast_cluster::{
    Ask, At, Client, Custom, Directive, Environment, Links, Session, Stage, Step,
};
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

use super::events::Event;
use super::sketch::{PREPARED, Sketch};
use holdfast_cluster::definition::Failover;

/// The time of day at which a run begins, in milliseconds since 1970.
pub(super) const TIME_OF_DAY: i64 = 1_800_000_000_000;

const MINUTE: i64 = 60_000;

/// How often a client sends a request that is refused. The first request to add a learner is always
/// refused.
const ATTEMPTS: u8 = 2;

/// The environment and clients that are built from a sketch.
pub(super) struct Setup {
    pub(super) environment: Environment,
    pub(super) clients: &'static [Client],
    /// The serving replica.
    pub(super) server: ReplicaId,
    /// The requests that each event adds: client, and step of its script.
    pub(super) requests: Vec<(Event, usize, usize)>,
}

impl Sketch {
    /// Completes the sketch. `failover` has the timeouts that a failover of this protocol needs.
    pub(super) fn setup(mut self, failover: Failover, session: Session) -> Setup {
        let environment = self.environment(failover);
        if failover.ticks > 0 {
            self.stages.push(Stage::Wait(failover.ticks));
        }
        self.set_clocks();
        let mut scripts = self.scripts();
        if !self.stages.is_empty() {
            let prepare = directive(Directive::Prepare(self.stages.clone().leak()), At::Replica(0));
            scripts.insert(0, vec![(None, prepare)]);
        }
        let mut requests = Vec::new();
        let mut clients = Vec::new();
        for (client, script) in scripts.into_iter().enumerate() {
            let added = script.iter().enumerate();
            requests.extend(added.filter_map(|(step, (event, _))| Some(((*event)?, client, step))));
            let script: Vec<_> = script.into_iter().map(|(_, step)| step).collect();
            clients.push(Client { session, script: script.leak() });
        }
        Setup { environment, clients: clients.leak(), server: ReplicaId(self.server()), requests }
    }

    /// By how much the serving replica's wall clock is corrected, if it is.
    fn correction(&self) -> Option<i64> {
        let steps = [(Event::WallClockAhead, MINUTE), (Event::WallClockBack, -MINUTE)];
        steps.into_iter().find_map(|(event, by)| self.has(event).then_some(by))
    }

    /// Whether a wall clock is corrected, or a watched key has a TTL. Neither could matter if no
    /// time passed.
    fn needs_a_tick(&self) -> bool {
        self.correction().is_some() || self.has(Event::Watch) && self.has(Event::TimeToLive)
    }

    fn set_clocks(&mut self) {
        // A successor's clock is further ahead where that could shorten a TTL, and behind where it
        // could turn the logged time back.
        let lead = if self.has(Event::TimeToLive) {
            MINUTE
        } else if self.has(Event::TimeOfDay) {
            -100
        } else {
            0
        };
        if let Some(by) = self.correction() {
            // The correction comes with the first tick after those that the preparation waits for.
            let waits =
                self.stages.iter().map(|it| if let Stage::Wait(ticks) = it { *ticks } else { 0 });
            self.stages.insert(
                0,
                Stage::StepWallClock { replica: self.server(), tick: waits.sum::<u8>() + 1, by },
            );
        }
        // With these clocks, the history also records the tokens from which keys are watched.
        if lead != 0 || self.correction().is_some() || self.has(Event::Watch) {
            let times = (0..self.replicas).map(|id| TIME_OF_DAY + lead * i64::from(id));
            self.stages.insert(0, Stage::StartClocks(Vec::leak(times.collect())));
        }
    }

    fn environment(&self, failover: Failover) -> Environment {
        let count = |event| u8::from(self.has(event));
        let (server, second) = (ReplicaId(self.server()), ReplicaId(self.second()));
        let crashing = match (
            self.has(Event::Lean),
            self.has(Event::PutBack) || self.has(Event::RestartAll),
        ) {
            (false, _) => ReplicaSet::EMPTY.with(server).with(second),
            (true, false) => ReplicaSet::EMPTY.with(server),
            (true, true) => ReplicaSet::EMPTY.with(second),
        };
        let suspecting =
            if self.has(Event::Failover) { failover.suspecting } else { ReplicaSet::EMPTY };
        let environment = Environment {
            network: Event::network(|it| self.has(it)),
            forgets: true,
            clock_skew: count(Event::Tick).into(),
            jump_ticks: if self.has(Event::ClockJump) { 1 } else { Environment::CALM.jump_ticks },
            suspecting: match (self.has(Event::SecondTimeout), self.has(Event::Timeout)) {
                (true, _) => Environment::CALM.suspecting,
                (false, true) => suspecting.with(server),
                (false, false) => suspecting,
            },
            spared: ReplicaSet::first(self.replicas + 1).difference(crashing),
            cut: self.cut(),
            partition: if self.has(Event::Partition) {
                self.around(&[server.0])
            } else {
                Links::NONE
            },
            ..Environment::CALM
        };
        environment
            .with_crashes(count(Event::Crash))
            .with_unclean_crashes(count(Event::PowerFailure))
            .with_amnesias(count(Event::DiskLoss))
            .with_permanent_crashes(count(Event::ReplicaLoss))
            .with_suspicions(
                suspecting.len() as u8 + count(Event::Timeout) + count(Event::SecondTimeout),
            )
            .with_repeats(count(Event::Repetition))
            .with_ticks(u8::from(self.has(Event::Tick) || self.needs_a_tick()))
            .with_clock_jumps(count(Event::ClockJump))
            .with_losses(count(Event::MessageLoss))
            .with_partitions(count(Event::Partition))
            .with_retries(count(Event::Retry))
            .with_give_ups(count(Event::GiveUp))
    }

    /// The links that stay cut: those across a split, or those that a lean scenario does without.
    fn cut(&self) -> Links {
        let (server, last) = (self.server(), self.members[self.members.len() - 1]);
        match self.near {
            Some(near) => self.around(&self.members[near..]),
            None if !self.has(Event::Lean) => Links::NONE,
            // The last member takes part in elections, and in the commit of its leader's removal.
            None if self.has(Event::Failover) => {
                Links::of(vec![(server, last), (last, server)].leak())
            }
            None if self.has(Event::LeaderLeaves) => Links::NONE,
            None => self.around(&[last]),
        }
    }

    /// The links between the replicas `inside` and all others.
    fn around(&self, inside: &[u8]) -> Links {
        let outside = || (0..self.replicas).filter(|id| !inside.contains(id));
        let links = inside
            .iter()
            .flat_map(|one| outside().flat_map(|other| [(*one, other), (other, *one)]));
        Links::of(links.collect::<Vec<_>>().leak())
    }

    /// The scripts of the search, each step with the event that adds it.
    fn scripts(&self) -> Vec<Vec<(Option<Event>, Step)>> {
        let (server, second) = (self.server(), self.second());
        let (kind, [update, rival]) = self.updates();
        let ask = |ask, at| Step::Ask(ask, At::Replica(at));
        let insist = |ask, at| directive(Directive::Insist(ask, ATTEMPTS), At::Replica(at));
        // A read at a deposed leader is stale only if its successor has written.
        let is_taken_over =
            self.has(Event::RestartAll) || self.has(Event::Failover) && self.has(Event::Read);
        let [first, other] =
            if self.has_leader && is_taken_over { [second, server] } else { [server, second] };
        let read = self.read();
        let reader = if self.has(Event::RestartAll) { first } else { server };
        let mut writer = vec![(kind, ask(update, first))];
        if self.has(Event::Watch) {
            const WATCHING: Transaction = Transaction::new(&[], &[("z", Some("3"))], &["x"]);
            writer.push((Some(Event::Watch), ask(Ask::Custom(Custom(&WATCHING)), first)));
        }
        if self.has(Event::ReadElsewhere) {
            writer.push((Some(Event::ReadElsewhere), ask(read, other)));
        }
        // Without a failover, only the leader takes updates.
        let rival_at = if self.has_leader && !self.has(Event::Failover) { first } else { other };
        let leader = if self.has(Event::RestartAll) { second } else { server };
        let (spare, replaced) = (self.replicas - 1, self.members[self.members.len() - 1]);
        let follower = if self.has(Event::Lean) {
            self.last()
        } else {
            [second, server][usize::from(leader == second)]
        };
        let others = [
            (Event::Read, vec![ask(read, reader)]),
            (Event::TwoWriters, vec![ask(rival, rival_at)]),
            (
                Event::Join,
                vec![insist(Ask::AddReplica(spare - u8::from(self.has(Event::Replace))), leader)],
            ),
            (Event::Leave, vec![insist(Ask::RemoveReplica(follower), leader)]),
            (Event::LeaderLeaves, vec![insist(Ask::RemoveReplica(leader), leader)]),
            (
                Event::Replace,
                vec![
                    insist(Ask::RemoveReplica(replaced), leader),
                    insist(Ask::AddReplica(spare), leader),
                ],
            ),
        ];
        let others = others.into_iter().filter(|(event, _)| self.has(*event));
        let mut scripts: Vec<Vec<_>> = others
            .map(|(event, steps)| steps.into_iter().map(|step| (Some(event), step)).collect())
            .collect();
        if Event::have_a_writer(&self.events) {
            scripts.insert(0, writer);
        } else if let Some(operator) =
            scripts.last_mut().filter(|_| writer.len() > 1 || kind.is_some())
        {
            // The operator sends the writes itself, because a concurrent writer would multiply the
            // states.
            operator.extend(writer);
        }
        scripts
    }

    /// A read of what the updates write.
    fn read(&self) -> Ask {
        if self.has(Event::TimeOfDay) {
            return Ask::Transact(&["\0expires\0time"], &[]);
        }
        let keys = [(Event::AnotherKey, "y"), (Event::Empty, "")];
        Ask::Read(keys.into_iter().find(|(event, _)| self.has(*event)).map_or("x", |(_, key)| key))
    }

    /// The event that chooses the kind of updates, and the updates of the two writers.
    fn updates(&self) -> (Option<Event>, [Ask; 2]) {
        const SHORT: Limited = Limited { key: "x", value: Some("1"), ticks: 1 };
        // It outlasts the tick at which a wall clock is corrected.
        const LONGER: Limited = Limited { ticks: 2, ..SHORT };
        let latest = self.written.checked_sub(1).map(|last| PREPARED[last]);
        let write = Ask::Write("x", "2");
        let kinds = [
            (Event::AnotherKey, [Ask::Write("y", "1"), Ask::Write("y", "2")]),
            (Event::Delete, [Ask::Delete("x"), write]),
            (Event::Add, [Ask::Add("x", 2), Ask::Add("x", -1)]),
            (Event::CompareAndSet, ["1", "2"].map(|value| Ask::CompareAndSet("x", latest, value))),
            (Event::Take, [Ask::Take("x"); 2]),
            (
                Event::Transaction,
                [
                    Ask::Transact(&["x", "y"], &[("x", "1")]),
                    Ask::Transact(&["x", "y"], &[("y", "2")]),
                ],
            ),
            (
                Event::TimeToLive,
                [
                    Ask::Custom(Custom(if self.correction().is_some() { &LONGER } else { &SHORT })),
                    write,
                ],
            ),
            (Event::Empty, [Ask::Write("", ""), Ask::Write("", "2")]),
            (Event::TimeOfDay, [Ask::Transact(&[], &[("\0expires\0time?", "1")]); 2]),
            (Event::Set, [Ask::Exclude("x", PREPARED[0]), Ask::Include("x", PREPARED[0])]),
            (Event::Text, [Ask::Insert("x", 0, "1"), Ask::Insert("x", 0, "2")]),
        ];
        let chosen = kinds.into_iter().find(|(event, _)| self.has(*event));
        chosen.map_or((None, [Ask::Write("x", "1"), write]), |(event, updates)| {
            (Some(event), updates)
        })
    }
}

/// Wraps `directive` in a step. The leak is bounded, because a process plans its scenarios once.
pub(super) fn directive(directive: Directive, at: At) -> Step {
    Step::Ask(Ask::Custom(Custom(Box::leak(Box::new(directive)))), at)
}
