//! Actors that count by sending themselves messages.

use std::borrow::Cow;

use stateright::actor::{Actor, ActorModel, Id, Network, Out};

#[derive(Clone, Copy)]
pub(crate) struct Counter {
    pub(crate) up_to: u16,
    pub(crate) panics: bool,
}

/// Only its hash tells two counts apart.
#[derive(Clone, Debug, Hash)]
#[expect(clippy::derived_hash_with_manual_eq, reason = "Stateright accepts such states")]
pub(crate) struct Count(pub(crate) u16);

impl PartialEq for Count {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Actor for Counter {
    type Msg = ();
    type State = Count;
    type Timer = ();
    type Random = ();
    type Storage = ();

    fn on_start(&self, me: Id, _: &Option<()>, out: &mut Out<Self>) -> Count {
        out.send(me, ());
        Count(0)
    }

    fn on_msg(&self, me: Id, count: &mut Cow<'_, Count>, _: Id, (): (), out: &mut Out<Self>) {
        if count.0 < self.up_to {
            count.to_mut().0 += 1;
            out.send(me, ());
        } else {
            assert!(!self.panics, "counted too far");
        }
    }
}

pub(crate) fn counters(count: usize, each: Counter) -> ActorModel<Counter> {
    ActorModel::new((), ())
        .actors(vec![each; count])
        .init_network(Network::new_unordered_nonduplicating([]))
}
