//! Generates realistic scenarios: a protocol with its policies, Redis clients that never stop, and
//! an operator.

use std::time::Duration;

use holdfast_models::vocabulary::{ReplicaId, ReplicaSet};
use holdfast_node::config::{Chosen, Limits, ProtocolSettings, Timers};
use holdfast_node::disk::{CrashDamage, Injected};
use holdfast_node::native::Procedure;
use holdfast_node::random::Random;
use holdfast_node::redis::COMMANDS;

use super::chance::{any, millis};
use super::commands::{Habits, is_typed};
use super::fault::Fault;
use super::link::Capacity;
use super::plan::{Plan, TROUBLE, fault};
use super::policies::{Among, Guarantees, drawn};
use super::subject::Subject;

/// The longest round trip for which the default timers are meant.
const USUAL_ROUND_TRIP: Duration = Duration::from_millis(250);

/// The longest round trip over which the wire's window carries all that simulated clients can
/// write.
const NEAR: Duration = Duration::from_millis(50);

impl<P: Subject> Plan<P> {
    /// A plan with the default policies, wide links, and one procedure at a time.
    pub(crate) fn of_nodes(seed: u64) -> Self {
        let random = &mut Random::new(Random::new(seed).next());
        let replicas = any(random, &[1, 2, 3, 3, 3, 4, 4, 5, 5, 5, 6, 7]);
        Self::running(seed, P::by_default(replicas, random), random)
    }

    /// A plan with random policies. It may have a narrow link, clocks that are days apart, and
    /// procedures that overlap.
    pub(crate) fn of_any_policy(seed: u64, among: Among) -> Self {
        let random = &mut Random::new(Random::new(!seed).next());
        let nodes = any(random, &[2, 3, 3, 3, 3, 4, 4, 5, 5]);
        let members = P::by_default(nodes, random).members();
        let ids = members.iter().map(|id| id.0.to_string()).collect::<Vec<_>>().join(",");
        let given = [("members", ids.as_str())];
        let has_spares = members.len() < usize::from(nodes);
        // Responses can be checked only if the guarantees are kept.
        let guarantees =
            if random.per_mille(500) { Guarantees::Kept } else { Guarantees::MayBeGivenUp };
        let (policy, lines) =
            drawn::<P>(nodes, &given[..has_spares.into()], (among, guarantees), random);
        let skew = any(random, &[Duration::from_mins(1), Duration::from_hours(72)]);
        let mut plan = Self { lines, skew, ..Self::running(seed, policy, random) };
        if random.per_mille(500) {
            plan.overlap_procedures(random);
        }
        if random.per_mille(400) {
            plan.narrow_a_link(random);
        }
        plan
    }

    /// A plan in which the whole network fails three times, for longer than an election timeout,
    /// and then all replicas restart.
    pub(crate) fn of_outages(seed: u64, policy: P) -> Self {
        let random = &mut Random::new(Random::new(seed).next());
        let (mut faults, lasts) = (Vec::new(), Duration::from_millis(1_500));
        for at in [500, 2_700, 4_900].map(Duration::from_millis) {
            let all = ReplicaSet::first(policy.replicas()).iter();
            faults.extend(all.map(|replica| (at, Fault::Isolate { replica, lasts })));
        }
        let (damage, down) = (CrashDamage::Lost, millis(random, 200));
        faults.push((Duration::from_secs(7), Fault::CrashAll { damage, down }));
        let mut plan =
            Self { faults, procedures: Vec::new(), ..Self::running(seed, policy, random) };
        (plan.distances, plan.timers) =
            (vec![Default::default(); plan.distances.len()], Timers::default());
        plan
    }

    /// A plan without faults, whose only clients share keys. They get many more answers than among
    /// faults, so they meet the short windows of races. One replica is far away, and odd seeds lose
    /// datagrams.
    pub(crate) fn of_races(seed: u64, policy: P) -> Self {
        let mut plan = Self {
            lost: seed % 2 * 50,
            slow: Duration::from_millis(4),
            limits: Limits::default(),
            sessions: Vec::new(),
            sharers: 4,
            faults: Vec::new(),
            ..Self::of_outages(seed, policy)
        };
        plan.distances[2] = (Duration::from_millis(15), Duration::from_millis(15));
        plan
    }

