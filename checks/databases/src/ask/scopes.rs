//! Combines the inputs into scopes. A scope is the settings of one topic, resource or client on one
//! server.
//!
//! Inputs with the same role are alternatives: three files are three servers, so a safe file never
//! supplies what another one lacks. Inputs with different roles are layered as the product layers
//! them. For example, a topic overrides its broker.

use std::ffi::OsStr;

use crate::products::file::Role;
use crate::products::{Chosen, Product};

use super::inputs::Part;
use super::said::{Given, Said};

const NO_STANDBY: &str = "no server's output has a name in synchronous_standby_names. Patroni sets it only on the primary, so \
                          pass the primary's output as a further --config";

/// Parts that apply together. A later one overrides an earlier one.
type Stack<'a> = Vec<Part<'a>>;

/// A server, topic or resource.
#[derive(Debug)]
pub(super) struct Scope {
    pub(super) name: String,
    /// The positions of its inputs.
    pub(super) inputs: Vec<usize>,
    /// The settings that were given for it. The last one counts.
    pub(super) given: Vec<Given>,
    /// The given settings, completed with the product's defaults.
    pub(super) chosen: Chosen<'static>,
    /// Like `chosen`, but without the settings that may not be in force.
    pub(super) confirmed: Chosen<'static>,
}

impl Scope {
    pub(super) fn gives(&self, name: &str) -> bool {
        self.source(name).is_some()
    }

    /// Whether only the output of Patroni's primary can confirm the setting `name`.
    pub(super) fn needs_the_primary(&self, name: &str) -> bool {
        self.source(name).is_some_and(|it| it.unconfirmed.as_deref() == Some(NO_STANDBY))
    }

    /// The statement that counts for the setting `name`.
    pub(super) fn source(&self, name: &str) -> Option<&Given> {
        self.given.iter().rfind(|it| it.name == name)
    }
}

/// All scopes of the inputs. There is at least one.
pub(super) fn scopes(
    product: &'static Product,
    said: &Said,
    release: Option<&String>,
) -> Vec<Scope> {
    let all: Vec<_> = said.inputs.iter().enumerate().flat_map(|(at, it)| it.parts(at)).collect();
    let parts: Vec<_> = all.iter().copied().filter(|it| !is_outranked(it, &all)).collect();
    let scope = |stack: &Stack<'_>| {
        let given = given(product, said, stack);
        let mut named = said.releases.iter();
        let own = named.clone().rfind(|(at, scope, _)| stack.iter().any(|it| it.has(*at, scope)));
        let release = release.or(own.or_else(|| named.next_back()).map(|(.., release)| release));
        let chosen = |counts: fn(&&Given) -> bool| {
            let pairs = given.iter().filter(counts).map(|it| (it.name.clone(), it.value.clone()));
            Chosen::new(product, pairs).in_release(release.map_or("", String::as_str))
        };
        Scope {
            name: Vec::from_iter(stack.iter().filter_map(|it| it.name(&parts))).join(", "),
            inputs: stack.iter().map(|it| it.index).collect(),
            chosen: chosen(|_| true),
            confirmed: chosen(|it| it.unconfirmed.is_none()),
            given,
        }
    };
    stacks(product, said, &parts).iter().map(scope).collect()
}

/// Whether `part` is a topic in a file, and a server has reported the same topic.
fn is_outranked(part: &Part<'_>, all: &[Part<'_>]) -> bool {
    let is_live = |it: &Part<'_>| matches!(it.input.role, Some(Role::Report | Role::Output));
    let is_reported = |it: &Part<'_>| it.scope == part.scope && it.input.role == Some(Role::Report);
    part.role == Role::Data && !is_live(part) && all.iter().any(is_reported)
}

