//! Fails each stage of a real run in turn, and compares what all formats say.

use std::time::Duration;

use holdfast_cluster::Verdict;
use holdfast_cluster::traffic::Form;
use holdfast_prove::induction::{Answer, Obligation, POSSIBLE};
use holdfast_prove::theorem::Proof;
use holdfast_scenarios::generated::random::{Backlog, BacklogFailure};
use serde_json::Value;

use super::{Format, Outcome, Remarks, write_results};
use crate::catalog::{find, protocols};
use crate::change::Sources;
use crate::resources::Tiers;
use crate::run::findings::Findings;
use crate::run::gaps::{Deliverer, Gap};
use crate::run::plan::{Options, Owner, Plan};
use crate::run::stages::backlogs::{self, BacklogResult};
use crate::run::stages::scenarios::Part;
use crate::run::stages::stateright;
use crate::run::stages::workloads::WorkloadResult;
use crate::run::{STAGES, Stage, run};
use crate::scenarios::explore;
use crate::verdict::{Finding, Status};

/// A search that violates a claim.
fn violation() -> Outcome<'static> {
    let mut entry = find(&protocols(), "design-home-regions-read").expect("a scenario").clone();
    entry.name = "wrong";
    entry.claims[1].1 = Verdict::Holds;
    explore(vec![Box::leak(Box::new(entry))], &Default::default(), false).remove(0)
}

/// Makes `stage` fail. Returns the headline, and whether `--accept` may write anything.
fn fail(stage: Stage, findings: &mut Findings<'_>) -> (&'static str, bool) {
    let mut add = |part| {
        findings.parts.insert("wrong", part);
        findings.scenarios.push(violation());
    };
    match stage {
        Stage::Vectors => {
            findings.vectors[0].encodings.push("It changed.".to_owned());
            return ("Behaviour changed, and no guarantee was found broken.", true);
        }
        Stage::Table => add(Part::Table),
        Stage::SingleReplica => findings.single_replica[0].failed.push(violation()),
        Stage::RandomRuns => {
            findings.random[0].failed_seeds.insert("regular", vec![1]);
            return ("✗ A check is violated.", false);
        }
        Stage::Backlogs => {
            let (backlog, what) = (Backlog::ALL[0], "Wrong answer".to_owned());
            let answers = Err(BacklogFailure { backlog, what, trace: Vec::new(), is_panic: false });
            findings.backlogs =
                vec![BacklogResult { protocol: "multi-leader-home-region", answers }];
            return (
                "✗ A guarantee to clients is broken: a backlog run of multi-leader-home-region.",
                false,
            );
        }
        Stage::Workloads => findings.workloads[0].failed.push(violation()),
        Stage::LongerWorkloads => {
            let failed = vec![violation()];
            findings.longer_workloads = vec![WorkloadResult { failed, ..Default::default() }];
        }
        Stage::CheapScenarios => add(Part::Cheap),
        Stage::Theorems => {
            let impossible = Obligation {
                action: "move",
                statement: POSSIBLE,
                answer: Answer::Undecided(String::new()),
            };
            findings.theorems[0].proof = Some(Proof { obligations: vec![impossible] }.into());
            return ("✗ The proof no longer covers the code: the theorem one-home.", false);
        }
        Stage::SlowScenarios => add(Part::Slow),
        Stage::Generated => findings.generated[0].failed.push(violation()),
        Stage::FollowUp => {
            let form = Form::Timer("gossip");
            findings.gaps.push(Gap {
                protocol: "",
                stage: Deliverer::Scenarios,
                form,
                is_produced: true,
            });
            return ("✗ New behaviour was never exercised.", true);
        }
        Stage::Stateright => {
            let mut overlooked = violation();
            overlooked.judgement.judged[1].finding = Finding::Decided(Verdict::Holds);
            findings.stateright = stateright::run(&[overlooked], true, &Default::default());
            return ("✗ Stateright disagrees with the search.", false);
        }
    }
    ("✗ A guarantee to clients is broken: regular.", false)
}

fn printed(findings: &Findings<'_>, format: Format) -> String {
    let mut out = Vec::new();
    write_results(findings, &Remarks::NONE, (format, Duration::ZERO), &mut out)
        .expect("memory takes it");
    String::from_utf8(out).expect("it is text")
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn all_formats_agree_whichever_stage_fails() {
    let (protocols, sources) = (protocols(), Sources::nearest().expect("tests run in a checkout"));
    let options = |tiers| Options { filter: Some("home-region"), tiers, ..Options::default() };
    let plan = |options| {
        Plan::new((&protocols, Owner::Holdfast), Some(&sources), options).expect("a protocol")
    };
    let mut passed = run(&plan(options(Tiers::Quick)), &|_, _| ()).expect("readable vectors");
    passed.backlogs = backlogs::run(&plan(options(Tiers::Thorough)));
    assert_eq!((passed.status(), passed.headline()), (Status::Fine, None));
    let [summary, all] = [Format::Summary, Format::Table].map(|it| printed(&passed, it));
    assert!(summary.contains("Passed in "), "{summary}");
    for count in ["Backlogs: ", "Small workloads: ", "Generated scenarios: ", "test vectors."] {
        assert!(!summary.contains(count) && all.contains(count), "{count}\n{summary}");
    }
    let junit = printed(&passed, Format::Junit);
    assert!(!junit.contains("<failure") && junit.contains(passed.single_replica[0].passed[0]));
    for (stage, name) in STAGES {
        let mut findings = passed.clone();
        let (headline, is_acceptable) = fail(stage, &mut findings);
        assert_eq!(findings.status().exit_code(), 1, "{name}");
        assert_eq!(findings.why_nothing_is_acceptable(&[]).is_none(), is_acceptable, "{name}");
        for format in [Format::Summary, Format::Table, Format::Markdown] {
            assert!(printed(&findings, format).contains(headline), "{name}, {format:?}");
        }
        assert!(printed(&findings, Format::Junit).contains("<failure"), "{name}");
        let json: Value =
            serde_json::from_str(&printed(&findings, Format::Json)).expect("it is JSON");
        assert_eq!([&json["status"], &json["headline"]], ["not-as-expected", headline]);
        let failed = json["stages"]
            .as_array()
            .into_iter()
            .flatten()
            .filter(|it| it["status"] != "as-expected");
        assert_eq!(Vec::from_iter(failed.map(|it| &it["stage"])), [name]);
    }
}
