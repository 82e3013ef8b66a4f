//! Makes a *sketch* of a generated scenario from its events, such as a crash or a join. The sketch
//! consists of the replicas, and a scripted run that prepares the initial state.
//!
//! Events refer to roles, and not to replica ids. The first member *serves*, which means that it is
//! the leader or the coordinator. The *second* replica takes over after a failure, receives the
//! requests that go to another replica, and may also crash. The last member is the one that lags
//! behind or is lost.

use holdfast_cluster::{Ask, Crash, Stage};
use holdfast_contract::vocabulary::{ReplicaId, majority};

use super::events::{Described, Event};
use holdfast_cluster::definition::Roles;

/// The values that preparations write, in turn. No other client writes them.
pub(super) const PREPARED: [&str; 16] =
    ["a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k", "l", "m", "n", "o", "p"];

/// A scenario under construction.
pub(super) struct Sketch {
    pub(super) events: Vec<Described>,
    /// Whether one replica orders all updates.
    pub(super) has_leader: bool,
    /// The number of replicas, members or not.
    pub(super) replicas: u8,
    /// The number of initial members.
    first_members: u8,
    /// The current members, beginning with the serving replica.
    pub(super) members: Vec<u8>,
    /// The number of members on the side of the serving one, if the cluster is split.
    pub(super) near: Option<usize>,
    /// The member that is lost.
    lost: Option<u8>,
    pub(super) stages: Vec<Stage>,
    pub(super) written: usize,
}

