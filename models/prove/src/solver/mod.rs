//! Decides whether a set of first-order formulas is satisfiable.
//!
//! A SAT solver proposes a finite structure. The instances of formulas that this structure violates
//! are added as clauses, and the SAT solver runs again. The loop ends when no structure is left, or
//! when a structure violates nothing (Ge & de Moura, *Complete instantiation for quantified
//! formulas*, 2009).
//!
//! The solver's loop terminates if no chain of functions and "for all … exists …" quantifiers leads
//! from a sort back to the same sort, because then there are only finitely many terms (Padon and
//! others, *Paxos made EPR*, 2017). Otherwise it may not terminate, so it gives up after a fixed
//! amount of work. The answer "unsatisfiable" is always correct, because every clause follows from
//! the formulas.

mod endless;
mod proposal;

use std::cell::Cell;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::formula::{Formula, Name, Variable};
use crate::sat::{Lit, Sat};
use crate::structure::Evaluation;
use crate::vocabulary::{EQUAL, FunctionId, Node, NodeId, RelationId, SortId, Vocabulary};
use proposal::Conflict;
pub(crate) use proposal::Proposal;

/// A ground term: a constant, a function's value, or the witness of an "exists". Two terms may
/// denote the same element.
pub(crate) type Thing = usize;

/// How many lookups take as long as one decision of the SAT solver.
const LOOKUPS_PER_DECISION: u64 = 20;
/// The limit on ground terms. Each new term multiplies the possible instances.
const MOST_THINGS: usize = 400;
/// Instances of one formula that are added at once.
const AT_ONCE: usize = 20;

/// The solver has reached its work limit.
#[derive(Debug)]
pub(crate) struct Exhausted;

/// A relation that holds for some terms if, and only if, the literal is true.
pub(crate) struct Atom {
    pub(crate) relation: RelationId,
    pub(crate) things: Vec<Thing>,
    pub(crate) literal: Lit,
}

/// If `literal` is true, then the quantified `node` is, for these values of its free variables.
#[derive(Clone)]
struct Claim {
    literal: Lit,
    node: NodeId,
    free: Vec<Thing>,
    /// Whether an "exists" already has its witness.
    has_witness: bool,
}

/// A set of formulas whose satisfiability is to be decided.
#[derive(Default)]
pub(crate) struct Solver {
    pub(crate) vocabulary: Vocabulary,
    pub(crate) sat: Sat,
    /// The sort of each term.
    pub(crate) things: Vec<SortId>,
    /// The value of a function for a term.
    pub(crate) images: FxHashMap<(FunctionId, Thing), Thing>,
    pub(crate) atoms: Vec<Atom>,
    /// What each variable stands for at the moment; constants always stand for the same.
    pub(crate) values: Vec<Thing>,
    functions: usize,
    atom_literals: FxHashMap<(RelationId, Vec<Thing>), Lit>,
    node_literals: FxHashMap<(NodeId, Vec<Thing>), Lit>,
    claims: Vec<Claim>,
    instances: FxHashSet<(usize, Vec<Thing>)>,
    asserted: Vec<NodeId>,
    /// Formulas that have to hold, too, and that no proposal has violated so far.
    pub(crate) expected: Vec<NodeId>,
    work: Cell<u64>,
    /// For each term, how many witnesses lie between it and the constants.
    depths: Vec<usize>,
    /// Whether witnesses are added one at a time, the least deep first. That helps if the formulas
    /// can demand infinitely many.
    pub(crate) is_frugal: bool,
    /// The work after which the search gives up, if it does.
    limit: Option<u64>,
}

/// The translation of formulas into clauses.
impl Solver {
    /// Limits the solver to `work` further lookups of relations.
    pub(crate) fn give_up_after(&mut self, work: u64) {
        self.limit = Some(self.work.get().saturating_add(work));
        self.sat.give_up_after(work / LOOKUPS_PER_DECISION);
    }

    /// Reads a formula, or its opposite if not `positive`.
    pub(crate) fn read(&mut self, formula: &Formula, positive: bool) -> NodeId {
        let node = self.vocabulary.read(formula, positive);
        while self.functions < self.vocabulary.functions.len() {
            self.functions += 1;
            (0..self.things.len()).for_each(|thing| self.add_image(self.functions - 1, thing));
        }
        while self.values.len() < self.vocabulary.variables.len() {
            let (variable, sort) = self.vocabulary.variables[self.values.len()];
            let is_constant = matches!(variable.name, Name::Constant(_));
            let thing = if is_constant { self.add_thing(sort) } else { 0 };
            self.values.push(thing);
        }
        node
    }

