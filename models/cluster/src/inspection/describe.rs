//! Describes a replica's state as a list of named fields. Terminal tables, pictures and web pages
//! are all rendered from this description.

use std::fmt::{self, Debug, Display};

use crate::inspection::debug_tree::{Printed, readable};

/// The fields of a replica that a reader needs, in order.
///
/// ```text
/// Description::default()
///     .with("role", "leader")
///     .with_items("log", log.map(|entry| Item::new(entry.value).of_epoch(entry.epoch)))
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Description(Vec<(String, Field)>);

/// The value of a field. One that is empty at all replicas is not shown.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Field {
    /// A word or a number.
    Text(String),
    /// Log entries, versions, hints or locks: each is drawn as a box.
    Items(Vec<Item>),
}

/// An element of a field.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Item {
    /// Its content.
    pub text: String,
    /// The epoch that it belongs to. Equal epochs have the same colour.
    pub epoch: Option<u64>,
    /// Whether it may still be undone: an entry that is not committed, a change that is only
    /// prepared.
    pub is_tentative: bool,
}

impl Description {
    /// The same with one more field.
    #[must_use]
    pub fn with(mut self, name: &str, value: impl Display) -> Self {
        self.0.push((name.to_owned(), Field::Text(value.to_string())));
        self
    }

    /// The same with a field that is empty without a `value`.
    #[must_use]
    pub fn with_some(self, name: &str, value: Option<impl Display>) -> Self {
        self.with(name, value.map(|value| value.to_string()).unwrap_or_default())
    }

    /// The same with a field of several items.
    #[must_use]
    pub fn with_items(mut self, name: &str, items: impl IntoIterator<Item = Item>) -> Self {
        self.0.push((name.to_owned(), Field::Items(items.into_iter().collect())));
        self
    }

    /// These fields, and then those of `other`.
    #[must_use]
    pub fn and(mut self, other: Self) -> Self {
        self.0.extend(other.0);
        self
    }

    /// The fields as `Debug` prints them. Those of a struct inside come beside the others, and
    /// collections are items.
    #[must_use]
    pub fn of_debug(value: &impl Debug) -> Self {
        let text = readable(value);
        let (printed, mut described) = (Printed::read(&text), Self::default());
        let mut inner = &printed;
        while let Some(wrapped) = inner.wrapped() {
            (described, inner) = (Self::default().with("kind", inner.name), wrapped);
        }
        described.add(if inner.has_fields() { "" } else { "state" }, inner, 2);
        described
    }

    /// The fields with their names.
    pub fn fields(&self) -> impl Iterator<Item = (&str, &Field)> {
        self.0.iter().map(|(name, field)| (name.as_str(), field))
    }

    /// The field called `name`.
    #[must_use]
    pub fn get(&self, name: &str) -> Option<&Field> {
        self.fields().find_map(|(other, field)| (other == name).then_some(field))
    }

    /// The same with every text changed.
    pub(crate) fn mapped(mut self, change: impl Fn(&str) -> String) -> Self {
        for (_, field) in &mut self.0 {
            match field {
                Field::Text(text) => *text = change(text),
                Field::Items(items) => items.iter_mut().for_each(|it| it.text = change(&it.text)),
            }
        }
        self
    }

    /// Adds a value as the field `name`, or its fields down to `depth`.
    fn add(&mut self, name: &str, value: &Printed<'_>, depth: u8) {
        if value.has_fields() && depth > 0 {
            for (key, part) in &value.parts {
                let key = key.unwrap_or_default().replace('_', " ");
                let is_taken = self.get(&key).is_some();
                self.add(&if is_taken { format!("{name} {key}") } else { key }, part, depth - 1);
            }
        } else if value.is_collection() {
            let item = |(key, part): &(Option<&str>, Printed<'_>)| match key {
                Some(key) => Item::new(format!("{key}: {}", plain(part))),
                None => Item::new(plain(part)),
            };
            self.0.push((name.to_owned(), Field::Items(value.parts.iter().map(item).collect())));
        } else {
            self.0.push((name.to_owned(), Field::Text(plain(value).to_owned())));
        }
    }
}

/// A value without `Some` around it.
fn plain<'a>(value: &Printed<'a>) -> &'a str {
    match (value.name, &value.parts[..]) {
        ("Some", [(None, inner)]) => plain(inner),
        _ => value.text,
    }
}

impl Field {
    /// Whether there is nothing to show.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        match self {
            Self::Text(text) => text.is_empty(),
            Self::Items(items) => items.is_empty(),
        }
    }
}

impl Item {
    /// An item that is final, and belongs to no epoch.
    #[must_use]
    pub fn new(text: impl Display) -> Self {
        Self { text: text.to_string(), epoch: None, is_tentative: false }
    }

    /// The same in an epoch.
    #[must_use]
    pub fn of_epoch(self, epoch: u64) -> Self {
        Self { epoch: Some(epoch), ..self }
    }

    /// The same, if it may still be undone.
    #[must_use]
    pub fn tentative(self, is_tentative: bool) -> Self {
        Self { is_tentative, ..self }
    }

    /// Its text with its epoch: `x = 1 · e2`.
    #[must_use]
    pub fn label(&self) -> String {
        self.epoch.map_or_else(|| self.text.clone(), |epoch| format!("{} · e{epoch}", self.text))
    }
}

/// Items that are final stand in brackets, tentative ones in parentheses.
impl Display for Field {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let told = |item: &Item| match item.is_tentative {
            true => format!("({})", item.label()),
            false => format!("[{}]", item.label()),
        };
        match self {
            Self::Text(text) => f.write_str(text),
            Self::Items(items) => {
                f.write_str(&items.iter().map(told).collect::<Vec<_>>().join(" "))
            }
        }
    }
}

/// The fields that are not empty: `role leader, epoch 2`.
impl Display for Description {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let shown = self.fields().filter(|(_, field)| !field.is_empty());
        let told: Vec<_> = shown.map(|(name, field)| format!("{name} {field}")).collect();
        f.write_str(&told.join(", "))
    }
}

#[cfg(test)]
#[expect(dead_code, reason = "the types are only printed")]
mod tests {
    use std::collections::BTreeMap;

    use crate::*;

    #[derive(Debug)]
    enum Node {
        Server(Server),
    }

    #[derive(Debug)]
    struct Server {
        next_token: u8,
        lease: Lease,
        store: BTreeMap<&'static str, Option<u8>>,
    }

    #[derive(Debug)]
    struct Lease {
        holder: Option<u8>,
        next_token: u8,
    }

    #[test]
    fn any_state_is_described_by_its_debug_text() {
        let (lease, store) = (Lease { holder: Some(2), next_token: 4 }, [("a, b", Some(1))].into());
        let described =
            Description::of_debug(&Node::Server(Server { next_token: 3, lease, store }));
        let told = r#"kind Server, next token 3, holder 2, lease next token 4, store ["a, b": 1]"#;
        assert_eq!(described.to_string(), told);
        assert_eq!(Description::of_debug(&7).to_string(), "state 7");
    }
}
