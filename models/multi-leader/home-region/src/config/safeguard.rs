//! Safeguards: mechanisms that models can switch off, to show what each is for.

holdfast_contract::safeguards! {
    /// Fencing: a home that gives up a key accepts no more updates of it.
    OldHomeFenced,
    /// A new home accepts updates only once it has everything that the old home had decided.
    NewHomeDrained,
    /// A move carries the latest version of the key.
    ValueMovesAlong,
    /// A closed timestamp of another region counts only once all its entries up to then have arrived.
    GapsNoticed,
    /// A repeated request is answered and not repeated.
    RequestsRecognised,
    /// A region whose disk may have forgotten entries recovers them before it serves clients.
    LostEntriesRecovered,
}
