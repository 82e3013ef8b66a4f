//! Describes a violation in words. The text says what happened in the trace, instead of quoting the
//! rule that was violated.

use crate::inspection::notes::{self, Notes};
use crate::model::state::ACTED_ON_OBSOLETE;
use crate::properties::fault_free::REPLICAS_RECOVER;
use crate::reductions::dropped::Dropping;
use crate::traces::cause::Stuck;
use crate::traces::rows::{columns, heard, or_nothing, rows};
use crate::traces::titles::with_titles;
use crate::traces::trace::moment;
use crate::{
    Action, Address, Cluster, Field, Judge, Moment, Narrate, Past, Property, Row, State, View,
    Violation, preparation,
};
use holdfast_contract::vocabulary::{Key, Operation, Outcome, ReplicaId, Value};
use holdfast_reference::consistency::{History, OperationId, Record};

/// The number of fields by which the replicas are told.
const MOST_FIELDS: usize = 2;

pub(crate) type Steps<P> = [(State<P>, Option<Action<P>>)];

/// The violation of `property` at the end of `path`; for liveness, what never happens after it.
/// `None` for witnesses.
pub fn violation<P: Narrate>(
    cluster: &Cluster<P>,
    property: &Property<P>,
    path: &[(State<P>, Option<Action<P>>)],
) -> Option<Violation> {
    let (state, _) = path.last()?;
    let views = path.iter().map(|(state, _)| View::new(cluster, state)).collect();
    let past = Past { views, first: preparation(cluster.clients).len() };
    let told = match property.judge {
        Judge::Witness(_) => return None,
        Judge::Eventually(is_good) | Judge::Recoverable(is_good) => {
            // A cycle may pass through good states, too.
            let bad = past.views.iter().rposition(|view| !is_good(&view.for_judge(property)))?;
            let is_cycle = path[..path.len() - 1].iter().any(|(earlier, _)| earlier == state);
            let deadlock = P::violation_after(property.name, &past).and_then(|it| it.why);
            let causes = Stuck { cluster, path, property, is_good, first: past.first }.causes();
            let cause = deadlock.into_iter().chain(causes).collect::<Vec<_>>().join(", and ");
            Some(stuck(cluster, &path[bad].0, is_cycle, Some(cause).filter(|it| !it.is_empty())))
        }
        Judge::Guarantee(_) => observed(&state.history).map(|what| Violation {
            what,
            why: answering(path).map(|replica| P::staleness(past.now(), replica)),
        }),
        Judge::Invariant(_) if property.is_refinement() => {
            Some(left_the_proof(cluster, property, path))
        }
        Judge::Invariant(_) if property.is_shared_invariant() => None,
        Judge::Invariant(_) | Judge::Transition(_) => {
            let is_built_in = property.name == Property::<P>::OBSOLETE_MESSAGES_ARE_IGNORED.name;
            let obsolete = is_built_in.then(|| wrongly_obsolete(cluster, path)).flatten();
            let is_late = state.broken & ACTED_ON_OBSOLETE == 0;
            obsolete
                .map(|it| acted_on(&it, is_late))
                .or_else(|| P::violation_after(property.name, &past))
        }
    };
    if told.is_some() && property.name != REPLICAS_RECOVER {
        return told;
    }
    let alone = Cluster { properties: vec![*property], ..cluster.clone() };
    let Notes { violation, pair, stuck_in, .. } =
        notes::collected(|| _ = alone.judge_end(0, state));
    let settled = stuck_in.as_ref().and_then(|it| it.downcast_ref());
    if let Some(mut told) = told {
        told.what.extend(settled.and_then(|it| first_difference(&rows(cluster, it), |_| true)));
        return Some(told);
    }
    let by_rule = || {
        let facts = if matches!(property.judge, Judge::Guarantee(_)) {
            describe_clients(state)
        } else {
            last_change(cluster, path, pair)
        };
        let step = past.first + path.len() - 1;
        format!("Broken rule: {} After step {step}, {facts}", property.sentence)
    };
    Some(Violation { what: violation.unwrap_or_else(by_rule), why: None })
}

