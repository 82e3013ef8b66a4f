//! Safeguards: mechanisms of the protocol that a scenario can switch off, so that the model checker
//! shows what goes wrong without them.

holdfast_contract::safeguards! {
    /// Fencing: once a home has handed a key over, it executes no more updates of that key.
    OldHomeFenced,
    /// A key's new home accepts updates only after it has applied the old home's log up to the
    /// move.
    NewHomeDrained,
    /// The log entry that moves a key to a new home carries the key's latest version.
    ValueMovesAlong,
    /// A region accepts another region's closed timestamp only after it has applied all of that
    /// region's entries up to that time.
    GapsNoticed,
    /// A retried request gets the recorded outcome, and is not executed again.
    RequestsRecognised,
    /// A region whose disk may have lost entries recovers them from the other regions before it
    /// serves clients.
    LostEntriesRecovered,
}
