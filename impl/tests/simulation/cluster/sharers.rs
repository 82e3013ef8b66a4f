//! Simulated clients that send pipelines for the same two keys. The reference of the model checker
//! checks their history, in which each connection keeps its order.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use holdfast_models::vocabulary::{Key, Operation, Outcome, Refusal, ReplicaId, Value};
use holdfast_node::config::Limits;
use holdfast_node::random::Random;
use holdfast_node::redis::Response;
use holdfast_reference::consistency::History;
use holdfast_reference::{Reference, Verdict, missing_sibling};

use super::session::Link;
use super::{Simulation, UNDECIDED, What};
use crate::simulation::chance::{any, millis};
use crate::simulation::commands::{Words, words};
use crate::simulation::plan::Plan;
use crate::simulation::reference::{is_refusal, shown};
use crate::simulation::subject::Subject;

/// After this many requests, clients move on to two new keys. That keeps each history short enough
/// to check.
const REQUESTS: usize = 40;

const PAIRS: usize = 24;

/// Some pairs of keys get only a few kinds of requests, which then meet each other far more often.
const MIXES: [&[Kind]; 4] = [
    &[Kind::MSet, Kind::MGet],
    &[Kind::Set],
    &[Kind::Scan],
    &[Kind::HSet, Kind::GetDel, Kind::Set],
];

const HASH: &str = "a hash";

/// Lengths of values on both sides of the sizes at which a node handles them differently: long
/// updates, a datagram, and responses that wait for their turn.
const LENGTHS: [usize; 6] = [900, 1_050, 1_100, 1_300, 8_000, 8_400];

/// The same for the window of long updates, and for two values in one transaction.
const HUGE_LENGTHS: [usize; 4] = [120_000, 140_000, 520_000, 540_000];

pub(super) struct Sharers {
    /// The lengths that values may be padded to.
    lengths: Vec<usize>,
    /// Whether the plan has no other clients. These then use [`MIXES`] and more long values, and
    /// stop after [`PAIRS`].
    are_alone: bool,
    /// The key of the last scan whose write was acknowledged.
    written: Option<String>,
    random: Random,
    clients: Vec<Option<Connected>>,
    /// The requests for each pair of keys.
    histories: Vec<Vec<Call>>,
    /// The number of pipelines that were sent or answered. It orders these events.
    events: u64,
    is_stopped: bool,
}

struct Connected {
    link: Link,
    site: usize,
    /// The event that opened the connection.
    session: u64,
    /// The history and the index in it of each request that waits for its responses.
    sent: Vec<(usize, usize)>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Get,
    Exists,
    Set,
    SetIfAbsent,
    SetIfPresent,
    GetDel,
    /// A transaction that writes the key if it is unchanged since a read.
    Watch,
    MGet,
    MSet,
    /// Makes a hash of an absent key. In the history, every hash is the value [`HASH`].
    HSet,
    /// A scan for the key that was last written through any node.
    Scan,
}

struct Call {
    kind: Kind,
    /// The request's key, and the other one of the pair.
    keys: [String; 2],
    value: String,
    /// The number of dashes after the value.
    padding: usize,
    /// The key that a scan has to find.
    sought: String,
    site: usize,
    session: u64,
    sent: u64,
    /// The event at which all its responses had arrived, unless the connection broke.
    answer: Option<(u64, Vec<Response>)>,
}

impl Sharers {
    pub(super) fn new<P>(plan: &Plan<P>) -> Self {
        let (random, clients) =
            (Random::new(!plan.seed), (0..plan.sharers).map(|_| None).collect());
        // Small stores and narrow links have room only for the other clients' values.
        let has_room = plan.limits == Limits::default() && plan.narrow.is_none();
        let huge =
            HUGE_LENGTHS.into_iter().filter(|_| plan.seed.is_multiple_of(4) && plan.lost == 0);
        let lengths = LENGTHS.into_iter().chain(huge).filter(|_| has_room).collect();
        Self {
            lengths,
            are_alone: plan.sessions.is_empty(),
            written: None,
            random,
            clients,
            histories: Vec::new(),
            events: 0,
            is_stopped: false,
        }
    }

