//! Simulated clients that compete for locks with TTLs. The reference of the model checker checks
//! their answers in real time.
//!
//! Each request has a new connection, so nothing depends on a session.

use std::time::Duration;

use holdfast_models::vocabulary::{
    Key, Only, Operation, Outcome, Refusal, ReplicaId, Timed, Timestamp, Token, Until, Value,
};
use holdfast_node::bounds::MAX_KEY;
use holdfast_node::config::Limits;
use holdfast_node::moment::Moment;
use holdfast_node::random::Random;
use holdfast_node::redis::Response;
use holdfast_reference::consistency::{History, OperationId};
use holdfast_reference::{Consistency, Freshness, Reference, Verdict};

use super::session::Link;
use super::{Simulation, UNDECIDED, What};
use crate::simulation::chance::{any, millis};
use crate::simulation::commands::{Words, words};
use crate::simulation::plan::Plan;
use crate::simulation::reference::{is_open, is_refusal, shown};
use crate::simulation::subject::Subject;

/// The number of recent locks in use. Clients regularly move on to a new lock. That keeps each
/// history short enough to check.
const IN_USE: usize = 3;
const REQUESTS: u64 = 40;

/// By how many milliseconds a TTL may end early, because each replica rounds its clock.
const ROUNDING: u64 = 3;

const SCRIPT: &str = "return redis.call(ARGV[1], KEYS[1], unpack(ARGV, 2))";
const OWNER_AND_TTL: &str = "return {redis.call('get', KEYS[1]), redis.call('pttl', KEYS[1])}";

pub(super) struct Locks {
    random: Random,
    all: Vec<Lock>,
    requests: u64,
    /// For each client, its connection with the request that it waits for.
    pending: Vec<Option<(Link, usize, OperationId)>>,
    /// The site to which each client connects. `moves` is how often a client switches, per thousand
    /// requests.
    sites: Vec<Option<usize>>,
    moves: u64,
    /// The lock that has just got a new TTL, which the next request reads.
    renewed: Option<usize>,
    is_stopped: bool,
    /// The latest time that a wall clock has shown before it was set.
    latest_time: Duration,
}

struct Lock {
    name: String,
    history: History,
    /// How far any wall clock was ahead since its first request.
    fastest: Duration,
    /// The reads that have found an owner, each with the time by which the lock would have ended
    /// according to `PTTL`.
    ends: Vec<(OperationId, Value, u64)>,
}

impl Locks {
    pub(super) fn new<P>(plan: &Plan<P>) -> Self {
        let pending = (0..plan.lockers).map(|_| None).collect();
        let mut random = Random::new(plan.seed);
        Self {
            sites: vec![None; plan.lockers],
            moves: any(&mut random, &[10, 50, 1_000]),
            random,
            all: Vec::new(),
            requests: 0,
            renewed: None,
            pending,
            is_stopped: false,
            latest_time: Duration::ZERO,
        }
    }

    /// Notes that a wall clock, which has shown the time `shown`, is set to be `ahead`.
    pub(super) fn note_clock(&mut self, shown: Duration, ahead: Duration) {
        self.latest_time = self.latest_time.max(shown);
        self.all.iter_mut().for_each(|lock| lock.fastest = lock.fastest.max(ahead));
    }

    /// A command for the lock with this index, and what it means.
    fn draw(&mut self, lock: usize, time_of_day: u64) -> (Words, Operation) {
        let Self { random, all, requests, .. } = self;
        let (name, key, owner) = (&all[lock].name, Key::from("lock"), requests.to_string());
        let longest = any(random, &[3, 100, 1_000, 1_000, 3_000, 10_000, 100_000_000]);
        let ttl = 1 + random.below(longest);
        let (at, time, until) = match random.below(4) {
            0 => ("at", time_of_day + ttl, Until::At(Timestamp(time_of_day + ttl))),
            _ => ("", ttl, Until::After(ttl)),
        };
        let timed =
            |value, only| Timed { key: key.clone(), value, until, only, tells: false }.operation();
        let (command, operation) = match random.below(15) {
            0 | 6 => (format!("getdel {name}"), Operation::Take { key }),
            1 | 7 => (format!("pexpire{at} {name} {time}"), timed(None, Only::Always)),
            2 | 3 => (format!("get {name}"), Operation::Read { key }),
            4 => {
                return (
                    words(&format!("mget {name} {}", all[lock.saturating_sub(1)].name)),
                    Operation::Read { key },
                );
            }
            5 => return all[lock].inspection(),
            _ => (
                format!("set {name} {owner} nx px{at} {time}"),
                timed(Some(owner.as_str().into()), Only::IfAbsent),
            ),
        };
        let mut command = words(&command);
        if random.per_mille(200) {
            command.swap(0, 1);
            command.splice(..0, ["eval", SCRIPT, "1"].map(str::to_owned));
        }
        (command, operation)
    }
}

