//! Simulated Redis clients. They send commands until they are told to stop, and turn to another
//! node when theirs fails.

use std::collections::BTreeSet;
use std::time::Duration;

use holdfast_node::moment::Moment;
use holdfast_node::random::Random;

use holdfast_node::redis::{Response, Version};

use super::faults::Repair;
use super::{Simulation, What};
use crate::simulation::chance::any;
use crate::simulation::commands::{COUNTER, Habits, Keys, Words, request};
use crate::simulation::reference::{is_invalid, is_open, is_refusal, keys_in};
use crate::simulation::sockets::Connection;
use crate::simulation::subject::Subject;

/// The time limit for a response. A command has several rounds of operations, each with a deadline.
const ANSWERED_WITHIN: Duration = Duration::from_secs(600);

pub(crate) struct Session {
    habits: Habits,
    random: Random,
    keys: Keys,
    values: u64,
    /// The last token of `SIBLINGS`.
    token: String,
    site: usize,
    link: Option<Link>,
    /// The requests that wait for responses, and when they were sent.
    pub(crate) sent: Vec<Vec<Words>>,
    sent_at: Moment,
    /// The index of its `FLUSHALL` among those of the reference.
    flush: Option<usize>,
    pub(crate) is_stopped: bool,
    /// The times at which its commands succeeded.
    pub(crate) served_at: Vec<Moment>,
}

/// A connection to a node.
pub(super) struct Link {
    pub(super) id: u64,
    connection: Connection,
    pub(super) responses: Vec<Response>,
}

impl Session {
    pub(crate) fn new(habits: &Habits) -> Self {
        Self {
            habits: habits.clone(),
            random: Random::new(habits.seed),
            keys: Keys::new(habits.id),
            values: 0,
            token: "none".to_owned(),
            site: usize::from(habits.first.0),
            link: None,
            sent: Vec::new(),
            sent_at: Moment(0),
            flush: None,
            is_stopped: false,
            served_at: Vec::new(),
        }
    }

    /// The next requests. One that concerns all keys or the connection goes alone.
    fn draw(&mut self) -> Vec<Vec<Words>> {
        self.keys.renew(|_| self.random.per_mille(50));
        let mut requests = Vec::new();
        for _ in 0..self.habits.pipelined {
            let command = any(&mut self.random, &self.habits.commands);
            self.values += 1;
            let value =
                format!("{}.{}{}", self.habits.id, self.values, "-".repeat(self.habits.padding));
            let request = request(command, &self.keys, (&value, &self.token), &mut self.random);
            if ["flushall", "flushdb", "quit", "reset"].contains(&command.name) {
                return vec![request];
            }
            requests.push(request);
        }
        requests
    }
}

impl Link {
    pub(super) fn send<'a>(&self, commands: impl Iterator<Item = &'a Words>) {
        let mut bytes = Vec::new();
        commands.for_each(|words| {
            Response::Array(words.iter().map(Response::bulk).collect())
                .encode(Version::Two, &mut bytes)
        });
        self.connection.buffers().requests.extend(bytes);
    }

    pub(super) fn is_closed(&self) -> bool {
        self.connection.is_closed()
    }

    /// Whether responses have arrived that [`Self::has`] has not read yet.
    pub(super) fn has_news(&self) -> bool {
        !self.connection.buffers().responses.is_empty()
    }

    /// Whether `count` responses have arrived, or no more will.
    pub(super) fn has(&mut self, count: usize) -> bool {
        let bytes = std::mem::take(&mut self.connection.buffers().responses);
        let mut rest = &bytes[..];
        while !rest.is_empty() {
            self.responses.push(parse(&mut rest));
        }
        self.responses.len() == count || self.connection.is_closed()
    }
}

/// The first response in RESP2. A node writes whole ones to a socket that takes everything.
fn parse(bytes: &mut &[u8]) -> Response {
    let end = bytes.iter().position(|byte| *byte == b'\r').expect("a line ends");
    let (kind, line) = (bytes[0], String::from_utf8_lossy(&bytes[1..end]).into_owned());
    *bytes = &bytes[end + 2..];
    match (kind, line.parse::<usize>()) {
        (b'+', _) => Response::simple(
            ["OK", "string", "none"].into_iter().find(|known| *known == line).unwrap_or("other"),
        ),
        (b':', _) => Response::Integer(line.parse().expect("it is a number")),
        (b'$', Ok(length)) => {
            Response::bulk(&bytes.split_off(..length + 2).expect("it is whole")[..length])
        }
        (b'$', Err(_)) => Response::Nil,
        (b'*', Ok(count)) => Response::Array((0..count).map(|_| parse(bytes)).collect()),
        (b'*', Err(_)) => Response::NoArray,
        _ => Response::Error(line),
    }
}

impl<P: Subject> Simulation<P> {
    pub(super) fn connect(&mut self, site: usize) -> Option<Link> {
        let (id, connection) = self.sites[site].connect(self.now)?;
        Some(Link { id, connection, responses: Vec::new() })
    }

    /// Sends commands on a new connection, and lets time pass. Returns their responses, unless the
    /// node goes down.
    pub(crate) fn ask(&mut self, site: usize, commands: &[Words]) -> Option<Vec<Response>> {
        let mut link = self.connect(site)?;
        link.send(commands.iter());
        self.sites[site].poke(link.id);
        if !self.run_until(ANSWERED_WITHIN, |_| link.has(commands.len())) {
            self.violate(format!("no response: replica {site} is silent about {}", commands[0][0]));
        }
        drop(link.connection);
        self.sites[site].poke(link.id);
        Some(link.responses).filter(|responses| responses.len() == commands.len())
    }

