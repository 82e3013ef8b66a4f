//! A protocol's definition without the protocol's types.

use std::fmt;
use std::sync::Arc;

use holdfast_contract::settings::checked::{Checked, CheckedDesign, Unchecked};
use holdfast_contract::settings::limits::Faults;
use holdfast_contract::settings::{Deployment, Design, GivenUp, Misfit, Setting, Table};
use holdfast_contract::vocabulary::Request;
use holdfast_prove::facts::Facts;
use holdfast_prove::theorem::Theorem;

use super::{
    Checklist, Data, Definition, Failover, Named, Omissions, Repertoire, Roles, Witnesses,
};
use crate::erased::{Erased, erased_properties};
use crate::source::Source;
use crate::{
    Alone, Client, Conditions, Environment, Narrate, Property, ProtocolGuarantee, Scenario,
    Section, View,
};

/// The type of a boxed closure that threads can share.
macro_rules! closure {
    (($($argument:ty),*) $(-> $result:ty)?) => {
        Box<dyn Fn($($argument),*) $(-> $result)? + Send + Sync>
    };
}

/// A [`Definition`] of any protocol. Fields with the same names mean the same.
#[expect(missing_docs, reason = "`Definition` documents the fields")]
pub struct AnyDefinition {
    pub name: &'static str,
    pub aliases: &'static [&'static str],
    pub settings: Option<Table<Erased>>,
    pub source: closure!((&Erased) -> Source),
    pub deployment: Option<AnyDeployment>,
    pub properties: Vec<Property<Erased>>,
    /// [`Narrate::SHARED_INVARIANTS`].
    pub invariants: Vec<Property<Erased>>,
    /// [`Narrate::ALL_GUARANTEES`].
    pub guarantees: Vec<AnyGuarantee>,
    pub applies: closure!((&Erased, &str) -> bool),
    pub checklist: closure!((&Erased, Data) -> Checklist<Erased>),
    pub has_tokens: bool,
    pub sections: Vec<Section<Erased>>,
    pub single_replica: closure!((Named<Erased>) -> Vec<Alone<Erased>>),
    pub repertoire: Option<Repertoire>,
    pub failover: closure!((&Erased, Roles) -> Failover),
    pub supports: closure!((&Erased, &Request) -> bool),
    pub reads_by_token: closure!((&Erased) -> bool),
    pub omissions: Omissions,
    pub theorems: &'static [&'static Theorem],
    pub proof: closure!((&Erased, &str, &Environment, &[Client]) -> Option<&'static Theorem>),
    pub shown: Vec<AnyShown>,
    /// Whether it is a user's protocol.
    pub is_own: bool,
    /// Its rows in the table of designs.
    pub designs: Vec<Design<Erased>>,
    /// The properties of the table's columns, if it is a user's protocol with designs.
    pub columns: Vec<Property<Erased>>,
    pub bounded: &'static [&'static str],
}

/// A [`Deployment`] of any protocol. Each closure is the method of the same name.
#[expect(missing_docs, reason = "`Deployment` documents the fields")]
pub struct AnyDeployment {
    pub protocol: &'static str,
    pub checked: Checked,
    /// For each limit, the guarantees that it gives up.
    pub limits: Vec<Vec<GivenUp>>,
    /// The same for each hazard.
    pub hazards: Vec<Vec<GivenUp>>,
    pub settings: Vec<Setting<Erased>>,
    pub read: closure!((u8, &[(&str, &str)]) -> Result<Erased, Misfit>),
    pub model: closure!((u8, &[(&str, &str)]) -> Result<Erased, Misfit>),
    pub allows: closure!((&CheckedDesign, (&str, &str)) -> bool),
    pub unchecked: closure!((&Erased) -> Option<Unchecked>),
    pub gives_up: closure!((&Erased) -> Vec<GivenUp>),
    pub withheld: closure!((&Erased, &Faults) -> Vec<GivenUp>),
}

