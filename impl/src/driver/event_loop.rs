//! One round of a node's event loop. Nodes and the simulation run this same code, on different
//! [hosts](Host).
//!
//! Only this module reads the clocks for the state machine, and it does so *after* taking each
//! input. A process can be paused at any moment, so an earlier reading could be from long before
//! the input arrived. A follower would then date a timestamp of its leader too early, and let keys
//! expire before their time.

use std::time::Duration;

use holdfast_models::vocabulary::ReplicaId;

use super::clock::timestamp;
use super::{Clock, Driver};
use crate::disk::{Disk, DiskError};
use crate::hosted::Hosted;
use crate::moment::Moment;
use crate::submission::{Submitted, Submitter};

const LONGEST_DATAGRAM: usize = 65_536;

/// The machine on which an event loop runs. No method blocks.
pub trait Host {
    /// The time since the machine has booted.
    fn since_boot(&mut self) -> Duration;

    /// The time since 1970 by the wall clock.
    fn time_of_day(&mut self) -> Duration;

    /// Reads the next datagram from a peer into `buffer`, if one has arrived. Returns its length.
    fn receive(&mut self, buffer: &mut [u8]) -> Option<usize>;

    /// The next submission of the gateway, if there is one.
    fn submitted(&mut self) -> Option<Submitted>;

    /// Sends a datagram, which may be lost.
    fn send(&mut self, to: ReplicaId, datagram: &[u8]);

    /// Sends the datagrams that [`Self::send`] has kept to send them with others.
    fn flush(&mut self) {}
}

/// A driver with its clock.
pub struct EventLoop<P: Hosted, D> {
    /// The replica with its disk and its links.
    pub driver: Driver<P, D>,
    clock: Clock,
    submitter: Submitter,
    buffer: Vec<u8>,
}

impl<P: Hosted, D: Disk> EventLoop<P, D> {
    /// The loop of a driver that was started with a reading of `clock`.
    pub fn new(driver: Driver<P, D>, clock: Clock, submitter: Submitter) -> Self {
        Self { driver, clock, submitter, buffer: vec![0; LONGEST_DATAGRAM] }
    }

    /// Handles a batch of inputs, and commits. Returns whether further inputs may be waiting.
    ///
    /// # Errors
    /// As [`Driver::commit`].
    pub fn round(&mut self, host: &mut dyn Host) -> Result<bool, DiskError> {
        let (steps, batch) = (self.driver.work.steps, self.driver.settings.limits.batch);
        // Handle datagrams before timers, so that a leader is not suspected while its messages wait
        // in the socket.
        let has_datagrams = (0..batch).all(|_| self.take_datagram(host));
        let now = self.read_clocks(host);
        self.driver.fire(now);
        // Before new requests, which would take their room.
        self.driver.release_held(now);
        for (client, reply) in self.submitter.take_forwarded() {
            self.driver.answer(client, reply);
        }
        let has_submissions = (0..batch).all(|_| self.take_submission(host));
        let now = self.read_clocks(host);
        self.driver.commit(now, |to, datagram| host.send(to, datagram))?;
        host.flush();
        for (client, reply) in self.driver.take_strays() {
            self.submitter.pass_on(client, reply);
        }
        self.submitter.announce();
        self.submitter.set_waiting(self.driver.waiting());
        if self.driver.work.steps == steps && self.driver.waiting() == 0 {
            self.driver.idle()?;
        }
        Ok(has_datagrams || has_submissions)
    }

    /// Lets a leader hand over, sends what is left, and closes the disk.
    pub(super) fn finish(mut self, host: &mut dyn Host) -> Result<(), DiskError> {
        let now = self.read_clocks(host);
        self.driver.leave(now);
        self.driver.commit_all(now, |to, datagram| host.send(to, datagram))?;
        host.flush();
        self.driver.close()
    }

    fn take_datagram(&mut self, host: &mut dyn Host) -> bool {
        let Some(length) = host.receive(&mut self.buffer) else { return false };
        let now = self.read_clocks(host);
        self.driver.datagram(&mut self.buffer[..length], now);
        true
    }

    fn take_submission(&mut self, host: &mut dyn Host) -> bool {
        match host.submitted() {
            Some(Submitted::Request(submission)) => {
                let now = self.read_clocks(host);
                self.driver.submit(submission, now);
            }
            Some(Submitted::Inspection(inspection)) => self.driver.inspect(inspection),
            Some(Submitted::Listing(span, lister)) => {
                let now = self.read_clocks(host);
                self.driver.list(span, lister, now);
            }
            None => return false,
        }
        true
    }

    /// Returns the monotonic time, and tells the driver how far the wall clock is from it.
    fn read_clocks(&mut self, host: &mut dyn Host) -> Moment {
        let (now, wall) = (self.clock.at(host.since_boot()), Moment(0) + host.time_of_day());
        let ticks = |moment| timestamp(moment, &self.driver.settings.timers).0;
        self.driver.machine.wall_ahead = ticks(wall).wrapping_sub(ticks(now)).cast_signed();
        now
    }
}