impl Lock {
    fn inspection(&self) -> (Words, Operation) {
        (
            ["eval", OWNER_AND_TTL, "1", &self.name].map(str::to_owned).into(),
            Operation::Read { key: "lock".into() },
        )
    }

    fn complete(
        &mut self,
        id: OperationId,
        response: &Response,
        now: Moment,
    ) -> Result<(), String> {
        let is_timed =
            Timed::of(&self.history.sessions()[id.session][id.index].operation).is_some();
        let outcome = match response {
            _ if is_open(response) => return Ok(()),
            _ if is_refusal(response) => Outcome::Refused(Refusal::Unavailable),
            Response::Array(values) => {
                if let [Response::Bulk(owner), Response::Integer(left)] = &values[..] {
                    self.ends.push((id, owner[..].into(), ticks(now).saturating_add_signed(*left)));
                }
                return self.complete(id, &values[0], now);
            }
            it if is_timed && [Response::OK, Response::Integer(1)].contains(it) => {
                Outcome::Swapped(true)
            }
            Response::Nil | Response::Integer(0) if is_timed => Outcome::Swapped(false),
            Response::Nil => Outcome::Found(None),
            Response::Bulk(value) => Outcome::Found(Some(value[..].into())),
            other => {
                return Err(format!("wrong response: a request for a lock gets {}", shown(other)));
            }
        };
        self.history.complete_at(
            id,
            outcome,
            ticks(now) + ROUNDING,
            ReplicaId(0),
            Token::default(),
        );
        Ok(())
    }

    /// The earliest end that `read` may find for the lock of this owner: that of the owner's `SET`,
    /// or of a `PEXPIRE` in between.
    fn earliest_end(&self, read: OperationId, owner: &Value) -> Option<u64> {
        let span = |id| {
            self.history
                .details(id)
                .map(|it| it.invoked..it.answer.map_or(u64::MAX, |answer| answer.time))
        };
        let requests = self.history.operations().filter(|(_, it)| {
            !it.changed_nothing() && it.outcome() != Some(&Outcome::Swapped(false))
        });
        let requests: Vec<_> =
            requests.filter_map(|(id, it)| Some((span(id)?, Timed::of(&it.operation)?))).collect();
        let (set, _) = requests.iter().find(|(_, timed)| timed.value.as_ref() == Some(owner))?;
        let read = span(read)?;
        let ends = requests.iter().filter_map(|(span, timed)| match timed.until {
            _ if timed.value.as_ref().is_some_and(|value| value != owner) => None,
            _ if span.end < set.start || read.end < span.start => None,
            Until::After(ttl) => Some(span.start + ttl),
            Until::At(time) => Some(time.0 - self.fastest.as_millis() as u64),
            _ => None,
        });
        ends.min()
    }

    /// An absolute deadline is only checked not to pass early, because a read may be stale.
    fn check(&self, reference: Reference) -> Result<(), String> {
        // Few reads fall between an early end and the right one, but every `PTTL` shows the
        // difference.
        for (read, owner, end) in &self.ends {
            let early = self.earliest_end(*read, owner).unwrap_or(0).saturating_sub(*end);
            if early > ROUNDING {
                return Err(format!(
                    "short lock: by `PTTL`, the lock of {owner} ends {early} ms early"
                ));
            }
        }
        let reference = reference.with_wall_clocks(i64::MIN / 2, self.fastest.as_millis() as i64);
        let verdict = reference.check(&self.history);
        UNDECIDED.set(UNDECIDED.get() + usize::from(verdict == Verdict::Undecided));
        let Verdict::Wrong(wrong) = verdict else { return Ok(()) };
        let mut records: Vec<_> = self
            .history
            .operations()
            .filter(|(id, it)| *id == wrong.id || it.operation.is_update() && !it.changed_nothing())
            .collect();
        records.sort_by_key(|(_, record)| record.invoked);
        let lines = records.into_iter().map(|(id, record)| {
            let times = self
                .history
                .details(id)
                .map(|it| (it.invoked, it.answer.map(|answer| answer.time)));
            let outcome = record.outcome().map_or("no answer".to_owned(), ToString::to_string);
            format!(
                "\n{} {times:?} {}: {outcome}",
                if id == wrong.id { '✗' } else { ' ' },
                record.operation
            )
        });
        Err(format!("wrong lock: {}{}", wrong.reason, lines.collect::<String>()))
    }
}

const fn ticks(at: Moment) -> u64 {
    at.0 / 1_000_000
}

