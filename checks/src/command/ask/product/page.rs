//! Generates the manual's page "Your database", which shows what each database product guarantees
//! with its usual and with its safest settings.

use std::collections::BTreeSet;
use std::io::Write;
use std::time::Duration;

use clap::{Args, Command};
use holdfast_databases::products::{Chosen, ClientGuarantee, PRODUCTS, Product};

use super::words::of_product;
use crate::ask::Answer;
use crate::catalog::{AnyProtocol, find_protocol};
use crate::command::Limits;
use crate::command::ask::words::cause;
use crate::command::fill::filled;
use crate::error::Failure;
use crate::explore::Resources;
use crate::explore::interrupt;
use crate::report::happened;
use crate::verdict::Status;
use holdfast_scenarios::decision::Decision;
use holdfast_text::capitalised;

/// The name of its subcommand.
pub(crate) const NAME: &str = "databases";

/// Default time limit for each configuration.
const USUAL_TIME: Duration = Duration::from_mins(1);

const HEAD: &str = "\
# Your database

`check ask` reports whether a database with your settings can lose acknowledged writes or return stale data. Start with a configuration file, \
as in `check ask postgresql --config postgresql.conf`. The answer also depends on *facts* that no such file shows: how many servers there are, \
where their data lives, and what clients ask for. You state a fact with a flag, or by passing a server's report.

| Answer | When | What it tells you | Exit code |
|---|---|---|---|
| It can lose writes | The loss is possible whatever the missing facts are | The line that is responsible, and what to change | 1 |
| Not decided | A fact is missing, or some input is not understood | What is known so far, how to look up each fact, and the next command, with placeholders to fill in | 3 |
| Yes | Every fact is stated, and the guarantee holds | The settings that you have to confirm | 0 |

If writes are kept but reads can be stale, the exit code is 1. To ask only about lost writes, add `--property no-acknowledged-write-is-lost`, \
which every product accepts.

## What a yes depends on

A file cannot show what a running server uses. So a *yes* holds only if its *deciding settings* are in force on every server. A setting is \
deciding if another value changes the answer or adds a condition to it. The answer lists each one, defaults included, with its source and the \
command that confirms it. In JSON, the list is `deciding_settings`.

`check ask` finds them by changing the settings in its model of the product, singly and in pairs. For a number, it tries the default, small values \
and adjacent ones. If the model does not decide some value within a few seconds, the setting stays in the list and is marked.

A *yes* is about the product's design, so **bugs in the product are never covered.** Clients that wait for no acknowledgement never get a *yes*: \
with Kafka's `acks=0`, MongoDB's `w: 0` or RabbitMQ without publisher confirms, a write counts once it is sent, and it can be lost.

A few known bugs prevent a *yes* if you name an exact release that lacks the fix. For example, reads in etcd 3.6.4 are not decided.

## Inputs

| Input | What is read |
|---|---|
| Configuration files with their includes and postgresql.auto.conf, connection strings, environment variables, lines pasted as arguments | Settings |
| A server's *output*: SHOW ALL, `pg_settings`, SHOW VARIABLES, CONFIG GET, `getCmdLineOpts`, kafka-configs, `patronictl show-config`, NATS's `GET /jsz` | Settings |
| A server's *report*: `rs.conf()`, `pg_stat_replication`, a primary's SHOW STATUS, `kafka-topics --describe`, a NATS stream as JSON | The facts that it shows |
| A *manifest*: Compose, Kubernetes, Terraform | Settings in the servers' commands and environments. The rest is skipped |

Shell scripts, systemd units and Consul's HCL are not read. Pass their settings as arguments, such as `unsafe-no-fsync=true`.

**The weakest input decides.** Repeat `--config` for several servers, topics or clients, in any order. Each configuration file counts as a \
server of its own, and has the default for each setting that it lacks. One input overrides another only in these cases:

- The product says so. For example, a file includes another, a container mounts a file, `ALTER SYSTEM` overrides postgresql.conf, and a topic \
overrides its broker. Several overrides of one server apply together, in their weakest order.
- A server's output outranks a file. If the output lacks a setting of the file that a *yes* needs, the answer is not decided. With fewer outputs \
than servers, each file also counts by itself. An output or override in the folder of another server's file \
does not cover for the file that you pass.
- `patronictl show-config` replaces Patroni's `bootstrap.dcs`, which a running cluster never reads. A *yes* cannot rely on that section, \
even if you paste it beside your files. If `synchronous_standby_names` is empty in all outputs, a *yes* needs the primary's output.
- A flag or pasted line replaces a setting on all servers, to ask what that change would do. The answer then begins by saying so.

**A fact that contradicts a file, manifest or report is refused,** for example `--members 3` together with an `rs.conf()` with one member.

**A file is read as its server reads it.** A flag or a pasted line may spell a setting in any way, but a file may not. For example, Kafka skips \
`min.in.sync.replicas`, and MySQL takes `yes` for `OFF`. Such a near miss is not understood, and the answer gives its line and the right spelling.

