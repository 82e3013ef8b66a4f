//! Commands about the connection or the node.

use std::net::SocketAddr;
use std::time::Duration;

use holdfast_models::vocabulary::{Context, Operation, RequestOptions, Token, decimal};

use super::client::{bad_name, is_name};
use super::database::Database;
use super::describe;
use super::session::{Facts, Session};
use super::shown::Shown;
use super::table::{Local, wrong_number};
use crate::hosted::Coordination;
use crate::redis::codec::{Arguments, Response, Version};
use crate::time;

/// What happens to the connection after a response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Ending {
    /// The connection stays open.
    Open,
    /// The connection is closed when the response has been sent.
    Close,
}

impl Session {
    /// Creates the session of a new connection from `peer`.
    #[must_use]
    pub(crate) fn new(id: u64, peer: SocketAddr) -> Self {
        Self {
            id,
            peer,
            version: Version::default(),
            seen: Token::default(),
            updated: None,
            shown: Shown::default(),
            quorums: (None, None),
            database: Database::FIRST,
            name: Vec::new(),
            library: Vec::new(),
            library_version: Vec::new(),
        }
    }

    /// Answers a command about the connection or the node.
    #[must_use]
    pub(crate) fn respond(
        &mut self,
        command: Local,
        arguments: &Arguments,
        facts: &Facts<'_>,
    ) -> (Response, Ending) {
        let response = match command {
            Local::Quit => return (Response::OK, Ending::Close),
            Local::Ping => pong(&arguments[1..]),
            Local::Echo => Response::bulk(&arguments[1]),
            Local::Hello => self.hello(&arguments[1..]),
            Local::Client => self.client(&arguments[1..]),
            Local::Quorum => self.quorum(&arguments[1..]),
            // If there are several databases, the planner answers.
            Local::Select => Database::parse(&arguments[1], 1).err().unwrap_or(Response::OK),
            Local::Sentinel => Response::error("only a node knows the others"),
            Local::Role => describe::role(self, facts),
            Local::Time => time(time::of_day()),
            Local::Reset => {
                let shown = std::mem::take(&mut self.shown);
                let (seen, updated) = (self.seen, self.updated);
                *self = Self { seen, updated, shown, ..Self::new(self.id, self.peer) };
                Response::simple("RESET")
            }
            Local::Info => describe::info(&arguments[1..], facts),
            Local::Config => describe::config(&arguments[1..], facts),
            Local::Command => describe::commands(&arguments[1..]),
            // Handled by `Access` before.
            Local::Auth => Response::error("not a command of the connection"),
        };
        (response, Ending::Open)
    }

    /// The request terms of an operation. `known` is the causal context that the command names, if
    /// any.
    ///
    /// With `Coordination::Keeper`, a write without a context replaces all siblings that its node
    /// shows, as in Redis: a new connection has no context, and otherwise its writes would leave
    /// siblings for ever.
    #[must_use]
    pub(crate) fn terms(
        &self,
        operation: &Operation,
        known: Option<&Context>,
        coordination: Coordination,
    ) -> RequestOptions {
        let writes = matches!(
            operation,
            Operation::Write { .. } | Operation::Delete { .. } | Operation::Take { .. }
        );
        if coordination == Coordination::Keeper && writes && known.is_none() {
            return RequestOptions::default();
        }
        let (write_quorum, read_quorum) = self.quorums;
        let shown = || operation.key().map(|key| self.shown.of(key));
        let context = Some(known.cloned().or_else(shown).unwrap_or_default());
        RequestOptions { write_quorum, read_quorum, context, forced: false }
    }

    /// `QUORUM [w r]`
    fn quorum(&mut self, arguments: &[Vec<u8>]) -> Response {
        let said = |text: &Vec<u8>| {
            let said = decimal(text).and_then(|said| u8::try_from(said).ok());
            said.ok_or_else(|| Response::error("a quorum is a number from 1, or 0 as configured"))
        };
        let usual = |quorum: u8| (quorum > 0).then_some(quorum);
        match arguments {
            [] => {
                let told = |quorum: Option<u8>| Response::Integer(quorum.unwrap_or(0).into());
                Response::Array(vec![told(self.quorums.0), told(self.quorums.1)])
            }
            [w, r] => match (said(w), said(r)) {
                (Ok(w), Ok(r)) => {
                    self.quorums = (usual(w), usual(r));
                    Response::OK
                }
                (Err(wrong), _) | (_, Err(wrong)) => wrong,
            },
            [_] | [_, _, _, ..] => wrong_number("quorum"),
        }
    }

    /// `HELLO [version [SETNAME name]]`
    fn hello(&mut self, arguments: &[Vec<u8>]) -> Response {
        let mut version = self.version;
        let mut name = None;
        if let Some((first, mut options)) = arguments.split_first() {
            version = match decimal(first) {
                None => {
                    return Response::error("Protocol version is not an integer or out of range");
                }
                Some(2) => Version::Two,
                Some(3) => Version::Three,
                Some(_) => {
                    return Response::Error("NOPROTO unsupported protocol version".to_owned());
                }
            };
            while let [option, rest @ ..] = options {
                options = match (option.to_ascii_uppercase().as_slice(), rest) {
                    (b"SETNAME", [wanted, rest @ ..]) => {
                        if !is_name(wanted) {
                            return bad_name();
                        }
                        name = Some(wanted.clone());
                        rest
                    }
                    (_, _) => {
                        let option = String::from_utf8_lossy(option);
                        let text = format!("Syntax error in HELLO option '{option}'");
                        return Response::error(text);
                    }
                };
            }
        }
        self.version = version;
        self.name = name.unwrap_or_else(|| std::mem::take(&mut self.name));
        describe::hello(self)
    }
}

/// `PING [text]`
pub(super) fn pong(arguments: &[Vec<u8>]) -> Response {
    match arguments {
        [] => Response::simple("PONG"),
        [text] => Response::bulk(text),
        [_, _, ..] => wrong_number("ping"),
    }
}

/// `TIME`: seconds and microseconds since 1970.
pub(super) fn time(since: Duration) -> Response {
    let parts = [since.as_secs(), since.subsec_micros().into()];
    Response::Array(parts.map(|part| Response::bulk(part.to_string())).into())
}
