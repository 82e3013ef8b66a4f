//! Logs why a node does not serve a client. The lines are rate-limited, so that a client cannot
//! flood the log.

use std::fmt::Display;
use std::net::SocketAddr;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

/// The minimum interval between two equal lines.
const EVERY: Duration = Duration::from_secs(60);

/// The maximum number of lines in an interval.
const MOST: usize = 16;

static TOLD: Mutex<Refusals> = Mutex::new(Refusals(Vec::new()));

/// The recent lines, with their times.
struct Refusals(Vec<(String, Instant)>);

impl Refusals {
    fn is_due(&mut self, line: &str, now: Instant) -> bool {
        self.0.retain(|(_, at)| now < *at + EVERY);
        let is_due = self.0.len() < MOST && self.0.iter().all(|(told, _)| told != line);
        if is_due {
            self.0.push((line.to_owned(), now));
        }
        is_due
    }
}

/// Logs why a connection was closed. `whose` names its port.
pub(crate) fn warn(whose: &str, peer: Option<SocketAddr>, reason: &dyn Display) {
    warn_rarely(peer, &format!("a connection for {whose} was closed: {reason}"));
}

/// Logs `line`, unless it was logged recently.
pub(crate) fn warn_rarely(peer: Option<SocketAddr>, line: &str) {
    if TOLD.lock().unwrap_or_else(PoisonError::into_inner).is_due(line, Instant::now()) {
        let peer = peer.map(tracing::field::display);
        tracing::warn!(peer, "{line}");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_is_told_once_a_minute_and_few_in_all() {
        let mut refusals = Refusals(Vec::new());
        let now = Instant::now();
        assert!(refusals.is_due("one", now));
        assert!(!refusals.is_due("one", now));
        let told = (0..100).filter(|line| refusals.is_due(&line.to_string(), now)).count();
        assert_eq!(told, MOST - 1);
        assert!(refusals.is_due("one", now + EVERY));
    }
}
