//! Connects the model checker to the unmodified crate `raft`, which here replicates a single value
//! that clients read and write.

use std::collections::BTreeSet;

use holdfast::prelude::*;
use holdfast::program::{Event, Message as Packet, Output, Program, Timer};
use protobuf::Message as _;
use raft::prelude::*;
use raft::{StateRole, storage::MemStorage};

use crate::settings::{Facts, Settings};

const ELECTION: Timer = Timer::suspicion("election");
const HEARTBEAT: Timer = Timer::progress("heartbeat");

pub struct Node {
    node: RawNode<MemStorage>,
    settings: Settings,
    /// The state machine: term and command of each applied entry. A command is a request's name,
    /// and the value of a write.
    applied: Vec<(u64, String)>,
    /// The requests that were passed to the library here, each once.
    taken: BTreeSet<String>,
    /// The reads that wait for an index to be applied.
    reads: BTreeSet<(u64, String)>,
}

impl Program for Node {
    type Config = Settings;
    type Facts = Facts;

    fn replicas(settings: &Settings) -> u8 {
        settings.replicas
    }

    fn start(settings: &Settings, me: ReplicaId, disk: Option<&[u8]>, out: &mut Output) -> Self {
        let store = MemStorage::new_with_conf_state((1..=u64::from(settings.voters), []));
        let saved = Message::parse_from_bytes(disk.unwrap_or_default()).unwrap();
        let applied = saved.snapshot.as_ref().map(|it| restore(&store, it)).unwrap_or_default();
        store.wl().append(&saved.entries).unwrap();
        let (term, vote, commit) = (saved.term, saved.from, saved.commit);
        store.wl().set_hardstate(HardState { term, vote, commit, ..HardState::default() });
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let node = RawNode::new(&settings.of_library(me), store, &logger).unwrap();
        let (taken, reads) = Default::default();
        let mut started = Self { node, settings: *settings, applied, taken, reads };
        started.drain(out);
        started
    }

    fn handle(&mut self, event: &Event, out: &mut Output) {
        match event {
            Event::Request(client, request) => self.request(*client, request),
            Event::Message(_, it) => {
                _ = self.node.step(Message::parse_from_bytes(it.bytes()).unwrap())
            }
            Event::Timeout(ELECTION) if self.node.raft.promotable() => _ = self.node.campaign(),
            Event::Timeout(ELECTION) => {}
            Event::Timeout(_) if self.settings.leases => (0..2).for_each(|_| _ = self.node.tick()),
            Event::Timeout(_) => self.node.ping(),
        }
        self.drain(out);
    }

    fn describe(&self) -> Facts {
        let (raft, commit) = (&self.node.raft, self.applied.len());
        let rest = raft.raft_log.all_entries().into_iter().filter(|it| it.index > commit as u64);
        let rest = rest.map(|entry| (entry.term, text(&entry.context)));
        let log = self.applied.iter().cloned().chain(rest).collect();
        Facts { term: raft.term, leads: raft.state == StateRole::Leader, commit, log }
    }

    fn digest(&self) -> Option<String> {
        let raft = &self.node.raft;
        let peers = raft.prs().iter().filter(|_| self.settings.digests_progress).map(|(id, it)| {
            let indices = (it.matched, it.next_idx, it.committed_index, it.pending_snapshot);
            (id, indices, it.state as u8, it.paused, it.recent_active, it.ins.count())
        });
        let reads = raft.read_only.read_index_queue.iter().map(|name| {
            let read = &raft.read_only.pending_read_index[name];
            (name, read.index, read.req.from, BTreeSet::from_iter(&read.acks))
        });
        let (peers, reads) = (BTreeSet::from_iter(peers), Vec::from_iter(reads));
        let role = (raft.state, raft.vote, raft.leader_id, BTreeSet::from_iter(raft.prs().votes()));
        let rest = (raft.election_elapsed, raft.pending_conf_index, raft.raft_log.first_index());
        Some(format!("{:?}", (self.describe(), role, peers, reads, rest, &self.taken, &self.reads)))
    }

    fn epoch(&self) -> u64 {
        self.node.raft.term
    }
}

impl Node {
    fn request(&mut self, client: ClientId, Request { id, operation, .. }: &Request) {
        let (name, raft) = (format!("{}.{}", client.0, id.0), &self.node.raft);
        let can_serve =
            raft.state == StateRole::Leader || !operation.is_update() && raft.leader_id != 0;
        if !can_serve || !self.taken.insert(name.clone()) {
            return;
        }
        let (change_type, replica) = match operation {
            Operation::Read { .. } => return self.node.read_index(name.into()),
            Operation::Write { value, .. } => {
                return drop(self.node.propose(format!("{name} {value}").into(), vec![]));
            }
            Operation::AddReplica(replica) => (ConfChangeType::AddNode, replica),
            Operation::RemoveReplica(replica) => (ConfChangeType::RemoveNode, replica),
            other => panic!("a register cannot {other}"),
        };
        let change =
            ConfChange { change_type, node_id: u64::from(replica.0) + 1, ..Default::default() };
        _ = self.node.propose_conf_change(name.into(), change);
    }