    /// Draws the next pipeline of a client, and sends it.
    fn send(&mut self, client: &mut Connected, kinds: &[Kind]) {
        if self.histories.last().is_none_or(|it| it.len() >= REQUESTS) {
            self.histories.push(Vec::new());
        }
        let (pair, random) = (self.histories.len() - 1, &mut self.random);
        let (calls, only_reads) = (&mut self.histories[pair], random.per_mille(300));
        let few = MIXES
            .get(pair % 6)
            .filter(|it| self.are_alone && it.iter().all(|it| kinds.contains(it)));
        let kinds = few.copied().unwrap_or(kinds);
        for _ in 0..=random.below(4) {
            let (first, index) = (random.below(2), calls.len());
            let kind = match if only_reads { Kind::Get } else { any(random, kinds) } {
                // `MGET` shows a hash as nil, so every other pair of keys has no hashes.
                Kind::MGet | Kind::Watch if pair % 2 == 1 && kinds.contains(&Kind::HSet) => {
                    Kind::HSet
                }
                Kind::HSet if pair % 2 == 0 => Kind::MGet,
                kind => kind,
            };
            let length = (!self.lengths.is_empty()
                && random.per_mille(if self.are_alone { 500 } else { 100 }))
            .then(|| any(random, &self.lengths))
            .filter(|it| *it < HUGE_LENGTHS[0] || !self.are_alone && random.per_mille(200));
            // Only together may the values of one command be too long.
            let is_huge = self.are_alone && kind == Kind::MSet && random.per_mille(200);
            let length = if is_huge { self.lengths.last().copied() } else { length };
            let value = format!("{pair}.{index}");
            let call = Call {
                kind,
                keys: [first, 1 - first].map(|it| key_of(pair, it)),
                padding: length.unwrap_or(0),
                sought: self.written.clone().unwrap_or_else(|| format!("own-{value}")),
                value,
                site: client.site,
                session: client.session,
                sent: self.events,
                answer: None,
            };
            client.link.send(call.commands().iter());
            client.sent.push((pair, index));
            calls.push(call);
        }
    }
}

fn key_of(pair: usize, index: u64) -> String {
    format!("shared-{pair}-{index}")
}

impl Call {
    fn commands(&self) -> Vec<Words> {
        let Self { keys: [key, other], value: name, sought, .. } = self;
        let value = format!("{name}{}", "-".repeat(self.padding));
        let lines = match self.kind {
            Kind::Get => format!("get {key}"),
            Kind::Exists => format!("exists {key}"),
            Kind::Set => format!("set {key} {value}"),
            Kind::SetIfAbsent => format!("set {key} {value} nx"),
            Kind::SetIfPresent => format!("set {key} {value} xx"),
            Kind::GetDel => format!("getdel {key}"),
            Kind::Watch => format!("watch {key}\nget {key}\nmulti\nset {key} {value}\nexec"),
            Kind::MGet => format!("mget {key} {other}"),
            Kind::MSet => format!("mset {key} {value} {other} {value}"),
            Kind::HSet => format!("hset {key} field 1"),
            Kind::Scan => {
                let mut lines =
                    [format!("scan 0 match {sought} count 10000"), format!("set own-{name} 1")];
                // A write before the scan would let the node catch up.
                lines.rotate_left(usize::from(*sought == format!("own-{name}")));
                lines.join("\n")
            }
        };
        lines.lines().map(words).collect()
    }

    fn responses(&self) -> &[Response] {
        self.answer.as_ref().map_or(&[], |(_, responses)| responses)
    }

