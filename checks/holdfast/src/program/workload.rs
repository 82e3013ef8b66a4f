//! The scenarios (`Workload` in the code) that are generated to check a program without handwritten
//! scenarios. Each consists of clients and faults. The name of a scenario encodes all of its
//! contents, so a command can rebuild the scenario from the name alone.

use std::fmt;

use holdfast_cluster::script::{call, client};
use holdfast_cluster::{
    Ask, At, Client, Cluster, Directive, Environment, FaultBudget, Links, NetworkKind, Scenario,
    Stage, Step, Tier, Verdict, interned, preparation,
};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::ReplicaSet;
use holdfast_scenarios::catalog::AnyScenario;
use holdfast_scenarios::explore::Random;

use super::black_box::{BlackBox, Checked};

/// The prefix of every generated scenario's name.
pub(super) const PREFIX: &str = "sweep+";

/// The kinds of faults whose budgets a sweep varies.
const FAULTS: [&str; 4] = ["timeouts", "crashes", "power", "repeats"];

/// A request of a script: its index in [`Checked::REQUESTS`], and the target replica (`None` for
/// any).
type Request = (usize, Option<u8>);

/// The clients and faults of a generated scenario.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Workload {
    /// Whether the search begins after the first kind of request has succeeded at replica 0, which
    /// then usually leads.
    is_prepared: bool,
    scripts: Vec<Vec<Request>>,
    /// The number of each of the [`FAULTS`].
    faults: [u8; 4],
    /// Whether messages arrive any number of times.
    has_duplicates: bool,
    /// Whether the clocks advance.
    has_ticks: bool,
    /// Two replicas that never reach each other.
    cut: Option<(u8, u8)>,
    /// The only replica that times out.
    suspecting: Option<u8>,
}

impl Workload {
    /// The scenarios with `size` requests and faults in all, of one or two clients. Duplicates
    /// count as one fault.
    pub(super) fn all<P: Checked>(size: usize) -> Vec<Self> {
        let mut workloads = Vec::new();
        for requests in (1..=size).rev() {
            for (has_duplicates, faults) in faults(size - requests) {
                let workload =
                    |scripts| Self { scripts, faults, has_duplicates, ..Self::default() };
                workloads.extend(scripts(requests, P::REQUESTS.len()).into_iter().map(workload));
            }
        }
        workloads.retain(|it| !it.has_duplicates || P::NETWORK == NetworkKind::Datagram);
        workloads
    }

    /// Failover scenarios, in which one client sends `requests` requests, a link is cut, and a
    /// replica at one end of it times out. They have few states but long traces.
    pub(super) fn failovers<P: Checked>(requests: usize) -> Vec<Self> {
        let (ids, mut workloads) = (0..P::USUAL.replicas(), Vec::new());
        let pairs = ids.clone().flat_map(|one| ids.clone().map(move |other| (one, other)));
        for (silent, suspecting) in pairs.filter(|(one, other)| one != other) {
            let alone = scripts(requests, P::REQUESTS.len()).into_iter().filter(|it| it.len() == 1);
            workloads.extend(alone.map(|scripts| Self {
                is_prepared: false,
                scripts,
                faults: [1, 0, 0, 0],
                has_ticks: false,
                has_duplicates: P::NETWORK == NetworkKind::Datagram && P::USUAL.has_digest(),
                cut: Some((silent, suspecting)),
                suspecting: Some(suspecting),
            }));
        }
        workloads
    }

    /// Sets whether the search begins in the prepared state.
    pub(super) fn beginning(self, is_prepared: bool) -> Self {
        Self { is_prepared, ..self }
    }

    /// The scenario that the long run of `seed` extends. Each client sends all kinds of requests,
    /// to any replica.
    pub(super) fn drawn<P: Checked>(seed: u64) -> Self {
        let (mut random, kinds) = (Random(seed.rotate_left(32)), P::REQUESTS.len());
        let script = |first| (first..first + kinds).map(|kind| (kind % kinds, None)).collect();
        let scripts = (0..random.pick(&[2, 3, 4])).map(script).collect();
        let [crashes, power] = random.pick(&[[0, 0], [0, 0], [8, 0], [4, 4]]);
        let has_duplicates = random.one_in(2) && P::NETWORK == NetworkKind::Datagram;
        Self {
            scripts,
            faults: [1, crashes, power, 1],
            has_ticks: random.one_in(2),
            has_duplicates,
            ..Self::default()
        }
    }

