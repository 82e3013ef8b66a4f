//! Reads every key once the cluster has recovered, and again whenever a TTL must have ended. The
//! reference checks these reads together with the clients' history, so it detects a lost update or
//! an endless TTL although no client has looked.
//!
//! Recovery repairs an update that too few replicas hold. So if reads are linearizable, they are
//! first tried with each replica cut off.

use std::collections::BTreeSet;

use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::{
    Key, Operation, Outcome, ReplicaId, RequestOptions, Timed, Token,
};
use holdfast_reference::{Reference, is_special, ttls};

use super::{FaultFreeRun, recovery};
use crate::model::fixed_order::is_success;
use crate::properties::wrong_answer;
use crate::{Ask, View};

/// The fault-free period does not wait for longer TTLs.
const LONGEST_TTL: u64 = 100_000;

/// Passes if the cluster does not serve or recover, because other properties check that.
pub(super) fn check<P: Protocol>(
    view: &View<'_, P>,
    mut fault_free: FaultFreeRun<'_, P>,
    reference: Reference,
) -> Result<(), String> {
    let clock = |fault_free: &FaultFreeRun<'_, P>| fault_free.run.state.places[0].clock.0;
    let (passed, start) = (u64::from(view.ticks_passed()), clock(&fault_free));
    let now = |fault_free: &FaultFreeRun<'_, P>| passed + clock(fault_free) - start;
    let operations = || view.history().operations().map(|(_, record)| &record.operation);
    let keys = operations().flat_map(|it| it.keys().cloned().chain(Timed::of(it).map(|it| it.key)));
    let keys: BTreeSet<_> = keys.filter(|key| !is_special(key)).collect();
    let waits: BTreeSet<_> =
        operations().flat_map(ttls).filter(|it| *it <= LONGEST_TTL).chain([0]).collect();
    // The guarantees may rest on the quorums that the clients choose.
    if let Some(terms) = view.clients().first().and_then(|it| it.terms().next()) {
        fault_free.run.terms = RequestOptions { context: None, ..terms };
    }
    if reference.is_linearizable() {
        check_without_each_replica(view, &fault_free, &keys, reference)?;
    }
    let Some(server) = fault_free.recovered_server().filter(|_| !keys.is_empty()) else {
        return Ok(());
    };

    let (mut history, recovered) = (view.history().clone(), now(&fault_free));
    // This answer separates the final reads from the requests that are still open.
    let barrier = history.invoke(0, barrier());
    history.complete(barrier, Outcome::Done);
    // The tick before the end of a TTL shows a key that expires early.
    for wait in waits.iter().flat_map(|it| [it.saturating_sub(1), *it]).collect::<BTreeSet<_>>() {
        fault_free.run.wait((recovered + wait).saturating_sub(now(&fault_free)));
        for key in keys.iter().cloned() {
            let read = Operation::Read { key };
            let id = history.invoke_at(0, read.clone(), now(&fault_free));
            if let Some(outcome) =
                fault_free.attempt(&read, server).ok().and(fault_free.run.answer())
            {
                history.complete_at(id, outcome, now(&fault_free), server, Token::default());
            }
        }
    }
    let reads = &history.sessions()[0][barrier.index + 1..];
    wrong_answer::check(reference.recovered_before(reads[0].invoked, recovered), &history).or_else(
        |why| {
            let until = if waits.len() > 1 { " until all TTLs have ended" } else { "" };
            fault_free.fails(format!(
                "the cluster recovers, and every key is read at {server}{until}: {why}"
            ))
        },
    )
}

/// No timer fires, so a replica that cannot answer at once is passed over.
fn check_without_each_replica<P: Protocol>(
    view: &View<'_, P>,
    fault_free: &FaultFreeRun<'_, P>,
    keys: &BTreeSet<Key>,
    reference: Reference,
) -> Result<(), String> {
    let (now, mut checked) = (u64::from(view.ticks_passed()), vec![Vec::new()]);
    for absent in fault_free.side.iter() {
        let mut fault_free =
            FaultFreeRun { side: fault_free.side.without(absent), ..fault_free.clone() };
        if !(fault_free.rules.suffice)(&fault_free.view(), fault_free.side) {
            continue;
        }
        fault_free.run.cut(|from, to| (from == absent) != (to == absent));
        let reads = keys.iter().map(|key| Operation::Read { key: key.clone() });
        let answers =
            Vec::from_iter(reads.map_while(|it| Some((fault_free.first_answer(&it)?, it))));
        if checked.contains(&answers) {
            continue;
        }
        let mut history = view.history().clone();
        for (outcome, read) in answers.iter().cloned() {
            let id = history.invoke_at(0, read, now);
            // Linearizability does not depend on which replica has answered.
            history.complete_at(id, outcome, now, ReplicaId(0), Token::default());
        }
        wrong_answer::check(reference, &history).or_else(|why| {
            fault_free.fails(format!("{absent} is cut off, and every key is read: {why}"))
        })?;
        checked.push(answers);
    }
    Ok(())
}

/// A write to a key that no script uses.
fn barrier() -> Operation {
    Ask::Write("final", "reads").operation()
}

impl<P: Protocol> FaultFreeRun<'_, P> {
    /// The answer of the first replica at which `operation` succeeds.
    fn first_answer(&mut self, operation: &Operation) -> Option<Outcome> {
        self.side.iter().find_map(|replica| self.ask(operation.clone(), replica).filter(is_success))
    }

    /// A replica that has acknowledged a write after all replicas had caught up.
    pub(super) fn recovered_server(&mut self) -> Option<ReplicaId> {
        (self.rules.suffice)(&self.view(), self.side).then_some(())?;
        self.succeed_anywhere(&barrier()).ok()?;
        recovery(self).ok()?;
        (self.rules.has_recovered)(&self.view()).then_some(())?;
        // Replicas that hold the same data may still have to learn that from each other before they
        // show it.
        self.run.repeat();
        self.run.repeat();
        self.succeed_anywhere(&barrier()).ok()
    }
}
