//! Checks one step of a replica against a theorem. It evaluates the guards of the abstract actions
//! that the step claims to take, computes the state after these actions, and describes any
//! mismatch.

use std::cell::Cell;

use super::{Action, Record, Refinement, Relation, Thing};
use crate::counterexample::{filled, numbers};
use crate::structure::{Evaluation, Structure};
use crate::vocabulary::{EQUAL, Node, NodeId, RelationId, Slot};

/// The state of the theorem, as far as one replica knows it.
struct Local<'a> {
    refinement: &'a Refinement,
    things: &'a [Vec<(u64, String)>],
    structure: Structure,
    values: Vec<usize>,
    work: Cell<u64>,
}

/// The reason why the theorem does not allow a step.
pub(super) struct Mismatch<'a> {
    /// What the replica does wrong, as a clause.
    pub(super) clause: String,
    pub(super) cause: Cause<'a>,
    /// The index of the record that the theorem does not allow. A missing record has none.
    pub(super) record: Option<usize>,
}

/// The number of facts that a report lists in place of a missing one.
const MOST_INSTEAD: usize = 4;

pub(super) enum Cause<'a> {
    /// The guard of an action is false. `lacking` is a fact that would make it true, if there is
    /// one.
    FalseGuard { action: &'a Action, lacking: Option<&'a Relation> },
    /// A required action is not taken.
    Omission(&'a Action),
    /// After the step, the replica shows a relation differently than its actions compute.
    Difference(&'a Relation),
}

/// See [`super::Account::judge`].
pub(super) fn judge<'a>(
    refinement: &'a Refinement,
    things: &'a [Vec<(u64, String)>],
    mut records: &[u16],
    me: Thing,
) -> Result<(), Mismatch<'a>> {
    let mut local = Local::empty(refinement, things);
    // For each row that is shown after the step, the index of its record.
    let mut shown: Vec<_> = local.structure.tables.iter().map(|it| vec![None; it.len()]).collect();
    let (mut taken, mut index) = (Vec::new(), 0);
    while let [record, id, length, rest @ ..] = records {
        let (id, (elements, rest)) = (usize::from(*id), rest.split_at(usize::from(*length)));
        let elements: Vec<_> = elements.iter().copied().map(usize::from).collect();
        let row = || local.structure.row(&refinement.vocabulary, id, elements.iter().copied());
        if *record == Record::Before as u16 {
            let row = row();
            local.structure.tables[id][row] = true;
        } else if *record == Record::After as u16 {
            shown[id][row()].get_or_insert(index);
        } else if *record == Record::Function as u16 {
            local.structure.functions[id][elements[0]] = elements[1];
        } else if *record == Record::Constant as u16 {
            local.values[id] = elements[0];
        } else {
            taken.push((
                &refinement.actions[id],
                elements,
                index,
                *record == Record::Action as u16,
            ));
        }
        (records, index) = (rest, index + 1);
    }
    let is_total = local.structure.functions.iter().flatten().all(|value| *value != usize::MAX);
    assert!(is_total, "a function has no value for one of the things");
    for (action, arguments, index, is_taken) in &taken {
        let is_own = arguments.first().is_none_or(|actor| *actor == usize::from(me.element));
        assert!(is_own, "the first argument of an action is the replica that takes it");
        if *is_taken { local.take(action, arguments) } else { local.omit(action, arguments) }
            .map_err(|(clause, cause)| Mismatch { clause, cause, record: Some(*index) })?;
    }
    taken.retain(|(.., is_taken)| *is_taken);
    let mut relations = refinement.relations.iter();
    relations.find_map(|it| local.difference(it, &shown[it.id], me)).map_or(Ok(()), |difference| {
        let names: Vec<_> = taken.iter().map(|(it, ..)| format!("\"{}\"", it.name)).collect();
        let by = if names.is_empty() { "no action".to_owned() } else { names.join(", ") };
        Err(Mismatch { clause: format!("it takes {by}, and {}", difference.clause), ..difference })
    })
}

