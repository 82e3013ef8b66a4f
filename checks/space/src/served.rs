//! Stateright's Explorer for a cluster whose protocol's type is erased. The Explorer is generic, with its server: so it is
//! compiled once, and not for each protocol.

use std::any::Any;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use holdfast_cluster::{Action, Cluster, Narrate, State, narrate, possible};
use holdfast_search::silence::message;
use stateright::{Expectation, Model, Path, Property};

/// Serves `cluster` at `port` on this machine. Returns only an error.
pub(crate) fn serve(cluster: Box<dyn AnyCluster>, port: u16) -> String {
    let serve = || drop(Served(cluster).checker().serve(("127.0.0.1", port)));
    match catch_unwind(AssertUnwindSafe(serve)) {
        Ok(()) => "the Explorer has ended".to_owned(),
        Err(payload) => message(&*payload),
    }
}

struct Served(Box<dyn AnyCluster>);

impl Model for Served {
    type State = Erased;
    type Action = Erased;

    fn init_states(&self) -> Vec<Erased> {
        vec![self.0.first()]
    }

    fn actions(&self, state: &Erased, actions: &mut Vec<Erased>) {
        actions.extend(self.0.possible(state));
    }

    fn next_state(&self, state: &Erased, action: Erased) -> Option<Erased> {
        self.0.after(state, &action)
    }

    fn format_action(&self, action: &Erased) -> String {
        self.0.headline(action)
    }

    fn format_step(&self, state: &Erased, action: Erased) -> Option<String> {
        self.0.step(state, &action)
    }

    fn as_svg(&self, path: Path<Erased, Erased>) -> Option<String> {
        Some(self.0.svg(&path.into_vec()))
    }

    fn properties(&self) -> Vec<Property<Self>> {
        let named = self.0.expectations().into_iter().zip(CONDITIONS);
        named
            .map(|((name, expectation), condition)| Property { expectation, name, condition })
            .collect()
    }
}

macro_rules! conditions {
    ($($index:literal)*) => { [$(|served, state| served.0.holds($index, state)),*] };
}

/// Stateright's conditions are plain functions: one for each of a cluster's 30 properties, and its three built-in ones.
const CONDITIONS: [fn(&Served, &Erased) -> bool; 33] = conditions!(
    0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23 24 25 26 27 28 29 30 31 32
);

/// A cluster as a [`Model`], with erased states and actions.
pub(crate) trait AnyCluster: Send + Sync {
    fn first(&self) -> Erased;
    fn possible(&self, state: &Erased) -> Vec<Erased>;
    fn after(&self, state: &Erased, action: &Erased) -> Option<Erased>;
    fn headline(&self, action: &Erased) -> String;
    fn step(&self, state: &Erased, action: &Erased) -> Option<String>;
    fn svg(&self, path: &[(Erased, Option<Erased>)]) -> String;
    fn expectations(&self) -> Vec<(&'static str, Expectation)>;
    fn holds(&self, property: usize, state: &Erased) -> bool;
}

impl<P: Narrate> AnyCluster for Cluster<P> {
    fn first(&self) -> Erased {
        Erased::new(self.initial_state())
    }

    fn possible(&self, state: &Erased) -> Vec<Erased> {
        possible(self, state.get()).into_iter().map(Erased::new).collect()
    }

    fn after(&self, state: &Erased, action: &Erased) -> Option<Erased> {
        self.next_state(state.get(), action.get()).map(Erased::new)
    }

    fn headline(&self, action: &Erased) -> String {
        self.format_action(action.get())
    }

    fn step(&self, state: &Erased, action: &Erased) -> Option<String> {
        self.format_step(state.get(), action.get::<Action<P>>().clone())
    }

    fn svg(&self, path: &[(Erased, Option<Erased>)]) -> String {
        let typed = path.iter().map(|(state, action)| {
            (state.get::<State<P>>().clone(), action.as_ref().map(Erased::get).cloned())
        });
        narrate(self, &typed.collect::<Vec<_>>()).svg(None)
    }

    fn expectations(&self) -> Vec<(&'static str, Expectation)> {
        let properties = Model::properties(self).into_iter();
        properties.map(|property| (property.name, property.expectation)).collect()
    }

    fn holds(&self, property: usize, state: &Erased) -> bool {
        (Model::properties(self)[property].condition)(self, state.get())
    }
}

/// A state or an action of any protocol.
#[derive(Clone)]
pub(crate) struct Erased(Arc<dyn Value>);

impl Erased {
    fn new(value: impl Value) -> Self {
        Self(Arc::new(value))
    }

    fn get<T: Any>(&self) -> &T {
        let value: &dyn Any = &*self.0;
        value.downcast_ref().expect("a cluster gets only its own states and actions")
    }
}

impl PartialEq for Erased {
    fn eq(&self, other: &Self) -> bool {
        self.0.equals(other)
    }
}

impl Hash for Erased {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.0.hash_into(hasher);
    }
}

impl fmt::Debug for Erased {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

trait Value: Any + fmt::Debug + Send + Sync {
    fn equals(&self, other: &Erased) -> bool;
    fn hash_into(&self, hasher: &mut dyn Hasher);
}

impl<T: Any + fmt::Debug + PartialEq + Hash + Send + Sync> Value for T {
    fn equals(&self, other: &Erased) -> bool {
        self == other.get()
    }

    fn hash_into(&self, mut hasher: &mut dyn Hasher) {
        self.hash(&mut hasher);
    }
}
