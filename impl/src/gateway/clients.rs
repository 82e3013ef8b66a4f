//! Allocates client ids and request numbers. Although there are only a few ids, no combination of
//! an id and a request number is ever used twice, even by another node or after a restart.
//!
//! Replicas remember the last update of every client id, so ids are reused to keep that table
//! small. Each replica has a fixed range of ids. One half of the range is for the operations of its
//! Redis connections. Each such operation takes the lowest free id, so that the table grows only to
//! the highest number of concurrent operations. The other half is for clients of Holdfast's native
//! UDP protocol. Each new one gets the id that was unused for the longest time.
//!
//! ```text
//! client id        replica << 32 | index within the replica's range
//! request number   boot number: 20 bits | how often the id was reassigned: 20 bits | count: 24 bits
//! ```
//!
//! The request numbers of a client id only increase, even when the id passes to another client. If
//! a native client still uses an id that was given to another client, its numbers are too low, so
//! replicas ignore its requests and it gets no answers. No client ever gets the answer to another
//! client's request.

use holdfast_models::vocabulary::{ClientId, ReplicaId, RequestId};

use super::GatewayError;
use crate::bounds::{NATIVE_CLIENTS as NATIVE, OWN_CLIENTS as OWN};
use crate::native::Numbers;

const COUNT_BITS: u32 = 24;
const TURN_BITS: u32 = 20;

/// The highest boot number that fits into a request number.
pub(super) const MOST_BOOTS: u64 = (1 << (64 - TURN_BITS - COUNT_BITS)) - 1;

const MOST_TURNS: u64 = 1 << TURN_BITS;

/// Each boot begins to issue native ids at another place, because clients of the earlier boots may
/// still use theirs. The golden section keeps any few consecutive boots far apart.
const SHIFT: u64 = NATIVE as u64 * 382 / 1_000;

/// The replica whose gateway uses this id for its own connections, if one does.
pub(super) fn gateway_of(ClientId(id): ClientId) -> Option<ReplicaId> {
    let is_own = id & u64::from(u32::MAX) < u64::from(OWN);
    u8::try_from(id >> 32).ok().filter(|_| is_own).map(ReplicaId)
}

/// The highest boot number of `replica` in the request numbers of a client table.
pub(crate) fn latest_start(replica: u8, last: impl Fn(ClientId) -> Option<RequestId>) -> u64 {
    let requests = (0..OWN + NATIVE).filter_map(|place| last(id(ReplicaId(replica), place)));
    requests.map(start_of).max().unwrap_or(0)
}

/// The lowest request number of a boot.
const fn first_request(start: u64) -> RequestId {
    RequestId(start << (TURN_BITS + COUNT_BITS))
}

fn id(replica: ReplicaId, place: u32) -> ClientId {
    ClientId(u64::from(replica.0) << 32 | u64::from(place))
}

const fn start_of(request: RequestId) -> u64 {
    request.0 >> (TURN_BITS + COUNT_BITS)
}

/// The client ids of one replica.
pub(super) struct ClientIds {
    replica: ReplicaId,
    boot: u64,
    native: Vec<NativeId>,
    /// The number of times that any native id was issued or used.
    uses: u64,
    first_turn: u64,
}

#[derive(Clone, Copy)]
struct NativeId {
    /// How often the id was issued in this boot.
    turn: u64,
    /// The value of `uses` at its last use.
    used_at: u64,
}

impl ClientIds {
    pub(super) fn new(replica: ReplicaId, boot: u64) -> Result<Self, GatewayError> {
        if boot == 0 || boot > MOST_BOOTS {
            return Err(GatewayError::Boots(boot));
        }
        let uses = u64::from(NATIVE);
        let unused = |at| NativeId { turn: 0, used_at: (at + (boot - 1) * SHIFT) % uses };
        Ok(Self { replica, boot, native: (0..uses).map(unused).collect(), uses, first_turn: 0 })
    }

    /// Offsets the request numbers by the boot time `now`, in seconds since 1970. After a disk was
    /// replaced by an older copy, two boots may have the same number. The offset gives the later
    /// boot higher request numbers, so that none is mistaken for a retry. This fails if the offset
    /// wraps around in between, which it does every six days.
    pub(super) fn started_at(self, now: u64) -> Self {
        Self { first_turn: now % (MOST_TURNS / 2), ..self }
    }

    /// Request numbers for slot `place` of the gateway, if the slot and the turn exist.
    pub(super) fn own(&self, place: usize, turn: u64) -> Option<Numbers> {
        let place = u32::try_from(place).ok().filter(|place| *place < OWN)?;
        self.numbers(place, turn)
    }

    /// The slot of an id of this gateway.
    pub(super) fn place(&self, client: ClientId) -> Option<usize> {
        let place = client.0.checked_sub(id(self.replica, 0).0)?;
        usize::try_from(place).ok().filter(|place| *place < OWN as usize)
    }

    /// Whether this replica has issued the request number in this boot.
    pub(super) fn has_numbered(&self, client: ClientId, request: RequestId) -> bool {
        self.has_named(client) && start_of(request) == self.boot
    }

    /// Whether this replica issues the id, now or before a restart.
    pub(super) fn has_named(&self, client: ClientId) -> bool {
        client.0 >> 32 == u64::from(self.replica.0)
    }

