//! A blocking client: one request at a time.

use std::hash::{BuildHasher, Hasher, RandomState};
use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};
use std::time::{Duration, Instant};

use holdfast_models::multi_leader::convergent::Convergent;
use holdfast_models::vocabulary::{
    ClientId, Context, Key, Operation, Outcome, Refusal, ReplicaId, Reply, Request, RequestId,
    RequestOptions, Token,
};

use crate::hosted::Coordination;

use super::turn::Turn;
use super::{
    Attempts, Body, ClientError, ClientKey, Failure, MAX_DATAGRAM, Next, Numbers, Parcels, Sending,
    Way, Whom, fits,
};

/// The number of timeouts before another replica is asked.
const PATIENCE: u32 = 2;

/// The pause between two attempts to open a session.
const OPENING: Duration = Duration::from_millis(100);

/// The result of an operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Heard {
    /// What the operation returned, such as the value of a read.
    pub outcome: Outcome,
    /// The replica that answered.
    pub from: ReplicaId,
    /// The client's session token after the operation.
    pub token: Token,
    /// The causal context of the register, if siblings are kept.
    pub context: Context,
}

/// A blocking client of one cluster, which sends one request at a time. Its session token prevents
/// stale reads where the read policy uses tokens.
///
/// # Examples
/// ```no_run
/// use std::time::Duration;
///
/// use holdfast_models::vocabulary::{Operation, Outcome};
/// use holdfast_node::native::{Client, ClientKey};
///
/// // The cluster "shop" has one replica, with this `client` address, and no client key.
/// let replicas = vec![Some("127.0.0.1:7100".parse()?)];
/// let mut client = Client::new(replicas, ClientKey::derive("shop", None))?;
/// let timeout = Duration::from_secs(5);
///
/// client.perform(Operation::Write { key: "packet".into(), value: "red".into() }, timeout)?;
/// let read = client.perform(Operation::Read { key: "packet".into() }, timeout)?;
/// assert_eq!(read.outcome, Outcome::Found(Some("red".into())));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub struct Client {
    socket: UdpSocket,
    key: ClientKey,
    replicas: Vec<Option<SocketAddr>>,
    /// The replica to ask first: the last that answered.
    at: ReplicaId,
    /// The address to which the last request was sent.
    asked: SocketAddr,
    token: Token,
    numbers: Option<Numbers>,
    /// The replica that issued the client id.
    opened_by: ReplicaId,
    coordination: Coordination,
    /// The updates that this replica has shown, if it is convergent.
    held: Context,
    buffer: Vec<u8>,
    parcels: Parcels,
}

impl Client {
    /// Creates a client from the replicas' client addresses, in the order of their ids.
    ///
    /// # Errors
    /// If there are no addresses or more than 16, if IPv4 and IPv6 are mixed, or if no socket can
    /// be opened.
    pub fn new(replicas: Vec<Option<SocketAddr>>, key: ClientKey) -> Result<Self, ClientError> {
        let mut resolved = replicas.iter().copied().flatten();
        let first = resolved.next().filter(|_| replicas.len() <= 16);
        let first = first.ok_or(ClientError::Addresses(replicas.iter().flatten().count()))?;
        if resolved.any(|address| address.is_ipv4() != first.is_ipv4()) {
            return Err(ClientError::Families);
        }
        let any: SocketAddr = match first {
            SocketAddr::V4(_) => (Ipv4Addr::UNSPECIFIED, 0).into(),
            SocketAddr::V6(_) => (Ipv6Addr::UNSPECIFIED, 0).into(),
        };
        let socket = UdpSocket::bind(any).map_err(ClientError::Socket)?;
        let (at, token) = (ReplicaId(0), Token::default());
        let buffer = vec![0; MAX_DATAGRAM];
        Ok(Self {
            socket,
            key,
            replicas,
            at,
            asked: first,
            token,
            numbers: None,
            opened_by: at,
            coordination: Coordination::Leader,
            held: Context::default(),
            buffer,
            parcels: Parcels::new(),
        })
    }

    /// The number of known replicas.
    #[must_use]
    pub fn replicas(&self) -> u8 {
        u8::try_from(self.replicas.len()).expect("at most 16 replicas")
    }

    /// Sends a request to the leader or to this client's coordinator, and repeats it until it is
    /// answered or `patience` has passed.
    ///
    /// # Errors
    /// If there is no outcome. Only [`Failure::Indeterminate`] leaves open whether an update took
    /// effect.
    pub fn perform(&mut self, operation: Operation, patience: Duration) -> Result<Heard, Failure> {
        self.perform_on(RequestOptions::knowing(Context::default()), operation, patience)
    }

