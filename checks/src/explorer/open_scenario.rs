//! One scenario that is open in the browser (Stateright's Explorer), together with the searches
//! that run for it.

use std::io;
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, OnceLock};
use std::thread;
use std::time::{Duration, Instant};

use holdfast_cluster::{Film, Tier};
use serde_json::Value;
use stateright::Model;

use super::model::{Explored, Paths};
use super::searches::{GRACE, Searches, Unanswered, Watch};
use crate::catalog::AnyScenario;
use crate::explore::{End, Engine, SearchHandle, SearchOptions, Sought, Supervisor, Then};
use crate::outcome::harm::with_losses;
use crate::report::html::trace::{Exhibit, Source, finding, spelt};
use crate::resources::Limits;
use crate::scenarios::nearest_under;
use crate::verdict::{Finding, Judged, Judgement};
use holdfast_text::thousands;

/// The time limit of a search from a state, unless `--time` sets another.
const FROM_HERE: Duration = Duration::from_secs(20);

/// How long a page waits for a server to listen.
const PATIENCE: Duration = Duration::from_secs(3);

/// Stateright's page asks for the status every five seconds.
const STATUS_GRACE: Duration = Duration::from_secs(12);

/// The name of a property, and a path.
type Position<'a> = (&'a str, Vec<usize>);

pub(super) struct OpenScenario {
    pub(super) exhibit: Exhibit,
    pub(super) paths: Arc<Paths>,
    /// The case of the films, which also show lost data.
    filmed: AnyScenario,
    limits: Limits,
    /// The address of Stateright's Explorer, once it was started.
    explorer: OnceLock<Result<SocketAddr, String>>,
    from_states: Searches<Value>,
    /// The search of all states.
    complete: Searches<Arc<Judgement>>,
}

impl OpenScenario {
    pub(super) fn open(exhibit: Exhibit, limits: Limits) -> Arc<Self> {
        let (paths, filmed) = (Paths::of(exhibit.case.cluster.clone()), with_losses(&exhibit.case));
        let (explorer, from_states, complete) = Default::default();
        Arc::new(Self { exhibit, paths, filmed, limits, explorer, from_states, complete })
    }

    /// Opens `entry` at the trace of a property, for which it searches.
    pub(super) fn searched(
        entry: &AnyScenario,
        property: usize,
        limits: Limits,
        watch: &Watch,
    ) -> Arc<Self> {
        let search = |handle: &_| nearest_under(handle, entry, property, &limits);
        let mut found = limited(&limits, limits.time(entry.tier), watch, search);
        Self::open(Exhibit::of(entry, vec![found.judged.swap_remove(property)]), limits)
    }

    pub(super) fn page(&self, query: &str) -> String {
        self.exhibit.page(Source::Server(query))
    }

    pub(super) fn film(&self, path: &[usize]) -> Result<Film, String> {
        self.filmed.cluster.film(path).ok_or_else(|| no_path(path))
    }

    pub(super) fn picture(&self, path: &[usize]) -> Result<String, String> {
        let mut film = self.exhibit.case.cluster.film(path).ok_or_else(|| no_path(path))?;
        let violated = film.frames.last().and_then(|frame| frame.violations.first());
        film = violated.and_then(|(property, _)| film.finished(*property)).unwrap_or(film);
        let traces = self.exhibit.findings.iter().filter_map(|judged| judged.trace.as_ref());
        film.story.cycle =
            traces.filter(|trace| trace.path == path).map(|it| it.story.cycle).next().unwrap_or(0);
        let violation = film.frames.last().and_then(|frame| frame.violations.first());
        Ok(film.svg(violation.map(|(_, what)| format!("✗ {what}.")).as_deref()))
    }

    /// The shortest trace from the end of a path to the violation or witness of a property.
    pub(super) fn search(
        self: &Arc<Self>,
        (name, path): Position<'_>,
    ) -> Result<Value, Unanswered> {
        let (own, property) = (Arc::clone(self), self.property(name)?);
        self.paths.choices(&path).ok_or_else(|| no_path(&path))?;
        self.from_states.result(format!("{name} {path:?}"), GRACE, move |watch| {
            let (sought, options) =
                (Sought::Nearest(vec![property]), SearchOptions::by(Engine::After(&path)));
            let judgement =
                own.judged(own.limits.time.unwrap_or(FROM_HERE), watch, &sought, options);
            let (judged, states) =
                (&judgement.judged[property], thousands(judgement.exploration.states));
            let mut found = finding(&own.exhibit.case, judged);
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
        })
    }

    /// The finding with which a path ends for a property, or null if it shows nothing about it.
    pub(super) fn ending(
        self: &Arc<Self>,
        (name, path): Position<'_>,
    ) -> Result<Value, Unanswered> {
        let (case, property) = (&self.exhibit.case, self.property(name)?);
        let Some(trace) = case.cluster.retrace(&path, property) else { return Ok(Value::Null) };
        // Only a search shows that no way leads on from a state.
        if trace.then == Then::NoWay
            && self.search((name, path.clone()))?["path"] != Value::from(path)
        {
            return Ok(Value::Null);
        }
        let statement = case.claims[property].0;
        let found = Finding::new(statement.kind, Some(&trace), &End::Satisfied);
        Ok(finding(case, &Judged { statement, claimed: None, finding: found, trace: Some(trace) }))
    }

    fn property(&self, name: &str) -> Result<usize, String> {
        let at = self.exhibit.case.statements().position(|it| it.name == name);
        at.ok_or_else(|| format!("the scenario has no property {name}"))
    }

    /// The search of all states, if it has ended. It runs for as long as a page calls this.
    pub(super) fn complete(self: &Arc<Self>) -> Option<Arc<Judgement>> {
        let own = Arc::clone(self);
        let search = move |watch: &_| {
            let options = SearchOptions::default().threads(own.limits.of_a_question().threads);
            Ok(Arc::new(own.judged(
                own.limits.time(Tier::Quick),
                watch,
                &Sought::Everything,
                options,
            )))
        };
        self.complete.result(String::new(), STATUS_GRACE, search).ok()
    }

    fn judged(
        &self,
        time: Duration,
        watch: &Watch,
        sought: &Sought,
        options: SearchOptions<'_>,
    ) -> Judgement {
        let case = &self.exhibit.case;
        let found =
            limited(&self.limits, time, watch, |it| case.cluster.explore(sought, options, it));
        Judgement::new(found, case.statements().map(|statement| (*statement, None)))
    }

    /// Fetches the path `position` from Stateright's Explorer, which is started on first use.
    pub(super) fn forward(&self, position: &str) -> Result<String, String> {
        let failed = |error: io::Error| format!("Stateright's Explorer: {error}");
        let address =
            self.explorer.get_or_init(|| self.start_explorer().map_err(failed)).clone()?;
        let stream = TcpStream::connect(address).map_err(failed)?;
        let (code, body) = holdfast_text::http::get(stream, position).map_err(failed)?;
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

/// Runs `search` for at most `time`. The memory limit is that of the process, so it holds for all
/// searches together.
fn limited<T>(
    limits: &Limits,
    time: Duration,
    watch: &Watch,
    search: impl FnOnce(&Arc<SearchHandle>) -> T,
) -> T {
    let supervisor = Supervisor::new(limits.resources(std::iter::empty(), false).memory);
    let handle = supervisor.watch(time);
    watch.over(&handle, || search(&handle))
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
