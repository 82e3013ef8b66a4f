//! A representation of formulas that is fast to evaluate: syntax nodes, sorts, relations, functions
//! and variables are all identified by numbers.

use rustc_hash::FxHashMap;

use crate::formula::{Formula, Term, Variable};

pub(crate) type SortId = usize;
pub(crate) type RelationId = usize;
pub(crate) type FunctionId = usize;
/// A variable or constant.
pub(crate) type Slot = usize;
pub(crate) type NodeId = usize;

/// The id of the relation `=`.
pub(crate) const EQUAL: RelationId = 0;

/// A formula in negation normal form.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Node {
    /// A relation holds, or does not.
    Holds { positive: bool, relation: RelationId, arguments: Vec<(Slot, Option<FunctionId>)> },
    /// A conjunction if `all`, and otherwise a disjunction.
    Join { all: bool, parts: Vec<NodeId> },
    /// For all values, any of the parts is true; or for some values, all of them are. `parts[n]`
    /// needs only the first n variables, so that it is tried before values for the others.
    Quantified { all: bool, variables: Vec<Slot>, parts: Vec<Vec<NodeId>> },
}

/// The names that formulas use, and their nodes.
#[derive(Debug)]
pub(crate) struct Vocabulary {
    pub(crate) sorts: Vec<&'static str>,
    /// Name and sorts of the arguments. The first is equality.
    pub(crate) relations: Vec<(&'static str, Vec<SortId>)>,
    /// Name, sort of the argument, and sort of the value.
    pub(crate) functions: Vec<(&'static str, SortId, SortId)>,
    pub(crate) variables: Vec<(Variable, SortId)>,
    pub(crate) nodes: Vec<Node>,
    /// The free variables of each node.
    pub(crate) free: Vec<Vec<Slot>>,
    slots: FxHashMap<Variable, Slot>,
    numbers: FxHashMap<Node, NodeId>,
}

impl Default for Vocabulary {
    fn default() -> Self {
        Self {
            sorts: Vec::new(),
            relations: vec![("=", Vec::new())],
            functions: Vec::new(),
            variables: Vec::new(),
            nodes: Vec::new(),
            free: Vec::new(),
            slots: FxHashMap::default(),
            numbers: FxHashMap::default(),
        }
    }
}

/// The place of `item` in `list`, to which it is added if it is new.
pub(crate) fn index<T: PartialEq>(list: &mut Vec<T>, item: T) -> usize {
    list.iter().position(|known| *known == item).unwrap_or_else(|| {
        list.push(item);
        list.len() - 1
    })
}

impl Vocabulary {
    pub(crate) fn sort(&mut self, name: &'static str) -> SortId {
        index(&mut self.sorts, name)
    }

    pub(crate) fn slot(&mut self, variable: Variable) -> Slot {
        if let Some(slot) = self.slots.get(&variable) {
            return *slot;
        }
        let sort = self.sort(variable.sort);
        self.variables.push((variable, sort));
        self.slots.insert(variable, self.variables.len() - 1);
        self.variables.len() - 1
    }

    fn argument(&mut self, term: &Term) -> (Slot, Option<FunctionId>) {
        let slot = self.slot(term.variable);
        let function = term.function.map(|(name, to)| {
            let (from, to) = (self.variables[slot].1, self.sort(to));
            index(&mut self.functions, (name, from, to))
        });
        (slot, function)
    }

    pub(crate) fn relation(&mut self, name: &'static str, sorts: Vec<SortId>) -> RelationId {
        if name == "=" { EQUAL } else { index(&mut self.relations, (name, sorts)) }
    }

    fn node(&mut self, node: Node) -> NodeId {
        if let Some(known) = self.numbers.get(&node) {
            return *known;
        }
        let of = |parts: &mut dyn Iterator<Item = &NodeId>| -> Vec<Slot> {
            parts.flat_map(|part| self.free[*part].iter().copied()).collect()
        };
        let mut free = match &node {
            Node::Holds { arguments, .. } => arguments.iter().map(|argument| argument.0).collect(),
            Node::Join { parts, .. } => of(&mut parts.iter()),
            Node::Quantified { variables, parts, .. } => {
                let mut free = of(&mut parts.iter().flatten());
                free.retain(|slot| !variables.contains(slot));
                free
            }
        };
        free.sort_unstable();
        free.dedup();
        self.free.push(free);
        self.nodes.push(node.clone());
        self.numbers.insert(node, self.nodes.len() - 1);
        self.nodes.len() - 1
    }

    /// The node of `formula`, or of its opposite if not `positive`.
    pub(crate) fn read(&mut self, formula: &Formula, positive: bool) -> NodeId {
        match formula {
            Formula::Holds(name, terms) => {
                let arguments: Vec<_> = terms.iter().map(|term| self.argument(term)).collect();
                let sort_of = |(slot, function): &(Slot, Option<FunctionId>)| match function {
                    Some(function) => self.functions[*function].2,
                    None => self.variables[*slot].1,
                };
                let sorts = arguments.iter().map(sort_of).collect();
                let relation = self.relation(name, sorts);
                self.node(Node::Holds { positive, relation, arguments })
            }
            Formula::Not(inner) => self.read(inner, !positive),
            Formula::Join { all, parts } => {
                let parts = parts.iter().map(|part| self.read(part, positive)).collect();
                self.join(*all == positive, parts)
            }
            Formula::Quantified { all, variables, body } => {
                let slots: Vec<_> = variables.iter().map(|variable| self.slot(*variable)).collect();
                let body = self.read(body, positive);
                self.quantified(*all == positive, &slots, body)
            }
        }
    }

    fn join(&mut self, all: bool, parts: Vec<NodeId>) -> NodeId {
        let mut flat = Vec::new();
        for part in parts {
            match &self.nodes[part] {
                Node::Join { all: same, parts } if *same == all => flat.extend(parts),
                Node::Join { .. } | Node::Holds { .. } | Node::Quantified { .. } => flat.push(part),
            }
        }
        if let [only] = flat[..] { only } else { self.node(Node::Join { all, parts: flat }) }
    }

    fn quantified(&mut self, all: bool, variables: &[Slot], body: NodeId) -> NodeId {
        let flat = match self.nodes[body].clone() {
            // "For all: A and B" is "for all: A, and for all: B".
            Node::Join { all: same, parts } if same == all => {
                let parts =
                    parts.into_iter().map(|part| self.quantified(all, variables, part)).collect();
                return self.join(all, parts);
            }
            Node::Join { parts, .. } => parts,
            Node::Holds { .. } | Node::Quantified { .. } => vec![body],
        };
        let mut parts = vec![Vec::new(); variables.len() + 1];
        for part in flat {
            let last = variables.iter().rposition(|slot| self.free[part].contains(slot));
            parts[last.map_or(0, |last| last + 1)].push(part);
        }
        self.node(Node::Quantified { all, variables: variables.to_vec(), parts })
    }
}
