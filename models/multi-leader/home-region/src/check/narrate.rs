//! Describes messages, timeouts and state changes in words, for the model checker's traces and
//! sequence diagrams.

use std::collections::BTreeSet;

use crate::machine::state::{Change, Entry};
use crate::{Durable, HomeRegion, Message, Record, Replica, Timer};
use holdfast_cluster::answers::Specified;
use holdfast_cluster::judging::recovery_change;
use holdfast_cluster::{Description, Item, Narrate, Property, View, Violation, derived_kinds};
use holdfast_contract::vocabulary::Key;

impl Narrate for HomeRegion {
    derived_kinds!();

    const RESTATEMENTS: &'static [Property<Self>] = super::restatements::ALL;
    const ALL_GUARANTEES: &'static [holdfast_cluster::ProtocolGuarantee<Self>] = Self::GUARANTEES;
    const SHARED_INVARIANTS: &'static [Property<Self>] = Property::INVARIANTS;
    const SHARED_LIVENESS: Option<Property<Self>> = Some(Property::REPLICAS_CONVERGE);
    fn violation(property: &str, view: &View<'_, Self>) -> Option<Violation> {
        holdfast_cluster::fault_free::violation(property, view)
    }

    fn message(message: &Message) -> String {
        match message {
            Message::Entries(entries) => entries.iter().map(entry).collect::<Vec<_>>().join(", "),
            Message::Have { applied, made, time } => {
                format!("applied {applied} of your entries, made {made} up to time {time}")
            }
            Message::Forward { client, request, epoch, .. } => {
                format!("{client} asks the home of {epoch} to {}", request.operation)
            }
            Message::Answer { client, reply } => format!("tell {client}: {}", reply.outcome),
            Message::Recovery(message) => message.narration().to_owned(),
            Message::AskRelay { silent, applied } => {
                format!("I have only {applied} entries of {silent}")
            }
            Message::Relay(_) => "I have more than you: here is my state".to_owned(),
        }
    }

    fn timeout(timer: Timer) -> String {
        match timer {
            Timer::Gossip => "sends its progress".to_owned(),
            Timer::Silence(region) => format!("suspects {region}"),
        }
    }

    fn describe(&self, replica: &Replica) -> Description {
        let suspected = Some(replica.suspected).filter(|suspected| !suspected.is_empty());
        Description::default()
            .with_some("suspects", suspected)
            .and(self.describe_durable(&replica.durable))
    }

    fn describe_durable(&self, durable: &Durable) -> Description {
        let versions = durable.records.iter().flat_map(|(key, record)| {
            record.versions.iter().map(move |(stamp, value)| {
                let value = value.as_ref().map_or("nothing".to_owned(), ToString::to_string);
                Item::new(format!("{key} = {value} (time {stamp})")).of_epoch(stamp.epoch.0)
            })
        });
        Description::default()
            .with_some("recovering", durable.recovering.map(|_| "yes"))
            .with_items("versions", versions)
    }

    fn describe_keys(&self, durable: &Durable, keys: &BTreeSet<Key>) -> Description {
        let records = || keys.iter().map(|key| (key, durable.record(self, key)));
        let homes = records()
            .map(|(key, it)| Item::new(format!("{key} at {}", it.home)).of_epoch(it.epoch.0));
        let shown = records().map(|(key, it)| match it.latest() {
            Some((_, Some(value))) => Item::new(format!("{key} = {value}")),
            Some((_, None)) | None => Item::new(format!("{key} = nothing")),
        });
        Description::default().with_items("homes", homes).with_items("shows", shown)
    }

    fn change(&self, before: Option<&Replica>, after: &Replica) -> Vec<String> {
        let mut told = recovery_change::<Self>(before, after, "entries");
        for (key, record) in after.durable.records.iter() {
            let was = before.map_or_else(
                || Record::new(self.first_home(key)),
                |before| before.durable.record(self, key),
            );
            if was.home != record.home || was.epoch != record.epoch {
                told.push(format!(
                    "knows {} as the home of {key} in {}",
                    record.home, record.epoch
                ));
            }
            if was.latest() != record.latest() {
                told.push(holds(key, record));
            }
        }
        told
    }
}

fn holds(key: &Key, record: &Record) -> String {
    match record.latest() {
        Some((stamp, Some(value))) => format!("holds {key} = {value} (time {stamp})"),
        Some((stamp, None)) => format!("holds nothing at {key} (time {stamp})"),
        None => format!("holds nothing at {key}"),
    }
}

fn entry(entry: &Entry) -> String {
    let Entry { number, key, epoch, change, .. } = entry;
    match change {
        Change::Put { value: Some(value), .. } => format!("{number}: {key} = {value}"),
        Change::Put { value: None, .. } => format!("{number}: nothing at {key}"),
        Change::Keep(_) => format!("{number}: {key} is unchanged"),
        Change::Move { to, .. } => format!("{number}: {key} moves to {to} in {epoch}"),
    }
}
