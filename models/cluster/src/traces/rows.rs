//! Presents one state as the rows of a table. A replica's row shows its fields, and a client's row
//! shows its requests and their replies.

use std::collections::BTreeSet;

use crate::traces::titles::with_titles;
use crate::{Address, Client, Cluster, Description, Field, Narrate, State};
use holdfast_contract::vocabulary::{Key, Operation, ReplicaId};
use holdfast_reference::consistency::History;

/// One replica in a state.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Row {
    /// Its name.
    pub title: String,
    /// Whether it is down. Then its disk is described.
    pub is_down: bool,
    /// Its fields.
    pub description: Description,
}

impl Row {
    /// Its title, and whether it is down.
    #[must_use]
    pub fn name(&self) -> String {
        format!("{}{}", self.title, if self.is_down { " (down)" } else { "" })
    }
}

pub(crate) fn columns(rows: &[Row]) -> Vec<&str> {
    let mut names = Vec::new();
    // A replica that is down has fewer fields, so the order is that of one that runs.
    let (down, running): (Vec<_>, Vec<_>) = rows.iter().partition(|row| row.is_down);
    for (name, _) in running.into_iter().chain(down).flat_map(|row| row.description.fields()) {
        let has_it = |row: &Row| row.description.get(name).is_some_and(|field| !field.is_empty());
        if !names.contains(&name) && rows.iter().any(has_it) {
            names.push(name);
        }
    }
    names
}

pub(crate) fn rows<P: Narrate>(cluster: &Cluster<P>, state: &State<P>) -> Vec<Row> {
    rows_with(cluster, state, Vec::new())
}

/// The rows, which also cover the keys of `probes`. No script and no history has those requests.
pub(crate) fn rows_with<P: Narrate>(
    cluster: &Cluster<P>,
    state: &State<P>,
    probes: Vec<Operation>,
) -> Vec<Row> {
    let scripted = cluster.clients.iter().flat_map(Client::asks).map(|it| it.operation());
    let sent = state.history.operations().map(|(_, it)| it.operation.clone());
    let keys = scripted.chain(sent).chain(probes).filter_map(|it| it.key().cloned()).collect();
    cluster.replicas().map(|replica| row(cluster, state, replica, &keys)).collect()
}

fn row<P: Narrate>(
    cluster: &Cluster<P>,
    state: &State<P>,
    replica: ReplicaId,
    keys: &BTreeSet<Key>,
) -> Row {
    let (protocol, place) = (&cluster.protocol, state.place(replica));
    let on_disk = |durable: &Option<_>| {
        let durable: Option<&crate::Shared<P::Durable>> = durable.as_ref();
        durable.map(|durable| protocol.describe_durable(durable)).unwrap_or_default()
    };
    let mut description = match &place.process {
        Some(process) => protocol.describe(&process.replica),
        None => on_disk(&place.disk.written),
    };
    if let Some(durable) = &place.disk.written {
        description = description.and(protocol.describe_keys(durable, keys));
    }
    if place.disk.synced != place.disk.written {
        let (written, synced) = (on_disk(&place.disk.written), on_disk(&place.disk.synced));
        let behind = written.fields().filter(|(name, field)| synced.get(name) != Some(field));
        let behind = behind.map(|(name, _)| format!("{name} {}", or_nothing(synced.get(name))));
        let behind = Some(behind.collect::<Vec<_>>().join(", ")).filter(|told| !told.is_empty());
        description = description.with("synced", behind.as_deref().unwrap_or("not all"));
    }
    let faults = cluster.environment.faults;
    if (faults.ticks > 0 || faults.clock_jumps > 0) && !cluster.is_peer(replica) {
        let readings = cluster.readings(replica, place);
        description = description.with("clock", readings.monotonic.0);
        if readings.wall != readings.monotonic {
            description = description.with("wall clock", readings.wall.0);
        }
    }
    let description = description.mapped(|text| with_titles(cluster, text));
    let is_down = place.process.is_none() && !cluster.is_peer(replica);
    Row { title: protocol.title(replica), is_down, description }
}

pub(crate) fn or_nothing(field: Option<&Field>) -> String {
    field.filter(|field| !field.is_empty()).map_or_else(|| "empty".to_owned(), Field::to_string)
}

/// For each of so many clients its requests, each with its answer.
pub(crate) fn heard(history: &History, clients: usize) -> Vec<Vec<String>> {
    let mut heard = vec![Vec::new(); clients];
    for (id, record) in history.operations() {
        let answer = record.outcome().map_or_else(|| "no answer".to_owned(), ToString::to_string);
        if let Some(own) = heard.get_mut(id.client().0 as usize) {
            own.push(format!("{} → {answer}", record.operation));
        }
    }
    heard
}

/// The title of a participant, in the middle of a sentence.
pub(crate) fn called<P: Narrate>(cluster: &Cluster<P>, address: Address) -> String {
    crate::traces::trace::title(cluster, address).to_lowercase()
}
