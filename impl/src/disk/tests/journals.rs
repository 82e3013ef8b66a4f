use holdfast_models::leaderless::{Agreement, Deletion, Fallback, Leaderless, Versions};
use holdfast_models::multi_leader::convergent::{Convergent, Propagation, SetRule, TextRule};
use holdfast_models::multi_leader::home_region::{Disaster, HomeRegion, Homing, ReadRule};
use holdfast_models::multi_leader::locking::{Conflict, LockLife, Locking};
use holdfast_models::settings::Deployed;
use holdfast_models::single_leader::{Persistence, SingleLeader, Truncation};

use super::run::{Recorded, compacting, runs};
use crate::disk::Journal;
use crate::random::Random;

fn assert_exact<J: Journal>(before: &J, after: &J) -> usize {
    let change = before.change(after);
    let bytes = postcard::to_stdvec(&change).expect("a change is plain data");
    let read = postcard::from_bytes(&bytes).expect("it was just written");
    assert_eq!(before.clone().changed(read).as_ref(), Ok(after));
    bytes.len()
}

#[test]
fn differences_of_single_leader_states_are_exact() {
    let policies = [
        compacting(),
        SingleLeader { truncation: Truncation::Snapshot, ..compacting() },
        SingleLeader { persistence: Persistence::EpochOnly, ..compacting() },
    ];
    for (seed, policy) in policies.into_iter().enumerate() {
        all_differences_are_exact(policy, seed as u64);
    }
}

#[test]
fn differences_of_leaderless_states_are_exact() {
    let majority = Leaderless::majority(3);
    let policies = [
        Leaderless { versions: Versions::Siblings, ..majority },
        Leaderless {
            versions: Versions::HybridClock,
            deletion: Deletion::ReapedAfterAWhile,
            ..majority
        },
        Leaderless { agreement: Agreement::Everything, ..majority },
        Leaderless { copies: 2, fallback: Fallback::CountsForWrites, ..majority },
    ];
    for (seed, policy) in policies.into_iter().enumerate() {
        all_differences_are_exact(policy, seed as u64);
    }
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn differences_of_convergent_states_are_exact() {
    let usual = Convergent::keeping_all(3);
    let policies = [
        usual,
        Convergent { set: SetRule::Tombstones, text: TextRule::LaterFirst, ..usual },
        Convergent { propagation: Propagation::States, ..usual },
    ];
    for (seed, policy) in policies.into_iter().enumerate() {
        all_differences_are_exact(policy, seed as u64);
    }
}

/// A long text and a large set. Each update changes one element.
#[test]
fn only_the_edit_of_a_long_text_is_written() {
    let run = runs(Convergent::keeping_all(1), 1, 9_000).remove(0);
    let last = run.len() - 1;
    let whole = postcard::to_stdvec(&run[last].0).expect("it is plain data").len();
    let longest = (last - 200..last).map(|at| assert_exact(&run[at].0, &run[at + 1].0)).max();
    assert!(longest < Some(1_500) && whole > 30_000, "{longest:?} of {whole} bytes");
}

#[test]
fn a_difference_of_another_text_is_refused() {
    let run = runs(Convergent::keeping_all(1), 1, 2_000).remove(0);
    let first = &run[0].0;
    let typed = (1..run.len()).rev().find_map(|at| {
        let change = run[at - 1].0.change(&run[at].0);
        first.clone().changed(change).err()
    });
    assert!(typed.is_some_and(|reason| reason.contains("more of the text at t")));
}

#[test]
fn differences_of_home_region_states_are_exact() {
    let fixed = HomeRegion::fixed(3);
    let policies = [
        fixed,
        HomeRegion { homing: Homing::FollowsWriters, batch: 1, ..fixed },
        HomeRegion { read: ReadRule::Snapshot, disaster: Disaster::TakeOver, ..fixed },
    ];
    for (seed, policy) in policies.into_iter().enumerate() {
        all_differences_are_exact(policy, seed as u64);
    }
}

#[test]
fn differences_of_locking_states_are_exact() {
    let usual = Locking::wait_die(3);
    let life = LockLife::Ticks(1);
    let policies = [usual, Locking { conflict: Conflict::Wait, life, ..usual }];
    for (seed, policy) in policies.into_iter().enumerate() {
        all_differences_are_exact(policy, seed as u64);
    }
}

fn all_differences_are_exact<P: Recorded<Durable: Journal>>(policy: P, seed: u64) {
    let mut random = Random::new(seed);
    for run in runs(policy, seed, 3_000) {
        assert!(run.len() > 20, "only {} states", run.len());
        for pair in run.windows(2) {
            assert_exact(&pair[0].0, &pair[1].0);
        }
        // Only states of one incarnation are compared: incarnations never decrease.
        for _ in 0..200 {
            let mut any = || &run[random.below(run.len() as u64) as usize].0;
            assert_exact(any(), any());
        }
    }
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn only_appended_entries_of_a_long_log_are_written() {
    let policy = SingleLeader::majority(1);
    let run = runs(policy, 1, 6_000).remove(0);
    let (before, after) = (&run[run.len() - 2].0, &run[run.len() - 1].0);
    let whole = postcard::to_stdvec(after).expect("it is plain data").len();
    let change = assert_exact(before, after);
    assert!(change < 1_000 && whole > 100_000, "{change} of {whole} bytes");
}

#[test]
fn a_difference_of_another_state_is_refused() {
    let run = runs(SingleLeader::majority(1), 1, 300).remove(0);
    let change = run[run.len() - 2].0.change(&run[run.len() - 1].0);
    let first = run[0].0.clone();
    assert!(first.changed(change).is_err());
}

#[test]
fn a_write_does_not_store_the_other_versions_of_its_key_again() {
    use holdfast_models::multi_leader::home_region::{Record, Stamp};
    use holdfast_models::protocol::{Effects, Protocol};
    use holdfast_models::vocabulary::{Epoch, ReplicaId, Timestamp};

    let (policy, home, epoch) = (HomeRegion::of_nodes(3), ReplicaId(0), Epoch(1));
    let with = |times: std::ops::Range<u64>| {
        let version = |time| (Stamp { epoch, time, home }, Some("v".repeat(100).as_str().into()));
        let mut durable = policy.start(home, None, Timestamp(0), &mut Effects::none()).durable;
        durable
            .records
            .insert("k".into(), Record { home, epoch, versions: times.map(version).collect() });
        durable
    };
    assert!(assert_exact(&with(1..500), &with(3..501)) < 200);
    assert_exact(&with(1..500), &with(499..501));
}
