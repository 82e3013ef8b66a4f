//! Maps the replicas, versions, requests and quorums of a step to the objects of the abstract
//! protocol. It also states the fixed relations among them, such as the order of versions. The
//! proofs assume that these relations are right.

use std::collections::BTreeMap;
use std::fmt;

use holdfast_contract::vocabulary::{self, Key, Outcome, ReplicaId, ReplicaSet};
use holdfast_prove::refinement::{Account, Side, Thing};

use super::machine::{Attempt, Step};
use crate::proof::{ReadQuorum, Replica, Request, Version, WriteQuorum};
use holdfast_theorems::leaderless::state::Value;

/// The account of a step at one key, with the things that it has named.
pub(super) struct Things<'a> {
    account: Account<'a>,
    pub(super) step: &'a Step<'a>,
    pub(super) key: &'a Key,
    pub(super) me: Thing,
    pub(super) versions: BTreeMap<Option<vocabulary::Version>, Thing>,
    requests: BTreeMap<Attempt, Thing>,
}

/// A thing with its words.
#[derive(Hash)]
enum Named<'a> {
    Version(Option<vocabulary::Version>),
    Value(&'a Outcome),
}

impl fmt::Display for Named<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Version(Some(version)) => write!(f, "{version}"),
            Self::Version(None) => write!(f, "the empty register"),
            Self::Value(Outcome::Found(None)) => write!(f, "no value"),
            Self::Value(value) => write!(f, "the value {value}"),
        }
    }
}

impl<'a> Things<'a> {
    pub(super) fn new(mut account: Account<'a>, step: &'a Step<'a>, key: &'a Key) -> Self {
        let me = account.thing::<Replica>(step.handled.me);
        let (versions, requests) = Default::default();
        let mut things = Self { account, step, key, me, versions, requests };
        let (nothing, none) = (things.version(None), things.value(&Outcome::Found(None)));
        things.account.constant("nothing", nothing);
        things.account.constant("no value", none);
        things
    }

    pub(super) fn replica(&mut self, id: ReplicaId) -> Thing {
        self.account.thing::<Replica>(id)
    }

    pub(super) fn version(&mut self, version: Option<vocabulary::Version>) -> Thing {
        let name = || self.account.thing::<Version>(Named::Version(version));
        *self.versions.entry(version).or_insert_with(name)
    }

    pub(super) fn request(&mut self, attempt: Attempt) -> Thing {
        *self.requests.entry(attempt).or_insert_with(|| self.account.thing::<Request>(attempt))
    }

    /// The value that a read with this outcome returns.
    pub(super) fn value(&mut self, outcome: &Outcome) -> Thing {
        self.account.thing::<Value>(Named::Value(outcome))
    }

    /// A read quorum with the homes among `replicas`. If they are too few, the guard names a home
    /// that is missing.
    pub(super) fn read_quorum(&mut self, replicas: ReplicaSet) -> Thing {
        let policy = self.step.handled.protocol;
        let homes = policy.homes(self.key);
        let all = homes.intersection(replicas).iter().chain(homes.difference(replicas).iter());
        let members: ReplicaSet = all.take(policy.read_quorum.into()).collect();
        let quorum = self.account.thing::<ReadQuorum>(members);
        self.fill("answers", members, quorum)
    }

    /// The write quorum of the homes among `replicas`, if they are enough.
    pub(super) fn write_quorum(&mut self, replicas: ReplicaSet) -> Option<Thing> {
        let policy = self.step.handled.protocol;
        let members = policy.homes(self.key).intersection(replicas);
        (members.len() >= policy.write_quorum.into()).then(|| {
            let quorum = self.account.thing::<WriteQuorum>(members);
            self.fill("stores", members, quorum)
        })
    }

    fn fill(&mut self, relation: &str, members: ReplicaSet, quorum: Thing) -> Thing {
        for id in members.iter() {
            let member = self.replica(id);
            self.show(Side::Before, relation, &[member, quorum]);
        }
        quorum
    }

    #[track_caller]
    pub(super) fn show(&mut self, side: Side, relation: &str, things: &[Thing]) {
        self.account.show(side, relation, things);
    }

    pub(super) fn start(&mut self) {
        self.account.take("start", &[]);
    }

    /// The replica takes `action`.
    #[track_caller]
    pub(super) fn take(&mut self, action: &str, arguments: &[Thing]) {
        self.account.take(action, &[&[self.me], arguments].concat());
    }

    /// The replica does not take the required `action`.
    #[track_caller]
    pub(super) fn omit(&mut self, action: &str, arguments: &[Thing]) {
        self.account.omit(action, &[&[self.me], arguments].concat());
    }

    /// Adds the fixed relations of all things, and judges the step.
    pub(super) fn judge(self) -> Result<(), String> {
        let Self { mut account, step, me, versions, requests, .. } = self;
        for (version, thing) in &versions {
            for (_, later) in versions.range(version..) {
                account.show(Side::Before, "until", &[*thing, *later]);
            }
            let Some(writer) = version.map(Attempt::writing) else { continue };
            for (attempt, request) in requests.iter().filter(|it| it.0.author == writer.author) {
                if *attempt == writer {
                    account.show(Side::Before, "names", &[*thing, *request]);
                } else {
                    account.show(Side::Before, "repeats", &[*request, *thing]);
                }
            }
        }
        for (_, request) in requests.iter().filter(|it| it.0.coordinator == step.handled.me) {
            account.show(Side::Before, "coordinates", &[me, *request]);
        }
        account.judge(me)
    }
}
