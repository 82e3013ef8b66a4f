//! Narrates a path through the states of a cluster in sentences. The result is called a `Story`.

use std::collections::BTreeSet;

use crate::traces::titles::with_titles;
use crate::{
    Action, Address, Body, Cluster, Crash, Envelope, LostBy, Narrate, Shared, State, Step,
    Stimulus, preparation,
};
use holdfast_contract::protocol::{Effects, Input, Protocol};
use holdfast_contract::vocabulary::{ClientId, ReplicaId, Request};

/// A path in words: its participants and steps.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Story {
    /// Clients and then replicas, each with its title.
    pub participants: Vec<(Address, String)>,
    /// The steps.
    pub moments: Vec<Moment>,
    /// How many of the last steps repeat for ever.
    pub cycle: usize,
}

/// The headline of the step with which a fault-free period begins.
pub(crate) const FAULTS_END: &str = "Faults end";

impl Story {
    /// The index of the step with which a [fault-free period](crate::fault_free) begins, if the
    /// story has one. The steps from there on were taken by a property, and not by the search.
    #[must_use]
    pub const fn fault_free_period(&self) -> Option<usize> {
        const HEADLINE: &[u8] = FAULTS_END.as_bytes();
        let (moments, mut step) = (self.moments.as_slice(), 0);
        while step < moments.len() {
            if let HEADLINE = moments[step].headline.as_bytes() {
                return Some(step);
            }
            step += 1;
        }
        None
    }

    /// The steps before any fault-free period.
    #[must_use]
    pub fn searched(&self) -> &[Moment] {
        &self.moments[..self.fault_free_period().unwrap_or(self.moments.len())]
    }
}

/// One step of a story.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Moment {
    /// The message that arrived, if the step is an arrival.
    pub arrow: Option<Arrow>,
    /// The participant that takes the step.
    pub place: Option<Address>,
    /// The event, as one sentence without its full stop.
    pub headline: String,
    /// The changes of that participant, as predicates.
    pub changes: Vec<String>,
    /// The messages that it sends, as predicates.
    pub sends: Vec<String>,
}

impl Moment {
    /// Changes, and then sent messages, as predicates.
    pub fn details(&self) -> impl Iterator<Item = &str> {
        self.changes.iter().chain(&self.sends).map(String::as_str)
    }

    /// The headline and the details, a line each.
    pub(crate) fn text(&self) -> String {
        std::iter::once(self.headline.as_str()).chain(self.details()).collect::<Vec<_>>().join("\n")
    }
}

/// A message that arrived.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Arrow {
    /// The sender.
    pub from: Address,
    /// The receiver.
    pub to: Address,
    /// The message in a few words.
    pub label: String,
    /// After how many steps of the story it was sent.
    pub sent_after: usize,
}

/// Narrates a path: states and the actions that follow them, the last without one. The stages of a
/// preparation come first.
pub fn narrate<P: Narrate>(cluster: &Cluster<P>, path: &[(State<P>, Option<Action<P>>)]) -> Story {
    let prepared = prepared(cluster);
    let before = prepared.len();
    let moments = path.windows(2).enumerate().filter_map(|(at, pair)| {
        let action = pair[0].1.as_ref()?;
        let mut moment = moment(cluster, &pair[0].0, action, &pair[1].0);
        if let (Some(arrow), Some(envelope)) = (&mut moment.arrow, action.arriving()) {
            // What peers say was never in flight.
            arrow.sent_after = before + sent_after(&path[..=at], envelope).min(at);
        }
        Some(moment)
    });
    let clients = (0..cluster.clients.len() as u64).map(ClientId).map(Address::Client);
    // The clients of a replica in isolation have no scripts.
    let senders = path.iter().filter_map(|(_, action)| Some(action.as_ref()?.arriving()?.from));
    let everyone: BTreeSet<_> =
        clients.chain(senders).chain(cluster.replicas().map(Address::Replica)).collect();
    let participants =
        everyone.into_iter().map(|address| (address, title(cluster, address))).collect();
    Story { participants, moments: prepared.into_iter().chain(moments).collect(), cycle: 0 }
}

