//! Safeguards: mechanisms that models can switch off, to show what each is for.

holdfast_contract::safeguards! {
    /// A duplicate update changes nothing.
    EventsAppliedOnce,
    /// A repeated request is answered and not repeated.
    RequestsRecognised,
    /// A replica refuses an update of a client that has seen more than it has.
    ClientsAheadRefused,
    /// An update replaces only the siblings that its client has seen.
    VersionsToldApart,
    /// A replica gives away no more rights than it has.
    OnlyOwnRightsGiven,
    /// The name of an element is ahead of all names that its replica has seen.
    NamesAheadOfAllSeen,
    /// An insertion goes after later ones at the same place.
    LaterInsertionsSkipped,
    /// An erased element keeps its place in the text.
    ErasedElementsKept,
    /// A replica whose disk may have forgotten updates recovers them before it serves clients.
    LostUpdatesRecovered,
}
