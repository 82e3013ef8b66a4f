//! Generates the messages and requests that other replicas and clients may send to the replica
//! under test.

use holdfast_cluster::{Peers, Scripts};
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{
    Author, ClientId, Key, Operation, ReplicaId, ReplicaSet, RequestId, Value, Version,
};

use crate::machine::anti_entropy::part_of;
use crate::{
    Agreement, AntiEntropy, Cell, Deletion, Fallback, Leaderless, Message, Pending, Piece,
    Register, Replica, Stage, Tag,
};

/// A part that peers play. A scenario has few, so that it stays small.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Part {
    /// Coordinators ask, store, propose and leave hints; homes repair and compare.
    Coordinators,
    /// Homes and stand-ins answer the replica's requests, none before those with lower ids: they
    /// are alike.
    Homes,
    /// One of them recovers.
    Recovering,
    /// They answer the replica's recovery.
    Helpers,
}

/// The peers of one replica.
#[derive(Clone, Debug)]
pub(super) struct Cast {
    pub(super) policy: Leaderless,
    pub(super) me: ReplicaId,
    /// The past: the registers that other replicas can hold, at each of the keys.
    registers: Vec<Register>,
    keys: Vec<Key>,
    parts: Vec<Part>,
    clients: Scripts,
}

type Sent = Vec<(ReplicaId, Message)>;

/// The nonce of another replica's recovery.
const FOREIGN_NONCE: u64 = 7;

/// The writes of the past, in the order of their versions: the time, whether the second coordinator
/// has issued it, and the value. Two have one time, two have one value, and one deletes.
const WRITES: [(u64, bool, Option<&str>); 4] =
    [(1, false, Some("1")), (1, true, Some("2")), (2, false, None), (3, true, Some("1"))];

impl Cast {
    /// The peers of `me` whose past has the first so many `writes`.
    pub(super) fn new(
        (policy, me): (Leaderless, ReplicaId),
        writes: usize,
        parts: &[Part],
    ) -> Self {
        let others: Vec<_> = ReplicaSet::first(policy.replicas).without(me).iter().collect();
        let mut registers: Vec<Register> = Vec::new();
        for (request, (time, is_second, value)) in (1..).map(RequestId).zip(&WRITES[..writes]) {
            let origin = others[usize::from(*is_second).min(others.len() - 1)];
            let version = Version {
                time: *time,
                tick: 0,
                author: Author { client: ClientId(3), request },
                origin,
            };
            let mut register = Register::of(Cell { version, value: value.map(Value::from) });
            if policy.keeps_siblings() {
                // Its client has seen the earlier writes of the same coordinator.
                let earlier = registers.iter().filter(|it| it.cells[0].version.origin == origin);
                earlier.for_each(|it| register.seen.merge(&it.seen));
                register.seen.insert(version.dot());
            }
            registers.push(register);
        }
        if let ([first, second, ..], true) = (&registers[..], policy.keeps_siblings()) {
            registers.push(policy.merge(first, second));
        }
        Self {
            policy,
            me,
            registers,
            keys: vec![Key::from("x")],
            parts: parts.to_vec(),
            clients: Scripts::default(),
        }
    }

    pub(super) fn asking(self, operations: &[Operation]) -> Self {
        Self { clients: self.clients.and(operations), ..self }
    }

    /// The same with these keys instead of one.
    pub(super) fn at(self, keys: &[&str]) -> Self {
        Self { keys: keys.iter().map(|key| Key::from(*key)).collect(), ..self }
    }

    /// The past in words.
    pub(super) fn past(&self) -> String {
        let told = |cell: &Cell| {
            format!(
                "{} as {}",
                cell.value.as_ref().map_or("a tombstone".to_owned(), Value::to_string),
                cell.version
            )
        };
        let cells: Vec<_> = self.registers.iter().flat_map(|it| &it.cells).map(told).collect();
        let keys: Vec<_> = self.keys.iter().map(Key::to_string).collect();
        format!("Other coordinators have issued at {}: [{}].", keys.join(" and "), cells.join("; "))
    }

    fn others(&self) -> ReplicaSet {
        ReplicaSet::first(self.policy.replicas).without(self.me)
    }

