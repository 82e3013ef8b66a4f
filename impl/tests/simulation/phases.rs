//! The phases of a run with Redis clients: trouble, liveness, audit, emptying a full store, and
//! rest.
//!
//! The liveness phase follows TigerBeetle, *Simulation Testing for Liveness* (2023): a core of
//! replicas is healed, and the faults of the others last. Otherwise a stuck cluster would be freed
//! by the next random restart.

use std::ops::ControlFlow;
use std::time::Duration;

use holdfast_models::settings::limits::PROGRESS;
use holdfast_models::vocabulary::{Key, ReplicaId, ReplicaSet};
use holdfast_node::config::Limits;
use holdfast_node::disk::CrashDamage;
use holdfast_node::moment::Moment;
use holdfast_node::native::Procedure;
use holdfast_node::random::Random;
use holdfast_node::redis::Response;

use super::budgets::idle_is_quiet;
use super::chance::any;
use super::cluster::Simulation;
use super::commands::{CONTENDED, COUNTER, Words, words};
use super::fault::Fault;
use super::operator::Desk;
use super::plan::{TROUBLE, told};
use super::reference::{is_open, is_refusal, shown};
use super::site::{Site, differing};
use super::subject::Subject;

/// The time limit for each thing that has to happen once faults have ended.
pub(crate) const BOUND: Duration = Duration::from_secs(60);

/// The deadline of `kv` during faults.
const KV_DEADLINE: Duration = Duration::from_secs(5);

/// The pause before a refused command is repeated.
const RETRIED_AFTER: Duration = Duration::from_millis(200);

/// Runs all phases. The simulation has the violation, if there is one.
pub(crate) fn run<P: Subject>(simulation: &mut Simulation<P>) {
    // A separate generator keeps these choices the same while a plan is shrunk.
    let random = &mut Random::new(simulation.plan.seed ^ 0x5eed);
    let members = simulation.plan.policy.members();
    let mut desk = Desk::new(members);
    desk.joins_meanwhile = simulation.plan.joins_meanwhile;
    simulation.reference.is_void = !simulation.plan.policy.is_as_safe_as_usual();
    trouble(simulation, &mut desk, random);
    if !simulation.plan.keeps(PROGRESS) || liveness(simulation, &mut desk, random).is_break() {
        return;
    }
    audit(simulation, desk.members);
    if needs_an_operator(simulation) {
        return;
    }
    // Where one write can overrule later ones, a deletion may free nothing.
    if simulation.plan.limits.store < Limits::default().store
        && simulation.plan.policy.is_as_safe_as_usual()
    {
        empty(simulation, desk.members, random);
    }
    // While keys have TTLs, the log grows. If a compaction keeps no entry, the slowest follower
    // then needs a snapshot.
    let sends_snapshots = simulation.plan.lines.contains(&("compact-keeping", "0"));
    if simulation.violation.is_none()
        && !sends_snapshots
        && simulation.plan.policy.is_quiet_when_idle()
        && let Err(reason) = idle_is_quiet(simulation, desk.members)
    {
        simulation.violate(reason);
    }
}

/// Whether an old copy has worked with a peer that knew nothing of the lost data, and its node says
/// so.
fn needs_an_operator<P: Subject>(simulation: &Simulation<P>) -> bool {
    simulation.was_misled && simulation.sites.iter().any(Site::reports_divergence)
}

/// Faults happen, while the operator changes the members.
fn trouble<P: Subject>(simulation: &mut Simulation<P>, desk: &mut Desk, random: &mut Random) {
    for (at, procedure) in simulation.plan.procedures.clone() {
        simulation.settle(simulation.began + at - simulation.now);
        let has_lost_one = desk.members.iter().any(|id| simulation.sites[index(id)].is_gone);
        if let Procedure::Replace { lost, new } = procedure
            && !simulation.plan.policy.members().contains(new)
            && desk.members.len() >= 3
            && !has_lost_one
            && random.per_mille(500)
        {
            simulation.keep_down(index(lost));
            simulation.sites[index(lost)].is_gone = true;
        }
        if desk.execute(simulation, procedure, KV_DEADLINE).is_some() {
            break;
        }
    }
    simulation.settle(simulation.began + TROUBLE - simulation.now);
}

