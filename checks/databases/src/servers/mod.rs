//! Tests Holdfast's answers about a database on real servers of that database, which run on this
//! machine. It reproduces counterexamples, and runs repeated failovers for settings that should
//! lose no writes.
//!
//! Each database has a module that starts its servers, delays their replication, and promotes one
//! of them. The module `counterexample` finds a trace that real servers can reproduce, `stage`
//! performs that trace, and [`holdfast_judge::seen`] checks what the clients observed.

mod client;
mod consul;
mod couchdb;
mod counterexample;
mod actions;
mod engines;
mod epmd;
mod etcd;
mod galera;
pub mod installed;
mod machine;
mod mongodb;
mod mongosh;
mod mysql;
mod nats;
mod network;
pub mod observe;
mod patroni;
mod postgresql;
mod rabbitmq;
mod redis;
mod relay;
mod rounds;
mod sentinel;
mod stage;
mod variant;
mod zookeeper;

use std::io::Write;
use std::time::Duration;

use crate::products::{Chosen, Outcome, Product, is_same};
use holdfast_contract::vocabulary::Operation;

use actions::ServerAction;
pub use counterexample::Search;
use counterexample::{Counterexample, MULTI_LEADER};
use engines::{ENGINES, Engine};
use holdfast_judge::seen::{self, Violated};
use holdfast_scenarios::error::Failure;
use holdfast_scenarios::verdict::{Kind, Statement, Status};
use holdfast_text::{BAD, LOUD, styled};
use machine::Machine;
use network::Network;
use stage::{Stage, missing};

/// Servers of a database on this machine: a leader with the id 0, and its followers.
trait Servers {
    /// The machine with the servers' processes.
    fn machine(&mut self) -> &mut Machine;
    /// The networks between servers that all know each other. There are none if each follower has
    /// a relay of its own.
    fn networks(&self) -> &[Network] {
        &[]
    }
    /// Starts the process of a server.
    fn run(&mut self, id: usize) -> Result<(), Failure>;
    /// Waits until a server is ready, if `run` does not wait for that.
    fn await_ready(&mut self, _id: usize) -> Result<(), Failure> {
        Ok(())
    }
    /// The name of the database and its version.
    fn version(&self) -> String;
    /// The command that connects a client to a server.
    fn client(&self, id: usize) -> String;
    /// The statement for an operation, if there is one: each line is typed at the client.
    fn statement(&self, operation: &Operation) -> Option<String>;
    /// The shell command that gives the statement `$0` to a server.
    fn shell(&self, id: usize) -> String;
    /// Whether a client's write at a server waits for others.
    fn is_waiting(&self, _id: usize, _operation: &Operation) -> bool {
        false
    }
    /// Holds back what the leader sends.
    fn hold(&mut self, leader: usize) {
        self.networks().iter().for_each(|network| network.cut_off(leader));
    }
    /// Lets a follower receive what the leader has.
    fn replicate(&mut self, _to: usize) {}
    /// Holds back all messages between a server and the others.
    fn cut_off(&mut self, id: usize) {
        self.hold(id);
    }
    /// A sentence that describes how the followers lag behind the first server.
    fn lag(&self, leader: &str) -> String {
        format!("Replication lags: what {leader} sends is held back.")
    }
    /// What happens to a server that is cut off, as a part of a sentence.
    fn isolation(&self) -> &'static str {
        "is cut off from the others"
    }
    /// The timeout after which a leader stops waiting for its followers, if it has one.
    fn patience(&self) -> Option<Duration> {
        None
    }
    /// Whether the servers elect their leader, as most do that all know each other.
    fn elects(&self) -> bool {
        !self.networks().is_empty()
    }
    /// Kills the process of a server.
    fn kill(&mut self, id: usize) {
        self.machine().kill(id);
        self.networks().iter().for_each(|network| network.end(id));
    }
    /// Starts a server that was killed.
    fn start_again(&mut self, id: usize) -> Result<(), Failure> {
        self.run(id)?;
        self.await_ready(id)
    }
    /// The follower that becomes the leader: `wanted`, or the one that the followers elect by
    /// themselves.
    fn elected(&mut self, wanted: usize) -> Result<usize, Failure> {
        Ok(wanted)
    }
    /// Makes a follower the leader. Returns the statement for it, which is empty if the servers
    /// elect by themselves.
    fn promote(&mut self, _id: usize) -> Result<String, Failure> {
        Ok(String::new())
    }
    /// Makes a server a follower of the leader.
    fn rejoin(&mut self, id: usize, _leader: usize) -> Result<(), Failure> {
        self.networks().iter().for_each(|network| network.connect(id));
        if !self.machine().is_running(id) {
            self.run(id)?;
        }
        self.await_ready(id)
    }
    /// Slows down what a follower does with a write after it has acknowledged it, until it
    /// restarts.
    fn delay(&mut self, _id: usize) -> Result<(), Failure> {
        Ok(())
    }
    /// Starts the processes that promote a follower, where the recipe has any.
    fn watch(&mut self) -> Result<(), Failure> {
        Ok(())
    }
    /// The settings and steps that this driver adds to the recipe.
    fn additions(&self) -> String {
        String::new()
    }
    /// All settings of the first server, as its client prints them.
    fn listing(&self) -> String {
        String::new()
    }
    /// The default value of a setting, if the server reports it.
    fn value(&self, _name: &str) -> Option<String> {
        None
    }
    /// Whether a line is valid in the configuration.
    fn accepts(&self, _line: &str) -> bool {
        false
    }
}

