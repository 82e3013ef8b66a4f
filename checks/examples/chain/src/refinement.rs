//! Maps each step of a replica to actions of the abstract model in `proof.rs`, so that the checker
//! can test whether the proof allows the step.

use std::sync::LazyLock;

use holdfast::prelude::*;
use holdfast::prove::refinement::{Refinement, Side};

use crate::proof::{CHAIN, Entry, Replica};
use crate::protocol::{Chain, Disk, Reads};

static ACTIONS: LazyLock<Result<Refinement, String>> =
    LazyLock::new(|| Refinement::of(&CHAIN, &["stored"]));

const REFINES_THE_PROOF: Property<Chain> = Property::refinement(|view| view.every_step(allows));

const CHAIN_OF_THREE: Chain = Chain { replicas: 3, reads: Reads::TailOnly, disk: Disk::Synced };
const TWO_WRITES: &[Client] = &[client(&[write("x", "1", 0)]), client(&[write("x", "2", 0)])];

pub const REFINEMENT: Section<Chain> = scenarios! { "Refinement";
    "steps-are-those-of-the-theorem"
        "Does the theorem allow every step of a chain that syncs?"
        CHAIN_OF_THREE, Environment::CALM, TWO_WRITES;
        reached Property::EVERY_CLIENT_IS_DONE;
        holds REFINES_THE_PROOF;

    "cached-is-not-stored"
        "Does the theorem allow a replica to pass on what it has not synced?"
        Chain { disk: Disk::Cached, ..CHAIN_OF_THREE }, Environment::CALM.with_unclean_crashes(1), TWO_WRITES;
        reached Property::EVERY_CLIENT_IS_DONE;
        violated REFINES_THE_PROOF 2;
};

pub fn allows(step: &Handled<'_, Chain>) -> Result<(), String> {
    let mut account = ACTIONS.as_ref()?.account(step.is_told);
    let links = Vec::from_iter(
        (0..step.protocol.replicas).map(|id| account.thing::<Replica>(ReplicaId(id))),
    );
    for (at, nearer) in links.iter().enumerate() {
        links[at + 1..]
            .iter()
            .for_each(|other| account.show(Side::Before, "before", &[*nearer, *other]));
    }
    let (me, entry) = (links[usize::from(step.me.0)], account.thing::<Entry>("the write"));
    let heard = match step.input {
        Some(Input::Message { message, .. }) => Some(message),
        Some(Input::Request { .. } | Input::Timeout(_)) | None => None,
    };
    if let Some(write) = heard.or(step.sent.first().map(|(_, write)| write)) {
        if heard.is_some() {
            account.show(Side::Before, "passed", &[me, entry]);
        }
        account.take(if heard.is_some() { "store" } else { "take" }, &[me, entry]);
        if step.after.disk.synced.as_ref().is_some_and(|disk| disk.holds(write)) {
            account.show(Side::After, "stored", &[me, entry]);
        }
    }
    for (to, _) in step.sent {
        account.take("pass", &[me, links[usize::from(to.0)], entry]);
    }
    if step.replies.iter().any(|(_, reply)| reply.outcome == Outcome::Done) {
        account.take("acknowledge", &[me, entry]);
    }
    if step.is_obliged && step.sent.is_empty() && step.replies.is_empty() {
        links.iter().for_each(|next| account.omit("pass", &[me, *next, entry]));
        account.omit("acknowledge", &[me, entry]);
    }
    account.judge(me)
}
