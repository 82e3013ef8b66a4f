//! An interruptible trial run of a Lua pattern match, which enforces the script's time limit.
//!
//! Lua's own matcher is a C function that cannot be interrupted. It backtracks, so
//! `("a"):rep(40):find(("a-"):rep(20) .. "b")` would take years. It also recurses without a bound,
//! so a long pattern would overflow the stack. So this module first runs the same matching steps in
//! Rust, and `prelude.lua` calls Lua's matcher only after that trial run has finished. The pattern
//! language is that of the Lua 5.1 manual, §5.4.1.

use mlua::{LuaString, Table, Value};

/// The deepest recursion, as in Lua 5.2.
const DEEPEST: usize = 200;

/// The number of steps between two checks of the clock.
const CHECKED_EVERY: usize = 1 << 14;

/// Tries the search that the prelude describes in a table. Lua's own function reports wrong
/// arguments and malformed patterns.
pub(super) fn try_out(
    search: &Table,
    check: &dyn Fn() -> mlua::Result<()>,
) -> mlua::Result<Result<Value, String>> {
    let text = |index| match search.raw_get::<LuaString>(index) {
        Err(error @ mlua::Error::MemoryError(_)) => Err(error),
        other => Ok(other.ok()),
    };
    let (Some(subject), Some(pattern)) = (text(1)?, text(2)?) else { return Ok(Ok(Value::Nil)) };
    let (subject, pattern) = (subject.as_bytes(), pattern.as_bytes());
    let from = search.raw_get::<f64>("from").map_or(1, |from| from as isize);
    let from = if from < 0 { subject.len().cast_signed() + from } else { from - 1 };
    let from = from.clamp(0, subject.len().cast_signed()).cast_unsigned();
    // For the matcher, a pattern ends at its first zero byte.
    let items = pattern.split(|byte| *byte == 0).next().unwrap_or_default();
    let has_specials = items.iter().any(|byte| b"^$*+?.([%-".contains(byte));
    let is_plain = search.raw_get("plain")? || search.raw_get("may_be_plain")? && !has_specials;
    let is_anchored = items.starts_with(b"^") && !search.raw_get::<bool>("is_unanchored")?;
    let pattern = if is_plain { &pattern } else { &items[is_anchored.into()..] };
    let mut trial = Trial { subject: &subject, pattern, captures: Vec::new(), steps: 0, check };
    // A replacement such as `%1%1…` takes steps at each match, even if it adds nothing to the
    // result.
    let replacing = search.raw_get::<LuaString>("replacement").map_or(0, |it| it.as_bytes().len());
    // Lua's count wraps around outside this range.
    let most = search.raw_get::<f64>("most").ok().filter(|it| (0.0..=i32::MAX.into()).contains(it));
    let most = if search.raw_get("all")? { most.map_or(usize::MAX, |it| it as usize) } else { 1 };
    let ended =
        if is_plain { trial.plain(from) } else { trial.search(from, is_anchored, most, replacing) };
    match ended {
        Ok(()) | Err(End::Malformed) => Ok(Ok(Value::Nil)),
        Err(End::TooDeep) => Ok(Err("pattern too complex".to_owned())),
        Err(End::Stopped(error)) => Err(error),
    }
}

enum End {
    Malformed,
    TooDeep,
    Stopped(mlua::Error),
}

/// A capture: where it begins, and its length once it is closed. A position capture, `()`, matches
/// no text.
type Capture = (usize, Option<usize>);

struct Trial<'a> {
    subject: &'a [u8],
    pattern: &'a [u8],
    captures: Vec<Capture>,
    steps: usize,
    check: &'a dyn Fn() -> mlua::Result<()>,
}

