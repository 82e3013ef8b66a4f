//! The label (metadata) of a data folder. The label records which protocol wrote the folder, the
//! initial members of the cluster, and every peer from which the replica has ever received a
//! message.
//!
//! If a folder from an earlier release lacks some entries of the label, the node adds them.

use holdfast_models::vocabulary::{ReplicaId, ReplicaSet};

use super::files::replace;
use super::{Disk, DiskError};

pub(crate) const LABEL: &str = "protocol";

/// The beginning of the line with the first members.
const MEMBERS: &str = "members ";

/// The prefix of the line that lists the peers that have sent messages.
const HEARD: &str = "heard ";

/// The line of a witness.
const WITNESS: &str = "witness";

/// Writes the label of a folder, or checks an existing one.
///
/// # Errors
/// If another protocol wrote the folder, or the label cannot be read or written.
pub(crate) fn label<D: Disk>(disk: &D, protocol: &str) -> Result<(), DiskError> {
    let names = disk.list().map_err(DiskError::failed("listing", "the folder"))?;
    if !names.iter().any(|name| name == LABEL) {
        return replace(disk, LABEL, format!("{protocol}\n").as_bytes());
    }
    let content = disk.read(LABEL).map_err(DiskError::failed("reading", LABEL))?;
    let text = String::from_utf8_lossy(&content);
    let written_by = text.lines().next().unwrap_or_default();
    if written_by != protocol {
        let reason = format!(
            "this folder was written under protocol = \"{written_by}\", and the cluster file says \"{protocol}\""
        );
        return Err(DiskError::Foreign { file: LABEL.to_owned(), reason });
    }
    Ok(())
}

/// Records the cluster's initial members in the label unless they are already there, and whether
/// the replica is a witness.
///
/// # Errors
/// If the label cannot be read or written.
pub(crate) fn label_members<D: Disk>(
    disk: &D,
    members: ReplicaSet,
    is_witness: bool,
) -> Result<(), DiskError> {
    change(disk, |lines| {
        if !lines.iter().any(|line| replicas(line, MEMBERS).is_some()) {
            lines.push(spelt(MEMBERS, members));
        }
        if is_witness && !lines.iter().any(|line| line == WITNESS) {
            lines.push(WITNESS.to_owned());
        }
    })
}

/// Records in the label that these peers have sent messages.
///
/// # Errors
/// If the label cannot be read or written.
pub(crate) fn label_heard<D: Disk>(disk: &D, heard: ReplicaSet) -> Result<(), DiskError> {
    change(disk, |lines| {
        let earlier = lines.extract_if(.., |line| line.starts_with(HEARD));
        let all = earlier.filter_map(|line| replicas(&line, HEARD)).fold(heard, ReplicaSet::union);
        lines.push(spelt(HEARD, all));
    })
}

/// Changes the lines of a label.
fn change<D: Disk>(disk: &D, change: impl FnOnce(&mut Vec<String>)) -> Result<(), DiskError> {
    let content = disk.read(LABEL).map_err(DiskError::failed("reading", LABEL))?;
    let text = String::from_utf8_lossy(&content);
    let mut lines: Vec<_> = text.lines().map(str::to_owned).collect();
    change(&mut lines);
    let changed = lines.join("\n") + "\n";
    if changed == text { Ok(()) } else { replace(disk, LABEL, changed.as_bytes()) }
}

/// Whether the label marks the replica as a witness.
pub(crate) fn lacks_data(label: &str) -> bool {
    label.lines().any(|line| line == WITNESS)
}

/// The first members that a label names.
pub(crate) fn first_members(label: &str) -> Option<ReplicaSet> {
    label.lines().find_map(|line| replicas(line, MEMBERS))
}

/// The peers that have sent messages, according to the label.
pub(crate) fn heard(label: &str) -> ReplicaSet {
    label.lines().find_map(|line| replicas(line, HEARD)).unwrap_or_default()
}

fn spelt(what: &str, replicas: ReplicaSet) -> String {
    let ids: Vec<_> = replicas.iter().map(|id| id.0.to_string()).collect();
    format!("{what}{}", ids.join(","))
}

fn replicas(line: &str, what: &str) -> Option<ReplicaSet> {
    let ids = line.strip_prefix(what)?.split(',');
    let is_possible = |id: &u8| *id < ReplicaSet::CAPACITY;
    ids.map(|id| id.parse().ok().filter(is_possible).map(ReplicaId)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::disk::FaultyDisk;

    #[test]
    fn a_folder_is_labelled_with_its_protocol() {
        let disk = FaultyDisk::default();
        label(&disk, "leaderless").expect("it is made");
        label(&disk, "leaderless").expect("it is right");
        let refused = label(&disk, "single-leader").expect_err("it is another's");
        assert!(refused.to_string().contains("protocol = \"leaderless\""), "{refused}");
    }

    #[test]
    fn a_label_keeps_the_first_members_and_the_rest() {
        for is_witness in [false, true] {
            let disk = FaultyDisk::default();
            label(&disk, "leaderless").expect("it is made");
            for members in [ReplicaSet::of(&[0, 2, 11]), ReplicaSet::first(3)] {
                label_members(&disk, members, is_witness).expect("it is written");
                let text = String::from_utf8(disk.read(LABEL).expect("it is there"));
                let text = text.expect("it is text");
                assert_eq!(first_members(&text), Some(ReplicaSet::of(&[0, 2, 11])));
                assert_eq!(lacks_data(&text), is_witness);
                assert_eq!(heard(&text), ReplicaSet::EMPTY);
            }
            for (more, all) in [(&[1][..], &[1][..]), (&[3], &[1, 3]), (&[1], &[1, 3])] {
                label_heard(&disk, ReplicaSet::of(more)).expect("it is written");
                let text = String::from_utf8(disk.read(LABEL).expect("it is there"));
                let text = text.expect("it is text");
                assert_eq!(heard(&text), ReplicaSet::of(all));
                assert_eq!(first_members(&text), Some(ReplicaSet::of(&[0, 2, 11])));
            }
            label(&disk, "leaderless").expect("it is right");
        }
        for damaged in ["leaderless\n", "leaderless\n\nmembers 0,99\n", "leaderless\n\nmembers \n"]
        {
            assert_eq!(first_members(damaged), None, "{damaged}");
        }
    }
}
