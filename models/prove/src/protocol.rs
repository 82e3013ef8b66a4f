//! The language in which an abstract protocol is written. Its state is a set of relations, and its
//! actions change these relations.

use std::cell::RefCell;
use std::marker::PhantomData;
use std::ops::{BitAnd, BitOr};
use std::panic::Location;
use std::sync::Arc;

use crate::formula::{Arguments, FALSE, Formula, TRUE, Term, Variable, variables};

/// A relation of a protocol's state, defined by a formula over the state before the step.
#[derive(Clone, Debug)]
pub struct Relation<A> {
    definition: Arc<Definition>,
    arguments: PhantomData<A>,
}

/// A relation without the types of its arguments, so that its code is compiled once.
#[derive(Debug)]
struct Definition {
    arguments: Vec<Term>,
    holds: Formula,
}

impl Definition {
    #[inline(never)]
    fn new(arguments: Vec<Term>, holds: Formula) -> Arc<Self> {
        Arc::new(Self { arguments, holds })
    }

    #[inline(never)]
    fn of(&self, arguments: Vec<Term>) -> Formula {
        self.holds.replace(&self.arguments, &arguments)
    }

    #[inline(never)]
    fn parts(&self) -> (Vec<Variable>, Formula) {
        (variables(self.arguments.clone()), self.holds.clone())
    }

    #[inline(never)]
    fn describe(
        &self,
        (name, words): (&'static str, &'static str),
        arguments: &'static [&'static str],
        all: &mut Vec<Described>,
    ) {
        let (variables, holds) = self.parts();
        all.push(Described { name, words: words.trim_ascii(), arguments, variables, holds });
    }
}

impl<A: Arguments> Relation<A> {
    /// The relation `name` as it is before a step.
    #[must_use]
    pub fn named(name: &'static str) -> Self {
        Self::new(|arguments: A| Formula::Holds(name, arguments.terms()))
    }

    /// A relation that holds when `holds` is true.
    pub fn new(holds: impl Fn(A) -> Formula) -> Self {
        Self::defined(&holds)
    }

    #[inline(never)]
    fn defined(holds: &dyn Fn(A) -> Formula) -> Self {
        let arguments = A::fresh();
        let definition = Definition::new(arguments.terms(), holds(arguments));
        Self { definition, arguments: PhantomData }
    }

    /// The formula that says that the relation holds for `arguments`.
    #[must_use]
    #[inline(never)]
    pub fn of(&self, arguments: A) -> Formula {
        self.definition.of(arguments.terms())
    }

    /// Returns the relation with the tuple `arguments` added.
    #[must_use]
    #[inline(never)]
    pub fn with(&self, arguments: A) -> Self {
        self.or(|others| others.are(arguments))
    }

    /// Returns the relation with every tuple added for which `more` is true.
    pub fn or(&self, more: impl Fn(A) -> Formula) -> Self {
        self.joined(Formula::bitor, &more)
    }

    /// Returns the relation restricted to the tuples for which `still` is true.
    pub fn and(&self, still: impl Fn(A) -> Formula) -> Self {
        self.joined(Formula::bitand, &still)
    }

    #[inline(never)]
    fn joined(&self, join: fn(Formula, Formula) -> Formula, other: &dyn Fn(A) -> Formula) -> Self {
        Self::new(|arguments| join(self.of(arguments), other(arguments)))
    }

    /// The variables and the formula of this relation.
    #[must_use]
    pub fn definition(&self) -> (Vec<Variable>, Formula) {
        self.definition.parts()
    }

    /// Adds this relation to `all`, for [`crate::state!`].
    #[doc(hidden)]
    pub fn describe(
        &self,
        name_and_words: (&'static str, &'static str),
        arguments: &'static [&'static str],
        all: &mut Vec<Described>,
    ) {
        self.definition.describe(name_and_words, arguments, all);
    }
}

/// The state of a protocol. [`crate::state!`] declares one.
pub trait State: Clone {
    /// The state before a step.
    fn before() -> Self;

    /// The state in which no relation holds.
    fn empty() -> Self;

    /// The state's relations, in the order of their declaration.
    fn relations(&self) -> Vec<Described>;
}

