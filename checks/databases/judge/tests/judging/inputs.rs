//! Tests of input files in several encodings, and of errors with their lines.

use std::ffi::OsStr;
use std::path::PathBuf;

use clap::Parser;
use holdfast_judge::command::Judge;
use holdfast_judge::formats::parse;
use holdfast_judge::input::decode;
use holdfast_judge::judge;
use holdfast_judge::judgement::Question;
use proptest::prelude::*;

use super::{judged, reported, try_judge};

const HISTORY: &str = "{:process 0, :type :invoke, :f :write, :value \"é\"}\n\
                       {:process 0, :type :ok, :f :write, :value \"é\"}\n\
                       {:process 1, :type :invoke, :f :read, :value nil}\n\
                       {:process 1, :type :ok, :f :read, :value \"é\"}\n";

/// The command alone.
#[derive(Parser)]
struct CommandLine {
    #[command(flatten)]
    judge: Judge,
}

fn refused(text: &str) -> String {
    try_judge(text, &Question::default()).expect_err("the text is no history").to_string()
}

#[test]
fn encodings_and_line_ends_make_no_difference() {
    let utf16 = |little: bool, mark: bool| {
        let units = mark.then_some(0xfeff).into_iter().chain(HISTORY.encode_utf16());
        units
            .flat_map(|unit| if little { unit.to_le_bytes() } else { unit.to_be_bytes() })
            .collect()
    };
    let variants: Vec<Vec<u8>> = vec![
        format!("\u{feff}{HISTORY}").into(),
        HISTORY.replace('\n', "\r\n").into(),
        HISTORY.replace('\n', "\r").into(),
        format!("\n\n{HISTORY}\n \n").into(),
        format!("[{HISTORY}]").into(),
        utf16(true, true),
        utf16(false, true),
        utf16(true, false),
        utf16(false, false),
    ];
    for bytes in variants {
        let text = decode(bytes).expect("the text can be decoded");
        let judgement = judged(&text, &Question::default());
        assert_eq!(judgement.tested, "1 write, 1 read", "{text}");
    }
}

#[test]
fn invalid_input_is_reported_with_its_line() {
    let entry = "{:process 0, :type :invoke, :f :write, :value 1}\n";
    let cases = [
        (String::new(), "the file has no entries; expected a history"),
        ("hello".to_owned(), "line 1: expected a history"),
        (format!("{entry}{{:process 0, :type"), "line 2: `{` is not closed; is the file cut?"),
        (
            format!("{entry}\n{{:process 0, :type :wibble}}"),
            "line 3: `type` is `:wibble`; expected invoke",
        ),
        (format!("{entry}{{:process 0}}"), "line 2: the entry has no `type`"),
        (format!("{entry}{{:type :ok}}"), "line 2: the entry has no `process`"),
        (format!("{entry}7"), "line 2: expected a map for each entry; found `7`"),
        (format!("[{entry}"), "expected `]`"),
        ("{\"process\": 0, \"type\": oops}".to_owned(), "line 1: expected a value; found `oops}`"),
        ("r(1,2,3,4)\nr(1,2,3)".to_owned(), "line 2: expected r(key,value,session,transaction)"),
        (
            "{:process 0, :type :ok, :f :dance}".to_owned(),
            "line 1: no data is known with the operation `dance`",
        ),
        (
            "{:process 0, :type :ok, :f :read, :value 1}\n{:process 0, :type :ok, :f :rename}"
                .to_owned(),
            "line 2: `rename` is no operation of register histories; there are read, get",
        ),
        (
            "{:process 0, :type :info, :f :cas, :value 5}\n".to_owned(),
            "line 1: `cas` needs the expected value and the new one, like [1 2]; found `5`",
        ),
        ("<!doctype html>".to_owned(), "this is a web page"),
        ("[".repeat(100_000), "line 1: values are nested"),
    ];
    for (text, expected) in cases {
        let found = refused(&text);
        assert!(found.contains(expected), "`{found}` lacks `{expected}`");
    }
    let binary = decode(b"JEPSEN\x00\x01".to_vec()).expect_err("it is binary");
    assert!(binary.to_string().contains("history.edn"));
    let latin = decode(b"{:process 0}\n{:value \"\xe9\"}".to_vec()).expect_err("it is Latin-1");
    assert!(latin.to_string().starts_with("line 2: byte 0xe9 is not UTF-8"));
}

