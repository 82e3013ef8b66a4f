//! Decides when the gateway [borrows](crate::loan) the node's event loop, and runs it then.

use std::os::fd::AsRawFd;
use std::time::{Duration, Instant};

use mio::unix::SourceFd;
use mio::{Interest, Registry, Token};

use crate::loan::{GRACE, Loan};

/// After this time without a client, the loop goes back, so that no thread stands by in vain.
const IDLE: Duration = Duration::from_millis(50);

/// So many ready clients are work for two threads, for the time `CROWDED`.
const CROWD: usize = 16;
const CROWDED: Duration = Duration::from_millis(20);

pub(super) struct Borrower {
    /// The token of the loop's poller, and whether the gateway waits for it.
    token: Token,
    is_registered: bool,
    /// The time in which the gateway wants the loop.
    wanted_from: Instant,
    wanted_until: Instant,
}

impl Borrower {
    pub(super) const fn new(token: Token, now: Instant) -> Self {
        Self { token, is_registered: false, wanted_from: now, wanted_until: now }
    }

    /// Called when the gateway has woken, with the number of its `clients` that are ready.
    pub(super) fn wake(&mut self, loan: &Loan, clients: usize, has_events: bool, now: Instant) {
        if clients > 0 {
            self.wanted_until = now + IDLE;
        }
        if clients >= CROWD {
            self.wanted_from = now + CROWDED;
        }
        let mut terms = loan.terms();
        // A new loan begins only while the gateway sleeps, so a busy one keeps both threads.
        terms.until = (terms.lent.is_some() && self.wants(now)).then(|| now + GRACE);
        terms.lent.iter_mut().for_each(|it| it.enter(has_events));
    }

    /// Called before the gateway sleeps. Returns the time until the loop needs it, if it has that.
    pub(super) fn rest(
        &mut self,
        loan: &Loan,
        registry: &Registry,
        now: Instant,
    ) -> Option<Duration> {
        let mut terms = loan.terms();
        let watches = self.wants(now) || terms.lent.is_some();
        if let Some(poller) = loan.poller.get().filter(|_| watches != self.is_registered) {
            let source = &mut SourceFd(&poller.as_raw_fd());
            let changed = match watches {
                true => registry.register(source, self.token, Interest::READABLE),
                false => registry.deregister(source),
            };
            self.is_registered ^= changed.is_ok();
        }
        terms.until = (self.is_registered && self.wants(now)).then_some(self.wanted_until);
        terms.lent.as_mut().map(|it| it.leave())
    }

    fn wants(&self, now: Instant) -> bool {
        (self.wanted_from..self.wanted_until).contains(&now)
    }
}
