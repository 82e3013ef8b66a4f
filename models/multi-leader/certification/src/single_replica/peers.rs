//! Generates the messages and requests that the other replicas and the clients may send to the
//! replica under test.

use holdfast_cluster::{Peers, Scripts};
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{
    Author, ClientId, Clocks, Command, Executed, LogEntry, LogPosition, Operation, Outcome,
    ReplicaId, RequestId, Timestamp,
};
use holdfast_single_leader::{self as single_leader, single_replica};

use crate::{Certification, Message, Replica, SnapshotRule};

/// The peers of one replica.
#[derive(Clone, Debug)]
pub(super) struct Cast {
    pub(super) policy: Certification,
    pub(super) me: ReplicaId,
    pub(super) log: single_replica::Cast,
    /// The number of entries in the past, if another replica leads it and goes on appending.
    pub(super) length: Option<u64>,
    pub(super) clients: Scripts,
    /// The transactions that another replica submits. With any, it also asks where the log ends.
    pub(super) rivals: Vec<Executed>,
}

type Sent = Vec<(ReplicaId, Message)>;

/// A transaction that has seen nothing, and writes `value` to `key`.
pub(super) fn blind_write(key: &str, value: i64) -> Executed {
    let (compared, writes) = (vec![key.into()], vec![(key.into(), Some(value.into()))]);
    Executed {
        snapshot: LogPosition::ZERO,
        compared,
        unchanged: Vec::new(),
        writes,
        outcome: Outcome::Done,
    }
}

impl Cast {
    /// After the past, the leader appends and commits what the replica has submitted. It also tells
    /// where its log ends.
    fn leader(&self, replica: &Replica, length: u64, sent: &mut Sent) {
        let Some((copy, from)) = replica.copy().and_then(|copy| Some((copy, copy.leader?))) else {
            return;
        };
        let (epoch, log) = (copy.durable.epoch, &copy.durable.log);
        let waiting =
            replica.asked.keys().filter(|_| self.policy.snapshot == SnapshotRule::Barrier);
        let end = log.last_position().max(LogPosition(length));
        sent.extend(waiting.flat_map(|author| {
            [LogPosition(1), end].map(|it| (from, Message::EndsAt(*author, it)))
        }));
        let (previous, commit) = (log.last_id(), log.last_position());
        let mut append = |entries| {
            sent.push((
                from,
                Message::Log(single_leader::Message::Append {
                    epoch,
                    previous,
                    entries,
                    commit,
                    incarnation: 0,
                }),
            ))
        };
        if previous.position.0 >= length && previous.epoch == epoch {
            append(Vec::new());
            for (&Author { client, request }, executed) in
                replica.pending.iter().filter(|_| copy.commit_position == commit)
            {
                let mut operation = Operation::Certify(Box::new(executed.clone()));
                operation.stamp(Clocks::new(Timestamp(0), Timestamp(0)));
                append(vec![LogEntry {
                    epoch,
                    command: Command::Update { client, request, operation },
                }]);
            }
        }
    }
}

impl Peers<Certification> for Cast {
    fn inputs(&self, replica: &Replica) -> Vec<Input<Certification>> {
        let of_log = self.log.messages(&replica.log).into_iter();
        let mut sent: Sent = of_log.map(|(from, message)| (from, Message::Log(message))).collect();
        if let Some(length) = self.length {
            self.leader(replica, length, &mut sent);
        }
        let from = ReplicaId(u8::from(self.me.0 == 0));
        let author = |client| Author { client: ClientId(client), request: RequestId(1) };
        sent.extend(
            (5..)
                .zip(&self.rivals)
                .map(|(client, it)| (from, Message::Submit(author(client), it.clone()))),
        );
        let asks = self.policy.snapshot == SnapshotRule::Barrier && !self.rivals.is_empty();
        sent.extend(asks.then_some((from, Message::End(author(4)))));
        self.clients.inputs(sent, |client| {
            let pending =
                replica.pending.keys().filter(|it| it.client == client).map(|it| it.request);
            pending.chain(replica.copy()?.exposed.answered(client).map(|it| it.request)).max()
        })
    }

    fn is_within_bounds(&self, replica: &Replica) -> bool {
        // A read leaves no trace, so each copy begins a round.
        let rounds = replica.copy().map_or(0, |copy| {
            if let single_leader::Role::Leader(it) = &copy.role { it.round } else { 0 }
        });
        rounds <= 2 && self.log.is_within_bounds(&replica.log)
    }
}
