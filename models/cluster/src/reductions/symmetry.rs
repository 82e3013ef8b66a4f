//! Symmetry reduction, which uses the fact that some replicas and clients are interchangeable.
//!
//! Consider a renaming of replicas, clients and values that leaves the configuration, the
//! environment and the clients' scripts unchanged, such as swapping two followers. It maps every
//! path to another valid path, state by state. So if two states differ only by such a renaming, the
//! search needs to explore only one of them.
//!
//! Each scenario declares which replicas and clients are interchangeable, and that declaration is
//! verified. This module checks that swapping them leaves the configuration unchanged. The search
//! checks that steps and properties give the same results whether the renaming is applied before or
//! after them.

use std::collections::{BTreeMap, BTreeSet};

use crate::{Ask, At, Client, Cluster, CrashPoints, Environment, Step, Symmetry};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::renaming::{Rename, Renaming};
use holdfast_contract::vocabulary::{ClientId, ReplicaId, ReplicaSet, Value};

/// Limit of renamings: more are not worth trying on every state.
const MOST_RENAMINGS: usize = 720;

impl<P: Protocol> Cluster<P> {
    /// The renamings of the declared symmetry, the identity first. They form a group. Only the
    /// identity if nothing is declared.
    ///
    /// # Errors
    /// If a declared replica or client is not interchangeable, by the configuration, the
    /// environment, the scripts and the first state: names it, and the difference.
    pub fn symmetries(&self) -> Result<Vec<Renaming>, String> {
        let Symmetry { replicas, clients } = self.environment.symmetry;
        let mut symmetries = Vec::new();
        let unchanged: Vec<_> = (0..self.clients.len() as u64).map(ClientId).collect();
        let clients = if clients { permutations(&unchanged) } else { vec![unchanged] };
        let (count, alike) = (self.protocol.replicas(), Vec::from_iter(replicas.iter()));
        if alike.iter().any(|id| id.0 >= count) {
            return Err(format!("{replicas} are declared interchangeable, of {count} replicas"));
        }
        for order in permutations(&alike) {
            let mut replicas: Vec<_> = self.replicas().collect();
            for (old, new) in alike.iter().zip(order) {
                replicas[usize::from(old.0)] = new;
            }
            let found = clients.iter().filter_map(|clients| self.symmetry(&replicas, clients));
            let before = symmetries.len();
            symmetries.extend(found);
            if symmetries.len() == before {
                let why = "no renaming of clients makes up for that in their scripts";
                return Err(complaint(&replicas, why));
            }
            if symmetries.len() > MOST_RENAMINGS {
                return Err(format!("more than {MOST_RENAMINGS} renamings are declared"));
            }
        }
        for symmetry in &symmetries[1..] {
            self.check(symmetry)?;
        }
        if symmetries.len() == 1 && self.environment.symmetry != Symmetry::NONE {
            return Err("a symmetry is declared, and nothing is interchangeable".to_owned());
        }
        Ok(symmetries)
    }

    /// The most replicas that can be declared interchangeable, and clients if they can be, as far
    /// as [`Self::symmetries`] tells.
    #[must_use]
    pub fn widest_symmetry(&self) -> Symmetry {
        let accepts = |symmetry| {
            let environment = Environment { symmetry, ..self.environment };
            Self { environment, ..self.clone() }.symmetries().is_ok()
        };
        // Interchangeability is transitive.
        let alike = |one: ReplicaId| {
            let is_alike = |other: &ReplicaId| {
                let replicas = ReplicaSet::EMPTY.with(one).with(*other);
                one == *other || accepts(Symmetry { replicas, clients: false })
            };
            self.replicas().filter(is_alike).collect::<ReplicaSet>()
        };
        let largest = self.replicas().map(alike).max_by_key(|alike| alike.len());
        let replicas = largest.filter(|alike| alike.len() > 1).unwrap_or_default();
        let candidates = [true, false].map(|clients| Symmetry { replicas, clients });
        let accepted = candidates.into_iter().find(|symmetry| accepts(*symmetry));
        accepted.unwrap_or(Symmetry::NONE)
    }

