//! The scenarios (`World` in the code) that are generated to check a program without handwritten scenarios. Each consists of clients
//! and faults. The name of a scenario encodes all of its contents, so a command can rebuild the scenario from the name alone.

use std::fmt;

use holdfast_cluster::script::{call, client};
use holdfast_cluster::{
    Ask, At, Client, Cluster, Directive, Environment, FaultBudget, Links, NetworkKind, Scenario,
    Stage, Step, Tier, Verdict, interned, preparation,
};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::ReplicaSet;
use holdfast_family::catalog::Entry;

use super::black_box::{BlackBox, Checked};

/// The beginning of the names of worlds.
pub(super) const PREFIX: &str = "sweep+";

/// The kinds of faults that a sweep raises.
const FAULTS: [&str; 4] = ["timeouts", "crashes", "power", "repeats"];

/// A request of a script: its index in [`Checked::REQUESTS`], and the replica that gets it, unless any may.
type Request = (usize, Option<u8>);

/// Clients and faults.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct World {
    /// Whether it begins after the first kind of request has succeeded at replica 0, which then usually leads.
    pub(super) is_prepared: bool,
    scripts: Vec<Vec<Request>>,
    /// The number of each of the [`FAULTS`].
    faults: [u8; 4],
    /// Whether messages arrive any number of times.
    pub(super) has_duplicates: bool,
    /// Two replicas that never reach each other.
    pub(super) cut: Option<(u8, u8)>,
    /// The only replica that times out.
    pub(super) suspecting: Option<u8>,
}

impl World {
    /// The worlds with `size` requests and faults in all, of one or two clients. Duplicates count as one fault.
    pub(super) fn all<P: Checked>(size: usize) -> Vec<Self> {
        let mut worlds = Vec::new();
        for requests in (1..=size).rev() {
            for (has_duplicates, faults) in faults(size - requests) {
                let world = |scripts| Self { scripts, faults, has_duplicates, ..Self::default() };
                worlds.extend(scripts(requests, P::REQUESTS.len()).into_iter().map(world));
            }
        }
        worlds
    }

    /// Failovers with one client of so many `requests`, and duplicates: a link is cut, and one of its ends times out. They
    /// have few states, and long traces.
    pub(super) fn failovers<P: Checked>(requests: usize) -> Vec<Self> {
        let (ids, mut worlds) = (0..P::USUAL.replicas(), Vec::new());
        let pairs = ids.clone().flat_map(|one| ids.clone().map(move |other| (one, other)));
        for (silent, suspecting) in pairs.filter(|(one, other)| one != other) {
            let alone = scripts(requests, P::REQUESTS.len()).into_iter().filter(|it| it.len() == 1);
            worlds.extend(alone.map(|scripts| Self {
                is_prepared: false,
                scripts,
                faults: [1, 0, 0, 0],
                has_duplicates: true,
                cut: Some((silent, suspecting)),
                suspecting: Some(suspecting),
            }));
        }
        worlds
    }

    /// The same, prepared or not.
    pub(super) fn beginning(self, is_prepared: bool) -> Self {
        Self { is_prepared, ..self }
    }

    /// A world with `size` requests and faults, at least four. `below` draws a number below its argument.
    pub(super) fn drawn<P: Checked>(size: usize, mut below: impl FnMut(usize) -> usize) -> Self {
        let requests = 1 + size / 2 + below(size.div_ceil(2) - 1);
        let mut script: Vec<_> = (0..requests).map(|_| (below(P::REQUESTS.len()), None)).collect();
        let second = script.split_off(if below(3) == 0 { 1 + below(requests) } else { requests });
        let mut world = Self { scripts: vec![script, second], ..Self::default() };
        world.scripts.retain(|script| !script.is_empty());
        // Half of the faults are timeouts: most of what a protocol does follows from one.
        (requests..size).for_each(|_| world.faults[below(6).saturating_sub(2)] += 1);
        world
    }