/// The stages of the preparation, a step each, with the changes of every replica.
fn prepared<P: Narrate>(cluster: &Cluster<P>) -> Vec<Moment> {
    let mut moments = Vec::new();
    if preparation(cluster.clients).is_empty() {
        return moments;
    }
    cluster.prepared(|stage, before, after| {
        let changes = cluster.replicas().filter_map(|id| {
            let [was, is] = [before, after].map(|state| state.place(id).process.as_ref());
            let changes = cluster.protocol.change(was.map(|was| &*was.replica), &is?.replica);
            (!changes.is_empty()).then(|| format!("at {id}, {}", changes.join(", ")))
        });
        moments.push(Moment {
            arrow: None,
            place: None,
            headline: with_titles(cluster, &format!("Preparation: {stage}")),
            changes: changes.map(|text| with_titles(cluster, &text)).collect(),
            sends: Vec::new(),
        });
    });
    moments
}

/// The number of steps of `path` since which a message has been in flight.
pub(crate) fn sent_after<P: Protocol>(
    path: &[(State<P>, Option<Action<P>>)],
    envelope: &Shared<Envelope<P::Message>>,
) -> usize {
    path.iter().rposition(|(state, _)| !state.network.holds(envelope)).map_or(0, |at| at + 1)
}

/// Narrates one step.
pub(crate) fn moment<P: Narrate>(
    cluster: &Cluster<P>,
    before: &State<P>,
    action: &Action<P>,
    after: &State<P>,
) -> Moment {
    let place = action.place();
    let (mut changes, mut sends) = (Vec::new(), Vec::new());
    if let Some(Address::Replica(replica)) = place {
        changes = differences(cluster, before, after, replica);
        changes.extend(refusal(cluster, before, action, after));
        sends = messages(cluster, before, after, replica);
        if after.panicked.is_none() {
            // Nothing that a replica in isolation sends is in a state, and a search drops what its
            // receiver would ignore.
            let ending = if cluster.isolation().is_some() { "" } else { " (to no effect)" };
            let sent = sent_by(cluster, before, action, replica).into_iter();
            let dropped = sent.filter(|sent| !after.network.iter().any(|it| **it == *sent));
            sends.extend(dropped.map(|envelope| sending(cluster, &envelope) + ending));
        }
    }
    if let Action::Tick { clocks } = action {
        changes.extend(clocks.iter().filter_map(|id| {
            let [was, is] = [before, after].map(|it| cluster.readings(id, it.place(id)).wall.0);
            (is != was + 1).then(|| format!("the wall clock of {id} steps from {was} to {is}"))
        }));
    }
    if let Some(message) = &after.panicked {
        changes.push(format!("the handler panics: {message}"));
    }
    let named = |text: String| with_titles(cluster, &text);
    let arrow = action.arriving().filter(|it| !it.is_notice()).map(|envelope| Arrow {
        from: envelope.from,
        to: envelope.to,
        label: named(label::<P>(envelope)),
        sent_after: 0,
    });
    let crash_loss = match action {
        Action::Lose(lost) => Some(lost).filter(|it| before.lost_by(it) == LostBy::Crash),
        _ => None,
    };
    let headline = match action {
        Action::Ask { client, at, choice } => {
            let what =
                cluster.next_request(before, *client, *choice).map(|asked| asked.to_string());
            let at = cluster.protocol.title(*at).to_lowercase();
            format!("{} asks {at} to {}", client_title(*client), what.unwrap_or_default())
        }
        Action::Tell { client } => match cluster.next_step(before, client.0 as usize) {
            Some(Step::Tell(listener)) => {
                format!("{} tells client {listener}, outside the store", client_title(*client))
            }
            _ => format!("{} tells no client", client_title(*client)),
        },
        Action::Lose(lost) if crash_loss.is_some() => {
            let [from, to] = [lost.from, lost.to].map(|it| title(cluster, it).to_lowercase());
            format!("The crash of {from} loses its message to {to}: {}", label::<P>(lost))
        }
        _ => headline(cluster, action),
    };
    Moment {
        arrow,
        place: place.or(crash_loss.map(|it| it.from)),
        headline: named(headline),
        changes: changes.into_iter().map(named).collect(),
        sends: sends.into_iter().map(named).collect(),
    }
}