/// Starts a server with these settings for each name. The first one leads.
type Start = fn(&Chosen<'_>, &[String]) -> Result<Box<dyn Servers>, Failure>;

/// The names of all databases whose servers can be started.
pub fn names() -> impl Iterator<Item = &'static str> {
    ENGINES.iter().map(|engine| engine.name)
}

/// The options for a reenactment on a product's real servers.
#[derive(Clone, Copy, Debug, Default)]
pub struct Wanted<'a> {
    /// The property to violate. The default is the first guarantee that does not hold.
    pub property: Option<&'a str>,
    /// The number of failovers to run instead of a counterexample. None of them should lose a
    /// write.
    pub rounds: Option<usize>,
    /// Keeps the servers running until the user has seen enough.
    pub by_hand: bool,
    /// The name of the program, for the command that does so.
    pub program: &'a str,
}

/// Reenacts the shortest counterexample for a product that its servers called `name` can repeat, or
/// tries some failovers.
///
/// # Errors
/// If the servers are not installed or do not start, or no counterexample is one that they can
/// repeat.
pub fn reenact(
    name: &str,
    product: &'static Product,
    chosen: &Chosen<'static>,
    wanted: Wanted<'_>,
    search: &Search<'_>,
    out: &mut dyn Write,
) -> Result<Status, Failure> {
    let engine = engine(name, product)?;
    (engine.look)()?;
    if let Some(rounds) = wanted.rounds {
        let seen = survive(engine, product, chosen, rounds, out)?;
        let is_kept = matches!(seen, Outcome::Kept(_));
        return Ok(if is_kept { Status::Fine } else { Status::Differs });
    }
    let Some(found) = counterexample::find(product, chosen, wanted.property, search)? else {
        let hint = failover_servers(product, chosen)
            .map_or("", |_| ". To try failovers on real servers: --rounds 100");
        return Err(Failure::Usage(format!(
            "nothing to reenact: no killed process and no lost connection breaks a promise of {} with these settings{hint}",
            product.words.name
        )));
    };
    let seen = perform(engine, product, chosen, &found, wanted.by_hand, out)?;
    if !wanted.by_hand {
        let settings: String = chosen.written().iter().map(|line| format!(" \"{line}\"")).collect();
        let property = wanted.property.map(|name| format!(" {name}")).unwrap_or_default();
        let again =
            format!("{} reenact {}{settings}{property} --by-hand", wanted.program, engine.name);
        writeln!(out, "\nTo keep the servers running for commands of your own:\n  {again}")?;
    }
    Ok(if seen.is_some() { Status::Fine } else { Status::Truncated })
}

/// The names of the servers that take part in a failover. Fails if these settings have none.
fn failover_servers(product: &Product, chosen: &Chosen<'_>) -> Result<Vec<String>, Failure> {
    let translation = (product.translate)(chosen).map_err(Failure::Usage)?;
    if translation.protocol == MULTI_LEADER {
        let name = product.words.name;
        let said = format!("{name} has no failover: a node that is down keeps its latest writes");
        return Err(Failure::Usage(said));
    }
    let names = product.replicas(chosen, counterexample::replicas(product, chosen)?);
    if names.len() < 2 {
        return Err(Failure::Usage("a single server has no failover".to_owned()));
    }
    Ok(names)
}