/// The guard that the last step of `path` violates, or what its replica then says without reason.
fn left_the_proof<P: Narrate>(
    cluster: &Cluster<P>,
    property: &Property<P>,
    path: &Steps<P>,
) -> Violation {
    let rejection = retake_last_step(cluster, path).rejection.unwrap_or_default();
    // Further lines are advice, which a diagnosis shows.
    let failure = rejection.lines().next().unwrap_or_default();
    let heading = if property.is_obliging() { "Wrong step" } else { "Not a step of the theorem" };
    Violation { what: format!("{heading}: {failure}"), why: None }
}

/// The notes of the last step of `path`. If the path has no step, they are those of the replicas'
/// starts.
pub(crate) fn retake_last_step<P: Narrate>(cluster: &Cluster<P>, path: &Steps<P>) -> Notes {
    notes::collected(|| match path {
        [.., (before, Some(action)), _] => _ = cluster.next_state(before, action),
        _ => _ = cluster.initial_state(),
    })
}

/// The delivery of a message that `path` has dropped as obsolete, although its receiver acts on it
/// at the end.
pub fn wrongly_obsolete<P: Narrate>(
    cluster: &Cluster<P>,
    path: &[(State<P>, Option<Action<P>>)],
) -> Option<Moment> {
    let dropping = Dropping::of(cluster);
    let (envelope, dropped_after) = dropping.missed(path)?;
    let mut state = path.last()?.0.clone();
    state.network.send(cluster.environment.network, vec![envelope.clone()]);
    let delivery = Action::Deliver(envelope.clone());
    // The receiver may only repeat what is in flight already.
    let after = dropping.keeping.next_state(&state, &delivery).unwrap_or_else(|| state.clone());
    let mut told = moment(cluster, &state, &delivery, &after);
    // A protocol tells a refusal by the replica's state alone, so it may say that the message is
    // ignored.
    let refusal = crate::traces::trace::refusal(cluster, &state, &delivery, &after);
    let refusal = refusal.map(|text| with_titles(cluster, &text));
    told.changes.retain(|change| Some(change) != refusal.as_ref());
    let sent = crate::traces::trace::sent_after(&path[..dropped_after], &envelope);
    told.arrow.as_mut()?.sent_after = preparation(cluster.clients).len() + sent;
    Some(told)
}

fn acted_on(delivery: &Moment, is_late: bool) -> Violation {
    let when = if is_late { " in a later state" } else { "" };
    let message = delivery.arrow.as_ref().map_or("", |arrow| &arrow.label);
    let acts = Some(delivery.details().collect::<Vec<_>>().join("; ")).filter(|it| !it.is_empty());
    let what = format!(
        "Not obsolete: `is_obsolete` says that the receiver ignores \"{message}\" for ever, but it acts on it{when}: {}. The \
         search drops such messages, so make `is_obsolete` false for this one",
        acts.as_deref().unwrap_or("its state or timers change")
    );
    Violation { what, why: None }
}

/// A liveness violation in words: the clients that wait in `state`, or else how the replicas
/// differ, and the `cause`.
fn stuck<P: Narrate>(
    cluster: &Cluster<P>,
    state: &State<P>,
    is_cycle: bool,
    cause: Option<String>,
) -> Violation {
    let open = state.history.operations().filter(|(id, record)| {
        let waiting = state.clients.get(id.client().0 as usize).and_then(|client| client.waiting);
        record.outcome().is_none() && waiting.is_some_and(|it| it.request == id.request())
    });
    let open = open.map(|(id, record)| {
        format!("{} gets no answer to {}", id.client(), named(&record.operation))
    });
    let open = Some(open.collect::<Vec<_>>().join(", and ")).filter(|told| !told.is_empty());
    let when = if is_cycle && open.is_none() { "Again and again" } else { "For ever" };
    let rows = rows(cluster, state);
    let place =
        open.is_none().then(|| first_difference(&rows, |_| true)).flatten().unwrap_or_default();
    let stays = open.unwrap_or_else(|| describe_replicas(&rows, &differing(&rows)));
    let after = cause.as_ref().map_or_else(String::new, |cause| format!(", because {cause}"));
    Violation { what: format!("{when}: {stays}{after}{place}"), why: cause }
}

