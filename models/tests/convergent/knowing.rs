//! Tests with clients that track which updates they have seen, and send that causal context with
//! their requests.

use super::bench::{
    Bench, Effects, Inspect, Updates, erase, exclude, insert, key, made, siblings, started, write,
};
use holdfast_contract::vocabulary::{
    Context, Dot, Operation, Outcome, Refusal, ReplicaId, Reply, Request, RequestId,
    RequestOptions, Value,
};
use holdfast_convergent::{Convergent, Delivery, Event};

/// A client that adds the context of each reply to its own.
#[derive(Default)]
struct Knowing {
    id: u64,
    asked: u64,
    context: Context,
}

impl Knowing {
    fn new(id: u64) -> Self {
        Self { id, ..Self::default() }
    }

    fn ask(&mut self, replica: &mut Bench, operation: Operation) -> (Outcome, Effects) {
        self.asked += 1;
        self.repeat(replica, operation)
    }

    /// Asks with the number of its last request.
    fn repeat(&mut self, replica: &mut Bench, operation: Operation) -> (Outcome, Effects) {
        let terms = RequestOptions::knowing(self.context.clone());
        let request = Request { terms, ..Request::new(RequestId(self.asked), operation) };
        let effects = replica.request(self.id, request);
        let [(_, Reply { outcome, context, .. })] = &effects.reply[..] else {
            panic!("one answer: {effects:?}")
        };
        if let Some(context) = context {
            self.context.clone_from(context);
        }
        (outcome.clone(), effects)
    }

    fn outcome(&mut self, replica: &mut Bench, operation: Operation) -> Outcome {
        self.ask(replica, operation).0
    }

    /// Sends a request, and returns the update that the replica sent to the others.
    fn made(&mut self, replica: &mut Bench, operation: Operation) -> Event {
        made(&self.ask(replica, operation).1)
    }
}

fn bench(me: u8) -> Bench {
    Bench::start(Convergent::keeping_all(3), me)
}

fn read() -> Operation {
    Operation::Read { key: key() }
}

fn found(value: &str) -> Outcome {
    Outcome::Found(Some(Value::from(value)))
}

#[test]
fn a_write_keeps_siblings_that_its_client_has_not_seen() {
    let (mut zero, mut one, mut other) = (bench(0), Knowing::new(1), Knowing::new(2));
    assert_eq!(one.outcome(&mut zero, write("a")), Outcome::Done);
    assert_eq!(other.outcome(&mut zero, write("b")), Outcome::Done);
    assert_eq!(one.outcome(&mut zero, write("c")), Outcome::Done, "over its own");
    assert_eq!(one.outcome(&mut zero, read()), siblings(&["b", "c"]));
    assert_eq!(one.outcome(&mut zero, write("d")), Outcome::Done);
    assert_eq!(other.outcome(&mut zero, read()), found("d"));
    assert_eq!(Knowing::new(3).outcome(&mut zero, write("e")), Outcome::Done);
    let take = Operation::Take { key: key() };
    let both = siblings(&["d", "e"]);
    assert_eq!(
        Knowing::new(4).outcome(&mut zero, take.clone()),
        both,
        "a client that takes a value has seen it"
    );
    assert_eq!(other.outcome(&mut zero, write("d")), Outcome::Done);
    assert_eq!(other.outcome(&mut zero, take.clone()), found("d"));
    assert_eq!(other.outcome(&mut zero, take), Outcome::Found(None));
    assert_eq!(other.outcome(&mut zero, read()), Outcome::Found(None));
}

#[test]
fn a_compare_and_set_compares_with_all_siblings_that_its_client_is_shown() {
    let (mut zero, mut one, mut other) = (bench(0), Knowing::new(1), Knowing::new(2));
    let swap = |expected: &str, value: &str| Operation::CompareAndSet {
        key: key(),
        expected: Some(Value::from(expected)),
        value: Value::from(value),
    };
    one.outcome(&mut zero, write("a"));
    other.outcome(&mut zero, write("b"));
    assert_eq!(one.outcome(&mut zero, swap("b", "c")), Outcome::Swapped(false), "a is there too");
    assert_eq!(one.outcome(&mut zero, read()), siblings(&["a", "b"]));
    one.outcome(&mut zero, write("d"));
    assert_eq!(other.outcome(&mut zero, swap("d", "e")), Outcome::Swapped(true));
    assert_eq!(other.outcome(&mut zero, write("f")), Outcome::Done);
    assert_eq!(one.outcome(&mut zero, read()), found("f"), "over what it had put there");
}

