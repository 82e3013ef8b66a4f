//! Describes messages, timeouts and changes of state in words, for the model checker's traces and
//! sequence diagrams.

use super::predicates::{leads_to, memories};
use super::properties::ACKNOWLEDGED_TRANSACTIONS_ARE_REMEMBERED;
use crate::{Certification, Message, Replica, Timer};
use holdfast_cluster::answers::Specified;
use holdfast_cluster::{
    Description, Item, Narrate, Property, View, Violation, derived_kinds, named,
};
use holdfast_contract::vocabulary::{Author, Operation, ReplicaId, StateMachine};
use holdfast_single_leader::{PersistentState, SingleLeader};

impl Narrate for Certification {
    derived_kinds!();

    const RESTATEMENTS: &'static [Property<Self>] = super::restatements::ALL;
    const ALL_GUARANTEES: &'static [holdfast_cluster::ProtocolGuarantee<Self>] = Self::GUARANTEES;
    const SHARED_INVARIANTS: &'static [Property<Self>] = Property::INVARIANTS;
    const SHARED_LIVENESS: Option<Property<Self>> = Some(Property::REPLICAS_CONVERGE);
    fn message(message: &Message) -> String {
        match message {
            Message::Log(message) => SingleLeader::message(message),
            Message::Submit(author, executed) => {
                let operation = Operation::Certify(Box::new(executed.clone()));
                format!("{operation}, for {}", requested(*author))
            }
            Message::End(author) => format!("where does the log end, for {}?", requested(*author)),
            Message::EndsAt(author, position) => {
                format!("the log ends at {position}, for {}", requested(*author))
            }
        }
    }

    fn timeout(timer: Timer) -> String {
        match timer {
            Timer::Log(timer) => SingleLeader::timeout(timer),
            Timer::Repeat => "repeats unanswered messages".to_owned(),
        }
    }

    fn describe(&self, replica: &Replica) -> Description {
        let shown = replica.copy().into_iter().flat_map(|copy| copy.exposed.registers());
        let submitted =
            replica.pending.keys().map(|author| Item::new(requested(*author)).tentative(true));
        self.log
            .describe(&replica.log)
            .with_items("submitted", submitted)
            .with_items("shows", shown.map(|(key, value)| Item::new(format!("{key} = {value}"))))
    }

    fn describe_durable(&self, durable: &PersistentState) -> Description {
        self.log.describe_durable(durable)
    }

    fn refusal(
        &self,
        before: &Replica,
        from: ReplicaId,
        message: &Message,
        after: &Replica,
    ) -> Option<String> {
        let Message::Log(message) = message else { return None };
        Narrate::refusal(&self.log, &before.log, from, message, &after.log)
    }

    fn change(&self, before: Option<&Replica>, after: &Replica) -> Vec<String> {
        let mut told = self.log.change(before.map(|before| &before.log), &after.log);
        let stores = before.and_then(Replica::copy).zip(after.copy());
        if let Some((was, is)) = stores {
            told.extend(decided(&was.exposed, &is.exposed));
        }
        for author in after.pending.keys() {
            if before.is_none_or(|before| !before.pending.contains_key(author)) {
                told.push(format!("has executed {}", requested(*author)));
            }
        }
        for author in after.asked.keys() {
            if before.is_none_or(|before| !before.asked.contains_key(author)) {
                told.push(format!(
                    "holds back {} until the log has been applied far enough",
                    requested(*author)
                ));
            }
        }
        told
    }

    fn title(&self, replica: ReplicaId) -> String {
        self.log.title(replica)
    }

    fn violation(property: &str, view: &View<'_, Self>) -> Option<Violation> {
        if property != ACKNOWLEDGED_TRANSACTIONS_ARE_REMEMBERED.name {
            return holdfast_cluster::fault_free::violation(property, view);
        }
        let mut updates = view.history().acknowledged_updates();
        let (_, update) = updates.find(|(id, record)| {
            !memories(view).any(|durable| leads_to(durable, *id, record.outcome()))
        })?;
        let update = named(&update.operation);
        let what = format!("Lost: {update} was acknowledged, and no replica has it");
        let why = "every replica that had them lost what it had not synced";
        Some(Violation { what, why: Some(why.to_owned()) })
    }
}

/// Transactions that readers see decided in `after` and not in `before`, and the registers that
/// changed.
fn decided(before: &StateMachine, after: &StateMachine) -> Vec<String> {
    let difference = before.difference(after);
    let clients = difference.clients.into_iter().filter_map(|(client, last)| {
        let last = last?;
        let author = Author { client, request: last.request };
        Some(format!("decides {}: {}", requested(author), last.outcome))
    });
    let registers = difference.registers.into_iter().map(|(key, content)| match content {
        Some(content) => format!("shows {key} = {}", content.value),
        None => format!("shows nothing at {key}"),
    });
    clients.chain(registers).collect()
}

fn requested(author: Author) -> String {
    format!("request {} of client {}", author.request.0, author.client.0)
}
