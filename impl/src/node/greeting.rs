//! The first start of a replica: it asks the others for their configuration. If theirs differs, they drop its messages, and
//! new replicas with the same mistake would begin a cluster of their own: without the data, and open to clients. They also
//! say if it has run before: then it is not new, and has lost its disk.
//!
//! At every other start it asks how many records it has told them to have synced: a disk with fewer has forgotten something,
//! however whole it looks.
//!
//! A replica whose disk was restored asks in the same way which of its starts they know: they drop messages of earlier ones.

use std::net::UdpSocket;
use std::time::{Duration, Instant};

use holdfast_models::vocabulary::{ReplicaId, ReplicaSet};

use super::StartError;
use crate::config::{LONGEST_DATAGRAM, Member};
use crate::driver::Clock;
use crate::moment::Moment;
use crate::wire::{Header, VERSION, Wire};

/// The greatest number of greetings to replicas that are not heard: others may be starting, too.
const GREETINGS: usize = 20;

/// The same while a replica is heard that has not answered: it runs, and is busy. Earlier releases never say that they
/// have not heard of this one.
const GREETINGS_TO_BUSY: usize = 100;

/// Both numbers are divided by this at a usual start, which should not take long while another replica is down.
const HASTE: usize = 4;

/// The wait after each.
const ANSWERED_WITHIN: Duration = Duration::from_millis(50);

/// Greets the other replicas as a new one. `wire` is for this alone.
///
/// # Errors
/// If one has another configuration or has heard of this replica, or the address cannot be bound.
pub(super) fn greet(
    mut wire: Wire,
    (me, member): (ReplicaId, &Member),
    members: &[Member],
) -> Result<(), StartError> {
    exchange(&mut wire, member, members, 1, &Wire::is_outlived)?;
    if wire.is_outlived() { Err(StartError::NotNew { me }) } else { Ok(()) }
}

/// The latest start of this replica that a running one knows; 0 if none does. `wire` is for this alone.
pub(super) fn latest_known_start(mut wire: Wire, member: &Member, members: &[Member]) -> u64 {
    // Ignored: the start reports an address that cannot be bound, and the node another configuration.
    let _ = exchange(&mut wire, member, members, 1, &|_| false);
    wire.latest_known_start().unwrap_or_default()
}

/// The most records that a running replica has heard this one's disk has synced. Only those that it has `met` can know.
pub(super) fn heard_synced(
    wire: &mut Wire,
    member: &Member,
    members: &[Member],
    met: ReplicaSet,
) -> u64 {
    // Ignored, as above.
    let _ = exchange(wire, member, members, HASTE, &|wire| met.is_subset(wire.answered()));
    wire.heard_synced()
}

/// Greets the other replicas until all have answered, the answers are `enough`, or enough time has passed.
fn exchange(
    wire: &mut Wire,
    member: &Member,
    members: &[Member],
    haste: usize,
    enough: &dyn Fn(&Wire) -> bool,
) -> Result<(), StartError> {
    let own = member.own(member.peers);
    let bound = |error| StartError::Bind { what: "peers", address: own, error };
    let socket = UdpSocket::bind(own).map_err(bound)?;
    let now = Clock::new().now();
    let mut datagram = vec![0; LONGEST_DATAGRAM];
    let (mut heard, mut answered) = (ReplicaSet::EMPTY, ReplicaSet::EMPTY);
    for greeting in 0..GREETINGS_TO_BUSY / haste {
        let is_last = greeting >= GREETINGS / haste && heard == answered;
        if is_last || enough(wire) || answered.len() + 1 == members.len() {
            break;
        }
        wire.greet();
        wire.flush(now, |to, datagram| {
            let to = members.get(usize::from(to.0));
            // Ignored: it may be lost.
            let _ = to.map(|to| socket.send_to(datagram, to.peers));
        });
        let until = Instant::now() + ANSWERED_WITHIN;
        while let Some(left) = until.checked_duration_since(Instant::now())
            && !left.is_zero()
            && answered.len() + 1 < members.len()
        {
            socket.set_read_timeout(Some(left)).map_err(bound)?;
            let Ok(length) = socket.recv(&mut datagram) else { break };
            heard = heard.union(listen(wire, &mut datagram[..length], now)?);
            // Others send messages before they answer: those say nothing of an earlier start.
            answered = wire.answered();
            if enough(wire) {
                return Ok(());
            }
        }
    }
    Ok(())
}

/// The sender of a datagram, if it agrees.
fn listen(wire: &mut Wire, datagram: &mut [u8], now: Moment) -> Result<ReplicaSet, StartError> {
    if let Some(with) = wire.disagreeing(datagram) {
        return Err(StartError::Disagreement { with });
    }
    let from = Header::read(datagram, VERSION).map(|header| header.from);
    let is_authentic = wire.open(datagram, now, &mut Vec::new()).is_ok();
    Ok(from.ok().filter(|_| is_authentic).into_iter().collect())
}
