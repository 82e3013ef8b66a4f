//! Evaluates a theorem's statements in concrete states of the real protocol. This refutes a false
//! statement before any time is spent on proving it.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};

use crate::formula::{Name, Sort};
use crate::protocol::Safeguards;
use crate::structure::{Evaluation, Structure};
use crate::theorem::Theorem;
use crate::vocabulary::{EQUAL, Node, NodeId, SortId, Vocabulary};

/// One concrete state, described with a theorem's relations. Elements are identified by their
/// names.
#[derive(Clone, Debug, Default)]
pub struct Facts {
    things: BTreeMap<&'static str, BTreeSet<String>>,
    relations: BTreeMap<&'static str, BTreeSet<Vec<String>>>,
    functions: BTreeMap<&'static str, BTreeMap<String, String>>,
    constants: BTreeMap<&'static str, String>,
}

impl Facts {
    /// Declares all elements of the sort `S`, including those for which no relation holds.
    pub fn things<S: Sort>(&mut self, all: impl IntoIterator<Item = impl ToString>) {
        let names = all.into_iter().map(|thing| thing.to_string());
        self.things.entry(S::NAME).or_default().extend(names);
    }

    /// Declares that the relation `name` holds for these tuples, and for no others.
    pub fn relation<const N: usize>(
        &mut self,
        name: &'static str,
        tuples: impl IntoIterator<Item = [String; N]>,
    ) {
        let tuples = tuples.into_iter().map(|tuple| tuple.to_vec());
        self.relations.entry(name).or_default().extend(tuples);
    }

    /// Defines the function `name` by pairs of an argument and a value.
    pub fn function(
        &mut self,
        name: &'static str,
        values: impl IntoIterator<Item = (String, String)>,
    ) {
        self.functions.entry(name).or_default().extend(values);
    }

    /// Sets the value of the constant `name`.
    pub fn constant(&mut self, name: &'static str, thing: impl ToString) {
        self.constants.insert(name, thing.to_string());
    }
}

/// The result of evaluating a statement in one state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Tried {
    /// The statement is true.
    True,
    /// The statement is false for these elements.
    False(Vec<String>),
    /// The statement cannot be evaluated, because the facts lack these relations, functions or
    /// constants.
    Unseen(BTreeSet<&'static str>),
}

/// The statements of a theorem, prepared for evaluation in concrete states.
#[derive(Debug)]
pub struct Candidates {
    /// The names of the statements.
    pub names: Vec<&'static str>,
    vocabulary: Vocabulary,
    nodes: Vec<NodeId>,
}

impl Candidates {
    /// The statements of `theorem`.
    #[must_use]
    pub fn of(theorem: &Theorem) -> Self {
        let system = (theorem.system)(&Safeguards::all());
        let mut vocabulary = Vocabulary::default();
        let nodes = system.statements.iter().map(|(_, of)| vocabulary.read(of, true)).collect();
        let names = system.statements.iter().map(|(name, _)| *name).collect();
        Self { names, vocabulary, nodes }
    }

    /// Evaluates each statement in the state that `facts` describes.
    #[must_use]
    pub fn judge(&self, facts: &Facts) -> Vec<Tried> {
        let state = Seen::of(&self.vocabulary, facts);
        self.nodes.iter().map(|node| state.judge(*node)).collect()
    }
}

/// A state as a structure.
struct Seen<'a> {
    vocabulary: &'a Vocabulary,
    structure: Structure,
    /// The elements of each sort.
    names: Vec<Vec<String>>,
    /// What constants stand for.
    values: Vec<usize>,
    unseen: BTreeSet<&'static str>,
}

impl<'a> Seen<'a> {
    fn of(vocabulary: &'a Vocabulary, facts: &Facts) -> Self {
        let names = names(vocabulary, facts);
        let sizes: Vec<_> = names.iter().map(Vec::len).collect();
        let structure = Structure { sizes, tables: Vec::new(), functions: Vec::new() };
        let (values, unseen) = (vec![0; vocabulary.variables.len()], BTreeSet::new());
        let mut seen = Self { vocabulary, structure, names, values, unseen };
        seen.fill(facts);
        seen
    }

    fn element(&self, sort: SortId, name: &String) -> usize {
        self.names[sort].binary_search(name).unwrap_or_default()
    }