/// Why the receiver of a message has refused it, if its protocol says so.
pub(crate) fn refusal<P: Narrate>(
    cluster: &Cluster<P>,
    before: &State<P>,
    action: &Action<P>,
    after: &State<P>,
) -> Option<String> {
    let Action::Deliver(envelope) = action else { return None };
    let (Address::Replica(from), Address::Replica(to), Body::Message(message)) =
        (envelope.from, envelope.to, &envelope.body)
    else {
        return None;
    };
    let (was, is) = (before.place(to).process.as_ref()?, after.place(to).process.as_ref()?);
    cluster.protocol.refusal(&was.replica, from, message, &is.replica)
}

/// A message in a few words.
pub(crate) fn label<P: Narrate>(envelope: &Envelope<P::Message>) -> String {
    match &envelope.body {
        Body::Request(Request { operation, terms, .. }) => {
            let quorums = [("w", terms.write_quorum), ("r", terms.read_quorum)];
            let own = quorums
                .iter()
                .filter(|_| operation.concerns_data())
                .filter_map(|(name, size)| Some(format!(" ({name} = {})", (*size)?)));
            operation.to_string() + &String::from_iter(own)
        }
        Body::Reply(reply) => reply.outcome.to_string(),
        Body::Message(message) => P::message(message),
    }
}

/// An action as one sentence.
pub(crate) fn headline<P: Narrate>(cluster: &Cluster<P>, action: &Action<P>) -> String {
    let title = |replica: ReplicaId| cluster.protocol.title(replica);
    let timeout = |replica, timer| format!("{} {}", title(replica), P::timeout(timer));
    match action {
        Action::Ask { client, at, .. } => {
            format!("{} sends a request to {}", client_title(*client), title(*at).to_lowercase())
        }
        Action::Tell { client } => format!("{} tells another client", client_title(*client)),
        Action::Retry { client, at } => {
            let at = title(*at).to_lowercase();
            format!("{} sends its request again, to {at}", client_title(*client))
        }
        Action::GiveUp { client } => {
            format!("{} stops waiting: its request is indeterminate", client_title(*client))
        }
        Action::Deliver(envelope) => arrival(cluster, envelope),
        Action::Lose(envelope) => format!("The network loses: {}", label::<P>(envelope)),
        Action::Fire { replica, timer } => timeout(*replica, *timer),
        Action::CrashDuring { stimulus, effects, crash } => {
            let step = match stimulus {
                Stimulus::Deliver(envelope) => arrival(cluster, envelope),
                Stimulus::Fire { replica, timer } => timeout(*replica, *timer),
            };
            let when = match effects {
                0 => "while its state is being saved",
                1 => "after one effect",
                _ => "after some of its effects",
            };
            format!("{step}, and {} {when}", crash.phrase())
        }
        Action::Crash { replica, crash: Crash::Forgetful } if cluster.isolation().is_some() => {
            format!("{} goes down, and its disk turns out to be an older copy", title(*replica))
        }
        Action::Crash { replica, crash } => format!("{} {}", title(*replica), crash.phrase()),
        Action::Restart { replica } => format!("{} starts again", title(*replica)),
        Action::Flush { replica } => {
            format!("The disk of {} flushes what was written", title(*replica).to_lowercase())
        }
        Action::Copy { replica } => {
            format!("The disk of {} is copied", title(*replica).to_lowercase())
        }
        Action::Tick { clocks } => {
            let whose: Vec<_> = clocks.iter().map(|id| title(id).to_lowercase()).collect();
            format!("The clock of {} moves on", whose.join(", "))
        }
        Action::SetClock { replica } => {
            let ticks = cluster.environment.jump_ticks;
            let way = if ticks < 0 { "back" } else { "ahead" };
            let by = match ticks.unsigned_abs() {
                1 => "one tick".to_owned(),
                ticks => format!("{ticks} ticks"),
            };
            format!("The clock of {} is set {way} by {by}", title(*replica).to_lowercase())
        }
        Action::Cut => "The network splits".to_owned(),
        Action::Heal => "The network heals".to_owned(),
        Action::Stabilize => "The faults end".to_owned(),
    }
}

