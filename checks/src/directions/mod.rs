//! Writes the input for `node reenact`: the scenario's configuration in the format of a cluster
//! file, and the steps of the trace.

mod redis;

use std::collections::{BTreeMap, BTreeSet};

use holdfast_cluster::{Act, Address, Ask, Client, Crash, Session, Story};
use holdfast_contract::vocabulary::{ClientId, Key, Operation};
use toml::{Table, Value, toml};

use crate::catalog::Setting;
use crate::catalog::{AnyProtocol, AnyScenario, find_protocol, is_own, program, protocols};
use crate::explore::Trace;
use redis::{answer, command};

/// The default deadline of a leaderless coordinator, in milliseconds. Its timer has no effect on
/// younger requests.
const DEADLINE: i64 = 1_000;

/// The input of `node reenact`, or the reasons why nodes cannot reproduce the trace.
pub(crate) fn directions(
    definition: &AnyProtocol,
    entry: &AnyScenario,
    story: &Story,
    acts: &[Act],
) -> Result<Table, Vec<String>> {
    let needed = |off| format!("a node has every safeguard, and this trace needs one off: {off}");
    let mut reasons: Vec<_> = entry.without().iter().map(needed).collect();
    if entry.protocol == "sharded" {
        reasons.push("nodes do not run this protocol".to_owned());
    }
    let named = definition.configured(entry.settings().iter().map(|it| (it.flag, &it.value)));
    if !named.is_ok_and(|it| entry.put_as().starts_with(&format!("{it:?} "))) {
        reasons
            .push("the scenario has a setting without a name, which only models have".to_owned());
    }
    let sets = sets(entry);
    let (mut steps, mut asked, mut arrived) = (Vec::new(), BTreeMap::new(), BTreeSet::new());
    for (index, (act, moment)) in acts.iter().zip(&story.moments).enumerate() {
        if let Act::Request { client, request, operation, .. } = act {
            asked.insert(*client, operation.clone());
            if !arrived.insert((*client, *request)) {
                reasons.push(
                    "a client's request arrives twice, and a Redis client sends it once".into(),
                );
            }
        }
        match step(entry, act, &asked, &sets) {
            Ok(None) => {}
            Ok(Some(done)) => steps.push(toml! {
                number = (index + 1)
                text = (moment.headline.as_str())
                act = done
            }),
            Err(reason) if !reasons.contains(&reason) => reasons.push(reason),
            Err(_) => {}
        }
    }
    if !reasons.is_empty() {
        return Err(reasons);
    }
    let is_replica =
        |participant: &&(Address, String)| matches!(participant.0, Address::Replica(_));
    let replicas = story.participants.iter().filter(is_replica).count();
    let down: Vec<_> = entry.environment.down.iter().map(|id| id.0).collect();
    let lost = Vec::from_iter(acts.iter().filter_map(|act| match act {
        Act::Crash { replica, crash: Crash::Permanent, .. } => Some(replica.0),
        _ => None,
    }));
    Ok(toml! {
        protocol = (in_cluster_files(entry.protocol))
        replicas = replicas
        down = down
        lost = lost
        finally = (looks(entry, &sets))
        policies = (policies(entry))
        timers = (timers(acts))
        steps = steps
    })
}

/// The command that reproduces `trace`, a violation of `property`, if nodes can take its steps.
pub(crate) fn reenacting(entry: &AnyScenario, property: &str, trace: &Trace) -> Option<String> {
    let (protocols, acts) = (protocols(), entry.cluster.acts(&trace.path)?);
    directions(find_protocol(&protocols, entry.protocol).ok()?, entry, &trace.story, &acts).ok()?;
    Some(format!("{} reenact {} {property}", program(), entry.name))
}

/// The protocol's name in a cluster file.
fn in_cluster_files(protocol: &str) -> String {
    match protocol.strip_prefix("multi-leader").filter(|_| !is_own()) {
        Some("") => "multi-leader/convergent".to_owned(),
        Some(name) => format!("multi-leader/{}", name.trim_start_matches('-')),
        None => protocol.to_owned(),
    }
}

/// The action for one step of the trace. `None` if no node and no client takes part.
fn step(
    entry: &AnyScenario,
    act: &Act,
    asked: &BTreeMap<ClientId, Operation>,
    sets: &[Key],
) -> Result<Option<Table>, String> {
    let no = |reason: &str| Err(reason.to_owned());
    Ok(Some(match act {
        Act::Request { client, at, operation, .. } => {
            let Some(words) = command(operation, sets) else {
                return Err(format!("no command of the Redis protocol asks to {operation}"));
            };
            let session = entry.clients.get(client.0 as usize).map(|client| client.session);
            let keeps = matches!(session, Some(Session::WithToken | Session::WithContext));
            toml! { ask = { client = (client.0), replica = (at.0), command = words, session = keeps } }
        }
        Act::Reply { client, outcome } => {
            match asked.get(client).and_then(|operation| answer(operation, outcome)) {
                Some(shown) => toml! { answer = { client = (client.0), expected = shown } },
                None => toml! { answer = { client = (client.0) } },
            }
        }
        Act::Message { from, to, sent_after } => {
            toml! { deliver = { from = (from.0), to = (to.0), sent = (*sent_after) } }
        }
        Act::Timer { replica, timer } => {
            let timer = timer.as_str();
            let after = if ["Deadline", "Fallback"].contains(&timer) { DEADLINE } else { 0 };
            toml! { fire = { replica = (replica.0), timer = timer, after = after } }
        }
        Act::Crash { during: true, .. } => {
            return no(
                "a replica goes down in the middle of a step, and no signal hits a process there",
            );
        }
        Act::Crash { crash: Crash::Amnesia | Crash::Forgetful, .. } => {
            return no("a disk loses synced data, and a real node would detect that");
        }
        Act::Crash { replica, crash: Crash::Clean | Crash::Permanent, .. } => {
            toml! { kill = { replica = (replica.0), power = true } }
        }
        Act::Crash { replica, crash: Crash::Unclean, .. } => {
            toml! { kill = { replica = (replica.0), power = false } }
        }
        Act::Restart(replica) => toml! { start = { replica = (replica.0) } },
        Act::GiveUp(client) => toml! { give-up = { client = (client.0) } },
        Act::Retry(_) => {
            return no(
                "a client sends its request again, and a Redis client makes a new one of it",
            );
        }
        Act::Tick => return no("clocks differ, and all nodes here read the clock of this machine"),
        Act::Aside => return Ok(None),
    }))
}

