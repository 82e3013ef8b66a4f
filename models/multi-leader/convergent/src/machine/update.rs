//! Handles client requests. The replica that receives a request decides it from its own state, and
//! answers without waiting for other replicas.
//!
//! A client may track its causal context (the updates that it has seen) and send it with each
//! request. In that case a read returns all concurrent versions (siblings) of a register, a write
//! replaces only the siblings that the client has seen, and positions in a text refer to the text
//! as the client saw it. A client that sends no context is assumed to have seen everything that the
//! replica has applied.

use std::collections::BTreeSet;

use super::delivery::note;
use super::event::{Change, Event, Stamp};
use super::incarnation::unmarked;
use super::state::Answered;
use super::step::StepContext;
use crate::{Cell, Clock, CounterRule, Kind, Limit, RegisterRule, Safeguard};
use holdfast_contract::vocabulary::{
    Author, ClientId, Context, Dot, Edit, Key, Operation, Outcome, Refusal, Request, Value,
};

/// The result of deciding an update request: `Ok` with the key, the change and the outcome for the
/// client, or `Err` with only the outcome if the request is refused or changes nothing.
pub(crate) type Decision = Result<(Key, Change, Outcome), Outcome>;

impl StepContext<'_> {
    /// Answers a client's read from the updates that this replica has applied.
    ///
    /// # Core rule 1.2: On request to read
    /// 1. Determine the key's *visible type*. It is the first of these that the key holds: a
    ///    counter with an update that was not deleted, a text or a set with an element, or a
    ///    register with a value. But if the key holds several types and the request has a context,
    ///    answer `Siblings` with the values of all types. A text counts as one value.
    /// 2. For a counter, answer `Found` with its total as decimal text. For a text or a set, answer
    ///    `Elements`.
    /// 3. For any other key, read the register's siblings, ignoring deletions. Answer `Found` with
    ///    the value of the sibling that has the highest dot, or without a value if there is no
    ///    sibling. But if the request has a context and the siblings have different values, answer
    ///    `Siblings` with those values.
    /// 4. The reply has a context only if the request has one. If the key holds only a counter or
    ///    only a set, that context is empty. In all other cases it is `delivered`, also for a
    ///    text whose elements are all erased.
    pub(crate) fn on_read(&mut self, client: ClientId, request: &Request) {
        let Some(key) = request.operation.key() else {
            return self.reply(client, request.id, Outcome::Refused(Refusal::Unsupported));
        };
        let cell = self.cell(key);
        if request.terms.context.is_none() {
            return self.reply(client, request.id, cell.shown());
        }
        let (outcome, known) = cell.shown_whole(self.policy, &self.replica.durable.delivered);
        let known = self.replica.durable.marked(known);
        self.reply_with_context(client, request.id, outcome, Some(known));
    }

    /// Handles a client's update: applies it, persists it, sends it to the other replicas, and
    /// answers the client.
    ///
    /// # Core rule 1.3: On request to update
    /// 1. Look up the client's last request in `answered`. If the request is older than the
    ///    recorded one, drop it. If it is the recorded request, it is a retry: send the recorded
    ///    outcome again, and stop. If the recorded request created an event, compute the context of
    ///    that reply as for a new update (steps 6 and 7). Otherwise, return the request's context
    ///    unchanged.
    /// 2. Refuse with `Behind` if the client has seen updates that this replica lacks, that is, if
    ///    the request's context is not a subset of `seen`. Otherwise, refuse a membership change
    ///    with `ChangeImpossible`. Refuse with `AnotherKind` if the key's visible type is not the
    ///    one that the operation needs, for example an `Add` on a set. Otherwise, compute the
    ///    change and the outcome by the rule for the data type.
    /// 3. If the request is refused or changes nothing, create no event. Record the outcome in
    ///    `answered`, without a dot. Then persist, answer with the request's context unchanged, and
    ///    stop.
    /// 4. Set `taken := taken + 1`. Create an event with the change, the outcome, the request as
    ///    its `author`, `dot := (me, taken)` and `past := seen`. Its stamp is `(time + 1, me)` for
    ///    an insertion into a text, and `(0, me)` otherwise.
    /// 5. *Apply* the event, persist, send the event to all other replicas in `Events`, and answer
    ///    the client.
    /// 6. The reply has a context only if the request has one. For a counter or a set, it is the
    ///    request's context. For a register or a text, it is the request's context plus the new
    ///    event's dot, adjusted as the next step describes.
    /// 7. If the reply's context contains every sibling of the register, or every insertion and
    ///    erasure of the text, the client is up to date on this key: replace the context by
    ///    `delivered`. Otherwise, for a register, keep only the dots of siblings in the context.
    pub(crate) fn on_update(&mut self, client: ClientId, request: Request) {
        if self.is_duplicate(client, &request) {
            return;
        }
        let author = Author { client, request: request.id };
        match self.decide(&request.operation, request.terms.context.as_ref()) {
            Ok((key, change, outcome)) => {
                let dot = self.make(author, key, change, outcome.clone());
                let known = self.known_after(&request, dot);
                self.reply_with_context(client, request.id, outcome, known);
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

    /// Whether this request, or a later one of the same client, was decided. The client's latest
    /// request is answered again.
    fn is_duplicate(&mut self, client: ClientId, request: &Request) -> bool {
        if self.policy.has(Safeguard::RequestsRecognised)
            && let Some(last) = self.replica.durable.answered.get(&client)
            && last.request >= request.id
        {
            if last.request == request.id {
                let (outcome, sent) = (last.outcome.clone(), &request.terms.context);
                let known = match last.dot {
                    Some(dot) if !self.is_outdated(sent.as_ref()) => self.known_after(request, dot),
                    Some(_) | None => sent.clone(),
                };
                self.reply_with_context(client, request.id, outcome, known);
            }
            return true;
        }
        false
    }

    /// Creates an update, applies and persists it, and sends it to the other replicas. Returns the
    /// update's id.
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

    /// Answers an update request that is refused or changes nothing. Part of rule 1.3.
    ///
    /// The client treats the reply as final, so the outcome is recorded and a duplicate of the
    /// request gets the same one. `Unsupported` need not be recorded, because a duplicate would be
    /// refused in the same way.
    fn on_nothing_to_change(&mut self, client: ClientId, request: Request, outcome: Outcome) {
        let Request { id, terms, .. } = request;
        let may_differ = outcome != Outcome::Refused(Refusal::Unsupported);
        if may_differ && self.policy.has(Safeguard::RequestsRecognised) {
            let answered = Answered { request: id, outcome: outcome.clone(), dot: None };
            note(&mut self.replica.durable.answered, client, &answered);
            self.persist();
        }
        self.reply_with_context(client, id, outcome, terms.context);
    }

    /// The causal context to return to the client whose `request` has created the update `dot`.
    fn known_after(&self, request: &Request, dot: Dot) -> Option<Context> {
        let sent = unmarked(request.terms.context.as_ref()?);
        Some(self.replica.durable.marked(self.seen_after(&request.operation, sent, dot)))
    }

    /// # Rule 4.6: Contexts of clients after a recovery
    /// 1. The *marker* of an incarnation is the dot `(replica, 2⁴⁷ + generation)`. Add the markers
    ///    of `incarnations` to the context of each reply, unless that context is empty. Ignore the
    ///    markers of a request's context in all other rules.
    /// 2. A request's context is *outdated* if it lacks the marker of an incarnation, but has a dot
    ///    of that replica whose counter is at least `first`.
    /// 3. Refuse an update with an outdated context with `Behind` (step 2 of rule 1.3). Return
    ///    such a context unchanged, also in the answer to a retry.
    fn is_outdated(&self, sent: Option<&Context>) -> bool {
        sent.is_some_and(|sent| self.replica.durable.is_outdated(sent))
    }

    /// The updates that a client has seen once its `operation` has created the update `dot`.
    ///
    /// If the client has now seen every update of the key, that is everything that this replica has
    /// applied.
    fn seen_after(&self, operation: &Operation, mut known: Context, dot: Dot) -> Context {
        match operation {
            Operation::Edit { key, edit: Edit::Insert { .. } | Edit::Erase { .. } } => {
                known.insert(dot);
                if self.cell(key).text.is_known_to(&known) {
                    return self.replica.durable.delivered.clone();
                }
            }
            Operation::Write { key, .. }
            | Operation::Delete { key }
            | Operation::Take { key }
            | Operation::CompareAndSet { key, .. }
                if self.policy.register == RegisterRule::KeepAll =>
            {
                known.insert(dot);
                let cell = self.cell(key);
                // Elements remain only if the client has not seen them.
                if cell.set.is_used() || cell.text.is_used() {
                    return known;
                }
                if cell.register.unknown_to(&known).is_empty() {
                    return self.replica.durable.delivered.clone();
                }
                // The context needs only the ids of the current versions. Any replica that has one
                // of these versions has already dropped the older versions that it replaced.
                let kept = cell.register.versions().iter().map(|version| version.dot);
                return kept.filter(|dot| known.contains(*dot)).collect();
            }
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
            | Operation::Custom(_)
            | Operation::Timed(_) => {}
        }
        known
    }

    /// Decides what `operation` changes at this replica, and what the client is answered. `sent`
    /// is the client's causal context, if it has one.
    fn decide(&self, operation: &Operation, sent: Option<&Context>) -> Decision {
        if self.is_outdated(sent) {
            return Err(Outcome::Refused(Refusal::Behind));
        }
        let updates = sent.map(unmarked);
        let known = updates.as_ref();
        if self.policy.has(Safeguard::ClientsAheadRefused)
            && known.is_some_and(|known| !known.is_subset(&self.replica.durable.seen))
        {
            return Err(Outcome::Refused(Refusal::Behind));
        }
        match operation {
            Operation::Write { key, value } => {
                self.decide_overwrite(key, Some(value.clone()), known)
            }
            Operation::Delete { key } => self.decide_overwrite(key, None, known),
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
            // `Clear` cannot delete every key, because another replica may hold keys that this
            // replica has not received yet.
            Operation::Clear => Err(Outcome::Refused(Refusal::Unsupported)),
            // A transaction would not be atomic, because other replicas would receive the change of
            // each key separately.
            Operation::Transact { .. }
            | Operation::Certify(_)
            | Operation::Custom(_)
            | Operation::Timed(_) => Err(Outcome::Refused(Refusal::Unsupported)),
        }
    }

    pub(crate) fn decide_write(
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

    /// The current value for a compare-and-set to test. It is what a read by the same client would
    /// return.
    ///
    /// A client with a causal context reads all concurrent versions. Its comparison therefore
    /// succeeds only if they all have the expected value, so the write may replace them all.
    fn compared(&self, key: &Key, known: Option<&Context>) -> Outcome {
        let cell = self.cell(key);
        match known {
            Some(_) => cell.shown_whole(self.policy, &self.replica.durable.delivered).0,
            None => Outcome::Found(cell.value()),
        }
    }

    /// Decides a `Take`, which reads and deletes a register. The reply returns the value, so the
    /// client counts as having seen it.
    fn decide_taking(&self, key: &Key, known: Option<&Context>) -> Decision {
        let cell = self.cell(key);
        let Some(known) = known else {
            return self.decide_write(key, None, Outcome::Found(cell.value()), None);
        };
        let (found, told) = cell.shown_whole(self.policy, &self.replica.durable.delivered);
        if found == Outcome::Found(None) {
            // The register has no value, so there is no update to replicate.
            return Err(found);
        }
        let mut known = known.clone();
        known.merge(&told);
        self.decide_write(key, None, found, Some(&known))
    }

    /// The refusal for an update of type `kind` if `key` already holds another type of data, and
    /// otherwise `None`.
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
    /// 1. The operation `Add` creates the change `Bring`, which carries this replica's sum. First
    ///    add the amount to that sum: `plus := plus + amount`, or `minus := minus + abs(amount)` if
    ///    the amount is negative. An amount of 0 on a deleted counter adds 1 to both totals, so
    ///    that the key exists again.
    /// 2. The outcome is `Counted` with the counter's new total, which is `plus - minus` summed
    ///    over all replicas, less the same in `cleared`. If that total does not fit into an `i64`,
    ///    or `plus` or `minus` does not fit into a `u64`, refuse with `OutOfRange`. Concurrent
    ///    additions can still take the total out of range. A read then returns the nearest `i64`.
    /// 3. To apply the change `Bring`, raise the sum of the event's origin:
    ///    `plus := max(plus, change.plus)` and `minus := max(minus, change.minus)`.
    ///
    /// # Other settings
    /// - `counter additions`: a counter update is replicated as the change `Add`, which carries
    ///   only the amount instead of totals. Applying it adds the amount to the sum of the update's
    ///   origin.
    /// - `counter larger-total`, `counter sum-of-totals`: a counter update carries only its amount,
    ///   as with `counter additions`. When a replica merges a received state into its own (rule
    ///   5.1), `larger-total` keeps the counter with the larger total, and `sum-of-totals` adds the
    ///   two counters.
    /// - `limit checked`: a replica refuses a decrement with `Unavailable` if the counter's total
    ///   would fall below 0.
    /// - `limit escrow`: a replica refuses a decrement with `Unavailable` if it exceeds the
    ///   replica's escrow quota. The quota is the replica's own increments minus its own
    ///   decrements, plus the quota that it has received, minus the quota that it has given away.
    ///   After refusing, it asks for more by sending `Want` (rule 5.2) to each replica that has
    ///   quota.
    fn decide_addition(&self, key: &Key, amount: i64) -> Decision {
        let cell = self.cell(key);
        let total = cell.counter.total() + i128::from(amount);
        let own = cell.counter.of(self.me);
        let own_total =
            if amount < 0 { own.minus } else { own.plus }.checked_add(amount.unsigned_abs());
        let (Ok(value), Some(_)) = (i64::try_from(total), own_total) else {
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
        let is_deleted = !cell.counter.is_used() && cell.counter.cleared.contains_key(&self.me);
        let own = if amount == 0 && is_deleted { own.with(1).with(-1) } else { own };
        let change = match self.policy.counter {
            CounterRule::PerReplica => Change::Bring(own.with(amount)),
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

    /// The time to put into a new update's timestamp. Only insertions into a text and
    /// last-writer-wins registers need a time, so it is 0 otherwise.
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