    /// From now on, a variable stands for one term, as a constant does.
    pub(crate) fn fix(&mut self, variable: Variable) {
        let slot = self.vocabulary.slot(variable);
        self.values.resize(self.values.len().max(slot + 1), 0);
        self.values[slot] = self.add_thing(self.vocabulary.variables[slot].1);
    }

    fn add_thing(&mut self, sort: SortId) -> Thing {
        self.things.push(sort);
        self.depths.push(0);
        let thing = self.things.len() - 1;
        (0..self.functions).for_each(|function| self.add_image(function, thing));
        thing
    }

    fn add_image(&mut self, function: FunctionId, thing: Thing) {
        let (_, from, to) = self.vocabulary.functions[function];
        if self.things[thing] == from && !self.images.contains_key(&(function, thing)) {
            let image = self.add_thing(to);
            self.images.insert((function, thing), image);
        }
    }

    /// A literal that is true if, and only if, the relation holds.
    fn atom(&mut self, relation: RelationId, mut things: Vec<Thing>) -> Lit {
        if relation == EQUAL {
            things.sort_unstable();
        }
        if let Some(literal) = self.atom_literals.get(&(relation, things.clone())) {
            return *literal;
        }
        let literal = self.sat.fresh();
        if relation == EQUAL && things[0] == things[1] {
            self.sat.clause(vec![literal]);
        }
        self.atom_literals.insert((relation, things.clone()), literal);
        self.atoms.push(Atom { relation, things, literal });
        literal
    }

    /// A literal that implies `node`, for the present values of its variables.
    fn literal(&mut self, node: NodeId) -> Lit {
        let kind = self.vocabulary.nodes[node].clone();
        if let Node::Holds { positive, relation, arguments } = kind {
            let thing = |(slot, function): &(usize, Option<FunctionId>)| match function {
                Some(function) => self.images[&(*function, self.values[*slot])],
                None => self.values[*slot],
            };
            let things = arguments.iter().map(thing).collect();
            let literal = self.atom(relation, things);
            return if positive { literal } else { !literal };
        }
        let free: Vec<_> =
            self.vocabulary.free[node].iter().map(|slot| self.values[*slot]).collect();
        if let Some(literal) = self.node_literals.get(&(node, free.clone())) {
            return *literal;
        }
        let literal = self.sat.fresh();
        self.node_literals.insert((node, free.clone()), literal);
        match kind {
            Node::Join { all, parts } => self.imply(literal, all, &parts),
            Node::Quantified { .. } | Node::Holds { .. } => {
                self.claims.push(Claim { literal, node, free, has_witness: false });
            }
        }
        literal
    }

    /// If `literal` is true, then all parts are, or any.
    fn imply(&mut self, literal: Lit, all: bool, parts: &[NodeId]) {
        let mut parts: Vec<_> = parts.iter().map(|part| self.literal(*part)).collect();
        if all {
            parts.into_iter().for_each(|part| self.sat.clause(vec![!literal, part]));
        } else {
            parts.push(!literal);
            self.sat.clause(parts);
        }
    }

    /// A literal that implies `formula`.
    pub(crate) fn claim(&mut self, formula: &Formula) -> Lit {
        let node = self.read(formula, true);
        self.asserted.push(node);
        self.literal(node)
    }

    /// From now on, `formula` has to hold.
    pub(crate) fn assert(&mut self, formula: &Formula) {
        let literal = self.claim(formula);
        self.sat.clause(vec![literal]);
    }

    /// Like `assert`, but lazy: the formula is added only once a proposal violates it. This suits
    /// formulas that may be irrelevant.
    pub(crate) fn expect(&mut self, formula: &Formula) {
        let node = self.read(formula, true);
        self.expected.push(node);
    }

    /// Adds what a claim says about these values of its variables.
    fn instantiate(&mut self, claim: usize, things: Vec<Thing>) {
        let Claim { literal, node, free, .. } = self.claims[claim].clone();
        let Node::Quantified { all, variables, parts } = self.vocabulary.nodes[node].clone() else {
            return;
        };
        let slots = self.vocabulary.free[node].iter().chain(&variables);
        for (slot, thing) in slots.zip(free.iter().chain(&things)) {
            self.values[*slot] = *thing;
        }
        self.imply(literal, !all, &parts.concat());
        self.instances.insert((claim, things));
    }
}

/// What a proposal violates.
#[derive(Default)]
struct Violations {
    /// Claims with values for which they are false.
    instances: Vec<(usize, Vec<Thing>)>,
    /// The existential claims that have no witness in the proposal.
    lacking: Vec<usize>,
}