/// Every combination of `parts` that may apply together.
fn stacks<'a>(product: &Product, said: &Said, parts: &[Part<'a>]) -> Vec<Stack<'a>> {
    let of = |role| Vec::from_iter(parts.iter().copied().filter(|it| it.role == role));
    let servers = servers(&of(Role::Server), &of(Role::Container));
    let mut stacks = Vec::new();
    for server in &servers {
        let mut own = extended(&[Vec::new()], &of(Role::Cluster));
        own.iter_mut().for_each(|stack| stack.extend(server));
        for role in [Role::Override, Role::Output] {
            let layers = layers((product, said), server, &servers, &of(role));
            own = own
                .iter()
                .flat_map(|below| layers.iter().map(move |it| [&below[..], it].concat()))
                .collect();
        }
        stacks.extend(own);
    }
    let stacks = extended(&extended(&stacks, &of(Role::Report)), &of(Role::Data));
    let clients = of(Role::Client);
    let names = |parts: &[Part<'_>]| {
        let saved = said.settings.iter().filter(|it| !it.is_typed());
        let own = saved.filter(|it| parts.iter().any(|part| part.has(it.input, &it.scope)));
        Vec::from_iter(own.map(|it| &it.name))
    };
    // If a client overrides a setting of the server, other clients still get the server's value.
    let overridden = names(&clients);
    let others = stacks.iter().filter(|it| names(it).iter().any(|name| overridden.contains(name)));
    extended(&stacks, &clients).into_iter().chain(others.cloned()).collect()
}

/// Each stack with each part of a further `layer`, if that has any.
fn extended<'a>(stacks: &[Stack<'a>], layer: &[Part<'a>]) -> Vec<Stack<'a>> {
    if layer.is_empty() {
        return stacks.to_vec();
    }
    let all =
        stacks.iter().flat_map(|stack| layer.iter().map(move |it| [stack, &[*it][..]].concat()));
    all.collect()
}

/// Each container with each file that it may read, and each file that no container mounts.
fn servers<'a>(files: &[Part<'a>], containers: &[Part<'a>]) -> Vec<Stack<'a>> {
    let unmounted = files.iter().filter(|file| !containers.iter().any(|it| it.mounts(file)));
    let mut all: Vec<_> = unmounted.map(|file| vec![*file]).collect();
    for container in containers {
        let mounted: Vec<_> = files.iter().copied().filter(|it| container.mounts(it)).collect();
        let below = extended(&[Vec::new()], if mounted.is_empty() { files } else { &mounted });
        all.extend(extended(&below, &[*container]));
    }
    if all.is_empty() { vec![Vec::new()] } else { all }
}

/// The ways in which `parts`, which are either overrides or outputs, may apply to `server`.
///
/// A part in the folder of some servers belongs to one of those. Overrides that can belong to no
/// other server apply together. The remaining parts are alternatives. Unless there is one for every
/// server that they may belong to, `server` may have none of them.
fn layers<'a>(
    (product, said): (&Product, &Said),
    server: &Stack<'a>,
    servers: &[Stack<'a>],
    parts: &[Part<'a>],
) -> Vec<Stack<'a>> {
    let is_beside =
        |server: &Stack<'_>, part: &Part<'_>| server.iter().any(|it| it.folder() == part.folder());
    let beside = |part: &Part<'_>| servers.iter().filter(|it| is_beside(it, part)).count();
    let own: Vec<_> = parts.iter().filter(|it| beside(it) == 0 || is_beside(server, it)).collect();
    let (mut together, mut alternatives, mut available, mut needed) =
        (Vec::new(), Vec::new(), 0, 0);
    for &part in &own {
        let is_foreign = beside(part) == 0 && is_beside_a_main_file(product, server, part);
        let owners = if beside(part) == 0 { servers.len() } else { beside(part) };
        // Two files with one name, such as postgresql.auto.conf, come from two servers.
        let namesakes =
            own.iter().filter(|it| it.input.file.file_name() == part.input.file.file_name());
        let is_sole = owners == 1 && !is_foreign && !server.is_empty() && namesakes.count() == 1;
        if part.role == Role::Override && is_sole {
            together.push(*part);
        } else {
            alternatives.push(vec![*part]);
            available += usize::from(!is_foreign);
            needed = needed.max(owners);
        }
    }
    alternatives.extend((available < needed.max(1)).then(Vec::new));
    alternatives.iter().flat_map(|it| orders(said, &[&together[..], it].concat(), &[])).collect()
}

/// Whether the folder of `part` has the product's usual file, or a file with the same name as that
/// of `server`.
fn is_beside_a_main_file(product: &Product, server: &Stack<'_>, part: &Part<'_>) -> bool {
    let names = server.iter().filter_map(|it| it.input.file.file_name());
    !server.is_empty()
        && names.chain([OsStr::new(product.file.0)]).any(|name| part.folder().join(name).is_file())
}

/// The orders of `parts` that may give different values, since nothing shows which override came
/// last. Later parts have already overridden the `settled` settings.
fn orders<'a>(said: &Said, parts: &[Part<'a>], settled: &[&str]) -> Vec<Stack<'a>> {
    let open = |part: &Part<'_>| {
        let own = said.settings.iter().filter(|it| part.has(it.input, &it.scope));
        Vec::from_iter(own.filter(|it| !settled.contains(&it.name.as_str())))
    };
    let mut all = Vec::new();
    for (at, last) in parts.iter().enumerate() {
        let (own, earlier) = (open(last), [&parts[..at], &parts[at + 1..]].concat());
        let differs =
            |other: &Given| own.iter().any(|it| it.name == other.name && it.value != other.value);
        if earlier.iter().flat_map(open).any(differs) {
            let names: Vec<_> =
                own.iter().map(|it| it.name.as_str()).chain(settled.iter().copied()).collect();
            all.extend(extended(&orders(said, &earlier, &names), &[*last]));
        }
    }
    if all.is_empty() { vec![parts.to_vec()] } else { all }
}

