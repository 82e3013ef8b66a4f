//! Prints a scenario as the Rust source that defines it.

mod row;

use holdfast_cluster::source::{Source, WIDTH, source};
use holdfast_cluster::{
    Ask, At, Client, Directive, Environment, FaultBudget, Session, Stage, Step,
};

pub use row::row;

/// The expression for `environment`, written as its differences from `Environment::CALM`.
#[must_use]
pub fn environment(environment: &Environment) -> Source {
    let faults = source(&environment.faults).over(&source(&FaultBudget::NONE), "FaultBudget::NONE");
    let fault_free =
        source(&Environment::CALM).with("faults", Source::Text("FaultBudget::NONE".to_owned()));
    source(environment).with("faults", faults).over(&fault_free, "Environment::CALM")
}

/// The expression for `clients`, written with the functions of `holdfast_cluster::script`.
#[must_use]
pub fn clients(clients: &[Client]) -> Source {
    Source::Parts("&[".to_owned(), clients.iter().map(client).collect(), "]")
}

fn client(client: &Client) -> Source {
    let steps = client.script.iter().map(spelt).collect();
    match client.session {
        Session::Plain => Source::Parts("client(&[".to_owned(), steps, "])"),
        Session::WithToken | Session::WithContext | Session::ReadQuorum(_) => {
            let script = Source::Parts("&[".to_owned(), steps, "]");
            let session = Source::Text(format!("Session::{:?}", client.session));
            let fields = vec![("session", session), ("script", script)];
            Source::Fields("Client".to_owned(), fields, None)
        }
    }
}

fn spelt(step: &Step) -> Source {
    let (Some(directive), Step::Ask(_, at)) = (step.directive(), step) else {
        return Source::Text(plain(step));
    };
    let (open, close) = match at {
        At::Replica(at) => ("call(&".to_owned(), format!(", {at})")),
        At::Any => ("Step::Ask(Ask::Custom(Custom(&".to_owned(), ")), At::Any)".to_owned()),
    };
    match directive {
        Directive::Prepare(stages) => {
            let stages = stages.iter().map(|one| Source::Text(stage(*one))).collect();
            Source::Parts("call(&Directive::Prepare(&[".to_owned(), stages, "]), 0)")
        }
        Directive::Insist(ask, attempts) => {
            Source::Text(format!("{open}Directive::Insist({}, {attempts}){close}", ask.source()))
        }
        other => Source::Text(format!("{open}Directive::{other:?}{close}")),
    }
}

fn stage(stage: Stage) -> String {
    match stage {
        Stage::Succeed(ask, at) => format!("Stage::Succeed({}, {at})", ask.source()),
        Stage::Send(ask, at) => format!("Stage::Send({}, {at})", ask.source()),
        Stage::Crash(replica, crash) => format!("Stage::Crash({replica}, Crash::{crash:?})"),
        other => format!("Stage::{other:?}").replace('[', "&["),
    }
}

fn plain(step: &Step) -> String {
    match step {
        Step::Ask(Ask::Write(key, value), At::Any) => format!("write_anywhere({key:?}, {value:?})"),
        Step::Ask(Ask::Write(key, value), At::Replica(at)) => {
            format!("write({key:?}, {value:?}, {at})")
        }
        Step::Ask(Ask::Add(key, amount), At::Replica(at)) => {
            format!("add({key:?}, {amount}, {at})")
        }
        Step::Ask(Ask::Read(key), At::Replica(at)) => format!("read({key:?}, {at})"),
        Step::Ask(Ask::Custom(request), At::Replica(at)) => format!("call(&{:?}, {at})", request.0),
        Step::Ask(ask, at) => format!("Step::Ask({}, At::{at:?})", ask.source()),
        Step::OneOf(asks, at) => {
            let each = Vec::from_iter(asks.iter().map(|ask| ask.source()));
            format!("Step::OneOf(&[{}], At::{at:?})", each.join(", "))
        }
        Step::Next(next, At::Replica(at)) => format!("then!({next:?}, {at})"),
        Step::Next(next, At::Any) => format!("then!({next:?})"),
        Step::Tell(_) | Step::HearFrom(_) => format!("Step::{step:?}"),
    }
}