    /// What the responses say that the request did. `None` is a request that shows and changes no
    /// shared value.
    fn meaning(&self, transacts: bool) -> Result<Option<(Operation, Outcome)>, String> {
        let (both, value) = (self.keys.each_ref().map(|it| Key::from(&**it)), &*self.value);
        let (key, value) = (both[0].clone(), Value::from(value));
        let transaction = |reads: &[Key], writes: &[Key]| Operation::Transact {
            reads: reads.to_vec(),
            writes: writes.iter().map(|key| (key.clone(), Some(value.clone()))).collect(),
            unchanged: Vec::new(),
        };
        let (read, write) = (
            Operation::Read { key: key.clone() },
            Operation::Write { key: key.clone(), value: value.clone() },
        );
        let (take, absent) = (Operation::Take { key: key.clone() }, Outcome::Found(None));
        let operation = match self.kind {
            Kind::Exists | Kind::Scan => return Ok(None),
            Kind::Get => read.clone(),
            Kind::Set | Kind::SetIfPresent | Kind::Watch => write,
            Kind::SetIfAbsent => {
                Operation::CompareAndSet { key, expected: None, value: value.clone() }
            }
            Kind::HSet => Operation::CompareAndSet { key, expected: None, value: HASH.into() },
            Kind::GetDel => take.clone(),
            Kind::MGet => transaction(&both, &[]),
            Kind::MSet => transaction(&[], &both),
        };
        let refused = Outcome::Refused(Refusal::Unavailable);
        let outcome = match (self.kind, self.responses()) {
            // The read before a refused transaction still shows a value.
            (Kind::Watch, [_, got @ (Response::Nil | Response::Bulk(_)), ..]) if !transacts => {
                return Ok(Some((read, Outcome::Found(found(got)?))));
            }
            (Kind::Watch, _) if !transacts => refused,
            (_, [.., last]) if is_refusal(last) || shown(last).contains("SIBLINGS") => refused,
            (Kind::Get | Kind::GetDel, [it]) if shown(it).contains("WRONGTYPE") => {
                return Ok(Some((read, Outcome::Found(Some(HASH.into())))));
            }
            (Kind::HSet, [it]) if shown(it).contains("WRONGTYPE") => Outcome::Swapped(false),
            (Kind::HSet, [Response::Integer(added)]) => Outcome::Swapped(*added == 1),
            (Kind::Set | Kind::MSet, [Response::Error(text)]) if text.starts_with("ERR") => refused,
            (_, [] | [.., Response::Error(_)]) => Outcome::Indeterminate,
            (Kind::Watch, [_, Response::Error(_), .., Response::NoArray]) => refused,
            (Kind::Watch, [_, got, .., Response::NoArray]) => {
                return Ok(Some((read, Outcome::Found(found(got)?))));
            }
            (Kind::Watch, [_, Response::Error(_), ..]) => Outcome::Done,
            (Kind::Watch, [_, got, ..]) => {
                let outcome = Outcome::Transacted(vec![found(got)?]);
                return Ok(Some((transaction(&both[..1], &both[..1]), outcome)));
            }
            // Like a deletion that finds nothing, it is an update that shows the key to be absent.
            (Kind::SetIfPresent, [Response::Nil]) => return Ok(Some((take, absent))),
            (Kind::SetIfAbsent, [response]) => Outcome::Swapped(*response == Response::OK),
            (Kind::Set | Kind::SetIfPresent, [it]) if *it == Response::OK => Outcome::Done,
            (Kind::MSet, [it]) if *it == Response::OK => Outcome::Transacted(Vec::new()),
            (Kind::MGet, [Response::Array(all)]) => {
                Outcome::Transacted(all.iter().map(found).collect::<Result<_, _>>()?)
            }
            (_, [.., last]) => Outcome::Found(found(last)?),
        };
        Ok(Some((operation, outcome)))
    }

    /// Whether a complete scan lacks the key that was acknowledged before it.
    fn misses_its_write(&self) -> bool {
        let nothing = Response::Array(vec![Response::bulk("0"), Response::Array(Vec::new())]);
        self.kind == Kind::Scan
            && [nothing, Response::OK].iter().all(|it| self.responses().contains(it))
    }
}

fn found(response: &Response) -> Result<Option<Value>, String> {
    match response {
        Response::Nil => Ok(None),
        Response::Bulk(value) => Ok(value.split(|it| *it == b'-').next().map(Value::from)),
        other => Err(format!("wrong response: a shared key gives {}", shown(other))),
    }
}

