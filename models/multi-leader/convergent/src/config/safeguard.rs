//! Safeguards: mechanisms of the protocol that a scenario can switch off, so that the model checker
//! shows what goes wrong without them.

holdfast_contract::safeguards! {
    /// A replica ignores an update that it has already applied.
    EventsAppliedOnce,
    /// A retried request gets the recorded outcome, and is not executed again.
    RequestsRecognised,
    /// A replica refuses an update from a client that has seen updates which the replica lacks.
    ClientsAheadRefused,
    /// A write replaces exactly the siblings that its client has seen, and keeps the others.
    VersionsToldApart,
    /// A replica never transfers more escrow rights than it has.
    OnlyOwnRightsGiven,
    /// A new element of a text gets a higher id than every element that its replica has seen.
    NamesAheadOfAllSeen,
    /// With RGA, an insertion is placed after the insertions at the same position that have higher
    /// ids.
    LaterInsertionsSkipped,
    /// An erased element stays in the text as a tombstone, so that other insertions can still refer
    /// to it.
    ErasedElementsKept,
    /// A replica whose disk may have lost updates recovers them from the other replicas before it
    /// serves clients.
    LostUpdatesRecovered,
}