**Nothing is ignored silently.** The answer names each setting that it does not understand, and each included file or part of a manifest that it \
has skipped. Such settings and files prevent a *yes* until you accept them by name, for example with `--accept-unknown=compose.yml,env_file`. Without names, the flag \
accepts all unknown settings and a release that the model does not cover, but nothing that was skipped. An unknown line also withholds a *no* if it \
names a path, or if its words suggest that it concerns replication or durability.

## Designs

Without a file, `check ask` assumes a typical deployment, and so does the table below. That deployment has three servers with persistent \
disks, or two servers for PostgreSQL, MySQL, MariaDB, Elasticsearch and DRBD. Each row shows either the usual settings or the safest settings.

The answers come from a model that follows the product's manual. *Yes* means that the guarantee is proved for that model, or that none of the known \
ways to break the guarantee works in it. Only the last column reports experiments on real servers. Each answer of `check ask` says what its model \
leaves out.

This page is generated: `check ask databases > spec-docs/tools/ask.md`.
";

#[cfg(feature = "judge")]
const REAL: &str = "\
## See it on your own servers

`check reenact` shows the loss on servers that are installed on your machine: SERVERS. They run on loopback, in a \
temporary folder, and end with the command. To try other settings, add them after the product's name, one quoted line for each.

```console
$ check reenact postgresql
PostgreSQL 15.18 with its usual settings
  primary: psql -h 127.0.0.1 -p 45743 -U postgres
  standby a: psql -h 127.0.0.1 -p 42677 -U postgres

  1. Replication lags: what the primary sends is held back.
  2. Client 0 asks the primary:
       > UPDATE store SET x = 1;
       UPDATE 1
  3. The primary fails, and standby a is promoted:
       > SELECT pg_promote();
  4. Client 1 asks standby a:
       > SELECT x FROM store;
       (nothing)

✗ Lost: x = 1 was acknowledged, and standby a does not have it.
```

Where the table says *yes*, add `--rounds 100` to run 100 failovers and check that every acknowledged write survives. For PostgreSQL, MySQL, \
MariaDB and Redis, the command follows the recipe that `check ask` prints, and reports what it adds to that recipe. For these four products, it also \
restarts followers before a promotion, and kills all servers at once.

With Redis, three Sentinels promote the replicas, and in every second round the replicas take a slow full sync. `WAIT` loses a write in that case, but \
`WAITAOF` does not. None of these experiments cuts the power of a machine.
";

pub(super) fn command() -> Command {
    Limits::augment_args(Command::new(NAME))
        .about("Prints a table of what each database guarantees with its usual and with its safest settings")
        .mut_arg("time", |time| time.help("How long each configuration may take [default: 1m]"))
}

/// A way to break a guarantee.
struct Way {
    /// The cause, as a clause.
    why: String,
    /// Whose story it is.
    example: String,
    steps: Vec<String>,
    /// What happened in the end.
    end: String,
    /// The names of the products that it concerns.
    concerns: BTreeSet<&'static str>,
}

impl Way {
    /// The place of its heading on the page.
    fn anchor(&self) -> String {
        let letters = self.why.chars().filter(|letter| letter.is_alphanumeric() || *letter == ' ');
        letters.collect::<String>().to_lowercase().replace(' ', "-")
    }
}

pub(super) fn execute(
    protocols: &[AnyProtocol],
    limits: Limits,
    out: &mut dyn Write,
) -> Result<Status, Failure> {
    interrupt::listen();
    let resources = limits.of_a_question();
    let time = limits.time.unwrap_or(USUAL_TIME);
    writeln!(out, "{}", filled(HEAD))?;
    let titles = ClientGuarantee::ALL.map(ClientGuarantee::title).join(" | ");
    writeln!(
        out,
        "| Database | Settings | {titles} | Seen on servers |\n|---|---|---|---|---|---|"
    )?;
    let (mut ways, mut is_open) = (Vec::new(), false);
    for product in PRODUCTS {
        let safest = (!product.safest.is_empty()).then_some(product.safest);
        for said in std::iter::once(&[][..]).chain(safest) {
            let said = said.iter().map(|(name, value)| ((*name).into(), (*value).into()));
            let chosen = Chosen::new(product, said);
            let cells = guarantees(protocols, &chosen, product, time, &resources, &mut ways)?;
            is_open |= cells.iter().any(|cell| cell == OPEN);
            let settings = chosen.written().join("`, `");
            let (title, settings) = if settings.is_empty() {
                (product.title, "usual".to_owned())
            } else {
                ("", format!("`{settings}`"))
            };
            let seen: Vec<_> = chosen.observations().map(|seen| seen.to_string()).collect();
            let (cells, seen) = (cells.join(" | "), seen.join(". "));
            writeln!(out, "| {title} | {settings} | {cells} | {seen} |")?;
            out.flush()?;
        }
    }
    let servers = holdfast_databases::servers::names().map(|name| format!("`{name}`"));
    write!(out, "\n{}", filled(&REAL.replace("SERVERS", &Vec::from_iter(servers).join(", "))))?;
    writeln!(out, "\n## How guarantees break\n\n{WAYS}\n")?;
    for way in &ways {
        write!(out, "{}", filled(&section(way)))?;
    }
    Ok(if is_open { Status::Truncated } else { Status::Fine })
}

