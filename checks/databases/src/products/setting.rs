//! The settings of a database product: their names, the values that users may give, and how each is
//! spelt in the product's own configuration.

use holdfast_text::is_same;

pub(crate) const ON: &str = "replication";
pub(crate) const MEMBERS: &str = "members";
pub(crate) const DISKS: &str = "disks";

/// The facts of every product. One that counts its servers by a setting of its own has no
/// `members`.
pub(crate) const COMMON: &[Setting] = &[
    fact(ON, "on", &["on", "off"], "Whether replication is on"),
    fact(MEMBERS, "3", TEXT, "How many members hold each write, or vote").read_as(count),
    fact(DISKS, "lasting", &["lasting", "ephemeral"], "Whether data outlasts a restart"),
    fact("overrides", "none", &["none"], "What overrides the files: flags, SET, other files"),
];

/// A setting of a product, or a fact about how it is run.
#[derive(Clone, Copy, Debug)]
pub struct Setting {
    /// Its name as a flag: spelt as in the manual, with dashes.
    pub name: &'static str,
    /// The default.
    pub usual: &'static str,
    /// The valid values; any text, if empty.
    pub choices: &'static [&'static str],
    /// Its description.
    pub about: &'static str,
    /// Its other names in manuals and older versions.
    pub also: &'static [&'static str],
    /// The release that introduced the current default, and the previous default.
    pub older: Option<(&'static str, &'static str)>,
    /// The line in the product's own configuration, with `{}` for the value. Empty for a fact that
    /// no configuration has, such as which replica an operator promotes.
    pub line: &'static str,
    /// The value in its usual spelling, from what a user wrote. The error lists the valid values.
    pub read: fn(&Self, &str) -> Result<String, String>,
}

/// The values of a setting that is on or off.
pub(crate) const SWITCH: &[&str] = &["false", "true"];
/// The values of a setting that accepts any text.
pub(crate) const TEXT: &[&str] = &[];

/// A fact about how a product is run: one of `choices`, or any text.
pub(crate) const fn fact(
    name: &'static str,
    usual: &'static str,
    choices: &'static [&'static str],
    about: &'static str,
) -> Setting {
    Setting { name, usual, choices, about, also: &[], older: None, line: "", read: word }
}

/// A setting that the product's own configuration writes as `line`.
pub(crate) const fn setting(
    name: &'static str,
    line: &'static str,
    usual: &'static str,
    choices: &'static [&'static str],
    about: &'static str,
) -> Setting {
    Setting { line, ..fact(name, usual, choices, about) }
}

impl Setting {
    /// Sets the setting's alternative names.
    pub(crate) const fn also(self, also: &'static [&'static str]) -> Self {
        Self { also, ..self }
    }

    /// Records that the default was `usual` before `release`.
    pub(crate) const fn before(self, release: &'static str, usual: &'static str) -> Self {
        Self { older: Some((release, usual)), ..self }
    }

    /// The default in `release`, if it differs from the current default.
    #[must_use]
    pub(crate) fn usual_in(&self, release: &str) -> Option<&'static str> {
        let (since, usual) = self.older?;
        let (mut release, since) = (numbers(release), numbers(since));
        if release.is_empty() {
            return None;
        }
        // Release 5 is 5.0 at least.
        release.resize(since.len(), 0);
        (release < since).then_some(usual)
    }

    /// Uses `read` to parse the setting's values.
    pub(crate) const fn read_as(self, read: fn(&Self, &str) -> Result<String, String>) -> Self {
        Self { read, ..self }
    }

    /// Whether `name` means this setting, in any letter case, with underscores, dots or dashes.
    #[must_use]
    pub(crate) fn is_called(&self, name: &str) -> bool {
        std::iter::once(&self.name).chain(self.also).any(|own| is_same(own, name))
    }

    /// The setting as the product's own configuration writes it.
    #[must_use]
    pub fn written(&self, value: &str) -> String {
        if self.line.is_empty() {
            format!("{}: {value}", self.name.replace('-', " "))
        } else {
            self.line.replace("{}", value)
        }
    }
}

/// The numbers of a release, such as 4 and 2 of `4.2` or of `mongodb-4.2`.
pub(crate) fn numbers(release: &str) -> Vec<u32> {
    let release = release.trim_start_matches(|letter: char| !letter.is_ascii_digit());
    release.split('.').map_while(|number| number.parse().ok()).collect()
}

/// Parses the value of a boolean setting, ignoring case.
pub(crate) fn switched(value: &str) -> Option<bool> {
    match value.to_lowercase().as_str() {
        "on" | "true" | "yes" | "1" | "t" | "y" | "enabled" | "enable" => Some(true),
        "off" | "false" | "no" | "0" | "f" | "n" | "disabled" | "disable" => Some(false),
        _ => None,
    }
}

/// Parses one of the setting's choices. A boolean choice accepts every synonym of on or off.
pub(crate) fn word(setting: &Setting, value: &str) -> Result<String, String> {
    let choices = setting.choices;
    if choices.is_empty() {
        return Ok(value.to_owned());
    }
    let find = |wanted: &str| choices.iter().find(|choice| is_same(choice, wanted));
    let switch = || {
        let words =
            if switched(value)? { ["on", "true", "yes", "1"] } else { ["off", "false", "no", "0"] };
        words.into_iter().find_map(find)
    };
    let found = find(value).or_else(switch);
    found.map(|choice| (*choice).to_owned()).ok_or_else(|| choices.join(", "))
}

/// A number of replicas.
pub(crate) fn count(_: &Setting, value: &str) -> Result<String, String> {
    let count: Result<u8, _> = value.parse();
    count.map(|count| count.to_string()).map_err(|_| "a number from 0 to 255".to_owned())
}

/// Any whole number.
pub(crate) fn number(_: &Setting, value: &str) -> Result<String, String> {
    let number: Result<u64, _> = value.parse();
    number.map(|number| number.to_string()).map_err(|_| "a whole number".to_owned())
}

/// The longest time that MySQL and MariaDB wait for a replica: 49 days.
pub(crate) const LONGEST: &str = "4294967295";

/// A time in milliseconds, if no unit is given.
pub(crate) fn milliseconds(_: &Setting, value: &str) -> Result<String, String> {
    if ["never", "infinite", "forever"].iter().any(|word| is_same(word, value)) {
        return Ok(LONGEST.to_owned());
    }
    let digits = value.trim_end_matches(|letter: char| letter.is_alphabetic());
    let factor = match value[digits.len()..].to_lowercase().as_str() {
        "" | "ms" => Some(1),
        "s" | "sec" => Some(1_000),
        "m" | "min" => Some(60_000),
        "h" => Some(3_600_000),
        "d" => Some(86_400_000),
        _ => None,
    };
    let number = digits.trim().parse::<u64>().ok();
    let time = number.zip(factor).and_then(|(number, factor)| number.checked_mul(factor));
    time.map(|time| time.to_string())
        .ok_or_else(|| "milliseconds such as 10000, a time such as 10s, or never".to_owned())
}

/// `always`, or a time between two syncs.
pub(crate) fn interval(setting: &Setting, value: &str) -> Result<String, String> {
    if is_same("always", value) {
        return Ok("always".to_owned());
    }
    milliseconds(setting, value)
        .map(|_| value.to_owned())
        .map_err(|_| "always, or a time such as 2m or 10s".to_owned())
}
