//! The rows of the table of designs as cluster files, for `node demo --design`.

use holdfast_models::leaderless::Leaderless;
use holdfast_models::multi_leader::certification::Certification;
use holdfast_models::multi_leader::convergent::Convergent;
use holdfast_models::multi_leader::home_region::HomeRegion;
use holdfast_models::multi_leader::locking::Locking;
use holdfast_models::protocol::Protocol;
use holdfast_models::settings::{Deployed, Design};
use holdfast_models::single_leader::SingleLeader;

/// The protocol of a demo.
#[derive(Clone, Debug)]
pub(super) struct Chosen {
    pub(super) replicas: u8,
    /// The lines of the cluster file for the protocol and its policies.
    pub(super) lines: String,
}

impl Chosen {
    /// The defaults of `protocol`.
    pub(super) fn usual(protocol: &str, replicas: u8) -> Self {
        let mut lines = format!("protocol = \"{protocol}\"\n");
        if protocol == Leaderless::PROTOCOL {
            // A replica that was down catches up on all keys, not only on those that are read.
            lines.push_str("[policies]\nanti-entropy = \"ranges\"\n");
        }
        Self { replicas, lines }
    }
}

pub(super) fn all() -> Vec<Design<Chosen>> {
    [
        of::<SingleLeader>(),
        of::<Locking>(),
        of::<Certification>(),
        of::<HomeRegion>(),
        of::<Convergent>(),
        of::<Leaderless>(),
    ]
    .concat()
}

/// A setting that a design leaves alone, such as the size of a batch, has the nodes' default.
fn of<P: Deployed + Protocol>() -> Vec<Design<Chosen>> {
    let chosen = |Design { name, title, about, settings, .. }: &Design<P>| {
        let mut lines = format!("protocol = \"{}\"\n[policies]\n", P::PROTOCOL);
        let policies =
            P::table().differences(settings).into_iter().filter(|it| !P::ABSENT.contains(&it.0));
        lines.extend(policies.map(|(name, value)| format!("{name} = \"{value}\"\n")));
        Design::new(name, title, about, Chosen { replicas: settings.replicas(), lines })
    };
    P::DESIGNS.iter().map(chosen).collect()
}