/// The paragraph above the counterexamples.
const WAYS: &str = "Each *no* in the table links to one of these counterexamples.";

const OPEN: &str = "not decided";

const UNDONE: &str = "no-read-is-undone";

/// The time limit of the second opinion.
const SECOND_OPINION: Duration = Duration::from_secs(5);

/// Whether a product keeps each guarantee with these settings, as cells of the table.
fn guarantees(
    protocols: &[AnyProtocol],
    chosen: &Chosen<'_>,
    product: &'static Product,
    time: Duration,
    resources: &Resources,
    ways: &mut Vec<Way>,
) -> Result<Vec<String>, Failure> {
    let translation = chosen.translation().map_err(Failure::Usage)?;
    let protocol = find_protocol(protocols, translation.protocol)?;
    let configuration = protocol.configured(translation.pairs())?;
    let subjects = configuration.subjects();
    let linearizable = ClientGuarantee::Fresh.property(protocol.name);
    let is_proved = configuration.proved().iter().any(|(name, _)| *name == linearizable);
    let is_judged = |name: &&str| !is_proved && subjects.iter().any(|(judged, _)| judged == name);
    let properties = ClientGuarantee::ALL.map(|guarantee| {
        // A read that a failover takes back was right at its time.
        let undone = (guarantee == ClientGuarantee::Fresh).then_some(UNDONE).filter(is_judged);
        std::iter::once(guarantee.property(protocol.name)).chain(undone).collect::<Vec<_>>()
    });
    let all = properties.concat();
    let mut decision = Decision::about(protocol, &configuration, &all)?;
    decision.run(time, resources);
    // A second opinion: the scenarios that are made for this configuration.
    let kept: Vec<_> = all.iter().copied().filter(|name| decision.holds(name)).collect();
    let mut other = Decision::of(configuration.small_scenarios()?, &kept);
    other.run(SECOND_OPINION, resources);
    let is_violated = |name: &str| decision.is_violated(name) || other.is_violated(name);
    let answers = [other.answers(), decision.answers()].concat();
    let mut cells: Vec<String> = Vec::new();
    for names in &properties {
        let violated = names.iter().find(|name| is_violated(name));
        let answer = answers.iter().find(|answer| {
            Some(&answer.judged.statement.name) == violated && answer.judged.trace.is_some()
        });
        let cell = match (answer, cells.first()) {
            (Some(answer), _) => broken(answer, chosen, product, ways),
            // The next read misses what was lost.
            (None, Some(kept)) if kept.starts_with("[no]") => kept.clone(),
            (None, _)
                if names.iter().all(|name| decision.holds(name))
                    && chosen.uncertainties().is_empty() =>
            {
                let proviso = chosen.conditions().filter(|_| cells.is_empty());
                proviso.map_or_else(|| "yes".to_owned(), |proviso| format!("yes, {proviso}"))
            }
            (None, _) => OPEN.to_owned(),
        };
        cells.push(cell);
    }
    Ok(cells)
}

/// Adds the way in which a guarantee breaks, if it is new. Returns a link to it.
fn broken(
    answer: &Answer<'_>,
    chosen: &Chosen<'_>,
    product: &'static Product,
    ways: &mut Vec<Way>,
) -> String {
    let Some(trace) = &answer.judged.trace else { return "no".to_owned() };
    let statement = &answer.judged.statement;
    let words = of_product(product, chosen);
    let why = trace.violation.as_ref().and_then(cause).map(|why| words.rephrased(why));
    let what = if statement.name == UNDONE { "what was read" } else { "acknowledged writes" };
    let why = why.unwrap_or_else(|| statement.name.replace('-', " ")).replace("them", what);
    let known = ways.iter().position(|way| way.why == why);
    let at = known.unwrap_or_else(|| {
        let end = words.told(happened(statement, Some(trace)).trim_end_matches('.'));
        let settings = chosen.written().join(", ");
        let settings = if settings.is_empty() {
            "its usual settings".to_owned()
        } else {
            format!("`{settings}`")
        };
        let example = format!("{} with {settings}", product.words.name);
        ways.push(Way { why, example, steps: words.story(trace), end, concerns: BTreeSet::new() });
        ways.len() - 1
    });
    ways[at].concerns.insert(product.words.name);
    format!("[no](#{})", ways[at].anchor())
}

fn section(Way { why, example, steps, end, concerns }: &Way) -> String {
    let (title, concerns) = (capitalised(why), Vec::from_iter(concerns.iter().copied()).join(", "));
    let steps =
        String::from_iter((1..).zip(steps).map(|(number, it)| format!("{number}. {it}.\n")));
    format!(
        "### {title}\n\nThis affects {concerns}. For example, in {example}:\n\n{steps}\n**{end}.**\n\n"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    /// An edit of the page itself would be lost when it is generated again.
    #[test]
    fn the_manual_has_the_generated_introduction() {
        let page = include_str!("../../../../../spec-docs/tools/ask.md");
        assert!(
            page.starts_with(&filled(HEAD)),
            "run check ask databases > spec-docs/tools/ask.md"
        );
    }
}
