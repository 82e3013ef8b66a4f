//! Generates the messages and requests that the other replicas and the clients may send to the
//! replica under test.

use holdfast_cluster::{Peers, Scripts};
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{
    Author, ClientId, Key, Outcome, ReplicaId, ReplicaSet, RequestId,
};

use crate::{Answered, Cell, Change, Locking, Message, Prepared, Replica, Told, Transaction};

/// The peers of one replica. All use one key.
#[derive(Clone, Debug)]
pub(super) struct Cast {
    pub(super) policy: Locking,
    pub(super) me: ReplicaId,
    /// The past: transactions that have all other locks. One of this replica is known to its peers
    /// only.
    pub(super) past: Vec<Prepared>,
    pub(super) clients: Scripts,
    /// The time of its last transaction.
    pub(super) latest: u64,
}

type Sent = Vec<(ReplicaId, Message)>;

/// The nonce of another replica's recovery.
const FOREIGN_NONCE: u64 = 7;

pub(super) const KEY: &str = "x";

/// The transaction of `coordinator` at `time` in which `client` writes its number. Client 2
/// deletes.
pub(super) fn transaction(time: u64, coordinator: u8, client: u8) -> Prepared {
    let author = Author { client: ClientId(client.into()), request: RequestId(1) };
    let change = Change {
        value: (client != 2).then(|| i64::from(client).into()),
        author,
        outcome: Outcome::Done,
    };
    Prepared { transaction: Transaction { time, coordinator: ReplicaId(coordinator) }, change }
}

impl Cast {
    /// The past in words.
    pub(super) fn past(&self) -> String {
        let told = |it: &Prepared| format!("{} for {}", it.transaction, it.change.author.client);
        format!(
            "These transactions hold their locks at all other replicas: [{}].",
            self.past.iter().map(told).collect::<Vec<_>>().join("; ")
        )
    }

    /// The other replicas that may answer next, if those in `done` have: they are alike.
    fn next_after(&self, done: ReplicaSet) -> impl Iterator<Item = ReplicaId> {
        self.policy.others(self.me).take(done.without(self.me).len() + 1)
    }

    /// A transaction prepares with a grant, and commits with a vote. It may abort at any time, and
    /// seems to once all have applied it.
    ///
    /// A replica that has applied it and is prepared again has recovered. Its earlier `Applied`
    /// does not count: that cannot arrive after its `Disregard`.
    fn coordinator(
        replica: &Replica,
        Prepared { transaction, change }: &Prepared,
        sent: &mut Sent,
    ) {
        let (transaction, key, durable) = (*transaction, || Key::from(KEY), &replica.durable);
        let (from, cell) = (transaction.coordinator, durable.cell(&key()));
        // The transactions of every other peer retry the oldest request of all.
        let since = if from.0 % 2 == 0 { 1 } else { transaction.time };
        sent.push((from, Message::Lock(crate::Claim { since, transaction }, key())));
        if cell.granted.get(&from) >= Some(&transaction.time) {
            sent.push((
                from,
                Message::Prepare {
                    transaction,
                    key: key(),
                    grant: cell.grants,
                    change: change.clone(),
                },
            ));
        }
        let (is_prepared, has_applied) = (
            durable.is_prepared(transaction, &key()),
            durable.answered.get(&change.author.client).is_some(),
        );
        let decisions = [
            (is_prepared || has_applied).then_some(true),
            (!is_prepared || !has_applied).then_some(false),
        ];
        sent.extend(
            decisions
                .into_iter()
                .flatten()
                .map(|commit| (from, Message::Decided { transaction, key: key(), commit })),
        );
    }

