//! Resolves the host names of peers repeatedly. This is needed because a restarted container often
//! gets a new address, and a container that has not started yet often has none.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use crate::admin::Board;
use crate::config::{Named, Port};
use crate::refusals;
use crate::submission::Submitter;
use holdfast_models::vocabulary::ReplicaId;

/// The interval between DNS lookups.
const LOOKED_UP_EVERY: Duration = Duration::from_secs(5);

/// The interval between DNS lookups while some name has never resolved.
const AWAITED_EVERY: Duration = Duration::from_secs(1);

/// Starts a thread that resolves the host names repeatedly until the node stops, and passes changed
/// addresses to the driver and the gateway. Names that do not resolve yet are reported to the
/// board, for `/readyz`. The node sends from its own `peers` and `client` addresses, which may
/// differ in their IP version.
pub(super) fn follow(
    mut names: Vec<Named>,
    relocate: impl Fn(ReplicaId, SocketAddr) + Send + 'static,
    submitter: Submitter,
    board: Arc<Board>,
    (peers, client): (SocketAddr, SocketAddr),
) -> std::io::Result<()> {
    if names.is_empty() {
        return Ok(());
    }
    for name in awaited(&names) {
        tracing::warn!(
            name,
            "this host name of another replica has no address. The node starts, and looks it up every second. If that \
             replica runs, the name in the cluster file may be misspelt"
        );
    }
    board.await_names(awaited(&names));
    let look = move || {
        while !submitter.is_stopping() {
            let is_complete = names.iter().all(Named::is_found);
            std::thread::sleep(if is_complete { LOOKED_UP_EVERY } else { AWAITED_EVERY });
            for name in &mut names {
                let own = if name.port == Port::Peers { peers } else { client };
                let found =
                    name.look_up_from(own).inspect_err(|it| refusals::warn_rarely(None, it));
                let Ok(Some(address)) = found else { continue };
                tracing::info!(replica = name.replica.0, %address, "a replica has a new address");
                match name.port {
                    Port::Peers => relocate(name.replica, address),
                    Port::Client => submitter.relocate(name.replica, address),
                }
            }
            board.await_names(awaited(&names));
        }
    };
    std::thread::Builder::new().name("names".to_owned()).spawn(look)?;
    Ok(())
}

/// The names that have had no address yet.
fn awaited(names: &[Named]) -> Vec<String> {
    names.iter().filter(|name| !name.is_found()).map(|name| name.host().to_owned()).collect()
}