/// The history of `calls`, with the site of each session.
fn history(calls: &[Call], transacts: bool) -> Result<(History, Vec<usize>), String> {
    let sites = BTreeMap::from_iter(calls.iter().map(|it| (it.session, it.site)));
    let (mut history, mut returns) = (History::new(sites.len()), BTreeMap::new());
    for (index, call) in calls.iter().enumerate() {
        let later = returns.split_off(&(call.sent, 0));
        let due = std::mem::replace(&mut returns, later);
        due.into_values().for_each(|(id, outcome)| history.complete(id, outcome));
        let Some((operation, outcome)) = call.meaning(transacts)? else { continue };
        let id = history.invoke(sites.range(..call.session).count(), operation);
        returns.extend(call.answer.as_ref().map(|(at, _)| ((*at, index), (id, outcome))));
    }
    returns.into_values().for_each(|(id, outcome)| history.complete(id, outcome));
    Ok((history, sites.into_values().collect()))
}

fn check(reference: Reference, history: &History, sites: &[usize]) -> Result<(), String> {
    let verdict = reference
        .with_pipelines()
        .check_answered_by(history, &|id| Some(ReplicaId(sites[id.session] as u8)));
    UNDECIDED.set(UNDECIDED.get() + usize::from(verdict == Verdict::Undecided));
    let Verdict::Wrong(wrong) = verdict else { return Ok(()) };
    let record = &history.sessions()[wrong.id.session][wrong.id.index];
    Err(format!("wrong shared key: {} of {:?}: {}", record.operation, wrong.id, wrong.reason))
}

/// A value that two clients have both taken from one key.
fn taken_twice(calls: &[Call]) -> Option<String> {
    let mut taken = BTreeSet::new();
    let takes = calls.iter().filter(|it| it.kind == Kind::GetDel);
    let mut values =
        takes.filter_map(|it| Some((&it.keys[0], found(it.responses().first()?).ok()??)));
    let (key, value) = values.find(|it| !taken.insert(it.clone()))?;
    Some(format!("taken twice: {value} of {key}"))
}

fn told(calls: &[Call]) -> String {
    let line = |call: &Call| {
        let Call { site, session, sent, answer, .. } = call;
        let request = Vec::from_iter(call.commands().iter().map(|it| it.join(" ")))
            .join("; ")
            .replace("--", "");
        let responses = Vec::from_iter(call.responses().iter().map(shown)).join("; ");
        let end = answer.as_ref().map(|(at, _)| at);
        format!("\n  connection {session} to {site}, [{sent}, {end:?}] {request}: {responses}")
    };
    calls.iter().map(line).collect()
}

impl<P: Subject> Simulation<P> {
    /// Lets a client send its next pipeline.
    pub(super) fn share(&mut self, client: usize) {
        if self.sharers.is_stopped || self.sharers.are_alone && self.sharers.histories.len() > PAIRS
        {
            return;
        }
        self.sharers.events += 1;
        let (random, session) = (&mut self.sharers.random, self.sharers.events);
        let (site, moves) = (random.below(self.sites.len() as u64) as usize, random.per_mille(20));
        let known = self.sharers.clients[client].take().filter(|it| !moves && !it.link.is_closed());
        let connected = known.or_else(|| {
            Some(Connected { link: self.connect(site)?, site, session, sent: Vec::new() })
        });
        let Some(mut connected) = connected.filter(|_| !self.clients_wait()) else {
            return self.after(Duration::from_millis(20), What::Sharer(client));
        };
        let mut kinds = vec![Kind::Get, Kind::Exists, Kind::Set, Kind::Set, Kind::GetDel];
        kinds.extend([Kind::SetIfAbsent, Kind::SetIfPresent, Kind::Watch]);
        kinds.extend([Kind::MGet, Kind::MSet, Kind::HSet].into_iter().filter(|_| P::TRANSACTS));
        kinds.push(Kind::Scan);
        self.sharers.send(&mut connected, &kinds);
        self.sites[connected.site].poke(connected.link.id);
        self.sharers.clients[client] = Some(connected);
    }

