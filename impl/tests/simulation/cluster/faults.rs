//! Applies faults to the simulated cluster, and repairs disks as an operator would.

use std::time::Duration;

use holdfast_models::vocabulary::{ReplicaId, ReplicaSet};
use holdfast_node::disk::{CrashDamage, Disk, FaultyDisk, Store, Writing, mark_as_copy};
use holdfast_node::moment::Moment;
use holdfast_node::node::restoring::fill;
use holdfast_node::random::Random;

use super::{Simulation, What};
use crate::simulation::fault::Fault;
use crate::simulation::site::Site;
use crate::simulation::sockets::set_clock;
use crate::simulation::subject::Subject;

/// What is left to do about the disk of a site.
pub(crate) enum Repair {
    /// A rollback to a copy, with the peers that the copy knows and the time for which the replica
    /// is isolated.
    PutBack(usize, (FaultyDisk, ReplicaSet), Duration),
    Restore(usize),
    AwaitReady(usize),
}

/// The interval at which the operator checks on a repair.
const LOOKED_AT_EVERY: Duration = Duration::from_millis(500);

impl<P: Subject> Simulation<P> {
    pub(crate) fn fail(&mut self, fault: Fault) {
        let (now, at) = (self.now, |replica: ReplicaId| usize::from(replica.0));
        match fault {
            Fault::Crash { replica, damage, down } => {
                if self.sites[at(replica)].crash(damage, &mut self.random) {
                    self.after(down, What::Start(at(replica)));
                }
            }
            Fault::CrashAll { damage, down } => {
                for replica in (0..self.plan.policy.replicas()).map(ReplicaId) {
                    self.fail(Fault::Crash { replica, damage, down });
                }
            }
            Fault::Outage { replica } => self.keep_down(at(replica)),
            Fault::Disk { replica, operation, fault, damage, down } => {
                self.sites[at(replica)].spoil(operation, fault, (damage, down));
            }
            Fault::Cut { from, to, both_ways, lasts } => {
                self.sites[at(from)].cut_to[at(to)] = now + lasts;
                if both_ways {
                    self.sites[at(to)].cut_to[at(from)] = now + lasts;
                }
            }
            Fault::Isolate { replica, lasts } => {
                let site = &mut self.sites[at(replica)];
                (site.mute_until, site.deaf_until) = (now + lasts, now + lasts);
            }
            Fault::Pause { replica, lasts } => {
                self.sites[at(replica)].pause(now, self.random.below(8), lasts)
            }
            Fault::SetClock { replica, ahead } => {
                let sites =
                    self.sites.iter_mut().filter(|site| replica.is_none_or(|id| id == site.me));
                for site in sites {
                    let shown = now - Moment(0) + std::mem::replace(&mut site.ahead, ahead);
                    self.locks.note_clock(shown, ahead);
                }
            }
            Fault::PutBack { .. } | Fault::WrittenOver { .. } | Fault::DiskLoss { .. }
                if self.repair.is_some() => {}
            Fault::PutBack { replica, after } => {
                let copy = self.copy(at(replica));
                mark_as_copy(&copy.0).expect("the copy does not fail");
                self.repair = Some(Repair::PutBack(at(replica), copy, Duration::ZERO));
                self.after(after, What::Repair);
            }
            Fault::WrittenOver { replica, after, is_alone_for } => {
                let copy = self.copy(at(replica));
                self.repair = Some(Repair::PutBack(at(replica), copy, is_alone_for));
                self.after(after, What::Repair);
            }
            Fault::DiskLoss { replica } => {
                self.lose_disk(at(replica), (FaultyDisk::default(), ReplicaSet::EMPTY));
                self.repair = Some(Repair::Restore(at(replica)));
                self.after(self.plan.round_trip() + LOOKED_AT_EVERY, What::Repair);
            }
        }
    }

    pub(crate) fn copy(&mut self, site: usize) -> (FaultyDisk, ReplicaSet) {
        let copy = self.sites[site].disk.copy();
        copy.crash(CrashDamage::Kept, &mut self.random);
        (copy, *self.sites[site].met.lock().expect("there is one thread"))
    }

    pub(crate) fn keep_down(&mut self, site: usize) {
        self.sites[site].crash(CrashDamage::Lost, &mut self.random);
        self.sites[site].stays_down = true;
    }

    /// Lets a site start again that was kept down, unless it has no disk.
    pub(crate) fn bring_up(&mut self, site: usize) {
        let has_no_disk = matches!(self.repair, Some(Repair::Restore(lost)) if lost == site);
        self.sites[site].stays_down = self.sites[site].is_gone || has_no_disk;
        self.start(site);
    }

