//! One search that is shared by several *peers*. The peers are threads, either of one process or of
//! processes on several machines.
//!
//! Each state is owned by one peer, which is chosen by a hash of the state's parts, such as the
//! state of each replica. The owner stores the state, evaluates the properties in it, and sends its
//! successors to their owners. The parts themselves are never sent. Each peer numbers the parts in
//! its own way, and explains a number to another peer once, before it first uses that number: see
//! [`entries`](crate::step::dictionary).
//!
//! All peers explore the same breadth-first level at the same time, and [`dataflow`] detects when
//! the level is complete. So each state is found on the same level as in a single process. A state
//! is sent together with the lexicographically smallest of its shortest paths, where a path lists
//! the index of each step among the enabled steps. A single process numbers its states in that same
//! order, so both kinds of search find the same first violations with the same traces. A trace is
//! rebuilt from its path at the end, so no peer stores parents.
//!
//! [`peer`] does the work of one peer, and [`message`] defines the messages between peers.
//! [`origins`] finds the example states (dictionary entries) from which a peer learns another
//! peer's numbers, [`level`] orders the states within a level, and [`tally`] adds up the results.

mod dataflow;
mod message;
mod level;
mod origins;
mod partition;
mod peer;
mod tally;

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::thread;

use crate::found::{Found, Panic, Route, Row, Then};
use crate::space::{NewSpace, Space};
use crate::step::dictionary::Successors;
use crate::step::judge::Judges;
use crate::step::parts::Parts;
use crate::supervisor::{Cause, SearchHandle};
use crate::team::{Group, Seat, Share, Watch};
use dataflow::Endpoint;
use message::{Content, Message};
use peer::Peer;
use tally::{Tally, Way};

/// The results of a peer.
#[derive(Default)]
struct Explored {
    /// The results of all peers at the start of the last complete level.
    all: Tally,
    /// The number of levels after the first.
    depth: usize,
    /// Whether all reachable states were explored.
    exhausted: bool,
    /// The number of states that it owns, and of dictionary entries that it learned.
    states: usize,
    entries: usize,
}

/// Explores all reachable states of a model together with the other processes of `group`. Liveness
/// is not checked. Results are in the numbers of `space`. Also returns this process's share.
pub(crate) fn search(
    new: &NewSpace<'_>,
    space: &dyn Space,
    mut group: Group,
    handle: &SearchHandle,
) -> (Found, Share) {
    let seats = std::mem::take(&mut group.seats);
    let watch = &*group.watch;
    let run = || {
        thread::scope(|scope| {
            let spawn = |seat| {
                // Panics of threads with this name count as findings.
                let name = "checker-peer".to_owned();
                let work = move || explore(new, seat, watch, handle);
                let spawned = thread::Builder::new().name(name).spawn_scoped(scope, work);
                spawned.expect("a process that explores may start threads")
            };
            let started: Vec<_> = seats.into_iter().map(spawn).collect();
            let ended = started.into_iter().map(thread::ScopedJoinHandle::join);
            ended.collect::<Result<Vec<Explored>, _>>()
        })
    };
    // The other processes are informed of success and failure alike.
    let explored = catch_unwind(AssertUnwindSafe(run)).and_then(|explored| explored);
    let (sent, loss) = group.leave();
    let explored = explored.unwrap_or_else(|payload| resume_unwind(payload));
    let share = Share {
        states: explored.iter().map(|peer| peer.states).sum(),
        entries: explored.iter().map(|peer| peer.entries).sum(),
        sent,
        loss,
    };
    let outcome = explored
        .into_iter()
        .reduce(|one, other| Explored { exhausted: one.exhausted && other.exhausted, ..one });
    (found(space, &outcome.unwrap_or_default()), share)
}

/// The search of one peer.
fn explore(new: &NewSpace<'_>, seat: Seat, watch: &Watch, handle: &SearchHandle) -> Explored {
    let mut explored = Explored::default();
    let run = || explore_levels(&*new(), seat, watch, handle, &mut explored);
    if let Err(payload) = catch_unwind(AssertUnwindSafe(run)) {
        // The dataflow panics if a connection is lost.
        if !watch.has_lost_somebody() {
            watch.fail();
            resume_unwind(payload);
        }
        explored.exhausted = false;
    }
    explored
}