/// A [`ProtocolGuarantee`] of any protocol.
#[expect(missing_docs, reason = "`Promise` documents the fields")]
pub struct AnyGuarantee {
    pub properties: Vec<Property<Erased>>,
    pub when: &'static str,
    pub is_generated: bool,
    pub is_in_random_runs: bool,
    pub is_made: closure!((&Erased, &Conditions) -> bool),
}

/// A [`Shown`](super::Shown) of any protocol.
#[expect(missing_docs, reason = "`Shown` documents the fields")]
pub struct AnyShown {
    pub theorem: &'static Theorem,
    pub scenarios: &'static [&'static str],
    pub facts: closure!((&View<'_, Erased>, &mut Facts)),
}

impl<P: Narrate> Definition<P> {
    /// Erases the protocol's types. Call this in the protocol's own package, which is optimised,
    /// because that compiles the protocol's steps and properties.
    #[must_use]
    pub fn erased(self) -> AnyDefinition {
        let Self { source, applies, checklist, single_replica, failover, supports, proof, .. } =
            self;
        let (reads_by_token, own) = (self.reads_by_token, self.own.as_ref());
        let deployed = self.deployment.iter().flat_map(|it| &it.designs);
        let designs = deployed.chain(own.into_iter().flat_map(|it| it.designs.rows));
        let design = |it: &Design<P>| {
            Design::new(it.name, it.title, it.about, Erased::of(it.settings.clone()))
        };
        let shown = self.shown.iter().map(|it| AnyShown {
            theorem: it.theorem,
            scenarios: it.scenarios,
            facts: Box::new(|view, facts| view.typed(|view| (it.facts)(view, facts))),
        });
        AnyDefinition {
            name: self.name,
            aliases: self.aliases,
            designs: designs.map(design).collect(),
            settings: self.settings.map(|it| it.wrapped(Erased::of, Erased::typed)),
            source: Box::new(move |of| source(of.typed())),
            deployment: self.deployment.map(deployment),
            properties: erased_properties(self.properties.leak()),
            invariants: erased_properties(P::SHARED_INVARIANTS),
            guarantees: P::ALL_GUARANTEES.iter().map(guarantee).collect(),
            applies: Box::new(move |of, name| applies(of.typed(), name)),
            checklist: Box::new(move |of, data| checklist(of.typed(), data).erased()),
            has_tokens: self.has_tokens,
            sections: self.sections.iter().map(section).collect(),
            single_replica: Box::new(move |each| {
                let typed = each.into_iter().map(|(name, of)| (name, of.typed::<P>().clone()));
                single_replica(typed.collect()).into_iter().map(Alone::erased).collect()
            }),
            repertoire: self.repertoire,
            failover: Box::new(move |of, roles| failover(of.typed(), roles)),
            supports: Box::new(move |of, request| supports(of.typed(), request)),
            reads_by_token: Box::new(move |of| reads_by_token(of.typed())),
            omissions: self.omissions,
            theorems: self.theorems,
            proof: Box::new(move |of, name, faults, clients| {
                proof(of.typed(), name, faults, clients)
            }),
            shown: shown.collect(),
            is_own: own.is_some(),
            columns: erased_properties(own.map_or(&[], |it| it.designs.properties)),
            bounded: own.map_or(&[], |it| it.bounded),
        }
    }
}

impl<P: Narrate> Scenario<P> {
    /// The same scenario without the protocol's types. Its list of verdicts is leaked.
    #[must_use]
    pub fn erased(&self) -> Scenario<Erased> {
        let Self { name, rows, question, tier, environment, clients, verdicts, .. } = *self;
        let verdicts =
            Vec::leak(verdicts.iter().map(|(it, claim)| (it.erased(), *claim)).collect());
        let protocol = Erased::of(self.protocol.clone());
        Scenario { name, rows, question, tier, protocol, environment, clients, verdicts }
    }
}

impl<P: Narrate> Alone<P> {
    fn erased(self) -> Alone<Erased> {
        let Self { name, past, protocol, me, environment, properties, tier, is_random, peers } =
            self;
        let (protocol, peers) = Erased::isolated(protocol, me, peers);
        let properties = erased_properties(properties.leak());
        Alone { name, past, protocol, me, environment, properties, tier, is_random, peers }
    }
}

fn section<P: Narrate>(section: &Section<P>) -> Section<Erased> {
    let scenarios = Vec::leak(section.scenarios.iter().map(Scenario::erased).collect());
    Section { title: section.title, scenarios }
}

fn guarantee<P: Narrate>(guarantee: &'static ProtocolGuarantee<P>) -> AnyGuarantee {
    AnyGuarantee {
        properties: erased_properties(guarantee.properties),
        when: guarantee.when,
        is_generated: guarantee.is_generated(),
        is_in_random_runs: guarantee.is_in_random_runs(),
        is_made: Box::new(|of, under| guarantee.is_made(of.typed(), under)),
    }
}

fn deployment<P: Narrate>(typed: Deployment<P>) -> AnyDeployment {
    let Deployment { protocol, checked, limits, hazards, gives_up, withheld, .. } = typed;
    let settings = typed.settings().iter().map(|it| it.clone().wrapped(Erased::of, Erased::typed));
    let settings = settings.collect();
    let [reading, modelling, allowing, checking] = std::array::repeat(Arc::new(typed));
    AnyDeployment {
        protocol,
        checked,
        limits: limits.iter().copied().flatten().map(|it| it.given_up().collect()).collect(),
        hazards: hazards.iter().map(|it| it.given_up().collect()).collect(),
        settings,
        read: Box::new(move |nodes, chosen| reading.read(nodes, chosen).map(Erased::of)),
        model: Box::new(move |nodes, chosen| modelling.model(nodes, chosen).map(Erased::of)),
        allows: Box::new(move |design, setting| allowing.allows(design, setting)),
        unchecked: Box::new(move |of| checking.unchecked(of.typed())),
        gives_up: Box::new(move |of| gives_up(of.typed())),
        withheld: Box::new(move |of, faults| withheld(of.typed(), faults)),
    }
}

impl<P: Narrate> Checklist<P> {
    /// The lists are leaked.
    fn erased(self) -> Checklist<Erased> {
        let erased = |list: Vec<Property<P>>| erased_properties(list.leak());
        let Witnesses { acknowledged, answered, at_rest } = self.witnesses;
        let witnesses = erased(vec![acknowledged, answered, at_rest]);
        Checklist {
            replicas: self.replicas,
            followers_answer: self.followers_answer,
            places: self.places,
            session: self.session,
            spared: self.spared,
            invariants: erased(self.invariants),
            about_acknowledged: erased(self.about_acknowledged),
            about_reads: erased(self.about_reads),
            about_transactions: erased(self.about_transactions),
            about_rest: erased(self.about_rest),
            members: self.members,
            about_changes: erased(self.about_changes),
            rests_though_suspected: self.rests_though_suspected,
            about_the_end: erased(self.about_the_end),
            witnesses: Witnesses {
                acknowledged: witnesses[0],
                answered: witnesses[1],
                at_rest: witnesses[2],
            },
            triggers: self.triggers,
            modifies_in_steps: self.modifies_in_steps,
            recognises_requests: self.recognises_requests,
            enough_replicas: self.enough_replicas,
        }
    }
}

impl AnyDefinition {
    /// All handwritten scenarios.
    pub fn scenarios(&self) -> impl Iterator<Item = &Scenario<Erased>> + Clone {
        self.sections.iter().flat_map(|section| section.scenarios)
    }
}

impl fmt::Debug for AnyDefinition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("AnyDefinition").field("name", &self.name).finish_non_exhaustive()
    }
}
