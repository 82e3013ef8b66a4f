//! Lists the inputs that the other replicas, the controller and the clients may send to the replica
//! under test.

use holdfast_cluster::{Peers, Scripts};
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{
    Command, Epoch, LogEntry, LogId, LogPosition, Operation, ReplicaId, ReplicaSet, Request,
    Timestamp,
};

use super::history::{AssumedHistory, EARLIER_CLIENT, LeaderMessage};
use crate::check::predicates::voter;
use crate::{
    Contact, Election, Leader, Message, Participant, Progress, Registry, Replica, Role,
    SingleLeader,
};

/// A part that peers play. A scenario has few, so that it stays small.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// The leaders of the past send every part of their logs, and every snapshot. Otherwise only
    /// prefixes.
    Replication,
    /// They remind the replica of acknowledgements, also of those that its disk has forgotten
    /// unnoticed.
    Reminders,
    /// These replicas ask for votes and pre-votes, with every log of the past, and its leaders hand
    /// over.
    Rivals(ReplicaSet),
    /// The others agree to its candidacy, in an epoch after the past and if its log has all that is
    /// committed.
    Voters,
    /// Once it leads, the others acknowledge and confirm, and a later leader may depose it.
    Followers,
    /// The first follower also rejects entries, restarts, and is recovering.
    Straggler,
    /// Voters and followers answer in any order. Otherwise none is ahead of one with a lower id:
    /// they are alike.
    AnyOrder,
}

/// The peers of one replica of a log.
#[derive(Clone, Debug)]
pub struct Cast {
    pub(super) policy: SingleLeader,
    pub(super) me: ReplicaId,
    pub(super) history: AssumedHistory,
    parts: Vec<Part>,
    clients: Scripts,
    said: Vec<LeaderMessage>,
}

type Sent = Vec<(ReplicaId, Message)>;

/// The most returns, restarts that count, and versions of a registry.
const MOST_INCARNATIONS: u64 = 2;
const MOST_VERSIONS: u64 = 2;

/// The versions of the registry in an epoch begin at a multiple of this.
const VERSIONS: u64 = 10;

impl Cast {
    /// The peers of `me` that assume `history`, and play `parts`.
    #[must_use]
    pub fn new(
        (policy, me): (SingleLeader, ReplicaId),
        history: AssumedHistory,
        parts: &[Part],
    ) -> Self {
        let is_whole = parts.contains(&Part::Replication);
        let mut said = if is_whole { history.messages(policy.members) } else { history.prefixes() };
        if policy.without_data().contains(me) {
            said = history.messages(policy.members);
            said.retain(
                |it| !matches!(&it.message, Message::Append { entries, .. } if !entries.is_empty()),
            );
        }
        Self { policy, me, history, parts: parts.to_vec(), clients: Scripts::default(), said }
    }

    pub(super) fn asking(self, operations: &[Operation]) -> Self {
        Self { clients: self.clients.and(operations), ..self }
    }

    fn plays(&self, part: Part) -> bool {
        self.parts.contains(&part)
    }

    /// The last epoch in which the search goes on.
    fn last_epoch(&self) -> Epoch {
        let elects = self.parts.iter().any(|part| matches!(part, Part::Rivals(_) | Part::Voters));
        if elects { self.history.epoch().next() } else { self.history.epoch() }
    }

    /// The messages that may reach `participant`, with their senders.
    #[must_use]
    pub fn messages(&self, participant: &Participant) -> Sent {
        let replica = match participant {
            Participant::Replica(replica) | Participant::Witness(replica) => replica,
            Participant::Controller(controller) => {
                return self.to_the_controller(&controller.registry);
            }
            Participant::Monitor(_) => return Vec::new(),
        };
        let possible = self.said.iter().filter(|it| it.nonce <= replica.durable.incarnation);
        let mut sent: Sent = possible.map(|it| (it.from, it.message.clone())).collect();
        for part in &self.parts {
            match (*part, &replica.role) {
                (Part::Reminders, _) => self.reminders(replica, &mut sent),
                (Part::Rivals(rivals), _) => self.rivals(rivals, &mut sent),
                (Part::Voters, _) => self.voters(replica, &mut sent),
                (Part::Followers, Role::Leader(leader)) => {
                    self.followers(replica, leader, &mut sent);
                    self.successor(replica, &mut sent);
                }
                (Part::Straggler, Role::Leader(leader)) => straggler(replica, leader, &mut sent),
                (Part::Followers | Part::Straggler, Role::Follower | Role::Candidate(_))
                | (Part::Replication | Part::AnyOrder, _) => {}
            }
        }
        self.controller(replica, &mut sent);
        sent
    }

