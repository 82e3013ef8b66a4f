//! A theorem is an abstract protocol together with statements that hold for any number of replicas.
//! This module proves theorems.

use std::panic::Location;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::{fmt, iter, thread};

use crate::induction::{
    Answer, NO_SMALL_STATE, Obligation, POSSIBLE, called, count, decide, impossible, negated,
    refuted,
};
use crate::protocol::{Safeguards, System};
use crate::smtlib::script;

/// A protocol with statements that hold in all its states, whatever its size.
#[derive(Clone, Copy)]
pub struct Theorem {
    /// The name on the command line and in reports, in kebab case.
    pub name: &'static str,
    /// What the theorem guarantees, as a sentence.
    pub sentence: &'static str,
    /// Builds the protocol and its statements, with the given safeguards enabled.
    pub system: fn(&Safeguards) -> System,
}

/// The result of proving a theorem.
#[derive(Debug)]
pub struct Proof {
    /// One obligation for each pair of an action and a statement, and an additional open one if
    /// some action can never happen.
    pub obligations: Vec<Obligation>,
}

impl Proof {
    /// Whether every action preserves every statement.
    #[must_use]
    pub fn is_complete(&self) -> bool {
        self.open().next().is_none()
    }

    /// Whether an action breaks a statement or can never happen. An incomplete proof that is not
    /// refuted is undecided.
    #[must_use]
    pub fn is_refuted(&self) -> bool {
        self.open().any(|it| match &it.answer {
            Answer::Undecided(why) => it.statement == POSSIBLE && why != NO_SMALL_STATE,
            Answer::Broken(_) | Answer::Proved => true,
        })
    }

    /// The obligations that are not proved.
    pub fn open(&self) -> impl Iterator<Item = &Obligation> {
        self.obligations.iter().filter(|of| !matches!(of.answer, Answer::Proved))
    }
}

impl Theorem {
    /// The names of the safeguards and assumptions that the theorem declares.
    #[must_use]
    pub fn safeguards(&self) -> Vec<&'static str> {
        let safeguards = Safeguards::all();
        (self.system)(&safeguards);
        safeguards.known()
    }

    /// The faults and features that the theorem does not model: see [`System::leaving_out`].
    #[must_use]
    pub fn left_out(&self) -> &'static [&'static str] {
        (self.system)(&Safeguards::all()).left_out
    }

    /// Whether the proof has a small counterexample without the safeguard `name`.
    #[must_use]
    pub fn needs(&self, name: &str) -> bool {
        self.refuted(name, 1).is_some()
    }

    /// The first obligation that has a small counterexample without the safeguard `name`, if any.
    /// The number of threads does not change the result.
    #[must_use]
    pub fn refuted(&self, name: &str, threads: usize) -> Option<Obligation> {
        let system = || (self.system)(&Safeguards::without(name)).without_unread();
        let (all, threads) = (count(&system()), threads.max(1));
        let first = AtomicUsize::new(all);
        let search = |begin: usize| {
            let system = system();
            for index in (begin..all).step_by(threads) {
                if index > first.load(Relaxed) {
                    return None;
                }
                if let Some(found) = refuted(&system, index) {
                    first.fetch_min(index, Relaxed);
                    return Some((index, found));
                }
            }
            None
        };
        let found = shared(threads, search).into_iter().flatten();
        found.min_by_key(|(index, _)| *index).map(|(_, found)| found)
    }

    /// The names of its statements.
    #[must_use]
    pub fn statements(&self) -> Vec<&'static str> {
        let system = (self.system)(&Safeguards::all());
        system.statements.iter().map(|(name, _)| *name).collect()
    }

    /// The terms that occur in the names of its statements, each with its definition: see
    /// [`System::with_terms`].
    #[must_use]
    pub fn terms(&self) -> Vec<(&'static str, &'static str)> {
        let system = (self.system)(&Safeguards::all());
        let mut terms = system.terms.to_vec();
        terms.retain(|(term, _)| system.statements.iter().any(|(name, _)| name.contains(*term)));
        terms
    }

    /// The theorem's headings, each with the names of its statements: see
    /// [`System::with_headings`]. Statements before the first heading are listed under
    /// "Statements".
    #[must_use]
    pub fn sections(&self) -> Vec<(&'static str, Vec<&'static str>)> {
        let system = (self.system)(&Safeguards::all());
        let mut sections: Vec<(&'static str, Vec<&'static str>)> = Vec::new();
        let mut heading: &'static str = "Statements";
        for &(name, _) in &system.statements {
            let begins = system.headings.iter().find(|(_, first)| name.starts_with(*first));
            heading = begins.map_or(heading, |(new, _)| *new);
            match sections.iter().position(|(known, _)| *known == heading) {
                Some(at) => sections[at].1.push(name),
                None => sections.push((heading, vec![name])),
            }
        }
        sections
    }

    /// The line of the source that defines the action called `name`.
    #[must_use]
    pub fn action_location(&self, name: &str) -> Option<&'static Location<'static>> {
        let system = (self.system)(&Safeguards::all());
        system.actions.iter().find(|it| called(it.name).0 == name).map(|it| it.defined_at)
    }

    /// Tries to prove the theorem, optionally `without` one safeguard. The number of threads does
    /// not change the result.
    #[must_use]
    pub fn prove(&self, without: Option<&str>, threads: usize) -> Proof {
        let safeguards = || without.map_or_else(Safeguards::all, Safeguards::without);
        let system = || (self.system)(&safeguards()).without_unread();
        let (all, threads) = (count(&system()), threads.max(1));
        let share = |first: usize| {
            let system = system();
            let own = (first..all).step_by(threads);
            own.map(|index| (index, decide(&system, index))).collect::<Vec<_>>()
        };
        let mut decided: Vec<_> = shared(threads, share).into_iter().flatten().collect();
        decided.sort_by_key(|(index, _)| *index);
        let decided = decided.into_iter().map(|(_, obligation)| obligation);
        Proof { obligations: decided.chain(impossible(&system())).collect() }
    }

    /// Exports the obligations as an SMT-LIB 2 script. The theorem is proved if a solver answers
    /// `unsat` to each.
    #[must_use]
    pub fn smtlib(&self) -> String {
        script(negated(&(self.system)(&Safeguards::all())))
    }
}

/// The result of each thread, by number. Formulas are cheap to build, so threads share none.
fn shared<T: Send>(threads: usize, work: impl Fn(usize) -> T + Sync) -> Vec<T> {
    thread::scope(|scope| {
        let work = &work;
        let others: Vec<_> = (1..threads).map(|first| scope.spawn(move || work(first))).collect();
        let own = work(0);
        let others = others.into_iter().map(|thread| match thread.join() {
            Ok(done) => done,
            Err(panic) => std::panic::resume_unwind(panic),
        });
        iter::once(own).chain(others).collect()
    })
}

impl fmt::Debug for Theorem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Theorem").field("name", &self.name).finish_non_exhaustive()
    }
}