    /// The renaming of these replicas and clients, if it leaves the scripts unchanged.
    fn symmetry(&self, replicas: &[ReplicaId], clients: &[ClientId]) -> Option<Renaming> {
        let mut renaming =
            Renaming { replicas: replicas.to_vec(), clients: clients.to_vec(), values: Vec::new() };
        let mut values = BTreeMap::new();
        for (client, other) in self.clients.iter().zip(clients) {
            if !is_renamed(client, &self.clients[other.0 as usize], &renaming, &mut values) {
                return None;
            }
        }
        // Both sides have as many values, so it is enough that no two become one.
        let becomes: BTreeSet<_> = values.values().copied().collect();
        let is_one_to_one = becomes.len() == values.len();
        values.retain(|before, after| before != after);
        let mut asked = self.clients.iter().flat_map(Client::asks);
        let counts = asked.any(|ask| matches!(ask, Ask::Add(..)));
        // Numbers in counters cannot be renamed.
        if !is_one_to_one || counts && !values.is_empty() {
            return None;
        }
        let values =
            values.iter().map(|(before, after)| (Value::from(*before), Value::from(*after)));
        renaming.values = values.collect();
        Some(renaming)
    }

    /// Whether a renaming leaves configuration, environment and first state unchanged.
    fn check(&self, renaming: &Renaming) -> Result<(), String> {
        let complain = |why: &str| Err(complaint(&renaming.replicas, why));
        let Some(renamer) = self.protocol.renamer() else {
            return complain("their protocol does not say how its values are renamed");
        };
        if (renamer.configuration)(&self.protocol, renaming) != self.protocol {
            return complain("their configuration treats them differently");
        }
        if let Some(what) = changed_by_renaming(&self.environment, renaming) {
            return complain(&format!("{what} treats them differently"));
        }
        let first = self.initial_state();
        if self.renamed(&first, &renamer, renaming) != first {
            return complain("they start differently");
        }
        Ok(())
    }
}

fn complaint(replicas: &[ReplicaId], why: &str) -> String {
    let moved = (0..).zip(replicas.iter().map(|id| id.0)).filter(|(old, new)| old != new);
    let moved: Vec<_> = moved.map(|(old, new)| format!("{old} as {new}")).collect();
    let whom = if moved.is_empty() {
        "clients".to_owned()
    } else {
        format!("replicas ({})", moved.join(", "))
    };
    format!("{whom} are declared interchangeable, but {why}")
}

/// The part of `environment` that a renaming changes.
fn changed_by_renaming(environment: &Environment, renaming: &Renaming) -> Option<&'static str> {
    let Environment {
        network: _,
        faults: _,
        crash_points,
        forgets: _,
        unnoticed: _,
        keeps_disks: _,
        follows_redirects: _,
        clock_skew: _,
        jump_ticks: _,
        suspecting,
        spared,
        down,
        cut,
        partition,
        stability: _,
        symmetry: _,
    } = environment;
    let moves_replicas = (0..).zip(&renaming.replicas).any(|(old, new)| new.0 != old);
    let differs = |set: &ReplicaSet| set.renamed(renaming) != *set;
    let cuts_others = |links: &crate::Links| {
        !links.pairs().iter().all(|(from, to)| {
            links.contain(ReplicaId(*from).renamed(renaming), ReplicaId(*to).renamed(renaming))
        })
    };
    [
        // Messages to several replicas are sent in the order of their ids.
        (moves_replicas && *crash_points == CrashPoints::BetweenEffects, "a crash within a step"),
        (differs(suspecting), "who suspects"),
        (differs(spared), "who is spared"),
        (differs(down), "who is down"),
        (cuts_others(cut), "which links are cut"),
        (cuts_others(partition), "what the partition cuts"),
    ]
    .into_iter()
    .find_map(|(does, what)| does.then_some(what))
}

