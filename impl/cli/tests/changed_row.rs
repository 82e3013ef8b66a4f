//! The cluster file that the Explorer shows for a design with changed settings runs on real nodes.

#![cfg(target_os = "linux")]

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

/// A process of the program, which ends when it is dropped.
struct Running(Child);

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

fn start(folder: &Path, command: &str) -> Running {
    let mut program = Command::new(env!("CARGO_BIN_EXE_holdfast"));
    program
        .args(command.split(' '))
        .current_dir(folder)
        .stdout(Stdio::piped())
        .stderr(Stdio::null());
    Running(program.spawn().expect("it was built"))
}

fn exchange(address: &str, request: &str) -> Option<String> {
    let (mut stream, mut answer) = (TcpStream::connect(address).ok()?, String::new());
    stream.set_read_timeout(Some(Duration::from_secs(60))).ok()?;
    stream.write_all(request.as_bytes()).ok()?;
    stream.read_to_string(&mut answer).ok().map(|_| answer)
}

/// The texts between `<tag>` and `</tag>`.
fn texts(page: &str, tag: &str) -> Vec<String> {
    let (open, close) = (format!("<{tag}>"), format!("</{tag}>"));
    let inner = page.split(&open).skip(1).filter_map(|it| it.split_once(&close));
    inner.map(|(text, _)| text.replace("&quot;", "\"")).collect()
}

#[test]
fn nodes_serve_with_the_cluster_file_of_a_changed_row() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("changed-row");
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(&folder).expect("the folder is ours");
    let mut explorer = start(&folder, "explore --port 0");
    let mut lines = BufReader::new(explorer.0.stdout.take().expect("it was piped")).lines();
    let address = lines.find_map(|it| Some(it.ok()?.strip_prefix("http://")?.replace('/', "")));
    let request = "GET /designs?row=design-strict-quorums&w=3&r=1 HTTP/1.0\r\n\r\n";
    let page = exchange(&address.expect("it serves"), request).expect("it answers");

    // The file has fixed ports, so this process takes a loopback address of its own.
    let [_, a, b, c] = std::process::id().to_be_bytes();
    let host = format!("127.{}.{b}.{c}", a | 0x80);
    let file = texts(&page, "pre").concat().replace("127.0.0.1", &host);
    assert!(file.contains("w = \"3\"") && file.contains("r = \"1\""), "{file}");
    std::fs::write(folder.join("cluster.toml"), file).expect("the folder is ours");
    let codes = texts(&page, "code");
    let commands = Vec::from_iter(codes.iter().filter_map(|it| it.strip_prefix("holdfast ")));
    let [keygen, node] = commands[..] else { panic!("the page has {commands:?}") };
    assert!(start(&folder, keygen).0.wait().expect("it ends").success());
    let _nodes = ["0", "1", "2"].map(|id| start(&folder, &node.replace('0', id)));

    let ask =
        |port, command| exchange(&format!("{host}:{port}"), &format!("{command}\r\nQUIT\r\n"));
    let is_written = (0..600).any(|_| {
        std::thread::sleep(Duration::from_millis(100));
        ask(6380, "SET row changed").is_some_and(|it| it.starts_with("+OK\r\n+OK"))
    });
    assert!(is_written, "the nodes take no write");
    assert_eq!(ask(6382, "GET row").as_deref(), Some("$7\r\nchanged\r\n+OK\r\n"));
}
