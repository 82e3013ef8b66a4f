//! Lends a node's event loop to the thread that serves its clients (the *gateway*).
//!
//! With a thread for each, a request wakes the one and its reply the other, which costs more than
//! the request itself. So a gateway with little work runs the loop too. The loop's own thread then
//! stands by. It takes the loop back if the gateway is late, so that no client delays a heartbeat,
//! and if the gateway has enough work for two threads.

use std::any::Any;
use std::sync::{Mutex, MutexGuard, OnceLock, TryLockError};
use std::time::{Duration, Instant};

use mio::Registry;

/// How long the gateway may leave the loop unattended, and how often that is checked.
pub(crate) const GRACE: Duration = Duration::from_millis(2);

/// An event loop that another thread can run. Neither method waits.
pub(crate) trait Loop: Any + Send {
    /// Runs a round if one is due, or if the loop's poller `has_events`. Until [`Self::leave`],
    /// submissions wake no thread.
    fn enter(&mut self, has_events: bool);

    /// Runs a round if there are submissions. Returns the time until the next one is due.
    fn leave(&mut self) -> Duration;
}

/// The place in which the two threads meet.
#[derive(Default)]
pub(crate) struct Loan {
    /// The loop's poller, which is readable while the loop has events.
    pub(crate) poller: OnceLock<Registry>,
    terms: Mutex<Agreement>,
}

#[derive(Default)]
pub(crate) struct Agreement {
    pub(crate) lent: Option<Box<dyn Loop>>,
    /// Until when the gateway attends to the loop.
    pub(crate) until: Option<Instant>,
}

impl Agreement {
    pub(crate) fn hold_at(&self, now: Instant) -> bool {
        self.until.is_some_and(|until| now < until)
    }
}

impl Loan {
    pub(crate) fn terms(&self) -> MutexGuard<'_, Agreement> {
        self.terms.lock().expect("the event loop has not panicked on the gateway's thread")
    }

    /// Lends `own` if the gateway asks for it, and calls `tell`. Returns it when the gateway no
    /// longer attends to it, or when it `is_needed`.
    pub(crate) fn lend<L: Loop>(
        &self,
        own: Box<L>,
        tell: impl FnOnce(),
        is_needed: impl Fn(&L) -> bool,
    ) -> Box<L> {
        let mut terms = self.terms();
        if !terms.hold_at(Instant::now()) || is_needed(&own) {
            return own;
        }
        terms.lent = Some(own);
        drop(terms);
        tell();
        loop {
            std::thread::sleep(GRACE);
            let mut terms = match self.terms.try_lock() {
                Ok(terms) => terms,
                // The gateway is running the loop.
                Err(TryLockError::WouldBlock) => continue,
                Err(TryLockError::Poisoned(poisoned)) => {
                    // Dropping the loop frees the node's folder and port.
                    poisoned.into_inner().lent = None;
                    panic!("the event loop has panicked on the gateway's thread");
                }
            };
            let has_ended = !terms.hold_at(Instant::now());
            let is_due = |it: &mut Box<dyn Loop>| {
                has_ended || (&**it as &dyn Any).downcast_ref().is_some_and(&is_needed)
            };
            if let Some(own) = terms.lent.take_if(is_due) {
                return (own as Box<dyn Any>).downcast().expect("only one loop is lent");
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A loop that counts the rounds of its borrower.
    struct Counting(u32);

    impl Loop for Counting {
        fn enter(&mut self, _: bool) {
            self.0 += 1;
        }

        fn leave(&mut self) -> Duration {
            Duration::ZERO
        }
    }

    const HOUR: Duration = Duration::from_secs(3_600);

    /// Lends a loop to a gateway that runs one round, and then stays away for good although it has
    /// promised to be back within `promised`.
    fn rounds_of_a_stuck_gateway(promised: Duration, is_needed: fn(&Counting) -> bool) -> u32 {
        let loan = Loan::default();
        loan.terms().until = Some(Instant::now() + HOUR);
        let gateway = || {
            let mut terms = loan.terms();
            terms.lent.as_mut().expect("it is lent").enter(true);
            terms.until = Some(Instant::now() + promised);
        };
        let back = loan.lend(Box::new(Counting(0)), gateway, is_needed);
        assert!(loan.terms().lent.is_none());
        back.0
    }

    #[test]
    fn the_loop_comes_back_from_a_gateway_that_is_late_and_when_it_is_needed() {
        assert_eq!(rounds_of_a_stuck_gateway(GRACE, |_| false), 1);
        assert_eq!(rounds_of_a_stuck_gateway(HOUR, |it| it.0 > 0), 1);
    }

    #[test]
    #[should_panic = "has panicked on the gateway's thread"]
    fn a_panic_in_a_borrowed_round_ends_the_lender_too() {
        let loan = Loan::default();
        loan.terms().until = Some(Instant::now() + HOUR);
        let round = || {
            let _terms = loan.terms();
            panic!("a step fails");
        };
        let gateway = || assert!(std::thread::scope(|it| it.spawn(round).join().is_err()));
        loan.lend(Box::new(Counting(0)), gateway, |_| false);
    }

    #[test]
    fn a_gateway_that_does_not_ask_gets_no_loop() {
        Loan::default().lend(Box::new(Counting(0)), || panic!("it is lent"), |_| false);
    }
}
