//! Handles the phase of a replica's start between opening its disk and the first step of its state
//! machine. The replica asks its peers what they have seen from it, in order to choose its boot
//! number (its restart counter) and to detect a loss of synced data.
//!
//! This module only decides what to ask the peers, and what the answers mean. Its caller owns the
//! sockets, and sends and receives the datagrams.

use holdfast_models::vocabulary::{ReplicaId, ReplicaSet};

use super::greeting::{Greeting, Question};
use super::{StartError, rejoin};
use crate::config::{Chosen, Cluster, Keys};
use crate::disk::{Disk, DiskError, Store};
use crate::hosted::Hosted;
use crate::moment::Moment;
use crate::wire::{Boot, GREETED_AT, Identity, Wire};

/// What a node knows about its boot before it hears from any peer.
#[derive(Clone, Copy, Debug)]
pub struct Origin {
    /// The id of the starting replica.
    pub me: ReplicaId,
    /// Whether the operator has declared that the replica never ran.
    pub is_new: bool,
    /// Whether `node restore` has made its folder.
    pub is_restored: bool,
    /// The peers from which the replica has received messages in earlier boots.
    pub met: ReplicaSet,
    /// A random number that distinguishes this boot from others with the same boot number.
    pub salt: u64,
    /// Whether `node reenact` chooses the messages that arrive, so that no handshake would end.
    pub is_directed: bool,
}

/// A replica that is querying its peers before it starts its state machine.
pub struct Starting<P: Hosted, D> {
    origin: Origin,
    store: Store<D, P::Durable>,
    wire_of: Box<dyn Fn(u64) -> Wire>,
    replicas: usize,
    greeting: Option<Greeting>,
    /// The wire that has sent greetings under this boot number, if any. It has to be kept, because
    /// a new wire would reuse its nonces.
    greeted: Option<Wire>,
    /// The highest boot number that a peer has seen from this replica.
    known: u64,
    /// The most synced records that another replica has heard of.
    heard: u64,
}

/// What a driver starts with.
pub struct Started<P: Hosted, D> {
    /// The store, whose state may be in recovery.
    pub store: Store<D, P::Durable>,
    /// The links to the other replicas.
    pub wire: Wire,
    /// The number and salt of this boot.
    pub boot: Boot,
}

impl<P: Hosted, D: Disk> Starting<P, D> {
    /// Begins the start on an open disk.
    pub fn new(
        cluster: &Cluster<impl Chosen>,
        keys: &Keys,
        origin: Origin,
        store: Store<D, P::Durable>,
    ) -> Self {
        let Origin { me, met, salt, is_directed, .. } = origin;
        let (replicas, limits, keys) = (cluster.members.len(), cluster.limits, keys.clone());
        let (cluster, configuration) = (cluster.id(), cluster.configuration());
        let heard = store.heard().clone();
        let wire_of = Box::new(move |count| {
            let boot = Boot { count, salt };
            let identity = Identity { me, replicas: replicas as u8, cluster, configuration, boot };
            let mut wire = Wire::new(identity, &keys, limits.datagram, limits.message);
            wire.remember(met);
            heard.iter().for_each(|(peer, start)| wire.recall(*peer, *start));
            if is_directed {
                wire.unbind();
            }
            wire
        });
        let mut starting = Self {
            origin,
            store,
            wire_of,
            replicas,
            greeting: None,
            greeted: None,
            known: 0,
            heard: 0,
        };
        starting.ask(if origin.is_new {
            Question::IsNew
        } else if origin.is_restored || starting.store.evidence().is_some() {
            Question::LatestStart
        } else {
            Question::Synced { met }
        });
        starting
    }

    fn ask(&mut self, question: Question) {
        let count = match question {
            Question::IsNew | Question::LatestStart => GREETED_AT,
            Question::Synced { .. } => self.store.boot(),
        };
        let mut wire = (self.wire_of)(count);
        if count != GREETED_AT {
            wire.report_updates(|author| P::applied_updates(self.store.durable()?, author));
            wire.inquire(&self.store.lineage().with(self.store.start(self.origin.salt)));
        }
        self.greeting = Some(Greeting::new(question, wire, self.replicas));
    }

