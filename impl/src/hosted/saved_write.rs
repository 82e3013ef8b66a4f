//! The released names for two types of the convergent protocol.

use holdfast_models::multi_leader::convergent;
use serde::{Deserialize, Serialize};

/// An update that some other replica may lack: see [`convergent::SavedWrite`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(transparent)]
pub struct SavedWrite(pub(super) convergent::SavedWrite);

/// A replica's share of each counter when it booted: see [`convergent::Baseline`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Baseline(pub(super) convergent::Baseline);

#[cfg(test)]
mod tests {
    use holdfast_models::multi_leader::convergent::Convergent;
    use holdfast_models::protocol::{Effects, Input, Protocol};
    use holdfast_models::vocabulary::{
        ClientId, Key, Operation, ReplicaId, Request, RequestId, Timestamp,
    };

    #[test]
    fn writes_that_earlier_releases_have_saved_are_repeated() {
        let (policy, me, key) = (Convergent::keeping_all(3), ReplicaId(1), Key::from("x"));
        let empty = policy.start(me, None, Timestamp(0), &mut Effects::none());
        let (mut copy, write) =
            (empty.clone(), Operation::Write { key: key.clone(), value: "a".into() });
        let input = Input::Request {
            from: ClientId(0),
            request: Request::new(RequestId(1), write.clone()),
        };
        policy.step(me, &mut copy, Timestamp(0), input, &mut Effects::none());
        let version = &copy.durable.cells.get(&key).expect("it was written").register.versions()[0];
        // An earlier write, a recent write, and an addition of 5 without a last request.
        for (kind, expected) in [
            (&[0][..], &write),
            (&[1], &write),
            (&[2, 0, 10, 0], &Operation::Add { key: key.clone(), amount: 5 }),
        ] {
            let file =
                [&postcard::to_stdvec(&vec![(&key, version)]).expect("it is plain data"), kind]
                    .concat();
            let plan =
                policy.repeat(me, &empty, postcard::from_bytes(&file).expect("it is readable"));
            assert_eq!(
                Vec::from_iter(plan.requests.iter().map(|(_, it)| &it.operation)),
                [expected]
            );
        }
    }
}
