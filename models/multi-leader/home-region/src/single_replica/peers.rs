//! The inputs of the single-replica check: the messages and requests that other regions and clients
//! may send to the region under test.

use holdfast_cluster::recovery::{answers, questions};
use holdfast_cluster::{Peers, Scripts};
use holdfast_contract::protocol::Input;
use holdfast_contract::recovery::Generations;
use holdfast_contract::vocabulary::{
    Author, ClientId, Epoch, Key, Outcome, ReplicaId, ReplicaSet, Reply, RequestId,
};

use super::knowledge::{join, of_entry};
use crate::{Change, Durable, Entry, HomeRegion, Message, Replica, Settled, Told};

/// What the home of the key has done.
#[derive(Clone, Copy, Debug)]
pub(super) enum Did {
    Write,
    Delete,
    /// It has answered an update that changes nothing.
    Keep,
    MoveTo(ReplicaId),
}

/// The peers of one region. All use one key.
#[derive(Clone, Debug)]
pub(super) struct Cast {
    pub(super) policy: HomeRegion,
    pub(super) me: ReplicaId,
    /// The past: the entries of the key, with their makers. Those of this region are known to its
    /// peers only.
    pub(super) past: Vec<(ReplicaId, Entry)>,
    /// The state of a region after each prefix of the past.
    pub(super) states: Vec<Told>,
    pub(super) clients: Scripts,
    /// Whether other regions send their states, and forward what clients ask.
    pub(super) merges: bool,
    pub(super) forwards: bool,
}

type Sent = Vec<(ReplicaId, Message)>;

const EARLIER_CLIENT: ClientId = ClientId(3);

pub(super) const KEY: &str = "x";

impl Cast {
    /// The peers of `me`, once the homes of the key have done these things. Times leave gaps.
    pub(super) fn new((policy, me): (HomeRegion, ReplicaId), history: &[Did]) -> Self {
        let (key, mut past, mut states) =
            (Key::from(KEY), Vec::new(), vec![Durable::default().told()]);
        for (at, did) in (1..).zip(history) {
            let mut state = states[states.len() - 1].clone();
            let record = state
                .records
                .get(&key)
                .cloned()
                .unwrap_or_else(|| Durable::default().record(&policy, &key));
            let settled = |outcome| Settled {
                author: Author { client: EARLIER_CLIENT, request: RequestId(at) },
                outcome,
            };
            let latest = record.latest().map(|(stamp, value)| (*stamp, value.clone()));
            let (epoch, change) = match *did {
                Did::Write => (
                    record.epoch,
                    Change::Put {
                        value: Some((at as i64).into()),
                        settled: settled(Outcome::Done),
                    },
                ),
                Did::Delete => {
                    (record.epoch, Change::Put { value: None, settled: settled(Outcome::Done) })
                }
                Did::Keep => (record.epoch, Change::Keep(settled(Outcome::Swapped(false)))),
                Did::MoveTo(to) => (
                    record.epoch.next(),
                    Change::Move { to, latest, answered: state.answered.clone() },
                ),
            };
            let number = state.applied.get(&record.home).map_or(1, |last| last + 1);
            let entry = Entry { number, time: 2 * at, key: key.clone(), epoch, change };
            join(&mut state, &of_entry(record.home, &entry));
            past.push((record.home, entry));
            states.push(state);
        }
        Self {
            policy,
            me,
            past,
            states,
            clients: Scripts::default(),
            merges: false,
            forwards: false,
        }
    }

    /// The past in words.
    pub(super) fn past(&self) -> String {
        let told = |(maker, entry): &(ReplicaId, Entry)| match &entry.change {
            Change::Put { value: Some(value), .. } => format!("{maker} writes {value}"),
            Change::Put { value: None, .. } => format!("{maker} deletes"),
            Change::Keep(_) => format!("{maker} changes nothing"),
            Change::Move { to, .. } => format!("{maker} hands over to {to}"),
        };
        format!(
            "The homes of {KEY} have decided: [{}].",
            self.past.iter().map(told).collect::<Vec<_>>().join("; ")
        )
    }

    fn log(&self, maker: ReplicaId) -> Vec<Entry> {
        self.past.iter().filter(|(of, _)| *of == maker).map(|(_, entry)| entry.clone()).collect()
    }

    /// The other regions that may speak, if those in `done` have. Beyond three regions they are
    /// alike, and take turns.
    fn next_after(&self, done: ReplicaSet) -> impl Iterator<Item = ReplicaId> {
        self.policy.others(self.me).take((done.len() + 1).max(2))
    }

