//! Rejects impossible messages between convergent (CRDT) replicas, because such a message would do
//! lasting damage. For example, a timestamp far in the future wins over all later writes, and an
//! update that claims to have seen future updates hides those updates.

use holdfast_models::multi_leader::convergent::{
    Between, Cell, Change, Convergent, CounterRule, Event, Limit, RegisterRule, Stamp, Told, Want,
};
use holdfast_models::vocabulary::{ClientId, Context, Dot, ReplicaId};

use crate::bounds::is_given_out;

/// A bound on updates of one replica: at a million a second it is reached after nine years.
const LATEST_UPDATE: u64 = 1 << 48;

/// A bound on generations, whose markers in contexts must stay within [`LATEST_UPDATE`].
const LATEST_GENERATION: u64 = 1 << 47;

/// A bound on timestamps: in microseconds it is the year 38,000.
const LATEST_TIME: u64 = 1 << 60;

/// Checks of messages under one configuration.
#[derive(Clone, Copy)]
pub(super) struct Plausible<'a> {
    pub(super) policy: &'a Convergent,
}

impl Plausible<'_> {
    fn exists(self, replica: ReplicaId) -> bool {
        replica.0 < self.policy.replicas
    }

    fn dot(self, dot: Dot) -> bool {
        self.exists(dot.replica) && (1..=LATEST_UPDATE).contains(&dot.counter)
    }

    fn stamp(self, stamp: Stamp) -> bool {
        self.exists(stamp.replica) && stamp.time <= LATEST_TIME
    }

    fn between(self, between: Between) -> bool {
        [between.left, between.right].into_iter().flatten().all(|name| self.stamp(name))
    }

    /// Each replica gives its clients ids from a range of its own: so the memory for clients is
    /// bounded.
    fn client(self, client: ClientId) -> bool {
        is_given_out(client, usize::from(self.policy.replicas))
    }

    pub(super) fn context(self, context: &Context) -> bool {
        context.replicas().all(|replica| self.exists(replica))
            && context.is_within(LATEST_UPDATE, usize::MAX)
    }

    pub(super) fn event(self, event: &Event) -> bool {
        let Event { dot, past, stamp, author, .. } = event;
        self.dot(*dot)
            && self.context(past)
            // A replica has seen its own earlier updates, and not this one.
            && past.next(dot.replica) == *dot
            && self.stamp(*stamp)
            && stamp.replica == dot.replica
            && self.client(author.client)
            && self.change(event)
    }

    fn change(self, event: &Event) -> bool {
        let Event { past, stamp, change, .. } = event;
        match change {
            Change::Write(_) | Change::Include(_) => true,
            Change::Replace { beside, .. } => beside.iter().all(|dot| past.contains(*dot)),
            Change::Clear { sums, beside, .. } => {
                sums.keys().all(|replica| self.exists(*replica))
                    && beside.iter().all(|dot| past.contains(*dot))
            }
            Change::Add(_) => self.policy.counter != CounterRule::PerReplica,
            Change::Bring(_) => self.policy.counter == CounterRule::PerReplica,
            Change::Exclude { additions, .. } => additions.iter().all(|dot| past.contains(*dot)),
            Change::Insert { between, .. } => {
                let next_to = [between.left, between.right].into_iter().flatten();
                self.between(*between) && next_to.into_iter().all(|name| name < *stamp)
            }
            Change::Erase(name) => self.stamp(*name),
            Change::Give { to, .. } => {
                self.policy.limit == Limit::Escrow && self.exists(*to) && *to != stamp.replica
            }
        }
    }

    pub(super) fn want(self, want: &Want) -> bool {
        self.policy.limit == Limit::Escrow && self.client(want.author.client)
    }

    pub(super) fn told(self, told: &Told) -> bool {
        let Told { delivered, seen, time, cells, removed, answered, incarnations, generations } =
            told;
        self.context(delivered)
            && self.context(seen)
            && generations.current.max(generations.proposed) <= LATEST_GENERATION
            && incarnations
                .iter()
                .all(|it| self.exists(it.replica) && it.generation <= LATEST_GENERATION)
            && *time <= LATEST_TIME
            && cells.iter().all(|(_, cell)| self.cell(cell))
            && removed.iter().all(|(addition, by)| self.dot(*addition) && self.dot(*by))
            && answered.iter().all(|(client, last)| {
                self.client(*client) && last.dot.is_none_or(|dot| self.dot(dot))
            })
    }

    fn cell(self, cell: &Cell) -> bool {
        let versions = cell.register.versions();
        let is_kept = versions.len() <= 1 || self.policy.register == RegisterRule::KeepAll;
        is_kept
            && versions.iter().all(|version| {
                self.dot(version.dot)
                    && self.context(&version.past)
                    && version.beside.iter().all(|dot| version.past.contains(*dot))
                    && self.stamp(version.stamp)
            })
            && cell.counter.replicas().all(|replica| self.exists(replica))
            && cell.set.additions().all(|dot| self.dot(dot))
            && cell.text.elements().all(|element| {
                self.stamp(element.name)
                    && self.dot(element.dot)
                    && self.between(element.between)
                    && element.erased_by.iter().all(|dot| self.dot(*dot))
            })
    }
}
