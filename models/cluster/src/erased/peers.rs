//! Wraps the simulated peers that send inputs to a replica that is checked in isolation, so that
//! they work with type-erased values.

use std::sync::Arc;

use super::{AnyMessage, AnyTimer, AnyValue, Erased};
use crate::model::peers::Isolation;
use crate::{Narrate, Peers};
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::ReplicaId;

struct Typed<P: Narrate>(Arc<dyn Peers<P>>);

impl<P: Narrate> Peers<Erased> for Typed<P> {
    fn inputs(&self, replica: &AnyValue) -> Vec<Input<Erased>> {
        let erased = |input| match input {
            Input::Request { from, request } => Input::Request { from, request },
            Input::Message { from, message } => {
                Input::Message { from, message: AnyMessage::of::<P>(message) }
            }
            Input::Timeout(timer) => Input::Timeout(AnyTimer::of::<P>(timer)),
        };
        self.0.inputs(replica.typed()).into_iter().map(erased).collect()
    }

    fn is_within_bounds(&self, replica: &AnyValue) -> bool {
        self.0.is_within_bounds(replica.typed())
    }
}

impl Erased {
    /// The erased `protocol`, of which only the replica `me` runs, and its erased `peers`.
    pub(crate) fn isolated<P: Narrate>(
        protocol: P,
        me: ReplicaId,
        peers: Arc<dyn Peers<P>>,
    ) -> (Self, Arc<dyn Peers<Self>>) {
        let isolation = Isolation { me, peers: Box::new(Typed(Arc::clone(&peers))) };
        (
            Self { isolation: Some(Arc::new(isolation)), ..Self::of(protocol) },
            Arc::new(Typed(peers)),
        )
    }
}
