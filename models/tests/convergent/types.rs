//! Deleting keys of every type, and keys that hold several types.

use holdfast_contract::bench::Network;
use holdfast_contract::protocol::{Effects, Input, Protocol};
use holdfast_contract::vocabulary::{
    ClientId, Context, Edit, Operation, Outcome, Refusal, ReplicaId, Request, RequestId,
    RequestOptions, Timestamp,
};
use holdfast_convergent::{Baseline, Convergent, Fork, Limit, Propagation};

use crate::bench::{Bench, add, include, insert, key, siblings, write};

const TWO: Convergent = Convergent::keeping_all(2);

fn delete() -> Operation {
    Operation::Delete { key: key() }
}

/// Two replicas, whose requests have one client and growing numbers.
struct Pair(Network<Convergent>, u64);

impl Pair {
    fn new(policy: Convergent) -> Self {
        Self(Network::start(policy), 0)
    }

    fn ask(&mut self, at: u8, operation: Operation) -> &mut Self {
        self.1 += 1;
        self.0.ask(at, at.into(), self.1, operation);
        self
    }

    /// Asks replica 0 with a causal context. Replica 1 does not hear of that.
    fn knowing(&mut self, operation: Operation, context: Context) -> (Outcome, Context) {
        self.1 += 1;
        let request = Request {
            terms: RequestOptions::knowing(context),
            ..Request::new(RequestId(self.1), operation)
        };
        let (zero, mut effects) = (&mut self.0.replicas[0], Effects::none());
        let input = Input::Request { from: ClientId(9), request };
        zero.protocol.step(ReplicaId(0), &mut zero.replica, Timestamp(0), input, &mut effects);
        let (_, reply) = effects.reply.remove(0);
        (reply.outcome, reply.context.unwrap_or_default())
    }

    fn read(&mut self) -> (Outcome, Context) {
        self.0.deliver();
        self.knowing(Operation::Read { key: key() }, Context::default())
    }
}

fn other_types() -> [(Operation, &'static str); 3] {
    [(add(5), "5"), (include("s"), "s"), (insert(0, "t"), "t")]
}

#[test]
fn concurrent_types_are_siblings_until_the_key_is_overwritten_or_deleted() {
    for (other, shown) in other_types() {
        for (last, left) in [(write("new"), Some("new".into())), (delete(), None)] {
            let mut pair = Pair::new(TWO);
            assert_eq!(
                pair.ask(0, write("100")).ask(1, other.clone()).read().0,
                siblings(&["100", shown])
            );
            assert_eq!(pair.ask(1, last).read().0, Outcome::Found(left), "{other}");
        }
    }
}

#[test]
fn a_deletion_spares_a_concurrent_addition() {
    let mut pair = Pair::new(TWO);
    pair.ask(0, add(5)).read();
    let (found, _) = pair.ask(0, delete()).ask(1, add(1)).read();
    assert_eq!(found, Outcome::Found(Some(1.into())));
    assert_eq!(pair.ask(0, delete()).ask(0, add(0)).read().0, Outcome::Found(Some(0.into())));
}

#[test]
fn a_deletion_with_a_context_spares_a_type_that_its_client_has_not_seen() {
    for (other, _) in other_types() {
        let mut pair = Pair::new(TWO);
        let (_, context) = pair.ask(0, write("100")).read();
        let (before, _) = pair.ask(1, delete()).ask(1, other.clone()).read();
        let is_text = matches!(other, Operation::Edit { edit: Edit::Insert { .. }, .. });
        let expected = if is_text { Outcome::Done } else { Outcome::Refused(Refusal::AnotherKind) };
        assert_eq!(pair.knowing(delete(), context).0, expected);
        assert_eq!(pair.read().0, before, "{other}");
    }
}

#[test]
fn a_key_of_several_types_is_resolved_although_another_key_has_changed() {
    let mut pair = Pair::new(TWO);
    let (_, context) = pair.ask(0, write("100")).ask(1, include("s")).read();
    pair.ask(0, Operation::Delete { key: "other".into() });
    pair.knowing(write("new"), context);
    assert_eq!(pair.read().0, Outcome::Found(Some("new".into())));
}

#[test]
fn after_another_key_has_changed_a_counter_among_siblings_is_deleted_but_not_overwritten() {
    let mut pair = Pair::new(TWO);
    let (both, context) = pair.ask(0, write("100")).ask(1, add(5)).read();
    pair.ask(0, Operation::Delete { key: "other".into() });
    assert_eq!(
        pair.knowing(write("new"), context.clone()).0,
        Outcome::Refused(Refusal::AnotherKind)
    );
    assert_eq!(pair.read().0, both);
    assert_eq!(pair.knowing(delete(), context).0, Outcome::Done);
    assert_eq!(pair.read().0, Outcome::Found(None));
}

#[test]
fn with_escrow_a_deletion_leaves_only_the_counter() {
    let mut pair = Pair::new(Convergent { limit: Limit::Escrow, ..TWO });
    pair.ask(0, write("100")).ask(1, add(5)).read();
    for _ in 0..2 {
        assert_eq!(pair.ask(0, delete()).read().0, Outcome::Found(Some(5.into())));
    }
}

#[test]
fn a_client_has_not_seen_the_text_that_its_deletion_has_spared() {
    let mut pair = Pair::new(TWO);
    let (_, context) = pair.ask(0, insert(0, "a")).read();
    pair.ask(1, insert(0, "b")).read();
    let (_, context) = pair.knowing(delete(), context);
    pair.knowing(delete(), context);
    assert_eq!(pair.read().0, Outcome::Elements(vec!["b".into()]));
}

#[test]
fn a_repeated_addition_takes_no_more_room() {
    let mut pair = Pair::new(TWO);
    for at in [0, 1, 0, 0] {
        pair.ask(at, include("s")).read();
    }
    let cell = pair.0.replicas[1].durable.cells.get(&key()).expect("it is a set");
    assert_eq!(cell.set.additions().count(), 1);
}

#[test]
fn a_counter_that_an_old_copy_has_deleted_is_not_repeated() {
    for propagation in [Propagation::Events, Propagation::States] {
        let (policy, me) = (Convergent { propagation, ..TWO }, ReplicaId(0));
        let (mut copy, recovered) = (Bench::start(policy, 0), Bench::start(policy, 0));
        let baseline = Baseline::of(&copy.durable, me);
        copy.ask(1, 1, add(5));
        copy.ask(1, 2, delete());
        let saved = policy.save(me, &copy.durable, Fork::new(0, 0, true), Some(&baseline));
        let plan = policy.repeat(me, &recovered.replica, saved);
        let operations = Vec::from_iter(plan.requests.into_iter().map(|(_, it)| it.operation));
        assert_eq!(operations, [delete()], "{propagation:?}");
    }
}
