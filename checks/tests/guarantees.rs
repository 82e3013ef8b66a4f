//! Tests that the guarantees of the protocols that nodes run are complete, and agree with their
//! scenarios and with their warnings.

use std::collections::BTreeSet;

use holdfast_cluster::fault_free::SURVIVORS_SERVE;
use holdfast_cluster::script::{client, delete, read, write};
use holdfast_cluster::{
    Client, Conditions, Crash, Environment, Property, Stage, Verdict, preparation,
};
use holdfast_databases::products::{Chosen, PRODUCTS};
use holdfast_models::leaderless::Leaderless;
use holdfast_models::multi_leader::certification::Certification;
use holdfast_models::multi_leader::convergent::Convergent;
use holdfast_models::multi_leader::home_region::HomeRegion;
use holdfast_models::multi_leader::locking::Locking;
use holdfast_models::settings::checked::CheckedDesign;
use holdfast_models::settings::limits::{
    CONVERGENCE, DURABILITY, FRESH_READS, Faults, INTERSECTION, LINEARIZABILITY, Limit, PROGRESS,
};
use holdfast_models::settings::{Configured, Deployed, Deployment, GivenUp};
use holdfast_models::single_leader::SingleLeader;
use holdfast_models::vocabulary::{ReplicaId, ReplicaSet};
use holdfast_scenarios::guaranteed::is_checked;

use crate::support::defined::Defined;

macro_rules! of_all {
    ($find:ident) => {
        [
            $find::<SingleLeader>(),
            $find::<Leaderless>(),
            $find::<Convergent>(),
            $find::<HomeRegion>(),
            $find::<Locking>(),
            $find::<Certification>(),
        ]
        .concat()
    };
}

#[test]
fn every_property_says_where_it_is_promised() {
    fn silent<P: Defined>() -> Vec<String> {
        let listed = || P::ALL_GUARANTEES.iter().flat_map(|guarantee| guarantee.properties);
        let silent =
            P::definition().properties.iter().filter(|it| listed().all(|of| of.name != it.name));
        silent.map(|property| format!("{}: {}", P::definition().name, property.name)).collect()
    }
    assert_eq!(of_all!(silent), Vec::<String>::new());
}

#[test]
fn no_scenario_violates_what_its_settings_promise() {
    fn broken<P: Defined>() -> Vec<String> {
        let mut broken = Vec::new();
        for scenario in P::definition().scenarios() {
            let conditions = Conditions::of(scenario.environment, scenario.clients);
            if !is_checked((P::definition(), &scenario.protocol), &conditions) {
                continue;
            }
            let made = P::ALL_GUARANTEES
                .iter()
                .filter(|it| it.is_made(scenario.protocol.typed(), &conditions));
            for guaranteed in made.flat_map(|guarantee| guarantee.properties) {
                let mut claims =
                    scenario.verdicts.iter().filter(|(it, _)| it.name == guaranteed.name);
                if claims.any(|(_, verdict)| matches!(verdict, Verdict::Violated { .. })) {
                    broken.push(format!("{}: {}", scenario.name, guaranteed.name));
                }
            }
        }
        broken
    }
    assert_eq!(of_all!(broken), Vec::<String>::new());
}

/// What operators expect a cluster to survive, one at a time.
fn troubles() -> [Conditions; 3] {
    const CLIENTS: &[Client] = &[client(&[write("x", "1", 0), delete("x", 0), read("x", 0)])];
    // The last participant of each size may be a controller, which is not replicated.
    let failover = Environment::CALM.in_order().with_suspicions(1).sparing(&[2, 4]);
    [
        failover.with_unclean_crashes(1),
        failover.with_permanent_crashes(1),
        failover.with_older_copies(1),
    ]
    .map(|environment| Conditions::of(environment, CLIENTS))
}

/// All configurations of `nodes` nodes with up to two chosen settings, each with a description.
fn pairs<P: Defined + Deployed>(nodes: u8) -> Vec<(String, P)> {
    let (deployment, repertoire) =
        (Deployment::<P>::of(), P::definition().repertoire.as_ref().expect("nodes run it"));
    let mut choices = Vec::new();
    for setting in deployment.settings() {
        let listed = repertoire.values.iter().filter(|(name, _)| *name == setting.name);
        let values =
            listed.flat_map(|(_, values)| *values).chain(&setting.names).chain(&["1", "2", "3"]);
        choices.extend(values.map(|value| (setting.name, *value)));
    }
    let pairs = choices.iter().flat_map(|one| choices.iter().map(move |other| [*one, *other]));
    let pairs = pairs.filter(|[one, other]| one == other || one.0 < other.0);
    let read = |pair: [_; 2]| {
        Some((format!("{nodes} nodes, {pair:?}"), deployment.read(nodes, &pair).ok()?))
    };
    pairs.filter_map(read).collect()
}

