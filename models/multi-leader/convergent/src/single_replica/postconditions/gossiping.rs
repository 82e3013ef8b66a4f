//! Postconditions of the steps in which a replica exchanges single updates with its peers.

use holdfast_cluster::demand;
use holdfast_contract::vocabulary::{Context, ReplicaId};

use super::{Postconditions, Verdict};
use crate::{Delivery, Event, Message, Propagation};

impl Postconditions<'_> {
    /// It applies exactly the updates that are due, and keeps the others while it has room.
    pub(super) fn delivers(&self, events: &[Event]) -> Verdict {
        let Self { policy, was, is, .. } = *self;
        let (earlier, delivered) = (&was.durable.delivered, &is.durable.delivered);
        let is_due = |event: &Event, delivered: &Context| match policy.delivery {
            Delivery::Any => true,
            Delivery::Fifo => event.dot.counter <= delivered.counter(event.dot.replica) + 1,
            Delivery::Causal => event.past.is_subset(delivered),
        };
        let may_overflow =
            policy.batch <= 2 && was.waiting.len() + events.len() > policy.batch.into();
        // A merged state lets no update go on.
        let waiting = was.waiting.values().filter(|_| earlier != delivered);
        for event in events.iter().chain(waiting).filter(|it| !earlier.contains(it.dot)) {
            let is_applied = delivered.contains(event.dot);
            let is_dropped =
                !is_applied && [was, is].iter().all(|it| !it.waiting.contains_key(&event.dot));
            if is_dropped && may_overflow && !is_due(event, earlier) {
                continue;
            }
            demand(
                is_applied == is_due(event, delivered)
                    && is_applied != (is.waiting.get(&event.dot) == Some(event)),
                "apply exactly the updates that are ready to be applied",
            )?;
            if is_applied {
                let last = is.durable.answered.get(&event.author.client).map(|it| it.request);
                let is_noted =
                    last >= Some(event.author.request) && event.past.is_subset(&is.durable.seen);
                demand(
                    is_noted && is.durable.events.get(&event.dot) == Some(event),
                    "record an update, and keep it for other replicas",
                )?;
            }
        }
        demand(earlier != delivered || was.durable == is.durable, "apply an update once")
    }

    pub(super) fn gossips(&self) -> Verdict {
        let Self { step, policy, is, .. } = *self;
        let is_told = match policy.propagation {
            Propagation::Events => {
                let sources = policy.ids().filter(|id| policy.neighbours(*id).contains(step.me));
                step.tells(sources, &Message::Have(is.durable.delivered.clone()))
            }
            Propagation::States => {
                step.tells(policy.neighbours(step.me).iter(), &Message::State(is.durable.told()))
            }
        };
        demand(is_told, "report which updates it has")
    }

    /// It sends a receiver updates that bring it forward, and keeps exactly those that one may
    /// lack.
    pub(super) fn repeats(&self, from: ReplicaId, theirs: &Context) -> Verdict {
        let Self { step, policy, was, is } = *self;
        let receivers = policy.neighbours(step.me);
        if !receivers.contains(from) {
            return Ok(());
        }
        let mut known = was.known.get(&from).cloned().unwrap_or_default();
        known.merge(theirs);
        let has = |id, dot| {
            if id == from {
                known.contains(dot)
            } else {
                was.known.get(&id).is_some_and(|it| it.contains(dot))
            }
        };
        let kept =
            was.durable.events.iter().filter(|(dot, _)| !receivers.iter().all(|id| has(id, **dot)));
        demand(
            kept.eq(is.durable.events.iter()) && is.known.get(&from) == Some(&known),
            "keep exactly the updates that a receiver may lack",
        )?;
        let sent: Vec<_> = step
            .sent_to(from)
            .flat_map(|it| if let Message::Events(events) = it { &events[..] } else { &[] })
            .collect();
        sent.iter().for_each(|event| known.insert(event.dot));
        let is_useful = |it: &Event| {
            !theirs.contains(it.dot)
                && (policy.delivery != Delivery::Causal || it.past.is_subset(&known))
        };
        let is_due = was.durable.events.iter().any(|(_, it)| is_useful(it));
        demand(
            sent.iter().all(|it| is_useful(it))
                && is_due != sent.is_empty()
                && sent.len() <= policy.batch.into(),
            "send the updates that a receiver lacks and can apply",
        )
    }
}
