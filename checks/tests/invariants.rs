//! Tests that the three invariants detect bugs in the handlers of every protocol, and that all
//! commands mean the same by their names.

use holdfast_check::explore::{End, SearchOptions};
use holdfast_cluster::designs::A_WRITE;
use holdfast_cluster::fault_free::Recovering;
use holdfast_cluster::invariants::Replicated;
use holdfast_cluster::script::{client, one_of};
use holdfast_cluster::{
    Ask, Client, Cluster, Environment, Links, Narrate, Process, Property, Shared, View,
};
use holdfast_contract::protocol::{Effects, Input, Protocol, Purpose, Readings, Renamer};
use holdfast_contract::settings::{Deployed, Deployment};
use holdfast_contract::vocabulary::{Key, Operation, Outcome, ReplicaId, ReplicaSet, Timestamp};
use holdfast_single_leader::SingleLeader;

use crate::support::binary::check;
use crate::support::sample::some;
use crate::support::supervised::{cluster_of, erased, nearest, searched};
use crate::workloads::reachable;

/// A protocol with its settings, and a bug in its handlers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Buggy<P>(P, Option<Bug<P>>);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Bug<P> {
    NeverPersists,
    NeverRetransmits,
    DeletesAnotherKey,
    /// The handlers behave as with these weaker settings, which no property can see.
    ActsAs(P),
}

impl<P: Protocol> Buggy<P> {
    fn handle<T>(
        &self,
        all: &mut Effects<Self>,
        handler: impl FnOnce(&P, &mut Effects<P>) -> T,
    ) -> T {
        let mut effects = Effects::none();
        let result = handler(
            if let Some(Bug::ActsAs(weaker)) = &self.1 { weaker } else { &self.0 },
            &mut effects,
        );
        let Effects { persist, send, reply, mut arm } = effects;
        arm.retain(|it| {
            self.1 != Some(Bug::NeverRetransmits) || self.purpose(*it) != Purpose::Progress
        });
        *all = Effects {
            persist: persist.filter(|_| self.1 != Some(Bug::NeverPersists)),
            send,
            reply,
            arm,
        };
        result
    }
}

#[deny(clippy::missing_trait_methods)]
impl<P: Protocol> Protocol for Buggy<P> {
    type Replica = P::Replica;
    type Durable = P::Durable;
    type Message = P::Message;
    type Timer = P::Timer;

    fn replicas(&self) -> u8 {
        self.0.replicas()
    }

    fn purpose(&self, timer: P::Timer) -> Purpose {
        self.0.purpose(timer)
    }

    fn start(
        &self,
        me: ReplicaId,
        disk: Option<&P::Durable>,
        now: Timestamp,
        effects: &mut Effects<Self>,
    ) -> P::Replica {
        self.handle(effects, |it, effects| it.start(me, disk, now, effects))
    }

    fn doubting(&self, disk: &P::Durable, is_short: bool, nonce: u64) -> Option<P::Durable> {
        self.0.doubting(disk, is_short, nonce)
    }

    fn half_saved(&self, earlier: &P::Durable, later: &P::Durable) -> Option<P::Durable> {
        self.0.half_saved(earlier, later)
    }

    fn is_obsolete(&self, message: &P::Message, from: ReplicaId, receiver: &P::Replica) -> bool {
        self.0.is_obsolete(message, from, receiver)
    }

    fn synced(&self, disk: &P::Durable) -> Option<P::Message> {
        self.0.synced(disk)
    }

    fn ignored_messages_stay(&self) -> bool {
        self.0.ignored_messages_stay()
    }

    fn isolation(&self) -> Option<&dyn std::any::Any> {
        self.0.isolation()
    }

    fn renamer(&self) -> Option<Renamer<Self>> {
        None
    }

    fn step(
        &self,
        me: ReplicaId,
        replica: &mut P::Replica,
        now: Timestamp,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    ) {
        self.step_at(me, replica, Readings::new(now, 0), input, effects);
    }

    fn step_at(
        &self,
        me: ReplicaId,
        replica: &mut P::Replica,
        now: Readings,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    ) {
        let input = match input {
            Input::Request { from, mut request } => {
                if let (Some(Bug::DeletesAnotherKey), Operation::Delete { key }) =
                    (&self.1, &mut request.operation)
                {
                    *key = "another".into();
                }
                Input::Request { from, request }
            }
            Input::Message { from, message } => Input::Message { from, message },
            Input::Timeout(timer) => Input::Timeout(timer),
        };
        self.handle(effects, |it, effects| it.step_at(me, replica, now, input, effects));
    }
}

