//! Checks a scenario's properties against requests and replies that were recorded outside the
//! model, for example by the clients of real nodes.

use crate::{Cluster, Judge, Seen, Shared, View, Watch};
use holdfast_contract::protocol::Protocol;
use holdfast_reference::consistency::History;

impl<P: Protocol> Cluster<P> {
    /// Judges a history by each property: whether it is kept, or for a witness, whether it
    /// happened. `None` for properties that look at more than the history.
    #[must_use]
    pub fn judge_history(&self, history: &History) -> Vec<Option<bool>> {
        let mut state = self.initial_state();
        state.history = Shared::new(history.clone());
        let judged = self.properties.iter().enumerate().map(|(index, property)| {
            match property.judge {
                Judge::Transition(_) | Judge::Eventually(_) | Judge::Recoverable(_) => return None,
                Judge::Guarantee(_) | Judge::Invariant(_) | Judge::Witness(_) => {}
            }
            let watch = Watch::default();
            let is_true = self.judge_view(index, &View::watched(self, &state, &watch));
            let sees_enough = watch.seen.get() == Seen { history: true, ..Seen::default() };
            sees_enough.then_some(is_true)
        });
        judged.collect()
    }
}