    /// Lets the last replica join during the first procedure, or moves a replica then.
    fn overlap_procedures(&mut self, random: &mut Random) {
        match self.procedures[..] {
            [_, .., (_, Procedure::Join(new))] => {
                self.procedures.pop();
                self.joins_meanwhile = Some(new);
            }
            [(at, Procedure::Join(_))] if self.policy.doubts() => {
                let replica = any_of(random, self.policy.members());
                self.faults.push((at, Fault::PutBack { replica, after: Duration::ZERO }));
            }
            _ => {}
        }
    }

    /// Puts a replica behind a narrow link, of which clients use about half at most.
    fn narrow_a_link(&mut self, random: &mut Random) {
        let link = Capacity::any(random);
        self.narrow = Some((any_of(random, ReplicaSet::first(self.policy.replicas())), link));
        let shares = 2 * self.sessions.len() * usize::from(self.policy.replicas());
        for habits in &mut self.sessions {
            let bytes = shares * habits.pipelined * (2 * habits.padding + 500);
            habits.pause = habits.pause.max(link.time_for(bytes as u64));
        }
    }

    fn running(seed: u64, policy: P, random: &mut Random) -> Self {
        let replicas = policy.replicas();
        let mut plan = Self {
            lost: any(random, &[0, 0, 20, 200]),
            slow_syncs: any(random, &[0, 30]),
            distances: distances(replicas, random),
            limits: limits(policy.protocol(), random),
            clients: Vec::new(),
            sessions: (0..=random.below(3)).map(|id| habits(id, replicas, random)).collect(),
            procedures: procedures(policy, random),
            ..Self::random(seed, policy)
        };
        plan.timers = timers(plan.round_trip());
        if !plan.procedures.is_empty() && plan.round_trip() > NEAR {
            // A new replica catches up only if its link carries more than clients write.
            let long = plan.sessions.iter_mut().filter(|habits| habits.padding > 1_000);
            long.for_each(|habits| habits.pipelined = 1);
        }
        plan.faults = (0..random.below(7)).map(|_| plan.fault(random)).collect();
        if let Some((at, _)) = plan.procedures.first()
            && random.per_mille(500)
        {
            // A member misses the changes.
            plan.faults.push((*at, Fault::Outage { replica: any_of(random, policy.members()) }));
        }
        if (seed / 10).is_multiple_of(2) {
            plan.hide_a_copy(random);
        }
        plan.faults.sort_by_key(|(at, _)| *at);
        plan
    }

    /// Lets a copy that is put back look whole, so that only the other replicas can detect it.
    fn hide_a_copy(&mut self, random: &mut Random) {
        let put_back = self.faults.iter_mut().find(|(_, it)| matches!(it, Fault::PutBack { .. }));
        let Some((at, fault)) = put_back else { return };
        let (at, Fault::PutBack { replica, after }) = (*at, *fault) else { return };
        let is_alone_for = millis(random, 4_000);
        *fault = Fault::WrittenOver { replica, after, is_alone_for };
        if random.per_mille(500) {
            let (damage, down) = (CrashDamage::Lost, millis(random, 200));
            self.faults
                .push((at + after + is_alone_for / 2, Fault::Crash { replica, damage, down }));
        }
    }