    /// Records the responses of a client, once it has all.
    pub(super) fn read_shared(&mut self, client: usize) {
        let Sharers { clients, histories, events, random, written, .. } = &mut self.sharers;
        let Some(Connected { link, site, sent, .. }) = &mut clients[client] else { return };
        if sent.is_empty() || !link.is_closed() && !link.has_news() {
            return;
        }
        let count = |&(pair, index): &(usize, usize)| histories[pair][index].commands().len();
        let counts = Vec::from_iter(sent.iter().map(count));
        if !link.has(counts.iter().sum()) {
            return;
        }
        *events += 1;
        // A scan is fresh only where reads are. By default, a home region reads its own copy.
        let (policy, service) = (self.plan.policy, self.plan.policy.service());
        let asks_others =
            P::TRANSACTS || service.guaranteed_followers > 0 || policy.lists_with_peers();
        let scans_are_fresh = asks_others && policy.reference().is_linearizable();
        let may_be_stale = P::READS_ALONE && self.sites[*site].has_forgotten;
        let mut responses = std::mem::take(&mut link.responses).into_iter();
        for ((pair, index), count) in sent.drain(..).zip(counts) {
            let own = Vec::from_iter(responses.by_ref().take(count));
            let call = &mut histories[pair][index];
            if call.kind == Kind::Scan && own.contains(&Response::OK) && scans_are_fresh {
                *written = Some(format!("own-{}", call.value));
            }
            call.answer = (own.len() == count && !may_be_stale).then_some((*events, own));
        }
        let pause = millis(random, 40);
        self.after(pause, What::Sharer(client));
    }

    /// Lets the clients send no further request. Returns whether all have their responses.
    pub(crate) fn stop_sharers(&mut self) -> bool {
        self.sharers.is_stopped = true;
        self.sharers.clients.iter().flatten().all(|it| it.sent.is_empty())
    }

    /// Checks all answers. Siblings are compared with what `site` has in the end.
    pub(crate) fn audit_shared_keys(&mut self, site: usize) -> Result<(), String> {
        self.sharers.clients.fill_with(|| None);
        let (policy, histories) = (self.plan.policy, std::mem::take(&mut self.sharers.histories));
        for (pair, calls) in histories.iter().enumerate() {
            let keys = [0, 1].map(|it| key_of(pair, it));
            let (history, sites) = history(calls, P::TRANSACTS)?;
            let mut result = Ok(());
            if keys.iter().all(|key| self.reference.is_judged(key)) {
                result = check(policy.reference(), &history, &sites);
            } else if policy.keeps_unseen_values() && self.plan.faults.is_empty() {
                result = keys.iter().try_for_each(|key| self.audit_siblings(site, key, &history));
            }
            let is_judged = |it: &&Call| self.reference.is_judged(&it.sought);
            if let Some(call) = calls.iter().filter(is_judged).find(|it| it.misses_its_write()) {
                result = Err(format!("wrong scan: it lacks {}", call.sought));
            }
            if self.plan.faults.is_empty() && self.plan.lost == 0 {
                result = result.and(taken_twice(calls).map_or(Ok(()), Err));
            }
            result.map_err(|reason| reason + &told(calls))?;
        }
        Ok(())
    }

    fn audit_siblings(&mut self, site: usize, key: &str, history: &History) -> Result<(), String> {
        let responses = self.ask(site, &[words(&format!("siblings {key}"))]);
        let Some([Response::Array(parts)]) = responses.as_deref() else {
            return Err(format!("no siblings: {key} gives {responses:?}"));
        };
        let values = parts.iter().skip(1).filter_map(|it| found(it).ok()?).collect();
        let missing = missing_sibling(history, &key.into(), &[Outcome::Siblings(values)]);
        missing.map_or(Ok(()), |it| Err(format!("lost sibling: nobody saw {}", it.operation)))
    }
}
