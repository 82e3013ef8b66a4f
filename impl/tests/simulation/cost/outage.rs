//! One failure stays local: while a replica is down, and clients keep asking for it, the requests
//! that do not need it keep at least half their rate.

use std::time::Duration;

use holdfast_models::leaderless::Leaderless;
use holdfast_models::multi_leader::certification::Certification;
use holdfast_models::multi_leader::convergent::Convergent;
use holdfast_models::multi_leader::home_region::HomeRegion;
use holdfast_models::multi_leader::locking::Locking;
use holdfast_models::single_leader::SingleLeader;
use holdfast_models::vocabulary::{Key, ReplicaId};

use super::fault_free;
use crate::simulation::cluster::Simulation;
use crate::simulation::cluster::crowd::{Caller, Habit};
use crate::simulation::commands::words;
use crate::simulation::subject::{Subject, deployed};

const DEAD: ReplicaId = ReplicaId(2);

/// The dead replica is in charge of the first key and not of the second, wherever keys have homes.
static KEYS: std::sync::LazyLock<[String; 2]> = std::sync::LazyLock::new(|| {
    let (regions, ring) = (deployed::<HomeRegion>(3, &[]), deployed::<Leaderless>(3, TWO_COPIES));
    let needs = |key: Key| [regions.first_home(&key) == DEAD, ring.homes(&key).contains(DEAD)];
    let find = |wanted| {
        (0..999).map(|it| format!("k{it}")).find(|it| needs(it.as_str().into()) == [wanted; 2])
    };
    [true, false].map(|it| find(it).expect("keys are spread"))
});

const TWO_COPIES: &[(&str, &str)] = &[("n", "2"), ("w", "2"), ("r", "1")];

const LONG_WRITES: Habit = |_, _| vec![words(&format!("set {} {:020000}", KEYS[0], 0))];
const WRITER: Habit = |_, _| vec![words(&format!("set {} {:02000}", KEYS[1], 0))];
const READER: Habit = |_, _| vec![words(&format!("get {}", KEYS[1]))];

/// Simulated time jumps to the nodes' next event. In a blocked cluster those are rare, so callers
/// would miss their turns if time did not also stop for them.
fn call<P: Subject>(simulation: &mut Simulation<P>, callers: &mut [Caller], duration: Duration) {
    let end = simulation.now + duration;
    while simulation.now < end {
        simulation.keep_calling(callers, Duration::from_millis(1));
    }
}

fn assert_keeps_its_rate<P: Subject>(policies: &[(&'static str, &'static str)], bystander: Habit) {
    let [usual, during] = [false, true].map(|is_down| {
        let mut simulation =
            Simulation::new(&fault_free(0, deployed::<P>(3, policies), Duration::ZERO));
        simulation.settle(Duration::from_secs(3));
        if is_down {
            simulation.keep_down(DEAD.0.into());
        }
        let mut callers = simulation.callers(1, 16, LONG_WRITES);
        callers.extend(simulation.callers(1, 1, bystander));
        call(&mut simulation, &mut callers, Duration::from_secs(1));
        assert_eq!(simulation.violation.take(), None);
        callers[16].served_at.len()
    });
    assert!(usual > 20 && 2 * during >= usual, "{}: {during} of {usual}", P::PROTOCOL);
}

#[test]
fn a_dead_home_does_not_hold_up_other_keys() {
    assert_keeps_its_rate::<HomeRegion>(&[], WRITER);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_dead_replica_does_not_hold_up_the_other_protocols() {
    assert_keeps_its_rate::<SingleLeader>(&[], WRITER);
    assert_keeps_its_rate::<Certification>(&[], WRITER);
    assert_keeps_its_rate::<Convergent>(&[], WRITER);
    assert_keeps_its_rate::<Leaderless>(&[], WRITER);
    assert_keeps_its_rate::<Leaderless>(TWO_COPIES, WRITER);
    // Under locking, every write needs all replicas.
    assert_keeps_its_rate::<Locking>(&[], READER);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn blocked_writes_leave_client_ids_for_reads() {
    let mut simulation =
        Simulation::new(&fault_free(0, deployed::<Locking>(3, &[]), Duration::ZERO));
    simulation.settle(Duration::from_secs(3));
    simulation.keep_down(DEAD.0.into());
    let mut writers = simulation.callers(1, 100, |client, _| {
        (0..64).map(|it| words(&format!("set w{client}-{it} 1"))).collect()
    });
    simulation.keep_calling(&mut writers, Duration::from_millis(50));
    let mut reader = simulation.callers(1, 1, READER);
    call(&mut simulation, &mut reader, Duration::from_millis(300));
    assert!(reader[0].served_at.len() > 5, "{:?}", reader[0].failures);
}
