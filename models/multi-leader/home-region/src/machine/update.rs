//! Updates: only the home of a key accepts them. Any other region forwards them.

use super::relocation::Role;
use super::state::{Change, Entry, Settled};
use super::step::{Asked, Turn};
use crate::{Homing, Safeguard};
use holdfast_contract::vocabulary::{Author, Key, Operation, Outcome, Refusal, Value, added};

/// Limit of how far a session's time may be ahead of a region. Times follow those of sessions, and could
/// otherwise overflow.
const MOST_AHEAD: u64 = 1 << 32;

impl Turn<'_> {
    /// Handles a client's update, sent here or forwarded by another region.
    ///
    /// # Rule 1.3: On request to update
    /// 1. Drop a request that is older than the client's entry in `answered`. If it is the request of that entry,
    ///    repeat the outcome, with its time as the token. Refuse with `Behind` a token more than 2³² above `time`.
    /// 2. The key's home *decides*. Another region refuses with `Unavailable` if the request was forwarded for a later
    ///    epoch than it knows. Otherwise it sends the home `Forward`, with the key's epoch, and as `by` the region that
    ///    the client has asked.
    ///
    /// On the first page.
    ///
    /// # Other settings
    /// - `disaster take-over`: a region that suspects the home (4.1) makes an entry `Move` to itself, in the key's next
    ///   epoch, and decides.
    pub(crate) fn on_update(&mut self, asked: Asked) {
        let Some(key) = asked.request.operation.register().cloned() else {
            let (_, refused) = resulting(&asked.request.operation, None);
            return self.answer(&asked, refused, 0);
        };
        if self.policy.has(Safeguard::RequestsRecognised)
            && let Some(last) = self.replica.durable.answered.get(&asked.client)
            && last.request >= asked.request.id
        {
            if last.request == asked.request.id {
                let (outcome, time) = (last.outcome.clone(), last.time);
                self.answer(&asked, outcome, time);
            }
            // ignored otherwise: the client has gone on since, so it has its answer.
            return;
        }
        if asked.request.token.0.0 > self.replica.durable.time.saturating_add(MOST_AHEAD) {
            return self.answer(&asked, Outcome::Refused(Refusal::Behind), 0);
        }
        match self.role(&key, &asked) {
            Role::Home => self.decide(&key, &asked, Vec::new()),
            Role::NotYetHome => {
                self.answer(&asked, Outcome::Refused(Refusal::Unavailable), 0);
            }
            Role::Elsewhere(home, _) if self.is_gone(home) => {
                let taken_over = self.take_over(&key);
                self.decide(&key, &asked, vec![taken_over]);
            }
            Role::Elsewhere(home, epoch) => self.forward(home, epoch, asked),
        }
    }

    /// Decides an update as the home: the result is persisted, replicated and answered.
    ///
    /// # Rule 1.4: *Decide*
    /// 1. Execute the operation on the value of the latest version. Make the next entry of the own log, in the key's
    ///    epoch and at the time max(`time`, the token) + 1. It is `Put` if the operation writes or deletes, and
    ///    otherwise `Keep`, also for a refusal such as `NotANumber`.
    /// 2. *Apply* it, keep it in `entries` if there are other regions, persist, and send it to all others as `Entries`.
    /// 3. Answer with its time as the token.
    ///
    /// On the first page.
    ///
    /// # Other settings
    /// - `homing follows-writers`: after a forwarded update, 1.4 also makes an entry `Move` to the region `by`, in the
    ///   key's next epoch, with the latest version and `answered`.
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
        // A reader who sees this update also has to see what its client had seen.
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

/// The value that `operation` writes over `value`, if it changes it, and the reply.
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
        // Other keys have other homes; and sets and texts are for replicas that converge.
        Operation::Clear
        | Operation::Edit { .. }
        | Operation::Transact { .. }
        | Operation::Certify(_)
        | Operation::Custom(_) => (None, Outcome::Refused(Refusal::Unsupported)),
        Operation::AddReplica(_) | Operation::RemoveReplica(_) => {
            (None, Outcome::Refused(Refusal::ChangeImpossible))
        }
    }
}
