//! `SENTINEL`: every node answers the questions with which client libraries look for the master of
//! a Redis group.

use std::net::SocketAddr;

use super::table::wrong_number;
use crate::redis::codec::Response;

/// The name of the group in nearly all examples of Redis. It is accepted beside the cluster's name.
const USUAL_NAME: &str = "mymaster";

/// The description of the cluster that a node gives to clients.
pub(crate) struct Topology<'a> {
    /// The cluster's name.
    pub(crate) name: &'a str,
    /// The node that clients should use.
    pub(crate) master: SocketAddr,
    /// Whether this node is ready. Otherwise it cannot vouch for the master, and clients should ask
    /// the next node.
    pub(crate) is_ready: bool,
    /// The other nodes.
    pub(crate) others: Vec<SocketAddr>,
}

impl Topology<'_> {
    /// The response to `SENTINEL` with these arguments.
    pub(crate) fn answer(&self, arguments: &[Vec<u8>]) -> Response {
        let Some((question, rest)) = arguments.split_first() else {
            return wrong_number("sentinel");
        };
        let question = String::from_utf8_lossy(question).to_lowercase();
        let mut names = vec![self.name, USUAL_NAME];
        names.dedup();
        let named = |wanted: &[u8]| names.iter().find(|name| name.as_bytes() == wanted);
        match (question.as_str(), rest) {
            ("masters", []) => {
                Response::Array(names.iter().map(|name| self.master(name)).collect())
            }
            ("get-master-addr-by-name", [name]) if named(name).is_some() && self.is_ready => {
                let address = [self.master.ip().to_string(), self.master.port().to_string()];
                Response::Array(address.map(Response::bulk).into())
            }
            ("get-master-addr-by-name", [_]) => Response::NoArray,
            ("master" | "replicas" | "slaves" | "sentinels", [name]) => {
                match (named(name), &*question) {
                    (None, _) => Response::error(format!(
                        "No such master with that name. This cluster is called {}",
                        self.name
                    )),
                    // After an answer, node-redis would keep asking this node.
                    (Some(_), "master") if !self.is_ready => {
                        Response::error("this node is not ready: ask another one")
                    }
                    (Some(name), "master") => self.master(name),
                    (Some(_), "sentinels") => {
                        let node = |at: &SocketAddr| entry(&at.to_string(), *at, "sentinel", &[]);
                        Response::Array(self.others.iter().map(node).collect())
                    }
                    // No node is read-only, and libraries use the master if there is no replica.
                    (Some(_), _) => Response::Array(Vec::new()),
                }
            }
            (
                "masters"
                | "master"
                | "get-master-addr-by-name"
                | "replicas"
                | "slaves"
                | "sentinels",
                _,
            ) => wrong_number(&format!("sentinel|{question}")),
            (other, _) => Response::Error(format!(
                "NOTSUPPORTED SENTINEL {other:.128}: nodes only tell clients where the master is"
            )),
        }
    }

    fn master(&self, name: &str) -> Response {
        let flags = if self.is_ready { "master" } else { "master,s_down,o_down" };
        let others = self.others.len();
        let quorum = others.div_ceil(2) + 1;
        let counts = [("num-slaves", 0), ("num-other-sentinels", others), ("quorum", quorum)];
        entry(name, self.master, flags, &counts)
    }
}

fn entry(name: &str, address: SocketAddr, flags: &str, counts: &[(&str, usize)]) -> Response {
    let fields = [
        ("name", name.to_owned()),
        ("ip", address.ip().to_string()),
        ("port", address.port().to_string()),
        ("flags", flags.to_owned()),
    ];
    let counts = counts.iter().map(|(field, count)| (*field, count.to_string()));
    let pair = |(field, value)| (Response::bulk(field), Response::bulk(value));
    Response::Map(fields.into_iter().chain(counts).map(pair).collect())
}
