//! Keeps `shapes.txt` complete. That file lists the kinds of input that nodes give to each state
//! machine, and `check` has to deliver them all. So a new feature of the gateway cannot bypass the
//! model checker.

use std::cell::RefCell;
use std::collections::BTreeSet;

use holdfast_laws::shape::{listed, shapes};
use holdfast_models::protocol::{Input, Protocol, Readings};
use holdfast_models::settings::Deployment;

use super::subject::Subject;

thread_local! {
    /// The shapes of the run on this thread.
    static GIVEN: RefCell<BTreeSet<String>> = RefCell::default();
}

pub(crate) fn note<P: Protocol>(input: &Input<P>, readings: Readings) {
    GIVEN.with_borrow_mut(|given| given.extend(shapes(input, readings)));
}

pub(crate) fn forget() {
    GIVEN.take();
}

/// The violation in words, if a run of a checked design has given shapes that the file lacks.
pub(crate) fn unlisted<P: Subject>(policy: &P) -> Option<String> {
    let (mut given, protocol) = (GIVEN.take(), P::PROTOCOL);
    if Deployment::<P>::of().unchecked(policy).is_some() {
        return None;
    }
    listed(include_str!("shapes.txt"), protocol).for_each(|it| _ = given.remove(it));
    let lines = Vec::from_iter(given).join("\n");
    (!lines.is_empty()).then(|| format!("new shapes: add these to impl/tests/simulation/shapes.txt, and let `check` draw them\n[{protocol}]\n{lines}\n"))
}