/// The fields that the last step has changed, at all replicas. If it has changed none, what clients
/// have heard, and the fields in which the replicas differ. If a `pair` of replicas disagrees, the
/// others are left out.
fn last_change<P: Narrate>(
    cluster: &Cluster<P>,
    path: &Steps<P>,
    pair: Option<[ReplicaId; 2]>,
) -> String {
    let is_told = |id: &ReplicaId| !cluster.is_peer(*id) && pair.is_none_or(|it| it.contains(id));
    let state = &path[path.len() - 1].0;
    let [before, after] = [&path[path.len().saturating_sub(2)].0, state].map(|state| {
        let rows = cluster.replicas().zip(rows(cluster, state));
        rows.filter(|(id, _)| is_told(id)).map(|(_, row)| row).collect::<Vec<_>>()
    });
    let mut changed = columns(&after);
    changed.retain(|name| {
        let mut both = before.iter().zip(&after);
        both.any(|(was, is)| !is.is_down && was.description.get(name) != is.description.get(name))
    });
    let place = first_difference(&after, |name| changed.is_empty() || changed.contains(&name));
    let told = if changed.is_empty() {
        format!("{}; {}", describe_clients(state), describe_replicas(&after, &differing(&after)))
    } else {
        describe_replicas(&after, &changed)
    };
    told + &place.unwrap_or_default()
}

/// A further sentence on the first item in which two running replicas' logs or stores differ,
/// unless these have only one. A replica that merely lags counts only in a list that `is_printed`.
fn first_difference(rows: &[Row], is_printed: impl Fn(&str) -> bool + Copy) -> Option<String> {
    let running = Vec::from_iter(rows.iter().filter(|it| !it.is_down));
    let pairs = (0..running.len()).flat_map(|at| running[at + 1..].iter().map(move |it| (at, *it)));
    let differences = pairs.flat_map(|(at, other)| {
        let one = running[at];
        one.description.fields().filter_map(move |(name, field)| {
            let (Field::Items(own), Field::Items(theirs)) = (field, other.description.get(name)?)
            else {
                return None;
            };
            let same = own.iter().zip(theirs).take_while(|(a, b)| a.label() == b.label()).count();
            let items = [own, theirs].map(|it| it.get(same));
            // The items of logs that were compacted differently do not correspond.
            let is_shifted = items.iter().flatten().any(|it| it.text.starts_with("snapshot"));
            let is_conflict = !is_shifted && !items.contains(&None);
            let is_worth_telling = (is_conflict || is_printed(name) && items != [None, None])
                && own.len().max(theirs.len()) > 1;
            is_worth_telling.then_some((
                (!is_conflict, is_shifted, same + 1),
                name,
                [one, other],
                items,
            ))
        })
    });
    // A conflict says more than a replica that lags behind.
    let ((.., number), name, rows, items) = differences.min_by_key(|(rank, ..)| *rank)?;
    let [one, other] = [0, 1].map(|at| {
        let item =
            items[at].map_or("nothing".to_owned(), |it| Field::Items(vec![it.clone()]).to_string());
        format!("{} has {item}", rows[at].name().to_lowercase())
    });
    Some(format!(". They first differ in item {number} of {name}: {one}, and {other}"))
}

/// The fields in which replicas differ, or else all.
pub(crate) fn differing(rows: &[Row]) -> Vec<&str> {
    let differs = |name: &&str| {
        rows.iter().any(|row| row.description.get(name) != rows[0].description.get(name))
    };
    let all = columns(rows);
    if all.iter().any(differs) { all.into_iter().filter(differs).collect() } else { all }
}

