//! Serves the connections in turn, with a bounded amount of work for each, and closes those that
//! have ended.

use std::io::{Read, Write};
use std::sync::atomic::Ordering;
use std::time::Instant;

use super::{Ready, SLICE, Server};
use crate::gateway::Config;
use crate::gateway::connection::Taken;
use crate::gateway::counters::Counter;
use crate::hosted::Coordination;
use crate::native::Failure;
use crate::redis::codec::Response;
use crate::redis::command::failed;
use crate::{refusals, time};

/// The number of times a connection reads and answers in one turn.
const ROUNDS: usize = 8;

impl<S: Read + Write> Server<S> {
    /// Lets a connection read requests, start commands and send responses.
    pub(super) fn give_turn(&mut self, id: u64, now: Instant) {
        let connections = self.connections.len();
        let Some(connection) = self.connections.get_mut(&id) else { return };
        connection.is_active = false;
        connection.set_share(self.budget.share(connection.counted));
        let (mut is_more, until) = (true, time::now() + SLICE);
        for _ in 0..ROUNDS {
            let taken = connection.take_in(&mut self.chunk, self.work.config.users.as_ref(), now);
            if matches!(taken, Taken::Malformed | Taken::Foreign(_)) {
                self.work.counters.count(Counter::ProtocolErrors);
            }
            if let Taken::Foreign(reason) = &taken {
                refusals::warn("clients of Redis", Some(connection.session.peer), reason);
            }
            let mut moved = self.work.respond(connection);
            moved |= self.work.begin(connection, connections, now);
            // A long response counts as soon as it is made.
            moved |= self.work.respond(connection);
            moved |= connection.send(now);
            is_more = moved || taken == Taken::More;
            if !moved || time::now() > until {
                break;
            }
        }
        if connection.failed_logins > 0 {
            self.work.counters.add_failed_logins(std::mem::take(&mut connection.failed_logins));
            // The user's name is left out, because it may be a password in the wrong place.
            let line = "a Redis client has given a wrong user name or password";
            refusals::warn_rarely(Some(connection.session.peer), line);
        }
        self.count(id);
        let Some(connection) = self.connections.get_mut(&id) else { return };
        if connection.pipeline.postponed().is_some() {
            self.crowded.insert(id);
        }
        if std::mem::take(&mut connection.has_timed_out) && self.work.is_cut_off() {
            self.dismiss(id);
            return self.deliver(now);
        }
        if connection.is_over() {
            self.close(id);
            // Other connections may join a lane that it has opened.
            return self.deliver(now);
        }
        if connection.pipeline.waiting().is_some() && !self.waiting.contains(&id) {
            self.waiting.push(id);
        }
        if is_more {
            self.activate(id);
        }
        self.deliver(now);
    }

    /// Ends a connection that this node has failed to serve, because Sentinel clients look for
    /// another node only after that. The first time, it ends all others too, or each idle
    /// connection of a pool would fail in turn.
    fn dismiss(&mut self, id: u64) {
        let response = failed(Failure::Busy);
        if std::mem::replace(&mut self.has_dismissed_all, true) {
            self.end_connections(vec![id], &response);
        } else {
            tracing::warn!(
                "this node cannot serve its Redis clients, so it closes their connections"
            );
            self.end_connections(self.connections.keys().copied().collect(), &response);
        }
    }

    /// Closes connections once their running commands are answered. Their other commands get
    /// `response`.
    fn end_connections(&mut self, ids: Vec<u64>, response: &Response) {
        for id in ids {
            if let Some(connection) = self.connections.get_mut(&id) {
                connection.refuse_more(response);
            }
            self.activate(id);
        }
    }

    /// Gives connections a turn whose next response has found room.
    pub(super) fn look_at_room(&mut self) {
        for id in std::mem::take(&mut self.crowded) {
            let Some(connection) = self.connections.get_mut(&id) else { continue };
            let Some((_, length)) = connection.pipeline.postponed() else { continue };
            connection.set_share(self.budget.share(connection.counted));
            if connection.takes(length) {
                self.activate(id);
            } else {
                self.crowded.insert(id);
            }
        }
    }

    /// Answers connections that wait for followers, if enough have caught up or the deadline has
    /// passed.
    pub(super) fn look_at_followers(&mut self, now: Instant) {
        for id in std::mem::take(&mut self.waiting) {
            let Some(connection) = self.connections.get_mut(&id) else { continue };
            if self.work.wait_is_over(connection, now) {
                self.activate(id);
            } else if connection.pipeline.waiting().is_some() {
                self.waiting.push(id);
            }
        }
    }

    /// Does what is due once a second, such as closing stale connections.
    pub(super) fn sweep(&mut self, now: Instant) {
        self.swept = now;
        // Leaderless coordinators keep no outcome on disk.
        if self.work.config.service.coordination != Coordination::Anyone && !self.is_draining() {
            self.work.requests.release_values(&self.work.native, now);
        }
        let Config { idle, stalled, .. } = self.work.config;
        let stale = self.connections.iter().filter(|(_, c)| c.is_stale(idle, stalled, now));
        for id in stale.map(|(id, _)| *id).collect::<Vec<_>>() {
            self.work.counters.count(Counter::ConnectionsStalled);
            self.close(id);
        }
        // A socket reports room only when much of its buffer is free, so a slow reader would seem
        // to read nothing.
        let blocked = self.connections.iter().filter(|(_, it)| !it.is_writable);
        for id in Vec::from_iter(blocked.map(|(id, _)| *id)) {
            self.on_ready(id, Ready { is_readable: false, is_closed: false, is_writable: true });
        }
    }

    /// Stops the gateway if its node stops. Started commands may finish within the drain time.
    /// Returns whether all is done.
    pub(super) fn stop_if_asked(&mut self, now: Instant) -> bool {
        // The driver still answers native clients, which have no connections.
        let has_driver_ended = self.is_stopping.load(Ordering::Acquire);
        if !has_driver_ended && !self.work.is_stopping() {
            return false;
        }
        let stops_at = self.stops_at.unwrap_or_else(|| self.take_no_more(now));
        if has_driver_ended && self.connections.is_empty() {
            // The driver's last answers may have come since the mailbox was last read.
            self.on_notifications(now);
            return true;
        }
        if now < stops_at {
            return false;
        }
        self.work.lanes.give_up(now);
        self.work.requests.give_up();
        self.lanes_until = time::now() + self.work.config.drain.max(SLICE);
        self.deliver(now);
        for id in self.connections.keys().copied().collect::<Vec<_>>() {
            self.give_turn(id, now);
        }
        true
    }

    /// Refuses new commands. Returns the deadline for the running commands.
    fn take_no_more(&mut self, now: Instant) -> Instant {
        let stops_at = now + self.work.config.drain;
        self.stops_at = Some(stops_at);
        let response =
            Response::Error("BUSY this node is stopping, nothing was changed".to_owned());
        self.end_connections(self.connections.keys().copied().collect(), &response);
        stops_at
    }
}
