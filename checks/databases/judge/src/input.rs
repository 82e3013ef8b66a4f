//! Reading of input files, with precise errors for invalid ones.

use std::fmt;
use std::io::Read;
use std::path::Path;

/// Why a file cannot be judged.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unusable {
    /// The line, from 1, if the error concerns one.
    pub line: Option<u32>,
    /// The error, and the expected input.
    pub reason: String,
}

impl Unusable {
    /// An error in one line.
    #[must_use]
    pub fn at(line: u32, reason: impl Into<String>) -> Self {
        Self { line: Some(line), reason: reason.into() }
    }

    /// An error of the whole file.
    #[must_use]
    pub fn whole(reason: impl Into<String>) -> Self {
        Self { line: None, reason: reason.into() }
    }

    /// A line that has other text than expected.
    pub(crate) fn expected(line: u32, what: &str, found: &str) -> Self {
        Self::at(line, format!("expected {what}; found `{}`", excerpt(found)))
    }

    /// Prefixes the error with the name of its file.
    pub(crate) fn within(self, file: &str) -> Self {
        Self { reason: format!("{file}: {}", self.reason), ..self }
    }
}

impl fmt::Display for Unusable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(line) = self.line {
            write!(f, "line {line}: ")?;
        }
        f.write_str(&holdfast_text::printable(&self.reason))
    }
}

impl std::error::Error for Unusable {}

/// Reads a file and decodes it.
///
/// # Errors
///
/// If the file cannot be read, is binary, is in no encoding that can be recognised, or is too large
/// for 4 GiB of memory.
pub fn read(path: &Path) -> Result<String, Unusable> {
    Limit::default().read(path)
}

/// The largest input whose history fits into the memory.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Limit {
    bytes: usize,
    entries: usize,
    memory: usize,
}

impl Default for Limit {
    fn default() -> Self {
        Self::of(4 << 30)
    }
}

impl Limit {
    /// A single value of twice this size in bytes is rejected.
    const VALUE: usize = 32 << 20;

    /// The input limit for `memory` bytes.
    pub(crate) const fn of(memory: usize) -> Self {
        Self { bytes: memory / 8, entries: memory / 1024, memory }
    }

    pub(crate) fn read(self, path: &Path) -> Result<String, Unusable> {
        let failed = |error: std::io::Error| Unusable::whole(error.to_string());
        let bytes = if path == Path::new("-") {
            self.take(std::io::stdin().lock(), 0, failed)
        } else {
            let file = std::fs::File::open(path).map_err(failed)?;
            let size = file.metadata().map_or(0, |it| it.len() as usize);
            self.take(file, size, failed)
        };
        let text = decode_within(bytes?, self)?;
        let is_one_value = |chunk: &[u8]| !b"\n{[".iter().any(|byte| chunk.contains(byte));
        if let Some(at) = text.as_bytes().chunks_exact(Self::VALUE).position(is_one_value) {
            let line = 1 + count(&text.as_bytes()[..at * Self::VALUE], b'\n') as u32;
            return Err(Unusable::at(line, "a value has over 32 MiB; log a hash in its place"));
        }
        if entries(&text) > self.entries {
            return Err(too_large(format_args!("{} entries", self.entries)));
        }
        if footprint(&text) > self.memory {
            return Err(too_large(format_args!("{} MiB once it is parsed", self.memory >> 20)));
        }
        Ok(text)
    }

    /// Subtracts the size of `text` from the limit.
    pub(crate) fn spend(&mut self, text: &str) {
        self.bytes = self.bytes.saturating_sub(text.len());
        self.entries = self.entries.saturating_sub(entries(text));
        self.memory = self.memory.saturating_sub(footprint(text));
    }

    /// All bytes of `source`, which is expected to have `size`.
    fn take(
        self,
        source: impl Read,
        size: usize,
        failed: impl Fn(std::io::Error) -> Unusable,
    ) -> Result<Vec<u8>, Unusable> {
        let mut bytes = Vec::new();
        if size <= self.bytes {
            bytes.reserve(size);
            source.take(self.bytes as u64 + 1).read_to_end(&mut bytes).map_err(failed)?;
        }
        if size.max(bytes.len()) > self.bytes {
            let (shift, unit) = if self.bytes < 1 << 20 { (10, "KiB") } else { (20, "MiB") };
            return Err(too_large(format_args!("{} {unit}", self.bytes >> shift)));
        }
        Ok(bytes)
    }
}

fn too_large(limit: fmt::Arguments<'_>) -> Unusable {
    Unusable::whole(format!(
        "the history has more than {limit}; give more --memory, or judge some of its keys"
    ))
}

/// Estimates the number of entries by counting lines, or opening braces if there are few lines.
fn entries(text: &str) -> usize {
    match count(text.as_bytes(), b'\n') {
        0..3 => count(text.as_bytes(), b'{'),
        lines => lines,
    }
}

/// The bytes that an operation takes, without the elements of its lists. Both this and [`ELEMENT`]
/// were measured on histories of registers and of appends to lists.
pub(crate) const OPERATION: usize = 512;

/// The bytes that an element of a list or a set takes at most.
const ELEMENT: usize = 128;