impl<P: Subject> Simulation<P> {
    /// Lets a client send its next request.
    pub(super) fn use_lock(&mut self, client: usize) {
        if self.locks.is_stopped {
            return;
        }
        // If all clients moved all the time, they would soon all wait at a paused node.
        let Locks { random, sites, moves, .. } = &mut self.locks;
        let site = sites[client].take().filter(|_| !random.per_mille(*moves));
        let site = site.unwrap_or_else(|| random.below(self.sites.len() as u64) as usize);
        let Some(link) = self.connect(site) else {
            return self.after(Duration::from_millis(20), What::Locker(client));
        };
        let locks = &mut self.locks;
        if locks.requests.is_multiple_of(REQUESTS) {
            let has_room = self.plan.narrow.is_none() && self.plan.limits == Limits::default();
            let length = if has_room { any(&mut locks.random, &[0, 0, 0, MAX_KEY]) } else { 0 };
            let name = format!("{:-<length$}", format!("lock-{}", locks.all.len()));
            let fastest = self.sites.iter().map(|site| site.ahead).max().unwrap_or_default();
            // The manual says that the time of scripts can hide a step back of up to a second.
            let hidden = locks.latest_time.saturating_sub(self.now - Moment(0));
            let fastest = hidden.clamp(fastest, fastest + Duration::from_secs(1));
            locks.all.push(Lock {
                name,
                history: History::detailed(self.plan.lockers),
                fastest,
                ends: Vec::new(),
            });
        }
        locks.requests += 1;
        locks.sites[client] = Some(site);
        let lock = locks.all.len().saturating_sub(1 + locks.random.below(IN_USE as u64) as usize);
        let (lock, (command, operation)) = match locks.renewed.take() {
            Some(renewed) => (renewed, locks.all[renewed].inspection()),
            None => (lock, locks.draw(lock, ticks(self.now + self.sites[site].ahead))),
        };
        let id = locks.all[lock].history.invoke_at(client, operation, ticks(self.now));
        link.send([&command].into_iter());
        self.sites[site].poke(link.id);
        locks.pending[client] = Some((link, lock, id));
    }

    /// Records the response of a client, once it has come.
    pub(super) fn read_lock(&mut self, client: usize) {
        let Some((link, lock, id)) = self.locks.pending[client].take_if(|(link, ..)| link.has(1))
        else {
            return;
        };
        if let Some(response) = link.responses.first()
            && let Err(reason) = self.locks.all[lock].complete(id, response, self.now)
        {
            self.violate(reason);
        }
        if link.responses == [Response::OK] || link.responses == [Response::Integer(1)] {
            self.locks.renewed = Some(lock);
        }
        let pause = millis(&mut self.locks.random, 100);
        self.after(pause, What::Locker(client));
    }

    /// Lets the clients send no further request. Returns whether all have their responses.
    pub(crate) fn stop_lockers(&mut self) -> bool {
        self.locks.is_stopped = true;
        self.locks.pending.iter().all(Option::is_none)
    }

    /// Lets the shorter TTLs end in a cluster that has recovered, reads and frees each lock at
    /// `site`, and checks all answers.
    pub(crate) fn audit_locks(&mut self, site: usize) -> Result<(), String> {
        if self.locks.all.is_empty() {
            return Ok(());
        }
        // A follower's cluster time is behind by the delay of a message.
        let recovered = ticks(self.now + Duration::from_secs(1));
        self.settle(Duration::from_secs(3));
        let consistency = if P::IS_LINEARIZABLE {
            Consistency::LINEARIZABLE
        } else {
            Consistency::SnapshotIsolation(Freshness::Any)
        };
        let (mut locks, since) = (std::mem::take(&mut self.locks.all), ticks(self.now));
        let reads: Vec<_> = locks.iter().map(|lock| words(&format!("get {}", lock.name))).collect();
        let responses = self.ask(site, &reads).unwrap_or_default();
        let answered = self.now;
        // A cluster is not idle while long keys expire.
        self.ask(
            site,
            &Vec::from_iter(locks.iter().map(|lock| words(&format!("del {}", lock.name)))),
        );
        if self.reference.is_void {
            return Ok(());
        }
        locks.iter_mut().enumerate().try_for_each(|(index, lock)| {
            let read = Operation::Read { key: "lock".into() };
            // This answer separates the final read from the requests that are still open.
            let barrier = lock.history.invoke(0, read.clone());
            lock.history.complete(barrier, Outcome::Refused(Refusal::Unavailable));
            let id = lock.history.invoke_at(0, read, since);
            responses.get(index).map_or(Ok(()), |it| lock.complete(id, it, answered))?;
            lock.check(
                Reference::new(consistency)
                    .recovered_before(lock.history.sessions()[0][id.index].invoked, recovered),
            )
        })
    }
}
