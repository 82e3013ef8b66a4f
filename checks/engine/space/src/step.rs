//! Computes the steps of one part of a state, such as a replica with its inbox. The cluster model
//! does this once for each part, on a state that contains only that part.

use std::panic::{AssertUnwindSafe, catch_unwind};

use holdfast_cluster::NetworkKind;
use holdfast_search::silence::message;
use holdfast_search::tables::{FrontStep, NOT_COUNTED, Node, Reaction, Step};

use crate::action::{
    conditions_of, envelope, next_state, of_part, order_of, possible, price_of, replica_of,
};
use crate::losses::Loss;
use crate::model::{Action, Network, State};
use crate::parts::{Charge, Front, Parts, address};

/// The id of a reaction, and the id of the kind under which coverage counts it.
type Noted = [u32; 2];

/// Stands for an absent reaction.
const NO_REACTION: Noted = [u32::MAX; 2];

impl Parts {
    /// The steps of a node of replica `me`, in order.
    pub(crate) fn work_out_steps(&self, me: usize, node: &Node) -> Vec<Step> {
        self.note_reached(node.place);
        let mut state = self.node_alone(me, node);
        let mut actions = of_part(&self.cluster, &state);
        actions.retain(|action| replica_of(action) == Some(me));
        state.partitioned = true;
        let has_partition = !self.cluster.environment.partition.is_empty();
        let open = has_partition.then(|| possible(&self.cluster, &state));
        let steps = actions.iter().filter_map(|action| {
            let is_cut_off = open.as_ref().is_some_and(|open| !open.contains(action));
            let id = self.actions.intern(action.clone());
            let outcome = || self.outcome(me, node, action, id);
            // A protocol may also panic in `forgets`, which decides what it would ignore.
            let outcome = catch_unwind(AssertUnwindSafe(outcome)).unwrap_or_else(|payload| {
                let charge = self.charges.intern(Charge::panic(message(&*payload).into()));
                let reaction =
                    Reaction { place: node.place, mail: Box::default(), charge, action: id };
                Some((self.noted(node, action, reaction), node.inbox, 0))
            });
            let ([reaction, kind], inbox, broken) = outcome?;
            let Reaction { place, charge, .. } = *self.tables.reaction(reaction);
            let broken = broken | self.charges.get(charge).broken;
            Some(Step {
                order: order_of(action),
                node: self.node(me, place, inbox),
                reaction,
                broken,
                conditions: conditions_of(price_of(&self.cluster, action), action, is_cut_off),
                is_fault: action.is_fault(&self.cluster),
                kind: kind as u8,
            })
        });
        let losses = self.losses(&state.network).into_iter().map(|it| self.losing(me, node, it));
        let mut steps: Vec<_> = steps.chain(losses).collect();
        steps.sort_by_key(|step| step.order);
        steps
    }

    /// The step in which a message to `node` is lost.
    fn losing(&self, me: usize, node: &Node, loss: Loss<'_>) -> Step {
        let [reaction, _] = self.reaction_of.get_or([node.place, loss.id, 0], || {
            let charge = self.charges.intern(Charge::price(loss.price(&self.cluster)));
            let (place, mail, action) = (node.place, Box::default(), loss.id);
            [self.tables.push(Reaction { place, mail, charge, action }), 0]
        });
        let [inbox, _] = self.taken.get_or([node.inbox, loss.id, 0], || {
            [self.inboxes.intern(loss.left_of(self.inboxes.get(node.inbox))), 0]
        });
        Step {
            order: loss.order(),
            node: self.node(me, node.place, inbox),
            reaction,
            broken: 0,
            conditions: loss.conditions(&self.cluster),
            is_fault: true,
            kind: self.loss_kind(),
        }
    }

    /// The reaction to the action with number `id`, the inbox afterwards, and the violations that
    /// this shows. `None` if nothing changes.
    fn outcome(
        &self,
        me: usize,
        node: &Node,
        action: &Action,
        id: u32,
    ) -> Option<(Noted, u32, u32)> {
        self.test_symmetry(me, node, id);
        let noted = self.memoised(me, node, id);
        if noted == NO_REACTION {
            return None;
        }
        let is_crash = matches!(action, Action::Crash { .. } | Action::CrashDuring { .. });
        let has_notice = || self.inboxes.get(node.inbox).iter().any(|it| it.is_notice());
        let taken = if self.takes_inbox_down(action) || is_crash && has_notice() {
            let after = self.cluster.next_state(&self.node_alone(me, node), action)?;
            self.inboxes.intern(self.to_replica(&after, me))
        } else {
            self.take(node.inbox, action, id)
        };
        let place = self.tables.reaction(noted[0]).place;
        // A node has no messages that its replica ignores for ever.
        let (inbox, broken) =
            if place == node.place { (taken, 0) } else { self.settle(me, place, taken) };
        Some((noted, inbox, broken))
    }

    /// The reaction of a node of replica `me` to the action with number `id`. `None` if nothing
    /// changes.
    pub(crate) fn reaction(&self, me: usize, node: &Node, id: u32) -> Option<&Reaction> {
        let noted = self.memoised(me, node, id);
        (noted != NO_REACTION).then(|| self.tables.reaction(noted[0]))
    }

    fn memoised(&self, me: usize, node: &Node, id: u32) -> Noted {
        self.reaction_of.get_or([node.place, id, 0], || {
            let action = self.actions.get(id);
            let Some(reaction) = self.react(me, node, action, id) else { return NO_REACTION };
            if !self.takes_inbox_down(action) {
                self.note_move(me, node.place, reaction.place);
            }
            self.noted(node, action, reaction)
        })
    }