    fn fill(&mut self, facts: &Facts) {
        for (relation, (name, sorts)) in self.vocabulary.relations.iter().enumerate() {
            let rows = sorts.iter().map(|sort| self.structure.sizes[*sort]).product();
            let mut table = vec![false; if relation == EQUAL { 0 } else { rows }];
            match facts.relations.get(name) {
                Some(tuples) => {
                    for tuple in tuples {
                        let tuple = tuple.iter().zip(sorts);
                        let elements = tuple.map(|(thing, sort)| self.element(*sort, thing));
                        table[self.structure.row(self.vocabulary, relation, elements)] = true;
                    }
                }
                None if relation == EQUAL => {}
                None => _ = self.unseen.insert(name),
            }
            self.structure.tables.push(table);
        }
        for (name, from, to) in &self.vocabulary.functions {
            let known = facts.functions.get(name);
            let value = |thing| known.and_then(|values| values.get(thing));
            if self.names[*from].iter().any(|thing| value(thing).is_none()) {
                self.unseen.insert(name);
            }
            let values = self.names[*from].iter().map(value);
            let values = values.map(|of| of.map_or(0, |thing| self.element(*to, thing))).collect();
            self.structure.functions.push(values);
        }
        for (slot, (variable, sort)) in self.vocabulary.variables.iter().enumerate() {
            let Name::Constant(name) = variable.name else { continue };
            match facts.constants.get(name) {
                Some(thing) => self.values[slot] = self.element(*sort, thing),
                None => _ = self.unseen.insert(name),
            }
        }
    }

    fn judge(&self, node: NodeId) -> Tried {
        let mut used = BTreeSet::new();
        self.collect(node, &mut used);
        let unseen: BTreeSet<_> = used.intersection(&self.unseen).copied().collect();
        if !unseen.is_empty() {
            return Tried::Unseen(unseen);
        }
        self.violation(node).map_or(Tried::True, Tried::False)
    }

    /// The names of everything that a formula speaks of.
    fn collect(&self, node: NodeId, used: &mut BTreeSet<&'static str>) {
        match &self.vocabulary.nodes[node] {
            Node::Holds { relation, arguments, .. } => {
                used.insert(self.vocabulary.relations[*relation].0);
                for (slot, function) in arguments {
                    used.extend(function.map(|function| self.vocabulary.functions[function].0));
                    if let Name::Constant(name) = self.vocabulary.variables[*slot].0.name {
                        used.insert(name);
                    }
                }
            }
            Node::Join { parts, .. } => parts.iter().for_each(|part| self.collect(*part, used)),
            Node::Quantified { parts, .. } => {
                parts.iter().flatten().for_each(|part| self.collect(*part, used));
            }
        }
    }

    /// The elements for which a formula is false, if it is.
    fn violation(&self, node: NodeId) -> Option<Vec<String>> {
        let evaluation = Evaluation {
            vocabulary: self.vocabulary,
            structure: &self.structure,
            work: &Cell::new(0),
            limit: u64::MAX,
        };
        let mut values = self.values.clone();
        match &self.vocabulary.nodes[node] {
            Node::Join { all: true, parts } => parts.iter().find_map(|part| self.violation(*part)),
            Node::Quantified { all: true, variables, parts } => {
                let mut found = None;
                evaluation.search(true, variables, parts, &mut values, &mut |values| {
                    let name = |slot: &usize| {
                        self.names[self.vocabulary.variables[*slot].1][values[*slot]].clone()
                    };
                    found = Some(variables.iter().map(name).collect());
                    true
                });
                found
            }
            Node::Join { all: false, .. }
            | Node::Quantified { all: false, .. }
            | Node::Holds { .. } => (!evaluation.is_true(node, &mut values)).then(Vec::new),
        }
    }
}

/// The elements of each sort that `facts` name, in order.
fn names(vocabulary: &Vocabulary, facts: &Facts) -> Vec<Vec<String>> {
    let mut names = vec![BTreeSet::new(); vocabulary.sorts.len()];
    for (sort, all) in vocabulary.sorts.iter().zip(&mut names) {
        all.extend(facts.things.get(sort).into_iter().flatten().cloned());
    }
    for (name, sorts) in &vocabulary.relations {
        for tuple in facts.relations.get(name).into_iter().flatten() {
            sorts
                .iter()
                .zip(tuple)
                .for_each(|(sort, thing)| _ = names[*sort].insert(thing.clone()));
        }
    }
    for (name, from, to) in &vocabulary.functions {
        for (thing, value) in facts.functions.get(name).into_iter().flatten() {
            names[*from].insert(thing.clone());
            names[*to].insert(value.clone());
        }
    }
    for (variable, sort) in &vocabulary.variables {
        if let Name::Constant(name) = variable.name {
            names[*sort].extend(facts.constants.get(name).cloned());
        }
    }
    names.into_iter().map(|all| all.into_iter().collect()).collect()
}
