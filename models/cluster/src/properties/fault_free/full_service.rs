//! Repeats the clients' own kinds of requests at every replica, once the cluster has recovered. The
//! reference allows any refusal, so nothing else would notice a replica that refuses one session or
//! one operation for ever.

use std::mem::discriminant;

use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::{
    Operation, Outcome, Refusal, ReplicaId, RequestOptions, Token,
};

use super::{Answer, FaultFreeRun, recovery};
use crate::{Conditions, View};

/// Passes if the cluster cannot serve because it does not recover. Other properties check that.
pub(super) fn check<P: Protocol>(
    view: &View<'_, P>,
    mut fault_free: FaultFreeRun<'_, P>,
) -> Result<(), String> {
    let has_recovered = fault_free.recovered_server().is_some();
    let (rules, now) = (fault_free.rules, fault_free.view());
    if !(has_recovered
        || (rules.suffice)(&now, fault_free.side) && (rules.serves_unrecovered)(&now))
    {
        return Ok(());
    }
    // A replica may have to give up on a lost peer before it serves.
    fault_free.side.iter().for_each(|_| fault_free.time_out());
    // A session may rightly be refused if it has seen an update that only a lost machine had.
    let has_lost_machine = Conditions::of(view.environment(), view.clients()).lost() > 0;
    for (session, client) in view.history().sessions().iter().zip(view.client_states()) {
        let Some(key) = session.iter().rev().find_map(|it| it.operation.register()) else {
            continue;
        };
        if !has_lost_machine {
            fault_free.run.token = client.token;
            fault_free.run.terms = RequestOptions {
                context: client.contexts.get(key).cloned(),
                ..RequestOptions::default()
            };
        }
        fault_free.serve_everywhere(&Operation::Read { key: key.clone() })?;
    }
    (fault_free.run.token, fault_free.run.terms) = (Token::default(), RequestOptions::default());
    let mut kinds: Vec<&Operation> = Vec::new();
    for (_, record) in view.history().acknowledged_updates() {
        if kinds.iter().all(|it| discriminant(*it) != discriminant(&record.operation)) {
            kinds.push(&record.operation);
            fault_free.serve_everywhere(&record.operation)?;
        }
    }
    // These updates have to reach all replicas, too.
    if has_recovered { recovery(&mut fault_free) } else { Ok(()) }
}

impl<P: Protocol> FaultFreeRun<'_, P> {
    fn serve_everywhere(&mut self, operation: &Operation) -> Result<(), String> {
        self.side.iter().try_for_each(|replica| {
            let served = self.serve_at(operation, replica).map_err(|answer| {
                format!("the faults have ended, but {replica} fails to {operation} ({answer})")
            });
            self.concluded(served)
        })
    }

    fn serve_at(&mut self, operation: &Operation, replica: ReplicaId) -> Result<(), Answer> {
        let is_about_data = |it: &Outcome| match it {
            // A stock may have run out.
            Outcome::Refused(Refusal::Unavailable) => {
                matches!(operation, Operation::Add { amount, .. } if *amount < 0)
            }
            Outcome::Refused(refusal) => matches!(
                refusal,
                Refusal::NotLeader { .. }
                    | Refusal::NotANumber
                    | Refusal::OutOfRange
                    | Refusal::AnotherKind
            ),
            _ => false,
        };
        self.succeed_at(operation, replica).or_else(|answer| {
            if answer.0.as_ref().is_some_and(is_about_data) { Ok(()) } else { Err(answer) }
        })
    }
}
