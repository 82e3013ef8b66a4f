//! Safeguards are safety mechanisms that the model checker can turn off, to show which bug each one
//! prevents.

holdfast_contract::safeguards! {
    /// A transaction aborts if it conflicts with a transaction that comes earlier in the log and
    /// was not in its snapshot.
    FirstCommitterWins,
    /// A replica does not show a transaction's writes to readers until it has applied the
    /// transaction from the log.
    PlaceAwaited,
}