    fn reminders(&self, replica: &Replica, sent: &mut Sent) {
        let (own, last) = (replica.durable.incarnation, replica.durable.log.last_position());
        for (leader, epoch) in self.history.leaders() {
            for (incarnation, position) in
                [(0, last.next()), (own, last), (own, last.next()), (own + 1, last)]
            {
                sent.push((leader, Message::Remind { epoch, position, incarnation }));
            }
            // A leader readmits only a follower that has its entries. A message may be outdated.
            let position = last;
            let has_followed = replica.durable.log.last_id().epoch == epoch;
            let current = (self.policy.readmits() && has_followed).then_some(own);
            for incarnation in current.into_iter().chain([own + 1]) {
                sent.push((leader, Message::Readmit { epoch, position, incarnation }));
            }
        }
    }

    fn rivals(&self, rivals: ReplicaSet, sent: &mut Sent) {
        let epochs = (self.history.epoch().0.max(2)..=self.last_epoch().0).map(Epoch);
        for (epoch, last) in
            epochs.flat_map(|epoch| self.history.log_ids().map(move |last| (epoch, last)))
        {
            for rival in rivals.iter().filter(|_| last.epoch < epoch) {
                let incarnation = last.position.0 % 2;
                sent.push((rival, Message::RequestVote { epoch, last, incarnation }));
            }
            // One asks for pre-votes, in the epoch before.
            for rival in rivals
                .iter()
                .take(1)
                .filter(|_| last.epoch < epoch && self.policy.elects_by_majority())
            {
                sent.push((rival, Message::PreVote { epoch: Epoch(epoch.0 - 1), last }));
            }
        }
        for (leader, epoch) in self.history.leaders() {
            let ends = self.history.log_ids().filter(|last| last.epoch == epoch);
            sent.extend(ends.map(|last| (leader, Message::TakeOver { epoch, last })));
        }
    }

    /// The other replicas that may answer next, if those in `done` have.
    fn next_after(&self, done: ReplicaSet) -> impl Iterator<Item = ReplicaId> {
        let others = self.policy.replica_ids().filter(|id| *id != self.me);
        others.take(if self.plays(Part::AnyOrder) {
            usize::MAX
        } else {
            done.without(self.me).len() + 1
        })
    }

    /// Whether voters may elect a replica with this log.
    fn is_complete(&self, replica: &Replica) -> bool {
        replica.durable.log.agrees_with(self.history.committed()) != Some(false)
    }

    fn voters(&self, replica: &Replica, sent: &mut Sent) {
        let epoch = replica.durable.epoch;
        if let Contact::Missed(by) = replica.contact {
            sent.extend(self.next_after(by).map(|voter| (voter, Message::PreVoted { epoch })));
        }
        let Role::Candidate(candidate) = &replica.role else { return };
        let may_win = epoch > self.history.epoch() && self.is_complete(replica);
        for voter in self.next_after(candidate.granted) {
            let incarnation = replica.durable.incarnation;
            let vote = |epoch, granted, incarnation| {
                (voter, Message::Vote { epoch, granted, incarnation })
            };
            sent.extend(may_win.then_some(vote(epoch, true, incarnation)));
            sent.push(vote(epoch, false, incarnation));
            // Answers to its earlier candidacies, one of which it may have lost with its disk.
            sent.push(vote(Epoch(epoch.0 - 1), true, incarnation));
            sent.extend(incarnation.checked_sub(1).map(|lost| vote(epoch, true, lost)));
            sent.push((voter, Message::PreVoted { epoch: Epoch(epoch.0 - 1) }));
            sent.extend([epoch, epoch.next()].map(|epoch| (voter, Message::NewerEpoch { epoch })));
        }
    }