impl Trial<'_> {
    fn spend(&mut self, steps: usize) -> Result<(), End> {
        self.steps += steps + 1;
        if self.steps >= CHECKED_EVERY {
            self.steps = 0;
            (self.check)().map_err(End::Stopped)?;
        }
        Ok(())
    }

    fn plain(&mut self, from: usize) -> Result<(), End> {
        for at in from..self.subject.len() {
            if self.subject[at..].starts_with(self.pattern) {
                break;
            }
            self.spend(self.pattern.len() / 16)?;
        }
        Ok(())
    }

    /// Searches for at `most` so many matches, and takes `extra` steps for each.
    fn search(
        &mut self,
        mut at: usize,
        is_anchored: bool,
        mut most: usize,
        extra: usize,
    ) -> Result<(), End> {
        while at <= self.subject.len() && most > 0 {
            self.captures.clear();
            let end = self.matched(at, 0, 0)?;
            if is_anchored {
                break;
            }
            most -= usize::from(end.is_some());
            // The limit is on time, so the trial has to take these steps, and not only count them.
            for _ in 0..=end.map_or(0, |_| extra) {
                self.spend(std::hint::black_box(0))?;
            }
            at = end.unwrap_or(0).max(at + 1);
        }
        Ok(())
    }

    /// Matches the pattern from `item` against the subject from `at`. Returns the end of the match.
    fn matched(
        &mut self,
        mut at: usize,
        mut item: usize,
        depth: usize,
    ) -> Result<Option<usize>, End> {
        if depth > DEEPEST {
            return Err(End::TooDeep);
        }
        loop {
            self.spend(0)?;
            let next = match self.pattern[item..] {
                [] => return Ok(Some(at)),
                [b'(' | b')', ..] => return self.captured(at, item, depth),
                [b'$'] => return Ok((at == self.subject.len()).then_some(at)),
                [b'%', b'b', open, close, ..] => {
                    self.balanced(at, open, close)?.map(|end| (end, item + 4))
                }
                [b'%', b'b', ..] => return Err(End::Malformed),
                [b'%', b'f', ..] => self.frontier(at, item + 2)?.map(|end| (at, end)),
                [b'%', digit @ b'0'..=b'9', ..] => {
                    self.repeated(at, digit)?.map(|end| (end, item + 2))
                }
                [..] => {
                    let end = self.class_end(item)?;
                    let fits = self.fits(at, item, end)?;
                    match self.pattern.get(end) {
                        Some(b'*' | b'+' | b'-') => return self.repetition(at, (item, end), depth),
                        Some(b'?') => {
                            if fits && let Some(found) = self.matched(at + 1, end + 1, depth + 1)? {
                                return Ok(Some(found));
                            }
                            Some((at, end + 1))
                        }
                        Some(_) | None => fits.then_some((at + 1, end)),
                    }
                }
            };
            let Some(next) = next else { return Ok(None) };
            (at, item) = next;
        }
    }

    /// Continues a match where the class from `item` to `end` is followed by `*`, `+` or `-`.
    fn repetition(
        &mut self,
        at: usize,
        (item, end): (usize, usize),
        depth: usize,
    ) -> Result<Option<usize>, End> {
        let (is_lazy, least) = (self.pattern[end] == b'-', usize::from(self.pattern[end] == b'+'));
        let mut count = 0;
        while !is_lazy && self.fits(at + count, item, end)? {
            count += 1;
        }
        while count >= least {
            if let Some(found) = self.matched(at + count, end + 1, depth + 1)? {
                return Ok(Some(found));
            }
            if is_lazy && self.fits(at + count, item, end)? {
                count += 1;
            } else if !is_lazy && count > 0 {
                count -= 1;
            } else {
                break;
            }
        }
        Ok(None)
    }

    /// Continues a match where `item` opens or closes a capture.
    fn captured(&mut self, at: usize, item: usize, depth: usize) -> Result<Option<usize>, End> {
        let (before, mut next) = (self.captures.clone(), item + 1);
        if self.pattern[item..].starts_with(b"()") {
            self.captures.push((at, Some(usize::MAX)));
            next += 1;
        } else if self.pattern[item] == b'(' {
            self.captures.push((at, None));
        } else {
            let open = self.captures.iter_mut().rfind(|(_, length)| length.is_none());
            let (start, length) = open.ok_or(End::Malformed)?;
            *length = Some(at - *start);
        }
        let end = self.matched(at, next, depth + 1)?;
        if end.is_none() {
            self.captures = before;
        }
        Ok(end)
    }

    /// The end of `%bxy`.
    fn balanced(&mut self, at: usize, open: u8, close: u8) -> Result<Option<usize>, End> {
        if self.subject.get(at) != Some(&open) {
            return Ok(None);
        }
        let mut level = 1;
        let length = self.subject[at + 1..].iter().position(|byte| {
            level += if *byte == close { -1 } else { i64::from(*byte == open) };
            level == 0
        });
        self.spend(length.unwrap_or(self.subject.len() - at))?;
        Ok(length.map(|length| at + length + 2))
    }

    /// The end in the pattern of the set of `%f[set]`, if the subject enters that set at `at`.
    fn frontier(&mut self, at: usize, set: usize) -> Result<Option<usize>, End> {
        if self.pattern.get(set) != Some(&b'[') {
            return Err(End::Malformed);
        }
        let end = self.class_end(set)?;
        let byte = |at: Option<usize>| at.and_then(|at| self.subject.get(at)).copied().unwrap_or(0);
        let has = |at| is_in(&self.pattern[set..end], byte(at));
        Ok((!has(at.checked_sub(1)) && has(Some(at))).then_some(end))
    }

    /// The end of `%1`, which repeats a capture.
    fn repeated(&mut self, at: usize, digit: u8) -> Result<Option<usize>, End> {
        let capture =
            digit.checked_sub(b'1').and_then(|index| self.captures.get(usize::from(index)));
        let Some(&(start, Some(length))) = capture else { return Err(End::Malformed) };
        let Some(text) = self.subject[start..].get(..length) else { return Ok(None) };
        self.spend(length / 16)?;
        Ok(self.subject[at..].starts_with(text).then_some(at + length))
    }

    /// Where the class ends that begins at `item`.
    fn class_end(&mut self, item: usize) -> Result<usize, End> {
        let end = match self.pattern[item] {
            b'%' => item + 2,
            b'[' => {
                let mut at = item + 1 + usize::from(self.pattern.get(item + 1) == Some(&b'^'));
                loop {
                    at += 1 + usize::from(*self.pattern.get(at).ok_or(End::Malformed)? == b'%');
                    if self.pattern.get(at) == Some(&b']') {
                        break at + 1;
                    }
                }
            }
            _ => item + 1,
        };
        self.spend(end - item)?;
        if end <= self.pattern.len() { Ok(end) } else { Err(End::Malformed) }
    }

    fn fits(&mut self, at: usize, item: usize, end: usize) -> Result<bool, End> {
        self.spend(end - item)?;
        Ok(self.subject.get(at).is_some_and(|byte| is_in(&self.pattern[item..end], *byte)))
    }
}

