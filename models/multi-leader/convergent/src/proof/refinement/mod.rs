//! The refinement mapping: it connects the implementation to the abstract protocol of the
//! convergence theorem. Each step of the state machine is translated into the theorem's actions,
//! and states and messages into its relations. The theorem then determines whether those actions
//! are allowed.
//!
//! `item` translates the data stored at each key, and `things` represents updates, stored data and
//! replies as objects of the theorem. `merge` checks the merging of complete states separately,
//! because the theorem has no action for it.

mod item;
pub(crate) mod merge;
mod things;

use std::collections::BTreeSet;
use std::sync::LazyLock;

use holdfast_cluster::{Handled, Place};
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{Author, Dot, Edit, Key, Operation, Outcome, Request};
use holdfast_prove::refinement::{Refinement, Side, Thing};

use super::CONVERGENCE;
use crate::{
    Answered, Cell, Change, Convergent, Delivery, Durable, Event, Kind, Message, RegisterRule,
};
use holdfast_theorems::convergent::state::OWN;
use item::{Item, Slot};
use things::Things;

static REFINEMENT: LazyLock<Result<Refinement, String>> =
    LazyLock::new(|| Refinement::of(&CONVERGENCE, OWN));

impl Convergent {
    /// Whether the theorem allows `step`.
    pub(crate) fn theorem_allows(step: &Handled<'_, Self>) -> Result<(), String> {
        let empty = Durable::default();
        let was = step.before.disk.synced.as_deref().unwrap_or(&empty);
        let is = step.after.disk.synced.as_deref().ok_or("its disk has lost synced data")?;
        if let Some((_, Message::Relay(told))) = step.message() {
            // In a ring or a star, a replica that has restarted may relay its state. The theorem
            // has no action for that.
            return merge::is_right(step.protocol, [&was.told(), told], &is.cells);
        }
        let things =
            Things::new(REFINEMENT.as_ref()?.account(step.is_told), step.protocol, step.me);
        let heard = match step.input {
            Some(Input::Message { message, .. }) => events_in(message),
            Some(Input::Request { .. } | Input::Timeout(_)) | None => &[],
        };
        let known = kept(step.before).chain(heard).collect();
        let sent = step.sent.iter().flat_map(|(_, message)| events_in(message));
        let claimed = kept(step.after).chain(sent).collect();
        Step { step, was, is, known, claimed, things }.judge()
    }
}

/// The updates in a message. Other messages claim nothing, so no guard can rely on them.
fn events_in(message: &Message) -> &[Event] {
    match message {
        Message::Events(events) => events,
        Message::Have(_)
        | Message::State(_)
        | Message::Want(_)
        | Message::Recovery(_)
        | Message::Relay(_)
        | Message::Inspect
        | Message::Inspected(_) => &[],
    }
}

/// The updates that a replica keeps: for others, or until their turn.
fn kept(place: &Place<Convergent>) -> impl Iterator<Item = &Event> {
    let waiting = place.process.iter().flat_map(|process| process.replica.waiting.values());
    let synced = place.disk.synced.iter().flat_map(|disk| disk.events.iter());
    synced.map(|(_, event)| event).chain(waiting)
}

/// A step of one replica. Its own relations are those of its synced disk.
struct Step<'a> {
    step: &'a Handled<'a, Convergent>,
    was: &'a Durable,
    is: &'a Durable,
    /// The updates that it keeps before the step, or hears of.
    known: BTreeSet<&'a Event>,
    /// The updates that it keeps after the step, or sends.
    claimed: BTreeSet<&'a Event>,
    things: Things<'a>,
}

impl<'a> Step<'a> {
    fn judge(mut self) -> Result<(), String> {
        let applied = self.applied();
        applied.iter().for_each(|event| self.apply(event));
        for (client, reply) in self.step.replies {
            self.reply(
                Author { client: *client, request: reply.request },
                &reply.outcome,
                &applied,
            )?;
        }
        let left = self.left(!applied.is_empty());
        left.iter().for_each(|event| self.omit(event));
        // A claim that it knew before needs no judgement.
        for event in self.claimed.difference(&self.known).copied().collect::<Vec<_>>() {
            self.show_update(Side::After, event);
        }
        self.show_disks(&applied);
        if let Some((_, request)) = self.request() {
            applied.iter().for_each(|event| self.things.fix_meant(request, event));
        }
        self.things.judge(&[applied, left].concat())
    }

    fn request(&self) -> Option<(Author, &'a Request)> {
        let Some(Input::Request { from, request }) = self.step.input else { return None };
        Some((Author { client: *from, request: request.id }, request))
    }

