//! Tests what a leader does when acknowledgements do not arrive in time.

use super::bench::{Bench, Effects, Inspect, Roles, half_heard};
use super::messages::{answer, appended, done};
use holdfast_contract::vocabulary::Outcome;
use holdfast_single_leader::{AckRule, AckTimeout, SingleLeader, Timer};

/// Two replicas, and the leader waits for the other one.
const fn waiting(ack_timeout: AckTimeout) -> SingleLeader {
    SingleLeader { ack: AckRule::Followers(1), ack_timeout, ..SingleLeader::majority(2) }
}

const GIVING_UP: [AckTimeout; 3] =
    [AckTimeout::Degrade, AckTimeout::Indeterminate, AckTimeout::Expose];

#[test]
fn the_acknowledgement_timeout_starts_with_the_first_waiting_update() {
    for ack_timeout in GIVING_UP {
        let mut bench = Bench::start(waiting(ack_timeout), 0);
        assert_eq!(bench.write(1).arm, [Timer::AckTimeout]);
        assert_eq!(bench.write(2).arm, []);
        bench.receive(1, appended(1, 2));
        assert_eq!(bench.write(3).arm, [Timer::AckTimeout]);
    }
}

#[test]
fn a_timeout_after_the_acknowledgements_is_ignored() {
    for ack_timeout in GIVING_UP {
        let mut bench = half_heard(waiting(ack_timeout));
        assert_eq!(bench.fire(Timer::AckTimeout), Effects::none());
        assert!(!bench.leading().degraded);
    }
}

#[test]
fn a_degraded_leader_needs_as_many_followers_as_its_rule_to_recover() {
    let (ack, ack_timeout) = (AckRule::Followers(2), AckTimeout::Degrade);
    let policy = SingleLeader { ack, ack_timeout, ..SingleLeader::majority(3) };
    let mut bench = Bench::leader(policy, 1);
    bench.fire(Timer::AckTimeout);
    bench.receive(1, appended(1, 1));
    assert!(bench.leading().degraded);
    bench.receive(2, appended(1, 1));
    assert!(!bench.leading().degraded);
}

#[test]
fn an_indeterminate_update_is_not_shown_to_readers_yet() {
    let mut bench = Bench::leader(waiting(AckTimeout::Indeterminate), 1);
    let effects = bench.fire(Timer::AckTimeout);
    let reply = vec![answer(1, 1, Outcome::Indeterminate, 0)];
    assert_eq!(effects, Effects { reply, ..Effects::none() });
    assert_eq!(bench.positions(), (0, 0));
    assert!(bench.leading().pending.is_empty());
}

#[test]
fn an_indeterminate_update_that_is_sent_again_waits_again() {
    for ack_timeout in [AckTimeout::Indeterminate, AckTimeout::Expose] {
        let mut bench = Bench::leader(waiting(ack_timeout), 1);
        bench.fire(Timer::AckTimeout);
        let effects = bench.write(1);
        assert_eq!(effects, Effects { arm: vec![Timer::AckTimeout], ..Effects::none() });
        assert_eq!(bench.receive(1, appended(1, 1)).reply, [done(1, 1)]);
    }
}
