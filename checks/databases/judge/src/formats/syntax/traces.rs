//! Recognizes Java stack traces, which a client may print between the entries of its log.

/// `text` with empty lines in place of its stack traces, and the numbers of those lines. `None` if
/// it has no trace.
pub(crate) fn without(text: &str) -> Option<(String, Vec<u32>)> {
    text.lines().find(|line| is_frame(line.trim()))?;
    let (mut rest, mut lines) = (String::new(), Vec::new());
    for (line, number) in text.lines().zip(1..) {
        let part = line.trim();
        if is_frame(part) || is_heading(part) || part.starts_with("... ") {
            lines.push(number);
        } else {
            rest.push_str(line);
        }
        rest.push('\n');
    }
    Some((rest, lines))
}

/// `at java.lang.Thread.run(Thread.java:829)`, or Clojure's
/// `at clojure.core$apply.invoke (core.clj:667)`.
fn is_frame(line: &str) -> bool {
    let method = line.strip_prefix("at ").and_then(|rest| rest.split_once('('));
    method.is_some_and(|(method, _)| method.contains('.') && !method.trim().contains(' '))
}

/// The line that names an exception.
fn is_heading(line: &str) -> bool {
    let class = line.split(':').next().unwrap_or_default();
    let is_class = class.chars().all(|it| it.is_alphanumeric() || "._$".contains(it))
        && ["Exception", "ExceptionInfo", "Error", "Throwable"]
            .iter()
            .any(|it| class.ends_with(it));
    is_class
        || ["Caused by: ", "Suppressed: ", "Exception in thread "]
            .iter()
            .any(|it| line.starts_with(it))
}
