//! Traces in the Informal Trace Format of Apalache and Quint (Apalache, ADR-015).

use holdfast_cluster::{Field, Film, Frame};
use serde_json::{Value, json};

/// The trace of `film`, whose last `cycle` steps repeat for ever.
pub(crate) fn itf(film: &Film, cycle: usize, (source, description): (&str, &str)) -> Value {
    let title = |address| &film.story.participants[film.story.column(address)].1;
    let actions =
        ["init"].into_iter().chain(film.story.moments.iter().map(|it| it.headline.as_str()));
    let states = film.frames.iter().zip(actions).enumerate().map(|(index, (frame, action))| {
        let in_flight = frame.in_flight.iter();
        let in_flight = in_flight
            .map(|it| json!({ "from": title(it.from), "to": title(it.to), "message": it.label }));
        json!({
            "#meta": { "index": index },
            "action": action,
            "replicas": { "#map": replicas(frame) },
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

fn replicas(frame: &Frame) -> Value {
    let each = frame.replicas.iter().map(|row| {
        let fields = row.description.fields().map(|(name, it)| (name.replace(' ', "_"), value(it)));
        json!([
            row.title,
            fields.chain([("is_down".to_owned(), row.is_down.into())]).collect::<Value>()
        ])
    });
    each.collect()
}

fn value(field: &Field) -> Value {
    let number = |digits: String| json!({ "#bigint": digits });
    if let Field::Items(items) = field {
        let items = items.iter().map(|item| {
            let epoch = item.epoch.map(|epoch| ("epoch".to_owned(), number(epoch.to_string())));
            let others =
                [("text", item.text.clone().into()), ("is_tentative", item.is_tentative.into())];
            others
                .into_iter()
                .map(|(name, value)| (name.to_owned(), value))
                .chain(epoch)
                .collect::<Value>()
        });
        return items.collect();
    }
    let text = field.to_string();
    if text.parse::<i128>().is_ok_and(|it| it.to_string() == text) {
        number(text)
    } else {
        text.into()
    }
}