/// The settings of `stack`, followed by those of the command line.
fn given(product: &Product, said: &Said, stack: &Stack<'_>) -> Vec<Given> {
    let (typed, saved): (Vec<_>, Vec<_>) = said.settings.iter().partition(|it| it.is_typed());
    let has_cluster = stack.iter().any(|it| it.role == Role::Cluster);
    let mut all: Vec<Given> = Vec::new();
    for part in stack {
        let mut own: Vec<_> =
            saved.iter().copied().filter(|it| part.has(it.input, &it.scope)).collect();
        own.sort_by_key(|it| !it.scope.is_empty());
        // The settings of a running cluster replace all those with which it was created.
        own.retain(|it| !has_cluster || it.unconfirmed.is_none());
        if let Some(reason) = uncertainty(product, part, stack) {
            let is_of_a_file = |it: &Given| said.inputs[it.input].role != Some(Role::Cluster);
            for earlier in all.iter_mut().filter(|it| is_of_a_file(it)) {
                earlier.unconfirmed.get_or_insert_with(|| reason.clone());
            }
        }
        // Two reports of one cluster or topic may each show some of its facts.
        if matches!(part.role, Role::Report | Role::Data) {
            let facts = saved.iter().copied().filter(|it| it.is_reported && it.scope == part.scope);
            all.extend(facts.filter(|fact| own.iter().all(|it| it.name != fact.name)).cloned());
        }
        all.extend(own.into_iter().cloned());
    }
    let applies =
        |it: &&Given| it.scope.is_empty() || stack.iter().any(|part| part.scope == it.scope);
    for given in typed.into_iter().filter(applies) {
        // A pasted `bootstrap.dcs` overrides nothing that a running cluster reads.
        let is_replaced =
            has_cluster || all.iter().any(|it| it.name == given.name && it.unconfirmed.is_none());
        if given.unconfirmed.is_none() || !is_replaced {
            all.push(given.clone());
        }
    }
    question_synchronous_mode(said, &mut all);
    all
}

/// Marks Patroni's synchronous mode as unconfirmed if the files turn it on, but the outputs show no
/// synchronous standby.
fn question_synchronous_mode(said: &Said, all: &mut [Given]) {
    let is_on = |it: &Given| it.name == "synchronous-mode" && it.value != "false";
    let has_standby = said.inputs.iter().filter_map(|it| it.names_a_standby).max();
    if has_standby == Some(false) && all.iter().any(|it| is_on(it) && !it.is_typed()) {
        for given in all.iter_mut().filter(|it| is_on(it)) {
            given.unconfirmed.get_or_insert_with(|| NO_STANDBY.to_owned());
        }
    }
}

/// Why the settings of files below `part` may not be in force, unless the part repeats them.
fn uncertainty(product: &Product, part: &Part<'_>, stack: &Stack<'_>) -> Option<String> {
    match part.role {
        // Kafka prints only what overrides its file.
        Role::Output if product.name != "kafka" => {
            Some(format!("the server's output in {} does not show that", part.input.file.display()))
        }
        Role::Container if !stack.iter().any(|it| part.mounts(it)) => {
            Some(format!("nothing shows that {} reads that file", part.scope))
        }
        _ => None,
    }
}