/// The core has to serve, whatever the others do. Clients go on. Breaks if the runbook says to
/// begin a new cluster.
fn liveness<P: Subject>(
    simulation: &mut Simulation<P>,
    desk: &mut Desk,
    random: &mut Random,
) -> ControlFlow<()> {
    simulation.is_fault_free = true;
    let core = core(simulation, desk, random);
    let mut fates = Vec::new();
    let deafness = if simulation.plan.policy.tolerates_a_deaf_replica() {
        "cannot receive"
    } else {
        "is down"
    };
    for id in ReplicaSet::first(simulation.plan.policy.replicas()).iter() {
        let fate = if core.contains(id) {
            "is healed"
        } else {
            any(random, &["is down", "is down", "cannot send", deafness])
        };
        heal(simulation, index(id), fate);
        fates.push(format!(
            "{id} {}",
            if simulation.sites[index(id)].is_gone { "is lost" } else { fate }
        ));
    }
    let fates = fates.join(", ");
    trust_disks_if_needed(simulation, desk.members);
    if !simulation
        .run_until(BOUND, |simulation| simulation.repair.is_none() || needs_an_operator(simulation))
    {
        simulation.violate(format!(
            "no recovery: a replica whose disk was replaced is not ready; {fates}"
        ));
    }
    if needs_an_operator(simulation) {
        return ControlFlow::Break(());
    }
    finish_procedures(simulation, desk, &fates)?;
    // A store that may be full takes only deletions.
    let is_limited = simulation.plan.limits.store < Limits::default().store;
    let policy = simulation.plan.policy;
    let probe = |id: ReplicaId| {
        let mut keys = (0..).map(|count| format!("probe-{}-{count}", id.0));
        let key = keys.find(|key| policy.serves_key(&Key::from(key.as_str()), core));
        let key = key.expect("the core serves some keys");
        // A deletion follows the write, since it must need no other replica either.
        let commands = [words(&format!("set {key} 1")), words(&format!("del {key}"))];
        commands[is_limited.into()..].to_vec()
    };
    let is_served = |response: &Response| !matches!(response, Response::Error(_));
    for id in core.intersection(desk.members).iter() {
        if let Err(last) = insist(simulation, id, &probe(id), is_served) {
            simulation.violate(format!("no progress: a write at {id} gets {last}; {fates}"));
        }
    }
    ControlFlow::Continue(())
}

/// With `rejoin = "always-in-doubt"`, crashes can leave too few replicas that vote. The runbook
/// then says to restart all with `rejoin = "trusted"`.
fn trust_disks_if_needed<P: Subject>(simulation: &mut Simulation<P>, members: ReplicaSet) {
    let Some(trusting) = simulation.plan.policy.trusting() else { return };
    simulation.settle(BOUND / 4);
    if simulation
        .sites
        .iter()
        .all(|site| site.is_ready() || site.is_gone && !members.contains(site.me))
    {
        return;
    }
    simulation.reference.is_void |=
        simulation.plan.faults.iter().any(|(_, fault)| fault.loses_synced_data());
    simulation.sites.iter_mut().for_each(|site| site.policy = trusting);
    simulation.fail(Fault::CrashAll { damage: CrashDamage::Kept, down: RETRIED_AFTER });
}

/// Repeats the procedures that have failed. Breaks if one cannot replace a lost member, and the
/// policy needs that member.
fn finish_procedures<P: Subject>(
    simulation: &mut Simulation<P>,
    desk: &mut Desk,
    fates: &str,
) -> ControlFlow<()> {
    let second = desk.joins_meanwhile;
    for procedure in desk.pending.into_iter().chain(second.map(Procedure::Join)) {
        desk.joins_meanwhile.take_if(|new| procedure == Procedure::Join(*new));
        let before = desk.members;
        let Some(reason) = desk.execute(simulation, procedure, BOUND) else { continue };
        let left =
            simulation.sites.iter().filter(|site| !site.is_gone).map(|site| site.me).collect();
        if !simulation.plan.policy.serves(left, desk.members) {
            return ControlFlow::Break(());
        }
        if !reason.starts_with("refused") || desk.members != before {
            let command = told(procedure);
            let name = command.split(' ').nth(1).unwrap_or_default();
            simulation.violate(format!("unfinished {name}: `{command}`: {reason}; {fates}"));
        }
    }
    ControlFlow::Continue(())
}

