//! Narrates the fault-free period in which a property fails.
//!
//! Such a property is violated in a state of the search, but the failover and the failing request
//! happen later, inside the predicate. This module evaluates the predicate once more, and keeps the
//! steps that matter: a request, its answer, a step that visibly changes a replica, and a step that
//! sends the message for another such step.

use crate::inspection::notes;
use crate::invariants::INTERSECTION;
use crate::model::recording::{Event, Recording};
use crate::properties::fault_free::named;
use crate::traces::rows::{heard, rows_with};
use crate::traces::titles::with_titles;
use crate::traces::trace::{FAULTS_END, label, moment, sent_by, title};
use crate::{Action, Address, Body, Cluster, Judge, Moment, Narrate, Property, Row, State, Story};
use holdfast_contract::vocabulary::{ClientId, ReplicaSet};

/// Of a long fault-free period, so many steps are shown at its beginning and at its end.
const FIRST: usize = 12;
const LAST: usize = 24;

/// A step of a fault-free period, with the replicas and the clients after it.
#[derive(Clone, Debug)]
pub(crate) struct FaultFreeStep {
    pub(crate) moment: Moment,
    pub(crate) replicas: Vec<Row>,
    pub(crate) clients: Vec<Vec<String>>,
}

/// Appends the fault-free period after `end` in which `property` fails, if there is one.
pub fn finish<P: Narrate>(
    story: &mut Story,
    cluster: &Cluster<P>,
    property: &Property<P>,
    end: &State<P>,
) {
    story.append(&fault_free_steps(cluster, property, end, story.moments.len()));
}

impl Story {
    pub(crate) fn append(&mut self, steps: &[FaultFreeStep]) {
        self.moments.extend(steps.iter().map(|it| it.moment.clone()));
        let mut places = steps.iter().filter_map(|it| it.moment.place);
        if let Some(client @ Address::Client(id)) =
            places.find(|it| matches!(it, Address::Client(_)))
        {
            let column = self.participants.partition_point(|(other, _)| *other < client);
            self.participants.insert(column, (client, format!("Client {}", id.0)));
        }
    }
}

/// The steps of that fault-free period, which follow so many `earlier` steps.
pub(crate) fn fault_free_steps<P: Narrate>(
    cluster: &Cluster<P>,
    property: &Property<P>,
    end: &State<P>,
    earlier: usize,
) -> Vec<FaultFreeStep> {
    let is_of_a_state = matches!(property.judge, Judge::Invariant(_)) && !property.is_refinement();
    if !is_of_a_state || end.panicked.is_some() {
        return Vec::new();
    }
    let (alone, mut holds) = (Cluster { properties: vec![*property], ..cluster.clone() }, false);
    let notes = notes::collected(|| holds = alone.judge_end(0, end));
    let Some(events) =
        notes.fault_free.as_ref().and_then(|it| it.downcast_ref()).filter(|_| !holds)
    else {
        return Vec::new();
    };
    Narrator { cluster, property: property.name, end, events }.steps(earlier)
}

struct Narrator<'a, P: Narrate> {
    cluster: &'a Cluster<P>,
    property: &'static str,
    /// The state before the fault-free period.
    end: &'a State<P>,
    events: &'a Recording<P>,
}

