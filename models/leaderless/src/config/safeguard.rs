//! Safeguards: mechanisms that models can switch off, to show what each is for.

holdfast_contract::safeguards! {
    /// A replica keeps its version if the one that arrives is older.
    OlderContentsIgnored,
    /// A repeated request is answered and not repeated, as far as its coordinator remembers it or
    /// replicas still hold what it wrote.
    DuplicatesRecognised,
    /// A hint goes to the home that it names.
    HintsGoToTheirOwner,
    /// A hint is kept until its owner has stored it.
    HintsKeptUntilStored,
    /// An update replaces only the versions that its client has seen, even if its coordinator holds
    /// others.
    DotsTellUpdatesApart,
    /// A read proposes what it found before it answers, where replicas agree on reads.
    SerialReadsPropose,
    /// A home that has promised a ballot ignores lower ones.
    PromisesKept,
    /// Homes change again only once the last change is settled.
    OneChangeAtATime,
    /// A change of homes is settled only once a majority of the new homes holds what the old ones held.
    ChangesHandOver,
    /// A coordinator that uses homes from before a change is told of the change, and gets no other
    /// answer.
    OutdatedHomesRefused,
    /// The latest time of a hybrid clock is on disk.
    LatestTimeKept,
    /// A replica whose disk may have forgotten registers recovers them before it answers.
    LostRegistersRecovered,
}