    /// Sends commands on a new connection, and never reads their responses. The connection lasts
    /// until it is dropped.
    pub(crate) fn stall(&mut self, site: usize, commands: &[Words]) -> Option<Connection> {
        let link = self.connect(site)?;
        link.connection.buffers().is_stalled = true;
        link.send(commands.iter());
        self.sites[site].poke(link.id);
        Some(link.connection)
    }

    /// Whether clients have to pause. As the manual says, they do during a restore until the other
    /// replicas agree.
    pub(super) const fn clients_wait(&self) -> bool {
        P::ACKNOWLEDGES_ALONE && matches!(self.repair, Some(Repair::Restore(_)))
    }

    /// Lets a client send its next requests.
    pub(crate) fn send_commands(&mut self, index: usize) {
        if self.sessions[index].is_stopped {
            return;
        }
        if self.clients_wait() {
            return self.after(Duration::from_millis(100), What::Session(index));
        }
        let site = self.sessions[index].site;
        let known = self.sessions[index].link.take().filter(|link| !link.connection.is_closed());
        if known.is_none() && !P::IS_LINEARIZABLE {
            self.keep_keys(index, site);
        }
        let Some(link) = known.or_else(|| self.connect(site)) else {
            self.sessions[index].site = (site + 1) % self.sites.len();
            return self.after(Duration::from_millis(20), What::Session(index));
        };
        let session = &mut self.sessions[index];
        (session.sent, session.sent_at) = (session.draw(), self.now);
        if session.sent[0][0][0].starts_with("flush") {
            session.flush = Some(self.reference.flushes.len());
            self.reference.flushes.push(self.now..Moment(u64::MAX));
        }
        link.send(session.sent.iter().flatten());
        self.sites[site].poke(link.id);
        session.link = Some(link);
    }

    /// The guarantees of a session end with its connection. So a client that connects to `site`
    /// goes on with those of its strings whose last write has arrived there, and otherwise takes
    /// new keys.
    fn keep_keys(&mut self, index: usize, site: usize) {
        let Session { keys, habits, .. } = &mut self.sessions[index];
        keys.renew(|_| true);
        let Some(replica) = self.sites[site].replica() else { return };
        let own = format!("text:{}.", habits.id);
        let arrived = self
            .reference
            .values()
            .filter(|(key, value)| key.starts_with(&own) && P::shows(replica, key, value));
        keys.names[..2].iter_mut().zip(arrived).for_each(|(name, (key, _))| key.clone_into(name));
    }

    /// Checks the responses of a client, once it has all.
    pub(crate) fn read_responses(&mut self, index: usize) {
        let session = &mut self.sessions[index];
        let count = session.sent.iter().map(Vec::len).sum();
        let Some(link) = session.link.as_mut().filter(|_| count > 0) else { return };
        if !link.has(count) {
            return;
        }
        let responses = std::mem::take(&mut link.responses);
        if responses.iter().any(|response| !matches!(response, Response::Error(_))) {
            session.served_at.push(self.now);
        }
        let may_be_stale = P::READS_ALONE && self.sites[session.site].has_forgotten;
        let (mut at, mut open, mut moves) =
            (0, BTreeSet::new(), session.random.per_mille(session.habits.moves));
        for request in std::mem::take(&mut session.sent) {
            let first = responses.get(at);
            at += request.len();
            let response = match (first, responses.get(at - 1)) {
                // A `WATCH` that has failed aborts its transaction.
                (Some(Response::Error(_)), Some(Response::NoArray)) => first,
                (_, last) => last,
            };
            let response = response.filter(|response| !is_open(response) || is_invalid(&request));
            let response = response.filter(|_| !may_be_stale);
            moves |= response.is_none() || request[0][0] == "reset";
            if let Err(reason) = self.judge_response(index, (&request, response), &mut open) {
                self.violate(reason);
            }
        }
        let session = &mut self.sessions[index];
        session.keys.renew(|key| open.contains(key));
        if moves && let Some(id) = session.link.take().map(|link| link.id) {
            self.sites[session.site].poke(id);
            session.site = session.random.below(self.sites.len() as u64) as usize;
        }
        let pause = session.habits.pause;
        self.after(pause, What::Session(index));
    }

    /// Checks one response. `open` has the keys whose values an earlier request of the pipeline has
    /// left unknown.
    fn judge_response(
        &mut self,
        index: usize,
        (request, response): (&[Words], Option<&Response>),
        open: &mut BTreeSet<String>,
    ) -> Result<(), String> {
        let session = &mut self.sessions[index];
        let flush = session.flush.take();
        let Some(response) =
            response.filter(|_| keys_in(request).into_iter().all(|key| !open.contains(key)))
        else {
            open.extend(keys_in(request).into_iter().cloned());
            self.reference.leave_open(request, session.sent_at..self.now);
            self.reference.increments.1 +=
                i64::from(request[0].last().is_some_and(|key| key == COUNTER));
            return Ok(());
        };
        if let Some(flush) = flush {
            self.reference.flushes[flush] =
                if is_refusal(response) { Moment(0)..Moment(0) } else { session.sent_at..self.now };
        }
        if let ("siblings", Response::Array(parts)) = (request[0][0].as_str(), response)
            && let Some(Response::Bulk(token)) = parts.first()
        {
            session.token = String::from_utf8_lossy(token).into_owned();
        }
        self.reference.judge(request, response, session.sent_at..self.now)
    }
}