/// Replicas that are enough to serve, and mostly no more.
fn core<P: Subject>(simulation: &Simulation<P>, desk: &Desk, random: &mut Random) -> ReplicaSet {
    let mut core: ReplicaSet =
        simulation.sites.iter().filter(|site| !site.is_gone).map(|site| site.me).collect();
    let joining = match desk.pending {
        Some(Procedure::Join(new) | Procedure::Replace { new, .. }) => Some(new),
        Some(Procedure::Leave { .. }) | None => None,
    };
    // A replica that may be recovering needs all others, or a majority without it.
    let repairs = simulation.plan.faults.iter().any(|(_, fault)| fault.loses_synced_data());
    let tries = if repairs { 0 } else { any(random, &[0, 20, 20, 20]) };
    for _ in 0..tries {
        let id = ReplicaId(random.below(simulation.sites.len() as u64) as u8);
        let rest = core.without(id);
        if ![joining, desk.joins_meanwhile].contains(&Some(id))
            && desk
                .possible_members()
                .into_iter()
                .all(|members| simulation.plan.policy.serves(rest, members))
        {
            core = rest;
        }
    }
    core
}

/// Ends the faults of a site, except the lasting one that `fate` names.
fn heal<P: Subject>(simulation: &mut Simulation<P>, site: usize, fate: &str) {
    let until = |lasting: &str| Moment(if fate == lasting { u64::MAX } else { 0 });
    let healed = &mut simulation.sites[site];
    healed.cut_to.fill(Moment(0));
    (healed.paused_until, healed.mute_until, healed.deaf_until) =
        (Moment(0), until("cannot send"), until("cannot receive"));
    if fate == "is down" { simulation.keep_down(site) } else { simulation.bring_up(site) }
}

/// Clients stop and all replicas return. They converge, and each member has what was acknowledged.
fn audit<P: Subject>(simulation: &mut Simulation<P>, members: ReplicaSet) {
    simulation.sessions.iter_mut().for_each(|session| session.is_stopped = true);
    (0..simulation.sites.len()).for_each(|site| heal(simulation, site, "is healed"));
    if !simulation.run_until(BOUND * 10, |simulation| {
        simulation.stop_lockers() & simulation.stop_sharers()
            && simulation.sessions.iter().all(|session| session.sent.is_empty())
    }) {
        simulation.violate("no response: a client waits".to_owned());
    }
    // A replica catches up by one batch in a round trip.
    let has_small_batches = simulation
        .plan
        .lines
        .iter()
        .any(|(name, value)| *name == "batch" && value.parse().is_ok_and(|it: u32| it <= 8));
    let deadline = simulation.now + if has_small_batches { BOUND * 10 } else { BOUND };
    let differing = |simulation: &Simulation<P>| {
        let hindered = members.iter().find(|id| !simulation.sites[index(*id)].is_ready());
        let hindered = hindered.map(|id| format!("not ready: {id}, long after the last fault"));
        hindered.or_else(|| {
            differing(&simulation.sites, members).filter(|_| simulation.plan.converges())
        })
    };
    simulation.settle(Duration::from_secs(1) + simulation.plan.round_trip() * 2);
    while let Some(reason) = differing(simulation).filter(|_| simulation.violation.is_none()) {
        if needs_an_operator(simulation) {
            return;
        } else if simulation.now > deadline {
            return simulation.violate(reason);
        }
        simulation.settle(RETRIED_AFTER);
    }
    let lacks = simulation.plan.policy.lacks();
    let mut reads: Vec<_> =
        simulation.reference.keys().iter().map(|key| super::commands::read(key, lacks)).collect();
    reads.push(words(&format!("get {COUNTER}")));
    let Some(id) = members.iter().last() else { return };
    if let Err(reason) =
        simulation.audit_locks(index(id)).and_then(|()| simulation.audit_shared_keys(index(id)))
    {
        return simulation.violate(reason);
    }
    for reads in reads.chunks(16) {
        let since = simulation.now;
        let is_answer = |response: &Response| !is_refusal(response) && !is_open(response);
        let responses = insist(simulation, id, reads, is_answer)
            .map_err(|last| format!("no progress: a read at {id} gets {last}"));
        let judged = responses.and_then(|responses| {
            reads
                .iter()
                .zip(&responses)
                .try_for_each(|(read, response)| judge_read(simulation, read, response, since))
        });
        if let Err(reason) = judged {
            return simulation.violate(format!("{reason}, in the end"));
        }
    }
}