    fn coordinators(&self, replica: &Replica, key: &Key, sent: &mut Sent) {
        let (policy, homes) = (&self.policy, self.policy.homes(key));
        for register in &self.registers {
            let version = register.cells[0].version;
            let (from, tag) = (
                version.origin,
                Tag { author: version.author, incarnation: 0, homes: replica.durable.homes },
            );
            let (key, register) = (|| key.clone(), || register.clone());
            let is_asked = homes.contains(self.me) || policy.reads_from_stand_ins();
            let mut all = Vec::from_iter(is_asked.then(|| Message::Ask { tag, key: key() }));
            if !homes.contains(self.me) {
                let owners = homes.iter().filter(|_| policy.fallback != Fallback::Nobody);
                for owner in owners {
                    all.push(Message::Keep { tag, owner, key: key(), register: register() });
                    sent.push((owner, Message::HandedOver { key: key(), versions: vec![version] }));
                }
            } else if policy.agreement != Agreement::Nothing {
                all.extend([
                    Message::Prepare { tag, key: key(), ballot: version },
                    Message::Propose { tag, key: key(), register: register() },
                ]);
            }
            if homes.contains(self.me) && policy.agreement != Agreement::Everything {
                all.extend([
                    Message::Store { tag, key: key(), register: register() },
                    Message::Repair { key: key(), register: register() },
                ]);
                all.extend(
                    (policy.fallback != Fallback::Nobody)
                        .then(|| Message::HandOver { key: key(), register: register() }),
                );
                let is_reaped =
                    policy.deletion == Deletion::ReapedEverywhere && register().values().is_empty();
                all.extend(is_reaped.then(|| Message::Reap { key: key(), version }));
            }
            if policy.anti_entropy == AntiEntropy::Ranges {
                let versions = vec![(key(), vec![version])];
                let whole = crate::Part { last: None, ..part_of(&versions) };
                all.push(Message::Compare { after: None, parts: vec![whole.clone()] });
                all.push(Message::Compare {
                    after: None,
                    parts: vec![part_of(&versions), crate::Part { last: None, ..part_of(&[]) }],
                });
                all.push(Message::Compare {
                    after: Some(key()),
                    parts: vec![crate::Part { keys: 3, ..whole }],
                });
                all.push(Message::Summary { after: None, last: Some(key()), versions });
                all.push(Message::Summary { after: Some(key()), last: None, versions: Vec::new() });
                all.push(Message::Fetch { keys: vec![key()] });
            }
            sent.extend(all.into_iter().map(|message| (from, message)));
        }
    }

    /// What another home can hold: nothing, a register of the past, or what this replica has
    /// stored.
    fn holdings(&self, replica: &Replica, key: &Key) -> Vec<Register> {
        let own = replica.durable.registers.get(key).filter(|own| !self.registers.contains(own));
        [Register::default()].iter().chain(&self.registers).chain(own).cloned().collect()
    }

    fn homes(&self, replica: &Replica, author: Author, pending: &Pending, sent: &mut Sent) {
        let Some(key) = pending.operation.key() else { return };
        let tag =
            Tag { author, incarnation: replica.durable.incarnation, homes: replica.durable.homes };
        let (homes, held) = (self.policy.homes(key), self.holdings(replica, key));
        let stand_ins = self.others().difference(homes);
        // An answer to the same request before a restart, or to an earlier stage.
        let earlier = tag.incarnation.checked_sub(1).map(|incarnation| Tag { incarnation, ..tag });
        let other = self.registers.first().map(|it| it.cells[0].version);
        let asked = if self.policy.reads_from_stand_ins() { stand_ins } else { ReplicaSet::EMPTY };
        let counted = super::postconditions::counted(&pending.stage).without(self.me);
        let silent = homes.without(self.me).difference(counted).iter().take(1);
        for (from, tag) in counted
            .iter()
            .take(1)
            .chain(silent)
            .flat_map(|from| earlier.into_iter().chain([tag]).map(move |tag| (from, tag)))
        {
            let mut say = |message| sent.push((from, message));
            match &pending.stage {
                Stage::Asking { .. } => {
                    held.iter().for_each(|it| say(Message::Answer { tag, register: it.clone() }))
                }
                Stage::Storing { register, .. } => {
                    say(Message::Answer { tag, register: Register::default() });
                    let versions =
                        [register.versions()].into_iter().chain(other.map(|it| vec![it]));
                    versions.for_each(|versions| say(Message::Stored { tag, versions }));
                }
                Stage::Preparing { ballot, .. } => {
                    held.iter().for_each(|it| {
                        say(Message::Promise { tag, ballot: *ballot, register: it.clone() })
                    });
                    other.into_iter().for_each(|ballot| {
                        say(Message::Promise { tag, ballot, register: Register::default() })
                    });
                    other
                        .into_iter()
                        .chain([*ballot])
                        .for_each(|ballot| say(preempted(tag, ballot, from)));
                }
                Stage::Accepting { register, .. } => {
                    for ballot in register.versions().into_iter().chain(other) {
                        [Message::Accepted { tag, ballot }, preempted(tag, ballot, from)]
                            .into_iter()
                            .for_each(&mut say);
                    }
                }
                // The homes of nodes do not change.
                Stage::Gathering { .. } | Stage::Settling { .. } => {}
            }
        }
        if let Stage::Storing { register, holders, .. } = &pending.stage {
            let kept = homes
                .difference(*holders)
                .iter()
                .zip(stand_ins.iter())
                .filter(|_| self.policy.fallback != Fallback::Nobody);
            sent.extend(kept.map(|(owner, from)| {
                (from, Message::Kept { tag, owner, versions: register.versions() })
            }));
        } else {
            sent.extend(
                asked
                    .iter()
                    .map(|from| (from, Message::Answer { tag, register: Register::default() })),
            );
        }
    }

