//! Defines the configuration, with one setting (policy) for each design decision. A scenario can
//! change a single setting to show what that decision is for.

use crate::{Safeguard, Safeguards};
use holdfast_contract::protocol::Choices;
use serde::Serialize;

/// The configuration of Dynamo-style replication: each key has n replicas, a write waits for w of
/// them, and a read waits for r.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Leaderless {
    /// The number of replicas in the cluster.
    pub replicas: u8,
    /// The replication factor n: how many replicas store each key.
    pub copies: u8,
    /// The write quorum w: how many replicas of a key must store an update before it is
    /// acknowledged.
    pub write_quorum: u8,
    /// The read quorum r: how many replicas of a key must answer a read.
    pub read_quorum: u8,
    /// How a coordinator chooses the version of an update.
    pub versions: Versions,
    /// Which of two values wins if their versions have the same timestamp.
    pub ties: TieBreak,
    /// Read repair: where a read writes the newest value that it has found, and whether it waits
    /// for that.
    pub write_back: WriteBack,
    /// Hinted handoff: whether fallback replicas keep updates for unreachable replicas, and whether
    /// they count toward quorums.
    pub fallback: Fallback,
    /// Whether hints expire, or are kept until they are delivered.
    pub hints: HintExpiry,
    /// Whether replicas compare their data in the background, and repair the differences.
    pub anti_entropy: AntiEntropy,
    /// What the client gets if fewer than w replicas have stored its update in time.
    pub partial: PartialWrite,
    /// Whether a deletion leaves a tombstone, and when the tombstone is dropped.
    pub deletion: Deletion,
    /// Which operations go through Paxos.
    pub agreement: Agreement,
    /// Whether operators can add and remove replicas.
    pub membership: Membership,
    /// The maximum number of keys in one message of anti-entropy, of a recovery, or of a membership
    /// change.
    pub batch: u16,
    /// The timeouts of a request, measured by its coordinator's clock. All requests share the same
    /// timers, so each request's age is checked when a timer fires. With `None`, every pending
    /// request times out whenever a timer fires.
    pub patience: Option<Patience>,
    /// The safeguards that are switched on. Nodes always have all of them.
    pub safeguards: Safeguards,
}

impl Leaderless {
    /// The linearizable multi-writer register of Attiya, Bar-Noy & Dolev (1995): both quorums are
    /// majorities, a write first queries the highest version, and a read writes back to w replicas.
    /// Scenarios are described by how they differ from this configuration.
    #[must_use]
    pub const fn majority(replicas: u8) -> Self {
        Self {
            replicas,
            copies: replicas,
            write_quorum: replicas / 2 + 1,
            read_quorum: replicas / 2 + 1,
            versions: Versions::Query,
            ties: TieBreak::Author,
            write_back: WriteBack::WriteQuorum,
            fallback: Fallback::Nobody,
            hints: HintExpiry::Never,
            anti_entropy: AntiEntropy::Off,
            partial: PartialWrite::Indeterminate,
            deletion: Deletion::Tombstone,
            agreement: Agreement::Nothing,
            membership: Membership::Configured,
            batch: 64,
            patience: None,
            safeguards: Safeguards::ALL,
        }
    }

    /// Whether `safeguard` is on.
    #[must_use]
    pub const fn has(&self, safeguard: Safeguard) -> bool {
        self.safeguards.contain(safeguard)
    }