    /// Handles a datagram, which may come from an untrusted sender.
    ///
    /// # Errors
    /// If the replica is new, and another one has another configuration.
    pub fn datagram(&mut self, datagram: &mut [u8], now: Moment) -> Result<(), StartError> {
        self.greeting.as_mut().map_or(Ok(()), |greeting| greeting.datagram(datagram, now))
    }

    /// Sends the greetings that are due. Returns when to call again, or `None` once the replica may
    /// [start](Self::finish).
    ///
    /// # Errors
    /// If the replica was started as new, but a peer knows an earlier boot of it.
    pub fn go_on(
        &mut self,
        now: Moment,
        mut transmit: impl FnMut(ReplicaId, &[u8]),
    ) -> Result<Option<Moment>, StartError> {
        let mut is_over = |greeting: &mut Greeting| !greeting.go_on(now, &mut transmit);
        while let Some(Greeting { question, wire, .. }) = self.greeting.take_if(&mut is_over) {
            let lost = wire.lacking().into_iter().map(|(_, heard)| heard.count);
            self.known = lost.chain(wire.latest_known_start()).fold(self.known, u64::max);
            self.heard = self.heard.max(wire.heard_synced());
            match question {
                Question::IsNew if wire.is_outlived() => {
                    return Err(StartError::NotNew { me: self.origin.me });
                }
                Question::IsNew | Question::LatestStart => {}
                Question::Synced { .. } => {
                    self.store.was_heard_at(self.heard);
                    let is_short = self.store.evidence().is_some() || !wire.lacking().is_empty();
                    self.greeted = Some(wire);
                    if is_short {
                        self.ask(Question::LatestStart);
                    }
                }
            }
        }
        Ok(self.greeting.as_ref().map(|greeting| greeting.due))
    }

    /// Records this boot on disk, and lets the protocol enter recovery if the disk may have lost
    /// data. `random` goes into the nonce that identifies that recovery.
    ///
    /// # Errors
    /// If the disk fails.
    pub fn finish(self, protocol: &P, random: u64) -> Result<Started<P, D>, DiskError> {
        let Self { origin, mut store, wire_of, greeted, known, heard, .. } = self;
        let counted = store.boot();
        store.record_fork(&greeted.as_ref().map(Wire::lacking).unwrap_or_default())?;
        store.count_from(known + 1)?;
        if !origin.is_restored && rejoin::has_diverged(protocol, origin.me, &store, heard) {
            store.diverge();
        }
        let time = rejoin::recovery_time(heard.max(store.reported_synced()), random);
        let nonce = rejoin::nonce(time, random);
        if origin.is_restored {
            rejoin::set_nonce(protocol, origin.me, &mut store, nonce)?;
        }
        rejoin::rejoin(protocol, origin.me, &mut store, nonce)?;
        let is_anew = origin.is_restored || store.evidence().is_some();
        // A new wire inquires about the new lineage. With the same count it would use the nonces of
        // the greeting again.
        store.count_from(counted + u64::from(is_anew && greeted.is_some()))?;
        store.begin_run(store.durable().map_or(0, |it| P::progress(it, origin.me)));
        // This must wait until the recovery state is synced, because the peers' numbers may be the
        // only evidence of the loss.
        if is_anew {
            store.enter_anew(origin.salt, u64::try_from(time.as_micros()).unwrap_or(heard))?;
        } else {
            store.enter(origin.salt)?;
        }
        let count = store.boot();
        let wire = greeted.filter(|_| count == counted).unwrap_or_else(|| {
            let mut wire = wire_of(count);
            wire.inquire(store.lineage());
            wire
        });
        rejoin::keep_baseline::<P, D>(origin.me, &store, !wire.is_inquiring())?;
        Ok(Started { store, wire, boot: Boot { count, salt: origin.salt } })
    }
}
