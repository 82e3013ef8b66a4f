//! Checks refinement: that each step of the real state machine is allowed by a theorem. The check
//! evaluates the theorem's own formulas.
//!
//! A step is checked only at the replica that takes it, as in assume-guarantee reasoning. For that,
//! a theorem's relations are of two kinds:
//!
//! * A replica's *own* relations have the replica as their first argument, and its state determines
//!   them completely.
//! * *Facts* stay true once they hold, such as "this entry is committed". A replica knows some
//!   facts, and each message claims some.
//!
//! An [`Account`] describes one step. It lists the replica's relations and its known or received
//! facts before the step, the theorem's actions that the replica takes, and afterwards its
//! relations and the facts that it claims. The step is allowed if the guards of the actions hold,
//! the replica's own relations are exactly those that the actions compute, and every claimed fact
//! can be derived. By induction on the steps of a run, every fact that is known or claimed then
//! holds in the theorem's state.
//!
//! Checking each step at only one replica is sound only if further facts cannot make a guard false,
//! and if no guard reads another replica's relations. [`Refinement::of`] checks both conditions.
//! For the relations that no action changes, the check trusts the account. Quantifiers range over
//! the objects that the account names (`things` in the code), such as the replicas and entries of
//! the step.

mod advice;
mod evaluation;
mod locality;

use std::fmt::Display;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::panic::Location;
use std::sync::{PoisonError, RwLock};

use rustc_hash::FxHashSet;

use crate::formula::{Name, Sort};
use crate::protocol::{Described, Safeguards, System};
use crate::theorem::Theorem;
use crate::vocabulary::{NodeId, RelationId, Slot, SortId, Vocabulary};

/// The number of accounts whose verdict is kept: some 100 MB.
const MOST_KEPT: usize = 100_000;

/// The actions of a theorem, prepared for checking the steps of a replica.
#[derive(Debug)]
pub struct Refinement {
    theorem: &'static str,
    vocabulary: Vocabulary,
    relations: Vec<Relation>,
    actions: Vec<Action>,
    constants: Vec<(&'static str, Slot)>,
    /// A cache of the accounts that have passed. Elements are numbered as they occur, so few
    /// accounts differ.
    kept: RwLock<FxHashSet<Vec<u16>>>,
}

/// A relation of the theorem's state.
#[derive(Debug)]
struct Relation {
    id: RelationId,
    described: Described,
    is_own: bool,
}

#[derive(Debug)]
struct Action {
    name: &'static str,
    sentence: &'static str,
    arguments: Vec<Slot>,
    guard: NodeId,
    is_obliged: bool,
    /// The relations that it changes, with their variables and formulas. Those that depend on all
    /// replicas are left out.
    updates: Vec<(RelationId, Vec<Slot>, NodeId)>,
    defined_at: &'static Location<'static>,
}

/// An element of a sort in an [`Account`], such as one replica or one log entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Thing {
    sort: u16,
    element: u16,
}

/// Selects the state before or after a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Side {
    /// The state before the step, and the step's input. Relations that no action changes are stated
    /// here.
    Before,
    /// The state after the step, and the messages and replies that the step sends.
    After,
}

/// One step of a replica, described with a theorem's relations and actions. The methods panic on a
/// name that the theorem lacks.
#[derive(Debug)]
pub struct Account<'a> {
    refinement: &'a Refinement,
    /// For each sort, the digests of its elements, and their names if a failure is to be reported.
    things: Vec<Vec<(u64, String)>>,
    /// The encoded records. Each has a [`Record`] tag, an id, and as many elements as these two
    /// imply.
    records: Vec<u16>,
    /// For each record, the line of the refinement mapping that added it. Only filled if a failure
    /// is to be reported.
    lines: Vec<&'static Location<'static>>,
    is_told: bool,
}

#[derive(Clone, Copy)]
enum Record {
    Before,
    After,
    Function,
    Constant,
    Action,
    Omission,
}

/// The names of the theorems that have a refinement. A mapping is a plain function, so only running
/// it shows which theorem it uses.
static MAPPED: RwLock<Vec<&str>> = RwLock::new(Vec::new());

