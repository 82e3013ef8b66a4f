//! Describes messages, timeouts and changes of state in words, for traces and sequence diagrams.

use crate::{Coordinated, Durable, Found, Message, Part, Replica, Sharded, Stamp, Timer};
use holdfast_cluster::{Description, Item, Narrate, derived_kinds};
use holdfast_contract::vocabulary::{Author, Key, Outcome, Value};

impl Narrate for Sharded {
    derived_kinds!();

    fn message(message: &Message) -> String {
        match message {
            Message::Prepare(author, part) => {
                format!("prepare {} for {}", told(part), name(author))
            }
            Message::Prepared { author, stamp, found } if found.is_empty() => {
                format!("prepared {} for {stamp}", name(author))
            }
            Message::Prepared { author, stamp, found } => {
                format!("prepared {} for {stamp}, found {}", name(author), values(found))
            }
            Message::Refused(author, Outcome::Indeterminate) => {
                format!("refused {}: another coordinator has it", name(author))
            }
            Message::Refused(author, _) => format!("refused {}: a key is locked", name(author)),
            Message::Decided(author, Some(at)) => format!("commit {} at {at}", name(author)),
            Message::Decided(author, None) => format!("abort {}", name(author)),
            Message::Read(read) => {
                let keys: Vec<_> = read.keys.iter().map(ToString::to_string).collect();
                format!("read {} at {}", keys.join(", "), read.at)
            }
            Message::Found { at, found, .. } => format!("found {} at {at}", values(found)),
        }
    }

    fn timeout(timer: Timer) -> String {
        match timer {
            Timer::Repeat => "repeats unanswered messages".to_owned(),
        }
    }

    fn describe(&self, replica: &Replica) -> Description {
        let reading = replica
            .reading
            .values()
            .map(|it| Item::new(format!("{} at {}", it.operation, it.at)).tentative(true));
        Description::default()
            .with_items("reads", reading)
            .and(self.describe_durable(&replica.durable))
    }

    fn describe_durable(&self, durable: &Durable) -> Description {
        let coordinated =
            durable.coordinated.iter().map(|(author, coordinated)| match coordinated {
                Coordinated::Preparing { .. } => Item::new(name(author)).tentative(true),
                Coordinated::Committed { at, .. } => {
                    Item::new(format!("{} commits at {at}", name(author)))
                }
                Coordinated::Aborted(_) => Item::new(format!("{} is aborted", name(author))),
            });
        let prepared = durable.prepared.iter().map(|(_, it)| {
            Item::new(format!("{} for {}", told(&it.part), it.stamp)).tentative(true)
        });
        let versions = durable.versions.iter().flat_map(|(key, versions)| {
            versions
                .iter()
                .map(move |(at, held)| Item::new(format!("{} from {at}", value((key, held)))))
        });
        Description::default()
            .with_items("coordinates", coordinated)
            .with_items("prepared", prepared)
            .with_items("versions", versions)
    }

    fn change(&self, before: Option<&Replica>, after: &Replica) -> Vec<String> {
        let mut told = Vec::new();
        for (transaction, prepared) in after.durable.prepared.iter() {
            if before.is_none_or(|before| before.durable.prepared.get(transaction).is_none()) {
                told.push(format!("is prepared for {}", name(&transaction.author)));
                told.push(format!("proposes {}", prepared.stamp));
            }
        }
        for (key, versions) in after.durable.versions.iter() {
            let known = before.and_then(|before| before.durable.versions.get(key));
            let is_new = |at: &&Stamp| known.is_none_or(|known| !known.contains_key(at));
            for at in versions.keys().filter(is_new) {
                told.push(format!("holds {} from {at}", value((key, &versions[at]))));
            }
        }
        for (_, read) in &after.waiting {
            if before.is_none_or(|before| before.waiting.iter().all(|(_, other)| other != read)) {
                told.push(format!("lets the read of {} wait", read.author.client));
            }
        }
        told
    }
}

fn name(author: &Author) -> String {
    format!("transaction {} of {}", author.request.0, author.client)
}

fn told(part: &Part) -> String {
    let reads = part.reads.iter().map(|key| format!("read {key}"));
    let writes = part.writes.iter().map(|(key, new)| value((key, new)));
    reads.chain(writes).collect::<Vec<_>>().join(", ")
}

fn values(found: &Found) -> String {
    found.iter().map(value).collect::<Vec<_>>().join(", ")
}

fn value((key, value): (&Key, &Option<Value>)) -> String {
    let value = value.as_ref().map_or("nothing".to_owned(), ToString::to_string);
    format!("{key} = {value}")
}
