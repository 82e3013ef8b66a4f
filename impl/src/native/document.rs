//! A shared text as one of its authors sees it: the last version received from the node, plus the
//! author's own edits since then.
//!
//! The position of an edit refers to the text on the author's screen, and the edit carries the
//! causal context of that text. So edits that were made offline keep their order and their meaning,
//! however late they are sent, and the text of other authors stays where they typed it.

use std::collections::VecDeque;

use holdfast_models::multi_leader::convergent::Convergent;
use holdfast_models::vocabulary::{
    Context, Edit, Key, Operation, Outcome, Place, RequestOptions, Value,
};

use super::cursor::Cursor;

/// A shared text with its author's unsent edits and cursor.
///
/// # Examples
/// ```
/// use holdfast_node::native::Document;
///
/// let mut document = Document::new("notes".into());
/// document.insert(0, "hi");
/// // The author sees the text at once, while one edit for each character waits to be sent.
/// assert_eq!(document.text(), "hi");
/// assert_eq!(document.pending().len(), 2);
/// ```
#[derive(Clone, Debug)]
pub struct Document {
    key: Key,
    /// The causal context of the screen, without unsent edits.
    context: Context,
    screen: Vec<Value>,
    cursor: Cursor,
    pending: VecDeque<Edit>,
    /// The number of edits so far.
    typed: u64,
    /// Whether the node that was read last lacks updates that the author has seen.
    is_ahead: bool,
}

/// A point between two edits, to recognise edits made since.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Typed(u64);

impl Document {
    /// The text at `key`, not read yet.
    #[must_use]
    pub fn new(key: Key) -> Self {
        Self {
            key,
            context: Context::default(),
            screen: Vec::new(),
            cursor: Cursor::default(),
            pending: VecDeque::new(),
            typed: 0,
            is_ahead: false,
        }
    }

    /// Inserts `text` before the element at `place`, or at the end. Each character is an element.
    pub fn insert(&mut self, place: usize, text: &str) {
        let start = place.min(self.screen.len());
        for (place, character) in (start..).zip(text.chars()) {
            let element = Value::from(character.encode_utf8(&mut [0; 4]) as &str);
            self.screen.insert(place, element.clone());
            self.note(Edit::Insert { place: at(place), element });
            self.cursor.typed(place, 0, 1);
        }
    }

    /// Erases up to `count` elements from `place` on.
    pub fn erase(&mut self, place: usize, count: usize) {
        for _ in 0..count.min(self.screen.len().saturating_sub(place)) {
            self.screen.remove(place);
            self.note(Edit::Erase { place: at(place) });
            self.cursor.typed(place, 1, 0);
        }
    }

    fn note(&mut self, edit: Edit) {
        self.pending.push_back(edit);
        self.typed += 1;
    }

    /// The text on the screen.
    #[must_use]
    pub fn text(&self) -> String {
        let bytes: Vec<u8> =
            self.screen.iter().flat_map(|element| element.as_bytes()).copied().collect();
        String::from_utf8_lossy(&bytes).into_owned()
    }

    /// The elements on the screen.
    #[must_use]
    pub(crate) fn elements(&self) -> &[Value] {
        &self.screen
    }

    /// The cursor's place. It stays with its neighbouring elements when others edit.
    #[must_use]
    pub(crate) const fn cursor(&self) -> usize {
        self.cursor.place
    }

    /// Moves the cursor to `place`, or to the end.
    pub(crate) fn go_to(&mut self, place: usize) {
        self.cursor = Cursor::moved_to(place.min(self.screen.len()));
    }

    /// The number of elements on the screen.
    #[must_use]
    pub fn len(&self) -> usize {
        self.screen.len()
    }

