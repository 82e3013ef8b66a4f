//! Caches the results that the model has computed for a random walk, so that they are not computed
//! again.

use std::hash::Hash;
use std::sync::Arc;

use hashbrown::HashMap;
use rustc_hash::FxBuildHasher;

use super::walkable::{Medium, Message, Nature, Offer, Properties, Reacted, Terrain};
use crate::space::{PropertyKind, Seen};
use crate::tables::{Conditions, Front, Gate, Tables};

type Table<K, V> = HashMap<K, V, FxBuildHasher>;

/// Stands for a part that a property result does not depend on.
const ANY: u32 = u32::MAX;

/// The parts that a property result depends on: the combination of nodes, the history or else the
/// front, and quiescence.
type Basis = ([u32; 4], Option<bool>);

pub(super) struct Known<'a> {
    pub(super) terrain: Arc<dyn Terrain + 'a>,
    pub(super) medium: Medium,
    pub(super) is_hasty: bool,
    /// Whether some property result has depended on quiescence.
    pub(super) looks_at_rest: bool,
    /// The properties of steps.
    pub(super) of_steps: Properties,
    start: Option<(Vec<u32>, Vec<Message>)>,
    fronts: Table<u32, Front>,
    front_offers: Table<u32, Vec<Offer>>,
    own_offers: Table<(usize, u32), Vec<Offer>>,
    /// By message, whether its receiver runs, and whether it waits behind another one.
    message_offers: Table<(Message, bool, bool), Vec<Offer>>,
    natures: Table<u32, Nature>,
    replies: Table<u32, Option<Offer>>,
    running: Table<(usize, u32), bool>,
    ticks: Table<u32, Vec<(u32, Offer)>>,
    /// Numbers of reactions by replica, part and action. The front counts as replica [`u8::MAX`].
    reacted: Table<(u8, u32, u32), Option<u32>>,
    reactions: Vec<Reacted>,
    charged: Table<(u32, u32), u32>,
    ticked: Table<(usize, u32), u32>,
    /// Combinations of nodes, numbered pair by pair.
    combinations: Table<(u32, u32), u32>,
    /// The sets of dependencies that property results have had.
    dependencies: Vec<Seen>,
    /// The properties that are checked, and those of them that are violated.
    judged: Table<Basis, (Properties, Properties)>,
    broken: Table<(u32, u32), u32>,
}

fn remembered<K: Eq + Hash, V>(table: &mut Table<K, V>, key: K, ask: impl FnOnce() -> V) -> &V {
    table.entry(key).or_insert_with(ask)
}

impl<'a> Known<'a> {
    pub(super) fn new(terrain: Arc<dyn Terrain + 'a>) -> Self {
        let properties = terrain.properties().iter().enumerate();
        let of_steps = properties.filter(|(_, property)| property.kind == PropertyKind::Transition);
        let of_steps = of_steps.fold(0, |bits, (index, _)| bits | 1 << index);
        Self {
            medium: terrain.medium(),
            is_hasty: terrain.is_hasty(),
            looks_at_rest: false,
            of_steps,
            start: None,
            fronts: Table::default(),
            front_offers: Table::default(),
            own_offers: Table::default(),
            message_offers: Table::default(),
            natures: Table::default(),
            replies: Table::default(),
            running: Table::default(),
            ticks: Table::default(),
            reacted: Table::default(),
            reactions: Vec::new(),
            charged: Table::default(),
            ticked: Table::default(),
            combinations: Table::default(),
            dependencies: Vec::new(),
            judged: Table::default(),
            broken: Table::default(),
            terrain,
        }
    }

    pub(super) fn len(&self) -> usize {
        self.reacted.len() + self.charged.len() + self.judged.len() / 8
    }

    pub(super) fn start(&mut self) -> (Vec<u32>, Vec<Message>) {
        self.start.get_or_insert_with(|| self.terrain.start()).clone()
    }

    pub(super) fn front(&mut self, front: u32) -> Front {
        *remembered(&mut self.fronts, front, || self.terrain.front(front))
    }

    pub(super) fn front_offers(&mut self, front: u32) -> &[Offer] {
        remembered::<_, Vec<_>>(&mut self.front_offers, front, || self.terrain.front_offers(front))
    }

    pub(super) fn nature(&mut self, action: u32) -> Nature {
        *remembered(&mut self.natures, action, || self.terrain.nature(action))
    }

    /// The delivery of some reply to a client.
    pub(super) fn reply(&mut self, front: u32) -> Option<Offer> {
        self.replies.get(&front).copied().unwrap_or_else(|| {
            let mut offers = Vec::from(self.front_offers(front)).into_iter();
            let reply = offers.find(|it| {
                self.nature(it.action) == Nature::Reply
                    && self.front_step(front, it.action).is_some()
            });
            self.replies.insert(front, reply);
            reply
        })
    }

    pub(super) fn own_offers(&mut self, me: usize, node: u32) -> &[Offer] {
        remembered::<_, Vec<_>>(&mut self.own_offers, (me, node), || {
            self.terrain.own_offers(me, node)
        })
    }

    pub(super) fn runs(&mut self, me: usize, node: u32) -> bool {
        *remembered(&mut self.running, (me, node), || self.terrain.runs(me, node))
    }

    pub(super) fn gate(&self, offer: &Offer) -> Gate {
        self.terrain.gate(offer.action)
    }