/// Whether a byte is in a class, such as `.`, `%d` or `[^a-f]`.
fn is_in(class: &[u8], byte: u8) -> bool {
    let (is_negated, mut set) = match class {
        [b'.'] => return true,
        [b'%', letter] => return is_named(*letter, byte),
        [b'[', b'^', set @ .., b']'] if !set.is_empty() => (true, set),
        [b'[', set @ .., b']'] => (false, set),
        other => return other == [byte],
    };
    loop {
        let (has, rest) = match set {
            [] => return is_negated,
            [b'%', letter, rest @ ..] => (is_named(*letter, byte), rest),
            [first, b'-', last, rest @ ..] => ((*first..=*last).contains(&byte), rest),
            [single, rest @ ..] => (*single == byte, rest),
        };
        if has {
            return !is_negated;
        }
        set = rest;
    }
}

const fn is_named(letter: u8, byte: u8) -> bool {
    let has = match letter.to_ascii_lowercase() {
        b'a' => byte.is_ascii_alphabetic(),
        b'c' => byte.is_ascii_control(),
        b'd' => byte.is_ascii_digit(),
        b'l' => byte.is_ascii_lowercase(),
        b'p' => byte.is_ascii_punctuation(),
        b's' => byte.is_ascii_whitespace() || byte == 0x0B,
        b'u' => byte.is_ascii_uppercase(),
        b'w' => byte.is_ascii_alphanumeric(),
        b'x' => byte.is_ascii_hexdigit(),
        b'z' => byte == 0,
        _ => return letter == byte,
    };
    has != letter.is_ascii_uppercase()
}

#[cfg(test)]
mod tests {
    use mlua::Lua;
    use proptest::prelude::*;

    use super::*;

    const ITEMS: &[&str] = &[
        "a", "b", ".", "%a", "%D", "%(", "[ab]", "[^a]", "[a-c%d]", "[]]", "[a-]", "*", "+", "-",
        "?", "(", ")", "()", "%1", "%b()", "%f[a]", "$", "%", "[",
    ];

    proptest! {
        /// If the trial found a match that Lua does not, Lua would go on searching without a limit.
        #[test]
        fn a_trial_ends_where_luas_matcher_does(
            subject in "[ab1()\\]-]{0,8}",
            items in prop::collection::vec(prop::sample::select(ITEMS), 0..6),
        ) {
            let (lua, pattern) = (Lua::new(), items.concat());
            let find = lua.load("local s, p = ...; return pcall(string.find, s, '^' .. p)");
            let (is_valid, _, end): (bool, Value, Option<usize>) = find.call((&*subject, &*pattern))?;
            let (subject, pattern) = (subject.as_bytes(), pattern.as_bytes());
            let mut trial = Trial { subject, pattern, captures: Vec::new(), steps: 0, check: &|| Ok(()) };
            let found = trial.matched(0, 0, 0);
            prop_assert!(!is_valid || matches!(found, Ok(found) if found == end));
        }
    }
}
