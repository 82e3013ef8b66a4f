//! Determines the members of a cluster whose cluster file has been edited since the cluster first
//! started.
//!
//! Quorums consist of the initial members until the log records a membership change. If replicas
//! that were added to the cluster file later counted themselves as members, they could outvote the
//! replicas that have the data. The same danger arises if the file lists a former witness (a
//! replica that votes but stores no data) as a full replica.

use std::borrow::Cow;
use std::sync::mpsc::{Sender, channel};
use std::thread::JoinHandle;

use holdfast_models::vocabulary::{ReplicaId, ReplicaSet};

use super::{Options, StartError, disk};
use crate::config::{Chosen, Cluster};
use crate::disk::{Directory, DiskError, LABEL, first_members, heard, label_heard, lacks_data};

/// The initial members according to the cluster file.
pub(super) fn first_of(cluster: &Cluster<impl Chosen>) -> ReplicaSet {
    cluster.protocol.first_members(cluster.members.len() as u8)
}

/// The configuration with the initial members that the data folder records, which override the
/// cluster file.
///
/// # Errors
/// If the protocol does not allow the file to list other members, or the replica was a witness.
pub(super) fn as_begun<'a, F: Chosen + Clone>(
    cluster: &'a Cluster<F>,
    options: &Options,
) -> Result<Cow<'a, Cluster<F>>, StartError> {
    let label = label(options);
    let foreign = |reason| disk(options)(DiskError::Foreign { file: LABEL.to_owned(), reason });
    if lacks_data(&label) && !cluster.protocol.is_witness(options.me) {
        return Err(foreign(format!(
            "{me} was a witness and has no data: keep it among the `witnesses` of the cluster file, or replace it by a new \
             replica with `kv replace`",
            me = options.me
        )));
    }
    let said = first_of(cluster);
    let Some(first) = first_members(&label).filter(|first| *first != said) else {
        return Ok(Cow::Borrowed(cluster));
    };
    let (first_ones, said) = (listed(first), listed(said));
    let Some(protocol) = cluster.protocol.begun_with(first) else {
        return Err(foreign(format!(
            "this cluster began with the replicas {first_ones}, and the cluster file says {said}. With different replicas, a \
             quorum could miss acknowledged data: restore the original list in the cluster file"
        )));
    };
    tracing::error!(
        "this cluster began with the replicas {first_ones}, and keeps them as its initial members, although the cluster file \
         says {said}. Add members = {first_ones} under [policies] of the file on every machine, and then add the new replicas \
         with `kv join`"
    );
    Ok(Cow::Owned(Cluster { protocol, ..cluster.clone() }))
}

/// Records on disk which peers have sent messages, so that a peer that later claims to be new is
/// known to have lost its disk. A separate thread writes the file, because the disk may hang.
pub(super) struct Meetings(Option<(Sender<ReplicaId>, JoinHandle<()>)>);

impl Meetings {
    pub(super) fn noted_in(directory: Directory) -> Self {
        let (sender, met) = channel();
        let writer = std::thread::spawn(move || {
            for other in met {
                if let Err(error) = label_heard(&directory, ReplicaSet::EMPTY.with(other)) {
                    tracing::warn!(%error, "the first contact with another replica cannot be recorded in the data folder");
                }
            }
        });
        Self(Some((sender, writer)))
    }

    pub(super) fn note(&self, other: ReplicaId) {
        // Ignored: the thread ends only after this sender.
        let _ = self.0.as_ref().map(|(sender, _)| sender.send(other));
    }
}

impl Drop for Meetings {
    fn drop(&mut self) {
        if let Some((sender, writer)) = self.0.take() {
            drop(sender);
            // Ignored: a panic has been printed.
            let _ = writer.join();
        }
    }
}

/// The peers from which this replica has received messages in earlier boots.
pub(super) fn met(options: &Options) -> ReplicaSet {
    heard(&label(options))
}

/// The data folder's label, or an empty string if it cannot be read. Opening the folder reports
/// that error.
fn label(options: &Options) -> String {
    std::fs::read_to_string(options.data.join(LABEL)).unwrap_or_default()
}

/// The ids as a cluster file has them.
fn listed(members: ReplicaSet) -> String {
    let ids: Vec<_> = members.iter().map(|id| id.0).collect();
    format!("{ids:?}")
}
