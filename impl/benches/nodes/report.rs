//! Tables for the terminal and the documents.

use std::fmt;
use std::path::Path;

/// A Markdown table.
pub(crate) struct Table {
    rows: Vec<Vec<String>>,
}

impl Table {
    pub(crate) fn new<const N: usize>(heads: [&str; N]) -> Self {
        Self { rows: vec![heads.map(str::to_owned).to_vec()] }
    }

    pub(crate) fn row<const N: usize>(&mut self, cells: [String; N]) {
        self.rows.push(cells.to_vec());
    }
}

impl fmt::Display for Table {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, row) in self.rows.iter().enumerate() {
            writeln!(f, "| {} |", row.join(" | "))?;
            if index == 0 {
                writeln!(f, "|{}", "---|".repeat(row.len()))?;
            }
        }
        Ok(())
    }
}

/// A description of this machine and of the build.
pub(crate) fn machine() -> String {
    let processor = std::fs::read_to_string("/proc/cpuinfo").ok();
    let processor = processor.as_deref().and_then(|text| {
        let line = text.lines().find(|line| line.starts_with("model name"))?;
        line.split_once(':').map(|(_, name)| name.trim().to_owned())
    });
    let processor = processor.unwrap_or_else(|| std::env::consts::ARCH.to_owned());
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    format!("{processor}, {cores} cores, version {}", env!("CARGO_PKG_VERSION"))
}

/// Replaces the text between the markers of `section` in the manual.
pub(crate) fn write(section: &str, text: &str) -> Result<(), String> {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("../spec-docs/internals/measurements.md");
    let failed = |error: std::io::Error| format!("{}: {error}", file.display());
    let page = std::fs::read_to_string(&file).map_err(failed)?;
    let (begin, end) = (format!("<!-- measured: {section} -->\n"), "<!-- end measured -->");
    let parts = page.split_once(&begin).and_then(|(before, rest)| {
        let (_, after) = rest.split_once(end)?;
        Some((before, after))
    });
    let Some((before, after)) = parts else {
        return Err(format!(
            "{}: there is no section {section}: run it without --write",
            file.display()
        ));
    };
    let lines = text.trim_end().lines().map(|line| match line.starts_with('|') {
        true => line.to_owned(),
        false => holdfast_text::wrap_whole(line, 100).join("\n"),
    });
    let page = format!("{before}{begin}{}\n\n{end}{after}", Vec::from_iter(lines).join("\n"));
    std::fs::write(&file, page).map_err(failed)
}
