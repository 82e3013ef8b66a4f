//! Which actions of the theorem a step of the chain takes. The theorem says whether they are allowed.

use std::sync::LazyLock;

use holdfast::prelude::*;
use holdfast::prove::refinement::{Refinement, Side};

use crate::proof::{CHAIN, Entry, Replica};
use crate::protocol::Chain;

static ACTIONS: LazyLock<Result<Refinement, String>> = LazyLock::new(|| Refinement::of(&CHAIN, &["stored"]));

pub const REFINES_THE_PROOF: Property<Chain> = Property::refinement(|view| view.every_step(allows));

fn allows(step: &Handled<'_, Chain>) -> Result<(), String> {
    let mut account = ACTIONS.as_ref()?.account(step.is_told);
    let links = Vec::from_iter((0..step.protocol.replicas).map(|id| account.thing::<Replica>(ReplicaId(id))));
    for (at, nearer) in links.iter().enumerate() {
        links[at + 1..].iter().for_each(|other| account.show(Side::Before, "before", &[*nearer, *other]));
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
    account.judge(me)
}
