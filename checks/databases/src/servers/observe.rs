//! The command `check reenact databases`, which tests all database servers that are installed on
//! this machine and prints the results as a table.

use std::collections::BTreeSet;
use std::io::{Write, sink};
use std::time::Duration;

use crate::products::{Chosen, ClientGuarantee, Observation, Outcome, Product, find, is_same};

use super::counterexample::MULTI_LEADER;
use super::engines::{ENGINES, Engine};
use super::{Search, counterexample, names, perform, plain, survive};
use holdfast_scenarios::error::Failure;
use holdfast_scenarios::verdict::Status;

/// The name that stands for all databases.
pub const NAME: &str = "databases";

/// The default number of failovers that must lose no write.
const ROUNDS: usize = 100;

/// The default time limit for finding a counterexample. It is generous, so that a slow machine gets
/// the same result.
const TIME: Duration = Duration::from_mins(10);

/// Prints a row for each observation. Rows about servers that are not installed here, or do not
/// start, stay as they are.
pub fn execute(
    rounds: Option<usize>,
    search: &Search<'_>,
    out: &mut dyn Write,
) -> Result<Status, Failure> {
    if ENGINES.iter().all(|engine| (engine.look)().is_err()) {
        let said = "no database server is installed here: apt-get install postgresql redis-server, or any of";
        let names: Vec<_> = names().collect();
        return Err(Failure::Usage(format!("{said} {}", names.join(", "))));
    }
    let search = Search { time: search.time.or(Some(TIME)), ..*search };
    let (mut seen, mut status) = (BTreeSet::new(), Status::Fine);
    for engine in ENGINES {
        let Some(product) = find(engine.product) else { continue };
        let is_own =
            |server: &str| is_same(server.split(' ').next().unwrap_or_default(), engine.name);
        let mut rows = Vec::new();
        let server = if (engine.look)().is_ok() {
            let server =
                observe(engine, product, rounds.unwrap_or(ROUNDS), &search, &mut seen, &mut rows);
            server.unwrap_or_else(|failure| {
                anstream::eprintln!("{}: {failure}", engine.name);
                (rows, status) = (Vec::new(), Status::Truncated);
                String::new()
            })
        } else {
            String::new()
        };
        // Where only Valkey is installed, it stands for Redis.
        let known = Observation::all().filter(|known| is_own(&known.server) && !is_own(&server));
        for row in known.chain(rows) {
            writeln!(out, "{}", row.row())?;
        }
        out.flush()?;
    }
    Ok(status)
}

/// Adds what a server does to `rows`, unless it was `seen` before. Returns its name and version.
fn observe(
    engine: &Engine,
    product: &'static Product,
    rounds: usize,
    search: &Search<'_>,
    seen: &mut BTreeSet<String>,
    rows: &mut Vec<Observation>,
) -> Result<String, Failure> {
    let server = (engine.start)(&plain(product), &[String::new()])?.version();
    if !seen.insert(server.clone()) {
        return Ok(server);
    }
    let safest = (!product.safest.is_empty()).then_some(product.safest);
    let usual = plain(product).written().is_empty().then_some(&[][..]);
    for said in usual.into_iter().chain(safest) {
        let said = said.iter().map(|(name, value)| ((*name).into(), (*value).into()));
        let chosen = Chosen::new(product, said);
        for outcome in outcomes(engine, product, &chosen, rounds, search)? {
            let row = Observation {
                product: product.name.to_owned(),
                settings: chosen.summary(),
                server: server.clone(),
                outcome,
            };
            rows.push(row.with_earlier(Observation::all()));
        }
    }
    Ok(server)
}

/// What clients see of servers with these settings: a lost write, or that failovers lose none, and
/// what reads show.
fn outcomes(
    engine: &Engine,
    product: &'static Product,
    chosen: &Chosen<'static>,
    rounds: usize,
    search: &Search<'_>,
) -> Result<Vec<Outcome>, Failure> {
    let protocol = (product.translate)(chosen).map_err(Failure::Usage)?.protocol;
    let mut outcomes = Vec::new();
    for guarantee in [ClientGuarantee::Kept, ClientGuarantee::Fresh] {
        // What servers cannot repeat is no observation.
        let found =
            counterexample::find(product, chosen, Some(guarantee.property(protocol)), search);
        if let Ok(Some(found)) = found {
            outcomes.extend(perform(engine, product, chosen, &found, false, &mut sink())?);
            return Ok(outcomes);
        }
        if guarantee == ClientGuarantee::Kept && protocol != MULTI_LEADER {
            outcomes.push(survive(engine, product, chosen, rounds, &mut sink())?);
        }
    }
    Ok(outcomes)
}
