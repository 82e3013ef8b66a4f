//! One scenario that is open in the browser (Stateright's Explorer), together with the searches
//! that run for it.

use std::io;
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex, Once, OnceLock, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use holdfast_cluster::{Film, Tier};
use serde_json::Value;
use stateright::Model;

use super::model::{Explored, Paths};
use crate::explore::{Engine, Exploration, SearchOptions, Sought, Supervisor, Ticket};
use crate::report::html::trace::{Exhibit, spelt};
use crate::resources::Limits;
use crate::units::thousands;
use crate::verdict::Judgement;

/// The time limit of a search from a state, unless `--time` sets another.
const FROM_HERE: Duration = Duration::from_secs(20);

/// How long a page waits for a server to listen, or for a quick search to end.
const PATIENCE: Duration = Duration::from_secs(3);

/// Runs one search at a time, so that the memory limit holds for all.
pub(super) fn in_turn<T>(search: impl FnOnce() -> T) -> T {
    static SEARCHING: Mutex<()> = Mutex::new(());
    let _turn = SEARCHING.lock().unwrap_or_else(PoisonError::into_inner);
    search()
}

pub(super) struct OpenScenario {
    pub(super) exhibit: Exhibit,
    pub(super) paths: Arc<Paths>,
    limits: Limits,
    /// The address of Stateright's Explorer, once it was started.
    explorer: OnceLock<Result<SocketAddr, String>>,
    begun: Once,
    /// The search of all states.
    complete: OnceLock<Judgement>,
}

impl OpenScenario {
    pub(super) fn open(exhibit: Exhibit, limits: Limits) -> Arc<Self> {
        let paths = Paths::of(Arc::clone(&exhibit.case.cluster));
        let (explorer, begun, complete) = (OnceLock::new(), Once::new(), OnceLock::new());
        Arc::new(Self { exhibit, paths, limits, explorer, begun, complete })
    }

    pub(super) fn film(&self, path: &[usize]) -> Result<Film, String> {
        self.exhibit.case.cluster.film(path).ok_or_else(|| no_path(path))
    }

    pub(super) fn picture(&self, path: &[usize]) -> Result<String, String> {
        let mut film = self.film(path)?;
        let violated = film.frames.last().and_then(|frame| frame.violations.first());
        film = violated.and_then(|(property, _)| film.finished(*property)).unwrap_or(film);
        let traces = self.exhibit.findings.iter().filter_map(|judged| judged.trace.as_ref());
        film.story.cycle =
            traces.filter(|trace| trace.path == path).map(|it| it.story.cycle).next().unwrap_or(0);
        let violation = film.frames.last().and_then(|frame| frame.violations.first());
        Ok(film.svg(violation.map(|(_, what)| format!("✗ {what}.")).as_deref()))
    }

    /// The shortest trace from the end of `path` to the violation or witness of a property.
    pub(super) fn search(&self, property: usize, path: &[usize]) -> Result<Value, String> {
        let case = &self.exhibit.case;
        case.statements.get(property).ok_or("there is no such property")?;
        let sought = Sought::Nearest(vec![property]);
        let time = self.limits.time.unwrap_or(FROM_HERE);
        case.cluster.choices(path).ok_or_else(|| no_path(path))?;
        let options = SearchOptions::by(Engine::After(path));
        let judgement = self.judged(time, |ticket| case.cluster.explore(&sought, options, ticket));
        let (judged, states) =
            (&judgement.judged[property], thousands(judgement.exploration.states));
        let mut found = self.exhibit.finding(judged);
        if judged.trace.is_none() {
            found["verdict"] = match judgement.truncated() {
                Some(cause) => format!("not decided, {cause} after {states} states"),
                None => format!(
                    "{} in all {states} states that can follow within the bounds",
                    judged.finding
                ),
            }
            .into();
        }
        Ok(found)
    }

    /// The search of all states, if it has ended. The first call begins it, and waits a moment.
    pub(super) fn complete(self: &Arc<Self>) -> Option<&Judgement> {
        self.begun.call_once(|| {
            let world = Arc::clone(self);
            thread::spawn(move || {
                let (cluster, threads) =
                    (&world.exhibit.case.cluster, world.limits.of_a_question().threads);
                let options = SearchOptions::default().threads(threads);
                let search = |ticket: &_| cluster.explore(&Sought::Everything, options, ticket);
                world.complete.set(world.judged(world.limits.time(Tier::Quick), search)).is_ok()
            });
            eventually(|| self.complete.get());
        });
        self.complete.get()
    }

    fn judged(
        &self,
        time: Duration,
        search: impl FnOnce(&Arc<Ticket>) -> Exploration,
    ) -> Judgement {
        let memory = self.limits.resources(std::iter::empty(), false).memory;
        let found = in_turn(|| search(&Supervisor::new(memory).watch(time)));
        let unclaimed = self.exhibit.case.statements.iter().map(|statement| (*statement, None));
        Judgement::new(found, unclaimed)
    }

    /// Fetches the path `place` from Stateright's Explorer, which is started on first use.
    pub(super) fn forward(&self, place: &str) -> Result<String, String> {
        let failed = |error: io::Error| format!("Stateright's Explorer: {error}");
        let address =
            self.explorer.get_or_init(|| self.start_explorer().map_err(failed)).clone()?;
        let stream = TcpStream::connect(address).map_err(failed)?;
        let (code, body) = holdfast_text::http::get(stream, place).map_err(failed)?;
        if code == 200 { Ok(body) } else { Err(body) }
    }

    fn start_explorer(&self) -> io::Result<SocketAddr> {
        // Find a free port and release it, because the Explorer binds its port itself.
        let address = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?.local_addr()?;
        let model = Explored(Arc::clone(&self.paths));
        thread::spawn(move || drop(model.checker().serve(address)));
        let listens = eventually(|| TcpStream::connect(address).ok());
        listens.map(|_| address).ok_or_else(|| io::Error::other("it does not listen"))
    }
}

/// The first result within [`PATIENCE`].
fn eventually<T>(attempt: impl Fn() -> Option<T>) -> Option<T> {
    let begun = Instant::now();
    loop {
        match attempt() {
            None if begun.elapsed() < PATIENCE => thread::sleep(Duration::from_millis(5)),
            result => return result,
        }
    }
}

pub(super) fn no_path(path: &[usize]) -> String {
    format!(
        "the scenario has no path {}, or a property panics on it. A path changes with the protocol",
        spelt(path)
    )
}
