//! Tries requests on copies of a cluster, for the three invariants and for availability.

use std::collections::BTreeSet;

use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::{Key, Operation, Outcome, Refusal, ReplicaId};
use holdfast_reference::consistency::Record;
use holdfast_reference::{
    missing_despite_local_resets, missing_unseen, missing_update, shows_only_acknowledged,
};

use super::Recovering;
use super::pause::{Pause, Pauses, Reads};
use super::settling::Periods;
use super::{named, reach_with};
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

    /// Whether the deletion of a counter removes only the additions that its replica has applied.
    fn resets_locally(&self) -> bool {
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
    let resets_locally = view.protocol().resets_locally();
    let (copy, on_disk) = (P::copy, P::on_disk);
    let typed = Data {
        copy,
        on_disk,
        has_read_quorums,
        keeps_siblings,
        takes_only_seen,
        resets_locally,
        cache: None,
    };
    let erased = Data::<crate::erased::Erased> {
        copy: |view, replica, key| view.typed(|view| P::copy(view, replica, key)),
        on_disk: |durable, key| P::on_disk(durable.typed(), key),
        has_read_quorums,
        keeps_siblings,
        takes_only_seen,
        resets_locally,
        cache: view.erased().and_then(|it| it.protocol().fault_free_periods.clone()),
    };
    let result = reach_with(view, Goal::Probe(check), Some((typed, erased)));
    result.map_err(|why| notes::note(|it| (it.violation, it.objection) = (Some(why), None))).is_ok()
}

/// A state from which fault-free periods start, with the keys to try in them.
pub(super) struct Probe<'a, P: Protocol> {
    pub(super) periods: Periods<'a, P>,
    pub(super) data: &'a Data<P>,
    pub(super) keys: BTreeSet<Key>,
}

impl<'a, P: Protocol> Probe<'a, P> {
    pub(super) fn new(view: &'a View<'a, P>, rules: &'a Rules<P>, keys: BTreeSet<Key>) -> Self {
        let data = rules.data.as_ref().expect("a probe comes with the protocol's data");
        Self { periods: Periods::new(view, rules, data.cache.as_deref()), data, keys }
    }

    /// The results of letting all replicas settle that run, or can restart.
    pub(super) fn settle_all(&self) -> Pauses<P> {
        self.periods.settle(self.periods.survivors())
    }

    /// Reports a violation at the end of the run `pause`.
    pub(super) fn fails(&self, pause: &Pause<P>, why: String) -> Result<(), String> {
        self.periods.resume(pause).fails(why)
    }

    /// Reads `key` at each replica that holds a copy, or that can ask a quorum for it. A read may
    /// repair, so each read starts from the same state.
    pub(super) fn read(&self, pause: &Pause<P>, key: &Key) -> Reads<P> {
        let question = || (pause.state.clone(), key.clone());
        self.periods.recall(|it| &it.reads, question, || self.read_anew(pause, key))
    }

    fn read_anew(&self, pause: &Pause<P>, key: &Key) -> Reads<P> {
        let (fault_free, mut reads) = (self.periods.resume(pause), Reads::Unanswered(None));
        let copies =
            fault_free.side.iter().map(|id| (id, (self.data.copy)(&fault_free.view(), id, key)));
        let all = Vec::from_iter(copies);
        for (replica, own) in
            all.iter().filter(|(_, it)| it.is_some() || self.data.has_read_quorums)
        {
            let copies = match self.data.has_read_quorums {
                true => Vec::from_iter(all.iter().filter_map(|(_, copy)| copy.as_ref())),
                false => Vec::from_iter(own),
            };
            let read = self.periods.after(pause, &Operation::Read { key: key.clone() }, *replica);
            let Some(answer) = read.state.run.answer().filter(|it| is_success(it)) else {
                if let Reads::Unanswered(last) = &mut reads {
                    *last = Some(read);
                }
                continue;
            };
            // A read cannot show a deletion that is kept as the sibling of a value.
            let may_be_sibling =
                |it: &&Vec<_>| it.len() > 1 || self.data.keeps_siblings && copies.len() > 1;
            let mut siblings = copies.iter().copied().filter(may_be_sibling).flatten();
            let tombstone = siblings.find(|it| **it == Outcome::Found(None));
            let versions = Vec::from_iter([answer].into_iter().chain(tombstone).cloned());
            if let Some(update) = self.missing(key, &versions) {
                let absent = self.periods.survivors().difference(fault_free.side);
                let when = match absent.is_empty() {
                    true => "once faults end".to_owned(),
                    false => format!("without {}", named(absent)),
                };
                let miss = format!(
                    "\"{}\" was acknowledged, but {when}, a read at {replica} finds {answer}",
                    update.operation
                );
                return Reads::Miss(*replica, miss, read);
            }
            let is_certain = !matches!(reads, Reads::Complete { is_certain: false })
                && shows_only_acknowledged(self.periods.history(), key, &versions);
            reads = Reads::Complete { is_certain };
        }
        reads
    }

