//! Many-sorted first-order formulas, written with closures:
//! `forall(|(n, t)| implies(s.leads(n, t), s.elected(t)))`.

use std::cell::Cell;
use std::ops;
use std::sync::Arc;

/// Name of a variable or a constant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Name {
    /// A variable, by its number.
    Variable(u32),
    /// A constant, such as the root of all logs.
    Constant(&'static str),
}

/// A variable or a constant with its sort.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Variable {
    /// The name of its sort.
    pub sort: &'static str,
    /// The identity of the variable or constant.
    pub name: Name,
}

/// A variable or constant, or a function of one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Term {
    /// The variable or constant.
    pub variable: Variable,
    /// The function and the sort of its values.
    pub function: Option<(&'static str, &'static str)>,
}

/// A formula of many-sorted first-order logic. Build one with [`forall`], [`exists`], [`implies`]
/// and the operators `&`, `|` and `!`.
#[derive(Clone, Debug)]
pub enum Formula {
    /// A relation holds for these arguments. The relation `=` is equality.
    Holds(&'static str, Vec<Term>),
    /// The formula is false.
    Not(Arc<Self>),
    /// A conjunction or a disjunction.
    Join {
        /// "and" if true, "or" if false.
        all: bool,
        /// The operands.
        parts: Vec<Self>,
    },
    /// The body is true for all values of the variables, or for some.
    Quantified {
        /// "for all" if true, "exists" if false.
        all: bool,
        /// The variables that the quantifier binds.
        variables: Vec<Variable>,
        /// The formula in which the variables are bound.
        body: Arc<Self>,
    },
}

/// The formula that is always true.
pub const TRUE: Formula = Formula::Join { all: true, parts: Vec::new() };
/// The formula that is never true.
pub const FALSE: Formula = Formula::Join { all: false, parts: Vec::new() };

impl ops::Not for Formula {
    type Output = Self;

    #[inline(never)]
    fn not(self) -> Self {
        Self::Not(Arc::new(self))
    }
}

impl ops::BitAnd for Formula {
    type Output = Self;

    #[inline(never)]
    fn bitand(self, other: Self) -> Self {
        Self::Join { all: true, parts: vec![self, other] }
    }
}

impl ops::BitOr for Formula {
    type Output = Self;

    #[inline(never)]
    fn bitor(self, other: Self) -> Self {
        Self::Join { all: false, parts: vec![self, other] }
    }
}

/// `then` is true whenever `when` is.
#[inline(never)]
#[must_use]
pub fn implies(when: Formula, then: Formula) -> Formula {
    !when | then
}

/// `body` is true for all values.
pub fn forall<A: Arguments>(body: impl Fn(A) -> Formula) -> Formula {
    let values = A::fresh();
    bound(true, &values, body(values))
}

/// `body` is true for some value.
pub fn exists<A: Arguments>(body: impl Fn(A) -> Formula) -> Formula {
    let values = A::fresh();
    bound(false, &values, body(values))
}

// A theorem has hundreds of closures, and is built only once. To save compile time, the generic
// functions here only forward to functions that are neither generic nor inlined.

#[inline(never)]
fn bound<A: Arguments>(all: bool, values: &A, body: Formula) -> Formula {
    quantified(all, values.terms(), body)
}

#[inline(never)]
fn quantified(all: bool, terms: Vec<Term>, body: Formula) -> Formula {
    Formula::Quantified { all, variables: variables(terms), body: Arc::new(body) }
}

#[inline(never)]
pub(crate) fn variables(terms: Vec<Term>) -> Vec<Variable> {
    terms.iter().map(|term| term.variable).collect()
}

#[inline(never)]
fn equal(ones: &[Term], others: &[Term]) -> Formula {
    let pairs = ones.iter().zip(others);
    Formula::Join { all: true, parts: pairs.map(|(one, other)| equals(*one, *other)).collect() }
}

#[inline(never)]
fn equals(one: Term, other: Term) -> Formula {
    Formula::Holds("=", vec![one, other])
}

/// The axioms that make `order` a reflexive total order, such as `≤` on epochs.
pub fn total_order<S: Sort>(order: fn(S, S) -> Formula) -> Formula {
    forall(|(x, y, z)| implies(order(x, y) & order(y, z), order(x, z)))
        & forall(|(x, y)| implies(order(x, y) & order(y, x), x.is(y)))
        & forall(|(x, y)| order(x, y) | order(y, x))
}

impl Formula {
    /// Replaces each term in `from` by the corresponding term in `to`.
    ///
    /// # Panics
    /// If this would nest two functions. Bind the inner value to a variable instead.
    #[must_use]
    pub fn replace(&self, from: &[Term], to: &[Term]) -> Self {
        let replaced = |term: &Term| {
            let index = from.iter().position(|known| known.variable == term.variable);
            let Some(new) = index.map(|index| to[index]) else { return *term };
            assert!(
                term.function.is_none() || new.function.is_none(),
                "a function of a function: name the inner one with a variable"
            );
            Term { variable: new.variable, function: term.function.or(new.function) }
        };
        match self {
            Self::Holds(name, terms) => Self::Holds(name, terms.iter().map(replaced).collect()),
            Self::Not(inner) => !inner.replace(from, to),
            Self::Join { all, parts } => Self::Join {
                all: *all,
                parts: parts.iter().map(|of| of.replace(from, to)).collect(),
            },
            Self::Quantified { all, variables, body } => Self::Quantified {
                all: *all,
                variables: variables.clone(),
                body: Arc::new(body.replace(from, to)),
            },
        }
    }
}

impl Formula {
    /// Whether the formula uses a relation or function for which `is_meant` is true.
    pub(crate) fn mentions(&self, is_meant: &dyn Fn(&str) -> bool) -> bool {
        match self {
            Self::Holds(name, terms) => {
                let functions = terms.iter().filter_map(|term| term.function);
                is_meant(name) || functions.into_iter().any(|(function, _)| is_meant(function))
            }
            Self::Not(inner) => inner.mentions(is_meant),
            Self::Join { parts, .. } => parts.iter().any(|part| part.mentions(is_meant)),
            Self::Quantified { body, .. } => body.mentions(is_meant),
        }
    }
}

/// A sort of the logic, such as replicas or epochs. Each sort is a Rust type, so the compiler
/// rejects an argument of the wrong sort.
pub trait Sort: Copy + 'static {
    /// The name of the sort in formulas and counterexamples.
    const NAME: &'static str;

