//! Defines the predicates over replicas and their data from which the checked properties are built.

use crate::{
    AntiEntropy, Cell, Deletion, Durable, Fallback, Hint, HintExpiry, Homes, KEEPER, Leaderless,
    Membership, Pending, Register, Replica, Stage, TieBreak, Timer, Wanted,
};
use holdfast_cluster::consistency::{OperationId, Record, has_seen};
use holdfast_cluster::judging::{Remembering, durable_of, durables};
use holdfast_cluster::{View, expect_that, probe};
use holdfast_contract::protocol::{Effects, Input, Protocol};
use holdfast_contract::vocabulary::{Author, Key, Operation, ReplicaId, ReplicaSet, Timestamp};

pub(crate) type Moment<'a> = View<'a, Leaderless>;

impl Remembering for Leaderless {
    fn durable(replica: &Replica) -> &Durable {
        &replica.durable
    }

    fn is_recovering(replica: &Replica) -> bool {
        replica.durable.recovering.is_some()
    }
}

/// The homes that each replica knows of, where they may change.
pub(crate) fn known_homes<'a>(view: &Moment<'a>) -> impl Iterator<Item = Homes> {
    durables(view).map(|(_, durable)| durable.homes)
}

/// If a change of homes is settled by a step: the homes before it, and those after it.
pub(crate) fn settled(before: &Moment<'_>, after: &Moment<'_>) -> Option<(ReplicaSet, Homes)> {
    let (was, is) = (durable_of(before, KEEPER)?, durable_of(after, KEEPER)?);
    let settles = was.unsettled.is_some() || was.homes != is.homes;
    let old = was.unsettled.unwrap_or(was.homes.members);
    (settles && is.unsettled.is_none()).then_some((old, is.homes))
}

/// The replicas that know of that many changes of homes.
pub(crate) fn replicas_that_know(view: &Moment<'_>, changes: u64) -> ReplicaSet {
    durables(view)
        .filter(|(_, durable)| durable.homes.changes >= changes)
        .map(|(id, _)| id)
        .collect()
}

/// The homes of `key`: those after the latest change that any replica knows of.
pub(crate) fn homes(view: &Moment<'_>, key: &Key) -> ReplicaSet {
    let policy = view.protocol();
    match policy.membership {
        Membership::Configured => policy.homes(key),
        Membership::OneByOne => {
            let latest = known_homes(view).max_by_key(|homes| homes.changes);
            latest.map_or_else(|| policy.first_homes(), |homes| homes.members)
        }
    }
}

/// Every register that a replica holds as a home, with its key.
pub(crate) fn registers<'a>(
    view: &Moment<'a>,
) -> impl Iterator<Item = (ReplicaId, &'a Key, &'a Register)> {
    durables(view).flat_map(|(id, durable)| {
        durable.registers.iter().map(move |(key, register)| (id, key, register))
    })
}

/// Every hint, with the replica that keeps it.
pub(crate) fn hints<'a>(
    view: &Moment<'a>,
) -> impl Iterator<Item = (ReplicaId, &'a Hint, &'a Register)> {
    durables(view).flat_map(|(id, durable)| {
        durable.hints.iter().map(move |(hint, register)| (id, hint, register))
    })
}

/// Every cell that is stored or about to be, with its key.
pub(crate) fn cells<'a>(view: &Moment<'a>) -> impl Iterator<Item = (&'a Key, &'a Cell)> {
    let stored = registers(view).map(|(_, key, register)| (key, register));
    let kept = hints(view).map(|(_, hint, register)| (&hint.key, register));
    let proposed = view.running().flat_map(|(_, replica)| {
        replica.pending.values().filter_map(|pending| match &pending.stage {
            Stage::Storing { register, .. } | Stage::Accepting { register, .. } => {
                Some((pending.operation.key()?, register))
            }
            Stage::Asking { .. }
            | Stage::Preparing { .. }
            | Stage::Gathering { .. }
            | Stage::Settling { .. } => None,
        })
    });
    let all: Vec<_> = stored.chain(kept).chain(proposed).collect();
    all.into_iter().flat_map(|(key, register)| register.cells.iter().map(move |cell| (key, cell)))
}

