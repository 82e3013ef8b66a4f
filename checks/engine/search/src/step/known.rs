//! Each thread keeps this index of the parts of states that it has seen, such as a replica with its
//! inbox. A replica's steps are stored next to all data that they need, so that expanding a state
//! touches few cache lines.

use super::parts::Parts;
use crate::store::cache::entry;
use crate::tables::{Conditions, Front, FrontStep, Gate, Step};

/// The parts that a thread has seen.
pub(crate) struct Known<'a> {
    parts: Parts<'a>,
    /// For each replica, by node.
    nodes: Vec<Vec<KnownNode>>,
    fronts: Vec<Option<KnownFront<'a>>>,
    /// The steps of all known nodes.
    moves: Vec<Move>,
    /// The messages that the steps in `moves` send.
    mail: Vec<(u8, u32)>,
}

#[derive(Clone, Copy)]
pub(crate) struct KnownNode {
    /// The node's steps are `moves[first..end]`.
    first: u32,
    end: u32,
    pub(crate) place: u32,
    pub(crate) is_down: bool,
}

/// A step of a node with the reaction of its replica.
#[derive(Clone, Copy)]
pub(crate) struct Move {
    /// The step's position among the steps of a state.
    pub(crate) order: u32,
    /// The node afterwards.
    pub(crate) node: u32,
    /// The replica's state afterwards.
    pub(crate) place: u32,
    pub(crate) charge: u32,
    pub(crate) action: u32,
    pub(crate) broken: u32,
    /// The position of its first message.
    mail: u32,
    pub(crate) conditions: Conditions,
    pub(crate) gate: Gate,
    pub(crate) kind: u8,
    /// The number of its messages, doubled, plus one if it is a fault.
    messages_and_fault: u8,
}

#[derive(Clone, Copy)]
pub(crate) struct KnownFront<'a> {
    /// The front's own steps in order; none after a panic.
    pub(crate) steps: &'a [FrontStep],
    /// Whether some of these steps have a gate.
    pub(crate) has_gates: bool,
    pub(crate) is: Front,
}

/// Marks a node that the thread has not seen. No real node has `first > end`.
const UNKNOWN: KnownNode = KnownNode { first: u32::MAX, end: 0, place: 0, is_down: false };

impl Move {
    #[inline]
    pub(crate) const fn is_fault(&self) -> bool {
        self.messages_and_fault & 1 != 0
    }
}

impl<'a> Known<'a> {
    pub(crate) fn new(parts: Parts<'a>) -> Self {
        Self {
            parts,
            nodes: vec![Vec::new(); parts.replicas()],
            fronts: Vec::new(),
            moves: Vec::new(),
            mail: Vec::new(),
        }
    }

    #[inline]
    pub(crate) fn node(&mut self, me: usize, id: u32) -> KnownNode {
        match self.nodes[me].get(id as usize) {
            Some(known) if known.first != UNKNOWN.first => *known,
            Some(_) | None => self.learn_node(me, id),
        }
    }

    #[inline]
    pub(crate) fn front(&mut self, id: u32) -> KnownFront<'a> {
        match self.fronts.get(id as usize) {
            Some(Some(known)) => *known,
            Some(None) | None => self.learn_front(id),
        }
    }

    /// The steps of a node, each with its number.
    #[inline]
    pub(crate) fn steps(&self, node: KnownNode) -> impl Iterator<Item = (u32, &Move)> {
        (node.first..).zip(&self.moves[node.first as usize..node.end as usize])
    }

    #[inline]
    pub(crate) fn step(&self, number: u32) -> &Move {
        &self.moves[number as usize]
    }

    /// The messages of a step: receivers and parcels.
    #[inline]
    pub(crate) fn mail(&self, step: &Move) -> &[(u8, u32)] {
        let first = step.mail as usize;
        &self.mail[first..first + usize::from(step.messages_and_fault >> 1)]
    }

    #[cold]
    fn learn_node(&mut self, me: usize, id: u32) -> KnownNode {
        let Self { parts, moves, mail, .. } = self;
        let number = |len| u32::try_from(len).expect("fewer than 2^32 steps and messages");
        let first = number(moves.len());
        for step in parts.steps(me, id) {
            let Step { order, node, broken, conditions, is_fault, kind, .. } = *step;
            let reaction = parts.tables.reaction(step.reaction);
            moves.push(Move {
                order,
                node,
                place: reaction.place,
                charge: reaction.charge,
                action: reaction.action,
                broken,
                mail: number(mail.len()),
                conditions,
                gate: parts.space.gate(reaction.action),
                kind,
                messages_and_fault: (reaction.mail.len() as u8) << 1 | u8::from(is_fault),
            });
            mail.extend_from_slice(&reaction.mail);
        }
        let place = parts.tables.node(me, id).place;
        let is_down = parts.space.is_down(place);
        let node = KnownNode { first, end: number(moves.len()), place, is_down };
        *entry(&mut self.nodes[me], id as usize, UNKNOWN) = node;
        node
    }

    #[cold]
    fn learn_front(&mut self, id: u32) -> KnownFront<'a> {
        let is = self.parts.space.front(id);
        let steps = if is.has_panicked { &[] } else { self.parts.space.front_steps(id) };
        let has_gates = steps.iter().any(|it| self.parts.space.gate(it.action) != Gate::Open);
        let front = KnownFront { steps, has_gates, is };
        *entry(&mut self.fronts, id as usize, None) = Some(front);
        front
    }
}