    /// Like [`Self::perform`], with options for this request, such as its quorums.
    ///
    /// # Errors
    /// As [`Self::perform`].
    pub fn perform_on(
        &mut self,
        terms: RequestOptions,
        operation: Operation,
        patience: Duration,
    ) -> Result<Heard, Failure> {
        let deadline = Instant::now() + patience;
        let is_update = operation.is_update();
        if let (Some(key), Some(known)) = (operation.key(), &terms.context)
            && is_update
            && !known.is_empty()
        {
            self.require(key, known, deadline)?;
            // After a recovery, only the replica knows whether the context includes a lost write.
            // But its `Behind` leaves open whether another copy of the request takes effect, so the
            // client refuses before it sends one. An edit is still sent, because it cannot be made
            // again from a fresh read.
            if !matches!(operation, Operation::Edit { .. })
                && Convergent::has_recovered_between(known, &self.held)
            {
                return Err(Failure::Refused(Refusal::Behind));
            }
        }
        let (body, id) = self.request(operation, terms, deadline)?;
        let mut context = Context::default();
        let coordination = self.coordination;
        let first = match coordination {
            Coordination::Anyone | Coordination::Keeper if is_update => self.opened_by,
            Coordination::Anyone | Coordination::Keeper | Coordination::Leader => self.at,
        };
        let mut attempts = Attempts::new(is_update, coordination, first, Instant::now(), deadline);
        let (mut silences, mut turn) = (0, Turn::after(first, self.replicas()));
        loop {
            let now = Instant::now();
            match attempts.on_time(now) {
                Next::Finish(result) => return self.finish(result, attempts.whom(), context),
                Next::Ask => {
                    let is_known = usize::from(attempts.whom().0) < self.replicas.len();
                    if attempts.may_move() && silences >= PATIENCE || !is_known {
                        attempts.turn_to(turn.pass_on());
                        silences = 0;
                    }
                    self.send(&body, attempts.whom());
                    attempts.on_asked(Way::Network, now);
                    silences += 1;
                }
                Next::Wait => {}
            }
            let Some(body) = self.receive(attempts.due()) else { continue };
            let Some(next) = self.take_in(body, id, &mut attempts, &mut context) else { continue };
            silences = 0;
            if let Next::Finish(result) = next {
                return self.finish(result, attempts.whom(), context);
            }
        }
    }

    /// Makes sure that the convergent replica which gets the next update has the updates in
    /// `known`. Its refusal would leave open whether another copy of the request takes effect.
    fn require(&mut self, key: &Key, known: &Context, deadline: Instant) -> Result<(), Failure> {
        loop {
            if self.numbers.is_none_or(|numbers| numbers.are_used_up()) {
                self.numbers = Some(self.open(deadline).ok_or(Failure::Unreachable)?);
            }
            if self.coordination != Coordination::Keeper || known.is_subset(&self.held) {
                return Ok(());
            }
            let patience = deadline.saturating_duration_since(Instant::now());
            let heard = self.perform(Operation::Read { key: key.clone() }, patience)?;
            // Counters and sets come without a context.
            let is_told = heard.outcome == Outcome::Found(None) || !heard.context.is_empty();
            match (is_told, known.is_subset(&heard.context)) {
                (false, _) => return Ok(()),
                (true, false) => return Err(Failure::Refused(Refusal::Behind)),
                (true, true) => {}
            }
        }
    }

    /// Handles an answer to request `id`. Others are ignored.
    fn take_in(
        &mut self,
        body: Body,
        id: RequestId,
        attempts: &mut Attempts,
        known: &mut Context,
    ) -> Option<Next> {
        match body {
            Body::Answer { from, client, reply } if self.awaits(client, reply.request, id) => {
                self.token = self.token.max(reply.token);
                *known = reply.context.unwrap_or_default();
                let next = attempts.on_answer(from, reply.outcome, Instant::now());
                if matches!(next, Next::Finish(Ok(_))) {
                    attempts.turn_to(from);
                }
                Some(next)
            }
            Body::Busy { client, request, .. } if self.awaits(client, request, id) => {
                Some(attempts.on_busy(Instant::now()))
            }
            Body::TooLong { client, request, .. } if self.awaits(client, request, id) => {
                Some(Next::Finish(Err(Failure::AnswerTooLong)))
            }
            Body::Stranger { client, request, .. } if self.awaits(client, request, id) => {
                self.numbers = None;
                Some(Next::Finish(Err(attempts.failure())))
            }
            // Ignored: an answer to another request.
            Body::Answer { .. }
            | Body::Busy { .. }
            | Body::TooLong { .. }
            | Body::Stranger { .. }
            | Body::Ask { .. }
            | Body::AskAfter { .. }
            | Body::Open { .. }
            | Body::Opened { .. }
            | Body::Piece { .. }
            | Body::Received { .. } => None,
        }
    }

    /// Sends a request to one replica without retries, and returns the reply even if it is a
    /// refusal.
    ///
    /// # Errors
    /// If it does not answer within `patience`.
    pub fn ask_once(
        &mut self,
        whom: ReplicaId,
        operation: Operation,
        patience: Duration,
    ) -> Result<Reply, Failure> {
        self.ask_once_on(RequestOptions::knowing(Context::default()), whom, operation, patience)
    }

