//! Handles one Redis connection: reads its requests, and writes its responses.

use std::io::{ErrorKind, Read, Write};
use std::net::{IpAddr, SocketAddr};
use std::time::{Duration, Instant};

use super::Config;
use super::budget::{OWN, Share, Usage};
use super::pipeline::{CommandNumber, Pipeline};
use super::unsupported::Unsupported;
use crate::config::{Rights, Users};
use crate::native::Failure;
use crate::redis::codec::{Arguments, Decoder, Limits, Output, Response, memory_of};
use crate::redis::command::{Access, Ending, Plan, Planner, Scripts, Session, failed};
use crate::tls::Stream;

/// The number of bytes read from one connection before the others have their turn.
const TURN: usize = 64 << 10;

/// The bytes that are read or buffered at once for a client that has not logged in.
const OF_STRANGER: usize = 4 << 10;

/// The limits of such a client's commands.
const LOGIN: Limits =
    Limits { bulk: OF_STRANGER, command: 2 * OF_STRANGER, line: OF_STRANGER, ..Limits::STRANGERS };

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
    /// The number of turns for which it still waits among the costly connections.
    pub(super) penalty: u8,
    /// Whether the socket may have data to read, and may accept data.
    pub(super) is_readable: bool,
    pub(super) is_writable: bool,
    /// Whether the client has closed its side: the socket reports that once, perhaps with the last
    /// data.
    pub(super) is_closed: bool,
    /// Whether a command has failed because too few other replicas have answered.
    pub(super) has_timed_out: bool,
    /// The number of wrong passwords that the gateway has not counted yet.
    pub(super) failed_logins: u64,
    limits: Limits,
    decoder: Decoder,
    /// Whether the decoder skips a command for which the node has no room.
    is_shedding: bool,
    /// The memory of the commands since `MULTI`, in bytes.
    queued: usize,
    output: Output,
    /// The buffer space reserved for the next response. A transaction needs that space before it
    /// commits its writes.
    reserved: usize,
    /// What the budget has counted for the connection, and what it leaves to it.
    pub(super) counted: Usage,
    share: Share,
    /// The counted memory of commands, apart from the input in the decoder and the pipeline.
    kept: usize,
    state: State,
    /// The time of the last byte that was read or sent.
    pub(super) moved: Instant,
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
        (config, scripts, reads_may_lag): (&Config, &Scripts, bool),
        now: Instant,
    ) -> Self {
        let limits = config.limits;
        Self {
            stream,
            session: Session::new(id, peer),
            asked,
            access: Access::new(config.users.as_ref()),
            planner: Planner::new(config.transacts, scripts.clone())
                .expiring(config.expiry)
                .limited(config.longest_value)
                .lacking(config.lacks, reads_may_lag),
            pipeline: Pipeline::new(config.update_order),
            is_active: false,
            penalty: 0,
            is_readable: true,
            is_writable: true,
            is_closed: false,
            has_timed_out: false,
            failed_logins: 0,
            limits,
            decoder: Decoder::new(limits),
            is_shedding: false,
            queued: 0,
            output: Output::default(),
            reserved: 0,
            counted: Usage::default(),
            share: Share::default(),
            kept: 0,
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
            self.decoder.limit(if is_known { self.limits } else { LOGIN });
            match self.decoder.decode() {
                Ok(Some(arguments)) if is_http(&arguments) => {
                    self.state = State::Broken;
                    return Taken::Foreign(
                        "it sent an HTTP request, perhaps for a web page".to_owned(),
                    );
                }
                Ok(Some(arguments)) => {
                    self.plan(arguments, users);
                    continue;
                }
                Ok(None) => {}
                Err(failure) if !failure.is_final() => {
                    self.refuse_skipped();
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
            let most = if is_known { chunk.len() } else { OF_STRANGER };
            let chunk = &mut chunk[..most];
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

    fn plan(&mut self, mut arguments: Arguments, users: Option<&Users>) {
        if self.pipeline.is_empty() && self.queued == 0 {
            self.access.forget_former_users();
        }
        let size = memory_of(&arguments) + self.queued;
        self.planner.batches = self.pipeline.batches_next_update();
        self.planner.may_write = self.access.may_write();
        let plan = match self.access.authorize(&mut arguments, users) {
            Ok(()) => self.planner.plan(arguments),
            Err(response) if response.code().is_some() => {
                self.failed_logins += u64::from(response.code() == Some("WRONGPASS"));
                self.planner.refuse_unplanned(arguments.first().map_or(&[], |it| it), response)
            }
            Err(response) => {
                self.planner.watches = false;
                Plan::Answer(response)
            }
        };
        self.session.database = self.planner.database();
        self.push(plan, size);
    }

    /// Answers a command that the decoder has skipped.
    fn refuse_skipped(&mut self) {
        let refusal = if std::mem::take(&mut self.is_shedding) {
            let text = "BUSY this node has no room for so long a command now, nothing was changed";
            Response::Error(text.to_owned())
        } else if self.access.is_known() {
            failed(Failure::TooLong)
        } else {
            Access::no_auth()
        };
        let plan = self.planner.refuse_unplanned(self.decoder.skipped(), refusal);
        self.push(plan, 0);
    }

    /// Adds the last planned command, which holds `size` bytes, to the pipeline.
    fn push(&mut self, plan: Plan, size: usize) {
        self.queued = if self.planner.has_queue() { size } else { 0 };
        match plan {
            Plan::Answer(error) if self.planner.watches => self.pipeline.push_refused_watch(error),
            plan => self.pipeline.push(self.planner.name, plan, size),
        }
    }

    /// Whether the connection may read another command.
    fn has_room(&self) -> bool {
        let held = self.decoder.held() + self.pipeline.input() + self.kept;
        let may_read_ahead = self.access.is_known()
            && held <= self.share.commands
            && !self.pipeline.is_full()
            && !self.planner.awaits_exec();
        (may_read_ahead || self.pipeline.is_empty()) && self.output.len() < self.room()
    }

    /// The size of the output buffer.
    const fn room(&self) -> usize {
        if self.access.is_known() { self.share.output } else { OF_STRANGER }
    }

    /// Whether the client has yet to log in, or to complete its TLS handshake.
    pub(super) fn is_stranger(&self) -> bool {
        !self.access.is_known() || !self.stream.is_open()
    }

    /// Measures the connection's memory. The values of long results count only if they
    /// `are_copies`.
    pub(super) fn usage(&mut self, are_copies: bool) -> Usage {
        self.kept = self.queued + self.session.held() + self.pipeline.kept(are_copies);
        let commands = self.decoder.held() + self.pipeline.input() + self.kept;
        Usage::new(commands, self.output.len() + self.reserved)
    }

    pub(super) const fn set_share(&mut self, share: Share) {
        self.share = share;
        self.pipeline.is_tight &= share.commands <= OWN;
    }

    /// The memory of commands that could be freed. Running commands keep theirs until they end.
    pub(super) fn spare(&self) -> usize {
        let input = if self.pipeline.is_running() { 0 } else { self.pipeline.input() };
        self.decoder.held() + input + self.kept
    }

    /// Frees memory, by refusing the unfinished command or by dropping results that can be read
    /// again. Returns whether either was possible.
    pub(super) fn shed(&mut self) -> bool {
        let has_skipped = 2 * self.decoder.held() >= self.spare() && self.decoder.skip();
        self.is_shedding |= has_skipped;
        has_skipped || self.pipeline.drop_results()
    }

    /// Whether a response of `length` bytes fits into the output buffer.
    pub(super) const fn takes(&self, length: usize) -> bool {
        // A client that reads its responses gets them one by one, also while another client has
        // filled the shared buffer.
        self.output.len() + length <= self.room()
            || self.output.len() == 0 && length <= self.share.response
    }

    /// Reserves room for a response that was postponed. Returns the place of its command if there
    /// is enough.
    pub(super) fn reserve(&mut self) -> Option<CommandNumber> {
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
            && (self.output.len() < self.room() || self.reserved > 0)
            && let Some(name) = self.pipeline.first_name()
            && let Some((response, ending)) = self.pipeline.pop()
        {
            if self.pipeline.is_empty() {
                self.planner.on_last_response(&response);
                self.session.database = self.planner.database();
            }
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
            // A client that has disconnected does not wait for followers for ever.
            State::Open => self.is_closed && self.pipeline.waits_for_ever() && !self.has_room(),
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

    /// Takes changed users into account, also for commands that are planned but have not started.
    /// Returns whether the connection may stay.
    pub(super) fn renew(&mut self, before: Option<&Users>, users: &Users) -> bool {
        if let Some(left) = self.access.reduced(before, users) {
            self.planner.abort_queue();
            match left {
                Some(Rights::Read) => self.pipeline.refuse_updates(&Access::no_longer()),
                Some(Rights::Write) => {}
                None => self.pipeline.refuse(&Access::no_auth()),
            }
        }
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