/// Every combination of the named values of each checked design's knobs that `nodes` nodes accept,
/// with a description. Sizes are 1 and 2.
fn listed<P: Defined + Deployed>(nodes: u8) -> Vec<(String, P)> {
    let (deployment, mut all) = (Deployment::<P>::of(), Vec::new());
    for design in P::CHECKED.designs {
        let mut combinations =
            vec![Vec::from_iter(design.settings.iter().map(|it| (it.0, it.1.to_owned())))];
        for setting in deployment.settings() {
            let values = match P::CHECKED.knob(design, setting.name) {
                Some([]) if setting.name == "witnesses" => &["2"],
                Some(values) => values,
                None if setting.is_size => &["N"],
                None => &[][..],
            };
            let values = values.iter().flat_map(|it| ["1", "2"].map(|n| it.replace('N', n)));
            let values = BTreeSet::from_iter(values);
            let with = |known: &Vec<_>, value: &String| {
                [&known[..], &[(setting.name, value.clone())]].concat()
            };
            let changed =
                combinations.iter().flat_map(|it| values.iter().map(|value| with(it, value)));
            combinations = changed.chain(combinations.iter().cloned()).collect();
        }
        let mut seen = Vec::new();
        for chosen in combinations {
            let chosen = Vec::from_iter(chosen.iter().map(|(name, value)| (*name, value.as_str())));
            if let Some(policy) =
                deployment.read(nodes, &chosen).ok().filter(|it| !seen.contains(it))
            {
                seen.push(policy.clone());
                all.push((format!("{nodes} nodes, {chosen:?}"), policy));
            }
        }
    }
    all
}

#[test]
fn the_checked_designs_have_the_rows_of_the_table_and_the_defaults_and_no_hazard() {
    fn wrong<P: Defined + Deployed>() -> Vec<String> {
        let deployment = Deployment::<P>::of();
        let rows =
            <P as Deployed>::DESIGNS.iter().map(|it| (it.name.to_owned(), it.settings.clone()));
        let defaults = (1..=7).map(|nodes| {
            (format!("{nodes} nodes"), deployment.read(nodes, &[]).expect("defaults fit"))
        });
        let is_wrong = |(_, policy): &(String, P)| {
            let is_hazard =
                |it: &Limit<P>| Faults::usual().iter().any(|of| (it.applies)(policy, of));
            deployment.unchecked(policy).is_some() || P::HAZARDS.iter().any(is_hazard)
        };
        let all = rows.chain(defaults).chain(listed::<P>(4));
        all.filter(is_wrong).map(|(name, _)| format!("{}: {name}", P::definition().name)).collect()
    }
    assert_eq!(of_all!(wrong), Vec::<String>::new());
}

#[test]
fn random_runs_draw_every_checked_design_and_preset_and_nothing_else() {
    fn wrong<P: Defined + Deployed>() -> Vec<String> {
        let (deployment, protocols) = (Deployment::<P>::of(), holdfast_check::catalog::protocols());
        let protocol = holdfast_check::catalog::find_protocol(&protocols, P::definition().name)
            .expect("it is built");
        let (generated, table) =
            (protocol.generated().expect("nodes run it"), <P as Configured>::table());
        let mut missing = Vec::from_iter(P::CHECKED.designs.iter().chain(P::CHECKED.presets));
        let is_preset = |of: &CheckedDesign| P::CHECKED.presets.iter().any(|it| it.name == of.name);
        let mut wrong = Vec::new();
        for seed in 0..640 {
            let run =
                generated.scenario(&format!("seed={seed}")).expect("every seed has a scenario");
            let chosen =
                Vec::from_iter(run.settings().iter().map(|it| (it.flag, it.value.as_str())));
            let policy = table.read(chosen).expect("the settings were printed");
            if !is_checked(
                (P::definition(), &run.cluster.protocol),
                &Conditions::of(run.environment, run.clients),
            ) {
                wrong.push(format!("{}: {:?}", run.name, deployment.unchecked(&policy)));
            }
            let has = |(name, value): &(&str, &str)| {
                table.find(name).is_some_and(|it| it.text(&policy) == *value)
            };
            missing.retain(|design| match deployment.unchecked(&policy) {
                Some(unchecked) => unchecked.preset != Some(design.name),
                None => is_preset(design) || !design.settings.iter().all(has),
            });
        }
        wrong
            .into_iter()
            .chain(missing.iter().map(|it| format!("{} is not drawn", it.name)))
            .collect()
    }
    assert_eq!(of_all!(wrong), Vec::<String>::new());
}

