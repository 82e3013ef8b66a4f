//! Finds out what the workloads need to know of a user's protocol, by asking its replicas. The
//! built-in protocols declare this in their repertoires.

use holdfast_cluster::erased::{AnyTimer, AnyValue, Erased};
use holdfast_contract::protocol::{Effects, Input, Protocol, Purpose};
use holdfast_contract::vocabulary::{ClientId, Outcome, Refusal, ReplicaId, Request, Timestamp};
use holdfast_search::silence::caught;

/// Whether no new replica refuses `request` as unsupported.
pub(super) fn supports(protocol: &Erased, request: &Request) -> bool {
    !at_any_replica(protocol, |me, replica, _| {
        let input = Input::Request { from: ClientId(0), request: request.clone() };
        let mut effects = Effects::none();
        protocol.step(me, replica, Timestamp(0), input, &mut effects);
        effects.reply.iter().any(|(_, it)| it.outcome == Outcome::Refused(Refusal::Unsupported))
    })
}

/// Whether a replica starts with the timer of a failure detector.
pub(super) fn detects_failures(protocol: &Erased) -> bool {
    at_any_replica(protocol, |_, _, armed| {
        armed.iter().any(|timer| protocol.purpose(*timer) == Purpose::Suspicion)
    })
}

/// Whether `holds` for some new replica with its armed timers. A panic counts as no, and is left to
/// the search, which reports it with a trace.
fn at_any_replica(
    protocol: &Erased,
    holds: impl Fn(ReplicaId, &mut AnyValue, &[AnyTimer]) -> bool,
) -> bool {
    (0..protocol.replicas()).map(ReplicaId).any(|me| {
        let start = || {
            let mut effects = Effects::none();
            let mut replica = protocol.start(me, None, Timestamp(0), &mut effects);
            holds(me, &mut replica, &effects.arm)
        };
        caught(start).unwrap_or(false)
    })
}
