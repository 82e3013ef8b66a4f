//! Defines the cluster histories that the simulated peers of a replica under test assume. A history
//! says which replicas have been leader, with which logs, and which entries are committed. Each
//! history is a small state of the abstract model that the theorems are about.

use std::fmt;

use holdfast_contract::vocabulary::{
    ClientId, Command, Epoch, LogEntry, LogId, LogPosition, Operation, ReplicaId, ReplicaSet,
    RequestId, StateMachine, Timestamp,
};

use crate::{FIRST_EPOCH, FIRST_LEADER, Message};

/// The most entries in one message.
const BATCH: usize = 2;

/// What a leader appends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Appends {
    /// A write of one key, whose value is the position.
    Write,
    /// Another request.
    Update(Operation),
    /// The record that this replica has returned, with this nonce.
    Return(ReplicaId, u64),
    /// The end of a joint change.
    End,
}

/// The leaders so far, one for each epoch from the first on.
#[derive(Clone, Debug, Default)]
pub struct AssumedHistory {
    reigns: Vec<Leadership>,
}

#[derive(Clone, Debug)]
struct Leadership {
    leader: ReplicaId,
    epoch: Epoch,
    log: Vec<LogEntry>,
    /// The number of entries that it knows to be committed.
    committed: usize,
}

impl AssumedHistory {
    /// The past in which the first leader has appended `entries`, and committed so many.
    #[must_use]
    pub fn first(entries: &[Appends], committed: usize) -> Self {
        let mut first =
            Leadership { leader: FIRST_LEADER, epoch: FIRST_EPOCH, log: Vec::new(), committed };
        entries.iter().for_each(|entry| first.append(entry));
        Self { reigns: vec![first] }
    }

    /// The same with a next leader that has inherited so many entries, has appended `entries` after
    /// its first, and has committed all.
    ///
    /// # Panics
    /// If it lacks a committed entry.
    #[must_use]
    pub fn then(mut self, leader: ReplicaId, inherited: usize, entries: &[Appends]) -> Self {
        let last = self.reigns.last().expect("a next leader has a predecessor");
        assert!(inherited >= last.committed, "later leaders have every committed entry");
        let (epoch, log) = (last.epoch.next(), last.log[..inherited].to_vec());
        let mut next = Leadership { leader, epoch, log, committed: inherited + 1 + entries.len() };
        [Appends::End].iter().chain(entries).for_each(|entry| next.append(entry));
        self.reigns.push(next);
        self
    }

    /// The latest epoch that has a leader. Without reigns, the replica itself leads the first.
    pub(super) fn epoch(&self) -> Epoch {
        self.reigns.last().map_or(FIRST_EPOCH, |reign| reign.epoch)
    }

    /// The last committed entry.
    pub(super) fn committed(&self) -> LogId {
        self.reigns.last().map_or_else(LogId::default, |reign| reign.log_id(reign.committed))
    }

    /// The ends of all logs that a replica can have.
    pub(super) fn log_ids(&self) -> impl Iterator<Item = LogId> {
        self.reigns.iter().flat_map(|reign| {
            let is_own = |log_id: &LogId| log_id.epoch == reign.epoch;
            let root = (reign.epoch == FIRST_EPOCH).then(LogId::default);
            root.into_iter().chain((1..=reign.log.len()).map(|at| reign.log_id(at)).filter(is_own))
        })
    }

    /// The leaders with their epochs.
    pub(super) fn leaders(&self) -> impl Iterator<Item = (ReplicaId, Epoch)> {
        self.reigns.iter().map(|reign| (reign.leader, reign.epoch))
    }

    /// All that the leaders can have sent: every part of a log, and every snapshot with any entries
    /// after it. Each comes with its sender, and with the latest return that it rests on.
    pub(super) fn messages(&self, members: ReplicaSet) -> Vec<LeaderMessage> {
        let mut all = Vec::new();
        for reign in &self.reigns {
            let (epoch, length) = (reign.epoch, reign.log.len());
            for (start, end) in
                (0..=length).flat_map(|start| (start..=length).map(move |end| (start, end)))
            {
                // A heartbeat after the entries tells any commit index between these.
                let known = if reign.committed > 0 { vec![0, reign.committed] } else { vec![0] };
                for commit in known.into_iter().filter(|_| end - start <= BATCH) {
                    all.push(reign.says(reign.entries(start, end, commit), end.max(commit)));
                }
                if 0 < start && start <= reign.committed {
                    let mut snapshot = StateMachine::new(members);
                    reign.log[..start].iter().for_each(|entry| snapshot.apply(entry));
                    let entries = reign.log[start..end].iter().cloned().collect();
                    let commit = if end == length { reign.committed } else { start };
                    let message = Message::Snapshot {
                        epoch,
                        snapshot,
                        entries,
                        commit: LogPosition(commit as u64),
                        incarnation: epoch.0 - 1,
                    };
                    all.push(reign.says(message, end.max(commit)));
                }
            }
            all.push(reign.says(Message::Confirm { epoch, round: 1, asked_at: Timestamp(0) }, 0));
        }
        all
    }

