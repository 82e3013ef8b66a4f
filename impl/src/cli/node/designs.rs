//! The rows of the table of designs as cluster files, for `node demo --design`.

use holdfast_models::leaderless::Leaderless;
use holdfast_models::multi_leader::certification::Certification;
use holdfast_models::multi_leader::convergent::Convergent;
use holdfast_models::multi_leader::home_region::HomeRegion;
use holdfast_models::multi_leader::locking::Locking;
use holdfast_models::protocol::Protocol;
use holdfast_models::settings::limits::{DURABILITY, Limit};
use holdfast_models::settings::{Deployed, Design};
use holdfast_models::single_leader::SingleLeader;

/// The protocol of a demo.
#[derive(Clone, Debug)]
pub struct Chosen {
    /// The number of nodes.
    pub replicas: u8,
    /// The value of `protocol` in the cluster file.
    pub protocol: String,
    /// The lines of the cluster file under `[policies]`.
    pub policies: String,
    /// Whether this is a row of the table of designs.
    pub is_design: bool,
    /// A scenario in which the design loses a write, and which nodes can reproduce.
    pub loss: Option<&'static str>,
}

impl Chosen {
    /// The defaults of `protocol`.
    pub(super) fn usual(protocol: &str, replicas: u8) -> Self {
        let (protocol, policies) = (protocol.to_owned(), String::new());
        Self { replicas, protocol, policies, is_design: false, loss: None }
    }

    pub(super) fn lines(&self) -> String {
        let heading = if self.policies.is_empty() { "" } else { "[policies]\n" };
        format!("protocol = \"{}\"\n{heading}{}", self.protocol, self.policies)
    }
}

/// The designs of all protocols.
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
        // Nodes on one machine have one clock, so they can reproduce only these two trials.
        let trials = ["write", "lost-machine"].map(|trial| format!("design-{name}-{trial}"));
        let losses = P::hazards_and_limits()
            .flat_map(Limit::given_up)
            .filter(|it| it.property == DURABILITY);
        let loss = losses.map(|it| it.scenario).find(|it| trials.iter().any(|own| own == it));
        let (replicas, protocol) = (settings.replicas(), P::PROTOCOL.to_owned());
        Design::new(
            name,
            title,
            about,
            Chosen { replicas, protocol, policies, is_design: true, loss },
        )
    };
    P::DESIGNS.iter().map(chosen).collect()
}