/// The search.
impl Solver {
    /// A structure in which everything asserted and assumed holds; `None` if there is none.
    pub(crate) fn solve(&mut self, assumed: &[Lit]) -> Result<Option<Proposal>, Exhausted> {
        for sort in 0..self.vocabulary.sorts.len() {
            // There is at least one term of each sort.
            if !self.things.contains(&sort) {
                self.add_thing(sort);
            }
        }
        while self.sat.solve(assumed).ok_or(Exhausted)? {
            let proposal = match Proposal::of(self) {
                Ok(proposal) => proposal,
                Err(conflicts) => {
                    conflicts.into_iter().for_each(|conflict| self.exclude(conflict));
                    continue;
                }
            };
            let Violations { mut instances, mut lacking } = self.violations(&proposal);
            if self.limit.is_some_and(|limit| self.work.get() > limit)
                || self.things.len() > MOST_THINGS
            {
                return Err(Exhausted);
            }
            if instances.is_empty() && (lacking.is_empty() || self.is_frugal) {
                if !self.meets_expectations(&proposal) {
                    continue;
                }
                if lacking.is_empty() {
                    return Ok(Some(proposal));
                }
            }
            if instances.is_empty() {
                if self.is_frugal {
                    lacking.sort_by_key(|claim| self.depth(*claim));
                    lacking.truncate(1);
                }
                // Witnesses come last, because each new term multiplies the possible instances.
                instances = lacking.into_iter().map(|claim| (claim, self.witness(claim))).collect();
            }
            instances.into_iter().for_each(|(claim, things)| self.instantiate(claim, things));
        }
        Ok(None)
    }

    /// Whether a proposal violates no expected formula. Asserts one that it violates.
    fn meets_expectations(&mut self, proposal: &Proposal) -> bool {
        let known = |thing: &Thing| proposal.element.get(*thing).copied().unwrap_or(0);
        let mut values: Vec<_> = self.values.iter().map(known).collect();
        let evaluation = self.evaluation(proposal);
        let (met, violated): (Vec<_>, Vec<_>) =
            self.expected.iter().partition(|node| evaluation.is_true(**node, &mut values));
        self.expected = met;
        for node in &violated {
            self.asserted.push(*node);
            let literal = self.literal(*node);
            self.sat.clause(vec![literal]);
        }
        violated.is_empty()
    }

    fn evaluation<'a>(&'a self, proposal: &'a Proposal) -> Evaluation<'a> {
        Evaluation {
            vocabulary: &self.vocabulary,
            structure: &proposal.structure,
            work: &self.work,
            limit: self.limit.unwrap_or(u64::MAX),
        }
    }

    fn exclude(&mut self, Conflict { mut clause, equal }: Conflict) {
        if let Some((one, other)) = equal {
            clause.push(self.atom(EQUAL, vec![one, other]));
        }
        self.sat.clause(clause);
    }

    /// New terms for the variables of an "exists".
    fn witness(&mut self, claim: usize) -> Vec<Thing> {
        self.claims[claim].has_witness = true;
        let Node::Quantified { variables, .. } = &self.vocabulary.nodes[self.claims[claim].node]
        else {
            return Vec::new();
        };
        let sorts: Vec<_> =
            variables.iter().map(|slot| self.vocabulary.variables[*slot].1).collect();
        let (first, depth) = (self.things.len(), self.depth(claim) + 1);
        let things = sorts.into_iter().map(|sort| self.add_thing(sort)).collect();
        self.depths[first..].fill(depth);
        things
    }

    fn depth(&self, claim: usize) -> usize {
        self.claims[claim].free.iter().map(|thing| self.depths[*thing]).max().unwrap_or(0)
    }

    fn violations(&self, proposal: &Proposal) -> Violations {
        let (vocabulary, evaluation) = (&self.vocabulary, self.evaluation(proposal));
        let mut violations = Violations::default();
        for (number, claim) in self.claims.iter().enumerate() {
            if claim.has_witness || !self.sat.is(claim.literal) {
                continue;
            }
            let Node::Quantified { all, variables, parts } = &vocabulary.nodes[claim.node] else {
                continue;
            };
            let mut values = vec![0; vocabulary.variables.len()];
            for (slot, thing) in vocabulary.free[claim.node].iter().zip(&claim.free) {
                values[*slot] = proposal.element[*thing];
            }
            let before = violations.instances.len();
            let found = evaluation.search(*all, variables, parts, &mut values, &mut |values| {
                if !*all {
                    return true;
                }
                let thing =
                    |slot: &usize| proposal.things[vocabulary.variables[*slot].1][values[*slot]];
                let instance = (number, variables.iter().map(thing).collect());
                if !self.instances.contains(&instance) {
                    violations.instances.push(instance);
                }
                violations.instances.len() >= before + AT_ONCE
            });
            if !*all && !found {
                violations.lacking.push(number);
            }
        }
        violations
    }
}
