//! Steps of one part, computed once by the cluster on that part alone.

use std::panic::{AssertUnwindSafe, catch_unwind};

use holdfast_cluster::{Action, Address, Narrate, Network, State};
use holdfast_search::silence::message;
use holdfast_search::tables::{FrontStep, NOT_COUNTED, Node, Reaction, Step};

use crate::action::{
    Subject, conditions_of, envelope, next_state, order_of, possible, price_of, subject,
};
use crate::parts::{Charge, Front, Parts, address};

/// The number for an absent reaction.
const NO_REACTION: u32 = u32::MAX;

impl<P: Narrate> Parts<P> {
    /// The steps of a node of replica `me`, in order.
    pub(crate) fn work_out_steps(&self, me: usize, node: &Node) -> Vec<Step> {
        let mut state = self.node_alone(me, node);
        let mut actions = possible(&self.cluster, &state);
        actions.retain(|action| subject(action) == Subject::Node(me));
        state.partitioned = true;
        let has_partition = !self.cluster.environment.partition.is_empty();
        let open = has_partition.then(|| possible(&self.cluster, &state));
        let steps = actions.iter().filter_map(|action| {
            let is_cut_off = open.as_ref().is_some_and(|open| !open.contains(action));
            let step = || self.step(me, node, action, is_cut_off);
            // A protocol may also panic in `forgets`, which decides what it would ignore.
            catch_unwind(AssertUnwindSafe(step)).unwrap_or_else(|payload| {
                let charge = self.charges.intern(Charge::panic(message(&*payload).into()));
                let (place, id) = (node.place, self.actions.intern(action.clone()));
                let reaction = Reaction { place, mail: Box::default(), charge, action: id };
                let node = self.node(me, place, node.inbox, node.out_of_danger);
                let reaction = self.tables.push(reaction);
                Some(self.step_to(place, node, action, reaction, is_cut_off, 0))
            })
        });
        let mut steps: Vec<_> = steps.collect();
        steps.sort_by_key(|step| step.order);
        steps
    }

    /// The effect of `action`, if it changes something.
    fn step(&self, me: usize, node: &Node, action: &Action<P>, is_cut_off: bool) -> Option<Step> {
        let id = self.actions.intern(action.clone());
        let key = [node.place, id, u32::from(node.out_of_danger)];
        let react = || {
            let reaction = self.react(me, node, action, id);
            [reaction.map_or(NO_REACTION, |reaction| self.tables.push(reaction)), 0]
        };
        let [reaction, _] = self.reaction_of.get_or(key, react);
        if reaction == NO_REACTION {
            return None;
        }
        let (before, place) = (node.place, self.tables.reaction(reaction).place);
        let taken = if self.takes_inbox_down(action) {
            let after = self.cluster.next_state(&self.node_alone(me, node), action)?;
            self.inboxes.intern(self.to_replica(&after, me))
        } else {
            self.taken.get_or([node.inbox, id, 0], || [self.take(node.inbox, action), 0])[0]
        };
        let (inbox, broken) = self.settle(me, place, taken, node.out_of_danger);
        let node = self.node(me, place, inbox, node.out_of_danger);
        Some(self.step_to(before, node, action, reaction, is_cut_off, broken))
    }

    fn step_to(
        &self,
        place: u32,
        node: u32,
        action: &Action<P>,
        reaction: u32,
        is_cut_off: bool,
        broken: u32,
    ) -> Step {
        // An ignored message does not count as handled.
        let is_handled = !matches!(action, Action::Deliver(_)) || self.acts(place, reaction);
        Step {
            order: order_of(action),
            node,
            reaction,
            broken,
            conditions: conditions_of(price_of(&self.cluster, action), action, is_cut_off),
            is_fault: action.is_fault(&self.cluster),
            kind: if is_handled { self.counts_as(action) } else { NOT_COUNTED },
        }
    }

    /// Whether a reaction changes the replica at `place` or has other effects.
    fn acts(&self, place: u32, reaction: u32) -> bool {
        let Reaction { place: after, mail, charge, .. } = self.tables.reaction(reaction);
        *after != place || !mail.is_empty() || !self.charges.get(*charge).replies.is_empty()
    }