#[test]
fn a_guarantee_of_another_kind_of_data_is_refused() {
    let guarantee = Some(holdfast_judge::guarantee::Guarantee::Serializable);
    let question = Question { guarantee, ..Question::default() };
    let refused = try_judge(HISTORY, &question).expect_err("registers have no transactions");
    assert!(refused.to_string().contains("`serializable` is no question for register histories"));
}

#[test]
fn exit_codes_show_the_verdict() {
    let folder = tempdir("codes");
    let write = |name: &str, text: &str| {
        let path = folder.join(name);
        std::fs::write(&path, text).expect("the file can be written");
        path
    };
    let add = "{:process 0, :type :ok, :f :add, :value 1}\n";
    let kept = write("kept.edn", HISTORY);
    let broken = write("broken.edn", &HISTORY.replace("read, :value \"é\"", "read, :value 7"));
    let undecided = write("undecided.edn", add);
    let unusable = write("unusable.edn", "{");
    let code = |files: &[&PathBuf]| {
        let arguments = files.iter().map(|file| file.as_os_str());
        let line = CommandLine::parse_from([OsStr::new("judge")].into_iter().chain(arguments));
        line.judge.run(&mut Vec::new()).expect("a vector can be written to")
    };
    assert_eq!(code(&[&kept]), 0);
    assert_eq!(code(&[&broken]), 1);
    assert_eq!(code(&[&unusable]), 2);
    assert_eq!(code(&[&undecided]), 3);
    assert_eq!(code(&[&kept, &undecided]), 3);
    assert_eq!(code(&[&broken, &undecided]), 1);
    assert_eq!(code(&[&broken, &unusable, &kept]), 2);
    std::fs::remove_dir_all(&folder).expect("the folder can be removed");
}

#[test]
fn logs_of_several_clients_are_one_history() {
    let folder = tempdir("clients");
    let line = |op: &str, value: u8, start: f64| {
        let end = start + 0.1;
        format!(
            "{{\"op\":\"{op}\",\"key\":\"x\",\"value\":{value},\"start\":{start},\"end\":{end}}}\n"
        )
    };
    let code = |since: f64, flags: &[&str]| {
        let writer = line("write", 1, since) + &line("write", 2, since + 0.5);
        let reader = line("read", 1, since + 0.2) + &line("read", 1, since + 0.8);
        let files = [("writer.jsonl", writer), ("reader.jsonl", reader)].map(|(name, text)| {
            let path = folder.join(name);
            std::fs::write(&path, text).expect("the file can be written");
            path.into_os_string()
        });
        let words = ["judge"].iter().chain(flags).map(|word| (*word).into());
        let line = CommandLine::parse_from(words.chain(files));
        line.judge.run(&mut Vec::new()).expect("a vector can be written to")
    };
    // The second read misses a write of the other file, if their clocks agree.
    assert_eq!(code(1_767_607_200.5, &[]), 1);
    assert_eq!(code(7.5, &[]), 2);
    assert_eq!(code(7.5, &["--together", "yes"]), 1);
    assert_eq!(code(7.5, &["--together", "no"]), 3);
    let columns = ["--together", "yes", "--columns", "key=key,output=value"];
    assert_eq!(code(7.5, &columns), 1);
    std::fs::remove_dir_all(&folder).expect("the folder can be removed");
}

/// A folder for one test.
pub(crate) fn tempdir(name: &str) -> PathBuf {
    let name = format!("holdfast-judge-{name}-{}", std::process::id());
    let folder = std::env::temp_dir().join(name);
    std::fs::create_dir_all(&folder).expect("a folder can be made");
    folder
}

