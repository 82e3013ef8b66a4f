//! Extracts from a history the requests that may have had an effect or have returned data.

use crate::consistency::{History, OperationId, Phase};
use holdfast_contract::vocabulary::{LogPosition, Operation, Outcome, Refusal, ReplicaId};

use crate::model::{Freshness, Reference, Verdict, WrongAnswer};
use crate::ttl::{NEVER, Timing};

/// A request with its answer.
#[derive(Clone)]
pub(crate) struct Call<'a> {
    pub(crate) id: OperationId,
    pub(crate) operation: &'a Operation,
    pub(crate) outcome: Option<&'a Outcome>,
    invoked: Phase,
    returned: Phase,
    pub(crate) timing: Timing,
    /// The replica that answered, if that is known.
    pub(crate) replica: Option<ReplicaId>,
    /// The log position in the answer's session token, or 0 if that is not known.
    pub(crate) position: LogPosition,
    /// Whether the request was sent after the cluster had recovered from all faults.
    pub(crate) is_final: bool,
    /// Whether the request is an update that never acts on an earlier snapshot.
    pub(crate) is_atomic: bool,
    is_pipelined: bool,
}

impl Call<'_> {
    /// Whether this call was answered before `other` began, or comes before it in a pipeline.
    pub(crate) fn precedes(&self, other: &Self) -> bool {
        self.returned < other.invoked || self.is_pipelined && self.is_queued_before(other)
    }

    fn is_queued_before(&self, other: &Self) -> bool {
        self.id.session == other.id.session
            && self.id.index < other.id.index
            && self.outcome.is_some()
    }

    /// Whether a snapshot with this `freshness` has to include what `earlier` has written or seen.
    pub(crate) fn includes(&self, earlier: &Self, freshness: Freshness) -> bool {
        earlier.precedes(self)
            && match freshness {
                Freshness::Latest => true,
                Freshness::Session => {
                    earlier.id.session == self.id.session && earlier.has_succeeded()
                }
                Freshness::Any => false,
            }
    }

    pub(crate) const fn has_succeeded(&self) -> bool {
        !matches!(self.outcome, None | Some(Outcome::Refused(_)))
    }

    pub(crate) const fn is_wrong(&self, reason: String) -> Verdict {
        Verdict::Wrong(WrongAnswer { id: self.id, reason })
    }
}

pub(crate) const fn is_read(operation: &Operation) -> bool {
    matches!(operation, Operation::Read { .. })
        || matches!(operation, Operation::Transact { writes, .. } if writes.is_empty())
}

/// The calls in the order of their answers, followed by the updates without an answer.
pub(crate) fn calls<'a>(history: &'a History, reference: &Reference) -> Vec<Call<'a>> {
    let mut calls = Vec::new();
    for (id, record) in history.operations().filter(|(_, it)| matters(&it.operation, it.outcome()))
    {
        let details = history.details(id);
        let answer = details.and_then(|it| it.answer).filter(|_| record.returned.is_some());
        let recovered = reference.recovered.filter(|(phase, _)| *phase <= record.invoked);
        let steady_since = recovered.map_or(NEVER, |(_, time)| time.into());
        calls.push(Call {
            id,
            operation: &record.operation,
            outcome: record.outcome(),
            invoked: record.invoked,
            returned: record.returned.as_ref().map_or(Phase(u32::MAX), |it| it.at),
            timing: Timing {
                began: details.map_or(0, |it| it.invoked.into()),
                ended: answer.map_or(NEVER, |it| it.time.into()),
                steady_since: if reference.has_one_leader { 0 } else { steady_since },
                wall_clocks: (reference.wall_clocks.0.into(), reference.wall_clocks.1.into()),
            },
            replica: answer.map(|it| it.replica),
            position: answer
                .filter(|_| reference.has_one_log)
                .map_or(LogPosition::ZERO, |it| it.token.0),
            is_final: recovered.is_some(),
            is_atomic: reference.certifies_single_keys
                && !matches!(record.operation, Operation::Read { .. } | Operation::Transact { .. }),
            is_pipelined: reference.has_pipelines,
        });
    }
    calls.sort_by_key(|it| (it.returned, it.position));
    calls
}

/// For each call, the read and the deletion that it consists of if it has taken a value.
pub(crate) fn steps_of_takes(calls: &[Call<'_>]) -> Vec<Option<[Operation; 2]>> {
    let steps = |call: &Call<'_>| match (call.operation, call.outcome) {
        (Operation::Take { key }, Some(Outcome::Found(Some(_)))) => {
            Some([Operation::Read { key: key.clone() }, Operation::Delete { key: key.clone() }])
        }
        (_, _) => None,
    };
    calls.iter().map(steps).collect()
}

/// Replaces each call by its two `steps`, if it has any.
pub(crate) fn split<'a>(
    calls: Vec<Call<'a>>,
    steps: &'a [Option<[Operation; 2]>],
) -> Vec<Call<'a>> {
    let parts = |(call, steps): (Call<'a>, &'a Option<[Operation; 2]>)| match steps {
        Some([read, delete]) => vec![
            Call { operation: read, ..call.clone() },
            Call { operation: delete, outcome: Some(&Outcome::Done), ..call },
        ],
        None => vec![call],
    };
    calls.into_iter().zip(steps).flat_map(parts).collect()
}

/// A cluster may refuse any request, which then must have no effect. Only a refusal that describes
/// the data has to be explained.
const fn matters(operation: &Operation, outcome: Option<&Outcome>) -> bool {
    match (operation, outcome) {
        (Operation::AddReplica(_) | Operation::RemoveReplica(_), _) => false,
        (_, None) => !is_read(operation),
        (_, Some(Outcome::Refused(refusal))) => {
            matches!(refusal, Refusal::NotANumber | Refusal::OutOfRange | Refusal::AnotherKind)
        }
        (_, Some(_)) => true,
    }
}