    /// The effect of `action` on one replica with an empty inbox.
    fn react(&self, me: usize, node: &Node, action: &Action<P>, id: u32) -> Option<Reaction> {
        let mut inbox = Network::empty();
        if let Some(envelope) = envelope(action) {
            inbox.send(self.cluster.environment.network, vec![envelope.clone()]);
        }
        let before = self.alone(me, node.place, inbox, node.out_of_danger);
        let after = self.cluster.next_state(&before, action)?;
        let price = price_of(&self.cluster, action);
        assert_eq!(before.budget.less(price), after.budget, "{action:?} takes what it costs");
        let others = (0..self.replicas()).filter(|other| *other != me);
        let mail = others.filter_map(|to| self.mail(&after, to));
        let replies =
            after.network.iter().filter(|sent| matches!(sent.to, Address::Client(_))).cloned();
        let charge = Charge { price, replies: replies.collect(), panicked: after.panicked.clone() };
        Some(Reaction {
            place: self.places.intern(after.places[me].clone()),
            mail: mail.collect(),
            charge: self.charges.intern(charge),
            action: id,
        })
    }

    /// The replica `to` with the messages to it in `state`, if there are any.
    fn mail(&self, state: &State<P>, to: usize) -> Option<(u8, u32)> {
        let sent = state.network.iter().filter(|envelope| envelope.to == address(to));
        let parcel: Vec<_> = sent.cloned().collect();
        (!parcel.is_empty()).then(|| (to as u8, self.parcels.intern(parcel)))
    }

    /// Whether `action` can remove other messages, too: a crash closes connections.
    fn takes_inbox_down(&self, action: &Action<P>) -> bool {
        matches!(action, Action::Crash { crash, .. } | Action::CrashDuring { crash, .. }
            if self.cluster.closes_connections(*crash))
    }

    /// The inbox after `action` has consumed its message.
    fn take(&self, inbox: u32, action: &Action<P>) -> u32 {
        let Some(envelope) = envelope(action) else { return inbox };
        let mut left = self.inboxes.get(inbox).clone();
        if matches!(action, Action::Lose(_)) {
            left.forget(|other| *other == **envelope);
        } else {
            left.deliver(self.cluster.environment.network, envelope);
        }
        self.inboxes.intern(left)
    }

    /// The inbox without messages that the replica will never act on, and the violations that this shows.
    fn settle(&self, me: usize, place: u32, inbox: u32, out_of_danger: bool) -> (u32, u32) {
        if !self.cluster.environment.forgets {
            return (inbox, 0);
        }
        let settled = self.settled.get_or([place, inbox, 0], || {
            let left = self.inboxes.get(inbox).clone();
            let mut state = self.alone(me, place, left, out_of_danger);
            let broken = self.cluster.settle(&mut state);
            [self.inboxes.intern(state.network), broken]
        });
        settled.into()
    }

    /// The node of replica `me` after a `change` without a reaction of the replica.
    pub(crate) fn changed(
        &self,
        me: usize,
        node: u32,
        change: impl FnOnce(&mut State<P>),
    ) -> (u32, u32) {
        let mut state = self.node_alone(me, self.tables.node(me, node));
        change(&mut state);
        let broken = self.cluster.settle(&mut state);
        (self.node_of(me, &state), broken)
    }

    /// The steps of a front by itself, in order.
    pub(crate) fn work_out_front_steps(&self, front: &Front<P>) -> Box<[FrontStep]> {
        let before = &front.state;
        let mut actions = possible(&self.cluster, before);
        actions.retain(|action| subject(action) == Subject::Front);
        let steps = actions.iter().filter_map(|action| {
            let after = next_state(&self.cluster, before, action)?;
            let mail = (0..self.replicas()).find_map(|to| self.mail(&after, to));
            let front = self.front_of(&after);
            let counts_if_new = matches!(action, Action::Retry { .. });
            let panics = after.panicked.is_some();
            let (order, is_fault) = (order_of(action), action.is_fault(&self.cluster));
            let kind = self.counts_as(action);
            let action = self.actions.intern(action.clone());
            Some(FrontStep { order, front, action, mail, counts_if_new, is_fault, panics, kind })
        });
        let mut steps: Vec<_> = steps.collect();
        steps.sort_by_key(|step| step.order);
        steps.into()
    }
}
