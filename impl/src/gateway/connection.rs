//! Handles one Redis connection: reads its requests, and writes its responses.

use std::io::{ErrorKind, Read, Write};
use std::net::{IpAddr, SocketAddr};
use std::time::{Duration, Instant};

use super::Config;
use super::pipeline::{OWN_OUTPUT, Pipeline, Place};
use super::unsupported::Unsupported;
use crate::config::Users;
use crate::hosted::Coordination;
use crate::native::Failure;
use crate::redis::codec::{Decoder, Limits, Output, Response};
use crate::redis::command::{Access, Ending, Plan, Planner, Scripts, Session, failed};
use crate::tls::Stream;

/// The number of bytes read from one connection before the others have their turn.
const TURN: usize = 64 << 10;

pub(super) struct Connection<S> {
    pub(super) stream: Stream<S>,
    pub(super) session: Session,
    /// The address of this machine to which the client has connected.
    pub(super) asked: Option<IpAddr>,
    access: Access,
    planner: Planner,
    pub(super) pipeline: Pipeline,
    /// Whether the connection has a turn before the gateway sleeps.
    pub(super) is_active: bool,
    /// Whether the socket may have data to read, and may accept data.
    pub(super) is_readable: bool,
    pub(super) is_writable: bool,
    /// Whether the client has closed its side: the socket reports that once, perhaps with the last
    /// data.
    pub(super) is_closed: bool,
    /// Whether a command has failed because too few other replicas have answered.
    pub(super) has_timed_out: bool,
    limits: Limits,
    decoder: Decoder,
    output: Output,
    /// The buffer space reserved for the next response. A transaction needs that space before it
    /// commits its writes.
    reserved: usize,
    /// The size of the output buffer. If it is full, no more commands are executed.
    room: usize,
    /// Whether one response may exceed the shared buffer, because no other connection's does.
    may_overdraw: bool,
    state: State,
    /// The time of the last byte that was read or sent.
    moved: Instant,
}

/// The state of a connection. It only advances.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum State {
    /// Commands are read and answered.
    Open,
    /// No more input is read.
    Deaf,
    /// The client has sent invalid data, and no more is parsed.
    Malformed,
    /// The connection is closed after all output is sent.
    Ending,
    /// The socket is broken.
    Broken,
}

/// The result of reading.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Taken {
    /// All data was read, or the buffers are full.
    Enough,
    /// There may be more data, after the turns of other connections.
    More,
    /// The data is not a valid command.
    Malformed,
    /// The client speaks another protocol, which the text describes. The connection is closed
    /// without an answer.
    Foreign(String),
}

impl<S: Read + Write> Connection<S> {
    pub(super) fn new(
        id: u64,
        stream: Stream<S>,
        (peer, asked): (SocketAddr, Option<IpAddr>),
        (config, scripts): (&Config, &Scripts),
        now: Instant,
    ) -> Self {
        let limits = config.limits;
        Self {
            stream,
            session: Session::new(id, peer),
            asked,
            access: Access::new(config.users.as_ref()),
            planner: Planner::new(config.transacts)
                .expiring(config.expiry)
                .limited(config.longest_value)
                .leaderless(config.service.coordination == Coordination::Anyone)
                .at_node(scripts.clone()),
            pipeline: Pipeline::default(),
            is_active: false,
            is_readable: true,
            is_writable: true,
            is_closed: false,
            has_timed_out: false,

            limits,
            decoder: Decoder::new(limits),
            output: Output::default(),
            reserved: 0,
            room: OWN_OUTPUT,
            may_overdraw: false,
            state: State::Open,
            moved: now,
        }
    }

    /// Reads and plans commands, up to the limits.
    pub(super) fn take_in(
        &mut self,
        chunk: &mut [u8],
        users: Option<&Users>,
        now: Instant,
    ) -> Taken {
        let mut left = TURN;
        while self.state < State::Malformed && self.has_room() {
            let is_known = self.access.is_known();
            self.decoder.limit(if is_known { self.limits } else { Limits::STRANGERS });
            match self.decoder.decode() {
                Ok(Some(arguments)) if is_http(&arguments) => {
                    self.state = State::Broken;
                    return Taken::Foreign(
                        "it sent an HTTP request, perhaps for a web page".to_owned(),
                    );
                }
                Ok(Some(mut arguments)) => {
                    self.planner.may_write = self.access.may_write();
                    let plan = match self.access.authorize(&mut arguments, users) {
                        Ok(()) => self.planner.plan(arguments),
                        Err(Response::Error(text)) => self.planner.refuse(Response::Error(text)),
                        Err(response) => Plan::Answer(response),
                    };
                    self.session.database = self.planner.database();
                    self.pipeline.push(self.planner.name, plan);
                    continue;
                }
                Ok(None) => {}
                Err(failure) if !failure.is_final() => {
                    let refused =
                        if is_known { failed(Failure::TooLong) } else { Access::no_auth() };
                    self.pipeline.push("", self.planner.refuse(refused));
                    continue;
                }
                Err(failure) => {
                    self.pipeline.push_last(Response::error(failure.to_string()));
                    self.state = State::Malformed;
                    return Taken::Malformed;
                }
            }
            if !self.is_readable || self.state == State::Deaf {
                break;
            }
            if left == 0 {
                return Taken::More;
            }
            match self.stream.read(chunk) {
                Ok(0) => self.state = State::Deaf,
                Ok(length) => {
                    self.decoder.push(&chunk[..length]);
                    self.moved = now;
                    left = left.saturating_sub(length);
                    // The socket is empty, and reports new data.
                    self.is_readable =
                        length == chunk.len() || self.is_closed || self.stream.is_encrypted();
                }
                Err(error) if error.kind() == ErrorKind::WouldBlock => self.is_readable = false,
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(error) => {
                    self.state = State::Broken;
                    if error.kind() == ErrorKind::InvalidData {
                        return Taken::Foreign(error.to_string());
                    }
                }
            }
        }
        Taken::Enough
    }

