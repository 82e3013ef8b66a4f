//! Runs the commands that list keys: `SCAN` and `DBSIZE`.
//!
//! A follower applies a write slightly after the leader has acknowledged it. So `SCAN` and `DBSIZE`
//! wait until the local store has every write that this node has acknowledged. This includes the
//! writes of other connections, because a client library with a connection pool may write on one
//! connection and scan on another.

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use std::time::{Duration, Instant};

use holdfast_models::multi_leader::home_region::Record;
use holdfast_models::vocabulary::{Key, Map, Refusal, Token};

use super::mailbox::{Looking, Mailbox, Notification, Written};
use crate::hosted::{Contents, Facts, Listed, RegionFacts};
use crate::native::Failure;
use crate::redis::command::{Cursors, Plan, failed};
use crate::submission::Submitter;

/// The pause before a store that lags is read again.
const PAUSE: Duration = Duration::from_millis(5);

/// A request to the driver for the store. It posts a result to the mailbox even if it is dropped.
struct Asking(Arc<Mailbox>, Option<Looking>);

impl Asking {
    fn answer(&mut self, store: Option<Listed>) {
        if let Some(looking) = self.1.take() {
            self.0.put(Notification::Store(looking, store));
        }
    }
}

impl Drop for Asking {
    fn drop(&mut self) {
        self.answer(None);
    }
}

pub(super) struct Looks {
    mailbox: Arc<Mailbox>,
    submitter: Submitter,
    cursors: Cursors,
    /// The time that a command gets for each page.
    deadline: Duration,
    /// The commands that found the store behind, each with the time of its next attempt.
    paused: VecDeque<(Instant, Looking)>,
    /// With home regions, the writes that were acknowledged through this node, and may not have
    /// arrived. The latest write of each home is not enough, because a key may have moved.
    written: Written,
    /// The time of each key in `written`. Only a key's latest write is kept, since nothing arrives
    /// from a region that is down.
    times: HashMap<Key, u64>,
}

impl Looks {
    pub(super) fn new(
        mailbox: Arc<Mailbox>,
        submitter: Submitter,
        cursors: Cursors,
        deadline: Duration,
    ) -> Self {
        let (paused, written, times) = Default::default();
        Self { mailbox, submitter, cursors, deadline, paused, written, times }
    }

    /// Notes that a home region has acknowledged a write of `key` at this time.
    pub(super) fn on_written(&mut self, key: Key, Token(time): Token, facts: &RegionFacts) {
        if let Some(home) = self.submitter.homes(&key).and_then(|homes| homes.iter().next())
            && self.times.get(&key).is_none_or(|known| *known < time.0)
        {
            if let Some(earlier) = self.times.insert(key.clone(), time.0) {
                self.written.remove(&(earlier, key.clone()));
            }
            self.written.insert((time.0, key), home);
        }
        // A region that has closed no time yet is missing from the list.
        let closed = facts.closed.iter().filter(|(region, _)| !facts.suspected.contains(region));
        let is_complete =
            facts.closed.len() + facts.suspected.len() + 1 >= self.submitter.replicas();
        let arrived = closed.map(|(_, time)| *time).min().unwrap_or(u64::MAX);
        while let Some(oldest) = self.written.first().cloned()
            && is_complete
            && oldest.0 <= arrived
        {
            self.forget(&oldest);
        }
    }

    fn forget(&mut self, write: &(u64, Key)) {
        if self.written.take(write).is_some() {
            self.times.remove(&write.1);
        }
    }

    /// The writes of home regions that a command which begins now has to see.
    pub(super) fn written(&self) -> Written {
        self.written.clone()
    }

    /// Whether one of the `written` keys has yet to arrive. A write that was lost with its home's
    /// disk never does.
    fn lacks(&self, written: &Written, records: &Map<Key, Record>) -> bool {
        let status = self.submitter.status();
        let Facts::Regions(facts) = status.facts() else { return false };
        written.iter().any(|((time, key), home)| {
            let record = records.get(key);
            // The key may have moved before the write, unknown to this replica.
            let home = record.map_or(home, |it| &it.home);
            let latest = record.and_then(|it| it.versions.last_key_value());
            latest.is_none_or(|(stamp, _)| stamp.time < *time)
                && *home != status.replica
                && !facts.suspected.contains(home)
                && facts.closed.iter().all(|(region, closed)| region != home || closed < time)
        })
    }

    /// Asks the driver for the store.
    pub(super) fn ask(&self, looking: Looking) {
        let span = looking.look.span(&self.cursors, looking.read_quorum);
        let mut asking = Asking(Arc::clone(&self.mailbox), Some(looking));
        // A busy driver drops the request, and dropping it posts the result.
        if self.submitter.list(span, Box::new(move |store| asking.answer(Some(store)))).is_err() {
            self.mailbox.announce();
        }
    }

    /// Continues a command with the store, or pauses the command if the store is behind. Returns
    /// its answer, once it has one.
    pub(super) fn on_store(
        &mut self,
        mut looking: Looking,
        listed: Option<&Listed>,
        now: Instant,
    ) -> Option<Plan> {
        let store = listed.map(|it| &it.contents);
        let lags = matches!(store, Some(Contents::Log(it)) if it.applied.position < looking.needed)
            || matches!(store, Some(Contents::Regions(it)) if self.lacks(&looking.written, it));
        if lags && now + PAUSE < looking.deadline {
            self.paused.push_back((now + PAUSE, looking));
            return None;
        }
        if store.is_some() && !lags {
            looking.written.iter().for_each(|(write, _)| self.forget(write));
        }
        let response = match listed.filter(|_| !lags) {
            Some(_) if now > looking.deadline => Some(failed(Failure::Unanswered)),
            Some(listed) => looking.look.respond(listed, &mut self.cursors),
            None => Some(failed(Failure::Refused(Refusal::Behind))),
        };
        if response.is_none() {
            self.ask(Looking { deadline: now + self.deadline, ..looking });
        }
        response.map(Plan::Answer)
    }

    pub(super) fn next_due(&self) -> Option<Instant> {
        self.paused.front().map(|(due, _)| *due)
    }

    pub(super) fn on_time(&mut self, now: Instant) {
        while let Some((_, looking)) = self.paused.pop_front_if(|(due, _)| *due <= now) {
            self.ask(looking);
        }
    }
}
