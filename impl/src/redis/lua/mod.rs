//! The sandbox for Lua scripts. It has no access to the store: `redis.call` invokes a function that
//! the caller provides.
//!
//! `prelude.lua` removes every function that reaches outside the Lua state. It also wraps the
//! functions that could run for a long time without the interpreter checking the time limit.
//!
//! Building a Lua interpreter state takes much longer than a typical script, so each thread reuses
//! one. Every run gets its own globals and its own copies of the libraries, so no script can see
//! what another script has left behind.

mod convert;
mod json;
mod json_parser;
mod patterns;

#[cfg(test)]
mod tests;

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::sync::LazyLock;
use std::time::{Duration, Instant};

use mlua::chunk::ChunkMode;
use mlua::debug::HookTriggers;
use mlua::{Function, Lua, LuaOptions, LuaString, StdLib, Table, Value, VmState};
use ring::digest::{SHA1_FOR_LEGACY_USE_ONLY, digest};
use rustix::time::{ClockId, clock_gettime};

use super::codec::{Arguments, Response};

/// The stack that a thread needs to run scripts. Lua allows 200 nested calls through C, some with
/// buffers of 8 KiB.
pub(crate) const STACK: usize = 8 << 20;

/// The name of every script in error messages, as in Redis.
const SCRIPT: &str = "@user_script";

/// The number of instructions, or of converted values, between two checks of the clock.
const CHECKED_EVERY: u32 = 100;

/// If the instructions between two checks take this long, the checks become more frequent. One
/// instruction can copy or compare megabytes.
const SLOW: Duration = Duration::from_millis(1);

/// The message of Lua's own error for a failed allocation.
const NO_MEMORY: &[u8] = b"not enough memory";

static PRELUDE: LazyLock<Vec<u8>> = LazyLock::new(|| {
    let timer = Timer::new(Time::Processor(Duration::from_secs(3_600)));
    bytecode(include_bytes!("prelude.lua"), "@prelude", &timer)
        .expect("the tests compile the prelude")
});

/// The size of a state's heap above which the state is not reused, because its garbage would count
/// against the next run's limit.
const REUSED_UP_TO: usize = 256 << 10;

thread_local! {
    /// The state that the last run on this thread has left.
    static IDLE: Cell<Option<Sandbox>> = const { Cell::new(None) };
}

/// A Lua state in which the prelude has run.
struct Sandbox {
    /// The prelude's function that runs a script.
    start: Function,
    lua: Lua,
}

impl Sandbox {
    fn new() -> mlua::Result<Self> {
        let libraries = StdLib::TABLE | StdLib::STRING | StdLib::MATH;
        let lua = Lua::new_with(libraries, LuaOptions::default())?;
        let start = load(&lua, &PRELUDE)?.call(Value::NULL)?;
        Ok(Self { start, lua })
    }
}

/// A compiled script.
#[derive(Debug)]
pub(crate) struct Program {
    /// The SHA-1 of its source, in hexadecimal.
    pub(crate) sha: String,
    bytecode: Vec<u8>,
}

/// What one run may use.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Limits {
    pub(crate) time: Time,
    /// The bytes of Lua's heap. The reply has the same limit.
    pub(crate) memory: usize,
}

/// A limit on time.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Time {
    /// Processor time of this thread, so that a busy machine does not count against the script.
    Processor(Duration),
    /// The same, but at most until this instant.
    ProcessorUntil(Duration, Instant),
}

/// Measures whether a limit on time is exceeded.
pub(crate) struct Timer {
    limit: Time,
    /// The thread's processor time at the first look at the clock. Most scripts end before that.
    began: Cell<Option<Duration>>,
    /// The limit cannot be exceeded before this instant. Reading the processor time takes a system
    /// call, so it waits until then.
    safe_until: Cell<Option<Instant>>,
}

impl Timer {
    pub(crate) const fn new(limit: Time) -> Self {
        Self { limit, began: Cell::new(None), safe_until: Cell::new(None) }
    }

    pub(crate) fn is_over(&self) -> bool {
        let (Time::Processor(most) | Time::ProcessorUntil(most, _)) = self.limit;
        let now = Instant::now();
        if matches!(self.limit, Time::ProcessorUntil(_, deadline) if now >= deadline) {
            return true;
        }
        if self.safe_until.get().is_some_and(|safe| now < safe) {
            return false;
        }
        let spent = processor_time();
        let began = self.began.get().unwrap_or(spent);
        self.began.set(Some(began));
        let left = (began + most).checked_sub(spent);
        self.safe_until.set(left.and_then(|left| now.checked_add(left)));
        left.is_none()
    }
}

/// The processor time that this thread has used.
pub(crate) fn processor_time() -> Duration {
    Duration::try_from(clock_gettime(ClockId::ThreadCPUTime)).unwrap_or_default()
}

/// Why a run was ended. No script can catch that.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Stop {
    Time,
    Memory,
    /// The caller's function has ended the run, with this error for the client.
    Refused(Response),
}

/// The caller's side of `redis.call`.
pub(crate) type Call<'a> = &'a mut dyn FnMut(Arguments) -> Result<Response, Stop>;

