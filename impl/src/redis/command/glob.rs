//! The glob patterns of `SCAN` and `CONFIG GET`: `*`, `?`, sets such as `[^a-f]`, and `\` to escape
//! the next character.

/// Whether `name` matches `pattern`, as in Redis.
pub(super) fn matches(pattern: &[u8], name: &[u8]) -> bool {
    // Where to resume if the text after the last star does not match here.
    let (mut rest, mut at, mut retry) = (pattern, 0, None);
    while at < name.len() {
        if let [b'*', after @ ..] = rest {
            (rest, retry) = (after, Some((after, at + 1)));
        } else if let Some(after) = after_one(rest, name[at]) {
            (rest, at) = (after, at + 1);
        } else if let Some((after, next)) = retry {
            (rest, at, retry) = (after, next, Some((after, next + 1)));
        } else {
            return false;
        }
    }
    rest.iter().all(|byte| *byte == b'*')
}

/// The pattern after its first item, if that matches `byte`.
fn after_one(pattern: &[u8], byte: u8) -> Option<&[u8]> {
    match pattern {
        [] => None,
        [b'?', rest @ ..] => Some(rest),
        [b'[', b'^', set @ ..] => after_set(set, byte, false),
        [b'[', set @ ..] => after_set(set, byte, true),
        [b'\\', single, rest @ ..] | [single, rest @ ..] => (*single == byte).then_some(rest),
    }
}

/// The rest of the pattern after a set, if the membership of `byte` in the set equals `wanted`. A
/// set without `]` reaches to the end.
fn after_set(mut set: &[u8], byte: u8, wanted: bool) -> Option<&[u8]> {
    let mut has = false;
    loop {
        let (first, last, rest) = match set {
            [] => return (has == wanted).then_some(set),
            [b']', rest @ ..] => return (has == wanted).then_some(rest),
            [b'\\', single, rest @ ..] => (single, single, rest),
            [first, b'-', last, rest @ ..] => (first.min(last), first.max(last), rest),
            [single, rest @ ..] => (single, single, rest),
        };
        has |= (first..=last).contains(&&byte);
        set = rest;
    }
}

#[cfg(test)]
mod tests {
    use super::matches;

    #[test]
    fn patterns_match_as_in_redis() {
        for (pattern, name, expected) in [
            ("save", "save", true),
            ("save", "saved", false),
            ("*", "", true),
            ("s*e", "save", true),
            ("s*e", "saved", false),
            ("*a*a*", "appendonlyappend", true),
            ("?ave", "save", true),
            ("a*b*c", "aXbYbZ", false),
            ("", "x", false),
            ("job[0-9]", "job7", true),
            ("job[9-0]", "job7", true),
            ("job[0-9]", "jobs", false),
            ("*[^0-9]", "job7", false),
            ("h[ae]llo", "hallo", true),
            (r"a\*", "a*", true),
            (r"a\*", "ab", false),
            (r"[\]]", "]", true),
            ("[*]x", "*x", true),
            ("[ab", "b", true),
            ("[]", "]", false),
            ("a\\", "a\\", true),
        ] {
            let found = matches(pattern.as_bytes(), name.as_bytes());
            assert_eq!(found, expected, "{pattern} {name}");
        }
    }
}
