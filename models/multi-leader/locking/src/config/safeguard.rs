//! Safeguards are safety mechanisms that the model checker can turn off, to show which bug each one
//! prevents.

holdfast_contract::safeguards! {
    /// A replica prepares a transaction only if the transaction still holds the lock that the
    /// replica granted it (fencing).
    TokensCompared,
    /// A coordinator saves a commit decision on disk before it sends the decision.
    DecisionsKept,
    /// A replica that has prepared a transaction waits for the coordinator's decision, however long
    /// that takes.
    PreparedWait,
    /// A retried request is answered with its recorded outcome, and is not executed again.
    RequestsRecognised,
    /// A replica whose disk may have lost votes or decisions recovers them from the other replicas
    /// before it takes part again.
    LostPromisesRecovered,
    /// A coordinator whose transaction has lost its lock at the coordinator's own replica aborts
    /// before it asks the others to prepare. Once it has asked them, it never answers `Locked`.
    OwnLockChecked,
}