    /// A message that `waits` behind another one on its link can only be lost.
    pub(super) fn message_offers(&mut self, message: Message, node: u32, waits: bool) -> &[Offer] {
        let runs = self.runs(message.to.into(), node);
        remembered::<_, Vec<_>>(&mut self.message_offers, (message, runs, waits), || {
            let mut offers = self.terrain.message_offers(message, node);
            offers.retain(|offer| !waits || offer.is_loss);
            offers
        })
    }

    /// The sets of clocks that may tick, each with its step.
    pub(super) fn ticks(&mut self, nodes: &[u32]) -> impl Iterator<Item = (u32, Offer)> {
        let (combination, terrain) = (self.combination(nodes), &*self.terrain);
        let tick = move |clocks| Offer {
            action: terrain.tick_action(clocks),
            kind: terrain.tick_kind(),
            conditions: Conditions(0),
            is_fault: true,
            takes_message: false,
            is_loss: false,
            repeats: false,
        };
        let ticks = remembered(&mut self.ticks, combination, || {
            let clock =
                |(me, node): (usize, &u32)| terrain.clock(terrain.tables().node(me, *node).place);
            let clocks: Vec<_> = nodes.iter().enumerate().map(clock).collect();
            terrain.ticking(&clocks).into_iter().map(|clocks| (clocks, tick(clocks))).collect()
        });
        ticks.iter().copied()
    }

    pub(super) fn front_step(&mut self, front: u32, action: u32) -> Option<u32> {
        self.reaction_of((u8::MAX, front, action), |terrain| terrain.front_step(front, action))
    }

    pub(super) fn react(&mut self, me: u8, node: u32, action: u32) -> Option<u32> {
        self.reaction_of((me, node, action), |terrain| terrain.react(me.into(), node, action))
    }

    fn reaction_of(
        &mut self,
        key: (u8, u32, u32),
        ask: impl FnOnce(&dyn Terrain) -> Option<Reacted>,
    ) -> Option<u32> {
        *remembered(&mut self.reacted, key, || {
            self.reactions.push(ask(&*self.terrain)?);
            Some(self.reactions.len() as u32 - 1)
        })
    }

    pub(super) fn reaction(&self, number: u32) -> &Reacted {
        &self.reactions[number as usize]
    }

    /// See [`Terrain::violations`].
    pub(super) fn marks(&self, reaction: u32) -> u32 {
        self.terrain.violations(self.reaction(reaction).charge)
    }

    pub(super) fn charge(&mut self, front: u32, charge: u32) -> u32 {
        if charge == Tables::NO_CHARGE {
            return front;
        }
        *remembered(&mut self.charged, (front, charge), || self.terrain.charge(front, charge).front)
    }

    pub(super) fn tick(&mut self, me: usize, node: u32) -> u32 {
        *remembered(&mut self.ticked, (me, node), || self.terrain.tick(me, node).0)
    }

    fn combination(&mut self, nodes: &[u32]) -> u32 {
        nodes.iter().fold(ANY, |before, node| {
            let next = self.combinations.len() as u32;
            *remembered(&mut self.combinations, (before, *node), || next)
        })
    }

    /// The properties of states among `sought` that `row` violates.
    pub(super) fn judge(
        &mut self,
        row: &[u32],
        is_quiescent: bool,
        sought: Properties,
    ) -> Properties {
        let (nodes, front) = (&row[..row.len() - 2], row[row.len() - 2]);
        let (combination, history) = (self.combination(nodes), self.front(front).history);
        let basis = |seen: Seen| -> Basis {
            let part = |is_seen, id| if is_seen { id } else { ANY };
            let parts = [
                part(seen.places, combination),
                part(seen.history, history),
                part(seen.clients, front),
                part(seen.broken, row[row.len() - 1]),
            ];
            (parts, seen.quiescence.then_some(is_quiescent))
        };
        let (mut open, mut violated) = (sought & !self.of_steps, 0);
        for (judged, found) in
            self.dependencies.iter().filter_map(|seen| self.judged.get(&basis(*seen)))
        {
            (open, violated) = (open & !judged, violated | found & sought);
        }
        if open == 0 {
            return violated;
        }
        for judged in self.terrain.judge_many(row, is_quiescent, open) {
            let is_violated = judged.found.unwrap_or_else(|message| panic!("{message}"));
            let found = Properties::from(is_violated) << judged.property;
            if !self.dependencies.contains(&judged.seen) {
                self.dependencies.push(judged.seen);
            }
            let known = self.judged.entry(basis(judged.seen)).or_default();
            *known = (known.0 | 1 << judged.property, known.1 | found);
            self.looks_at_rest |= judged.seen.quiescence;
            violated |= found;
        }
        violated
    }

    /// The properties that the step from `before` to `after` violates.
    pub(super) fn judge_step(&mut self, before: &[u32], after: &[u32]) -> u32 {
        let replicas = before.len() - 2;
        if self.of_steps == 0 || self.front(after[replicas]).has_panicked {
            return 0;
        }
        let key = (self.combination(&before[..replicas]), self.combination(&after[..replicas]));
        self.broken.get(&key).copied().unwrap_or_else(|| {
            let (broken, is_about_nodes) = self.terrain.judge_step(before, after);
            if is_about_nodes {
                self.broken.insert(key, broken);
            }
            broken
        })
    }
}
