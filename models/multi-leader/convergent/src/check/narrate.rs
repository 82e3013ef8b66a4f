//! Describes messages, timeouts and state changes in words, for the model checker's traces and
//! sequence diagrams.

use super::predicates::{applied_writes, gives_way_knowingly};
use super::properties::NO_WRITE_GIVES_WAY_UNSEEN;
use crate::machine::event::{Change, Event, Stamp};
use crate::{Convergent, Durable, Message, RegisterRule, Replica, Timer, Version};
use holdfast_cluster::answers::Specified;
use holdfast_cluster::judging::recovery_change;
use holdfast_cluster::{Description, Item, Narrate, Property, View, Violation, derived_kinds};
use holdfast_contract::vocabulary::Outcome;

impl Narrate for Convergent {
    derived_kinds!();

    const RESTATEMENTS: &'static [Property<Self>] = super::restatements::ALL;
    const ALL_GUARANTEES: &'static [holdfast_cluster::ProtocolGuarantee<Self>] = Self::GUARANTEES;
    const SHARED_INVARIANTS: &'static [Property<Self>] = Property::INVARIANTS;
    const SHARED_LIVENESS: Option<Property<Self>> = Some(Property::REPLICAS_CONVERGE);
    fn message(message: &Message) -> String {
        match message {
            Message::Events(events) => {
                let told = events.iter().map(with_its_id);
                told.collect::<Vec<_>>().join(", ")
            }
            Message::Have(dots) => format!("I have {dots}"),
            Message::State(told) => format!("complete state: {}", told.delivered),
            Message::Want(want) => {
                format!("I lack the escrow right to take {} from {}", want.lacking, want.key)
            }
            Message::Recovery(message) => match message.state() {
                Some(told) => format!("{}, with {}", message.narration(), told.delivered),
                None => message.narration().to_owned(),
            },
            Message::Relay(told) | Message::Inspected(told) => format!("I have {}", told.delivered),
            Message::Inspect => "show me your state".to_owned(),
        }
    }

    fn timeout(timer: Timer) -> String {
        match timer {
            Timer::Gossip => "reports which updates it has".to_owned(),
        }
    }

    fn describe(&self, replica: &Replica) -> Description {
        let delayed =
            replica.waiting.values().map(|event| Item::new(with_its_id(event)).tentative(true));
        Description::default()
            .with_items("delayed", delayed)
            .and(self.describe_durable(&replica.durable))
    }

    fn describe_durable(&self, durable: &Durable) -> Description {
        let versions = durable.cells.iter().flat_map(|(key, cell)| {
            cell.register.versions().iter().map(move |version| {
                let value =
                    version.value.as_ref().map_or("nothing".to_owned(), ToString::to_string);
                Item::new(format!("{key} = {value} ({})", origin(version)))
            })
        });
        let shown =
            durable.cells.iter().map(|(key, cell)| Item::new(format!("{key} = {}", cell.shown())));
        Description::default()
            .with_some("recovering", durable.recovering.map(|_| "yes"))
            .with("updates", durable.delivered.to_string().replace("-1,", ",").replace("-1}", "}"))
            .with_items("versions", versions)
            .with_items("shows", shown)
    }

    fn change(&self, before: Option<&Replica>, after: &Replica) -> Vec<String> {
        let mut told = recovery_change::<Self>(before, after, "updates");
        for (key, cell) in after.durable.cells.iter() {
            let was = before.and_then(|before| before.durable.cells.get(key));
            if was == Some(cell) {
                continue;
            }
            let mut shown = match cell.shown() {
                Outcome::Found(None) => format!("shows nothing at {key}"),
                found => format!("shows {key} = {found}"),
            };
            let versions = cell.register.versions();
            if let (RegisterRule::LastWriter { .. }, [winner]) = (self.register, versions) {
                shown += &format!(" with timestamp {}", winner.stamp.time);
            }
            if was.map(crate::Cell::shown) == Some(cell.shown()) {
                told.push(format!("still {shown}"));
            } else {
                told.push(shown);
            }
            if versions.len() > 1 {
                let values = versions.iter().map(|version| match &version.value {
                    Some(value) => value.to_string(),
                    None => "nothing".to_owned(),
                });
                told.push(format!("keeps {}", values.collect::<Vec<_>>().join(" and ")));
            }
        }
        if before.is_none_or(|before| before.waiting != after.waiting) {
            let waiting = after.waiting.keys().map(ToString::to_string).collect::<Vec<_>>();
            if !waiting.is_empty() {
                told.push(format!("delays {}", waiting.join(", ")));
            }
        }
        told
    }

