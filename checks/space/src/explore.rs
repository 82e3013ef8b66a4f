//! The exploration of one cluster, independent of protocol and search algorithm.

use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use holdfast_cluster::{
    Act, Choice, Client, Cluster, Cost, Environment, Film, Frame, Narrate, Property, Symmetry,
    acts, costs, preparation,
};
use holdfast_contract::consistency::History;
use holdfast_search::error::Failure;
use holdfast_search::found::Sought;
use holdfast_search::silence::{message, silently};
use holdfast_search::supervisor::Ticket;
use holdfast_search::team::{Share, Team};
use holdfast_search::{search, search_together};

use crate::action::{next_state, possible};
pub use crate::found::{End, Exploration};
use crate::parts::Parts;
use crate::served::serve;
use crate::shrunk::shrunk;
use crate::stateright::{search_breadth_first, shorten, visit_depth_first};
use crate::trace::{Trace, follow, retraced};
use crate::walk::{Walked, Walking, Walks};

/// The number of computed steps and judgements that the walks of one call share.
const MOST_REMEMBERED: usize = 100_000;

/// A cluster that can be explored, with its protocol's type erased.
pub trait Explorable: Send + Sync {
    /// Explores with `threads` threads until all sought findings are made, no state is left, or the ticket is
    /// stopped.
    fn explore(&self, sought: &Sought, threads: usize, ticket: &Arc<Ticket>) -> Exploration;

    /// Explores together with the other processes of `team`. The results are the same as those of one process. Also
    /// returns this process's share.
    ///
    /// # Errors
    /// If there are liveness properties, which need a single process, or if the processes do not match. A missing or
    /// lost process only truncates the search.
    fn explore_together(
        &self,
        team: &Team<'_>,
        ticket: &Arc<Ticket>,
    ) -> Result<(Exploration, Share), Failure>;

    /// Explores every state, without symmetry reduction.
    fn explore_whole(&self, sought: &Sought, threads: usize, ticket: &Arc<Ticket>) -> Exploration;

    /// Explores with Stateright's breadth-first search, the reference for this project's. Liveness properties stay
    /// undecided.
    fn explore_by_stateright(
        &self,
        sought: &Sought,
        threads: usize,
        ticket: &Arc<Ticket>,
    ) -> Exploration;

    /// Explores with Stateright's depth-first search on one thread. It has the same verdicts, but no traces and no
    /// panics.
    fn explore_depth_first_by_stateright(&self, ticket: &Arc<Ticket>) -> Exploration;

    /// Takes a random walk of up to `longest` steps for each seed, until each of the properties `sought` was
    /// violated, or the ticket is stopped.
    fn walk(
        &self,
        seeds: Range<u64>,
        longest: usize,
        sought: &[usize],
        ticket: &Arc<Ticket>,
    ) -> Walked;

