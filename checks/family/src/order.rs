//! Sorts the short lists of generic code. The standard library's sort takes 7 KB of machine code
//! for each type and closure, and every protocol would compile its own copies.

/// A stable insertion sort.
pub(crate) fn sort_few<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> K) {
    for mut at in 1..items.len() {
        while at > 0 && key(&items[at - 1]) > key(&items[at]) {
            items.swap(at - 1, at);
            at -= 1;
        }
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn equal_keys_keep_their_order() {
        let mut words = ["ccc", "bb", "z", "aa", "y"];
        super::sort_few(&mut words, |it| it.len());
        assert_eq!(words, ["z", "y", "bb", "aa", "ccc"]);
    }
}
