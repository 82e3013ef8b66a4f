//! Represents each update, stored item and reply of a step as an abstract object (a `Thing`) of the
//! convergence theorem. This module also states the fixed relations between these objects, which no
//! action changes. The proof relies on these relations without checking them.

use std::collections::BTreeMap;
use std::fmt;

use holdfast_contract::vocabulary::{
    Author, Context, Dot, Key, Outcome, ReplicaId, Request, Value,
};
use holdfast_prove::refinement::{Account, Side, Thing};

use super::item::{Item, Slot};
use crate::proof::{Replica, Update};
use crate::{Change, Convergent, Delivery, Event, Kind, RegisterRule};
use holdfast_theorems::convergent::state;

/// The account of a step, with the things that it has named.
pub(super) struct Things<'a> {
    pub(super) account: Account<'a>,
    policy: &'a Convergent,
    id: ReplicaId,
    pub(super) me: Thing,
    pub(super) names: BTreeMap<Dot, Thing>,
    updates: BTreeMap<&'a Event, Thing>,
    items: BTreeMap<Item<'a>, Thing>,
    /// Replies to reads, with the data that they are about.
    reads: Vec<(Thing, &'a Key, Kind)>,
}

/// A thing with its words.
#[derive(Hash)]
enum Named<'a> {
    Update(&'a Event),
    Reply(Author, &'a Outcome, Option<Kind>),
}

impl fmt::Display for Named<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Update(event) => write!(f, "the update {} of {}", event.dot, event.key),
            Self::Reply(Author { client, request }, outcome, _) => {
                write!(f, "the reply \"{outcome}\" to request {} of {client}", request.0)
            }
        }
    }
}

impl<'a> Things<'a> {
    pub(super) fn new(mut account: Account<'a>, policy: &'a Convergent, id: ReplicaId) -> Self {
        let me = account.thing::<Replica>(id);
        let (names, updates, items, reads) = Default::default();
        Self { account, policy, id, me, names, updates, items, reads }
    }

    pub(super) fn name(&mut self, dot: Dot) -> Thing {
        *self.names.entry(dot).or_insert_with(|| self.account.thing::<state::Name>(dot))
    }

    /// Names the ends and gaps of `context`. The dots before them are in it, and decide no guard.
    pub(super) fn name_ends(&mut self, context: &Context) {
        for replica in context.replicas() {
            for counter in context.counter(replica).max(1)..=context.latest(replica) {
                self.name(Dot { replica, counter });
            }
        }
    }

    pub(super) fn update(&mut self, event: &'a Event) -> Thing {
        *self
            .updates
            .entry(event)
            .or_insert_with(|| self.account.thing::<Update>(Named::Update(event)))
    }

    pub(super) fn item(&mut self, item: Item<'a>) -> Thing {
        self.name(item.origin());
        *self.items.entry(item).or_insert_with_key(|it| self.account.thing::<state::Item>(it))
    }

    pub(super) fn slot(&mut self, slot: Slot<'_>) -> Thing {
        self.account.thing::<state::Slot>(slot)
    }

    /// The reply to an update.
    pub(super) fn reply(&mut self, author: Author, outcome: &Outcome) -> Thing {
        self.account.thing::<state::Reply>(Named::Reply(author, outcome, None))
    }

    /// The reply to a read of the data of `kind` at `key`.
    pub(super) fn read(
        &mut self,
        author: Author,
        outcome: &Outcome,
        key: &'a Key,
        kind: Kind,
    ) -> Thing {
        let reply = self.account.thing::<state::Reply>(Named::Reply(author, outcome, Some(kind)));
        self.reads.push((reply, key, kind));
        reply
    }

    pub(super) fn value(&mut self, value: &Value) -> Thing {
        self.account.thing::<state::Value>(value)
    }

    /// `relation` is fixed, and holds for `things`.
    pub(super) fn fix(&mut self, relation: &str, things: &[Thing]) {
        self.account.show(Side::Before, relation, things);
    }

    /// The replica takes `action`.
    #[track_caller]
    pub(super) fn take(&mut self, action: &str, arguments: &[Thing]) {
        self.account.take(action, &[&[self.me], arguments].concat());
    }

    /// Says which of the items so far `request` asks to take away by `event`.
    pub(super) fn fix_meant(&mut self, request: &Request, event: &Event) {
        let reply = self.reply(event.author, &event.outcome);
        for (_, item) in
            self.items.iter().filter(|(item, _)| item.is_meant_by(request, event, self.policy))
        {
            self.account.show(Side::Before, "means", &[reply, *item]);
        }
    }

    /// Names what `event` speaks of.
    pub(super) fn name_parts(&mut self, event: &'a Event) {
        self.name_ends(&event.past);
        Item::of(event).map(|item| self.item(item));
        for dot in removed_by(event) {
            self.name(*dot);
        }
    }

    /// Adds the fixed relations of all items and names and of the `applied` events, and judges the
    /// step.
    pub(super) fn judge(mut self, applied: &[&'a Event]) -> Result<(), String> {
        applied.iter().for_each(|event| self.fix_update(event));
        let Self { mut account, policy, id, me, names, items, reads, .. } = self;
        for (_, name) in names.iter().filter(|(dot, _)| dot.replica == id) {
            account.show(Side::Before, "owns", &[me, *name]);
        }
        let rule = policy.register;
        for (item, thing) in &items {
            account.map("origin", *thing, names[&item.origin()]);
            if let Some(slot) = item.slot(rule) {
                let slot = account.thing::<state::Slot>(slot);
                account.show(Side::Before, "at", &[*thing, slot]);
                for (_, other) in items.iter().filter(|(it, _)| item.rank(rule) <= it.rank(rule)) {
                    account.show(Side::Before, "loses", &[*thing, *other]);
                }
            }
            for (reply, ..) in reads.iter().filter(|it| (it.1, it.2) == (item.key, item.kind())) {
                account.show(Side::Before, "about", &[*reply, *thing]);
                if let Some(value) = item.value() {
                    let value = account.thing::<state::Value>(value);
                    account.show(Side::Before, "has", &[*thing, value]);
                }
            }
        }
        account.judge(me)
    }

    fn fix_update(&mut self, event: &'a Event) {
        let (update, rule) = (self.update(event), self.policy.register);
        let is_write = matches!(event.change, Change::Write(_) | Change::Replace { .. });
        let may_replace = matches!(event.change, Change::Erase(_) | Change::Clear { .. })
            || is_write && rule == RegisterRule::KeepAll;
        if may_replace || self.policy.delivery == Delivery::Causal {
            self.fix("waits", &[update]);
        }
        let mut fix = |relation, thing| self.account.show(Side::Before, relation, &[update, thing]);
        fix("named", self.names[&event.dot]);
        let past =
            self.names.iter().filter(|(dot, _)| dot.counter > 0 && event.past.contains(**dot));
        past.for_each(|(_, name)| fix("past", *name));
        removed_by(event).iter().for_each(|dot| fix("removes", self.names[dot]));
        let replaced =
            self.items.iter().filter(|(item, _)| item.is_replaced_by(event, self.policy));
        replaced.for_each(|(_, item)| fix("replaces", *item));
        if let Some(item) = Item::of(event) {
            fix(if item.slot(rule).is_some() { "writes" } else { "adds" }, self.items[&item]);
        }
    }
}

fn removed_by(event: &Event) -> &[Dot] {
    if let Change::Exclude { additions, .. } = &event.change { additions } else { &[] }
}
