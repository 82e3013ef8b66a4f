//! Reads the durable state from disk when a node starts, and checks that no synced data is missing.

use holdfast_models::encoding::last_field;
use holdfast_models::multi_leader::convergent::Fork;
use serde::{Deserialize, Serialize};

use super::boots::BootRecords;
use super::files::{
    BOOT, DiskIdentity, Head, IDENTITY, OLDEST_FORMAT, decode, encode, is_unfinished, numbered,
    payload, read_head, replace, segment_name, snapshot_name, unknown,
};
use super::heard::{self, Heard};
use super::journal::{Former, FormerChange};
use super::record::{Found, known_to_be_synced, write_record};
use super::snapshot::{Checked, LENGTHS};
use super::window::Window;
use super::{Change, Disk, DiskError, Journal};
use crate::lineage::Lineage;

/// The result of recovery.
pub(super) struct Recovered<J> {
    pub(super) durable: Option<J>,
    /// The segment for new records, and its length.
    pub(super) segment: u64,
    pub(super) length: u64,
    /// The number of the last record.
    pub(super) sequence: u64,
    /// The length of the latest snapshot.
    pub(super) snapshot_length: u64,
    /// The length of the earlier segments since that snapshot. There are some if the next snapshot
    /// was interrupted.
    pub(super) earlier: u64,
    /// The length of a torn record that was cut off.
    pub(super) cut: u64,
    pub(super) heard: Heard,
    /// Whether the last file that was read has a former format.
    is_former: bool,
}

/// The content of the file `boot`. Releases 0.5.0 to 0.7.0 have appended a set of replicas, which a
/// further field would have to skip.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct Starts {
    pub(super) count: u64,
    /// An offset that is added to the number of synced records before that number is reported to
    /// peers.
    pub(super) skipped: u64,
    pub(super) lineage: Lineage,
    /// Whether a peer has shown that the disk has lost synced data, and the replica has not started
    /// its recovery yet.
    pub(super) is_outlived: bool,
    #[serde(deserialize_with = "last_field")]
    pub(super) runs: BootRecords,
    /// The point at which the disk diverged from the history that a peer knows.
    #[serde(deserialize_with = "last_field")]
    pub(super) fork: Option<Fork>,
    /// Whether the policies have ruled out that recovery, so that the replica may differ from its
    /// peers for good.
    #[serde(deserialize_with = "last_field")]
    pub(super) has_diverged: bool,
}

/// Whether no replica was ever started on the disk.
///
/// # Errors
/// If the disk cannot be read.
pub(crate) fn is_unused<D: Disk>(disk: &D) -> Result<bool, DiskError> {
    Ok(!list(disk)?.iter().any(|name| name == IDENTITY || is_content(name)))
}

/// Claims an empty disk, or checks the owner. Returns the record of earlier boots.
pub(super) fn claim<D: Disk>(disk: &D, identity: DiskIdentity) -> Result<Starts, DiskError> {
    let names = list(disk)?;
    if names.iter().any(|name| name == IDENTITY) {
        let content = read(disk, IDENTITY)?;
        decode::<()>(&content, IDENTITY, identity)?;
        // This comes first, so that an older release refuses the folder before it reads the rest.
        if read_head(&content, IDENTITY)?.0.is_former() {
            replace(disk, IDENTITY, &encode(&Head::new(identity, 0), 0, &()))?;
        }
    } else {
        if let Some(other) = names.iter().find(|name| is_content(name)) {
            let reason = format!("there is no {IDENTITY} file beside it, so its owner is unknown");
            return Err(DiskError::Foreign { file: other.clone(), reason });
        }
        replace(disk, IDENTITY, &encode(&Head::new(identity, 0), 0, &()))?;
    }
    if names.iter().any(|name| name == BOOT) {
        let content = read(disk, BOOT)?;
        // Earlier releases write only the boot count, and ignore any fields after it.
        let count = || decode(&content, BOOT, identity);
        let earlier = |_| count().map(|count| Starts { count, ..Starts::default() });
        return decode(&content, BOOT, identity).or_else(earlier);
    }
    let (first, head) = (segment_name(FIRST_SEGMENT), Head::new(identity, FIRST_SEGMENT));
    let empty =
        [head, Head { format: OLDEST_FORMAT, ..head }].map(|it| beginning(&it, 0, &Heard::new()));
    for name in names.iter().filter(|name| is_content(name)) {
        if *name != first || !empty.contains(&read(disk, name)?) {
            let reason = "it is missing, so other replicas could not distinguish new messages from those of earlier boots";
            return Err(DiskError::unreadable(BOOT, 0, reason));
        }
    }
    // Create the log before counting the first boot, so that a boot count without a log shows that
    // data was lost.
    begin_segment(disk, identity, FIRST_SEGMENT, 0, &Heard::new())?;
    Ok(Starts::default())
}