    fn followers(&self, replica: &Replica, leader: &Leader, sent: &mut Sent) {
        let (epoch, last) = (replica.durable.epoch, replica.durable.log.last_position());
        let (mut reach, mut rounds) = (last, leader.round);
        for (follower, progress) in &leader.followers {
            let (from, incarnation) = (*follower, progress.incarnation);
            let held = if self.policy.arbiters.contains(from) { LogPosition::ZERO } else { reach };
            let positions = (0..=held.0).map(LogPosition);
            sent.extend(
                positions
                    .map(|position| (from, Message::Appended { epoch, position, incarnation })),
            );
            sent.extend(
                (1..=rounds).map(|round| {
                    (from, Message::Confirmed { epoch, round, asked_at: Timestamp(0) })
                }),
            );
            if !self.plays(Part::AnyOrder) {
                (reach, rounds) = (progress.matched, progress.round);
                if self.policy.counts_answers() && !leader.heard.contains(from) {
                    break;
                }
            }
        }
        // Answers to what it has sent as the leader of an earlier epoch.
        for from in leader.followers.keys().copied().take(1).filter(|_| epoch.0 > 1) {
            let epoch = Epoch(epoch.0 - 1);
            sent.push((from, Message::Appended { epoch, position: last, incarnation: 0 }));
            sent.push((from, Message::Confirmed { epoch, round: 1, asked_at: Timestamp(0) }));
        }
    }

    /// The first messages of the next leader, which has all that is committed.
    fn successor(&self, replica: &Replica, sent: &mut Sent) {
        let (epoch, log) = (replica.durable.epoch.next(), &replica.durable.log);
        let Some(from) = replica.members.without(self.me).iter().next() else { return };
        if self.policy.election == Election::Never {
            return;
        }
        let fewest = replica.commit_position.max(self.history.committed().position);
        let ends = [fewest, log.last_position()]
            .map(|position| Some(LogId { epoch: log.epoch_at(position)?, position }));
        for previous in ends.into_iter().flatten() {
            let entries = vec![LogEntry { epoch, command: Command::NewEpoch }];
            sent.push((
                from,
                Message::Append {
                    epoch,
                    previous,
                    entries,
                    commit: previous.position.next(),
                    incarnation: 0,
                },
            ));
            if self.policy.controller().is_none() {
                sent.push((from, Message::RequestVote { epoch, last: previous, incarnation: 0 }));
            }
        }
        if self.policy.elects_by_majority() {
            sent.push((
                from,
                Message::PreVote { epoch: replica.durable.epoch, last: log.last_id() },
            ));
        }
    }

    /// The registry names the leaders of the past, appoints this replica, or accepts its proposal.
    fn controller(&self, replica: &Replica, sent: &mut Sent) {
        let Some(controller) = self.policy.controller() else { return };
        let (own, first) = (replica.durable.incarnation, Registry::first(&self.policy));
        let naming = |leader, epoch: Epoch, incarnation| Registry {
            epoch,
            version: VERSIONS * (epoch.0 - 1),
            leader: Some(leader),
            incarnations: [(self.me, incarnation)].into_iter().filter(|it| it.1 > 0).collect(),
            ..first.clone()
        };
        let mut registries: Vec<_> =
            self.history.leaders().map(|(leader, epoch)| naming(leader, epoch, 0)).collect();
        if self.plays(Part::Voters) && self.is_complete(replica) {
            // Each restart of a leader begins an epoch.
            registries.push(naming(self.me, Epoch(self.history.epoch().0 + 1 + own), own));
        }
        if let Role::Leader(leader) = &replica.role {
            let now = naming(self.me, replica.durable.epoch, own);
            let accepted =
                |in_sync| Registry { version: leader.registry.version + 1, in_sync, ..now.clone() };
            registries.extend(leader.registry.proposed.map(accepted));
            let others = leader.registry.in_sync.without(self.me).iter();
            registries.extend(others.take(1).map(|next| naming(next, now.epoch.next(), own)));
            registries.push(Registry { leader: None, ..naming(self.me, now.epoch.next(), own) });
        }
        sent.extend(registries.into_iter().map(|it| (controller, Message::Announce(it))));
    }