pub(crate) fn sha1(bytes: &[u8]) -> String {
    let digest = digest(&SHA1_FOR_LEGACY_USE_ONLY, bytes);
    let digits = digest.as_ref().iter().flat_map(|byte| [byte >> 4, byte & 0xF]);
    digits.filter_map(|digit| char::from_digit(digit.into(), 16)).collect()
}

impl Program {
    /// Compiles `code`, which is text and never bytecode. The error is Lua's message.
    pub(crate) fn compile(code: &[u8], sha: String, timer: &Timer) -> Result<Self, String> {
        let bytecode = bytecode(code, SCRIPT, timer).map_err(|error| match error {
            mlua::Error::SyntaxError { message, .. } => message,
            other => other.to_string(),
        })?;
        Ok(Self { sha, bytecode })
    }

    /// The bytes that the script takes in memory.
    pub(crate) const fn size(&self) -> usize {
        self.bytecode.len()
    }

    /// Runs the script with `KEYS`, `ARGV` and the seed of `math.random`. An error of the script is
    /// a response, too.
    pub(crate) fn run(
        &self,
        (keys, arguments, seed): (&[Vec<u8>], &[Vec<u8>], u64),
        limits: Limits,
        call: Call<'_>,
    ) -> Result<Response, Stop> {
        let run = Rc::new(Execution::new(limits, seed));
        let sandbox = IDLE.take().map_or_else(Sandbox::new, Ok).map_err(|_| Stop::Memory)?;
        let result = self.run_in(&sandbox, &run, (keys, arguments), call);
        match (run.stop.take(), result) {
            (Some(stop), _) => Err(stop),
            (None, Ok(response)) => {
                IDLE.set(Some(sandbox).filter(|it| it.lua.used_memory() <= REUSED_UP_TO));
                Ok(response)
            }
            // Functions of the sandbox report other failures to the script, as values.
            (None, Err(_)) => Err(Stop::Memory),
        }
    }

    fn run_in(
        &self,
        Sandbox { start, lua }: &Sandbox,
        run: &Rc<Execution>,
        (keys, arguments): (&[Vec<u8>], &[Vec<u8>]),
        call: Call<'_>,
    ) -> mlua::Result<Response> {
        lua.set_memory_limit(run.limits.memory)?;
        let call = RefCell::new(call);
        lua.scope(|scope| {
            let host = scope.create_function(|lua, (service, first, second)| {
                run.serve(lua, service, (first, second), &mut *call.borrow_mut())
            })?;
            let (keys, arguments) = (strings(lua, keys)?, strings(lua, arguments)?);
            let script = load(lua, &self.bytecode)?;
            watch_time(lua, run, CHECKED_EVERY)?;
            match start.call((script, host, keys, arguments))? {
                (true, value) => {
                    convert::to_response(value, run.limits.memory, &|| run.check_time())
                }
                (false, failure) => self.failure(failure, run.line.get()),
            }
        })
    }

    /// The response to an error that the script has not caught, in the words of Redis 7.
    fn failure(&self, failure: Value, line: Option<usize>) -> mlua::Result<Response> {
        let text = match failure {
            Value::Table(table) => match table.raw_get::<Option<LuaString>>("err") {
                Ok(Some(text)) => text.to_string_lossy(),
                Ok(None) | Err(_) => "ERR unknown error".to_owned(),
            },
            Value::String(text) if text.as_bytes() == NO_MEMORY => return Err(no_memory()),
            Value::Error(error) => return Err(*error),
            other => format!("ERR {}", convert::text_of(&other)),
        };
        // After a tail call, as in `return redis.call(...)`, Lua no longer knows the line.
        let line = line.map(|line| format!(":{line}")).unwrap_or_default();
        Ok(Response::Error(format!("{text} script: {}, on {SCRIPT}{line}.", self.sha)))
    }
}

/// Checks the time of a run after every `period` instructions.
fn watch_time(lua: &Lua, run: &Rc<Execution>, period: u32) -> mlua::Result<()> {
    let (run, checked) = (Rc::clone(run), Cell::new(Instant::now()));
    lua.set_hook(HookTriggers::new().every_nth_instruction(period), move |lua, _| {
        run.check_time()?;
        let now = Instant::now();
        let next =
            if now > checked.replace(now) + SLOW { 1 } else { CHECKED_EVERY.min(2 * period) };
        if next != period {
            watch_time(lua, &run, next)?;
        }
        Ok(VmState::Continue)
    })
}

