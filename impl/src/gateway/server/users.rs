//! Applies changes of the file of users to a running gateway.

use std::io::{Read, Write};
use std::time::{Duration, Instant};

use super::Server;
use crate::config::{Users, read_secret};
use crate::digest::digest;

/// Half the time within which a change takes effect.
const LOOKED_EVERY: Duration = Duration::from_millis(500);

impl<S: Read + Write> Server<S> {
    /// Reads the file of users again if that is due. Changed permissions hold for all commands that
    /// have not started, and connections of removed users are closed, as in Redis.
    pub(super) fn look_at_users(&mut self, now: Instant) {
        let Some(path) = self.work.config.users_file.as_ref().filter(|_| now >= self.users_due)
        else {
            return;
        };
        self.users_due = now + LOOKED_EVERY;
        let text = read_secret(path);
        let read = text.as_ref().map(|it| digest(b"users", it.as_bytes())).map_err(Clone::clone);
        if self.users_read.replace(read.clone()) == Some(read) {
            return;
        }
        match text.and_then(|text| Users::parse(path, &text)) {
            Ok(users) => self.change_users(users),
            Err(error) => {
                tracing::error!(%error, "the file of users cannot be loaded, so the previous users stay in effect")
            }
        }
    }

    fn change_users(&mut self, users: Users) {
        for id in Vec::from_iter(self.connections.keys().copied()) {
            let before = self.work.config.users.as_ref();
            if self.connections.get_mut(&id).is_some_and(|it| it.renew(before, &users)) {
                self.activate(id);
            } else {
                self.close(id);
            }
        }
        self.work.config.users = Some(users);
    }
}