pub(crate) const fn author_of(id: OperationId) -> Author {
    Author { client: id.client(), request: id.request() }
}

/// Updates of registers that were acknowledged and changed something.
pub(crate) fn effective<'a>(
    view: &Moment<'a>,
) -> impl Iterator<Item = (OperationId, &'a Record, &'a Key)> {
    view.history().acknowledged_updates().filter_map(|(id, record)| {
        let changed = !record.changed_nothing();
        Some((id, record, record.operation.key().filter(|_| changed)?))
    })
}

/// The same updates with their [`holders`], where those can be told.
pub(crate) fn held<'a>(
    view: &Moment<'a>,
) -> impl Iterator<Item = (OperationId, &'a Key, ReplicaSet)> {
    effective(view).filter_map(|(id, record, key)| Some((id, key, holders(view, id, record, key)?)))
}

/// The homes that hold an update, or something newer. Nothing if no home holds it and another
/// update may have replaced it everywhere.
fn holders(view: &Moment<'_>, id: OperationId, record: &Record, key: &Key) -> Option<ReplicaSet> {
    let policy = view.protocol();
    let mut copies = cells(view).filter(|(at, cell)| *at == key && is_by(cell, id));
    let Some((_, cell)) = copies.next() else {
        let may_be_replaced = view.history().operations().any(|(other, later)| {
            other != id
                && later.operation.is_update()
                && later.operation.key() == Some(key)
                && !later.precedes(record)
        });
        let is_kept = !may_be_forgotten(policy, record);
        return (!may_be_replaced && is_kept).then_some(ReplicaSet::EMPTY);
    };
    let holds = |register: &Register| {
        if policy.keeps_siblings() {
            register.seen.contains(cell.version.dot())
        } else {
            policy.merge(register, &Register::of(cell.clone())) == *register
        }
    };
    let homes = homes(view, key);
    let holders = registers(view)
        .filter(|(home, at, register)| *at == key && homes.contains(*home) && holds(register));
    Some(holders.map(|(home, _, _)| home).collect())
}

/// The homes that a stand-in keeps a hint for, with this update.
pub(crate) fn owners(view: &Moment<'_>, id: OperationId, key: &Key) -> ReplicaSet {
    let kept = hints(view).filter(|(_, hint, register)| {
        hint.key == *key && register.cells.iter().any(|cell| is_by(cell, id))
    });
    kept.map(|(_, hint, _)| hint.owner).collect()
}

/// The homes that a coordinator knows may lack an acknowledged update.
pub(crate) fn owed(view: &Moment<'_>, id: OperationId) -> ReplicaSet {
    let owed = view.running().filter_map(|(_, replica)| replica.owed.get(&author_of(id)));
    owed.flat_map(|owed| owed.homes.iter()).collect()
}

pub(crate) fn is_by(cell: &Cell, id: OperationId) -> bool {
    cell.version.author == author_of(id)
}

/// The update that wrote `cell`.
pub(crate) const fn writer(cell: &Cell) -> OperationId {
    OperationId::of(cell.version.author.client, cell.version.author.request)
}

/// Whether `cell` was written by an update that precedes `record`.
pub(crate) fn is_older(view: &Moment<'_>, cell: &Cell, record: &Record) -> bool {
    view.history().get(writer(cell)).is_some_and(|update| update.precedes(record))
}

/// Whether a client that had seen update `id` may have replaced it.
pub(crate) fn is_replaced_knowingly(view: &Moment<'_>, id: OperationId, key: &Key) -> bool {
    let history = view.history();
    history.operations().any(|(later, record)| {
        later != id
            && record.operation.is_update()
            && record.operation.key() == Some(key)
            && (record.returned.is_none() || has_seen(history, later, id))
    })
}