    /// Every part of each log, and how far its maker is: at the start, or at its end and later.
    fn logs(&self, replica: &Replica, sent: &mut Sent) {
        let made = replica.durable.applied(self.me);
        let done = replica.known.iter().filter(|(_, count)| **count == made).map(|(id, _)| *id);
        for from in self.next_after(done.collect()) {
            let log = self.log(from);
            let parts =
                (1..=usize::from(self.policy.batch).min(2)).flat_map(|length| log.windows(length));
            sent.extend(parts.map(|part| (from, Message::Entries(part.to_vec()))));
            let (count, time) = (log.len() as u64, log.last().map_or(1, |last| last.time + 1));
            sent.extend(
                (0..=made).map(|applied| (from, Message::Have { applied, made: count, time })),
            );
        }
    }

    /// The first other region forwards requests, recovers, relays, and asks for a relay.
    fn first_other(&self, replica: &Replica, sent: &mut Sent) {
        let Some(from) = self.policy.others(self.me).next() else { return };
        if self.forwards {
            let moves = self
                .past
                .iter()
                .filter(|(_, it)| matches!(it.change, Change::Move { to, .. } if to == self.me));
            let epoch = moves.map(|(_, it)| it.epoch).max().unwrap_or(Epoch(1));
            // After takeovers, two regions can know different homes for one epoch.
            let known = replica.durable.record(&self.policy, &KEY.into()).epoch;
            for (client, request) in self.clients.requests(|client| last(replica, client)) {
                sent.push((
                    from,
                    Message::Answer { client, reply: Reply::new(request.id, Outcome::Done) },
                ));
                if known != epoch {
                    let request = request.clone();
                    sent.push((from, Message::Forward { client, request, by: from, epoch: known }));
                }
                sent.push((from, Message::Forward { client, request, by: from, epoch }));
            }
        }
        let first_home = self.policy.first_home(&KEY.into());
        if self.merges && first_home != self.me {
            // The first home lacks none of its own entries, but does not know that the key has
            // left.
            let told = Told { records: Default::default(), ..replica.durable.told() };
            sent.extend(questions([&told]).map(|it| (first_home, Message::Recovery(it))));
        }
        let made = replica.durable.applied(self.me);
        let known = self
            .states
            .iter()
            .filter(|it| self.merges && it.applied.get(&self.me).is_none_or(|it| *it <= made));
        for state in known {
            let asks = state.applied.iter().flat_map(|(&silent, &applied)| {
                [0, applied].map(|applied| Message::AskRelay { silent, applied })
            });
            let recoveries = questions([state]).map(Message::Recovery);
            let all = asks.chain(recoveries).chain([Message::Relay(state.clone())]);
            sent.extend(all.map(|message| (from, message)));
        }
    }

    fn helpers(&self, replica: &Replica, sent: &mut Sent) {
        let Some(attempt) = replica.durable.recovering else { return };
        let states =
            &self.states[if self.policy.replicas > 3 { self.states.len() - 1 } else { 0 }..];
        // One state is from a later generation than the first.
        let generations = Generations { current: 1, proposed: 1 };
        let later = states.first().map(|it| Told { generations, ..it.clone() });
        for from in self.next_after(replica.recovery.answered) {
            let answers = answers(attempt, replica.recovery.round, states.iter().chain(&later));
            sent.extend(answers.map(|it| (from, Message::Recovery(it))));
        }
    }
}

fn last(replica: &Replica, client: ClientId) -> Option<RequestId> {
    replica.durable.answered.get(&client).map(|last| last.request)
}

impl Peers<HomeRegion> for Cast {
    fn inputs(&self, replica: &Replica) -> Vec<Input<HomeRegion>> {
        let (mut sent, forgotten) = (Sent::new(), self.log(self.me).len() as u64);
        if forgotten == 0 {
            self.logs(replica, &mut sent);
        }
        self.first_other(replica, &mut sent);
        self.helpers(replica, &mut sent);
        // It makes no entries beside those that it has forgotten.
        let may_ask =
            replica.durable.recovering.is_some() || replica.durable.applied(self.me) >= forgotten;
        let none = Scripts::default();
        (if may_ask { &self.clients } else { &none }).inputs(sent, |client| last(replica, client))
    }

    /// Each copy of an announcement starts a round.
    fn is_within_bounds(&self, replica: &Replica) -> bool {
        replica.durable.generations.proposed <= 2
    }
}
