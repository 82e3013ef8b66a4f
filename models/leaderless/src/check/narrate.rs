//! Describes messages, timeouts and changes of state in words, for traces and sequence diagrams.

use super::predicates::{cells, effective, outlives};
use super::properties::NO_ACKNOWLEDGED_UPDATE_IS_LOST;
use crate::{
    Cell, Durable, Hint, Leaderless, Message, Piece, Register, Replica, Stage, Timer, Versions,
};
use holdfast_cluster::answers::Specified;
use holdfast_cluster::{
    Client, Description, Environment, Item, Narrate, Property, View, Violation, derived_kinds,
    named,
};
use holdfast_contract::vocabulary::{Key, ReplicaId, Version};

impl Narrate for Leaderless {
    derived_kinds!();

    const RESTATEMENTS: &'static [Property<Self>] = super::restatements::ALL;
    const ALL_GUARANTEES: &'static [holdfast_cluster::ProtocolGuarantee<Self>] = Self::GUARANTEES;
    const SHARED_INVARIANTS: &'static [Property<Self>] = Property::INVARIANTS;

    fn patient(&self, mut environment: Environment, clients: &[Client]) -> Environment {
        let Versions::CommitWait { uncertainty } = self.versions else { return environment };
        let updates = clients.iter().flat_map(Client::asks).filter(|it| it.operation().is_update());
        let updates = u8::try_from(updates.count()).unwrap_or(u8::MAX);
        // Clocks that may differ advance one at a time.
        let clocks = if environment.clock_skew > 0 { self.replicas } else { 1 };
        let wait = u8::try_from(uncertainty + 1).unwrap_or(u8::MAX);
        let ticks = wait.saturating_mul(updates).saturating_mul(clocks).min(u8::MAX - 1);
        let faults = &mut environment.faults;
        (faults.ticks, faults.repeats) = (faults.ticks.max(ticks), faults.repeats.max(updates));
        environment
    }
    const SHARED_LIVENESS: Option<Property<Self>> = Some(Property::REPLICAS_CONVERGE);
    fn message(message: &Message) -> String {
        match message {
            Message::Ask { key, .. } => format!("show me {key}"),
            Message::Answer { register, .. } => content(register),
            Message::Store { key, register, .. } => format!("store {key} = {}", content(register)),
            Message::Stored { versions, .. } => format!("stored {}", listed(versions)),
            Message::Repair { key, register } => format!("repair {key} = {}", content(register)),
            Message::Keep { owner, key, register, .. } => {
                format!("keep {key} = {} for {owner}", content(register))
            }
            Message::Kept { owner, .. } => format!("kept for {owner}"),
            Message::HandOver { key, register } => {
                format!("hint for you: {key} = {}", content(register))
            }
            Message::HandedOver { key, .. } => format!("stored the hint of {key}"),
            Message::Reap { key, .. } => format!("all hold the tombstone of {key}"),
            Message::Compare { after, parts } => {
                let last = parts.last().and_then(|part| part.last.clone());
                let told = range(after, &last);
                match parts.len() {
                    0 | 1 => format!("compare {told}"),
                    several => format!("compare {told} in {several} parts"),
                }
            }
            Message::Summary { versions, .. } => {
                let told = versions.iter().map(|(key, held)| format!("{key} in {}", listed(held)));
                let told: Vec<_> = told.collect();
                if told.is_empty() { "I hold nothing".into() } else { told.join(", ") }
            }
            Message::Fetch { keys } => {
                let keys: Vec<_> = keys.iter().map(Key::to_string).collect();
                format!("send me {}", keys.join(", "))
            }
            Message::Prepare { ballot, .. } => format!("promise me {}", ballot_of(*ballot)),
            Message::Promise { ballot, register, .. } => {
                format!("{} is promised; accepted: {}", ballot_of(*ballot), content(register))
            }
            Message::Propose { key, register, .. } => {
                format!("accept {key} = {}", content(register))
            }
            Message::Accepted { ballot, .. } => format!("accepted in {}", ballot_of(*ballot)),
            Message::Preempted { ballot, promised, .. } => {
                let (ballot, promised) = (ballot_of(*ballot), ballot_of(*promised));
                format!("{ballot} is less than {promised}, which is promised")
            }
            Message::Gather { tag, .. } => {
                format!("members are {}; what do you hold?", tag.homes.members)
            }
            Message::Gathered { piece, .. } => contents(piece),
            Message::Settle { piece, .. } => format!("hold {}", contents(piece)),
            Message::Settled { .. } => "I hold all that".to_owned(),
            Message::Outdated { homes } => format!("members are {}", homes.members),
            Message::Disregard(_) => {
                "my disk may have lost data: do not count my earlier answers".to_owned()
            }
            Message::Disregarded(_) => "I no longer count your earlier answers".to_owned(),
            Message::Recover { .. } => "what do you hold?".to_owned(),
            Message::Recovered { piece, .. } => contents(piece),
        }
    }

