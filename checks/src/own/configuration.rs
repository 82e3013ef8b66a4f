//! Derives command-line flags for the configuration of a protocol outside this project, from the
//! way that the configuration is serialized.
//!
//! Each field becomes a flag with the same name. Values are written in kebab case. For example, the
//! variant `ReadAnywhere` is written as `read-anywhere`, and the variant `Count(2)` as `count=2`.

use holdfast_cluster::interned;
use holdfast_contract::settings::{Setting, Table};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

use crate::ask::FaultModel;
use holdfast_text::{capitalised, kebab_case};

/// The field with the number of replicas.
pub(super) const REPLICAS: &str = "replicas";

type Fields = Map<String, Value>;

fn fields<P: Serialize>(protocol: &P) -> Fields {
    match serde_json::to_value(protocol) {
        Ok(Value::Object(fields)) => fields,
        Ok(_) | Err(_) => Fields::new(),
    }
}

/// The names of built-in flags, which the flag of a field must not reuse.
const LIMITS: [&str; 17] = [
    "threads",
    "memory",
    "time",
    "full",
    "property",
    "traces",
    "only-small",
    "all",
    "format",
    "mermaid",
    "save",
    "svg",
    "help",
    // The flags of `demo`.
    "port",
    "dir",
    "clients",
    "history",
];

/// The name of a field as a policy in a cluster file.
pub(super) fn policy(field: &str) -> String {
    field.replace('_', "-")
}

/// The flag for a field. It gets the prefix `own-` if a built-in flag has the same name.
pub(super) fn flag(field: &str) -> String {
    let name = policy(field);
    let is_taken = LIMITS.contains(&name.as_str()) || FaultModel::table().find(&name).is_some();
    if is_taken { format!("own-{name}") } else { name }
}

/// Derives a setting from each field of a configuration. `name` converts the field's name, and
/// `usual` has the defaults.
pub(super) fn table<P>(usual: &P, name: fn(&str) -> String) -> Table<P>
where
    P: Clone + PartialEq + Serialize + DeserializeOwned + 'static,
{
    let known = fields(usual);
    let mut names: Vec<_> = known.keys().cloned().collect();
    names.sort_by_key(|field| field != REPLICAS);
    let settings = names.into_iter().map(|field| setting(&known, &name(&field), field)).collect();
    Table::of(usual.clone(), settings).sizes(&[REPLICAS])
}

fn setting<P: Serialize + DeserializeOwned + 'static>(
    usual: &Fields,
    name: &str,
    field: String,
) -> Setting<P> {
    let choices = choices::<P>(usual, &field);
    let about = if choices.is_empty() {
        format!("The field `{field}`")
    } else {
        format!("The field `{field}`: {}", choices.join(", "))
    };
    let usage = interned(&format!("{name} <VALUE>"));
    let printed = field.clone();
    let get = move |of: &P| fields(of).get(&printed).map(spelt);
    let set = move |of: &mut P, text: &str| {
        *of = changed(of, &field, text)?;
        Ok(())
    };
    Setting::by(usage, interned(&about), get, set)
}

/// `protocol` with the value of `text` for `field`: the first interpretation that the type accepts.
fn changed<P: Serialize + DeserializeOwned>(
    protocol: &P,
    field: &str,
    text: &str,
) -> Result<P, String> {
    let fields = fields(protocol);
    let mut problem = String::new();
    for value in readings(text) {
        match with(&fields, field, value) {
            Ok(changed) => return Ok(changed),
            Err(error) => problem = error,
        }
    }
    let choices = choices::<P>(&fields, field);
    Err(if choices.is_empty() { problem } else { format!("there are {}", choices.join(", ")) })
}

fn with<P: DeserializeOwned>(fields: &Fields, field: &str, value: Value) -> Result<P, String> {
    let mut fields = fields.clone();
    fields.insert(field.to_owned(), value);
    serde_json::from_value(Value::Object(fields)).map_err(|error| error.to_string())
}

/// Interpretations of `text`: a JSON value such as a number, a variant, or a variant with a value.
fn readings(text: &str) -> Vec<Value> {
    let mut found: Vec<Value> = serde_json::from_str(text).into_iter().collect();
    if text == "none" {
        found.push(Value::Null);
    }
    let names = |text: &str| [text.to_owned(), pascal_case(text)];
    if let Some((variant, content)) = text.split_once('=') {
        for name in names(variant) {
            let with = |content| Value::Object(Fields::from_iter([(name.clone(), content)]));
            found.extend(readings(content).into_iter().map(with));
        }
    }
    found.extend(names(text).map(Value::String));
    found
}

/// The variants of `field` in kebab case; empty unless it is an enum.
fn choices<P: DeserializeOwned>(fields: &Fields, field: &str) -> Vec<String> {
    // Serde lists them in the error for an unknown one: "unknown variant `?`, expected ...".
    let problem = with::<P>(fields, field, Value::String("?".to_owned())).err();
    let listed =
        problem.filter(|problem| problem.starts_with("unknown variant")).unwrap_or_default();
    listed.split('`').skip(3).step_by(2).map(kebab_case).collect()
}

fn spelt(value: &Value) -> String {
    match value {
        Value::String(variant) => kebab_case(variant),
        Value::Null => "none".to_owned(),
        Value::Object(fields) if fields.len() == 1 => {
            let parts =
                fields.iter().map(|(name, of)| format!("{}={}", kebab_case(name), spelt(of)));
            parts.collect()
        }
        Value::Object(_) | Value::Array(_) | Value::Bool(_) | Value::Number(_) => value.to_string(),
    }
}

fn pascal_case(text: &str) -> String {
    text.split('-').map(capitalised).collect()
}

#[cfg(test)]
mod tests {
    use serde::Deserialize;

    use super::*;

    #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
    struct Chain {
        replicas: u8,
        reads: Reads,
        ack: Ack,
        lease: Option<u64>,
        writers: bool,
    }

    #[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
    enum Reads {
        TailOnly,
        Anywhere,
    }

    #[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
    enum Ack {
        All,
        Count(u8),
    }

    const USUAL: Chain =
        Chain { replicas: 3, reads: Reads::TailOnly, ack: Ack::All, lease: None, writers: true };

    #[test]
    fn fields_become_settings_that_restore_the_configuration() {
        let other = Chain {
            replicas: 4,
            reads: Reads::Anywhere,
            ack: Ack::Count(2),
            lease: Some(7),
            writers: false,
        };
        let table = table(&USUAL, flag);
        let told = table.differences(&other);
        let said: Vec<_> = told.iter().map(|(name, value)| (*name, value.as_str())).collect();
        let expected = [
            ("replicas", "4"),
            ("ack", "count=2"),
            ("lease", "7"),
            ("reads", "anywhere"),
            ("own-writers", "false"),
        ];
        assert_eq!(said, expected);
        assert_eq!(table.read(said), Ok(other));
        assert_eq!(table.read([]), Ok(USUAL));
    }

    #[test]
    fn an_invalid_value_is_reported_with_the_valid_ones() {
        let table = table(&USUAL, flag);
        let refused = table.read([("reads", "head")]).expect_err("there is no such variant");
        assert_eq!(refused.problem, "there are tail-only, anywhere");
        assert!(table.read([("replicas", "many")]).is_err());
    }
}
