//! Suppresses panic messages during a search. A panic in the model is a result of the search, and
//! is reported later with its trace.

use std::cell::Cell;
use std::panic::{self, AssertUnwindSafe, catch_unwind};
use std::sync::Once;
use std::thread;

/// The names of threads in Stateright's and this project's searches, and of a dataflow whose
/// connection was lost.
const SEARCHERS: [&str; 2] = ["checker-", "timely:"];

thread_local! {
    static SILENT: Cell<bool> = const { Cell::new(false) };
    /// The file and line of this thread's last panic.
    static LAST_PANIC: Cell<Option<String>> = const { Cell::new(None) };
}

/// Runs `explore` without printing panics of search threads or of this one.
pub fn silently<T>(explore: impl FnOnce() -> T) -> T {
    static HOOK: Once = Once::new();
    HOOK.call_once(|| {
        let print = panic::take_hook();
        panic::set_hook(Box::new(move |info| {
            LAST_PANIC.set(info.location().map(|at| format!("{}:{}", at.file(), at.line())));
            if !is_silent() {
                print(info);
            }
        }));
    });
    let before = SILENT.replace(true);
    let explored = explore();
    SILENT.set(before);
    explored
}

/// Runs `work` silently, and catches its panic.
///
/// # Errors
/// The message of the panic.
pub fn caught<T>(work: impl FnOnce() -> T) -> Result<T, String> {
    silently(|| catch_unwind(AssertUnwindSafe(work))).map_err(|payload| message(&*payload))
}

/// Runs `work` silently. Also returns the file and line of the last panic during it, even if that
/// panic was caught.
pub fn locating_panics<T>(work: impl FnOnce() -> T) -> (T, Option<String>) {
    LAST_PANIC.set(None);
    (silently(work), LAST_PANIC.take())
}

fn is_silent() -> bool {
    let is_searcher = |name: &str| SEARCHERS.iter().any(|searcher| name.starts_with(searcher));
    SILENT.get() || thread::current().name().is_some_and(is_searcher)
}

/// The message of a panic.
#[must_use]
pub fn message(payload: &(dyn std::any::Any + Send)) -> String {
    let text = payload
        .downcast_ref::<String>()
        .map(String::as_str)
        .or_else(|| payload.downcast_ref::<&str>().copied());
    text.unwrap_or("a panic without a message").to_owned()
}

/// Removes all items, and passes each to `work` with its number. If it panics, `panics` gets the
/// number and the message, and the next item follows.
pub(crate) fn each<T>(
    items: &mut Vec<(u32, T)>,
    panics: &mut Vec<(u32, String)>,
    mut work: impl FnMut(u32, &T),
) {
    let mut left = items.iter();
    // Panics are rare, so one handler covers all items.
    while let Err(payload) = catch_unwind(AssertUnwindSafe(|| {
        for (number, item) in left.by_ref() {
            work(*number, item);
        }
    })) {
        let next = items.len() - left.len();
        panics.push((items[next - 1].0, message(&*payload)));
    }
    items.clear();
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_panic_belongs_to_its_item_and_the_others_follow() {
        let (mut panics, mut done) = (Vec::new(), Vec::new());
        let work = |_, item: &u32| {
            assert!(item.is_multiple_of(2), "{item} is odd");
            done.push(*item);
        };
        silently(|| each(&mut vec![(10, 1), (20, 2), (40, 4), (50, 5)], &mut panics, work));
        assert_eq!(done, [2, 4]);
        assert_eq!(panics, [(10, "1 is odd".to_owned()), (50, "5 is odd".to_owned())]);
    }
}
