//! Lists the safeguards, which are mechanisms that a scenario can switch off to show why the
//! protocol needs them.

holdfast_contract::safeguards! {
    /// A shard proposes only commit timestamps that are later than every read that it has served.
    ReadsRemembered,
    /// A shard syncs a prepared transaction to disk before it answers the coordinator.
    PreparedKept,
    /// A coordinator syncs its decision to disk before it sends the decision to the client or to a
    /// shard.
    DecisionsKept,
}
