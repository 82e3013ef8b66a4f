//! Random walks through a model whose states are encoded as rows of numbers, one number for each
//! part of a state.
//!
//! A walk takes only one step from each state, so it needs the model to compute less than a search
//! does. A walk stores a replica's state without its inbox, and keeps track of the messages in
//! flight itself. There are few distinct replica states without inboxes, and the reaction of each
//! to each input is computed once.
//!
//! A walk that chooses uniformly among the enabled steps rarely gets far, because most steps undo
//! progress. So each walk prefers some kinds of steps and avoids others (Groce, Zhang, Eide, Chen
//! and Regehr, *Swarm Testing*, 2012). The same seed always gives the same walk.

mod guided;
mod known;
mod random;
mod walkable;

pub use guided::{Guide, Strategy};
pub use random::Random;
pub use walkable::{Medium, Message, Nature, Offer, Properties, Reacted, Terrain};

use std::sync::Arc;

use crate::tables::{Front, Gate, Tables};
use known::Known;

/// The number of steps after which a walk draws new preferences, and over which one fault of each
/// kind is spread.
const PHASE: usize = 100;

/// The number of deliverable messages above which retransmission timers do not fire.
const CROWD: usize = 32;

/// Takes random walks through one model, and caches the model's results between walks.
pub struct Walker<'a> {
    known: Known<'a>,
    /// The nodes, the front, and the properties that the last step has violated.
    row: Vec<u32>,
    /// The messages in flight to replicas, in the order of sending.
    in_flight: Vec<Message>,
    choices: Vec<Choice>,
}

/// The steps and the result of one walk.
#[derive(Clone, Debug, Default)]
pub struct Walk {
    /// The action id and the kind of each step.
    pub steps: Vec<(u32, u8)>,
    /// The row of its last state, without the messages in flight to replicas.
    pub last: Vec<u32>,
    /// The properties that the last state violates.
    pub violated: Properties,
    /// Whether a handler has panicked.
    pub has_panicked: bool,
}

/// A step that may be possible.
#[derive(Clone, Copy)]
struct Choice {
    offer: Offer,
    by: By,
}

#[derive(Clone, Copy)]
enum By {
    Front,
    /// A replica, with the index of the message that the step takes.
    Replica(u8, Option<usize>),
    /// The clocks with these bits.
    Clocks(u32),
}

impl<'a> Walker<'a> {
    /// Creates a walker for `walkable`, with empty caches.
    #[must_use]
    pub fn new(terrain: Arc<dyn Terrain + 'a>) -> Self {
        Self {
            known: Known::new(terrain),
            row: Vec::new(),
            in_flight: Vec::new(),
            choices: Vec::new(),
        }
    }

    /// The number of cached reactions and property results. It approximates the memory use of the
    /// walker and the model.
    #[must_use]
    pub fn remembered(&self) -> usize {
        self.known.len()
    }

    /// Takes up to `longest` steps, until one of the properties `sought` is violated.
    ///
    /// # Panics
    /// If a property panics.
    pub fn walk(&mut self, seed: u64, longest: usize, sought: Properties) -> Walk {
        let (mut random, mut walk) = (Random(seed), Walk::default());
        (self.row, self.in_flight) = self.known.start();
        let mut weights = [0; 256];
        loop {
            walk.has_panicked = self.front().has_panicked;
            if !walk.has_panicked {
                self.list();
                walk.violated = self.judge(sought);
            }
            if walk.has_panicked || walk.violated != 0 || walk.steps.len() == longest {
                break;
            }
            if walk.steps.len() % PHASE == 0 {
                weights = [(); 256].map(|()| [1, 64, 256, 1024][random.below(4)]);
            }
            let Some(step) = self.step(&weights, longest.div_ceil(PHASE) as u64, &mut random)
            else {
                break;
            };
            walk.steps.push((step.action, step.kind));
        }
        Walk { last: self.row.clone(), ..walk }
    }

    fn replicas(&self) -> usize {
        self.row.len() - 2
    }

    fn front(&mut self) -> Front {
        self.known.front(self.row[self.replicas()])
    }

