//! The three invariants of replication. Each is one predicate for all protocols.
//!
//! A predicate asks the running code. It takes a reachable state, loses the messages in flight, and
//! lets the replicas run without further faults until they have settled. That run is the
//! [fault-free period](super). The predicate then reads as a client would, and
//! [the reference](holdfast_reference::missing_update) says whether an update is missing.

use holdfast_contract::protocol::Protocol;
use holdfast_contract::settings::limits;
use holdfast_contract::vocabulary::{Key, Outcome};
use holdfast_reference::updated_keys;

use super::named;
use super::pause::{Pause, Reads};
pub use super::probe::Replicated;
use super::probe::{KEYS, Probe, passes};
use crate::properties::view::{Check, CopyOf, Rules};
use crate::{Property, Role, View};

/// The name of [`Property::NO_ACKNOWLEDGED_WRITE_IS_LOST`], and what it says.
pub const DURABILITY: (&str, &str) = (
    limits::DURABILITY,
    "Once faults end, reads show each acknowledged update, or one that may replace it. If no \
     replica answers, a surviving disk holds it.",
);

fn no_acknowledged_write_is_lost<P: Protocol>(probe: &Probe<'_, P>) -> Result<(), String> {
    for settled in probe.settle_all().iter() {
        for key in &probe.keys {
            match probe.read(settled, key) {
                Reads::Complete { .. } => {}
                // A replica cannot catch up while too few others run.
                Reads::Miss(..)
                    if probe.is_stalled(settled, key) && probe.hidden(settled, key).is_none() => {}
                Reads::Miss(_, update, read) => {
                    return probe.fails(&read, format!("Lost: {update}"));
                }
                Reads::Unanswered(read) => {
                    if let Some(update) = probe.hidden(settled, key) {
                        return probe.fails(read.as_ref().unwrap_or(settled), format!(
                            "Lost: \"{update}\" was acknowledged, but no replica answers, and no \
                             surviving disk holds it"
                        ));
                    }
                }
            }
        }
    }
    Ok(())
}

/// The name of [`Property::QUORUMS_INTERSECT`], and what it says.
pub const INTERSECTION: (&str, &str) = (
    limits::INTERSECTION,
    "Every set of replicas that can serve while cut off from the others shows each acknowledged \
     update. A set serves if it accepts a write or answers a quorum read. A local read may lag \
     at a replica that the write does not need.",
);

fn quorums_intersect<P: Protocol>(probe: &Probe<'_, P>) -> Result<(), String> {
    let sides = probe.periods.settle_each_side();
    for key in &probe.keys {
        let reads: Vec<_> = sides.iter().map(|side| probe.read(side, key)).collect();
        // An update that no set shows is lost, whatever the quorums are. For example, a skewed
        // clock may have ordered it before an older write. A set that shows a later, unanswered
        // write instead says nothing either way.
        let is_shown = reads.iter().any(|it| matches!(it, Reads::Complete { is_certain: true }));
        let is_kept = || sides.last().is_some_and(|all| probe.hidden(all, key).is_none());
        // A local read may lag at a replica that is no part of the write quorum. If the others can
        // write without that replica, they are tested as a set of their own.
        let writes_with = |side: &Pause<P>, replica| {
            let mut others =
                sides.iter().filter(|it| it.state.side == side.state.side.without(replica));
            probe.write(side, key).is_ok() && others.all(|it| probe.write(it, key).is_err())
        };
        for (side, reads) in sides.iter().zip(reads) {
            match reads {
                Reads::Miss(_, update, read) if is_shown && probe.data.has_read_quorums => {
                    return probe.fails(&read, format!("Disjoint quorums: {update}"));
                }
                Reads::Miss(at, update, read) if is_shown && writes_with(side, at) => {
                    // The trace shows both requests, unless the read has got in the write's way.
                    let why = format!("Disjoint quorums: {update}");
                    return match probe.write(&read, key) {
                        Ok(both) => probe.fails(&both, why + ", and a write then succeeds"),
                        Err(_) => probe.fails(&read, why),
                    };
                }
                Reads::Unanswered(_) => {
                    if let Some(update) = probe.hidden(side, key).filter(|_| is_kept())
                        && let Ok(write) = probe.write(side, key)
                    {
                        let why = format!(
                            "Disjoint quorums: \"{update}\" was acknowledged, but a write then \
                             succeeds with only {}, where no disk holds it",
                            named(side.state.side)
                        );
                        return probe.fails(&write, why);
                    }
                }
                Reads::Miss(..) | Reads::Complete { .. } => {}
            }
        }
    }
    Ok(())
}

