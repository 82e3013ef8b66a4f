//! Defines what must be true after each step in the single-replica check (its postconditions). That
//! check runs one replica in isolation. The postconditions cover the requirements of the
//! specification that the safety theorem leaves out: which values are written, which transactions
//! wait, which messages are resent, and the whole of recovery.

mod coordinating;
mod participating;
mod recovering;

use holdfast_cluster::{Handled, demand};
use holdfast_contract::protocol::Input;

use crate::{Durable, Locking, Replica, Timer};

type Verdict = Result<(), String>;

/// A step of a replica that runs before and after it.
struct Postconditions<'a> {
    step: &'a Handled<'a, Locking>,
    was: &'a Replica,
    is: &'a Replica,
}

/// Whether `step` does what the rules demand, with any settings of nodes.
pub(super) fn are_done(step: &Handled<'_, Locking>) -> Verdict {
    let Some(process) = &step.after.process else { return Ok(()) };
    let is = &*process.replica;
    // A time that it has only seen need not last.
    let is_synced = |disk: &Durable| Durable { time: disk.time, ..is.durable.clone() } == *disk;
    demand(step.after.disk.synced.as_deref().is_some_and(is_synced), "sync its state")?;
    let mut timers = step.others().iter().map(Timer::Silence).chain([Timer::Repeat]);
    demand(timers.all(|it| process.timers.contains(&it)), "keep its timers armed")?;
    let Some((was, is)) = step.replicas() else { return recovering::asks(step, is) };
    let postconditions = Postconditions { step, was, is };
    if let Some(Input::Message { from, .. }) = step.input {
        demand(step.armed.contains(&Timer::Silence(*from)), "record that the sender is alive")?;
    }
    postconditions.helps()?;
    if let Some(nonce) = was.durable.recovering {
        return postconditions.recovers(nonce);
    }
    postconditions.participates()?;
    postconditions.coordinates()
}