/// Compiles `code` piece by piece, and checks the time in between, because a chain such as
/// `a or b or c` takes time in the square of its length.
fn bytecode(code: &[u8], name: &str, timer: &Timer) -> mlua::Result<Vec<u8>> {
    let invalid = |message: &str| mlua::Error::SyntaxError {
        message: message.to_owned(),
        incomplete_input: false,
    };
    if code.starts_with(b"\x1b") {
        return Err(invalid("attempt to load a binary chunk (mode is 't')"));
    }
    let lua = Lua::new_with(StdLib::NONE, LuaOptions::default())?;
    // The parser of Lua 5.1.5 does not protect the chunk's name from the garbage collector
    // (CVE-2025-49844).
    lua.gc_stop();
    let mut pieces = code.chunks(1_024).peekable();
    let (function, message): (Option<Function>, Option<LuaString>) = lua.scope(|scope| {
        let next = scope.create_function_mut(|lua, ()| {
            pieces.next_if(|_| !timer.is_over()).map(|it| lua.create_string(it)).transpose()
        })?;
        lua.globals().get::<Function>("load")?.call((next, name))
    })?;
    match function {
        _ if pieces.peek().is_some() && timer.is_over() => Err(invalid("it takes too long")),
        Some(function) => Ok(function.dump(false)),
        None => Err(invalid(&message.map(|it| it.to_string_lossy()).unwrap_or_default())),
    }
}

fn load(lua: &Lua, bytecode: &[u8]) -> mlua::Result<Function> {
    lua.load(bytecode).set_mode(ChunkMode::Binary).into_function()
}

fn strings(lua: &Lua, strings: &[Vec<u8>]) -> mlua::Result<Table> {
    let table = lua.create_table_with_capacity(strings.len(), 0)?;
    strings.iter().try_for_each(|bytes| table.raw_push(lua.create_string(bytes)?))?;
    Ok(table)
}

fn no_memory() -> mlua::Error {
    mlua::Error::MemoryError(String::new())
}

/// The state of a run outside Lua.
struct Execution {
    limits: Limits,
    timer: Timer,
    stop: Cell<Option<Stop>>,
    /// The line of the script at which it has failed.
    line: Cell<Option<usize>>,
    /// The state of the generator behind `math.random`. That of the C library would be shared
    /// between scripts.
    random: Cell<u64>,
}

impl Execution {
    fn new(limits: Limits, seed: u64) -> Self {
        let ((stop, line), random) = (Default::default(), Cell::new(seed));
        Self { limits, timer: Timer::new(limits.time), stop, line, random }
    }

    fn end(&self, stop: Stop) -> mlua::Error {
        self.stop.set(Some(stop));
        mlua::Error::runtime("the script was stopped")
    }

    /// The next fraction from POSIX's `lrand48`, which Redis uses too, so that a seed gives the
    /// same numbers.
    fn draw(&self) -> f64 {
        let state = self.random.get().wrapping_mul(0x5_DEEC_E66D).wrapping_add(0xB) % (1 << 48);
        self.random.set(state);
        f64::from((state >> 17) as i32 % i32::MAX) / f64::from(i32::MAX)
    }

    fn check_time(&self) -> mlua::Result<()> {
        if self.timer.is_over() { Err(self.end(Stop::Time)) } else { Ok(()) }
    }

    /// Executes a function of the prelude that is written in Rust. Returns its result, and the
    /// message of an ordinary error.
    fn serve(
        &self,
        lua: &Lua,
        service: LuaString,
        (first, second): (Value, Value),
        call: Call<'_>,
    ) -> mlua::Result<(Value, Option<String>)> {
        let check = || self.check_time();
        check()?;
        let result = match (&*service.as_bytes(), first) {
            (b"call", Value::Table(words)) => {
                match convert::to_arguments(&words, &second, self.limits.memory)? {
                    Ok(words) => {
                        let response = call(words).map_err(|stop| self.end(stop))?;
                        Ok(convert::to_lua(lua, &response)?)
                    }
                    Err(problem) => Ok(convert::to_lua(lua, &Response::error(problem))?),
                }
            }
            (b"match", Value::Table(search)) => patterns::try_out(&search, &check)?,
            (b"encode", value) => json::encode(lua, &value, self.limits.memory, &check)?,
            (b"decode", Value::String(text)) => json_parser::decode(lua, &text.as_bytes(), &check)?,
            (b"missing", Value::String(name)) => {
                let name = name.to_string_lossy();
                let text = format!("scripts cannot use '{name}' here, nothing was changed");
                return Err(self.end(Stop::Refused(Response::unknown(name, text))));
            }
            (b"sha1", Value::String(text)) => Ok(lua.pack(sha1(&text.as_bytes()))?),
            (b"seed", seed) => {
                self.random.set((convert::number(&seed) as i64 as u64) << 16 | 0x330E);
                Ok(Value::Nil)
            }
            (b"check time", _) => Ok(Value::Nil),
            (b"random", _) => Ok(Value::Number(self.draw())),
            (b"note line", _) => {
                self.line.set(script_line(lua));
                Ok(Value::Nil)
            }
            (_, _) => Err("bad argument".to_owned()),
        };
        Ok(result.map_or_else(|problem| (Value::Nil, Some(problem)), |value| (value, None)))
    }
}

/// The line that the innermost function of the script is executing.
fn script_line(lua: &Lua) -> Option<usize> {
    let line = |level| {
        lua.inspect_stack(level, |frame| {
            frame.current_line().filter(|_| frame.source().source.as_deref() == Some(SCRIPT))
        })
    };
    (0..).map_while(line).flatten().next()
}