    /// Whether the screen is empty.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.screen.is_empty()
    }

    /// Edits that no node has acknowledged yet.
    #[must_use]
    pub fn pending(&self) -> impl ExactSizeIterator<Item = &Edit> {
        self.pending.iter()
    }

    /// The next request to the node: the first unsent edit, or else a read. Edits wait until the
    /// node has all updates that the author has seen, since it would refuse them.
    #[must_use]
    pub fn next(&self) -> (RequestOptions, Operation, Typed) {
        let key = self.key.clone();
        let operation = match self.pending.front().filter(|_| !self.is_ahead) {
            Some(edit) => Operation::Edit { key, edit: edit.clone() },
            None => Operation::Read { key },
        };
        (RequestOptions::knowing(self.context.clone()), operation, Typed(self.typed))
    }

    /// Handles the answer to the request from the moment `at`. The screen shows the node's text,
    /// unless the author has edited since: places in those edits refer to the old screen. It
    /// also stays as it is while the node lacks updates that the author has seen.
    ///
    /// # Errors
    /// If the key holds another type of data, or an unexpected outcome.
    pub fn answered(
        &mut self,
        operation: &Operation,
        at: Typed,
        outcome: Outcome,
        context: &Context,
    ) -> Result<(), Outcome> {
        if operation.is_update() {
            self.pending.pop_front();
            self.context.clone_from(context);
            return Ok(());
        }
        let shown = match outcome {
            Outcome::Found(None) => Vec::new(),
            Outcome::Elements(elements) if !context.is_empty() => elements,
            other => return Err(other),
        };
        let is_idle = at == Typed(self.typed) && self.pending.is_empty();
        if is_idle && Convergent::has_recovered_between(&self.context, context) {
            // Whatever the node still lacks was lost with a disk.
            self.context = Context::default();
        }
        self.is_ahead = !self.context.is_subset(context);
        if is_idle && !self.is_ahead {
            self.cursor.follow(&self.screen, &shown);
            self.screen = shown;
            self.context.merge(context);
        }
        Ok(())
    }
}

fn at(place: usize) -> Place {
    Place(u32::try_from(place).unwrap_or(u32::MAX))
}

#[cfg(test)]
mod tests {
    use holdfast_models::multi_leader::convergent::Incarnation;
    use holdfast_models::protocol::{Effects, Input, Protocol};
    use holdfast_models::vocabulary::{ClientId, ReplicaId, Request, RequestId, Timestamp, Token};
    use proptest::prelude::*;

    use super::*;

    const POLICY: Convergent = Convergent::keeping_all(1);

    /// A node with its text, and the number of requests so far.
    struct Node(<Convergent as Protocol>::Replica, u64);

    impl Node {
        fn new() -> Self {
            Self(POLICY.start(ReplicaId(0), None, Timestamp(0), &mut Effects::none()), 0)
        }

        /// Answers an author's next request. Returns whether that was an edit.
        fn answer(&mut self, author: &mut Document) -> bool {
            let (terms, operation, at) = author.next();
            self.1 += 1;
            let (id, token) = (RequestId(self.1), Token::default());
            let request = Request { id, token, operation: operation.clone(), terms };
            let mut effects = Effects::none();
            let input = Input::Request { from: ClientId(1), request };
            POLICY.step(ReplicaId(0), &mut self.0, Timestamp(1), input, &mut effects);
            let (_, reply) = effects.reply.remove(0);
            let context = reply.context.unwrap_or_default();
            author.answered(&operation, at, reply.outcome, &context).expect("there is a text");
            operation.is_update()
        }

        /// Sends all of an author's edits, and then reads the text.
        fn sync(&mut self, author: &mut Document) {
            while self.answer(author) {}
        }
    }

    fn author() -> Document {
        Document::new(Key::from("text"))
    }

