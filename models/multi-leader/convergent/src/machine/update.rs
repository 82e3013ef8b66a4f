//! Updates at the replica that accepts them: it decides by its own state, and answers at once.
//!
//! A client may track its causal context and send it. Then a read returns all siblings of a register, a write
//! replaces those that the client has seen, and an edit refers to the text as the client has seen it.
//! Otherwise the client is taken to have seen what the replica has.

use std::collections::BTreeSet;

use super::delivery::note;
use super::event::{Change, Event, Stamp};
use super::state::Answered;
use super::step::Turn;
use crate::{Cell, Clock, CounterRule, Kind, Limit, RegisterRule, Safeguard};
use holdfast_contract::vocabulary::{
    Author, ClientId, Context, Dot, Edit, Key, Operation, Outcome, Refusal, Request, Value,
};

/// An update's key, its change and the reply to its client; only the reply if it changes nothing.
pub(crate) type Decision = Result<(Key, Change, Outcome), Outcome>;

impl Turn<'_> {
    /// Handles a client's read of what this replica has applied.
    ///
    /// # Rule 1.2: On request to read
    /// 1. The key *shows* the first of these that its cell has: a counter with a sum, a text that ever had an element,
    ///    a set with an element, or a register with a value. A counter is answered with `Found` and its total as
    ///    decimal text, and a text or set with `Elements`.
    /// 2. Otherwise answer `Found` with the value of the sibling with the highest dot that is no deletion, if there is
    ///    one. A client that sends a context gets `Siblings` instead if the siblings have several different values.
    /// 3. If the request has a context, the reply has one: an empty one for a counter or set, and otherwise
    ///    `delivered`.
    ///
    /// On the first page.
    pub(crate) fn on_read(&mut self, client: ClientId, request: &Request) {
        let Some(key) = request.operation.key() else {
            return self.reply(client, request.id, Outcome::Refused(Refusal::Unsupported));
        };
        let cell = self.cell(key);
        if request.terms.context.is_none() {
            return self.reply(client, request.id, cell.shown());
        }
        let (outcome, known) = cell.shown_whole(self.policy, &self.replica.durable.delivered);
        self.reply_knowing(client, request.id, outcome, Some(known));
    }

    /// Handles a client's update: applies it, persists it, answers, and sends it to the others.
    ///
    /// # Rule 1.3: On request to update
    /// 1. Drop a request that is older than the client's entry in `answered`. If it is the request of that entry,
    ///    repeat the outcome, with a context as in step 6 if the entry has a dot, and otherwise with the request's
    ///    context.
    /// 2. Refuse with `Behind` if the request's context is not within `seen`. Otherwise refuse a change of members with
    ///    `ChangeImpossible`, and refuse with `AnotherKind` if the key shows another type of data. Otherwise decide the
    ///    change and the outcome, by the rule of the data type.
    /// 3. After a refusal, or if nothing changes: record the outcome in `answered` without a dot, persist, answer with
    ///    the request's context, and stop.
    /// 4. Add 1 to `taken`. The event has the dot (this replica, `taken`), the past `seen`, the request as its author,
    ///    and the outcome. Its stamp is (0, this replica), or for an insertion (`time` + 1, this replica).
    /// 5. *Apply* it, persist, send it to all others as `Events`, and answer.
    /// 6. The reply has the request's context, if there is one. For a register or text, add the dot to it. If it then
    ///    has every sibling, or every insertion and erasure of the text, reply with `delivered` instead. Otherwise a
    ///    register's context keeps only the dots of siblings.
    ///
    /// On the first page.
    pub(crate) fn on_update(&mut self, client: ClientId, request: Request) {
        if self.policy.has(Safeguard::RequestsRecognised)
            && let Some(last) = self.replica.durable.answered.get(&client)
            && last.request >= request.id
        {
            if last.request == request.id {
                let (outcome, dot) = (last.outcome.clone(), last.dot);
                let known = self.known_after(&request, dot);
                self.reply_knowing(client, request.id, outcome, known);
            }
            // ignored otherwise: the client has gone on since, so it has its answer.
            return;
        }
        let author = Author { client, request: request.id };
        match self.decide(&request.operation, request.terms.context.as_ref()) {
            Ok((key, change, outcome)) => {
                let dot = self.make(author, key, change, outcome.clone());
                let known = self.known_after(&request, Some(dot));
                self.reply_knowing(client, request.id, outcome, known);
            }
            Err(outcome) => {
                if let Operation::Add { key, amount } = &request.operation
                    && outcome == Outcome::Refused(Refusal::Unavailable)
                {
                    self.ask_for_rights(author, key, *amount);
                }
                self.on_nothing_to_change(client, request, outcome);
            }
        }
    }

    /// Makes an update, persists it and sends it to the others. Returns its name.
    pub(crate) fn make(
        &mut self,
        author: Author,
        key: Key,
        change: Change,
        outcome: Outcome,
    ) -> Dot {
        let event = self.event(author, key, change, outcome);
        let dot = event.dot;
        self.apply(&event);
        self.persist();
        self.tell(event);
        dot
    }

    /// Handles an update that changes nothing, or is refused. Its client takes the reply as final, so
    /// duplicates get the same one. An operation that this protocol does not support is refused again
    /// without being remembered. Part of rule 1.3.
    fn on_nothing_to_change(&mut self, client: ClientId, request: Request, outcome: Outcome) {
        let Request { id, terms, .. } = request;
        let may_differ = outcome != Outcome::Refused(Refusal::Unsupported);
        if may_differ && self.policy.has(Safeguard::RequestsRecognised) {
            let answered = Answered { request: id, outcome: outcome.clone(), dot: None };
            note(&mut self.replica.durable.answered, client, &answered);
            self.persist();
        }
        self.reply_knowing(client, id, outcome, terms.context);
    }

    /// The context of a client after its request, which made the update `dot` or none: everything that
    /// this replica has applied, if the client has seen everything at the key.
    fn known_after(&self, request: &Request, dot: Option<Dot>) -> Option<Context> {
        let mut known = request.terms.context.clone()?;
        match (&request.operation, dot) {
            (
                Operation::Edit { key, edit: Edit::Insert { .. } | Edit::Erase { .. } },
                Some(dot),
            ) => {
                known.insert(dot);
                if self.cell(key).text.is_known_to(&known) {
                    return Some(self.replica.durable.delivered.clone());
                }
            }
            (
                Operation::Write { key, .. }
                | Operation::Delete { key }
                | Operation::Take { key }
                | Operation::CompareAndSet { key, .. },
                Some(dot),
            ) if self.policy.register == RegisterRule::KeepAll => {
                known.insert(dot);
                let cell = self.cell(key);
                if cell.register.unknown_to(&known).is_empty() {
                    return Some(self.replica.durable.delivered.clone());
                }
                // Versions that those have replaced are gone wherever those are known.
                let kept = cell.register.versions().iter().map(|version| version.dot);
                return Some(kept.filter(|dot| known.contains(*dot)).collect());
            }
            (
                Operation::Edit { .. }
                | Operation::Write { .. }
                | Operation::Delete { .. }
                | Operation::Take { .. }
                | Operation::Read { .. }
                | Operation::Add { .. }
                | Operation::CompareAndSet { .. }
                | Operation::AddReplica(_)
                | Operation::RemoveReplica(_)
                | Operation::Clear
                | Operation::Transact { .. }
                | Operation::Certify(_)
                | Operation::Custom(_),
                _,
            ) => {}
        }
        Some(known)
    }

    /// The change that `operation` makes on this replica, for a client with the context `known`, if it
    /// sends one; or the reply if it changes nothing.
    fn decide(&self, operation: &Operation, known: Option<&Context>) -> Decision {
        if self.policy.has(Safeguard::ClientsAheadRefused)
            && known.is_some_and(|known| !known.is_subset(&self.replica.durable.seen))
        {
            return Err(Outcome::Refused(Refusal::Behind));
        }
        match operation {
            Operation::Write { key, value } => {
                self.decide_write(key, Some(value.clone()), Outcome::Done, known)
            }
            Operation::Delete { key } => self.decide_write(key, None, Outcome::Done, known),
            Operation::CompareAndSet { key, expected, value } => {
                if self.compared(key, known) != Outcome::Found(expected.clone()) {
                    return Err(Outcome::Swapped(false));
                }
                self.decide_write(key, Some(value.clone()), Outcome::Swapped(true), None)
            }
            Operation::Add { key, amount } => self.decide_addition(key, *amount),
            Operation::AddReplica(_) | Operation::RemoveReplica(_) => {
                Err(Outcome::Refused(Refusal::ChangeImpossible))
            }
            Operation::Read { key } => Err(self.cell(key).shown()),
            Operation::Edit { key, edit } => self.decide_edit(key, edit, known),
            Operation::Take { key } => self.decide_taking(key, known),
            // Another replica may hold keys that this one does not know of.
            Operation::Clear => Err(Outcome::Refused(Refusal::Unsupported)),
            // Other replicas would receive the change of each key separately.
            Operation::Transact { .. } | Operation::Certify(_) | Operation::Custom(_) => {
                Err(Outcome::Refused(Refusal::Unsupported))
            }
        }
    }

    fn decide_write(
        &self,
        key: &Key,
        value: Option<Value>,
        outcome: Outcome,
        known: Option<&Context>,
    ) -> Decision {
        if let Some(refusal) = self.refusal(key, Kind::Register) {
            return Err(Outcome::Refused(refusal));
        }
        let beside = match known {
            Some(known) if self.policy.register == RegisterRule::KeepAll => {
                let register = self.cell(key).register;
                let unknown = register.unknown_to(known);
                if unknown.is_empty() || self.policy.has(Safeguard::VersionsToldApart) {
                    unknown
                } else {
                    register.unknown_to(&Context::default())
                }
            }
            Some(_) | None => BTreeSet::new(),
        };
        let change = if beside.is_empty() {
            Change::Write(value)
        } else {
            Change::Replace { value, beside }
        };
        Ok((key.clone(), change, outcome))
    }

    /// The value that a compare-and-set compares with: what its client is shown. If that is the expected
    /// value, there is nothing else, and it may be replaced.
    fn compared(&self, key: &Key, known: Option<&Context>) -> Outcome {
        let cell = self.cell(key);
        match known {
            Some(_) => cell.shown_whole(self.policy, &self.replica.durable.delivered).0,
            None => Outcome::Found(cell.value()),
        }
    }

    /// A client that takes a value is told of it, and so has seen it.
    fn decide_taking(&self, key: &Key, known: Option<&Context>) -> Decision {
        let cell = self.cell(key);
        let Some(known) = known else {
            return self.decide_write(key, None, Outcome::Found(cell.value()), None);
        };
        let (found, told) = cell.shown_whole(self.policy, &self.replica.durable.delivered);
        if found == Outcome::Found(None) {
            // Nothing is there to take, and no replica has to hear of that.
            return Err(found);
        }
        let mut known = known.clone();
        known.merge(&told);
        self.decide_write(key, None, found, Some(&known))
    }

    /// Why data of `kind` cannot be written to `key`, if it cannot.
    pub(crate) fn refusal(&self, key: &Key, kind: Kind) -> Option<Refusal> {
        match (self.cell(key).kind(), kind) {
            (None, _) => None,
            (Some(found), wanted) if found == wanted => None,
            (Some(Kind::Register | Kind::Counter | Kind::Set | Kind::Text), _) => {
                Some(Refusal::AnotherKind)
            }
        }
    }

    /// # Rule 3.2: Counters
    /// 1. `Add` makes the change `Bring`: this replica's sum, with the amount added to `plus`, or its magnitude to
    ///    `minus` if it is negative. The outcome is `Counted` with the new total over all replicas. Refuse with
    ///    `OutOfRange` if that total is no `i64`.
    /// 2. To apply it, raise both parts of its maker's sum to those of the change.
    ///
    /// # Other settings
    /// - `counter additions`: the change is `Add`, which is added to its maker's sum.
    /// - `counter larger-total`, `counter sum-of-totals`: as `additions`, and 5.1 keeps the counter with the larger
    ///   total, or adds the two.
    /// - `limit checked`: a negative amount is refused with `Unavailable` if the total would fall below 0.
    /// - `limit escrow`: as `checked`, with this replica's rights in place of the total: its own sum, plus what it was
    ///   given, less what it gave. It then sends `Want` (5.2) to each replica with rights.
    fn decide_addition(&self, key: &Key, amount: i64) -> Decision {
        let cell = self.cell(key);
        let total = cell.counter.total() + i128::from(amount);
        let Ok(value) = i64::try_from(total) else {
            return Err(Outcome::Refused(Refusal::OutOfRange));
        };
        if let Some(refusal) = self.refusal(key, Kind::Counter) {
            return Err(Outcome::Refused(refusal));
        }
        let is_short = match self.policy.limit {
            Limit::None => false,
            Limit::Checked => total < 0,
            Limit::Escrow => cell.counter.rights(self.me) + i128::from(amount) < 0,
        };
        if amount < 0 && is_short {
            return Err(Outcome::Refused(Refusal::Unavailable));
        }
        let change = match self.policy.counter {
            CounterRule::PerReplica => Change::Bring(cell.counter.of(self.me).with(amount)),
            CounterRule::Additions | CounterRule::LargerTotal | CounterRule::SumOfTotals => {
                Change::Add(amount)
            }
        };
        Ok((key.clone(), change, Outcome::Counted(value)))
    }

    fn event(&mut self, author: Author, key: Key, change: Change, outcome: Outcome) -> Event {
        let stamp = Stamp { time: self.time(&change), replica: self.me };
        let durable = &mut self.replica.durable;
        durable.taken += 1;
        let dot = Dot { replica: self.me, counter: durable.taken };
        let past = durable.seen.clone();
        Event { dot, past, stamp, author, outcome, key, change }
    }

    /// The time of an update that is made now.
    fn time(&self, change: &Change) -> u64 {
        let after_all = self.replica.durable.time.saturating_add(1);
        if change.is_insertion() {
            return after_all;
        }
        let RegisterRule::LastWriter { clock, .. } = self.policy.register else { return 0 };
        match clock {
            Clock::Wall => self.now.0,
            Clock::Lamport => after_all,
            Clock::Hybrid => after_all.max(self.now.0),
        }
    }

    pub(crate) fn cell(&self, key: &Key) -> Cell {
        self.replica.durable.cells.get(key).cloned().unwrap_or_default()
    }
}
