//! The cache of compiled scripts on one node. As in Redis, a restart empties it, and a client that
//! gets `NOSCRIPT` sends the source again.

use std::collections::{BTreeMap, VecDeque};
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use crate::redis::codec::Response;
use crate::redis::lua::{Program, Time, Timer, sha1};

/// The longest source, in bytes. Other clients wait while it is compiled.
const LONGEST_SOURCE: usize = 128 << 10;

/// The time for compiling the scripts of one command or one `EXEC`. An ordinary script of the
/// greatest length needs a few milliseconds.
pub(crate) const COMPILING: Time = Time::Processor(Duration::from_millis(250));

/// The bytes of all cached scripts.
const ROOM: usize = 64 << 20;

/// What a script takes in the cache beside its bytecode.
const OVERHEAD: usize = 256;

/// The flags of Redis that may follow `#!lua`. Only the first has a meaning here.
const FLAGS: &[&str] =
    &["no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys"];

#[derive(Debug)]
pub(in crate::redis::command) struct Script {
    pub(in crate::redis::command) program: Program,
    pub(super) has_no_writes: bool,
    /// Whether a run has needed the time of day. Later ones then ask for it before they start.
    pub(in crate::redis::command) needs_time: AtomicBool,
}

/// The cache, which all connections of a node share.
#[derive(Clone, Debug, Default)]
pub(crate) struct Scripts(Arc<Mutex<Cache>>);

#[derive(Debug, Default)]
struct Cache {
    scripts: BTreeMap<String, Arc<Script>>,
    /// The scripts that only `EVAL` has added, oldest first. They make room for others.
    evictable: VecDeque<String>,
    size: usize,
}

impl Scripts {
    fn cache(&self) -> MutexGuard<'_, Cache> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn find(&self, sha: &[u8]) -> Option<Arc<Script>> {
        self.cache().scripts.get(&String::from_utf8_lossy(sha).to_lowercase()).cloned()
    }

    /// The script of `EVAL`. It is cached if there is room.
    pub(super) fn evaluate(&self, source: &[u8], timer: &Timer) -> Result<Arc<Script>, Response> {
        let sha = sha1(source);
        if let Some(script) = self.find(sha.as_bytes()) {
            return Ok(script);
        }
        let (script, mut cache) =
            (Arc::new(Script::compile(source, sha.clone(), timer)?), self.cache());
        if cache.add(&script) {
            cache.evictable.push_back(sha);
        }
        Ok(script)
    }

    /// Keeps a script until the next flush. Returns its SHA-1.
    pub(super) fn load(&self, source: &[u8], timer: &Timer) -> Result<String, Response> {
        let sha = self.evaluate(source, timer)?.program.sha.clone();
        let mut cache = self.cache();
        if let Some(at) = cache.evictable.iter().rposition(|other| *other == sha) {
            cache.evictable.remove(at);
        }
        if cache.scripts.contains_key(&sha) {
            return Ok(sha);
        }
        Err(Response::Error(format!(
            "OOM loaded scripts take {ROOM} bytes at most, nothing was changed: SCRIPT FLUSH makes room"
        )))
    }

    pub(super) fn flush(&self) {
        *self.cache() = Cache::default();
    }
}

impl Cache {
    /// Caches a script. Returns whether there was room.
    fn add(&mut self, script: &Arc<Script>) -> bool {
        let size_of = |script: &Script| script.program.size() + OVERHEAD;
        while self.size + size_of(script) > ROOM {
            let Some(oldest) = self.evictable.pop_front() else { return false };
            self.size -= self.scripts.remove(&oldest).map_or(0, |it| size_of(&it));
        }
        self.size += size_of(script);
        self.scripts.insert(script.program.sha.clone(), Arc::clone(script));
        true
    }
}

impl Script {
    fn compile(source: &[u8], sha: String, timer: &Timer) -> Result<Self, Response> {
        if source.len() > LONGEST_SOURCE {
            return Err(Response::error(format!("a script has at most {LONGEST_SOURCE} bytes")));
        }
        let (has_no_writes, code) = match source.strip_prefix(b"#!") {
            None => (false, source),
            Some(rest) => {
                let end = rest.iter().position(|byte| *byte == b'\n');
                let end = end.ok_or_else(|| Response::error("Invalid script shebang"))?;
                // The line feed stays, so that lines keep their numbers.
                (forbids_writes(&String::from_utf8_lossy(&rest[..end]))?, &rest[end..])
            }
        };
        let program = Program::compile(code, sha, timer).map_err(|problem| {
            Response::error(format!("Error compiling script (new function): {problem}"))
        })?;
        Ok(Self { program, needs_time: AtomicBool::new(false), has_no_writes })
    }
}

/// Whether a first line such as `lua flags=no-writes` has that flag.
fn forbids_writes(shebang: &str) -> Result<bool, Response> {
    let mut words = shebang.split_whitespace();
    let engine = words.next().unwrap_or_default();
    if engine != "lua" {
        return Err(Response::error(format!("Unexpected engine in script shebang: #!{engine}")));
    }
    let mut forbids = false;
    for word in words {
        let unknown = || Response::error(format!("Unknown lua shebang option: {word}"));
        for flag in word.strip_prefix("flags=").ok_or_else(unknown)?.split_terminator(',') {
            if !FLAGS.contains(&flag) {
                return Err(Response::error(format!("Unexpected flag in script shebang: {flag}")));
            }
            forbids |= flag == FLAGS[0];
        }
    }
    Ok(forbids)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn long(number: usize) -> Vec<u8> {
        format!("return '{number}{}'", "x".repeat(LONGEST_SOURCE - 100)).into_bytes()
    }

    #[test]
    fn scripts_of_eval_make_room_and_loaded_ones_stay_until_a_flush() {
        let (scripts, count) = (Scripts::default(), ROOM / LONGEST_SOURCE + 1);
        let timer = Timer::new(Time::Processor(Duration::MAX / 2));
        let loaded = scripts.load(b"return 1", &timer).expect("there is room");
        (0..count).for_each(|number| assert!(scripts.evaluate(&long(number), &timer).is_ok()));
        let is_cached = |source: &[u8]| scripts.find(sha1(source).as_bytes()).is_some();
        assert!(is_cached(b"return 1") && !is_cached(&long(0)) && is_cached(&long(count - 1)));
        let refused = (0..count).find_map(|number| scripts.load(&long(number), &timer).err());
        assert!(matches!(refused, Some(Response::Error(text)) if text.starts_with("OOM ")));
        assert!(scripts.evaluate(&long(count), &timer).is_ok(), "a full cache does not stop EVAL");
        scripts.flush();
        assert!(
            scripts.find(loaded.as_bytes()).is_none() && scripts.load(&long(0), &timer).is_ok()
        );
    }
}
