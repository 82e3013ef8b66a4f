//! The web server behind the command `check explore`. It accepts connections only from this
//! machine.
//!
//! ```text
//! browser ──► this server ──► Stateright's Explorer     its page; states and successors, at /.states and /.status
//!                         ──► the search                 verdicts, and shortest paths from a state
//! ```
//!
//! Stateright's page shows a property as holding wherever Stateright's own search has found no
//! counterexample, and that search has not begun when the page opens. So this server acts as a
//! proxy, and puts the real status of each property into Stateright's responses.
//!
//! An HTTP request selects its scenario by the query parameter `scenario`, either in its own
//! address or in the address of the page that sends it. Every printed address has that parameter.
//! Without it, a request refers to the scenario that was named on the command line, or else gets
//! the table of designs.
//!
//! Stateright's Explorer can serve only one model, so this server is also what lets a user switch
//! between scenarios.

mod http;
mod model;
mod plain;
mod open_scenario;
mod table;

use std::collections::BTreeMap;
use std::io::Write;
use std::net::{Ipv4Addr, TcpListener};
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};

use serde_json::Value;

use crate::catalog::{Family, entries, families, find};
use crate::error::Failure;
use crate::explore::interrupt;
use crate::report::html::trace::{Exhibit, Source, film, spelt};
use crate::report::html::{designs, list};
use crate::report::{marked, to_show};
use crate::resources::Limits;
use crate::scenarios::{explore, nearest};
use http::{Content, Request};
use open_scenario::{OpenScenario, in_turn};

/// The usual port.
pub(crate) const PORT: u16 = 3000;

/// Files in `./ui` that Stateright would serve instead of its own.
const SHADOWED: [&str; 4] = ["index.htm", "app.css", "app.js", "knockout-3.5.0.js"];

const HTML: &str = "text/html; charset=utf-8";
const JSON: &str = "application/json";

/// A server that has bound its port, but does not serve requests yet.
pub(crate) struct Explorer {
    listener: TcpListener,
    port: u16,
}

/// What the threads of a server share.
struct OpenScenarios {
    families: Vec<Family>,
    limits: Limits,
    /// The query of the address that was printed at the start, and the scenario that it opens.
    first: Option<(String, Arc<OpenScenario>)>,
    /// The scenarios that were opened, by name and property.
    opened: Mutex<BTreeMap<(String, String), Arc<OpenScenario>>>,
}

/// Serves `exhibit` at the usual port, or else at any, until the process ends.
pub(crate) fn open(exhibit: Exhibit, out: &mut dyn Write) -> Failure {
    match Explorer::bind(PORT).or_else(|_| Explorer::bind(0)) {
        Ok(explorer) => explorer.serve(Some(exhibit), false, Limits::default(), out),
        Err(failure) => failure,
    }
}

impl Explorer {
    /// Binds `port`, or any free port for 0. Call it before a search, so that a busy port is
    /// reported at once.
    pub(crate) fn bind(port: u16) -> Result<Self, Failure> {
        if let Some(file) = SHADOWED.iter().find(|file| Path::new("ui").join(file).exists()) {
            let said = format!("./ui/{file} would replace the Explorer's own: start elsewhere");
            return Err(Failure::Usage(said));
        }
        let bound = TcpListener::bind((Ipv4Addr::LOCALHOST, port))
            .and_then(|listener| Ok(Self { port: listener.local_addr()?.port(), listener }));
        bound.map_err(|error| {
            let advice = "choose another with --port N, or any free one with --port 0";
            Failure::Usage(format!("opening port {port}: {error}; {advice}"))
        })
    }

