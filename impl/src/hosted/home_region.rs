//! Runs multi-leader replication with home regions on a node. Each key has a home region, which
//! executes all updates of that key.

use holdfast_models::multi_leader::convergent::Fork;
use holdfast_models::multi_leader::home_region::{
    Change, Durable, Entry, HomeRegion, Message, ReadRule, Record, Replica, Stamp, Timer, Told,
};
use holdfast_models::protocol::Kinds;
use holdfast_models::vocabulary::{
    ClientId, Epoch, Key, LogPosition, Refusal, ReplicaId, ReplicaSet, Request, RequestId,
};

use super::{
    Backlog, Carried, Contents, Coordination, Facts, Hosted, Need, Observation, Placement,
    RegionFacts, Service, Sources,
};
use crate::bounds::CLIENTS_OF_A_REPLICA;
use crate::config::{Patience, Timers};

/// A bound on numbers of decisions, times and epochs: at a billion a second it is reached after
/// thirty years.
const LATEST: u64 = 1 << 60;

impl Hosted for HomeRegion {
    type Observer = ();

    const KINDS: &'static [&'static str] = Message::LABELS;

    fn kind(message: &Message) -> usize {
        message.number()
    }

    fn patience(&self, timer: Timer, timers: &Timers) -> Patience {
        match timer {
            Timer::Gossip => Patience::exactly(timers.heartbeat),
            Timer::Silence(_) => {
                Patience { at_least: timers.suspect, at_most: timers.suspect_at_most }
            }
        }
    }

    /// A message from a region postpones its failure detector, but never a retransmission.
    fn is_put_off(&self, timer: Timer) -> bool {
        match timer {
            Timer::Gossip => false,
            Timer::Silence(_) => true,
        }
    }

    fn is_recovering(replica: &Self::Replica) -> bool {
        replica.durable.recovering.is_some()
    }

    fn progress(durable: &Durable, _: ReplicaId) -> u64 {
        durable.time
    }

    /// The old copy has given its writes logical times that the lost disk had passed, so the
    /// versions that its peers return may replace them.
    fn endangered_writes(durable: &Durable, me: ReplicaId, fork: Fork) -> Vec<String> {
        let line = |(key, record): (&Key, &Record)| {
            let is_own = |(stamp, _): &(&Stamp, _)| stamp.home == me && fork.precedes(stamp.time);
            let (stamp, value) = record.versions.iter().rfind(is_own)?;
            let update = value.as_ref().map_or_else(
                || "delete".to_owned(),
                |value| format!("write \"{}\"", value.as_bytes().escape_ascii()),
            );
            let key = key.as_bytes().escape_ascii();
            Some(format!("update {} of the key \"{key}\": {update}", stamp.time))
        };
        durable.records.iter().filter_map(line).collect()
    }

    fn last_request(replica: &Replica, client: ClientId) -> Option<RequestId> {
        replica.durable.answered.get(&client).map(|last| last.request)
    }

    fn is_bulky(message: &Message) -> bool {
        match message {
            Message::Recovery(message) => message.state().is_some(),
            Message::Relay(_) => true,
            Message::AskRelay { .. }
            | Message::Entries(_)
            | Message::Have { .. }
            | Message::Forward { .. }
            | Message::Answer { .. } => false,
        }
    }

    fn take_store(message: &mut Message) -> Option<Contents> {
        state_in(message).map(|told| Contents::Regions(std::mem::take(&mut told.records)))
    }

    fn with_store(mut message: Message, store: Contents) -> Option<Message> {
        let Contents::Regions(records) = store else { return None };
        state_in(&mut message)?.records = records;
        Some(message)
    }

    fn is_control(message: &Message) -> bool {
        matches!(message, Message::Have { .. })
    }

    /// Each region is the only leader of its own log, so there is one epoch.
    fn carried(message: &Message) -> Option<Carried> {
        let Message::Entries(entries) = message else { return None };
        let first = LogPosition(entries.first()?.number);
        Some(Carried { epoch: Epoch::default(), first, count: entries.len() })
    }

    fn leave_out(message: &mut Message, count: usize) {
        if let Message::Entries(entries) = message {
            entries.drain(..count.min(entries.len()));
        }
    }

    fn split(message: &mut Message) -> Option<Message> {
        let Message::Entries(entries) = message else { return None };
        (entries.len() > 1).then(|| Message::Entries(entries.split_off(entries.len() / 2)))
    }

    fn is_plausible(&self, message: &Message) -> bool {
        let exists = |region: ReplicaId| region.0 < self.replicas;
        let could_be = |epoch: Epoch| epoch.0 < LATEST;
        let could_be_made = |entry: &Entry| {
            let Entry { number, time, key: _, epoch, change } = entry;
            let is_possible = match change {
                Change::Put { .. } | Change::Keep(_) => true,
                Change::Move { to, latest, answered } => {
                    let clients = usize::from(self.replicas) * CLIENTS_OF_A_REPLICA as usize;
                    let could_be_there = |(stamp, _): &(Stamp, _)| {
                        exists(stamp.home) && could_be(stamp.epoch) && stamp.time <= *time
                    };
                    exists(*to)
                        && latest.as_ref().is_none_or(could_be_there)
                        && answered.len() <= clients
                }
            };
            (1..LATEST).contains(number) && *time < LATEST && could_be(*epoch) && is_possible
        };
        match message {
            // A home sends one update, and perhaps a move, at once.
            Message::Entries(entries) => {
                entries.len() <= usize::from(self.batch).max(2) && entries.iter().all(could_be_made)
            }
            Message::Have { applied, made, time } => {
                *applied < LATEST && *made < LATEST && *time < LATEST
            }
            Message::Forward { request, by, epoch, client: _ } => {
                exists(*by) && could_be(*epoch) && self.admits(request).is_ok()
            }
            Message::Answer { reply, client: _ } => reply.token.0.0 < LATEST,
            Message::Recovery(message) => {
                message.state().is_none_or(|told| is_plausible_state(told, self.replicas))
            }
            Message::Relay(told) => is_plausible_state(told, self.replicas),
            Message::AskRelay { silent, applied: _ } => exists(*silent),
        }
    }

    /// Any region forwards requests to the key's home, which recognises those that it has answered.
    fn service(&self) -> Service {
        Service {
            coordination: Coordination::Leader,
            guaranteed_followers: 0,
            reads_compete: false,
            reports_aborts: false,
        }
    }

    fn lacks(&self) -> &'static [Need] {
        &[Need::Sets, Need::Log, Need::Leader, Need::Calls]
    }

    fn backlog(&self, me: ReplicaId, replica: &Replica) -> Option<Backlog> {
        let last = replica.durable.applied.get(&me).copied().unwrap_or_default();
        // After a restart, only the entries that are kept show what the others have.
        let all_have = replica.durable.entries.first().map_or(last, |it| it.saturating_sub(1));
        let others = ReplicaSet::first(self.replicas).without(me).iter();
        let confirmed =
            others.map(|id| (id, replica.known.get(&id).map_or(0, |it| *it).max(all_have)));
        Some(Backlog { last, confirmed: confirmed.collect() })
    }

    fn reads_may_lag(&self) -> bool {
        self.read != ReadRule::Home
    }

    fn lists_with_peers(&self) -> bool {
        self.read == ReadRule::Home
    }

    /// A suspected region counts too, because reads still go there.
    fn sources(&self, replica: &Replica) -> Option<Sources> {
        self.lists_with_peers().then(|| Sources::Homes(replica.durable.applied.clone()))
    }

    fn admits(&self, request: &Request) -> Result<(), Refusal> {
        if request.token.0.0 < LATEST && self.supports(request) {
            Ok(())
        } else {
            Err(Refusal::Unsupported)
        }
    }

    fn observe(&self, replica: &Replica, (): &mut ()) -> Observation {
        let Replica { durable, suspected, .. } = replica;
        let regions = |of: &std::collections::BTreeMap<ReplicaId, u64>| {
            of.iter().map(|(id, count)| (*id, *count)).collect::<Vec<_>>()
        };
        let facts = RegionFacts {
            time: durable.time,
            applied: regions(&durable.applied),
            closed: regions(&durable.closed),
            kept: durable.entries.len(),
            records: durable.records.len(),
            suspected: suspected.iter().collect(),
            in_recovery: durable.recovering.is_some(),
        };
        Observation { role: "region", facts: Facts::Regions(facts) }
    }

    fn placement(&self, replica: &Replica) -> Option<Placement> {
        let (policy, records) = (*self, replica.durable.records.clone());
        Some(Box::new(move |key| {
            ReplicaSet::EMPTY
                .with(records.get(key).map_or_else(|| policy.first_home(key), |it| it.home))
        }))
    }

    fn contents(replica: &Replica) -> Contents {
        Contents::Regions(replica.durable.records.clone())
    }
}

/// The sender's state in a message, if it has one.
const fn state_in(message: &mut Message) -> Option<&mut Told> {
    match message {
        Message::Recovery(message) => message.state_mut(),
        Message::Relay(told) => Some(told),
        Message::AskRelay { .. }
        | Message::Entries(_)
        | Message::Have { .. }
        | Message::Forward { .. }
        | Message::Answer { .. } => None,
    }
}

/// Whether one of `replicas` regions could be in this state.
fn is_plausible_state(told: &Told, replicas: u8) -> bool {
    let exists = |region: &ReplicaId| region.0 < replicas;
    let Told { time, applied, closed, records, answered: _, .. } = told;
    *time < LATEST
        && applied.iter().chain(closed).all(|(region, count)| exists(region) && *count < LATEST)
        && records.iter().all(|(_, record)| {
            let Record { home, epoch, versions } = record;
            exists(home)
                && epoch.0 < LATEST
                && versions.keys().all(|stamp| {
                    exists(&stamp.home) && stamp.epoch <= *epoch && stamp.time <= *time
                })
        })
}