    pub(crate) fn lose_disk(&mut self, site: usize, (disk, met): (FaultyDisk, ReplicaSet)) {
        self.keep_down(site);
        let survivors = self.sites.iter().filter(|other| other.me != self.sites[site].me);
        let survivors: Vec<_> = survivors.filter_map(|it| durable(it, CrashDamage::Lost)).collect();
        let lost = durable(&self.sites[site], CrashDamage::Kept);
        match lost
            .map_or(Some(Vec::new()), |lost| self.plan.policy.keys_at_stake(&lost, &survivors))
        {
            Some(keys) => self.reference.excused.extend(keys.iter().map(ToString::to_string)),
            None => self.reference.is_void = true,
        }
        (self.sites[site].disk, self.sites[site].has_forgotten) = (disk, true);
        self.sites[site].losses += 1;
        // A peer that the copy's last boot had not reached cannot confirm that this boot has run on
        // the original.
        let others = self.plan.policy.members().without(self.sites[site].me);
        let reached = store(&self.sites[site], CrashDamage::Kept).map(|it| it.reached_peers());
        self.was_misled |=
            P::EXPIRES && reached.is_some_and(|it| !it.is_empty() && !others.is_subset(it));
        *self.sites[site].met.lock().expect("there is one thread") = met;
    }

    /// A replica on an old copy can be ready although its recovery is still to come.
    fn is_repaired(&self, site: usize) -> bool {
        let site = &self.sites[site];
        site.is_ready() && (!site.has_forgotten || self.is_fault_free)
    }

    /// Stops judging what the runbook gives up after a site has run on an old copy.
    pub(super) fn excuse_old_copy(&mut self, site: usize) {
        let site = &self.sites[site];
        self.was_misled |= site.may_mislead_a_peer();
        self.reference.is_void |= site.misleads_a_peer();
        if site.losses > 0
            && let Ok(list) = site.disk.read("unrepeated-writes")
        {
            let list = String::from_utf8_lossy(&list);
            self.reference
                .excused
                .extend(list.lines().filter_map(|it| it.split('"').nth(1)).map(str::to_owned));
        }
    }

    pub(crate) fn go_on_repairing(&mut self) {
        match self.repair.take() {
            None => return,
            Some(Repair::AwaitReady(site)) if self.is_repaired(site) => return,
            Some(Repair::AwaitReady(site)) => self.repair = Some(Repair::AwaitReady(site)),
            Some(Repair::PutBack(site, copy, lasts)) => {
                self.lose_disk(site, copy);
                if !lasts.is_zero() {
                    self.fail(Fault::Isolate { replica: self.sites[site].me, lasts });
                }
                self.repair = Some(Repair::AwaitReady(site));
                self.bring_up(site);
            }
            Some(Repair::Restore(site)) => {
                let is_made = self.restore(site).is_some();
                self.repair =
                    Some(if is_made { Repair::AwaitReady(site) } else { Repair::Restore(site) });
                self.bring_up(site);
            }
        }
        self.after(LOOKED_AT_EVERY, What::Repair);
    }

    /// `node restore`, with copies of the other folders at hand.
    fn restore(&mut self, lost: usize) -> Option<()> {
        set_clock(self.now, self.sites[lost].ahead);
        let me = self.sites[lost].me;
        let others = self.sites.iter().filter(|site| site.me != me);
        let others: Option<Vec<_>> = others.map(|site| durable(site, CrashDamage::Kept)).collect();
        let (durable, started) = self.plan.policy.restored(me, others?)?;
        let site = &mut self.sites[lost];
        (site.disk, site.is_restored) = (FaultyDisk::default(), true);
        fill(site.disk.clone(), site.identity(), Some(&durable), started).ok()
    }
}

/// What the disk of a site would hold after a crash.
fn durable<P: Subject>(site: &Site<P>, damage: CrashDamage) -> Option<P::Durable> {
    store(site, damage)?.durable().cloned()
}

/// The store on a copy of a site's disk, after a crash.
fn store<P: Subject>(site: &Site<P>, damage: CrashDamage) -> Option<Store<FaultyDisk, P::Durable>> {
    let copy = site.disk.copy();
    // This also drops the error that is planned for the original.
    copy.crash(damage, &mut Random::new(0));
    Store::open(copy, site.identity(), u64::MAX, Writing::AtOnce).ok()
}
