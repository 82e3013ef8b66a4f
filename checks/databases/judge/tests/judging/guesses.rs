//! Tests of the program: no verdict rests on what the reader has dropped or guessed.

use std::io::Write;
use std::process::{Command, Stdio};

use proptest::prelude::*;

/// The exit code for a history, and all that is printed, in one line.
fn judged(history: &[u8], options: &[&str]) -> (i32, String) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_holdfast-judge"));
    command.arg("-").args(options).stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut child = command.stderr(Stdio::piped()).spawn().expect("it was built");
    // Ignored: it stops reading at its limit.
    let _ = child.stdin.take().expect("it was piped").write_all(history);
    let output = child.wait_with_output().expect("it ends");
    let told = String::from_utf8([output.stdout, output.stderr].concat()).expect("it is text");
    (
        output.status.code().expect("no signal ends it"),
        told.split_whitespace().collect::<Vec<_>>().join(" "),
    )
}

#[test]
fn histories_that_are_easily_misread_are_judged_rightly() {
    let mut wrong = Vec::new();
    for case in include_str!("misread.txt").split("\n=== ").skip(1) {
        let (title, history) = case.split_once('\n').expect("a title stands above each");
        let mut parts = title.split(" | ").skip(1);
        let (options, expected): (Vec<_>, Vec<_>) =
            parts.by_ref().partition(|it| it.starts_with("--"));
        let (_, told) = judged(history.as_bytes(), &options);
        if !(told.starts_with(expected[0]) && expected.iter().all(|part| told.contains(part))) {
            wrong.push(format!("{title}\n  {told}"));
        }
    }
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

#[test]
fn input_beyond_the_limits_is_refused() {
    let line = "{\"client\":0,\"op\":\"read\",\"start\":1,\"end\":2,\"value\":\"";
    for (history, said) in [
        (format!("\n{line}{}\"}}\n", "a".repeat(65 << 20)), "line 2: a value has over 32 MiB"),
        ("a".repeat(129 << 20), "more than 128 MiB"),
        ("{}\n".repeat((1 << 20) + 1), "more than 1048576 entries"),
    ] {
        let (code, told) = judged(history.as_bytes(), &["--memory", "1G"]);
        assert!(code == 2 && told.contains(said), "{told}");
    }
    let (code, told) = judged("{}\n".repeat(2_000).as_bytes(), &["--memory", "1M"]);
    assert!(code == 2 && told.contains("more than 1024 entries"), "{told}");
    let numbers = "1, ".repeat(10_000);
    for (value, is_refused) in
        [(format!("[{numbers}1]"), true), (format!("\"[{numbers}1]\""), false)]
    {
        let history = format!(r#"{{"client":0,"op":"write","start":1,"end":2,"value":{value}}}"#);
        let (_, told) = judged(history.as_bytes(), &["--memory", "1M"]);
        assert_eq!(told.contains("more than 1 MiB once it is parsed"), is_refused, "{told}");
    }
}

#[test]
fn one_bad_time_is_refused_with_its_line() {
    for names in [["call", "return"], ["start", "end"], ["invoke", "complete"]] {
        for (bad_line, bad_field) in (1..=3).flat_map(|line| [(line, 0), (line, 1)]) {
            let entry = |line: usize| {
                let mut times = [10 * line, 10 * line + 1].map(|it| it.to_string());
                if line == bad_line {
                    "\"n/a\"".clone_into(&mut times[bad_field]);
                }
                let ([first, second], [begins, ends]) = (names, times);
                let write = format!(r#""client":{line},"op":"write","value":{line}"#);
                format!("{{{write},\"{first}\":{begins},\"{second}\":{ends}}}\n")
            };
            let history: String = (1..=3).map(entry).collect();
            let (code, told) = judged(history.as_bytes(), &[]);
            assert!(code == 2 && told.contains(&format!("line {bad_line}: ")), "{history}{told}");
        }
    }
}

/// A form in which clients log: its header, the entries of a write, of a read, and of a read that
/// finds nothing. `C`, `K` and `V` stand for the client, the key and the value, `S` and `E` for the
/// start and the end.
const FORMS: [[&str; 4]; 12] = [
    ["client,op,key,value,start,end\n", "C,put,K,V,S,E", "C,get,K,V,S,E", "C,get,K,,S,E"],
    [
        "client;op;key;value;start;end;error\n",
        "C;set;K;V;S;E;",
        "C;get;K;V;S;E;",
        "C;get;K;;S;E;no rows",
    ],
    [
        "| client | op | key | value | start | end |\n|--|--|--|--|--|--|\n",
        "|C|put|K|V|S|E|",
        "|C|get|K|V|S|E|",
        "|C|get|K|null|S|E|",
    ],
    [
        "client,op,key,value,start,end,status\n",
        "C,put,K,V,S,E,ok",
        "C,get,K,V,S,E,ok",
        "C,get,K,,S,E,nil",
    ],
    [
        "",
        "client=C op=put key=K value=V start=S end=E",
        "client=C op=get key=K value=V start=S end=E",
        "client=C op=get key=K err=gone start=S end=E",
    ],
    [
        "",
        r#"{"client":"C","op":"set","key":"K","value":"V","start":S,"end":E}"#,
        r#"{"client":"C","op":"get","key":"K","value":"V","start":S,"end":E}"#,
        r#"{"client":"C","op":"get","key":"K","value":"","err":"redis: nil","start":S,"end":E}"#,
    ],
    [
        "",
        r#"{"client":"C","input":{"op":1,"key":"K","value":"V"},"call":S,"output":{"value":"","err":"ok"},"return":E}"#,
        r#"{"client":"C","input":{"op":0,"key":"K"},"call":S,"output":{"value":"V","err":"ok"},"return":E}"#,
        r#"{"client":"C","input":{"op":0,"key":"K"},"call":S,"output":{"value":"","err":"errnokey"},"return":E}"#,
    ],
    [
        "",
        "- client: C\n  op: write\n  key: K\n  value: V\n  start: S\n  end: E",
        "- client: C\n  op: read\n  key: K\n  value: V\n  start: S\n  end: E",
        "- client: C\n  op: read\n  key: K\n  value: null\n  start: S\n  end: E",
    ],
    [
        "",
        "Op(client='C', op='write', key='K', value='V', start=S, end=E)",
        "Op(client='C', op='read', key='K', value='V', start=S, end=E)",
        "Op(client='C', op='read', key='K', value=None, start=S, end=E)",
    ],
    [
        "",
        "{:process C :type :invoke :f :write :value [\"K\" \"V\"]}\n{:process C :type :ok :f :write :value [\"K\" \"V\"]}",
        "{:process C :type :invoke :f :read :value [\"K\" nil]}\n{:process C :type :ok :f :read :value [\"K\" \"V\"]}",
        "{:process C :type :invoke :f :read :value [\"K\" nil]}\n{:process C :type :ok :f :read :value [\"K\" nil]}",
    ],
    [
        "",
        "0\t:invoke\t:write\t[\"K\" \"V\"]\n0\t:ok\t:write\t[\"K\" \"V\"]",
        "1\t:invoke\t:read\t[\"K\" nil]\n1\t:ok\t:read\t[\"K\" \"V\"]",
        "1\t:invoke\t:read\t[\"K\" nil]\n1\t:ok\t:read\t[\"K\" nil]",
    ],
    [
        "",
        "[client-0] invoke put(K, V)\n[client-0] ok put(K, V)",
        "[client-1] invoke get(K)\n[client-1] ok get(K) = V",
        "[client-1] invoke get(K)\n[client-1] ok get(K) = nil",
    ],
];

/// Values that differ, although some are the same number.
const VALUES: [&str; 8] = ["1.1", "1.10", "7", "007", "1", "1.100", "1000", "1e3"];

proptest! {
    #![proptest_config(crate::cases(300))]

    #[test]
    fn a_lost_write_is_never_kept_in_any_form(
        values in Just(VALUES).prop_shuffle(),
        count in 2_usize..8,
        clients in prop::collection::vec(prop::sample::select(&["0", "1", "2", "main"]), 20),
        vanishes: bool,
    ) {
        for [header, write, read, absent] in FORMS {
            let entry = |at: usize, form: &str, value: &str| {
                let (start, end) = ((2 * at + 1).to_string(), (2 * at + 2).to_string());
                let parts = [("C", clients[at]), ("K", "k"), ("V", value), ("S", &start), ("E", &end)];
                parts.iter().fold(form.to_owned(), |text, (sign, part)| text.replace(sign, part)) + "\n"
            };
            let rounds = (0..count).map(|at| entry(2 * at, write, values[at]) + &entry(2 * at + 1, read, values[at]));
            let whole = header.to_owned() + &rounds.collect::<String>();
            let (code, told) = judged(whole.as_bytes(), &[]);
            prop_assert_eq!(code, 0, "{}{}", whole, told);
            let lost = whole + &entry(2 * count, write, values[count]);
            let lost = lost + &entry(2 * count + 1, if vanishes { absent } else { read }, values[count - 1]);
            let (code, told) = judged(lost.as_bytes(), &[]);
            prop_assert!(code == 1 || code == 3, "{}{}", lost, told);
        }
    }
}
