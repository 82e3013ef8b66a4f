//! Detects failures of the other processes of a distributed search.
//!
//! Each process sends a heartbeat to every other process once a second, and informs them
//! immediately if it stops. A process counts as lost if it is silent for too long, or if its
//! connection closes before it has finished. The search cannot be completed after a process is
//! lost.

use std::io::{BufRead, BufReader, ErrorKind, Read, Write};
use std::net::{Shutdown, TcpStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};

use crate::supervisor::{Cause, SearchHandle};

/// The interval of heartbeats, and the silence after which a process is lost.
const HEARTBEAT: Duration = Duration::from_secs(1);
const SILENCE: Duration = Duration::from_secs(10);
/// The interval of checks for events.
const LOOK: Duration = Duration::from_millis(20);
/// How long to wait for the cause of a broken connection.
const CLEARING: Duration = Duration::from_secs(3);
/// The longest message in bytes.
const LONGEST: u64 = 1 << 12;

/// A message between processes about their state.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum StatusMessage {
    /// A heartbeat.
    There,
    /// The process stops.
    Stop(Cause),
    /// The process stops because it has lost another one.
    Lost(u16),
    /// The process has the result.
    Done,
}

/// The failure detector for all other processes.
#[derive(Debug)]
pub(crate) struct Watch {
    me: u16,
    handle: Arc<SearchHandle>,
    /// A connection to each other process.
    links: Vec<Mutex<TcpStream>>,
    /// Connections to close when a process is lost, so that no thread waits for its data.
    data: Vec<TcpStream>,
    /// The first lost process, and how it was lost.
    lost: OnceLock<(u16, String)>,
    /// Whether this process cannot go on.
    failed: AtomicBool,
    /// Whether the result is known.
    done: AtomicBool,
}

impl Watch {
    /// Starts watching the processes at the other ends of `links` for process `me`. Their first
    /// heartbeat may take `patience`.
    pub(super) fn begin(
        me: u16,
        handle: &Arc<SearchHandle>,
        links: Vec<(u16, TcpStream)>,
        data: Vec<TcpStream>,
        patience: Duration,
    ) -> std::io::Result<Arc<Self>> {
        let writers = links.iter().map(|(_, stream)| stream.try_clone().map(Mutex::new));
        let watch = Arc::new(Self {
            me,
            handle: Arc::clone(handle),
            links: writers.collect::<Result<_, _>>()?,
            data,
            lost: OnceLock::new(),
            failed: AtomicBool::new(false),
            done: AtomicBool::new(false),
        });
        for (process, stream) in links {
            let watch = Arc::clone(&watch);
            let listen = move || watch.listen(process, stream, patience + SILENCE);
            thread::Builder::new().name(format!("watch-{process}")).spawn(listen)?;
        }
        if !watch.links.is_empty() {
            let watch = Arc::clone(&watch);
            thread::Builder::new().name("watch".to_owned()).spawn(move || watch.speak())?;
        }
        Ok(watch)
    }

    /// The process of one of all `peers`. Each process has equally many.
    pub(crate) fn process_of(&self, peer: usize, peers: usize) -> u16 {
        (peer * (self.links.len() + 1) / peers) as u16
    }

    /// Whether waiting for other processes is pointless.
    pub(crate) fn is_broken(&self) -> bool {
        self.lost.get().is_some() || self.failed.load(Ordering::Relaxed)
    }

    /// Whether a failure was caused by a lost process. Waits a little for the report.
    pub(crate) fn has_lost_somebody(&self) -> bool {
        let begun = Instant::now();
        while self.lost.get().is_none() && !self.links.is_empty() && begun.elapsed() < CLEARING {
            thread::sleep(LOOK);
        }
        self.lost.get().is_some()
    }

    /// Reports that this process cannot go on.
    pub(crate) fn fail(&self) {
        self.failed.store(true, Ordering::Relaxed);
        self.part(self.me);
    }

    /// Reports that the result is known: all processes may leave.
    pub(super) fn finish(&self) {
        self.done.store(true, Ordering::Relaxed);
        self.send_status(&StatusMessage::Done);
    }

    /// How a process was lost, if one was.
    pub(super) fn loss(&self) -> Option<String> {
        self.lost.get().map(|(_, how)| how.clone())
    }

    fn send_status(&self, word: &StatusMessage) {
        let Ok(mut line) = serde_json::to_vec(word) else { return };
        line.push(b'\n');
        for link in &self.links {
            let mut link = link.lock().unwrap_or_else(PoisonError::into_inner);
            // Ignored: the other process will notice the silence.
            let _ = link.write_all(&line);
        }
    }

    fn speak(&self) {
        let (mut told, mut last) = (false, None::<Instant>);
        while !self.done.load(Ordering::Relaxed) {
            if let Some(cause) = self.handle.cause()
                && !told
            {
                told = true;
                self.send_status(&StatusMessage::Stop(cause));
            }
            if last.is_none_or(|last| last.elapsed() >= HEARTBEAT) {
                last = Some(Instant::now());
                self.send_status(&StatusMessage::There);
            }
            thread::sleep(LOOK);
        }
    }

    fn listen(&self, process: u16, stream: TcpStream, mut patience: Duration) {
        let mut reader = BufReader::new(stream);
        loop {
            let mut line = Vec::new();
            let limited = reader.get_ref().set_read_timeout(Some(patience));
            let read =
                limited.and_then(|()| reader.by_ref().take(LONGEST).read_until(b'\n', &mut line));
            patience = SILENCE;
            match read.map(|_| serde_json::from_slice(&line)) {
                Ok(Ok(StatusMessage::There)) => {}
                Ok(Ok(StatusMessage::Stop(cause))) => self.handle.stop(cause),
                Ok(Ok(StatusMessage::Lost(other))) => {
                    let how = if other == process {
                        format!("process {process} failed")
                    } else {
                        format!("process {other} was lost, says process {process}")
                    };
                    return self.lose(other, how);
                }
                Ok(Ok(StatusMessage::Done)) => return,
                Ok(Err(_)) => {
                    let how = format!("process {process} was lost: its connection ended");
                    return self.lose(process, how);
                }
                Err(why) => {
                    let is_silent =
                        matches!(why.kind(), ErrorKind::WouldBlock | ErrorKind::TimedOut);
                    let why = if is_silent { "it fell silent".to_owned() } else { why.to_string() };
                    return self.lose(process, format!("process {process} was lost: {why}"));
                }
            }
        }
    }

    fn lose(&self, process: u16, how: String) {
        if self.done.load(Ordering::Relaxed) || self.lost.set((process, how)).is_err() {
            return;
        }
        self.handle.stop(Cause::Lost(process));
        self.part(process);
    }

    /// Ends the exchange of data after process `lost` was lost.
    fn part(&self, lost: u16) {
        self.send_status(&StatusMessage::Lost(lost));
        for stream in &self.data {
            // Ignored: the connection may be closed already.
            let _ = stream.shutdown(Shutdown::Both);
        }
    }
}