    /// The updates that it makes or newly applies, causes first.
    fn applied(&self) -> Vec<&'a Event> {
        let is_new = |event: &&Event| {
            self.is.delivered.contains(event.dot) && !self.was.delivered.contains(event.dot)
        };
        let mut applied: Vec<_> = self.known.iter().copied().filter(is_new).collect();
        let is_made = |event: &&Event| event.dot.replica == self.step.me;
        applied.extend(self.claimed.difference(&self.known).copied().filter(is_made));
        let dots: Vec<_> = applied.iter().map(|event| event.dot).collect();
        applied.sort_by_key(|event| dots.iter().filter(|dot| event.past.contains(**dot)).count());
        applied
    }

    fn apply(&mut self, event: &'a Event) {
        let (update, name) = (self.things.update(event), self.things.name(event.dot));
        self.things.name_parts(event);
        if self.known.contains(event) {
            self.show_update(Side::Before, event);
        } else {
            let reply = self.things.reply(event.author, &event.outcome);
            if self.is_asked_for(event) {
                self.things.fix("serves", &[update, reply]);
            }
            self.things.take("make", &[update, name, reply]);
        }
        let slot = self.slot(event);
        self.things.take("receive", &[update, name, slot]);
    }

    fn slot(&mut self, event: &'a Event) -> Thing {
        let slot = Item::of(event).and_then(|item| item.slot(self.step.protocol.register));
        self.things.slot(slot.unwrap_or(Slot::register(&event.key)))
    }

    /// The updates that it hears of and does not apply, and those that wait if it `applies` any.
    /// The theorem knows neither FIFO order nor recovery.
    fn left(&self, applies: bool) -> Vec<&'a Event> {
        let is_announcing = self.step.before.process.iter().any(|it| it.replica.is_announcing());
        let is_judged =
            self.step.is_obliged && self.step.protocol.delivery != Delivery::Fifo && !is_announcing;
        let heard =
            self.step.message().filter(|_| is_judged).map_or(&[][..], |(_, it)| events_in(it));
        let waiting = kept(self.step.before).filter(|_| applies && !heard.is_empty());
        let taken = heard.iter().filter(|it| !self.has_overflowed(it, heard.len()));
        taken.chain(waiting).filter(|it| !self.is.delivered.contains(it.dot)).collect()
    }

    /// Whether `event`, one of `heard` in a message, came before its causes and found no room to
    /// wait. For the theorem, it was lost on its way.
    fn has_overflowed(&self, event: &Event, heard: usize) -> bool {
        let (before, policy) = (self.step.before, self.step.protocol);
        let waiting = before.process.as_ref().map_or(0, |it| it.replica.waiting.len());
        policy.delivery == Delivery::Causal
            && policy.batch <= 2
            && waiting + heard > policy.batch.into()
            && !event.past.is_subset(&self.was.delivered)
            && !self.claimed.contains(event)
    }

    fn omit(&mut self, event: &'a Event) {
        let (update, name) = (self.things.update(event), self.things.name(event.dot));
        self.things.name_parts(event);
        self.show_update(Side::Before, event);
        let slot = self.slot(event);
        self.things.account.omit("receive", &[self.things.me, update, name, slot]);
    }

    /// Whether `event` has the author, key and value of the request. A gift of rights has none.
    fn is_asked_for(&self, event: &Event) -> bool {
        let Some((author, Request { operation, .. })) = self.request() else {
            return matches!(event.change, Change::Give { .. });
        };
        let own = |cell: &Cell| cell.counter.of(self.step.me).total();
        let fits = match (operation, &event.change) {
            (
                Operation::Write { value: asked, .. }
                | Operation::CompareAndSet { value: asked, .. },
                Change::Write(value) | Change::Replace { value, .. } | Change::Clear { value, .. },
            ) => value.as_ref() == Some(asked),
            (
                Operation::Delete { .. } | Operation::Take { .. },
                Change::Write(value) | Change::Replace { value, .. } | Change::Clear { value, .. },
            ) => value.is_none(),
            (Operation::Add { key, amount }, Change::Bring(sum)) => {
                sum.total() == self.was.cells.get(key).map_or(0, own) + i128::from(*amount)
            }
            (Operation::Edit { edit, .. }, change) => match (edit, change) {
                (Edit::Include(asked), Change::Include(element))
                | (Edit::Exclude(asked), Change::Exclude { element, .. })
                | (Edit::Insert { element: asked, .. }, Change::Insert { element, .. }) => {
                    asked == element
                }
                (edit, change) => matches!((edit, change), (Edit::Erase { .. }, Change::Erase(_))),
            },
            _ => false,
        };
        fits && event.author == author && operation.key() == Some(&event.key)
    }

    fn reply(
        &mut self,
        author: Author,
        outcome: &Outcome,
        applied: &[&Event],
    ) -> Result<(), String> {
        let asked = self.request().filter(|(by, _)| *by == author);
        let (_, request) = asked.ok_or("it answers a request that has not just arrived")?;
        let (is_update, key) = (request.operation.is_update(), request.operation.key());
        if is_update && (has_effect(outcome) || !applied.is_empty()) {
            let kept =
                self.was.answered.get(&author.client).filter(|it| it.request == author.request);
            let dot = applied.first().map(|event| event.dot).or(kept.and_then(|it| it.dot));
            let name = self.things.name(dot.unwrap_or(self.was.delivered.next(self.step.me)));
            let reply = self.things.reply(author, outcome);
            self.things.take("acknowledge", &[reply, name]);
        } else if let Some(key) =
            key.filter(|_| !is_update && !matches!(outcome, Outcome::Refused(_)))
        {
            self.read(author, request, key, outcome);
        }
        Ok(())
    }

    /// The total of a counter is not compared, nor is the order of a text, or a key of several
    /// types.
    fn read(&mut self, author: Author, request: &Request, key: &'a Key, outcome: &Outcome) {
        let kind = self.is.cells.get(key).and_then(Cell::kind).unwrap_or(Kind::Register);
        if kind == Kind::Counter || self.is.cells.get(key).is_some_and(Cell::is_mixed) {
            return;
        }
        let reply = self.things.read(author, outcome, key, kind);
        let values = match outcome {
            Outcome::Found(value) => value.as_slice(),
            Outcome::Siblings(values) | Outcome::Elements(values) => values,
            _ => &[],
        };
        for value in values {
            let value = self.things.value(value);
            self.things.fix("lists", &[reply, value]);
        }
        let picks_one = kind == Kind::Register
            && self.step.protocol.register == RegisterRule::KeepAll
            && request.terms.context.is_none();
        if !picks_one {
            self.things.fix("whole", &[reply]);
        }
        self.things.take("read", &[reply]);
    }

    fn show_update(&mut self, side: Side, event: &'a Event) {
        let update = self.things.update(event);
        self.things.account.show(side, "made", &[update]);
        self.show_done(side, event.author, &event.outcome, event.dot);
    }

    fn show_done(&mut self, side: Side, author: Author, outcome: &Outcome, dot: Dot) {
        let (reply, name) = (self.things.reply(author, outcome), self.things.name(dot));
        self.things.account.show(side, "done", &[reply, name]);
    }

    /// Shows both disks, at the keys that the step changes or is about.
    fn show_disks(&mut self, applied: &[&'a Event]) {
        let (was, is, me) = (self.was, self.is, self.things.me);
        let all = was.cells.iter().chain(is.cells.iter()).map(|(key, _)| key);
        let mut keys: BTreeSet<_> =
            all.filter(|it| was.cells.get(it) != is.cells.get(it)).collect();
        keys.extend(applied.iter().map(|event| &event.key));
        keys.extend(self.request().and_then(|(_, request)| request.operation.key()));
        let sides = [(Side::Before, was), (Side::After, is)];
        for (side, disk) in sides {
            let cells = keys.iter().filter_map(|key| Some((*key, disk.cells.get(key)?)));
            for item in cells.flat_map(|(key, cell)| Item::all(key, cell)) {
                let competes = item.slot(self.step.protocol.register).is_some();
                let item = self.things.item(item);
                self.things.account.show(
                    side,
                    if competes { "shows" } else { "contains" },
                    &[me, item],
                );
            }
            for (client, Answered { request, outcome, dot }) in disk.answered.iter() {
                let author = Author { client: *client, request: *request };
                dot.iter().for_each(|dot| self.show_done(side, author, outcome, *dot));
            }
            // A tombstone says nothing once its addition has arrived.
            for (dot, _) in disk.removed.iter().filter(|(dot, _)| !disk.delivered.contains(**dot)) {
                let name = self.things.name(*dot);
                self.things.account.show(side, "removed", &[me, name]);
            }
            self.things.name_ends(&disk.delivered);
            self.things.name(Dot { replica: self.step.me, counter: disk.taken });
        }
        for id in self.step.protocol.ids() {
            for counter in was.delivered.counter(id) + 1..=is.delivered.counter(id) + 1 {
                self.things.name(Dot { replica: id, counter });
            }
        }
        // Last, because it speaks of all names.
        for (side, disk) in sides {
            for (dot, name) in &self.things.names {
                if dot.counter > 0 && disk.delivered.contains(*dot) {
                    self.things.account.show(side, "applied", &[me, *name]);
                }
                if dot.replica == self.step.me && dot.counter <= disk.taken {
                    self.things.account.show(side, "used", &[me, *name]);
                }
            }
        }
    }
}

/// Whether the reply to an update says that it has taken effect.
const fn has_effect(outcome: &Outcome) -> bool {
    !matches!(outcome, Outcome::Refused(_) | Outcome::Swapped(false) | Outcome::Found(None))
}
