//! Collects the messages and timers that occurred in a finished search, by reading the search's
//! tables.

use holdfast_cluster::erased::{AnyMessage, Erased};
use holdfast_cluster::traffic::Traffic;
use holdfast_cluster::{Body, Kind, Narrate};

use crate::model::{Action, Envelope};
use crate::parts::Parts;

/// Adds the messages and timers of a search to `traffic`.
pub(crate) fn record(parts: &Parts, traffic: &Traffic) {
    let mut met = traffic.met();
    for action in parts.actions.values() {
        met.delivered.extend(action.arriving().and_then(|envelope| message(envelope)));
        if let Action::Fire { timer, .. } = action {
            met.fired.insert(Erased::timer_kind(*timer));
        }
    }
    met.sent.extend(parts.parcels.values().flatten().filter_map(|sent| message(sent)));
    let armed = parts.places.values().flat_map(|place| &place.process).flat_map(|it| &it.timers);
    met.known.extend(armed.map(|timer| Kind::Timer(Erased::timer_kind(*timer))));
    met.known.extend(parts.cluster.protocol.kinds());
}

fn message(envelope: &Envelope) -> Option<AnyMessage> {
    match &envelope.body {
        Body::Message(message) => Some(message.clone()),
        Body::Request(_) | Body::Reply(_) => None,
    }
}
