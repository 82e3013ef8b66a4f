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

mod address;
mod http;
mod model;
mod plain;
mod open_scenario;
mod searches;
mod table;

use std::io::Write;
use std::net::{Ipv4Addr, TcpListener};
use std::path::Path;
use std::sync::Arc;

use holdfast_text::http::TEXT;
use serde_json::Value;

use crate::catalog::{AnyProtocol, entries, find, protocols};
use crate::error::Failure;
use crate::explore::interrupt;
use crate::report::html::trace::{Exhibit, film, spelt};
use crate::report::html::{list, notice};
use crate::report::{marked, to_show};
use crate::resources::Limits;
use address::{Query, indices, query_of};
use http::{Content, Request};
use open_scenario::OpenScenario;
use searches::{GRACE, Searches, Unanswered};
use table::Table;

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
struct Server {
    protocols: &'static [AnyProtocol],
    limits: Limits,
    /// The query of the address that was printed at the start, and the scenario that it opens.
    first: Option<(String, Arc<OpenScenario>)>,
    /// The scenarios that were opened, by name and property.
    opened: Searches<Arc<OpenScenario>>,
    table: Table,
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
            let (page, path) = match is_plain {
                true => ("plain", exhibit.path().to_vec()),
                false => ("", exhibit.whole_path()),
            };
            address += &format!("{page}?{}#/steps/{}", query_of(exhibit), spelt(&path));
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
        let first =
            exhibit.map(|exhibit| (query_of(&exhibit), OpenScenario::open(exhibit, limits)));
        // Searches outlive their requests, and the server never ends.
        let protocols = &*Vec::leak(protocols());
        let (opened, table) = (Searches::default(), Table::of(protocols, limits));
        let server = Server { protocols, limits, first, opened, table };
        http::serve(&self.listener, &|request| server.respond(request))
    }
}

impl Server {
    fn respond(&self, request: &Request<'_, '_>) -> (&'static str, Content) {
        // A script asks for JSON, and a browser that opens an address for HTML.
        let is_opened = header(request, "Accept").is_some_and(|it| it.contains("text/html"));
        let told = |text: String, page: fn(&str) -> String| match is_opened {
            true => (HTML, page(&text)),
            false => (TEXT, text),
        };
        match self.answer(request) {
            Ok(content) => ("200 OK", content),
            Err(Unanswered::Running(progress)) => ("202 Accepted", told(progress, notice::waiting)),
            Err(Unanswered::Refused(reason)) => ("404 Not Found", told(reason, notice::refusal)),
        }
    }

    fn answer(&self, request: &Request<'_, '_>) -> Result<Content, Unanswered> {
        // Prevent DNS rebinding, by which a foreign page could reach this port under its own host
        // name.
        let host =
            header(request, "Host").map(|it| it.rsplit_once(':').map_or(it, |(name, _)| name));
        if host.is_some_and(|host| !["127.0.0.1", "localhost"].contains(&host)) {
            return Err("this server answers as 127.0.0.1 or localhost".into());
        }
        let target = request.path.unwrap_or_default();
        let (place, spelt) = target.split_once('?').unwrap_or((target, ""));
        let is_page = ["/", "/plain"].contains(&place);
        let referred = header(request, "Referer").and_then(|page| page.split_once('?'));
        let of_scenario =
            referred.filter(|_| spelt.is_empty() && !is_page).map_or(spelt, |it| it.1);
        let query = Query::read(spelt);
        match place {
            "/list" => Ok((HTML, self.list())),
            "/designs" => self.start_page(&query),
            "/cell" => Ok((JSON, self.table.cell(&query)?.to_string())),
            "/evidence" => Ok((HTML, self.table.evidence(&query)?)),
            _ => match self.scenario(of_scenario)? {
                Some((query, scenario)) => part(&scenario, query, place),
                None if is_page => self.start_page(&query),
                None => Err(format!("there is nothing at {place}").into()),
            },
        }
    }

    fn list(&self) -> String {
        list(&Vec::from_iter(entries(self.protocols)))
    }

    /// The table of designs, or the list of scenarios for a protocol that is not in that table.
    fn start_page(&self, query: &Query) -> Result<Content, Unanswered> {
        Ok((HTML, self.table.page(query)?.unwrap_or_else(|| self.list())))
    }

    /// The scenario that a query selects, with the query under which its page asks for more. A
    /// scenario is searched when it is first opened.
    fn scenario<'a>(
        &'a self,
        spelt: &'a str,
    ) -> Result<Option<(&'a str, Arc<OpenScenario>)>, Unanswered> {
        let first = self.first.as_ref().map(|(own, scenario)| (own.as_str(), Arc::clone(scenario)));
        let (is_first, query) =
            (first.as_ref().is_some_and(|it| it.0 == spelt), Query::read(spelt));
        if !spelt.is_empty() && query.name("scenario").is_none() {
            return Err("the address names no scenario".into());
        }
        let Some(name) = query.name("scenario").filter(|_| !is_first) else { return Ok(first) };
        if query.name("settings").is_some() {
            return Err("another run printed this address: repeat its command".into());
        }
        let (property, protocols, limits) = (query.name("property"), self.protocols, self.limits);
        let opened = self.opened.result(format!("{name} {property:?}"), GRACE, move |watch| {
            let found = find(protocols, &name).and_then(|it| to_show(it, property.as_deref()));
            let (entry, property) = found.map_err(|failure| failure.to_string())?;
            Ok(OpenScenario::searched(entry, property, limits, watch))
        })?;
        Ok(Some((spelt, opened)))
    }
}

/// What is at `place` in an open scenario, whose page has this `query`.
fn part(scenario: &Arc<OpenScenario>, query: &str, place: &str) -> Result<Content, Unanswered> {
    let after_slash = place.get(1..).unwrap_or_default();
    let (room, rest) = after_slash.split_once('/').unwrap_or((after_slash, ""));
    let json = |value: Value| (JSON, value.to_string());
    let of_a_property = || {
        let (property, path) = rest.split_once('/').ok_or("no property is named")?;
        Ok::<_, String>((property, indices(path)?))
    };
    Ok(match room {
        "" => (HTML, scenario.page(query)),
        ".film" => json(film(&scenario.film(&indices(rest)?)?)),
        ".picture" => ("image/svg+xml", scenario.picture(&indices(rest)?)?),
        ".search" => json(scenario.search(of_a_property()?)?),
        ".ending" => json(scenario.ending(of_a_property()?)?),
        ".states" => json(plain::states(scenario, &indices(rest)?)?),
        ".status" => json(plain::status(scenario)),
        // The search has been running since the page asked for its status, and has limits.
        ".runtocompletion" => json(Value::Null),
        "plain" => (HTML, scenario.forward("/")?),
        "app.css" => ("text/css", scenario.forward(place)?),
        "app.js" | "knockout-3.5.0.js" => {
            ("text/javascript; charset=utf-8", scenario.forward(place)?)
        }
        _ => return Err(format!("there is nothing at {place}").into()),
    })
}

fn header<'a>(request: &Request<'_, 'a>, name: &str) -> Option<&'a str> {
    let found = request.headers.iter().find(|it| it.name.eq_ignore_ascii_case(name));
    found.map(|it| std::str::from_utf8(it.value).unwrap_or_default())
}
