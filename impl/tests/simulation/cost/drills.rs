//! Drills: what clients, operators and faults do to a cluster while its costs are measured.

use std::time::Duration;

use holdfast_models::vocabulary::{ReplicaId, ReplicaSet};
use holdfast_node::bounds::MAX_KEY;
use holdfast_node::moment::Moment;
use holdfast_node::native::Procedure;
use holdfast_node::redis::Response;

use crate::simulation::budgets::{self, Meter, Outcome, demand};
use crate::simulation::cluster::Simulation;
use crate::simulation::commands::{Words, words};
use crate::simulation::fault::Fault;
use crate::simulation::link::Capacity;
use crate::simulation::operator::Desk;
use crate::simulation::phases::{BOUND, insist};
use crate::simulation::site::{UNREAD, differing};
use crate::simulation::subject::Subject;

/// The replica behind the narrow link, and the one that waits to join. Clients ask replica 0.
pub(super) const FAR: usize = 2;
pub(super) const NEW: usize = 3;

/// The length of long values. Every protocol accepts it.
pub(super) const LONG: usize = 20_000;

/// What a write adds to its value on the wire, at most: its key, its request and the protocol's
/// metadata.
pub(super) const METADATA: usize = 150;

/// The number of long values in a large store. It exceeds what one step may handle.
const LARGE: usize = 300;

/// The pause between two pipelines of a client, which limits it to 16 MB a second. A convergent
/// replica that has missed an update applies all that arrive behind the gap in one step, so its
/// steps grow with that rate.
const CLIENT_PAUSE: Duration = Duration::from_millis(5);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Drill {
    /// Clients write faster than the narrow link carries, and then another replica crashes.
    Burst,
    /// A replica misses writes, and returns over the narrow link.
    Outage,
    /// A replica of a large store is moved to another machine.
    Move,
    /// A member is lost, and `kv replace` adds one over the narrow link while a client writes.
    Replace,
    /// Many values are written and deleted.
    Churn,
    /// A client asks for long values and reads none.
    Stall,
    /// A disk is lost twice. The first time, the machine's clock is a month ahead.
    WrongClock,
    /// Two machines return to old copies of their disks, and accept writes before they hear the
    /// third.
    TwoCopies,
    /// Many keys expire at once behind narrow links, while clients write and read.
    Expiry,
}

impl Drill {
    pub(super) const ALL: [Self; 9] = [
        Self::Burst,
        Self::Outage,
        Self::Move,
        Self::Replace,
        Self::Churn,
        Self::Stall,
        Self::WrongClock,
        Self::TwoCopies,
        Self::Expiry,
    ];
}

/// A cluster, and the conditions of its drill.
pub(super) struct DrilledCluster<P: Subject> {
    pub(super) simulation: Simulation<P>,
    pub(super) link: Capacity,
    /// The length of the values that cross the narrow link.
    pub(super) length: usize,
    /// Whether writes succeed with one replica down.
    pub(super) outlives_one: bool,
    pub(super) members: ReplicaSet,
}

impl<P: Subject> DrilledCluster<P> {
    pub(super) fn execute(&mut self, drill: Drill) -> Outcome {
        self.write(0, "first", 1, 1)?;
        match drill {
            Drill::Burst => self.burst(),
            Drill::Outage => self.outage(),
            Drill::Move => self.move_replica(),
            Drill::Replace => self.replace(),
            Drill::Churn => self.churn(),
            Drill::Stall => self.stall(),
            Drill::WrongClock => self.restore_with_a_wrong_clock(),
            Drill::TwoCopies => self.put_back_two_copies(),
            Drill::Expiry => self.expire(),
        }?;
        budgets::steps_are_short(&self.simulation)?;
        budgets::idle_is_quiet(&mut self.simulation, self.members)
    }

    fn burst(&mut self) -> Outcome {
        self.simulation.sites[FAR].link.capacity = Some(self.link);
        let (meter, epoch) = (Meter::start(&self.simulation), self.simulation.sites[0].epoch());
        let lacked = self.write_a_backlog()?;
        if self.outlives_one {
            self.simulation.keep_down(1);
        }
        self.catch_up(&meter, lacked)?;
        demand(self.simulation.sites[0].epoch() == epoch, || "election: after a burst".to_owned())?;
        self.simulation.bring_up(1);
        self.converge()
    }

    fn outage(&mut self) -> Outcome {
        self.simulation.keep_down(FAR);
        let lacked = self.write_a_backlog()?;
        self.simulation.sites[FAR].link.capacity = Some(self.link);
        let meter = Meter::start(&self.simulation);
        self.simulation.bring_up(FAR);
        self.catch_up(&meter, lacked)
    }

    /// Writes what keeps the narrow link busy for some seconds. Returns its length in bytes.
    fn write_a_backlog(&mut self) -> Result<u64, String> {
        let count = (4 * self.link.bytes_a_second as usize / self.length).min(1_000);
        self.write(0, "backlog", count, self.length)?;
        Ok((count * (self.length + METADATA)) as u64)
    }