fn explore_levels(
    space: &dyn Space,
    seat: Seat,
    watch: &Watch,
    handle: &SearchHandle,
    explored: &mut Explored,
) {
    let parts = Parts::of(space);
    let judges = Judges::new(parts);
    let mut post = Endpoint::new(seat.take());
    let mut peer = Peer::new(parts, &judges, post.me(), post.peers());
    for level in 0.. {
        let Some(all) = explore_level(level, &mut peer, &mut post, watch, handle) else { return };
        explored.states = peer.tally(handle).states;
        explored.entries = peer.entries_learned;
        let has_ended = all.stopped.is_some() || all.new == 0;
        explored.exhausted = all.stopped.is_none() && all.new == 0;
        explored.depth = if all.new == 0 { explored.depth } else { level as usize };
        explored.all = all;
        if has_ended {
            break;
        }
        peer.begin_next_level();
    }
    if let Some(cause) = &explored.all.stopped {
        handle.stop(cause.clone());
    }
    post.close(|| watch.is_broken());
}

/// Expands the states of one level, and receives those of the next. Returns the results of all
/// peers at its start. `None` if the level cannot be completed.
fn explore_level(
    level: u64,
    peer: &mut Peer<'_>,
    post: &mut Endpoint,
    watch: &Watch,
    handle: &SearchHandle,
) -> Option<Tally> {
    let from = post.me() as u32;
    let message = |to: usize, content| Message { level, from, to: to as u32, content };
    // All peers have to get the same tally, even if this one is stopped meanwhile.
    let tally = peer.tally(handle);
    for to in 0..post.peers() {
        post.send(message(to, Content::Tally(tally.clone())));
    }
    let mut tallies = vec![None; post.peers()];
    let mut receive = |peer: &mut Peer<'_>, messages: Vec<Message>| {
        for Message { from, content, .. } in messages {
            match content {
                Content::Tally(tally) => tallies[from as usize] = Some(tally),
                // A stopped peer accepts no more states.
                Content::States(_) if handle.is_stopped() => {}
                Content::States(states) => {
                    if let Err(why) = peer.read(from as usize, &states) {
                        let said = format!("peer {from} explores another model: {why}");
                        resume_unwind(Box::new(said));
                    }
                }
            }
        }
    };
    let mut has_more = true;
    while has_more && !handle.is_stopped() && !watch.is_broken() {
        has_more = peer.expand(handle);
        for (to, states) in peer.take_letters(!has_more) {
            post.send(message(to, Content::States(states)));
        }
        receive(peer, post.exchange(level));
    }
    post.end(level);
    while !post.is_complete(level) {
        if watch.is_broken() {
            return None;
        }
        receive(peer, post.wait(level));
    }
    if let Some(silent) = tallies.iter().position(Option::is_none) {
        handle.stop(Cause::Lost(watch.process_of(silent, post.peers())));
    }
    tallies.into_iter().collect::<Option<_>>().map(Tally::of_all)
}

/// Combines the results.
fn found(space: &dyn Space, explored: &Explored) -> Found {
    let all = &explored.all;
    let parts = Parts::of(space);
    let judges = Judges::new(parts);
    let mut successors = Successors::new(parts, &judges);
    let mut rows_along = |way: &Way| rows_along(space, &mut successors, way);
    let (way, said) = all.misjudged().map(|(way, said)| (way, said.to_owned())).unzip();
    let rows = way.or(all.panicked.as_ref()).map(&mut rows_along);
    let panic = rows.map(|rows| Panic { rows, said, is_misled: false });
    let route = |property: usize| {
        let decided = all.decided.get(property)?.as_ref().filter(|it| it.misjudged.is_none())?;
        Some(Route { rows: rows_along(&decided.at), then: Then::Found, cycle: Vec::new() })
    };
    Found {
        states: all.states,
        generated: all.generated,
        bytes: all.bytes,
        depth: explored.depth,
        exhausted: explored.exhausted,
        counts: all.counts.clone(),
        routes: (0..space.properties().len()).map(route).collect(),
        panic,
        ..Found::default()
    }
}

/// Replays the steps of `way`.
fn rows_along(space: &dyn Space, successors: &mut Successors<'_>, way: &Way) -> Vec<Row> {
    let mut rows = vec![Row::from(space.initial())];
    for wanted in way {
        let taken = successors.of(&rows[rows.len() - 1]).rows().nth(usize::from(*wanted));
        rows.push(taken.expect("a way that was found can be taken again").into());
    }
    rows
}
