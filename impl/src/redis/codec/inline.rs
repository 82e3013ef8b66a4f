//! Parses inline commands, which consist of words on one line, as a user types them.

/// Splits an inline command at unquoted spaces, as Redis does: with escapes within double quotes,
/// and only `\'` within single ones. Returns `None` if the quotes are unbalanced.
pub(super) fn split(line: &[u8]) -> Option<Vec<Vec<u8>>> {
    let mut arguments = Vec::new();
    let mut rest = line;
    loop {
        let begin = rest.iter().position(|byte| !is_space(*byte));
        let Some(begin) = begin else { return Some(arguments) };
        rest = &rest[begin..];
        let mut argument = Vec::new();
        while let Some((first, after)) = rest.split_first() {
            rest = match first {
                byte if is_space(*byte) => break,
                b'"' => double_quoted(after, &mut argument)?,
                b'\'' => single_quoted(after, &mut argument)?,
                byte => {
                    argument.push(*byte);
                    after
                }
            };
            let closed = matches!(first, b'"' | b'\'');
            if closed && rest.first().is_some_and(|byte| !is_space(*byte)) {
                return None;
            }
        }
        arguments.push(argument);
    }
}

const fn is_space(byte: u8) -> bool {
    matches!(byte, b' ' | b'\t'..=b'\r' | 0)
}

/// Reads up to the closing quote. Returns the text after it.
fn double_quoted<'a>(mut rest: &'a [u8], argument: &mut Vec<u8>) -> Option<&'a [u8]> {
    loop {
        rest = match rest {
            [b'"', after @ ..] => return Some(after),
            [b'\\', b'x', high, low, after @ ..]
                if high.is_ascii_hexdigit() && low.is_ascii_hexdigit() =>
            {
                let digits = [*high, *low];
                let digits = std::str::from_utf8(&digits).ok()?;
                argument.push(u8::from_str_radix(digits, 16).ok()?);
                after
            }
            [b'\\', escaped, after @ ..] => {
                argument.push(match escaped {
                    b'n' => b'\n',
                    b'r' => b'\r',
                    b't' => b'\t',
                    b'b' => 8,
                    b'a' => 7,
                    other => *other,
                });
                after
            }
            [byte, after @ ..] => {
                argument.push(*byte);
                after
            }
            [] => return None,
        };
    }
}

/// Reads up to the closing quote. Returns the text after it.
fn single_quoted<'a>(mut rest: &'a [u8], argument: &mut Vec<u8>) -> Option<&'a [u8]> {
    loop {
        rest = match rest {
            [b'\'', after @ ..] => return Some(after),
            [b'\\', b'\'', after @ ..] => {
                argument.push(b'\'');
                after
            }
            [byte, after @ ..] => {
                argument.push(*byte);
                after
            }
            [] => return None,
        };
    }
}
