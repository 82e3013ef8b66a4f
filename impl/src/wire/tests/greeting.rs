//! Tests the greeting, by which a new replica asks its peers whether they have the same
//! configuration.

use super::*;

#[test]
fn a_greeting_is_answered_and_shows_another_configuration() {
    for configuration in [22, 1] {
        let greeting = Boot { count: GREETED_AT, ..BOOT };
        let mut new = wire_of(identity(0, greeting), 1);
        let mut one = wire_of(Identity { configuration, ..identity(1, BOOT) }, 1);
        new.greet();
        let greetings = flush(&mut new, 0);
        let [to_one, _] = &greetings[..] else { panic!("one for each other replica") };
        let is_other = configuration != 22;
        assert_eq!(open(&mut one, to_one).is_err(), is_other);
        let [answer] = &mut flush(&mut one, 0)[..] else { panic!("one answer") };
        assert_eq!(new.disagreeing(answer), is_other.then_some(ReplicaId(1)));
        assert_eq!(open(&mut new, answer).is_err(), is_other);
        assert!(flush(&mut new, 0).is_empty(), "the answer gets none");
    }
}

#[test]
fn no_forged_datagram_is_taken_for_a_disagreement() {
    let mut new = wire(1);
    let identity = Identity { configuration: 1, ..identity(0, BOOT) };
    let mut forged = said(&mut wire_of(identity, 2), b"hello");
    assert_eq!(new.disagreeing(&mut forged), None);
    let mut authentic = said(&mut wire_of(identity, 1), b"hello");
    assert_eq!(new.disagreeing(&mut authentic), Some(ReplicaId(0)));
}

#[test]
fn a_new_replica_learns_that_it_has_run_before() {
    let greeting = Boot { count: GREETED_AT, salt: 8 };
    for (earlier, is_outlived) in [(None, false), (Some(greeting), false), (Some(BOOT), true)] {
        let mut one = wire(1);
        if let Some(boot) = earlier {
            open(&mut one, &said(&mut wire_of(identity(0, boot), 1), b"hello")).expect("it is new");
        }
        let mut new = wire_of(identity(0, Boot { salt: 9, ..greeting }), 1);
        new.greet();
        // It does not matter whether the datagram is dropped as outdated.
        let _ = open(&mut one, &flush(&mut new, 0)[0]);
        open(&mut new, &flush(&mut one, 0)[0]).expect("it is an answer");
        assert_eq!(new.is_outlived(), is_outlived, "{earlier:?}");
        assert_eq!(new.answered(), ReplicaSet::of(&[1]), "{earlier:?}");
        one.remember(ReplicaSet::of(&[0]));
        new.greet();
        let _ = open(&mut one, &flush(&mut new, 0)[0]);
        open(&mut new, &flush(&mut one, 0)[0]).expect("it is an answer");
        assert!(new.is_outlived(), "it was heard before the other's start");
        assert!(
            open(&mut one, &said(&mut wire_of(identity(0, BOOT), 1), b"start")).is_ok()
                != is_outlived
        );
    }
}

/// Otherwise a replica with a lost disk would start as new whenever a heartbeat comes before the
/// answer.
#[test]
fn only_an_answer_or_another_greeting_answers_a_greeting() {
    let mut new = wire_of(identity(0, Boot { count: GREETED_AT, ..BOOT }), 1);
    new.greet();
    let mut one = wire(1);
    assert!(one.send(ReplicaId(0), b"a heartbeat".to_vec(), false, Moment(0)));
    open(&mut new, &flush(&mut one, 0)[0]).expect("it is authentic");
    assert_eq!(new.answered(), ReplicaSet::EMPTY);
    let mut two = wire_of(identity(2, Boot { count: GREETED_AT, ..BOOT }), 1);
    two.greet();
    open(&mut new, &flush(&mut two, 0)[0]).expect("it is authentic");
    assert_eq!(new.answered(), ReplicaSet::of(&[2]));
}