/// Whether some replica holds an update, or one that replaced it and did not precede it.
pub(crate) fn outlives(view: &Moment<'_>, id: OperationId, record: &Record, key: &Key) -> bool {
    let history = view.history();
    let mut deletions = history
        .operations()
        .filter(|(_, other)| is_deletion(&other.operation) && other.operation.key() == Some(key));
    cells(view).any(|(at, cell)| at == key && (is_by(cell, id) || !is_older(view, cell, record)))
        || deletions.any(|(_, deletion)| !deletion.precedes(record))
}

/// Whether an update may leave no trace: a deletion that all homes have stored need not be kept.
pub(crate) fn may_be_forgotten(policy: &Leaderless, record: &Record) -> bool {
    is_deletion(&record.operation) && policy.deletion != Deletion::Tombstone
}

pub(crate) const fn is_deletion(operation: &Operation) -> bool {
    matches!(operation, Operation::Delete { .. } | Operation::Take { .. })
}

/// Whether two cells have the same place in the order of versions.
pub(crate) fn are_equal_in_order(policy: &Leaderless, one: &Cell, other: &Cell) -> bool {
    let by_time = (one.version.time, one.version.tick) == (other.version.time, other.version.tick);
    let by_author =
        (one.version.author, one.version.origin) == (other.version.author, other.version.origin);
    match policy.ties {
        TieBreak::Author => by_time && by_author,
        TieBreak::Value | TieBreak::Arrival => by_time,
    }
}

/// Whether all running homes of every key hold the same.
pub(crate) fn have_converged(view: &Moment<'_>) -> bool {
    registers(view).all(|(_, key, register)| {
        let homes = homes(view, key);
        view.running().filter(|(id, _)| homes.contains(*id)).all(|(_, replica)| {
            let own = replica.durable.registers.get(key);
            own.is_some_and(|own| own.cells == register.cells)
        })
    })
}

/// Whether a home holds what `register` says, or something newer.
pub(crate) fn holds_all(
    policy: &Leaderless,
    durable: Option<&Durable>,
    key: &Key,
    register: &Register,
) -> bool {
    let held = durable.and_then(|durable| durable.registers.get(key));
    held.is_some_and(|held| policy.merge(held, register).cells == held.cells)
}

pub(crate) fn is_well_formed(policy: &Leaderless, id: ReplicaId, replica: &Replica) -> bool {
    let is_register = |register: &Register| {
        let fits =
            policy.keeps_siblings() || (register.cells.len() <= 1 && register.seen.is_empty());
        let is_sorted = register.cells.is_sorted_by(|one, next| one.version < next.version);
        let knows = |cell: &Cell| register.seen.contains(cell.version.dot());
        fits && is_sorted && (!policy.keeps_siblings() || register.cells.iter().all(knows))
    };
    let homes = |key: &Key| match policy.membership {
        Membership::Configured => policy.homes(key),
        Membership::OneByOne => replica.durable.homes.members,
    };
    // A replica that is no longer a home keeps its registers.
    let is_ours = |key: &Key| policy.membership == Membership::OneByOne || homes(key).contains(id);
    let Durable { registers, hints, .. } = &replica.durable;
    let registers_fit = registers.iter().all(|(key, register)| {
        is_ours(key) && *register != Register::default() && is_register(register)
    });
    let hints_fit = hints.iter().all(|(hint, register)| {
        let homes = homes(&hint.key);
        !homes.contains(id) && homes.contains(hint.owner) && is_register(register)
    });
    let counts_fit = replica.pending.values().all(|pending| counts_homes(pending, homes));
    expect_that(
        registers_fit,
        "a replica stores only its own keys, each with sorted versions that it has seen",
    ) && expect_that(
        hints_fit,
        "a hint is intended for a replica of its key, and is kept by a node that is not a replica of that key",
    ) && expect_that(counts_fit, "a coordinator counts only the replicas of the key")
}