    /// Few of these, by which a replica can still come to hold any log: each prefix, and each whole
    /// log as committed.
    pub(super) fn prefixes(&self) -> Vec<LeaderMessage> {
        let of_reign = |reign: &Leadership| -> Vec<_> {
            let length = reign.log.len();
            let parts = (0..=length).map(|end| (end, 0)).chain([(length, reign.committed)]);
            parts.map(|(end, commit)| reign.says(reign.entries(0, end, commit), end)).collect()
        };
        self.reigns.iter().flat_map(of_reign).collect()
    }
}

/// A message of a leader of the past.
#[derive(Clone, Debug)]
pub(super) struct LeaderMessage {
    pub(super) from: ReplicaId,
    pub(super) message: Message,
    /// It can be sent only once the replica has returned with this nonce: a record of that is in
    /// its sender's log.
    pub(super) nonce: u64,
}

impl Leadership {
    fn append(&mut self, entry: &Appends) {
        let position = self.log.len() as u64 + 1;
        let asked = |client, request, operation| Command::Update {
            client,
            request: RequestId(request),
            operation,
        };
        // Requests of different epochs differ, and values do not.
        let number = 10 * self.epoch.0 + position;
        let command = match entry {
            Appends::Write => asked(
                EARLIER_CLIENT,
                number,
                Operation::Write { key: "x".into(), value: (position as i64).into() },
            ),
            Appends::Update(operation) => asked(EARLIER_CLIENT, number, operation.clone()),
            Appends::Return(replica, nonce) => {
                let nothing = Operation::Transact {
                    reads: Vec::new(),
                    writes: Vec::new(),
                    unchanged: Vec::new(),
                };
                asked(ClientId::of(*replica), *nonce, nothing)
            }
            Appends::End => Command::NewEpoch,
        };
        self.log.push(LogEntry { epoch: self.epoch, command });
    }

    fn log_id(&self, position: usize) -> LogId {
        let epoch = position.checked_sub(1).map_or(Epoch(0), |at| self.log[at].epoch);
        LogId { epoch, position: LogPosition(position as u64) }
    }

    fn entries(&self, start: usize, end: usize, commit: usize) -> Message {
        let (entries, commit) = (self.log[start..end].to_vec(), LogPosition(commit as u64));
        Message::Append {
            epoch: self.epoch,
            previous: self.log_id(start),
            entries,
            commit,
            incarnation: self.epoch.0 - 1,
        }
    }

    /// `message`, which it has sent with at least so many entries in its log.
    fn says(&self, message: Message, length: usize) -> LeaderMessage {
        let had =
            self.log.iter().enumerate().filter(|(at, it)| *at < length || it.epoch < self.epoch);
        let nonces = had.filter_map(|(_, entry)| match entry.command {
            Command::Update { client, request, .. } => client.replica().map(|_| request.0),
            Command::NewEpoch => None,
        });
        LeaderMessage { from: self.leader, message, nonce: nonces.max().unwrap_or(0) }
    }
}

/// The client of the updates in a past.
pub(super) const EARLIER_CLIENT: ClientId = ClientId(3);

impl fmt::Display for AssumedHistory {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let told = |entry: &LogEntry| match &entry.command {
            Command::Update { client, request, operation } => match client.replica() {
                Some(replica) => format!("return {} of {replica}", request.0),
                None => operation.to_string(),
            },
            Command::NewEpoch => format!("an empty entry of epoch {}", entry.epoch.0),
        };
        if self.reigns.is_empty() {
            return write!(f, "It is the first leader.");
        }
        let each = self.reigns.iter().map(|Leadership { leader, epoch, log, committed }| {
            let log = log.iter().map(told).collect::<Vec<_>>().join("; ");
            format!(
                "Replica {} leads epoch {} with the log [{log}], and commits up to {committed}.",
                leader.0, epoch.0
            )
        });
        write!(f, "{}", each.collect::<Vec<_>>().join(" "))
    }
}
