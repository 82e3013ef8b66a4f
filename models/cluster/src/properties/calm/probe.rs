//! Tries requests on copies of a cluster, for the three invariants and for availability.

use std::collections::BTreeSet;

use holdfast_contract::consistency::Record;
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::{
    Context, Key, Operation, Outcome, Refusal, ReplicaId, ReplicaSet,
};
use holdfast_reference::{missing_unseen, missing_update, shows_only_acknowledged};

use super::Recovering;
use super::{ATTEMPTS, Calm, named, reach_with};
use crate::inspection::notes;
use crate::model::fixed_order::is_success;
use crate::properties::view::{Check, Data, Goal, Rules};
use crate::{Property, View, properties};

/// Enough keys for each of three replicas to be the home of one.
pub(crate) const KEYS: [&str; 6] = ["x", "y", "z", "n", "a", "c"];

/// A protocol's data, for what reads cannot show. Each version of a key has the form of a read's
/// answer, so a tombstone is `Found(None)`.
pub trait Replicated: Recovering {
    /// The versions of `key` that `replica` has applied. `None` unless it runs and is meant to
    /// hold a copy of the key.
    fn copy(view: &View<'_, Self>, replica: ReplicaId, key: &Key) -> Option<Vec<Outcome>>;

    /// The versions of `key` that can be restored from a disk, whether or not they were applied.
    fn on_disk(durable: &Self::Durable, key: &Key) -> Vec<Outcome>;

    /// Whether a read is a quorum read, as opposed to one from a local copy that may lag.
    fn has_read_quorums(&self) -> bool;

    /// Whether a write may replace only the values that its client has seen. `has_contexts` says
    /// whether the clients send causal contexts.
    fn keeps_siblings(&self, has_contexts: bool) -> bool {
        let _ = has_contexts;
        false
    }
}

impl<P: Replicated> Property<P> {
    properties! { for P;
        /// Once faults end, the replicas that are left accept a write of every key.
        pub const EVERY_KEY_STAYS_WRITABLE =
            invariant("every-key-stays-writable", |view| passes(view, Check::EveryKeyIsWritable));

        /// Once faults end, the replicas that are left accept a write of some key.
        pub const SOME_KEY_STAYS_WRITABLE =
            invariant("some-key-stays-writable", |view| passes(view, Check::SomeKeyIsWritable));
    }
}

/// Whether the cluster passes `check` after the state `view`.
pub(crate) fn passes<P: Replicated>(view: &View<'_, P>, check: Check) -> bool {
    let is_about_updates = matches!(check, Check::Durability | Check::Intersection);
    if is_about_updates && view.history().acknowledged_updates().next().is_none() {
        return true;
    }
    let has_read_quorums = view.protocol().has_read_quorums();
    let has_contexts = view.terms().all(|it| it.context.is_some());
    let keeps_siblings = view.protocol().keeps_siblings(has_contexts);
    let some_have_contexts = view.terms().any(|it| it.context.is_some());
    let takes_only_seen = view.protocol().keeps_siblings(some_have_contexts);
    let (copy, on_disk) = (P::copy, P::on_disk);
    let typed = Data { copy, on_disk, has_read_quorums, keeps_siblings, takes_only_seen };
    let erased = Data::<crate::erased::Erased> {
        copy: |view, replica, key| view.typed(|view| P::copy(view, replica, key)),
        on_disk: |durable, key| P::on_disk(durable.typed(), key),
        has_read_quorums,
        keeps_siblings,
        takes_only_seen,
    };
    let result = reach_with(view, Goal::Probe(check), Some((typed, erased)));
    result.map_err(|why| notes::note(|it| (it.violation, it.objection) = (Some(why), None))).is_ok()
}

/// A state from which calm periods start.
pub(crate) struct Probe<'a, P: Protocol> {
    view: &'a View<'a, P>,
    rules: &'a Rules<P>,
    pub(crate) data: &'a Data<P>,
    pub(crate) keys: BTreeSet<Key>,
}

