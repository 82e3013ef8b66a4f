//! Tests the model of networks, disks, clocks and clients with buggy protocols.
//!
//! Holdfast's search and Stateright explore the same model, so their agreement says nothing about a
//! behaviour that the model lacks. Here each behaviour has a bug that needs it. Every search has to
//! find that bug, and none may find one without the behaviour or in the corrected protocol.

use holdfast_check::explore::{End, Engine, Merging, Reductions, SearchOptions};
use holdfast_models::cluster::NetworkKind::{AtMostOnce, Datagram, Fifo};
use holdfast_models::cluster::script::{client, write};
use holdfast_models::cluster::{Client, CrashPoints, Environment, NetworkKind, Property, View};
use holdfast_models::protocol::Purpose::{Progress, Suspicion};
use holdfast_models::protocol::SyncPolicy::{BeforeRelease, Lazy};
use holdfast_models::vocabulary::ReplicaId;

use super::tiny::{Event, RECOVERING, StepContext, Tiny};
use crate::support::supervised::{cluster_of, erased, searched, supervised};

const CALM: Environment = Environment::CALM;
/// Only the first replica fails.
const FIRST: Environment = CALM.sparing(&[1]);
const EVERY_NETWORK: &[NetworkKind] = &[Datagram, AtMostOnce, Fifo];

const ONE_WRITE: &[Client] = &[client(&[write("x", "1", 0)])];
const TWO_WRITERS: &[Client] = &[ONE_WRITE[0], ONE_WRITE[0]];
const TWO_WRITES: &[Client] = &[client(&[write("x", "1", 0), write("x", "2", 0)])];