/// The exception is Group Replication with `AFTER`, whose model nodes refuse.
#[test]
fn every_product_is_a_checked_design_or_a_preset() {
    let (protocols, mut unlisted) = (holdfast_check::catalog::protocols(), BTreeSet::new());
    for product in PRODUCTS {
        let safest = product.safest.iter().map(|it| (it.0.to_owned(), it.1.to_owned()));
        for chosen in [Chosen::new(product, []), Chosen::new(product, safest)] {
            let changed = product.settings.iter().flat_map(|setting| {
                let values = chosen.alternatives(setting).into_iter();
                values.map(|value| chosen.with_value(setting, &value))
            });
            let all = changed.chain([chosen.clone()]);
            for translation in all.filter_map(|it| (product.translate)(&it).ok()) {
                let protocol =
                    holdfast_check::catalog::find_protocol(&protocols, translation.protocol);
                let configuration = protocol.expect("it is built").configured(translation.pairs());
                let unchecked = configuration.ok().and_then(|it| it.unchecked());
                let is_refused = translation.protocol.ends_with("certification")
                    && translation.pairs().any(|it| it == ("ack-means", "applied"));
                if !is_refused && unchecked.is_some_and(|it| it.preset.is_none()) {
                    unlisted.insert(format!("{}: {}", product.name, translation.words().join(" ")));
                }
            }
        }
    }
    assert_eq!(unlisted, BTreeSet::new());
}

/// The guarantees that are checked wherever no limit applies.
const GUARANTEES: [&str; 6] =
    [DURABILITY, INTERSECTION, CONVERGENCE, FRESH_READS, LINEARIZABILITY, PROGRESS];

/// Only the protocols with a log have limits of progress.
fn guarantees<P: Deployed>() -> impl Iterator<Item = &'static str> {
    let has_a_log = Deployment::<P>::of().settings().iter().any(|it| it.name == "election");
    GUARANTEES.into_iter().filter(move |it| has_a_log || *it != PROGRESS)
}

fn is_demanded<P: Defined>(policy: &P, guarantee: &str, under: &Conditions) -> bool {
    let made = P::ALL_GUARANTEES.iter().filter(|wanted| wanted.is_made(policy, under));
    let mut names = made.flat_map(|wanted| wanted.properties).map(|it| it.name);
    names.any(|it| it == guarantee || (it, guarantee) == (LINEARIZABILITY, FRESH_READS))
}

fn first_members<P: Defined + Configured>(policy: &P) -> ReplicaSet {
    let members = P::table().find("members").map(|it| it.text(policy));
    let ids = members.iter().flat_map(|it| it.split(',')).filter_map(|it| it.parse().ok());
    let members: ReplicaSet = ids.map(ReplicaId).collect();
    if members.is_empty() { ReplicaSet::first(policy.replicas()) } else { members }
}

#[test]
fn every_guarantee_is_either_checked_or_withheld_by_a_limit() {
    fn wrong<P: Defined + Deployed>() -> Vec<String> {
        let mut wrong = Vec::new();
        for (chosen, policy) in
            [2, 3, 5].into_iter().flat_map(|it| [listed::<P>(it), pairs(it)].concat())
        {
            for under in troubles() {
                let withheld = policy.withheld(&under.for_limits(first_members(&policy)));
                let is_withheld = |name: &str| withheld.iter().any(|it| it.property == name);
                let is_wrong = |it: &&str| is_demanded(&policy, it, &under) == is_withheld(it);
                wrong
                    .extend(guarantees::<P>().filter(is_wrong).map(|it| format!("{chosen}: {it}")));
            }
        }
        wrong
    }
    assert_eq!(of_all!(wrong), Vec::<String>::new());
}

