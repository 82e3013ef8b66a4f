//! Products: `check ask` must agree with what their manuals and incident reports say.

use std::time::Duration;

use holdfast_check::ask::{Answer, Growth, Patience};
use holdfast_check::catalog::{families, family};
use holdfast_check::command::ask::product::flags;
use holdfast_check::explore::Storage;
use holdfast_check::schedule::Resources;
use holdfast_products::answers::{self, Known};
use holdfast_products::{Chosen, PRODUCTS, Product, find};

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

/// The finding for the property of a known configuration.
fn found(known: &Known, time: Duration) -> String {
    let families = families();
    let product = find(known.product).expect(known.product);
    let translation = (product.translate)(&chosen(product, known.settings)).expect(known.product);
    let more = known.faults.split_whitespace().map(str::to_owned);
    let flags = flags(&families, &translation, more).expect(known.product);
    let family = family(&families, translation.family).expect(translation.family);
    let mut workloads = (family.ask)(&flags).expect(known.product);
    workloads.extend((family.situations)(&flags, None).expect(known.product));
    let judged = workloads.iter().flat_map(|workload| &workload.statements);
    let judged = judged.map(|statement| statement.name).find(|name| *name == known.property);
    let property = judged.unwrap_or_else(|| panic!("{known:?}: is not judged"));
    let mut growth =
        Growth::new(&workloads, Patience { time, once_violated: time }).only([property]);
    let resources = Resources {
        threads: 1,
        memory: 2 << 30,
        whole: false,
        fail_fast: false,
        storage: Storage::PLAIN,
    };
    growth.run(&resources, |_| {});
    let answers = growth.answers();
    let answer = answers.iter().find(|answer| answer.judged.statement.name == property);
    answer.map_or_else(|| "undecided".to_owned(), Answer::words)
}

/// Within the time limit a property may stay undecided, but most are decided.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn what_is_known_of_a_product_is_not_contradicted() {
    let asked = some(answers::all(), USUALLY_ASKED);
    let (mut wrong, mut found_violated) = (Vec::new(), 0);
    for known in &asked {
        // A violation is found quickly; that a property holds takes the whole time.
        let found = found(known, Duration::from_secs(if known.holds { 1 } else { 4 }));
        let is_violated = found.contains("violated");
        found_violated += usize::from(is_violated);
        if is_violated && known.holds || found == "holds" && !known.holds {
            wrong.push(format!("{known:?}: {found}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    let violated = asked.iter().filter(|known| !known.holds).count();
    assert!(found_violated >= violated / 3, "only {found_violated} of {violated} were found");
}

#[test]
fn every_choice_of_every_setting_is_understood() {
    let families = families();
    let translated = |product: &'static Product, said: &[(&str, &str)]| {
        let chosen = chosen(product, said);
        let translation = (product.translate)(&chosen).expect(product.name);
        flags(&families, &translation, [])
            .unwrap_or_else(|error| panic!("{} {said:?}: {error}", product.name));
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
                    flags(&families, &translation, []).expect(product.name);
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
