//! Users of the Redis protocol: names, passwords and permissions.

use std::collections::BTreeMap;
use std::fmt;
use std::path::Path;

use ring::digest::{SHA256, digest};
use serde::Deserialize;
use subtle::ConstantTimeEq;
use toml::Spanned;

use super::keys::{digits, parse_secret, read_secret};
use holdfast_cluster_file::{ConfigError, Source};

/// The user of connections without authentication.
const DEFAULT: &str = "default";

/// The permissions of a user, in increasing order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Rights {
    /// Read only.
    Read,
    /// Read and write.
    Write,
}

/// The users of a cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Users(BTreeMap<String, User>);

#[derive(Clone, PartialEq, Eq)]
struct User {
    /// The SHA-256 of the password, if one is needed.
    password: Option<[u8; 32]>,
    rights: Rights,
}

impl fmt::Debug for User {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.rights)
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct UserTable {
    password: Option<Spanned<String>>,
    sha256: Option<Spanned<String>>,
    rights: Option<Rights>,
}

impl Users {
    /// Reads a file of users.
    ///
    /// # Errors
    /// If it cannot be read, if other users may read it, or if it is invalid.
    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        Self::parse(path, &read_secret(path)?)
    }

    /// Parses a file of users. `path` is for errors.
    ///
    /// # Errors
    /// If it is invalid.
    pub fn parse(path: &Path, text: &str) -> Result<Self, ConfigError> {
        let source = Source::new(path, text);
        let tables: BTreeMap<String, Spanned<UserTable>> = parse_secret(
            &source,
            "each user needs a table such as [app], with password = \"...\" or sha256 = \"...\" in quotes, and \
             optionally rights = \"read\" or \"write\"",
        )?;
        let mut users = BTreeMap::new();
        for (name, table) in tables {
            let span = table.span();
            let UserTable { password, sha256, rights } = table.into_inner();
            let password = match (password, sha256) {
                (Some(_), Some(said)) => {
                    let problem = "either the password or its SHA-256, not both";
                    return Err(source.wrong(said.span(), "sha256", problem));
                }
                (Some(said), None) => Some(hash(said.get_ref().as_bytes())),
                (None, Some(said)) => {
                    let wrong = |problem| source.wrong(said.span(), "sha256", problem);
                    Some(digits(said.get_ref(), "as `sha256sum` writes them").map_err(wrong)?)
                }
                (None, None) if name == DEFAULT => None,
                (None, None) => {
                    let problem =
                        "this user has neither a password nor a sha256; only `default` needs none";
                    return Err(source.wrong(span, "", problem));
                }
            };
            users.insert(name, User { password, rights: rights.unwrap_or(Rights::Write) });
        }
        if users.is_empty() {
            let problem = "no users: a table for each, such as [default] with password = \"...\"";
            return Err(ConfigError::of_file(path, problem.to_owned()));
        }
        Ok(Self(users))
    }

    /// The permissions of an unauthenticated client.
    #[must_use]
    pub(crate) fn unnamed(&self) -> Option<Rights> {
        self.0.get(DEFAULT).filter(|user| user.password.is_none()).map(|user| user.rights)
    }

    /// Checks a password, and returns the user's permissions. Without a name, the user is
    /// `default`.
    #[must_use]
    pub fn rights(&self, name: Option<&[u8]>, password: &[u8]) -> Option<Rights> {
        self.authenticate(name, password).map(|(_, rights)| rights)
    }

    /// Like [`Self::rights`], but also returns the user's name.
    #[must_use]
    pub(crate) fn authenticate(
        &self,
        name: Option<&[u8]>,
        password: &[u8],
    ) -> Option<(&str, Rights)> {
        let name = std::str::from_utf8(name.unwrap_or(DEFAULT.as_bytes())).ok()?;
        let (name, user) = self.0.get_key_value(name)?;
        let is_right = user.password.is_none_or(|expected| expected.ct_eq(&hash(password)).into());
        is_right.then_some((name, user.rights))
    }

    /// The permissions of a user who has authenticated before.
    #[must_use]
    pub(crate) fn rights_of(&self, name: &str) -> Option<Rights> {
        self.0.get(name).map(|user| user.rights)
    }
}

fn hash(password: &[u8]) -> [u8; 32] {
    let mut bytes = [0; 32];
    bytes.copy_from_slice(digest(&SHA256, password).as_ref());
    bytes
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> Result<Users, String> {
        Users::parse(Path::new("users.toml"), text).map_err(|error| error.to_string())
    }

    #[test]
    fn a_user_has_the_permissions_in_the_file_and_needs_the_password() {
        let text = "[default]\nrights = \"read\"\n[app]\npassword = \"secret\"\n[old]\nsha256 = \
                    \"2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b\"\n";
        let users = parse(text).expect("it is right");
        assert_eq!(users.unnamed(), Some(Rights::Read));
        for (name, password, expected) in [
            ("app", "secret", Some(Rights::Write)),
            ("app", "guess", None),
            ("old", "secret", Some(Rights::Write)),
            ("nobody", "secret", None),
        ] {
            let found = users.rights(Some(name.as_bytes()), password.as_bytes());
            assert_eq!(found, expected, "{name} {password}");
        }
        assert!(!format!("{users:?}").contains("secret"));
    }

    #[test]
    fn invalid_users_are_reported_with_their_position_and_without_their_text() {
        for (text, expected) in [
            ("", "users.toml: no users"),
            ("[plum]\n", "users.toml, line 1: this user has neither"),
            ("[app]\nsha256 = \"plum\"\n", "users.toml, line 2, sha256: 64 hexadecimal digits"),
            ("password = \"plum\"\n", "users.toml, line 1: each user needs a table"),
            ("[app]\nplum = \"x\"\n", "users.toml, line 2: each user"),
            ("[app]\npassword = plum\n", "users.toml, line 2: each user"),
            ("[app]\npassword = \"x\"\nrights = \"plum\"\n", "users.toml, line 3: each user"),
        ] {
            let refused = parse(text).expect_err("it is wrong");
            assert!(refused.starts_with(expected) && !refused.contains("plum"), "{refused}");
        }
    }
}
