//! Tests which requests nodes accept from clients.

use holdfast_contract::vocabulary::{Dot, Operation, ReplicaId, Request, RequestId, Terms};
use holdfast_single_leader::SingleLeader;

#[test]
fn forcing_a_removal_does_not_admit_a_causal_context() {
    let supports = |terms: Terms| {
        let removal = Request::new(RequestId(1), Operation::RemoveReplica(ReplicaId(2)));
        SingleLeader::majority(3)
            .supports(&Request { terms: Terms { forced: true, ..terms }, ..removal })
    };
    let context = [Dot { replica: ReplicaId(0), counter: 1 }].into_iter().collect();
    assert!(supports(Terms::default()));
    assert!(!supports(Terms::knowing(context)));
}
