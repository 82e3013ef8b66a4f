//! Translates states and messages into the logical relations of the safety theorems. The sender and
//! the receiver of a message use the same translation, so the receiver may assume only those facts
//! that were checked when the message was sent.

use holdfast_contract::vocabulary::{Epoch, LogId, LogPosition, ReplicaId};
use holdfast_prove::refinement::{Side, Thing};

use super::things::{Chain, Things, id_at};
use super::{Machine, Theorem};
use crate::{Durable, Leader, Message};

impl Things<'_> {
    /// Names the things of a machine. Relations over all things of a sort are shown once all are
    /// named.
    pub(super) fn name(&mut self, machine: Machine<'_>) {
        self.epoch(machine.durable.epoch);
        self.epoch(machine.synced.epoch);
        self.entry(machine.synced.log.last_id());
        let Some(leader) = machine.leader().filter(|_| self.theorem.has_reads()) else { return };
        let waiting = leader.reads.iter().map(|it| it.round);
        waiting.chain([leader.round + 1]).for_each(|round| _ = self.round(round));
    }

    /// A replica's own relations, and the facts that it knows.
    pub(super) fn show_machine(&mut self, side: Side, machine: Machine<'_>) {
        let (me, Machine { durable, synced, .. }) = (self.me, machine);
        // An appointed leader gives no vote: its first entry shows that it has taken office.
        let has_led =
            self.theorem == Theorem::InSyncSet && synced.log.last_id().epoch == synced.epoch;
        for (epoch, thing) in self.epochs.clone() {
            if epoch < synced.epoch {
                self.account.show(side, "left", &[me, thing]);
            }
            if epoch < synced.epoch || epoch == synced.epoch && (synced.vote.is_some() || has_led) {
                self.account.show(side, "spent", &[me, thing]);
            }
        }
        self.show_log(side, "has", durable);
        self.show_log(side, "synced", synced);
        let (epoch, last) = (self.epoch(durable.epoch), self.entry(durable.log.last_id()));
        if let Some(candidate) = durable.vote {
            let candidate = self.replica(candidate);
            self.account.show(side, "voted", &[me, epoch, candidate]);
        }
        let committed = machine.committed().unwrap_or(durable.log.base());
        self.show_up_to(side, "decided", &[], committed);
        if let Some(votes) = machine.votes() {
            self.account.show(side, "stands", &[me, epoch]);
            self.account.show(side, "asked", &[me, epoch, last]);
            for voter in votes.iter() {
                let voter = self.replica(voter);
                self.account.show(side, "voted", &[voter, epoch, me]);
            }
        }
        if self.theorem == Theorem::RaftRecovery {
            self.show_recovery(side, machine);
        }
        if let Some(leader) = machine.leader() {
            self.show_leader(side, leader, durable, committed);
        }
    }

    fn show_leader(&mut self, side: Side, leader: &Leader, durable: &Durable, committed: LogId) {
        let (me, epoch) = (self.me, self.epoch(durable.epoch));
        self.account.show(side, "leads", &[me, epoch]);
        self.account.show(side, "won", &[me, epoch]);
        self.show_up_to(side, "logged", &[epoch], durable.log.last_id());
        let tip = self.entry(durable.log.last_id());
        self.account.show(side, "tip", &[me, tip]);
        if committed.position >= leader.epoch_start && self.theorem != Theorem::Synchronous {
            let index = self.entry(committed);
            self.account.show(side, "index", &[me, index]);
        }
        self.show_acknowledged(side, self.id, durable.epoch, leader.synced);
        for (id, progress) in &leader.followers {
            self.show_acknowledged(side, *id, durable.epoch, progress.matched);
            self.show_confirmed(side, *id, durable.epoch, progress.round);
        }
        match self.theorem {
            Theorem::Raft | Theorem::ReplicatedLog | Theorem::RaftRecovery => {
                self.show_reads(side, leader, epoch)
            }
            Theorem::InSyncSet => self.show_view(side, leader, durable.epoch),
            Theorem::JointConsensus | Theorem::Synchronous => {}
        }
    }

    fn show_reads(&mut self, side: Side, leader: &Leader, epoch: Thing) {
        let me = self.me;
        for (_, thing) in self.rounds.clone().into_iter().filter(|it| it.0 <= leader.round) {
            self.account.show(side, "begun", &[me, thing]);
            self.account.show(side, "asks", &[epoch, thing]);
        }
        for read in &leader.reads {
            let (read, round) = (self.read(read.client, read.request), self.round(read.round));
            self.account.show(side, "waits", &[me, read, round]);
        }
    }

    /// The facts that `message` claims.
    pub(super) fn show_message(
        &mut self,
        side: Side,
        (from, to): (ReplicaId, ReplicaId),
        message: &Message,
    ) {
        let sender = self.replica(from);
        match *message {
            Message::Append { epoch, commit, .. } | Message::Snapshot { epoch, commit, .. } => {
                let Some(Chain(log_ids)) = Chain::in_message(message) else { return };
                let (is_snapshot, last) =
                    (matches!(message, Message::Snapshot { .. }), log_ids[log_ids.len() - 1]);
                let commit = if is_snapshot { commit.max(log_ids[0].position) } else { commit };
                if self.theorem == Theorem::RaftRecovery {
                    self.show_committed(side, epoch, commit.min(last.position));
                }
                let epoch = self.epoch(epoch);
                self.account.show(side, "won", &[sender, epoch]);
                self.show_up_to(side, "logged", &[epoch], last);
                let is_decided =
                    |log_id: LogId| log_id.position <= commit && self.precedes(log_id, last);
                for thing in self.those(is_decided) {
                    self.account.show(side, "decided", &[thing]);
                }
            }
            Message::Appended { epoch, position, .. } => {
                self.show_acknowledged(side, from, epoch, position);
            }
            Message::RequestVote { epoch, last, .. } => {
                let (epoch, last) = (self.epoch(epoch), self.entry(last));
                self.account.show(side, "asked", &[sender, epoch, last]);
            }
            Message::Vote { epoch, granted: true, .. } => {
                let (epoch, candidate) = (self.epoch(epoch), self.replica(to));
                self.account.show(side, "voted", &[sender, epoch, candidate]);
            }
            Message::Confirm { epoch, round, .. } => {
                let epoch = self.epoch(epoch);
                self.account.show(side, "won", &[sender, epoch]);
                if self.theorem.has_reads() {
                    let round = self.round(round);
                    self.account.show(side, "asks", &[epoch, round]);
                }
            }
            Message::Confirmed { epoch, round, .. } => {
                self.show_confirmed(side, from, epoch, round)
            }
            Message::Propose { version, in_sync } => self.show_admitted(side, version, in_sync),
            Message::Announce(ref registry) => self.show_registry(side, registry),
            // These promise nothing.
            Message::Vote { granted: false, .. }
            | Message::NotAppended { .. }
            | Message::AppendedInDoubt { .. }
            | Message::Remind { .. }
            | Message::Readmit { .. }
            | Message::NewerEpoch { .. }
            | Message::PreVote { .. }
            | Message::PreVoted { .. }
            | Message::TakeOver { .. }
            | Message::Register { .. } => {}
        }
    }

    /// The entries in a log, and those that its snapshot stands for.
    #[track_caller]
    fn show_log(&mut self, side: Side, relation: &str, durable: &Durable) {
        let is_there = |log_id: LogId| {
            id_at(durable, log_id.position) == Some(log_id)
                || log_id.position < durable.log.base().position
                    && (self.precedes(log_id, durable.log.base()))
        };
        for thing in self.those(is_there) {
            self.account.show(side, relation, &[self.me, thing]);
        }
    }

    /// `relation` holds for `first` with `last`, and with each entry that precedes it.
    #[track_caller]
    pub(super) fn show_up_to(&mut self, side: Side, relation: &str, first: &[Thing], last: LogId) {
        self.entry(last);
        for thing in self.those(|log_id| self.precedes(log_id, last)) {
            self.account.show(side, relation, &[first, &[thing]].concat());
        }
    }

    fn show_acknowledged(&mut self, side: Side, by: ReplicaId, epoch: Epoch, to: LogPosition) {
        let replica = self.replica(by);
        for thing in self.those(|log_id| log_id.epoch == epoch && log_id.position <= to) {
            self.account.show(side, "acked", &[replica, thing]);
        }
    }

    fn show_confirmed(&mut self, side: Side, by: ReplicaId, epoch: Epoch, round: u64) {
        let (replica, epoch) = (self.replica(by), self.epoch(epoch));
        for (_, thing) in self.rounds.clone().into_iter().filter(|it| it.0 <= round) {
            self.account.show(side, "confirmed", &[replica, epoch, thing]);
        }
    }

    pub(super) fn those(&self, is_meant: impl Fn(LogId) -> bool) -> Vec<Thing> {
        self.entries
            .iter()
            .filter(|(log_id, _)| is_meant(*log_id))
            .map(|(_, thing)| *thing)
            .collect()
    }
}
