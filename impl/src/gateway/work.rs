//! Executes the commands of all Redis connections.
//!
//! A replica sometimes replies to a client that sent its request to another node. Such a reply is
//! passed to that other node as an ordinary answer of Holdfast's native client protocol. This
//! design works with nodes of older versions, and adds no cost to the replies that need no
//! forwarding.

use std::io::{Read, Write};
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Instant;

use holdfast_models::vocabulary::{
    ClientId, Operation, Refusal, ReplicaId, ReplicaSet, Reply, Token,
};

use super::clients::ClientIds;
use super::connection::Connection;
use super::counters::{Counter, Counters};
use super::lanes::Lanes;
use super::mailbox::{Looking, Mailbox, Notification, Scan};
use super::native::Native;
use super::pipeline::{CommandNumber, ReadOrder, Start};
use super::requests::Requests;
use super::scans::Looks;
use super::sweep::Sweep;
use super::wanted::{Finished, Owner, Wanted};
use super::{Config, GatewayError};
use crate::hosted::{self, Coordination, Found};
use crate::native::Failure;
use crate::redis::codec::Response;
use crate::redis::command::{
    Cursors, Database, Ended, Ending, Expiry, Facts, Job, JobId, Local, Plan, Scripts, Session,
    Shown, Topology, Updated, Wait,
};
use crate::submission::{Addresses, Status, Submitter};
use crate::time;

pub(super) struct Work {
    pub(super) config: Config,
    pub(super) counters: Arc<Counters>,
    pub(super) mailbox: Arc<Mailbox>,
    pub(super) native: Native,
    pub(super) ids: ClientIds,
    pub(super) requests: Requests,
    pub(super) scripts: Scripts,
    pub(super) lanes: Lanes,
    pub(super) looks: Looks,
    pub(super) submitter: Submitter,
    status: Status,
    /// The position of the latest update that this node has acknowledged in the present epoch.
    acknowledged: Token,
    /// The number of operations that have finished.
    arrivals: u64,
    pub(super) sweep: Sweep,
    settings: Vec<(&'static str, String)>,
    port: u16,
    started: Instant,
}

impl Work {
    pub(super) fn new(
        config: Config,
        submitter: Submitter,
        mailbox: Arc<Mailbox>,
        counters: Arc<Counters>,
        native: Native,
        requests: Requests,
        port: u16,
    ) -> Result<Self, GatewayError> {
        let status = submitter.status();
        let now = time::of_day();
        let ids = ClientIds::new(status.replica, status.boot)?.started_at(now.as_secs());
        let settings = settings(&config);
        // Below 2^53, since some clients store cursors as floating-point numbers.
        let first = u64::from(status.replica.0) << 48 | (status.boot & 0xFFFF) << 32;
        let started = time::now();
        // Weak, since the mailbox holds the submitter.
        let notifications = Arc::downgrade(&mailbox);
        submitter.forward_by(Box::new(move |client, reply| {
            if let Some(notifications) = notifications.upgrade() {
                notifications.put(Notification::Stray(client, reply));
            }
        }));
        let claimant = (config.expiry == Expiry::Possible).then_some(status.replica);
        let notifications = Arc::clone(&mailbox);
        let report = move |lane, ran| notifications.put_now(Notification::Ran(lane, Box::new(ran)));
        Ok(Self {
            scripts: Scripts::default(),
            lanes: Lanes::new(claimant, Arc::new(report)),
            looks: Looks::new(
                Arc::clone(&mailbox),
                submitter.clone(),
                Cursors::new(first),
                config.deadline,
            ),
            acknowledged: Token::default(),
            arrivals: 0,
            sweep: Sweep::new(config.longest_value, started),
            config,
            counters,
            mailbox,
            native,
            ids,
            requests,
            submitter,
            status,
            settings,
            port,
            started,
        })
    }

    pub(super) fn is_stopping(&self) -> bool {
        self.submitter.is_stopping()
    }

    /// Whether another node may serve clients better, because this one is not ready.
    pub(super) fn is_cut_off(&self) -> bool {
        self.submitter.is_hindered()
    }

    /// Whether the values that operations return may be copies, rather than those of the local
    /// store.
    pub(super) fn are_answers_copies(&self) -> bool {
        match self.config.service.coordination {
            Coordination::Leader => !self.status.leads(),
            Coordination::Anyone => true,
            Coordination::Keeper => false,
        }
    }

