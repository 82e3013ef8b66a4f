//! Holds timers back while real nodes reproduce a counterexample of `check reenact`. A timer fires
//! only after the node has been sent that timer's name.
//!
//! A held timer can fire late, as on a slow machine, but never early. So every run with held timers
//! is also possible without them.

use std::fmt::Debug;
use std::sync::mpsc::{Receiver, TryRecvError};

/// The word that ends the holding of timers.
pub const ALL: &str = "all";

/// The names of the timers that have been released.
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
