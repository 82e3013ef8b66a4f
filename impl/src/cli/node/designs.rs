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
pub struct Chosen {
    pub replicas: u8,
    pub protocol: String,
    /// The lines of the cluster file under `[policies]`.
    pub policies: String,
}

impl Chosen {
    /// The defaults of `protocol`, except that leaderless replicas converge.
    pub(super) fn usual(protocol: &str, replicas: u8) -> Self {
        let policies =
            if protocol == Leaderless::PROTOCOL { "anti-entropy = \"ranges\"\n" } else { "" };
        Self { replicas, protocol: protocol.to_owned(), policies: policies.to_owned() }
    }

    pub(super) fn lines(&self) -> String {
        let heading = if self.policies.is_empty() { "" } else { "[policies]\n" };
        format!("protocol = \"{}\"\n{heading}{}", self.protocol, self.policies)
    }
}

#[must_use]
pub fn all() -> Vec<Design<Chosen>> {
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
        let policies =
            P::table().differences(settings).into_iter().filter(|it| !P::ABSENT.contains(&it.0));
        let policies =
            String::from_iter(policies.map(|(name, value)| format!("{name} = \"{value}\"\n")));
        Design::new(
            name,
            title,
            about,
            Chosen { replicas: settings.replicas(), protocol: P::PROTOCOL.to_owned(), policies },
        )
    };
    P::DESIGNS.iter().map(chosen).collect()
}