/// A protocol with a bug, and the property that the bug violates.
#[derive(Clone, Copy)]
struct Bug {
    handler: fn(&mut StepContext<'_>, Event),
    has_notices: bool,
    property: Property<Tiny>,
    clients: &'static [Client],
}

impl Bug {
    const fn new(property: Property<Tiny>, handler: fn(&mut StepContext<'_>, Event)) -> Self {
        Self { handler, has_notices: false, property, clients: ONE_WRITE }
    }

    const fn with(self, clients: &'static [Client]) -> Self {
        Self { clients, ..self }
    }

    /// Asserts that the bug shows in `needed` and not in `control`, on each of `networks`.
    #[track_caller]
    fn needs(self, needed: Environment, control: Environment, networks: &[NetworkKind]) {
        for &network in networks {
            self.tells_apart(Environment { network, ..needed }, Environment { network, ..control });
        }
    }

    #[track_caller]
    fn tells_apart(self, needed: Environment, control: Environment) {
        assert!(self.shows(true, needed), "the bug is missed in {needed:?}");
        assert!(!self.shows(true, control), "the bug shows in the control {control:?}");
        assert!(!self.shows(false, needed), "the correct protocol fails in {needed:?}");
    }

    /// Whether the property is violated. All searches have to agree, whatever they leave out.
    #[track_caller]
    fn shows(self, is_buggy: bool, environment: Environment) -> bool {
        let Self { handler, has_notices, property, clients } = self;
        let (protocol, properties) = (Tiny { handler, is_buggy, has_notices }, vec![property]);
        let cluster = cluster_of(protocol, environment, clients, properties);
        let mut searches =
            [Reductions::None, Reductions::USUAL, Reductions::Merging(Merging::EAGER)]
                .map(|it| searched(&erased(&cluster), SearchOptions::with(it)))
                .to_vec();
        if !property.is_liveness() {
            searches.push(searched(&erased(&cluster), SearchOptions::by(Engine::Stateright)));
        }
        let steps = searches[0].traces[0].as_ref().map(|it| it.steps());
        for found in searches {
            assert!(matches!(found.end, End::Exhausted), "{:?}", found.end);
            assert_eq!(found.traces[0].as_ref().map(|it| it.steps()), steps, "{environment:?}");
        }
        if !property.is_liveness() {
            // Walks end at the first violation.
            let seeds = if steps.is_some() { 0..100_000 } else { 0..300 };
            let walked = supervised(|handle| erased(&cluster).walk(seeds, 30, &[0], handle));
            assert_eq!(walked.violated.len(), steps.iter().len(), "walks in {environment:?}");
        }
        steps.is_some()
    }
}

const fn always(is_true: fn(&View<'_, Tiny>) -> bool) -> Property<Tiny> {
    Property::invariant("always", "", is_true)
}

fn log<'a>(view: &View<'a, Tiny>, replica: u8) -> Option<&'a Vec<u8>> {
    view.replica(ReplicaId(replica))
}

fn acknowledged(view: &View<'_, Tiny>) -> Vec<u8> {
    let updates = view.history().acknowledged_updates();
    updates.map(|(id, _)| (10 * id.session + id.index + 1) as u8).collect()
}

/// Some disk has each acknowledged write.
const KEPT: Property<Tiny> = always(|view| {
    let disks = || view.ids().filter_map(|id| view.disk(id).written.as_deref());
    acknowledged(view).iter().all(|it| disks().any(|disk| disk.contains(it)))
});

/// The second log is a prefix of the first.
const PREFIX: Property<Tiny> = always(|view| {
    log(view, 0).zip(log(view, 1)).is_none_or(|(first, second)| first.starts_with(second))
});

fn agree(view: &View<'_, Tiny>) -> bool {
    log(view, 0) == log(view, 1)
}

const AGREE: Property<Tiny> = Property::eventually("agree", "", agree);

/// The first replica syncs each write and answers it. Returns the write if it is new.
fn store(step: &mut StepContext<'_>, event: Event) -> Option<u8> {
    let Event::Write(write) = event else { return None };
    let is_new = step.add(write);
    step.save(BeforeRelease);
    step.answer(write);
    is_new.then_some(write)
}

/// The second replica adds what arrives.
fn follow(step: &mut StepContext<'_>, event: Event) {
    if let Event::Message(write) = event {
        step.add(write);
        step.save(BeforeRelease);
    }
}

#[test]
fn a_crash_loses_memory() {
    let remembered = always(|view| {
        log(view, 0).is_none_or(|log| acknowledged(view).iter().all(|it| log.contains(it)))
    });
    let never_saves = Bug::new(remembered, |step, event| match event {
        Event::Write(write) if step.is_buggy => _ = (step.add(write), step.answer(write)),
        _ => _ = store(step, event),
    });
    never_saves.needs(CALM.with_crashes(1), CALM, EVERY_NETWORK);
}

#[test]
fn a_power_failure_loses_what_is_not_synced() {
    let never_syncs = Bug::new(KEPT, |step, event| {
        if store(step, event).is_some() && step.is_buggy {
            step.save(Lazy);
        }
    });
    never_syncs.needs(CALM.with_unclean_crashes(1), CALM.with_crashes(1), EVERY_NETWORK);
}

#[test]
fn a_disk_shows_what_is_unsynced_even_after_the_last_power_failure() {
    let is_synced = always(|view| {
        let disk = view.disk(ReplicaId(0)).synced.as_deref();
        acknowledged(view).iter().all(|it| disk.is_some_and(|disk| disk.contains(it)))
    });
    let syncs_until_it_restarts = Bug::new(is_synced, |step, event| {
        if event == (Event::Start { is_restart: true }) {
            step.add(0);
        } else if store(step, event).is_some() && step.is_buggy && step.log.contains(&0) {
            step.save(Lazy);
        }
    });
    syncs_until_it_restarts.needs(FIRST.with_unclean_crashes(1), CALM, EVERY_NETWORK);
}

#[test]
fn the_notice_of_a_sync_can_follow_later_writes() {
    let takes_any_notice = Bug::new(KEPT, |step, event| match event {
        Event::Write(write) if step.add(write) => step.save(Lazy),
        Event::Synced(count) => {
            let count = if step.is_buggy { step.log.len() } else { count.into() };
            step.log.clone().into_iter().take(count).for_each(|it| step.answer(it));
        }
        _ => {}
    });
    let bug = Bug { has_notices: true, ..takes_any_notice.with(TWO_WRITERS) };
    bug.needs(FIRST.with_unclean_crashes(1), FIRST.with_crashes(1), EVERY_NETWORK);
}

#[test]
fn notices_arrive_once_and_in_order_and_not_after_a_restart() {
    // The log has each write, 100 plus the count of each notice, and 200 for a restart.
    let ascend = always(|view| {
        let marks = log(view, 0).into_iter().flatten().filter(|it| **it >= 100);
        marks.is_sorted_by(|earlier, later| earlier < later)
    });
    let counts = Bug::new(ascend, |step, event| match event {
        Event::Start { is_restart: true } => step.log.push(200),
        Event::Write(write) if !step.log.contains(&200) && step.add(write) => step.save(Lazy),
        Event::Synced(count) => step.log.push(100 + count),
        _ => {}
    });
    let counts = Bug { has_notices: true, ..counts.with(TWO_WRITERS) };
    for &network in EVERY_NETWORK {
        let faults = FIRST.with_unclean_crashes(1).with_losses(1);
        assert!(!counts.shows(false, Environment { network, ..faults }), "{network:?}");
    }
}

#[test]
fn a_lazy_write_gets_its_notice_although_a_later_write_asks_for_a_sync() {
    let waits = Bug::new(Property::EVERY_REQUEST_IS_ANSWERED, |step, event| match event {
        Event::Write(1) if step.add(1) => step.save(Lazy),
        Event::Write(11) => _ = store(step, event),
        Event::Synced(_) => step.answer(1),
        _ => {}
    });
    let waits = Bug { has_notices: true, ..waits.with(TWO_WRITERS) };
    for &network in EVERY_NETWORK {
        assert!(!waits.shows(false, Environment { network, ..CALM }), "{network:?}");
    }
}

#[test]
fn a_crash_can_interrupt_a_save() {
    let is_whole = always(|view| log(view, 0).is_none_or(|log| log.len() % 2 == 0));
    let trusts_half_a_record = Bug::new(is_whole, |step, event| match event {
        Event::Start { .. } if !step.is_buggy => step.log.truncate(step.log.len() / 2 * 2),
        Event::Write(write) if step.log.is_empty() => {
            step.log.extend([write; 2]);
            step.save(BeforeRelease);
        }
        _ => {}
    });
    let crash = FIRST.with_crashes(1);
    let inside = Environment { crash_points: CrashPoints::BetweenEffects, ..crash };
    trusts_half_a_record.needs(inside, crash, EVERY_NETWORK);
}

#[test]
fn a_disk_can_be_emptied_restored_or_lost_with_its_machine() {
    let answers_too_early = Bug::new(KEPT, |step, event| match event {
        _ if step.is_buggy => _ = store(step, event),
        Event::Write(write) => step.send(write),
        Event::Message(write) => _ = (follow(step, event), step.answer(write)),
        _ => {}
    });
    for fault in
        [FIRST.with_amnesias(1), FIRST.with_older_copies(1), FIRST.with_permanent_crashes(1)]
    {
        answers_too_early.needs(fault, FIRST.with_unclean_crashes(1), EVERY_NETWORK);
    }
}

#[test]
fn a_backup_can_have_what_was_written_lazily() {
    // The second write undoes the first, which a recovery has to do again.
    let is_undone = always(|view| {
        acknowledged(view).len() < 2 || log(view, 0).is_none_or(|it| !it.contains(&1))
    });
    let trusts_its_backup = Bug::new(is_undone, |step, event| match event {
        Event::Start { .. } if !step.is_buggy && step.log.contains(&RECOVERING) => {
            *step.log = vec![2]
        }
        Event::Write(write) if step.log.iter().all(|it| *it < write) => {
            *step.log = vec![write];
            step.save(Lazy);
            step.answer(write);
        }
        _ => {}
    });
    let (bug, restore) = (trusts_its_backup.with(TWO_WRITES), FIRST.with_older_copies(1));
    bug.needs(restore, FIRST.with_crashes(1), EVERY_NETWORK);
}

#[test]
fn a_restored_disk_can_look_complete() {
    let knows = always(|view| {
        let is_kept = |log: &Vec<u8>| acknowledged(view).iter().all(|it| log.contains(it));
        log(view, 0).is_none_or(|log| is_kept(log) || log.contains(&RECOVERING))
    });
    let waits_to_be_told = Bug::new(knows, |step, event| {
        if event == (Event::Start { is_restart: true }) && !step.is_buggy {
            step.add(RECOVERING);
        }
        store(step, event);
    });
    let restore = FIRST.with_older_copies(1);
    waits_to_be_told.needs(restore.unnoticed(), restore, EVERY_NETWORK);
}

/// Ships the writes of one client, which are numbered from 1. The buggy follower appends whatever
/// arrives.
const APPENDS_BLINDLY: Bug = Bug::new(PREFIX, |step, event| match event {
    Event::Message(write)
        if step.is_buggy && step.log.len() < 3 || usize::from(write) == step.log.len() + 1 =>
    {
        step.log.push(write);
    }
    _ => store(step, event).into_iter().for_each(|write| step.send(write)),
});

#[test]
fn datagrams_are_duplicated() {
    APPENDS_BLINDLY.tells_apart(CALM, CALM.arriving_once());
}

#[test]
fn messages_are_reordered() {
    APPENDS_BLINDLY.with(TWO_WRITES).tells_apart(CALM.arriving_once(), CALM.in_order());
}

#[test]
fn a_loss_or_a_crash_of_either_end_leaves_a_gap_on_an_ordered_link() {
    let receiver = CALM.sparing(&[0]).with_crashes(1);
    for fault in
        [CALM.with_losses(1), FIRST.with_crashes(1), FIRST.with_unclean_crashes(1), receiver]
    {
        APPENDS_BLINDLY.with(TWO_WRITES).needs(fault, CALM, &[Fifo]);
    }
}

#[test]
fn a_crash_loses_any_suffix_of_an_ordered_link_and_nothing_else() {
    // After a restart, the buggy sender repeats only its last message.
    let repeats_one = Bug::new(PREFIX, |step, event| match event {
        Event::Start { .. } if step.is_first => {
            let skipped = if step.is_buggy { step.log.len().saturating_sub(1) } else { 0 };
            step.log.clone().into_iter().skip(skipped).for_each(|it| step.send(it));
        }
        Event::Message(_) => follow(step, event),
        _ => store(step, event).into_iter().for_each(|write| step.send(write)),
    });
    repeats_one.with(TWO_WRITES).needs(FIRST.with_crashes(1), CALM, &[Fifo]);
}

#[test]
fn a_crash_loses_messages_for_good() {
    let at_rest = always(|view| agree(view) || !view.is_quiescent());
    let in_a_step =
        Property::transition("rests", "", |_, after| agree(after) || !after.is_quiescent());
    for property in [AGREE, at_rest] {
        let never_repeats = Bug::new(property, never_repeats_after_a_restart);
        never_repeats.needs(FIRST.with_crashes(1), CALM, EVERY_NETWORK);
    }
    let tiny = Tiny { handler: never_repeats_after_a_restart, is_buggy: true, has_notices: false };
    let cluster = |environment| cluster_of(tiny, environment, ONE_WRITE, vec![in_a_step]);
    for (environment, is_violated) in [(FIRST.with_crashes(1), true), (CALM, false)] {
        let found = searched(&erased(&cluster(environment)), SearchOptions::default());
        assert_eq!(found.traces[0].is_some(), is_violated);
    }
}

fn never_repeats_after_a_restart(step: &mut StepContext<'_>, event: Event) {
    match event {
        Event::Start { .. } if step.is_first && !step.is_buggy => {
            step.log.clone().into_iter().for_each(|it| step.send(it));
        }
        Event::Message(_) => follow(step, event),
        _ => store(step, event).into_iter().for_each(|write| step.send(write)),
    }
}

#[test]
fn a_crash_loses_replies() {
    let is_answered = Property::eventually("is-answered", "", |view| {
        log(view, 0).is_some_and(|log| log.len() == acknowledged(view).len())
    });
    let answers_once = Bug::new(is_answered, |step, event| match event {
        Event::Start { .. } if !step.is_buggy => {
            step.log.clone().into_iter().for_each(|it| step.answer(it));
        }
        Event::Write(write) if step.log.contains(&write) => {}
        _ => _ = store(step, event),
    });
    answers_once.needs(FIRST.with_crashes(1), CALM, EVERY_NETWORK);
}

/// Sends each write, and retransmits it when a timer fires. `arms` says after which events.
fn retransmit(step: &mut StepContext<'_>, event: Event, arms: bool) {
    follow(step, event);
    if store(step, event).is_some() || event == Event::Timeout(Progress) {
        step.log.clone().into_iter().for_each(|it| step.send(it));
    }
    if step.is_first && !step.log.is_empty() && (arms || !step.is_buggy) {
        step.arm(Progress);
    }
}

#[test]
fn the_network_loses_messages_for_good() {
    let never_retransmits = Bug::new(AGREE, |step, event| retransmit(step, event, false));
    never_retransmits.needs(CALM.repeating().with_losses(1), CALM.repeating(), &[Datagram]);
    // A lost request leaves both logs empty.
    let unanswered = Bug::new(Property::EVERY_REQUEST_IS_ANSWERED, |step, it| _ = store(step, it));
    for &network in EVERY_NETWORK {
        let shows = |faults| unanswered.shows(true, Environment { network, ..faults });
        assert!(shows(CALM.with_losses(1)) && !shows(CALM), "{network:?}");
    }
}

#[test]
fn a_timer_fires_once_and_a_crash_cancels_it() {
    let arms_once = Bug::new(AGREE, |step, event| {
        let is_new = matches!(event, Event::Write(write) if !step.log.contains(&write));
        retransmit(step, event, is_new);
    });
    let repeating = FIRST.repeating();
    arms_once.needs(repeating.with_losses(2), repeating, &[Datagram]);
    let not_at_start = Bug::new(AGREE, |step, event| {
        let is_repeated = matches!(event, Event::Write(write) if step.log.contains(&write));
        retransmit(step, event, !is_repeated && !matches!(event, Event::Start { .. }));
    });
    not_at_start.needs(repeating.with_crashes(1), repeating.with_losses(2), &[Datagram]);
}

#[test]
fn a_link_can_stay_cut_and_a_replica_down() {
    let waits_for_all = Bug::new(Property::EVERY_REQUEST_IS_ANSWERED, |step, event| match event {
        Event::Write(write) if step.is_buggy => step.send(write),
        Event::Message(write) => step.answer(write),
        _ => _ = store(step, event),
    });
    for fault in [CALM.cutting(&[(0, 1)]), CALM.with_down(&[1])] {
        waits_for_all.needs(fault, CALM.cutting(&[(1, 0)]), EVERY_NETWORK);
    }
}

#[test]
fn a_client_can_retry() {
    let once = always(|view| log(view, 0).is_none_or(|log| log.len() <= 1));
    let executes_retries = Bug::new(once, |step, event| match event {
        Event::Write(write) if step.is_buggy => step.log.push(write),
        _ => _ = store(step, event),
    });
    executes_retries.needs(CALM.with_retries(1), CALM, &[AtMostOnce, Fifo]);
}

#[test]
fn a_request_can_arrive_after_its_client_has_gone_on() {
    let in_order = always(|view| log(view, 0).is_none_or(|log| log.is_sorted()));
    let executes_old_requests = Bug::new(in_order, |step, event| match event {
        Event::Write(write) if !step.is_buggy && step.log.last() > Some(&write) => {}
        _ => _ = store(step, event),
    });
    executes_old_requests.with(TWO_WRITES).needs(
        CALM.with_give_ups(1),
        CALM,
        &[Datagram, AtMostOnce],
    );
}

/// At most one replica has an empty log, which stands for leading.
const ONE_LEADER: Property<Tiny> = always(|view| view.running().any(|(_, log)| !log.is_empty()));

#[test]
fn a_running_replica_can_be_suspected() {
    let takes_over_at_once = Bug::new(ONE_LEADER, |step, event| match event {
        Event::Start { .. } if !step.is_first => _ = (step.add(1), step.arm(Suspicion)),
        Event::Timeout(_) if step.is_buggy => step.log.clear(),
        _ => {}
    });
    takes_over_at_once.needs(CALM.with_suspicions(1), CALM.with_repeats(1), EVERY_NETWORK);
}

#[test]
fn clocks_advance_differ_and_jump() {
    // The first replica's lease ends at tick 1. The second takes over then, or a tick later.
    let is_exclusive = always(|view| {
        view.clock(ReplicaId(0)).0 >= 1 || log(view, 1).is_none_or(|log| log.is_empty())
    });
    let has_no_margin = Bug::new(is_exclusive, |step, event| match event {
        Event::Timeout(_) if step.now >= if step.is_buggy { 1 } else { 2 } => _ = step.add(1),
        _ => step.arm(Progress),
    });
    let ticking = CALM.with_repeats(1).with_ticks(2);
    for fault in [ticking.with_skew(1), ticking.with_clock_jumps(1)] {
        has_no_margin.with(&[]).needs(fault, ticking, EVERY_NETWORK);
    }
}