    fn has_room(&self) -> bool {
        !self.pipeline.is_full() && self.output.len() < self.room
    }

    /// The output beyond the guaranteed buffer, in bytes.
    pub(super) const fn excess(&self) -> usize {
        (self.output.len() + self.reserved).saturating_sub(OWN_OUTPUT)
    }

    /// Enlarges the output buffer by what is left of `shared` bytes, of which `others` are in use.
    pub(super) const fn leave_room(&mut self, shared: usize, others: usize) {
        self.room = OWN_OUTPUT + shared.saturating_sub(others);
        // Short responses are made before their turn, so a full buffer holds slightly more than its
        // size.
        self.may_overdraw = others <= shared + OWN_OUTPUT;
    }

    /// Whether a response of `length` bytes fits into the output buffer.
    pub(super) const fn takes(&self, length: usize) -> bool {
        // A client that reads its responses gets them one by one, also while another client has
        // filled the shared buffer.
        self.output.len() + length <= self.room || self.output.len() == 0 && self.may_overdraw
    }

    /// Reserves room for a response that was postponed. Returns the place of its command if there
    /// is enough.
    pub(super) fn reserve(&mut self) -> Option<Place> {
        let (place, length) = self.pipeline.postponed()?;
        let fits = length <= self.reserved || self.takes(length);
        // A connection that waits keeps no room, so that two never wait for each other.
        self.reserved = if fits { length } else { 0 };
        fits.then_some(place)
    }

    /// Moves finished responses into the output. Returns their number.
    pub(super) fn respond(&mut self, unsupported: &Unsupported, is_cut_off: bool) -> u64 {
        let mut count = 0;
        while self.state < State::Ending
            && (self.output.len() < self.room || self.reserved > 0)
            && let Some(name) = self.pipeline.first_name()
            && let Some((response, ending)) = self.pipeline.pop()
        {
            unsupported.observe(name, &response, self.session.peer);
            self.has_timed_out |= matches!(
                response.code(),
                Some("INDETERMINATE" | "NOLEADER" | "NOREPLICAS" | "TIMEOUT")
            );
            let response = if is_cut_off { self.session.redirecting(response) } else { response };
            self.output.push(response, self.session.version);
            self.reserved = 0;
            count += 1;
            if ending == Ending::Close {
                self.state = State::Ending;
                // Commands after the last response are not executed.
                self.pipeline = Pipeline::default();
            }
        }
        count
    }

    /// Whether the socket has taken all output.
    fn is_sent(&self) -> bool {
        self.output.len() == 0 && !self.stream.is_pending()
    }

    /// Sends as much output as the socket accepts. Returns whether there was any.
    pub(super) fn send(&mut self, now: Instant) -> bool {
        let mut moved = false;
        while self.is_writable && self.state < State::Broken && !self.is_sent() {
            match self.stream.write(self.output.front()) {
                Ok(length) => {
                    self.output.advance(length);
                    self.moved = now;
                    moved = true;
                }
                Err(error) if error.kind() == ErrorKind::WouldBlock => self.is_writable = false,
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(_) => self.state = State::Broken,
            }
        }
        moved
    }

    /// Whether the connection has ended.
    pub(super) fn is_over(&self) -> bool {
        let is_sent = self.is_sent();
        match self.state {
            State::Open => false,
            // A client that has disconnected does not wait for followers for ever.
            State::Deaf | State::Malformed => {
                is_sent && (self.pipeline.is_empty() || self.pipeline.waits_for_ever())
            }
            State::Ending => is_sent,
            State::Broken => true,
        }
    }

    /// Whether the connection was idle for too long, or its client does not read responses.
    pub(super) fn is_stale(&self, idle: Option<Duration>, stalled: Duration, now: Instant) -> bool {
        let silent = now.saturating_duration_since(self.moved);
        let is_idle = self.is_sent() && self.stream.is_open();
        let limit = if is_idle { idle } else { Some(stalled) };
        let is_waiting_for_us = is_idle && !self.pipeline.is_empty();
        !is_waiting_for_us && limit.is_some_and(|limit| silent > limit)
    }

    /// Takes changed users into account. Returns whether the connection may stay.
    pub(super) fn renew(&mut self, users: &Users) -> bool {
        self.access.renew(users)
    }

    /// Reads no more, and refuses commands that have not started.
    pub(super) fn refuse_more(&mut self, response: &Response) {
        self.state = self.state.max(State::Deaf);
        self.decoder = Decoder::new(self.limits);
        self.pipeline.refuse(response);
    }
}

/// Whether a line belongs to an HTTP request. As in Redis, such a connection is closed: a web page
/// can make a browser send one to any local port, and its body could contain commands.
fn is_http(arguments: &[Vec<u8>]) -> bool {
    let first = arguments.first().map(Vec::as_slice).unwrap_or_default();
    first.eq_ignore_ascii_case(b"POST") || first.eq_ignore_ascii_case(b"Host:")
}
