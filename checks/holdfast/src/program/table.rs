//! A cache of the states and steps of a program that the search has seen so far.
//!
//! A program cannot be copied, so each state is represented by the first history of events that led
//! to it. To compute a new step from a state, that history is replayed first.
//!
//! There is one cache for each configuration. Scenarios are constants and cannot own a cache, so
//! each cache lives as long as the process.

use std::any::Any;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use holdfast_contract::vocabulary::{ReplicaId, Timestamp};
use holdfast_search::silence::{message, silently};
use rustc_hash::FxHashMap;

use super::interface::{Event, Output, Program};

/// An event, with the clock reading at which it happens.
pub(super) type Input = (Timestamp, Event);

/// A replica and a digest.
type Identity = (ReplicaId, Arc<str>);

/// The arguments of a boot: the replica, its disk and its clock reading.
pub(super) type Boot = (ReplicaId, Option<Arc<[u8]>>, Timestamp);

/// A step's state and effects, or the message of its panic.
pub(super) type Stepped<P> = Result<(&'static Local<P>, Arc<Output>), String>;

/// The cached states of one configuration.
pub(super) struct Table<P: Program> {
    config: P::Config,
    boots: Mutex<FxHashMap<Boot, Stepped<P>>>,
    by_digest: Mutex<FxHashMap<Identity, &'static Local<P>>>,
    /// The merges since the last audit.
    pub(super) merges: Mutex<Vec<Merge<P>>>,
    /// The earlier merges.
    pub(super) audited: Mutex<Vec<Merge<P>>>,
    /// The first evidence that the digest is incomplete, or that the program is not deterministic.
    pub(super) defect: OnceLock<String>,
}

/// A state of one replica.
pub(super) struct Local<P: Program> {
    pub(super) table: &'static Table<P>,
    pub(super) history: History<P>,
    pub(super) seen: Seen<P>,
    pub(super) steps: Mutex<FxHashMap<Input, Stepped<P>>>,
}

/// The observable part of a program's state.
pub(super) struct Seen<P: Program> {
    pub(super) digest: Option<Arc<str>>,
    pub(super) facts: P::Facts,
    pub(super) epoch: u64,
}

/// A history, represented by its last step and the effects of that step.
pub(super) struct History<P: Program> {
    me: ReplicaId,
    last: Cause<P>,
    effects: Arc<Output>,
}

enum Cause<P: Program> {
    Start(Boot),
    Step(&'static Local<P>, Input),
}

/// A second history with the digest of a known state.
pub(super) struct Merge<P: Program> {
    pub(super) history: History<P>,
    pub(super) into: &'static Local<P>,
    /// The number of steps that `into` had when this merge was last tested.
    pub(super) tested: usize,
}

pub(super) fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The result of the program's code, or the message of its panic.
pub(super) fn guarded<T>(code: impl FnOnce() -> T) -> Result<T, String> {
    silently(|| catch_unwind(AssertUnwindSafe(code))).map_err(|payload| message(&*payload))
}

/// A program that has just started, and the effects of its start.
pub(super) fn boot<P: Program>(config: &P::Config, (me, disk, now): &Boot) -> (P, Output) {
    let mut out = Output { now: *now, ..Output::default() };
    (P::start(config, *me, disk.as_deref(), &mut out), out)
}

/// The effects of one step of `program`.
pub(super) fn handle<P: Program>(program: &mut P, (now, event): &Input) -> Output {
    let mut out = Output { now: *now, ..Output::default() };
    program.handle(event, &mut out);
    out
}

impl<P: Program> Table<P> {
    /// The table of this program and configuration.
    pub(super) fn of(config: &P::Config) -> &'static Self {
        static TABLES: Mutex<Vec<&'static (dyn Any + Sync)>> = Mutex::new(Vec::new());
        let mut tables = locked(&TABLES);
        let mut own = tables.iter().filter_map(|table| (*table as &dyn Any).downcast_ref::<Self>());
        own.find(|table| table.config == *config).unwrap_or_else(|| {
            let table = Box::leak(Box::new(Self {
                config: config.clone(),
                boots: Mutex::default(),
                by_digest: Mutex::default(),
                merges: Mutex::default(),
                audited: Mutex::default(),
                defect: OnceLock::new(),
            }));
            tables.push(table);
            table
        })
    }

    pub(super) fn start(&'static self, boot: Boot) -> Stepped<P> {
        let mut boots = locked(&self.boots);
        let stepped = boots.entry(boot.clone()).or_insert_with(|| {
            let (program, effects) = guarded(|| self::boot(&self.config, &boot))?;
            let history = History { me: boot.0, last: Cause::Start(boot), effects: effects.into() };
            self.enter(history, &program)
        });
        stepped.clone()
    }

    /// Finds or adds the state of `program`, to which `history` has led.
    fn enter(&'static self, history: History<P>, program: &P) -> Stepped<P> {
        let (seen, effects) = (guarded(|| Seen::of(program))?, Arc::clone(&history.effects));
        let key = seen.digest.clone().map(|digest| (history.me, digest));
        let mut by_digest = locked(&self.by_digest);
        if let Some(into) = key.as_ref().and_then(|key| by_digest.get(key).copied()) {
            if seen != into.seen {
                let what =
                    format!("Their facts differ: {:?}, and {:?}", into.seen.facts, seen.facts);
                self.defect
                    .get_or_init(|| incomplete(&into.history.told(), &history.told(), &what));
            }
            locked(&self.merges).push(Merge { history, into, tested: 0 });
            return Ok((into, effects));
        }
        let local =
            &*Box::leak(Box::new(Local { table: self, history, seen, steps: Mutex::default() }));
        by_digest.extend(key.map(|key| (key, local)));
        Ok((local, effects))
    }

    /// Recreates a program by replaying `history`. Records a defect unless the digest is that of
    /// `seen` again.
    pub(super) fn revive(&self, history: &History<P>, seen: &Seen<P>) -> Result<P, String> {
        let replayed = self.replay(history).and_then(|program| {
            let digest = guarded(|| program.digest()).map_err(|panic| history.panicked(&panic))?;
            if digest.as_deref() == seen.digest.as_deref() {
                return Ok(program);
            }
            let told =
                |digest: Option<&str>| format!("has the digest {}", digest.unwrap_or("none"));
            Err(history.differs(&told(seen.digest.as_deref()), &told(digest.as_deref())))
        });
        replayed.inspect_err(|defect| _ = self.defect.get_or_init(|| defect.clone()))
    }

    /// Replays `history` on a new program. Fails if a step has different effects than the first
    /// time.
    fn replay(&self, history: &History<P>) -> Result<P, String> {
        let stepped = match &history.last {
            Cause::Start(boot) => guarded(|| self::boot(&self.config, boot)),
            Cause::Step(before, input) => {
                let mut program = self.replay(&before.history)?;
                guarded(|| handle(&mut program, input)).map(|effects| (program, effects))
            }
        };
        let (program, effects) = stepped.map_err(|panic| history.panicked(&panic))?;
        if effects != *history.effects {
            return Err(history.differs(&history.effects.to_string(), &effects.to_string()));
        }
        Ok(program)
    }
}

impl<P: Program> Local<P> {
    /// Returns the result of `input`. Panics are cached too, because the search repeats a step to
    /// build its trace.
    pub(super) fn step(&'static self, input: Input) -> Stepped<P> {
        let mut steps = locked(&self.steps);
        if let Some(known) = steps.get(&input) {
            return known.clone();
        }
        let stepped = self.table.revive(&self.history, &self.seen).and_then(|mut program| {
            let effects = guarded(|| handle(&mut program, &input))?.into();
            let last = Cause::Step(self, input.clone());
            self.table.enter(History { me: self.history.me, last, effects }, &program)
        });
        steps.insert(input, stepped.clone());
        stepped
    }
}

impl<P: Program> Seen<P> {
    pub(super) fn of(program: &P) -> Self {
        let digest = program.digest().map(Arc::from);
        Self { digest, facts: program.describe(), epoch: program.epoch() }
    }
}

impl<P: Program> PartialEq for Seen<P> {
    fn eq(&self, other: &Self) -> bool {
        (&self.digest, &self.facts, self.epoch) == (&other.digest, &other.facts, other.epoch)
    }
}

impl<P: Program> History<P> {
    /// Describes each step in a sentence.
    pub(super) fn told(&self) -> Vec<String> {
        let (mut steps, last) = match &self.last {
            Cause::Start((_, None, _)) => (Vec::new(), "starts".to_owned()),
            Cause::Start((_, Some(disk), _)) => {
                (Vec::new(), format!("starts from the disk {}", disk.escape_ascii()))
            }
            Cause::Step(before, (_, event)) => (before.history.told(), event.to_string()),
        };
        steps.push(self.sentence(&last));
        steps
    }

    pub(super) fn sentence(&self, predicate: &str) -> String {
        format!("Replica {} {predicate}", self.me.0)
    }

    fn panicked(&self, panic: &str) -> String {
        self.differs(&self.effects.to_string(), &format!("panics: {panic}"))
    }

    fn differs(&self, first: &str, second: &str) -> String {
        nondeterministic(&self.told(), first, second)
    }
}

/// The report on a history whose last step has had two results.
pub(super) fn nondeterministic(steps: &[String], first: &str, second: &str) -> String {
    format!(
        "the program is not deterministic. The same history ends in two ways:\n{}\
         In one run the replica {first}\nIn another run it {second}",
        numbered(steps)
    )
}

/// The report on two histories with one digest that differ in `what`.
pub(super) fn incomplete(first: &[String], second: &[String], what: &str) -> String {
    let (first, second) = (numbered(first), numbered(second));
    format!(
        "the digest is incomplete. Two histories have the same digest.\nThe first:\n{first}The second:\n{second}{what}"
    )
}

fn numbered(steps: &[String]) -> String {
    steps.iter().enumerate().map(|(at, step)| format!("  {:2}. {step}\n", at + 1)).collect()
}
