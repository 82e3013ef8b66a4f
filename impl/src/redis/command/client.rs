//! Implements `CLIENT`, which handles a connection's name and the name of its client library.

use super::arguments::unknown_subcommand;
use super::session::Session;
use super::table::wrong_number;
use crate::redis::codec::{Response, Version};

impl Session {
    pub(super) fn client(&mut self, arguments: &[Vec<u8>]) -> Response {
        let Some((subcommand, rest)) = arguments.split_first() else {
            return wrong_number("client");
        };
        match (subcommand.to_ascii_uppercase().as_slice(), rest) {
            (b"ID", []) => Response::Integer(i64::try_from(self.id).unwrap_or(i64::MAX)),
            (b"GETNAME", []) if self.name.is_empty() => Response::Nil,
            (b"GETNAME", []) => Response::bulk(&self.name),
            (b"INFO", []) => Response::Text(format!("{}\n", self.describe())),
            (b"SETNAME", [name]) if is_name(name) => {
                self.name = name.to_vec();
                Response::OK
            }
            (b"SETNAME", [_]) => bad_name(),
            (b"SETINFO", [attribute, value]) => self.set_info(attribute, value),
            (b"NO-EVICT" | b"NO-TOUCH", [mode]) => {
                let mode = mode.to_ascii_uppercase();
                if mode == b"ON" || mode == b"OFF" {
                    Response::OK
                } else {
                    Response::error("syntax error")
                }
            }
            (
                known @ (b"ID" | b"GETNAME" | b"INFO" | b"SETNAME" | b"SETINFO" | b"NO-EVICT"
                | b"NO-TOUCH"),
                _,
            ) => {
                let known = String::from_utf8_lossy(known).to_ascii_lowercase();
                wrong_number(&format!("client|{known}"))
            }
            (_, _) => unknown_subcommand("CLIENT", subcommand),
        }
    }

    /// An error of a node that has lost its peers, in the form that makes this client look for
    /// another node. Most libraries do that when their connection closes, but node-redis reconnects
    /// to the same address unless it gets `READONLY`.
    pub(crate) fn redirecting(&self, error: Response) -> Response {
        let is_definite = matches!(error.code(), Some("NOLEADER" | "TIMEOUT"));
        if is_definite && self.library.starts_with(b"node-redis") {
            return Response::Error(
                "READONLY this node reaches no leader, nothing was changed".to_owned(),
            );
        }
        error
    }

    fn set_info(&mut self, attribute: &[u8], value: &[u8]) -> Response {
        let kept = match attribute.to_ascii_uppercase().as_slice() {
            b"LIB-NAME" => &mut self.library,
            b"LIB-VER" => &mut self.library_version,
            other => {
                let other = String::from_utf8_lossy(other);
                return Response::error(format!("Unrecognized option '{other}'"));
            }
        };
        if !is_name(value) {
            return Response::error(
                "lib-name and lib-ver cannot contain spaces, newlines or special characters.",
            );
        }
        *kept = value.to_vec();
        Response::OK
    }

    /// The connection in one line, as Redis describes it.
    fn describe(&self) -> String {
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        format!(
            "id={} addr={} name={} db={} resp={} lib-name={} lib-ver={}",
            self.id,
            self.peer,
            text(&self.name),
            self.database.0,
            if self.version == Version::Three { 3 } else { 2 },
            text(&self.library),
            text(&self.library_version),
        )
    }
}

/// Whether a name is printable and has no spaces, so that it can appear in a space-separated list.
pub(super) fn is_name(name: &[u8]) -> bool {
    name.iter().all(|byte| (b'!'..=b'~').contains(byte))
}

pub(super) fn bad_name() -> Response {
    Response::error("Client names cannot contain spaces, newlines or special characters.")
}