    /// Prints the address of `exhibit`, or of the start page, and serves until the process
    /// ends.
    pub(crate) fn serve(
        self,
        exhibit: Option<Exhibit>,
        is_plain: bool,
        limits: Limits,
        out: &mut dyn Write,
    ) -> Failure {
        let mut address = format!("http://127.0.0.1:{}/", self.port);
        let mut said = "The start page leads to every scenario.".to_owned();
        if let Some(exhibit) = &exhibit {
            let page = if is_plain { "plain" } else { "" };
            address += &format!("{page}?{}#/steps/{}", query(exhibit), spelt(exhibit.path()));
            said = exhibit.findings.first().map_or_else(String::new, |it| match &it.trace {
                Some(trace) => format!(
                    "{}: {}\n{}",
                    it.statement.name,
                    it.finding,
                    marked(&it.statement, Some(trace))
                ),
                None => format!(
                    "{}: {}. No trace was found, so this is the first state",
                    it.statement.name, it.finding
                ),
            });
        }
        if let Err(error) =
            writeln!(out, "{said}\n{address}\nCtrl-C ends it.").and_then(|()| out.flush())
        {
            return error.into();
        }
        interrupt::end_process();
        let first = exhibit.map(|exhibit| (query(&exhibit), OpenScenario::open(exhibit, limits)));
        let worlds =
            OpenScenarios { families: families(), limits, first, opened: Mutex::default() };
        http::serve(&self.listener, &|request| worlds.answer(request))
    }
}

impl OpenScenarios {
    fn answer(&self, request: &Request<'_, '_>) -> Result<Content, String> {
        let header = |name: &str| {
            let found = request.headers.iter().find(|it| it.name.eq_ignore_ascii_case(name));
            found.map(|it| std::str::from_utf8(it.value).unwrap_or_default())
        };
        // Prevent DNS rebinding, by which a foreign page could reach this port under its own host
        // name.
        let host = header("Host").map(|host| host.rsplit_once(':').map_or(host, |(name, _)| name));
        if host.is_some_and(|host| !["127.0.0.1", "localhost"].contains(&host)) {
            return Err("this server answers as 127.0.0.1 or localhost".to_owned());
        }
        let target = request.path.unwrap_or_default();
        let (place, query) = target.split_once('?').unwrap_or((target, ""));
        let is_page = ["/", "/plain"].contains(&place);
        let referred = header("Referer")
            .and_then(|page| page.split_once('?'))
            .filter(|_| query.is_empty() && !is_page);
        let query = referred.map_or(query, |(_, query)| query);
        match place {
            "/list" => return Ok((HTML, self.list())),
            "/designs" => return Ok((HTML, self.start_page(query)?)),
            "/cell" => {
                let [row, property] = ["row", "property"].map(|it| value(query, it));
                let cell =
                    table::cell(&self.families, (row.unwrap_or_default(), property), &self.limits);
                return Ok((JSON, cell.map_err(|it| it.to_string())?.to_string()));
            }
            "/evidence" => return Ok((HTML, self.evidence(query).map_err(|it| it.to_string())?)),
            _ => {}
        }
        let Some((query, world)) = self.world(query)? else {
            let page = is_page.then(|| Ok((HTML, self.start_page(query)?)));
            return page.unwrap_or_else(|| Err("no scenario is open".to_owned()));
        };
        let (room, rest) = place
            .get(1..)
            .unwrap_or_default()
            .split_once('/')
            .unwrap_or((place.get(1..).unwrap_or_default(), ""));
        let json = |value: Value| (JSON, value.to_string());
        match (request.method.unwrap_or_default(), room) {
            ("GET", "") => Ok((HTML, world.exhibit.page(Source::Server(query)))),
            ("GET", ".film") => Ok(json(film(&world.film(&indices(rest)?)?))),
            ("GET", ".picture") => Ok(("image/svg+xml", world.picture(&indices(rest)?)?)),
            ("POST", ".search") => match indices(rest)?.split_first() {
                Some((property, path)) => world.search(*property, path).map(json),
                None => Err("no property is named".to_owned()),
            },
            ("GET", ".states") => plain::states(&world, &indices(rest)?).map(json),
            ("GET", ".status") => Ok(json(plain::status(&world))),
            // The search has been running since the page asked for its status, and has limits.
            ("POST", ".runtocompletion") => Ok(json(Value::Null)),
            ("GET", "plain") => Ok((HTML, world.forward("/")?)),
            ("GET", "app.css") => Ok(("text/css", world.forward(place)?)),
            ("GET", "app.js" | "knockout-3.5.0.js") => {
                Ok(("text/javascript; charset=utf-8", world.forward(place)?))
            }
            _ => Err(format!("there is nothing at {place}")),
        }
    }