    fn catch_up(&mut self, meter: &Meter, lacked: u64) -> Outcome {
        let since = self.simulation.now;
        self.converge()?;
        budgets::catches_up(self.simulation.now - since, lacked, self.link)?;
        meter.bytes_follow_work(&self.simulation, FAR, lacked)
    }

    fn move_replica(&mut self) -> Outcome {
        self.write(0, "large", LARGE, LONG)?;
        self.converge()?;
        self.simulation.settle(Duration::from_secs(1));
        let meter = Meter::start(&self.simulation);
        self.repair(Fault::PutBack { replica: ReplicaId(FAR as u8), after: Duration::ZERO })?;
        self.simulation.settle(Duration::from_secs(1));
        // Nothing differs, so digests are all that the replica lacks.
        let lacked = (LARGE * LONG / 300) as u64;
        (0..=FAR).try_for_each(|site| meter.bytes_follow_work(&self.simulation, site, lacked))
    }

    fn replace(&mut self) -> Outcome {
        // Most positions of the log are old and short, and most of its bytes are recent.
        self.write(0, "old", 1_500, 1)?;
        self.write(0, "recent", 4 * self.link.bytes_a_second as usize / LONG, LONG)?;
        self.simulation.keep_down(FAR);
        self.simulation.sites[FAR].is_gone = true;
        self.simulation.sites[NEW].link.capacity = Some(self.link);
        self.simulation.settle(Duration::from_secs(3));
        let (since, members) = (self.simulation.now, self.members);
        let mut desk = Desk::new(members);
        let (lost, new) = (ReplicaId(FAR as u8), ReplicaId(NEW as u8));
        let failure = desk.execute(&mut self.simulation, Procedure::Replace { lost, new }, BOUND);
        failure.map_or(Ok(()), |reason| Err(format!("unfinished replace: {reason}")))?;
        self.members = desk.members;
        self.write(0, "last", 1, 1)?;
        self.stop_writer(since)?;
        self.converge()
    }

    fn expire(&mut self) -> Outcome {
        let length = self.length.min(MAX_KEY);
        let (count, due) = (1_200_000 / length, self.simulation.now + Duration::from_secs(3));
        let key = |index| format!("expiring-{index:0width$}", width = length - 9);
        let at = (due + self.simulation.sites[0].ahead).0 / 1_000_000;
        let sets: Vec<_> =
            (0..count).map(|index| words(&format!("set {} 1 pxat {at}", key(index)))).collect();
        sets.chunks(50).try_for_each(|sets| self.insist(0, sets).map(drop))?;
        self.simulation.settle(due - self.simulation.now);
        self.simulation.sites.iter_mut().for_each(|site| site.link.capacity = Some(self.link));
        let scan = [words("dbsize")];
        // The writer adds a few keys of its own.
        while matches!(self.insist(0, &scan)?[..], [Response::Integer(left)] if left > count as i64 / 2)
        {
            demand(self.simulation.now < due + BOUND, || {
                "no expiry: most keys are left".to_owned()
            })?;
            self.simulation.settle(Duration::from_millis(500));
        }
        self.stop_writer(due)?;
        self.simulation.sites.iter_mut().for_each(|site| site.link.capacity = None);
        self.write(0, "long", 1, LONG)?;
        self.simulation.settle(Duration::from_secs(20));
        let meter = Meter::start(&self.simulation);
        self.insist(0, &[words("set short 1 px 1")])?;
        self.simulation.settle(Duration::from_millis(2));
        self.insist(0, &[words("mget short long-0")])?;
        self.converge()?;
        meter.bytes_follow_work(&self.simulation, 1, 10 * METADATA as u64)
    }

    /// Checks that the steady writer was served throughout, from `since` until now.
    fn stop_writer(&mut self, since: Moment) -> Outcome {
        let writer = &mut self.simulation.sessions[0];
        writer.is_stopped = true;
        writer.served_at.retain(|at| *at >= since);
        writer.served_at.push(self.simulation.now);
        budgets::writes_go_on(&writer.served_at)
    }

    fn churn(&mut self) -> Outcome {
        const KEYS: usize = 200;
        let keys: Vec<_> = (0..KEYS).map(|index| format!("churn-{index}")).collect();
        for _ in 0..3 {
            self.write(0, "churn", KEYS, 100)?;
            self.insist(0, &[words(&format!("del {}", keys.join(" ")))])?;
            self.simulation.settle(Duration::from_secs(1));
        }
        Ok(())
    }

    fn stall(&mut self) -> Outcome {
        self.write(0, "long", 1, LONG)?;
        self.converge()?;
        let unread = self.simulation.stall(0, &vec![words("get long-0"); 2 * UNREAD / LONG]);
        self.simulation.settle(Duration::from_secs(5));
        // The response of the last one exceeds the buffer of its own connection.
        let (absent, long) = (" absent".repeat(100), " long-0".repeat(60));
        for command in [format!("exists long-0{absent}"), format!("mget{long}")] {
            let since = self.simulation.now;
            self.insist(0, &[words(&command)])?;
            let took = self.simulation.now - since;
            demand(took < Duration::from_secs(2), || {
                format!("starved client: `{command:.20}` takes {took:.1?}")
            })?;
        }
        demand(unread.is_some_and(|it| !it.is_closed()), || "closed: the slow client".to_owned())?;
        // Its pipeline runs to its end, and each read may take a round trip.
        self.simulation.settle(Duration::from_secs(15));
        Ok(())
    }