    #[test]
    fn offline_insertions_of_two_authors_at_one_place_both_survive_uninterleaved() {
        let (mut node, mut one, mut other) = (Node::new(), author(), author());
        one.insert(0, "(ö)");
        node.sync(&mut one);
        node.sync(&mut other);
        one.go_to(1);
        one.insert(1, "abc");
        one.erase(4, 1);
        other.go_to(1);
        other.insert(1, "12");
        node.sync(&mut one);
        assert_eq!((one.text(), other.text()), ("(abc)".into(), "(12ö)".into()));
        assert_eq!(other.pending().len(), 2);
        node.sync(&mut other);
        node.sync(&mut one);
        assert_eq!(one.text(), other.text());
        for (author, typed) in [(&one, "abc"), (&other, "12")] {
            let before: String = author.text().chars().take(author.cursor()).collect();
            assert!(before.ends_with(typed), "{before}");
        }
        assert!(["(abc12)", "(12abc)"].contains(&&*one.text()), "{}", one.text());
    }

    #[test]
    fn edits_made_during_a_request_stay_on_the_screen() {
        let (mut node, mut one, mut other) = (Node::new(), author(), author());
        one.insert(0, "ab");
        node.sync(&mut one);
        let (_, read, at) = other.next();
        other.insert(0, "x");
        let shown = Outcome::Elements(vec![Value::from("a"), Value::from("b")]);
        let context = one.next().0.context.expect("it has seen its own");
        other.answered(&read, at, shown, &context).expect("it is a text");
        assert_eq!(other.text(), "x");
        node.sync(&mut other);
        assert_eq!(other.text().len(), 3);
        let (_, read, at) = other.next();
        assert!(other.answered(&read, at, Outcome::Counted(1), &context).is_err());
    }

    #[test]
    fn a_lagging_node_changes_no_screen_and_gets_no_edit() {
        let (mut node, mut lagging, mut one) = (Node::new(), Node::new(), author());
        one.insert(0, "hello world");
        node.sync(&mut one);
        lagging.0.clone_from(&node.0);
        one.insert(0, "DRAFT ");
        node.sync(&mut one);
        lagging.sync(&mut one);
        assert_eq!(one.text(), "DRAFT hello world");
        one.erase(6, 6);
        assert!(!lagging.answer(&mut one), "it only reads");
        assert!(!node.answer(&mut one) && one.text() == "DRAFT world");
        node.sync(&mut one);
        assert_eq!((one.text(), one.pending().len()), ("DRAFT world".into(), 0));
    }

    #[test]
    fn the_screen_follows_a_node_that_has_recovered_without_an_edit() {
        let (mut node, mut restored, mut one) = (Node::new(), Node::new(), author());
        one.insert(0, "kept");
        node.sync(&mut one);
        restored.0.clone_from(&node.0);
        one.insert(0, "lost ");
        node.sync(&mut one);
        let incarnation = Incarnation { replica: ReplicaId(0), generation: 100, first: 5 };
        restored.0.durable.incarnations.insert(incarnation);
        restored.1 = node.1;
        restored.sync(&mut one);
        one.insert(4, "!");
        restored.sync(&mut one);
        assert_eq!((one.text(), one.pending().len()), ("kept!".into(), 0));
    }

    proptest! {
        /// A single author sees all edits, sent or not.
        #[test]
        fn a_single_author_sees_all_edits(
            edits in prop::collection::vec((0..12_usize, 0..4_usize, any::<bool>()), 0..30),
        ) {
            let (mut node, mut one, mut expected) = (Node::new(), author(), Vec::new());
            for (place, count, is_sent) in edits {
                if count == 0 {
                    one.insert(place, "xy");
                    let place = place.min(expected.len());
                    expected.splice(place..place, ['x', 'y']);
                } else {
                    one.erase(place, count);
                    let end = expected.len().min(place + count);
                    expected.drain(place.min(end)..end);
                }
                if is_sent {
                    node.answer(&mut one);
                }
                prop_assert_eq!(one.text(), expected.iter().collect::<String>());
            }
            node.sync(&mut one);
            prop_assert_eq!(one.text(), expected.iter().collect::<String>());
        }
    }
}