    /// Adds collections, locks, steps of clocks, more pauses and old copies, and an operator's
    /// slip. They have random numbers of their own, so that the plans of earlier failures can still
    /// be drawn.
    pub(crate) fn extended(mut self) -> Self {
        let (random, members) =
            (&mut Random::new(Random::new(self.seed ^ 0x71e).next()), self.policy.members());
        let at = |random: &mut Random| millis(random, TROUBLE.as_millis() as u64);
        for habits in self.sessions.iter_mut().filter(|it| P::TRANSACTS && it.moves > 0) {
            let (own, typed) = (
                &mut Random::new(!habits.seed),
                Vec::from_iter(COMMANDS.iter().filter(|it| is_typed(it))),
            );
            let count = own.below(habits.commands.len() as u64);
            habits.commands.extend((0..count).map(|_| any(own, &typed)));
        }
        if P::EXPIRES && random.per_mille(600) {
            self.lockers = 4;
            self.spare_other_clients();
        }
        for _ in 0..random.below(3) {
            let replica = random.per_mille(500).then(|| any_of(random, members));
            let ahead = millis(random, self.skew.as_millis() as u64);
            self.faults.push((at(random), Fault::SetClock { replica, ahead }));
        }
        self.add_pauses(random);
        if self.procedures.is_empty() && self.policy.doubts() && random.per_mille(400) {
            self.add_old_copy(random);
        }
        let (lost, new) = (any_of(random, members), any_of(random, members));
        if matches!(self.policy.protocol(), ProtocolSettings::SingleLeader(_))
            && lost != new
            && random.per_mille(100)
        {
            self.procedures.push((TROUBLE, Procedure::Replace { lost, new }));
        }
        self.faults.sort_by_key(|(at, _)| *at);
        self
    }

    /// Adds clients that share keys, in most plans that have room for them.
    pub(crate) fn shared(mut self) -> Self {
        let has_room = self.narrow.is_none() && self.limits.store == Limits::default().store;
        if has_room && Random::new(Random::new(self.seed ^ 0x5a7e).next()).per_mille(800) {
            self.sharers = 4;
            self.spare_other_clients();
        }
        self
    }

    /// Flushing the store would delete locks and shared keys.
    fn spare_other_clients(&mut self) {
        for habits in &mut self.sessions {
            habits.commands.retain(|command| !command.name.starts_with("flush"));
        }
    }

    /// Rolls a disk back. Both of its histories may begin with a restart of all nodes, and each may
    /// miss half of the peers.
    fn add_old_copy(&mut self, random: &mut Random) {
        let members = self.policy.members();
        let (at, after) = (millis(random, TROUBLE.as_millis() as u64 / 2), millis(random, 3_000));
        let (replica, is_split) =
            (any_of(random, members), members.len() > 2 && random.per_mille(500));
        let is_alone_for = if is_split { Duration::ZERO } else { millis(random, 3_000) };
        self.faults.push((at, Fault::WrittenOver { replica, after, is_alone_for }));
        let peers: Vec<_> = members.without(replica).iter().collect();
        let (first, second) = peers.split_at(peers.len() / 2);
        for (since, lasts, missing) in
            [(at, after, first), (at + after, millis(random, 5_000), second)]
        {
            let restart = Fault::CrashAll {
                damage: any(random, CrashDamage::ALL),
                down: millis(random, 500),
            };
            self.faults.extend(random.per_mille(700).then_some((since, restart)));
            let missing = missing.iter().filter(|_| is_split);
            self.faults.extend(missing.map(|&replica| (since, Fault::Isolate { replica, lasts })));
        }
    }

    /// Adds a few long pauses, or the many short ones of overloaded machines.
    fn add_pauses(&mut self, random: &mut Random) {
        let members = self.policy.members();
        let (count, longest) = any(random, &[(0, 1), (1, 4_000), (2, 4_000), (60, 400)]);
        for _ in 0..count {
            let (at, lasts) = (millis(random, TROUBLE.as_millis() as u64), millis(random, longest));
            self.faults.push((at, Fault::Pause { replica: any_of(random, members), lasts }));
            // A replica that resumes may have to take over at once.
            let second =
                Fault::Isolate { replica: any_of(random, members), lasts: millis(random, 4_000) };
            self.faults.extend(random.per_mille(500 / count).then_some((at + lasts, second)));
        }
    }

    fn fault(&self, random: &mut Random) -> (Duration, Fault) {
        let (at, usual) = fault(self.policy.replicas(), random);
        let replica = any_of(random, self.policy.members());
        // Disks are repaired only while the members stay.
        let repairs = self.procedures.is_empty() && self.policy.doubts();
        let fault = match (random.below(10), usual) {
            (0, _) => Fault::Outage { replica },
            (1, _) if repairs => Fault::PutBack { replica, after: millis(random, 3_000) },
            (2, _) if repairs => Fault::DiskLoss { replica },
            // A device that fails is a lost disk.
            (_, Fault::Disk { replica, operation, damage, down, .. }) => {
                Fault::Disk { replica, operation, fault: Injected::Full, damage, down }
            }
            (_, usual) => usual,
        };
        (at, fault)
    }
}

