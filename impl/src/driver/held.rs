//! Holds timers back while real nodes reproduce a counterexample of `check reenact`. A timer fires only after the node has been
//! sent that timer's name.
//!
//! A held timer can fire late, as on a slow machine, but never early. So every run with held timers is also possible without them.

use std::fmt::Debug;
use std::sync::mpsc::{Receiver, TryRecvError};

use super::Driver;
use crate::disk::Disk;
use crate::hosted::Hosted;
use crate::moment::Moment;

/// The word that ends the holding of timers.
pub const ALL: &str = "all";

/// The received names.
pub(super) struct Held {
    names: Receiver<String>,
    /// Timers that may fire when they are due.
    named: Vec<String>,
}

impl Held {
    pub(super) const fn new(names: Receiver<String>) -> Self {
        Self { names, named: Vec::new() }
    }

    /// Receives names. Returns whether timers are still held.
    pub(super) fn listen(&mut self) -> bool {
        loop {
            match self.names.try_recv() {
                Ok(name) if name == ALL => return false,
                Ok(name) => self.named.push(name),
                Err(TryRecvError::Empty) => return true,
                Err(TryRecvError::Disconnected) => return false,
            }
        }
    }

    /// Whether `timer`, which is due, may fire: once for each time that its name was received.
    pub(super) fn releases(&mut self, timer: &impl Debug) -> bool {
        let name = format!("{timer:?}");
        let at = self.named.iter().position(|named| *named == name);
        at.map(|at| self.named.swap_remove(at)).is_some()
    }
}

impl<P: Hosted, D: Disk> Driver<P, D> {
    /// Holds every timer until its name is received, in the format of `Debug`, or [`ALL`].
    pub fn hold_timers(&mut self, names: Receiver<String>) {
        self.held = Some(Held::new(names));
    }

    /// The timers that may fire now.
    pub(super) fn due(&mut self, now: Moment) -> Vec<P::Timer> {
        if self.held.as_mut().is_some_and(|held| !held.listen()) {
            self.held = None;
            // Restarted, because overdue timers would all fire at once.
            for (timer, at) in &mut self.alarms {
                let patience = self.protocol.patience(*timer, &self.settings.timers);
                *at = now + self.random.within(patience);
            }
        }
        let due = self.alarms.iter().filter(|(_, at)| **at <= now).map(|(timer, _)| *timer);
        let mut due: Vec<_> = due.collect();
        if let Some(held) = &mut self.held {
            due.retain(|timer| held.releases(timer));
        }
        due
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc::channel;

    use super::*;

    #[test]
    fn a_timer_fires_once_for_each_time_that_it_is_named() {
        let (sender, names) = channel();
        let mut held = Held::new(names);
        let name = |name: &str| sender.send(name.to_owned()).expect("the timers hold the receiver");
        assert!(held.listen());
        assert!(!held.releases(&Some(1)));
        name("Some(1)");
        assert!(held.listen());
        assert!(!held.releases(&Some(2)));
        assert!(held.releases(&Some(1)));
        assert!(!held.releases(&Some(1)));
        name(ALL);
        assert!(!held.listen());
    }
}