    /// The element that `term` stands for.
    fn new(term: Term) -> Self;

    /// The term that stands for this element.
    fn term(self) -> Term;

    /// The formula `self = other`.
    #[must_use]
    fn is(self, other: Self) -> Formula {
        equals(self.term(), other.term())
    }

    /// The constant called `name`.
    #[must_use]
    fn constant(name: &'static str) -> Self {
        let variable = Variable { sort: Self::NAME, name: Name::Constant(name) };
        Self::new(Term { variable, function: None })
    }

    /// Applies `function` to this element. Functions must not form a cycle of sorts, or the solver
    /// may give up.
    #[must_use]
    fn map<S: Sort>(self, function: &'static str) -> S {
        S::new(Term { function: Some((function, S::NAME)), ..self.term() })
    }
}

/// Declares the sorts of a theorem, such as replicas and epochs. Each becomes a type that
/// implements `Sort`.
#[macro_export]
macro_rules! sorts {
    ($($(#[$what:meta])* $sort:ident),* $(,)?) => { $(
        $(#[$what])*
        #[derive(Clone, Copy, Debug)]
        pub struct $sort($crate::formula::Term);

        impl $crate::formula::Sort for $sort {
            const NAME: &'static str = stringify!($sort);

            fn new(term: $crate::formula::Term) -> Self {
                Self(term)
            }

            fn term(self) -> $crate::formula::Term {
                self.0
            }
        }
    )* };
}

/// A new variable's name.
pub(crate) fn fresh() -> Name {
    thread_local!(static NEXT: Cell<u32> = const { Cell::new(0) });
    Name::Variable(NEXT.replace(NEXT.get() + 1))
}

/// The arguments of a relation, an action or a quantifier: one value of a [`Sort`], or a tuple of
/// such values.
pub trait Arguments: Copy + 'static {
    /// Creates a fresh variable for each argument.
    fn fresh() -> Self;

    /// The term of each argument.
    fn terms(self) -> Vec<Term>;

    /// The variable of each argument.
    fn variables(self) -> Vec<Variable> {
        variables(self.terms())
    }

    /// The formula that says that each argument equals its counterpart in `others`.
    fn are(self, others: Self) -> Formula {
        equal(&self.terms(), &others.terms())
    }
}

impl<S: Sort> Arguments for S {
    #[inline(never)]
    fn fresh() -> Self {
        Self::new(Term { variable: Variable { sort: Self::NAME, name: fresh() }, function: None })
    }

    #[inline(never)]
    fn terms(self) -> Vec<Term> {
        vec![self.term()]
    }
}

impl Arguments for () {
    fn fresh() -> Self {}

    fn terms(self) -> Vec<Term> {
        Vec::new()
    }
}

macro_rules! tuples {
    ($($($sort:ident)*;)*) => { $(
        #[allow(non_snake_case)]
        impl<$($sort: Sort),*> Arguments for ($($sort),*) {
            #[inline(never)]
            fn fresh() -> Self {
                ($($sort::fresh()),*)
            }

            #[inline(never)]
            fn terms(self) -> Vec<Term> {
                let ($($sort),*) = self;
                vec![$($sort.term()),*]
            }
        }
    )* };
}

tuples! { A B; A B C; A B C D; A B C D E; A B C D E F; }
