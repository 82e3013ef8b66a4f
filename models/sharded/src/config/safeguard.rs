//! Safeguards: mechanisms that models can switch off, to show what each is for.

holdfast_contract::safeguards! {
    /// A shard proposes a commit time after every read that it has served.
    ReadsRemembered,
    /// A prepared transaction is on disk before the coordinator hears of it.
    PreparedKept,
    /// A decision is on disk before a client or another shard hears of it.
    DecisionsKept,
}
