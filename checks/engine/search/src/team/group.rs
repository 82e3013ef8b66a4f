//! The group of all worker threads (peers) that share a search, both in this process and in other
//! processes.

use std::net::TcpStream;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use timely::communication::Hooks;
use timely::communication::allocator::zero_copy::allocator::TcpBuilder;
use timely::communication::allocator::zero_copy::initialize::{
    CommsGuard, initialize_networking_from_sockets,
};
use timely::communication::allocator::{Allocator, ProcessBuilder};

use super::connect::{JoinError, Links, Metered, connect};
use super::hello::Hello;
use super::{Part, Team, Watch};
use crate::error::Failure;
use crate::supervisor::SearchHandle;

/// The peers of a shared search.
pub(crate) struct Group {
    pub(crate) seats: Vec<Seat>,
    pub(crate) watch: Arc<Watch>,
    network: Option<CommsGuard>,
    sent: Arc<AtomicU64>,
}

/// The place of one peer in the group.
pub(crate) enum Seat {
    /// All peers are in this process.
    Alone(ProcessBuilder),
    /// There are peers in other processes.
    Among(TcpBuilder),
}

impl Seat {
    /// Takes the place for the calling thread.
    pub(crate) fn take(self) -> Allocator {
        match self {
            Self::Alone(builder) => Allocator::Process(builder.build()),
            Self::Among(builder) => Allocator::Tcp(builder.build()),
        }
    }
}

impl Group {
    /// Waits for all processes.
    pub(crate) fn gather(team: &Team<'_>, handle: &Arc<SearchHandle>) -> Result<Self, JoinError> {
        match team {
            Team::Threads(threads) => {
                let watch = Watch::begin(0, handle, Vec::new(), Vec::new(), Duration::ZERO)
                    .map_err(Failure::while_doing("starting a thread"))?;
                let seats = peers(*threads).into_iter().map(Seat::Alone).collect();
                Ok(Self { seats, watch, network: None, sent: Arc::default() })
            }
            Team::Processes { part, scenario, put_as } => {
                let Part { hosts, process, threads, within } = part;
                let hello = Hello::new((scenario, put_as), hosts.all(), *threads, *process)
                    .map_err(Failure::while_doing("reading the program"))?;
                let links = connect(&hello, hosts, *within, handle)?;
                let group = Self::over(links, part, handle);
                Ok(group.map_err(Failure::while_doing("setting up connections"))?)
            }
        }
    }

    fn over(
        [data, watched]: Links,
        part: &Part,
        handle: &Arc<SearchHandle>,
    ) -> std::io::Result<Self> {
        let closing = data.iter().flatten().map(TcpStream::try_clone).collect::<Result<_, _>>()?;
        let watched = watched.into_iter().zip(0..);
        let watched = watched.filter_map(|(stream, process)| Some((process, stream?))).collect();
        let watch = Watch::begin(part.process as u16, handle, watched, closing, part.within)?;
        let sent = Arc::<AtomicU64>::default();
        let metered =
            |stream: Option<_>| stream.map(|stream| Metered { stream, written: Arc::clone(&sent) });
        let (seats, network) = initialize_networking_from_sockets(
            peers(part.threads),
            data.into_iter().map(metered).collect(),
            part.process,
            part.threads,
            Hooks::default(),
        )?;
        let seats = seats.into_iter().map(Seat::Among).collect();
        Ok(Self { seats, watch, network: Some(network), sent })
    }

    /// Leaves after the search, when all other processes have its result or are lost. Returns the
    /// number of sent bytes, and how another process was lost.
    pub(crate) fn leave(self) -> (u64, Option<String>) {
        self.watch.finish();
        // Dropping the network panics if a connection was lost.
        let _ = catch_unwind(AssertUnwindSafe(|| drop(self.network)));
        (self.sent.load(Ordering::Relaxed), self.watch.loss())
    }
}

fn peers(threads: usize) -> Vec<ProcessBuilder> {
    let Hooks { refill, spill, .. } = Hooks::default();
    ProcessBuilder::new_typed_vector(threads, refill, spill)
}