/// Whether only homes of the key are counted.
fn counts_homes(pending: &Pending, homes: impl Fn(&Key) -> ReplicaSet) -> bool {
    let homes = pending.operation.key().map_or(ReplicaSet::EMPTY, homes);
    match &pending.stage {
        // Stand-ins may be asked too.
        Stage::Asking { .. } => true,
        Stage::Storing { holders, wanted, .. } => {
            let named = match wanted {
                Wanted::Homes(_) => ReplicaSet::EMPTY,
                Wanted::All(named) => *named,
            };
            [*holders, named].iter().all(|counted| counted.is_subset(homes))
        }
        Stage::Preparing { promises, .. } => promises.keys().all(|id| homes.contains(*id)),
        Stage::Accepting { accepted, .. } => accepted.is_subset(homes),
        // Those are about all keys.
        Stage::Gathering { .. } | Stage::Settling { .. } => true,
    }
}

/// All timers.
pub(crate) const TIMERS: &[Timer] = &[
    Timer::Resend,
    Timer::Fallback,
    Timer::Deadline,
    Timer::CommitWait,
    Timer::Handoff,
    Timer::ExpireHints,
    Timer::Compare,
    Timer::Reap,
];

/// Whether `timer`, if it fired, would be armed again while something waits for it. It fires at the
/// very beginning by the clock, so that no timed request is given up yet.
pub(crate) fn is_set_again(
    policy: &Leaderless,
    id: ReplicaId,
    replica: &Replica,
    timer: Timer,
) -> bool {
    let mut after = replica.clone();
    let effects = probe(policy, (id, Timestamp::default()), &mut after, Input::Timeout(timer));
    let is_patient = policy.patience.is_some_and(|patience| {
        timer == Timer::Fallback && patience.fallback > 0
            || timer == Timer::Deadline && patience.deadline > 0
    });
    let had_time = is_patient && is_awaited(policy, replica, timer);
    let is_needed = had_time || is_awaited(policy, &after, timer);
    !is_needed || effects.arm.contains(&timer)
}

/// Whether `timer` would be set after a restart if something waits for it then.
pub(crate) fn is_set_at_start(
    policy: &Leaderless,
    id: ReplicaId,
    durable: &Durable,
    timer: Timer,
) -> bool {
    let mut effects = Effects::none();
    let replica = policy.start(id, Some(durable), Timestamp::default(), &mut effects);
    !is_awaited(policy, &replica, timer) || effects.arm.contains(&timer)
}

fn is_awaited(policy: &Leaderless, replica: &Replica, timer: Timer) -> bool {
    let Replica { durable, pending, reaping, owed, .. } = replica;
    match timer {
        Timer::Resend => !pending.is_empty() || !reaping.is_empty(),
        Timer::Fallback => {
            policy.fallback != Fallback::Nobody && !(pending.is_empty() && owed.is_empty())
        }
        Timer::Deadline => !pending.is_empty(),
        // Enough homes have stored it, and its client is not answered yet.
        Timer::CommitWait => pending.values().any(|pending| {
            matches!(&pending.stage, Stage::Storing { holders, wanted: Wanted::Homes(count), .. }
                if holders.len() >= usize::from(*count))
        }),
        Timer::Handoff => !durable.hints.is_empty(),
        Timer::ExpireHints => policy.hints == HintExpiry::AfterAWhile && !durable.hints.is_empty(),
        Timer::Compare => policy.anti_entropy == AntiEntropy::Ranges,
        Timer::Reap => {
            let is_dead = |register: &Register| register.values().is_empty();
            policy.deletion == Deletion::ReapedAfterAWhile
                && durable.registers.iter().any(|(_, register)| is_dead(register))
        }
    }
}