    /// An acknowledged update of `key` that no disk of this side holds.
    pub(super) fn hidden(&self, pause: &Pause<P>, key: &Key) -> Option<Operation> {
        let question = || (pause.state.clone(), key.clone());
        self.periods.recall(
            |it| &it.hidden,
            question,
            || {
                // A replica that is down all the time keeps its disk.
                let left = pause.state.run.places.iter().filter(|it| !it.is_gone);
                let disks = left.filter_map(|it| it.disk.written.as_deref());
                let versions: Vec<_> = disks.flat_map(|it| (self.data.on_disk)(it, key)).collect();
                self.missing(key, &versions).map(|it| it.operation.clone())
            },
        )
    }

    fn missing(&self, key: &Key, versions: &[Outcome]) -> Option<&Record> {
        let (history, view) = (self.periods.history(), self.periods.view);
        let has_contexts = || view.terms().all(|it| it.context.is_some());
        let sibling = || {
            missing_unseen(history, key, versions, has_contexts())
                .filter(|_| self.data.keeps_siblings)
        };
        let has_context = |record: &Record| {
            let mut sessions = history.sessions().iter().zip(view.clients());
            let own = sessions.find(|(own, _)| own.iter().any(|it| std::ptr::eq(it, record)));
            own.is_some_and(|(_, client)| client.terms().any(|it| it.context.is_some()))
        };
        let is_loss =
            |it: &&Record| !(self.data.takes_only_seen && it.changed_nothing() && has_context(it));
        let missing =
            if self.data.resets_locally { missing_despite_local_resets } else { missing_update };
        missing(history, key, versions).filter(is_loss).or_else(sibling)
    }

    pub(super) fn require_writable(&self, count: usize) -> Result<(), String> {
        self.settle_all().iter().try_for_each(|settled| {
            let mut refused =
                self.keys.iter().filter_map(|key| Some((key, self.write(settled, key).err()?)));
            let Some((key, write)) = refused.nth(self.keys.len() - count) else { return Ok(()) };
            let left = named(settled.state.side);
            let why = format!("Unavailable: with only {left}, no write of the key {key} completes");
            self.fails(write.as_ref().unwrap_or(settled), why)
        })
    }

    /// Whether too few replicas run to serve, and they accept no write of `key`.
    pub(super) fn is_stalled(&self, pause: &Pause<P>, key: &Key) -> bool {
        let fault_free = self.periods.resume(pause);
        !(fault_free.rules.suffice)(&fault_free.view(), fault_free.side)
            && self.write(pause, key).is_err()
    }

    /// The run in which some replica accepts a write of `key`, or else the first that was tried.
    pub(super) fn write(&self, pause: &Pause<P>, key: &Key) -> Result<Pause<P>, Option<Pause<P>>> {
        // A replica that objects to the key's data type would accept an update of that type.
        let is_accepted =
            |it: &Outcome| is_success(it) || *it == Outcome::Refused(Refusal::AnotherKind);
        let (write, mut first) =
            (Operation::Write { key: key.clone(), value: "probe".into() }, None);
        for replica in pause.state.side.iter() {
            let after = self.periods.after(pause, &write, replica);
            if after.state.run.answer().is_some_and(is_accepted) {
                return Ok(after);
            }
            first = first.or(Some(after));
        }
        Err(first)
    }
}