    /// Late acknowledgements, of which a coordinator still keeps count.
    fn latecomers(&self, replica: &Replica, sent: &mut Sent) {
        let owed = replica.owed.values().map(|it| (&it.key, &it.register));
        for (key, register) in
            owed.chain(replica.reaping.iter().map(|(key, it)| (key, &it.register)))
        {
            let Some(author) = register.latest().map(|cell| cell.version.author) else { continue };
            let tag = Tag {
                author,
                incarnation: replica.durable.incarnation,
                homes: replica.durable.homes,
            };
            let homes = self.policy.homes(key).without(self.me).iter();
            sent.extend(
                homes.map(|from| (from, Message::Stored { tag, versions: register.versions() })),
            );
        }
    }

    fn recovering(&self, sent: &mut Sent) {
        for from in self.others().iter().take(1) {
            sent.push((from, Message::Disregard(FOREIGN_NONCE)));
            let afters = [None].into_iter().chain(self.keys.first().cloned().map(Some));
            sent.extend(
                afters.map(|after| (from, Message::Recover { nonce: FOREIGN_NONCE, after })),
            );
        }
    }

    /// Each other replica has one of the registers at all keys, or none, and sends them in one
    /// piece or key by key.
    fn helpers(&self, replica: &Replica, sent: &mut Sent) {
        let Some(nonce) = replica.durable.recovering else { return };
        let has_asked = replica.recovery.disregarding == self.others();
        for (from, register) in self.others().iter().zip(self.registers.iter().rev().cycle()) {
            sent.extend((1..=nonce).map(|nonce| (from, Message::Disregarded(nonce))));
            let afters = [None, replica.recovery.after.clone()];
            for (nonce, after) in (1..=nonce)
                .filter(|it| *it < nonce || has_asked)
                .flat_map(|it| afters.clone().map(|after| (it, after)))
            {
                let keys: Vec<_> =
                    self.keys.iter().filter(|key| Some(*key) > after.as_ref()).collect();
                let piece = Piece { registers: Vec::new(), last: None };
                sent.push((
                    from,
                    Message::Recovered { nonce, after: after.clone(), piece, promised: Vec::new() },
                ));
                for count in 1..=keys.len() {
                    let registers = keys[..count]
                        .iter()
                        .map(|key| ((*key).clone(), register.clone()))
                        .collect();
                    let piece = Piece {
                        registers,
                        last: (count < keys.len()).then(|| keys[count - 1].clone()),
                    };
                    let promises = keys[..count]
                        .iter()
                        .filter(|_| self.policy.agreement != Agreement::Nothing);
                    let promised =
                        promises.map(|key| ((*key).clone(), register.cells[0].version)).collect();
                    sent.push((
                        from,
                        Message::Recovered { nonce, after: after.clone(), piece, promised },
                    ));
                }
            }
        }
    }
}

/// The refusal of `ballot` by a home that has promised one of its own.
const fn preempted(tag: Tag, ballot: Version, home: ReplicaId) -> Message {
    Message::Preempted {
        tag,
        ballot,
        promised: Version { time: ballot.time + 1, origin: home, ..ballot },
    }
}

impl Peers<Leaderless> for Cast {
    fn inputs(&self, replica: &Replica) -> Vec<Input<Leaderless>> {
        let mut sent = Sent::new();
        for part in &self.parts {
            match part {
                Part::Coordinators => {
                    self.keys.iter().for_each(|key| self.coordinators(replica, key, &mut sent))
                }
                Part::Homes => {
                    replica
                        .pending
                        .iter()
                        .for_each(|(author, it)| self.homes(replica, *author, it, &mut sent));
                    self.latecomers(replica, &mut sent);
                }
                Part::Recovering => self.recovering(&mut sent),
                Part::Helpers => self.helpers(replica, &mut sent),
            }
        }
        self.clients.inputs(sent, |client| replica.answered.get(&client).map(|last| last.request))
    }

    /// A recovery and the start after it each count as a restart.
    fn is_within_bounds(&self, replica: &Replica) -> bool {
        replica.durable.incarnation <= if self.parts.contains(&Part::Helpers) { 4 } else { 1 }
    }
}
