//! Checks the values in replies to clients. In the theorems, a reply only names an entry. The value
//! that the client must receive is determined by the log up to that entry.

use holdfast_cluster::Handled;
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{ClientId, Command, Operation, Outcome, Reply};

use super::Machine;
use crate::check::predicates::replay;
use crate::{Durable, SingleLeader};

/// Whether the reply to an update has the outcome and the position of its entry.
pub(super) fn of_update(is: Machine<'_>, client: ClientId, reply: &Reply) -> Result<(), String> {
    let Durable { log, .. } = is.durable;
    let store = replay(is.durable, reply.token.0.clamp(log.base().position, log.last_position()));
    match store.answered(client).filter(|it| it.request == reply.request) {
        Some(logged) if logged.outcome != reply.outcome => Err(differs(reply, &logged.outcome)),
        Some(logged) if logged.token == reply.token => Ok(()),
        Some(_) | None => Err(format!(
            "it answers with position {}, but the request is not at that position",
            reply.token.0
        )),
    }
}

/// Whether the reply to a read has the result of `operation` on the store that it names.
pub(super) fn of_read(is: Machine<'_>, operation: &Operation, reply: &Reply) -> Result<(), String> {
    let Durable { log, .. } = is.durable;
    let store = replay(is.durable, reply.token.0.clamp(log.base().position, log.last_position()));
    let (_, outcome) = store.after(operation);
    // A condition on an absent key also holds if no entry since has written that key. Entries may
    // have been compacted since the request arrived, so this check cannot see a handler that
    // ignores compacted ones.
    let mut relaxed = operation.clone();
    if let Operation::Transact { unchanged, .. } = &mut relaxed {
        let absent = unchanged.iter_mut().filter(|(key, _)| store.read(key).is_none());
        absent.for_each(|(_, since)| *since = log.base().position.max(*since));
    }
    store.discount_deletions(&is.durable.snapshot, log, &mut relaxed);
    let is_right = outcome == reply.outcome || store.after(&relaxed).1 == reply.outcome;
    if is_right { Ok(()) } else { Err(differs(reply, &outcome)) }
}

/// Whether the entry of the request that has arrived, if there is one, writes what the client has
/// asked for.
pub(super) fn holds_the_request(
    step: &Handled<'_, SingleLeader>,
    is: Machine<'_>,
) -> Result<(), String> {
    let Some(Input::Request { from, request: asked }) = step.input else { return Ok(()) };
    // A leader may move the conditions of a transaction forward, and settles deadlines.
    let is_rewritten =
        |logged: &Operation| matches!(logged, Operation::Transact { .. } | Operation::Certify(_));
    let differs = is.durable.log.iter().any(|(_, entry)| match &entry.command {
        Command::Update { client, request, operation } => {
            (client, *request) == (from, asked.id)
                && *operation != asked.operation
                && !is_rewritten(operation)
        }
        Command::NewEpoch => false,
    });
    if differs {
        Err("it appends an operation that differs from the one that the client requested"
            .to_owned())
    } else {
        Ok(())
    }
}

fn differs(reply: &Reply, outcome: &Outcome) -> String {
    format!(
        "it answers \"{}\", and the log up to position {} gives \"{outcome}\"",
        reply.outcome, reply.token.0
    )
}
