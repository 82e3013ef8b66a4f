//! Handles update requests. Each key has one home region that executes its updates, and every other
//! region forwards them there.

use super::relocation::Role;
use super::state::{Change, Entry, Settled};
use super::step::{Asked, StepContext};
use crate::{Homing, Safeguard};
use holdfast_contract::vocabulary::{Author, Key, Operation, Outcome, Refusal, Value, added};

/// How far a client's session token (the latest logical time that the client has seen) may be ahead
/// of a region's clock. An update advances the clock past the token, so without this limit a client
/// could make the clock overflow.
const MOST_AHEAD: u64 = 1 << 32;

impl StepContext<'_> {
    /// Handles a client's update, which either came directly from the client or was forwarded by
    /// another region.
    ///
    /// # Core rule 1.3: On request to update
    /// 1. Look up the client's last request in `answered`. If the request is older than the
    ///    recorded one, drop it. If it is the recorded request, it is a retry: send the recorded
    ///    outcome again, with the recorded time as the token, and stop.
    /// 2. Refuse with `Behind` if `token > time + 2³²`. An update advances the clock past the
    ///    token, so a huge token could make the clock overflow.
    /// 3. If this region is the key's home, *decide* the request.
    /// 4. If this region is not the key's home, but the request was forwarded with at least the
    ///    key's epoch at this region, refuse with `Behind`. The sender knows of a move that has
    ///    not arrived here yet, so a retry will succeed.
    /// 5. Otherwise, send the request to the key's home in a `Forward` message. Set the message's
    ///    field `epoch` to the key's epoch, and its field `by` to the region that the client
    ///    contacted.
    ///
    /// # Other settings
    /// - `disaster take-over`: a region does not forward an update if it suspects that the key's
    ///   home has failed (rule 4.1). Instead it makes itself the home, by appending a `Move` entry
    ///   that increments the key's epoch. It then executes the update.
    pub(crate) fn on_update(&mut self, asked: Asked) {
        let Some(key) = asked.request.operation.register().cloned() else {
            let (_, refused) = resulting(&asked.request.operation, None);
            return self.answer(&asked, refused, 0);
        };
        if self.is_duplicate(&asked) {
            return;
        }
        if asked.request.token.0.0 > self.replica.durable.time.saturating_add(MOST_AHEAD) {
            return self.refuse_token(&asked);
        }
        match self.role(&key, &asked) {
            Role::Home => self.decide(&key, &asked, Vec::new()),
            Role::NotYetHome => {
                self.answer(&asked, Outcome::Refused(Refusal::Behind), 0);
            }
            Role::Elsewhere(home, _) if self.is_gone(home) => {
                let taken_over = self.take_over(&key);
                self.decide(&key, &asked, vec![taken_over]);
            }
            Role::Elsewhere(home, epoch) => self.forward(home, epoch, asked),
        }
    }

    /// Refuses a request whose token is ahead of this region.
    pub(crate) fn refuse_token(&mut self, asked: &Asked) {
        self.await_time(asked.request.token.0.0);
        self.answer(asked, Outcome::Refused(Refusal::Behind), 0);
    }

    /// # Rule 3.3: *Await* the token of an `Answer`, or one for which a request is refused
    /// 1. If `token > time`, set `awaited := max(awaited, min(token, time + 2³²))`. The token may
    ///    be the time of an entry that was lost with a disk. No entry would bring that time, so
    ///    gossip has to advance the clocks of all regions (rules 2.3 and 2.4).
    pub(crate) fn await_time(&mut self, token: u64) {
        let time = self.replica.durable.time;
        if token > time {
            let awaited = token.min(time.saturating_add(MOST_AHEAD));
            self.replica.awaited = self.replica.awaited.max(awaited);
        }
    }

    /// Whether this request, or a later one of the same client, was decided. The client's latest
    /// request is answered again.
    fn is_duplicate(&mut self, asked: &Asked) -> bool {
        if self.policy.has(Safeguard::RequestsRecognised)
            && let Some(last) = self.replica.durable.answered.get(&asked.client)
            && last.request >= asked.request.id
        {
            if last.request == asked.request.id {
                let (outcome, time) = (last.outcome.clone(), last.time);
                self.answer(asked, outcome, time);
            }
            return true;
        }
        false
    }

    /// Executes an update at the key's home region: logs and persists the result, sends it to the
    /// other regions, and answers the client.
    ///
    /// # Core rule 1.4: *Decide* a request
    /// 1. Execute the operation on the value of the key's latest version.
    /// 2. Create the next entry of this region's log, with the key's epoch and the time
    ///    `max(time, token) + 1`. The entry's change is `Put` if the operation writes or deletes
    ///    the value. Otherwise it is `Keep`, which records only the outcome, for example the
    ///    refusal `NotANumber`.
    /// 3. *Apply* the entry. If there are other regions, keep it in `entries`. Persist, and send
    ///    the entry to all other regions in `Entries`.
    /// 4. Answer the client, with the entry's time as the token.
    ///
    /// # Other settings
    /// - `homing follows-writers`: after executing a forwarded update (rule 1.4), the key's home
    ///   hands the key over to the region that the client contacted (`by`). To do so, it appends a
    ///   `Move` entry that increments the key's epoch. That entry carries the key's latest version
    ///   and `answered`.
    fn decide(&mut self, key: &Key, asked: &Asked, mut new: Vec<Entry>) {
        let record = self.replica.durable.record(self.policy, key);
        let operation = &asked.request.operation;
        let author = Author { client: asked.client, request: asked.request.id };
        let (value, outcome) = resulting(operation, record.value());
        let settled = Settled { author, outcome: outcome.clone() };
        let change = match value {
            Some(value) => Change::Put { value, settled },
            None => Change::Keep(settled),
        };
        // Give the entry a later time than any that the client has seen (its session token). A
        // snapshot that includes this update then also includes everything that the client had
        // seen.
        let seen = asked.request.token.0.0;
        new.push(self.make(key.clone(), record.epoch, change, seen));
        let time = self.replica.durable.time;
        if asked.by != self.me && self.policy.homing == Homing::FollowsWriters {
            new.push(self.hand_over(key, asked.by));
        }
        self.persist();
        self.tell(&new);
        self.answer(asked, outcome, time);
    }
}