fn any_of(random: &mut Random, replicas: ReplicaSet) -> ReplicaId {
    any(random, &replicas.iter().collect::<Vec<_>>())
}

/// A link takes up to 300 ms, and often more in one direction than in the other.
fn distances(replicas: u8, random: &mut Random) -> Vec<(Duration, Duration)> {
    let (far, longest) = any(random, &[(0, 1), (300, 20), (300, 100), (300, 100), (700, 150)]);
    let distance = |_| {
        let longest = if random.per_mille(far) { longest } else { 1 };
        (millis(random, longest), millis(random, longest))
    };
    (0..replicas).map(distance).collect()
}

/// The default timers, or longer ones for far replicas, as the manual says.
fn timers(round_trip: Duration) -> Timers {
    let usual = Timers::default();
    if round_trip <= USUAL_ROUND_TRIP {
        return usual;
    }
    Timers {
        suspect: round_trip * 2,
        suspect_at_most: round_trip * 4,
        deadline: round_trip * 4,
        ..usual
    }
}

fn limits(protocol: ProtocolSettings, random: &mut Random) -> Limits {
    let usual = Limits::default();
    // A cluster file is refused unless a batch fits into a message.
    let short = |message| if protocol.batch().is_some() { usual.message } else { message };
    match random.below(4) {
        0 => Limits { log: 2_000 + random.below(50_000), message: short(1 << 20), ..usual },
        1 => Limits { store: 60_000 + random.below(100_000), ..usual },
        2 => Limits { log: 2_000, message: short(1 << 17), store: 100_000, ..usual },
        _ => usual,
    }
}

/// Each client uses a random part of the commands (swarm testing; Groce et al., ISSTA 2012).
fn habits(id: u64, replicas: u8, random: &mut Random) -> Habits {
    let part = any(random, &[100, 300, 1_000]);
    let mut commands: Vec<_> =
        COMMANDS.iter().filter(|it| !is_typed(it) && random.per_mille(part)).collect();
    let often = COMMANDS.iter().filter(|command| ["set", "get"].contains(&command.name));
    commands.extend(often.cycle().take(2 + commands.len() / 2));
    // Flushing the store erases the evidence of lost writes, so most clients never send it.
    if random.per_mille(700) {
        commands.retain(|command| !command.name.starts_with("flush"));
    }
    let writes_steadily = random.per_mille(250);
    commands.retain(|command| !writes_steadily || command.name == "set");
    Habits {
        moves: if writes_steadily { 0 } else { 20 },
        id,
        seed: random.next(),
        first: ReplicaId(random.below(u64::from(replicas)) as u8),
        commands,
        pipelined: any(random, &[1, 1, 4, 16]),
        pause: Duration::from_millis(if writes_steadily { 5 } else { any(random, &[5, 20, 100]) }),
        padding: any(random, &[0, 40, 2_500]),
    }
}

/// Changes of the members, if there are replicas that wait to join.
fn procedures<P: Subject>(policy: P, random: &mut Random) -> Vec<(Duration, Procedure)> {
    let (mut members, mut procedures) = (policy.members(), Vec::new());
    let mut at = millis(random, TROUBLE.as_millis() as u64 / 2);
    for new in ReplicaSet::first(policy.replicas()).difference(members).iter() {
        let member = any_of(random, members);
        members = members.with(new);
        // A replica without data replaces none.
        let kind = random.below(4).max(if policy.keeps_data(new) { 0 } else { 2 });
        procedures.push((
            at,
            if kind == 0 { Procedure::Replace { lost: member, new } } else { Procedure::Join(new) },
        ));
        if kind == 1 {
            procedures.push((at, Procedure::Leave { member, is_forced: false }));
        }
        if kind < 2 {
            members = members.without(member);
        }
        at += millis(random, 1_000);
    }
    procedures
}
