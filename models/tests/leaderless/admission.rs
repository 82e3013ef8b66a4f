//! Tests of which requests nodes accept.

use super::bench::write;
use holdfast_contract::vocabulary::{Dot, ReplicaId, Request, RequestId, RequestOptions};
use holdfast_leaderless::{Leaderless, Versions};

#[test]
fn a_causal_context_is_accepted_only_where_siblings_are_kept() {
    let context = [Dot { replica: ReplicaId(0), counter: 1 }].into_iter().collect();
    let request = Request {
        terms: RequestOptions::knowing(context),
        ..Request::new(RequestId(1), write("1"))
    };
    let supports = |versions| Leaderless { versions, ..Leaderless::majority(3) }.supports(&request);
    assert!(supports(Versions::Siblings));
    assert!(!supports(Versions::SingleWriter));
}