    /// The loop of the library's documentation.
    fn drain(&mut self, out: &mut Output) {
        let (store, mut saves) = (self.node.store().clone(), false);
        while self.node.has_ready() {
            let mut ready = self.node.ready();
            self.send(ready.take_messages(), out);
            if !ready.snapshot().is_empty() {
                self.applied = restore(&store, ready.snapshot());
            }
            self.apply(ready.take_committed_entries(), out);
            store.wl().append(ready.entries()).unwrap();
            ready.hs().into_iter().for_each(|hard| store.wl().set_hardstate(hard.clone()));
            saves |= ready.hs().is_some() || !ready.entries().is_empty();
            self.send(ready.take_persisted_messages(), out);
            self.reads
                .extend(ready.read_states().iter().map(|it| (it.index, text(&it.request_ctx))));
            let mut light = self.node.advance(ready);
            light.commit_index().into_iter().for_each(|at| store.wl().mut_hard_state().commit = at);
            saves |= light.commit_index().is_some();
            self.apply(light.take_committed_entries(), out);
            self.send(light.take_messages(), out);
            self.node.advance_apply();
        }
        // A request that was passed to two leaders counts at its first entry.
        let mut names = BTreeSet::new();
        let writes = self.applied.iter().filter_map(|(_, command)| command.split_once(' '));
        let value = writes.filter(|(name, _)| names.insert(*name)).last();
        for (_, name) in self.reads.extract_if(.., |(at, _)| *at <= self.applied.len() as u64) {
            reply(&name, Outcome::Found(value.map(|(_, value)| value.into())), out);
        }
        if saves {
            self.save(&store, out);
        }
        [ELECTION, HEARTBEAT].into_iter().for_each(|timer| out.arm(timer));
    }

    fn save(&self, store: &MemStorage, out: &mut Output) {
        let HardState { term, vote, commit, .. } = self.node.raft.hard_state();
        let mut saved = Message { term, from: vote, commit, ..Message::default() };
        saved.entries = self.node.raft.raft_log.all_entries().into();
        if self.settings.snapshots && commit > 0 {
            saved.set_snapshot(store.snapshot(0, 0).unwrap());
            saved.entries.retain(|entry| entry.index > commit);
            store.wl().compact(commit).unwrap();
        }
        out.save(&self.encode(saved), self.settings.sync());
    }

    fn apply(&mut self, entries: Vec<Entry>, out: &mut Output) {
        for entry in entries {
            if entry.entry_type == EntryType::EntryConfChange {
                let change = ConfChange::parse_from_bytes(&entry.data).unwrap();
                let members = self.node.apply_conf_change(&change).unwrap();
                self.node.store().wl().set_conf_state(members);
            }
            let command = text(&entry.context);
            let name = command.split(' ').next().filter(|name| self.taken.contains(*name));
            name.into_iter().for_each(|name| reply(name, Outcome::Done, out));
            self.applied.push((entry.term, command));
        }
    }

    fn send(&self, messages: Vec<Message>, out: &mut Output) {
        for it in messages {
            let mut words = format!(
                "{:?} term {} index {} commit {}",
                it.msg_type, it.term, it.index, it.commit
            );
            words.extend(
                it.entries
                    .iter()
                    .map(|it| format!(" [{}{}]", text(&it.context), it.data.escape_ascii())),
            );
            words.extend((!it.context.is_empty()).then(|| format!(" for {}", text(&it.context))));
            words.extend(it.reject.then_some(" rejected"));
            let epoch = (it.term > 0 && self.settings.ignores_old_terms()).then_some(it.term);
            out.send(
                ReplicaId(it.to as u8 - 1),
                Packet::new(&words, &self.encode(it)).of_epoch(epoch),
            );
        }
    }

    /// A message as bytes. The library's storage leaves the content of a snapshot to its user.
    fn encode(&self, mut message: Message) -> Vec<u8> {
        if let Some(snapshot) = message.snapshot.as_mut() {
            let applied = &self.applied[..snapshot.get_metadata().index as usize];
            snapshot.data = serde_json::to_vec(applied).unwrap().into();
        }
        message.write_to_bytes().unwrap()
    }
}

fn restore(store: &MemStorage, snapshot: &Snapshot) -> Vec<(u64, String)> {
    store.wl().apply_snapshot(snapshot.clone()).unwrap();
    serde_json::from_slice(&snapshot.data).unwrap()
}

fn reply(name: &str, outcome: Outcome, out: &mut Output) {
    let (client, id) = name.split_once('.').unwrap();
    out.reply(
        ClientId(client.parse().unwrap()),
        Reply::new(RequestId(id.parse().unwrap()), outcome),
    );
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into()
}