    /// Reads the status of the replica.
    pub(super) fn look_at_status(&mut self) {
        let before = std::mem::replace(&mut self.status, self.submitter.status());
        self.lanes.reads_may_lag = self.submitter.reads_may_lag();
        // After a recovery, the node may skip boot numbers that its lost disk had used.
        if self.status.boot > before.boot
            && let Ok(ids) = ClientIds::new(self.status.replica, self.status.boot)
        {
            self.ids = ids.started_at(time::of_day().as_secs());
            self.requests.drop_numbers();
        }
        if self.status.facts().epoch() != before.facts().epoch() {
            // Under some policies, the new leader lacks acknowledged updates.
            self.acknowledged = Token::default();
        }
        self.requests.set_epoch(self.status.facts().epoch());
        self.requests.guaranteed_followers = self.guaranteed_followers();
    }

    fn guaranteed_followers(&self) -> usize {
        let log = self.status.facts().log();
        log.map_or(self.config.service.guaranteed_followers, |log| log.guaranteed_followers)
    }

    pub(super) fn next_due(&self) -> Option<Instant> {
        let sweep = self.sweep.due().filter(|_| self.config.expiry == Expiry::Possible);
        let due = [self.requests.next_due(), self.native.next_due(), self.looks.next_due(), sweep];
        due.into_iter().flatten().min()
    }

    pub(super) fn on_time(&mut self, now: Instant) {
        if self.config.expiry == Expiry::Possible {
            self.sweep.on_time(&self.submitter, &self.mailbox, self.status.leads(), now);
        }
        self.looks.on_time(now);
        self.requests.on_time(&self.ids, &self.native, now);
    }

    pub(super) fn on_scanned(&mut self, scan: Scan, now: Instant) {
        if let Some(operation) = self.sweep.on_scanned(scan, self.status.leads(), now) {
            let wanted = Wanted { owner: Owner::SWEEP, ..Wanted::by_no_client(operation) };
            self.requests.ask(wanted, &self.ids, &self.native, now);
        }
    }

    /// Handles the answer of this node's replica to an operation of a connection.
    pub(super) fn on_own_answer(
        &mut self,
        client: ClientId,
        reply: (Reply, Option<Found>),
        now: Instant,
    ) {
        let place = self.ids.place(client);
        self.requests.on_answer(place, self.status.replica, reply, &self.native, now);
    }

    /// Forwards the reply of this node's replica to a client that waits at another node.
    pub(super) fn on_stray(&mut self, client: ClientId, reply: Reply, now: Instant) {
        self.native.pass_on(client, &reply);
        // The connection may be here, although another replica received its request.
        self.on_own_answer(client, (reply, None), now);
    }

    /// Moves the finished responses of a connection into its output. Returns whether there were
    /// any.
    pub(super) fn respond(&self, connection: &mut Connection<impl Read + Write>) -> bool {
        let responses = connection.respond(&self.counters.unsupported, self.is_cut_off());
        self.counters.add(Counter::Commands, responses);
        responses > 0
    }

    /// Starts all commands of a connection that may start. Returns whether there were any.
    pub(super) fn begin(
        &mut self,
        connection: &mut Connection<impl Read + Write>,
        connections: usize,
        now: Instant,
    ) -> bool {
        let mut begun = false;
        connection.pipeline.read_order = self.read_order();
        connection.pipeline.is_crowded = self.requests.is_crowded();
        if let Some((key, since)) = connection.pipeline.timed_out.take()
            && now > since + self.config.deadline / 4
        {
            let homes = self.submitter.homes(&key);
            connection.pipeline.refuse_behind_timeout(|key| self.submitter.homes(key) == homes);
            begun = true;
        }
        if let Some(place) = connection.reserve() {
            begun = true;
            if let Some(operations) = connection.pipeline.resume(place) {
                connection.pipeline.since(place, true, now);
                self.ask(connection, place, operations, now);
            }
        }
        while let Some(start) = connection.pipeline.start(now) {
            begun = true;
            match start {
                Start::Ask(place, operations) => self.ask(connection, place, operations, now),
                // The command is complete, and may allow others to start.
                Start::Answered => {}
                Start::Connection(place, Local::Sentinel, arguments) => {
                    let response = self.topology(connection.asked).answer(&arguments[1..]);
                    connection.pipeline.respond(place, response, Ending::Open);
                }
                Start::Connection(place, command, arguments) => {
                    let facts = Facts {
                        status: &self.status,
                        connections,
                        commands: self.counters.get(Counter::Commands),
                        uptime: now.saturating_duration_since(self.started).as_secs(),
                        port: self.port,
                        settings: &self.settings,
                    };
                    let (response, ending) =
                        connection.session.respond(command, &arguments, &facts);
                    connection.pipeline.respond(place, response, ending);
                }
                Start::Look(place, look) => {
                    let Session { id, seen, quorums: (_, read_quorum), .. } = connection.session;
                    let (needed, deadline) =
                        (seen.max(self.acknowledged).0, now + self.config.deadline);
                    let written = self.looks.written();
                    self.looks.ask(Looking {
                        connection: id,
                        place,
                        look,
                        needed,
                        written,
                        read_quorum,
                        deadline,
                    });
                }
                Start::Transaction(place, transaction, room, deadline) => {
                    let Session { id, seen, .. } = connection.session;
                    // A pool may add a member on one connection, and remove it on another.
                    let seen = if transaction.is_repeatable() {
                        seen.max(self.acknowledged)
                    } else {
                        seen
                    };
                    let job_id = JobId { connection: id, command: place.0 };
                    let deadline = deadline.unwrap_or(now + self.config.deadline);
                    self.lanes.submit(Job { job_id, transaction, seen, deadline, room });
                }
            }
        }
        begun
    }

