//! Lists the safeguards, which are mechanisms that a scenario can switch off to show why the
//! protocol needs them.

holdfast_contract::safeguards! {
    /// A replica ignores an incoming version that is older than the one that it has.
    OlderContentsIgnored,
    /// A repeated request is not executed again, as long as its coordinator remembers the reply or
    /// the replicas still have the version that it wrote.
    DuplicatesRecognised,
    /// A hint is delivered to the replica that it is meant for, and not to another replica of the
    /// key.
    HintsGoToTheirOwner,
    /// A hint is kept until the replica that it is meant for has acknowledged it.
    HintsKeptUntilStored,
    /// An update replaces only the siblings that its client has seen, even if its coordinator has
    /// other siblings.
    DotsTellUpdatesApart,
    /// With Paxos, a read proposes the value that it has found before it returns that value.
    SerialReadsPropose,
    /// A replica that has promised a Paxos ballot rejects lower ballots.
    PromisesKept,
    /// A membership change begins only after the previous change is complete.
    OneChangeAtATime,
    /// A membership change is complete only once a majority of the new members has the data of the
    /// old members.
    ChangesHandOver,
    /// A replica answers a coordinator whose membership is outdated only by sending it the newer
    /// membership.
    OutdatedHomesRefused,
    /// The latest time of the hybrid logical clock is persisted, so that the clock does not go back
    /// after a restart.
    LatestTimeKept,
    /// A replica whose disk may have lost synced data copies the data of the other replicas before
    /// it answers queries.
    LostRegistersRecovered,
    /// After a loss of data, a replica takes its dots from a new range, apart from those that it
    /// has forgotten.
    LostDotsSkipped,
}
