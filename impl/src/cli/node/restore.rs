//! `node restore`: creates a data folder for a replica that cannot simply start as a new, empty
//! replica (`--new`).
//!
//! `node restore` has two uses. A replica that has lost its disk can return under its old id, if
//! its protocol allows that. And the replicas of a new cluster can start with the data from a
//! backup of another cluster.

use std::path::Path;

use holdfast_models::multi_leader::certification::Certification;
use holdfast_models::multi_leader::convergent;
use holdfast_models::single_leader::{Durable, PersistentState};
use holdfast_models::vocabulary::{LogPosition, ReplicaId};

use super::staging::Staging;
use super::{Failure, lag};
use crate::config::{Cluster, ProtocolSettings};
use crate::disk::{
    Directory, DiskError, DiskIdentity, Journal, Store, Writing, inspect, is_unused, label,
};
use crate::gateway::latest_start;
use crate::hosted::Hosted;
use crate::node::RESTORED;
use crate::node::restoring::{self, blank_in_recovery, fill};
use crate::private;

pub(super) fn restore(
    cluster: &Path,
    replica: u8,
    from: Option<&Path>,
    to: &Path,
) -> Result<(), Failure> {
    let cluster = Cluster::load(cluster).map_err(Failure::of)?;
    let lost = DiskIdentity { cluster: cluster.id(), replica };
    if cluster.member(ReplicaId(replica)).is_none() {
        return Err(Failure(format!("the cluster file has no replica {replica}")));
    }
    let protocol = cluster.protocol.name();
    match (&cluster.protocol, from) {
        (ProtocolSettings::Leaderless(policy), None) => create_recovering_folder(policy, (lost, protocol), to),
        (ProtocolSettings::Convergent(policy), Some(from)) => {
            let (durable, started) = successor(policy, lost, from)?;
            make((lost, protocol), Some(&durable), started, to)
        }
        (ProtocolSettings::Convergent(policy), None) if policy.can_recover() => {
            create_recovering_folder(policy, (lost, protocol), to)
        }
        (ProtocolSettings::Convergent(_), None) => Err(Failure(
            "with these policies, an empty replica cannot merge the states of the other replicas, and would reuse the ids of \
             its earlier updates: give the data folder of another replica with --from"
                .to_owned(),
        )),
        (
            ProtocolSettings::SingleLeader(policy) | ProtocolSettings::Certification(Certification { log: policy, .. }),
            Some(from),
        ) => {
            if policy.controller().is_some() {
                let problem = "a cluster with election = \"appointed\" cannot be restored from a backup, because the state of \
                               its controller is not in the log";
                return Err(Failure(problem.to_owned()));
            }
            let mut beginning = lag::keeping_times(from, || beginning((lost, protocol), cluster.members.len(), from))?;
            if !lag::make_up(&Directory::open(from).map_err(Failure::of)?, &mut beginning) {
                eprintln!("{}: {UNTIMED}", from.display());
            }
            let store = lag::latest(&beginning);
            let last = |client| store.answered(client).map(|last| last.request);
            let beginning = PersistentState::Replica(beginning);
            make((lost, protocol), Some(&beginning), latest_start(replica, last), to)
        }
        // The controller might let the empty replica lead.
        (ProtocolSettings::SingleLeader(log) | ProtocolSettings::Certification(Certification { log, .. }), None)
            if log.controller().is_some() =>
        {
            Err(Failure(CANNOT_RECOVER.to_owned()))
        }
        (ProtocolSettings::SingleLeader(policy), None) => create_recovering_folder(policy, (lost, protocol), to),
        (ProtocolSettings::Certification(policy), None) => create_recovering_folder(policy, (lost, protocol), to),
        (ProtocolSettings::HomeRegion(policy), None) => create_recovering_folder(policy, (lost, protocol), to),
        (ProtocolSettings::Locking(policy), None) => create_recovering_folder(policy, (lost, protocol), to),
        (ProtocolSettings::Leaderless(_) | ProtocolSettings::HomeRegion(_) | ProtocolSettings::Locking(_), Some(_)) => Err(Failure(
            "leave out --from: the other replicas send their data to this replica when it starts".to_owned(),
        )),
    }
}

/// Creates an empty data folder whose replica starts in recovery, and so takes part only after it
/// has caught up from its peers.
fn create_recovering_folder<P: Hosted>(
    policy: &P,
    (lost, protocol): (DiskIdentity, &str),
    to: &Path,
) -> Result<(), Failure> {
    let Some(durable) = blank_in_recovery(policy, ReplicaId(lost.replica)) else {
        return Err(Failure(CANNOT_RECOVER.to_owned()));
    };
    make((lost, protocol), Some(&durable), 0, to)
}

const CANNOT_RECOVER: &str = "this replica cannot return with an empty disk, because it has to recover from other replicas. \
     A log needs a `rejoin` other than \"trusted\" for that, members that all store data, and elections \
     that can choose a leader without this replica. \
     See spec-docs/nodes/runbook.md#a-disk-is-lost";

const UNTIMED: &str = "this copy does not record when it was taken, so its TTLs may end early. \
     See spec-docs/nodes/runbook.md#ttls-in-a-backup";

