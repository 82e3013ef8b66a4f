//! Helper predicates over the replicas' states, from which the checked properties and reachability
//! checks are built.

use crate::{Certification, Replica};
use holdfast_cluster::View;
use holdfast_cluster::consistency::OperationId;
use holdfast_cluster::judging::Converging;
use holdfast_contract::vocabulary::{
    Author, Command, Executed, Key, LogPosition, Operation, Outcome, Refusal, ReplicaId,
    ReplicaSet, StateMachine,
};
use holdfast_single_leader::recovering::Side;
use holdfast_single_leader::{Durable, PersistentState};

pub(crate) type Moment<'a> = View<'a, Certification>;

/// The durable log state of every replica, also of those that are down.
pub(crate) fn memories<'a>(view: &Moment<'a>) -> impl Iterator<Item = &'a Durable> {
    view.ids().filter_map(|id| match (view.replica(id), view.disk(id).written.as_deref()) {
        (Some(replica), _) => replica.copy().map(|copy| &copy.durable),
        (None, kept) => kept.and_then(PersistentState::durable),
    })
}

/// Whether the disk of a replica holds its log state.
pub(crate) fn is_kept(view: &Moment<'_>, id: ReplicaId, replica: &Replica) -> bool {
    let kept = view.disk(id).synced.as_deref();
    replica.copy().is_none_or(|copy| {
        kept.is_some_and(|kept| {
            kept.durable() == Some(&copy.durable) && kept.recovering() == copy.recovering
        })
    })
}

/// Whether a running replica still has a request: waiting to be executed, or executed and to be
/// submitted.
pub(crate) fn is_in_hand(view: &Moment<'_>, id: OperationId) -> bool {
    let author = Author { client: id.client(), request: id.request() };
    view.running().any(|(_, replica)| {
        replica.asked.contains_key(&author) || replica.pending.contains_key(&author)
    })
}

/// The stores of running replicas, as readers see them.
pub(crate) fn stores<'a>(view: &'a Moment<'_>) -> impl Iterator<Item = &'a StateMachine> {
    view.running().filter_map(|(_, replica)| replica.copy()).map(|copy| &copy.exposed)
}

/// Whether `durable` leads to that result of a request, or its client has sent a later one.
pub(crate) fn leads_to(durable: &Durable, id: OperationId, outcome: Option<&Outcome>) -> bool {
    let mut store = durable.snapshot.clone();
    durable.log.iter().for_each(|(_, entry)| store.apply(entry));
    store.answered(id.client()).is_some_and(|last| {
        last.request > id.request()
            || last.request == id.request() && Some(&last.outcome) == outcome
    })
}

/// A transaction in a log, and its result by that log.
pub(crate) struct Decision<'a> {
    pub(crate) author: Author,
    pub(crate) position: LogPosition,
    pub(crate) executed: &'a Executed,
    pub(crate) takes_effect: bool,
}

/// The transactions in a log.
pub(crate) fn decisions(durable: &Durable) -> Vec<Decision<'_>> {
    let mut store = durable.snapshot.clone();
    let decided = durable.log.iter().filter_map(|(position, entry)| {
        store.apply(entry);
        let Command::Update { client, request, operation: Operation::Certify(executed) } =
            &entry.command
        else {
            return None;
        };
        let author = Author { client: *client, request: *request };
        let outcome = &store.answered(*client)?.outcome;
        let takes_effect = *outcome != Outcome::Refused(Refusal::Conflict);
        Some(Decision { author, position, executed, takes_effect })
    });
    decided.collect()
}

/// Whether two replicas have decided alike about each transaction that both have applied and still
/// have in their logs.
pub(crate) fn decide_alike(one: &Replica, other: &Replica) -> bool {
    let Some(copies) = one.copy().zip(other.copy()) else { return true };
    let [these, those] = <[_; 2]>::from(copies).map(|copy| {
        let mut applied = decisions(&copy.durable);
        applied.retain(|it| it.position <= copy.exposed.applied.position);
        applied
    });
    these.iter().all(|this| {
        those
            .iter()
            .all(|that| this.author != that.author || this.takes_effect == that.takes_effect)
    })
}

/// Whether a transaction commits although another one wrote `key` after the snapshot `since` and
/// before it.
pub(crate) fn misses(
    decisions: &[Decision<'_>],
    later: &Decision<'_>,
    key: &Key,
    since: LogPosition,
) -> bool {
    let is_between =
        |other: &&Decision<'_>| since < other.position && other.position < later.position;
    let writes = |earlier: &Decision<'_>| {
        earlier.takes_effect && earlier.executed.writes.iter().any(|(written, _)| written == key)
    };
    later.takes_effect && decisions.iter().filter(is_between).any(writes)
}

impl Converging for Certification {
    fn has_converged(view: &Moment<'_>) -> bool {
        // A participant that keeps no log shows nothing.
        let mut shown = stores(view);
        shown.next().is_none_or(|first| shown.all(|other| other == first))
    }
}

pub(crate) fn side<'a>(view: &Moment<'a>, replicas: ReplicaSet) -> Side<'a> {
    Side::new(&view.protocol().log, replicas, |id| view.replica(id).map(|replica| &replica.log))
}