/// The name of [`Property::REPLICAS_CONVERGE_WHEN_CALM`], and what it says.
pub const CONVERGENCE: (&str, &str) = (
    limits::CONVERGENCE,
    "Once faults end, all copies of a key become equal in a few fault-free schedules, which begin \
     by losing the messages in flight.",
);

fn replicas_converge<P: Protocol>(probe: &Probe<'_, P>) -> Result<(), String> {
    probe.settle_all().iter().try_for_each(|settled| {
        let compare =
            || copies_are_equal(&probe.periods.resume(settled).view(), probe.data.copy).err();
        let difference =
            probe.periods.recall(|it| &it.differences, || settled.state.clone(), compare);
        difference.map_or(Ok(()), |why| probe.fails(settled, why))
    })
}

fn copies_are_equal<P: Protocol>(view: &View<'_, P>, copy: CopyOf<P>) -> Result<(), String> {
    for key in updated_keys(view.history()) {
        let mut copies = view.ids().filter_map(|id| Some((id, visible(copy(view, id, &key)?))));
        if let Some((one, first)) = copies.next()
            && let Some((other, second)) = copies.find(|(_, it)| *it != first)
        {
            return Err(format!("Diverged: {key} stays {first} at {one}, and {second} at {other}"));
        }
    }
    Ok(())
}

/// What a client can see of a copy. A tombstone equals a key that was never written.
fn visible(versions: Vec<Outcome>) -> Outcome {
    let mut values = Vec::new();
    for version in versions {
        match version {
            Outcome::Found(value) => values.extend(value),
            Outcome::Elements(elements) if elements.is_empty() => {}
            collection => return collection,
        }
    }
    values.sort();
    values.dedup();
    if values.len() > 1 { Outcome::Siblings(values) } else { Outcome::Found(values.pop()) }
}

impl<P: Replicated> Property<P> {
    /// See [`DURABILITY`].
    pub const NO_ACKNOWLEDGED_WRITE_IS_LOST: Self =
        Self::invariant(DURABILITY.0, DURABILITY.1, |view| passes(view, Check::Durability))
            .with_role(Role::SharedInvariant);

    /// See [`INTERSECTION`].
    pub const QUORUMS_INTERSECT: Self =
        Self::invariant(INTERSECTION.0, INTERSECTION.1, |view| passes(view, Check::Intersection))
            .with_role(Role::SharedInvariant);

    /// Convergence as a liveness property. Its scenario has to let replicas retransmit.
    pub const REPLICAS_CONVERGE: Self = Self::eventually(
        CONVERGENCE.0,
        "Once faults end, all copies of a key become equal in every fair schedule.",
        |view| copies_are_equal(view, P::copy).is_ok(),
    );

    /// Convergence where the search of every fair schedule is too large. See [`CONVERGENCE`].
    pub const REPLICAS_CONVERGE_WHEN_CALM: Self =
        Self::invariant(CONVERGENCE.0, CONVERGENCE.1, |view| passes(view, Check::Convergence))
            .with_role(Role::SharedInvariant);

    /// The three invariants, in the forms that suit any scenario.
    pub const INVARIANTS: &'static [Self] = &[
        Self::NO_ACKNOWLEDGED_WRITE_IS_LOST,
        Self::QUORUMS_INTERSECT,
        Self::REPLICAS_CONVERGE_WHEN_CALM,
    ];
}

pub(super) fn check<P: Protocol>(
    view: &View<'_, P>,
    rules: &Rules<P>,
    check: Check,
) -> Result<(), String> {
    let updated = || Probe::new(view, rules, updated_keys(view.history()));
    let all = || Probe::new(view, rules, KEYS.map(Key::from).into());
    match check {
        Check::Durability => no_acknowledged_write_is_lost(&updated()),
        Check::Intersection => quorums_intersect(&updated()),
        Check::Convergence => replicas_converge(&updated()),
        Check::EveryKeyIsWritable => all().require_writable(KEYS.len()),
        Check::SomeKeyIsWritable => all().require_writable(1),
    }
}
