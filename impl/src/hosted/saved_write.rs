//! Writes that a convergent replica has acknowledged while it ran on an old copy of its disk.
//!
//! Such a replica has given its updates names (dots) that it may have used before. It cannot merge them, so it recovers from an
//! empty state. Its node saves the writes first, and afterwards repeats those that the recovered state lacks.

use holdfast_models::multi_leader::convergent::{Durable, Event, RegisterRule, Version};
use holdfast_models::vocabulary::{
    Author, ClientId, Context, Key, Operation, ReplicaId, Request, RequestId, Terms, Token,
};
use serde::{Deserialize, Serialize};

/// A write to a register that some other replica may lack.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SavedWrite {
    key: Key,
    version: Version,
    /// Whether it was certainly made on the old copy, and not before that copy was taken.
    is_recent: bool,
}

impl SavedWrite {
    /// The writes of replica `me`, oldest first. Its last run numbered requests from `recent` on. A replica keeps an event until
    /// all others have it. Writes that were overwritten since are left out.
    pub(super) fn all_in(durable: &Durable, me: ReplicaId, recent: RequestId) -> Vec<Self> {
        let write = |(_, event): (_, &Event)| {
            let versions = durable.cells.get(&event.key)?.register.versions();
            let version = versions.iter().find(|it| it.dot == event.dot)?.clone();
            let is_recent = event.author.request >= recent;
            Some(Self { key: event.key.clone(), version, is_recent })
        };
        durable.events.iter().filter(|(dot, _)| dot.replica == me).filter_map(write).collect()
    }

    /// Whether the `recovered` state neither has this write nor a write that replaces it by the `rule`.
    pub(super) fn is_missing(&self, rule: RegisterRule, recovered: &Durable) -> bool {
        let Version { dot, stamp, author, value, .. } = &self.version;
        let last = recovered.answered.get(&author.client).map(|last| last.request);
        // A version that knows the name of this write may mean another update with the same name.
        let may_be_known = !self.is_recent && last >= Some(author.request);
        let replaces = |other: &Version| {
            if rule == RegisterRule::KeepAll {
                may_be_known && other.knows(*dot)
            } else {
                (other.stamp, other.dot) > (*stamp, *dot)
            }
        };
        let is_same = |other: &Version| other.dot.replica == dot.replica && other.value == *value;
        let covers = |other: &Version| is_same(other) || replaces(other);
        recovered.cells.get(&self.key).is_none_or(|it| !it.register.versions().iter().any(covers))
    }

    pub(crate) const fn client(&self) -> ClientId {
        self.version.author.client
    }

    /// The request that repeats it, with a number above the client's `last`. Its context is empty, so it replaces no sibling.
    pub(crate) fn into_request(self, last: Option<RequestId>) -> Request {
        let Self { key, version: Version { author: Author { request, .. }, value, .. }, .. } = self;
        let operation = match value {
            Some(value) => Operation::Write { key, value },
            None => Operation::Delete { key },
        };
        let id = last.map_or(request, |last| request.max(RequestId(last.0.saturating_add(1))));
        Request {
            id,
            token: Token::default(),
            operation,
            terms: Terms::knowing(Context::default()),
        }
    }
}

#[cfg(test)]
mod tests {
    use holdfast_models::multi_leader::convergent::{Clock, Convergent, Replica, Ties};
    use holdfast_models::protocol::{Effects, Input, Protocol};
    use holdfast_models::vocabulary::{Timestamp, Value};

    use super::*;

    const ME: ReplicaId = ReplicaId(1);

    /// Lets the replica write `value` to x, for a client of its start number `start`, which is also the time.
    fn written(policy: Convergent, mut replica: Replica, start: u64, value: &str) -> Replica {
        let operation = Operation::Write { key: Key::from("x"), value: Value::from(value) };
        let id = RequestId(start << 44 | replica.durable.taken);
        let request = Request { id, token: Token::default(), operation, terms: Terms::default() };
        let input = Input::Request { from: ClientId(0), request };
        policy.step(ME, &mut replica, Timestamp(start), input, &mut Effects::none());
        replica
    }

    fn new(policy: Convergent) -> Replica {
        policy.start(ME, None, Timestamp(0), &mut Effects::none())
    }

    /// The values of x after the writes on the `copy`, which last ran as start 2, are repeated on the `recovered` state.
    fn repeated(policy: Convergent, copy: &Replica, mut recovered: Replica) -> Vec<String> {
        for write in SavedWrite::all_in(&copy.durable, ME, RequestId(2 << 44)) {
            if write.is_missing(policy.register, &recovered.durable) {
                let last = recovered.durable.answered.get(&write.client()).map(|it| it.request);
                let input =
                    Input::Request { from: write.client(), request: write.into_request(last) };
                policy.step(ME, &mut recovered, Timestamp(9), input, &mut Effects::none());
            }
        }
        let cell = recovered.durable.cells.get(&Key::from("x")).expect("it was written");
        let values = cell.register.versions().iter().filter_map(|it| it.value.as_ref());
        values.map(|it| String::from_utf8_lossy(it.as_bytes()).into_owned()).collect()
    }

    #[test]
    fn a_write_on_the_copy_becomes_a_sibling_although_its_name_and_its_request_number_were_used() {
        let policy = Convergent::keeping_all(3);
        let lost = written(policy, written(policy, new(policy), 1, "a"), 3, "b");
        let copy = written(policy, new(policy), 2, "on the copy");
        assert_eq!(repeated(policy, &copy, lost), ["b", "on the copy"]);
        assert_eq!(
            repeated(policy, &copy, copy.clone()),
            ["on the copy"],
            "it is not repeated twice"
        );
    }

    #[test]
    fn a_write_from_before_the_copy_does_not_return_after_it_was_overwritten() {
        let policy = Convergent::keeping_all(3);
        let copy = written(policy, new(policy), 1, "old");
        assert_eq!(repeated(policy, &copy, written(policy, copy.clone(), 1, "new")), ["new"]);
    }

    #[test]
    fn the_later_write_wins_where_the_rule_says_so() {
        let register = RegisterRule::LastWriter { clock: Clock::Wall, ties: Ties::HigherReplica };
        let policy = Convergent { register, ..Convergent::keeping_all(3) };
        let copy = written(policy, new(policy), 2, "at 2");
        assert_eq!(repeated(policy, &copy, written(policy, new(policy), 1, "at 1")), ["at 2"]);
        assert_eq!(repeated(policy, &copy, written(policy, new(policy), 3, "at 3")), ["at 3"]);
    }
}