    pub(crate) fn ask_once_on(
        &mut self,
        terms: RequestOptions,
        whom: ReplicaId,
        operation: Operation,
        patience: Duration,
    ) -> Result<Reply, Failure> {
        let deadline = Instant::now() + patience;
        let is_update = operation.is_update();
        let (body, id) = self.request(operation, terms, deadline)?;
        self.send(&body, whom);
        while Instant::now() < deadline {
            let heard = self.receive(deadline);
            if let Some(Body::TooLong { client, request, .. }) = heard
                && self.awaits(client, request, id)
            {
                return Err(Failure::AnswerTooLong);
            }
            if let Some(Body::Answer { client, reply, .. }) = heard
                && self.awaits(client, reply.request, id)
            {
                return Ok(reply);
            }
        }
        Err(if is_update { Failure::Indeterminate } else { Failure::Unanswered })
    }

    fn finish(
        &mut self,
        result: Result<Outcome, Failure>,
        from: ReplicaId,
        context: Context,
    ) -> Result<Heard, Failure> {
        match result {
            Ok(outcome) => {
                self.at = from;
                if self.coordination != Coordination::Leader && from != self.opened_by {
                    // The replica that issued the client id is silent: the next update gets an id
                    // from another.
                    self.numbers = None;
                } else if self.coordination == Coordination::Keeper {
                    self.held.merge(&context);
                }
                Ok(Heard { outcome, from, token: self.token, context })
            }
            Err(failure) => {
                // The id may expire and go to another client, and this one would get no more
                // answers.
                if matches!(failure, Failure::Indeterminate | Failure::Unanswered) {
                    self.numbers = None;
                }
                Err(failure)
            }
        }
    }

    fn awaits(&self, client: ClientId, request: RequestId, id: RequestId) -> bool {
        request == id && self.numbers.is_some_and(|numbers| numbers.client() == client)
    }

    /// The next request with its number.
    fn request(
        &mut self,
        operation: Operation,
        terms: RequestOptions,
        deadline: Instant,
    ) -> Result<(Body, RequestId), Failure> {
        if !fits(&operation) {
            return Err(Failure::TooLong);
        }
        let mut numbers = match self.numbers.filter(|numbers| !numbers.are_used_up()) {
            Some(numbers) => numbers,
            None => self.open(deadline).ok_or(Failure::Unreachable)?,
        };
        let id = numbers.take().ok_or(Failure::Unreachable)?;
        self.numbers = Some(numbers);
        let request = Request { id, token: self.token, operation, terms };
        Ok((Body::Ask { client: numbers.client(), request }, id))
    }

    /// Gets a client id from any replica.
    fn open(&mut self, deadline: Instant) -> Option<Numbers> {
        let nonce = RandomState::new().build_hasher().finish();
        let body = Body::Open { nonce };
        while Instant::now() < deadline {
            self.send(&body, self.at);
            let until = deadline.min(Instant::now() + OPENING);
            while Instant::now() < until {
                if let Some(Body::Opened { nonce: answered, from, numbers, coordination }) =
                    self.receive(until)
                    && answered == nonce
                    && !numbers.are_used_up()
                {
                    (self.at, self.opened_by, self.coordination) = (from, from, coordination);
                    self.held = Context::default();
                    return Some(numbers);
                }
            }
            self.at = Turn::after(self.at, self.replicas()).pass_on();
        }
        None
    }

    /// Sends a datagram. Errors are ignored, as a lost datagram is.
    fn send(&mut self, body: &Body, to: ReplicaId) {
        let Self { socket, key, parcels, replicas, .. } = self;
        if let Some(Some(address)) = replicas.get(usize::from(to.0)) {
            self.asked = *address;
            parcels.send(
                (*address, None),
                body,
                || Some(key.seal(body)),
                Instant::now(),
                transmit(socket, key),
            );
        }
    }

    /// The next datagram of this protocol that arrives before `until`.
    fn receive(&mut self, until: Instant) -> Option<Body> {
        let Self { socket, key, parcels, .. } = self;
        parcels.flush(Instant::now(), transmit(socket, key));
        let until = parcels.deadline().map_or(until, |due| due.min(until));
        let left = until.saturating_duration_since(Instant::now());
        // A timeout of zero would mean to wait for ever.
        self.socket.set_read_timeout(Some(left.max(Duration::from_micros(100)))).ok()?;
        let (length, from) = self.socket.recv_from(&mut self.buffer).ok()?;
        let body = self.key.open(&self.buffer[..length]).ok()?;
        // A machine with several addresses may answer from another one.
        let from = if self.replicas.contains(&Some(from)) { from } else { self.asked };
        // The client waits for one answer at a time.
        self.parcels.take_in((from, None), body, Instant::now()).pop()
    }
}

fn transmit(socket: &UdpSocket, key: &ClientKey) -> impl FnMut(Whom, Sending<'_>) {
    move |(to, _), sending| {
        let _ = match sending {
            Sending::Datagram(datagram) => socket.send_to(datagram, to),
            Sending::Body(body) => socket.send_to(&key.seal(body), to),
        };
    }
}
