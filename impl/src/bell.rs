//! Wakes a thread that waits for sockets, without a system call while that thread is awake.

use std::io;
use std::sync::atomic::{AtomicU8, Ordering};

use mio::{Registry, Token, Waker};

/// The thread may be asleep.
const QUIET: u8 = 0;
/// The thread will look for news before it sleeps.
const MUTED: u8 = 1;
/// There is news.
const RUNG: u8 = 2;

/// A signal from any thread to one that polls.
pub(crate) struct Bell {
    waker: Waker,
    state: AtomicU8,
}

impl Bell {
    pub(crate) fn new(registry: &Registry, token: Token) -> io::Result<Self> {
        Ok(Self { waker: Waker::new(registry, token)?, state: AtomicU8::new(QUIET) })
    }

    pub(crate) fn ring(&self) {
        if self.state.swap(RUNG, Ordering::AcqRel) == QUIET {
            self.wake();
        }
    }

    /// Ends the wait of the poller, even if the bell is muted.
    pub(crate) fn wake(&self) {
        // Every wait has a timeout, so a failure only delays the news.
        let _ = self.waker.wake();
    }

    /// Stops the wake-ups until the next call of [`Self::take`]. Returns whether the bell has rung
    /// since the last call of either method.
    pub(crate) fn mute(&self) -> bool {
        self.state.swap(MUTED, Ordering::AcqRel) == RUNG
    }

    /// Lets the bell wake its thread again. Returns the same as [`Self::mute`].
    pub(crate) fn take(&self) -> bool {
        self.state.swap(QUIET, Ordering::AcqRel) == RUNG
    }
}
