//! Specifies the time of day that scripts see. A client asks the leader to log it, and then reads
//! it.
//!
//! The logged time is that of some wall clock, and is no older than the request. It never goes
//! back, even after a failover, as long as all wall clocks agree within a second. A request may
//! raise it by up to a second.

use holdfast_contract::vocabulary::{Operation, Outcome};

use crate::call::{Call, is_read};
use crate::model::{Freshness, Verdict};
use crate::register::{Register, number};
use crate::ttl::Ticks;

/// Microseconds in a tick, and in a second.
const TICK: Ticks = 1_000;
const SECOND: Ticks = 1_000_000;

/// Checks the times that transactions have read. Those that write have a snapshot with the
/// freshness `of_updates`, and the others `of_reads`.
pub(crate) fn check(calls: &[Call<'_>], of_reads: Freshness, of_updates: Freshness) -> Verdict {
    let mut reads = calls.iter().filter_map(|call| Some((call, found(call)?))).peekable();
    let never_goes_back = reads.peek().is_some() && never_goes_back(calls);
    for (read, time) in reads {
        if time > wall_clocks(read.timing.ended, read).1 + SECOND {
            return read.is_wrong(format!("the time {time} is ahead of every wall clock"));
        }
        let freshness = if is_read(read.operation) { of_reads } else { of_updates };
        let floors = calls.iter().filter(|it| it.has_succeeded() && read.includes(it, freshness));
        let floor = |earlier: &Call<'_>| {
            let slowest = wall_clocks(earlier.timing.began, earlier).0;
            let raised = least(earlier).filter(|it| *it <= slowest + SECOND).max(found(earlier));
            least(earlier).map(|_| slowest).max(raised.filter(|_| never_goes_back))
        };
        if let Some(floor) = floors.filter_map(floor).max().filter(|it| *it > time) {
            return read.is_wrong(format!(
                "the time had already reached {floor}, and went back to {time}"
            ));
        }
    }
    Verdict::Allowed
}

/// Whether no logged time can be deleted, or be more than a second ahead of a later leader's clock.
fn never_goes_back(calls: &[Call<'_>]) -> bool {
    let answered = calls.iter().filter(|it| it.outcome.is_some());
    let end = answered.map(|it| it.timing.ended).max().unwrap_or_default();
    calls.iter().all(|call| {
        let (slowest, fastest) = wall_clocks(call.timing.began, call);
        let is_near = |time| time <= slowest + SECOND;
        let is_ignored = |time| time > wall_clocks(end, call).1 + SECOND;
        *call.operation != Operation::Clear
            && is_near(fastest)
            && least(call).is_none_or(|it| is_near(it) || is_ignored(it))
    })
}

/// What the slowest and the fastest wall clock show at `time`, in microseconds.
const fn wall_clocks(time: Ticks, call: &Call<'_>) -> (Ticks, Ticks) {
    let (slowest, fastest) = call.timing.wall_clocks;
    ((time + slowest) * TICK, (time + fastest) * TICK)
}

/// The time that `call` asks the leader to log at least, if it is a request for the time.
fn least(call: &Call<'_>) -> Option<Ticks> {
    let Operation::Transact { writes, .. } = call.operation else { return None };
    let (_, least) =
        writes.iter().rfind(|(name, _)| Register::of(name) == Register::TimeRequest)?;
    Some(least.as_ref().and_then(number).unwrap_or_default().into())
}

/// The time that `call` has read, if any.
fn found(call: &Call<'_>) -> Option<Ticks> {
    let (Operation::Transact { reads, .. }, Outcome::Transacted(values)) =
        (call.operation, call.outcome?)
    else {
        return None;
    };
    let at = reads.iter().position(|name| Register::of(name) == Register::TimeOfDay)?;
    number(values.get(at)?.as_ref()?).map(Ticks::from)
}
