//! Implements `EVAL` and the related commands. Like the commands in `EXEC`, a script runs on a
//! transaction's [view](super::view): the values that the transaction has read, plus its own
//! writes.

mod cache;

use std::sync::Arc;

use holdfast_models::vocabulary::Key;

pub(crate) use cache::{COMPILING, Scripts};

use super::arguments::{integer, unknown_subcommand};
use super::database::Database;
use super::table::{Eval, wrong_number};
use crate::random::Random;
use crate::redis::codec::{Arguments, Response};
use crate::redis::lua::Timer;
use crate::time;
use cache::Script;

/// A script with its arguments.
#[derive(Clone, Debug)]
pub(super) struct Invocation {
    pub(super) script: Arc<Script>,
    pub(super) keys: Vec<Vec<u8>>,
    pub(super) arguments: Vec<Vec<u8>>,
    /// The database in which the script starts.
    pub(super) database: Database,
    /// The error for the script's commands that write, if it must not write.
    pub(super) read_only: Option<&'static str>,
    /// The seed of `math.random`. It is the same for every run, or a script that draws the name of
    /// a key would never find it read.
    pub(super) seed: u64,
}

impl Invocation {
    /// `EVAL script numkeys key… argument…`, or a relative of it.
    pub(super) fn of(
        eval: Eval,
        (mut words, database): (Arguments, Database),
        (scripts, timer): (&Scripts, &Timer),
        may_write: bool,
    ) -> Result<Self, Response> {
        let count = usize::try_from(integer(&words[2])?);
        let count = count.map_err(|_| Response::error("Number of keys can't be negative"))?;
        if count > words.len() - 3 {
            return Err(Response::error("Number of keys can't be greater than number of args"));
        }
        let script = if eval.is_cached {
            let unknown =
                || Response::Error("NOSCRIPT No matching script. Please use EVAL.".to_owned());
            scripts.find(&words[1]).ok_or_else(unknown)?
        } else {
            scripts.evaluate(&words[1], timer)?
        };
        let read_only = if !may_write {
            Some("NOPERM this user may read only, also in a script")
        } else if eval.is_read_only || script.has_no_writes {
            Some("ERR Write commands are not allowed from read-only scripts.")
        } else {
            None
        };
        let arguments = words.split_off(3 + count);
        let seed = Random::new(time::of_day().as_nanos() as u64).next();
        Ok(Self { script, keys: words.split_off(3), arguments, database, read_only, seed })
    }

    /// The keys that the script's client has declared.
    pub(super) fn keys(&self) -> impl ExactSizeIterator<Item = Key> {
        self.keys.iter().map(|key| self.database.key(key))
    }
}

/// `SCRIPT LOAD script`, `SCRIPT EXISTS sha…` and `SCRIPT FLUSH [ASYNC | SYNC]`.
pub(super) fn manage(
    words: &[Vec<u8>],
    (scripts, timer): (&Scripts, &Timer),
    may_write: bool,
) -> Response {
    let subcommand = String::from_utf8_lossy(&words[1]).to_lowercase();
    let is_mode =
        |word: &[u8]| word.eq_ignore_ascii_case(b"async") || word.eq_ignore_ascii_case(b"sync");
    match (subcommand.as_str(), &words[2..]) {
        // A reader's scripts can be evicted, or they could leave no room for those of writers.
        ("load", [source]) if !may_write => scripts
            .evaluate(source, timer)
            .map_or_else(|error| error, |it| Response::bulk(&it.program.sha)),
        ("load", [source]) => {
            scripts.load(source, timer).map_or_else(|error| error, Response::bulk)
        }
        ("exists", shas @ [_, ..]) => {
            let exists = |sha: &Vec<u8>| Response::Integer(scripts.find(sha).is_some().into());
            Response::Array(shas.iter().map(exists).collect())
        }
        ("flush", _) if !may_write => {
            Response::Error("NOPERM this user may read only, and not run 'script|flush'".to_owned())
        }
        ("flush", modes) if modes.len() <= 1 && modes.iter().all(|mode| is_mode(mode)) => {
            scripts.flush();
            Response::OK
        }
        ("flush", _) => Response::error("SCRIPT FLUSH only support SYNC|ASYNC option"),
        ("load" | "exists", _) => wrong_number(&format!("script|{subcommand}")),
        ("kill", _) => Response::Error(
            "NOTSUPPORTED SCRIPT KILL: a script that loops ends at its time limit".to_owned(),
        ),
        (_, _) => unknown_subcommand("SCRIPT", &words[1]),
    }
}