/// Whether a single client writes and numbers its writes itself. Then a clock orders them alike.
pub(crate) fn is_numbered_by_clocks(entry: &AnyScenario) -> bool {
    let numbers_itself =
        |setting: &Setting| (setting.flag, &*setting.value) == ("versions", "single-writer");
    let writes = |client: &&Client| client.asks().any(|ask| !matches!(ask, Ask::Read(_)));
    let writers = entry.clients.iter().filter(writes).count();
    writers < 2 && entry.settings().iter().any(numbers_itself)
}

/// The policies of the cluster file, from the settings of the scenario.
fn policies(entry: &AnyScenario) -> Table {
    if is_own() {
        return own_policies(entry);
    }
    let (mut own, mut log) = (Table::new(), Table::new());
    let has_log = entry.protocol == "multi-leader-certification";
    for Setting { flag, value } in entry.settings() {
        let value = match (*flag, value.as_str()) {
            // No trace in which members change gets here.
            ("replicas" | "without" | "changing", _) => continue,
            ("versions", _) if is_numbered_by_clocks(entry) => "wall-clock",
            (_, value) => value,
        };
        let is_own = !has_log || ["certificate", "snapshot"].contains(flag);
        let table = if is_own { &mut own } else { &mut log };
        table.insert((*flag).to_owned(), typed(flag, value));
    }
    let is_log = entry.protocol == "single-leader" || has_log;
    if is_log {
        let table = if has_log { &mut log } else { &mut own };
        // Set the model's defaults explicitly where those of nodes differ.
        for (flag, usual) in
            [("rejoin", "trusted"), ("election", "majority"), ("persistence", "before-ack")]
        {
            table.entry(flag).or_insert_with(|| usual.into());
        }
    }
    if has_log {
        own.insert("log".to_owned(), Value::Table(log));
    }
    if entry.protocol == "multi-leader" {
        leave_out_idle(entry, &mut own);
    }
    own
}

/// The fields of a configuration from outside this project. Nodes read each as text.
fn own_policies(entry: &AnyScenario) -> Table {
    // The file lists the replicas.
    let fields = entry.settings().iter().filter(|setting| setting.flag != "replicas");
    let named = fields.map(|Setting { flag, value }| {
        (flag.trim_start_matches("own-").to_owned(), Value::String(value.clone()))
    });
    named.collect()
}

/// Replaces settings that nodes refuse although they have no effect here: the delivery order of
/// single updates where whole states are sent, and the default conflict rule of registers where
/// clients write none.
fn leave_out_idle(entry: &AnyScenario, policies: &mut Table) {
    if policies.get("propagation").and_then(Value::as_str) == Some("states") {
        policies.remove("delivery");
    }
    let is_written =
        operations(entry).any(|operation| matches!(operation, Operation::Write { .. }));
    if !is_written && !policies.contains_key("register") {
        policies.insert("register".to_owned(), Value::String("lamport-clock".to_owned()));
    }
}

/// A setting with its type in a cluster file: a number, a list of replicas or text.
fn typed(flag: &str, value: &str) -> Value {
    let number = |word: &str| word.parse().ok().map(Value::Integer);
    if flag == "members" {
        return Value::Array(value.split(',').filter_map(number).collect());
    }
    number(value).unwrap_or_else(|| Value::String(value.to_owned()))
}

/// Durations that fit the trace: timers of hours fire soon, and unsynced data is not synced before
/// a power failure.
fn timers(acts: &[Act]) -> Table {
    let fires = |name: &str| {
        acts.iter().any(|act| matches!(act, Act::Timer { timer, .. } if timer == name))
    };
    let long = [("Reap", "reap"), ("ExpireHints", "expire-hints")];
    let loses_power = |act: &Act| matches!(act, Act::Crash { crash: Crash::Unclean, .. });
    let sync = acts.iter().any(loses_power).then_some(("lazy-sync", "86400s"));
    let named = long.into_iter().filter(|(timer, _)| fires(timer)).map(|(_, name)| (name, "1s"));
    named.chain(sync).map(|(name, long)| (name.to_owned(), Value::String(long.into()))).collect()
}

/// The operations in the clients' scripts.
fn operations(entry: &AnyScenario) -> impl Iterator<Item = Operation> {
    entry.clients.iter().flat_map(Client::asks).map(Ask::operation)
}

/// The keys that hold sets.
fn sets(entry: &AnyScenario) -> Vec<Key> {
    let edited = operations(entry).filter_map(|operation| match operation {
        Operation::Edit { key, .. } => Some(key),
        _ => None,
    });
    edited.collect()
}

/// A read of each key in the clients' scripts.
fn looks(entry: &AnyScenario, sets: &[Key]) -> Vec<Vec<String>> {
    let keys: BTreeSet<_> =
        operations(entry).filter_map(|operation| operation.key().cloned()).collect();
    keys.into_iter().filter_map(|key| command(&Operation::Read { key }, sets)).collect()
}
