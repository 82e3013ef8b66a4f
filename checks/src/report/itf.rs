//! Traces in the Informal Trace Format of Apalache and Quint (Apalache, ADR-015).

use std::collections::BTreeMap;

use holdfast_cluster::{Field, Film, Frame, Item};
use serde_json::{Value, json};

/// The trace of `film`, whose last `cycle` steps repeat for ever.
pub(crate) fn itf(film: &Film, cycle: usize, (source, description): (&str, &str)) -> Value {
    let title = |address| &film.story.participants[film.story.column(address)].1;
    let types = types(film);
    let actions =
        ["init"].into_iter().chain(film.story.moments.iter().map(|it| it.headline.as_str()));
    let states = film.frames.iter().zip(actions).enumerate().map(|(index, (frame, action))| {
        let in_flight = frame.in_flight.iter();
        let in_flight = in_flight
            .map(|it| json!({ "from": title(it.from), "to": title(it.to), "message": it.label }));
        json!({
            "#meta": { "index": index },
            "action": action,
            "replicas": { "#map": replicas(frame, &types) },
            "clients": frame.clients,
            "in_flight": in_flight.collect::<Value>(),
        })
    });
    let mut trace = json!({
        "#meta": { "format": "ITF", "source": source, "description": description },
        "vars": ["action", "replicas", "clients", "in_flight"],
        "states": states.collect::<Value>(),
    });
    if cycle > 0 {
        trace["loop"] = (film.frames.len() - 1 - cycle).into();
    }
    trace
}

/// The type of a replica's field. Each variant can also represent the values of the variants before
/// it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Type {
    Number,
    Text,
    Items,
}

/// One type for each field, that fits all replicas in all states. A field that some replica lacks
/// is an empty text or list there.
fn types(film: &Film) -> BTreeMap<&str, Type> {
    let rows = || film.frames.iter().flat_map(|frame| &frame.replicas).map(|row| &row.description);
    let of = |field: Option<&Field>| match field {
        Some(Field::Items(_)) => Type::Items,
        Some(Field::Text(text)) if text.parse::<i128>().is_ok_and(|it| it.to_string() == *text) => {
            Type::Number
        }
        Some(_) | None => Type::Text,
    };
    let names = rows().flat_map(|row| row.fields().map(|(name, _)| name));
    let mut types: BTreeMap<_, _> = names.map(|name| (name, Type::Number)).collect();
    for (name, common) in &mut types {
        *common = rows().map(|row| of(row.get(name))).fold(*common, Type::max);
    }
    types
}

fn replicas(frame: &Frame, types: &BTreeMap<&str, Type>) -> Value {
    let each = frame.replicas.iter().map(|row| {
        let fields = types
            .iter()
            .map(|(name, of)| (name.replace(' ', "_"), value(row.description.get(name), *of)));
        json!([
            row.title,
            fields.chain([("is_down".to_owned(), row.is_down.into())]).collect::<Value>()
        ])
    });
    each.collect()
}

fn value(field: Option<&Field>, of: Type) -> Value {
    let number = |digits: String| json!({ "#bigint": digits });
    let item = |item: &Item| {
        // Epochs begin with 1.
        let epoch = number(item.epoch.unwrap_or(0).to_string());
        json!({ "text": item.text, "is_tentative": item.is_tentative, "epoch": epoch })
    };
    let text = field.map(Field::to_string).unwrap_or_default();
    match (of, field) {
        (Type::Items, Some(Field::Items(items))) => items.iter().map(item).collect(),
        (Type::Items, _) => {
            (!text.is_empty()).then(|| item(&Item::new(text))).into_iter().collect()
        }
        (Type::Text, _) => text.into(),
        (Type::Number, _) => number(text),
    }
}