fn arrival<P: Narrate>(cluster: &Cluster<P>, envelope: &Envelope<P::Message>) -> String {
    let (from, to) = (title(cluster, envelope.from).to_lowercase(), title(cluster, envelope.to));
    let what = label::<P>(envelope);
    match &envelope.body {
        Body::Request(_) => format!("{to} is asked by {from} to {what}"),
        Body::Reply(_) => format!("{to} hears from {from}: {what}"),
        Body::Message(_) if envelope.is_notice() => {
            format!("{to} learns of its disk's sync: {what}")
        }
        Body::Message(_) => format!("{to} receives from {from}: {what}"),
    }
}

pub(crate) fn title<P: Narrate>(cluster: &Cluster<P>, address: Address) -> String {
    match address {
        Address::Client(client) if cluster.isolation().is_some() => client_title(client),
        // The clients of a fault-free period are shown as one.
        Address::Client(client) => client_title(client.min(ClientId(cluster.clients.len() as u64))),
        Address::Replica(replica) => cluster.protocol.title(replica),
    }
}

fn client_title(client: ClientId) -> String {
    format!("Client {}", client.0)
}

/// The changes of `replica`: its state and its disk.
fn differences<P: Narrate>(
    cluster: &Cluster<P>,
    before: &State<P>,
    after: &State<P>,
    replica: ReplicaId,
) -> Vec<String> {
    let (old, new) = (before.place(replica), after.place(replica));
    let Some(process) = &new.process else { return Vec::new() };
    let was = old.process.as_ref().map(|process| &*process.replica);
    let mut changes = cluster.protocol.change(was, &process.replica);
    // The operator of the machine makes the copy.
    if new.disk.written != old.disk.written || new.disk.synced != old.disk.synced {
        let synced = new.disk.synced == new.disk.written;
        changes.push(if synced { "persists" } else { "writes without syncing" }.to_owned());
    }
    changes
}

/// The messages that a step sent from `replica`.
fn messages<P: Narrate>(
    cluster: &Cluster<P>,
    before: &State<P>,
    after: &State<P>,
    replica: ReplicaId,
) -> Vec<String> {
    let own = after.network.iter().filter(|envelope| envelope.from == Address::Replica(replica));
    let new = own.filter(|envelope| !envelope.is_notice() && !before.network.holds(envelope));
    new.map(|envelope| sending(cluster, envelope)).collect()
}

/// All that a whole step sends from `me`, found by taking it again.
pub(crate) fn sent_by<P: Narrate>(
    cluster: &Cluster<P>,
    before: &State<P>,
    action: &Action<P>,
    me: ReplicaId,
) -> Vec<Envelope<P::Message>> {
    let (protocol, place, mut effects) = (&cluster.protocol, before.place(me), Effects::none());
    let written = place.disk.written.as_deref();
    let input = match action {
        Action::Deliver(envelope) => envelope.input().map(|(_, input)| input),
        Action::Fire { timer, .. } => Some(Input::Timeout(*timer)),
        _ => None,
    };
    if let (Some(process), Some(input)) = (&place.process, input) {
        let mut replica = P::Replica::clone(&process.replica);
        protocol.step_at(me, &mut replica, cluster.readings(me, place), input, &mut effects);
    } else if matches!(action, Action::Restart { .. }) {
        protocol.start(me, written, cluster.readings(me, place).wall, &mut effects);
    }
    let messages =
        effects.send.into_iter().map(|(to, it)| (Address::Replica(to), Body::Message(it)));
    let replies = effects.reply.into_iter().map(|(to, it)| (Address::Client(to), Body::Reply(it)));
    let from = Address::Replica(me);
    messages.chain(replies).map(|(to, body)| Envelope { from, to, body }).collect()
}

fn sending<P: Narrate>(cluster: &Cluster<P>, envelope: &Envelope<P::Message>) -> String {
    let verb = if matches!(envelope.body, Body::Reply(_)) { "answers" } else { "sends" };
    format!("{verb} {}: {}", title(cluster, envelope.to).to_lowercase(), label::<P>(envelope))
}
