//! Adapts a cluster for random walks. A walk asks for one step of one replica at a time, and keeps
//! track of the messages in flight itself.

use std::hash::BuildHasher;

use holdfast_cluster::{Address, NetworkKind, Shared};
use holdfast_contract::protocol::{Protocol, Purpose};
use holdfast_search::space::Judged;
use holdfast_search::tables::{Conditions, Tables};
use holdfast_search::walk::{Medium, Message, Nature, Offer, Properties, Reacted, Terrain};
use rustc_hash::FxBuildHasher;

use crate::action::{conditions_of, envelope, next_state, of_part, possible, price_of, replica_of};
use crate::losses::Loss;
use crate::model::{Action, Envelope, Network, State};
use crate::parts::{Charge, Parts, address};

impl Terrain for Parts {
    fn medium(&self) -> Medium {
        match self.cluster.environment.network {
            NetworkKind::Datagram => Medium::Duplicating,
            NetworkKind::AtMostOnce => Medium::Unordered,
            NetworkKind::Fifo => Medium::Ordered,
        }
    }

    fn start(&self) -> (Vec<u32>, Vec<Message>) {
        let mut state = self.cluster.initial_state();
        let mail = self.messages(&state, None);
        state.network.forget(|envelope| matches!(envelope.to, Address::Replica(_)));
        (self.split(&state), mail)
    }

    fn front_offers(&self, front: u32) -> Vec<Offer> {
        let front = &self.fronts.get(front).state;
        let mut actions = of_part(&self.cluster, front);
        actions.retain(|action| replica_of(action).is_none());
        // The front's budget has already filtered these actions, so they need no conditions.
        let offers = actions.into_iter().map(|action| self.offer(action, Conditions(0)));
        offers.chain(self.front_losses(front).into_iter().map(|it| self.offer_loss(it))).collect()
    }

    fn own_offers(&self, me: usize, node: u32) -> Vec<Offer> {
        self.offers(me, self.node_alone(me, self.tables.node(me, node)), false)
    }

    fn message_offers(&self, message: Message, node: u32) -> Vec<Offer> {
        let me = usize::from(message.to);
        let mut state = self.node_alone(me, self.tables.node(me, node));
        state
            .network
            .send(self.cluster.environment.network, self.parcels.get(message.envelope).clone());
        let losses = self.losses(&state.network).into_iter().map(|it| self.offer_loss(it));
        self.offers(me, state, true).into_iter().chain(losses).collect()
    }

    fn runs(&self, me: usize, node: u32) -> bool {
        self.places.get(self.tables.node(me, node).place).process.is_some()
    }

    fn is_gone(&self, me: usize, node: u32) -> bool {
        self.places.get(self.tables.node(me, node).place).is_gone
    }

    fn front_step(&self, front: u32, action: u32) -> Option<Reacted> {
        let before = &self.fronts.get(front).state;
        if let Some(loss) = self.loss(action) {
            return Some(silent(self.front_after(before, loss), Tables::NO_CHARGE));
        }
        let action = self.action(action);
        let after = next_state(&self.cluster, before, action)?;
        Some(Reacted {
            part: self.front_of(&after),
            mail: self.messages(&after, None),
            charge: Tables::NO_CHARGE,
            closes: false,
            counts_if_new: matches!(action, Action::Retry { .. }),
        })
    }

    fn react(&self, me: usize, id: u32, action: u32) -> Option<Reacted> {
        if let Some(loss) = self.loss(action) {
            return Some(silent(id, self.charges.intern(Charge::price(loss.price(&self.cluster)))));
        }
        let (node, action) = (self.tables.node(me, id), self.action(action));
        let mut inbox = Network::empty();
        inbox.send(self.cluster.environment.network, Vec::from_iter(envelope(action).cloned()));
        let after = next_state(&self.cluster, &self.isolated(me, node.place, inbox), action)?;
        let place = self.places.intern(after.places[me].clone().into());
        Some(Reacted {
            part: self.node(me, place, node.inbox),
            mail: self.messages(&after, Some(me)),
            charge: self.charges.intern(Charge::of(price_of(&self.cluster, action), &after)),
            closes: self.takes_inbox_down(action),
            counts_if_new: false,
        })
    }

    fn violations(&self, charge: u32) -> u32 {
        self.charges.get(charge).broken
    }

    fn nature(&self, action: u32) -> Nature {
        match self.action(action) {
            Action::Crash { .. } | Action::CrashDuring { .. } => Nature::Crash,
            Action::Fire { timer, .. } => Nature::Timer(FxBuildHasher.hash_one(timer)),
            Action::Deliver(it) if matches!(it.to, Address::Client(_)) => Nature::Reply,
            _ => Nature::Other,
        }
    }

    fn judge_many(&self, row: &[u32], is_quiescent: bool, properties: Properties) -> Vec<Judged> {
        self.judgements(row, is_quiescent, properties)
    }
}

impl Parts {
    /// The steps of replica `me` in `state`: those that take a message, or the others.
    fn offers(&self, me: usize, mut state: State, take_message: bool) -> Vec<Offer> {
        let mut actions = of_part(&self.cluster, &state);
        actions.retain(|action| {
            replica_of(action) == Some(me) && envelope(action).is_some() == take_message
        });
        state.partitioned = true;
        let may_be_cut = take_message && !self.cluster.environment.partition.is_empty();
        let open = may_be_cut.then(|| possible(&self.cluster, &state));
        let offer = |action: Action| {
            let is_cut_off = open.as_ref().is_some_and(|open| !open.contains(&action));
            let conditions = conditions_of(price_of(&self.cluster, &action), &action, is_cut_off);
            self.offer(action, conditions)
        };
        actions.into_iter().map(offer).collect()
    }

    fn offer(&self, action: Action, conditions: Conditions) -> Offer {
        Offer {
            kind: self.counts_as(&action),
            conditions,
            is_fault: action.is_fault(&self.cluster),
            takes_message: envelope(&action).is_some_and(|it| matches!(it.to, Address::Replica(_))),
            is_loss: matches!(action, Action::Lose(_)),
            repeats: matches!(action, Action::Fire { timer, .. } if self.cluster.protocol.purpose(timer) == Purpose::Progress),
            action: self.actions.intern(action),
        }
    }

    fn offer_loss(&self, loss: Loss<'_>) -> Offer {
        let offer = self.offer(self.action(loss.id).clone(), loss.conditions(&self.cluster));
        Offer { action: loss.id, ..offer }
    }

    /// The messages in `state` to replicas, without those that `sender` has received.
    fn messages(&self, state: &State, sender: Option<usize>) -> Vec<Message> {
        let message = |sent: &Shared<Envelope>| {
            let Address::Replica(to) = sent.to else { return None };
            let from = match sent.from {
                Address::Replica(replica) => replica.0,
                Address::Client(client) => 32 + client.0 as u8,
            };
            (Some(sent.to) != sender.map(address) || sent.is_notice()).then(|| Message {
                envelope: self.parcels.intern(vec![sent.clone()]),
                from,
                to: to.0,
            })
        };
        state.network.iter().filter_map(message).collect()
    }
}

/// A reaction that sends nothing.
const fn silent(part: u32, charge: u32) -> Reacted {
    Reacted { part, mail: Vec::new(), charge, closes: false, counts_if_new: false }
}