    /// The same for many calls, which share up to so many computed steps and judgements.
    fn walking(&self, most_remembered: usize) -> Walking<'_> {
        let _ = most_remembered;
        Box::new(|seeds, longest, sought, ticket| self.walk(seeds, longest, sought, ticket))
    }

    /// The number of numbers that represent a state.
    fn columns(&self) -> usize;

    /// Retraces a path. `None` if the cluster has no such path, or it does not end with the violation or witness of
    /// `property`. For a liveness property, only the absence of the good state at the end is checked.
    fn retrace(&self, path: &[usize], property: usize) -> Option<Trace>;

    /// The same cluster without the requests and faults that a path does not use. `None` if it has no such path.
    fn shrunk(&self, path: &[usize]) -> Option<Shrunk>;

    /// The steps of a path, for a run of real processes. `None` if the cluster has no such path.
    fn acts(&self, path: &[usize]) -> Option<Vec<Act>>;

    /// Judges a recorded history by each property: see [`Cluster::judge_history`]. A property that panics says nothing.
    fn judge_history(&self, history: &History) -> Vec<Option<bool>>;

    /// A path with its states as data. `None` if the cluster has no such path, or a property panics on it.
    fn film(&self, path: &[usize]) -> Option<Film> {
        let _ = path;
        None
    }

    /// The last state of that film.
    fn frame(&self, path: &[usize]) -> Option<Frame> {
        self.film(path)?.frames.pop()
    }

    /// The steps that are possible after a path, by their indices. `None` if the cluster has no such path.
    fn choices(&self, path: &[usize]) -> Option<Vec<Choice>> {
        let _ = path;
        None
    }

    /// Explores on one thread what can follow a path. Traces begin with it. `None` if the cluster has no such path.
    fn explore_after(
        &self,
        path: &[usize],
        sought: &Sought,
        ticket: &Arc<Ticket>,
    ) -> Option<Exploration> {
        let _ = (path, sought, ticket);
        None
    }

    /// What an update and a read cost while nothing fails: see [`costs`]. Empty if it is not known.
    fn costs(&self) -> Vec<Cost> {
        Vec::new()
    }

    /// Serves Stateright's Explorer at `port` on this machine. Returns only an error.
    #[deprecated = "its page calls properties kept that it has not searched for; `check explore --plain` does not"]
    fn serve(&self, port: u16) -> String;
}

/// A cluster without the requests and faults that a path does not use.
pub struct Shrunk {
    /// Its environment.
    pub environment: Environment,
    /// Its clients.
    pub clients: &'static [Client],
    /// The cluster, with the same properties.
    pub cluster: Arc<dyn Explorable>,
}

impl std::fmt::Debug for Shrunk {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Shrunk").field("environment", &self.environment).finish_non_exhaustive()
    }
}

impl<P: Narrate> Explorable for Cluster<P> {
    fn explore(&self, sought: &Sought, threads: usize, ticket: &Arc<Ticket>) -> Exploration {
        explore(self, ticket, || {
            let parts = Parts::new(self);
            Exploration::of(&parts, search(&parts, sought, threads, ticket), ticket)
        })
    }

    fn explore_together(
        &self,
        team: &Team<'_>,
        ticket: &Arc<Ticket>,
    ) -> Result<(Exploration, Share), Failure> {
        if let Some(property) = self.properties.iter().find(|property| property.is_liveness()) {
            return Err(Failure::Usage(format!(
                "{} is about what comes true in the end, which is judged in one process only: leave \
                 out --hosts",
                property.name
            )));
        }
        let mut together = Ok(Share::default());
        let exploration = explore(self, ticket, || {
            let parts = Parts::new(self);
            let searched = search_together(&|| Box::new(Parts::new(self)), &parts, team, ticket);
            let (found, share) = match searched {
                Ok((found, share)) => (found, Ok(share)),
                Err(failure) => (None, Err(failure)),
            };
            together = share;
            match found {
                Some(found) => Exploration::of(&parts, found, ticket),
                None => Exploration {
                    end: End::of(self, None, false, ticket),
                    ..Exploration::partial(vec![None; self.properties.len()])
                },
            }
        });
        Ok((exploration, together?))
    }

    fn explore_whole(&self, sought: &Sought, threads: usize, ticket: &Arc<Ticket>) -> Exploration {
        let mut whole = self.clone();
        whole.environment.symmetry = Symmetry::NONE;
        whole.explore(sought, threads, ticket)
    }

    fn explore_by_stateright(
        &self,
        sought: &Sought,
        threads: usize,
        ticket: &Arc<Ticket>,
    ) -> Exploration {
        explore(self, ticket, || {
            let mut found = search_breadth_first(self, sought, threads, ticket);
            if threads > 1 {
                shorten(self, &mut found, ticket);
            }
            found
        })
    }

    fn explore_depth_first_by_stateright(&self, ticket: &Arc<Ticket>) -> Exploration {
        explore(self, ticket, || visit_depth_first(self, ticket))
    }