impl Sketch {
    /// The replicas and the preparation for `events`, in a cluster of `usual` members unless they
    /// say otherwise. `noticing` are the timers by which the serving replica notices a loss.
    pub(super) fn new(
        events: Vec<Described>,
        usual: u8,
        has_leader: bool,
        noticing: &[&'static str],
    ) -> Self {
        let sizes = [
            (Event::Three, 3, None),
            (Event::Four, 4, Some(2)),
            (Event::FiveMinority, 5, Some(2)),
            (Event::FiveMajority, 5, Some(3)),
        ];
        let chosen =
            sizes.into_iter().find(|(event, ..)| events.iter().any(|it| it.event == *event));
        let (size, near) = chosen.map_or((usual, None), |(_, size, near)| (size, near));
        let mut sketch = Self {
            events,
            has_leader,
            replicas: size,
            first_members: size,
            members: (0..size).collect(),
            near,
            lost: None,
            stages: Vec::new(),
            written: 0,
        };
        sketch.prepare_members();
        sketch.prepare_logs();
        sketch.prepare_faults(noticing);
        sketch.replicas += u8::from(sketch.has(Event::Join)) + u8::from(sketch.has(Event::Replace));
        sketch
    }

    /// The numbers of initial members, and of all replicas.
    pub(super) const fn size(&self) -> (u8, u8) {
        (self.first_members, self.replicas)
    }

    pub(super) fn has(&self, event: Event) -> bool {
        self.events.iter().any(|it| it.event == event)
    }

    pub(super) fn server(&self) -> u8 {
        self.members[0]
    }

    /// The replica that takes over. If the cluster is split, it is on the other side from the
    /// serving replica.
    pub(super) fn second(&self) -> u8 {
        self.members[self.near.unwrap_or(1)]
    }

    /// The last member that still runs.
    pub(super) fn last(&self) -> u8 {
        let mut running = self.members.iter().copied().filter(|id| Some(*id) != self.lost);
        running.next_back().unwrap_or(self.server())
    }

    /// The next update of the preparation.
    fn update(&mut self) -> Ask {
        self.written += 1;
        let value = PREPARED[self.written - 1];
        if self.has(Event::Add) {
            Ask::Add("x", 1)
        } else if self.has(Event::Set) {
            Ask::Include("x", value)
        } else if self.has(Event::Text) {
            Ask::Insert("x", 0, value)
        } else {
            Ask::Write("x", value)
        }
    }

    fn succeed(&mut self, at: u8) {
        let update = self.update();
        self.stages.push(Stage::Succeed(update, at));
    }

    fn send(&mut self, count: usize, at: u8) {
        for _ in 0..count {
            let update = self.update();
            self.stages.push(Stage::Send(update, at));
        }
    }

    fn isolate(&mut self, replicas: &[u8]) {
        self.stages.push(Stage::Isolate(replicas.to_vec().leak()));
    }

    fn prepare_members(&mut self) {
        let size = self.replicas;
        let needs_data = [Event::AnotherKey, Event::Delete, Event::Take, Event::Set, Event::Text];
        // Followers have answered before an operator asks.
        let others =
            [Event::Grown, Event::Replaced, Event::PutBack, Event::RestartAll, Event::MemberLost];
        if [&needs_data[..], &Event::CHANGES, &others]
            .concat()
            .into_iter()
            .any(|event| self.has(event))
        {
            self.succeed(0);
        }
        if self.has(Event::Grown) {
            self.first_members = 1;
            self.stages.extend((1..size).map(|new| Stage::Succeed(Ask::AddReplica(new), 0)));
            self.succeed(0);
        }
        if self.has(Event::Replaced) {
            // Replace the leader last, as `kv replace` does.
            for (old, new) in (0..size).rev().zip(size..) {
                self.stages.push(Stage::Succeed(Ask::RemoveReplica(old), 0));
                self.stages.push(Stage::Crash(old, Crash::Permanent));
                self.stages
                    .push(Stage::Succeed(Ask::AddReplica(new), if old == 0 { size } else { 0 }));
            }
            (self.members, self.replicas) = ((size..2 * size).collect(), 2 * size);
        }
    }

    fn prepare_logs(&mut self) {
        if self.has(Event::Diverged) || self.has(Event::FormerLeader) {
            // The largest minority goes with the deposed replica, so that a follower has its
            // entries, too.
            let minority = (self.members.len() - majority(self.members.len())).max(1);
            let (deposed, successor) = (self.server(), self.members[minority]);
            if self.has_leader && self.has(Event::FormerLeader) {
                // Give the leader acknowledgements and read confirmations from its first epoch,
                // which it must later discard.
                self.succeed(deposed);
                self.stages.push(Stage::Succeed(Ask::Read("x"), deposed));
            }
            let cut_off = self.members[..minority].to_vec();
            self.isolate(&cut_off);
            if self.has_leader {
                // The deposed leader's log is longer than its successor's, and ends in an older
                // epoch.
                self.send(if self.has(Event::Diverged) { 4 } else { 2 }, deposed);
                self.succeed(successor);
                self.members.retain(|id| ![deposed, successor].contains(id));
                self.members.insert(0, successor);
                self.members.insert(self.near.unwrap_or(1), deposed);
            } else {
                self.send(1, deposed);
                self.send(1, successor);
            }
            if self.has(Event::FormerLeader) {
                self.stages.push(Stage::Reconnect);
            }
        }
        if self.has(Event::Lagging) {
            self.isolate(&[self.last()]);
            // These writes are enough to compact the log, and do not fit into one message.
            self.send(3, self.server());
        }
    }

    fn prepare_faults(&mut self, noticing: &[&'static str]) {
        if self.has(Event::PutBack) {
            // The copy lacks a write that only a bare majority has.
            let majority = majority(self.members.len());
            let mut holders = vec![self.server(), self.second()];
            holders.extend(
                self.members.iter().filter(|id| ![self.server(), self.second()].contains(id)),
            );
            self.stages.push(Stage::Copy(self.second()));
            // A leader that waits for all followers does not acknowledge that write, but this one.
            if self.has_leader {
                self.succeed(0);
            }
            self.isolate(&holders[..majority]);
            self.send(1, self.server());
        }
        if self.has(Event::MemberLost) {
            self.lost = Some(self.last());
            self.stages.push(Stage::Crash(self.members[self.members.len() - 1], Crash::Permanent));
            if self.has_leader {
                let server = self.server();
                self.stages.push(Stage::Reconnect);
                self.stages.extend(noticing.iter().map(|timer| Stage::TimeOut(server, timer)));
                self.stages.push(Stage::Reconnect);
            }
        }
        if self.has(Event::RestartAll) {
            self.stages.push(Stage::RestartAll);
        }
    }

    /// The replicas of a failover.
    pub(super) fn roles(&self) -> Roles {
        let far =
            self.members[self.near.unwrap_or(1) + 1..].iter().filter(|id| Some(**id) != self.lost);
        let supporters = far.take(majority(self.members.len()) - 1).map(|id| ReplicaId(*id));
        Roles { successor: ReplicaId(self.second()), supporters: supporters.collect() }
    }
}