impl<P: Narrate> Narrator<'_, P> {
    fn steps(&self, earlier: usize) -> Vec<FaultFreeStep> {
        let kept = self.kept();
        let omitted = match kept.len() {
            length if length > FIRST + LAST + 1 => FIRST..length - LAST,
            _ => 0..0,
        };
        let is_shown = |place: usize| !omitted.contains(&place) || place + 1 == omitted.end;
        let shown = Vec::from_iter((0..kept.len()).filter(|it| is_shown(*it)).map(|it| kept[it]));
        let mut steps = Vec::new();
        for (place, &at) in shown.iter().enumerate() {
            let since = shown[..place].last().map_or(0, |it| it + 1);
            let mut moment = match place {
                FIRST if !omitted.is_empty() => {
                    aside(format!("{} further steps are left out", omitted.len()))
                }
                _ => self.moment(since, at),
            };
            if let (Some(arrow), Some(sender)) = (&mut moment.arrow, self.sender(at)) {
                arrow.sent_after = earlier + shown.partition_point(|it| *it < sender) + 1;
                (arrow.from, arrow.to) = (self.column(arrow.from), self.column(arrow.to));
            }
            moment.place = moment.place.map(|it| self.column(it));
            steps.push(self.step(moment, at));
        }
        let closing = self.closing(kept.last().copied().unwrap_or_default());
        steps.extend(closing.map(|it| self.step(it, self.events.len() - 1)));
        steps
    }

    /// The indices of the events that matter.
    fn kept(&self) -> Vec<usize> {
        let (mut matters, mut precedes_a_step) = (vec![false; self.events.len()], false);
        for at in (0..self.events.len()).rev() {
            let event = &self.events[at].0;
            let is_shown = match event {
                Event::Begin | Event::Isolate(_) | Event::Cut(_) | Event::Ask(_) => true,
                Event::Livelock => {
                    matters[at - 1] = true;
                    true
                }
                Event::Wait(ticks) => *ticks > 1 && precedes_a_step,
                Event::Act(action) => self.is_visible(action, at),
            };
            matters[at] |= is_shown;
            if matters[at] {
                self.sender(at).into_iter().for_each(|sender| matters[sender] = true);
                precedes_a_step = !matches!(event, Event::Wait(_));
            }
        }
        (0..matters.len()).filter(|at| matters[*at]).collect()
    }

    fn is_visible(&self, action: &Action<P>, at: usize) -> bool {
        let Some(Address::Replica(id)) = action.place() else { return true };
        let [was, is] = [at - 1, at].map(|at| self.events[at].1.place(id).process.as_ref());
        let is_changed = was.zip(is).is_none_or(|(was, is)| {
            was.replica != is.replica
                && !self.cluster.protocol.change(Some(&was.replica), &is.replica).is_empty()
        });
        let is_request = action.arriving().is_some_and(|it| matches!(it.body, Body::Request(_)));
        is.is_some() && (is_changed || is_request) || self.events[at].1.panicked.is_some()
    }

    /// The event that has sent the message which arrives in the event `at`.
    fn sender(&self, at: usize) -> Option<usize> {
        let Event::Act(action) = &self.events[at].0 else { return None };
        let envelope = action.arriving()?;
        self.events[..at].iter().rposition(|it| !it.1.network.holds(envelope)).map(|it| it + 1)
    }

    /// Narrates the event `at`. The events from `since` up to it are not shown.
    fn moment(&self, since: usize, at: usize) -> Moment {
        let (cluster, (event, state)) = (self.cluster, &*self.events[at]);
        let headline = match event {
            Event::Act(action) => return moment(cluster, &self.events[at - 1].1, action, state),
            Event::Begin => {
                let is_lossy = self.end.network.iter().any(|it| !it.is_notice());
                let changes = is_lossy.then(|| "the messages in flight are lost".to_owned());
                return Moment {
                    changes: changes.into_iter().collect(),
                    ..aside(FAULTS_END.into())
                };
            }
            Event::Isolate(absent) if self.property == INTERSECTION.0 => format!(
                "To test quorums, {} cut off: the rest must not serve without an acknowledged write",
                named(*absent) + if absent.len() == 1 { " is" } else { " are" }
            ),
            Event::Isolate(absent) => format!("The network cuts off {}", named(*absent)),
            Event::Livelock => "These messages go back and forth without end".to_owned(),
            Event::Cut(unreached) => cut(cluster, unreached),
            Event::Wait(_) => {
                let ticks = self.events[since..=at].iter().map(|it| match it.0 {
                    Event::Wait(ticks) => ticks,
                    _ => 0,
                });
                format!("All clocks advance by {} ticks", ticks.sum::<u64>())
            }
            Event::Ask(request) => {
                let [from, to] = [request.from, request.to].map(|it| title(cluster, it));
                let asks = format!("{from} asks {} to {}", to.to_lowercase(), label::<P>(request));
                return Moment { place: Some(request.from), ..aside(with_titles(cluster, &asks)) };
            }
        };
        aside(with_titles(cluster, &headline))
    }

    /// What does not happen after the event `last`, unless that event is the failing answer.
    fn closing(&self, last: usize) -> Option<Moment> {
        let is_asked = self.events.iter().any(|it| matches!(it.0, Event::Ask(_)));
        let (event, state) = &*self.events[last];
        if state.panicked.is_some() {
            return None;
        }
        if is_asked && self.requests(self.events.len() - 1).last()?.1.is_none() {
            let client = self.column(Address::Client(ClientId(u64::MAX)));
            let headline = format!("{} waits, but gets no answer", title(self.cluster, client));
            let changes = Vec::from_iter(self.undelivered());
            return Some(Moment { place: Some(client), changes, ..aside(headline) });
        }
        let is_answer =
            matches!(event, Event::Act(it) if matches!(it.place(), Some(Address::Client(_))));
        let is_fired = |it: &Event<P>| matches!(it, Event::Act(Action::Fire { .. }));
        let headline = match self.events[last + 1..].iter().any(|it| is_fired(&it.0)) {
            true => "Timers go on firing, but the replicas stay as they are",
            false => "The fault-free period ends",
        };
        (!is_answer).then(|| aside(headline.to_owned()))
    }

    /// The first message after the last request whose receiver is down, in words.
    fn undelivered(&self) -> Option<String> {
        let asked = self.events.iter().rposition(|it| matches!(it.0, Event::Ask(_)))?;
        let lost = self.events[asked..].windows(2).find_map(|pair| {
            let (before, Event::Act(action)) = (&pair[0].1, &pair[1].0) else { return None };
            let Some(Address::Replica(me)) = action.place() else { return None };
            let is_down =
                |to| matches!(to, Address::Replica(to) if before.place(to).process.is_none());
            sent_by(self.cluster, before, action, me).into_iter().find(|it| is_down(it.to))
        })?;
        let [from, to] = [lost.from, lost.to].map(|it| title(self.cluster, it).to_lowercase());
        Some(format!("{from} has sent “{}” to {to}, which is down", label::<P>(&lost)))
    }

    /// The requests up to the event `at`, each with its answer.
    fn requests(&self, at: usize) -> Vec<(String, Option<String>)> {
        let (mut requests, mut asking) = (Vec::new(), None);
        for event in &self.events[..=at] {
            match (&event.0, requests.last_mut()) {
                (Event::Ask(request), _) => {
                    asking = Some(request.from);
                    requests.push((label::<P>(request), None));
                }
                (Event::Act(Action::Deliver(reply)), Some((_, answer)))
                    if Some(reply.to) == asking =>
                {
                    *answer = Some(label::<P>(reply));
                }
                _ => {}
            }
        }
        requests
    }

    /// Each request of a fault-free period has its own client, and they all share one column.
    fn column(&self, address: Address) -> Address {
        match address {
            Address::Client(_) => Address::Client(ClientId(self.cluster.clients.len() as u64)),
            Address::Replica(_) => address,
        }
    }

    fn step(&self, moment: Moment, at: usize) -> FaultFreeStep {
        let mut state = self.events[at].1.clone();
        // A replica that is cut off goes on running, but none of its steps would matter.
        if let Some(Event::Isolate(absent)) = self.events.get(1).map(|it| &it.0) {
            absent.iter().for_each(|id| *state.place_mut(id) = self.end.place(id).clone());
        }
        let requests = self.requests(at);
        let latest =
            requests[requests.len().saturating_sub(3)..].iter().map(|(request, answer)| {
                format!("{request} → {}", answer.as_deref().unwrap_or("no answer"))
            });
        let mut clients = heard(&self.end.history, self.end.clients.len());
        clients.push(latest.collect());
        let probes = self.events.iter().filter_map(|it| {
            let Event::Ask(envelope) = &it.0 else { return None };
            let Body::Request(request) = &envelope.body else { return None };
            Some(request.operation.clone())
        });
        FaultFreeStep {
            moment,
            replicas: rows_with(self.cluster, &state, probes.collect()),
            clients,
        }
    }
}

/// A step of no participant.
const fn aside(headline: String) -> Moment {
    Moment { arrow: None, place: None, headline, changes: Vec::new(), sends: Vec::new() }
}

fn cut<P: Narrate>(cluster: &Cluster<P>, unreached: &[ReplicaSet]) -> String {
    let links = cluster.replicas().zip(unreached).filter(|(_, to)| !to.is_empty());
    let links = Vec::from_iter(links.map(|(from, to)| format!("from {from} to {}", named(*to))));
    match links.is_empty() {
        true => "The network heals".to_owned(),
        false => format!("The network drops all messages {}", links.join("; ")),
    }
}