    /// Checks that the configuration is usable: there are enough replicas for its quorums, and its
    /// policies are compatible.
    ///
    /// # Errors
    /// Returns the first setting that conflicts with the others.
    pub fn validate(&self) -> Result<(), Senseless> {
        let Self { replicas, copies, write_quorum, read_quorum, .. } = *self;
        let senseless = |setting, value, problem| Err(Senseless { setting, value, problem });
        if replicas < copies {
            let problem = format!("there are {replicas} replicas");
            return senseless("n", copies.to_string(), problem);
        }
        for (setting, quorum, never) in [
            ("w", write_quorum, "update would be acknowledged"),
            ("r", read_quorum, "read would be answered"),
        ] {
            if quorum > copies {
                let problem =
                    format!("a key has {copies} homes (replicas that store it), so no {never}");
                return senseless(setting, quorum.to_string(), problem);
            }
        }
        if self.fallback != Fallback::Nobody && replicas == copies {
            let problem = format!(
                "every replica stores every key, so none is left as a fallback; that needs at least {} replicas",
                copies + 1
            );
            return senseless("fallback", spelt(Fallback::CHOICES, self.fallback), problem);
        }
        if self.keeps_siblings() && self.agreement != Agreement::Nothing {
            let problem = "replicas that agree on one value have no siblings".to_owned();
            return senseless("agreement", spelt(Agreement::CHOICES, self.agreement), problem);
        }
        match self.membership {
            Membership::Configured => Ok(()),
            Membership::OneByOne => self.validate_for_changes(),
        }
    }

    /// Checks that the other policies are compatible with membership changes.
    fn validate_for_changes(&self) -> Result<(), Senseless> {
        let usual = Self::majority(self.copies);
        let senseless = |setting, value, problem: &str| {
            Err(Senseless { setting, value, problem: problem.to_owned() })
        };
        let problem = "only majority quorums are sure to overlap across a membership change";
        if self.write_quorum != usual.write_quorum {
            return senseless("w", self.write_quorum.to_string(), problem);
        }
        if self.read_quorum != usual.read_quorum {
            return senseless("r", self.read_quorum.to_string(), problem);
        }
        if self.fallback != usual.fallback {
            let problem = "a membership change could turn a fallback replica into a member";
            return senseless("fallback", spelt(Fallback::CHOICES, self.fallback), problem);
        }
        if self.deletion != usual.deletion {
            let problem = "a removed replica that is added again could restore deleted values";
            return senseless("deletion", spelt(Deletion::CHOICES, self.deletion), problem);
        }
        if self.agreement != usual.agreement {
            let problem = "a membership change does not transfer the promises of Paxos";
            return senseless("agreement", spelt(Agreement::CHOICES, self.agreement), problem);
        }
        Ok(())
    }

    /// Whether replicas keep all concurrent values as siblings, instead of choosing one.
    #[must_use]
    pub const fn keeps_siblings(&self) -> bool {
        matches!(self.versions, Versions::Siblings)
    }
}

/// The timeouts of a request, in ticks of its coordinator's clock. They affect latency, but not
/// safety.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Patience {
    /// How long the coordinator waits for the key's replicas before it turns to fallback replicas.
    pub fallback: u64,
    /// How long the coordinator waits for a quorum before it ends the request.
    pub deadline: u64,
}

/// The error for a setting that conflicts with the other settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Senseless {
    /// The setting's name, as a user writes it.
    pub setting: &'static str,
    /// The setting's value, as a user writes it.
    pub value: String,
    /// Why the value conflicts with the other settings.
    pub problem: String,
}

fn spelt<T: Copy + PartialEq>(choices: &[(&str, T)], wanted: T) -> String {
    let found = choices.iter().find(|(_, choice)| *choice == wanted);
    found.map_or_else(String::new, |(name, _)| (*name).to_owned())
}

/// How a coordinator chooses the version of an update.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Versions {
    /// The client's request number. This orders the writes correctly only if each key has a single
    /// writer.
    SingleWriter,
    /// One more than the highest version that a query of r replicas finds (Lynch & Shvartsman
    /// 1997).
    Query,
    /// The coordinator's clock reading.
    WallClock,
    /// The coordinator's clock reading, with commit wait (Corbett et al. 2012). The coordinator
    /// delays the acknowledgement until its clock is more than `uncertainty` ticks past the
    /// version, so that every other clock has passed the version, too.
    CommitWait {
        /// The assumed bound on clock skew, in ticks.
        uncertainty: u64,
    },
    /// A hybrid logical clock: the coordinator's clock reading, or just above the highest version
    /// that the coordinator has seen if that is later (Kulkarni et al. 2014).
    HybridClock,
    /// A dot, which is the coordinator's id with a counter. Replicas keep all concurrent values as
    /// siblings (dotted version vectors).
    Siblings,
    /// Like [`Self::HybridClock`], and in addition each client passes the time from its last reply
    /// on to its next coordinator.
    HybridClockWithToken,
}