/// A relation without its Rust types, together with the sentence that describes it in
/// counterexamples.
#[derive(Clone, Debug)]
pub struct Described {
    /// The name under which the relation is declared.
    pub name: &'static str,
    /// A sentence with the names of its arguments in braces.
    pub words: &'static str,
    /// The names of the relation's arguments.
    pub arguments: &'static [&'static str],
    /// One variable for each argument.
    pub variables: Vec<Variable>,
    /// The formula over `variables` that defines the relation.
    pub holds: Formula,
}

/// Declares the state of a protocol. The documentation of a relation is the sentence that describes
/// it in counterexamples:
///
/// ```text
/// state! { pub struct Replicas {
///     /// {replica} voted for {candidate} in {epoch}
///     voted(replica: Replica, epoch: Epoch, candidate: Replica),
/// } }
/// ```
#[macro_export]
macro_rules! state {
    ($(#[$what:meta])* pub struct $name:ident { $(
        $(#[doc = $words:literal])+
        $relation:ident($($argument:ident: $sort:ty),*)
    ),* $(,)? }) => {
        $(#[$what])*
        #[derive(Debug)]
        #[allow(unused_parens)]
        pub struct $name { $(
            $(#[doc = $words])+
            pub $relation: $crate::protocol::Relation<($($sort),*)>,
        )* }

        // A derived `clone` would be inlined into every action.
        impl Clone for $name {
            #[inline(never)]
            fn clone(&self) -> Self {
                Self { $($relation: self.$relation.clone()),* }
            }
        }

        #[allow(clippy::too_many_arguments)]
        impl $name { $(
            $(#[doc = $words])+
            #[must_use]
            #[inline(never)]
            pub fn $relation(&self, $($argument: $sort),*) -> $crate::formula::Formula {
                self.$relation.of(($($argument),*))
            }
        )* }

        impl $crate::protocol::State for $name {
            fn before() -> Self {
                Self { $($relation: $crate::protocol::Relation::named(stringify!($relation))),* }
            }

            fn empty() -> Self {
                Self { $($relation: $crate::protocol::Relation::new(|_| $crate::formula::FALSE)),* }
            }

            fn relations(&self) -> Vec<$crate::protocol::Described> {
                let mut all = Vec::new();
                $(self.$relation.describe((stringify!($relation), concat!($($words),+)), &[$(stringify!($argument)),*], &mut all);)*
                all
            }
        }
    };
}

/// Declares relations that no action changes, such as orders and the members of quorums.
#[macro_export]
macro_rules! fixed {
    ($($(#[$what:meta])* $visibility:vis $relation:ident($($argument:ident: $sort:ty),*)),* $(,)?) => { $(
        $(#[$what])*
        #[inline(never)]
        $visibility fn $relation($($argument: $sort),*) -> $crate::formula::Formula {
            let terms = $crate::formula::Arguments::terms(($($argument),*));
            $crate::formula::Formula::Holds(stringify!($relation), terms)
        }
    )* };
}

/// The guard and the effect of an action.
#[derive(Clone, Debug)]
pub struct Step<S> {
    /// The guard, which must hold for the action to be enabled.
    pub when: Formula,
    /// The state after the action.
    pub then: S,
}

/// An action with its arguments.
#[derive(Clone, Debug)]
pub struct Action<S> {
    /// The action's name, followed by a colon and a description in which `{0}`, `{1}` and so on
    /// stand for the arguments.
    pub name: &'static str,
    pub(crate) arguments: Vec<Variable>,
    pub(crate) step: Step<S>,
    assumption: Option<Formula>,
    pub(crate) is_obliged: bool,
    pub(crate) defined_at: &'static Location<'static>,
}

impl<S> Action<S> {
    /// Marks the action as required: a replica must take it if the guard holds when its input
    /// arrives.
    ///
    /// Safety does not depend on that; [progress](crate::progress) does, and
    /// [refinement](crate::refinement::Account::omit) checks it.
    #[must_use]
    pub fn obliged(self) -> Self {
        Self { is_obliged: true, ..self }
    }

    /// Adds an axiom about the action's arguments, such as an instance of well-founded induction.
    ///
    /// The axiom is assumed without proof, so it must be true in every state. It is not part of the
    /// guard, so the code need not establish it.
    #[must_use]
    pub fn assuming<A: Arguments>(self, axiom: impl Fn(A) -> Formula) -> Self {
        let arguments = A::fresh();
        let assumption = axiom(arguments);
        Self { assumption: Some(self.about_own(&assumption, arguments)), ..self }
    }

    /// Adds a guard over the action's first arguments.
    #[must_use]
    pub fn only_if<A: Arguments>(mut self, guard: impl Fn(A) -> Formula) -> Self {
        let arguments = A::fresh();
        self.step.when = self.about_own(&guard(arguments), arguments) & self.step.when;
        self
    }

    /// `formula` about the first arguments of this action instead of `others`.
    fn about_own(&self, formula: &Formula, others: impl Arguments) -> Formula {
        let others = others.terms();
        let own: Vec<_> = self.arguments[..others.len()].iter().copied().map(plain).collect();
        formula.replace(&others, &own)
    }
}

/// An action called `name`, which `step` describes.
#[track_caller]
pub fn action<S, A: Arguments>(name: &'static str, step: impl Fn(A) -> Step<S>) -> Action<S> {
    let arguments = A::fresh();
    let (step, arguments) = (step(arguments), arguments.variables());
    Action {
        name,
        arguments,
        step,
        assumption: None,
        is_obliged: false,
        defined_at: Location::caller(),
    }
}

/// Statements with their names.
pub type Statements = Vec<(&'static str, Formula)>;

/// A protocol with the statements that are to hold in all its states.
#[derive(Debug)]
pub struct Protocol<S> {
    /// Facts about relations that no action changes.
    pub axioms: Vec<Formula>,
    /// The actions. The first action creates the initial state, and may not assume the statements.
    pub actions: Vec<Action<S>>,
    /// The statements that together form the inductive invariant.
    pub statements: fn(&S) -> Statements,
}

/// The named safeguards and assumptions of a protocol. One can be switched off, to show that the
/// proof needs it.
#[derive(Debug, Default)]
pub struct Safeguards {
    without: Option<String>,
    known: RefCell<Vec<&'static str>>,
}

impl Safeguards {
    /// Enables every safeguard.
    #[must_use]
    pub fn all() -> Self {
        Self::default()
    }

    /// Enables every safeguard except `name`.
    #[must_use]
    pub fn without(name: &str) -> Self {
        Self { without: Some(name.to_owned()), known: RefCell::default() }
    }

    /// Returns `demanded` if the safeguard `name` is enabled, and otherwise a formula that is
    /// always true.
    pub fn demand(&self, name: &'static str, demanded: Formula) -> Formula {
        if self.has(name) { demanded } else { TRUE }
    }

    /// Whether the safeguard `name` is enabled.
    pub fn has(&self, name: &'static str) -> bool {
        let mut known = self.known.borrow_mut();
        if !known.contains(&name) {
            known.push(name);
        }
        self.without.as_deref() != Some(name)
    }

    /// The names of the safeguards that the protocol has asked for, in the order of asking.
    #[must_use]
    pub fn known(&self) -> Vec<&'static str> {
        self.known.borrow().clone()
    }
}

/// A protocol without the type of its state.
#[derive(Debug)]
pub struct System {
    /// Facts about relations that no action changes.
    pub(crate) axioms: Vec<Formula>,
    /// The relations before a step.
    pub(crate) relations: Vec<Described>,
    /// The statements before a step.
    pub(crate) statements: Statements,
    pub(crate) actions: Vec<Effect>,
    /// The faults and features of the protocol that these actions do not model.
    pub(crate) left_out: &'static [&'static str],
    /// Terms with their definitions: see [`Self::with_terms`].
    pub(crate) terms: &'static [(&'static str, &'static str)],
    /// Headings, each with the beginning of its first statement: see [`Self::with_headings`].
    pub(crate) headings: &'static [(&'static str, &'static str)],
}

/// An action without the type of the state.
#[derive(Debug)]
pub(crate) struct Effect {
    pub(crate) name: &'static str,
    pub(crate) arguments: Vec<Variable>,
    pub(crate) guard: Formula,
    pub(crate) is_obliged: bool,
    /// An axiom that proofs about this action may use in addition to the guard.
    pub(crate) assumption: Option<Formula>,
    /// The relations after the action, as formulas over the state before it.
    pub(crate) relations: Vec<Described>,
    /// The statements after the action, as formulas over the state before it.
    pub(crate) statements: Statements,
    /// The line of the theorem's source that defines it.
    pub(crate) defined_at: &'static Location<'static>,
}

impl<S: State> From<Protocol<S>> for System {
    fn from(protocol: Protocol<S>) -> Self {
        let Protocol { axioms, actions, statements } = protocol;
        let before = S::before();
        let effect =
            |Action { name, arguments, step, assumption, is_obliged, defined_at }: Action<S>| {
                Effect {
                    name,
                    defined_at,
                    arguments,
                    guard: step.when,
                    is_obliged,
                    assumption,
                    relations: step.then.relations(),
                    statements: statements(&step.then),
                }
            };
        Self {
            axioms,
            relations: before.relations(),
            statements: statements(&before),
            actions: actions.into_iter().map(effect).collect(),
            left_out: &[],
            terms: &[],
            headings: &[],
        }
    }
}

impl Effect {
    /// The conjunction of the guard and the assumption.
    pub(crate) fn premise(&self) -> Formula {
        self.assumption.iter().cloned().fold(self.guard.clone(), |guard, assumed| guard & assumed)
    }
}

impl System {
    /// Declares the faults and features that the theorem does not model, each as a noun phrase.
    /// They are listed wherever it is cited.
    #[must_use]
    pub fn leaving_out(self, left_out: &'static [&'static str]) -> Self {
        Self { left_out, ..self }
    }

    /// Adds a glossary for the names of the statements, as pairs of a term and its definition. A
    /// term that occurs in no name is ignored, so related theorems can share one glossary.
    #[must_use]
    pub fn with_terms(self, terms: &'static [(&'static str, &'static str)]) -> Self {
        Self { terms, ..self }
    }

    /// Adds headings under which the statements are printed. The solver's order of statements does
    /// not change.
    ///
    /// Each pair has a heading and the first words of a statement's name. The heading applies to
    /// that statement and to the following ones, until the next pair matches. Several pairs may
    /// have the same heading. A pair that matches no statement is ignored, so related theorems can
    /// share one list.
    #[must_use]
    pub fn with_headings(self, headings: &'static [(&'static str, &'static str)]) -> Self {
        Self { headings, ..self }
    }

    /// Removes the relations on which no guard, assumption or statement depends. Theorems may share
    /// a state.
    pub(crate) fn without_unread(mut self) -> Self {
        let premises = self.actions.iter().map(Effect::premise);
        let mut read: Vec<_> =
            premises.chain(self.statements.iter().map(|it| it.1.clone())).collect();
        let mut kept = vec![false; self.relations.len()];
        let next = |read: &[Formula], kept: &[bool]| {
            let is_read = |at: usize| {
                read.iter().any(|it| it.mentions(&|name| name == self.relations[at].name))
            };
            (0..kept.len()).find(|at| !kept[*at] && is_read(*at))
        };
        while let Some(at) = next(&read, &kept) {
            kept[at] = true;
            read.extend(self.actions.iter().map(|action| action.relations[at].holds.clone()));
        }
        let effects = self.actions.iter_mut().map(|action| &mut action.relations);
        for relations in effects.chain([&mut self.relations]) {
            let mut kept = kept.iter();
            relations.retain(|_| kept.next() == Some(&true));
        }
        self
    }
}

impl Described {
    /// Whether an action leaves the relation as it was.
    pub(crate) fn is_unchanged(&self) -> bool {
        let is_itself =
            |terms: &Vec<Term>| terms.iter().copied().eq(self.variables.iter().copied().map(plain));
        matches!(&self.holds, Formula::Holds(name, terms) if *name == self.name && is_itself(terms))
    }
}

/// A term without a function.
pub(crate) const fn plain(variable: Variable) -> Term {
    Term { variable, function: None }
}

/// The empty relation.
#[must_use]
pub fn never<A: Arguments>() -> Relation<A> {
    Relation::new(|_| FALSE)
}