/// Shows the same replicas to the protocol itself.
fn unwrapped<P: Protocol, T>(view: &View<'_, Buggy<P>>, look: impl Fn(&View<'_, P>) -> T) -> T {
    let cluster = cluster_of(view.protocol().0.clone(), Environment::CALM, A_WRITE, Vec::new());
    let mut state = cluster.initial_state();
    for (id, place) in view.ids().zip(&mut state.places) {
        place.process = view
            .replica(id)
            .map(|it| Process { replica: Shared::new(it.clone()), timers: Vec::new() });
        place.disk = view.disk(id).clone();
    }
    look(&View::new(&cluster, &state))
}

impl<P: Protocol> Narrate for Buggy<P> {}

impl<P: Replicated> Recovering for Buggy<P> {
    fn suffice(view: &View<'_, Self>, replicas: ReplicaSet) -> bool {
        unwrapped(view, |it| P::suffice(it, replicas))
    }

    fn suspects_rightly(
        view: &View<'_, Self>,
        me: ReplicaId,
        timer: P::Timer,
        side: ReplicaSet,
    ) -> bool {
        unwrapped(view, |it| P::suspects_rightly(it, me, timer, side))
    }

    fn has_recovered(view: &View<'_, Self>) -> bool {
        unwrapped(view, P::has_recovered)
    }
}

impl<P: Replicated> Replicated for Buggy<P> {
    fn copy(view: &View<'_, Self>, me: ReplicaId, key: &Key) -> Option<Vec<Outcome>> {
        unwrapped(view, |it| P::copy(it, me, key))
    }

    fn on_disk(durable: &P::Durable, key: &Key) -> Vec<Outcome> {
        P::on_disk(durable, key)
    }

    fn has_read_quorums(&self) -> bool {
        self.0.has_read_quorums()
    }
}

/// `weakness` is the setting that the handlers get wrong, if the design has quorums.
fn assert_bugs_are_detected<P: Replicated + Deployed>(
    design: &str,
    weakness: Option<(&str, &str)>,
) {
    let settings = &P::DESIGNS.iter().find(|it| it.name == design).expect("a design").settings;
    let mut cases = vec![
        (Bug::NeverPersists, Property::NO_ACKNOWLEDGED_WRITE_IS_LOST, 3),
        (Bug::NeverRetransmits, Property::REPLICAS_CONVERGE_WHEN_CALM, 0),
    ];
    cases.extend(weakness.map(|(name, value)| {
        let mut weaker = settings.clone();
        P::table().find(name).expect("a setting").set(&mut weaker, value).expect("a value");
        (Bug::ActsAs(weaker), Property::QUORUMS_INTERSECT, 0)
    }));
    for (bug, invariant, crashes) in cases {
        let search = |bug, crashes| {
            let faults = Environment::CALM.in_order().with_crashes(crashes);
            let buggy = Buggy(settings.clone(), bug);
            nearest(&erased(&cluster_of(buggy, faults, A_WRITE, vec![invariant])), 0)
        };
        let correct = search(None, crashes.min(1));
        assert!(matches!(correct.end, End::Exhausted) && correct.traces[0].is_none(), "{design}");
        assert!(search(Some(bug), crashes).traces[0].is_some(), "{design}: {}", invariant.name);
    }
}

#[test]
fn each_invariant_detects_a_bug_in_each_protocol() {
    let alone = Some(("ack", "async"));
    assert_bugs_are_detected::<SingleLeader>("majority", alone);
    assert_bugs_are_detected::<holdfast_certification::Certification>("certification", alone);
    assert_bugs_are_detected::<holdfast_locking::Locking>("locking", Some(("read", "heedless")));
    assert_bugs_are_detected::<holdfast_home_region::HomeRegion>(
        "home-regions",
        Some(("disaster", "take-over")),
    );
    assert_bugs_are_detected::<holdfast_convergent::Convergent>("merging", None);
    assert_bugs_are_detected::<holdfast_leaderless::Leaderless>("strict-quorums", Some(("r", "1")));
}