    fn participants(&self, replica: &Replica, sent: &mut Sent) {
        let first = self.policy.others(self.me).take(1);
        for (&transaction, pending) in
            replica.pending.iter().filter(|(_, it)| !it.granted.is_empty())
        {
            // Its fencing token differs from the replica's own.
            let granting = self.next_after(pending.granted.keys().copied().collect());
            sent.extend(granting.map(|from| {
                (from, Message::Granted { transaction, grant: 5 + u64::from(from.0) })
            }));
            let voting = self.next_after(pending.prepared).filter(|_| pending.change.is_some());
            sent.extend(voting.map(|from| (from, Message::Prepared(transaction))));
        }
        for (&transaction, _) in replica.durable.decided.iter() {
            let heard = replica.heard.get(&transaction).copied().unwrap_or_default();
            sent.extend(self.next_after(heard).map(|from| (from, Message::Applied(transaction))));
        }
        let youngest = replica.durable.cell(&KEY.into()).granted.get(&self.me).copied();
        let decided = replica.durable.decided.iter().map(|(of, _)| *of);
        let asked: Vec<_> = decided
            .chain(youngest.map(|time| Transaction { time, coordinator: self.me }))
            .collect();
        for from in first {
            sent.extend(
                asked
                    .iter()
                    .flat_map(|of| [Message::Inquire(*of, KEY.into()), Message::Refused(*of)])
                    .map(|it| (from, it)),
            );
            sent.extend(
                [Message::Disregard(FOREIGN_NONCE), Message::Recover(FOREIGN_NONCE)]
                    .map(|it| (from, it)),
            );
        }
    }

    /// Each other replica has prepared, dropped or applied the last transaction of the past, and
    /// may be recovering.
    fn helpers(&self, replica: &Replica, sent: &mut Sent) {
        let (Some(nonce), Some(last)) = (replica.durable.recovering, self.past.last()) else {
            return;
        };
        let (recovery, is_small) = (&replica.recovery, self.policy.replicas <= 3);
        for from in self.next_after(recovery.disregarding) {
            sent.extend((1..=nonce).map(|nonce| (from, Message::Disregarded(nonce))));
        }
        let has_asked = recovery.disregarding.len() + 1 == usize::from(self.policy.replicas);
        let nonces = (1..=nonce).filter(|it| *it < nonce || has_asked);
        for (from, nonce) in self
            .next_after(recovery.told.keys().copied().collect())
            .flat_map(|from| nonces.clone().map(move |it| (from, it)))
        {
            for told in states(last).into_iter().take(if is_small { 3 } else { 1 }) {
                let doubts = if is_small { &[false, true][..] } else { &[false] };
                // Only an older copy lacks a vote for what has committed.
                let has_forgotten = told.prepared.is_empty()
                    && told.answered.is_empty()
                    && !replica.durable.answered.is_empty();
                sent.extend(doubts.iter().filter(|it| **it || !has_forgotten).map(|it| {
                    (from, Message::Recovered(nonce, Told { is_recovering: *it, ..told.clone() }))
                }));
            }
        }
    }
}

/// The states of a replica that has prepared a transaction, has only granted its lock, and has
/// applied it.
fn states(prepared @ Prepared { transaction, change }: &Prepared) -> [Told; 3] {
    let cell = |value| {
        let granted = [(transaction.coordinator, transaction.time)].into();
        [(Key::from(KEY), Cell { value, grants: 3, granted })].into_iter().collect()
    };
    let (none, answered) = (Default::default(), Default::default());
    let granted = Told {
        is_recovering: false,
        time: transaction.time,
        cells: cell(None),
        prepared: none,
        answered,
    };
    let answered = Answered { request: change.author.request, outcome: change.outcome.clone() };
    let answered = [(change.author.client, answered)].into_iter().collect();
    [
        Told {
            prepared: [(Key::from(KEY), prepared.clone())].into_iter().collect(),
            ..granted.clone()
        },
        granted.clone(),
        Told { cells: cell(change.value.clone()), answered, ..granted },
    ]
}

impl Peers<Locking> for Cast {
    fn inputs(&self, replica: &Replica) -> Vec<Input<Locking>> {
        let mut sent = Sent::new();
        for foreign in self.past.iter().filter(|it| it.transaction.coordinator != self.me) {
            Self::coordinator(replica, foreign, &mut sent);
        }
        self.participants(replica, &mut sent);
        self.helpers(replica, &mut sent);
        self.clients.inputs(sent, |client| {
            let pending =
                replica.pending.values().filter(|it| it.client == client).map(|it| it.request.id);
            pending.chain(replica.durable.answered.get(&client).map(|it| it.request)).max()
        })
    }

    /// Each copy of a refused request is a new transaction.
    fn is_within_bounds(&self, replica: &Replica) -> bool {
        replica.durable.time <= self.latest
    }
}
