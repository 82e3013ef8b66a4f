//! Safeguards: mechanisms that models can switch off, to show what each is for.

holdfast_contract::safeguards! {
    /// A transaction is aborted if an earlier one in the log, which it had not seen, conflicts with it.
    FirstCommitterWins,
    /// Readers do not see an executed transaction before it has its place in the log.
    PlaceAwaited,
}
