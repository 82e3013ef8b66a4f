//! Runs the search behind Stateright's `Checker` trait, and replays each discovery on the user's
//! model.

use std::collections::HashMap;
use std::fmt::{self, Debug, Display};
use std::net::ToSocketAddrs;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::thread::{self, JoinHandle};

use holdfast_search::found::Row;
use holdfast_search::graph::{Counts, Cut, Graph, search_graph};
use holdfast_search::silence::message;
use holdfast_search::supervisor::{Cause, SearchHandle, Supervisor};
use stateright::actor::{Actor, ActorModel, ActorModelAction, ActorModelState};
use stateright::{Checker, Model, Path};

use crate::judge::{Judge, condition_name, findings};
use crate::parts::{Exact, Parts};
use crate::shown::Shown;
use crate::{Options, Reads, SharedActor, SharedHistory};

type Action<A> = ActorModelAction<<A as Actor>::Msg, <A as Actor>::Timer, <A as Actor>::Random>;
type Discovery<A, H> = Path<ActorModelState<A, H>, Action<A>>;

/// A search of an [`ActorModel`], with the methods of Stateright's [`Checker`]. Those about
/// discoveries wait until it has ended.
///
/// If the search ran out of time or memory, [`Checker::discovery`] and the assertions panic about a
/// property without a discovery, because nothing is known about it. [`Checker::discoveries`] still
/// returns what was found.
pub struct HoldfastChecker<A: SharedActor, C, H: SharedHistory> {
    model: Arc<ActorModel<A, C, H>>,
    status: Arc<Status<A, H>>,
    thread: Option<JoinHandle<()>>,
    _running: Running,
}

struct Status<A: SharedActor, H> {
    counts: Mutex<Counts>,
    /// The error is the message of a panic.
    outcome: OnceLock<Result<Outcome<A, H>, String>>,
}

struct Outcome<A: SharedActor, H> {
    discoveries: HashMap<&'static str, Discovery<A, H>>,
    /// Why the search is incomplete, if it is.
    truncation: Option<String>,
}

/// Ends the search when its checker is dropped.
struct Running(Arc<SearchHandle>);

impl Drop for Running {
    fn drop(&mut self) {
        self.0.stop(Cause::Interrupted);
    }
}