    fn read_order(&self) -> ReadOrder {
        ReadOrder::of(&self.config, self.submitter.reads_may_lag())
    }

    /// The topology to report to a client that has connected to the address `asked`. It names the
    /// leader as master, which saves a hop.
    fn topology(&self, asked: Option<IpAddr>) -> Topology<'_> {
        let address = |Addresses { client, resp }| {
            // A node may listen on all its addresses. Then the one for other nodes is the best
            // guess.
            let mut known = resp.into_iter().chain(client).filter_map(|it| it.ip);
            Some(SocketAddr::new(known.find(|ip| !ip.is_unspecified())?, resp?.port))
        };
        let me = self.status.replica;
        let other = |id| self.submitter.redirect(id).filter(|_| id != me).and_then(address);
        let own = self.submitter.redirect(me).and_then(address).filter(|it| it.port() != 0);
        let own = own.unwrap_or_else(|| {
            SocketAddr::new(asked.unwrap_or(Ipv4Addr::LOCALHOST.into()), self.port)
        });
        Topology {
            name: &self.status.cluster,
            master: self.status.facts().leader().and_then(other).unwrap_or(own),
            is_ready: self.submitter.is_ready(),
            others: (0..ReplicaSet::CAPACITY).map(ReplicaId).filter_map(other).collect(),
        }
    }

    /// Starts the operations that lanes need.
    pub(super) fn ask_for_lanes(&mut self, now: Instant) {
        while let Some(wanted) = self.lanes.take_wanted(now) {
            self.requests.ask(wanted, &self.ids, &self.native, now);
        }
    }

    /// Handles a transaction that has left its lane.
    pub(super) fn on_ended(
        &mut self,
        connection: &mut Connection<impl Read + Write>,
        job_id: JobId,
        ended: Ended,
    ) {
        let (place, pipeline) = (CommandNumber(job_id.command), &mut connection.pipeline);
        match ended {
            Ended::Answered(response, seen, updated) => {
                self.note(&mut connection.session, seen, updated);
                pipeline.mark(place, seen.0.0);
                pipeline.respond(place, response, Ending::Open);
            }
            Ended::Returned(transaction, deadline) => {
                pipeline.restart(place, Plan::Transaction(transaction), deadline)
            }
            Ended::Postponed(transaction, length) => pipeline.postpone(place, transaction, length),
        }
    }

    /// Notes what a connection has seen, and its last update.
    fn note(&mut self, session: &mut Session, seen: Token, updated: Option<Updated>) {
        session.seen = session.seen.max(seen);
        if let Some(updated) = updated {
            self.acknowledged = self.acknowledged.max(Token(updated.position));
        }
        session.updated = match (session.updated, updated) {
            // The later log position counts: a follower that has it has the earlier one.
            (Some(before), Some(updated)) if before.position > updated.position => Some(before),
            (before, updated) => updated.or(before),
        };
    }