    fn restore_with_a_wrong_clock(&mut self) -> Outcome {
        let loss = Fault::DiskLoss { replica: ReplicaId(FAR as u8) };
        self.simulation.keep_down(FAR);
        self.simulation.sites[FAR].ahead = Duration::from_hours(30 * 24);
        self.repair(loss)?;
        self.write(FAR, "ahead", 10, 1)?;
        self.converge()?;
        // After a restart of all, no replica remembers the numbers of the others' boots.
        (0..=FAR).for_each(|site| self.simulation.keep_down(site));
        self.simulation.settle(Duration::from_secs(1));
        (0..FAR).for_each(|site| self.simulation.bring_up(site));
        self.simulation.sites[FAR].ahead = Duration::ZERO;
        self.repair(loss)?;
        self.write(FAR, "in-time", 10, 1)?;
        self.expect(&["ahead", "in-time"], 10)
    }

    fn put_back_two_copies(&mut self) -> Outcome {
        self.converge()?;
        let copies = [1, FAR].map(|site| (site, self.simulation.copy(site)));
        self.write(0, "at-0", 10, 1)?;
        // Replica 1 will reuse the ids of these updates.
        self.write(1, "forgotten-at-1", 10, 1)?;
        self.converge()?;
        self.simulation
            .fail(Fault::Isolate { replica: ReplicaId(0), lasts: Duration::from_secs(5) });
        for (site, copy) in copies {
            self.simulation.lose_disk(site, copy);
        }
        [1, FAR].into_iter().for_each(|site| self.simulation.bring_up(site));
        self.write(1, "at-1", 10, 1)?;
        self.write(FAR, "at-2", 10, 1)?;
        self.simulation.settle(Duration::from_secs(10));
        self.expect(&["at-0", "forgotten-at-1", "at-1", "at-2"], 10)
    }
}

/// The steps of drills.
impl<P: Subject> DrilledCluster<P> {
    /// Sets the keys `prefix-0`, `prefix-1` and so on, some at a time.
    pub(super) fn write(
        &mut self,
        site: usize,
        prefix: &str,
        count: usize,
        length: usize,
    ) -> Outcome {
        let value = "v".repeat(length);
        let set = |index| words(&format!("set {prefix}-{index} {value}"));
        let commands: Vec<_> = (0..count).map(set).collect();
        // Few enough writes that they pass the narrow link within their deadline, where a write
        // needs all replicas.
        let at_once = if length < LONG { 50 } else { 4 };
        for commands in commands.chunks(at_once) {
            self.insist(site, commands)?;
            self.simulation.settle(CLIENT_PAUSE);
        }
        Ok(())
    }

    /// Checks that the replicas converge, and hold the first `count` keys with each of the
    /// `prefixes`.
    pub(super) fn expect(&mut self, prefixes: &[&str], count: usize) -> Outcome {
        self.converge()?;
        // Regions that read snapshots show a write some heartbeats later.
        self.simulation.settle(Duration::from_secs(1));
        prefixes.iter().try_for_each(|prefix| {
            let reads: Vec<_> = (0..count).map(|at| words(&format!("get {prefix}-{at}"))).collect();
            let missing = self.insist(0, &reads)?.iter().filter(|it| **it == Response::Nil).count();
            demand(missing == 0, || format!("lost writes: {missing} keys `{prefix}` are gone"))
        })
    }

    pub(super) fn insist(
        &mut self,
        site: usize,
        commands: &[Words],
    ) -> Result<Vec<Response>, String> {
        let is_served = |response: &Response| !matches!(response, Response::Error(_));
        insist(&mut self.simulation, ReplicaId(site as u8), commands, is_served)
            .map_err(|last| format!("no progress: `{}` at {site} gets {last}", commands[0][0]))
    }

    pub(super) fn repair(&mut self, fault: Fault) -> Outcome {
        self.simulation.fail(fault);
        let is_ready = self.simulation.run_until(BOUND, |simulation| simulation.repair.is_none());
        demand(is_ready, || format!("no recovery: {fault}"))
    }

    /// Waits until the members that run are ready, and hold the same data.
    pub(super) fn converge(&mut self) -> Outcome {
        let deadline = self.simulation.now + BOUND;
        loop {
            let sites = &self.simulation.sites;
            let running = sites.iter().filter(|it| self.members.contains(it.me) && !it.stays_down);
            let late = running.into_iter().find(|site| !site.is_ready());
            let late = late.map(|site| format!("not ready: {}", site.me));
            match late.or_else(|| differing(sites, self.members)) {
                None => return Ok(()),
                Some(reason) if self.simulation.now > deadline => return Err(reason),
                Some(_) => self.simulation.settle(Duration::from_millis(200)),
            }
        }
    }
}
