//! Tests of whole nodes from the Redis command to the disk.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use holdfast_models::leaderless::Leaderless;
use holdfast_models::multi_leader::certification::Certification;
use holdfast_models::multi_leader::convergent::Convergent;
use holdfast_models::multi_leader::home_region::HomeRegion;
use holdfast_models::multi_leader::locking::Locking;
use holdfast_models::settings::Design;
use holdfast_models::settings::limits::PROGRESS;
use holdfast_models::single_leader::SingleLeader;

use super::cluster::{SIMULATED, UNDECIDED};
use super::judge::{Verdict, run};
use super::plan::Plan;
use super::policies::{Among, of_design};
use super::shrink::shrunk;
use super::subject::{Subject, deployed};
use super::{assert_each, number, sample};

/// The policies that a seed draws.
#[derive(Clone, Copy, Debug)]
enum Policies {
    Default,
    Checked,
    Any,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Mode {
    Usual,
    /// A failure is not shrunk.
    Search,
    /// The plan is not [extended](Plan::extended).
    Regression,
    /// The plan is extended, but no clients [share keys](Plan::shared).
    ExtendedRegression,
}

/// The violation in the run of a seed, if there is one. Half of the seeds are for the single
/// leader, whose members change.
fn broken(seed: u64, policies: Policies, mode: Mode) -> Option<String> {
    let broken = match seed % 10 {
        0 => broken_with::<Leaderless>,
        2 => broken_with::<Convergent>,
        4 => broken_with::<Certification>,
        6 => broken_with::<HomeRegion>,
        8 => broken_with::<Locking>,
        _ => broken_with::<SingleLeader>,
    };
    broken(seed, policies, mode)
}

fn broken_with<P: Subject>(seed: u64, policies: Policies, mode: Mode) -> Option<String> {
    let plan = match policies {
        Policies::Default => Plan::<P>::of_nodes(seed),
        Policies::Checked => Plan::of_any_policy(seed, Among::CheckedDesigns),
        Policies::Any => Plan::of_any_policy(seed, Among::Any),
    };
    let plan = match mode {
        Mode::Regression => plan,
        Mode::ExtendedRegression => plan.extended(),
        Mode::Usual | Mode::Search => plan.extended().shared(),
    };
    let (verdict, undecided) = (run(&plan, &[]), UNDECIDED.take());
    if undecided > 0 {
        crate::support::skipped(
            &format!("{undecided} keys of SEED={seed}"),
            "the reference could not decide their histories",
        );
    }
    let Verdict::Broken(reason) = verdict else { return None };
    let (plan, reason) =
        if mode != Mode::Search { shrunk(plan, &[], reason) } else { (plan, reason) };
    Some(format!("{}, {reason}\n{}\nSEED={seed}", P::PROTOCOL, plan.told()))
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn whole_nodes_keep_their_promises_and_make_progress() {
    let usual = if cfg!(feature = "long-tests") { 0..40 } else { 0..10 };
    let seeds = number("SEED").map_or(usual, |seed| seed..seed + 1);
    assert_each(seeds, |seed| broken(seed, Policies::Default, Mode::Usual));
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn whole_nodes_make_progress_under_any_policy() {
    let usual = if cfg!(feature = "long-tests") { 0..30 } else { 0..10 };
    let seeds = number("SEED").map_or(usual, |seed| seed..seed + 1);
    assert_each(seeds, |seed| broken(seed, Policies::Checked, Mode::Usual));
}

#[derive(Clone, Copy)]
enum Trial {
    Outages,
    Races,
}

#[test]
fn every_design_ends_with_equal_copies_after_repeated_outages() {
    try_every_design(Trial::Outages, sample());
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn every_design_answers_racing_commands_as_its_reference_allows() {
    try_every_design(Trial::Races, 0..6);
}

fn try_every_design(trial: Trial, seeds: Range<u64>) {
    fn of<P: Subject>(trial: Trial, seed: u64) -> Vec<Option<String>> {
        let broken = |design: &Design<P>| {
            let lines = of_design(design);
            let lines = Vec::from_iter(lines.iter().map(|(name, value)| (*name, value.as_str())));
            let policy = deployed::<P>(design.settings.replicas(), &lines);
            let plan = match trial {
                Trial::Outages => Plan::of_outages(seed, policy),
                Trial::Races => Plan::of_races(seed, policy),
            };
            assert!(plan.keeps(PROGRESS) && plan.converges(), "{} is excused", design.name);
            let Verdict::Broken(reason) = run(&plan, &[]) else { return None };
            Some(format!("{}, {reason}\n{}\nSEED={seed}", design.name, plan.told()))
        };
        P::DESIGNS.iter().map(broken).collect()
    }
    assert_each(number("SEED").map_or(seeds, |seed| seed..seed + 1), |seed| {
        let all = [
            of::<SingleLeader>,
            of::<Locking>,
            of::<Certification>,
            of::<HomeRegion>,
            of::<Convergent>,
            of::<Leaderless>,
        ];
        let results = all.map(|of| of(trial, seed)).concat();
        assert_eq!(results.len(), 13);
        results.into_iter().flatten().next()
    });
}

/// Scenarios in which a defect was found, and which the usual seeds lack: a store whose client id
/// is never idle, a far learner of long values, early updates of a lost disk, a restart after a
/// restore, a burst of long updates for a far convergent replica, a far follower whose link has a
/// long queue, far learners of many short entries, and a recovery beside a stream of long updates.
/// Then a backlog that outlasts convergence, and far learners whose links have lost datagrams.
/// A change of what seeds draw needs new ones.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn rare_worlds_are_kept() {
    let seeds =
        [101_252, 47_247, 48_431, 30_754, 20_492, 744, 1423, 1432, 2294, 70_082, 70_809, 71_223];
    assert_each(seeds.into_iter(), |seed| broken(seed, Policies::Default, Mode::Regression));
}

/// Regression scenarios with random policies: a recovering replica with a later epoch, a client of
/// a controller under certification, a witness and an arbiter that join, and a convergent replica
/// that goes on sending a backlog which the receiver already has. Then a star without its hub's
/// disk, an inquiry that arrives late, the replacement of a fixed leader, and an asynchronous
/// leader that leaves. Then a recovery in a ring, and three of the limits that
/// `spec-docs/internals/tests.md` lists.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn rare_policies_are_kept() {
    assert_each(
        [
            65, 324, 367, 599, 2532, 13_812, 14_753, 21_957, 34_775, 43_075, 60_052, 60_992,
            62_451, 64_688,
        ]
        .into_iter(),
        |seed| broken(seed, Policies::Any, Mode::Regression),
    );
}

/// The copy lacks a commit record, and first reaches the one participant that has not heard of the
/// commit.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_locking_coordinator_on_an_old_copy_presumes_no_abort() {
    assert_eq!(broken(540_958, Policies::Default, Mode::ExtendedRegression), None);
}

/// The copy is from the follower's first boot, when it had met only one peer.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_follower_that_has_never_voted_reports_no_divergence() {
    assert_eq!(broken(13_000_124, Policies::Any, Mode::ExtendedRegression), None);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_copy_from_before_all_peers_were_reached_raises_at_most_an_alarm() {
    assert_eq!(broken(2_027_010_500_404, Policies::Any, Mode::Search), None);
}

/// Two peers hold different updates under one id, and merging does not make them equal.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn convergent_replicas_do_not_differ_silently() {
    assert_eq!(broken(550_912, Policies::Any, Mode::ExtendedRegression), None);
}

