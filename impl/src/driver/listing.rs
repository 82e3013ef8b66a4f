//! Lists the keys of a cluster for `SCAN` and `DBSIZE`, where a read asks other replicas.
//!
//! One leaderless replica may lack an acknowledged write. So a node merges its own page with those
//! of so many peers that they include a read quorum of every key. The protocol's own rule decides
//! which version wins. A home region instead asks the others how many entries they have made, and
//! waits until it has applied these.
//!
//! A listing changes no state, so the state machine takes no part in it.

use std::collections::BTreeMap;
use std::time::Duration;

use holdfast_models::leaderless::{Leaderless, Register};
use holdfast_models::vocabulary::{Key, Map, ReplicaId, ReplicaSet};

use super::Driver;
use super::bulk::{Envelope, Page, Paging};
use crate::disk::Disk;
use crate::hosted::{Contents, Hosted, Listed, Sources, Span};
use crate::moment::Moment;
use crate::submission::Lister;
use crate::wire::{Dropped, Way};

/// A page ends once it has about this many bytes.
const PAGE_BYTES: usize = 128 << 10;

/// A page takes several round trips, so it gets this many times the time of a request.
const PATIENCE: u32 = 3;

/// About the encoded length of a version.
const VERSION_BYTES: usize = 24;

/// The listings that wait for peers, by their ids.
#[derive(Default)]
pub(super) struct Listings {
    open: BTreeMap<u64, Open>,
    begun: u64,
}

struct Open {
    span: Span,
    lister: Lister,
    merged: Map<Key, Register>,
    /// The lowest end of a page so far. Beyond it, not every answering replica has told its keys.
    last: Option<Key>,
    /// The number of entries that each answering region has made.
    made: BTreeMap<ReplicaId, u64>,
    unanswered: ReplicaSet,
    /// When the peers are asked next, and how long they then get.
    next: (Moment, Duration),
    until: Moment,
}

impl Listings {
    pub(super) fn deadline(&self) -> Option<Moment> {
        self.open.values().map(|it| it.next.0.min(it.until)).min()
    }
}

impl Open {
    fn add(&mut self, policy: &Leaderless, page: Page) {
        for (key, heard) in page.registers {
            let held = self.merged.get(&key).cloned().unwrap_or_default();
            self.merged.insert(key, policy.merge(&held, &heard));
        }
        self.last = self.last.take().into_iter().chain(page.last).min();
    }

    fn is_complete(&self, sources: &Sources) -> bool {
        match sources {
            // Every key has a read quorum, even if all silent replicas store it.
            Sources::Quorum(policy) => {
                let quorum = self.span.read_quorum.unwrap_or(policy.read_quorum);
                self.unanswered.len() <= usize::from(policy.copies.saturating_sub(quorum))
            }
            Sources::Homes(applied) => {
                let has = |(id, made)| applied.get(id).unwrap_or(&0) >= made;
                self.unanswered.is_empty() && self.made.iter().all(has)
            }
        }
    }

    fn finish_quorum(self) {
        let Self { lister, merged, last, .. } = self;
        let known = merged.iter().take_while(|(key, _)| last.as_ref().is_none_or(|it| *key <= it));
        let registers = known.map(|(key, register)| (key.clone(), register.clone())).collect();
        lister(Listed { contents: Contents::Registers(registers), last });
    }
}

/// The first registers of a span, with empty values.
fn page(registers: &Map<Key, Register>, span: &Span) -> Page {
    let (mut all, mut registers, mut bytes) = (registers.after(span.after.as_ref()), Vec::new(), 0);
    for (key, register) in all.by_ref() {
        let mut register = register.clone();
        register.cells.iter_mut().flat_map(|it| &mut it.value).for_each(|it| *it = "".into());
        bytes += key.as_bytes().len() + VERSION_BYTES * register.cells.len();
        registers.push((key.clone(), register));
        if registers.len() >= span.count || bytes >= PAGE_BYTES {
            break;
        }
    }
    let last = all.next().and(registers.last()).map(|(key, _)| key.clone());
    Page { registers, last }
}