impl Refinement {
    /// Prepares the actions of `theorem`. `own` names the relations that belong to the replica in
    /// their first argument.
    ///
    /// # Errors
    /// If a step cannot be judged at one replica. The text names the action and the relation.
    pub fn of(theorem: &Theorem, own: &[&str]) -> Result<Self, String> {
        let system = (theorem.system)(&Safeguards::all());
        let mut vocabulary = Vocabulary::default();
        let relations = system.relations.iter().map(|it| {
            let sorts = it.variables.iter().map(|of| vocabulary.sort(of.sort)).collect();
            let id = vocabulary.relation(it.name, sorts);
            Relation { id, described: it.clone(), is_own: own.contains(&it.name) }
        });
        let relations: Vec<_> = relations.collect();
        let actions = actions(&system, &relations, &mut vocabulary)?;
        let constants = vocabulary.variables.iter().enumerate().filter_map(|(slot, (it, _))| {
            if let Name::Constant(name) = it.name { Some((name, slot)) } else { None }
        });
        let constants = constants.collect();
        MAPPED.write().unwrap_or_else(PoisonError::into_inner).push(theorem.name);
        Ok(Self {
            theorem: theorem.name,
            vocabulary,
            relations,
            actions,
            constants,
            kept: RwLock::default(),
        })
    }

    /// Whether this process has made a refinement of `theorem`.
    #[doc(hidden)]
    #[must_use]
    pub fn exists_of(theorem: &Theorem) -> bool {
        MAPPED.read().unwrap_or_else(PoisonError::into_inner).contains(&theorem.name)
    }

    /// Creates an empty account. Set `is_told` to get a readable error; otherwise the names of
    /// elements are not recorded.
    #[must_use]
    pub fn account(&self, is_told: bool) -> Account<'_> {
        let things = vec![Vec::new(); self.vocabulary.sorts.len()];
        Account {
            refinement: self,
            things,
            records: Vec::with_capacity(512),
            lines: Vec::new(),
            is_told,
        }
    }
}

fn actions(
    system: &System,
    relations: &[Relation],
    vocabulary: &mut Vocabulary,
) -> Result<Vec<Action>, String> {
    let mut actions = Vec::new();
    for (index, effect) in system.actions.iter().enumerate() {
        let (name, sentence) = crate::induction::called(effect.name);
        if index > 0 {
            locality::check(system, effect, relations)
                .map_err(|flaw| format!("\"{name}\" {flaw}"))?;
        }
        let changed = relations.iter().zip(&effect.relations).filter(|(relation, after)| {
            !after.is_unchanged()
                && (relation.is_own || locality::is_local(after, effect, relations))
        });
        let updates = changed.map(|(relation, after)| {
            let slots = after.variables.iter().map(|it| vocabulary.slot(*it)).collect();
            (relation.id, slots, vocabulary.read(&after.holds, true))
        });
        let updates = updates.collect();
        let arguments = effect.arguments.iter().map(|it| vocabulary.slot(*it)).collect();
        let guard = vocabulary.read(&effect.guard, true);
        let (is_obliged, defined_at) = (effect.is_obliged, effect.defined_at);
        actions.push(Action { name, sentence, arguments, guard, is_obliged, updates, defined_at });
    }
    Ok(actions)
}

fn position<T>(list: &[T], name: &str, name_of: impl Fn(&T) -> &str) -> usize {
    // This runs hundreds of times per step, and comparing the first letter avoids most string
    // comparisons.
    let initial = name.as_bytes().first();
    let found =
        list.iter().map(name_of).position(|it| it.as_bytes().first() == initial && it == name);
    found.unwrap_or_else(|| panic!("no action of the theorem speaks of `{name}`"))
}