#[test]
fn versions_that_a_client_replaced_stay_replaced_in_every_order() {
    let mut zero = bench(0);
    let (mut one, mut other) = (Knowing::new(1), Knowing::new(2));
    let events = [
        one.made(&mut zero, write("a")),
        other.made(&mut zero, write("b")),
        one.made(&mut zero, write("c")),
    ];
    let expected = zero.cell();
    for order in [[0, 1, 2], [2, 1, 0], [1, 2, 0], [2, 0, 1]] {
        let mut third = bench(2);
        for index in order {
            third.hear(0, &[&events[index]]);
        }
        assert_eq!(third.cell(), expected, "{order:?}");
    }
}

/// A client that has used another replica may have seen more than this one has.
#[test]
fn a_replica_that_is_behind_its_clients_context_refuses_without_a_change() {
    let (mut zero, mut one, mut client) = (bench(0), bench(1), Knowing::new(1));
    let event = client.made(&mut zero, write("a"));
    assert_eq!(client.outcome(&mut one, write("b")), Outcome::Refused(Refusal::Behind));
    assert_eq!(one.cell(), Default::default());
    one.hear(0, &[&event]);
    let again = client.repeat(&mut one, write("b")).0;
    assert_eq!(again, Outcome::Refused(Refusal::Behind), "a refusal is settled");
    assert_eq!(client.outcome(&mut one, write("b")), Outcome::Done);
    assert_eq!(client.outcome(&mut one, read()), found("b"));
}

#[test]
fn a_duplicate_request_gets_the_same_reply_and_context() {
    let (mut zero, mut client) = (bench(0), Knowing::new(1));
    client.outcome(&mut zero, write("a"));
    let before = std::mem::take(&mut client.context);
    assert_eq!(client.repeat(&mut zero, write("a")).0, Outcome::Done);
    assert_eq!(client.context, before);
    assert_eq!(client.outcome(&mut zero, read()), found("a"), "once");
}

#[test]
fn a_place_refers_to_the_text_that_the_client_has_seen() {
    let (mut zero, mut one, mut other) = (bench(0), Knowing::new(1), Knowing::new(2));
    for (place, letter) in (0..).zip(["a", "b", "c"]) {
        one.outcome(&mut zero, insert(place, letter));
    }
    other.outcome(&mut zero, read());
    // Both continue without reading again.
    one.outcome(&mut zero, insert(0, "x"));
    one.outcome(&mut zero, erase(2));
    assert_eq!(zero.text(), "xac");
    assert_eq!(other.outcome(&mut zero, insert(2, "y")), Outcome::Done);
    assert_eq!(other.outcome(&mut zero, insert(3, "z")), Outcome::Done);
    assert_eq!(zero.text(), "xayzc", "after the b that it has seen, which is gone");
    assert_eq!(other.outcome(&mut zero, erase(1)), Outcome::Found(None), "another client has");
    assert_eq!(other.outcome(&mut zero, erase(0)), found("a"));
    assert_eq!(zero.text(), "xyzc");
    assert_eq!(other.outcome(&mut zero, erase(9)), Outcome::Found(None), "nothing is there");
}

/// Offline insertions are sent one after the other, each with what its client had seen by then.
#[test]
fn offline_insertions_go_where_their_client_placed_them() {
    let (mut zero, mut one, mut other) = (bench(0), Knowing::new(1), Knowing::new(2));
    for (place, letter) in (0..).zip(["(", ")"]) {
        one.outcome(&mut zero, insert(place, letter));
    }
    other.outcome(&mut zero, read());
    for letter in ["3", "2", "1"] {
        one.outcome(&mut zero, insert(1, letter));
    }
    for (place, letter) in (1..).zip(["a", "b", "c"]) {
        other.outcome(&mut zero, insert(place, letter));
    }
    let text = zero.text();
    assert!(text == "(abc123)" || text == "(123abc)", "{text}");
}

