//! Replays recorded cases, and compares what the current code does with what was recorded.

use holdfast_contract::vocabulary::{ReplicaId, Timestamp};

use crate::vectors::case::{Case, Output, Recorder};
pub use crate::vectors::replica::Halt;
use crate::vectors::replica::{Event, Machine, Observed, Replica};
use crate::vectors::specification::Specification;

/// The result of replaying a case.
#[derive(Clone, Debug)]
pub struct Replayed {
    /// The case with the outputs of the current code. It ends before the first step that is
    /// impossible or panics.
    pub case: Case,
    /// A step that panics, or else the first that differs. Later steps follow from another state,
    /// so their differences say little.
    pub change: Option<Change>,
}

/// A step that differs from its record.
#[derive(Clone, Debug)]
pub struct Change {
    /// The index of the step in its case.
    pub step: usize,
    /// What the replica does today.
    pub today: Result<Output, Halt>,
}

/// Gives the inputs of `recorded` to today's code.
#[must_use]
pub fn replay(specification: &Specification, recorded: &Case) -> Replayed {
    let mut case = Case { header: recorded.header.clone(), steps: Vec::new() };
    let (mut recorder, mut change) = (Recorder::new(specification), None);
    let ended = run(specification, recorded, &mut |at, (event, now, observed)| {
        let (mut step, old) = (recorder.step(&event, now, &observed), &recorded.steps[at]);
        step.rules.clone_from(&old.rules);
        step.eager.clone_from(&old.eager);
        if step.output != old.output && change.is_none() {
            change = Some(Change { step: at, today: Ok(step.output.clone()) });
        }
        case.steps.push(step);
    });
    // Handlers are total, so a panic counts even after an earlier difference.
    if let Some(halt) =
        ended.err().filter(|halt| change.is_none() || matches!(halt, Halt::Panicked(_)))
    {
        change = Some(Change { step: case.steps.len(), today: Err(halt) });
    }
    if change.is_some() {
        case.update_header(specification);
    }
    Replayed { case, change }
}

type Taken = (Event, Timestamp, Observed);

/// Calls `each` after every step of `case`, with its index.
pub(crate) fn run(
    specification: &Specification,
    case: &Case,
    each: &mut dyn FnMut(usize, Taken),
) -> Result<Machine, Halt> {
    let machine = specification.machine(&case.header.configuration);
    let machine = machine
        .map_err(|misfit| Halt::Impossible(format!("its settings are refused ({misfit})")))?;
    if case.header.me.0 >= machine.replicas() {
        return Err(Halt::Impossible(format!("its cluster has no {}", case.header.me)));
    }
    let mut replica = Replica::new(&machine, case.header.me);
    for (at, step) in case.steps.iter().enumerate() {
        let event = step.input.event(specification);
        let event = event
            .map_err(|error| Halt::Impossible(format!("the input cannot be read ({error})")))?;
        let observed = replica.take(&event, step.now)?;
        each(at, (event, step.now, observed));
    }
    Ok(machine)
}

/// A case that is decoded, so that it can be replayed quickly with one mutant after another.
pub struct Prepared {
    machine: Machine,
    me: ReplicaId,
    steps: Vec<Taken>,
}

impl Prepared {
    /// Records what the code does with the inputs of `case`. No mutant may be active.
    ///
    /// # Errors
    /// If a step has no output.
    pub fn new(specification: &Specification, case: &Case) -> Result<Self, Halt> {
        let mut steps = Vec::new();
        let machine = run(specification, case, &mut |_, taken| steps.push(taken))?;
        Ok(Self { machine, me: case.header.me, steps })
    }

    /// Replays the case lazily, and yields for each step whether its output is unchanged.
    pub fn steps(&self) -> impl Iterator<Item = bool> {
        let mut replica = Replica::new(&self.machine, self.me);
        self.steps
            .iter()
            .map(move |(event, now, observed)| replica.take(event, *now).as_ref() == Ok(observed))
    }
}
