//! Runs a user's protocol as real nodes. Everything that a node needs is derived from the
//! protocol's types, so the user writes no further code.

mod clients;
mod machine;
mod commands;

use std::ffi::OsString;
use std::process::ExitCode;

use clap::{ArgMatches, Command};
use holdfast_check::main_beside;
use holdfast_check::own::{Own, policies};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::ReplicaId;
use holdfast_node::cli::node::own::{Clients, OwnNode, run};
use holdfast_node::config::{Chosen, Policies, WrongPolicy};
use holdfast_scenarios::catalog::AnyProtocol;
use serde::Serialize;
use serde::de::DeserializeOwned;

pub use machine::{AsNode, Kept};

/// A protocol that nodes can run: messages, timers and durable states are serializable.
pub trait Sendable:
    Own
    + Protocol<
        Durable: Serialize + DeserializeOwned,
        Message: Serialize + DeserializeOwned,
        Timer: Serialize + DeserializeOwned,
    >
{
}

impl<P> Sendable for P where
    P: Own
        + Protocol<
            Durable: Serialize + DeserializeOwned,
            Message: Serialize + DeserializeOwned,
            Timer: Serialize + DeserializeOwned,
        >
{
}

/// The `main` function of a protocol's package. It provides the model checker's commands, and also
/// `demo` and `node`.
///
/// Without the feature `nodes`, messages, timers and durable states need not be serializable.
#[must_use]
pub fn main<P: Sendable>() -> ExitCode {
    main_beside(|| vec![AnyProtocol::of(holdfast_check::own::definition::<P>())], command::<P>)
}

fn command<P: Sendable>(program: &'static str, words: &[OsString]) -> ExitCode {
    match run::<AsNode<P>>(program, words) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            eprintln!("error: {failure}");
            ExitCode::FAILURE
        }
    }
}

impl<P: Sendable> Chosen for AsNode<P> {
    fn name(&self) -> &'static str {
        <P as Own>::NAME
    }

    fn canonical(&self) -> String {
        let policies = policies::policies(&self.0).into_iter();
        let lines = policies.map(|(name, value)| format!("{name} = {value}\n"));
        let (name, replicas) = (<P as Own>::NAME, self.0.replicas());
        format!("protocol = {name}\nreplicas = {replicas}\n{}", lines.collect::<String>())
    }
}

impl<P: Sendable> OwnNode for AsNode<P> {
    const NAME: &'static str = <P as Own>::NAME;

    fn flags(command: Command) -> Command {
        policies::flags::<P>(command)
    }

    fn chosen(flags: &ArgMatches) -> Result<Self, String> {
        policies::chosen(flags).map(Self).map_err(|failure| failure.to_string())
    }

    fn configured(said: &Policies, replicas: u8) -> Result<Self, WrongPolicy> {
        let configured = policies::configured(said, replicas).map(Self);
        configured.map_err(|(name, problem)| WrongPolicy { name, problem })
    }

    fn policies(&self) -> Policies {
        policies::policies(&self.0)
    }

    fn clients(name: &str) -> Result<Clients<Self>, String> {
        let scenario = clients::scenario::<P>(name)?;
        Ok(Box::new(move |protocol, gateways, file| {
            clients::run(&protocol.0, scenario, gateways, file)
        }))
    }

    fn title(&self, replica: u8) -> String {
        self.0.title(ReplicaId(replica)).to_lowercase()
    }

    fn examples(&self) -> Vec<(u8, String)> {
        commands::examples::<P>(self.0.replicas())
    }
}