/// The last of these fields at every replica: a description ends with its data.
fn describe_replicas(rows: &[Row], names: &[&str]) -> String {
    let names = &names[names.len().saturating_sub(MOST_FIELDS)..];
    let mut alike: Vec<(Vec<String>, String)> = Vec::new();
    for row in rows {
        let fields = names.iter().filter_map(|name| Some((name, row.description.get(name)?)));
        let fields = fields.filter(|(_, field)| names.len() == 1 || !field.is_empty());
        let fields = fields.map(|(name, field)| format!("{name} {}", or_nothing(Some(field))));
        let (who, told) = (row.name().to_lowercase(), fields.collect::<Vec<_>>().join(", "));
        match alike.iter_mut().find(|(_, other)| *other == told) {
            Some((all, _)) => all.push(who),
            None => alike.push((vec![who], told)),
        }
    }
    let told = alike.into_iter().map(|(who, told)| {
        let (verb, told) = (if who.len() == 1 { "has" } else { "have" }, told);
        format!("{} {verb} {}", who.join(" and "), if told.is_empty() { "nothing" } else { &told })
    });
    told.collect::<Vec<_>>().join("; ")
}

fn describe_clients<P: Narrate>(state: &State<P>) -> String {
    let all = heard(&state.history, state.clients.len()).into_iter().enumerate();
    let told = all.filter(|(_, heard)| !heard.is_empty());
    let told: Vec<_> =
        told.map(|(id, heard)| format!("client {id} has seen {}", heard.join(", then "))).collect();
    if told.is_empty() { "no client has asked anything".to_owned() } else { told.join("; ") }
}

/// The replica whose answer is the last step.
fn answering<P: Narrate>(path: &[(State<P>, Option<Action<P>>)]) -> Option<ReplicaId> {
    let last = path.iter().rev().find_map(|(_, action)| action.as_ref())?;
    let Action::Deliver(envelope) = last else { return None };
    match (envelope.from, envelope.to) {
        (Address::Replica(replica), Address::Client(_)) => Some(replica),
        (Address::Replica(_) | Address::Client(_), _) => None,
    }
}

/// An update as its result: "x = 1".
#[must_use]
pub fn named(operation: &Operation) -> String {
    match operation {
        Operation::Write { key, value } => format!("{key} = {value}"),
        other => format!("\"{other}\""),
    }
}

/// A read that found a value.
struct Read<'a> {
    id: OperationId,
    record: &'a Record,
    key: &'a Key,
    found: Option<&'a Value>,
}

impl Read<'_> {
    fn describe(&self) -> String {
        match self.found {
            Some(value) => format!("{} = {value}", self.key),
            None => format!("nothing at {}", self.key),
        }
    }
}

/// The first read that missed a write which was acknowledged or read before, as a sentence.
fn observed(history: &History) -> Option<String> {
    let reads = || history.operations().filter_map(|(id, record)| read(id, record));
    for late in reads() {
        let missed = |update: &Record| !explains(history, &late, update);
        let mut updates = history.acknowledged_updates().filter(|(_, update)| {
            matches!(
                &update.operation,
                Operation::Write { key, .. } | Operation::Add { key, .. } if key == late.key
            )
        });
        if let Some((id, update)) =
            updates.find(|(_, update)| update.precedes(late.record) && missed(update))
        {
            let (client, what, found) =
                (late.id.session, named(&update.operation), late.describe());
            let is_a_write = matches!(update.operation, Operation::Write { .. });
            return Some(if id.session == client && is_a_write {
                format!("Stale: client {client} wrote {what}, and then read {found}")
            } else {
                format!("Stale: {what} was acknowledged, and then client {client} read {found}")
            });
        }
        for early in reads().filter(|early| early.record.precedes(late.record)) {
            let source = history.operations().find(|(_, update)| gives(update, &early));
            if early.key == late.key && source.is_some_and(|(_, update)| missed(update)) {
                let (first, second) = (early.id.session, late.id.session);
                let (before, after) = (early.describe(), late.describe());
                return Some(format!(
                    "Stale: client {first} read {before}, and then client {second} read {after}"
                ));
            }
        }
    }
    None
}

