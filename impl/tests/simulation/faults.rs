//! Faults: what they are, how they are told, and what they do to a world.

use std::fmt;
use std::time::Duration;

use holdfast_models::vocabulary::{ReplicaId, ReplicaSet};
use holdfast_node::disk::{CrashDamage, FaultyDisk, Injected, Store, Writing, mark_as_copy};
use holdfast_node::node::restoring::fill;
use holdfast_node::random::Random;

use super::site::Site;
use super::sockets::set_clock;
use super::subject::Subject;
use super::world::{What, World};

#[derive(Clone, Copy, Debug)]
pub(crate) enum Fault {
    /// A crash of the process, or of the machine if unsynced data is damaged. The replica restarts after a while.
    Crash { replica: ReplicaId, damage: CrashDamage, down: Duration },
    /// The same at all replicas at once.
    CrashAll { damage: CrashDamage, down: Duration },
    /// A crash after which the replica is down until faults end.
    Outage { replica: ReplicaId },
    /// An error of a disk operation, after a number of others. The process stops.
    Disk {
        replica: ReplicaId,
        operation: u64,
        fault: Injected,
        damage: CrashDamage,
        down: Duration,
    },
    /// A partition of the link from one replica to another, or in both directions.
    Cut { from: ReplicaId, to: ReplicaId, both_ways: bool, lasts: Duration },
    /// An isolated replica.
    Isolate { replica: ReplicaId, lasts: Duration },
    /// A replica that pauses, and continues without noticing.
    Pause { replica: ReplicaId, lasts: Duration },
    /// `node backup`, whose copy is put back later.
    PutBack { replica: ReplicaId, after: Duration },
    /// A lost disk, for which `node restore` makes a new one.
    DiskLoss { replica: ReplicaId },
}

/// What is left to do about the disk of a site.
pub(crate) enum Repair {
    PutBack(usize, FaultyDisk, ReplicaSet),
    Restore(usize),
    AwaitReady(usize),
}

/// The pause between two looks of an operator at a repair.
const LOOKED_AT_EVERY: Duration = Duration::from_millis(500);

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let unsynced = |damage| match damage {
            CrashDamage::Kept => "unsynced data survives",
            CrashDamage::Lost => "unsynced data is lost",
            CrashDamage::Torn => "unsynced data is torn",
            CrashDamage::Reordered => "some unsynced sectors survive",
        };
        match *self {
            Self::Crash { replica, damage, down } => {
                write!(f, "{replica} is down for {down:?}; {}", unsynced(damage))
            }
            Self::CrashAll { damage, down } => {
                write!(f, "all are down for {down:?}; {}", unsynced(damage))
            }
            Self::Outage { replica } => write!(f, "{replica} is down until faults end"),
            Self::Disk { replica, operation, fault, damage, down } => {
                let how = if fault == Injected::Full { "finds no room" } else { "fails" };
                write!(
                    f,
                    "disk operation {operation} of {replica} {how}, so it is down for {down:?}; {}",
                    unsynced(damage)
                )
            }
            Self::Cut { from, to, both_ways, lasts } => {
                let back = if both_ways { ", nor back," } else { "" };
                write!(f, "nothing gets from {from} to {to}{back} for {lasts:?}")
            }
            Self::Isolate { replica, lasts } => write!(f, "{replica} is cut off for {lasts:?}"),
            Self::Pause { replica, lasts } => write!(f, "{replica} pauses for {lasts:?}"),
            Self::PutBack { replica, after } => {
                write!(f, "the folder of {replica} is copied, and put back after {after:?}")
            }
            Self::DiskLoss { replica } => write!(f, "{replica} loses its disk, and is restored"),
        }
    }
}

impl<P: Subject> World<P> {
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
            Fault::Pause { replica, lasts } => self.sites[at(replica)].paused_until = now + lasts,
            Fault::PutBack { .. } | Fault::DiskLoss { .. } if self.repair.is_some() => {}
            Fault::PutBack { replica, after } => {
                let site = &self.sites[at(replica)];
                let (copy, met) =
                    (site.disk.copy(), *site.met.lock().expect("there is one thread"));
                copy.crash(CrashDamage::Kept, &mut self.random);
                mark_as_copy(&copy).expect("the copy does not fail");
                self.repair = Some(Repair::PutBack(at(replica), copy, met));
                self.after(after, What::Repair);
            }
            Fault::DiskLoss { replica } => {
                self.lose_disk(at(replica), (FaultyDisk::default(), ReplicaSet::EMPTY));
                self.repair = Some(Repair::Restore(at(replica)));
                self.after(self.plan.round_trip() + LOOKED_AT_EVERY, What::Repair);
            }
        }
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

    fn lose_disk(&mut self, site: usize, (disk, met): (FaultyDisk, ReplicaSet)) {
        self.keep_down(site);
        self.sites[site].disk = disk;
        *self.sites[site].met.lock().expect("there is one thread") = met;
        self.reference.is_void |= P::ACKNOWLEDGES_ALONE;
    }

    pub(crate) fn go_on_repairing(&mut self) {
        match self.repair.take() {
            None => return,
            Some(Repair::AwaitReady(site)) if self.sites[site].is_ready() => return,
            Some(Repair::AwaitReady(site)) => self.repair = Some(Repair::AwaitReady(site)),
            Some(Repair::PutBack(site, copy, met)) => {
                self.lose_disk(site, (copy, met));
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
        set_clock(self.now);
        let durable = |site: &Site<P>| {
            let copy = site.disk.copy();
            // Without the error that is planned for the original.
            copy.crash(CrashDamage::Kept, &mut Random::new(0));
            let store = Store::open(copy, site.identity(), u64::MAX, Writing::AtOnce);
            store.ok()?.durable().cloned()
        };
        let me = self.sites[lost].me;
        let others: Option<Vec<_>> =
            self.sites.iter().filter(|site| site.me != me).map(durable).collect();
        let (durable, started) = self.plan.policy.restored(me, others?)?;
        let site = &mut self.sites[lost];
        (site.disk, site.is_restored) = (FaultyDisk::default(), true);
        fill(site.disk.clone(), site.identity(), Some(&durable), started).ok()
    }
}