/// Compares the cached invariants with the uncached ones in every state, under each bug.
fn assert_cache_changes_nothing<P: Replicated + Deployed>(design: &str) {
    const CHOICE: &[Ask] = &[Ask::Write("z", "1"), Ask::Delete("z")];
    const CHOOSING: &[Client] = &[client(&[one_of(CHOICE, 0), one_of(CHOICE, 0)])];
    let settings = &P::DESIGNS.iter().find(|it| it.name == design).expect("a design").settings;
    let ordered = Environment::CALM.in_order();
    for (bug, clients, faults) in [
        (Bug::NeverPersists, A_WRITE, ordered.with_crashes(1)),
        (Bug::NeverRetransmits, A_WRITE, ordered),
        (Bug::DeletesAnotherKey, CHOOSING, ordered),
    ] {
        let (buggy, invariants) =
            (Buggy(settings.clone(), Some(bug.clone())), Property::INVARIANTS);
        let plain = cluster_of(buggy, faults, clients, invariants.to_vec()).erased();
        let (cached, mut has_failed) = (plain.memoised(holdfast_cluster::Room::default()), false);
        for state in reachable(&plain) {
            let verdicts = |of: &Cluster<_>| [0, 1, 2].map(|index| of.judge(index, &state));
            let uncached = verdicts(&plain);
            assert_eq!(verdicts(&cached), uncached, "{design}, {bug:?}");
            has_failed |= uncached.contains(&false);
        }
        // One disk that stays empty need not lose a write.
        assert!(has_failed || bug == Bug::NeverPersists, "{design}, {bug:?}");
    }
}

#[test]
fn caching_calm_periods_changes_no_verdict() {
    let designs: [(fn(&str), _); 6] = [
        (assert_cache_changes_nothing::<SingleLeader>, "majority"),
        (assert_cache_changes_nothing::<SingleLeader>, "asynchronous"),
        (assert_cache_changes_nothing::<holdfast_locking::Locking>, "locking"),
        (assert_cache_changes_nothing::<holdfast_home_region::HomeRegion>, "home-regions"),
        (assert_cache_changes_nothing::<holdfast_convergent::Convergent>, "merging"),
        (assert_cache_changes_nothing::<holdfast_leaderless::Leaderless>, "strict-quorums"),
    ];
    for (assert_unchanged, design) in some(designs, 2) {
        assert_unchanged(design);
    }
}

/// Replica 0 could serve alone, but it hears the leader of the others, who cannot hear it.
#[test]
fn progress_is_not_demanded_of_a_replica_that_hears_a_serving_leader() {
    let settings = [("ack", "k=1"), ("ack-timeout", "degrade"), ("election", "best-reachable")];
    let protocol = Deployment::<SingleLeader>::of().model(3, &settings).expect("nodes run it");
    let cut = Links::of(&[(0, 1), (0, 2), (2, 0)]);
    let faults = Environment { cut, ..Environment::CALM.in_order().with_suspicions(1) };
    let cluster = erased(&cluster_of(protocol, faults, A_WRITE, vec![Property::MAKES_PROGRESS]));
    let found = searched(&cluster, SearchOptions::default());
    assert!(matches!(found.end, End::Exhausted) && found.traces[0].is_none());
}

#[test]
fn commands_answer_by_the_shared_predicates() {
    let (lost, silent) = ("can lose acknowledged writes", "no surviving disk holds it");
    for (command, code, said) in [
        ("ask multi-leader --replicas 1 --amnesias 1", 1, lost),
        ("ask multi-leader --permanent-crashes 1 --only-small", 1, lost),
        ("ask multi-leader --permanent-crashes 1 --data set", 1, lost),
        ("ask home-region --permanent-crashes 1 --data counter", 1, lost),
        ("ask locking --replicas 1 --permanent-crashes 1", 1, silent),
        ("ask locking --permanent-crashes 1", 0, "may never complete"),
        ("ask leaderless --property replicas-converge --no-advice", 1, "Diverged"),
        ("ask leaderless --clock-skew 2", 0, "--clock-skew 2 changes nothing"),
        ("ask --design partial-quorums --no-advice", 1, "w + r ≤ n"),
        ("ask single-leader --ack k=1", 0, "With --replicas 5, these settings do not meet"),
        ("explain only-copy-never-returns no-acknowledged-write-is-lost", 0, silent),
        ("explain replica-stands-for-its-clients no-acknowledged-write-is-lost", 0, "Lost"),
        ("explain lost-updates-stay-lost replicas-converge", 0, "found: violated"),
        ("explain red-packet no-acknowledged-write-is-lost", 0, "found: holds"),
        (
            "simulate --walks 50 --property replicas-converge lost-write-is-not-repaired",
            1,
            "Diverged",
        ),
        ("list relaxed quorum", 0, "design-sloppy-quorums-write"),
        ("ask --design merging --no-advice", 1, "goes down permanently"),
        ("list MVCC", 0, "design-certification-write"),
        ("list master-master", 0, "design-locking-write"),
    ] {
        let ran = check(&Vec::from_iter(command.split(' ')));
        let out = ran.out.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(ran.code == code && out.contains(said), "{command}: {}{}", ran.out, ran.err);
    }
}