    /// Lists the steps that the budget allows. Some change nothing.
    fn list(&mut self) {
        let (front, replicas) = (self.front(), self.replicas());
        let Self { known, row, in_flight, choices } = self;
        choices.clear();
        let mut offer = |offers: &[Offer], by| {
            let allowed = offers.iter().filter(|offer| offer.conditions.are_in(front.conditions));
            choices.extend(allowed.map(|offer| Choice { offer: *offer, by }));
        };
        offer(known.front_offers(row[replicas]), By::Front);
        let mut links = [0_u64; 16];
        for (at, message) in in_flight.iter().enumerate() {
            let (to, link) = (usize::from(message.to), 1 << message.from);
            let waits = known.medium == Medium::Ordered && links[to] & link != 0;
            links[to] |= link;
            offer(
                known.message_offers(*message, row[to], waits),
                By::Replica(message.to, Some(at)),
            );
        }
        for (me, node) in row[..replicas].iter().enumerate() {
            offer(known.own_offers(me, *node), By::Replica(me as u8, None));
        }
        if front.may_tick {
            for (clocks, tick) in known.ticks(&row[..replicas]) {
                offer(&[tick], By::Clocks(clocks));
            }
        }
        self.close_gates();
        if front.is_stable && !self.known.is_hasty && self.any_effect(|offer| !offer.is_fault) {
            self.choices.retain(|choice| !choice.offer.is_fault);
        }
    }

    /// Removes the losses that the state of their sender rules out. On an ordered link, a crash
    /// loses only the last message.
    fn close_gates(&mut self) {
        let replicas = self.replicas();
        let Self { known, row, in_flight, choices } = self;
        let is_down = |me: usize| u32::from(!known.runs(me, row[me])) << me;
        let down = (0..replicas).map(is_down).sum();
        let is_last =
            |at: usize| !in_flight[at + 1..].iter().any(|it| it.shares_link(in_flight[at]));
        choices.retain(|Choice { offer, by }| {
            match (offer.is_loss.then(|| known.gate(offer)), by) {
                (None, _) => true,
                (Some(gate @ Gate::WhileDown(_)), By::Replica(_, Some(at))) => {
                    gate.is_open(down) && (known.medium != Medium::Ordered || is_last(*at))
                }
                (Some(gate), _) => gate.is_open(down),
            }
        });
    }

    /// Whether one of the listed steps that `counts` changes the state.
    fn any_effect(&mut self, counts: impl Fn(Offer) -> bool) -> bool {
        (0..self.choices.len())
            .any(|at| counts(self.choices[at].offer) && self.effect(self.choices[at]).is_some())
    }

    /// The properties that the state violates.
    fn judge(&mut self, sought: Properties) -> Properties {
        let busy = self.known.judge(&self.row, false, sought);
        let is_stable = self.front().is_stable;
        let is_quiescent =
            self.known.looks_at_rest && !self.any_effect(|offer| is_stable || !offer.is_fault);
        let found = if is_quiescent { self.known.judge(&self.row, true, sought) } else { busy };
        found | Properties::from(self.row[self.replicas() + 1]) & sought & self.known.of_steps
    }

    /// Takes a random step that changes the state. Faults are `spread` times rarer than their
    /// weight says.
    fn step(&mut self, weights: &[u64; 256], spread: u64, random: &mut Random) -> Option<Offer> {
        let arriving =
            self.choices.iter().filter(|it| it.offer.takes_message && !it.offer.is_fault).count();
        let is_crowded = self.known.medium != Medium::Duplicating && arriving > CROWD;
        let weight =
            |Choice { offer, .. }: &Choice| match (offer.is_fault, offer.repeats && is_crowded) {
                (_, true) => 1,
                (true, false) => weights[usize::from(offer.kind)],
                (false, false) => weights[usize::from(offer.kind)] * spread,
            };
        let mut all: u64 = self.choices.iter().map(weight).sum();
        while all > 0 {
            let mut left = random.next() % all;
            let is_chosen = |choice: &Choice| {
                left.checked_sub(weight(choice)).map(|rest| left = rest).is_none()
            };
            let at = self.choices.iter().position(is_chosen)?;
            let choice = self.choices.swap_remove(at);
            all -= weight(&choice);
            if let Some(effect) = self.effect(choice) {
                self.apply(choice, effect);
                return Some(choice.offer);
            }
        }
        None
    }