    fn violation(property: &str, view: &View<'_, Self>) -> Option<Violation> {
        if property != NO_WRITE_GIVES_WAY_UNSEEN.name {
            return holdfast_cluster::fault_free::violation(property, view);
        }
        let (id, replica, dot, key) = view.running().find_map(|(id, replica)| {
            let mut writes = applied_writes(view, replica);
            let lost = writes.find(|(dot, key)| !gives_way_knowingly(replica, *dot, key));
            lost.map(|(dot, key)| (id, replica, dot, key))
        })?;
        let versions =
            |of: &Replica| of.durable.cells.get(key).map(|cell| cell.register.versions().to_vec());
        let written = |version: &Version| match &version.value {
            Some(value) => {
                format!("{key} = {value} ({})", origin(version))
            }
            None => format!("the deletion of {key} ({})", origin(version)),
        };
        let mut all = view.running().filter_map(|(_, other)| versions(other)).flatten();
        let lost = all.find(|version| version.dot == dot);
        let lost =
            lost.map_or_else(|| format!("a write of {key} (update {dot})"), |it| written(&it));
        let kept = versions(replica).and_then(|kept| kept.first().map(written));
        let what = format!(
            "Lost: at {id}, {lost} gave way to {}, whose replica had not seen it",
            kept.as_deref().unwrap_or("a write")
        );
        let why = "of two concurrent writes, one replaces the other";
        Some(Violation { what, why: Some(why.to_owned()) })
    }
}

fn with_its_id(event: &Event) -> String {
    format!("{} (update {})", change(event), event.dot)
}

fn origin(version: &Version) -> String {
    format!("timestamp {}, update {}", version.stamp.time, version.dot)
}

fn change(event: &Event) -> String {
    let key = &event.key;
    match &event.change {
        Change::Write(Some(value)) => format!("write {key} = {value}"),
        Change::Write(None) => format!("delete {key}"),
        Change::Clear { value: Some(value), .. } => format!("clear {key}, and write {value}"),
        Change::Clear { value: None, .. } => format!("clear {key}"),
        Change::Add(amount) => format!("add {amount} to {key}"),
        Change::Bring(sum) => {
            format!("{key}: {} added and {} taken by {}", sum.plus, sum.minus, event.dot.replica)
        }
        Change::Include(element) => format!("include {element:#} in {key}"),
        Change::Exclude { element, additions } => {
            let additions = additions.iter().map(ToString::to_string).collect::<Vec<_>>();
            format!("exclude {element:#} from {key} ({})", additions.join(", "))
        }
        Change::Insert { between, element } => format!(
            "insert {element} in {key}, {} between {} and {}",
            event.stamp,
            end(between.left, "the beginning"),
            end(between.right, "the end")
        ),
        Change::Replace { value, beside } => {
            let beside = beside.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
            match value {
                Some(value) => format!("write {key} = {value}, keeping the siblings {beside}"),
                None => format!("delete {key} except for {beside}"),
            }
        }
        Change::Erase(name) => format!("erase {name} from {key}"),
        Change::Give { to, rights } => {
            format!("{key}: {} has given {to} the right to take {rights}", event.dot.replica)
        }
    }
}

fn end(neighbour: Option<Stamp>, otherwise: &str) -> String {
    neighbour.map_or_else(|| otherwise.to_owned(), |name| name.to_string())
}