/// Makes an unused disk the successor of a lost one, on which the replica was started `started`
/// times.
///
/// # Errors
/// If it cannot be written.
pub fn succeed<D: Disk>(disk: &D, identity: DiskIdentity, started: u64) -> Result<(), DiskError> {
    claim(disk, identity)?;
    count_start(disk, identity, &Starts { count: started, ..Starts::default() })
}

/// Writes the file `boot`.
pub(super) fn count_start<D: Disk>(
    disk: &D,
    identity: DiskIdentity,
    starts: &Starts,
) -> Result<(), DiskError> {
    replace(disk, BOOT, &encode(&Head::new(identity, 0), 0, starts))
}

pub(super) fn is_content(name: &str) -> bool {
    (name.starts_with("log-") || name.starts_with("snapshot-")) && !is_unfinished(name)
}

/// Reads the durable state, and removes files that are not needed. It needs no free space,
/// except for one short file if the folder has a former format.
pub(super) fn recover<D: Disk, J: Journal>(
    disk: &D,
    identity: DiskIdentity,
) -> Result<Recovered<J>, DiskError> {
    let names = list(disk)?;
    let mut recovered = latest_snapshot(disk, identity, &names)?;
    let first = recovered.segment;
    let segments = numbered(&names, "log");
    let last = segments.last().copied().unwrap_or_default().max(first);
    for number in first..=last {
        if !segments.contains(&number) {
            let reason = "it is missing, and with it the votes and acknowledgements of the replica";
            return Err(DiskError::unreadable(&segment_name(number), 0, reason));
        }
        recovered.replay(disk, identity, number, number == last)?;
    }
    // The last run may have ended between renaming its snapshot and syncing the folder. A power
    // failure could then keep the removals below, and undo the rename.
    disk.sync_names().map_err(DiskError::failed("syncing", "the folder"))?;
    remove_before(disk, first)?;
    remove_unfinished(disk)?;
    if recovered.is_former {
        recovered.leave_former_format(disk, identity)?;
    }
    Ok(recovered)
}

/// The number of the first segment.
pub(super) const FIRST_SEGMENT: u64 = 1;

fn latest_snapshot<D: Disk, J: Journal>(
    disk: &D,
    identity: DiskIdentity,
    names: &[String],
) -> Result<Recovered<J>, DiskError> {
    let Some(number) = numbered(names, "snapshot").last().copied() else {
        return Ok(Recovered {
            durable: None,
            segment: FIRST_SEGMENT,
            length: 0,
            sequence: 0,
            snapshot_length: 0,
            earlier: 0,
            cut: 0,
            heard: Heard::new(),
            is_former: false,
        });
    };
    let name = snapshot_name(number);
    let file = Checked::open(disk, &name, LENGTHS)?;
    let is_former = file.head.is_former();
    let durable = if is_former {
        file.durable::<Former<J>>(identity, number)?.0
    } else {
        file.durable(identity, number)?
    };
    Ok(Recovered {
        durable: Some(durable),
        segment: number,
        length: 0,
        sequence: file.sequence,
        snapshot_length: file.length,
        earlier: 0,
        cut: 0,
        heard: Heard::new(),
        is_former,
    })
}

