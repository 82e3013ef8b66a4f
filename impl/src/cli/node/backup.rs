//! `node backup`: copies a data folder while its replica may be running.
//!
//! A data folder is valid at every moment, because its replica may crash at any moment. So it is
//! enough for the copy to look like the folder after a crash. The snapshot is copied first, and
//! then the log segments in order. All segments but the last no longer change. The last segment is
//! written sequentially, so its copy normally ends at a point where a crash could have ended it.
//!
//! A copy of a running replica's folder can be invalid, for example if the node replaced a file
//! meanwhile. Each copy is therefore read back, and the backup starts again if that fails.

use std::fs::{self, File};
use std::io;
use std::path::Path;
use std::time::{SystemTime, UNIX_EPOCH};

use holdfast_models::leaderless;
use holdfast_models::multi_leader::{convergent, home_region, locking};
use holdfast_models::single_leader::PersistentState;

use super::files::say;
use super::staging::Staging;
use super::{Failure, lag};
use crate::disk::{Directory, DiskError, Journal, Store, Writing, inspect, mark_as_copy};
use crate::private;

/// The number of attempts. A snapshot, which removes files, usually takes longer than copying them.
const ATTEMPTS: usize = 10;

/// Copies the folder `from` to `to`, checks the copy by reading it, labels it as a copy, and prints
/// what it contains.
pub(super) fn backup(from: &Path, to: &Path) -> Result<(), Failure> {
    let taken = |there: &Path| {
        Failure(format!(
            "{}: this folder already exists: choose another name for the copy, or remove the folder",
            there.display()
        ))
    };
    let staging = Staging::of(to).ok_or_else(|| taken(to))?;
    let unfinished = staging.unfinished.clone();
    if unfinished.exists() {
        return Err(taken(&unfinished));
    }
    let attempt = || match copy(from, &unfinished) {
        Ok(written) => {
            let told = read(&unfinished, written)?;
            mark_as_copy(&Directory::open(&unfinished)?).map(|()| told)
        }
        Err(error) => {
            Err(DiskError::Failed { doing: "copying", file: "its files".to_owned(), error })
        }
    };
    let mut told = attempt();
    for _ in 1..ATTEMPTS {
        if told.is_err() && from.is_dir() {
            // Ignored: the next attempt replaces what is left.
            let _ = fs::remove_dir_all(&unfinished);
            told = attempt();
        }
    }
    let told = told.map_err(|error| {
        let _ = fs::remove_dir_all(&unfinished);
        Failure(format!("{}: {error}", from.display()))
    })?;
    staging.finish().map_err(Failure::of)?;
    say(&told)
}

/// Copies the files that a booting node reads. The file `synced` comes before the log, and so
/// states no later record. Returns when the log was last written.
fn copy(from: &Path, to: &Path) -> io::Result<SystemTime> {
    let mut names = Vec::new();
    for entry in fs::read_dir(from)? {
        names.extend(entry?.file_name().into_string());
    }
    names.retain(|name| !name.ends_with(".unfinished") && name != "lock");
    // Such as `lost+found`, at the root of a volume.
    names.retain(|name| !from.join(name).is_dir());
    let number = |name: &str, kind| name.strip_prefix(kind).map(str::to_owned);
    let latest =
        names.iter().filter_map(|name| number(name, "snapshot-")).max().unwrap_or_default();
    let is_needed = |name: &String| {
        number(name, "snapshot-").is_none_or(|of| of == latest)
            && number(name, "log-").is_none_or(|of| of >= latest)
    };
    names.retain(is_needed);
    names.sort_unstable_by_key(|name| (number(name, "log-"), name.clone()));
    private::make_folder(to)?;
    let mut written = UNIX_EPOCH;
    for name in names {
        fs::copy(from.join(&name), to.join(&name))?;
        // The last name is that of the latest segment.
        written = fs::metadata(from.join(&name))?.modified()?;
        File::open(to.join(&name))?.sync_all()?;
    }
    File::open(to)?.sync_all().map(|()| written)
}

/// Reads a copy completely, and describes it.
fn read(copy: &Path, written: SystemTime) -> Result<String, DiskError> {
    let label = fs::read_to_string(copy.join("protocol")).unwrap_or_default();
    match label.lines().next().unwrap_or_default() {
        "single-leader" | "multi-leader/certification" => {
            open(copy, |copy, durable: &PersistentState| {
                let Some(durable) = durable.durable() else { return Ok(String::new()) };
                lag::estimate(copy, durable, written)?;
                let (position, epoch) = (durable.log.last_position().0, durable.epoch.0);
                let last = durable.log.last_id().epoch.0;
                Ok(format!(
                    ", up to log position {position}, epoch {epoch}, last entry of epoch {last}"
                ))
            })
        }
        "leaderless" => open(copy, |_, _: &leaderless::Durable| Ok(String::new())),
        "multi-leader/convergent" => open(copy, |_, _: &convergent::Durable| Ok(String::new())),
        "multi-leader/home-region" => open(copy, |_, _: &home_region::Durable| Ok(String::new())),
        "multi-leader/locking" => open(copy, |_, _: &locking::Durable| Ok(String::new())),
        // Only the program of a user-defined protocol can decode its folders.
        _ => Ok("copied\n".to_owned()),
    }
}

fn open<J: Journal>(
    copy: &Path,
    facts: impl FnOnce(&Directory, &J) -> Result<String, DiskError>,
) -> Result<String, DiskError> {
    let directory = Directory::open(copy)?;
    let identity = inspect(&directory)?.identity.ok_or(DiskError::Empty)?;
    let store: Store<_, J> = Store::open(directory.clone(), identity, u64::MAX, Writing::AtOnce)?;
    let facts = store.durable().map_or(Ok(String::new()), |it| facts(&directory, it))?;
    Ok(format!("replica {}{facts}\n", identity.replica))
}