    /// The leader proposes a set with one replica more or less, and replicas restart.
    fn to_the_controller(&self, registry: &Registry) -> Sent {
        let mut sent = Vec::new();
        for replica in self.policy.replica_ids() {
            let known = registry.incarnation(replica);
            for (incarnation, unclean) in [(known, true), (known + 1, false), (known + 1, true)] {
                sent.push((replica, Message::Register { incarnation, unclean }));
            }
            let Some(leader) = registry.leader else { continue };
            let (more, fewer) =
                (registry.in_sync.with(replica), registry.in_sync.without(replica).with(leader));
            for version in registry.version.saturating_sub(1)..=registry.version {
                sent.extend(
                    [more, fewer].map(|in_sync| (leader, Message::Propose { version, in_sync })),
                );
            }
        }
        sent
    }
}

/// The first follower cannot continue, also after a restart, or answers recovering.
fn straggler(replica: &Replica, leader: &Leader, sent: &mut Sent) {
    let Some((&from, &Progress { incarnation: known, .. })) = leader.followers.first_key_value()
    else {
        return;
    };
    let (epoch, last) = (replica.durable.epoch, replica.durable.log.last_position());
    for incarnation in 0..=1 {
        let resumes = (0..=last.0).map(|at| Some(LogPosition(at))).chain([None]);
        sent.extend(
            resumes.map(|resume| (from, Message::NotAppended { epoch, resume, incarnation })),
        );
        sent.extend(
            (incarnation != known)
                .then_some((from, Message::Appended { epoch, position: last, incarnation })),
        );
    }
    let positions = [LogPosition::ZERO, last];
    sent.extend(positions.map(|position| {
        (from, Message::AppendedInDoubt { epoch, position, incarnation: 1, nonce: 1 })
    }));
}

impl Peers<SingleLeader> for Cast {
    fn inputs(&self, participant: &Participant) -> Vec<Input<SingleLeader>> {
        let sent = self.messages(participant);
        let replica = voter(participant);
        let Some(replica @ Replica { role: Role::Leader(leader), .. }) = replica else {
            return self.clients.inputs(sent, |_| None);
        };
        let mut inputs = self.clients.inputs(sent, |client| {
            let served = leader.served.get(&client).map(|reply| reply.request);
            served.max(leader.tip.answered(client).map(|last| last.request))
        });
        // A client of an earlier leader asks again.
        for (_, entry) in replica.durable.log.iter() {
            if let Command::Update { client: from @ EARLIER_CLIENT, request, operation } =
                &entry.command
            {
                inputs.push(Input::Request {
                    from: *from,
                    request: Request::new(*request, operation.clone()),
                });
            }
        }
        inputs
    }

    fn is_within_bounds(&self, participant: &Participant) -> bool {
        let replica = match participant {
            Participant::Replica(replica) | Participant::Witness(replica) => replica,
            Participant::Controller(it) => return it.registry.version <= MOST_VERSIONS,
            Participant::Monitor(_) => return true,
        };
        let may_lead = match &replica.role {
            Role::Leader(leader) => {
                self.plays(Part::Followers) && leader.registry.version % VERSIONS <= MOST_VERSIONS
            }
            Role::Follower | Role::Candidate(_) => true,
        };
        let most = if self.plays(Part::Replication) { MOST_INCARNATIONS } else { 1 };
        may_lead
            && replica.durable.epoch <= self.last_epoch()
            && replica.durable.incarnation <= most
    }
}