/// Runs the failovers; fails if an acknowledged write is lost.
fn survive(
    engine: &Engine,
    product: &'static Product,
    chosen: &Chosen<'_>,
    rounds: usize,
    out: &mut dyn Write,
) -> Result<Outcome, Failure> {
    let translation = (product.translate)(chosen).map_err(Failure::Usage)?;
    let names = failover_servers(product, chosen)?;
    let mut servers = (engine.start)(chosen, &names)?;
    servers.watch()?;
    introduce(&*servers, chosen, &names, out)?;
    let confirmed = translation.pairs().any(|pair| pair == ("read", "read-index"));
    let recipe = chosen.recipe();
    if let Some(recipe) = &recipe {
        writeln!(out, "The recipe:\n{recipe}The lab adds: {}.\n", servers.additions())?;
    }
    rounds::survive(&mut *servers, &names, (confirmed, recipe.is_some()), rounds, out)
}

/// Performs a counterexample on servers. Returns what clients saw of it.
fn perform(
    engine: &Engine,
    product: &'static Product,
    chosen: &Chosen<'_>,
    found: &Counterexample,
    by_hand: bool,
    out: &mut dyn Write,
) -> Result<Option<Outcome>, Failure> {
    let names = product.replicas(chosen, found.replicas);
    let mut servers = (engine.start)(chosen, &names)?;
    introduce(&*servers, chosen, &names, out)?;
    let mut stage = Stage::new(&mut *servers, &names);
    let is_cut_off = matches!(found.deeds.first(), Some(ServerAction::CutOff(_)));
    if !stage.servers.elects() && !is_cut_off && names.len() > 1 {
        stage.lag(out)?;
    }
    for deed in &found.deeds {
        stage.perform(deed, out)?;
    }
    let leader = stage.server(found.leader);
    stage.look(leader, &found.deeds, out)?;
    let mut evidence = Vec::new();
    let history = stage.history();
    let Statement { name, kind, .. } = found.statement;
    let (is_guarantee, is_liveness) = (kind == Kind::Guarantee, kind == Kind::Liveness);
    let violated = Violated { name, is_guarantee, is_liveness };
    let is_seen = seen::print_violation(&history, violated, &mut evidence)?
        || seen::print_no_violation(&history, violated, &mut evidence)?;
    let missing = missing(&stage, leader).filter(|_| is_seen);
    match &missing {
        Some((_, missing)) => writeln!(out, "\n{}", styled(BAD, &format!("✗ {missing}")))?,
        None => out.write_all(&evidence)?,
    }
    if by_hand {
        writeln!(out, "\nThe servers run until you press Enter.")?;
        out.flush()?;
        std::io::stdin().read_line(&mut String::new())?;
    }
    Ok(is_seen.then(|| missing.map_or(Outcome::Stale, |(outcome, _)| outcome)))
}

/// Prints which servers run, and how to reach them.
fn introduce(
    servers: &dyn Servers,
    chosen: &Chosen<'_>,
    names: &[String],
    out: &mut dyn Write,
) -> Result<(), Failure> {
    let settings = match &chosen.written()[..] {
        [] => " its usual settings".to_owned(),
        [one] => format!(" {one}"),
        settings => settings.iter().map(|line| format!("\n  {line}")).collect::<String>() + "\n",
    };
    writeln!(out, "{}", styled(LOUD, &format!("{} with{settings}", servers.version())))?;
    for (id, name) in names.iter().enumerate() {
        writeln!(out, "  {name}: {}", servers.client(id))?;
    }
    Ok(writeln!(out)?)
}

/// The usual settings of `product`, or the nearest that its servers can be started with.
fn plain(product: &'static Product) -> Chosen<'static> {
    let said = if product.name == "rabbitmq" { product.safest } else { &[] };
    Chosen::new(product, said.iter().map(|(name, value)| ((*name).into(), (*value).into())))
}

/// How the servers called `name` are started, or else those of `product`.
///
/// # Errors
/// If this package has no driver for them.
fn engine(name: &str, product: &Product) -> Result<&'static Engine, Failure> {
    let called = |name: &str| ENGINES.iter().find(|engine| is_same(engine.name, name));
    let found =
        called(name).or_else(|| ENGINES.iter().find(|engine| engine.product == product.name));
    found.ok_or_else(|| {
        let name = product.words.name;
        let others: Vec<_> = names().collect();
        Failure::Usage(format!(
            "servers of {name} cannot be started here; those of others can: {}",
            others.join(", ")
        ))
    })
}