    /// Whether this scenario has every behaviour of `other`, so that its search takes at least as
    /// long.
    pub(super) fn includes(&self, other: &Self) -> bool {
        self.is_prepared == other.is_prepared
            && self.has_duplicates >= other.has_duplicates
            && self.faults.iter().zip(other.faults).all(|(own, other)| *own >= other)
            && self.scripts.len() >= other.scripts.len()
            && self.scripts.iter().zip(&other.scripts).all(|(own, other)| own.starts_with(other))
    }

    /// Whether the program gets through the preparation.
    pub(super) fn can_prepare<P: Checked>() -> bool {
        let cluster = Cluster::new(&Self { is_prepared: true, ..Self::default() }.scenario::<P>());
        !preparation(cluster.clients).is_empty() && cluster.prepared_state().is_some()
    }

    /// The catalogue entry of this scenario, which claims that every guarantee holds.
    pub(super) fn entry<P: Checked>(&self) -> AnyScenario {
        AnyScenario::of(
            holdfast_check::own::definition::<BlackBox<P>>(),
            "Sweep",
            &self.scenario::<P>().erased(),
        )
    }

    /// Builds the scenario. Its parts must be `'static`, so a few hundred bytes are leaked for each
    /// search.
    pub(super) fn scenario<P: Checked>(&self) -> Scenario<BlackBox<P>> {
        let verdicts = P::PROMISES.iter().map(|guarantee| (*guarantee, Verdict::Holds));
        Scenario {
            name: interned(&self.to_string()),
            rows: &[],
            question: "Does the program keep its guarantees with these clients and faults?",
            tier: Tier::Quick,
            protocol: P::USUAL,
            environment: self.environment(P::NETWORK),
            clients: self.clients::<P>(),
            verdicts: verdicts.collect::<Vec<_>>().leak(),
        }
    }

    fn environment(&self, worst: NetworkKind) -> Environment {
        let ([suspicions, crashes, unclean_crashes, repeats], fault_free) =
            (self.faults, Environment::CALM);
        Environment {
            network: if self.has_duplicates {
                NetworkKind::Datagram
            } else if worst == NetworkKind::Fifo {
                worst
            } else {
                NetworkKind::AtMostOnce
            },
            faults: FaultBudget {
                suspicions,
                crashes,
                unclean_crashes,
                repeats,
                ticks: self.has_ticks.into(),
                ..FaultBudget::NONE
            },
            forgets: true,
            suspecting: self.suspecting.map_or(fault_free.suspecting, |id| ReplicaSet::of(&[id])),
            cut: self.cut.map_or(Links::NONE, |(a, b)| Links::of(vec![(a, b), (b, a)].leak())),
            ..fault_free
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

    /// Parses the name of a generated scenario.
    pub(super) fn named<P: Checked>(name: &str) -> Result<Self, String> {
        let mut workload = Self::default();
        for part in name.split('+').skip(1) {
            let problem =
                || format!("{name} is no scenario of a sweep: \"{part}\" is not understood");
            workload.read::<P>(part).ok_or_else(problem)?;
        }
        Ok(workload)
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
            ("ticks", "") => self.has_ticks = true,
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

/// Prints the name that [`Workload::named`] parses.
impl fmt::Display for Workload {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{PREFIX}{}", if self.has_duplicates { "duplicates" } else { "once" })?;
        f.write_str(if self.is_prepared { "+prepared" } else { "" })?;
        f.write_str(if self.has_ticks { "+ticks" } else { "" })?;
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

/// Sets the value of a write to `number`. Other requests are unchanged.
fn valued(ask: Ask, number: usize) -> Ask {
    if let Ask::Write(key, _) = ask { Ask::Write(key, interned(&number.to_string())) } else { ask }
}

/// The ways to have `count` faults: whether there are duplicates, and the number of each other
/// kind.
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

/// All scripts for one or two clients with a total of `requests` requests, each chosen from `kinds`
/// kinds.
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