impl<'a> Local<'a> {
    fn empty(refinement: &'a Refinement, things: &'a [Vec<(u64, String)>]) -> Self {
        let vocabulary = &refinement.vocabulary;
        let sizes: Vec<_> = things.iter().map(Vec::len).collect();
        let table = |sorts: &Vec<usize>| vec![false; sorts.iter().map(|at| sizes[*at]).product()];
        let tables = vocabulary.relations.iter().map(|(_, sorts)| table(sorts)).collect();
        let functions = vocabulary.functions.iter().map(|it| vec![usize::MAX; sizes[it.1]]);
        let structure = Structure { functions: functions.collect(), tables, sizes };
        let values = vec![0; vocabulary.variables.len()];
        Self { refinement, things, structure, values, work: Cell::new(0) }
    }

    fn evaluation(&self) -> Evaluation<'_> {
        let (vocabulary, structure) = (&self.refinement.vocabulary, &self.structure);
        Evaluation { vocabulary, structure, work: &self.work, limit: u64::MAX }
    }

    /// The values of all variables, with `arguments` for those of `action`.
    fn bound(&self, action: &Action, arguments: &[usize]) -> Vec<usize> {
        let mut values = self.values.clone();
        action.arguments.iter().zip(arguments).for_each(|(slot, it)| values[*slot] = *it);
        values
    }

    fn sentence(&self, action: &Action, values: &[usize]) -> String {
        let names: Vec<_> = action.arguments.iter().map(|it| self.name(*it, values)).collect();
        filled(action.sentence, &numbers(names.len()), &names)
    }

    fn omit(&self, action: &'a Action, arguments: &[usize]) -> Result<(), (String, Cause<'a>)> {
        let mut values = self.bound(action, arguments);
        if !self.evaluation().is_true(action.guard, &mut values) {
            return Ok(());
        }
        let step = self.sentence(action, &values);
        let clause =
            format!("it omits the required action \"{}\", whose guard holds: {step}", action.name);
        Err((clause, Cause::Omission(action)))
    }

    fn take(&mut self, action: &'a Action, arguments: &[usize]) -> Result<(), (String, Cause<'a>)> {
        let mut values = self.bound(action, arguments);
        if !self.evaluation().is_true(action.guard, &mut values) {
            let step = self.sentence(action, &values);
            let (needs, facts): (Vec<_>, Vec<_>) =
                self.needs(action.guard, &mut values).into_iter().unzip();
            let is_unknown = !facts.is_empty() && facts.iter().all(Option::is_some);
            let (needs, lacking) = (needs.join(", or that "), facts.into_iter().flatten().next());
            let mut clause =
                format!("{step}, but the guard of \"{}\" needs that {needs}", action.name);
            if is_unknown {
                clause += ". That may be so, but nothing in the replica's state or input shows it";
            }
            return Err((clause, Cause::FalseGuard { action, lacking }));
        }
        let after = action.updates.iter().map(|(id, slots, holds)| {
            let mut table = Vec::with_capacity(self.structure.tables[*id].len());
            self.fill(&mut table, slots, *holds, &mut values);
            (*id, table)
        });
        for (id, table) in after.collect::<Vec<_>>() {
            self.structure.tables[id] = table;
        }
        Ok(())
    }

    /// Adds whether `holds` is true, for all values of `slots` in the order of rows.
    fn fill(&self, table: &mut Vec<bool>, slots: &[Slot], holds: NodeId, values: &mut Vec<usize>) {
        let Some((slot, others)) = slots.split_first() else {
            return table.push(self.evaluation().is_true(holds, values));
        };
        for value in 0..self.structure.sizes[self.refinement.vocabulary.variables[*slot].1] {
            values[*slot] = value;
            self.fill(table, others, holds, values);
        }
    }

    /// How the replica's account of `relation` differs from the computed one.
    fn difference(
        &self,
        relation: &'a Relation,
        shown: &[Option<usize>],
        me: Thing,
    ) -> Option<Mismatch<'a>> {
        let (computed, sorts) = (
            &self.structure.tables[relation.id],
            &self.refinement.vocabulary.relations[relation.id].1,
        );
        let tuple = |row| self.structure.tuple(sorts, row);
        let is_mine = |row| relation.is_own && tuple(row)[0] == usize::from(me.element);
        let differs = |row: &usize| match shown[*row] {
            Some(_) => !computed[*row],
            None => computed[*row] && is_mine(*row),
        };
        let row = (0..shown.len()).find(differs)?;
        let names = sorts.iter().zip(tuple(row)).map(|(sort, it)| self.things[*sort][it].1.clone());
        let words = self.words(relation.id, &names.collect::<Vec<_>>());
        let clause = if shown[row].is_some() {
            format!("then says that {words}, which does not follow")
        } else {
            format!("then does not show that {words}")
        };
        Some(Mismatch { clause, cause: Cause::Difference(relation), record: shown[row] })
    }

    /// Describes the alternatives that would make the false formula `node` true. An alternative
    /// that needs a fact names its relation.
    fn needs(&self, node: NodeId, values: &mut Vec<usize>) -> Vec<(String, Option<&'a Relation>)> {
        let evaluation = self.evaluation();
        match &self.refinement.vocabulary.nodes[node] {
            Node::Holds { positive, relation, arguments } => {
                let name = |(slot, function): &(Slot, Option<usize>)| match function {
                    Some(it) => {
                        let function = self.refinement.vocabulary.functions[*it].0;
                        format!("the {function} of {}", self.name(*slot, values))
                    }
                    None => self.name(*slot, values),
                };
                let words = self.words(*relation, &arguments.iter().map(name).collect::<Vec<_>>());
                if !*positive {
                    return vec![(format!("it is false that {words}"), None)];
                }
                let mut relations = self.refinement.relations.iter();
                let unknown = relations.find(|it| it.id == *relation && !it.is_own);
                let last = arguments
                    .last()
                    .filter(|it| unknown.is_none() && *relation != EQUAL && it.1.is_none());
                let instead = last.and_then(|(slot, _)| self.instead(node, *slot, values.clone()));
                vec![(words + &instead.unwrap_or_default(), unknown)]
            }
            // What is wrong with the replica's own state comes before what it merely does not know
            // about others.
            Node::Join { all: true, parts } => {
                let wrong =
                    Vec::from_iter(parts.iter().filter(|it| !evaluation.is_true(**it, values)));
                let needs = wrong.into_iter().map(|part| self.needs(*part, values));
                needs
                    .min_by_key(|it| it.iter().any(|(_, unknown)| unknown.is_some()))
                    .unwrap_or_default()
            }
            Node::Join { all: false, parts } => {
                parts.iter().flat_map(|part| self.needs(*part, values)).collect()
            }
            Node::Quantified { all: true, variables, parts } => {
                evaluation.search(true, variables, parts, values, &mut |_| true);
                parts.iter().flatten().flat_map(|part| self.needs(*part, values)).collect()
            }
            Node::Quantified { all: false, variables, .. } => {
                let sort = self.refinement.vocabulary.variables[variables[0]].0.sort;
                vec![(format!("a fitting {} exists", sort.to_lowercase()), None)]
            }
        }
    }

    /// A clause that lists the values of `slot` for which the false fact `node` is true, if there
    /// are a few.
    fn instead(&self, node: NodeId, slot: Slot, mut values: Vec<usize>) -> Option<String> {
        let all = 0..self.structure.sizes[self.refinement.vocabulary.variables[slot].1];
        let names = Vec::from_iter(all.filter_map(|value| {
            values[slot] = value;
            self.evaluation().is_true(node, &mut values).then(|| self.name(slot, &values))
        }));
        (1..=MOST_INSTEAD)
            .contains(&names.len())
            .then(|| format!(" (which is true only of {})", names.join(" and ")))
    }

    fn name(&self, slot: Slot, values: &[usize]) -> String {
        self.things[self.refinement.vocabulary.variables[slot].1][values[slot]].1.clone()
    }

    fn words(&self, id: RelationId, names: &[String]) -> String {
        match self.refinement.relations.iter().find(|it| it.id == id) {
            Some(it) => filled(it.described.words, it.described.arguments, names),
            None if id == EQUAL => names.join(" is "),
            None => format!("{}({})", self.refinement.vocabulary.relations[id].0, names.join(", ")),
        }
    }
}