    fn timeout(timer: Timer) -> String {
        let told = match timer {
            Timer::Resend => "resends messages that may have been lost",
            Timer::Fallback => "tries fallback replicas",
            Timer::Deadline => "stops waiting",
            Timer::CommitWait => "checks whether its commit wait is over",
            Timer::Handoff => "offers its hints to their intended replicas",
            Timer::ExpireHints => "drops expired hints",
            Timer::Compare => "compares keys with other replicas",
            Timer::Reap => "drops expired tombstones",
        };
        told.to_owned()
    }

    fn describe(&self, replica: &Replica) -> Description {
        let pending = replica.pending.values().map(|pending| {
            Item::new(format!("{}: waits for {}", pending.operation, waits_for(&pending.stage)))
                .tentative(true)
        });
        Description::default()
            .with_items("coordinates", pending)
            .and(self.describe_durable(&replica.durable))
    }

    fn describe_durable(&self, durable: &Durable) -> Description {
        let cells = |key: &Key, register: &Register| -> Vec<_> {
            register.cells.iter().map(|it| format!("{key} = {}", cell(it))).collect()
        };
        let held = durable.registers.iter().flat_map(|(key, register)| cells(key, register));
        let hints = durable.hints.iter().flat_map(|(Hint { key, owner }, register)| {
            cells(key, register).into_iter().map(move |kept| format!("{kept} for {owner}"))
        });
        let promised =
            durable.promised.iter().map(|(key, ballot)| format!("{key}: {}", ballot_of(*ballot)));
        Description::default()
            .with_some("recovering", durable.recovering.map(|_| "yes"))
            .with_some("homes", (durable.homes.changes > 0).then_some(durable.homes.members))
            .with_items("promised", promised.map(Item::new))
            .with_items("hints", hints.map(Item::new))
            .with_items("versions", held.map(Item::new))
    }

    fn refusal(
        &self,
        before: &Replica,
        _: ReplicaId,
        message: &Message,
        after: &Replica,
    ) -> Option<String> {
        let (Message::Store { key, register, .. } | Message::Repair { key, register }) = message
        else {
            return None;
        };
        let kept = after.durable.registers.get(key).filter(|kept| kept.cells != register.cells)?;
        let is_later =
            kept.cells.iter().all(|own| register.cells.iter().all(|new| own.version > new.version));
        (is_later && before.durable.registers.get(key) == Some(kept))
            .then(|| format!("keeps {key} = {}, whose version is higher", content(kept)))
    }

