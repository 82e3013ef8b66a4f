//! The refinement mapping: for each key, it translates a step of the state machine into the
//! abstract actions of the proof in `theorem.rs`. The theorem then determines whether those actions
//! are allowed.
//!
//! The proof relies on this mapping to state correctly how the timestamps of versions and a key's
//! ownership epochs are ordered. Values and replies are not checked here, but by the postconditions
//! in `single_replica/postconditions`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::OnceLock;

use holdfast_cluster::{Handled, Place};
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{Epoch, Key, Operation, ReplicaId};
use holdfast_prove::refinement::{Account, Refinement, Side, Thing};

use crate::{Change, Durable, Entry, HomeRegion, Message, Record, Stamp};
use holdfast_theorems::home_region::theorem::{self as sort, ONE_HOME, OWN};

/// What an entry or a state says of a key: the home of an epoch, and a version with which it may
/// begin.
#[derive(Clone, Copy)]
struct Claim {
    epoch: Epoch,
    home: ReplicaId,
    version: Option<Stamp>,
}

impl Claim {
    fn of_record(record: &Record) -> Self {
        Self {
            epoch: record.epoch,
            home: record.home,
            version: record.latest().map(|(stamp, _)| *stamp),
        }
    }

    fn of_entry(maker: ReplicaId, entry: &Entry) -> Option<Self> {
        let Entry { time, epoch, .. } = *entry;
        let (home, version) = match &entry.change {
            Change::Put { .. } => (maker, Some(Stamp { epoch, time, home: maker })),
            Change::Move { to, latest, .. } => (*to, latest.as_ref().map(|(stamp, _)| *stamp)),
            Change::Keep(_) => return None,
        };
        Some(Self { epoch, home, version })
    }
}

/// The next entry of its sender that a step does not apply, or a new write for which it makes none.
#[derive(Clone, Copy)]
struct Omitted<'a> {
    key: &'a Key,
    claim: Claim,
    is_heard: bool,
}

impl<'a> Omitted<'a> {
    fn of(step: &Handled<'a, HomeRegion>, (was, is): (&Durable, &Durable)) -> Option<Self> {
        let (client, request) = match step.input.filter(|_| step.is_obliged)? {
            Input::Message { from, message: Message::Entries(entries) } => {
                let next = entries.iter().find(|it| it.number == is.applied(*from) + 1)?;
                return Some(Self {
                    key: &next.key,
                    claim: Claim::of_entry(*from, next)?,
                    is_heard: true,
                });
            }
            Input::Request { from: client, request }
            | Input::Message { message: Message::Forward { client, request, .. }, .. } => {
                (client, request)
            }
            Input::Message { .. } | Input::Timeout(_) => return None,
        };
        let Operation::Write { key, .. } = &request.operation else { return None };
        let is_new = was.answered.get(client).is_none_or(|last| last.request < request.id);
        let (epoch, home) = (was.record(step.protocol, key).epoch, step.me);
        let claim = Claim { epoch, home, version: Some(Stamp { epoch, time: was.time + 1, home }) };
        // The theorem leaves out recovery, and the refusal of a token that could overflow the
        // clock.
        let is_plausible = request.token.0.0.saturating_sub(was.time) <= 1 << 32;
        (is_new
            && is_plausible
            && was.recovering.is_none()
            && was.applied(home) == is.applied(home))
        .then_some(Self { key, claim, is_heard: false })
    }
}

impl HomeRegion {
    /// Whether the theorem allows `step`.
    pub(crate) fn proof_allows(step: &Handled<'_, Self>) -> Result<(), String> {
        static MADE: OnceLock<Result<Refinement, String>> = OnceLock::new();
        let refinement = MADE.get_or_init(|| Refinement::of(&ONE_HOME, OWN)).as_ref()?;
        // The theorem leaves out recovery, whose first round drops entries and may discard the
        // disk.
        if step.before.process.iter().any(|it| it.replica.is_announcing()) {
            return Ok(());
        }
        // A region that starts knows of no key.
        let Some(was) = durable(step.before) else { return Ok(()) };
        let is = durable(step.after).ok_or("its disk has lost synced data")?;
        let records = was.records.iter().chain(is.records.iter());
        let mut keys: BTreeSet<_> = records.map(|(key, _)| key).collect();
        keys.extend(Omitted::of(step, (was, is)).map(|it| it.key));
        keys.into_iter().try_for_each(|key| {
            let account = refinement.account(step.is_told);
            judge(step, key, (was, is), account).map_err(|reason| format!("at {key}, {reason}"))
        })
    }
}

fn durable(place: &Place<HomeRegion>) -> Option<&Durable> {
    let running = place.process.as_ref().map(|process| &process.replica.durable);
    running.or(place.disk.written.as_deref())
}