/// Random fragments of histories.
fn scraps() -> impl Strategy<Value = String> {
    const PIECES: &[&str] = &[
        "{",
        "}",
        "[",
        "]",
        "#{",
        "(",
        "\"",
        "\\",
        ":process ",
        "0 ",
        ":type ",
        ":ok ",
        ":invoke ",
        ":info ",
        ":f ",
        ":txn ",
        ":read ",
        ":cas ",
        ":value ",
        "nil ",
        "[:r :x nil]",
        "[:append :x 1]",
        "[:w :x 1]",
        "-1",
        "9999999999999999999",
        "\n",
        "\t",
        ",",
        ";",
        "é",
        "\u{feff}",
        "\"type\":",
        "w(1,1,0,0)\n",
        "r(1,",
        "[x:=1]",
        "---\n",
        "{\"Call\":1,",
        "{:process 1, :type :ok, :f :add, :value 1}\n",
        "{:process 1, :type :invoke, :f :read, :value [1 nil]}\n",
        "{:process 1, :type :ok, :value [[:r 1 [2]]]}\n",
        "{:process 2, :type :ok, :f :read, :value {0 5}}\n",
        "{:process 2, :type :fail, :f :enqueue, :value 5}\n",
        "{:process 2, :type :ok, :f :dequeue, :value 5}\n",
        "{:process 2, :type :ok, :f :cas, :value 5}\n",
    ];
    proptest::collection::vec(prop::sample::select(PIECES), 1..14).prop_map(|all| all.concat())
}

proptest! {
    #![proptest_config(crate::cases(20_000))]

    #[test]
    fn arbitrary_text_causes_no_panic(text in scraps()) {
        if let Ok(mut history) = parse(&text)
            && let Ok(judgement) = judge(&mut history, &Question::default())
        {
            let _ = holdfast_judge::report::text(&history, &judgement);
            let _ = holdfast_judge::report::html("file", &history, &judgement);
            let _ = holdfast_judge::report::json("file", &history, &judgement);
        }
    }

    #[test]
    fn arbitrary_bytes_cause_no_panic(bytes: Vec<u8>) {
        let _ = decode(bytes).and_then(|text| parse(&text));
    }
}

#[test]
fn stack_traces_between_entries_are_left_out() {
    let trace = "java.io.IOException: {:type :timeout}\n\tat a.B.c(B.java:1)\nCaused by: a.Error\n\t... 2 more\n";
    let table = "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n";
    for (text, count) in [(HISTORY, 2), (table, 1)] {
        let history = parse(&text.replacen('\n', &format!("\n{trace}"), 1)).expect(text);
        assert_eq!((history.operations.len(), history.operations[0].lines), (count, (1, Some(6))));
        assert!(history.notes.concat().contains("4 lines of stack traces"), "{:?}", history.notes);
    }
    let other = HISTORY.replacen('\n', &format!("\n{trace}lost\n"), 1);
    assert!(refused(&other).contains("line 6"), "{}", refused(&other));
}

/// The report about one client's operations: function, argument, and the rest of the entry for the
/// end.
fn report(operations: &[(&str, &str, &str)]) -> String {
    let entries = operations.iter().map(|(f, value, end)| {
        format!("{{:process 0, :f :{f}, :value {value}, :type :invoke}}\n{{:process 0, :f :{f}, {end}}}\n")
    });
    reported(&entries.collect::<String>()).split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn independent_keys_need_no_write() {
    let told = report(&[
        ("read", "[0 nil]", ":type :ok, :value [0 nil]"),
        ("cas", "[0 [1 2]]", ":type :fail, :value [0 [1 2]]"),
    ]);
    assert!(told.starts_with("kept") && told.contains("independent keys"), "{told}");
}

#[test]
fn an_error_that_breaks_a_guarantee_is_told() {
    for (function, value) in [("cas", "[1 2]"), ("read", "nil")] {
        let end = format!(":type :fail, :value {value}, :error :key-does-not-exist");
        let told = report(&[("write", "1", ":type :ok, :value 1"), (function, value, &end)]);
        assert!(told.starts_with("broken") && told.contains("key-does-not-exist"), "{told}");
    }
}
