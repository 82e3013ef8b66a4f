//! Tests of moving a key to a new home region.

use super::bench::{Bench, add, forwarded, made, number, outcome, passed_on, record, replicated};
use holdfast_contract::vocabulary::{Outcome, Refusal, ReplicaId};
use holdfast_home_region::{Disaster, Entry, HomeRegion, Homing, Message, Timer};

fn following(regions: u8) -> HomeRegion {
    HomeRegion { homing: Homing::FollowsWriters, ..HomeRegion::fixed(regions) }
}

fn taking_over() -> HomeRegion {
    HomeRegion { disaster: Disaster::TakeOver, ..HomeRegion::fixed(2) }
}

#[test]
fn the_new_home_decides_only_once_it_has_all_entries() {
    let mut old = Bench::start(following(2), 0);
    old.ask(1, 1, add("y", 1));
    old.receive(1, forwarded(1, 1, add("y", 2)));
    let entries = made(&old);
    let mut new = Bench::start(following(2), 1);
    new.receive(0, replicated(&entries[1..]));
    assert_eq!(record(&new, "y").home, ReplicaId(0), "an entry is missing");
    let refused = passed_on(&new.receive(0, forwarded(0, 2, add("y", 4))));
    assert_eq!(refused, Outcome::Refused(Refusal::Behind));
    new.receive(0, replicated(&entries));
    assert_eq!(outcome(&new.ask(3, 1, add("y", 4))), Outcome::Counted(7));
}

#[test]
fn a_message_from_a_region_ends_the_suspicion() {
    let mut away = Bench::start(taking_over(), 1);
    away.fire(Timer::Silence(ReplicaId(0)));
    let effects = away.receive(0, Message::Have { applied: 0, made: 0, time: 0 });
    assert!(effects.arm.contains(&Timer::Silence(ReplicaId(0))));
    let effects = away.ask(1, 1, add("y", 1));
    assert!(matches!(effects.send[..], [(_, Message::Forward { .. })]), "{effects:?}");
}

#[test]
fn silence_changes_nothing_where_no_region_takes_over() {
    let mut away = Bench::start(HomeRegion::fixed(2), 1);
    away.fire(Timer::Silence(ReplicaId(0)));
    let effects = away.ask(1, 1, add("y", 1));
    assert!(matches!(effects.send[..], [(_, Message::Forward { .. })]), "{effects:?}");
}

#[test]
fn an_old_home_that_hears_of_a_takeover_gives_way() {
    let mut away = Bench::start(taking_over(), 1);
    away.fire(Timer::Silence(ReplicaId(0)));
    away.ask(1, 1, add("y", 1));
    let mut home = Bench::start(taking_over(), 0);
    home.ask(2, 1, add("y", 4));
    home.receive(1, replicated(&made(&away)));
    away.receive(0, replicated(&made(&home)));
    for region in [home, away] {
        assert_eq!((record(&region, "y").home, number(&region, "y")), (ReplicaId(1), Some(1)));
    }
}

#[test]
fn a_new_home_recognises_requests_that_earlier_homes_answered() {
    let mut second = Bench::start(following(3), 0);
    second.ask(3, 1, add("packet", 1));
    second.receive(1, forwarded(1, 1, add("packet", 2)));
    let mut third = Bench::start(following(3), 1);
    let Some(moved) = made(&second).into_iter().last() else { panic!("it has moved") };
    third.receive(0, replicated(&[Entry { number: 1, ..moved }]));
    assert_eq!(outcome(&third.ask(3, 1, add("packet", 1))), Outcome::Counted(1));
}

#[test]
fn only_another_region_is_suspected() {
    let mut away = Bench::start(taking_over(), 1);
    for region in [1, away.protocol.replicas] {
        away.fire(Timer::Silence(ReplicaId(region)));
    }
    assert!(away.replica.suspected.is_empty());
}