/// What the replicas of one side answer to a read.
pub(crate) enum Reads<'a, P: Protocol> {
    /// Every answer shows all acknowledged updates, or updates that may replace them.
    Complete {
        /// Whether that is also true if no unanswered update has taken effect.
        is_certain: bool,
    },
    /// This replica's answer lacks an update, as the text describes. The run ends with that answer.
    Miss(ReplicaId, String, Box<Calm<'a, P>>),
    /// No read succeeds. The run ends with the last one that was tried, if any was.
    Unanswered(Option<Box<Calm<'a, P>>>),
}

impl<'a, P: Protocol> Probe<'a, P> {
    pub(super) fn new(view: &'a View<'a, P>, rules: &'a Rules<P>, keys: BTreeSet<Key>) -> Self {
        let data = rules.data.as_ref().expect("a probe comes with the protocol's data");
        Self { view, rules, data, keys }
    }

    /// The replicas that run, or can restart.
    pub(crate) fn survivors(&self) -> ReplicaSet {
        let down = self.view.environment().down;
        self.view.ids().filter(|id| !self.view.is_gone(*id) && !down.contains(*id)).collect()
    }

    /// Lets the replicas of `side` run without the others. If that takes a timeout, there is one
    /// result for each replica that may time out first.
    pub(crate) fn settle(&self, side: ReplicaSet) -> impl Iterator<Item = Calm<'a, P>> {
        let absent = self.survivors().difference(side);
        let mut start = Calm::without(self.view, self.rules, absent);
        // A probe starts from any state, and a search does not show it the notices in flight.
        start.run.repeat_notices();
        // The guarantees may rest on the read quorum that the clients choose.
        start.run.terms.read_quorum = self.view.terms().next().and_then(|it| it.read_quorum);
        let start = start.restarted(self.view, absent);
        let mut firsts = side.iter();
        let settled = move |next| Calm { next, ..start.clone() }.settled();
        std::iter::successors(Some(settled(firsts.next().unwrap_or(ReplicaId(0)))), move |last| {
            firsts.next().filter(|_| last.has_timed_out).map(&settled)
        })
    }

    /// Reads `key` at each replica that holds a copy, or that can ask a quorum for it. A read may
    /// repair, so each read starts from the same state.
    pub(crate) fn read(&self, calm: &Calm<'a, P>, key: &Key) -> Reads<'a, P> {
        let mut reads = Reads::Unanswered(None);
        for replica in calm.side.iter() {
            let copy_at = |replica| (self.data.copy)(&calm.view(), replica, key);
            let asked = match copy_at(replica) {
                _ if self.data.has_read_quorums => calm.side,
                Some(_) => ReplicaSet::EMPTY.with(replica),
                None => continue,
            };
            let copies = Vec::from_iter(asked.iter().filter_map(copy_at));
            let read = calm.after(Operation::Read { key: key.clone() }, replica);
            let Some(answer) = read.run.answer().filter(is_success) else {
                if let Reads::Unanswered(last) = &mut reads {
                    *last = Some(Box::new(read));
                }
                continue;
            };
            // A read cannot show a deletion that is kept as the sibling of a value.
            let may_be_sibling =
                |it: &&Vec<_>| it.len() > 1 || self.data.keeps_siblings && copies.len() > 1;
            let tombstone = copies
                .iter()
                .filter(may_be_sibling)
                .flatten()
                .find(|it| **it == Outcome::Found(None));
            let versions = Vec::from_iter([&answer].into_iter().chain(tombstone).cloned());
            if let Some(update) = self.missing(key, &versions) {
                let absent = self.survivors().difference(calm.side);
                let when = match absent.is_empty() {
                    true => "once faults end".to_owned(),
                    false => format!("without {}", named(absent)),
                };
                let miss = format!(
                    "\"{}\" was acknowledged, but {when}, a read at {replica} finds {answer}",
                    update.operation
                );
                return Reads::Miss(replica, miss, Box::new(read));
            }
            let is_certain = !matches!(reads, Reads::Complete { is_certain: false })
                && shows_only_acknowledged(self.view.history(), key, &versions);
            reads = Reads::Complete { is_certain };
        }
        reads
    }

    /// An acknowledged update of `key` that no disk of this side holds.
    pub(crate) fn hidden(&self, calm: &Calm<'a, P>, key: &Key) -> Option<&Operation> {
        // A replica that is down all the time keeps its disk.
        let machines = self.view.ids().zip(&calm.run.state.places);
        let absent = self.survivors().difference(calm.side);
        let machines = machines.filter(|(id, it)| !it.is_gone && !absent.contains(*id));
        let disks = machines.filter_map(|(_, it)| it.disk.written.as_deref());
        let versions: Vec<_> = disks.flat_map(|it| (self.data.on_disk)(it, key)).collect();
        self.missing(key, &versions).map(|it| &it.operation)
    }

    fn missing(&self, key: &Key, versions: &[Outcome]) -> Option<&Record> {
        let history = self.view.history();
        let has_contexts = || self.view.terms().all(|it| it.context.is_some());
        let sibling = || {
            missing_unseen(history, key, versions, has_contexts())
                .filter(|_| self.data.keeps_siblings)
        };
        let has_context = |record: &Record| {
            let mut sessions = history.sessions().iter().zip(self.view.clients());
            let own = sessions.find(|(own, _)| own.iter().any(|it| std::ptr::eq(it, record)));
            own.is_some_and(|(_, client)| client.terms().any(|it| it.context.is_some()))
        };
        let is_loss =
            |it: &&Record| !(self.data.takes_only_seen && it.changed_nothing() && has_context(it));
        missing_update(history, key, versions).filter(is_loss).or_else(sibling)
    }

    pub(super) fn require_writable(&self, count: usize) -> Result<(), String> {
        self.settle(self.survivors()).try_for_each(|calm| {
            let mut refused =
                self.keys.iter().filter_map(|key| Some((key, calm.write(key).err()?)));
            let Some((key, write)) = refused.nth(self.keys.len() - count) else { return Ok(()) };
            let left = named(calm.side);
            write.as_deref().unwrap_or(&calm).fails(format!(
                "Unavailable: with only {left}, no write of the key {key} completes"
            ))
        })
    }
}

impl<P: Protocol> Calm<'_, P> {
    /// Whether too few replicas run to serve, and they accept no write of `key`.
    pub(crate) fn is_stalled(&self, key: &Key) -> bool {
        !(self.rules.suffice)(&self.view(), self.side) && self.write(key).is_err()
    }

    pub(crate) fn writes_without(&self, update: &Operation) -> String {
        format!(
            "\"{update}\" was acknowledged, but a write then succeeds with only {}, where no disk \
             holds it",
            named(self.side)
        )
    }

    /// The run in which some replica accepts a write of `key`, or else the first that was tried.
    pub(crate) fn write(&self, key: &Key) -> Result<Self, Option<Box<Self>>> {
        // A replica that objects to the key's data type would accept an update of that type.
        let is_accepted = |it| is_success(&it) || it == Outcome::Refused(Refusal::AnotherKind);
        let mut first = None;
        for replica in self.side.iter() {
            let write = Operation::Write { key: key.clone(), value: "probe".into() };
            let after = self.after(write, replica);
            if after.run.answer().is_some_and(is_accepted) {
                return Ok(after);
            }
            first = first.or_else(|| Some(Box::new(after)));
        }
        Err(first)
    }

    fn settled(mut self) -> Self {
        for _ in 0..self.rounds() {
            if !self.round() && (self.rules.has_recovered)(&self.view()) {
                return self;
            }
        }
        // The last timeout may have elected a leader, whose heartbeat carries its commit index.
        self.pass_time();
        self.pass_on_panic();
        self
    }

    /// Lets time pass and one replica time out. Returns whether anything has happened.
    fn round(&mut self) -> bool {
        let (before, turns) = (self.run.state.places.clone(), self.turns);
        self.pass_time();
        self.time_out();
        self.pass_on_panic();
        let mut places = before.iter().zip(&self.run.state.places);
        self.turns > turns || places.any(|(before, after)| before.process != after.process)
    }

    /// A copy of the run, in which a new client has asked `replica` and waited for its answer.
    fn after(&self, operation: Operation, replica: ReplicaId) -> Self {
        let mut calm = self.clone();
        // Only a read with a causal context shows all siblings.
        calm.run.terms.context = Some(Context::default());
        calm.ask(operation, replica);
        for _ in 0..ATTEMPTS {
            if calm.run.answer().is_none() {
                calm.round();
            }
        }
        calm.pass_on_panic();
        calm
    }

    /// A handler's panic must not pass for silence.
    fn pass_on_panic(&mut self) {
        self.run.end_livelock();
        if let Some(message) = &self.run.state.panicked {
            panic!("after the faults, a handler panics: {message}");
        }
    }
}