impl<J: Journal> Recovered<J> {
    /// Applies the records of one segment.
    fn replay<D: Disk>(
        &mut self,
        disk: &D,
        identity: DiskIdentity,
        number: u64,
        is_last: bool,
    ) -> Result<(), DiskError> {
        let name = segment_name(number);
        let mut window = Window::on(disk, &name);
        let (mut offset, mut synced) = (0, 0);
        self.segment = number;
        loop {
            match window.find(offset)? {
                Found::Record { header, payload, end } => {
                    if offset == 0 {
                        let (head, rest) = postcard::take_from_bytes::<Head>(&payload)
                            .map_err(|error| DiskError::unreadable(&name, 0, error.to_string()))?;
                        head.check(identity, number, &name)?;
                        self.enter_format(head.is_former());
                        self.heard.extend(heard::read(rest));
                        self.follows(header.sequence, self.sequence, &name, offset)?;
                    } else if header.length > 0 {
                        self.follows(header.sequence, self.sequence + 1, &name, offset)?;
                        self.apply(&payload)
                            .map_err(|reason| DiskError::unreadable(&name, offset, reason))?;
                        self.sequence += 1;
                    }
                    (offset, synced) = (end, header.synced);
                }
                Found::End if offset > 0 => break,
                // This is preallocated space. If it had held records, the next segment would begin
                // with a later number.
                Found::Hole if offset > 0 && !is_last && used(window.rest(offset)) == 0 => break,
                torn @ (Found::End | Found::Incomplete | Found::Hole | Found::Damaged(_)) => {
                    refuse_unless_torn(window.rest(offset), offset, &torn, is_last, &name)?;
                    self.cut = used(window.rest(offset)) as u64;
                    disk.truncate(&name, offset as u64)
                        .map_err(DiskError::failed("cutting", &name))?;
                    disk.sync(&name).map_err(DiskError::failed("syncing", &name))?;
                    break;
                }
            }
        }
        self.earlier += std::mem::replace(&mut self.length, offset as u64);
        if is_last {
            // After a failed sync, the operating system would not write these pages again by
            // itself.
            let start = synced.min(self.length);
            let unsure = disk.read_at(&name, start, offset - start as usize);
            let unsure = unsure.map_err(DiskError::failed("reading", &name))?;
            disk.overwrite(&name, start, &unsure).map_err(DiskError::failed("writing", &name))?;
        }
        Ok(())
    }

    /// Goes on with a file whose format `is_former`, or is today's.
    fn enter_format(&mut self, is_former: bool) {
        if std::mem::replace(&mut self.is_former, is_former) && !is_former {
            self.durable = self.durable.take().map(J::migrated);
        }
    }

    /// Begins a segment in today's format after the last one.
    fn leave_former_format<D: Disk>(
        &mut self,
        disk: &D,
        identity: DiskIdentity,
    ) -> Result<(), DiskError> {
        let name = segment_name(self.segment);
        disk.sync(&name).map_err(DiskError::failed("syncing", &name))?;
        self.segment += 1;
        self.earlier += self.length;
        self.length = begin_segment(disk, identity, self.segment, self.sequence, &self.heard)?;
        self.enter_format(false);
        Ok(())
    }

    fn follows(&self, found: u64, due: u64, name: &str, offset: usize) -> Result<(), DiskError> {
        if found == due {
            return Ok(());
        }
        let reason = format!("record {found} is where record {due} should be");
        Err(DiskError::unreadable(name, offset, reason))
    }