fn judge_read<P: Subject>(
    simulation: &mut Simulation<P>,
    read: &Words,
    response: &Response,
    since: Moment,
) -> Result<(), String> {
    let reference = &mut simulation.reference;
    if read[1] != COUNTER {
        return reference.judge(std::slice::from_ref(read), response, since..simulation.now);
    }
    let (counted, (sure, open)) = (shown(response).parse().unwrap_or(0), reference.increments);
    let may_lose =
        !reference.is_judged(COUNTER) || reference.flushes.iter().any(|it| !it.is_empty());
    let may_gain = !simulation.plan.policy.is_as_safe_as_usual();
    let is_possible = (may_gain || counted <= sure + open) && (may_lose || counted >= sure);
    is_possible.then_some(()).ok_or_else(|| {
        format!("miscounted: {counted}, of {sure} acknowledged increments and {open} open ones")
    })
}

/// All keys are deleted, in one of the ways that users have. Then every member accepts writes.
fn empty<P: Subject>(simulation: &mut Simulation<P>, members: ReplicaSet, random: &mut Random) {
    let Some(first) = members.iter().next() else { return };
    let mut keys = Vec::new();
    for id in members.iter() {
        let mut cursor = Some("0".to_owned());
        while let Some(at) = cursor.take() {
            let scan = [words(&format!("scan {at} count 10000"))];
            let scanned = insist(simulation, id, &scan, |response| !is_refusal(response));
            if let Ok([Response::Array(parts)]) = scanned.as_deref()
                && let [next, Response::Array(found)] = &parts[..]
            {
                let new = found.iter().map(shown).filter(|key| !keys.contains(key));
                keys.extend(Vec::from_iter(new));
                cursor = Some(shown(next)).filter(|it| it != "0");
            }
        }
    }
    // Convergent counters and sets cannot be deleted. They are short.
    keys.retain(|key| key.starts_with("text:") || key == CONTENDED);
    let (each, pipelined) = any(random, &[(1, 1), (1, 128), (20, 1), (1_000, 1)]);
    let deletions: Vec<_> =
        keys.chunks(each).map(|keys| words(&format!("del {}", keys.join(" ")))).collect();
    let how =
        format!("{} keys were deleted, {each} a command, {pipelined} commands at once", keys.len());
    for deletions in deletions.chunks(pipelined) {
        if let Err(last) = insist(simulation, first, deletions, |response| {
            matches!(response, Response::Integer(_))
        }) {
            return simulation.violate(format!("no deletion: {first} answers {last}"));
        }
    }
    for id in members.iter() {
        if let Err(last) =
            insist(simulation, id, &[words(&format!("set last-{} 1", id.0))], |response| {
                *response == Response::OK
            })
        {
            return simulation.violate(format!("still full: {how}, and {id} answers {last}"));
        }
    }
}

/// Repeats commands until all their responses are good.
///
/// # Errors
/// With the last bad response, after the [`BOUND`].
pub(crate) fn insist<P: Subject>(
    simulation: &mut Simulation<P>,
    id: ReplicaId,
    commands: &[Words],
    is_good: impl Fn(&Response) -> bool,
) -> Result<Vec<Response>, String> {
    let (deadline, mut last) = (simulation.now + BOUND, "no connection".to_owned());
    while simulation.now < deadline {
        if let Some(responses) = simulation.ask(index(id), commands) {
            let Some(bad) = responses.iter().find(|response| !is_good(response)) else {
                return Ok(responses);
            };
            last = shown(bad);
        }
        simulation.settle(RETRIED_AFTER);
    }
    Err(last)
}

fn index(id: ReplicaId) -> usize {
    usize::from(id.0)
}
