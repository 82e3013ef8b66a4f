//! The simulated faults, and their descriptions.

use std::fmt;
use std::time::Duration;

use holdfast_models::vocabulary::ReplicaId;
use holdfast_node::disk::{CrashDamage, Injected};

#[derive(Clone, Copy, Debug)]
pub(crate) enum Fault {
    /// A crash of the process, or of the machine if unsynced data is damaged. The replica restarts
    /// after a while.
    Crash { replica: ReplicaId, damage: CrashDamage, down: Duration },
    /// A crash of all replicas at once.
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
    /// A step of the wall clock of one replica, or of all, after which it is ahead by `ahead`.
    SetClock { replica: Option<ReplicaId>, ahead: Duration },
    /// `node backup`, whose copy is put back later.
    PutBack { replica: ReplicaId, after: Duration },
    /// A rollback to a copy that looks intact, such as the snapshot of a virtual machine. The
    /// replica is cut off when it starts on it.
    WrittenOver { replica: ReplicaId, after: Duration, is_alone_for: Duration },
    /// A lost disk, for which `node restore` makes a new one.
    DiskLoss { replica: ReplicaId },
}

impl Fault {
    pub(crate) const fn loses_synced_data(self) -> bool {
        matches!(self, Self::PutBack { .. } | Self::WrittenOver { .. } | Self::DiskLoss { .. })
    }
}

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
            Self::SetClock { replica: Some(replica), ahead } => {
                write!(f, "the clock of {replica} is set {ahead:?} ahead")
            }
            Self::SetClock { replica: None, ahead } => {
                write!(f, "all clocks are set {ahead:?} ahead")
            }
            Self::PutBack { replica, after } => {
                write!(f, "the folder of {replica} is copied, and put back after {after:?}")
            }
            Self::WrittenOver { replica, after, is_alone_for } => write!(
                f,
                "the machine of {replica} returns after {after:?} to what it is now, and is cut off for {is_alone_for:?}"
            ),
            Self::DiskLoss { replica } => write!(f, "{replica} loses its disk, and is restored"),
        }
    }
}