fn read(id: OperationId, record: &Record) -> Option<Read<'_>> {
    match (&record.operation, record.outcome()?) {
        (Operation::Read { key }, Outcome::Found(found)) => {
            Some(Read { id, record, key, found: found.as_ref() })
        }
        _ => None,
    }
}

/// Whether `update` may have led to what `read` found.
fn gives(update: &Record, read: &Read<'_>) -> bool {
    match &update.operation {
        Operation::Read { .. } | Operation::AddReplica(_) | Operation::RemoveReplica(_) => false,
        Operation::Write { key, value } => key == read.key && Some(value) == read.found,
        Operation::Delete { key } => key == read.key && read.found.is_none(),
        Operation::Add { key, .. } => key == read.key && read.found.is_some(),
        // These are not followed: any of them may have.
        Operation::CompareAndSet { .. }
        | Operation::Take { .. }
        | Operation::Clear
        | Operation::Edit { .. }
        | Operation::Transact { .. }
        | Operation::Certify(_)
        | Operation::Custom(_)
        | Operation::Timed(_) => true,
    }
}

/// Whether `read` may have found what it did after `update` took effect.
fn explains(history: &History, read: &Read<'_>, update: &Record) -> bool {
    gives(update, read)
        || history.operations().any(|(_, other)| gives(other, read) && !other.precedes(update))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key() -> Key {
        Key::from("x")
    }

    /// A history of writes and reads, one after the other: the client, what it writes, and what it
    /// finds.
    fn describe(operations: &[(usize, Option<&str>, Option<&str>)]) -> Option<String> {
        let mut history = History::new(3);
        for (client, written, found) in operations {
            let (operation, outcome) = match written {
                Some(value) => {
                    (Operation::Write { key: key(), value: Value::from(*value) }, Outcome::Done)
                }
                None => (Operation::Read { key: key() }, Outcome::Found(found.map(Value::from))),
            };
            let id = history.invoke(*client, operation);
            history.complete(id, outcome);
        }
        observed(&history)
    }

    #[test]
    fn stale_reads_are_told_with_the_write_that_they_miss() {
        let write = |client, value| (client, Some(value), None);
        let read = |client, found| (client, None, found);
        assert_eq!(describe(&[write(0, "1"), read(1, Some("1"))]), None);
        assert_eq!(describe(&[write(0, "1"), write(0, "2"), read(1, Some("2"))]), None);
        assert_eq!(
            describe(&[write(0, "1"), read(0, None)]).as_deref(),
            Some("Stale: client 0 wrote x = 1, and then read nothing at x")
        );
        assert_eq!(
            describe(&[write(0, "1"), write(0, "2"), read(1, Some("1"))]).as_deref(),
            Some("Stale: x = 2 was acknowledged, and then client 1 read x = 1")
        );
    }

    #[test]
    fn a_read_that_finds_no_counter_is_told_with_the_addition_that_it_misses() {
        let mut history = History::new(2);
        let id = history.invoke(0, Operation::Add { key: key(), amount: 1 });
        history.complete(id, Outcome::Counted(1));
        let id = history.invoke(1, Operation::Read { key: key() });
        history.complete(id, Outcome::Found(None));
        assert_eq!(
            observed(&history).as_deref(),
            Some("Stale: \"add 1 to x\" was acknowledged, and then client 1 read nothing at x")
        );
    }

    #[test]
    fn a_value_that_vanishes_is_told_with_the_read_that_saw_it() {
        let mut history = History::new(3);
        let write = Operation::Write { key: key(), value: Value::from("1") };
        history.invoke(0, write);
        for (client, found) in [(1, Some("1")), (2, None)] {
            let id = history.invoke(client, Operation::Read { key: key() });
            history.complete(id, Outcome::Found(found.map(Value::from)));
        }
        assert_eq!(
            observed(&history).as_deref(),
            Some("Stale: client 1 read x = 1, and then client 2 read nothing at x")
        );
    }
}