    fn apply(&mut self, payload: &[u8]) -> Result<(), String> {
        let (change, rest) = if self.is_former {
            match postcard::take_from_bytes(payload).map_err(unknown)? {
                (Change::Whole(Former(whole)), rest) => (Change::Whole(whole), rest),
                (Change::Part(FormerChange::<J>(part)), rest) => (Change::Part(part), rest),
            }
        } else {
            postcard::take_from_bytes(payload).map_err(unknown)?
        };
        self.heard.extend(heard::read(rest));
        self.durable = Some(match (self.durable.take(), change) {
            (_, Change::Whole(durable)) => durable,
            (Some(durable), Change::Part(part)) => durable.changed(part)?,
            (None, Change::Part(_)) => {
                return Err(
                    "the record changes a state that no earlier record has created".to_owned()
                );
            }
        });
        Ok(())
    }
}

/// The length of `bytes` without the zeros at their end, which are reserved for records.
pub(super) fn used(bytes: &[u8]) -> usize {
    bytes.iter().rposition(|byte| *byte != 0).map_or(0, |last| last + 1)
}

/// Accepts the `rest` at `offset` as a torn record, if it is at the end of the last segment, no
/// later record states that it was synced, and it looks like an interrupted write. Otherwise it is
/// an error.
fn refuse_unless_torn(
    rest: &[u8],
    offset: usize,
    found: &Found,
    is_last: bool,
    name: &str,
) -> Result<(), DiskError> {
    let unreadable = |reason: String| Err(DiskError::unreadable(name, offset, reason));
    if !is_last {
        return unreadable(
            "a later segment exists, so this segment was synced completely".to_owned(),
        );
    }
    if offset == 0 {
        return unreadable(
            "its head is missing, although the head is synced before any record is written"
                .to_owned(),
        );
    }
    let synced = known_to_be_synced(rest, 0);
    if synced > offset as u64 {
        return unreadable(format!("a later record states that {synced} bytes were synced"));
    }
    match found {
        Found::Damaged(reason) => {
            unreadable(format!("{reason}: the cause may be a crash or a damaged disk"))
        }
        Found::Record { .. } | Found::End | Found::Incomplete | Found::Hole => Ok(()),
    }
}

/// The content of a new segment: its head.
fn beginning(head: &Head, sequence: u64, heard: &Heard) -> Vec<u8> {
    let mut content = Vec::new();
    write_record(&mut content, sequence, 0, &heard::append(payload(head), heard));
    content
}

/// Creates a segment atomically. Returns its length.
pub(super) fn begin_segment<D: Disk>(
    disk: &D,
    identity: DiskIdentity,
    number: u64,
    sequence: u64,
    heard: &Heard,
) -> Result<u64, DiskError> {
    let content = beginning(&Head::new(identity, number), sequence, heard);
    replace(disk, &segment_name(number), &content)?;
    Ok(content.len() as u64)
}

/// Removes files of interrupted writes. This is safe only at startup, before another thread may be
/// writing such a file.
fn remove_unfinished<D: Disk>(disk: &D) -> Result<(), DiskError> {
    for name in list(disk)?.iter().filter(|name| is_unfinished(name)) {
        disk.remove(name).map_err(DiskError::failed("removing", name))?;
    }
    Ok(())
}

/// Removes segments and snapshots before `first`.
pub(super) fn remove_before<D: Disk>(disk: &D, first: u64) -> Result<(), DiskError> {
    let names = list(disk)?;
    let logs = numbered(&names, "log").into_iter().filter(|number| *number < first);
    let snapshots = numbered(&names, "snapshot").into_iter().filter(|number| *number < first);
    for name in logs.map(segment_name).chain(snapshots.map(snapshot_name)) {
        disk.remove(&name).map_err(DiskError::failed("removing", &name))?;
    }
    Ok(())
}

pub(super) fn list<D: Disk>(disk: &D) -> Result<Vec<String>, DiskError> {
    disk.list().map_err(DiskError::failed("listing", "the folder"))
}

pub(super) fn read<D: Disk>(disk: &D, name: &str) -> Result<Vec<u8>, DiskError> {
    disk.read(name).map_err(DiskError::failed("reading", name))
}