    fn change(&self, before: Option<&Replica>, after: &Replica) -> Vec<String> {
        let Some(before) = before else {
            let count = after.durable.incarnation;
            let told = format!(
                "its versions now end in .{count}, and win a tie against those of a replica with fewer restarts"
            );
            return Vec::from_iter((count > 0 && self.versions == Versions::Query).then_some(told));
        };
        let mut told = Vec::new();
        let (was, is) = (&before.durable, &after.durable);
        let registers = || was.registers.differences(&is.registers);
        for (key, register) in registers() {
            let old = was.registers.get(key).filter(|it| !it.cells.is_empty());
            let old = old.map(|it| format!(" instead of {}", content(it))).unwrap_or_default();
            told.extend(register.map(|new| format!("holds {key} = {}{old}", content(new))));
        }
        let gone = registers().filter(|(_, now)| now.is_none());
        told.extend(gone.map(|(key, _)| format!("drops {key}")));
        let hints = || was.hints.differences(&is.hints);
        for (Hint { key, owner }, kept) in hints() {
            told.extend(kept.map(|kept| format!("keeps {key} = {} for {owner}", content(kept))));
        }
        let gone = hints().filter(|(_, now)| now.is_none());
        told.extend(gone.map(|(hint, _)| format!("drops its hint for {}", hint.owner)));
        for (key, ballot) in was.promised.differences(&is.promised) {
            told.extend(ballot.map(|ballot| format!("promises {} for {key}", ballot_of(*ballot))));
        }
        if is.homes != was.homes {
            told.push(format!("members are {}", is.homes.members));
        }
        if was.unsettled.is_some() && is.unsettled.is_none() {
            told.push("the membership change is complete".to_owned());
        }
        for (author, pending) in &after.pending {
            let stage = waits_for(&pending.stage);
            let same = before.pending.get(author).is_some_and(|was| waits_for(&was.stage) == stage);
            if !same {
                told.push(format!("waits for {stage}"));
            }
        }
        told
    }

    fn violation(property: &str, view: &View<'_, Self>) -> Option<Violation> {
        if property != NO_ACKNOWLEDGED_UPDATE_IS_LOST.name {
            return holdfast_cluster::fault_free::violation(property, view);
        }
        let mut updates = effective(view);
        let (_, update, key) =
            updates.find(|(id, record, key)| !outlives(view, *id, record, key))?;
        let (is_replaced, update) =
            (cells(view).any(|(at, _)| at == key), named(&update.operation));
        let (then, why) = if is_replaced {
            ("an older write replaced it", "an older write with a later timestamp wins")
        } else {
            ("no replica has it", "every replica that stored them has lost its disk")
        };
        let what = format!("Lost: {update} was acknowledged, and {then}");
        Some(Violation { what, why: Some(why.to_owned()) })
    }

    /// A read misses the latest write where an older one has replaced it, too.
    fn staleness(view: &View<'_, Self>, _: ReplicaId) -> String {
        let lost = Self::violation(NO_ACKNOWLEDGED_UPDATE_IS_LOST.name, view);
        let why = lost.and_then(|lost| lost.why);
        why.unwrap_or_else(|| "a replica answers before it has the latest write".to_owned())
    }
}

const fn waits_for(stage: &Stage) -> &'static str {
    match stage {
        Stage::Asking { .. } => "answers",
        Stage::Storing { .. } => "replicas to store it",
        Stage::Preparing { .. } => "promises",
        Stage::Accepting { .. } => "replicas to accept it",
        Stage::Gathering { .. } => "the registers of the old members",
        Stage::Settling { .. } => "the new members to store them",
    }
}

fn content(register: &Register) -> String {
    joined(register.cells.iter().map(cell), " beside ")
}

fn contents(piece: &Piece) -> String {
    let told = piece.registers.iter();
    joined(told.map(|(key, register)| format!("{key} = {}", content(register))), ", ")
}

fn cell(cell: &Cell) -> String {
    match &cell.value {
        Some(value) => format!("{value} ({})", cell.version),
        None => format!("deleted ({})", cell.version),
    }
}

fn listed(versions: &[Version]) -> String {
    joined(versions.iter().map(Version::to_string), ", ")
}

fn joined(parts: impl Iterator<Item = String>, between: &str) -> String {
    let parts: Vec<_> = parts.collect();
    if parts.is_empty() { "nothing".to_owned() } else { parts.join(between) }
}

fn ballot_of(ballot: Version) -> String {
    format!("ballot {} of {}", ballot.time, ballot.origin)
}

fn range(after: &Option<Key>, last: &Option<Key>) -> String {
    match (after, last) {
        (None, None) => "everything".to_owned(),
        (Some(after), None) => format!("what comes after {after}"),
        (None, Some(last)) => format!("everything up to {last}"),
        (Some(after), Some(last)) => format!("what comes after {after}, up to {last}"),
    }
}