    /// The effect of a step, unless it changes nothing.
    fn effect(&mut self, Choice { offer, by }: Choice) -> Option<Effect> {
        let front = self.row[self.replicas()];
        let (reaction, before) = match by {
            By::Clocks(_) => {
                return Some(Effect {
                    reaction: None,
                    front: self.known.charge(front, Tables::ONE_TICK),
                });
            }
            By::Front => (self.known.front_step(front, offer.action)?, front),
            By::Replica(me, _) => {
                let node = self.row[usize::from(me)];
                (self.known.react(me, node, offer.action)?, node)
            }
        };
        let Reacted { part, charge, .. } = *self.known.reaction(reaction);
        let after = if matches!(by, By::Front) { part } else { self.known.charge(front, charge) };
        let Reacted { mail, counts_if_new, .. } = self.known.reaction(reaction);
        let is_news = mail.iter().any(|message| self.is_new(*message));
        let is_taken =
            matches!(by, By::Replica(_, Some(at)) if offer.is_loss || self.arrives_once(at));
        let is_wrong = self.known.marks(reaction) & !self.row[self.replicas() + 1] != 0;
        let changes =
            is_news || is_wrong || !counts_if_new && (is_taken || part != before || after != front);
        changes.then_some(Effect { reaction: Some(reaction), front: after })
    }

    fn arrives_once(&self, at: usize) -> bool {
        self.known.medium != Medium::Duplicating || self.in_flight[at].is_to_itself()
    }

    fn is_new(&self, message: Message) -> bool {
        let is_there = match message.is_to_itself() {
            true => self.in_flight.iter().any(|it| it.shares_link(message)),
            false => self.known.medium == Medium::Duplicating && self.in_flight.contains(&message),
        };
        let to = usize::from(message.to);
        !is_there && !self.known.terrain.is_gone(to, self.row[to])
    }

    fn apply(&mut self, Choice { offer, by }: Choice, effect: Effect) {
        let (before, replicas) = (self.row.clone(), self.replicas());
        self.row[replicas] = effect.front;
        match by {
            By::Replica(_, Some(at))
                if offer.is_loss && !matches!(self.known.gate(&offer), Gate::WhileDown(_)) =>
            {
                let lost = self.in_flight[at];
                self.in_flight.retain(|message| *message != lost);
            }
            By::Replica(_, Some(at)) if offer.is_loss || self.arrives_once(at) => {
                _ = self.in_flight.remove(at)
            }
            By::Clocks(clocks) => {
                for me in (0..replicas).filter(|me| clocks >> me & 1 == 1) {
                    self.row[me] = self.known.tick(me, self.row[me]);
                }
            }
            By::Replica(..) | By::Front => {}
        }
        if let Some(reaction) = effect.reaction {
            if let By::Replica(me, _) = by {
                let Reacted { part, closes, .. } = *self.known.reaction(reaction);
                let is_down = !self.known.runs(me.into(), part);
                self.row[usize::from(me)] = part;
                self.in_flight
                    .retain(|it| it.to != me || !(closes || is_down && it.is_to_itself()));
            }
            for message in &self.known.reaction(reaction).mail {
                if self.is_new(*message) {
                    self.in_flight.push(*message);
                }
            }
        }
        let marks = effect.reaction.map_or(0, |it| self.known.marks(it));
        self.row[replicas + 1] = self.known.judge_step(&before, &self.row) | marks;
    }
}

impl std::fmt::Debug for Walker<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Walker").field("row", &self.row).finish_non_exhaustive()
    }
}

/// What a step changes.
#[derive(Clone, Copy)]
struct Effect {
    /// The id of its reaction. A tick has none.
    reaction: Option<u32>,
    front: u32,
}
