//! Products: `check ask` must agree with what their manuals and incident reports say.

use std::time::Duration;

use clap::Command;
use holdfast_check::catalog::{AnyProtocol, Configuration, find_protocol, protocols};
use holdfast_check::flags::{of_protocol, parsed};
use holdfast_databases::products::answers::{self, Known};
use holdfast_databases::products::{Chosen, PRODUCTS, Product, Translation, find};
use holdfast_scenarios::decision::Decision;

use crate::ask_all_clears::RESOURCES;
use crate::support::binary::check;
use crate::support::sample::some;

/// The number of known answers that a usual run compares.
const USUALLY_ASKED: usize = 10;

/// The settings of a product as its users write them.
fn chosen(product: &'static Product, said: &[(&str, &str)]) -> Chosen<'static> {
    let read = said.iter().map(|(name, value)| {
        let setting = product.setting(name).unwrap_or_else(|| panic!("{}: {name}", product.name));
        let value =
            (setting.read)(setting, value).unwrap_or_else(|valid| panic!("{name}: {valid}"));
        (setting.name.to_owned(), value)
    });
    Chosen::new(product, read)
}

/// Enough for every question, even on a busy machine.
const TIME: Duration = Duration::from_mins(10);

/// The protocol of a known configuration, and that configuration.
fn translated<'a>(protocols: &'a [AnyProtocol], known: &Known) -> (&'a AnyProtocol, Configuration) {
    let product = find(known.product).expect(known.product);
    let translation = (product.translate)(&chosen(product, &known.settings)).expect(known.product);
    let more = known.faults.split_whitespace().map(str::to_owned);
    let protocol = find_protocol(protocols, translation.protocol).expect(translation.protocol);
    let words = Vec::from_iter(translation.words().into_iter().chain(more));
    (protocol, parsed(protocol, &words).expect(known.product))
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn what_is_known_of_a_product_is_decided_so() {
    let protocols = protocols();
    let mut wrong = Vec::new();
    for known in some(answers::all(), USUALLY_ASKED) {
        let (protocol, configuration) = translated(&protocols, &known);
        let mut decision =
            Decision::about(protocol, &configuration, &[known.property]).expect(known.product);
        decision.run(TIME, &RESOURCES);
        let (holds, is_violated) =
            (decision.holds(known.property), decision.is_violated(known.property));
        if (holds, is_violated) != (known.holds, !known.holds) {
            wrong.push(format!("{known:?}: holds: {holds}, violated: {is_violated}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn every_known_answer_is_about_a_known_product() {
    answers::all().for_each(|known| assert!(find(known.product).is_some(), "{known:?}"));
}

#[test]
fn every_choice_of_every_setting_is_understood() {
    let protocols = protocols();
    let flags = |translation: &Translation| {
        let protocol = find_protocol(&protocols, translation.protocol).expect(translation.protocol);
        let command = of_protocol(protocol, Command::new(protocol.name).no_binary_name(true));
        command.try_get_matches_from(translation.words())
    };
    let translated = |product: &'static Product, said: &[(&str, &str)]| {
        let chosen = chosen(product, said);
        let translation = (product.translate)(&chosen).expect(product.name);
        flags(&translation).unwrap_or_else(|error| panic!("{} {said:?}: {error}", product.name));
        chosen
    };
    for product in PRODUCTS {
        for setting in product.settings {
            for choice in setting.choices.iter().chain([&setting.usual]) {
                let chosen = translated(product, &[(setting.name, choice)]);
                assert_eq!(chosen.get(setting.name), *choice, "the usual spelling stays");
                for change in product.changes(&chosen) {
                    let changed = chosen.with(&change);
                    assert!(!product.changes(&changed).contains(&change), "{change:?}");
                    let translation = (product.translate)(&changed).expect(product.name);
                    flags(&translation).expect(product.name);
                }
            }
        }
        translated(product, product.safest);
    }
}

#[test]
fn settings_are_spelt_as_in_the_manual_and_the_mapping_is_told() {
    let names = ["--synchronous-standby-names", "ANY 1 (a,b)", "--failover", "any-standby"];
    let limits = ["--threads", "1", "--property", "no-acknowledged-update-is-lost"];
    let asked = check(&[&["ask", "postgresql", "--all"], &names[..], &limits].concat());
    assert_eq!(asked.code, 1, "{}{}", asked.out, asked.err);
    for part in ["PostgreSQL", "--ack k=1", "Not covered: ", "violated in "] {
        assert!(asked.out.contains(part), "{part} is not in\n{}", asked.out);
    }
    let refused = check(&["ask", "postgresql", "--synchronous-standby-names", "ANY 3 (a,b)"]);
    assert_eq!(refused.code, 2, "{}", refused.out);
}

#[test]
fn reads_are_not_called_fresh_where_writes_are_lost() {
    let settings = ["--number-of-replicas", "0", "--translog-durability", "async"];
    for more in [&[][..], &["--property", "read-your-writes"]] {
        let asked =
            check(&[&["ask", "elasticsearch", "--no-advice"], &settings[..], more].concat());
        assert!(asked.code != 0 && asked.out.contains("Later reads miss"), "{}", asked.out);
        assert!(!asked.out.contains("shows clients"), "{}", asked.out);
    }
}

#[test]
fn a_read_that_is_undone_is_not_said_to_miss_an_acknowledged_write() {
    let asked = check(&["ask", "postgresql", "synchronous_standby_names = 'a'", "--no-advice"]);
    let told = asked.out.replace('\n', " ");
    assert!(told.contains("a failover undoes a write that was read"), "{told}");
    assert!(told.contains("An operator takes the primary for failed"), "{told}");
}

#[test]
fn kafka_loses_messages_with_a_set_that_has_shrunk_and_is_not_told_to_flush() {
    let ask = |more: &[&str]| {
        let question = ["ask", "kafka-3.6", "--property", "no-acknowledged-update-is-lost"];
        check(&[&question, more].concat()).out.split_whitespace().collect::<Vec<_>>().join(" ")
    };
    let told = ask(&["min.insync.replicas=2", "--no-advice"]);
    assert!(
        told.contains("the in-sync set shrinks to the leader") && !told.contains('{'),
        "{told}"
    );
    let kafka = find("kafka").expect("it is known");
    let changes = kafka.changes(&Chosen::new(kafka, []).in_release("3.6"));
    let written: Vec<_> = changes.iter().map(|change| &*change.written).collect();
    assert!(
        matches!(written[..], ["min.insync.replicas=2", upgrade] if upgrade.starts_with("upgrade")),
        "{written:?}"
    );
}

#[test]
fn a_recipe_is_in_the_words_of_its_release() {
    let mysql = find("mysql").expect("it is known");
    let recipe = chosen(mysql, &[mysql.safest, &[("sync-binlog", "1")]].concat())
        .in_release("5.7")
        .recipe()
        .expect("a recipe")
        .to_string();
    assert!(
        recipe.contains("semisync_slave.so") && recipe.contains("MASTER_AUTO_POSITION"),
        "{recipe}"
    );
    assert!(recipe.contains("sync_binlog = 1"), "its default was another one: {recipe}");
    assert!(!recipe.contains("_source") && !recipe.contains("REPLICA"), "{recipe}");
}
