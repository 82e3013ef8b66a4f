//! Safeguards: mechanisms that models can switch off, to show what each is for.

holdfast_contract::safeguards! {
    /// Fencing: a transaction can prepare a replica only while it still holds the lock that was granted
    /// to it.
    TokensCompared,
    /// A decision to commit is on disk before it is sent.
    DecisionsKept,
    /// A prepared replica waits for the decision, however long it takes.
    PreparedWait,
    /// A repeated request is answered and not repeated.
    RequestsRecognised,
    /// A replica whose disk may have forgotten promises or decisions recovers them before it takes part.
    LostPromisesRecovered,
    /// A coordinator whose own lock was taken aborts before it asks the others to prepare.
    OwnLockChecked,
}
