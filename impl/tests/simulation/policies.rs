//! Draws the policies of a cluster file.

use holdfast_models::settings::{Deployment, Design};
use holdfast_node::random::Random;

use super::chance::any;
use super::subject::Subject;

/// Values for the settings whose values have no names. A setting that is in neither group fails
/// [`values`].
const VALUES: &[(&str, &[&str])] = &[
    ("ack", &["async", "k=1", "k=2", "all", "in-sync=2", "majority"]),
    ("read", &["leader", "lease=1500/2000", "read-index", "follower", "token"]),
    ("lag-limit", &["200", "5000"]),
    ("batch", &["8", "4096"]),
    ("compact-after", &["8", "500"]),
    ("compact-keeping", &["0", "100"]),
    ("witnesses", &["2"]),
    ("arbiters", &["2"]),
    ("n", &["1", "2", "3"]),
    ("w", &["1", "2", "3"]),
    ("r", &["1", "2", "3"]),
    ("versions", &["query", "wall-clock", "commit-wait=5", "hybrid-clock", "siblings"]),
    ("lock-life", &["300", "3000"]),
    // The operator's procedures choose the members.
    ("members", &[]),
];

/// Lines under `[policies]`.
pub(crate) type Lines = Vec<(&'static str, &'static str)>;

/// What drawn policies may do to the guarantees of the defaults.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Guarantees {
    Kept,
    MayBeGivenUp,
}

/// The configurations from which policies are drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Among {
    CheckedDesigns,
    /// All that nodes accept. Only regression seeds use it, since most have no guarantees.
    Any,
}

/// A design with up to four changed settings that a cluster of `nodes` nodes accepts together with
/// the `given` ones, and its lines.
pub(crate) fn drawn<P: Subject>(
    nodes: u8,
    given: &[(&str, &str)],
    (among, guarantees): (Among, Guarantees),
    random: &mut Random,
) -> (P, Lines) {
    let deployment = Deployment::<P>::of();
    loop {
        let design = (among == Among::CheckedDesigns).then(|| any(random, P::CHECKED.designs));
        let settings = deployment.settings().iter().map(|it| {
            let mut values = values(it.name, &it.names);
            if let Some(design) = design {
                let may_vary = it.is_size || P::CHECKED.knob(&design, it.name).is_some();
                values.retain(|value| may_vary && deployment.allows(&design, (it.name, value)));
            }
            (it.name, values)
        });
        let settings: Vec<_> = settings.filter(|(_, values)| !values.is_empty()).collect();
        let mut lines = design.map(|it| it.settings.to_vec()).unwrap_or_default();
        for _ in 0..=random.below(4) {
            let (name, values) = &settings[random.below(settings.len() as u64) as usize];
            lines.retain(|(other, _)| other != name);
            lines.push((name, any(random, values)));
        }
        if let Ok(policy) = deployment.read(nodes, &[given, &lines].concat())
            && (among == Among::Any || deployment.unchecked(&policy).is_none())
            && (guarantees == Guarantees::MayBeGivenUp || policy.is_as_safe_as_usual())
        {
            return (policy, lines);
        }
    }
}

/// The lines under `[policies]` with which nodes run a design.
pub(crate) fn of_design<P: Subject>(design: &Design<P>) -> Vec<(&'static str, String)> {
    let mut lines = P::table().differences(&design.settings);
    lines.retain(|(name, _)| !P::ABSENT.contains(name));
    lines
}

pub(crate) fn values(setting: &str, names: &[&'static str]) -> Vec<&'static str> {
    if !names.is_empty() {
        return names.to_vec();
    }
    let listed = VALUES.iter().find(|(name, _)| *name == setting);
    listed.unwrap_or_else(|| panic!("list some values of `{setting}` in VALUES")).1.to_vec()
}
