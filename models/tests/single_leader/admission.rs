//! Tests which requests nodes accept from clients.

use holdfast_contract::vocabulary::{
    Dot, Operation, ReplicaId, Request, RequestId, RequestOptions,
};
use holdfast_single_leader::SingleLeader;

#[test]
fn forcing_a_removal_does_not_admit_a_causal_context() {
    let supports = |terms: RequestOptions| {
        let removal = Request::new(RequestId(1), Operation::RemoveReplica(ReplicaId(2)));
        SingleLeader::majority(3)
            .supports(&Request { terms: RequestOptions { forced: true, ..terms }, ..removal })
    };
    let context = [Dot { replica: ReplicaId(0), counter: 1 }].into_iter().collect();
    assert!(supports(RequestOptions::default()));
    assert!(!supports(RequestOptions::knowing(context)));
}
