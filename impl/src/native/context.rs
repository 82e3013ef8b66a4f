//! Encodes causal contexts (the versions that a read has seen) as text tokens, which a stateless
//! client can pass from a read to a later write.

use std::fmt::Write;

use holdfast_models::vocabulary::{Context, Key};

/// The token for the causal context of `key`.
///
/// # Panics
/// Never: a context always has an encoding.
#[must_use]
pub fn context_token(key: &Key, context: &Context) -> String {
    let bytes = postcard::to_stdvec(context).expect("a context is plain data");
    let sum = checksum(key, &bytes).to_be_bytes();
    sum.iter().chain(&bytes).fold(String::new(), |mut text, byte| {
        let _ = write!(text, "{byte:02x}");
        text
    })
}

/// The causal context in `token`.
///
/// # Errors
/// If the token is malformed or belongs to another key. A write with such a token would overwrite
/// siblings that its author has never seen.
pub(crate) fn known_by(key: &Key, token: &str) -> Result<Context, &'static str> {
    let wrong = "no context token of this key";
    let digits = |at: usize| {
        let pair = token.get(at..at + 2)?;
        // `from_str_radix` would accept a sign.
        let is_hexadecimal = pair.bytes().all(|digit| digit.is_ascii_hexdigit());
        u8::from_str_radix(pair, 16).ok().filter(|_| is_hexadecimal)
    };
    let bytes: Option<Vec<u8>> = (0..token.len()).step_by(2).map(digits).collect();
    let bytes = bytes.ok_or(wrong)?;
    let (sum, bytes) = bytes.split_at_checked(4).ok_or(wrong)?;
    if sum != checksum(key, bytes).to_be_bytes() {
        return Err(wrong);
    }
    postcard::from_bytes(bytes).map_err(|_| wrong)
}

fn checksum(key: &Key, bytes: &[u8]) -> u32 {
    crc32c::crc32c_append(crc32c::crc32c(key.as_bytes()), bytes)
}

#[cfg(test)]
mod tests {
    use holdfast_models::vocabulary::{Dot, ReplicaId};
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn a_token_stays_short_after_a_dot_that_never_arrives() {
        let dot = |(id, counter)| Dot { replica: ReplicaId(id), counter };
        let (key, others) = (Key::from("x"), [(0, 5), (1, 1), (1, 9), (2, 2), (2, 3)]);
        for (last, longest) in [(16, 100), (100_000, 60)] {
            let dots = (7..=last).map(|counter| (0, counter)).chain(others);
            let context: Context = dots.map(dot).collect();
            let token = context_token(&key, &context);
            assert!(token.len() <= longest, "{}", token.len());
            assert_eq!(known_by(&key, &token), Ok(context));
        }
        // A short run is listed dot by dot.
        let short: Context = [(0, 1), (0, 3), (0, 4)].map(dot).into_iter().collect();
        assert!(context_token(&key, &short).ends_with("0100010200030004"));
    }

    proptest! {
        #[test]
        fn a_token_is_valid_for_its_own_key_only(
            dots in prop::collection::vec((0..4_u8, 1..9_u64), 0..6),
            at in any::<prop::sample::Index>(),
        ) {
            let dots = dots.into_iter();
            let context: Context =
                dots.map(|(id, counter)| Dot { replica: ReplicaId(id), counter }).collect();
            let (key, other) = (Key::from("x"), Key::from("y"));
            let token = context_token(&key, &context);
            prop_assert_eq!(known_by(&key, &token), Ok(context));
            prop_assert!(known_by(&other, &token).is_err());
            let mut altered = token.into_bytes();
            let at = at.index(altered.len());
            altered[at] = if altered[at] == b'0' { b'1' } else { b'0' };
            let altered = String::from_utf8(altered).expect("it is ASCII");
            prop_assert!(known_by(&key, &altered).is_err());
        }

        #[test]
        fn any_other_text_is_rejected(text in ".{0,40}") {
            prop_assert!(known_by(&Key::from("x"), &text).is_err());
        }
    }
}