#[test]
#[ignore = "an hour: `.ci/weekly nodes`"]
fn whole_nodes_with_new_seeds() {
    search(Policies::Default);
}

#[test]
#[ignore = "an hour: `.ci/weekly policies`"]
fn any_policy_with_new_seeds() {
    search(Policies::Checked);
}

/// Runs seeds from `SEED` on, for `SECONDS`. Lists the seeds of each kind of violation, with the
/// first one in words, or with all if `ALL=1`.
fn search(policies: Policies) {
    let (first, started) = (number("SEED").unwrap_or(1_000_000), Instant::now());
    let limit = Duration::from_secs(number("SECONDS").unwrap_or(3_600));
    let found = Mutex::new((0, Duration::ZERO, BTreeMap::<String, Vec<u64>>::new()));
    let seeds = (first..).take_while(|_| started.elapsed() < limit);
    assert_each(seeds, |seed| {
        let reason = broken(seed, policies, Mode::Search);
        let (runs, simulated, kinds) = &mut *found.lock().expect("a panic is a violation");
        (*runs, *simulated) = (*runs + 1, *simulated + SIMULATED.take());
        let (kind, _) = reason.as_ref()?.split_once(':')?;
        let seeds = kinds.entry(kind.to_owned()).or_default();
        seeds.push(seed);
        if seeds.len() == 1 || number("ALL").is_some() {
            println!("{}\n", reason?);
        }
        None
    });
    let (runs, simulated, kinds) = found.into_inner().expect("a panic is a violation");
    println!("{runs} seeds from {first}: {:.1} simulated hours", simulated.as_secs_f64() / 3_600.0);
    kinds.iter().for_each(|(kind, seeds)| {
        println!("{kind}: {} seeds, such as {:?}", seeds.len(), &seeds[..seeds.len().min(8)])
    });
    assert!(kinds.is_empty());
}
