//! Reports to operators which unsupported commands clients have sent. Some client libraries turn an
//! error into `false`, so that their application goes on without its lock or limit.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::{Mutex, PoisonError};

use crate::redis::codec::Response;
use crate::redis::command::label;

/// How often each unsupported command was sent.
#[derive(Debug, Default)]
pub(crate) struct Unsupported(Mutex<BTreeMap<String, u64>>);

impl Unsupported {
    /// Counts the response to the command `name`, if it says that something is not supported.
    pub(super) fn observe(&self, name: &str, response: &Response, client: SocketAddr) {
        if let Response::Unknown(unknown) = response {
            self.count(&unknown.0, client);
        } else if response.code() == Some("NOTSUPPORTED") {
            self.count(name, client);
        } else if let ("exec", Response::Array(parts)) = (name, response) {
            parts.iter().for_each(|part| self.observe(name, part, client));
        }
    }

    /// The error's text is not logged, because it can quote a client's data.
    fn count(&self, name: &str, client: SocketAddr) {
        let command = label(name);
        let mut counts = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if !counts.contains_key(&command) {
            tracing::warn!(command, %client, "a client has used an unsupported command, and its library may hide the error");
        }
        *counts.entry(command).or_default() += 1;
    }

    pub(crate) fn counts(&self) -> BTreeMap<String, u64> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}
