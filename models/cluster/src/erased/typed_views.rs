//! Converts type-erased replicas and steps back to the protocol's own types, so that the protocol's
//! properties can inspect them.

use std::any::Any;
use std::cell::OnceCell;
use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::sync::OnceLock;

use super::{AnyValue, Erased};
use crate::{Disk, Handled, Place, Process, Shared, State};
use holdfast_contract::protocol::{Input, Protocol};
use holdfast_contract::vocabulary::ReplicaId;

/// A place that many states have. It keeps its typed view, once a property has needed that.
#[derive(Debug)]
pub struct KeptPlace<P: Protocol> {
    pub(crate) place: Shared<Place<P>>,
    typed: OnceLock<Box<dyn Any + Send + Sync>>,
}

impl<P: Protocol> From<Place<P>> for KeptPlace<P> {
    fn from(place: Place<P>) -> Self {
        Self { place: Shared::new(place), typed: OnceLock::new() }
    }
}

impl<P: Protocol> Deref for KeptPlace<P> {
    type Target = Place<P>;

    fn deref(&self) -> &Place<P> {
        &self.place
    }
}

impl<P: Protocol> PartialEq for KeptPlace<P> {
    fn eq(&self, other: &Self) -> bool {
        self.place == other.place
    }
}

impl<P: Protocol> Eq for KeptPlace<P> {}

impl<P: Protocol> Hash for KeptPlace<P> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.place.hash(state);
    }
}

/// The typed places of a typed view, unless they are kept. Most properties read only replicas, and
/// need none.
pub(crate) struct Places<P: Protocol>(OnceCell<Vec<Place<P>>>);

impl<P: Protocol> Places<P> {
    pub(crate) const fn new() -> Self {
        Self(OnceCell::new())
    }

    /// The place of `replica`, from the `kept` places if there are any, or else from `state`.
    pub(crate) fn of<'a>(
        &'a self,
        kept: Option<&'a [&'a KeptPlace<Erased>]>,
        state: &State<Erased>,
        replica: ReplicaId,
    ) -> &'a Place<P> {
        let at = usize::from(replica.0);
        let Some(kept) = kept else {
            return &self.0.get_or_init(|| state.places.iter().map(typed_place).collect())[at];
        };
        let typed = kept[at].typed.get_or_init(|| Box::new(typed_place::<P>(kept[at])));
        typed.downcast_ref().expect("a place belongs to one protocol")
    }
}

impl Handled<'_, Erased> {
    /// The result of `judge` for the same step with the types of `protocol`.
    pub(crate) fn typed<P: Protocol, T>(&self, protocol: &P, judge: fn(&Handled<'_, P>) -> T) -> T {
        let Self { me, replies, is_told, is_obliged, has_postconditions, .. } = *self;
        let sent = self.sent.iter().map(|(to, message)| (*to, P::Message::clone(message.typed())));
        judge(&Handled {
            protocol,
            me,
            before: &typed_place(self.before),
            after: &typed_place(self.after),
            input: self.input.map(typed_input).as_ref(),
            sent: &sent.collect::<Vec<_>>(),
            replies,
            armed: &self.armed.iter().map(|timer| timer.typed()).collect::<Vec<_>>(),
            is_obliged,
            is_told,
            has_postconditions,
        })
    }
}

/// The same input with the types of `P`, which the cluster has erased.
#[must_use]
pub fn typed_input<P: Protocol>(input: &Input<Erased>) -> Input<P> {
    match input {
        Input::Request { from, request } => {
            Input::Request { from: *from, request: request.clone() }
        }
        Input::Message { from, message } => {
            Input::Message { from: *from, message: P::Message::clone(message.typed()) }
        }
        Input::Timeout(timer) => Input::Timeout(timer.typed()),
    }
}

/// The place with the types of `P`. It shares the states.
fn typed_place<P: Protocol>(place: &Place<Erased>) -> Place<P> {
    let Place { disk: Disk { written, synced, copied }, clock, set_by, doubts, is_gone, process } =
        place;
    let shared = |durable: &Option<Shared<AnyValue>>| durable.as_deref().map(AnyValue::shared);
    Place {
        disk: Disk { written: shared(written), synced: shared(synced), copied: shared(copied) },
        clock: *clock,
        set_by: *set_by,
        doubts: *doubts,
        is_gone: *is_gone,
        process: process.as_ref().map(|Process { replica, timers }| Process {
            replica: replica.shared(),
            timers: timers.iter().map(|timer| timer.typed()).collect(),
        }),
    }
}