impl Account<'_> {
    /// The element of sort `S` that `value` stands for.
    pub fn thing<S: Sort>(&mut self, value: impl Hash + Display) -> Thing {
        let sort: SortId = position(&self.refinement.vocabulary.sorts, S::NAME, |name| name);
        let mut hasher = DefaultHasher::new();
        value.hash(&mut hasher);
        let (digest, things) = (hasher.finish(), &mut self.things[sort]);
        let element = things.iter().position(|(known, _)| *known == digest).unwrap_or_else(|| {
            things.push((digest, if self.is_told { value.to_string() } else { String::new() }));
            things.len() - 1
        });
        Thing { sort: sort as u16, element: element as u16 }
    }

    /// Records that `relation` holds for `things` on the given side of the step.
    #[track_caller]
    pub fn show(&mut self, side: Side, relation: &str, things: &[Thing]) {
        let relations = &self.refinement.vocabulary.relations;
        let id = position(relations, relation, |it| it.0);
        let record = if side == Side::Before { Record::Before } else { Record::After };
        self.record(record, id, things, relations[id].1.iter().copied());
    }

    /// Records that `function` maps `thing` to `value`. The function needs a value for every
    /// element of its sort.
    pub fn map(&mut self, function: &str, thing: Thing, value: Thing) {
        let functions = &self.refinement.vocabulary.functions;
        let id = position(functions, function, |it| it.0);
        self.record(Record::Function, id, &[thing, value], [functions[id].1, functions[id].2]);
    }

    /// Records that the constant `name` stands for `thing`.
    pub fn constant(&mut self, name: &str, thing: Thing) {
        let Refinement { constants, vocabulary, .. } = self.refinement;
        let (_, slot) = constants[position(constants, name, |it| it.0)];
        self.record(Record::Constant, slot, &[thing], [vocabulary.variables[slot].1]);
    }

    /// Records that the replica takes `action` with these arguments, after the actions recorded so
    /// far.
    #[track_caller]
    pub fn take(&mut self, action: &str, arguments: &[Thing]) {
        self.record_action(Record::Action, action, arguments);
    }

    /// Records that the replica does not take the required `action`, although its input has
    /// arrived. The guard must then be false after the actions recorded so far.
    #[track_caller]
    pub fn omit(&mut self, action: &str, arguments: &[Thing]) {
        self.record_action(Record::Omission, action, arguments);
    }

    #[track_caller]
    fn record_action(&mut self, record: Record, name: &str, arguments: &[Thing]) {
        let Refinement { actions, vocabulary, .. } = self.refinement;
        let id = position(actions, name, |it| it.name);
        assert!(
            matches!(record, Record::Action) || actions[id].is_obliged,
            "`{name}` is not obliged"
        );
        let sorts = actions[id].arguments.iter().map(|slot| vocabulary.variables[*slot].1);
        self.record(record, id, arguments, sorts);
    }

    #[track_caller]
    fn record(
        &mut self,
        record: Record,
        id: usize,
        things: &[Thing],
        sorts: impl IntoIterator<Item = SortId>,
    ) {
        let given = things.iter().map(|thing| usize::from(thing.sort));
        assert!(given.eq(sorts), "the arguments are of other sorts");
        self.records.extend([record as u16, id as u16, things.len() as u16]);
        self.records.extend(things.iter().map(|thing| thing.element));
        if self.is_told {
            self.lines.push(Location::caller());
        }
    }

    /// Checks that the theorem allows this step of the replica `me`.
    ///
    /// # Errors
    /// A clause that says which guard is false, which required action is missing, or how the
    /// replica differs from the result of its actions. If the account `is_told`, further lines say
    /// whether the mapping or the theorem needs an edit, and where.
    pub fn judge(mut self, me: Thing) -> Result<(), String> {
        let length = self.records.len();
        self.records.extend(self.things.iter().map(|things| things.len() as u16));
        self.records.extend([me.sort, me.element]);
        let kept = &self.refinement.kept;
        if kept.read().unwrap_or_else(PoisonError::into_inner).contains(&self.records) {
            return Ok(());
        }
        evaluation::judge(self.refinement, &self.things, &self.records[..length], me)
            .map_err(|mismatch| advice::explained(self.refinement, mismatch, &self.lines))?;
        let mut kept = kept.write().unwrap_or_else(PoisonError::into_inner);
        if kept.len() == MOST_KEPT {
            kept.clear();
        }
        self.records.shrink_to_fit();
        kept.insert(self.records);
        Ok(())
    }
}