/// Estimates the memory that the history in `text` takes before any search begins.
fn footprint(text: &str) -> usize {
    if !text.contains('[') && !text.contains('#') {
        return entries(text) * OPERATION;
    }
    // For each open bracket, whether it begins a list or a set.
    let (mut open, mut elements) = (Vec::new(), 0);
    let (mut is_quoted, mut previous) = (false, b' ');
    for &byte in text.as_bytes() {
        let mut begins_a_value = false;
        match byte {
            b'\n' => is_quoted = false,
            b'"' if previous != b'\\' => (begins_a_value, is_quoted) = (!is_quoted, !is_quoted),
            _ if is_quoted => {}
            // A bracket after the escape character begins a colour.
            b'[' if previous != 0x1b => open.push(true),
            b'{' => open.push(previous == b'#'),
            b']' | b'}' => _ = open.pop(),
            b' ' | b',' => {}
            _ => begins_a_value = b" ,[{\n".contains(&previous),
        }
        elements += usize::from(begins_a_value && open.last() == Some(&true));
        previous = byte;
    }
    entries(text) * OPERATION + elements * ELEMENT
}

fn count(bytes: &[u8], wanted: u8) -> usize {
    bytes.iter().filter(|byte| **byte == wanted).count()
}

/// Text from bytes: UTF-8 or UTF-16, with or without a byte-order mark.
///
/// # Errors
///
/// If the bytes are a known binary format or no text.
pub fn decode(bytes: Vec<u8>) -> Result<String, Unusable> {
    decode_within(bytes, Limit::default())
}

fn decode_within(bytes: Vec<u8>, limit: Limit) -> Result<String, Unusable> {
    if bytes.starts_with(b"JEPSEN") {
        let reason = "this is Jepsen's binary `test.jepsen`; give the `history.edn` beside it";
        return Err(Unusable::whole(reason));
    }
    if bytes.starts_with(&[0x1f, 0x8b]) {
        return decode_within(unpack(&bytes, limit)?, limit);
    }
    if bytes.starts_with(b"PK\x03\x04") {
        return Err(Unusable::whole("this is a zip archive; give the `history.edn` inside"));
    }
    match bytes.as_slice() {
        [0xff, 0xfe, ..] | [1..=255, 0, _, 0, ..] => return from_utf16(&bytes, u16::from_le_bytes),
        [0xfe, 0xff, ..] | [0, 1..=255, 0, _, ..] => return from_utf16(&bytes, u16::from_be_bytes),
        _ => {}
    }
    let mut text = String::from_utf8(bytes).map_err(|error| {
        let valid = error.utf8_error().valid_up_to();
        let line = 1 + error.as_bytes()[..valid].iter().filter(|byte| **byte == b'\n').count();
        if error.as_bytes().iter().take(4096).any(|byte| *byte == 0) {
            return Unusable::whole(
                "this is a binary file; of a Jepsen test, give the `history.edn`",
            );
        }
        let byte = error.as_bytes()[valid];
        Unusable::at(line as u32, format!("byte {byte:#04x} is not UTF-8; save the file as UTF-8"))
    })?;
    if text.starts_with('\u{feff}') {
        text.drain(..'\u{feff}'.len_utf8());
    }
    // Lines that end with a carriage return only.
    if text.contains('\r') && !text.contains('\n') {
        text = text.replace('\r', "\n");
    }
    Ok(text)
}

/// The content of a file that gzip compressed.
fn unpack(bytes: &[u8], limit: Limit) -> Result<Vec<u8>, Unusable> {
    let failed = |error| Unusable::whole(format!("gzip cannot unpack this: {error}"));
    let content = limit.take(flate2::read::MultiGzDecoder::new(bytes), 0, failed)?;
    if content.starts_with(&[0x1f, 0x8b]) {
        return Err(Unusable::whole("this is compressed with gzip twice; unpack it once"));
    }
    Ok(content)
}

fn from_utf16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> Result<String, Unusable> {
    let (pairs, rest) = bytes.as_chunks::<2>();
    let text: Result<String, _> = char::decode_utf16(pairs.iter().copied().map(unit)).collect();
    match text {
        Ok(text) if rest.is_empty() => Ok(text.trim_start_matches('\u{feff}').to_owned()),
        _ => Err(Unusable::whole("this looks like UTF-16 and is cut; save the file as UTF-8")),
    }
}

/// A note that these lines are not used, if there are any. `which` says why.
pub(crate) fn left_out(lines: &[u32], which: &str) -> Option<String> {
    Some(match lines {
        [] => return None,
        [only] => format!("Not used: line {only}, {which}."),
        [first, ..] => format!("Not used: {} lines {which}, from line {first} on.", lines.len()),
    })
}

/// A piece of a line, short enough for a message.
#[must_use]
pub(crate) fn excerpt(text: &str) -> String {
    const SHOWN: usize = 60;
    shortened(text.lines().next().unwrap_or_default().trim_end(), SHOWN)
}

/// A text, shortened if it has more letters than `shown`.
pub(crate) fn shortened(text: &str, shown: usize) -> String {
    text.char_indices()
        .nth(shown)
        .map_or_else(|| text.to_owned(), |(end, _)| format!("{}…", &text[..end]))
}