    /// Adds the `reaction` of `node` to the tables. An ignored message does not count as handled.
    fn noted(&self, node: &Node, action: &Action, reaction: Reaction) -> Noted {
        let Reaction { place, mail, charge, .. } = &reaction;
        let is_handled = !matches!(action, Action::Deliver(_))
            || *place != node.place
            || !mail.is_empty()
            || !self.charges.get(*charge).replies.is_empty();
        let kind = if is_handled { self.counts_as(action) } else { NOT_COUNTED };
        [self.tables.push(reaction), kind.into()]
    }

    /// The effect of `action` on one replica with an empty inbox.
    fn react(&self, me: usize, node: &Node, action: &Action, id: u32) -> Option<Reaction> {
        let mut inbox = Network::empty();
        if let Some(envelope) = envelope(action) {
            inbox.send(self.cluster.environment.network, vec![envelope.clone()]);
        }
        let before = self.isolated(me, node.place, inbox);
        let mut after = self.cluster.next_state(&before, action)?;
        let price = price_of(&self.cluster, action);
        assert_eq!(before.budget.less(price), after.budget, "{action:?} takes what it costs");
        // A datagram that has arrived is still in flight, but this step has not sent it.
        after.network.forget(|it| it.to == address(me) && !it.is_notice());
        let mail = (0..self.replicas()).filter_map(|to| self.mail(&after, to));
        Some(Reaction {
            place: self.places.intern(after.places[me].clone().into()),
            mail: mail.collect(),
            charge: self.charges.intern(Charge::of(price, &after)),
            action: id,
        })
    }

    /// The replica `to` with the messages to it in `state`, if there are any.
    fn mail(&self, state: &State, to: usize) -> Option<(u8, u32)> {
        let sent = state.network.iter().filter(|envelope| envelope.to == address(to));
        let parcel: Vec<_> = sent.cloned().collect();
        (!parcel.is_empty()).then(|| (to as u8, self.parcels.intern(parcel)))
    }

    /// Whether `action` can remove other messages, too: a crash closes connections.
    pub(crate) fn takes_inbox_down(&self, action: &Action) -> bool {
        matches!(action, Action::Crash { crash, .. } | Action::CrashDuring { crash, .. }
            if self.cluster.closes_connections(*crash))
    }

    /// The inbox after the action with number `id` has consumed its message. A datagram can arrive
    /// again.
    fn take(&self, inbox: u32, action: &Action, id: u32) -> u32 {
        let network = self.cluster.environment.network;
        let consumed =
            envelope(action).filter(|it| network != NetworkKind::Datagram || it.is_notice());
        let Some(envelope) = consumed else { return inbox };
        let [left, _] = self.taken.get_or([inbox, id, 0], || {
            let mut left = self.inboxes.get(inbox).clone();
            left.deliver(network, envelope);
            [self.inboxes.intern(left), 0]
        });
        left
    }

    /// The inbox without messages that the replica will never act on, and the violations that this
    /// shows.
    fn settle(&self, me: usize, place: u32, inbox: u32) -> (u32, u32) {
        if !self.cluster.environment.forgets {
            return (inbox, 0);
        }
        let settled = self.settled.get_or([place, inbox, 0], || {
            let left = self.inboxes.get(inbox).clone();
            let mut state = self.isolated(me, place, left);
            let broken = self.settle_alone(&mut state, place);
            [self.inboxes.intern(state.network), broken]
        });
        settled.into()
    }

    /// The node of replica `me` with the messages of `parcel`, and the violations that they show.
    /// Whether a message stays in flight depends on its receiver, and not on other messages.
    pub(crate) fn with_parcel(&self, me: usize, node: &Node, parcel: u32) -> (u32, u32) {
        let [kept, broken] = self.kept.get_or([node.place, parcel, 0], || {
            let mut state = self.isolated(me, node.place, Network::empty());
            self.cluster.send(&mut state, self.parcels.get(parcel).iter().cloned());
            let broken = self.settle_alone(&mut state, node.place);
            let is_unchanged = state.places[me] == **self.places.get(node.place);
            assert!(is_unchanged, "a machine does not see what is on its way");
            [self.inboxes.intern(state.network), broken]
        });
        let mut inbox = self.inboxes.get(node.inbox).clone();
        inbox.send(
            self.cluster.environment.network,
            self.inboxes.get(kept).iter().cloned().collect(),
        );
        let inbox = self.inboxes.intern(inbox);
        (self.node(me, node.place, inbox), broken)
    }

    /// The node of replica `me` after a `change` without a reaction of the replica.
    pub(crate) fn changed(
        &self,
        me: usize,
        node: u32,
        change: impl FnOnce(&mut State),
    ) -> (u32, u32) {
        let mut state = self.node_alone(me, self.tables.node(me, node));
        change(&mut state);
        let broken = self.cluster.settle(&mut state);
        let after = self.node_of(me, &state);
        self.note_move(me, self.tables.node(me, node).place, self.tables.node(me, after).place);
        (after, broken)
    }

    /// The steps of a front by itself, in order.
    pub(crate) fn work_out_front_steps(&self, front: &Front) -> Box<[FrontStep]> {
        let before = &front.state;
        let mut actions = of_part(&self.cluster, before);
        actions.retain(|action| replica_of(action).is_none());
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
        let losses = self.front_losses(before).into_iter().map(|loss| FrontStep {
            order: loss.order(),
            front: self.front_after(before, loss),
            action: loss.id,
            mail: None,
            counts_if_new: false,
            is_fault: true,
            panics: false,
            kind: self.loss_kind(),
        });
        let mut steps: Vec<_> = steps.chain(losses).collect();
        steps.sort_by_key(|step| step.order);
        steps.into()
    }
}