/// The log of a replica of another cluster, with which each of `replicas` replicas of a new cluster
/// begins. The clusters must not exchange messages: in the old one, the replica may have voted
/// since.
fn beginning(
    (new, protocol): (DiskIdentity, &str),
    replicas: usize,
    from: &Path,
) -> Result<Durable, Failure> {
    let failed = |error: DiskError| Failure(format!("{}: {error}", from.display()));
    let wrong = |problem: &str| Failure(format!("{}: {problem}", from.display()));
    let directory = Directory::open(from).map_err(failed)?;
    let Some(other) = inspect(&directory).map_err(failed)?.identity else {
        return Err(wrong(
            "no replica was ever started in this folder: check the path after --from",
        ));
    };
    if other.cluster == new.cluster {
        return Err(wrong(
            "this folder belongs to the cluster that the cluster file describes. To start a new cluster from the folder, \
             change its `name` in the cluster file. To replace a lost disk of the existing cluster, leave out --from: see spec-docs/nodes/runbook.md#a-disk-is-lost",
        ));
    }
    label(&directory, protocol).map_err(failed)?;
    let store: Store<_, PersistentState> =
        Store::open(directory, other, u64::MAX, Writing::AtOnce).map_err(failed)?;
    match store.durable() {
        Some(PersistentState::Replica(durable)) => {
            match durable.members().iter().find(|member| usize::from(member.0) >= replicas) {
                Some(member) => Err(wrong(&format!(
                    "{member} is a member in this backup, but is missing from the cluster file: add it there"
                ))),
                None if is_blank(durable) => Err(wrong(
                    "it holds no data, as is normal for a witness: use the folder of another replica",
                )),
                None => Ok(durable.clone()),
            }
        }
        Some(PersistentState::Recovering { .. }) => Err(wrong(
            "this replica was still recovering and may lack writes: use the folder of another replica",
        )),
        Some(PersistentState::Controller(_)) | None => {
            Err(wrong("this folder has no log: use the folder of another replica"))
        }
    }
}

/// Whether the log has been compacted without leaving any data.
fn is_blank(durable: &Durable) -> bool {
    let Durable { log, snapshot, .. } = durable;
    log.last_position() > LogPosition::ZERO
        && log.iter().next().is_none()
        && snapshot.registers().next().is_none()
}

/// [`restoring::successor`] of the replica whose folder is `from`.
fn successor(
    policy: &convergent::Convergent,
    lost: DiskIdentity,
    from: &Path,
) -> Result<(convergent::Durable, u64), Failure> {
    let failed = |error: DiskError| Failure(format!("{}: {error}", from.display()));
    let directory = Directory::open(from).map_err(failed)?;
    let identity = inspect(&directory).map_err(failed)?.identity;
    let other =
        identity.filter(|other| other.cluster == lost.cluster && other.replica != lost.replica);
    let other = other.ok_or_else(|| {
        Failure(format!(
            "{}: --from needs the data folder of another replica of this cluster",
            from.display()
        ))
    })?;
    let store: Store<_, convergent::Durable> =
        Store::open(directory, other, u64::MAX, Writing::AtOnce).map_err(failed)?;
    let durable = store.durable().cloned().unwrap_or_default();
    restoring::successor(policy, ReplicaId(lost.replica), durable).ok_or_else(|| {
        let problem =
            "this folder lacks updates of the lost replica that other replicas have: let its node run until it has caught up, \
             or use the folder of another replica";
        Failure(format!("{}: {problem}", from.display()))
    })
}

/// Creates the data folder atomically.
fn make<J: Journal>(
    (lost, protocol): (DiskIdentity, &str),
    durable: Option<&J>,
    started: u64,
    to: &Path,
) -> Result<(), Failure> {
    let failed = |error: DiskError| Failure(format!("{}: {error}", to.display()));
    let Some(staging) = Staging::of(to) else {
        return Err(Failure(format!(
            "{}: this folder already exists: move it away, or choose another path",
            to.display()
        )));
    };
    let unfinished = &staging.unfinished;
    let directory = Directory::open(unfinished).map_err(failed)?;
    if !is_unused(&directory).map_err(failed)? {
        return Err(Failure(format!(
            "{}: an interrupted restore has left files here: remove this folder, and repeat the command",
            unfinished.display()
        )));
    }
    label(&directory, protocol).map_err(failed)?;
    private::new_file().open(unfinished.join(RESTORED)).map_err(Failure::of)?;
    fill(directory, lost, durable, started).map_err(failed)?;
    staging.finish().map_err(Failure::of)
}

#[cfg(test)]
mod tests {
    use holdfast_models::leaderless;

    use super::*;
    use crate::folder::Folder;

    /// Otherwise other replicas would take its messages for old ones.
    #[test]
    fn a_restored_replica_has_started_more_often_than_the_lost_one() {
        let lost = DiskIdentity { cluster: 1, replica: 2 };
        let folder = Folder::new("restore");
        let data = folder.0.join("data");
        let start = || {
            let directory = Directory::open(&data).expect("no other process uses it");
            let store =
                Store::<_, leaderless::Durable>::open(directory, lost, u64::MAX, Writing::AtOnce);
            store.expect("it is ours").boot()
        };
        let before = (0..5).fold(0, |_, _| start());
        std::fs::remove_dir_all(&data).expect("it is ours");
        make((lost, "leaderless"), None::<&leaderless::Durable>, 0, &data)
            .expect("it is not there");
        let after = start();
        assert!(after > before, "{after} starts after {before}");
    }
}
