//! Shortens the long keys and values of generated requests, which are padded with one repeated
//! character.

/// The longest repetition of one character that is written out.
const LONGEST: usize = 24;

/// Replaces each long repetition of a character other than white space by its length, as in
/// `1~…(300 times)`.
#[must_use]
pub fn abbreviated(text: &str) -> String {
    let characters: Vec<_> = text.chars().collect();
    let run = |run: &[char]| match run.len() {
        length if length > LONGEST && !run[0].is_whitespace() => {
            format!("{}…({length} times)", run[0])
        }
        _ => run.iter().collect(),
    };
    characters.chunk_by(|one, next| one == next).map(run).collect()
}

#[cfg(test)]
mod tests {
    use super::abbreviated;

    #[test]
    fn only_long_repetitions_are_abbreviated() {
        let long = format!("write x = 1{} at 1800000000000", "~".repeat(300));
        assert_eq!(abbreviated(&long), "write x = 1~…(300 times) at 1800000000000");
    }
}