    /// Whether it has every behaviour of `other`, so that its search takes at least as long.
    pub(super) fn includes(&self, other: &Self) -> bool {
        self.is_prepared == other.is_prepared
            && self.has_duplicates >= other.has_duplicates
            && self.faults.iter().zip(other.faults).all(|(own, other)| *own >= other)
            && self.scripts.len() >= other.scripts.len()
            && self.scripts.iter().zip(&other.scripts).all(|(own, other)| own.starts_with(other))
    }

    /// The same with only the faults of `environment` and the requests of `clients`, to which it was shrunk.
    pub(super) fn shrunk<P: Checked>(&self, environment: Environment, clients: &[Client]) -> Self {
        let FaultBudget { suspicions, crashes, unclean_crashes, repeats, .. } = environment.faults;
        let request = |step: &Step| {
            let (Step::Ask(ask, at), None) = (step, step.directive()) else { return None };
            let kind = P::REQUESTS.iter().position(|kind| valued(*kind, 0) == valued(*ask, 0))?;
            Some((kind, if let At::Replica(at) = at { Some(*at) } else { None }))
        };
        let script = |client: &Client| client.script.iter().filter_map(request).collect();
        let mut scripts: Vec<Vec<_>> = clients.iter().map(script).collect();
        scripts.retain(|script| !script.is_empty());
        Self { scripts, faults: [suspicions, crashes, unclean_crashes, repeats], ..self.clone() }
    }

    /// Whether the program gets through the preparation.
    pub(super) fn can_prepare<P: Checked>() -> bool {
        let cluster = Cluster::new(&Self { is_prepared: true, ..Self::default() }.scenario::<P>());
        !preparation(cluster.clients).is_empty() && cluster.prepared_state().is_some()
    }

    /// The world as a scenario that claims every promise.
    pub(super) fn entry<P: Checked>(&self) -> Entry {
        Entry::of("Sweep", &self.scenario::<P>())
    }

    /// Scenarios refer to constants, so their parts are leaked: a few hundred bytes for a search.
    pub(super) fn scenario<P: Checked>(&self) -> Scenario<BlackBox<P>> {
        let verdicts = P::PROMISES.iter().map(|promise| (*promise, Verdict::Holds));
        Scenario {
            name: interned(&self.to_string()),
            rows: &[],
            question: "Does the program keep its promises with these clients and faults?",
            tier: Tier::Quick,
            protocol: P::USUAL,
            environment: self.environment(),
            clients: self.clients::<P>(),
            verdicts: verdicts.collect::<Vec<_>>().leak(),
        }
    }

    fn environment(&self) -> Environment {
        let ([suspicions, crashes, unclean_crashes, repeats], calm) =
            (self.faults, Environment::CALM);
        Environment {
            network: if self.has_duplicates {
                NetworkKind::Datagram
            } else {
                NetworkKind::AtMostOnce
            },
            faults: FaultBudget {
                suspicions,
                crashes,
                unclean_crashes,
                repeats,
                ..FaultBudget::NONE
            },
            forgets: true,
            suspecting: self.suspecting.map_or(calm.suspecting, |id| ReplicaSet::of(&[id])),
            cut: self.cut.map_or(Links::NONE, |(a, b)| Links::of(vec![(a, b), (b, a)].leak())),
            ..calm
        }
    }

