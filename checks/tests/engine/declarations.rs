//! Tests that a wrong `is_obsolete` and a wrong symmetry are detected, even if they show in only
//! one step.

use holdfast_check::explore::{End, Exploration, Merging, Reductions, SearchOptions};
use holdfast_models::cluster::{Cluster, Environment, Narrate, Property, narrate};
use holdfast_models::protocol::{Effects, Input, Protocol, Purpose, Renamer};
use holdfast_models::vocabulary::{Rename, Renaming, ReplicaId, Timestamp};

use crate::support::supervised::{cluster_of, erased, searched};

/// Replica 0 sends numbers to two followers. No replica has a disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Numbers {
    /// Followers take 1 and 2 in order, and call a number obsolete even if it is only early.
    InOrder,
    /// Followers keep the highest number, and call the others obsolete. That is wrong only after a
    /// crash.
    Highest,
    /// Followers call every number obsolete, but take it once their clock shows this time.
    DeafUntil(u64),
    /// Followers echo many rounds. The one that answers last gets one more number, which this
    /// follower mishandles.
    Rounds { faulty: u8 },
}

const ROUNDS: u64 = 150;
const ONCE: Environment = Environment::CALM.with_repeats(1).at_most_once();

impl Protocol for Numbers {
    type Replica = u64;
    type Durable = u64;
    type Message = u64;
    type Timer = u64;
    const RENAMER: Option<Renamer<Self>> = Some(Renamer::of_each());

    fn replicas(&self) -> u8 {
        3
    }

    fn purpose(&self, _: u64) -> Purpose {
        Purpose::Progress
    }

    fn is_obsolete(&self, number: &u64, _: ReplicaId, held: &u64) -> bool {
        match self {
            Self::InOrder => *number != held + 1,
            Self::Highest => number <= held,
            Self::DeafUntil(_) => true,
            Self::Rounds { .. } => false,
        }
    }

    fn start(
        &self,
        me: ReplicaId,
        _: Option<&u64>,
        _: Timestamp,
        effects: &mut Effects<Self>,
    ) -> u64 {
        effects.arm.extend((me.0 == 0).then_some(0));
        0
    }

    fn step(
        &self,
        me: ReplicaId,
        held: &mut u64,
        now: Timestamp,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    ) {
        let both = |number| [1, 2].map(|to| (ReplicaId(to), number));
        let Input::Message { from, message: number } = input else {
            let first = if matches!(self, Self::Rounds { .. }) { 0..1 } else { 1..3 };
            return effects.send.extend(first.flat_map(both));
        };
        match *self {
            Self::InOrder => *held += u64::from(number == *held + 1),
            Self::DeafUntil(time) if now.0 < time => {}
            Self::Highest | Self::DeafUntil(_) => *held = number.max(*held),
            Self::Rounds { .. } if me.0 == 0 => {
                *held += 1;
                if *held == 2 * ROUNDS {
                    effects.send.push((from, ROUNDS));
                } else if held.is_multiple_of(2) {
                    effects.send.extend(both(*held / 2));
                }
            }
            Self::Rounds { faulty } if number == ROUNDS => *held = u64::from(me.0 != faulty),
            Self::Rounds { .. } => effects.send.push((from, number)),
        }
    }
}

impl Narrate for Numbers {}

impl Rename for Numbers {
    fn renamed(&self, _: &Renaming) -> Self {
        *self
    }
}

fn cluster(protocol: Numbers, environment: Environment) -> Cluster<Numbers> {
    let properties = vec![Property::OBSOLETE_MESSAGES_ARE_IGNORED];
    cluster_of(protocol, environment.alike(&[1, 2]), &[], properties)
}

/// The searches with symmetry reduction, with and without merging and threads.
fn searches(cluster: &Cluster<Numbers>) -> [Exploration; 3] {
    [(Reductions::Symmetry, 1), (Reductions::Symmetry, 3), (Reductions::Merging(Merging::EAGER), 1)]
        .map(|(reductions, threads)| {
            searched(&erased(cluster), SearchOptions::with(reductions).threads(threads))
        })
}

/// The length of the shortest run that ends with the effect of a dropped message. All searches have
/// to agree on that run.
fn steps_to_an_effect(protocol: Numbers, environment: Environment) -> Option<usize> {
    let cluster = cluster(protocol, environment);
    let whole = searched(&erased(&cluster), SearchOptions::with(Reductions::None));
    for found in searches(&cluster) {
        assert!(matches!(found.end, End::Exhausted), "{:?}", found.end);
        assert_eq!(found.traces, whole.traces);
    }
    let trace = whole.traces[0].as_ref()?;
    assert_eq!(erased(&cluster).retrace(&trace.path, 0).as_ref(), Some(trace));
    Some(trace.steps())
}

#[test]
fn a_message_that_is_only_early_is_not_obsolete() {
    assert_eq!(steps_to_an_effect(Numbers::InOrder, ONCE), Some(3));
}

#[test]
fn an_obsolete_message_has_to_stay_ignored_after_a_restart() {
    assert_eq!(steps_to_an_effect(Numbers::Highest, ONCE), None);
    assert_eq!(steps_to_an_effect(Numbers::Highest, ONCE.with_crashes(1)), Some(5));
}

#[test]
fn an_obsolete_message_has_to_stay_ignored_while_time_passes() {
    assert_eq!(steps_to_an_effect(Numbers::DeafUntil(2), ONCE.with_ticks(1)), None);
    assert!(steps_to_an_effect(Numbers::DeafUntil(2), ONCE.with_ticks(2)).is_some());
}

#[test]
fn a_trace_shows_the_messages_that_the_search_drops() {
    let (cluster, mut actions) = (cluster(Numbers::DeafUntil(2), ONCE), Vec::new());
    let before = cluster.initial_state();
    cluster.actions(&before, &mut actions);
    let after = cluster.next_state(&before, &actions[0]).expect("the timer fires");
    let story = narrate(&cluster, &[(before, Some(actions[0].clone())), (after, None)]);
    let dropped = story.moments[0].details().filter(|it| it.ends_with("(to no effect)"));
    assert_eq!(dropped.count(), 4, "{story:?}");
}

#[test]
fn one_asymmetric_step_is_detected_at_either_replica() {
    for faulty in 0..3 {
        let cluster = cluster(Numbers::Rounds { faulty }, ONCE);
        for threads in [1, 3] {
            let found = searched(&erased(&cluster), SearchOptions::default().threads(threads));
            let is_refused =
                matches!(&found.end, End::Panicked { message, .. } if message.contains("symmetry"));
            assert_eq!(is_refused, faulty != 0, "{faulty}");
        }
    }
}
