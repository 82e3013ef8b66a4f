//! Implements [`Explorable`] for a cluster that still has its protocol's types. Each call erases
//! the types, and forwards to the erased cluster.

use std::sync::Arc;

use holdfast_cluster::{Act, Choice, Cluster, Cost, Film, Frame, Narrate};
use holdfast_contract::consistency::History;
use holdfast_search::error::Failure;
use holdfast_search::found::Sought;
use holdfast_search::supervisor::Ticket;
use holdfast_search::team::{Share, Team};

use crate::any::AnyCluster;
use crate::explore::{Explorable, Exploration, SearchOptions, Shrunk};
use crate::trace::Trace;
use crate::walk::{Walking, Walks};

macro_rules! forwarded {
    ($(fn $method:ident($($argument:ident: $type:ty),*) -> $result:ty;)*) => { $(
        fn $method(&self, $($argument: $type),*) -> $result {
            AnyCluster(self.erased()).$method($($argument),*)
        }
    )* };
}

impl<P: Narrate> Explorable for Cluster<P> {
    forwarded! {
        fn explore(sought: &Sought, options: SearchOptions<'_>, ticket: &Arc<Ticket>) -> Exploration;
        fn explore_together(team: &Team<'_>, ticket: &Arc<Ticket>) -> Result<(Exploration, Share), Failure>;
        fn columns() -> usize;
        fn retrace(path: &[usize], property: usize) -> Option<Trace>;
        fn shrunk(path: &[usize]) -> Option<Shrunk>;
        fn acts(path: &[usize]) -> Option<Vec<Act>>;
        fn judge_history(history: &History) -> Vec<Option<bool>>;
        fn film(path: &[usize]) -> Option<Film>;
        fn frame(path: &[usize]) -> Option<Frame>;
        fn choices(path: &[usize]) -> Option<Vec<Choice>>;
        fn costs() -> Vec<Cost>;
    }

    fn walking(&self, most_remembered: usize) -> Walking<'_> {
        Walks::walking(self.erased(), most_remembered)
    }
}