fn judge(
    step: &Handled<'_, HomeRegion>,
    key: &Key,
    (was, is): (&Durable, &Durable),
    account: Account<'_>,
) -> Result<(), String> {
    let (me, policy) = (step.me, step.protocol);
    let (before, after) =
        (Claim::of_record(&was.record(policy, key)), Claim::of_record(&is.record(policy, key)));
    let heard = heard(step, key, (was, is));
    let made = is.entries.after(Some(&was.applied(me))).map(|(_, entry)| entry);
    let made: Vec<_> =
        made.filter(|it| it.key == *key).filter_map(|it| Claim::of_entry(me, it)).collect();
    let omitted = Omitted::of(step, (was, is)).filter(|it| it.key == key);
    let unmade = Vec::from_iter(omitted.map(|it| it.claim));
    let mut things = Things::of(account, [&[before, after], &heard[..], &made, &unmade].concat());
    let region = things.region(me);
    things.show_region(Side::Before, me, before);
    for claim in heard {
        let [epoch, home, version] = things.show_claim(Side::Before, claim);
        things.account.take("learn", &[region, epoch, home, version]);
    }
    for claim in made {
        let ([epoch, home, version], [own, ..]) =
            (things.show_claim(Side::After, claim), things.named(before));
        if claim.home == me {
            things.account.take("write", &[region, epoch, version]);
        } else {
            things.account.take("hand over", &[region, own, epoch, home, version]);
        }
    }
    match omitted {
        Some(Omitted { claim, is_heard: true, .. }) => {
            let [epoch, home, version] = things.show_claim(Side::Before, claim);
            things.account.omit("learn", &[region, epoch, home, version]);
        }
        Some(Omitted { claim, is_heard: false, .. }) => {
            let [epoch, _, version] = things.named(claim);
            things.account.omit("write", &[region, epoch, version]);
        }
        None => {}
    }
    things.show_region(Side::After, me, after);
    things.account.judge(region)
}

/// The claims about `key` in the entries or the state that the step applies.
fn heard(step: &Handled<'_, HomeRegion>, key: &Key, (was, is): (&Durable, &Durable)) -> Vec<Claim> {
    let Some(Input::Message { from, message }) = step.input else { return Vec::new() };
    let claim = |told: &crate::Told| told.records.get(key).map(Claim::of_record);
    match message {
        Message::Entries(entries) => {
            let applied = was.applied(*from) + 1..=is.applied(*from);
            let entries =
                entries.iter().filter(|it| it.key == *key && applied.contains(&it.number));
            entries.filter_map(|entry| Claim::of_entry(*from, entry)).collect()
        }
        Message::Recovery(message) => {
            let round = step.before.process.as_ref().map(|it| it.replica.recovery.round);
            let is_heeded =
                message.answers().is_none_or(|asked| Some(asked) == was.recovering.zip(round));
            Vec::from_iter(message.state().filter(|_| is_heeded).and_then(claim))
        }
        Message::Relay(told) => Vec::from_iter(claim(told)),
        Message::Have { .. }
        | Message::Forward { .. }
        | Message::Answer { .. }
        | Message::AskRelay { .. } => Vec::new(),
    }
}

/// The account of a step, with the epochs and versions in it.
struct Things<'a> {
    account: Account<'a>,
    epochs: BTreeMap<Epoch, Thing>,
    versions: BTreeMap<Option<Stamp>, Thing>,
}

impl<'a> Things<'a> {
    fn of(mut account: Account<'a>, claims: Vec<Claim>) -> Self {
        let (mut epochs, mut versions) = (BTreeMap::new(), BTreeMap::new());
        for Claim { epoch, version, .. } in claims {
            let name = version
                .map_or("no version".to_owned(), |it| format!("version {it} in {}", it.epoch));
            epochs.insert(epoch, account.thing::<sort::Epoch>(epoch));
            versions.insert(version, account.thing::<sort::Version>(name));
        }
        let orders = [
            ("until", Vec::from_iter(epochs.values())),
            ("no_newer", Vec::from_iter(versions.values())),
        ];
        for (order, things) in orders {
            for (at, one) in things.iter().enumerate() {
                things[at..]
                    .iter()
                    .for_each(|other| account.show(Side::Before, order, &[**one, **other]));
            }
        }
        Self { account, epochs, versions }
    }

    fn region(&mut self, id: ReplicaId) -> Thing {
        self.account.thing::<sort::Region>(id)
    }

    fn named(&mut self, claim: Claim) -> [Thing; 3] {
        [self.epochs[&claim.epoch], self.region(claim.home), self.versions[&claim.version]]
    }

    fn show_claim(&mut self, side: Side, claim: Claim) -> [Thing; 3] {
        let [epoch, home, version] = self.named(claim);
        self.account.show(side, "written", &[version]);
        for (_, newer) in self.versions.range(claim.version..) {
            self.account.show(side, "moved", &[epoch, home, *newer]);
        }
        [epoch, home, version]
    }

    /// A region with the record that makes `claim`.
    fn show_region(&mut self, side: Side, id: ReplicaId, claim: Claim) {
        let (me, [epoch, home, _]) = (self.region(id), self.show_claim(side, claim));
        if home == me {
            self.account.show(side, "is_home", &[me, epoch]);
        }
        self.epochs
            .range(..=claim.epoch)
            .for_each(|(_, it)| self.account.show(side, "knows", &[me, *it]));
        self.versions
            .range(..=claim.version)
            .for_each(|(_, it)| self.account.show(side, "holds", &[me, *it]));
    }
}