    fn list(&self) -> String {
        list(&Vec::from_iter(entries(&self.families)))
    }

    /// The table of designs, or the list of scenarios for a protocol that is not in that table.
    fn start_page(&self, query: &str) -> Result<String, String> {
        let page = table::page(&self.families, value(query, "row"), &self.limits);
        Ok(page.map_err(|it| it.to_string())?.unwrap_or_else(|| self.list()))
    }

    /// Explores the whole scenario that a query names, and renders the evidence for its property.
    fn evidence(&self, query: &str) -> Result<String, Failure> {
        let [scenario, property] = ["scenario", "property"].map(|it| value(query, it));
        let entry = find(&self.families, scenario.unwrap_or_default())?;
        let (entry, index) = to_show(entry, property)?;
        let property = entry.claims[index].0.name;
        let outcome = in_turn(|| explore(vec![entry], &self.limits, false)).swap_remove(0);
        Ok(designs::evidence(&outcome, property, "/designs", &format!("/?scenario={}", entry.name)))
    }

    /// The scenario that `query` selects, with the query under which its page asks for more. A
    /// scenario is searched when it is first opened.
    fn world<'a>(&'a self, query: &'a str) -> Result<Option<(&'a str, Arc<OpenScenario>)>, String> {
        let first = self.first.as_ref().map(|(own, world)| (own.as_str(), Arc::clone(world)));
        let is_first = first.as_ref().is_some_and(|(own, _)| *own == query);
        let Some(scenario) = value(query, "scenario").filter(|_| !is_first) else {
            return Ok(first);
        };
        if value(query, "settings").is_some() {
            return Err("another run printed this address: repeat its command".to_owned());
        }
        let property = value(query, "property");
        let key = (scenario.to_owned(), property.unwrap_or_default().to_owned());
        let opened = || self.opened.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(world) = opened().get(&key) {
            return Ok(Some((query, Arc::clone(world))));
        }
        let entry = find(&self.families, scenario).map_err(|failure| failure.to_string())?;
        let (entry, property) = to_show(entry, property).map_err(|failure| failure.to_string())?;
        let judged =
            in_turn(|| nearest(entry, property, &self.limits)).judged.swap_remove(property);
        let world = OpenScenario::open(Exhibit::of(entry, vec![judged]), self.limits);
        Ok(Some((query, Arc::clone(opened().entry(key).or_insert(world)))))
    }
}

/// The query that names `exhibit`. A browser keeps its page if only the part after `#` changes, so
/// two exhibits must not share a query.
fn query(exhibit: &Exhibit) -> String {
    let is_special = |it: char| !it.is_ascii_alphanumeric() && !"-_.:/=+,".contains(it);
    let name = &exhibit.case.name;
    let mut query = format!("scenario={}", name.replace(is_special, "-"));
    if let Some(judged) = exhibit.findings.first() {
        query += &format!("&property={}", judged.statement.name.replace(is_special, "-"));
    }
    // The clusters of `ask` and `simulate` depend on flags, so their names do not identify them.
    if find(&families(), name).is_err() {
        let settings = format!("{:?}", (&exhibit.question, &exhibit.situation, exhibit.path()));
        query += &format!("&settings={:08x}", crc32fast::hash(settings.as_bytes()));
    }
    query
}

fn value<'a>(query: &'a str, name: &str) -> Option<&'a str> {
    query.split('&').find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='))
}

fn indices(text: &str) -> Result<Vec<usize>, String> {
    text.split_terminator('/')
        .map(|index| index.parse().map_err(|_| format!("{text} is no path")))
        .collect()
}
