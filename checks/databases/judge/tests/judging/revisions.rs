//! Tests of reports from etcd's robustness tests.

use holdfast_judge::formats;
use holdfast_judge::judge;
use holdfast_judge::judgement::{Question, Verdict};

use super::inputs::tempdir;

/// A transaction that puts a value if the key is still at a revision.
fn put(client: u8, call: u8, (key, value, expected): (&str, &str, u8), end: &str) -> String {
    format!(
        r#"{{"ClientId":{client},"Input":{{"Type":"txn","Txn":{{"Conditions":[{{"Key":"{key}","ExpectedRevision":{expected}}}],"OperationsOnSuccess":[{{"Type":"put-operation","Put":{{"Key":"{key}","Value":{{"Value":"{value}"}}}}}}],"OperationsOnFailure":[]}}}},"Call":{call},{end}}}"#
    )
}

fn made(revision: u8, end: u8) -> String {
    format!(
        r#""Output":{{"Txn":{{"Failure":false,"Results":[{{"Deleted":0}}]}},"Revision":{revision},"Error":""}},"Return":{end}"#
    )
}

fn get(call: u8, revision: u8, (value, written): (&str, u8), end: u8) -> String {
    format!(
        r#"{{"ClientId":9,"Input":{{"Type":"range","Range":{{"Start":"a","End":"","Limit":0,"Revision":0}}}},"Call":{call},"Output":{{"Range":{{"KVs":[{{"Key":"a","Value":{{"Value":"{value}"}},"ModRevision":{written}}}],"Count":1}},"Revision":{revision},"Error":""}},"Return":{end}}}"#
    )
}

/// The verdict on a history with a put, a put that timed out, and a read, with the events of a
/// watch.
fn verdict(name: &str, read: &str, watched: bool) -> Verdict {
    let folder = tempdir(name);
    let timeout = r#""Output":{"Revision":0,"Error":"timed out"},"Return":99"#;
    let clients =
        [put(1, 1, ("a", "1", 0), &made(2, 2)), put(2, 3, ("a", "2", 2), timeout), read.to_owned()];
    for (index, operations) in clients.iter().enumerate() {
        let client = folder.join(format!("client-{index}"));
        std::fs::create_dir_all(&client).expect("a folder can be made");
        std::fs::write(client.join("operations.json"), operations).expect("it can be written");
    }
    if watched {
        let event = |value: u8, revision: u8| {
            format!(
                r#"{{"Type":"put-operation","Key":"a","Value":{{"Value":"{value}"}},"Revision":{revision}}}"#
            )
        };
        let events = format!("{},{}", event(1, 2), event(2, 3));
        let watch = format!(r#"{{"Request":{{"Key":""}},"Responses":[{{"Events":[{events}]}}]}}"#);
        std::fs::write(folder.join("client-0/watch.json"), watch).expect("it can be written");
    }
    let mut history = formats::read(&folder).expect("the folder can be read");
    std::fs::remove_dir_all(&folder).expect("the folder can be removed");
    let judgement = judge(&mut history, &Question::default()).expect("it can be judged");
    judgement.overall().clone()
}

#[test]
fn answers_must_match_the_state_of_their_revision() {
    let anomaly = |verdict: Verdict| match verdict {
        Verdict::Kept => "kept".to_owned(),
        Verdict::Broken(evidence) => evidence.anomaly,
        Verdict::Undecided(_) => "undecided".to_owned(),
    };
    let judged = |name, read: &str| anomaly(verdict(name, read, true));
    assert_eq!(judged("new", &get(5, 3, ("2", 3), 6)), "kept");
    assert_eq!(judged("old", &get(5, 2, ("1", 2), 6)), "kept");
    assert_eq!(judged("mixed", &get(5, 3, ("1", 2), 6)), "wrong answer");
    // The read returned before the put that made revision 3 was called.
    assert_eq!(judged("early", &get(0, 3, ("2", 3), 1)), "stale read");
    assert_eq!(anomaly(verdict("unwatched", &get(5, 3, ("2", 3), 6), false)), "undecided");
}