    fn walk(
        &self,
        seeds: Range<u64>,
        longest: usize,
        sought: &[usize],
        ticket: &Arc<Ticket>,
    ) -> Walked {
        Walks::new(self, MOST_REMEMBERED).take(seeds, longest, sought, ticket)
    }

    fn walking(&self, most_remembered: usize) -> Walking<'_> {
        let mut walks = Walks::new(self, most_remembered);
        Box::new(move |seeds, longest, sought, ticket| walks.take(seeds, longest, sought, ticket))
    }

    fn columns(&self) -> usize {
        self.replicas().count() + 2
    }

    fn retrace(&self, path: &[usize], property: usize) -> Option<Trace> {
        unless_it_panics(|| retraced(self, path, property))
    }

    fn shrunk(&self, path: &[usize]) -> Option<Shrunk> {
        let cluster = shrunk(self, path)?;
        let (environment, clients) = (cluster.environment, cluster.clients);
        Some(Shrunk { environment, clients, cluster: Arc::new(cluster) })
    }

    fn acts(&self, path: &[usize]) -> Option<Vec<Act>> {
        follow(self, path).map(|path| acts(&path))
    }

    fn judge_history(&self, history: &History) -> Vec<Option<bool>> {
        let judge = AssertUnwindSafe(|| Self::judge_history(self, history));
        silently(|| catch_unwind(judge)).unwrap_or_else(|_| vec![None; self.properties.len()])
    }

    fn film(&self, path: &[usize]) -> Option<Film> {
        unless_it_panics(|| Some(Film::of(self, &follow(self, path)?)))
    }

    fn frame(&self, path: &[usize]) -> Option<Frame> {
        let prepared = preparation(self.clients).len();
        unless_it_panics(|| Some(Frame::after(self, &follow(self, path)?, prepared)))
    }

    fn choices(&self, path: &[usize]) -> Option<Vec<Choice>> {
        unless_it_panics(|| {
            let (state, _) = follow(self, path)?.pop()?;
            let choice = |action| {
                Choice::of(self, &state, action, next_state(self, &state, action).as_ref())
            };
            Some(possible(self, &state).iter().map(choice).collect())
        })
    }

    fn explore_after(
        &self,
        path: &[usize],
        sought: &Sought,
        ticket: &Arc<Ticket>,
    ) -> Option<Exploration> {
        let start = unless_it_panics(|| follow(self, path))?;
        let mut whole = self.clone();
        whole.environment.symmetry = Symmetry::NONE;
        Some(explore(self, ticket, || {
            let mut parts = Parts::new(&whole);
            parts.start = start;
            Exploration::of(&parts, search(&parts, sought, 1, ticket), ticket)
        }))
    }

    fn costs(&self) -> Vec<Cost> {
        unless_it_panics(|| Some(costs(self))).unwrap_or_default()
    }

    fn serve(&self, port: u16) -> String {
        let mut cluster = self.clone();
        // The model has it built in, and the Explorer should show it once.
        let built_in = Property::<P>::OBSOLETE_MESSAGES_ARE_IGNORED.name;
        cluster.properties.retain(|property| property.name != built_in);
        serve(Box::new(cluster), port)
    }
}

fn unless_it_panics<T>(work: impl FnOnce() -> Option<T>) -> Option<T> {
    silently(|| catch_unwind(AssertUnwindSafe(work)).ok().flatten())
}

/// Runs a search, and measures its time. A panic becomes its end.
fn explore<P: Narrate>(
    cluster: &Cluster<P>,
    ticket: &Arc<Ticket>,
    search: impl FnOnce() -> Exploration,
) -> Exploration {
    let explored = silently(|| catch_unwind(AssertUnwindSafe(search)));
    let explored = explored.unwrap_or_else(|payload| Exploration {
        states: ticket.states(),
        end: End::Panicked { message: message(&*payload), trace: None },
        ..Exploration::partial(vec![None; cluster.properties.len()])
    });
    Exploration { time: ticket.elapsed(), ..explored }
}