/// Which of two values wins if their versions have the same timestamp.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum TieBreak {
    /// The value with the greater author, which is its client's id and request number.
    Author,
    /// The greater value.
    Value,
    /// The value that reaches the replica later. Different replicas may then choose different
    /// winners.
    Arrival,
}

/// Read repair: where a read writes the newest value that it has found, and whether it waits for
/// that.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
#[doc(alias("read repair"))]
pub enum WriteBack {
    /// A read writes nothing back.
    Nobody,
    /// A read writes to the replicas that answered with an older value, and does not wait for them
    /// (background read repair).
    Asynchronous,
    /// A read writes to the replicas that answered with an older value, and waits for them
    /// (blocking read repair).
    Contacted,
    /// A read writes to all replicas of the key, and waits for w of them.
    WriteQuorum,
    /// Like `WriteQuorum`, but a read skips the write-back if all r answers agree.
    UnlessUnanimous,
}

/// What fallback replicas do when a replica of a key does not answer (DeCandia et al. 2007, hinted
/// handoff and sloppy quorums). The fallback replicas of a key are those that follow its n replicas
/// on the ring. They keep an update as a hint, which names the replica that the update is meant
/// for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
#[doc(alias("sloppy quorum", "hinted handoff"))]
pub enum Fallback {
    /// Fallback replicas are not used.
    Nobody,
    /// Fallback replicas keep hints, but count toward neither quorum.
    KeepsHints,
    /// Fallback replicas keep hints, and each hint counts toward w (a sloppy quorum).
    CountsForWrites,
    /// Reads also query the fallback replicas, and count their answers toward r. Hints do not count
    /// toward w.
    CountsForReads,
}

/// Whether hints expire, or are kept until they are delivered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum HintExpiry {
    /// A hint is kept until the replica that it is meant for has stored it.
    #[choice("never-expire")]
    Never,
    /// Hints are dropped when a timer fires, even if they have not been delivered.
    #[choice("expire")]
    AfterAWhile,
}

/// Whether replicas compare their data in the background, and repair the differences.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum AntiEntropy {
    /// Replicas do not compare their data.
    Off,
    /// Replicas periodically compare their data, one range of keys at a time.
    Ranges,
}

/// What the client gets if fewer than w replicas have stored its update in time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum PartialWrite {
    /// A reply that the update may or may not take effect.
    Indeterminate,
    /// A reply that the update has failed, although a later read may still find it.
    Failed,
}

/// Whether a deletion leaves a tombstone, and when the tombstone is dropped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Deletion {
    /// The tombstone is kept forever.
    Tombstone,
    /// The tombstone is dropped once every replica of the key has stored it.
    ReapedEverywhere,
    /// The tombstone is dropped after a grace period, like Cassandra's `gc_grace_seconds`.
    ReapedAfterAWhile,
    /// The value is removed, and leaves no tombstone.
    Erased,
}

/// Which operations go through Paxos, which runs separately for each key (Rystsov 2018, CASPaxos).
/// The other operations use plain quorum reads and writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Agreement {
    /// No operation uses Paxos. An addition or a compare-and-set reads and then writes, which is
    /// not atomic.
    Nothing,
    /// Additions, compare-and-sets and reads use Paxos, but plain writes and deletions bypass it. A
    /// plain write may be lost if it is stored during a round of Paxos for the same key, even a
    /// round for a read.
    Conditional,
    /// Every operation uses Paxos.
    Everything,
}

/// Whether operators can add and remove replicas.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Membership {
    /// The membership is fixed, and the hash ring decides which replicas store each key.
    Configured,
    /// Every member stores every key, and the first n replicas are the initial members. An operator
    /// adds or removes one member at a time. Both w and r are a majority of the current members.
    OneByOne,
}