/// All permutations of `items`, the identity first.
fn permutations<T: Copy>(items: &[T]) -> Vec<Vec<T>> {
    let Some((first, rest)) = items.split_first() else { return vec![Vec::new()] };
    let shorter = permutations(rest);
    let with_first = |at: usize, rest: &[T]| [&rest[..at], &[*first], &rest[at..]].concat();
    (0..items.len()).flat_map(|at| shorter.iter().map(move |rest| with_first(at, rest))).collect()
}

type Values = BTreeMap<&'static str, &'static str>;

/// Whether `other` is the renamed `client`, if written values are renamed as `values` says. Adds
/// the renamings of values that this needs.
fn is_renamed(client: &Client, other: &Client, by: &Renaming, values: &mut Values) -> bool {
    let renamed = |at: &At| match at {
        At::Replica(old) => At::Replica(ReplicaId(*old).renamed(by).0),
        At::Any => At::Any,
    };
    client.session == other.session
        && client.script.len() == other.script.len()
        && client.script.iter().zip(other.script).all(|(step, other)| match (step, other) {
            (Step::Ask(_, at), Step::Ask(_, whom)) | (Step::OneOf(_, at), Step::OneOf(_, whom)) => {
                let mut asks = step.asks().iter().zip(other.asks());
                renamed(at) == *whom
                    && step.asks().len() == other.asks().len()
                    && asks.all(|(ask, other)| asks_the_same(*ask, *other, by, values))
            }
            // The names in such a request are unknown.
            (Step::Next(next, at), Step::Next(same, whom)) => next == same && renamed(at) == *whom,
            (Step::Tell(old), Step::Tell(new)) | (Step::HearFrom(old), Step::HearFrom(new)) => {
                ClientId(u64::from(*old)).renamed(by) == ClientId(u64::from(*new))
            }
            (
                Step::Ask(..)
                | Step::OneOf(..)
                | Step::Next(..)
                | Step::Tell(_)
                | Step::HearFrom(_),
                _,
            ) => false,
        })
}

fn asks_the_same(ask: Ask, other: Ask, by: &Renaming, values: &mut Values) -> bool {
    let mut becomes = |old, new| *values.entry(old).or_insert(new) == new;
    match (ask, other) {
        (Ask::Read(_) | Ask::Delete(_) | Ask::Take(_), _) => ask == other,
        (Ask::Clear | Ask::Erase(..) | Ask::Add(..), _) => ask == other,
        // The names in such a request are unknown.
        (Ask::Custom(_), _) => ask == other,
        (Ask::Write(key, value), Ask::Write(same, new))
        | (Ask::Include(key, value), Ask::Include(same, new))
        | (Ask::Exclude(key, value), Ask::Exclude(same, new)) => key == same && becomes(value, new),
        (Ask::Insert(key, place, value), Ask::Insert(same, there, new)) => {
            (key, place) == (same, there) && becomes(value, new)
        }
        (Ask::CompareAndSet(key, from, to), Ask::CompareAndSet(same, new_from, new_to)) => {
            let same_expected = match (from, new_from) {
                (Some(old), Some(new)) => becomes(old, new),
                (None, None) => true,
                (Some(_), None) | (None, Some(_)) => false,
            };
            key == same && same_expected && becomes(to, new_to)
        }
        (Ask::Transact(reads, writes), Ask::Transact(same, new))
        | (Ask::TransactUnlessWritten(reads, writes), Ask::TransactUnlessWritten(same, new))
        | (Ask::TransactDeleting(reads, writes), Ask::TransactDeleting(same, new)) => {
            let mut pairs = writes.iter().zip(new);
            reads == same
                && writes.len() == new.len()
                && pairs.all(|((key, old), (same, new))| key == same && becomes(old, new))
        }
        (Ask::AddReplica(old), Ask::AddReplica(new))
        | (Ask::RemoveReplica(old), Ask::RemoveReplica(new)) => ReplicaId(old).renamed(by).0 == new,
        // Requests of different kinds.
        (_, _) => false,
    }
}