#[test]
fn a_deleted_key_may_become_a_set() {
    let (mut zero, mut client) = (bench(0), Knowing::new(1));
    client.outcome(&mut zero, write("a"));
    let element = super::bench::include("a");
    assert_eq!(client.outcome(&mut zero, element.clone()), Outcome::Refused(Refusal::AnotherKind));
    client.outcome(&mut zero, Operation::Delete { key: key() });
    assert_eq!(client.outcome(&mut zero, element), Outcome::Done);
    assert_eq!(client.outcome(&mut zero, exclude("a")), found("a"));
    let unknown = Dot { replica: ReplicaId(2), counter: 1 };
    client.context.insert(unknown);
    assert_eq!(client.outcome(&mut zero, write("b")), Outcome::Refused(Refusal::Behind));
}

/// Contexts of clients and updates, and replies, stay small, no matter how long clients write that
/// never read each other's values.
#[test]
fn contexts_do_not_grow_with_the_number_of_writes() {
    let (mut zero, mut one, mut other) = (bench(0), Knowing::new(1), Knowing::new(2));
    for round in 0..100 {
        let value = format!("{round}");
        for client in [&mut one, &mut other] {
            let event = client.made(&mut zero, write(&value));
            assert!(!event.past.has_gaps());
            assert!(client.context.replicas().count() <= 2, "{}", client.context);
        }
    }
    let versions = zero.cell().register.versions().to_vec();
    assert_eq!(versions.len(), 2, "the last of each");
    assert!(versions.iter().all(|version| version.beside.len() <= 1));
    one.outcome(&mut zero, read());
    assert_eq!(one.context, zero.replica.durable.delivered);
    for (place, letter) in (0..).zip(["a", "b", "c"]) {
        other.outcome(&mut zero, Operation::Delete { key: "other".into() });
        one.outcome(&mut zero, Operation::Take { key: key() });
        assert_eq!(one.outcome(&mut zero, insert(place, letter)), Outcome::Done);
        assert!(!one.context.has_gaps(), "it knows all of the text: {}", one.context);
    }
}

#[test]
fn only_a_client_with_a_context_is_shown_siblings_in_order_and_once() {
    let policy = Convergent::keeping_all(3);
    let [mut zero, mut one, mut two] = started(policy);
    zero.write(1, 20);
    zero.hear(1, &[&one.write(2, 10)]);
    zero.hear(2, &[&two.write(3, 20)]);
    let (read, values) = (Operation::Read { key: key() }, [10, 20].map(Value::from));
    assert_eq!(Knowing::new(4).outcome(&mut zero, read.clone()), Outcome::Siblings(values.into()));
    let effects = zero.ask(5, 1, read);
    let [(_, Reply { outcome, context, .. })] = &effects.reply[..] else { panic!("{effects:?}") };
    assert_eq!((outcome, context), (&Outcome::Found(Some(Value::from(20))), &None));
}

#[test]
fn the_right_neighbour_of_an_insertion_is_one_that_its_client_has_seen() {
    let mut zero = Bench::start(Convergent::keeping_all(2), 0);
    zero.ask(1, 1, insert(0, "a"));
    assert_eq!(zero.cell().text.between(0, Some(&Context::default())).right, None);
}

/// A later update tells of an earlier one, but a place in a text is known only once that is
/// applied.
#[test]
fn an_edit_is_refused_until_all_that_its_client_has_seen_is_applied() {
    let policy = Convergent { delivery: Delivery::Any, ..Convergent::keeping_all(2) };
    let [mut first, mut second] = started(policy);
    let mut client = Knowing::new(1);
    client.made(&mut first, insert(0, "a"));
    let later = client.made(&mut first, insert(0, "b"));
    client.ask(&mut first, Operation::Read { key: key() });
    second.hear(0, &[&later]);
    for edit in [insert(0, "c"), erase(0)] {
        assert_eq!(client.outcome(&mut second, edit), Outcome::Refused(Refusal::Behind));
    }
}