    fn ask(
        &mut self,
        connection: &mut Connection<impl Read + Write>,
        place: CommandNumber,
        operations: Vec<Operation>,
        now: Instant,
    ) {
        let seen = connection.session.seen;
        let coordination = self.config.service.coordination;
        let known = connection.pipeline.known(place).cloned();
        let deadline = Some(connection.pipeline.since(place, false, now) + self.config.deadline);
        match self.read_order() {
            ReadOrder::Token => connection.pipeline.mark(place, seen.0.0),
            ReadOrder::Version => {
                let keys = operations.iter().filter_map(Operation::key);
                connection.pipeline.expect(place, keys.map(|it| self.submitter.length(it)).sum());
                connection.pipeline.mark(place, self.arrivals);
            }
            ReadOrder::Serial => connection.pipeline.mark(place, 0),
            ReadOrder::Position | ReadOrder::Arrival => {}
        }
        for (key, context) in connection.pipeline.revealed.drain(..) {
            connection.session.shown.note(key, context);
        }
        for (index, operation) in operations.into_iter().enumerate() {
            let owner = Owner { connection: connection.session.id, place, index };
            let terms = connection.session.terms(&operation, known.as_ref(), coordination);
            let wanted = Wanted { owner, operation, seen, terms, deadline };
            if connection.pipeline.is_chained(place) {
                self.requests.ask_in_order(wanted, &self.ids, &self.native, now);
            } else {
                self.requests.ask(wanted, &self.ids, &self.native, now);
            }
        }
    }

    /// Handles a finished operation of a connection.
    pub(super) fn on_finished(
        &mut self,
        connection: &mut Connection<impl Read + Write>,
        finished: Finished,
        now: Instant,
    ) {
        let Finished { owner, answered, seen, shown, found, updated, written } = finished;
        let session = &mut connection.session;
        self.note(session, seen, updated);
        if let Some((key, mut context)) = shown {
            if updated.is_some() && self.config.service.coordination == Coordination::Anyone {
                context = Shown::shortened(context);
            }
            connection.pipeline.show(owner.place, (key, context), &answered);
        }
        if let (Some(key), hosted::Facts::Regions(facts)) = (written, self.status.facts()) {
            self.looks.on_written(key, seen, facts);
        }
        self.arrivals += 1;
        let order = self.read_order();
        let mark = match order {
            ReadOrder::Position => seen.0.0,
            ReadOrder::Token => session.seen.0.0,
            ReadOrder::Arrival | ReadOrder::Version | ReadOrder::Serial => self.arrivals,
        };
        connection.pipeline.note_version(owner.place, owner.index, found);
        match answered {
            Ok(_) => connection.pipeline.mark(owner.place, mark),
            // The command tries again, or key by key.
            Err(Failure::Refused(Refusal::Conflict) | Failure::AnswerTooLong) => {}
            Err(_) => connection.pipeline.fail(owner.place),
        }
        // Without a common log, no answer shows how old the replica's copy is.
        let is_stale = order == ReadOrder::Token || self.config.transacts && seen < session.seen;
        connection.pipeline.see(owner.place, seen.0, is_stale);
        let next = connection.pipeline.answer(owner.place, owner.index, answered);
        if let Some(operations) = next {
            self.ask(connection, owner.place, operations, now);
        }
    }

    /// Answers a connection that waits for followers, if they have caught up or the deadline has
    /// passed. Returns whether it did.
    pub(super) fn wait_is_over(
        &self,
        connection: &mut Connection<impl Read + Write>,
        now: Instant,
    ) -> bool {
        let Some((place, wait, until)) = connection.pipeline.waiting() else { return false };
        let held =
            Wait::held(&self.status, self.guaranteed_followers(), connection.session.updated);
        let is_over =
            held.by >= wait.followers || !held.may_grow || until.is_some_and(|at| at <= now);
        if is_over {
            let count = Response::Integer(i64::try_from(held.by).unwrap_or(i64::MAX));
            connection.pipeline.respond(place, count, Ending::Open);
        }
        is_over
    }
}

/// Settings with their Redis names, for `CONFIG GET`.
fn settings(config: &Config) -> Vec<(&'static str, String)> {
    vec![
        ("appendonly", "yes".to_owned()),
        ("databases", if config.transacts { Database::COUNT } else { 1 }.to_string()),
        ("maxclients", config.connections.to_string()),
        ("maxmemory", "0".to_owned()),
        ("maxmemory-policy", "noeviction".to_owned()),
        ("proto-max-bulk-len", config.limits.bulk.to_string()),
        ("save", String::new()),
        ("timeout", config.idle.map_or(0, |idle| idle.as_secs()).to_string()),
    ]
}