    fn clients<P: Checked>(&self) -> &'static [Client] {
        let mut count = 0;
        let mut step = |(kind, at): &Request| {
            count += 1;
            Step::Ask(valued(P::REQUESTS[*kind], count), at.map_or(At::Any, At::Replica))
        };
        let mut scripts: Vec<Vec<_>> =
            self.scripts.iter().map(|script| script.iter().map(&mut step).collect()).collect();
        if let (true, Some(first)) = (self.is_prepared, P::REQUESTS.first()) {
            let stages = vec![Stage::Succeed(valued(*first, 0), 0)].leak();
            scripts.resize(scripts.len().max(1), Vec::new());
            scripts[0].insert(0, call(Box::leak(Box::new(Directive::Prepare(stages))), 0));
        }
        scripts.into_iter().map(|script| client(script.leak())).collect::<Vec<_>>().leak()
    }

    /// The world called `name`.
    pub(super) fn named<P: Checked>(name: &str) -> Result<Self, String> {
        let mut world = Self::default();
        for part in name.split('+').skip(1) {
            let problem = || format!("{name} is no world of a sweep: \"{part}\" is not understood");
            world.read::<P>(part).ok_or_else(problem)?;
        }
        Ok(world)
    }

    fn read<P: Checked>(&mut self, part: &str) -> Option<()> {
        let replica = |text: &str| text.parse().ok().filter(|id| *id < P::USUAL.replicas());
        let request = |text: &str| {
            let (kind, at) = text.split_once('@')?;
            let kind = kind.parse().ok().filter(|kind| *kind < P::REQUESTS.len())?;
            Some((kind, if at == "any" { None } else { Some(replica(at)?) }))
        };
        match part.split_once('=').unwrap_or((part, "")) {
            ("prepared", "") => self.is_prepared = true,
            ("once", "") => self.has_duplicates = false,
            ("duplicates", "") => self.has_duplicates = true,
            ("client", script) => {
                self.scripts.push(script.split(',').map(request).collect::<Option<_>>()?)
            }
            ("by", id) => self.suspecting = Some(replica(id)?),
            ("cut", link) => {
                let (one, other) = link.split_once('-')?;
                self.cut = Some((replica(one)?, replica(other)?));
            }
            (fault, count) => {
                self.faults[FAULTS.iter().position(|name| *name == fault)?] = count.parse().ok()?;
            }
        }
        Some(())
    }
}

/// Its name.
impl fmt::Display for World {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{PREFIX}{}", if self.has_duplicates { "duplicates" } else { "once" })?;
        f.write_str(if self.is_prepared { "+prepared" } else { "" })?;
        for script in &self.scripts {
            let request = |(kind, at): &Request| {
                at.map_or(format!("{kind}@any"), |at| format!("{kind}@{at}"))
            };
            write!(f, "+client={}", script.iter().map(request).collect::<Vec<_>>().join(","))?;
        }
        for (name, count) in FAULTS.iter().zip(self.faults).filter(|(_, count)| *count > 0) {
            write!(f, "+{name}={count}")?;
        }
        self.suspecting.iter().try_for_each(|id| write!(f, "+by={id}"))?;
        self.cut.iter().try_for_each(|(one, other)| write!(f, "+cut={one}-{other}"))
    }
}

/// A write with `number` as its value, and any other request as it is.
fn valued(ask: Ask, number: usize) -> Ask {
    if let Ask::Write(key, _) = ask { Ask::Write(key, interned(&number.to_string())) } else { ask }
}

/// The ways to have `count` faults: whether there are duplicates, and the number of each other kind.
fn faults(count: usize) -> Vec<(bool, [u8; 4])> {
    let spread = |count: usize| {
        let digits = move |code: usize| {
            [0, 1, 2, 3].map(|at| (code / (count + 1).pow(at) % (count + 1)) as u8)
        };
        let all = (0..(count + 1).pow(4)).map(digits);
        all.filter(move |each| usize::from(each.iter().sum::<u8>()) == count)
    };
    let duplicated = count.checked_sub(1).into_iter().flat_map(spread);
    spread(count).map(|each| (false, each)).chain(duplicated.map(|each| (true, each))).collect()
}

/// The scripts of one or two clients with so many `requests` in all, of so many `kinds`.
fn scripts(requests: usize, kinds: usize) -> Vec<Vec<Vec<Request>>> {
    let mut all = Vec::new();
    for code in 0..kinds.pow(requests as u32) {
        let script: Vec<_> =
            (0..requests as u32).map(|at| (code / kinds.pow(at) % kinds, None)).collect();
        all.push(vec![script.clone()]);
        let pairs = (1..requests).map(|at| script.split_at(at));
        // Clients are interchangeable.
        let ordered = pairs.filter(|(one, other)| (one.len(), one) >= (other.len(), other));
        all.extend(ordered.map(|(one, other)| vec![one.to_vec(), other.to_vec()]));
    }
    all
}
