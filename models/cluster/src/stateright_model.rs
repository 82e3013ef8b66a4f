//! The cluster as a [`stateright::Model`], for Stateright's checkers and its Explorer.
//!
//! The actions of a state are listed in `model/enabled.rs`, and `model/transition.rs` computes the
//! next state. This file only passes Stateright's calls on to them.
//!
//! Stateright's `eventually` accounts for neither faults nor fairness, so a liveness property is
//! given to Stateright as an invariant of quiescent states.

use std::sync::atomic::Ordering;

use stateright::{Model, Path};

use crate::model::state::ACTED_ON_OBSOLETE;
use crate::{Action, Cluster, Narrate, Property, State, narrate};
use holdfast_contract::protocol::Protocol;

impl<P: Narrate> Model for Cluster<P> {
    type State = State<P>;
    type Action = Action<P>;

    fn init_states(&self) -> Vec<State<P>> {
        vec![self.initial_state()]
    }

    fn actions(&self, state: &State<P>, actions: &mut Vec<Action<P>>) {
        Self::actions(self, state, actions);
    }

    fn next_state(&self, state: &State<P>, action: Action<P>) -> Option<State<P>> {
        Self::next_state(self, state, &action)
    }

    fn format_action(&self, action: &Action<P>) -> String {
        crate::traces::trace::headline(self, action)
    }

    fn format_step(&self, state: &State<P>, action: Action<P>) -> Option<String> {
        let next = Self::next_state(self, state, &action)?;
        Some(crate::traces::trace::moment(self, state, &action, &next).text())
    }

    fn as_svg(&self, path: Path<State<P>, Action<P>>) -> Option<String> {
        Some(narrate(self, &path.into_vec()).svg(None))
    }

    fn properties(&self) -> Vec<stateright::Property<Self>> {
        let built_in: [(_, Condition<P>); 3] = [
            (Property::<P>::NO_HANDLER_PANICS, |_, state| state.panicked.is_none()),
            (Property::OBSOLETE_MESSAGES_ARE_IGNORED, |_, state| {
                state.broken & ACTED_ON_OBSOLETE == 0
            }),
            // A search that was told to stop must not pass.
            (Property::STOPPED, |cluster, _| !cluster.stop.load(Ordering::Relaxed)),
        ];
        assert!(
            self.properties.len() <= MOST_PROPERTIES,
            "a scenario checks at most 30 properties"
        );
        let own = self.properties.iter().zip(conditions()).map(|(property, condition)| {
            if property.has_to_occur() {
                stateright::Property::sometimes(property.name, condition)
            } else {
                stateright::Property::always(property.name, condition)
            }
        });
        let always = |(property, condition): (Property<P>, _)| {
            stateright::Property::always(property.name, condition)
        };
        own.chain(built_in.map(always)).collect()
    }
}

/// Limit of properties in one scenario: Stateright's conditions are plain functions, so each index
/// needs one of its own.
const MOST_PROPERTIES: usize = 30;

type Condition<P> = fn(&Cluster<P>, &State<P>) -> bool;

impl<P: Protocol> Cluster<P> {
    /// The condition of the property with number `index`, as Stateright expects it.
    fn condition(&self, index: usize, state: &State<P>) -> bool {
        let property = &self.properties[index];
        if state.panicked.is_some() {
            // After a panic there is no state to judge.
            return !property.has_to_occur();
        }
        let is_true = self.judge(index, state);
        if property.is_liveness() {
            // Stateright's `eventually` knows neither faults nor fairness. A bad state at rest
            // refutes liveness all the same.
            is_true || !self.is_quiescent(state)
        } else if property.is_witness() && !property.has_to_occur() {
            !is_true
        } else {
            is_true
        }
    }
}

macro_rules! conditions {
    ($($index:literal)*) => { [$(|cluster, state| cluster.condition($index, state)),*] };
}

fn conditions<P: Protocol>() -> [Condition<P>; MOST_PROPERTIES] {
    conditions!(0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23 24 25 26 27 28 29)
}