#[test]
fn each_limit_applies_in_a_scenario_that_violates_its_guarantee() {
    fn is_shown<P: Defined + Deployed>(limit: &GivenUp) -> bool {
        let mut scenarios = P::definition().scenarios();
        let Some(scenario) = scenarios.find(|it| it.name == limit.scenario) else { return false };
        let is_violation = |(property, verdict): &(Property<_>, Verdict)| {
            let name = if property.name == SURVIVORS_SERVE { PROGRESS } else { property.name };
            name == limit.property && matches!(verdict, Verdict::Violated { .. })
        };
        let policy: &P = scenario.protocol.typed();
        let members = first_members(policy);
        let faults = Conditions::of(scenario.environment, scenario.clients).for_limits(members);
        let lost = preparation(scenario.clients).iter().filter_map(|stage| match *stage {
            Stage::Crash(id, Crash::Permanent) => Some(ReplicaId(id)),
            _ => None,
        });
        let down = lost.chain(scenario.environment.down.iter()).collect();
        let withheld = policy.withheld(&faults.leaving(down, members));
        scenario.verdicts.iter().any(is_violation)
            && withheld.iter().any(|it| (it.property, it.when) == (limit.property, limit.when))
    }
    fn unshown<P: Defined + Deployed>() -> Vec<String> {
        let all = P::hazards_and_limits().flat_map(Limit::given_up);
        let unshown = all.filter(|it| !is_shown::<P>(it));
        unshown.map(|it| format!("{}: {it:?}", P::definition().name)).collect()
    }
    assert_eq!(of_all!(unshown), Vec::<String>::new());
}

#[test]
fn nodes_name_each_guarantee_of_the_defaults_that_their_settings_give_up() {
    fn wrong<P: Defined + Deployed>() -> Vec<String> {
        let mut wrong = Vec::new();
        for nodes in [3, 5] {
            let usual = Deployment::<P>::of().read(nodes, &[]).expect("defaults fit");
            for (chosen, policy) in pairs::<P>(nodes) {
                let is_given_up = |name: &&str| {
                    let mut troubles = troubles().into_iter();
                    troubles.any(|it| {
                        is_demanded(&usual, name, &it) && !is_demanded(&policy, name, &it)
                    })
                };
                let warned = policy.gives_up();
                let unsaid = guarantees::<P>().filter(is_given_up);
                let unsaid = unsaid.filter(|name| warned.iter().all(|it| it.property != *name));
                wrong.extend(unsaid.map(|name| format!("{chosen} gives up {name}")));
            }
        }
        wrong
    }
    assert_eq!(of_all!(wrong), Vec::<String>::new());
}

#[test]
fn leaderless_nodes_warn_that_they_do_not_converge_without_anti_entropy() {
    let warned = |chosen| {
        let policy = Deployment::<Leaderless>::of().read(3, chosen).expect("nodes accept it");
        Vec::from_iter(policy.gives_up().iter().map(|it| it.property))
    };
    assert_eq!(warned(&[("anti-entropy", "off")]), [CONVERGENCE]);
    assert!(warned(&[]).is_empty());
    assert!(warned(&[("anti-entropy", "off"), ("n", "1")]).iter().all(|it| *it != CONVERGENCE));
}

#[test]
fn warnings_name_a_setting_and_a_counterexample_and_defaults_get_no_other() {
    fn wrong<P: Defined + Deployed>() -> Vec<String> {
        let (deployment, protocols) = (Deployment::<P>::of(), holdfast_check::catalog::protocols());
        let defaults = (1..=7).filter_map(|nodes| deployment.read(nodes, &[]).ok());
        let mut wrong: Vec<_> = defaults.flat_map(|usual| usual.gives_up()).collect();
        wrong.retain(|it| it.property != CONVERGENCE);
        let is_violated = |(_, verdict): &(_, Verdict)| matches!(verdict, Verdict::Violated { .. });
        for warning in pairs::<P>(3).iter().flat_map(|(_, policy)| policy.gives_up()) {
            let entry = holdfast_check::catalog::find(&protocols, warning.scenario);
            let is_known = deployment.settings().iter().any(|it| it.name == warning.setting);
            if !is_known || !entry.is_ok_and(|entry| entry.claims.iter().any(is_violated)) {
                wrong.push(warning);
            }
        }
        wrong.iter().map(|warning| format!("{}: {warning:?}", P::definition().name)).collect()
    }
    assert_eq!(of_all!(wrong), Vec::<String>::new());
}