    /// Request numbers for the next native client, unless all are used.
    pub(super) fn native(&mut self) -> Option<Numbers> {
        let (at, oldest) = (0..).zip(&self.native).min_by_key(|(_, it)| it.used_at)?;
        let numbers = self.numbers(OWN + at, oldest.turn)?;
        self.native[at as usize].turn += 1;
        self.note_use(numbers.client());
        Some(numbers)
    }

    /// Notes a request of a client, so that a native one keeps its id.
    pub(super) fn note_use(&mut self, client: ClientId) {
        let at =
            client.0.checked_sub(id(self.replica, OWN).0).and_then(|it| usize::try_from(it).ok());
        if let Some(used) = at.and_then(|at| self.native.get_mut(at)) {
            self.uses += 1;
            used.used_at = self.uses;
        }
    }

    fn numbers(&self, place: u32, turn: u64) -> Option<Numbers> {
        let turn = turn + self.first_turn;
        if turn >= MOST_TURNS {
            return None;
        }
        let first = first_request(self.boot).0 | turn << COUNT_BITS;
        Some(Numbers::new(id(self.replica, place), RequestId(first), 1 << COUNT_BITS))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ids(replica: u8, boot: u64) -> ClientIds {
        ClientIds::new(ReplicaId(replica), boot).expect("the boot is in range")
    }

    fn first(mut numbers: Numbers) -> RequestId {
        numbers.take().expect("numbers are left")
    }

    #[test]
    fn numbers_grow_from_turn_to_turn_and_from_start_to_start() {
        let last = |numbers: Numbers| first(numbers).0 + ((1 << COUNT_BITS) - 1);
        let own = |boot, turn| ids(1, boot).own(7, turn).expect("there is such a turn");
        assert!(last(own(1, 0)) < first(own(1, 1)).0);
        assert!(last(own(1, MOST_TURNS - 1)) < first(own(2, 0)).0);
        assert!(ids(1, 1).own(7, MOST_TURNS).is_none());
        assert_eq!(last(own(MOST_BOOTS, MOST_TURNS - 1)), u64::MAX);
    }

    #[test]
    fn numbers_grow_from_one_start_to_another_with_the_same_number() {
        let at = |now| first(ids(1, 5).started_at(now).own(0, 0).expect("there is such a turn"));
        assert!(at(1_800_000_000) < at(1_800_000_001));
        assert!(ids(1, 5).started_at(MOST_TURNS / 2 - 1).own(0, MOST_TURNS / 2).is_some());
    }

    #[test]
    fn ids_differ_between_replicas_and_between_concurrent_uses() {
        let mut zero = ids(0, 1);
        let native = zero.native().expect("numbers are left").client();
        let clients = [
            zero.own(0, 0).expect("place 0").client(),
            zero.own(1, 0).expect("place 1").client(),
            native,
            zero.native().expect("numbers are left").client(),
            ids(1, 1).own(0, 0).expect("place 0").client(),
        ];
        assert_eq!(std::collections::BTreeSet::from(clients).len(), clients.len());
        assert_eq!(zero.place(clients[1]), Some(1));
        assert_eq!(zero.place(native), None);
        assert_eq!(zero.place(clients[4]), None);
        assert_eq!(ids(1, 1).place(clients[0]), None);
        let gateways = clients.map(|client| gateway_of(client).map(|replica| replica.0));
        assert_eq!(gateways, [Some(0), Some(0), None, None, Some(1)]);
    }

    #[test]
    fn ids_of_native_clients_are_reused_with_higher_numbers() {
        let mut ids = ids(2, 5);
        let before = ids.native().expect("numbers are left");
        for _ in 1..NATIVE {
            assert_ne!(ids.native().expect("numbers are left").client(), before.client());
        }
        let again = ids.native().expect("numbers are left");
        assert_eq!(again.client(), before.client());
        assert!(first(again) > first(before));
    }

    #[test]
    fn a_native_client_keeps_its_id_while_it_is_active_and_across_restarts() {
        let next = |ids: &mut ClientIds| ids.native().expect("numbers are left").client();
        let editor = next(&mut ids(0, 1));
        for boot in 2..10 {
            let mut ids = ids(0, boot);
            assert!((0..100).all(|_| next(&mut ids) != editor), "before it is heard in {boot}");
        }
        let mut ids = ids(0, 2);
        for _ in 0..3 {
            ids.note_use(editor);
            assert!((0..NATIVE / 2).all(|_| next(&mut ids) != editor));
        }
    }

    #[test]
    fn numbers_of_other_replicas_and_earlier_starts_are_recognised() {
        let ours = ids(1, 5);
        let numbered = |mut numbers: Numbers| (numbers.client(), numbers.take().expect("left"));
        let native =
            |replica, boot| numbered(ids(replica, boot).native().expect("numbers are left"));
        let (client, request) = native(1, 5);
        assert!(ours.has_numbered(client, request));
        for (replica, boot) in [(0, 5), (2, 5), (1, 4), (1, 6)] {
            let (client, request) = native(replica, boot);
            assert!(!ours.has_numbered(client, request), "{replica} {boot}");
        }
    }

    #[test]
    fn a_start_above_the_limit_is_refused() {
        for boot in [0, MOST_BOOTS + 1] {
            assert!(ClientIds::new(ReplicaId(0), boot).is_err());
        }
    }
}
