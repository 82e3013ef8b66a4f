//! Writes the log on a thread of its own, so that a stalled reader cannot stop a node.

use std::io::{self, Write};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{Sender, SyncSender, channel, sync_channel};
use std::time::Duration;

/// The number of lines that may wait. Further ones are dropped.
const MOST_WAITING: usize = 4_096;

/// How long a process that ends waits for the reader of its log.
const FLUSHED_WITHIN: Duration = Duration::from_secs(1);

/// The number of lines that this process has dropped.
pub(crate) static DROPPED: AtomicU64 = AtomicU64::new(0);

/// A writer that takes one line at a time, and never blocks.
#[derive(Clone)]
pub(crate) struct Log(SyncSender<Job>);

enum Job {
    Write(Vec<u8>),
    Confirm(Sender<()>),
}

impl Log {
    pub(crate) fn to(mut out: impl Write + Send + 'static) -> io::Result<Self> {
        let (sender, jobs) = sync_channel(MOST_WAITING);
        let work = move |job| match job {
            Job::Write(line) => _ = out.write_all(&line),
            Job::Confirm(waiting) => _ = waiting.send(()),
        };
        std::thread::Builder::new()
            .name("stderr".to_owned())
            .spawn(|| jobs.into_iter().for_each(work))?;
        Ok(Self(sender))
    }

    /// Waits briefly until all lines are written. Returns whether they are.
    pub(crate) fn drain(&self) -> bool {
        let (sender, confirmed) = channel();
        // If the queue is full, the whole time passes.
        _ = self.0.try_send(Job::Confirm(sender.clone()));
        confirmed.recv_timeout(FLUSHED_WITHIN).is_ok()
    }
}

impl Write for Log {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        if self.0.try_send(Job::Write(line.to_vec())).is_err() {
            DROPPED.fetch_add(1, Ordering::Relaxed);
        }
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_line_for_a_stalled_reader_is_kept_or_counted() -> io::Result<()> {
        let (reader, writer) = io::pipe()?;
        let mut log = Log::to(writer)?;
        (0..10_000).try_for_each(|it| log.write_all(format!("{it:999}\n").as_bytes()))?;
        drop(log);
        let kept = io::read_to_string(reader)?.lines().count();
        assert!((MOST_WAITING..10_000).contains(&kept));
        assert_eq!(kept as u64 + DROPPED.load(Ordering::Relaxed), 10_000);
        Ok(())
    }
}
