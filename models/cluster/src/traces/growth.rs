//! Explains why a search does not end, by finding a loop of steps that makes a number or a
//! collection grow without limit.

use std::collections::{BTreeMap, BTreeSet};

use crate::inspection::debug_tree::Printed;
use crate::traces::trace::headline;
use crate::{Action, Address, Cluster, Kind, Narrate, State, possible};

/// How often a loop has to grow again. Nothing that the bounds of a scenario limit gets so large.
const REPETITIONS: usize = 24;

/// The number of loops of one path that are tried.
const MOST_LOOPS: usize = 16;

/// What grows along a path with steps that can be repeated for ever, as a sentence without its full
/// stop. `None` if nothing is found.
///
/// Two states of the path are compared that differ only in numbers and in sizes of collections,
/// none of which is smaller in the later state. The steps from the one to the other are then
/// repeated, and have to lead to growth each time.
pub fn growth<P: Narrate>(
    cluster: &Cluster<P>,
    path: &[(State<P>, Option<Action<P>>)],
) -> Option<String> {
    let outlines: Vec<_> = path.iter().map(|(state, _)| Outline::of(cluster, state)).collect();
    let later = (1..path.len()).rev();
    let pairs = later.flat_map(|later| (0..later).rev().map(move |earlier| (earlier, later)));
    let loops = pairs.filter(|(earlier, later)| {
        has_same_rest(&path[*earlier].0, &path[*later].0)
            && outlines[*earlier].growth(&outlines[*later]).is_some()
    });
    let (earlier, later, what) = loops.take(MOST_LOOPS).find_map(|(earlier, later)| {
        Some((earlier, later, keeps_growing(cluster, &path[earlier..=later])?))
    })?;
    let step = headline(cluster, path[earlier].1.as_ref()?);
    Some(match later - earlier {
        1 => format!("{what} grows each time that this happens: {step}"),
        steps => {
            format!("{what} grows each time that these {steps} steps happen, from here on: {step}")
        }
    })
}

/// What grows in the last of many more rounds through a loop, if something does in each.
fn keeps_growing<P: Narrate>(
    cluster: &Cluster<P>,
    round: &[(State<P>, Option<Action<P>>)],
) -> Option<String> {
    let ((end, _), steps) = round.split_last()?;
    let (mut state, mut grown) = (end.clone(), None);
    for _ in 0..REPETITIONS {
        let before = Outline::of(cluster, &state);
        for (_, action) in steps {
            state = once_more(cluster, &state, action.as_ref()?)?;
        }
        let after = has_same_rest(end, &state).then(|| Outline::of(cluster, &state))?;
        grown = Some(before.growth(&after)?);
    }
    grown
}

/// The largest state after a step of the same kind as `earlier`, between the same participants. Its
/// numbers may differ.
fn once_more<P: Narrate>(
    cluster: &Cluster<P>,
    state: &State<P>,
    earlier: &Action<P>,
) -> Option<State<P>> {
    let likeness = |action: &Action<P>| {
        (Kind::of(action), action.place(), action.arriving().map(|envelope| envelope.from))
    };
    let actions = possible(cluster, state);
    let alike = actions.iter().filter(|action| likeness(action) == likeness(earlier));
    let after = alike.filter_map(|action| cluster.next_state(state, action));
    after.max_by_key(|after| {
        Outline::of(cluster, after).sizes.into_values().fold(0, u128::saturating_add)
    })
}

/// Whether clients, faults and network conditions are the same.
fn has_same_rest<P: Narrate>(one: &State<P>, other: &State<P>) -> bool {
    one.clients == other.clients
        && one.history == other.history
        && one.budget == other.budget
        && (one.partitioned, one.stable) == (other.partitioned, other.stable)
}

/// A state without its numbers, and these numbers.
#[derive(Debug, Default, PartialEq, Eq)]
struct Outline {
    shape: String,
    /// Numbers and sizes by what they are called, those of replicas first. Of several, the largest.
    sizes: BTreeMap<(u8, String), u128>,
}

impl Outline {
    fn of<P: Narrate>(cluster: &Cluster<P>, state: &State<P>) -> Self {
        let mut outline = Self::default();
        for id in cluster.replicas() {
            let title = cluster.protocol.title(id).to_lowercase();
            let process = state.place(id).process.as_ref();
            let printed = format!("{:?}", process.map(|process| &*process.replica));
            outline.add(&Printed::read(&printed), "", (0, &title));
        }
        let (mut shapes, mut count) = (BTreeSet::new(), 0);
        for envelope in state.network.iter() {
            let mut message = Self::default();
            let printed = format!("{:?}", envelope.body);
            message.add(&Printed::read(&printed), "", (1, "a message on its way"));
            let ends = [envelope.from, envelope.to].map(|end| match end {
                Address::Client(client) => format!("c{}", client.0),
                Address::Replica(replica) => format!("r{}", replica.0),
            });
            shapes.insert(ends.concat() + &message.shape);
            outline.merge(message.sizes);
            count += 1;
        }
        outline.shape.extend(shapes);
        outline.sizes.insert((2, "the number of messages on their way".to_owned()), count);
        outline
    }

    fn add(&mut self, value: &Printed<'_>, field: &str, (rank, whose): (u8, &str)) {
        let called = |what: &str| match field {
            "" => (rank, format!("{what}{whose}")),
            field => (rank, format!("{what}`{field}` of {whose}")),
        };
        if value.parts.is_empty() {
            match value.text.parse() {
                Ok(number) => {
                    self.merge(BTreeMap::from([(called(""), number)]));
                    self.shape.push('#');
                }
                Err(_) => self.shape.push_str(value.text),
            }
            return;
        }
        self.shape.push_str(value.name);
        if value.is_collection() {
            let mut shapes = BTreeSet::new();
            for (key, element) in &value.parts {
                let mut one = Self::default();
                for part in key.map(Printed::read).iter().chain([element]) {
                    one.add(part, field, (rank, whose));
                }
                shapes.insert(one.shape);
                self.merge(one.sizes);
            }
            self.merge(BTreeMap::from([(called("the size of "), value.parts.len() as u128)]));
            self.shape.extend(shapes);
        } else {
            for (key, part) in &value.parts {
                self.shape.push(' ');
                self.add(part, key.unwrap_or(field), (rank, whose));
            }
        }
        self.shape.push(';');
    }

    fn merge(&mut self, sizes: BTreeMap<(u8, String), u128>) {
        for (name, size) in sizes {
            let known = self.sizes.entry(name).or_default();
            *known = size.max(*known);
        }
    }

    /// What is larger in `later`, if nothing is smaller and all else is the same.
    fn growth(&self, later: &Self) -> Option<String> {
        let is_alike = self.shape == later.shape && self.sizes.len() == later.sizes.len();
        let mut pairs = self.sizes.iter().zip(&later.sizes);
        let is_larger = is_alike
            && pairs.clone().all(|((name, before), (same, after))| name == same && before <= after);
        let grown = pairs.find(|((_, before), (_, after))| before < after);
        grown.filter(|_| is_larger).map(|(((_, name), _), _)| name.clone())
    }
}
