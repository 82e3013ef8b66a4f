//! Parses the numbers and escaped characters of EDN and JSON.

use crate::input::Unusable;
use crate::value::Value;

/// The byte ends a word of EDN.
pub(crate) const ENDS_EDN: u8 = 1;
/// The byte ends a word of JSON.
pub(crate) const ENDS_JSON: u8 = 2;
/// The byte may begin what else stands between values: a new line, a comment, or a mark.
pub(crate) const SEPARATES: u8 = 4;

/// The byte is a blank within a line, or a comma.
pub(crate) const BLANK: u8 = 8;

/// The meanings of each byte: reading a long file mostly looks them up.
pub(crate) static BYTES: [u8; 256] = {
    let mut all = [0; 256];
    let mut byte = 0;
    while byte < all.len() {
        all[byte] = match byte as u8 {
            b' ' | b'\t' | b'\r' | b',' => ENDS_EDN | ENDS_JSON | BLANK,
            b'\n' => ENDS_EDN | ENDS_JSON | SEPARATES,
            b'{' | b'}' | b'[' | b']' | b'(' | b')' | b'"' | 0..=b' ' => ENDS_EDN | ENDS_JSON,
            b':' => ENDS_JSON,
            b';' | b'/' | b'#' => SEPARATES,
            0xef => ENDS_EDN | ENDS_JSON | SEPARATES,
            0x80.. => ENDS_EDN | ENDS_JSON,
            _ => 0,
        };
        byte += 1;
    }
    all
};

/// Whether `byte` is present and belongs to one of the classes in `what`.
#[inline]
pub(crate) fn means(byte: Option<u8>, what: u8) -> bool {
    byte.is_some_and(|byte| BYTES[usize::from(byte)] & what != 0)
}

/// A number; text that only looks like one stays as it is.
pub(crate) fn number(token: &str, json: bool) -> Value {
    /// The greatest whole number up to which floating-point numbers are exact.
    const EXACT: f64 = 9_007_199_254_740_992.0;
    if let Ok(number) = token.strip_suffix('N').unwrap_or(token).parse() {
        return Value::Int(number);
    }
    // JSON has one kind of number: some languages write 1 as 1.0.
    let whole = token
        .parse()
        .ok()
        .filter(|number: &f64| json && number.fract() == 0.0 && number.abs() < EXACT);
    whole.map_or_else(|| Value::Other(token.into()), |number| Value::Int(number as i64))
}

/// The letter that four hexadecimal digits after `\\u` name, or a pair of them.
pub(crate) fn unicode(characters: &mut std::str::CharIndices<'_>) -> Option<char> {
    let unit = |characters: &mut std::str::CharIndices<'_>| {
        let digits: String = characters.take(4).map(|(_, digit)| digit).collect();
        u16::from_str_radix(&digits, 16).ok().filter(|_| digits.len() == 4)
    };
    let first = unit(characters)?;
    if !(0xd800..0xdc00).contains(&first) {
        return char::from_u32(u32::from(first)).or(Some('\u{fffd}'));
    }
    // The second half of a surrogate pair follows after another `\u`.
    let (_, backslash) = characters.next()?;
    let (_, u) = characters.next()?;
    let second = unit(characters)?;
    let pair = (backslash, u) == ('\\', 'u');
    pair.then(|| char::decode_utf16([first, second]).next()?.ok()).flatten()
}

/// The error for an unclosed bracket or quote.
pub(crate) fn cut(line: u32, what: char) -> Unusable {
    Unusable::at(line, format!("`{what}` is not closed; is the file cut?"))
}
