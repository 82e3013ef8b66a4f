//! What a simulated event loop sees of its machine during one round.
//!
//! A round cannot be suspended while the rest of the cluster goes on. So a round with a pause runs
//! when the pause ends, and its first calls get the clocks and the inputs from before the pause.

use std::collections::VecDeque;
use std::sync::mpsc::Receiver;
use std::time::Duration;

use holdfast_models::vocabulary::ReplicaId;
use holdfast_node::driver::Host;
use holdfast_node::moment::Moment;
use holdfast_node::submission::Submitted;

use super::sockets::BEGINNING;

/// A pause in the middle of a round.
#[derive(Clone, Copy)]
pub(crate) struct Pause {
    pub(crate) since: Moment,
    /// How many calls the loop makes before it.
    pub(crate) calls: u64,
    /// How many datagrams have arrived before it.
    pub(crate) datagrams: usize,
}

pub(crate) struct Round<'a> {
    pub(crate) now: Moment,
    /// How far the wall clock is ahead.
    pub(crate) ahead: Duration,
    pub(crate) pause: Option<Pause>,
    /// Runs the gateway's thread, which continues first after a pause.
    pub(crate) serve_clients: &'a mut dyn FnMut(),
    pub(crate) arrived: &'a mut VecDeque<Vec<u8>>,
    pub(crate) submitted: &'a Receiver<Submitted>,
    pub(crate) transmit: &'a mut dyn FnMut(ReplicaId, &[u8]),
}

impl Round<'_> {
    /// Counts a call, and returns the time at which it happens.
    fn call(&mut self) -> Moment {
        if self.pause.take_if(|pause| pause.calls == 0).is_some() {
            (self.serve_clients)();
        }
        let Some(pause) = &mut self.pause else { return self.now };
        pause.calls -= 1;
        pause.since
    }
}

impl Host for Round<'_> {
    fn since_boot(&mut self) -> Duration {
        self.call() - BEGINNING
    }

    fn time_of_day(&mut self) -> Duration {
        self.call() - Moment(0) + self.ahead
    }

    fn receive(&mut self, buffer: &mut [u8]) -> Option<usize> {
        self.call();
        if let Some(pause) = &mut self.pause {
            pause.datagrams = pause.datagrams.checked_sub(1)?;
        }
        let datagram = self.arrived.pop_front()?;
        buffer[..datagram.len()].copy_from_slice(&datagram);
        Some(datagram.len())
    }

    fn submitted(&mut self) -> Option<Submitted> {
        self.call();
        // The queue does not show which submissions have come during the pause.
        self.pause.is_none().then(|| self.submitted.try_recv().ok())?
    }

    fn send(&mut self, to: ReplicaId, datagram: &[u8]) {
        self.call();
        (self.transmit)(to, datagram);
    }
}
