//! `check explore` in headless Chromium, which is driven through its DevTools protocol on pipes.

use std::io::{BufRead, BufReader, Write};
use std::process::{Child, ChildStdout, Command, Stdio};
use std::time::{Duration, Instant};

use serde_json::{Value, json};

const PATIENCE: Duration = Duration::from_secs(60);

/// Chromium's flags. The sandbox is off because containers lack it. No name resolves, so the
/// browser reaches only this machine.
const FLAGS: &str = "--headless --no-sandbox --disable-gpu --no-first-run --disable-background-networking \
    --disable-component-update --no-proxy-server --host-resolver-rules='MAP * ~NOTFOUND, EXCLUDE 127.0.0.1' \
    --window-size=1280,720 --remote-debugging-pipe";

/// A process and its output. Dropping it ends the process.
struct Running(Child, BufReader<ChildStdout>);

impl Running {
    fn start(command: &mut Command) -> Self {
        let mut child = command.stdout(Stdio::piped()).spawn().expect("it can be started");
        let out = BufReader::new(child.stdout.take().expect("it was piped"));
        Self(child, out)
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        // Ignore errors, because the process may have ended.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// A running `explore`.
pub(crate) struct Served {
    _process: Running,
    /// The printed address, up to its port.
    pub(crate) origin: String,
    /// The part of the printed address that names the scenario.
    query: String,
    /// The steps in the printed address.
    pub(crate) path: Vec<usize>,
}

impl Served {
    pub(crate) fn start(explore: &mut Command) -> Self {
        let mut process = Running::start(explore.args(["--port", "0"]));
        let address =
            (&mut process.1).lines().map_while(Result::ok).find(|it| it.starts_with("http://"));
        let address = address.expect("it says where it serves");
        let (page, path) = address.split_once("#/steps/").unwrap_or((&address, ""));
        let (origin, query) = page.split_once("/?").unwrap_or((page.trim_end_matches('/'), ""));
        assert_eq!(query.starts_with("scenario="), !path.is_empty(), "{address}");
        let path = path.split_terminator('/').map(|step| step.parse().expect("an index")).collect();
        Self { _process: process, origin: origin.to_owned(), query: query.to_owned(), path }
    }

    /// The address of a page, `before` steps before the end of the path.
    pub(crate) fn address(&self, page: &str, before: usize) -> String {
        let steps = self.path[..self.path.len() - before].iter().map(|step| format!("/{step}"));
        format!("{}/{page}?{}#/steps{}", self.origin, self.query, steps.collect::<String>())
    }
}

/// A browser with one page.
pub(crate) struct Browser {
    process: Running,
    session: Option<String>,
    asked: u64,
    _profile: tempfile::TempDir,
}

impl Browser {
    /// Starts Chromium. If there is none on `PATH`, prints a notice and returns `None`.
    pub(crate) fn start() -> Option<Self> {
        let runs = |name: &&str| {
            Command::new(name).arg("--version").output().is_ok_and(|it| it.status.success())
        };
        let Some(name) = ["chromium", "chromium-browser", "google-chrome"].into_iter().find(runs)
        else {
            // The test harness would capture the output of `eprintln!`.
            let _ = writeln!(
                std::io::stderr(),
                "no Chromium on PATH: the pages of `explore` are NOT tested"
            );
            return None;
        };
        let profile = tempfile::tempdir().expect("a temporary folder");
        let mut shell = Command::new("sh");
        shell.args([
            "-c",
            &format!("exec {name} {FLAGS} --user-data-dir=\"$0\" 3<&0 4>&1 >/dev/null 2>&1"),
        ]);
        let process = Running::start(shell.arg(profile.path()).stdin(Stdio::piped()));
        let mut browser = Self { process, session: None, asked: 0, _profile: profile };
        let page = browser.call("Target.createTarget", &json!({ "url": "about:blank" }));
        let attached = browser.call(
            "Target.attachToTarget",
            &json!({ "targetId": page["targetId"], "flatten": true }),
        );
        browser.session = attached["sessionId"].as_str().map(str::to_owned);
        Some(browser)
    }

    fn call(&mut self, method: &str, parameters: &Value) -> Value {
        self.asked += 1;
        let mut request = json!({ "id": self.asked, "method": method, "params": parameters });
        if let Some(session) = &self.session {
            request["sessionId"] = session.as_str().into();
        }
        write!(self.process.0.stdin.as_ref().expect("it was piped"), "{request}\0")
            .expect("the browser listens");
        let answers = (&mut self.process.1).split(0).map_while(Result::ok);
        let mut answers =
            answers.map(|it| serde_json::from_slice::<Value>(&it).expect("it speaks JSON"));
        answers.find(|answer| answer["id"] == self.asked).expect("the browser answers")["result"]
            .take()
    }

    pub(crate) fn open(&mut self, address: &str) {
        self.paste("about:blank");
        self.paste(address);
    }

    /// Goes to `address` from the current page, which stays loaded if only the part after `#`
    /// differs.
    pub(crate) fn paste(&mut self, address: &str) {
        self.call("Page.navigate", &json!({ "url": address }));
    }

    /// Waits until `script` has a truthy value, and returns it.
    pub(crate) fn awaited(&mut self, script: &str) -> Value {
        let begun = Instant::now();
        loop {
            let mut value = |script: &str| {
                self.call("Runtime.evaluate", &json!({ "expression": script }))["result"]["value"]
                    .take()
            };
            let found = value(&format!("({script}) || null"));
            if !found.is_null() {
                return found;
            }
            assert!(
                begun.elapsed() < PATIENCE,
                "never true: {script}\n{}",
                value("document.body.innerText")
            );
            std::thread::sleep(Duration::from_millis(20));
        }
    }

    /// The text of the first element of a selector, as soon as it has `part`.
    pub(crate) fn shows(&mut self, selector: &str, part: &str) -> String {
        let text =
            format!("document.querySelector({selector:?})?.innerText.replaceAll('\\u00a0', ' ')");
        let found = self.awaited(&format!("{text}?.includes({part:?}) && {text}"));
        found.as_str().expect("it is text").to_owned()
    }

    /// The address and the text of a trace's page, once it waits for nothing.
    pub(crate) fn settled(&mut self) -> (String, String) {
        let both = "JSON.stringify([location.href, document.body.innerText])";
        let both =
            self.awaited(&format!("document.body?.dataset.shown == location.href && {both}"));
        serde_json::from_str(both.as_str().expect("it is text")).expect("it is JSON")
    }

    /// Presses Back, unless that would leave the page at `address`.
    pub(crate) fn back_within(&mut self, address: &str) {
        let history = self.call("Page.getNavigationHistory", &json!({}));
        let at = history["currentIndex"].as_u64().expect("an index") as usize;
        let before = &history["entries"][at.saturating_sub(1)];
        let page = address.split('#').next().expect("it has a start");
        if let Some(address) = before["url"].as_str().filter(|it| it.starts_with(page)) {
            self.call("Page.navigateToHistoryEntry", &json!({ "entryId": before["id"] }));
            self.awaited(&format!("location.href == {address:?}"));
        }
    }

    pub(crate) fn resize(&mut self, width: u32, height: u32) {
        let size =
            json!({ "width": width, "height": height, "deviceScaleFactor": 1, "mobile": false });
        self.call("Emulation.setDeviceMetricsOverride", &size);
    }

    pub(crate) fn press(&mut self, key: &str) {
        self.call("Input.dispatchKeyEvent", &json!({ "type": "keyDown", "key": key }));
    }

    /// Clicks the first button of a selector whose text `is_it`, a function in JavaScript.
    pub(crate) fn click(&mut self, selector: &str, is_it: &str) {
        let button = format!(
            "[...document.querySelectorAll({selector:?})].find((it) => ({is_it})(it.innerText))"
        );
        self.awaited(&format!("{button} && ({button}.click(), true)"));
    }

    /// Checks the counterexample of `property`: on both pages its last state is violated, the one
    /// before is not, and another branch can be taken.
    pub(crate) fn assert_counterexample(&mut self, served: &Served, property: &str) {
        let row = format!("[data-property={property}]");
        self.open(&served.address("", 0));
        self.shows(&row, &format!("✗ {property}: violated"));
        let verdict = format!("{property}: violated in ");
        let finding = self.shows("#finding", &verdict);
        assert!(
            finding.starts_with("✗ ") && self.shows("#replicas", " 0").lines().count() > 1,
            "{finding}"
        );
        // The path of a lemma goes on to the harm, which then has the first line.
        let (before, after) = finding.split_once(&verdict).expect("it is shown");
        let ((steps, _), (_, lemma)) =
            after.split_once(' ').zip(after.split_once(". ")).expect("a sentence");
        let steps: usize = steps.parse().expect("a number");
        let happened = if before.ends_with("Also on this path, ") {
            lemma
        } else {
            before.lines().next().expect("a line")
        };
        let beyond = served.path.len() - 1 - steps;
        // The steps of a fault-free period may follow those of the search.
        self.click("#steps button", &format!("(text) => parseInt(text) == {}", steps - 1));
        self.shows(&row, &format!("✓ {property}"));

        let has_another = "[...document.querySelectorAll('#choices button')].some((it) => !it.innerText.startsWith('→'))";
        for _ in 1..steps {
            self.shows("#choices", "→");
            if self.awaited(&format!("`${{{has_another}}}`")) == "true" {
                break;
            }
            let when = self.shows("#when", "");
            self.press("ArrowLeft");
            self.awaited(&format!("document.querySelector('#when').innerText != {when:?}"));
        }
        self.click("#choices button", "(text) => !text.startsWith('→')");
        let (branch, _) = self.settled();
        let (path, _) = branch.rsplit_once("?step=").expect("a step is selected");
        assert!(!served.address("", 0).starts_with(path), "{branch}");

        self.open(&served.address("plain", beyond));
        self.shows("body", &format!("Counterexample found: Always {property}"));
        self.shows("body", happened);
        self.open(&served.address("plain", beyond + 1));
        assert!(!self.shows("body", &format!("Step {steps}: ")).contains(happened), "{happened}");
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        // Chromium and its child processes exit when the pipe closes.
        drop(self.process.0.stdin.take());
        let _ = self.process.0.wait();
    }
}
