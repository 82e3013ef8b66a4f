//! Checks each replica of a long chain in isolation, against every message that its predecessor may
//! send. Run it with `cargo run -- run chain:alone`.

use holdfast::prelude::*;

use crate::protocol::{Chain, Disk, Entry, Reads, Replica};
use crate::refinement::allows;

const STEPS_ARE_RIGHT: Property<Chain> = Property::right_steps(|view| view.every_step(allows));
const IT_STORES: Property<Chain> =
    Property::witness("it-stores", "The replica stores a write.", |view| {
        view.running().any(|(_, replica)| !replica.store.is_empty())
    });

pub fn cases() -> Vec<Alone<Chain>> {
    let chain = Chain { replicas: 7, reads: Reads::TailOnly, disk: Disk::Synced };
    let scenario = |id| {
        let (past, me) = ("Three clients write one key.", (chain.clone(), ReplicaId(id)));
        Alone::new(format!("link-{id}"), past, me, Predecessor(id), &[STEPS_ARE_RIGHT, IT_STORES])
    };
    (0..chain.replicas).map(scenario).collect()
}

/// What comes before the replica with this id: the clients, or a replica that has stored their
/// writes.
struct Predecessor(u8);

impl Peers<Chain> for Predecessor {
    fn inputs(&self, _: &Replica) -> Vec<Input<Chain>> {
        let input = |number: u64| {
            let (client, request) = (ClientId(number), RequestId(1));
            let (key, value) = (Key::from("x"), Value::from(number as i64));
            match self.0.checked_sub(1).map(ReplicaId) {
                Some(from) => {
                    Input::Message { from, message: Entry { number, key, value, client, request } }
                }
                None => Input::Request {
                    from: client,
                    request: Request::new(request, Operation::Write { key, value }),
                },
            }
        };
        (1..=3).map(input).collect()
    }
}