/// Executes `operation` on the current `value`. Returns the change and the outcome for the client.
/// The change is `None` if the value stays as it is, and `Some(None)` if the key is deleted.
fn resulting(operation: &Operation, value: Option<&Value>) -> (Option<Option<Value>>, Outcome) {
    match operation {
        Operation::Write { value, .. } => (Some(Some(value.clone())), Outcome::Done),
        Operation::Delete { .. } => (Some(None), Outcome::Done),
        Operation::CompareAndSet { expected, value: new, .. } => {
            let swaps = value == expected.as_ref();
            (swaps.then(|| Some(new.clone())), Outcome::Swapped(swaps))
        }
        Operation::Add { amount, .. } => match added(value, *amount) {
            Ok(sum) => (Some(Some(Value::from(sum))), Outcome::Counted(sum)),
            Err(refusal) => (None, Outcome::Refused(refusal)),
        },
        Operation::Take { .. } => (value.map(|_| None), Outcome::Found(value.cloned())),
        Operation::Read { .. } => (None, Outcome::Found(value.cloned())),
        // Multi-key operations are unsupported because different regions may own the keys. Only the
        // convergent protocol has sets and texts.
        Operation::Clear
        | Operation::Edit { .. }
        | Operation::Transact { .. }
        | Operation::Certify(_)
        | Operation::Custom(_)
        | Operation::Timed(_) => (None, Outcome::Refused(Refusal::Unsupported)),
        Operation::AddReplica(_) | Operation::RemoveReplica(_) => {
            (None, Outcome::Refused(Refusal::ChangeImpossible))
        }
    }
}