impl<A: SharedActor, C: Send + Sync + 'static, H: SharedHistory> HoldfastChecker<A, C, H> {
    pub(crate) fn spawn(
        Options { model, hints, threads, depth, time, memory }: Options<A, C, H>,
    ) -> Self {
        let (model, supervisor) = (Arc::new(model), Supervisor::new(memory));
        let status = Arc::new(Status { counts: Mutex::default(), outcome: OnceLock::new() });
        let handle = supervisor.watch(time);
        let shared = (Arc::clone(&model), Arc::clone(&status), Arc::clone(&handle));
        let thread = thread::spawn(move || {
            let ((model, status, handle), _supervisor) = (shared, supervisor);
            let search =
                AssertUnwindSafe(|| status.search(&model, &hints, threads, (depth, &handle)));
            let outcome = catch_unwind(search).unwrap_or_else(|it| Err(message(&*it)));
            // `serve` needs the model for itself as soon as there is an outcome.
            drop(model);
            status.outcome.get_or_init(|| outcome);
        });
        Self { model, status, thread: Some(thread), _running: Running(handle) }
    }

    /// Prints a link to each discovery, and serves Stateright's Explorer at `address` until the
    /// process ends.
    ///
    /// # Panics
    /// If the model has panicked, or the address is taken.
    pub fn serve(self, address: impl ToSocketAddrs + Display) {
        let mut discoveries = Vec::from_iter(self.discoveries());
        discoveries.sort_by_key(|(name, _)| *name);
        for (name, path) in discoveries {
            println!("{name}: http://{address}/#/steps/{}", path.encode(self.model()));
        }
        println!(
            "The Explorer's own search has not started, so it marks no property. Ctrl-C ends it."
        );
        Arc::into_inner(self.model).expect("the search has ended").checker().serve(address);
    }

    #[track_caller]
    fn outcome(&self) -> &Outcome<A, H> {
        match self.status.outcome.wait() {
            Ok(outcome) => outcome,
            Err(message) => panic!("{message}"),
        }
    }

    fn counts(&self) -> Counts {
        *self.status.counts.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl<A: SharedActor, H: SharedHistory> Status<A, H> {
    fn search<C: Sync>(
        &self,
        model: &ActorModel<A, C, H>,
        hints: &[Reads],
        threads: usize,
        limits: (usize, &SearchHandle),
    ) -> Result<Outcome<A, H>, String> {
        let (parts, first) = (Parts::new(model), model.init_states().swap_remove(0));
        let judge = |_| Box::new(Judge::new(&parts, hints, first.clone())) as Box<dyn Graph>;
        let open = (1 << model.properties.len()) - 1;
        let report = |counts| *self.counts.lock().unwrap_or_else(PoisonError::into_inner) = counts;
        let row = parts.row_of(&first);
        let searched =
            search_graph((0..threads).map(judge).collect(), (&row, open), limits, &report);
        report(searched.counts);
        let truncation = match searched.cut {
            None => None,
            Some(Cut::Depth) => {
                eprintln!("The result holds only up to depth {}.", limits.0);
                None
            }
            Some(Cut::Stopped(cause)) => Some(cause.to_string()),
            Some(Cut::Panic(message, rows)) => {
                let path = catch_unwind(AssertUnwindSafe(|| replayed(&parts, &first, &rows)));
                let path = path.map(|it| format!("\nThat happened in a step after this {it}"));
                return Err(message + &path.unwrap_or_default());
            }
        };
        if let Some(why) =
            truncation.as_ref().filter(|_| limits.1.cause() != Some(Cause::Interrupted))
        {
            // Stateright's `report` would only say "Done".
            eprintln!("The search is truncated, and has verified nothing: {why}.");
        }
        for (index, hint) in hints.iter().enumerate().filter(|(_, it)| **it != Reads::Everything) {
            let name = condition_name(model, index);
            eprintln!(
                "The result rests on the hint Reads::{hint:?} for \"{name}\", which was tested but not proved."
            );
        }
        let discovery = |(index, rows): (usize, Vec<Row>)| {
            let (name, path) = (model.properties[index].name, replayed(&parts, &first, &rows));
            let is_real = findings(model, path.last_state(), 1 << index) != 0;
            assert!(
                is_real,
                "\"{name}\" has another result when its discovery is replayed: is its hint wrong?"
            );
            (name, path)
        };
        Ok(Outcome { discoveries: searched.paths.into_iter().map(discovery).collect(), truncation })
    }
}

/// The path through the states of `rows`, as the model itself takes it.
fn replayed<A: SharedActor, C, H: SharedHistory>(
    parts: &Parts<'_, A, C, H>,
    first: &ActorModelState<A, H>,
    rows: &[Row],
) -> Discovery<A, H> {
    const DIFFERS: &str =
        "the model takes other steps when a discovery is replayed: is a handler not deterministic?";
    let (model, mut shown) = (parts.model, Shown::new(parts, first.clone()));
    let (mut state, mut actions) = (first.clone(), Vec::new());
    for row in &rows[1..] {
        let wanted = shown.state(row);
        let (action, next) = model
            .next_steps(&state)
            .into_iter()
            .find(|(_, it)| Exact(it) == Exact(wanted))
            .expect(DIFFERS);
        assert!(
            model.within_boundary(&next),
            "a discovery leaves the boundary: is its hint wrong?"
        );
        actions.push(action);
        state = next;
    }
    Path::from_actions(model, first.clone(), &actions).expect(DIFFERS)
}

/// The index of a property.
#[track_caller]
pub(crate) fn property_called<A: SharedActor, C, H: SharedHistory>(
    model: &ActorModel<A, C, H>,
    name: &str,
) -> usize {
    let names = Vec::from_iter(model.properties.iter().map(|it| it.name));
    match names.iter().position(|it| *it == name) {
        Some(index) => index,
        None => panic!("the model has no property \"{name}\", only {names:?}"),
    }
}

impl<A: SharedActor, C: Send + Sync + 'static, H: SharedHistory> Checker<ActorModel<A, C, H>>
    for HoldfastChecker<A, C, H>
{
    fn model(&self) -> &ActorModel<A, C, H> {
        &self.model
    }

    fn state_count(&self) -> usize {
        self.counts().generated
    }

    fn unique_state_count(&self) -> usize {
        self.counts().states
    }

    fn max_depth(&self) -> usize {
        self.counts().depth
    }

    fn discoveries(&self) -> HashMap<&'static str, Discovery<A, H>> {
        self.outcome().discoveries.clone()
    }

    /// All of Stateright's assertions call this method.
    #[track_caller]
    fn discovery(&self, name: &'static str) -> Option<Discovery<A, H>> {
        property_called(&self.model, name);
        let Outcome { discoveries, truncation } = self.outcome();
        if let (None, Some(why)) = (discoveries.get(name), truncation) {
            let states = self.counts().states;
            panic!(
                "\"{name}\" is not decided, because the search was truncated after {states} states: {why}"
            );
        }
        discoveries.get(name).cloned()
    }

    #[track_caller]
    fn join(mut self) -> Self {
        self.handles().into_iter().for_each(|it| it.join().expect("the search catches panics"));
        self.outcome();
        self
    }

    fn handles(&mut self) -> Vec<JoinHandle<()>> {
        Vec::from_iter(self.thread.take())
    }

    fn is_done(&self) -> bool {
        self.status.outcome.get().is_some()
    }
}

impl<A: SharedActor, C, H: SharedHistory> Debug for HoldfastChecker<A, C, H> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("HoldfastChecker")
            .field("counts", &self.status.counts)
            .finish_non_exhaustive()
    }
}