impl<P: Hosted, D: Disk> Driver<P, D> {
    /// Gives `lister` a store that has the first keys of `span`, and is as fresh as a read. Drops
    /// it if this replica cannot serve, or too few peers answer in time.
    pub(crate) fn list(&mut self, span: Span, lister: Lister, now: Moment) {
        if !self.protocol.lists_with_peers() {
            return self.list_own_store(lister);
        }
        let Some(own) = self.own_part(&span) else { return };
        let timers = &self.settings.timers;
        let open = Open {
            span,
            lister,
            merged: Map::default(),
            last: None,
            made: BTreeMap::new(),
            unanswered: ReplicaSet::first(self.protocol.replicas()),
            next: (now, timers.heartbeat + self.peers.wire.slowest_round_trip() * 2),
            until: now + timers.deadline * PATIENCE,
        };
        self.listings.begun += 1;
        // The seed differs in each boot, so no answer to an earlier boot matches.
        let id = self.settings.seed.wrapping_add(self.listings.begun);
        self.listings.open.insert(id, open);
        self.on_listing(self.settings.me, id, own, now);
        self.continue_listings(now);
    }

    fn list_own_store(&mut self, lister: Lister) {
        self.inspect(Box::new(|contents| lister(Listed { contents, last: None })));
    }

    /// Ends the listings that are complete. The others ask the peers that have not answered, with
    /// pauses that double.
    pub(super) fn continue_listings(&mut self, now: Moment) {
        self.listings.open.retain(|_, it| now < it.until);
        if self.listings.open.is_empty() {
            return;
        }
        let Some(sources) = self.machine.sources() else { return };
        let complete = self.listings.open.extract_if(.., |_, it| it.is_complete(&sources));
        for (_, open) in Vec::from_iter(complete) {
            match sources {
                Sources::Quorum(_) => open.finish_quorum(),
                Sources::Homes(_) => self.list_own_store(open.lister),
            }
        }
        for (id, open) in self.listings.open.iter_mut().filter(|(_, it)| it.next.0 <= now) {
            open.next = (now + open.next.1, open.next.1 * 2);
            let question = Envelope::Listing(*id, Paging::Wanted(open.span.clone())).wrap(&[]);
            for peer in open.unanswered.iter() {
                self.peers.wire.queue(peer, question.clone(), Way::Usual, now);
            }
        }
    }

    pub(super) fn on_listing(&mut self, from: ReplicaId, id: u64, paging: Paging, now: Moment) {
        let open = self.listings.open.get_mut(&id).filter(|it| it.unanswered.contains(from));
        match (paging, open, self.machine.sources()) {
            // The peer asks again.
            (Paging::Wanted(_), ..) if self.peers.wire.is_congested(from) => {}
            (Paging::Wanted(span), ..) => {
                let Some(own) = self.own_part(&span) else { return };
                let answer = Envelope::Listing(id, own).wrap(&[]);
                self.peers.wire.queue(from, answer, Way::Usual, now);
            }
            (Paging::Page(page), Some(open), Some(Sources::Quorum(policy))) => {
                if page.last.is_some() && page.last <= open.span.after {
                    // A count would never get past such a page.
                    return self.peers.wire.reject(Dropped::Implausible);
                }
                open.unanswered = open.unanswered.without(from);
                open.add(&policy, page);
            }
            (Paging::Entries(made), Some(open), Some(Sources::Homes(_))) => {
                open.unanswered = open.unanswered.without(from);
                open.made.insert(from, made);
            }
            // Ignored: the answer is late, or a repetition.
            (Paging::Page(_) | Paging::Entries(_), ..) => {}
        }
    }

    /// What this replica contributes to a listing, if it can serve.
    fn own_part(&self, span: &Span) -> Option<Paging> {
        match (self.shown()?, self.machine.sources()?) {
            (Contents::Registers(registers), _) => Some(Paging::Page(page(&registers, span))),
            (_, Sources::Homes(applied)) => {
                Some(Paging::Entries(applied.get(&self.settings.me).copied().unwrap_or(0)))
            }
            (_, Sources::Quorum(_)) => None,
        }
    }
}
