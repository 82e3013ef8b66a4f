//! Restores the details of a path that the search has simplified, before the path is shown to a
//! reader.
//!
//! To reduce the number of states, the search treats every disk as synced once the scenario allows
//! no further crash. A trace, however, has to show what was really synced.

use crate::{Action, Cluster, State};
use holdfast_contract::protocol::Protocol;

type Step<P> = (State<P>, Option<Action<P>>);

impl<P: Protocol> Cluster<P> {
    /// The same cluster, where disks do not count as synced once no machine can crash any more.
    pub(crate) fn keeping_unsynced(&self) -> Self {
        let mut plain = self.clone();
        // The budget is in the state. The environment's only switches the reduction on.
        plain.environment.faults.unclean_crashes = 0;
        plain
    }

    /// `path`, with what is really synced on each disk.
    pub(crate) fn unreduced(&self, path: &[Step<P>]) -> Vec<Step<P>> {
        let (plain, mut real) = (self.keeping_unsynced(), path.to_vec());
        for at in (1..real.len()).filter(|_| self.environment.faults.unclean_crashes > 0) {
            let (before, action) = &real[at - 1];
            let Some(action) = action.clone() else { continue };
            let Some(after) = plain.next_state(before, &action) else { continue };
            for (replica, place) in self.replicas().zip(after.places) {
                // A copy is made of what the search takes for synced, so that disk has flushed.
                if action != (Action::Copy { replica }) {
                    real[at].0.place_mut(replica).disk.synced = place.disk.synced;
                }
            }
        }
        real
    }
}
